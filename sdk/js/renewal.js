/**
 * Decides whether and when the session asks the application for a new token, after the server has refused the last one.
 *
 * A new token usually works at once. But for about 6 s after a revocation, the server also refuses the user's new JWTs,
 * because `iat` has only seconds and the back end's clock can be ahead. And after a rotation, the back end needs some
 * seconds to get the new secret. A JWT is therefore replaced several times, with pauses.
 *
 * Pure: time is an argument.
 */

import { backoff } from './backoff.js';
import { isJwt } from './token.js';

/** @typedef {import('./errors.js').HongyanError} HongyanError */

/** The refusals after which a new token can help. */
const TOKEN_CODES = new Set(['bad_token', 'token_expired']);
/** New JWTs that the server can refuse in a row. The pauses between them are 1, 2, 4 and 8 times `renewalDelay`. */
const MAX_JWTS = 5;

export class Renewal {
  /** Why the session needs a new token before it connects again; null: it needs none. @type {HongyanError | null} */
  cause = null;

  /** New tokens since the last session. */
  #tokens = 0;
  /** When the last session with a new token has begun, ms. */
  #renewedAt = -Infinity;
  #isPossible;
  #delay;

  /** @param {boolean} isPossible whether the application has a callback @param {number} delay `renewalDelay`, ms */
  constructor(isPossible, delay) {
    this.#isPossible = isPossible;
    this.#delay = delay;
  }

  /** The page has called `connect`. */
  reset() {
    this.cause = null;
    this.#tokens = 0;
  }

  /**
   * The server has refused or ended the session.
   *
   * @param {number} now
   * @param {string} token
   * @param {HongyanError} error
   * @returns {number | null} the pause before the next token, ms. null: the session ends
   */
  refused(now, token, error) {
    if (!this.#isPossible || !TOKEN_CODES.has(error.code)) return null;
    if (this.#tokens >= (isJwt(token) ? MAX_JWTS : 1)) return null;
    this.cause = error;

    // The first new token is requested at once, unless the last renewal was less than `renewalDelay` ago. Otherwise,
    // tokens that expire as soon as their session begins would cause a tight loop.
    if (this.#tokens === 0) return Math.max(0, this.#renewedAt + this.#delay - now);
    return backoff(this.#tokens - 1, this.#delay);
  }

  /** The application has returned a token. */
  received() {
    this.cause = null;
    this.#tokens += 1;
  }

  /** Whether the token is a new one that has had no session yet. */
  get isUntried() {
    return this.#tokens > 0;
  }

  /** A session has begun with the new token. @param {number} now */
  succeeded(now) {
    this.#tokens = 0;
    this.#renewedAt = now;
  }
}
