/**
 * The entries with which users report a message, and moderators act on it and its sender.
 */

import { otherReactions } from '../../sdk/js/host/polls.js';
import { isNotice } from '../model/content.js';
import { KIND } from '../model/conversation.js';
import { entry, moderates, outranks, penaltyEntries } from './moderation.js';

/** @typedef {import('./moderation.js').Needs} Needs */
/** @typedef {import('../view/menu.js').Action} Action */

/**
 * For the menu of a message that the server has stored, or of an album.
 * @param {Needs} page
 * @param {import('../model/types.js').Item[]} items
 * @returns {Action[]}
 */
function messageEntries(page, items) {
  const [item] = items;
  const { rights, people } = page.store;
  const isFromServer = item.kind === KIND.system || (item.origin === 'server' && isNotice(item));
  if (isFromServer) return [];

  const offender = { place: item, user: item.from, items };
  const penalties = penaltyEntries(page, offender);
  if (item.recalled) return penalties;

  /** @type {Action} */
  const unblock = { label: page.ui.t('thread.unblock'), icon: 'eye', run: () => page.actions.block(item.from, false) };
  const hasReactions = otherReactions(item).length > 0 && moderates(page, item);
  const deletion = entry(page, 'moderate.delete', 'trash', (dialogs) => dialogs.remove(page, items));
  const entries = [
    people.hidesSender(item) && rights.mayBlock && unblock,
    !item.mine && rights.mayReport && entry(page, 'report', 'flag', (dialogs) => dialogs.report(page, items)),
    hasReactions && entry(page, 'moderate.reactions', 'smile', (dialogs) => dialogs.removeReactions(page, item)),
    ...penalties,
    outranks(page, offender) && !items.some(({ locked }) => locked) && { ...deletion, danger: true },
  ];
  return entries.filter((action) => action !== false);
}

/** @param {Needs} page @returns {import('./thread-features.js').ThreadFeature} */
export const messageModeration = (page) => ({ menuEntries: { message: (items) => messageEntries(page, items) } });
