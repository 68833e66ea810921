/**
 * The feature with which users select several messages. It loads view/selecting.js on first use.
 */

import { isSelectable } from '../model/selection.js';
import { askAndForward, askAndRemove, canForward, summaryOf } from './batch.js';

/**
 * @param {import('../view/selecting.js').Needs} needs
 * @returns {import('./features.js').Feature}
 */
export function selection(needs) {
  const { ui, store } = needs;
  /** @type {import('../view/selecting.js').Selecting | undefined} */
  let loaded;

  /** @param {import('../model/types.js').Item[]} items */
  function begin(items) {
    needs.actions.withDialogs(({ Selecting }) => {
      loaded ??= new Selecting(needs, { askAndForward, askAndRemove, canForward, summaryOf });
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
