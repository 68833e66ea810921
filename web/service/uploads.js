/**
 * Uploads files and sends their messages. One file is uploaded at a time, so the messages keep their order.
 */

import { keyOf } from '../model/conversation.js';
import { code } from './chat.js';

/** @typedef {import('../model/types.js').Item} Item */

/**
 * @typedef {object} Attachment
 * @property {Blob} blob
 * @property {string} name
 * @property {string} type message class
 * @property {Record<string, any>} content without the link
 * @property {string} field of the content, for the link
 * @property {() => Promise<object>} [inline] a content that needs no upload
 * @property {boolean} [mayHavePlace] it is a video, which is sent with its metadata
 * @property {boolean} [needsConsent] it is a photo whose metadata cannot be removed. It is sent only if the user selects it
 */

/** The server takes no files. */
const UNAVAILABLE = new Set(['not_allowed', 'not_supported', 'bad_frame']);

export class Uploads {
  /** Files that are not uploaded yet, by `local` of their message. @type {Map<string, {attachment: Attachment, abort: AbortController}>} */
  #jobs = new Map();
  #queue = Promise.resolve();

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {import('./chat.js').Chat} chat
   */
  constructor(client, store, chat) {
    this.client = client;
    this.store = store;
    this.chat = chat;
  }

  /** Whether a file would be lost if the page were closed. */
  get busy() {
    return this.#jobs.size > 0;
  }

  /** @param {string} key of the conversation @param {Attachment} attachment */
  send(key, attachment) {
    const item = this.chat.addPending(key, attachment.type, attachment.content);
    if (!item) return;
    this.#jobs.set(item.local ?? '', { attachment, abort: new AbortController() });
    this.#enqueue(item);
  }

  /** Continues the upload of a failed message, or sends it again. @param {Item} item */
  retry(item) {
    if (this.#jobs.has(item.local ?? '')) this.#enqueue(item);
    else this.chat.retry(item);
  }

  /** Removes a message that is not sent, and ends its upload. @param {Item} item */
  drop({ kind, target, local = '' }) {
    this.#jobs.get(local)?.abort.abort();
    this.#jobs.delete(local);
    this.store.dropPending(keyOf(kind, target), local);
  }

  /** @param {Item} item */
  #enqueue(item) {
    const { kind, target, local = '' } = item;
    const job = this.#jobs.get(local);
    if (!job) return;
    const key = keyOf(kind, target);
    const { attachment, abort: { signal } } = job;
    const onProgress = (/** @type {{loaded: number, total: number}} */ upload) => this.store.setUpload(key, local, upload);
    this.store.setSending(key, local, 'sending');
    onProgress({ loaded: 0, total: attachment.blob.size });
    this.#queue = this.#queue.then(async () => {
      try {
        signal.throwIfAborted();
        const content = await this.#upload(attachment, { name: attachment.name, onProgress, signal });
        signal.throwIfAborted();
        this.#jobs.delete(local);
        this.store.setUpload(key, local, undefined, content);
        this.chat.retry({ ...item, content });
      } catch (e) {
        if (!signal.aborted) this.store.setSending(key, local, 'failed', UNAVAILABLE.has(code(e)) ? 'no_files' : code(e) === 'too_large' ? 'file_too_large' : code(e));
      }
    });
  }

  /** @param {Attachment} attachment @param {Parameters<import('../model/types.js').Client['upload']>[1]} options @returns {Promise<object>} the content */
  async #upload({ blob, content, field, inline }, options) {
    try {
      return { ...content, [field]: (await this.client.upload(blob, options)).url };
    } catch (e) {
      if (inline && UNAVAILABLE.has(code(e))) return inline();
      throw e;
    }
  }
}
