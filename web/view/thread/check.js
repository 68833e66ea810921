/**
 * The check mark beside a message or an album, while the user selects messages. view/selection.js handles its events.
 * It takes the focus of its row, because a list item cannot tell screen readers that it is selected.
 */

import { h } from '../dom.js';
import { drawer } from '../draw.js';

/** @param {import('../ui.js').Ui} ui @param {HTMLElement} li */
export function checkDrawer(ui, li) {
  /** @type {HTMLElement | undefined} */
  let box;

  function takeFocus() {
    if (li.contains(ui.focused) && ui.focused?.matches('.message')) box?.focus({ preventScroll: true });
  }

  return drawer(ui, (/** @type {import('./types.js').Check | undefined} */ check) => {
    li.classList.toggle('selected', check?.state === 'on');
    if (!check) {
      li.removeEventListener('focusin', takeFocus);
      // In an album, the arrow keys go on from a photo.
      if (box === ui.focused) (li.querySelector('li') ?? li).focus({ preventScroll: true });
      return box?.remove();
    }

    box ??= h('span', { class: 'message-check', role: 'checkbox', tabindex: -1 });
    box.ariaChecked = { on: 'true', off: 'false', mixed: 'mixed' }[check.state];
    box.ariaLabel = check.label;
    if (box.parentNode) return;

    li.prepend(box);
    li.addEventListener('focusin', takeFocus);
    takeFocus();
  });
}
