/**
 * The changes that the user has asked for and the node has not confirmed yet, such as a recall without a connection.
 *
 * The SDK keeps such requests only in memory. So the page warns before it is left, and the tab stores the recalls for
 * its next page.
 */

import { code } from '../base/errors.js';
import { RECALLS } from './stored.js';

/** @typedef {'recall' | 'edit' | 'react' | 'remove'} Change */
/** @typedef {{kind: number, target: string, id: string, cid?: string}} MessageRef */

/** A change that takes longer is shown as waiting, ms. */
const PATIENCE = 500;

/** Emits `change` when a message begins or ceases to wait. */
export class Unconfirmed extends EventTarget {
  /** @type {Set<Promise<unknown>>} */
  #requests = new Set();
  /** The changes of messages that are shown as waiting. @type {Set<{id: string, change: Change}>} */
  #late = new Set();

  /**
   * @param {import('./sending.js').Sending} chat
   * @param {import('../model/store.js').Store} store
   * @param {Pick<Storage, 'getItem' | 'setItem'>} storage of the tab
   */
  constructor(chat, store, storage) {
    super();
    this.chat = chat;
    this.store = store;
    this.storage = storage;
  }

  get isEmpty() {
    return this.#requests.size === 0;
  }

  /** The change for which a message waits. A recall matters most. @param {{id: string}} message */
  changeOf({ id }) {
    const changes = [...this.#late].filter((late) => late.id === id).map((late) => late.change);
    return changes.includes('recall') ? 'recall' : changes.at(-1);
  }

  /** @template T @param {Promise<T>} request @returns {Promise<T>} */
  add(request) {
    this.#requests.add(request);
    return request.finally(() => this.#requests.delete(request));
  }

  /** @param {MessageRef} message @param {Change} change @param {Promise<unknown>} request */
  async addChange({ id }, change, request) {
    const waiting = { id, change };
    const timer = setTimeout(() => {
      this.#late.add(waiting);
      this.dispatchEvent(new Event('change'));
    }, PATIENCE);
    try {
      await this.add(request);
    } finally {
      clearTimeout(timer);
      if (this.#late.delete(waiting)) this.dispatchEvent(new Event('change'));
    }
  }

  /** @param {MessageRef} message */
  async recall({ kind, target, id, cid }) {
    const message = { kind, target, id, cid };
    this.#store([...this.#storedExcept(id), { ...message, user: this.store.people.me.id }]);
    try {
      const request = this.chat.recall(/** @type {import('../model/types.js').Item} */ (message));
      await this.addChange(message, 'recall', request);
    } catch (e) {
      // If the session has ended, the user's next one in this tab repeats the recall.
      if (code(e) !== 'closed') this.#store(this.#storedExcept(id));
      throw e;
    }
    this.#store(this.#storedExcept(id));
  }

  /** Repeats the recalls that an earlier page of this tab has left. */
  resume() {
    const own = this.#stored().filter(({ user }) => user === this.store.people.me.id);
    return Promise.all(own.map((message) => this.recall(message)));
  }

  /** @returns {(MessageRef & {user: string})[]} */
  #stored() {
    try {
      return JSON.parse(this.storage.getItem(RECALLS) ?? '[]').filter(Boolean);
    } catch {
      return [];
    }
  }

  /** @param {string} id of a message */
  #storedExcept(id) {
    return this.#stored().filter((recall) => recall.id !== id);
  }

  /** @param {object[]} recalls */
  #store(recalls) {
    this.storage.setItem(RECALLS, JSON.stringify(recalls));
  }
}
