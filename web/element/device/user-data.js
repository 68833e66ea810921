/**
 * Finds and removes what the elements have stored for a user. It needs no token, no network and no chat.
 *
 * The *last user* is the one who has last connected to a node in an element of this browser.
 */

import { forgetStored, forgetUnsent } from '../../service/stored.js';
import { local, session } from '../../base/storage.js';
import { readAccount } from '../account.js';
import { Offline } from './offline.js';

/** @typedef {import('../account.js').Account} Account */

const keyOf = (/** @type {string} */ url) => `hongyan.element-user ${url}`;

/** @param {string} url of the node */
export const lastUser = (url) => readAccount(keyOf(url));

/** @param {string} url of the node @param {Account} account */
export function rememberUser(url, account) {
  local.setItem(keyOf(url), JSON.stringify(account));
}

/**
 * Removes what a user has written and received, and the records that name that user.
 * @param {string} url of the node
 * @param {Account} account
 * @returns {Promise<unknown>} resolves when IndexedDB is done. All else is removed at once
 */
export function removeUser(url, account) {
  const offline = new Offline(url);
  if (offline.record?.identity === account.identity) offline.remove();
  if (lastUser(url)?.identity === account.identity) local.removeItem(keyOf(url));

  const tab = session.part(account.scope);
  forgetStored({ login: tab, tab });
  return forgetUnsent(url, account, tab);
}
