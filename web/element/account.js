/**
 * An *account* is one user of one app. It finds that user's data in the browser's storage without a token.
 */

import { appOf, identityOf, ownerOf } from '../../sdk/js/host/values.js';
import { local } from '../base/storage.js';
import { scopeOf } from './scope.js';

/**
 * @typedef {object} Account
 * @property {string} user
 * @property {string} app its key; '': the token does not name it
 * @property {string} identity see `identityOf`
 * @property {string} scope the user's part of the browser's storage
 */

/** @param {string} url of the node @param {string} token @param {string} user @returns {Account} */
export function accountOf(url, token, user) {
  return { user, app: appOf(token), identity: identityOf(token), scope: scopeOf(url, ownerOf(token), user) };
}

/** @param {string} key in `localStorage` @returns {Account | null} */
export function readAccount(key) {
  const account = local.getJson(key);
  const isValid = ['user', 'app', 'identity', 'scope'].every((name) => typeof account?.[name] === 'string');
  return isValid ? account : null;
}
