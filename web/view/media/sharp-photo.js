/**
 * Replaces the thumbnail of a photo with its file, once the photo is on the screen. A thumbnail is too small to be
 * sharp.
 */

import { isVeryTall } from '../media.js';

/** Only the viewer loads a file with more bytes. The chat scales photos down to less than half of this. */
const MAX_BYTES = 2_000_000;

/** @param {string} src @returns {Promise<HTMLImageElement | null>} null: it has failed */
function loadPicture(src) {
  return new Promise((resolve) => {
    const picture = Object.assign(new Image(), { fetchPriority: 'low', referrerPolicy: 'no-referrer', src });
    picture.addEventListener('load', () => resolve(picture));
    picture.addEventListener('error', () => resolve(null));
  });
}

/**
 * The file takes exactly the place of the thumbnail, so no message moves.
 * @param {HTMLImageElement} thumbnail
 * @param {HTMLImageElement} file
 */
function replace(thumbnail, file) {
  thumbnail.style.aspectRatio = `${thumbnail.naturalWidth} / ${thumbnail.naturalHeight}`;
  // The thumbnail of a long screenshot shows its top.
  if (isVeryTall(file.naturalWidth, file.naturalHeight)) thumbnail.style.objectPosition = 'top';
  // With `sizes`, the browser lays out the file at the width of the thumbnail.
  thumbnail.sizes = `${thumbnail.naturalWidth}px`;
  thumbnail.srcset = `${file.src} ${file.naturalWidth}w`;
}

/**
 * Does nothing for a file on another host, which would learn the reader's address, or if the user saves data.
 *
 * @param {import('../links.js').Links} links
 * @param {HTMLImageElement} thumbnail
 * @param {string} url of the file
 */
export function sharpenWhenSeen(links, thumbnail, url) {
  if (!links.isOwnFile(url) || Reflect.get(navigator, 'connection')?.saveData) return;

  const observer = new IntersectionObserver(async (entries) => {
    if (!entries.some((entry) => entry.isIntersecting)) return;
    observer.disconnect();

    const size = await links.sizeOf(url);
    if (size !== null && size > MAX_BYTES) return;
    const file = size !== null && (await loadPicture(links.fileUrl(url)));
    if (file) replace(thumbnail, file);
    else addEventListener('online', () => observer.observe(thumbnail), { once: true });
  });
  observer.observe(thumbnail);
}
