/**
 * The browser's storage, and a substitute for it. They are separate from storage.js, so that the parts of the chat that
 * are loaded later need not include that whole module.
 */

/** @typedef {import('../storage.js').StorageLike} StorageLike */

/** @returns {StorageLike} in memory. Its content is lost when the page is closed */
export function memoryStorage() {
  /** @type {Map<string, string>} */
  const map = new Map();
  return {
    getItem: (key) => map.get(key) ?? null,
    setItem: (key, value) => void map.set(key, value),
    removeItem: (key) => void map.delete(key),
  };
}

/**
 * The browser's storage, or null if it is not available.
 *
 * @param {'localStorage' | 'sessionStorage'} name
 * @returns {StorageLike | null}
 */
export function browserStorage(name) {
  try {
    if (typeof document === 'undefined') return null; // Node.js warns when `localStorage` is read
    const storage = /** @type {any} */ (globalThis)[name];
    if (!storage) return null;
    if (storage.length > 0) return storage; // it can be full, and still has to be read
    storage.setItem('hongyan:probe', '1');
    storage.removeItem('hongyan:probe');
    return storage;
  } catch {
    return null; // blocked by the browser's settings
  }
}
