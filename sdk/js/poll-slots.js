/**
 * Limits the polls of a browser that wait at a node.
 *
 * Over HTTP/1.1, all tabs share six connections to a host. If six polls waited, no tab could send. A poll therefore
 * waits only if its tab has one of four slots. The other tabs poll without waiting.
 */

import { Locks, webLocks } from './storage/locks.js';
import { browserStorage, memoryStorage } from './storage.js';

const SLOTS = 4;

export class PollSlots {
  #host;
  #locks;
  /** @type {import('./storage/locks.js').Release | null} */
  #slot = null;

  /** @param {string} url of the node */
  constructor(url) {
    this.#host = url.split('/')[2];
    this.#locks =
      typeof document === 'undefined' ? null : new Locks(browserStorage('localStorage') ?? memoryStorage(), webLocks());
  }

  /** Keeps the slot of this tab, or takes a free one. @returns {Promise<boolean>} false: all are taken */
  async take() {
    if (!this.#locks || this.#slot?.isHeld()) return true;

    this.release();
    for (let i = 0; i < SLOTS && !this.#slot; i += 1) this.#slot = await this.#locks.acquire(`poll:${this.#host}:${i}`);
    return this.#slot !== null;
  }

  release() {
    this.#slot?.();
    this.#slot = null;
  }
}
