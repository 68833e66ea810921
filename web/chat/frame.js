/**
 * Draws what surrounds the two panes: the banner, the fixed texts, and which elements of the layout are shown.
 */

import { Banner } from '../view/banner.js';
import { setText } from '../view/dom.js';

/**
 * @param {import('./assembly.js').Needs<'ui' | 'store' | 'root' | 'connection'>} needs
 * @returns {(changed: import('./drawing.js').Changed) => void}
 */
export function frame({ ui, store, root, connection }) {
  const { t, byId } = ui;
  const { people } = store;
  const banner = new Banner(ui, connection);

  function drawSettings() {
    people.unnamed = t('group');
    people.former = t('group.former.name');
    people.unavailable = t('thread.unavailable.name');
    people.notes = t('notes');
    ui.applyTexts();
    root.classList.toggle('single', store.only !== '');
    for (const el of root.querySelectorAll('[data-feature]'))
      el.toggleAttribute('hidden', !ui.has(/** @type {any} */ (el.getAttribute('data-feature'))));
    const hint = ui.has('new-chat') ? 'thread.none.text' : 'thread.none.select';
    setText(byId('nothing-text', HTMLElement), store.only ? '' : t(hint));
    banner.render();
  }

  return (changed) => {
    if (changed.has('all')) drawSettings();
    root.classList.toggle('compact', ui.site.isCompact);
    people.face = { key: store.only, name: ui.site.title, portrait: ui.site.picture };
    if (!ui.isPage) return;

    // A narrow window shows one pane. That one is the main part, and has the top heading.
    byId('side', HTMLElement).role = ui.narrow ? 'main' : 'navigation';
    byId('peer-name', HTMLElement).ariaLevel = ui.narrow ? '1' : null;
  };
}
