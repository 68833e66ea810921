/**
 * The replies that are read together. Pure.
 *
 * They have the same *root* (replies.js), and follow it in the history. So a thread that reaches from a message to the
 * newest one has all replies to that message.
 */

import { mentionedUsers, mentionFields } from './mentions.js';
import { ROOT, rootOf } from './replies.js';
import { oldestId } from './thread.js';

/** @typedef {import('./types.js').Item} Item */
/** @typedef {import('./types.js').Thread} Thread */
/** @typedef {import('../../sdk/js/host/types.js').SendOptions} SendOptions */

/** Counts end here, as on the server. */
const MAX_COUNT = 999;

/** @param {number} n */
export const replyCountText = (n) => (n >= MAX_COUNT ? `${MAX_COUNT}+` : String(n));

/** The number of stored replies, by the id of their root. A recalled message has no root. @param {Item[]} items */
export function countReplies(items) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const item of items) {
    const root = item.state === 'sent' && !item.unfinished && rootOf(item);
    if (root) counts.set(root, (counts.get(root) ?? 0) + 1);
  }
  return counts;
}

/**
 * The id from which a thread has all messages, up to `detached`. '': from the first one. undefined: it is not loaded.
 * @param {Thread | undefined} thread
 */
export function loadedFrom(thread) {
  if (!thread?.loaded) return undefined;
  return thread.more ? oldestId(thread) : '';
}

/** Whether a thread has the message with this id, if that exists. @param {Thread | undefined} thread @param {string} id */
export function covers(thread, id) {
  const from = loadedFrom(thread);
  return from !== undefined && id >= from && !(thread?.detached && id > thread.detached);
}

/** The receivers who are in both audiences. @param {string[] | undefined} a @param {string[] | undefined} b @param {string} me */
function commonAudience(a, b, me) {
  if (!a || !b) return a ?? b;

  const common = a.filter((user) => b.includes(user));
  return common.length ? common : [me]; // an empty list would mean all members
}

/**
 * Makes a new message one of the replies to a root.
 *
 * @param {{content: Record<string, any>, options?: SendOptions}} message
 * @param {object} place
 * @param {string} place.root
 * @param {string} place.me
 * @param {{fields: object, options?: SendOptions, alerts?: string[]}} place.reply applies if the message quotes nothing
 * @returns {{content: Record<string, any>, options: SendOptions}}
 */
export function underRoot({ content, options = {} }, { root, me, reply }) {
  if (!content.referMsgUid) {
    const to = commonAudience(options.to, reply.options?.to, me);
    const mentioned = mentionFields([...mentionedUsers(content), ...(reply.alerts ?? [])]);
    content = { ...reply.fields, ...content, ...mentioned };
    options = { ...options, ...(to && { to }) };
  }

  // The root can itself be a reply, so the quote may name another one.
  content = { ...content, [ROOT]: root };
  if (content.referMsgUid === root) delete content[ROOT];
  return { content, options };
}
