/**
 * Sends and requests that the server has not answered yet.
 *
 * Sends stay in order, and remain in storage until the server has confirmed them. After a lost connection,
 * everything is sent again (`connectionLost`, then `take`). Repeated sends keep their message id, so the
 * server stores them once. Requests are idempotent, except those in `NOT_REPEATED`.
 *
 * Each send names the previous one in `follows`, so the server does not let it overtake a refused send.
 * After a refusal, the outbox waits for all responses, and then continues with the oldest send.
 *
 * Pure: time and the source of message ids are arguments.
 */

import { HongyanError } from './errors.js';
import { CHATROOM, utf8Length } from './message.js';

/** Maximum number of sends in flight: enough for a slow connection, few enough to repeat. */
export const MAX_IN_FLIGHT = 128;

/** No further send leaves while this many bytes are unanswered, so that later requests do not wait long on a slow line. */
const MAX_BYTES_IN_FLIGHT = 262_144;

/** Behind this many bytes, a send can reach the server after the time in its id has expired. `again` makes the server accept it. */
const SLOW_BYTES = 16_384;

/** Maximum number of requests in flight. The server refuses more than 16, and their answers have to fit into its outbox. */
const MAX_REQUESTS_IN_FLIGHT = 8;

/** Bytes that `id`, `r`, `again`, `follows` and the brackets of an array add to a frame. */
const FRAME_OVERHEAD = 128;

/** Pause if the server is busy and has sent no `retry_after`, ms. */
const BUSY_PAUSE = 1000;

/** Requests that the client does not send again, because the server would carry them out twice. */
const NOT_REPEATED = new Set(['group_create']);

/** Maximum number of sends that are remembered after their timeout, because they can still arrive. */
const MAX_TIMED_OUT = 256;

/**
 * @typedef {object} Send
 * @property {string} key identifies the send in this client and in storage
 * @property {any} frame the `send` frame without `r`, `again` and `follows`. It gets its `id` when it is first sent
 * @property {number} r request number; 0: not in flight
 * @property {boolean} again a server may have received it with this id
 * @property {boolean} hasNewId the server has refused the time in its id on this connection
 * @property {number} deadline milliseconds; 0: none
 * @property {boolean} delayed it had to wait for a connection or a busy server, so the page could not limit its rate
 * @property {boolean} early the server has not named its user yet, who can be another one than that of the earlier sends
 *
 * @typedef {object} Request
 * @property {number | string} key chosen by the caller
 * @property {any} frame without `r`
 * @property {number} r 0: not in flight
 *
 * @typedef {{send?: Send, request?: Request, ok?: any, error?: HongyanError}} Result of a send or a request
 */

export class Outbox {
  /** @type {Map<string, Send>} by key, oldest first */
  #sends = new Map();

  /** @type {Map<number | string, Request>} oldest first */
  #requests = new Map();

  /** @type {Map<number, {send?: Send, key?: number | string, bytes: number}>} sends, and keys of requests, by `r` */
  #inFlight = new Map();

  /** Size of the sends and requests in flight. */
  bytesInFlight = 0;

  #sendsInFlight = 0;
  #requestsInFlight = 0;
  #nextR = 1;

  /** The `r` of the latest send; 0 after a refusal. */
  #lastSent = 0;

  /** @type {Map<string, Send>} abandoned sends by message id, oldest first */
  #timedOut = new Map();

  /** No messages are sent before this time, because the server was busy. */
  pausedUntil = 0;

  /** The current pause follows a `busy` response. */
  #serverWasBusy = false;

  /**
   * @param {string} key
   * @param {any} frame
   * @param {number} deadline
   * @param {boolean} delayed
   * @param {boolean} [early]
   */
  addSend(key, frame, deadline, delayed, early = false) {
    if (this.#sends.has(key)) return;
    this.#sends.set(key, { key, frame, r: 0, again: frame.id !== undefined, hasNewId: false, deadline, delayed, early });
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
    this.#requests.set(key, { key, frame, r: 0 });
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
    for (const request of this.#requests.values()) if (request.frame.t === type) return true;
    return false;
  }

  /**
   * The sends for the storage of the current user, oldest first. Status messages are omitted, because they are
   * outdated within seconds, and messages to chatrooms, because the next page is not a member.
   */
  unsent() {
    const isStored = (/** @type {Send} */ { frame, early }) => !early && !isStatus(frame) && frame.kind !== CHATROOM;
    return [...this.#sends.values()].filter(isStored).map(({ key, frame }) => ({ key, frame }));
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
   * @param {{content: number, frame: number}} limits bytes
   * @param {object} session
   * @param {string} session.cursor for requests that were made before there was one
   * @param {string | null} session.user likewise
   * @param {(frame: any) => boolean} session.isHeld returns whether a frame has to wait for a `room_join`
   * @param {() => string} newId
   * @returns {{frames: any[], refused: Result[]}} `refused`: sends and requests that exceed the limits
   */
  take(now, limits, { cursor, user, isHeld }, newId) {
    /** @type {any[]} */
    const frames = [];
    /** @type {Result[]} */
    const refused = [];
    for (const request of this.#requests.values()) {
      if (this.#requestsInFlight >= MAX_REQUESTS_IN_FLIGHT) break;
      if (request.r !== 0 || isHeld(request.frame)) continue;
      if (request.frame.upto === null) request.frame = { ...request.frame, upto: cursor };
      if (request.frame.users === null) request.frame = { ...request.frame, users: [user] };
      const bytes = sizeOf(request.frame);
      if (bytes > limits.frame) {
        this.#requests.delete(request.key);
        refused.push({ request, error: new HongyanError('too_large', `the request has ${bytes} bytes, the limit is ${limits.frame}`) });
        continue;
      }
      request.r = this.#register({ key: request.key, bytes });
      this.#requestsInFlight += 1;
      frames.push({ ...request.frame, r: request.r });
    }
    if (now < this.pausedUntil) return { frames, refused };
    this.pausedUntil = 0;
    if (this.#lastSent === 0 && this.#sendsInFlight > 0) return { frames, refused };
    if (this.#serverWasBusy) for (const send of this.#sends.values()) send.delayed = true;
    this.#serverWasBusy = false;
    if (this.#sendsInFlight < Math.min(MAX_IN_FLIGHT, this.#sends.size)) {
      for (const send of this.#sends.values()) {
        if (this.#sendsInFlight >= MAX_IN_FLIGHT || this.bytesInFlight >= MAX_BYTES_IN_FLIGHT) break;
        if (send.r !== 0 || isHeld(send.frame)) continue;
        const bytes = sizeOf(send.frame);
        const error = checkSize(send.frame, bytes, limits);
        if (error) {
          this.#sends.delete(send.key);
          refused.push({ send, error });
          continue;
        }
        if (send.frame.id === undefined) send.frame = { ...send.frame, id: newId() };
        send.r = this.#register({ send, bytes });
        const again = send.again || this.bytesInFlight > SLOW_BYTES;
        const follows = this.#sendsInFlight > 0 && { follows: this.#lastSent };
        frames.push({ ...send.frame, r: send.r, ...(again && { again }), ...follows });
        send.again = true;
        this.#lastSent = send.r;
        this.#sendsInFlight += 1;
      }
    }
    return { frames, refused };
  }

  /**
   * Processes an `ok` or `err` frame with an `r`.
   *
   * @param {number} now
   * @param {any} frame
   * @returns {Result | null} null: the caller no longer waits for it, or the send is repeated
   */
  response(now, frame) {
    const entry = this.#inFlight.get(frame.r);
    if (!entry) return null;
    this.#inFlight.delete(frame.r);
    this.bytesInFlight -= entry.bytes;
    if (entry.key !== undefined) {
      this.#requestsInFlight -= 1;
      const request = this.#requests.get(entry.key);
      if (!request) return null;
      this.#requests.delete(entry.key);
      return frame.t === 'ok' ? { request, ok: frame } : { request, error: HongyanError.fromFrame(frame) };
    }
    const send = /** @type {Send} */ (entry.send);
    if (this.#sends.get(send.key) !== send) {
      // The send has timed out. The page gets a `sent` event if the message has arrived.
      return this.#timedOut.delete(send.frame.id) && frame.t === 'ok' ? { send, ok: frame } : null;
    }
    if (frame.t === 'ok') {
      this.#remove(send);
      return { send, ok: frame };
    }
    const error = HongyanError.fromFrame(frame);
    this.#lastSent = 0;
    if (error.code === 'out_of_order') return this.#repeat(send);
    if (error.code === 'bad_time' && !send.hasNewId) {
      send.hasNewId = true;
      return this.#repeat(send);
    }
    // Nothing was stored, and the send keeps its place. `rate_limited` is reported to the page, which
    // can then send more slowly, unless the send had to wait for a connection or a busy server.
    if (error.code === 'busy' || (error.code === 'rate_limited' && send.delayed)) {
      this.#serverWasBusy ||= error.code === 'busy';
      this.pausedUntil = Math.max(this.pausedUntil, now + (error.retryAfter ?? BUSY_PAUSE));
      return this.#repeat(send);
    }
    this.#remove(send);
    return { send, error };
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
   * Everything in flight has to be sent again, except status messages and requests in `NOT_REPEATED`.
   *
   * @returns {Result[]} the errors of these
   */
  connectionLost() {
    this.#inFlight.clear();
    this.#sendsInFlight = this.#requestsInFlight = this.bytesInFlight = 0;
    this.pausedUntil = 0;
    /** @type {Result[]} */
    const dropped = [];
    for (const send of [...this.#sends.values()]) {
      send.r = 0;
      send.delayed = true;
      send.hasNewId = false; // the server may have stored it with this id
      if (!isStatus(send.frame)) continue;
      this.#sends.delete(send.key);
      dropped.push({ send, error: new HongyanError('network', 'the connection was lost; status messages are not sent again') });
    }
    for (const request of [...this.#requests.values()]) {
      const inFlight = request.r !== 0;
      request.r = 0;
      if (!inFlight || !NOT_REPEATED.has(request.frame.t)) continue;
      this.#requests.delete(request.key);
      dropped.push({ request, error: new HongyanError('network', 'the connection was lost; the server may have carried out the request') });
    }
    return dropped;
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
    const requests = [...this.#requests.values()];
    this.#requests.clear();
    return requests;
  }

  /** When a send expires or the pause ends, or Infinity. */
  deadline() {
    let time = Infinity;
    for (const send of this.#sends.values()) if (send.deadline > 0) time = Math.min(time, send.deadline);
    if (this.pausedUntil > 0 && this.#sends.size > 0) time = Math.min(time, this.pausedUntil);
    return time;
  }

  /** Queues a refused send again, in its original position. @param {Send} send */
  #repeat(send) {
    // No server has its id, which could be too old again by the next attempt.
    if (send.hasNewId) {
      const { id, ...rest } = send.frame;
      Object.assign(send, { frame: rest, again: false });
    }
    send.r = 0;
    this.#sendsInFlight -= 1;
    return null;
  }

  /** @param {Send} send */
  #remove(send) {
    this.#sends.delete(send.key);
    if (send.r !== 0) this.#sendsInFlight -= 1;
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
  #register(entry) {
    const r = this.#nextR;
    this.#nextR += 1;
    this.#inFlight.set(r, entry);
    this.bytesInFlight += entry.bytes;
    return r;
  }
}

/** Whether a `send` frame contains a status message, such as a typing indicator. @param {any} frame */
export function isStatus(frame) {
  return typeof frame.status === 'boolean' ? frame.status : frame.type === 'RC:TypSts';
}

/** The bytes of a frame on the wire, at most. @param {any} frame */
function sizeOf(frame) {
  return utf8Length(JSON.stringify(frame)) + FRAME_OVERHEAD;
}

/**
 * @param {any} frame
 * @param {number} total its size
 * @param {{content: number, frame: number}} limits
 * @returns {HongyanError | null}
 */
function checkSize(frame, total, limits) {
  const content = utf8Length(typeof frame.content === 'string' ? frame.content : JSON.stringify(frame.content));
  if (content > limits.content) {
    return new HongyanError('too_large', `the content has ${content} bytes, the limit is ${limits.content}`);
  }
  if (total > limits.frame) return new HongyanError('too_large', `the message has ${total} bytes with all fields, the limit is ${limits.frame}`);
  return null;
}
