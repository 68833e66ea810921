/**
 * The changes that the user has asked for and the node has not confirmed yet, such as a recall without a connection.
 *
 * The SDK keeps such requests only in memory. So the page warns before it is left, and the changes of messages are
 * entries of the durable queue (queue.js). The next chat repeats them, except an edit that a newer one has replaced.
 */

import { smallestUlid, ulidTime } from '../../sdk/js/host/values.js';
import { code } from '../base/errors.js';
import { keyOf } from '../model/conversation.js';
import { textOf } from '../model/replies.js';
import { newEntryId } from './queue.js';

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
  /** Settles when all earlier changes are checked. It keeps their order. @type {Promise<unknown>} */
  #checked = Promise.resolve();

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
    const changes = [...this.#late].filter((late) => id && late.id === id).map((late) => late.change);
    return changes.includes('recall') ? 'recall' : changes.at(-1);
  }

  /** @template T @param {Promise<T>} request @returns {Promise<T>} */
  add(request) {
    this.#requests.add(request);
    return request.finally(() => this.#requests.delete(request));
  }

  /** Changes a message. @param {Request} request @returns {Promise<unknown>} the error, if the node has refused it */
  change(request) {
    const id = newEntryId();
    const stored = { ...request, message: refOf(request.message), askedAt: this.sending.store.now() };
    const lane = request.change === 'edit' ? `edits ${keyOf(stored.message.kind, stored.message.target)}` : 'changes';
    this.queue.add(lane, id, stored);
    return this.#run(id, stored);
  }

  /** A refused edit returns to the user, so it needs a chat that shows its conversation. @param {Partial<Request>} entry */
  wants({ change, message }) {
    if (!message || this.client.state === 'closed') return false;
    const { only } = this.sending.store;
    return change !== 'edit' || !only || only === keyOf(message.kind, message.target);
  }

  /** Repeats a change that an earlier chat has left. @param {Request & {id: string, askedAt: number}} entry */
  adopt(entry) {
    this.#run(entry.id, entry, entry.change === 'edit' ? this.#isStillDue(entry) : true);
  }

  /**
   * Whether the node still needs an edit. Rejects if the message has got another text since, so the user gets it back.
   * @param {{message: MessageRef, content: {content: string}, askedAt: number}} edit `askedAt`: by the server's clock, ms
   */
  async #isStillDue({ message: { kind, target, id }, content, askedAt }) {
    const { messages } = await this.client.history(kind, target, { after: smallestUlid(ulidTime(id) - 1) });
    const stored = messages.find((message) => message.id === id);
    if (!stored?.edited || stored.edited / 1000 <= askedAt) return true;
    if (textOf(stored) === content.content) return false;
    throw Object.assign(new Error('the message has a newer edit'), { code: 'timeout' });
  }

  /** @param {string} id of its entry @param {Request} request @param {boolean | Promise<boolean>} [isDue] */
  async #run(id, request, isDue = true) {
    const waiting = { id: request.message.id, change: request.change };
    const timer = setTimeout(() => {
      this.#late.add(waiting);
      this.sending.store.notify('thread');
    }, PATIENCE);

    try {
      await this.add(this.#askInTurn(request, isDue));
      this.queue.remove(id);
      return undefined;
    } catch (error) {
      if (code(error) === 'closed') return void this.queue.release(id); // for the user's next session
      this.dispatchEvent(new CustomEvent('refused', { detail: { request, error } }));
      this.queue.remove(id);
      return error;
    } finally {
      clearTimeout(timer);
      if (this.#late.delete(waiting)) this.sending.store.notify('thread');
    }
  }

  /** @param {Request} request @param {boolean | Promise<boolean>} isDue */
  async #askInTurn(request, isDue) {
    this.#checked = Promise.allSettled([this.#checked, isDue]).then(() => {});
    await this.#checked;
    if (await isDue) await this.#ask(request);
  }

  /** Sends an edit, and notes at its message what masks have hidden. @param {MessageRef} message @param {object} content */
  async #edit(message, content) {
    const result = await this.client.edit(message, content);
    const { store } = this.sending;
    const item = store.threads.get(keyOf(message.kind, message.target))?.items.find(({ id }) => id === message.id);
    if (!item || item.masked === result?.masked) return;
    item.masked = result?.masked;
    store.notify('thread');
  }

  /** @param {Request} request */
  #ask(request) {
    const message = /** @type {import('../model/types.js').Item} */ (request.message);
    switch (request.change) {
      case 'edit':
        return this.#edit(message, request.content);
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
