/**
 * Selects the device name of this page.
 *
 * A device has one session in the service: a second session with the same name ends the first. Each tab
 * is therefore a separate device. Its name comes from
 *
 * 1. `sessionStorage`: a reloaded tab remains the same device and continues from its cursor;
 * 2. the names in `localStorage`: a new tab takes the name of a closed one, with its unsent messages;
 * 3. otherwise, a random generator. The new name is added to `localStorage`.
 *
 * Browsers copy `sessionStorage` into duplicated tabs. A page therefore uses a name only while it holds
 * the lock of this name (locks.js).
 */

import { Locks, heldUntil, randomName } from './storage/locks.js';

export { randomName };

const SESSION_KEY = 'hongyan:device';

/**
 * @typedef {import('./storage.js').StorageLike} StorageLike
 * @typedef {import('./storage.js').Store} Store
 * @typedef {import('./storage/locks.js').Release} Release
 * @typedef {{name: string, release: Release, inherited: boolean}} Claim `inherited`: another tab has used the name
 */

export class DeviceNames {
  #store;
  #session;
  #locks;

  /**
   * @param {Store} store
   * @param {StorageLike | null} session `sessionStorage`
   * @param {any} locks `navigator.locks`, or null
   */
  constructor(store, session, locks) {
    this.#store = store;
    this.#session = session;
    this.#locks = new Locks(store.storage, locks);
  }

  /** Selects a name and locks it. @returns {Promise<Claim>} */
  async claim() {
    const remembered = this.#session?.getItem(SESSION_KEY);
    const names = new Set([...(remembered ? [remembered] : []), ...this.#store.devices()]);
    for (const name of names) {
      const release = await this.lock(name);
      if (release) return this.#keep({ name, release, inherited: name !== remembered });
    }
    const name = randomName('web-');
    return this.#keep({ name, release: (await this.lock(name)) ?? heldUntil(), inherited: false });
  }

  /**
   * @param {string} name
   * @returns {Promise<Release | null>} null: another page holds it
   */
  lock(name) {
    return this.#locks.acquire(name);
  }

  /** @param {Claim} claim */
  #keep(claim) {
    this.#store.addDevice(claim.name);
    try {
      this.#session?.setItem(SESSION_KEY, claim.name);
    } catch {
      // Full: after a reload, the page takes one of the names in `localStorage`.
    }
    return claim;
  }
}
