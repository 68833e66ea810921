/**
 * Which details a conversation has, for its header and its menu. Pure.
 */

import { KIND } from './conversation.js';

/** @typedef {import('./store.js').Store} Store */
/** @typedef {import('./types.js').Conversation} Conversation */

/** Whether there is a dialog with members. @param {Store} store @param {Conversation} c */
export function hasInfo({ people, rights }, c) {
  if (c.kind === KIND.room) return rights.mayListPeople(c);
  return people.showsMembers(c) && !people.isFormer(c) && !people.isProposed(c.key);
}

/** Whether it is with one other user. @param {Store} store @param {Conversation} c */
export const hasCard = (store, c) => store.people.partner(c) !== '' && !store.people.isNotes(c);
