/**
 * Messages that change: edits, reactions, deletions for oneself, and streamed answers that grow.
 */

import { applyAmendment } from '../../sdk/js/amendments.js';
import { keyOf } from '../model/conversation.js';

/** An unfinished answer is removed after this time without new text, ms. Its next piece shows it again. */
const STALLED = 60_000;

export class Changes {
  /** By message id. @type {Map<string, ReturnType<typeof setTimeout>>} */
  #timers = new Map();

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   */
  constructor(client, store) {
    this.store = store;
    client.addEventListener('amended', (e) => {
      const amendment = /** @type {CustomEvent} */ (e).detail;
      store.amend(keyOf(amendment.kind, amendment.target), (m) => /** @type {any} */ (applyAmendment)(m, amendment));
    });
    client.addEventListener('stream', (e) => this.#grown(/** @type {CustomEvent} */ (e).detail));
  }

  /** @param {import('../model/types.js').Message} message with the text so far */
  #grown(message) {
    const { kind, target, id } = message;
    this.store.addUnfinished(message);
    clearTimeout(this.#timers.get(id));
    this.#timers.set(id, setTimeout(() => {
      this.#timers.delete(id);
      this.store.amend(keyOf(kind, target), (m) => (m.id === id && m.unfinished ? null : m));
    }, STALLED));
  }

  stop() {
    for (const timer of this.#timers.values()) clearTimeout(timer);
  }
}
