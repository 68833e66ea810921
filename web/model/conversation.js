/**
 * Conversations, and how far a message of the user has got. Pure.
 */

/** Kinds of conversations (`docs/protocol.md`). */
export const KIND = /** @type {const} */ ({ private: 1, discussion: 2, group: 3, room: 4, system: 6 });

/** Messages in an ordinary request for the history. */
export const HISTORY_PAGE = 30;

/** @param {number} kind @param {string} target */
export const keyOf = (kind, target) => `${kind}:${target}`;

/** @param {string} key */
export const parseKey = (key) => ({ kind: parseInt(key, 10), target: key.slice(key.indexOf(':') + 1) });

/** Whether the conversation has members: a group or a discussion. @param {{kind: number}} conversation */
export const hasMembers = ({ kind }) => kind === KIND.discussion || kind === KIND.group;

/** Whether a message announces a change of its group or discussion. @param {{type: string}} m */
export const announcesChange = ({ type }) => type === 'RC:GrpNtf' || type === 'RC:DizNtf';

/** @param {number} kind @param {string} target @returns {import('./types.js').Conversation} */
export function emptyConversation(kind, target) {
  return {
    key: keyOf(kind, target), kind, target, unread: 0, partial: false, firstUnread: '', last: null, mention: '', dnd: false, pinned: false,
    isMarkedUnread: false, peerRead: '', peerDelivered: '', draft: '', touched: 0,
  };
}

/** @typedef {'sending' | 'failed' | 'sent' | 'delivered' | 'read'} Progress */

/**
 * @param {import('./types.js').Conversation | undefined} c
 * @param {{id: string, state?: string}} m a message of the user
 * @returns {Progress}
 */
export function progress(c, m) {
  if (m.state === 'sending' || m.state === 'failed') return m.state;
  if (c && m.id <= c.peerRead) return 'read';
  if (c && m.id <= c.peerDelivered) return 'delivered';
  return 'sent';
}

/** An unread count. The server stops counting at 1,000. @param {number} n */
export function countText(n) {
  return n >= 1000 ? '999+' : String(n);
}
