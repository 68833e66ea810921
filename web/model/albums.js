/**
 * Finds the albums of a thread. Pure.
 *
 * An album is not stored. Each photo is an ordinary message, so photos that other clients send form albums, too.
 */

import { classOf } from './classes.js';

/** @typedef {import('./types.js').Item} Item */
/** @typedef {import('./rows.js').Row} Row */
/** @typedef {import('./rows.js').Bubble} Bubble */

/** Longest time between two photos of an album, ms. They are uploaded one after the other. */
const MAX_PAUSE = 60_000;

/**
 * Sets `album` in the rows of photos that were sent together.
 *
 * @param {Row[]} rows
 * @param {(row: Bubble) => boolean} hasThumbnail
 */
export function markAlbums(rows, hasThumbnail) {
  /** @type {Bubble[]} */
  let album = [];
  for (const row of rows) {
    // A failed photo needs room for the reason.
    if (row.as !== 'bubble' || row.progress === 'failed' || !hasThumbnail(row)) {
      album = [];
      continue;
    }

    const previous = album.at(-1);
    // The rows of an album share one array, which grows with each further photo.
    if (previous && continues(row, previous)) row.album = previous.album = album;
    else album = [];
    album.push(row);
  }
}

/** The messages that look like one with a row: all photos of its album, or only its own. @param {Bubble} row */
export const itemsOf = (row) => (row.album ?? [row]).map(({ item }) => item);

/**
 * An album shows the caption, quote, author and audience of its first photo. So a further photo has no caption or
 * quote, and the same author and audience.
 *
 * @param {Bubble} row
 * @param {Bubble} previous
 */
function continues({ item, what }, previous) {
  if (what.caption || what.quote) return false;
  return what.forwardedFrom === previous.what.forwardedFrom && areSentTogether(item, previous.item);
}

/** Whether two neighbours are recalled photos of one album, as far as that is still known. @param {Item} a @param {Item} b */
export function areRecalledTogether(a, b) {
  const arePhotos = [a, b].every((item) => item.recalled && classOf(item)?.gallery === 'pictures');
  return arePhotos && !a.admin === !b.admin && areSentTogether(a, b);
}

/** @param {Item} a @param {Item} b */
const areSentTogether = (a, b) =>
  a.from === b.from && Math.abs(a.time - b.time) <= MAX_PAUSE && audienceKey(a) === audienceKey(b);

/** @param {Item} item */
const audienceKey = (item) => JSON.stringify(item.to_users?.toSorted() ?? []);
