/**
 * The keys under which a chat keeps its state in the browser, and the removal of that state.
 */

import { Overflow } from '../../sdk/js/storage/overflow.js';
import { Store } from '../../sdk/js/storage.js';
import { DATABASES, local } from '../base/storage.js';
import { MARKER, openFiles } from './upload-files.js';
import { entriesIn, LIST } from './upload-list.js';

/** The open conversation, and the joined chatrooms. They belong to the tab. */
export const OPEN = 'hongyan.open';
export const ROOMS = 'hongyan.rooms';
/** The recalls that the node has not confirmed. They belong to the tab, too. */
export const RECALLS = 'hongyan.recalls';
/** By conversation: the draft, the message to which it replies, and whom it mentions. */
export const DRAFTS = 'hongyan.drafts';
export const REPLIES = 'hongyan.replies';
export const MENTIONS = 'hongyan.mentions';
export const SNAPSHOT = 'hongyan.snapshot';
/** By group: the announcement that the user has seen. */
export const ANNOUNCEMENTS = 'hongyan.announcements';

/**
 * Where a chat stores its state.
 *
 * @typedef {object} Keeping
 * @property {import('../base/storage.js').SafeStorage} login for what lasts until the logout, such as drafts
 * @property {boolean} [isShared] `login` is in `localStorage`, so all tabs see the same values
 * @property {import('../base/storage.js').SafeStorage} tab for what belongs to this tab
 * @property {string} [owner] marks the user's files in IndexedDB, so that a logout finds those of all tabs
 * @property {() => boolean} isValid false after a logout, also in another tab
 * @property {boolean} snapshot whether to store messages for a start without a network
 * @property {() => boolean} [isRefused] whether the node refuses the user for now. No snapshot is saved meanwhile
 */

/** Removes the values of all keys above. @param {Pick<Keeping, 'login' | 'tab'>} keeping */
export function forgetStored({ login, tab }) {
  for (const key of [OPEN, ROOMS, RECALLS]) tab.removeItem(key);
  for (const key of [DRAFTS, REPLIES, MENTIONS, SNAPSHOT, ANNOUNCEMENTS]) login.removeItem(key);
}

/**
 * Removes a user's unsent messages and waiting files.
 * @param {string} url of the node
 * @param {{user: string, app: string, scope: string}} account `scope`: the `owner` of the user's files
 * @param {Keeping['tab']} tab
 * @returns {Promise<unknown>} resolves when IndexedDB is done. All else is removed at once
 */
export function forgetUnsent(url, account, tab) {
  const uploads = entriesIn(tab).map(({ id }) => id);
  tab.removeItem(LIST);
  // A database that is blocked has nothing to remove.
  return Promise.allSettled([removeUnsent(url, account), removeFiles(account.scope, uploads)]);
}

/**
 * Removes the unsent messages of all tabs.
 * @param {string} url of the node
 * @param {{user: string, app: string}} account
 */
function removeUnsent(url, { user, app }) {
  const store = new Store(local, url);
  store.useApp(app);
  const records = store.devices().flatMap((device) => store.unsentRecords(user, device));
  for (const device of store.devices()) store.setUnsent(user, device, []);

  const overflow = new Overflow(DATABASES, local);
  return Promise.all(records.filter(({ head }) => head).map(({ key }) => overflow.delete(key)));
}

/**
 * Removes the files of all tabs that wait for their upload.
 * @param {string} scope of the user
 * @param {string[]} uploads the ids of this tab's uploads. The files of earlier releases have no `owner`
 */
async function removeFiles(scope, uploads) {
  if (!local.getItem(MARKER)) return;
  const files = openFiles();
  /** @type {import('./upload-files.js').FileRow[]} */
  const rows = await files.transact('readonly', (table) => table.getAll());
  const own = rows.filter(({ key, owner }) => owner === scope || uploads.includes(key));
  await Promise.all(own.map(({ key }) => files.transact('readwrite', (table) => table.delete(key))));
}
