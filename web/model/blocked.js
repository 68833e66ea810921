/**
 * Which messages of blocked users the chat hides. Pure.
 */

import { isNotice } from './content.js';

/**
 * Whether a placeholder stands for a message. Recalls and the server's notices have no words of the blocked user.
 *
 * @param {import('./types.js').Message} m
 * @param {import('./people.js').People} people
 */
export function isHidden(m, people) {
  if (!people.hidesSender(m) || people.revealed.has(m.id)) return false;
  return !m.recalled && !(m.origin === 'server' && isNotice(m));
}
