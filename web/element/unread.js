/**
 * Counts the unread messages for the floating button, until the chat is loaded and counts them itself.
 */

import { KIND, parseKey } from '../model/conversation.js';

/** Events within this time lead to one request, ms. */
const DELAY = 250;
const EVENTS = /** @type {const} */ ([
  'message',
  'read',
  'recall',
  'amended',
  'gap',
  'setting',
  'group_changed',
  'reset',
  'live',
]);

/**
 * @param {import('../../sdk/js/link.js').Link} link
 * @param {() => string} only key of the only conversation that counts; '': all that are not muted
 * @param {(total: number) => void} counted
 * @param {AbortSignal} signal
 * @returns {() => void} counts again
 */
export function countUnread(link, only, counted, signal) {
  let isQueued = false;
  async function count() {
    isQueued = false;
    const key = only();
    const { kind, target } = parseKey(key);
    if (signal.aborted || kind === KIND.room) return;
    const answer = await link.driver.request(
      key ? { t: 'conversation', kind, target, preview: true } : { t: 'unread', muted: false },
    );
    if (!signal.aborted && key === only()) counted((answer.conversation ?? answer).unread ?? 0);
  }
  function later() {
    if (!isQueued) setTimeout(() => count().catch(() => {}), DELAY); // `live` follows a reconnect
    isQueued = true;
  }
  for (const name of EVENTS) link.addEventListener(name, (e) => 'status' in e.detail || later(), { signal });
  count().catch(() => {});
  return later;
}
