/**
 * Keeps the `upto` of repeated `read` requests small. It is a cursor (cursor.js), which says what the device has
 * received.
 *
 * The server merges the read marks of a conversation. After it has confirmed one, the next needs only the records of
 * the cursor that have changed. This holds only within a session, because another node may lack the earlier mark.
 *
 * Pure: time is an argument.
 */

import { changesSince } from './cursor.js';

/** Conversations whose last mark is remembered. The others get a complete cursor. */
const MAX_CONVERSATIONS = 64;

/**
 * A node ignores the records of nodes that it has not heard of yet, and a shortened cursor would never repeat them. So
 * a complete cursor is sent again after this time, ms.
 */
const MAX_AGE = 600_000;

export class ReadMarks {
  /** @type {Map<string, {cursor: string, until: number}>} by conversation, least recently used first */
  #confirmed = new Map();

  /** The session has ended. */
  clear() {
    this.#confirmed.clear();
  }

  /** Returns the frame to transmit. @param {number} now @param {any} frame of any type */
  shorten(now, frame) {
    if (frame.t !== 'read') return frame;
    const mark = this.#confirmed.get(conversationOf(frame));
    if (!mark) return frame;
    if (now < mark.until) return { ...frame, upto: changesSince(mark.cursor, frame.upto) ?? frame.upto };
    this.#confirmed.delete(conversationOf(frame));
    return frame;
  }

  /** The server has answered a `read` with `ok`. @param {number} now @param {any} frame with the complete cursor */
  confirm(now, frame) {
    const key = conversationOf(frame);
    // `until` counts from the last complete cursor, so a shortened one does not extend it.
    const until = this.#confirmed.get(key)?.until ?? now + MAX_AGE;
    this.#confirmed.delete(key);
    this.#confirmed.set(key, { cursor: frame.upto, until });
    const [oldest] = this.#confirmed.keys();
    if (this.#confirmed.size > MAX_CONVERSATIONS) this.#confirmed.delete(oldest);
  }
}

/** @param {{kind: number, target: string}} frame */
function conversationOf({ kind, target }) {
  return `${kind} ${target}`;
}
