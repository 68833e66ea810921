/**
 * Messages that change: edits, reactions, deletions for oneself, and streamed answers that grow.
 */

import { applyAmendment } from '../../sdk/js/host/values.js';
import { listen } from '../base/events.js';
import { keyOf } from '../model/conversation.js';

/** An unfinished answer is removed after this time without new text, ms. Its next piece shows it again. */
const STALLED = 60_000;

export class Changes {
  /**
   * The open streams, by message id.
   * @type {Map<string, {message: import('../model/types.js').Message, timer: ReturnType<typeof setTimeout>}>}
   */
  #streams = new Map();

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   */
  constructor(client, store) {
    this.store = store;
    listen(client, 'amended', (amendment) => this.#amended(amendment));
    listen(client, 'stream', (message) => this.#grown(message));
    for (const name of ['message', 'recall']) listen(client, name, ({ id }) => this.#end(id));
    listen(store, 'change', ({ key }) => this.#showIn(key));
  }

  /** @param {import('../../sdk/js/host/types.js').Amendment} amendment */
  #amended(amendment) {
    const { what, kind, target, id } = amendment;
    if (what === 'clear' || what === 'hide') this.#end(id);
    this.store.amend(keyOf(kind, target), (m) => /** @type {any} */ (applyAmendment)(m, amendment));
  }

  /** @param {import('../model/types.js').Message} message with the text so far */
  #grown(message) {
    const { kind, target, id } = message;
    this.#end(id);
    this.store.addUnfinished(message);
    const timer = setTimeout(() => {
      this.#end(id);
      this.store.amend(keyOf(kind, target), (m) => (m.id === id && m.unfinished ? null : m));
    }, STALLED);
    this.#streams.set(id, { message, timer });
  }

  /** A thread that is loaded during a stream gets the text so far. @param {string} key */
  #showIn(key) {
    for (const { message } of this.#streams.values()) {
      if (keyOf(message.kind, message.target) !== key) continue;
      const thread = this.store.threads.get(key);
      if (thread && !thread.items.some(({ id }) => id === message.id)) this.store.addUnfinished(message);
    }
  }

  /** Stops following a stream. @param {string} id of its message */
  #end(id) {
    clearTimeout(this.#streams.get(id)?.timer);
    this.#streams.delete(id);
  }

  stop() {
    for (const id of [...this.#streams.keys()]) this.#end(id);
  }
}
