/**
 * The storage of the browser. If it is blocked or full, values last until the page is closed.
 */

export class SafeStorage {
  /** Values that the browser has not taken. @type {Map<string, string>} */
  #memory = new Map();
  #open;

  /** @param {() => Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>} open throws if the storage is blocked */
  constructor(open) {
    this.#open = open;
  }

  /** @param {string} key */
  getItem(key) {
    try {
      return this.#memory.get(key) ?? this.#open().getItem(key);
    } catch {
      return null;
    }
  }

  /**
   * @param {string} key
   * @param {string} value
   * @param {{keepsOld?: boolean}} [options] `keepsOld`: for the next page, an outdated value is better than none
   */
  setItem(key, value, { keepsOld = false } = {}) {
    try {
      this.#open().setItem(key, value);
      this.#memory.delete(key);
    } catch {
      if (!keepsOld) this.removeItem(key);
      this.#memory.set(key, value);
    }
  }

  /** Whether a value ends with this page. @param {string} key */
  isInMemory(key) {
    return this.#memory.has(key);
  }

  /** @param {string} key */
  removeItem(key) {
    this.#memory.delete(key);
    try {
      this.#open().removeItem(key);
    } catch {
      // Blocked, so there is nothing to remove.
    }
  }

  /** Not available in a `part`. */
  keys() {
    try {
      return [...new Set([...Object.keys(this.#open()), ...this.#memory.keys()])];
    } catch {
      return [...this.#memory.keys()];
    }
  }

  /** A part of this storage, whose keys end with a suffix. @param {string} suffix */
  part(suffix) {
    return new SafeStorage(() => ({
      getItem: (key) => this.getItem(key + suffix),
      setItem: (key, value) => this.setItem(key + suffix, value),
      removeItem: (key) => this.removeItem(key + suffix),
    }));
  }

  /** @param {string} key @returns {any} null: missing or invalid */
  getJson(key) {
    try {
      return JSON.parse(this.getItem(key) ?? 'null');
    } catch {
      return null;
    }
  }
}

/** For all tabs, and beyond a restart. */
export const local = new SafeStorage(() => localStorage);
/** For this tab. */
export const session = new SafeStorage(() => sessionStorage);
/**
 * IndexedDB. Reading `indexedDB` throws if the storage is blocked, so only a transaction does that.
 * @type {Pick<IDBFactory, 'open'>}
 */
export const DATABASES = { open: (name, version) => indexedDB.open(name, version) };
