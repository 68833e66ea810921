/**
 * The files of unsent uploads, in IndexedDB. It is apart from kept-uploads.js, because a logout without a chat removes
 * them, too.
 */

import { Table } from '../../sdk/js/storage/table.js';
import { DATABASES } from '../base/storage.js';

/**
 * @typedef {object} FileRow
 * @property {string} key the id of the upload
 * @property {Blob} [blob]
 * @property {string} [owner] as in the `Keeping` of the chat that has stored the file
 * @property {boolean} [hasEnded] the upload has ended, and its file is gone
 */

/** In `localStorage` while IndexedDB may have files. Without it, nothing opens the database. */
export const MARKER = 'hongyan.uploads.files';

export const openFiles = () => new Table(DATABASES, { database: 'hongyan-uploads', table: 'files' });
