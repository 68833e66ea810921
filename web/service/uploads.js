/**
 * Uploads files and recordings, and sends their messages. One is uploaded at a time, so the messages keep their order.
 *
 * A *job* is a message that this service is responsible for. Its stage is `queued` while its file waits or is being
 * uploaded, `stopped` if that has failed, and `ready` once its content is complete. A message without an upload is
 * `held` while it waits for the uploads before it (upload-rules.js).
 *
 * An *item* is the row of a message in the chat, and `local` is its id until it is sent.
 *
 * A job lasts until the SDK stores its message, the node has stored it, or the user discards it. So a message is also a
 * job while its group does not exist yet, while it is on its way to a chatroom, and after it has failed. Each job is an
 * entry of the durable queue (queue.js). The jobs of a chatroom that the chat leaves wait there until a chat enters it.
 */

import { smallestUlid } from '../../sdk/js/host/values.js';
import { code, needsNewToken, retryAfterOf } from '../base/errors.js';
import { listen } from '../base/events.js';
import { keyOf, KIND, parseKey } from '../model/conversation.js';
import { withoutQuote } from '../model/replies.js';
import { newEntryId } from './queue.js';
import { essenceOf, mustWait } from './upload-rules.js';

/** @typedef {import('../model/types.js').Item} Item */
/** @typedef {import('./queue.js').Place} Place */
/** @typedef {import('../../sdk/js/host/types.js').SendOptions} SendOptions */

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
 * @property {Blob} blob in the format in which the browser records
 * @property {Promise<Blob>} [whole] with the last part, which `blob` can lack
 * @property {boolean} [isInterrupted] the user has left it without sending it, so it stays as not sent
 */

/**
 * What the queue stores of a job.
 *
 * @typedef {object} Entry
 * @property {string} id
 * @property {string} key of the conversation
 * @property {string} type message class
 * @property {Record<string, any>} content has the link from the stage `ready` on
 * @property {SendOptions} [options]
 * @property {{name: string, field: string, size: number, isRecording?: boolean}} [file] as in an `Attachment`
 * @property {import('./upload-rules.js').Stage} [stage]
 * @property {number} [sentAt] when its message was first sent to a chatroom, by the server's clock, ms
 * @property {string} [after] the id of a message of the user that is older than this one
 * @property {boolean} [awaitsGroup] the site has to create its group first
 * @property {string} [error] why the upload or the message has failed
 * @property {string} [reason] as in an `Item`
 * @property {number} [retryAt] as in an `Item`
 */

/**
 * @typedef {object} Helpers
 * @property {(blob: Blob, taken: number, signal: AbortSignal) => Promise<string>} encode lets a node convert a
 *   recording for a message in which other fields take `taken` bytes. Fails with `network` if no node has responded
 * @property {(isRecording: boolean) => void} askAgain lets the user choose a file, or record
 * @property {(key: string) => boolean} shows whether the user can open a conversation in this chat
 * @property {Promise<unknown>} [firstSession] until it resolves, the SDK may not know for whom to store a message
 * @property {() => Promise<boolean>} [renew] connects with a new token
 */

/**
 * @typedef {object} Job
 * @property {string} id
 * @property {Item} item its message
 * @property {import('./upload-rules.js').Stage} stage
 * @property {Entry['file']} [file]
 * @property {Entry['sentAt']} [sentAt]
 * @property {Entry['after']} [after]
 * @property {number} size bytes, or 0 if there is no progress to show
 * @property {((options: Transfer) => Promise<object>) | null} run returns the content. null: it needs no upload, or an
 *   earlier chat has not kept the file
 * @property {(error: unknown) => void} [settle] gets the result of a message that was taken over from `Sending.send`
 * @property {AbortController} abort
 * @property {boolean} [isEarly] it has no place in the order yet, because older entries are being adopted
 * @property {boolean} [isSending] the SDK has its message, and has no answer yet
 * @property {boolean} [hasLeft] the chat has left its chatroom, so it has no row any more
 */

/** @typedef {{onProgress(progress: {loaded: number, total: number}): void, signal: AbortSignal}} Transfer */

/** The server takes no files. */
const UNAVAILABLE = new Set(['not_allowed', 'not_supported']);

/** The time in the id of a message differs from the server's by at most this, ms. */
const CLOCK_TOLERANCE = 60_000;

/** A chatroom has moved on after this time, so only the user sends an older message, ms. */
const ROOM_PATIENCE = 10 * 60_000;

/** @param {Item} item @param {Job['stage']} stage @returns {Job} */
const newJob = (item, stage) => ({ id: newEntryId(), item, stage, size: 0, run: null, abort: new AbortController() });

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
  #lastUpload = Promise.resolve();
  #stopped = new AbortController();
  #queue;
  #helpers;
  /** Until the first session has begun. @type {Promise<void> | undefined} */
  #firstSession;
  /**
   * By the lock of adopted entries: the user's messages in their chatroom that are not recognised as one of them. They
   * are loaded before the first entry is sent again.
   * @type {Map<string, Promise<import('../model/types.js').Message[]>>}
   */
  #unrecognised = new Map();

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {import('./sending.js').Sending} chat
   * @param {import('./connection.js').Connection} connection
   * @param {import('./queue.js').Queue} queue
   * @param {Helpers} helpers
   */
  constructor(client, store, chat, connection, queue, helpers) {
    this.#queue = queue;
    this.#helpers = helpers;
    // After a refusal of the token, the messages stay in the queue for the next login.
    this.#firstSession = helpers.firstSession?.then(
      () => (this.#firstSession = undefined),
      () => new Promise(() => {}),
    );
    this.client = client;
    this.store = store;
    this.chat = chat;
    this.connection = connection;
    chat.intercept = (item) => this.#intercept(item);
    listen(chat, 'failed', (item) => this.#failed(item));
    store.addEventListener('change', () => this.#releaseLeftRooms(), { signal: this.#stopped.signal });
    globalThis.addEventListener?.('pagehide', () => this.#save(), { signal: this.#stopped.signal });
  }

  /** Whether a message would be lost or delayed if this page were closed. A stored, refused one does not count. */
  get busy() {
    const isAtRest = (/** @type {Job} */ { id, stage, item }) =>
      stage === 'ready' && item.state === 'failed' && !this.#queue.isInMemory(id);
    return ![...this.#jobs.values()].every(isAtRest);
  }

  /** The messages of a conversation that are in the queue. @param {string} key */
  unsent(key) {
    return this.#jobsIn(key).map(({ item }) => item);
  }

  /** @param {string} key */
  #jobsIn(key) {
    return [...this.#jobs.values()].filter(({ item }) => keyOf(item.kind, item.target) === key);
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
    this.#begin(job, this.#queue.catchUp(key));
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
  sendRecording(key, { duration, blob, whole, isInterrupted }, fields = {}, options = {}) {
    const item = this.chat.addPending(key, 'RC:VcMsg', { ...fields, content: '', duration }, options);
    if (!item) return;

    const job = this.#recordingJob(item, whole ?? blob);
    this.#add(job, blob);
    whole?.then((file) => this.#queue.setFile(job.id, file));
    if (!isInterrupted) return this.#begin(job, this.#queue.catchUp(key));

    job.stage = 'stopped';
    this.#goOn(job, { ...this.#entryOf(job), error: 'recording_interrupted' });
  }

  /** @param {Item} item @param {Blob | Promise<Blob>} blob @returns {Job} */
  #recordingJob(item, blob) {
    const run = async (/** @type {Transfer} */ { signal }) => {
      const sound = await this.#helpers.encode(await blob, sizeOf(item.content), signal);
      return { ...item.content, content: sound };
    };
    return { ...newJob(item, 'queued'), file: { name: '', field: 'content', size: 0, isRecording: true }, run };
  }

  /** @param {string} key */
  #awaitsGroup(key) {
    const { people } = this.store;
    return people.isProposed(key) || people.joining.has(key);
  }

  /** Takes over a message that needs no upload, if the SDK cannot get it yet or would not store it. @param {Item} item */
  #intercept(item) {
    const key = keyOf(item.kind, item.target);
    const adoption = this.#queue.catchUp(key);
    const isWaiting = adoption || mustWait(item, [...this.#jobs.values()]) || this.#awaitsGroup(key);
    if (!isWaiting && !this.#firstSession && item.kind !== KIND.room) return undefined;

    return new Promise((settle) => {
      const job = { ...newJob(item, 'held'), settle };
      this.#add(job);
      this.#begin(job, adoption);
    });
  }

  /** Starts a new job, behind those that an adoption brings. @param {Job} job @param {Promise<void>} [adoption] */
  async #begin(job, adoption) {
    if (adoption) {
      const { kind, target, local = '' } = job.item;
      if (job.run) this.store.setUpload(keyOf(kind, target), local, { loaded: 0, total: job.size });
      job.isEarly = true;
      await adoption;
      job.isEarly = false;
      if (job.abort.signal.aborted) return;
    }
    if (job.run) return this.#enqueue(job);

    this.#moveToEnd(job);
    this.#sendHeld();
  }

  /** @param {Job} job */
  #moveToEnd(job) {
    const { local = '' } = job.item;
    this.#jobs.delete(local);
    this.#jobs.set(local, job);
  }

  /** Sends the messages that no longer have to wait, and shows that the others do. */
  #sendHeld() {
    if (this.#stopped.signal.aborted) return;
    const jobs = [...this.#jobs.values()].filter(({ isEarly }) => !isEarly);
    for (const [place, job] of jobs.entries()) {
      const { item, stage } = job;
      if (stage !== 'held') continue;
      if (!mustWait(item, jobs.slice(0, place))) this.#sendMessage(job);
      else if (!item.isDelayed) this.store.changeUnsent(keyOf(item.kind, item.target), item, { isDelayed: true });
    }
  }

  /**
   * Hands the message of a job to the SDK. That ends the job, unless the message is for a chatroom, which the SDK does
   * not store. Such a job lasts until the node has answered.
   * @param {Job} job whose content is complete
   */
  async #sendMessage(job) {
    const { item } = job;
    const key = keyOf(item.kind, item.target);
    job.stage = 'ready';
    const admission = this.#firstSession ?? this.chat.admit(key);
    if (admission && !(await this.#isAdmitted(job, admission))) return;
    if (this.#queue.isTaken(job.id)) {
      this.#queue.release(job.id);
      return this.drop(item);
    }

    const isRoom = item.kind === KIND.room;
    if (isRoom) job.sentAt ??= this.store.now();
    const result = this.chat.retry(item);
    if (isRoom) this.#save();
    else this.#remove(job);

    job.isSending = true;
    const error = await result;
    job.isSending = false;
    if (error) item.error ??= code(error);
    else this.#confirmed(job);
    job.settle?.(error);
    this.#releaseLeftRooms();
  }

  /** Waits for the first session, or for the group of a job. @param {Job} job @param {Promise<void>} admission */
  async #isAdmitted({ item, abort, settle }, admission) {
    this.store.setSending(keyOf(item.kind, item.target), item.local ?? '', 'sending');
    this.#save();
    try {
      await admission;
    } catch (e) {
      if (!abort.signal.aborted) this.chat.fail(item, e);
      settle?.(e);
      return false;
    }
    return !abort.signal.aborted;
  }

  /** The node has stored the message of a job, so the next chat must not take it for a later one. @param {Job} job */
  #confirmed(job) {
    const { kind, target, id } = job.item;
    this.#remove(job);
    if (kind !== KIND.room || !id) return;

    for (const later of this.#jobsIn(keyOf(kind, target))) later.after = id;
    this.#save();
  }

  /**
   * Leaves the jobs of former chatrooms to whichever chat enters them next. A job whose message the SDK is still
   * sending stays until its answer arrives.
   */
  #releaseLeftRooms() {
    const jobs = [...this.#jobs.values()];
    for (const job of jobs) job.hasLeft ||= !this.#hasPlace(keyOf(job.item.kind, job.item.target));
    const left = jobs.filter(({ hasLeft, isSending }) => hasLeft && !isSending);
    if (left.length === 0) return;

    this.#unrecognised.clear();
    this.#save();
    for (const { id, item, abort, settle } of left) {
      this.#jobs.delete(item.local ?? '');
      abort.abort();
      settle?.({ code: 'closed' });
      this.#queue.release(id);
    }
  }

  /**
   * Whether a conversation can show unsent messages. A chatroom exists only while the chat is in it.
   * @param {string} key
   */
  #hasPlace(key) {
    return parseKey(key).kind !== KIND.room || this.store.conversations.has(key);
  }

  /** The SDK forgets a message that has failed, so it becomes a job. @param {Item} item */
  #failed(item) {
    if (this.#stopped.signal.aborted || item.state !== 'failed') return;
    if (this.#jobs.has(item.local ?? '')) this.#save();
    else this.#add(newJob(item, 'ready'));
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
      if (!needsNewToken(e) || !(await this.#helpers.renew?.())) throw e;
      return upload();
    });
    return file.url;
  }

  /**
   * Whether this chat can go on with an entry of the queue. One that needs the user or the site is left to a chat that
   * shows its conversation.
   * @param {Entry} entry
   */
  wants({ key, error, awaitsGroup }) {
    if (!key || !this.#hasPlace(key)) return false;
    const { only, people, conversations } = this.store;
    // A chat with a list has no `prepare` for a group that it does not know.
    if (awaitsGroup && only !== key && !people.isProposed(key) && !conversations.has(key)) return false;
    return this.#helpers.shows(key) || !(error || awaitsGroup);
  }

  /**
   * Turns an entry of the queue into a job with a row in the chat, if it still has to be sent.
   * @param {Entry & Place} entry
   * @param {Blob} [blob]
   */
  async adopt(entry, blob) {
    const { id, key, type, content, options, sentAt, after } = entry;
    const { kind, target } = parseKey(key);
    const checked = await this.#checked(entry);
    // The chat can have ended, or left the chatroom, meanwhile.
    if (this.#stopped.signal.aborted) return;
    if (!checked) return this.#queue.remove(id);
    if (!this.#hasPlace(key)) return this.#queue.release(id);

    this.store.conversation(kind, target);
    const item = /** @type {Item} */ (this.chat.addPending(key, type, content, options));
    const job = { ...this.#adoptedJob(item, checked, blob), id, sentAt, after };
    this.#jobs.set(item.local ?? '', job);
    this.#goOn(job, checked);
  }

  /**
   * Checks whether an entry for a chatroom still has to be sent. The server may have stored a message whose answer the
   * last chat has not seen, so this looks for it in the history. In doubt, the entry gets an error, and the user decides.
   * @param {Entry & Place} entry
   * @returns {Promise<Entry | null>} null: there is nothing left to send
   */
  async #checked(entry) {
    const { key, content, sentAt, after = '', error, lock, order } = entry;
    if (parseKey(key).kind !== KIND.room || error) return entry;

    const doubtful = { ...entry, error: 'timeout' };
    const unsent = Date.now() - order > ROOM_PATIENCE ? doubtful : entry;
    if (sentAt === undefined) return unsent;

    try {
      const loading = this.#unrecognised.get(lock) ?? this.chat.sentSince(key, sentAt - CLOCK_TOLERANCE);
      this.#unrecognised.set(lock, loading);
      const sent = await loading;
      const candidates = sent.filter(({ id }) => id > after);
      const stored = candidates.find((m) => essenceOf(m.content) === essenceOf(content));
      if (stored) {
        sent.splice(sent.indexOf(stored), 1);
        return null;
      }

      // The node can have changed its text, or a moderator can have recalled it.
      const since = smallestUlid(sentAt - CLOCK_TOLERANCE);
      return candidates.some(({ id }) => id >= since) ? doubtful : unsent;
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
  #adoptedJob(item, { stage, file, type, content, error }, blob) {
    if (stage === 'held' || stage === 'ready') return newJob(item, error ? 'ready' : stage);
    if (blob && file?.isRecording) return { ...this.#recordingJob(item, blob), stage: 'stopped' };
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
  }

  /** The user gives up the unsent messages of a conversation. @param {string} key */
  discard(key) {
    for (const { item } of this.#jobsIn(key)) this.drop(item);
  }

  /** The user removes a conversation from the list. What is on its way is still sent. @param {string} key */
  discardFailed(key) {
    for (const { item } of this.#jobsIn(key)) if (item.state === 'failed') this.drop(item);
  }

  /** @param {Job} job @param {Blob} [blob] */
  #add(job, blob) {
    const { kind, target, local = '' } = job.item;
    const key = keyOf(kind, target);
    job.after = this.store.threads.get(key)?.items.findLast(({ mine, id }) => mine && id)?.id;
    this.#jobs.set(local, job);
    this.#queue.add(key, job.id, this.#entryOf(job), blob);
  }

  /** @param {Job} job */
  #remove({ id, item }) {
    if (this.#jobs.delete(item.local ?? '')) this.#queue.remove(id);
  }

  /** Stores what has changed since the uploads began: their links and errors, and quotes that are gone. */
  #save() {
    if (this.#stopped.signal.aborted) return;
    for (const job of this.#jobs.values()) this.#queue.update(job.id, this.#entryOf(job));
  }

  /** @param {Job} job @returns {Entry} */
  #entryOf({ id, file, stage, sentAt, after, item }) {
    const { kind, target, type, content, options, error, reason, retryAt } = item;
    const key = keyOf(kind, target);
    const awaitsGroup = this.#awaitsGroup(key);
    return { id, key, type, content, options, file, stage, sentAt, after, awaitsGroup, error, reason, retryAt };
  }

  /** Continues the upload of a failed message, or sends it again. @param {Item} item */
  retry(item) {
    if (item.state !== 'failed') return; // the second click of a double click
    const job = this.#jobs.get(item.local ?? '');
    if (!job) return this.chat.retry(item);

    this.#queue.renew(job.id);
    if (job.stage === 'ready') return this.#sendMessage(job);
    if (job.run) return this.#enqueue(job);

    // The browser has not kept the file, so the user has to supply it again. A caption stays until the user deletes it.
    if (!item.content.caption) this.drop(item);
    this.#helpers.askAgain(!job.file || job.file.isRecording === true);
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
    this.#moveToEnd(job); // also for a second attempt
    this.store.setSending(key, local, 'sending');
    this.store.setUpload(key, local, { loaded: 0, total: size });
    this.#queue.update(job.id, this.#entryOf(job));

    this.#lastUpload = this.#lastUpload.then(() => this.#uploadAndSend(job, run));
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
