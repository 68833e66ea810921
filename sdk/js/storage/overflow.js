/**
 * The contents of unsent messages that do not fit into `localStorage`, in IndexedDB.
 *
 * Reading is asynchronous, so `load` copies all contents into memory before a session needs them.
 */

import { Table } from './table.js';

/** This key is in `localStorage` once a page has written to the database. Without it, a page skips `load`. */
const MARKER = 'hongyan:overflow';

/** Time for `load`, ms. The requests of some browsers never end. */
const LOAD_TIMEOUT = 10_000;

export class Overflow {
  /** False after a write has failed. */
  works = true;

  /** @type {Map<string, any>} the result of `load`, by the key of the send */
  loaded = new Map();

  #table;
  #storage;

  /**
   * @param {Pick<IDBFactory, 'open'>} factory
   * @param {import('../storage.js').StorageLike} storage `localStorage`
   */
  constructor(factory, storage) {
    this.#table = new Table(factory, { database: 'hongyan', table: 'unsent' });
    this.#storage = storage;
  }

  /** Whether a page has written to the database. */
  get used() {
    return this.#storage.getItem(MARKER) !== null;
  }

  /** Fills `loaded`. Never rejects. */
  async load() {
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let timer;
    const late = new Promise((resolve) => (timer = setTimeout(resolve, LOAD_TIMEOUT, [])));
    const stored = this.#table.transact('readonly', (table) => table.getAll()).catch(() => []);
    /** @type {any} */
    const rows = await Promise.race([stored, late]);
    clearTimeout(timer);
    this.loaded = new Map(rows.map((/** @type {any} */ { key, content }) => [key, content]));
  }

  /** @param {string} key @param {any} content @returns {Promise<boolean>} whether it was written */
  async put(key, content) {
    try {
      this.#storage.setItem(MARKER, '1');
      await this.#table.transact('readwrite', (table) => table.put({ key, content }));
      return true;
    } catch {
      this.works = false;
      return false;
    }
  }

  /** @param {string} key */
  delete(key) {
    return this.#table.transact('readwrite', (table) => table.delete(key)).catch(() => {}); // a leftover only takes space
  }
}
