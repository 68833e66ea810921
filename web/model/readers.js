/**
 * How many members of a group have read a message of the user. Pure.
 *
 * The node counts those who were members when the message was sent. Others can have joined since, such as the agent of
 * a help desk.
 */

import { keyOf } from './conversation.js';

/** @typedef {import('./types.js').Item} Item */
/** @typedef {import('./people.js').People} People */

/**
 * The number of those who are expected to read a message: the node's count, or the current members without the sender
 * if they are more. Members who only read along do not count. A message for some members only (`to_users`) has just the node's count.
 *
 * @param {Item} item
 * @param {People} people
 */
export function audienceSize({ kind, target, readers, to_users: receivers }, people) {
  const { total = 0, readerCount = 0 } = people.group(keyOf(kind, target)) ?? {};
  const others = receivers?.length ? 0 : total - readerCount - 1;
  return Math.max(readers?.total ?? 0, others);
}

/** @param {Item} item @param {People} people */
export function isReadByAll(item, people) {
  const readers = new Set(item.readers?.users);
  if (!readers.size || readers.size < audienceSize(item, people)) return false;
  if (item.to_users?.length) return true;

  // The numbers can agree although a reader has left and somebody else has joined.
  const { users = [], roles } = people.group(keyOf(item.kind, item.target)) ?? {};
  return users.every((id) => id === item.from || readers.has(id) || roles?.[id] === 'read');
}
