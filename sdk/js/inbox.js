/**
 * Processes entries, cursors, settings and presence from the server.
 *
 * The page receives every message once. The server repeats entries if the connection broke before their
 * cursor arrived, so messages are recognised by their ids (received-ids.js). Other entries are
 * idempotent.
 *
 * Pure: time is an argument; events and settled sends go to the listener.
 */

import { Amendments } from './amendments.js';
import { applyDelta } from './cursor.js';
import { messageKey, toMessage } from './message.js';
import { ReceivedIds } from './received-ids.js';
import { Pieces } from './streams.js';

/**
 * @typedef {object} Listener implemented by the session
 * @property {(name: string, detail: any) => void} event
 * @property {(send: import('./outbox.js').Send, message: import('./message.js').Message) => void} settleSend
 */

/** Frames that become events of the same name. */
const EVENTS = new Set(['read', 'receipt', 'recall', 'gap', 'setting', 'push_ended', 'changed', 'group_changed', 'permission_changed', 'pins_changed', 'call_signal']);

/** Interrupted streams that are remembered. Any sender can mark a message as one. */
const MAX_INTERRUPTED = 1000;

export class Inbox {
  /** @type {string | null} covers all entries that the page has received */
  cursor = null;

  /** Whether the page has received a message that `cursor` does not cover yet. A large message can arrive without its cursor. */
  uncovered = false;

  /** Whether the device is still receiving what it has missed. */
  catchingUp = true;

  receivedIds = new ReceivedIds();

  /** When the next ack is due; Infinity: everything is acknowledged. */
  ackAt = Infinity;

  /** @type {string[] | null} users whose presence the server reports */
  watched = null;

  #outbox;
  #listener;
  #window;
  #ackDelay;
  #user = '';
  #received = 0; // entries of this session, as counted by the server
  #acked = 0;
  /** @type {Set<string>} */
  #online = new Set();
  #amendments = new Amendments();
  #pieces = new Pieces();
  /** @type {Set<string>} streamed messages of which the page has only a part */
  #interrupted = new Set();

  /**
   * @param {import('./outbox.js').Outbox} outbox
   * @param {Listener} listener
   * @param {number} window entries that the server sends before the first of them is acknowledged
   * @param {number} ackDelay milliseconds
   */
  constructor(outbox, listener, window, ackDelay) {
    this.#outbox = outbox;
    this.#listener = listener;
    this.#window = window;
    this.#ackDelay = ackDelay;
  }

  /** Another user has connected. */
  reset() {
    this.cursor = null;
    this.uncovered = false;
    this.receivedIds.clear();
    this.watched = null;
    this.#online.clear();
    this.#amendments.clear();
    this.#pieces.clear();
    this.#interrupted.clear();
  }

  /** Adds the stored state of an earlier page. @param {string | null} cursor @param {any[]} receivedIds see `ReceivedIds.restore` */
  restore(cursor, receivedIds) {
    this.cursor ??= cursor;
    this.receivedIds.restore(receivedIds);
  }

  /** A session begins. @param {any} welcome */
  begin(welcome) {
    this.#user = welcome.user;
    this.catchingUp = true;
    this.#window = Math.min(this.#window, welcome.limits?.window ?? this.#window);
    this.#received = 0;
    this.#acked = 0;
    this.ackAt = Infinity;
    if (welcome.resumed === false) this.#listener.event('reset', { why: welcome.why });
  }

  /** Processes an entry, a status message, a setting or a presence frame. Ignores unknown types. @param {any} frame */
  receive(frame) {
    const { t, ...detail } = frame;
    if (t === 'gap' || (t === 'msg' && !frame.m.status)) this.uncovered = true;
    if (t === 'msg') this.message(frame.m);
    else if (t === 'amend') this.#amended(detail);
    else if (t === 'piece') this.#piece(detail);
    else if (t === 'presence') this.#presence(frame.user, frame.online === true);
    else if (EVENTS.has(t)) this.#listener.event(t, detail);
  }

  /**
   * The server has sent a cursor. It covers all earlier entries.
   *
   * @param {number} now
   * @param {{n: number, cursor?: string, delta?: string}} frame
   * @returns {boolean} false: it is invalid
   */
  covered(now, { n, cursor, delta }) {
    const next = typeof delta === 'string' && this.cursor !== null ? applyDelta(this.cursor, delta) : cursor;
    if (typeof next !== 'string') return false;
    this.cursor = next;
    this.uncovered = false;
    this.#received = n;
    const unacked = n - this.#acked;
    if (unacked > 0) this.ackAt = Math.min(this.ackAt, unacked >= this.#window / 2 ? now : now + this.#ackDelay);
    return true;
  }

  /** Returns the `ack` frame for all entries received so far. */
  ack() {
    this.ackAt = Infinity;
    this.#acked = this.#received;
    return { t: 'ack', n: this.#acked };
  }

  /**
   * The server has accepted a `watch` request.
   *
   * @param {string[]} users
   * @param {string[]} online those who are online
   * @param {boolean} emitChanges emit `presence` events for the differences
   */
  watching(users, online, emitChanges) {
    this.watched = users;
    if (!emitChanges) {
      this.#online = new Set(online);
      return;
    }
    const now = new Set(online);
    for (const user of users) this.#presence(user, now.has(user));
  }

  /**
   * Delivers a message, unless the page has received it.
   *
   * @param {any} m
   * @param {ReceivedIds} [receivedIds] those of the chatroom, if it has its own
   */
  message(m, receivedIds = this.receivedIds) {
    const original = toMessage(m, this.#user);
    if (original.status) return this.#listener.event('message', original);
    const message = this.#amendments.apply(original);
    const own = original.mine && original.cid ? this.#outbox.arrived(original.cid) : null;
    const isNew = receivedIds.addMessage(original);
    this.#streamEnded(original, isNew);
    if (own?.send) this.#listener.settleSend(own.send, message ?? original);
    else if (isNew && message) this.#listener.event(own ? 'sent' : 'message', message);
  }

  /** @param {import('./amendments.js').Amendment} amendment */
  #amended(amendment) {
    const news = this.#amendments.add(amendment);
    if (news) this.#listener.event('amended', news);
  }

  /** @param {any} piece */
  #piece(piece) {
    const m = this.#pieces.add(piece);
    if (!m) return;
    const message = toMessage(m, this.#user);
    if (this.receivedIds.hasMessage(message)) this.#pieces.end(piece.id);
    else this.#listener.event('stream', message);
  }

  /** @param {import('./message.js').Message} message @param {boolean} isNew */
  #streamEnded({ kind, target, id, from, at, content }, isNew) {
    const key = messageKey({ kind, target, id });
    this.#pieces.end(id);
    if (content?.interrupted === true) {
      if (isNew) this.#interrupted.add(key);
      if (this.#interrupted.size > MAX_INTERRUPTED) this.#interrupted.delete(/** @type {string} */ (this.#interrupted.keys().next().value));
    } else if (this.#interrupted.delete(key)) {
      this.#listener.event('amended', { what: 'complete', kind, target, id, by: from, at, content });
    }
  }

  /** @param {string} user @param {boolean} online */
  #presence(user, online) {
    if (this.#online.has(user) === online) return;
    if (online) this.#online.add(user);
    else this.#online.delete(user);
    this.#listener.event('presence', { user, online });
  }
}
