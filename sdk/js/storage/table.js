/**
 * A database in IndexedDB that has one table. Its rows are objects with a `key`.
 */

export class Table {
  #factory;
  #names;
  /** @type {Promise<IDBDatabase> | null} */
  #database = null;

  /** @param {Pick<IDBFactory, 'open'>} factory @param {{database: string, table: string}} names */
  constructor(factory, names) {
    this.#factory = factory;
    this.#names = names;
  }

  /**
   * Runs one request. The first call opens the database.
   *
   * @param {IDBTransactionMode} mode
   * @param {(table: IDBObjectStore) => IDBRequest} operation
   * @returns {Promise<any>} its result, once it is committed
   */
  async transact(mode, operation) {
    const { database, table } = this.#names;
    this.#database ??= new Promise((resolve, reject) => {
      const request = this.#factory.open(database, 1);
      request.onupgradeneeded = () => request.result.createObjectStore(table, { keyPath: 'key' });
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error);
    });

    const transaction = (await this.#database).transaction(table, mode);
    const request = operation(transaction.objectStore(table));
    transaction.commit?.(); // otherwise, it waits for this page, which may be about to end
    return new Promise((resolve, reject) => {
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = () => reject(transaction.error);
    });
  }
}
