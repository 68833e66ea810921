/**
 * The feature with which users select several messages. It loads selecting.js on first use.
 */

import { isSelectable } from '../model/selection.js';
import { parts } from '../parts.js';

/**
 * @param {import('./selecting.js').Needs & import('./assembly.js').Needs<'navigation'>} needs
 * @returns {import('./thread-features.js').ThreadFeature}
 */
export function selection(needs) {
  const { ui, store } = needs;
  /** @type {import('./selecting.js').Selecting | undefined} */
  let loaded;

  /** @param {import('../model/types.js').Item[]} items */
  function begin(items) {
    needs.navigation.whenLoaded(parts.selection(), ({ Selecting }) => {
      loaded ??= new Selecting(needs);
      loaded.begin(items);
    });
  }

  return {
    menuEntries: {
      message(items) {
        if (!ui.has('select') || !items.every((item) => isSelectable(item, store.people))) return [];
        return [{ label: ui.t('message.select'), icon: 'check', run: () => begin(items) }];
      },
    },
    draw: () => loaded?.draw(),
    check: (items) => loaded?.check(items),
    layer: () => (loaded?.isOpen ? loaded : undefined),
  };
}
