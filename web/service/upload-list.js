/**
 * The list of a tab's unsent files. It is apart from kept-uploads.js, because a closed floating chat reads it, too.
 */

/**
 * @typedef {object} Entry
 * @property {string} id
 * @property {string} user
 * @property {string} key of the conversation
 * @property {string} type message class
 * @property {Record<string, any>} content has the link from the stage `ready` on
 * @property {import('../../sdk/js/message.js').SendOptions} [options]
 * @property {{name: string, field: string, size: number}} [file] as in an `Attachment`. A recording has none
 * @property {import('./upload-rules.js').Stage} [stage]
 * @property {number} [sentAt] when its message was first sent, by the server's clock, ms
 * @property {boolean} [isDraft] it is a text that the next chat restores as a draft
 * @property {string} [error] why the upload or the message has failed
 * @property {string} [reason] as in an `Item`
 * @property {number} [retryAt] as in an `Item`
 */

export const LIST = 'hongyan.uploads';

/** @param {import('../base/storage.js').SafeStorage} tab @returns {Entry[]} oldest first */
export function entriesIn(tab) {
  const entries = tab.getJson(LIST);
  return Array.isArray(entries) ? entries : [];
}
