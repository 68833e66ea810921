/**
 * The options of the requests for conversations and their newest messages. The services use them, and the element makes
 * the first of these requests in advance (element/prefetch.js). Pure.
 */

import { HISTORY_PAGE, KIND, parseKey } from './conversation.js';

/** The most messages that the server returns at once. */
export const MAX_PAGE = 100;

/** For one entry of the list. */
export const ENTRY = { preview: true };
/** For a page of the list. */
export const LIST = { ...ENTRY, limit: 200 };

/** For the newest messages of a conversation, with a few above the unread ones. @param {number} unread */
export const newest = (unread) => ({ limit: Math.min(MAX_PAGE, Math.max(HISTORY_PAGE, unread + 5)) });

/**
 * The frames with which a chat begins.
 * @param {string} only the key of the only conversation; '': the chat shows the list
 */
export function firstRequests(only) {
  if (!only) return [{ t: 'blocks' }, { t: 'conversations', ...LIST }];

  const { kind, target } = parseKey(only);
  if (kind === KIND.room) return []; // joining is no read, and returns the messages
  return [{ t: 'blocks' }, { t: 'conversation', kind, target, ...ENTRY }, { t: 'history', kind, target, ...newest(0) }];
}
