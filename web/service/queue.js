/**
 * The durable queue: all that the user has sent or asked for, and that neither the node nor the SDK has stored.
 * uploads.js puts messages into it, and unconfirmed.js changes of messages.
 *
 * Each *entry* has its own key in `localStorage`, so tabs never overwrite each other, and its file in IndexedDB.
 * An entry names a lock. The chat that holds the lock works on the entry, and when that chat ends, any other one of the
 * user *adopts* it. A *chat* is one instance of the user interface: a reload, a tab or an element makes a new one.
 *
 * Invariants:
 * - The entries that a chat adds to one *lane* share a lock, so one chat adopts them all, in their order.
 * - A new message follows what ended chats have left in its lane. Chats that run at the same time share no order.
 * - A lane whose entries have all failed waits for the user. A chat looks for it when it starts, or when the user turns
 *   to it. Otherwise, a tab in the background would take it from a tab that reloads.
 * - A lock outlasts its entries, because another tab learns of their removal only after a delay.
 */

import { Locks, randomName, webLocks } from '../../sdk/js/host/storage.js';
import { local } from '../base/storage.js';
import { ENTRY, entriesIn, HAS_FILES, listIn, openFiles, RECALLS, UPLOADS } from './stored.js';

/**
 * @typedef {object} Place what the queue adds to a value
 * @property {string} id
 * @property {string} [owner] as in `Keeping`
 * @property {string} user
 * @property {string} lane for messages, the key of their conversation
 * @property {string} lock
 * @property {number} order when it was added or tried again, ms
 *
 * @typedef {Place & Record<string, any>} Entry
 *
 * @typedef {object} Worker
 * @property {(entry: any) => boolean} wants whether this chat can work on an entry now
 * @property {(entry: any, blob?: Blob) => unknown} adopt the next entry waits for its result
 */

/** Larger files are not copied, bytes. */
const MAX_SIZE = 20_000_000;
/** A file without an entry is deleted after this time, ms. */
const MAX_AGE = 24 * 3_600_000;
/** Pause before the next look at entries that this chat could not adopt, ms. */
const ADOPTION_PAUSE = 1000;

/** The id begins with the time, so the ids tell which files are old. */
export const newEntryId = () => randomName(`${Date.now()}-`);

export class Queue {
  #keeping;
  #store;
  #storage;
  #locks;
  /** Without Web Locks, another chat can take a lock from this one. */
  #canLoseLocks;
  #files;
  /** The locks of this chat, by name. @type {Map<string, ReturnType<Locks['acquire']>>} */
  #held = new Map();
  /** Those that it has got, by name. @type {Map<string, {isHeld: () => boolean} | null>} */
  #granted = new Map();
  /** By lane, the lock for new entries. @type {Map<string, string>} */
  #lanes = new Map();
  /** The entries on which this chat works, by id. @type {Map<string, Place>} */
  #own = new Map();
  /** @type {Worker[]} */
  #workers = [];
  #order = 0;
  /** The next look includes the entries that have failed. */
  #isAttended = true;
  /** Settles when the last look for entries has ended. */
  #adopting = Promise.resolve();
  /** The looks that have not ended. */
  #looks = 0;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #stopped = new AbortController();

  /**
   * @param {import('./stored.js').Keeping} keeping
   * @param {import('../model/store.js').Store} store
   * @param {object} [browser]
   * @param {import('../base/storage.js').SafeStorage} [browser.storage]
   * @param {ReturnType<typeof openFiles>} [browser.files]
   * @param {unknown} [browser.locks] `navigator.locks`, or null
   */
  constructor(keeping, store, { storage = local, files = openFiles(), locks = webLocks() } = {}) {
    this.#locks = new Locks(storage, locks);
    this.#canLoseLocks = !locks;
    this.#files = files;
    this.#keeping = keeping;
    this.#store = store;
    this.#storage = storage;
  }

  /** Whether no chat in this browser has an entry of the user. */
  get isEmpty() {
    return this.#own.size === 0 && this.#foreign().length === 0;
  }

  /** What a new message has to wait for, if older entries of its lane may still be adopted. @param {string} lane */
  catchUp(lane) {
    if (this.#foreign().some((entry) => entry.lane === lane && !entry.error)) return this.#adoptNow();
    return this.#looks > 0 ? this.#adopting : undefined;
  }

  /** @param {string} lane @param {string} id @param {object} value @param {Blob} [blob] */
  add(lane, id, value, blob) {
    if (this.#stopped.signal.aborted || !this.#keeping.isValid()) return;

    const lock = this.#lanes.get(lane) ?? randomName('queue-');
    this.#lanes.set(lane, lock);
    this.#acquire(lock);

    const place = this.#placeOf(lane, id, lock);
    this.#own.set(id, place);
    this.#write(place, value);
    if (blob) this.setFile(id, blob);
  }

  /** @param {string} id @param {Blob} blob */
  setFile(id, blob) {
    const place = this.#own.get(id);
    if (!place || blob.size > MAX_SIZE) return;

    this.#storage.setItem(HAS_FILES, '1');
    this.#transact('readwrite', (table) => table.put({ key: id, blob, owner: place.owner }));
  }

  /** Does not bring back an entry that a logout in another tab has removed. @param {string} id @param {object} value */
  update(id, value) {
    const place = this.#own.get(id);
    if (place && this.#storage.getItem(ENTRY + id)) this.#write(place, value);
  }

  /** The user tries an entry again, so it becomes the newest one with its next update. @param {string} id */
  renew(id) {
    const place = this.#own.get(id);
    if (place) place.order = this.#nextOrder();
  }

  /** Whether another chat has adopted an entry while this one was frozen. @param {string} id */
  isTaken(id) {
    const place = this.#own.get(id);
    if (!place || !this.#canLoseLocks) return false;
    return !this.#storage.getItem(ENTRY + id) || this.#granted.get(place.lock)?.isHeld() === false;
  }

  /** Whether the browser has not taken an entry, because its storage is full or blocked. @param {string} id */
  isInMemory(id) {
    return this.#storage.isInMemory(ENTRY + id);
  }

  /** @param {string} id */
  remove(id) {
    if (!this.#own.delete(id)) return;

    this.#storage.removeItem(ENTRY + id);
    if (this.#storage.getItem(HAS_FILES)) this.#transact('readwrite', (table) => table.delete(id));
  }

  /** Removes the entries of this chat, and takes no further ones, because the user logs out. */
  clear() {
    for (const id of this.#own.keys()) this.remove(id);
    this.stop();
  }

  /** Leaves an entry to the next chat that wants it, which can be this one. @param {string} id */
  release(id) {
    const place = this.#own.get(id);
    if (!place) return;

    this.#own.delete(id);
    if (![...this.#own.values()].some(({ lock }) => lock === place.lock)) this.#unlock(place.lock);
    this.#attend();
  }

  /**
   * Hands the entries of chats that have ended to the workers, now and from now on.
   * @param {Worker[]} workers
   */
  async start(workers) {
    this.#workers = workers;
    const { signal } = this.#stopped;
    const onStorage = (/** @type {StorageEvent} */ e) => e.key?.startsWith(ENTRY) && this.#adoptLater();
    globalThis.addEventListener?.('storage', onStorage, { signal });
    globalThis.addEventListener?.('focus', () => this.#attend(), { signal });
    this.#followStore(signal);

    this.#takeFromTab();
    await this.#adoptNow();
    await this.#deleteOldFiles();
  }

  /** Leaves all entries to the next chat. */
  stop() {
    this.#stopped.abort();
    clearTimeout(this.#timer);
    this.#own.clear();
    for (const lock of this.#held.keys()) this.#unlock(lock);
  }

  /** Looks for entries when the user opens a conversation, or the chat enters a chatroom. @param {AbortSignal} signal */
  #followStore(signal) {
    const store = this.#store;
    let [open, count] = [store.open, store.conversations.size];
    const onChange = () => {
      if (store.open !== open || store.conversations.size > count) this.#attend();
      [open, count] = [store.open, store.conversations.size];
    };
    store.addEventListener('change', onChange, { signal });
  }

  #attend() {
    if (this.#foreign().length === 0) return;
    this.#isAttended = true;
    this.#adoptLater();
  }

  #adoptLater() {
    if (!this.#stopped.signal.aborted) this.#timer ??= setTimeout(() => this.#adoptNow(), ADOPTION_PAUSE);
  }

  #adoptNow() {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#looks++;
    this.#adopting = this.#adopting
      .then(() => this.#adoptAll())
      .catch((e) => globalThis.reportError?.(e))
      .finally(() => this.#looks--);
    return this.#adopting;
  }

  async #adoptAll() {
    const due = this.#foreign().filter(({ error }) => this.#isAttended || !error);
    this.#isAttended = false;
    if (due.length === 0) return;

    const wanted = due.filter((entry) => this.#workers.some((worker) => worker.wants(entry)));
    const workers = new Map(wanted.map((entry) => [entry.lock, this.#workers.find((one) => one.wants(entry))]));
    for (const lock of workers.keys()) {
      if (this.#stopped.signal.aborted || (await this.#acquire(lock))) continue;
      this.#unlock(lock);
      workers.delete(lock);
    }

    // Read again, because the last holder of a lock has worked on its entries until now.
    for (const entry of this.#foreign()) {
      const worker = workers.get(entry.lock);
      if (worker) await this.#adopt(entry, worker).catch((e) => globalThis.reportError?.(e));
    }
    if (due.some(({ id, error }) => !error && !this.#own.has(id))) this.#adoptLater();
  }

  /** @param {Entry} entry @param {Worker} worker */
  async #adopt(entry, worker) {
    const { id, owner, user, lane, lock, order } = entry;
    const hasRow = entry.file && this.#storage.getItem(HAS_FILES);
    /** @type {import('./stored.js').FileRow | undefined} */
    const row = hasRow ? await this.#transact('readonly', (table) => table.get(id)) : undefined;
    if (!this.#held.has(lock)) return; // the chat has ended, or has released the lane meanwhile

    this.#own.set(id, { id, owner, user, lane, lock, order });
    await worker.adopt(entry, row?.blob);
  }

  /** The user's entries on which this chat does not work, oldest first. */
  #foreign() {
    if (this.#stopped.signal.aborted) return [];
    const entries = entriesIn(this.#storage, this.#keeping.owner);
    return entries.filter(({ id, user }) => user === this.#store.people.me.id && !this.#own.has(id));
  }

  /**
   * Moves what release 0.6 has stored for this tab into the queue. A duplicate of the tab can have sent its messages, so
   * the user decides about them.
   */
  #takeFromTab() {
    const { tab } = this.#keeping;
    const lock = randomName('queue-');
    // The stored draft already contains a text with `isDraft`.
    for (const message of listIn(tab, UPLOADS).filter(({ isDraft }) => !isDraft)) {
      const place = this.#placeOf(message.key, message.id, `${lock} ${message.key}`);
      this.#write({ ...place, user: message.user }, { ...message, error: message.error ?? 'upload_interrupted' });
    }
    for (const { user, ...message } of listIn(tab, RECALLS)) {
      const place = this.#placeOf('changes', `recall-${message.id}`, lock);
      this.#write({ ...place, user }, { change: 'recall', message });
    }
    for (const name of [UPLOADS, RECALLS]) tab.removeItem(name);
  }

  async #deleteOldFiles() {
    if (!this.#storage.getItem(HAS_FILES)) return;

    /** @type {string[]} */
    const ids = (await this.#transact('readonly', (table) => table.getAllKeys())) ?? [];
    const isOld = (/** @type {string} */ id) => parseInt(id) < Date.now() - MAX_AGE;
    for (const id of ids.filter(isOld)) {
      if (!this.#storage.getItem(ENTRY + id)) await this.#transact('readwrite', (table) => table.delete(id));
    }

    const isUnused = ids.length === 0 && !this.#storage.keys().some((key) => key.startsWith(ENTRY));
    if (isUnused) this.#storage.removeItem(HAS_FILES);
  }

  /** @param {string} lane @param {string} id @param {string} lock @returns {Place} */
  #placeOf(lane, id, lock) {
    return { id, owner: this.#keeping.owner, user: this.#store.people.me.id, lane, lock, order: this.#nextOrder() };
  }

  #nextOrder() {
    this.#order = Math.max(Date.now(), this.#order + 1);
    return this.#order;
  }

  /** @param {Place} place @param {object} value */
  #write(place, value) {
    this.#storage.setItem(ENTRY + place.id, JSON.stringify({ ...value, ...place }), { keepsOld: true });
  }

  /** @param {string} name */
  #acquire(name) {
    if (!this.#held.has(name)) {
      const lock = this.#locks.acquire(name);
      this.#held.set(name, lock);
      lock.then((granted) => this.#granted.set(name, granted));
    }
    return this.#held.get(name);
  }

  /** @param {string} name */
  async #unlock(name) {
    const lock = this.#held.get(name);
    this.#held.delete(name);
    this.#granted.delete(name);
    for (const [lane, used] of this.#lanes) if (used === name) this.#lanes.delete(lane);
    (await lock)?.();
  }

  /**
   * The result is undefined if IndexedDB is blocked or full.
   * @type {import('../../sdk/js/host/storage.js').Table['transact']}
   */
  #transact(mode, operation) {
    return this.#files.transact(mode, operation).catch(() => undefined);
  }
}
