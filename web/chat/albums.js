/**
 * The albums of a thread, also beyond the rows in the page.
 */

import { itemsOf, markAlbums } from '../model/albums.js';
import { isHidden } from '../model/blocked.js';
import { isOmitted } from '../model/classes.js';
import { isShown } from '../model/content.js';
import { keyOf } from '../model/conversation.js';
import { MAX_PAGE } from '../model/requests.js';
import { rowsOf } from '../model/rows.js';
import { putMessage, sortThread } from '../model/thread.js';
import { fitsAlbum } from '../view/thread/albums.js';

/** @typedef {import('../model/types.js').Item} Item */
/** @typedef {import('../model/types.js').Thread} Thread */
/** @typedef {import('./assembly.js').Needs<'ui' | 'client' | 'store'>} Needs */

/** The bubbles of a thread, with their albums. @param {Needs} page @param {Thread} thread */
export function bubblesOf({ ui, store }, thread) {
  const items = thread.items.filter((item) => !isOmitted(item));
  const rows = rowsOf({ ...thread, items }, undefined, (item) => isHidden(item, store.people));
  markAlbums(rows, (row) => fitsAlbum(ui, row));
  return rows.filter((row) => row.as === 'bubble');
}

/**
 * All photos of an album. A page of the history can end within it, so this asks the node for what lies beyond.
 *
 * @param {Needs} page
 * @param {Item[]} photos those that were loaded when the user opened the menu
 */
export async function wholeAlbum(page, photos) {
  const [{ kind, target }] = photos;
  const loaded = page.store.thread(keyOf(kind, target));
  const thread = { ...loaded, items: [...loaded.items] };

  function album() {
    const row = bubblesOf(page, thread).find(({ item }) => item === photos[0]);
    return row ? itemsOf(row) : photos;
  }

  /** @param {{before: string} | {after: string}} edge */
  async function extend(edge) {
    const { messages } = await page.client.history(kind, target, { ...edge, limit: MAX_PAGE });
    for (const m of messages.filter(isShown)) putMessage(thread, m);
    sortThread(thread);
  }

  const known = album();
  const [{ id: oldest }] = known;
  const { id: newest } = known[known.length - 1];
  if (thread.more && oldest && oldest === thread.items[0]?.id) await extend({ before: oldest });
  if (newest === thread.detached) await extend({ after: newest });
  return album();
}
