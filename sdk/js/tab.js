/**
 * The device name of this tab, and the state that is stored for it: cursor, received ids and unsent messages.
 *
 * Each tab is a device of its own. A new tab can *inherit* the name of a closed one, and with it that state.
 *
 * Invariant: a tab writes the state of a device only while it holds the lock of its name.
 */

import { mergeCursors } from './cursor.js';
import { DeviceNames } from './device.js';
import { heldUntil, randomName, webLocks } from './storage/locks.js';
import { Overflow } from './storage/overflow.js';
import { Store, browserStorage, memoryStorage } from './storage.js';
import { UnsentStore } from './storage/unsent.js';

/** @typedef {{sends: import('./storage/unsent.js').Send[], lost: any[]}} Unsent see `UnsentStore.load` */

export class Tab {
  /** The device name; empty before the first `claim`. */
  device = '';
  store;
  unsent;

  #fixedName;
  #names;
  #overflow;
  /** Releases the lock of the name, and tells whether this tab still holds it. */
  #release = heldUntil();
  /** @type {Set<string> | null} users whose cursor `cursor` has merged; null: the name is not inherited */
  #updated = null;

  /**
   * @param {{url: string, device?: string, storage?: import('./storage.js').StorageLike}} options
   * @param {() => void} saveAgain is called if the unsent messages have to be saved again
   */
  constructor({ url, device, storage }, saveAgain) {
    const local = storage ? null : browserStorage('localStorage');
    this.store = new Store(storage ?? local ?? memoryStorage(), url);
    this.#fixedName = device;
    this.#names = new DeviceNames(
      this.store,
      storage ? null : browserStorage('sessionStorage'),
      storage ? null : webLocks(),
    );
    this.#overflow = local && typeof indexedDB !== 'undefined' ? new Overflow(indexedDB, local) : null;
    this.unsent = new UnsentStore(this.store, this.#overflow, saveAgain);
  }

  /**
   * Selects the device name, and prepares its stored state.
   * @returns {Promise<void> | null} null: there is nothing to wait for
   */
  claim() {
    if (!this.#fixedName) return this.#claimName().then(() => this.#loadOverflow() ?? undefined);
    this.device = this.#fixedName;
    return this.#loadOverflow();
  }

  async #claimName() {
    const { name, release, inherited } = await this.#names
      .claim()
      .catch(() => ({ name: randomName('web-'), release: heldUntil(), inherited: false }));
    // If another tab has taken the previous name, stop renewing its lock.
    if (!this.hasName) this.#release();
    this.#updated = inherited && name !== this.device ? new Set() : null;
    this.device = name;
    this.#release = release;
  }

  #loadOverflow() {
    return this.#overflow?.used ? this.#overflow.load() : null;
  }

  /** Other tabs can take the name from now on. */
  release() {
    this.#release();
    this.#release = heldUntil();
  }

  /** False if another tab has taken the name. */
  get hasName() {
    return this.#release.isHeld();
  }

  /**
   * The stored cursor. A tab that has inherited its name skips what the other tabs of this browser have received: the
   * first call for a user merges their cursors into its own.
   *
   * @param {string} user
   * @returns {string | null}
   */
  cursor(user) {
    const own = this.store.cursor(user, this.device);
    if (own === null || !this.#updated || this.#updated.has(user)) return own;
    this.#updated.add(user);

    let merged = own;
    for (const name of this.store.devices()) {
      const theirs = this.store.cursor(user, name) ?? merged;
      merged = mergeCursors(merged, theirs) ?? merged;
    }
    if (merged !== own) this.store.setCursor(user, this.device, merged);
    return merged;
  }

  /** @param {string} user @param {import('./storage/unsent.js').Send[]} sends @returns {string[]} see `UnsentStore.save` */
  saveUnsent(user, sends) {
    // Other tabs find the messages of a closed one by its name.
    if (sends.length > 0 && !this.#fixedName) this.store.addDevice(this.device, /** always */ true);
    return this.unsent.save(user, this.device, sends);
  }

  /**
   * Takes over the unsent messages of closed tabs.
   *
   * @param {string} user
   * @param {() => boolean} wanted returns whether this user is still connected
   * @param {(unsent: Unsent) => void} take has to save them for this device
   */
  async adopt(user, wanted, take) {
    const names = this.#fixedName ? [] : this.store.devices();
    for (const name of names) {
      if (name === this.device || this.store.unsentRecords(user, name).length === 0) continue;
      const release = await this.#names.lock(name);
      if (!release) continue; // its tab is still open

      await this.#loadOverflow();
      if (wanted()) {
        const unsent = this.unsent.adopt(this.store.unsentRecords(user, name));
        this.store.setUnsent(user, name, []); // first, because there may be no room for both lists
        take(unsent);
      }
      release();
    }
    this.#overflow?.loaded.clear();
  }
}
