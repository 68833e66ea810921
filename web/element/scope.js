/**
 * The *scope* of a `<hongyan-chat>`: a suffix for its keys in the browser's storage.
 */

import { entriesIn, listIn, RECALLS, UPLOADS } from '../service/stored.js';
import { local, session } from '../base/storage.js';

/**
 * Keeps the element's keys apart from those of the chat page, and of other users.
 * @param {string} url of the node
 * @param {string} owner of the token, which identifies the user among those of all apps; '': the token names none
 * @param {string} user
 */
export const scopeOf = (url, owner, user) => ` element ${url} ${encodeURIComponent(owner || user)}`;

/** Whether an earlier chat has left something in the queue that can go on without the user. @param {string} scope */
export function hasUploads(scope) {
  const ofTab = [UPLOADS, RECALLS].flatMap((name) => listIn(session.part(scope), name));
  return [...entriesIn(local, scope), ...ofTab].some(({ error }) => !error);
}
