/**
 * Long polling. The first message (`hello`) creates the session. Responses are numbered, so a lost response can be
 * requested again. Messages are sent in order, one request at a time. Each request contains a batch of queued messages.
 * The transport retries a failed request after a delay. This is safe, because all requests except `hello` are
 * idempotent.
 *
 * Proxies can cache, delay, cut or invent responses. Each request of a session therefore has a nonce, which the server
 * repeats. Polls use `GET`, and change between `GET` and `POST` after an invalid response.
 *
 * An *exchange* is a poll that also sends the queued acks and messages, so they need no request of their own. If an
 * exchange fails, the transport stops using exchanges for this session.
 *
 * Two loops run side by side: `#post` sends the queue, and `#poll` receives. Only a tab that has a *slot*
 * (poll-slots.js) lets its polls wait at the server. Other tabs pause between polls that return at once.
 *
 * A *message* here is a text for the transport: one frame, or a JSON array of frames. Bodies are sent as text/plain, so
 * pages of other origins need no preflight requests.
 */

import { backoff } from './backoff.js';
import { utf8Length } from './message.js';
import { PollSlots } from './poll-slots.js';
import { TIMING } from './timing.js';

const BYE = '{"t":"bye"}';

/** After this number of failed retries, the polling session is lost. */
const MAX_RETRIES = 4;

/** A request has this much time for each byte of its body, in addition to its timeout, ms (8 kbit/s). */
const TIME_PER_BYTE = 1;

/** A request body above this size counts as an upload, which can take longer than a poll, bytes. */
const LARGE_BODY = 4096;

/**
 * Maximum size of a batch of queued messages, bytes. This also keeps a batch below the server's limit of 1,024 frames.
 */
const JOINED_BODY = 16_384;

/** How long the server may delay a poll while a large body is being sent, and if proxies cut longer polls, ms. */
const SHORT_WAIT = 2000;

/**
 * The server delays an empty response by at least half a second. One that comes before this time is not from the
 * server, ms.
 */
const MIN_WAIT = 300;

/** First pause between two polls that do not wait, ms. Doubles while nothing arrives, up to `maxPollPause`. */
const FIRST_PAUSE = 20;

/**
 * How long the server may delay an exchange that contains a message, ms. Later frames wait for its response, so that
 * they keep their order.
 */
const EXCHANGE_WAIT = 1000;

/**
 * How many microtasks the page gets to react to a response, so that the next poll can carry what it sends. A timer
 * would be too slow in a hidden tab.
 */
const REACTION = 12;

/**
 * @typedef {import('./transports.js').Listener} Listener
 * @typedef {import('./transports.js').Transport} Transport
 * @typedef {{body: string, count: number}} Carried what an exchange sends. `count`: the messages to dequeue after a
 *   valid response. It is 0 for acks alone, which have left the queue already
 * @typedef {{status: number, json: any, problem: string}} Reply `status` 0: no complete response. `problem`: empty if
 *   it is valid
 */

/** @implements {Transport} */
export class PollTransport {
  /** null: the transport has ended, which also ends both loops. @type {Listener | null} */
  #listener;
  #url;
  #fetch;
  #random;
  #times;
  #slots;
  /** @type {Map<AbortController, () => void>} the requests in flight, and functions that restart their timeouts */
  #requests = new Map();
  /** The server's id of the polling session; '': `hello` has not been answered yet. */
  #sid = '';
  /** The number of the last response with frames. Each poll names it. */
  #seq = 0;
  /** The messages that the server has not confirmed, oldest first. @type {string[]} */
  #queue = [];
  /** Whether `#post` is running. */
  #posting = false;
  /** The largest batch, bytes. The limit of the server or a refusal by a proxy lowers it. */
  #joinLimit = JOINED_BODY;
  /** False after an exchange has failed. */
  #exchanges = true;
  #held = false; // the queue waits for the next poll to begin, or for the response to an exchange
  #nonce = Math.floor(Math.random() * 2 ** 40);
  #redirected = false; // `hello` was redirected, so later requests can be, too
  #usePost = false; // for polls that carry nothing
  #longestWait; // how long the server may delay a poll, ms
  /** The pauses of a tab without a slot since the last frame. `#endPause` ends the current one. */
  #pauses = 0;
  #endPause = () => {};

  /**
   * @param {string} url
   * @param {Listener} listener
   * @param {{fetch?: typeof globalThis.fetch, random?: () => number, times?: Partial<typeof TIMING>}} [globals]
   */
  constructor(url, listener, { fetch = globalThis.fetch, random = Math.random, times } = {}) {
    this.#url = `${url}/v1/poll`;
    this.#listener = listener;
    this.#fetch = fetch;
    this.#random = random;
    this.#times = { ...TIMING, ...times };
    this.#longestWait = this.#times.pollWait;
    this.#slots = new PollSlots(url);
    queueMicrotask(() => this.#listener?.opened());
  }

  /** @param {string} text @param {number} [limit] the largest transport message that the server accepts, bytes */
  send(text, limit = Infinity) {
    this.#joinLimit = Math.min(this.#joinLimit, limit);
    this.#queue.push(text);
    if (!this.#posting && !this.#held) void this.#post();
  }

  close(bye = false) {
    const open = this.#listener !== null;
    const rest = this.#queue.splice(0);
    if (open && bye && this.#sid) {
      const url = `${this.#url}/${this.#sid}`;
      // Queued messages have to arrive before `bye`. `keepalive`: the requests outlive the page.
      const finish = async () => {
        for (const body of [...rest, BYE])
          await this.#fetch.call(globalThis, url, { method: 'POST', body, keepalive: true });
      };
      finish().catch(() => {}); // without `bye`, the server ends the session after a timeout
    }
    this.#stop();
  }

  // ── Sending ─────────────────────────────────────────────────────────────────

  /** Whether the first message of the queue exceeds `LARGE_BODY`. */
  get #uploading() {
    return utf8Length(this.#queue[0] ?? '') > LARGE_BODY;
  }

  /** Sends the queue, one request at a time. A message leaves the queue when the server has confirmed it. */
  async #post() {
    this.#posting = true;
    if (this.#sid === '') await this.#hello();

    let failures = 0;
    while (this.#queue.length > 0 && this.#listener) {
      this.#join();
      const reply = await this.#request('POST', `/${this.#sid}?`, 0, this.#queue[0]);
      if (reply.status === 413 && this.#shrinkFirst()) continue;
      if (reply.problem) {
        await this.#failed(reply, failures++);
        continue;
      }

      failures = 0;
      this.#queue.shift();
      this.#pauses = 0;
      this.#endPause();
      if (reply.json.frames.length > 0) this.#listener?.frames(reply.json.frames);
    }
    this.#posting = false;
  }

  /**
   * Replaces the first messages of the queue with one batch. Without batches, the client could send only one message
   * per round trip.
   */
  #join() {
    let count = 0;
    let bytes = '[]'.length;
    for (const text of this.#queue) {
      bytes += utf8Length(text) + ','.length;
      if (bytes > this.#joinLimit) break;
      count += 1;
    }
    if (count <= 1) return;

    const frames = this.#queue.splice(0, count).flatMap((text) => JSON.parse(text));
    this.#queue.unshift(JSON.stringify(frames));
  }

  /** `hello` is not repeated here: a second one would end the session that the first one has created. */
  async #hello() {
    const { json, problem } = await this.#request('POST', '', 0, this.#queue[0]);
    if (isError(json)) this.#listener?.frames([json]); // the session decides whether the error is final
    if (problem) return this.#end(problem);
    if (typeof json.sid !== 'string' || json.sid === '' || !Number.isSafeInteger(json.seq)) {
      return this.#end('the server has not created a polling session: `sid` or `seq` is missing');
    }
    this.#queue.shift();
    this.#sid = encodeURIComponent(json.sid);
    this.#seq = json.seq;
    void this.#poll();
    this.#listener?.frames(json.frames);
  }

  /**
   * A proxy has refused the first message of the queue because of its size. Divides it, or refuses its only frame.
   *
   * @returns {boolean} false: the message is small, so its size cannot be the reason
   */
  #shrinkFirst() {
    if (!this.#uploading) return false;
    const [text] = this.#queue;
    this.#joinLimit = Math.min(this.#joinLimit, LARGE_BODY);
    const parsed = JSON.parse(text);
    if (Array.isArray(parsed)) {
      this.#queue.splice(0, 1, ...parsed.map((frame) => JSON.stringify(frame)));
      return true;
    }

    this.#queue.shift();
    const msg = `a proxy does not accept requests of ${utf8Length(text)} bytes (HTTP 413)`;
    this.#listener?.frames([{ t: 'err', r: parsed.r, code: 'too_large', msg }]);
    return true;
  }

  /**
   * Takes the queue for the next poll if it is small and contains only frames that the server processes quickly.
   *
   * @returns {Carried | null} null: the poll has nothing to send
   */
  #carry() {
    const size = this.#queue.reduce((sum, text) => sum + utf8Length(text), 0);
    if (size === 0 || size > LARGE_BODY) return null;
    const frames = this.#queue.flatMap((text) => JSON.parse(text));
    if (!frames.every(({ t }) => t === 'ack' || t === 'send')) return null;
    // Acks get no answer, and other frames may overtake them. So they leave the queue at once, and `count` is 0.
    if (frames.every(({ t }) => t === 'ack')) this.#queue.length = 0;
    return { body: JSON.stringify(frames), count: this.#queue.length };
  }

  /** Sends the queue in requests of its own. */
  #release() {
    this.#held = false;
    if (!this.#posting && this.#queue.length > 0) void this.#post();
  }

  // ── Receiving ───────────────────────────────────────────────────────────────

  /** Polls until the transport ends. Each round makes one request, and then retries it or delivers its frames. */
  async #poll() {
    let failures = 0;
    while (this.#listener) {
      const hasSlot = await this.#slots.take(); // only some tabs of a browser may wait at the server
      if (!this.#listener) break;
      // Later frames stay held only behind an exchange that carries a `send`.
      const carried = this.#held && hasSlot ? this.#carry() : null;
      if (!carried?.count) this.#release();

      const wait = hasSlot ? this.#allowedWait(carried) : 0;
      const started = performance.now();
      const reply = await this.#requestPoll(wait, carried);
      const took = performance.now() - started;
      reply.problem ||= this.#checkPoll(reply.json, wait > 0 && took < MIN_WAIT);

      if (reply.problem) {
        if (carried) this.#stopExchanges(carried);
        if (carried && took <= SHORT_WAIT) continue; // a proxy has refused it
        this.#adaptPolls(reply, took);
        await this.#failed(reply, failures++);
        continue;
      }

      failures = 0;
      if (carried) this.#queue.splice(0, carried.count);
      this.#seq = reply.json.seq;
      if (reply.json.frames.length > 0) {
        this.#pauses = 0;
        await this.#deliver(reply.json.frames, hasSlot);
        continue;
      }

      if (this.#uploading) this.#listener?.progress?.();
      if (!hasSlot) await this.#rest();
    }
    this.#slots.release();
  }

  /** How long the server may delay the next poll, ms. @param {Carried | null} carried */
  #allowedWait(carried) {
    if (carried?.count) return Math.min(this.#longestWait, EXCHANGE_WAIT);
    // During a long upload, only polls show that the connection works.
    return Math.min(this.#longestWait, this.#uploading ? SHORT_WAIT : Infinity);
  }

  /** @param {number} wait ms @param {Carried | null} carried */
  #requestPoll(wait, carried) {
    const query = `?wait=${Math.ceil(wait / 1000)}&seq=${this.#seq}&`;
    if (carried) return this.#request('POST', `/${this.#sid}/exchange${query}`, wait, carried.body);
    if (this.#usePost) return this.#request('POST', `/${this.#sid}/next${query}`, wait);
    return this.#request('GET', `/${this.#sid}${query}`, wait);
  }

  /** An exchange has failed, so its frames and all later ones get requests of their own. @param {Carried} carried */
  #stopExchanges({ body, count }) {
    this.#exchanges = false;
    if (count === 0) this.#queue.push(body);
    this.#release();
  }

  /**
   * Changes what a proxy may have disliked about a failed poll. After a late failure, the proxy has probably cut the
   * request, so polls get shorter. After a quick but invalid response, they change between `GET` and `POST`.
   * @param {Reply} reply
   * @param {number} took ms
   */
  #adaptPolls({ status }, took) {
    if (took > SHORT_WAIT) this.#longestWait = Math.max(SHORT_WAIT, this.#longestWait / 2);
    else if (status !== 0) this.#usePost = !this.#usePost;
  }

  /**
   * Passes on the frames of a poll, and collects what the next one can carry.
   * @param {any[]} frames
   * @param {boolean} hasSlot
   */
  async #deliver(frames, hasSlot) {
    this.#held = this.#exchanges && hasSlot && !this.#posting;
    this.#listener?.frames(frames);
    if (!this.#held) return;
    this.#listener?.acknowledge?.();
    for (let i = 0; i < REACTION; i += 1) await null;
  }

  /**
   * Returns what is wrong with the response to a poll, or ''. `early`: it has come before `MIN_WAIT`.
   * @param {any} json
   * @param {boolean} early
   */
  #checkPoll({ seq, frames }, early) {
    if (seq !== this.#seq + (frames.length > 0 ? 1 : 0)) return 'the response to a poll has an unexpected `seq`';
    return frames.length === 0 && early ? 'a poll was answered at once and without frames, probably by a proxy' : '';
  }

  /**
   * Waits before the next poll that does not wait at the server. A sent message ends the pause, because the answer to
   * it is expected soon.
   */
  async #rest() {
    await new Promise((resolve) => {
      const timer = setTimeout(resolve, backoff(this.#pauses++, FIRST_PAUSE, this.#times.maxPollPause));
      this.#endPause = () => resolve(clearTimeout(timer));
    });
  }

  // ── Requests ────────────────────────────────────────────────────────────────

  /**
   * Ends the transport if the failure is final. Otherwise, waits until the request can be repeated.
   *
   * @param {Reply} reply
   * @param {number} failures of this request before this one
   */
  async #failed({ status, json, problem }, failures) {
    if (json?.code === 'session_gone' || failures >= MAX_RETRIES) return this.#end(problem);
    if (isError(json) && status < 500 && status !== 429) {
      this.#listener?.frames([json]); // the session decides whether the error is final
      return this.#end(problem);
    }
    const delay = (0.5 + this.#random() / 2) * backoff(failures, this.#times.requestRetryDelay);
    if (this.#listener) await new Promise((resolve) => setTimeout(resolve, delay));
  }

  /**
   * Sends a request. It times out if neither it nor another request receives anything, because they share the line.
   *
   * @param {string} method
   * @param {string} path after `/v1/poll`, up to the place of the nonce in the query; empty: `hello`
   * @param {number} wait how long the server may delay the response, ms
   * @param {string} [body]
   * @returns {Promise<Reply>}
   */
  async #request(method, path, wait, body) {
    const abort = new AbortController();
    const nonce = (this.#nonce += 1);
    // The timeout begins after the server's wait, and after the time to upload the first message of the queue.
    const earliest = performance.now() + wait + utf8Length(this.#queue[0] ?? '') * TIME_PER_BYTE;

    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let timer;
    const restart = () => {
      clearTimeout(timer);
      timer = setTimeout(() => abort.abort(), Math.max(0, earliest - performance.now()) + this.#times.requestTimeout);
    };
    restart();
    this.#requests.set(abort, restart);

    try {
      const url = path ? `${this.#url}${path}nonce=${nonce}` : this.#url;
      const redirect = this.#sid === '' || this.#redirected ? 'follow' : 'error';
      /** @type {RequestInit} */
      const init = { method, body, signal: abort.signal, cache: 'no-store', redirect };
      const response = await this.#fetch.call(globalThis, url, init);
      this.#redirected ||= response.redirected;

      const json = await this.#readJson(response);
      return { status: response.status, json, problem: problemOf(response, json, nonce) };
    } catch (cause) {
      const problem = abort.signal.aborted ? 'the server did not respond in time' : String(cause);
      return { status: 0, json: null, problem };
    } finally {
      clearTimeout(timer);
      this.#requests.delete(abort);
      abort.abort(); // ends a body that was not read to its end
    }
  }

  /** Reads a body, and reports its progress. @param {Response} response @returns {Promise<any>} null: it is not JSON */
  async #readJson(response) {
    const reader = response.body?.getReader?.();
    if (!reader) return response.json().catch(() => null);

    const decoder = new TextDecoder();
    let text = '';
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      const isFirst = text === '';
      text += decoder.decode(part.value, { stream: true });
      if (isFirst && text !== '' && !text.startsWith('{')) return null; // the page of a proxy
      // A body that arrives in several parts is a long transfer. Each further part shows that the line works.
      if (isFirst || !response.ok) continue;
      for (const restart of this.#requests.values()) restart();
      this.#listener?.progress?.();
    }
    try {
      return JSON.parse(text);
    } catch {
      return null;
    }
  }

  #stop() {
    this.#listener = null;
    for (const abort of this.#requests.keys()) abort.abort();
    this.#endPause();
    this.#slots.release();
  }

  /** @param {string} error */
  #end(error) {
    const listener = this.#listener;
    this.#stop();
    listener?.closed(undefined, error);
  }
}

/**
 * What is wrong with a response, or ''.
 * @param {Response} response
 * @param {any} json its body
 * @param {number} nonce of its request
 * @returns {string}
 */
function problemOf({ status, ok }, json, nonce) {
  if (!ok || !Array.isArray(json?.frames)) return json?.msg || `HTTP ${status} without frames`;
  return (json.nonce ?? nonce) === nonce ? '' : 'a cache has sent the response to another request';
}

/** @param {any} json */
function isError(json) {
  return json?.t === 'err' || json?.t === 'kick';
}
