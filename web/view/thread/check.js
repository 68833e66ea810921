/**
 * The check mark beside a message or an album, while the user selects messages. view/selection.js handles its events.
 */

import { h } from '../dom.js';
import { drawer } from '../draw.js';

/** @param {import('../ui.js').Ui} ui @param {HTMLElement} li */
export function checkDrawer(ui, li) {
  /** @type {HTMLElement | undefined} */
  let box;
  return drawer(ui, (/** @type {import('./types.js').Check | undefined} */ check) => {
    li.classList.toggle('selected', check?.state === 'on');
    if (!check) return box?.remove();

    box ??= h('span', { class: 'message-check', role: 'checkbox' });
    box.ariaChecked = { on: 'true', off: 'false', mixed: 'mixed' }[check.state];
    box.ariaLabel = check.label;
    if (!box.parentNode) li.prepend(box);
  });
}
