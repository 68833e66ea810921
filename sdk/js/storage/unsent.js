/**
 * Stores the unsent messages (*sends*) of this device for later pages, such as the one after a reload.
 *
 * The list is in `localStorage`, which holds only a few megabytes. Beyond a budget, the list has only the `head` of a
 * send, its frame without the content, and the content is in IndexedDB (overflow.js). A send whose content fits nowhere
 * is still in the list, so a later page can report it.
 *
 * Invariant: `save` removes only sends that this page has loaded or saved.
 */

/** Characters of content in `localStorage` if IndexedDB can take the rest. The page needs space there, too. */
const INLINE_BUDGET = 1_000_000;

/** After a write has failed, the next attempt has this share of the content. */
const SHRINK = 0.9;

/**
 * @typedef {{key: string, frame: any}} Send
 * @typedef {import('../storage.js').UnsentRecord} UnsentRecord
 */

export class UnsentStore {
  #store;
  #overflow;
  #failed;
  #user = '';
  #device = '';
  /** @type {UnsentRecord[]} the records of earlier pages, which `save` preserves until `load` takes them */
  #earlier = [];
  /** @type {Set<string>} keys of this page's sends in the list */
  #saved = new Set();
  /** @type {Set<string>} keys whose content is in IndexedDB */
  #moved = new Set();
  #fitted = 0; // characters of content in the last successful write

  /**
   * @param {import('../storage.js').Store} store
   * @param {import('./overflow.js').Overflow | null} overflow
   * @param {() => void} failed is called if `save` has to be repeated
   */
  constructor(store, overflow, failed) {
    this.#store = store;
    this.#overflow = overflow;
    this.#failed = failed;
  }

  /**
   * The sends of earlier pages. The caller passes them to `save` from now on.
   *
   * @param {string} user
   * @param {string} device
   * @returns {{sends: Send[], lost: any[]}} `lost`: frames whose content was not stored
   */
  load(user, device) {
    this.#select(user, device);
    this.#earlier = [];
    return this.adopt(this.#store.unsentRecords(user, device));
  }

  /**
   * Like `load`, for one send. The result is empty if it is loaded already.
   * @param {string} user
   * @param {string} device
   * @param {string} key
   */
  loadOne(user, device, key) {
    this.#select(user, device);
    const records = this.#earlier.filter((record) => record.key === key);
    this.#earlier = this.#earlier.filter((record) => record.key !== key);
    return this.adopt(records).sends;
  }

  /**
   * Turns stored records, also those of another device, into sends of this page.
   * @param {UnsentRecord[]} records
   * @returns {{sends: Send[], lost: any[]}}
   */
  adopt(records) {
    /** @type {Send[]} */
    const sends = [];
    const lost = [];
    for (const { key, frame, head } of records) {
      const content = this.#overflow?.loaded.get(key);
      if (frame) {
        sends.push({ key, frame });
      } else if (content !== undefined) {
        sends.push({ key, frame: { ...head, content } });
        this.#moved.add(key);
      } else if (!this.#saved.has(key)) {
        lost.push(head);
      }
    }
    for (const { key } of records) this.#saved.add(key);
    return { sends, lost };
  }

  /**
   * Writes the list, deletes the contents in IndexedDB whose sends are gone, and moves there what the list has no room
   * for.
   * @param {string} user
   * @param {string} device
   * @param {Send[]} sends all of this page, oldest first
   * @returns {string[]} keys of the sends that do not fit
   */
  save(user, device, sends) {
    this.#select(user, device);
    const keys = new Set(sends.map(({ key }) => key));
    const records = this.#writeList(sends);
    if (!records) {
      // The new sends do not fit. But if this page has nothing in the storage either, it counts as having no storage:
      // its messages wait in memory, and none is reported.
      return this.#saved.size > 0 ? [...keys].filter((key) => !this.#saved.has(key)) : [];
    }

    this.#saved = keys;
    for (const key of this.#moved) {
      if (keys.has(key)) continue;
      this.#moved.delete(key);
      this.#overflow?.delete(key);
    }

    const withoutContent = sends.filter(({ key }, i) => records[i].head && !this.#moved.has(key));
    if (!this.#overflow?.works) return withoutContent.map(({ key }) => key);
    for (const send of withoutContent) void this.#move(this.#overflow, send);
    return [];
  }

  /**
   * Writes the list, with less and less content until it fits.
   * @param {Send[]} sends
   * @returns {UnsentRecord[] | null} one for each send; null: the list does not even fit without content
   */
  #writeList(sends) {
    let budget = this.#overflow?.works ? INLINE_BUDGET : Infinity;
    for (;;) {
      const { records, size } = this.#records(sends, budget);
      if (this.#store.setUnsent(this.#user, this.#device, [...this.#earlier, ...records])) {
        this.#fitted = size;
        return records;
      }
      if (size === 0) return null;
      // Shrink the content, but try the size that has fitted last time before any smaller one.
      budget = Math.max(size * SHRINK, size > this.#fitted ? this.#fitted : 0);
    }
  }

  /**
   * Forgets the sends for which another tab has become responsible.
   *
   * @param {boolean} all true: the other tab still uses the device name, so it has all sends. false: it has
   *   only those that are gone from the stored list
   * @returns {string[]} their keys
   */
  takenOver(all) {
    const left = new Set(all ? [] : this.#store.unsentRecords(this.#user, this.#device).map(({ key }) => key));
    const taken = [...this.#saved].filter((key) => !left.has(key));
    for (const key of taken) {
      this.#saved.delete(key);
      this.#moved.delete(key);
    }
    return taken;
  }

  /**
   * Writes the content of a send to IndexedDB.
   * @param {import('./overflow.js').Overflow} overflow
   * @param {Send} send
   */
  async #move(overflow, { key, frame }) {
    this.#moved.add(key);
    if (await overflow.put(key, frame.content)) return;
    this.#moved.delete(key);
    this.#failed();
  }

  /**
   * Switches to the list of this user and device, unless that is the current one.
   * @param {string} user
   * @param {string} device
   */
  #select(user, device) {
    if (user === this.#user && device === this.#device) return;
    this.#user = user;
    this.#device = device;
    this.#earlier = this.#store.unsentRecords(user, device);
    this.#saved = new Set();
    this.#moved = new Set();
    this.#fitted = 0;
  }

  /**
   * One record for each send: the whole frame if its content fits into the rest of the budget, or else its head.
   * @param {Send[]} sends
   * @param {number} budget characters of content
   * @returns {{records: UnsentRecord[], size: number}} `size`: characters of content in them
   */
  #records(sends, budget) {
    let size = 0;
    const records = sends.map(({ key, frame }) => {
      const { content, ...head } = frame;
      if (this.#moved.has(key)) return { key, head };
      const length = JSON.stringify(content ?? null).length;
      if (size + length > budget) return { key, head };
      size += length;
      return { key, frame };
    });
    return { records, size };
  }
}
