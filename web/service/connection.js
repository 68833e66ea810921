/**
 * Whether the page can reach the server.
 *
 * The SDK reports a lost connection. If the network silently stops working, it notices that only with its next ping.
 * The browser's `offline` event and messages without an answer are earlier signs, so the page then checks
 * the connection itself. `offline` alone proves nothing, because a server on the same machine remains reachable. A check that
 * fails during a large transfer proves nothing either, because it waits behind the transfer.
 */

import { listen } from '../base/events.js';

/** Shorter interruptions are not displayed, ms. */
export const PATIENCE = 700;
/** Timeout of a check, and the pause between two checks, ms. */
const TIMEOUT = 3000;
const PAUSE = 1000;

export class Connection extends EventTarget {
  /** Whether the connection is lost. Short interruptions do not count. */
  lost = false;
  /** State of the SDK. */
  state = 'idle';
  /** Time of the SDK's next attempt, by `performance.now()`. */
  retryAt = 0;
  #silent = false;
  #checking = false;
  /** Whether a transfer has advanced during the current request. */
  #advanced = false;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #patience;

  /**
   * @param {EventTarget} client
   * @param {() => Promise<unknown>} request rejects if the server cannot be reached
   */
  constructor(client, request) {
    super();
    this.request = request;
    listen(client, 'state', ({ state, retryIn = 0 }) => {
      this.state = state;
      this.retryAt = performance.now() + retryIn;
      this.#silent = false;
      this.#update();
    });
    client.addEventListener('progress', () => (this.#advanced = true));
  }

  /** Checks the connection until it works, or until the SDK reports another state. */
  async check() {
    if (this.#checking) return;
    this.#checking = true;
    while (this.state === 'connected') {
      this.#advanced = false;
      const failed = await this.request().then(() => false, () => true);
      if (this.state !== 'connected') break;
      this.#silent = failed && !this.#advanced;
      this.#update();
      if (!failed) break;
      await new Promise((resolve) => setTimeout(resolve, PAUSE));
    }
    this.#checking = false;
  }

  /** Resolves when the connection is not lost. @param {AbortSignal} signal */
  async established(signal) {
    signal.throwIfAborted();
    while (this.lost) {
      await new Promise((resolve) => {
        this.addEventListener('change', resolve, { once: true, signal });
        signal.addEventListener('abort', resolve, { once: true });
      });
      signal.throwIfAborted();
    }
  }

  #update() {
    const lost = this.#silent || this.state !== 'connected';
    if (!lost || this.#silent) {
      clearTimeout(this.#patience);
      this.#patience = undefined;
      this.lost = lost;
    } else {
      this.#patience ??= setTimeout(() => {
        this.lost = true;
        this.dispatchEvent(new Event('change'));
      }, PATIENCE);
    }
    this.dispatchEvent(new Event('change'));
  }
}

/**
 * Requests a response from the node of the session.
 *
 * @param {string} url of the node
 */
export async function ping(url) {
  await fetch(`${url}/v1/ping`, { cache: 'no-store', credentials: 'omit', signal: AbortSignal.timeout(TIMEOUT) });
}
