/**
 * The changes that the user has asked for and the node has not confirmed yet, such as a recall without a connection.
 *
 * The SDK keeps such requests only in memory. So the page warns before it is left, and the changes of messages are
 * entries of the durable queue (queue.js). Repeating one of them has no further effect.
 */

import { code } from '../base/errors.js';
import { CHANGES, newEntryId } from './queue.js';

/** @typedef {{kind: number, target: string, id: string, cid?: string}} MessageRef */

/**
 * @typedef {{message: MessageRef} & (
 *   | {change: 'recall' | 'remove'}
 *   | {change: 'react', emoji: string, isOn: boolean}
 *   | {change: 'edit', content: {content: string}, typed: import('../view/composer.js').Subject}
 * )} Request `typed`: what the user gets back if the edit is refused
 *
 * @typedef {Request['change']} Change
 */

/** A change that takes longer is shown as waiting, ms. */
const PATIENCE = 500;

/** Emits `refused` (`{request, error}`). */
export class Unconfirmed extends EventTarget {
  /** @type {Set<Promise<unknown>>} */
  #requests = new Set();
  /** The changes of messages that are shown as waiting. @type {Set<{id: string, change: Change}>} */
  #late = new Set();

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('./sending.js').Sending} sending
   * @param {import('./queue.js').Queue} queue
   */
  constructor(client, sending, queue) {
    super();
    this.client = client;
    this.sending = sending;
    this.queue = queue;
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

  /** Changes a message. @param {Request} request */
  change(request) {
    const id = newEntryId();
    const stored = { ...request, message: refOf(request.message) };
    this.queue.add(CHANGES, id, stored);
    return this.#run(id, stored);
  }

  /** @param {import('./queue.js').Entry} entry */
  wants({ lane }) {
    return lane === CHANGES && this.client.state !== 'closed';
  }

  /** Repeats a change that an earlier chat has left. @param {Request & {id: string}} entry */
  adopt(entry) {
    this.#run(entry.id, entry);
  }

  /** @param {string} id of its entry @param {Request} request */
  async #run(id, request) {
    const waiting = { id: request.message.id, change: request.change };
    const timer = setTimeout(() => {
      this.#late.add(waiting);
      this.sending.store.notify('thread');
    }, PATIENCE);

    try {
      await this.add(this.#ask(request));
      this.queue.remove(id);
    } catch (error) {
      if (code(error) === 'closed') return this.queue.release(id); // for the user's next session
      this.dispatchEvent(new CustomEvent('refused', { detail: { request, error } }));
      this.queue.remove(id);
    } finally {
      clearTimeout(timer);
      if (this.#late.delete(waiting)) this.sending.store.notify('thread');
    }
  }

  /** @param {Request} request */
  #ask(request) {
    const message = /** @type {import('../model/types.js').Item} */ (request.message);
    switch (request.change) {
      case 'edit':
        return this.client.edit(message, request.content);
      case 'react':
        return this.client.react(message, request.emoji, request.isOn);
      case 'remove':
        return this.client.deleteForMe(message);
      case 'recall':
        return this.sending.recall(message);
    }
  }
}

/** What is stored of a message. @param {MessageRef} message @returns {MessageRef} */
export const refOf = ({ kind, target, id, cid }) => ({ kind, target, id, cid });
