/**
 * Locks that the tabs of a browser share.
 *
 * A lock is a Web Lock, which the browser releases when the page ends, even after a crash. Web Locks exist only in
 * secure contexts. Elsewhere, a lock is a lease in `localStorage`, which the page renews. A page can lose a lease:
 * while it is in the back/forward cache or frozen, when the clock is set forward, or if two tabs take it at the same
 * time.
 */

/** Duration of a lease, ms. Browsers can delay the timers of hidden tabs by a minute, so it is longer than that. */
const LEASE_DURATION = 150_000;
const RENEW_INTERVAL = 20_000;

/**
 * @typedef {(() => void) & {isHeld: () => boolean}} Release releases the lock. `isHeld` returns false if another page
 *   has taken it
 */

export class Locks {
  #storage;
  #webLocks;
  #pageId = randomName('page-');

  /**
   * @param {import('../storage.js').StorageLike} storage
   * @param {any} webLocks `navigator.locks`, or null
   */
  constructor(storage, webLocks) {
    this.#storage = storage;
    this.#webLocks = webLocks;
  }

  /**
   * @param {string} name
   * @returns {Promise<Release | null>} null: another page holds it
   */
  acquire(name) {
    if (!this.#webLocks) return Promise.resolve(this.#lease(name));
    return new Promise((resolve) => {
      this.#webLocks
        .request(`hongyan:device:${name}`, { ifAvailable: true }, (/** @type {any} */ lock) => {
          if (!lock) return resolve(null);
          // The browser holds the lock until this promise resolves.
          return new Promise((release) => resolve(heldUntil(() => release(undefined))));
        })
        .catch(() => resolve(this.#lease(name))); // this document cannot use Web Locks
    });
  }

  /** Takes a lease, and renews it until it is released. @param {string} name @returns {Release | null} */
  #lease(name) {
    const key = `hongyan:lease:${name}`;
    const read = () => {
      try {
        return JSON.parse(this.#storage.getItem(key) ?? 'null');
      } catch {
        return null;
      }
    };
    // Tabs share no monotonic clock, so leases use the system's.
    const isTaken = (lease = read()) => Boolean(lease) && lease.by !== this.#pageId && lease.until > Date.now();
    if (isTaken()) return null;

    // Between `pagehide` and `pageshow`, the page gives up its lease, because it may never return.
    let hidden = false;
    const renew = () => {
      if (hidden || isTaken()) return;
      try {
        this.#storage.setItem(key, JSON.stringify({ by: this.#pageId, until: Date.now() + LEASE_DURATION }));
      } catch {
        // The storage is full, so another tab can take the same lock.
      }
    };
    const hide = () => {
      hidden = true;
      if (read()?.by === this.#pageId) this.#storage.removeItem(key);
    };
    const show = () => {
      hidden = false;
      renew();
    };

    renew();
    const timer = setInterval(renew, RENEW_INTERVAL);
    /** @type {any} */ (timer).unref?.(); // does not keep a Node.js process running
    globalThis.addEventListener?.('pagehide', hide);
    globalThis.addEventListener?.('pageshow', show);

    const release = () => {
      clearInterval(timer);
      globalThis.removeEventListener?.('pagehide', hide);
      globalThis.removeEventListener?.('pageshow', show);
      hide();
    };
    return Object.assign(release, { isHeld: () => !isTaken() });
  }
}

/** A lock that cannot be lost. @param {() => void} [release] @returns {Release} */
export function heldUntil(release = () => {}) {
  return Object.assign(release, { isHeld: () => true });
}

/** @returns {any} `navigator.locks`, or null */
export function webLocks() {
  return typeof navigator === 'undefined' ? null : (navigator.locks ?? null);
}

/** @param {string} prefix */
export function randomName(prefix) {
  const bytes = crypto.getRandomValues(new Uint8Array(8));
  return prefix + bytes.reduce((hex, byte) => hex + byte.toString(16).padStart(2, '0'), '');
}
