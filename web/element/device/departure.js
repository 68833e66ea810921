/**
 * Decides what a logout or a change of user removes and ends. Pure: device-user.js applies the result.
 *
 * The rules:
 * A. An element acts only when the page tells it something (a new value, `logout()`) or a token arrives, never at a
 *    later update.
 * B. A logout concerns the whole browser, as that of a site does. It ends the notifications, and removes the users whom
 *    the browser remembers, and the element's *own user*: the last one that a node or a token has named to it.
 * C. Only an element with `push` or `offlineUser` takes another user for a *change of user*, which removes all earlier
 *    ones. Setting `push` after the token counts, too.
 * D. A logout logs out all other elements. A change of user does to those of the earlier user what `token = null` does.
 *    If the `getToken` that follows returns the user who has left, the element is logged out: otherwise two tabs could
 *    replace each other's user forever.
 */

import { ownerOf } from '../../../sdk/js/host/values.js';
import { accountOf } from '../account.js';

/**
 * @typedef {import('../account.js').Account} Account
 * @typedef {Account | {user: string, identity?: undefined}} Known a user. `offlineUser` gives only the id
 *
 * @typedef {object} Facts
 * @property {Known | null} own the element's own user until now
 * @property {(Account | null)[]} others the users that the browser remembers, the last one first
 * @property {string | null} registered the id of the user who gets this device's notifications
 *
 * @typedef {{removed: Account[], endsPush: boolean, own: Known | null}} Outcome `removed`: whose data has to go
 */

/**
 * The user that a token names before a node has accepted it. null: none, as with the error text of a back end.
 * @param {string} url of the node
 * @param {string} token
 */
export function namedBy(url, token) {
  const owner = Uint8Array.from(ownerOf(token), (byte) => byte.charCodeAt(0));
  if (owner.length === 0) return null;
  return accountOf(url, token, new TextDecoder().decode(owner.slice(1 + owner[0])));
}

/** @param {Known} one @param {Known} other */
function isSame(one, other) {
  return one.identity && other.identity ? one.identity === other.identity : one.user === other.user;
}

/** The accounts among the facts, each once. @param {Facts} facts */
function accountsIn({ own, others }) {
  const accounts = /** @type {Account[]} */ ([own, ...others].filter((known) => known?.identity));
  return [...new Map(accounts.map((account) => [account.identity, account])).values()];
}

/** @param {Facts} facts @returns {Outcome} */
export function afterLogout(facts) {
  return { removed: accountsIn(facts), endsPush: true, own: null };
}

/**
 * @param {Known} next the user who has been named to the element
 * @param {Facts} facts
 * @param {boolean} hasOneUser whether the element has `push` or `offlineUser`. Without them, users can take turns, and
 *   each finds their unsent messages again
 * @returns {Outcome}
 */
export function afterNaming(next, facts, hasOneUser) {
  const own = facts.own && isSame(facts.own, next) ? { ...facts.own, ...next } : next;
  if (!hasOneUser) return { removed: [], endsPush: false, own };

  const { registered } = facts;
  const removed = accountsIn(facts).filter((account) => !isSame(account, next));
  // A registration that is under way is not remembered yet.
  const mayBeOfRemoved = removed.some(({ user }) => registered === null || registered === user);
  return { removed, endsPush: mayBeOfRemoved || (registered !== null && registered !== next.user), own };
}
