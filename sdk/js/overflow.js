/**
 * The contents of unsent messages that do not fit into `localStorage`, in IndexedDB.
 *
 * Reading is asynchronous, so `load` copies all contents into memory before a session needs them.
 */

const DATABASE = 'hongyan';
const TABLE = 'unsent';

/** In `localStorage` if the database exists. Other pages do not wait for it. */
const MARKER = 'hongyan:overflow';

/** Time for `load`, ms. The requests of some browsers never end. */
const LOAD_TIMEOUT = 10_000;

export class Overflow {
  /** False after a write has failed. */
  works = true;

  /** @type {Map<string, any>} the result of `load`, by the key of the send */
  loaded = new Map();

  #factory;
  #storage;
  /** @type {Promise<IDBDatabase> | null} */
  #database = null;

  /**
   * @param {IDBFactory} factory
   * @param {import('./storage.js').StorageLike} storage `localStorage`
   */
  constructor(factory, storage) {
    this.#factory = factory;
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
    /** @type {any} */
    const rows = await Promise.race([this.#transact('readonly', (table) => table.getAll()).catch(() => []), late]);
    clearTimeout(timer);
    this.loaded = new Map(rows.map((/** @type {any} */ { key, content }) => [key, content]));
  }

  /** @param {string} key @param {any} content @returns {Promise<boolean>} whether it was written */
  async put(key, content) {
    try {
      this.#storage.setItem(MARKER, '1');
      await this.#transact('readwrite', (table) => table.put({ key, content }));
      return true;
    } catch {
      this.works = false;
      return false;
    }
  }

  /** @param {string} key */
  delete(key) {
    this.#transact('readwrite', (table) => table.delete(key)).catch(() => {}); // only takes space
  }

  /** @param {IDBTransactionMode} mode @param {(table: IDBObjectStore) => IDBRequest} operation @returns {Promise<any>} */
  async #transact(mode, operation) {
    this.#database ??= new Promise((resolve, reject) => {
      const request = this.#factory.open(DATABASE, 1);
      request.onupgradeneeded = () => request.result.createObjectStore(TABLE, { keyPath: 'key' });
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error);
    });
    const transaction = (await this.#database).transaction(TABLE, mode);
    const request = operation(transaction.objectStore(TABLE));
    transaction.commit?.(); // otherwise, it waits for this page, which may be about to end
    return new Promise((resolve, reject) => {
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = () => reject(transaction.error);
    });
  }
}
