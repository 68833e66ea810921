/**
 * Repeats a request that needs no session and must not be given up: after growing pauses, when the network returns, and
 * when the page or app is shown or hidden.
 */

import { backoff } from './backoff.js';

/** First and longest pause before the next attempt, ms. */
const FIRST_PAUSE = 1000;
const MAX_PAUSE = 60_000;

export class Retry {
  #lifecycle;
  #isPlanned = false;
  #pauses = 0;

  /** @param {import('./link.js').Options['lifecycle']} [lifecycle] default: the document */
  constructor(lifecycle) {
    this.#lifecycle = lifecycle;
  }

  /** Makes an attempt. If that fails, it rejects, and tries again later. @param {() => Promise<unknown>} attempt */
  async run(attempt) {
    try {
      await attempt();
      this.#pauses = 0;
    } catch (error) {
      this.#plan(attempt);
      throw error;
    }
  }

  /** @param {() => Promise<unknown>} attempt */
  #plan(attempt) {
    if (this.#isPlanned) return;
    this.#isPlanned = true;

    const lifecycle = this.#lifecycle ?? globalThis.document;
    const listen = (/** @type {'addEventListener' | 'removeEventListener'} */ method) => {
      globalThis[method]?.('online', retry);
      for (const name of ['online', 'visibilitychange']) lifecycle?.[method](name, retry);
    };
    const retry = () => {
      clearTimeout(timer);
      listen('removeEventListener');
      this.#isPlanned = false;
      this.run(attempt).catch(() => {}); // it has planned the next attempt
    };

    listen('addEventListener');
    const timer = setTimeout(retry, backoff(this.#pauses++, FIRST_PAUSE, MAX_PAUSE));
    Object(timer).unref?.(); // it must not keep a Node.js process alive
  }
}
