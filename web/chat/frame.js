/**
 * Draws what surrounds the two panes: the banner, the fixed texts, and which elements of the layout are shown.
 */

import { Banner } from '../view/banner.js';
import { setText } from '../view/dom.js';
import { drawer } from '../view/draw.js';

/**
 * @param {import('./assembly.js').Needs<'ui' | 'store' | 'root' | 'connection'>} needs
 * @returns {() => void}
 */
export function frame({ ui, store, root, connection }) {
  const { t, byId } = ui;
  const { people } = store;
  const banner = new Banner(ui, connection);

  const drawLayout = drawer(ui, (/** @type {{isSingle: boolean, lacks: string[]}} */ { isSingle, lacks }) => {
    ui.applyTexts();
    root.classList.toggle('single', isSingle);
    for (const el of root.querySelectorAll('[data-feature]'))
      el.toggleAttribute('hidden', lacks.includes(el.getAttribute('data-feature') ?? ''));
    const hint = lacks.includes('new-chat') ? 'thread.none.select' : 'thread.none.text';
    setText(byId('nothing-text', HTMLElement), isSingle ? '' : t(hint));
  });

  return () => {
    people.unnamed = t('group');
    people.former = t('group.former.name');
    people.unavailable = t('thread.unavailable.name');
    people.notes = t('notes');
    drawLayout({ isSingle: store.only !== '', lacks: [...ui.disabled, ...ui.withheld] });
    banner.render();
    root.classList.toggle('compact', ui.site.isCompact);
    people.face = { key: store.only, name: ui.site.title, portrait: ui.site.picture };
    if (!ui.isPage) return;

    // A narrow window shows one pane. That one is the main part, and has the top heading.
    byId('side', HTMLElement).role = ui.narrow ? 'main' : 'navigation';
    byId('peer-name', HTMLElement).ariaLevel = ui.narrow ? '1' : null;
  };
}
