/**
 * Uploads files and recordings, and sends their messages. One is uploaded at a time, so the messages keep their order.
 */

import { code, needsNewToken } from '../errors.js';
import { keyOf } from '../model/conversation.js';
import { withoutQuote } from '../model/replies.js';

/** @typedef {import('../model/types.js').Item} Item */
/** @typedef {import('../../sdk/js/message.js').SendOptions} SendOptions */

/**
 * @typedef {object} Attachment
 * @property {Blob} blob
 * @property {string} name
 * @property {string} type message class
 * @property {Record<string, any>} content without the link
 * @property {string} field of the content, for the link
 * @property {(taken: number) => Promise<object>} [inline] a content that needs no upload, and leaves `taken` bytes for other fields
 * @property {boolean} [mayHavePlace] it is a video, which is sent with its metadata
 * @property {boolean} [needsConsent] it is a photo whose metadata cannot be removed. It is sent only if the user selects it
 */

/**
 * @typedef {object} Recording
 * @property {number} duration seconds
 * @property {(signal: AbortSignal, taken: number) => Promise<object>} convert lets a node make the content of its message, in which other fields take
 *   `taken` bytes. Fails with the code `network` if no node has responded
 */

/**
 * @typedef {object} Job
 * @property {Item} item its message
 * @property {number} size bytes, or 0 if there is no progress to show
 * @property {(options: Transfer) => Promise<object>} run returns the content
 * @property {AbortController} abort
 */

/** @typedef {{onProgress(progress: {loaded: number, total: number}): void, signal: AbortSignal}} Transfer */

/** The server takes no files. */
const UNAVAILABLE = new Set(['not_allowed', 'not_supported', 'bad_frame']);

/** Bytes of JSON. @param {object} fields */
const sizeOf = (fields) => new TextEncoder().encode(JSON.stringify(fields)).length;

export class Uploads {
  /** What is not uploaded yet, by `local` of its message. @type {Map<string, Job>} */
  #jobs = new Map();
  #queue = Promise.resolve();

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {import('./chat.js').Chat} chat
   * @param {import('./connection.js').Connection} connection
   * @param {() => Promise<boolean>} [renew] connects with a new token
   */
  constructor(client, store, chat, connection, renew) {
    this.renew = renew;
    this.client = client;
    this.store = store;
    this.chat = chat;
    this.connection = connection;
  }

  /** Whether a file or a recording would be lost if the page were closed. */
  get busy() {
    return this.#jobs.size > 0;
  }

  /** The messages of a conversation that are not uploaded yet. @param {string} key */
  unsent(key) {
    return [...this.#jobs.values()].map(({ item }) => item).filter(({ kind, target }) => keyOf(kind, target) === key);
  }

  /** @param {string} key of the conversation @param {Attachment} attachment @param {object} [fields] of its content, such as a caption or a quote @param {SendOptions} [options] */
  send(key, attachment, fields = {}, options = {}) {
    const item = this.chat.addPending(key, attachment.type, { ...fields, ...attachment.content }, options);
    this.#add(item, attachment.blob.size, async (transfer) => ({
      ...fields,
      ...(await this.#upload(attachment, sizeOf(fields), transfer)),
    }));
  }

  /** @param {string} key of the conversation @param {Recording} recording @param {object} [fields] of its content @param {SendOptions} [options] */
  sendRecording(key, { duration, convert }, fields = {}, options = {}) {
    const item = this.chat.addPending(key, 'RC:VcMsg', { ...fields, content: '', duration }, options);
    this.#add(item, 0, async ({ signal }) => ({
      ...fields,
      ...(await this.#convert(() => convert(signal, sizeOf(fields)), signal)),
    }));
  }

  /**
   * Uploads a file. A session outlasts its token, but an upload needs a valid one.
   *
   * @param {Blob} blob
   * @param {{name: string} & Partial<Transfer>} options
   * @returns {Promise<string>} its link
   */
  async put(blob, options) {
    const upload = () => this.client.upload(blob, options);
    return (
      await upload().catch(async (e) => (needsNewToken(e) && (await this.renew?.()) ? upload() : Promise.reject(e)))
    ).url;
  }

  /** Ends all uploads. */
  stop() {
    for (const { abort } of this.#jobs.values()) abort.abort();
  }

  /** @param {Item | null} item @param {Job['size']} size @param {Job['run']} run */
  #add(item, size, run) {
    if (!item) return;
    this.#jobs.set(item.local ?? '', { item, size, run, abort: new AbortController() });
    this.#enqueue(item);
  }

  /** Continues the upload of a failed message, or sends it again. @param {Item} item */
  retry(item) {
    if (item.state !== 'failed') return; // the second click of a double click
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
    const {
      size,
      run,
      abort: { signal },
    } = job;
    const onProgress = (/** @type {{loaded: number, total: number}} */ upload) =>
      this.store.setUpload(key, local, upload);
    this.store.setSending(key, local, 'sending');
    onProgress({ loaded: 0, total: size });
    this.#queue = this.#queue.then(async () => {
      try {
        signal.throwIfAborted();
        const admission = this.chat.admit(key);
        if (admission) await admission.then(() => signal.throwIfAborted());
        const uploaded = await run({ onProgress, signal });
        const content = item.isQuoteGone ? withoutQuote({ ...item, content: uploaded }).content : uploaded;
        signal.throwIfAborted();
        this.#jobs.delete(local);
        this.store.setUpload(key, local, undefined, content);
        this.chat.retry({ ...item, content });
      } catch (e) {
        if (!signal.aborted)
          this.store.setSending(
            key,
            local,
            'failed',
            UNAVAILABLE.has(code(e)) ? 'no_files' : code(e) === 'too_large' ? 'file_too_large' : code(e),
          );
      }
    });
  }

  /** @param {Attachment} attachment @param {number} taken @param {Transfer} transfer @returns {Promise<object>} the content */
  async #upload({ blob, name, content, field, inline }, taken, transfer) {
    try {
      return { ...content, [field]: await this.put(blob, { name, ...transfer }) };
    } catch (e) {
      if (inline && UNAVAILABLE.has(code(e))) return inline(taken);
      throw e;
    }
  }

  /**
   * Converts a recording when there is a connection, and again if that is lost meanwhile. Any other failure is shown, and the user can retry.
   *
   * @param {() => Promise<object>} convert
   * @param {AbortSignal} signal
   */
  async #convert(convert, signal) {
    let wasLost = false;
    const watch = () => (wasLost ||= this.connection.lost);
    this.connection.addEventListener('change', watch);
    try {
      for (;;) {
        await this.connection.established(signal);
        wasLost = false;
        try {
          return await convert();
        } catch (e) {
          if (code(e) !== 'network' || !wasLost) throw e;
        }
      }
    } finally {
      this.connection.removeEventListener('change', watch);
    }
  }
}
