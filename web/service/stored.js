/**
 * The keys under which a chat keeps its state in the browser, and the removal of that state.
 */

import { Overflow, Store, Table } from '../../sdk/js/host/storage.js';
import { DATABASES, local } from '../base/storage.js';

/** @typedef {import('../base/storage.js').SafeStorage} SafeStorage */

/** The open conversation, and the joined chatrooms. They belong to the tab. */
export const OPEN = 'hongyan.open';
export const ROOMS = 'hongyan.rooms';
/** The unsent files and the waiting recalls of a tab, as release 0.6 has stored them. */
export const UPLOADS = 'hongyan.uploads';
export const RECALLS = 'hongyan.recalls';
/** In `localStorage`, followed by an id: an entry of the queue (queue.js). */
export const ENTRY = 'hongyan.queue ';
/** In `localStorage` while IndexedDB may have files of the queue. Without it, nothing opens the database. */
export const HAS_FILES = 'hongyan.uploads.files';
/** By conversation: the draft, the message to which it replies, and whom it mentions. */
export const DRAFTS = 'hongyan.drafts';
export const REPLIES = 'hongyan.replies';
export const MENTIONS = 'hongyan.mentions';
/**
 * By message: an unfinished edit. By conversation: the id of the message whose edit is in the text field. With a suffix:
 * the draft in a panel of replies, or the link whose preview the user has removed.
 */
export const EDITS = 'hongyan.edits';
export const SNAPSHOT = 'hongyan.snapshot';
/** By group: the announcement that the user has seen. */
export const ANNOUNCEMENTS = 'hongyan.announcements';

/**
 * Where a chat stores its state.
 *
 * @typedef {object} Keeping
 * @property {SafeStorage} login for what lasts until the logout, such as drafts
 * @property {boolean} [isShared] `login` is in `localStorage`, so all tabs see the same values
 * @property {SafeStorage} tab for what belongs to this tab
 * @property {string} [owner] marks the entries and files of the queue that belong to this host and app
 * @property {() => boolean} isValid false after a logout, also in another tab
 * @property {boolean} snapshot whether to store messages for a start without a network
 * @property {() => boolean} [isRefused] whether the node refuses the user for now. No snapshot is saved meanwhile
 */

/**
 * @typedef {object} FileRow
 * @property {string} key the id of its entry
 * @property {Blob} [blob]
 * @property {string} [owner] as in `Keeping`
 */

export const openFiles = () => new Table(DATABASES, { database: 'hongyan-uploads', table: 'files' });

/**
 * The entries of the queue, oldest first.
 * @param {SafeStorage} storage
 * @param {string | undefined} owner
 * @returns {import('./queue.js').Entry[]}
 */
export function entriesIn(storage, owner) {
  const keys = storage.keys().filter((key) => key.startsWith(ENTRY));
  const entries = keys.map((key) => storage.getJson(key)).filter((entry) => entry?.lock && entry.owner === owner);
  return entries.sort((a, b) => a.order - b.order);
}

/** @param {SafeStorage} tab @param {string} name `UPLOADS` or `RECALLS` @returns {any[]} */
export function listIn(tab, name) {
  const list = tab.getJson(name);
  return Array.isArray(list) ? list.filter(Boolean) : [];
}

/** Removes all but the queue. @param {Pick<Keeping, 'login' | 'tab'>} keeping */
export function forgetStored({ login, tab }) {
  for (const key of [OPEN, ROOMS, RECALLS]) tab.removeItem(key);
  for (const key of [DRAFTS, REPLIES, MENTIONS, EDITS, SNAPSHOT, ANNOUNCEMENTS]) login.removeItem(key);
}

/**
 * Removes what waits for a user in the queue and in the SDK, in all tabs.
 * @param {string} url of the node
 * @param {{user: string, app: string, scope: string}} account `scope`: the `owner` of the user's entries
 * @param {Keeping['tab']} tab
 * @returns {Promise<unknown>} resolves when IndexedDB is done. All else is removed at once
 */
export function forgetUnsent(url, account, tab) {
  const entries = entriesIn(local, account.scope).filter(({ user }) => user === account.user);
  const ids = [...entries, ...listIn(tab, UPLOADS)].map(({ id }) => id);
  for (const id of ids) local.removeItem(ENTRY + id);
  tab.removeItem(UPLOADS);

  // A database that is blocked has nothing to remove.
  return Promise.allSettled([removeUnsent(url, account), removeFiles(account.scope, ids)]);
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
 * @param {string[]} ids of the user's entries. The files of earlier releases can lack an `owner`
 */
async function removeFiles(scope, ids) {
  if (!local.getItem(HAS_FILES)) return;
  const files = openFiles();
  /** @type {FileRow[]} */
  const rows = await files.transact('readonly', (table) => table.getAll());
  const own = rows.filter(({ key, owner }) => owner === scope || ids.includes(key));
  await Promise.all(own.map(({ key }) => files.transact('readwrite', (table) => table.delete(key))));
}
