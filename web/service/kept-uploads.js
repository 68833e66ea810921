/**
 * Keeps the uploads that have not ended for the next chat in this tab. A *chat* is one instance of the user interface:
 * a reload or another `<hongyan-chat>` element makes a new one.
 *
 * The list is in the storage of the tab, and the files are in IndexedDB. A chat holds a lock for each of its uploads,
 * so that a second element or a duplicated tab does not send them, too. If a file cannot be kept, its entry remains,
 * and the next chat shows it as not sent. A duplicated tab has its own copy of the list, which still has an upload
 * after the original tab has ended it. So that upload leaves a mark (`hasEnded`) in the place of its file, and is not
 * sent twice.
 */

import { Locks, randomName, webLocks } from '../../sdk/js/storage/locks.js';
import { local } from '../base/storage.js';
import { MARKER, openFiles } from './upload-files.js';
import { entriesIn, LIST } from './upload-list.js';

/** @typedef {import('./upload-list.js').Entry} Entry */

/** Larger files are not copied, bytes. */
const MAX_SIZE = 20_000_000;
/** The files of a closed tab are deleted after this time, ms. */
const MAX_AGE = 24 * 3_600_000;

/** The id begins with the time, so the ids tell which files are old. */
export const newUploadId = () => randomName(`${Date.now()}-`);

export class KeptUploads {
  #keeping;
  #locks = new Locks(local, webLocks());
  #files = openFiles();
  /** The locks of this chat's uploads, by id. @type {Map<string, Promise<(() => void) | null>>} */
  #held = new Map();

  /** @param {import('./stored.js').Keeping} keeping */
  constructor(keeping) {
    this.#keeping = keeping;
  }

  /** @param {Entry} entry of a new upload @param {Blob} [blob] */
  add(entry, blob) {
    this.#held.set(entry.id, this.#locks.acquire(`upload ${entry.id}`));
    this.#write([...this.#entries(), entry]);
    if (blob && blob.size <= MAX_SIZE) this.#put({ key: entry.id, blob, owner: this.#keeping.owner });
  }

  /** @param {Entry[]} changed */
  update(changed) {
    this.#write(this.#entries().map((entry) => changed.find(({ id }) => id === entry.id) ?? entry));
  }

  /** @param {string} id */
  async remove(id) {
    this.#write(this.#entries().filter((entry) => entry.id !== id));
    await this.#put({ key: id, hasEnded: true });
    await this.release(id);
  }

  /** The uploads of a user that do not belong to this chat, oldest first. @param {string} user */
  foreign(user) {
    return this.#entries().filter((entry) => entry.user === user && !this.#held.has(entry.id));
  }

  /**
   * Takes over an upload.
   *
   * @param {string} id
   * @returns {Promise<{blob?: Blob} | null>} null: another chat has it, or has ended it
   */
  async claim(id) {
    const lock = this.#locks.acquire(`upload ${id}`);
    this.#held.set(id, lock);
    const isFree = (await lock) && this.#entries().some((entry) => entry.id === id);
    if (!isFree) {
      await this.release(id);
      return null;
    }

    const record = (await this.#transact('readonly', (table) => table.get(id))) ?? {};
    if (!record.hasEnded) return record;
    await this.remove(id);
    return null;
  }

  /** Leaves all uploads to the next chat. */
  releaseAll() {
    for (const id of this.#held.keys()) this.release(id);
  }

  /** Deletes the files that closed tabs have left, and old marks. */
  async deleteOld() {
    if (!local.getItem(MARKER)) return;
    await this.#transact('readwrite', (table) => table.delete(IDBKeyRange.upperBound(`${Date.now() - MAX_AGE}`)));
    const left = await this.#transact('readonly', (table) => table.count());
    if (left === 0 && this.#held.size === 0) local.removeItem(MARKER);
  }

  /** Leaves an upload to the next chat that claims it. @param {string} id */
  async release(id) {
    const lock = this.#held.get(id);
    this.#held.delete(id);
    (await lock)?.();
  }

  /** @param {import('./upload-files.js').FileRow} record */
  #put(record) {
    local.setItem(MARKER, '1');
    return this.#transact('readwrite', (table) => table.put(record));
  }

  #entries() {
    return entriesIn(this.#keeping.tab);
  }

  /** @param {Entry[]} entries */
  #write(entries) {
    const { tab, isValid } = this.#keeping;
    if (entries.length > 0 && isValid()) tab.setItem(LIST, JSON.stringify(entries));
    else tab.removeItem(LIST);
  }

  /** The result is undefined if IndexedDB is blocked or full. @type {import('../../sdk/js/storage/table.js').Table['transact']} */
  #transact(mode, operation) {
    return this.#files.transact(mode, operation).catch(() => undefined);
  }
}
