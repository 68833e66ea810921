/**
 * Uploads files and recordings, and sends their messages. One is uploaded at a time, so the messages keep their order.
 *
 * A *job* is a message that this service is responsible for. Its stage is `queued` while its file waits or is being
 * uploaded, `stopped` if that has failed, and `ready` once its content is complete. A message without an upload is
 * `held` while it waits for the uploads before it (upload-rules.js).
 *
 * An *item* is the row of a message in the chat, and `local` is its id until it is sent.
 *
 * A file is a job until its message is stored, the SDK keeps that message, or the user discards it. The jobs that are
 * left when the chat ends are stored as *entries* (kept-uploads.js). The next chat in the same tab, such as the one
 * after a reload, *adopts* them. The jobs of a chatroom that the chat leaves are stored likewise, until a chat enters
 * that room.
 */

import { code, needsNewToken, retryAfterOf } from '../base/errors.js';
import { keyOf, KIND, parseKey } from '../model/conversation.js';
import { textOf, withoutQuote } from '../model/replies.js';
import { KeptUploads, newUploadId } from './kept-uploads.js';
import { fileIn, hasFile, mustWait, needsKeeping } from './upload-rules.js';

/** @typedef {import('../model/types.js').Item} Item */
/** @typedef {import('./upload-list.js').Entry} Entry */
/** @typedef {import('../../sdk/js/message.js').SendOptions} SendOptions */

/**
 * @typedef {object} Attachment
 * @property {Blob} blob
 * @property {string} name
 * @property {string} type message class
 * @property {Record<string, any>} content without the link
 * @property {string} field of the content, for the link
 * @property {(taken: number) => Promise<object>} [inline] a content that needs no upload, and leaves `taken` bytes for
 *   other fields
 * @property {Attachment} [original] the same photo in its full size, if this one is scaled down
 * @property {boolean} [mayHavePlace] it is a video from which the place could not be removed
 * @property {boolean} [needsConsent] it is a photo whose metadata cannot be removed. It is sent only if the user
 *   selects it
 */

/**
 * @typedef {object} Recording
 * @property {number} duration seconds
 * @property {(signal: AbortSignal, taken: number) => Promise<object>} convert lets a node make the content of its
 *   message, in which other fields take `taken` bytes. Fails with the code `network` if no node has responded
 */

/**
 * @typedef {object} Job
 * @property {string} id
 * @property {Item} item its message
 * @property {import('./upload-rules.js').Stage} stage
 * @property {Entry['file']} [file]
 * @property {Entry['sentAt']} [sentAt]
 * @property {number} size bytes, or 0 if there is no progress to show
 * @property {((options: Transfer) => Promise<object>) | null} run returns the content. null: it needs no upload, or an
 *   earlier chat has not kept the file
 * @property {(error: unknown) => void} [settle] gets the result of a message that was taken over from `Chat.send`
 * @property {AbortController} abort
 * @property {boolean} [isSending] the SDK has its message, and has no answer yet
 * @property {boolean} [hasLeft] the chat has left its chatroom, so it has no row any more
 */

/** @typedef {{onProgress(progress: {loaded: number, total: number}): void, signal: AbortSignal}} Transfer */

/** The server takes no files. */
const UNAVAILABLE = new Set(['not_allowed', 'not_supported']);

/** Pause before the next look at uploads that another chat has, or whose chatroom is not joined yet, ms. */
const ADOPTION_PAUSE = 1000;

/** The time in the id of a message differs from the server's by at most this, ms. */
const CLOCK_TOLERANCE = 60_000;

/** @param {Item} item @param {Job['stage']} stage @returns {Job} */
const newJob = (item, stage) => ({ id: newUploadId(), item, stage, size: 0, run: null, abort: new AbortController() });

/** Bytes of JSON. @param {object} fields */
const sizeOf = (fields) => new TextEncoder().encode(JSON.stringify(fields)).length;

/** The code with which a message shows that its upload has failed. @param {unknown} e */
function failureOf(e) {
  if (UNAVAILABLE.has(code(e))) return 'no_files';
  return code(e) === 'too_large' ? 'file_too_large' : code(e);
}

export class Uploads {
  /** By `local` of their messages, in the order of their uploads. @type {Map<string, Job>} */
  #jobs = new Map();
  /** Settles when the last queued upload has ended. */
  #queue = Promise.resolve();
  #stopped = new AbortController();
  /** Stores the jobs for the next chat. undefined: `resume` has not been called yet. @type {KeptUploads | undefined} */
  #kept;
  /** Lets the user choose a file. */
  #choose = () => {};
  #isAdopting = false;

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {import('./sending.js').Sending} chat
   * @param {import('./connection.js').Connection} connection
   * @param {() => Promise<boolean>} [renew] connects with a new token
   */
  constructor(client, store, chat, connection, renew) {
    this.renew = renew;
    this.client = client;
    this.store = store;
    this.chat = chat;
    this.connection = connection;
    chat.intercept = (item) => this.#intercept(item);
    chat.addEventListener('failed', (e) => this.#failed(/** @type {CustomEvent} */ (e).detail));
    store.addEventListener('change', () => this.#releaseLeftRooms(), { signal: this.#stopped.signal });
  }

  /**
   * Whether a file, a recording or a message behind them would be lost if the page were closed. A refused message does
   * not count.
   */
  get busy() {
    return [...this.#jobs.values()].some(({ stage, item }) => stage !== 'ready' || item.state !== 'failed');
  }

  /** The messages of a conversation that would be lost. @param {string} key */
  unsent(key) {
    return [...this.#jobs.values()].map(({ item }) => item).filter(({ kind, target }) => keyOf(kind, target) === key);
  }

  /**
   * @param {string} key of the conversation
   * @param {Attachment} attachment
   * @param {object} [fields] of its content, such as a caption or a quote
   * @param {SendOptions} [options]
   */
  send(key, attachment, fields = {}, options = {}) {
    const item = this.chat.addPending(key, attachment.type, { ...fields, ...attachment.content }, options);
    if (!item) return;

    const job = this.#fileJob(item, attachment, fields);
    this.#add(job, attachment.blob);
    this.#enqueue(job);
  }

  /** @param {Item} item @param {Attachment} attachment @param {object} fields @returns {Job} */
  #fileJob(item, attachment, fields) {
    const { blob, name, field } = attachment;
    const run = async (/** @type {Transfer} */ transfer) => ({
      ...fields,
      ...(await this.#upload(attachment, sizeOf(fields), transfer)),
    });
    return { ...newJob(item, 'queued'), file: { name, field, size: blob.size }, size: blob.size, run };
  }

  /**
   * @param {string} key of the conversation
   * @param {Recording} recording
   * @param {object} [fields] of its content
   * @param {SendOptions} [options]
   */
  sendRecording(key, { duration, convert }, fields = {}, options = {}) {
    const item = this.chat.addPending(key, 'RC:VcMsg', { ...fields, content: '', duration }, options);
    if (!item) return;

    const run = async (/** @type {Transfer} */ { signal }) => ({
      ...fields,
      ...(await convert(signal, sizeOf(fields))),
    });
    const job = { ...newJob(item, 'queued'), run };
    this.#add(job);
    this.#enqueue(job);
  }

  /** Takes over a message that needs no upload, if it has to wait or to be kept. @param {Item} item */
  #intercept(item) {
    if (!mustWait(item, [...this.#jobs.values()]) && !needsKeeping(item)) return undefined;

    return new Promise((settle) => {
      this.#add({ ...newJob(item, 'held'), settle });
      this.#sendHeld();
    });
  }

  /** Sends the messages that no longer have to wait, and shows that the others do. */
  #sendHeld() {
    if (this.#stopped.signal.aborted) return;
    const jobs = [...this.#jobs.values()];
    for (const [place, job] of jobs.entries()) {
      const { item, stage } = job;
      if (stage !== 'held') continue;
      if (!mustWait(item, jobs.slice(0, place))) this.#sendMessage(job);
      else if (!item.isDelayed) this.store.changeUnsent(keyOf(item.kind, item.target), item, { isDelayed: true });
    }
  }

  /**
   * Hands the message of a job to the SDK. That ends the job, unless the SDK would not keep the message for the next
   * page (`needsKeeping`). Such a job lasts until the server has stored its message.
   * @param {Job} job whose content is complete
   */
  async #sendMessage(job) {
    job.stage = 'ready';
    job.sentAt ??= this.store.now();
    const result = this.chat.retry(job.item);
    if (needsKeeping(job.item)) this.#save();
    else this.#remove(job);

    job.isSending = true;
    const error = await result;
    job.isSending = false;
    if (!error) this.#remove(job);
    else job.item.error ??= code(error);
    job.settle?.(error);
    this.#releaseLeftRooms();
  }

  /**
   * Leaves the jobs of former chatrooms to whichever chat enters them next. A job whose message the SDK is still
   * sending stays until its answer arrives.
   */
  #releaseLeftRooms() {
    const jobs = [...this.#jobs.values()];
    for (const job of jobs) job.hasLeft ||= !this.#hasPlace(keyOf(job.item.kind, job.item.target));
    const left = jobs.filter(({ hasLeft, isSending }) => hasLeft && !isSending);
    if (!this.#kept || left.length === 0) return;

    this.#save();
    for (const { id, item, abort, settle } of left) {
      this.#jobs.delete(item.local ?? '');
      abort.abort();
      settle?.({ code: 'closed' });
      this.#kept.release(id);
    }
    this.#adoptAll(this.#kept);
  }

  /**
   * Whether a conversation can show unsent messages. A chatroom exists only while the chat is in it.
   * @param {string} key
   */
  #hasPlace(key) {
    return parseKey(key).kind !== KIND.room || this.store.conversations.has(key);
  }

  /** The SDK forgets a message that has failed, so its file becomes a job again. @param {Item} item */
  #failed(item) {
    if (this.#stopped.signal.aborted || item.state !== 'failed') return;
    if (this.#jobs.has(item.local ?? '')) this.#save();
    else if (hasFile(item)) this.#add(newJob(item, 'ready'));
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
    const file = await upload().catch(async (e) => {
      if (!needsNewToken(e) || !(await this.renew?.())) throw e;
      return upload();
    });
    return file.url;
  }

  /**
   * Goes on with the uploads of earlier chats in this tab, and keeps new ones for later chats.
   *
   * @param {import('./stored.js').Keeping} keeping
   * @param {() => void} choose lets the user choose a file
   */
  async resume(keeping, choose) {
    const { signal } = this.#stopped;
    const kept = (this.#kept = new KeptUploads(keeping));
    this.#choose = choose;
    for (const job of this.#jobs.values()) kept.add(this.#entryOf(job)); // refused before the chat was shown
    globalThis.addEventListener?.('pagehide', () => this.#save(), { signal });
    await kept.deleteOld();
    await this.#adoptAll(kept);
  }

  /** Takes over the uploads that no chat has, as soon as that is possible. @param {KeptUploads} kept */
  async #adoptAll(kept) {
    if (this.#isAdopting) return;
    this.#isAdopting = true;

    const foreign = () => (this.#stopped.signal.aborted ? [] : kept.foreign(this.store.people.me.id));
    while (foreign().length > 0) {
      // One chat has to get all uploads of a conversation, or they would lose their order.
      const skipped = new Set();
      for (const entry of foreign()) {
        if (!skipped.has(entry.key)) await this.#adopt(kept, entry);
        if (foreign().some(({ id }) => id === entry.id)) skipped.add(entry.key);
      }
      if (foreign().length > 0) await new Promise((resolve) => setTimeout(resolve, ADOPTION_PAUSE));
    }
    this.#isAdopting = false;
  }

  /**
   * Claims an entry, checks whether it still has to be sent, and turns it into a job with a row in the chat.
   * @param {KeptUploads} kept
   * @param {Entry} entry
   */
  async #adopt(kept, entry) {
    const { id, key, type, content, options } = entry;
    const { kind, target } = parseKey(key);
    if (!this.#hasPlace(key)) return;

    const claimed = await kept.claim(id);
    const checked = claimed ? await this.#checked(entry) : null;
    // The chat can have ended, or left the chatroom, meanwhile.
    if (this.#stopped.signal.aborted) return kept.releaseAll();
    if (!claimed) return;
    if (!checked) return kept.remove(id);
    if (!this.#hasPlace(key)) return kept.release(id);

    this.store.conversation(kind, target);
    const item = /** @type {Item} */ (this.chat.addPending(key, type, content, options));
    const job = { ...this.#adoptedJob(item, entry, claimed.blob), id, sentAt: entry.sentAt };
    this.#jobs.set(item.local ?? '', job);
    this.#goOn(job, checked);
  }

  /**
   * Checks whether an entry still has to be sent. The server may have stored a message whose answer the last chat has
   * not seen, so this looks for its file in the history. If that request fails, the entry gets an error, and the user
   * decides.
   * @param {Entry} entry
   * @returns {Promise<Entry | null>} null: there is nothing left to send
   */
  async #checked(entry) {
    const { key, content, sentAt, isDraft, error } = entry;
    if (isDraft) return null;
    if (sentAt === undefined || error) return entry;
    try {
      const sent = await this.chat.sentSince(key, sentAt - CLOCK_TOLERANCE);
      return sent.some((m) => fileIn(m.content) === fileIn(content)) ? null : entry;
    } catch (e) {
      return { ...entry, error: code(e) };
    }
  }

  /**
   * The job for an adopted entry. An unfinished upload begins as `stopped`, and can go on only if its file was kept.
   * @param {Item} item
   * @param {Entry} entry
   * @param {Blob} [blob]
   * @returns {Job}
   */
  #adoptedJob(item, { stage, file, type, content }, blob) {
    if (stage === 'held' || stage === 'ready') return newJob(item, stage);
    if (blob && file) return { ...this.#fileJob(item, { ...file, blob, type, content }, {}), stage: 'stopped' };
    return { ...newJob(item, 'stopped'), file, size: file?.size ?? 0 };
  }

  /** Continues an adopted job, or shows why it is not sent. @param {Job} job @param {Entry} entry */
  #goOn(job, { key, error, reason, retryAt }) {
    const { stage, run, size, item } = job;
    if (stage === 'held') return this.#sendHeld();
    if (!error && stage === 'ready') return void this.#sendMessage(job);
    if (!error && run) return this.#enqueue(job);

    const { local = '' } = item;
    const end = retryAt && retryAt > this.store.now() ? retryAt : undefined;
    if (stage === 'stopped') this.store.setUpload(key, local, { loaded: 0, total: size });
    if (stage === 'stopped' && !run) this.store.setSending(key, local, 'failed', 'upload_interrupted');
    else this.store.setSending(key, local, 'failed', error, reason, end);
    this.#save();
  }

  /** Ends all uploads, and leaves them to the next chat. */
  stop() {
    this.#save();
    this.#stopped.abort();
    for (const { abort } of this.#jobs.values()) abort.abort();
    this.#kept?.releaseAll();
  }

  /** Ends all uploads for good, because the user logs out. */
  discard() {
    for (const { item } of this.#jobs.values()) this.drop(item);
  }

  /** @param {Job} job @param {Blob} [blob] */
  #add(job, blob) {
    this.#jobs.set(job.item.local ?? '', job);
    this.#kept?.add(this.#entryOf(job), blob);
  }

  /** @param {Job} job */
  #remove({ id, item }) {
    if (this.#jobs.delete(item.local ?? '')) this.#kept?.remove(id);
  }

  /** Stores what has changed since the uploads began: their links and errors, and quotes that are gone. */
  #save() {
    if (!this.#stopped.signal.aborted) this.#kept?.update([...this.#jobs.values()].map((job) => this.#entryOf(job)));
  }

  /** @param {Job} job @returns {Entry} */
  #entryOf({ id, file, stage, sentAt, item }) {
    const { kind, target, type, content, options, error, reason, retryAt } = item;
    const { me, joining } = this.store.people;
    const key = keyOf(kind, target);
    // memory.js stores these texts as drafts, so the next chat must not send them, too.
    const isDraft = textOf(item) !== undefined && (kind === KIND.room || joining.has(key));
    return { id, user: me.id, key, type, content, options, file, stage, sentAt, isDraft, error, reason, retryAt };
  }

  /** Continues the upload of a failed message, or sends it again. @param {Item} item */
  retry(item) {
    if (item.state !== 'failed') return; // the second click of a double click
    const job = this.#jobs.get(item.local ?? '');
    if (!job) return this.chat.retry(item);
    if (job.stage === 'ready') return this.#sendMessage(job);
    if (job.run) return this.#enqueue(job);

    // An earlier chat has not kept the file, so the user has to choose it again.
    this.drop(item);
    if (job.file) this.#choose();
  }

  /** Removes a message that is not sent, and ends its upload. @param {Item} item */
  drop({ kind, target, local = '' }) {
    const job = this.#jobs.get(local);
    job?.abort.abort();
    if (job) this.#remove(job);
    job?.settle?.({ code: 'closed' });
    this.store.dropPending(keyOf(kind, target), local);
    queueMicrotask(() => this.#sendHeld()); // the caller may drop these messages, too
  }

  /** @param {Job} job */
  #enqueue(job) {
    const { item, size, run } = job;
    if (!run) return;
    const { kind, target, local = '' } = item;
    const key = keyOf(kind, target);

    job.stage = 'queued';
    // A second attempt goes to the end of the queue.
    this.#jobs.delete(local);
    this.#jobs.set(local, job);
    this.store.setSending(key, local, 'sending');
    this.store.setUpload(key, local, { loaded: 0, total: size });

    this.#queue = this.#queue.then(() => this.#uploadAndSend(job, run));
  }

  /** The turn of a job has come. @param {Job} job @param {NonNullable<Job['run']>} run */
  async #uploadAndSend(job, run) {
    const { item } = job;
    const { signal } = job.abort;
    const { kind, target, local = '' } = item;
    const key = keyOf(kind, target);
    /** @type {Transfer} */
    const transfer = { onProgress: (progress) => this.store.setUpload(key, local, progress), signal };

    try {
      signal.throwIfAborted();
      const admission = this.chat.admit(key); // the site may have to create the group first
      if (admission) await admission.then(() => signal.throwIfAborted());

      const uploaded = await this.#whileConnected(() => run(transfer), signal);
      const content = item.isQuoteGone ? withoutQuote({ ...item, content: uploaded }).content : uploaded;
      signal.throwIfAborted();

      item.content = content;
      this.store.setUpload(key, local, undefined, content);
      this.#sendMessage(job);
    } catch (e) {
      job.stage = 'stopped';
      if (!signal.aborted) this.chat.fail(item, { code: failureOf(e), retryAfter: retryAfterOf(e) });
    }
    this.#sendHeld();
  }

  /**
   * Uploads an attachment. If the server takes no files, the content contains the data itself, where that is possible.
   * @param {Attachment} attachment
   * @param {number} taken bytes that the other fields of the content need
   * @param {Transfer} transfer
   * @returns {Promise<object>} the content
   */
  async #upload({ blob, name, content, field, inline }, taken, transfer) {
    try {
      return { ...content, [field]: await this.put(blob, { name, ...transfer }) };
    } catch (e) {
      if (inline && UNAVAILABLE.has(code(e))) return inline(taken);
      throw e;
    }
  }

  /**
   * Runs a transfer when there is a connection, and again if that is lost meanwhile. Any other failure is shown, and
   * the user can retry.
   *
   * @param {() => Promise<object>} transfer
   * @param {AbortSignal} signal
   */
  async #whileConnected(transfer, signal) {
    let wasLost = false;
    const watch = () => (wasLost ||= this.connection.lost);
    this.connection.addEventListener('change', watch);
    try {
      for (;;) {
        await this.connection.established(signal);
        wasLost = false;
        try {
          return await transfer();
        } catch (e) {
          if (code(e) !== 'network' || !wasLost) throw e;
        }
      }
    } finally {
      this.connection.removeEventListener('change', watch);
    }
  }
}
