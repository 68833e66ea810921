/**
 * Sends and recalls the user's messages. The thread shows a message at once, with its state.
 */

import { sendOptions, smallestUlid } from '../../sdk/js/host/values.js';
import { code, reasonOf, retryAfterOf } from '../base/errors.js';
import { listen } from '../base/events.js';
import { keyOf } from '../model/conversation.js';
import { admit } from './admission.js';

/** @typedef {import('../../sdk/js/host/types.js').SendOptions} SendOptions */
/** @typedef {import('../model/types.js').Item} Item */
/** @typedef {import('../model/types.js').Message} Message */
/** @typedef {{message: object, result: Promise<Message>}} Delivery `message`: the object by which the SDK knows it */

/** If the server has not stored a message after this time, the connection is checked, ms. */
const SLOW = 3000;
/** The time grows by what the waiting messages need on a slow line, characters per ms (32 kbit/s). */
const SLOW_LINE = 4;

/**
 * Emits `sent` when the server has stored a message, `slow` when that takes long, and `failed` (the item) when a
 * message is not sent.
 */
export class Sending extends EventTarget {
  /** Characters of the messages that are being sent. */
  #uploading = 0;
  #sent = 0;
  /** What the SDK is sending, by `local`. @type {Map<string, Delivery>} */
  #deliveries = new Map();
  /** Can take over a new message, and then returns the result of `send`. @type {(item: Item) => Promise<unknown> | undefined} */
  intercept = () => undefined;

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {object} services
   * @param {import('./history.js').History} services.history
   * @param {import('./typing.js').Typing} services.typing
   * @param {import('./permissions.js').Permissions} services.permissions
   */
  constructor(client, store, { history, typing, permissions }) {
    super();
    this.client = client;
    this.store = store;
    this.history = history;
    this.typing = typing;
    this.permissions = permissions;
    listen(client, 'delayed', ({ kind, target }) => store.delaySending(target && keyOf(kind, target)));
  }

  /**
   * Sends a message. The thread shows it at once.
   *
   * @param {string} type
   * @param {any} content
   * @param {string} [key] default: the open conversation
   * @param {SendOptions} [options]
   * @returns {Promise<unknown>} the error, if the message has failed
   */
  async send(type, content, key = this.store.open, options = {}) {
    const item = this.addPending(key, type, content, options);
    if (!item) return { code: 'not_found' };
    return this.intercept(item) ?? this.#deliver(key, item);
  }

  /** Shows a message without sending it. @param {string} key @param {string} type @param {any} content @param {SendOptions} [options] */
  addPending(key, type, content, options = {}) {
    const c = this.store.conversations.get(key);
    if (!c) return null;
    this.history.leavePast(key);
    this.typing.endPause();
    const mentioned = content?.mentionedInfo ? { mentioned: true } : {};
    const audience = Array.isArray(options.to) ? { to_users: options.to } : {};
    return this.store.addPending({
      kind: c.kind,
      target: c.target,
      type,
      content,
      options: { ...mentioned, ...options },
      ...mentioned,
      ...audience,
      local: String(++this.#sent),
      time: Date.now(),
    });
  }

  /**
   * Shows a message that the SDK is already sending.
   *
   * @param {{kind: number, target: string, type: string, content: any, result: Promise<Message>} & SendOptions} message
   */
  follow(message) {
    const { kind, target, type, content, result, ...rest } = message;
    const { key } = this.store.conversation(kind, target);
    // Another attempt is the user's, so it waits for limits even if the first one has not.
    const item = this.addPending(key, type, content, sendOptions({ ...rest, waitOnLimits: undefined }));
    if (item) this.#deliver(key, item, { message, result });
  }

  /** What a message has to wait for, if its group does not exist yet. @param {string} key */
  admit(key) {
    return admit(this.client, this.store, key);
  }

  /** @param {Item} item */
  retry(item) {
    const key = keyOf(item.kind, item.target);
    this.store.setSending(key, item.local ?? '', 'sending');
    return this.#deliver(key, item);
  }

  /**
   * @param {string} key
   * @param {Item} item
   * @param {Delivery} [delivery] if it has been sent already
   * @returns {Promise<unknown>} the error, if the message has failed
   */
  async #deliver(key, item, delivery) {
    const { kind, target, type, content, options, local = '' } = item;
    const size = JSON.stringify(content).length;
    this.#uploading += size;
    const slow = setTimeout(() => this.dispatchEvent(new Event('slow')), SLOW + this.#uploading / SLOW_LINE);
    try {
      const admission = !delivery && this.admit(key);
      if (admission) await admission;
      const message = { kind, target, type, content, ...options };
      delivery ??= { message, result: this.client.send(message) };
      this.#deliveries.set(local, delivery);
      this.store.setSent(key, local, await delivery.result);
      this.permissions.written(key);
      this.dispatchEvent(new Event('sent'));
      return undefined;
    } catch (e) {
      if (code(e) !== 'withdrawn') this.fail(item, e);
      return e;
    } finally {
      this.#deliveries.delete(local);
      this.#uploading -= size;
      clearTimeout(slow);
    }
  }

  /** Shows why a message was not sent. @param {Item} item @param {unknown} error */
  fail(item, error) {
    const { kind, target, local = '' } = item;
    const key = keyOf(kind, target);
    const wait = retryAfterOf(error);
    this.store.setSending(
      key,
      local,
      'failed',
      code(error),
      reasonOf(error),
      wait ? this.store.now() + wait : undefined,
    );
    this.permissions.refused(key, error);
    this.dispatchEvent(new CustomEvent('failed', { detail: item }));
  }

  /**
   * Takes a message back from the SDK.
   * @param {Item} item
   * @returns {Promise<string | undefined>} its `cid`, if the node may have it
   */
  async withdraw({ local = '' }) {
    const delivery = this.#deliveries.get(local);
    if (!delivery) return undefined;

    this.client.withdraw(delivery.message);
    const { cid } = await delivery.result.catch((error) => error);
    return cid;
  }

  /** @param {Item} item a withdrawn one has no `id`, and may never have arrived */
  async recall(item) {
    try {
      await this.client.recall(item);
    } catch (e) {
      if (item.id || code(e) !== 'not_found') throw e;
    }
    const key = keyOf(item.kind, item.target);
    const id = item.id || this.store.threads.get(key)?.items.find(({ cid }) => cid === item.cid)?.id;
    if (id) this.store.recall(key, id);
  }

  /**
   * The user's own messages in the history, at least back to a time.
   * @param {string} key
   * @param {number} time by the server's clock, ms
   * @returns {Promise<import('../model/types.js').Message[]>}
   */
  async sentSince(key, time) {
    const { messages } = await this.history.backTo(key, smallestUlid(time));
    return messages.filter((m) => m.mine);
  }
}
