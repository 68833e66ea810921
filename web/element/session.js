/**
 * The session of a `<hongyan-chat>` element: gets and renews its token, and finds out why there is no connection.
 *
 * The SDK replaces a refused token within the session, and asks `#nextToken` for the new one.
 *
 * New tokens come from the application's callback `getToken`. The *owner* of a session is its element, and
 * the *identity* of a token stands for its user and app.
 */

import { Link } from '../../sdk/js/host/link.js';
import { backoff, expiryOf, identityOf, isJwt, ownerOf } from '../../sdk/js/host/values.js';
import { code, needsNewToken } from '../base/errors.js';
import { askToken, callbackError } from './callbacks.js';
import { EarlySocket } from './early-socket.js';

/**
 * @typedef {{code: string, message: string}} Failure
 *
 * @typedef {object} Owner
 * @property {() => import('./types.js').GetToken | null} getToken returns the application's callback
 * @property {(who: {user: string, name: string, portrait: string}) => void} connected
 * @property {() => void} revoked there is a session again, after the node has ended the last one before its time
 * @property {() => void} refused the user is banned, or the token was revoked or is invalid
 * @property {(token: string) => void} received the callback has returned a token, with which the session connects
 * @property {(token: string) => void} replaced the callback has returned the token of another user
 * @property {(state: import('./types.js').State, failure: Failure | null) => void} changed
 */

/** The failures that are tried again later: a ban can end, and a back end can recover. */
const PASSING = new Set(['banned', 'token_failed']);
/** First and longest pause before such a failure is tried again, ms. */
const FIRST_PAUSE = 2000;
const MAX_PAUSE = 60_000;
/** Time for the question whether the origin is allowed, ms. */
const TIMEOUT = 20_000;
/** How far the SDK's estimate of the node's clock can be behind, ms. */
const CLOCK_ERROR = 1000;

/** @param {unknown} e @returns {Failure} */
const failureOf = (e) => ({ code: code(e), message: e instanceof Error ? e.message : '' });

export class Session {
  /** The last token that was tried. */
  token = '';
  /** The identity of the user who can write before there is a token; '': there is none. */
  #expected = '';
  /** Number of the newest attempt. Earlier ones stop. */
  #turn = 0;
  /** Attempts in a row that have not reached a node. */
  #misses = 0;
  /** Whether the node has ended the last session before its time. */
  #wasEnded = false;
  #pauses = 0;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #earlySocket = new EarlySocket();

  /** @param {string | undefined} url @param {Owner} owner @param {import('../base/visibility.js').Visibility} lifecycle */
  constructor(url, owner, lifecycle) {
    this.owner = owner;
    const { WebSocket } = this.#earlySocket;
    this.link = new Link({ url, getToken: () => this.#nextToken(), lifecycle, WebSocket });
    this.link.addEventListener('renewed', () => this.#resumed());
    this.link.addEventListener('kick', ({ detail }) => {
      this.#wasEnded = true;
      this.#noteRefusal(detail);
      this.#fail(detail);
    });
    this.link.addEventListener('state', ({ detail }) => this.#stateChanged(detail));
  }

  /** @param {import('../../sdk/js/host/types.js').Events['state']} change */
  #stateChanged({ state, error }) {
    if (state === 'connected') {
      this.#misses = 0;
      this.owner.changed('connected', null);
    }
    if (state !== 'waiting') return;

    // A wrong token before any session is probably the site's mistake, which should not wait for the last attempt.
    const isMistake = error?.code === 'bad_token' && this.link.user === null;
    if (isMistake || error?.code === 'token_failed') this.owner.changed('waiting', failureOf(error));
    else if (needsNewToken(error)) this.owner.changed('waiting', null);
    else this.#missed();
  }

  /**
   * Whether a token is of this session's user. What one user has written must not be sent as another.
   * @param {string} token
   */
  accepts(token) {
    return identityOf(token) === (this.#expected || identityOf(this.token));
  }

  /** Lets a user write before there is a token. @param {import('./account.js').Account} account */
  expect(account) {
    this.#expected = account.identity;
    this.link.expect(account);
  }

  /** Whether the session already belongs to another user than this token's. @param {string} token */
  #isForeign(token) {
    return (this.link.user !== null || this.#expected !== '') && !this.accepts(token);
  }

  /** Tells the owner if an error means that the user has lost access. A JWT's expiry does not. @param {unknown} e */
  #noteRefusal(e) {
    const expiry = isJwt(this.token) ? expiryOf(this.token) : Infinity;
    const isOver = expiry <= this.link.now() + CLOCK_ERROR || this.#hasExpired;
    const isRevoked = code(e) === 'token_expired' && !isOver;
    if (!isRevoked && code(e) !== 'banned' && code(e) !== 'bad_token') return;
    this.#wasEnded = true;
    this.owner.refused();
  }

  /**
   * Connects with a token. The token of another user goes to the owner instead, which begins a new session.
   * @param {string} token '': asks the application for one
   * @returns {Promise<boolean>} whether it has succeeded
   */
  async connect(token) {
    const turn = ++this.#turn;
    clearTimeout(this.#timer);
    this.#earlySocket.open(this.link.url);
    this.owner.changed('connecting', null);

    try {
      const tried = token || (await this.#newToken());
      if (turn !== this.#turn) return false;
      if (this.#isForeign(tried)) {
        this.owner.replaced(tried);
        return false;
      }

      if (!token) this.owner.received(tried);
      if (turn !== this.#turn) return false;
      this.token = tried;
      // The SDK ignores the token that it already has. With another one it reconnects, and a call goes on.
      if (tried === this.link.token) this.link.disconnect({ keepUnsent: true });
      const who = await this.link.connect(tried);
      if (turn !== this.#turn) return false;

      this.#pauses = 0;
      this.#resumed();
      this.owner.connected(who);
      return true;
    } catch (e) {
      if (turn !== this.#turn) return false;
      this.#noteRefusal(e);
      this.#fail(e);
      return false;
    }
  }

  /** Connects with a new token, if the application has a callback. Resolves with whether that has succeeded. */
  async renew() {
    if (!this.owner.getToken()) return false;
    if (!this.#hasExpired) return this.connect('');

    // The node is about to end the session, and the SDK then replaces the token.
    const done = new AbortController();
    const renewal = new Promise((resolve) => {
      const changed = (/** @type {CustomEvent} */ { detail: { state } }) => {
        if (state === 'connected' || state === 'closed') resolve(state === 'connected');
      };
      this.link.addEventListener('state', changed, { signal: done.signal });
    });
    if (this.link.state === 'closed') return false;
    return renewal.finally(() => done.abort());
  }

  /**
   * Goes on with a newer token, which can have a wider scope.
   * @param {import('../../sdk/js/host/client.js').Client} client
   */
  async widen(client) {
    return Boolean(this.owner.getToken()) && client.renewToken();
  }

  /** Whether the session ends with its token, and that time is over. */
  get #hasExpired() {
    return (this.link.rights?.expires ?? Infinity) <= this.link.now() + CLOCK_ERROR;
  }

  /**
   * The SDK asks after a refusal, or for `widen`.
   * @returns {Promise<string | null>} null: there is none. After a refusal, the session ends
   */
  async #nextToken() {
    const refusal = this.link.tokenRefusal;
    if (refusal) this.#noteRefusal(refusal);
    if (!this.owner.getToken()) return null;
    const turn = this.#turn;
    // A token that is refused before its time was revoked.
    this.#wasEnded ||= refusal !== null && !this.#hasExpired;

    const token = await this.#ask();
    if (turn !== this.#turn) return null;
    // The error text of a back end must not end a session that works.
    if (!refusal && !ownerOf(token)) return null;
    if (this.#isForeign(token)) {
      this.owner.replaced(token);
      return null;
    }

    if (refusal) this.owner.received(token);
    return turn === this.#turn ? (this.token = token) : null;
  }

  /** There is a session again. Tells the owner if the node had ended the last one before its time. */
  #resumed() {
    if (this.#wasEnded) this.owner.revoked();
    this.#wasEnded = false;
  }

  /** Messages that are not sent yet wait for the user's next session in this browser. */
  end() {
    this.#disconnect();
    this.link.stopExpecting();
  }

  #disconnect() {
    this.#turn++;
    clearTimeout(this.#timer);
    this.#earlySocket.close();
    this.link.disconnect({ keepUnsent: true });
  }

  #ask() {
    return askToken(() => this.owner.getToken()?.());
  }

  /** @returns {Promise<string>} */
  #newToken() {
    return this.#ask().catch((cause) => Promise.reject(callbackError('getToken', 'token_failed', cause)));
  }

  /** Ends the session, and tries again later if the reason can pass. @param {unknown} e */
  #fail(e) {
    this.#disconnect();
    this.owner.changed('failed', failureOf(e));
    if (!PASSING.has(code(e))) return;
    const pause = backoff(this.#pauses++, FIRST_PAUSE, MAX_PAUSE);
    this.#timer = setTimeout(() => this.connect(code(e) === 'banned' ? this.token : ''), pause);
  }

  /**
   * An attempt has not reached a node. Finds out whether the network or the page's origin is the reason: to a page, a
   * node that refuses its origin looks unreachable, and only `/v1/nodes` tells the difference.
   */
  async #missed() {
    const { link } = this;
    const turn = this.#turn;
    this.#misses += 1;
    // One lost connection is no outage yet.
    if (this.#misses < 2 && link.user !== null) return this.owner.changed('waiting', null);

    const response = await fetch(`${link.url}/v1/nodes`, {
      cache: 'no-store',
      credentials: 'omit',
      signal: AbortSignal.timeout(TIMEOUT),
    }).catch(() => null);
    const refusal = response?.status === 403 && (await response.json().catch(() => null));
    if (turn !== this.#turn || link.state === 'connected' || link.state === 'closed') return;

    if (refusal?.code === 'origin_not_allowed')
      this.#fail(Object.assign(new Error(refusal.msg), { code: refusal.code }));
    else this.owner.changed('waiting', { code: 'network', message: `cannot connect to ${link.url}` });
  }
}
