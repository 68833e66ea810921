/**
 * The property `offlineUser`: says whose chat this device keeps for a start without a token or a network.
 *
 * The chat stores its snapshot and drafts itself (service/memory.js), and the SDK the unsent messages. This file keeps
 * the *record* that finds them without a token. There is one record per node.
 */

import { forgetStored, SNAPSHOT } from '../../service/stored.js';
import { local, session } from '../../base/storage.js';
import { readAccount } from '../account.js';

/**
 * @typedef {import('../account.js').Account} Account
 * @typedef {Account & {isRefused?: boolean}} OfflineRecord `isRefused`: the node has refused the user since the last
 *   session, so no messages are kept
 */

export class Offline {
  #key;

  /** @param {string} url of the node */
  constructor(url) {
    this.#key = `hongyan.offline ${url}`;
  }

  /** It is read each time, because another tab can end it. @returns {OfflineRecord | null} */
  get record() {
    return readAccount(this.#key);
  }

  /** The record, if its user's chat can be shown without a session. @param {string | null} user */
  usableBy(user) {
    const { record } = this;
    const isUsable = record?.user === user && !record.isRefused && local.part(record.scope).getItem(SNAPSHOT) !== null;
    return isUsable ? record : null;
  }

  /** The node has accepted a token of the user whose chat is to be kept. @param {Account} account */
  keep(account) {
    local.setItem(this.#key, JSON.stringify(account));
  }

  /**
   * The node has refused a token. Removes the received messages. What the user has written stays, because a ban can
   * end, and the application can have another token.
   * @param {string} identity of the token
   */
  refuse(identity) {
    const { record } = this;
    if (record?.identity !== identity) return;
    local.setItem(this.#key, JSON.stringify({ ...record, isRefused: true }));
    local.part(record.scope).removeItem(SNAPSHOT);
  }

  /** Removes the record, the snapshot and the drafts. Unsent messages stay, as they do without `offlineUser`. */
  remove() {
    const { record } = this;
    local.removeItem(this.#key);
    if (record) forgetStored({ login: local.part(record.scope), tab: session.part(record.scope) });
  }

  /**
   * Where the chat of an account stores its state.
   * @param {Account} account
   * @param {boolean} isKept whether `offlineUser` names this user
   * @returns {import('../../service/stored.js').Keeping}
   */
  storageFor({ scope, identity }, isKept) {
    const tab = session.part(scope);
    // The element may not learn of a logout, so the chat stores its drafts only in the tab, and no snapshot.
    if (!isKept) return { login: tab, tab, owner: scope, isValid: () => true, snapshot: false };

    const isValid = () => this.record?.identity === identity;
    const isRefused = () => this.record?.isRefused === true;
    return { login: local.part(scope), isShared: true, tab, owner: scope, isValid, snapshot: true, isRefused };
  }
}
