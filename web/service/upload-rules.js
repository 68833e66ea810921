/**
 * Decides which messages wait for uploads. Pure.
 */

import { CLASSES } from '../model/classes.js';
import { keyOf } from '../model/conversation.js';

/** @typedef {import('../model/types.js').Item} Item */

/**
 * `queued`: its file is being uploaded, or will be. `stopped`: its upload has failed. `held`: it needs no upload, but
 * waits for earlier ones. `ready`: its content is complete, and the message is being sent or has failed.
 *
 * @typedef {'queued' | 'stopped' | 'held' | 'ready'} Stage
 */

/** No message waits for a larger file, unless that is a photo, bytes. */
const MAX_AWAITED = 1_000_000;

const LINK_FIELDS = CLASSES.flatMap(({ file }) => (file && file !== 'content' ? [file] : []));

/** What tells one message from another: the link of its file, its text or data, or else all. @param {any} content */
export const essenceOf = (content) =>
  LINK_FIELDS.map((name) => content?.[name]).find(Boolean) ?? JSON.stringify(content?.content ?? content);

/**
 * Whether a message has to wait for an upload to its conversation. It does not wait for a large file other than a
 * photo, nor for any upload behind such a file: all conversations share one queue.
 *
 * @param {Item} item
 * @param {{item: Item, stage: Stage, size: number}[]} earlier in the order of their uploads
 */
export function mustWait({ kind, target }, earlier) {
  for (const { item, stage, size } of earlier) {
    if (stage !== 'queued') continue;
    if (size > MAX_AWAITED && item.type !== 'RC:ImgMsg') return false;
    if (keyOf(item.kind, item.target) === keyOf(kind, target)) return true;
  }
  return false;
}
