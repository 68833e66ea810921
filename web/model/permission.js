/**
 * What keeps the user from writing in a conversation, and until when. Pure. service/permissions.js asks the node.
 */

import { KIND } from './conversation.js';

/** @typedef {import('./store.js').Store} Store */
/** @typedef {import('./types.js').Conversation} Conversation */

/**
 * @typedef {object} Restriction
 * @property {string} reason as in the node's answer to `permission` (docs/protocol.md)
 * @property {number} [until] its end by the server's clock, ms
 */

/**
 * The restriction that applies now. What the page knows by itself, such as that the user has left the group, replaces
 * the node's last answer (`c.restriction`). Only a ban is named even to a former member, and only a read-only
 * conversation even to a reader.
 *
 * @param {Store} store
 * @param {Conversation} c
 * @returns {Restriction | undefined}
 */
export function restrictionOf(store, c) {
  const { people, rights } = store;
  if (c.kind === KIND.system) return { reason: 'read_only' };

  const answered = (c.restriction?.until ?? Infinity) > store.now() ? c.restriction : undefined;
  if (people.isFormer(c)) return answered?.reason === 'banned' ? answered : { reason: 'not_member' };
  if (people.group(c.key)?.role === 'read') return answered?.reason === 'read_only' ? answered : { reason: 'reader' };
  if (!rights.mayWrite(c)) return { reason: 'out_of_scope' };
  // The user's first message will create this group, so an answer about the missing group does not count.
  return people.awaitsGroup(c.key) ? undefined : answered;
}

/**
 * Whether the conversation has a text field. The slow mode, a chatroom's minimum time between two messages, is the only
 * restriction that keeps the field.
 *
 * @param {Store} store
 * @param {Conversation} c
 */
export function canWrite(store, c) {
  const restriction = restrictionOf(store, c);
  return !restriction || restriction.reason === 'slow_mode';
}

/**
 * How long the slow mode of a chatroom keeps the user from writing, ms.
 * @param {Store} store
 * @param {Conversation | undefined} c
 */
export function slowWait(store, c) {
  const restriction = c && restrictionOf(store, c);
  if (restriction?.reason !== 'slow_mode') return 0;
  return Math.max(0, (restriction.until ?? 0) - store.now());
}
