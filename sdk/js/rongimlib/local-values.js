/** Values that are stored in this browser only: drafts and requests for read receipts. */

import { connection } from './connection.js';

const PREFIX = 'rongimlib:';

/** @type {Map<string, string>} the values that localStorage has refused, because it is full or not available */
const memory = new Map();

/** @param {string} what @param {number} conversationType @param {string} targetId */
export function localKey(what, conversationType, targetId) {
  return `${what}:${[connection.userId, conversationType, targetId].map(encodeURIComponent).join(':')}`;
}

/** @param {string} key @returns {string | null} */
export function getLocal(key) {
  try {
    return memory.get(key) ?? localStorage.getItem(PREFIX + key);
  } catch {
    return null;
  }
}

/** @param {string} key @param {string | null} value null: remove */
export function setLocal(key, value) {
  const wasRefused = memory.delete(key);
  try {
    localStorage.removeItem(PREFIX + key); // an outdated value must not remain if the new one is refused
    if (value !== null) localStorage.setItem(PREFIX + key, value);
  } catch {
    if (value === null) return;
    if (!wasRefused && memory.size === 0) console.warn('RongIMLib: localStorage is full or blocked, so drafts and requests for receipts are lost on reload');
    memory.set(key, value);
  }
}

/** Removes the values of the user, and those that the page has stored without one. @param {string} [what] default: all kinds */
export function clearLocal(what) {
  const keys = [...memory.keys()];
  try {
    for (let i = 0; i < localStorage.length; i += 1) {
      const key = localStorage.key(i);
      if (key?.startsWith(PREFIX)) keys.push(key.slice(PREFIX.length));
    }
  } catch {
    // not available
  }
  for (const key of keys) {
    const [kind, user] = key.split(':');
    if ((what ?? kind) === kind && (user === '' || user === encodeURIComponent(connection.userId))) setLocal(key, null);
  }
}
