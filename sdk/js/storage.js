/**
 * Stores the SDK's data in the browser: device names, cursors, ids of received messages, unsent messages
 * and the list of nodes.
 *
 * All keys begin with `hongyan:`. Cursor, ids and unsent messages belong to a host, user and device. A
 * device is one tab (device.js), so two pages never write the same key. The list of nodes belongs to the
 * configured address, and the tabs share it.
 */

import { SLOTS, hash53 } from './received-ids.js';
import { identityOf } from './token.js';

export { browserStorage, memoryStorage } from './storage/browser-storage.js';

/** @typedef {{getItem(key: string): string | null, setItem(key: string, value: string): void, removeItem(key: string): void}} StorageLike */

/** @typedef {{key: string, frame?: any, head?: any}} UnsentRecord a `send` frame, or its `head`: the frame without its content (unsent.js) */

/** Maximum number of device names that are stored. The name of a further tab is stored only if it has unsent messages. */
const MAX_DEVICES = 16;

/** Maximum number of user and device pairs whose received message ids are stored, at most 50 kB each. */
const MAX_RECEIVED_IDS = 16;

export class Store {
  #storage;
  #url;
  #host;
  #receivedIdsOwner = ''; // user and device of the last call of `setReceivedIds`

  /**
   * @param {StorageLike} storage
   * @param {string} url the configured address. Its host is part of the keys
   */
  constructor(storage, url) {
    this.#storage = storage;
    this.#url = url;
    this.#host = new URL(url).host;
  }

  get storage() {
    return this.#storage;
  }

  /**
   * Selects the state of an app, because apps can have users with the same id. The first app of a host has the keys without an app.
   *
   * @param {string} app '': not known
   */
  useApp(app) {
    const { host } = new URL(this.#url);
    const key = keyOf('app', [host]);
    if (app && this.#read(key) === null) this.#write(key, app);
    this.#host = !app || (this.#read(key) ?? app) === app ? host : `${host} ${app}`;
  }

  /** The user, if the device last connected with this token or another one of that user. @param {string} token @param {string} device @returns {string | null} */
  userOf(token, device) {
    const value = this.#read(keyOf('user', [this.#host, device]));
    const isSame = value?.token === hash53(token) || value?.identity === hash53(identityOf(token));
    return isSame && typeof value.user === 'string' ? value.user : null;
  }

  /** Stores hashes, not the token itself. Earlier releases know only the hash of the token. @param {string} token @param {string} device @param {string} user */
  setUser(token, device, user) {
    this.#write(keyOf('user', [this.#host, device]), { token: hash53(token), identity: hash53(identityOf(token)), user });
  }

  /** @param {string} user @param {string} device @returns {string | null} */
  cursor(user, device) {
    const value = this.#read(this.#key('cursor', user, device));
    return typeof value === 'string' ? value : null;
  }

  /** @param {string} user @param {string} device @param {string} cursor */
  setCursor(user, device, cursor) {
    this.#write(this.#key('cursor', user, device), cursor);
  }

  /** @param {string} user @param {string} device @returns {any[]} for `ReceivedIds.restore` */
  receivedIds(user, device) {
    return new Array(SLOTS).fill(0).map((_, slot) => this.#read(this.#key(`seen${slot}`, user, device)));
  }

  /** @param {string} user @param {string} device @param {[number, string][]} changes from `ReceivedIds.changes` */
  setReceivedIds(user, device, changes) {
    const owner = keyOf('', [this.#host, user, device]);
    if (this.#receivedIdsOwner !== owner && changes.length > 0) {
      this.#receivedIdsOwner = owner;
      const kept = this.#read('hongyan:seen');
      const owners = [owner, ...(Array.isArray(kept) ? kept.filter((one) => one !== owner) : [])];
      this.#write('hongyan:seen', owners.slice(0, MAX_RECEIVED_IDS));
      for (const old of owners.slice(MAX_RECEIVED_IDS)) {
        for (let slot = 0; slot < SLOTS; slot += 1) this.#remove(String(old).replace(/^hongyan:/, `hongyan:seen${slot}`));
      }
    }
    for (const [slot, text] of changes) this.#write(this.#key(`seen${slot}`, user, device), text);
  }

  /** @returns {any} not validated: see `parseStoredNodes` in nodes.js */
  nodes() {
    return this.#read(`hongyan:nodes:${encodeURIComponent(this.#url)}`);
  }

  /** @param {any} record null: remove */
  setNodes(record) {
    const key = `hongyan:nodes:${encodeURIComponent(this.#url)}`;
    if (record) this.#write(key, record);
    else this.#remove(key);
  }

  /**
   * @param {string} user
   * @param {string} device
   * @returns {{key: string, frame: any}[]} the sends of `Outbox.unsent` that were stored with their content
   */
  unsent(user, device) {
    return this.unsentRecords(user, device).flatMap(({ key, frame }) => (frame ? { key, frame } : []));
  }

  /** @param {string} user @param {string} device @returns {UnsentRecord[]} */
  unsentRecords(user, device) {
    const value = this.#read(this.#key('unsent', user, device));
    if (!Array.isArray(value)) return [];
    return value.filter((one) => typeof one?.key === 'string' && (one.frame ?? one.head)?.t === 'send');
  }

  /** @param {string} user @param {string} device @param {UnsentRecord[]} records @returns {boolean} false: the storage is full */
  setUnsent(user, device, records) {
    const key = this.#key('unsent', user, device);
    if (records.length > 0) return this.#write(key, records);
    this.#remove(key);
    return true;
  }

  /** Device names that this browser has used. @returns {string[]} */
  devices() {
    const value = this.#read('hongyan:devices');
    return Array.isArray(value) ? value.filter((name) => typeof name === 'string') : [];
  }

  /** @param {string} name @param {boolean} [always] also beyond `MAX_DEVICES` */
  addDevice(name, always = false) {
    const names = this.devices();
    if (!names.includes(name) && (always || names.length < MAX_DEVICES)) this.#write('hongyan:devices', [...names, name]);
  }

  /** @param {string} kind @param {string} user @param {string} device */
  #key(kind, user, device) {
    return keyOf(kind, [this.#host, user, device]);
  }

  /** @param {string} key */
  #read(key) {
    try {
      return JSON.parse(this.#storage.getItem(key) ?? 'null');
    } catch {
      return null; // not JSON, or not readable
    }
  }

  /** @param {string} key @param {any} value @returns {boolean} whether it was written */
  #write(key, value) {
    try {
      this.#storage.setItem(key, JSON.stringify(value));
      return true;
    } catch {
      return false; // full or blocked: this page continues to work, but later pages do not have the value
    }
  }

  /** @param {string} key */
  #remove(key) {
    try {
      this.#storage.removeItem(key);
    } catch {
      // Blocked: see `#write`.
    }
  }
}

/** @param {string} kind @param {string[]} owner */
function keyOf(kind, owner) {
  return `hongyan:${kind}:${owner.map(encodeURIComponent).join(':')}`;
}
