/**
 * Sends and requests that the server has not answered yet.
 *
 * Sends stay in order, and remain in storage until the server has confirmed them. After a lost connection,
 * everything is sent again (`connectionLost`, then `take`). Repeated sends keep their message id, so the
 * server stores them once. Requests have a queue of their own (request-queue.js).
 *
 * Each send names the previous one in `follows`, so the server does not let it overtake a refused send.
 * After a refusal, the outbox waits for all responses, and then continues with the oldest send.
 * A limit can make sends and requests pause first (waiting.js).
 *
 * Pure: time and the source of message ids are arguments.
 */

import { HongyanError } from './errors.js';
import { CHATROOM } from './message.js';
import { checkSize, isStatus, sizeOf, waitsOnLimits, withoutOptions } from './outgoing.js';
import { RequestQueue } from './request-queue.js';
import { MESSAGES, Pauses, conversationLane, endsSoon, pauseAfter } from './waiting.js';

/** Maximum number of sends in flight: enough for a slow connection, few enough to repeat. */
export const MAX_IN_FLIGHT = 128;

/** No further send leaves while this many bytes are unanswered, so that later requests do not wait long on a slow line. */
const MAX_BYTES_IN_FLIGHT = 262_144;

/** Behind this many bytes, a send can reach the server after the time in its id has expired. `again` makes the server accept it. */
const SLOW_BYTES = 16_384;

/** Sends in flight after a limit was reached. The second one learns the next pause. Each accepted send allows one more. */
const IN_FLIGHT_AT_LIMIT = 2;

/** Maximum number of sends that are remembered after their timeout, because they can still arrive. */
const MAX_TIMED_OUT = 256;

/**
 * @typedef {object} Send
 * @property {string} key identifies the send in this client and in storage
 * @property {any} frame the `send` frame without `r`, `again` and `follows`. It gets its `id` when it is first sent
 * @property {number} r request number; 0: not in flight
 * @property {boolean} again a server may have received it with this id
 * @property {boolean} mayBeStored an attempt with this id has had no response, or the page has chosen the id
 * @property {boolean} isOutdated it gets a new id when it is sent again
 * @property {boolean} isChained it is in flight, and later sends follow it
 * @property {boolean} hasNewId the server has refused the time in its id on this connection
 * @property {number} deadline milliseconds; 0: none
 * @property {boolean} delayed it had to wait for a connection or a busy server, so the page could not limit its rate
 * @property {boolean} early the server has not named its user yet, who can be another one than that of the earlier sends
 *
 * @typedef {import('./request-queue.js').Request} Request
 * @typedef {{send?: Send, request?: Request, ok?: any, error?: HongyanError}} Result of a send or a request
 *
 * @typedef {{content: number, frame: number}} Limits bytes
 * @typedef {{frames: any[], refused: Result[]}} Batch `refused`: sends and requests that fail without being sent
 */

export class Outbox {
  /** @type {Map<string, Send>} by key, oldest first */
  #sends = new Map();

  /** @type {Map<number, {send?: Send, key?: number | string, bytes: number}>} sends, and keys of requests, by `r` */
  #inFlight = new Map();

  /** Size of the sends and requests in flight. */
  bytesInFlight = 0;

  #sendsInFlight = 0;
  #nextR = 1;

  /** The `r` of the latest send; 0 after a refusal. */
  #lastSent = 0;

  /** @type {Map<string, Send>} abandoned sends by message id, oldest first */
  #timedOut = new Map();

  #maxInFlight = MAX_IN_FLIGHT;
  #pauses = new Pauses();

  /** The current pause follows a `busy` response. */
  #serverWasBusy = false;

  #options;
  #onDelay;
  #requests;

  /**
   * @param {{sendTimeout: number}} options
   * @param {(detail: import('./events.js').Events['delayed']) => void} onDelay is called when sends begin to wait for a limit
   */
  constructor(options, onDelay) {
    this.#options = options;
    this.#onDelay = onDelay;
    this.#requests = new RequestQueue(this.#pauses);
  }

  /**
   * @param {string} key
   * @param {any} frame
   * @param {number} deadline
   * @param {boolean} delayed
   * @param {boolean} [early]
   */
  addSend(key, frame, deadline, delayed, early = false) {
    if (this.#sends.has(key)) return;
    const hasId = frame.id !== undefined;
    const attempts = { r: 0, again: hasId, mayBeStored: hasId, isOutdated: false, isChained: false, hasNewId: false };
    this.#sends.set(key, { key, frame, ...attempts, deadline, delayed, early });
  }

  /** Calls `onDelay` if a send has to wait for a limit. @param {number} now @param {string} key */
  reportDelay(now, key) {
    const send = this.#sends.get(key);
    const pause = send && this.#pauseOf(send);
    if (!pause) return;
    const { code } = pause.error;
    const { kind, target } = send.frame;
    this.#onDelay({ code, retryIn: pause.until - now, ...(code === 'slow_mode' && { kind, target }) });
  }

  /**
   * Adds the stored sends of an earlier page, before all others.
   *
   * @param {{key: string, frame: any}[]} stored
   * @param {number} deadline
   */
  restore(stored, deadline) {
    const newer = this.#sends;
    this.#sends = new Map();
    for (const { key, frame } of stored) if (!newer.has(key)) this.addSend(key, frame, deadline, true);
    for (const [key, send] of newer) this.#sends.set(key, send);
  }

  /**
   * @param {number | string} key replaces an unanswered request with the same key
   * @param {any} frame
   */
  addRequest(key, frame) {
    this.#requests.add(key, frame);
  }

  /** Returns the requests for the `hello` of a connection: see request-queue.js. @param {number} conn */
  offer(conn) {
    return this.#requests.offer(conn, () => this.#nextR++);
  }

  /** The node has taken the requests in the `hello` of a connection. @param {number} conn */
  accepted(conn) {
    this.#requests.accepted(conn, (entry, r) => this.#register(entry, r));
  }

  /** Whether a send or a request is in flight. */
  get busy() {
    return this.#inFlight.size > 0;
  }

  /**
   * @param {string} type
   * @returns {boolean} whether there is an unanswered request of this type
   */
  hasRequest(type) {
    return this.#requests.has(type);
  }

  /**
   * The sends for the storage of the current user, oldest first. Status messages are omitted, because they are
   * outdated within seconds, and messages to chatrooms, because the next page is not a member.
   */
  unsent() {
    const isStored = (/** @type {Send} */ { frame, early }) => !early && !isStatus(frame) && frame.kind !== CHATROOM;
    return [...this.#sends.values()].filter(isStored).map(({ key, frame, isOutdated }) => ({ key, frame: isOutdated ? withoutId(frame) : frame }));
  }

  /**
   * The server has named the user.
   *
   * @param {boolean} changed it is another one than before
   * @returns {Send[]} the sends of the previous user, which are removed
   */
  userNamed(changed) {
    const previous = changed ? [...this.#sends.values()].filter(({ early }) => !early) : [];
    for (const send of previous) this.#abandon(send);
    for (const send of this.#sends.values()) send.early = false;
    return previous;
  }

  /**
   * Returns the frames that can be sent now, and marks them as in flight.
   *
   * @param {number} now
   * @param {Limits} limits
   * @param {object} session
   * @param {string} session.cursor for requests that were made before there was one
   * @param {string | null} session.user likewise
   * @param {(frame: any) => boolean} session.isHeld returns whether a frame has to wait for a `room_join`
   * @param {() => string} newId
   * @returns {Batch}
   */
  take(now, limits, session, newId) {
    /** @type {Batch} */
    const batch = { frames: [], refused: [] };
    this.#pauses.expire(now);
    this.#requests.take(batch, limits, session, (entry) => this.#register(entry));
    if (this.#pauses.deadline() !== Infinity) this.#holdSends(now, batch);
    if (!this.#pauses.get(MESSAGES)) this.#takeSends(batch, limits, session.isHeld, newId);
    return batch;
  }

  /** Applies the pauses to the queued sends. Some are refused, and the timeout of those that wait begins again. @param {number} now @param {Batch} batch */
  #holdSends(now, { refused }) {
    for (const send of this.#sends.values()) {
      const pause = send.r === 0 && this.#pauseOf(send);
      if (!pause) continue;

      const { code, message } = pause.error;
      if (waitsOnLimits(send.frame)) {
        if (send.deadline > 0) send.deadline = pause.until + this.#options.sendTimeout;
      } else if (isStatus(send.frame) || (pause.isChosen && !isAlwaysRepeated(send, code))) {
        this.#sends.delete(send.key);
        refused.push({ send, error: new HongyanError(code, message, pause.until - now) });
      }
    }
  }

  /** @param {Batch} batch @param {Limits} limits @param {(frame: any) => boolean} isHeld @param {() => string} newId */
  #takeSends({ frames, refused }, limits, isHeld, newId) {
    if (this.#lastSent === 0 && this.#sendsInFlight > 0) return;
    if (this.#serverWasBusy) for (const send of this.#sends.values()) send.delayed = true;
    this.#serverWasBusy = false;
    if (this.#sends.size === 0) this.#maxInFlight = MAX_IN_FLIGHT;
    if (this.#sendsInFlight >= this.#sends.size) return;

    for (const send of this.#sends.values()) {
      if (this.#sendsInFlight >= this.#maxInFlight || this.bytesInFlight >= MAX_BYTES_IN_FLIGHT) break;
      if (send.r !== 0 || isHeld(send.frame) || this.#pauseOf(send)) continue;
      const bytes = sizeOf(send.frame);
      const error = checkSize(send.frame, bytes, limits);
      if (error) {
        this.#sends.delete(send.key);
        refused.push({ send, error });
        continue;
      }
      if (send.isOutdated) forgetId(send);
      if (send.frame.id === undefined) send.frame = { ...send.frame, id: newId() };
      send.r = this.#register({ send, bytes });
      const again = send.again || this.bytesInFlight > SLOW_BYTES;
      const follows = this.#sendsInFlight > 0 && { follows: this.#lastSent };
      frames.push({ ...withoutOptions(send.frame), r: send.r, ...(again && { again }), ...follows });
      send.again = true;

      // A chain does not begin with a status message, so that its refusal does not affect the messages behind it.
      send.isChained = this.#sendsInFlight > 0 || !isStatus(send.frame);
      if (!send.isChained) continue;
      this.#lastSent = send.r;
      this.#sendsInFlight += 1;
    }
  }

  /** @param {Send} send */
  #pauseOf(send) {
    return this.#pauses.get(MESSAGES) ?? this.#pauses.get(conversationLane(send.frame));
  }

  /**
   * Processes an `ok` or `err` frame with an `r`.
   *
   * @param {number} now
   * @param {any} frame
   * @param {string} transport the one that has carried it
   * @returns {Result | null} null: the caller no longer waits for it, or the send is repeated
   */
  response(now, frame, transport) {
    const entry = this.#inFlight.get(frame.r);
    if (!entry) return null;
    this.#inFlight.delete(frame.r);
    this.bytesInFlight -= entry.bytes;
    if (entry.key !== undefined) return this.#requests.answered(now, entry.key, frame);
    const send = /** @type {Send} */ (entry.send);
    if (this.#sends.get(send.key) !== send) {
      // The send has timed out. The page gets a `sent` event if the message has arrived.
      return this.#timedOut.delete(send.frame.id) && frame.t === 'ok' ? { send, ok: frame } : null;
    }
    if (frame.t === 'ok') {
      this.#remove(send);
      if (!this.#pauseOf(send)) this.#maxInFlight = Math.min(MAX_IN_FLIGHT, this.#maxInFlight + 1);
      return { send, ok: frame };
    }
    return this.#sendRefused(now, send, HongyanError.fromFrame(frame), transport);
  }

  /** @param {number} now @param {Send} send @param {HongyanError} error @param {string} transport @returns {Result | null} */
  #sendRefused(now, send, error, transport) {
    const { code } = error;
    // Polling repeats a POST whose response is lost, and the server can accept then what it has refused before. So the id has to stay.
    // Only `bad_time` is the same for each attempt.
    const keepsId = transport === 'poll' && code !== 'bad_time';
    if (keepsId) send.hasNewId = false;
    if (send.isChained) this.#lastSent = 0;
    if (code === 'out_of_order') {
      if (this.#isBehindOutdated(send)) send.isOutdated = !send.mayBeStored;
      return this.#repeat(send);
    }
    if (code === 'bad_time' && !send.hasNewId) {
      send.hasNewId = true;
      this.#outdateIdsFrom(send, code);
      return this.#repeat(send);
    }

    const isChosen = waitsOnLimits(send.frame) && endsSoon(error);
    if (!isChosen && !isAlwaysRepeated(send, code)) {
      this.#remove(send);
      return { send, error };
    }

    // Nothing was stored, and the send keeps its place.
    const lane = code === 'slow_mode' ? conversationLane(send.frame) : MESSAGES;
    const isNewPause = !this.#pauses.get(lane);
    this.#pauses.add(lane, { until: now + pauseAfter(error), error, isChosen });
    if (isNewPause) this.reportDelay(now, send.key);
    if (isChosen) this.#maxInFlight = IN_FLIGHT_AT_LIMIT;
    if (code === 'busy') this.#serverWasBusy = true;
    else if (!keepsId) this.#outdateIdsFrom(send, code);
    return this.#repeat(send);
  }

  /**
   * A conversation is sorted by the time in the ids. A message that leaves late therefore gets a new id, and so do those behind it.
   * An id that a server may have stored has to stay.
   *
   * @param {Send} first
   * @param {string} code of its refusal. Only after `rate_limited` is it certain that the server refuses the sends that follow it
   */
  #outdateIdsFrom(first, code) {
    const sends = [...this.#sends.values()];
    for (const send of sends.slice(sends.indexOf(first))) {
      const isRefused = send === first || send.r === 0 || (code === 'rate_limited' && send.r > first.r);
      if (isRefused) send.isOutdated = !send.mayBeStored;
    }
  }

  /** Whether an earlier send gets a new id. @param {Send} send */
  #isBehindOutdated(send) {
    for (const earlier of this.#sends.values()) {
      if (earlier === send) break;
      if (earlier.isOutdated || earlier.frame.id === undefined) return true;
    }
    return false;
  }

  /**
   * One of the user's own messages has arrived as an entry.
   *
   * @param {string} cid
   * @returns {{send: Send | null} | null} null: another device has sent it. `send`: the unanswered send, or null if it has timed out
   */
  arrived(cid) {
    for (const send of this.#sends.values()) {
      if (send.frame.id !== cid) continue;
      this.#remove(send); // a later response is ignored
      return { send };
    }
    return this.#timedOut.delete(cid) ? { send: null } : null;
  }

  /**
   * Everything in flight has to be sent again, except status messages and requests that are not idempotent.
   *
   * @returns {Result[]} the errors of these
   */
  connectionLost() {
    this.#inFlight.clear();
    this.#sendsInFlight = this.bytesInFlight = 0;
    this.#pauses.clear();
    /** @type {Result[]} */
    const dropped = [];
    for (const send of [...this.#sends.values()]) {
      // An outdated send in flight follows a refused one, so the server has refused it, too.
      send.mayBeStored ||= send.r !== 0 && !send.isOutdated;
      send.r = 0;
      send.isChained = false;
      send.delayed = true;
      send.hasNewId = false; // the server may have stored it with this id
      if (!isStatus(send.frame)) continue;
      this.#sends.delete(send.key);
      dropped.push({ send, error: new HongyanError('network', 'the connection was lost; status messages are not sent again') });
    }
    return [...dropped, ...this.#requests.connectionLost()];
  }

  /**
   * Removes and returns the sends whose deadline has passed.
   *
   * @param {number} now
   * @returns {Send[]}
   */
  takeExpired(now) {
    const expired = [];
    for (const send of this.#sends.values()) if (send.deadline > 0 && send.deadline <= now) expired.push(send);
    for (const send of expired) this.#abandon(send);
    return expired;
  }

  /**
   * Removes and returns some sends.
   *
   * @param {string[]} keys
   * @param {boolean} onlyNew keep those that a server may have received
   */
  takeByKeys(keys, onlyNew) {
    const sends = keys.flatMap((key) => this.#sends.get(key) ?? []).filter(({ again }) => !(onlyNew && again));
    for (const send of sends) this.#abandon(send);
    return sends;
  }

  /** Removes and returns all sends. */
  takeSends() {
    const sends = [...this.#sends.values()];
    for (const send of sends) this.#abandon(send);
    return sends;
  }

  /** Removes and returns all requests. */
  takeRequests() {
    return this.#requests.takeAll();
  }

  /** When a send expires or the pause ends, or Infinity. */
  deadline() {
    let time = this.#pauses.deadline();
    for (const send of this.#sends.values()) if (send.deadline > 0) time = Math.min(time, send.deadline);
    return time;
  }

  /** Queues a refused send again, in its original position. @param {Send} send */
  #repeat(send) {
    // No server has its id, which could be too old again by the next attempt.
    if (send.hasNewId) forgetId(send);
    this.#unchain(send);
    send.r = 0;
    return null;
  }

  /** @param {Send} send */
  #remove(send) {
    this.#sends.delete(send.key);
    this.#unchain(send);
  }

  /** @param {Send} send */
  #unchain(send) {
    if (send.isChained) this.#sendsInFlight -= 1;
    send.isChained = false;
  }

  /** Removes a send, and remembers it if it can still arrive. @param {Send} send */
  #abandon(send) {
    this.#remove(send);
    if (send.frame.id === undefined) return; // never sent
    this.#timedOut.set(send.frame.id, send);
    if (this.#timedOut.size > MAX_TIMED_OUT) {
      const [oldest] = this.#timedOut.keys();
      this.#timedOut.delete(oldest);
    }
  }

  /** @param {{send?: Send, key?: number | string, bytes: number}} entry @returns {number} its `r` */
  #register(entry, r = this.#nextR++) {
    this.#inFlight.set(r, entry);
    this.bytesInFlight += entry.bytes;
    return r;
  }
}

/**
 * Whether a refused send is repeated even with `waitOnLimits: false`. `rate_limited` is reported to the page, which can then send more
 * slowly, unless the send had to wait for a connection or a busy server.
 *
 * @param {Send} send
 * @param {string} code
 */
function isAlwaysRepeated(send, code) {
  return !isStatus(send.frame) && (code === 'busy' || (code === 'rate_limited' && send.delayed));
}

/** @param {Send} send one that no server has stored */
function forgetId(send) {
  Object.assign(send, { frame: withoutId(send.frame), again: false, mayBeStored: false, isOutdated: false });
}

/** @param {any} frame */
function withoutId({ id, ...frame }) {
  return frame;
}
