/**
 * What a card of the back end offers to the user now. Pure.
 *
 * The node checks each answer. These rules only keep the chat from offering what it would refuse, and from sending an
 * answer twice.
 */

import { answerOf } from '../../sdk/js/host/content.js';
import { address, label, labels, record } from './fields.js';

/** @typedef {import('./types.js').Item} Item */

/**
 * @template T
 * @param {import('./fields.js').Reader<T>} read
 * @returns {import('./fields.js').Reader<T[]>}
 */
const listOf = (read) => (value) => (Array.isArray(value) ? value.map(read) : []);

const readButton = record({ id: label, label, style: label, link: address });
const readField = record({ id: label, label, type: label, options: labels, required: Boolean });

/** RongCloud's server API stores a card unchecked, so it can have any form. */
export const readCard = record({
  picture: address,
  buttons: listOf(readButton),
  quickReplies: listOf(readButton),
  form: record({ fields: listOf(readField), submit: label }),
  for: labels,
  closed: Boolean,
  note: label,
});

/** @typedef {ReturnType<typeof readCard>} Card */

/** The user's answers to a card, oldest first, also those that have failed. @param {Item} card @param {Item[]} items */
export const ownAnswers = (card, items) => items.filter((item) => item.mine && answerOf(item)?.card === card.id);

/**
 * What the user has done since a card arrived. Messages that have failed do not count.
 * @param {Item} card
 * @param {Item[]} items of its thread
 */
export function responseTo(card, items) {
  const start = items.findLastIndex((item) => item.id !== '' && item.id <= card.id) + 1;
  const later = items.slice(start).filter(({ state }) => state !== 'failed');
  // A card that was changed asks anew.
  const isCurrent = (/** @type {Item} */ { state, time }) => state !== 'sent' || (time + 1) * 1000 > (card.edited ?? 0);
  const written = later.filter((item) => item.mine && item.origin !== 'server' && isCurrent(item));
  const answers = ownAnswers(card, written);
  const last = answers.at(-1);
  const form = answers.findLast((item) => answerOf(item)?.values);

  return {
    hasWritten: written.length > 0,
    isSending: answers.some(({ state }) => state === 'sending'),
    /** The id of the button that the user has chosen last, or ''. */
    chosen: (last && answerOf(last)?.button) ?? '',
    /** Nothing has followed the user's answer, so the same answer again would be a mistake. */
    awaitsReaction: last !== undefined && last === later.at(-1),
    /** Identifies the user's last answer to the form, or ''. */
    submitted: form ? (form.local ?? form.id) : '',
  };
}
