/**
 * Selects the transport for each attempt, and the delay before the next retry.
 *
 * If a transport fails, the next one is tried immediately. After all transports have failed, the client
 * uses exponential backoff with full jitter, so that the clients of a restarted node do not
 * all reconnect at the same time. Each node is first tried with a transport that has worked.
 *
 * Pure: time and randomness are arguments.
 */

import { backoff } from './backoff.js';

/** A transport is avoided after this many sessions in a row that got no answer. */
const MAX_MUTE_SESSIONS = 2;

export class TransportSelector {
  #transports;
  #random;
  #times;
  #index = 0; // into #transports
  #retries = 0; // since the last stable connection
  #welcomeAt = 0;
  #mute = 0; // sessions in a row
  /** @type {Set<number>} indices of transports that have carried a session */
  #proven = new Set();

  /**
   * @param {object} options
   * @param {string[]} options.transports best first
   * @param {() => number} options.random 0 to 1
   * @param {{retryDelay: number, maxRetryDelay: number, stableAfter: number}} options.times milliseconds
   */
  constructor({ transports, random, times }) {
    this.#transports = transports;
    this.#random = random;
    this.#times = times;
  }

  /** Index of the transport that is tried first. */
  get first() {
    return this.#index;
  }

  /** Number of transports. */
  get count() {
    return this.#transports.length;
  }

  /** @param {number} index */
  transport(index) {
    return this.#transports[index];
  }

  /** Restarts the retry delay. */
  reset() {
    this.#retries = 0;
  }

  /** A server has responded over this transport. @param {number} index */
  responded(index) {
    this.#index = index;
  }

  /** A session has begun over the selected transport. @param {number} now */
  welcomed(now) {
    this.#welcomeAt = now;
    this.#proven.add(this.#index);
  }

  /** Whether a better transport than the current one has worked before. */
  get canUpgrade() {
    return this.#best() < this.#index;
  }

  /** Selects the better transport. If it fails, it is not tried again until it has carried a session. */
  upgrade() {
    this.#index = this.#best();
    this.#proven.delete(this.#index);
  }

  /**
   * A connection was lost after its `welcome`.
   *
   * @param {number} now
   * @param {boolean} [mute] the server has not answered any request or `ping`. Some proxies pass only the beginning of a connection
   */
  lost(now, mute = false) {
    if (now - this.#welcomeAt >= this.#times.stableAfter) this.#retries = 0;
    this.#mute = mute ? this.#mute + 1 : 0;
    if (this.#mute >= MAX_MUTE_SESSIONS) {
      this.#mute = 0;
      this.#proven.delete(this.#index);
      this.#index = (this.#index + 1) % this.count;
    }
    this.#index = this.#best();
  }

  /** Returns the delay before the next round of attempts, ms. Each call doubles its upper limit. */
  nextDelay() {
    const limit = backoff(this.#retries, this.#times.retryDelay, this.#times.maxRetryDelay);
    this.#retries += 1;
    return this.#random() * limit;
  }

  #best() {
    return this.#proven.size > 0 ? Math.min(...this.#proven) : this.#index;
  }
}
