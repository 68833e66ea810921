/**
 * How a loaded thread differs from the newest page of its history. Pure.
 *
 * Events can change the thread while the page is requested, and they may be newer than the page. So the amendments of
 * that time are applied to the page too, and a message that has arrived in that time is not corrected.
 */

import { applyAmendment } from '../../sdk/js/host/values.js';
import { isShown } from './content.js';

/** @typedef {import('../../sdk/js/host/types.js').Amendment} Amendment */
/** @typedef {import('./types.js').Message} Message */
/** @typedef {import('./types.js').Thread} Thread */

/** A text that changes when the message is edited or recalled, or its reactions change. @param {Message} m */
const versionOf = (m) => (m.recalled ? 'recalled' : JSON.stringify([m.edited, m.reactions ?? []]));

/** The messages of a thread that the history should have. @param {Thread} thread */
const storedIn = ({ items }) => items.filter((i) => i.state === 'sent' && !i.unfinished && i.stored !== false);

/** @param {Thread} thread */
export const storedIds = (thread) => new Set(storedIn(thread).map(({ id }) => id));

/** @param {Message[]} messages @param {Amendment} amendment @returns {Message[]} */
const amended = (messages, amendment) =>
  messages.flatMap((m) => /** @type {any} */ (applyAmendment)(m, amendment) ?? []);

/**
 * Compares a thread with the newest page. The result has:
 *
 * * `changed`: by id, the message that replaces one of the thread, or null if the message is gone.
 * * `missing`: the messages of the page that the thread lacks.
 * * `hasHole`: the page has no message of the thread, so further messages may lie between them.
 * * `more`: the history has older messages than the thread.
 *
 * @param {Thread} thread
 * @param {Set<string>} requested the thread's `storedIds` when the request began
 * @param {Amendment[]} amendments those that have arrived since then
 * @param {{messages: Message[], more: boolean}} page
 */
export function correctionsOf(thread, requested, amendments, { messages, more }) {
  const versions = new Map(storedIn(thread).map((i) => [i.id, versionOf(i)]));
  const current = amendments.reduce(amended, messages);
  const shown = new Map(current.filter(isShown).map((m) => [m.id, m]));
  // Ids sort by time. A page without `more` reaches back to the beginning of the history.
  const isInPageRange = (/** @type {string} */ id) => !more || (messages.length > 0 && id >= messages[0].id);

  /** @type {Map<string, Message | null>} */
  const changed = new Map();
  for (const [id, version] of versions) {
    if (!isInPageRange(id) || !requested.has(id)) continue;
    // A recall is never undone. `reactions: []` clears the old reactions if the page's message has none.
    const m = shown.get(id);
    if (!m) changed.set(id, null);
    else if (versionOf(m) !== version && version !== 'recalled') changed.set(id, { reactions: [], ...m });
  }

  const missing = [...shown.values()].filter(({ id }) => !requested.has(id) && !versions.has(id));
  const hasHole = more && missing.length > 0 && missing.length === shown.size;
  return { changed, missing, hasHole, more: [...versions.keys()].every(isInPageRange) ? more : thread.more };
}
