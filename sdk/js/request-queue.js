/**
 * The requests that the server has not answered yet. They are a part of the *outbox* (outbox.js), which also has the
 * unanswered messages, and numbers both.
 *
 * Requests are idempotent, so they are sent again after a lost connection, except those of calls. `r` is the number by
 * which an answer names its request. A *lane* has the requests of one type, which a limit of the server pauses together
 * (waiting.js).
 *
 * A request with the option `inHello` is *offered* in each `hello` while it waits. Several nodes can get an offer, so
 * only reads may have this option. If the `welcome` does not accept the offer, the request leaves like any other.
 *
 * Pure: time is an argument.
 */

import { HongyanError } from './errors.js';
import { sizeOf, waitsOnLimits, withoutOptions } from './outgoing.js';
import { endsSoon, pauseAfter, requestLane } from './waiting.js';

/**
 * Maximum number of requests in flight. The server refuses more than 16, and their answers have to fit into the
 * server's buffer for this session.
 */
const MAX_REQUESTS_IN_FLIGHT = 8;

/** Reads of which a page makes many at once for one conversation. Their order does not matter. */
const UNORDERED = new Set(['history', 'imported', 'link_preview', 'readers', 'replies', 'search']);

/**
 * @typedef {object} Request
 * @property {number | string} key chosen by the caller
 * @property {any} frame without `r`
 * @property {number} r 0: not in flight
 * @property {boolean} [wasRefused] it waits for a limit, or is being repeated
 * @property {Record<number, number>} [offers] its `r` in the `hello` of each connection
 *
 * @typedef {{request: Request, ok?: any, error?: HongyanError}} Result
 * @typedef {{cursor: string, user: string | null, isHeld: (frame: any) => boolean}} Session see `Outbox.take`
 * @typedef {(entry: {key: number | string, bytes: number}, r?: number) => number} Register notes a request as in
 *   flight, and returns its `r`, by default a new one
 */

export class RequestQueue {
  /** @type {Map<number | string, Request>} oldest first */
  #requests = new Map();
  #inFlight = 0;
  #pauses;

  /** @param {import('./waiting.js').Pauses} pauses */
  constructor(pauses) {
    this.#pauses = pauses;
  }

  /** @param {number | string} key replaces an unanswered request with the same key @param {any} frame */
  add(key, frame) {
    this.#requests.set(key, { key, frame, r: 0 });
  }

  /** Whether there is an unanswered request of this type. @param {string} type */
  has(type) {
    return [...this.#requests.values()].some(({ frame }) => frame.t === type);
  }

  /**
   * Adds the requests that can be sent now to a batch.
   *
   * @param {import('./outbox.js').Batch} batch
   * @param {import('./outbox.js').Limits} limits
   * @param {Session} session
   * @param {Register} register
   */
  take(batch, limits, session, register) {
    for (const request of this.#ready(session)) {
      if (this.#inFlight >= MAX_REQUESTS_IN_FLIGHT) break;

      // null stands for a value that only the session knows.
      if (request.frame.upto === null) request.frame = { ...request.frame, upto: session.cursor };
      if (request.frame.users === null) request.frame = { ...request.frame, users: [session.user] };

      const bytes = sizeOf(request.frame);
      if (bytes > limits.frame) {
        this.#requests.delete(request.key);
        const error = new HongyanError('too_large', `the request has ${bytes} bytes, the limit is ${limits.frame}`);
        batch.refused.push({ request, error });
        continue;
      }

      request.r = register({ key: request.key, bytes });
      this.#inFlight += 1;
      batch.frames.push({ ...withoutOptions(request.frame), r: request.r });
    }
  }

  /** Returns the frames for the `hello` of a connection. @param {number} conn @param {() => number} newR */
  offer(conn, newR) {
    const offered = [...this.#requests.values()].filter(({ frame }) => frame.inHello);
    return offered.slice(0, MAX_REQUESTS_IN_FLIGHT).map((request) => {
      const r = newR();
      request.offers = { ...request.offers, [conn]: r };
      return { ...withoutOptions(request.frame), r };
    });
  }

  /** The node has taken the requests in the `hello` of a connection. @param {number} conn @param {Register} register */
  accepted(conn, register) {
    for (const request of this.#requests.values()) {
      const r = request.offers?.[conn];
      if (!r) continue;
      request.r = register({ key: request.key, bytes: 0 }, r); // its bytes have arrived
      this.#inFlight += 1;
    }
  }

  /**
   * The requests that wait neither for a pause nor for an earlier request, oldest first.
   *
   * The server keeps the order of messages after a refusal (their field `follows`), but not that of requests. So these
   * rules keep a later request from overtaking one that is repeated:
   * - A refused request holds back its whole lane.
   * - A request in flight may yet be refused. It holds back those of its lane with the same *subject*: the
   *   same conversation or user.
   * - A request that waits for such an answer holds back all requests with its subject, so that they keep their order.
   *
   * @param {Session} session
   */
  *#ready({ isHeld }) {
    /** @type {Set<string>} lanes with a refused request */
    const refusedLanes = new Set();
    /** @type {Map<string, Request>} the oldest request of each subject within a lane */
    const oldest = new Map();
    const heldSubjects = new Set();
    for (const request of this.#requests.values()) {
      const { frame } = request;
      const lane = requestLane(frame);
      const subject = frame.target ?? frame.user;
      const isOrdered = subject !== undefined && waitsOnLimits(frame) && !UNORDERED.has(frame.t);
      const earlier = isOrdered ? oldest.get(`${lane} ${subject}`) : undefined;
      const isBehind = refusedLanes.has(lane) || earlier !== undefined || (isOrdered && heldSubjects.has(subject));

      if (request.wasRefused) refusedLanes.add(lane);
      if (isOrdered && !earlier) oldest.set(`${lane} ${subject}`, request);
      if (earlier && earlier.r !== 0 && !earlier.wasRefused) heldSubjects.add(subject);
      if (request.r === 0 && !isBehind && !this.#pauses.get(lane) && !isHeld(frame)) yield request;
    }
  }

  /**
   * Processes the `ok` or `err` frame of a request.
   *
   * @param {number} now
   * @param {number | string} key
   * @param {any} frame
   * @returns {Result | null} null: the caller no longer waits for it, or it is repeated
   */
  answered(now, key, frame) {
    this.#inFlight -= 1;
    const request = this.#requests.get(key);
    if (!request) return null;

    const error = frame.t === 'ok' ? null : HongyanError.fromFrame(frame);
    if (error && waitsOnLimits(request.frame) && endsSoon(error)) {
      this.#pauses.add(requestLane(request.frame), { until: now + pauseAfter(error), error, isChosen: true });
      request.r = 0;
      request.wasRefused = true;
      return null;
    }

    this.#requests.delete(key);
    return error ? { request, error } : { request, ok: frame };
  }

  /** Queues the requests in flight again. @returns {Result[]} the errors of those that cannot be repeated */
  connectionLost() {
    const dropped = [...this.#requests.values()].filter(endsWithConnection);
    for (const { key } of dropped) this.#requests.delete(key);
    for (const request of this.#requests.values()) request.r = 0;
    this.#inFlight = 0;

    const why = 'the connection was lost; the server may have carried out the request';
    return dropped.map((request) => ({ request, error: new HongyanError('network', why) }));
  }

  /** Removes and returns all requests. */
  takeAll() {
    const requests = [...this.#requests.values()];
    this.#requests.clear();
    return requests;
  }
}

/**
 * Whether a request fails when a connection ends or is replaced. A request of a call never waits for a later
 * connection, because it would be outdated. calls/machine-requests.js decides whether to repeat it.
 *
 * @param {Request} request
 */
function endsWithConnection({ frame }) {
  return frame.t.startsWith('call');
}
