/**
 * Reduces photos to the size of a message or of a thumbnail.
 */

import { fromBase64, imageType, toBase64 } from './sniff.js';

/** Maximum size of the content of a message as JSON, bytes. */
export const CONTENT_LIMIT = 100_000;
/** Maximum size of a file in it, bytes: base64 encodes 3 bytes as 4 characters. */
export const FILE_LIMIT = Math.floor((CONTENT_LIMIT - 200) * 0.75);

const SIDES = [1600, 1280, 1024, 800, 640, 480, 320, 240];
const QUALITIES = [0.84, 0.72, 0.6];
const LAST_RESORT = [0.45, 0.3];

/** A photo cannot be sent: it is `unreadable`, or `toolarge` with `size` bytes at least. */
export class PictureError extends Error {
  /** @param {'unreadable' | 'toolarge'} code @param {number} [size] */
  constructor(code, size = 0) {
    super(code);
    this.code = code;
    this.size = size;
  }
}

/** @typedef {{base64: string, width: number, height: number, size: number}} Picture */

/**
 * Converts a photo to the largest JPEG that fits into the bounds.
 *
 * @param {Blob | HTMLVideoElement} file
 * @param {{side: number, limit: number}} [bounds] pixels and bytes; default: what fits into a message
 * @returns {Promise<Picture>}
 * @throws {PictureError}
 */
export async function shrinkPicture(file, bounds = { side: SIDES[0], limit: FILE_LIMIT }) {
  let bitmap;
  try {
    bitmap = await createImageBitmap(file);
  } catch {
    throw new PictureError('unreadable');
  }
  try {
    const longest = Math.max(bitmap.width, bitmap.height);
    const first = Math.min(longest, bounds.side);
    const sides = [first, ...SIDES.filter((s) => s < first)];
    let smallest = Infinity;
    for (const side of sides) {
      const scale = Math.min(1, side / longest);
      const width = Math.max(1, Math.round(bitmap.width * scale));
      const height = Math.max(1, Math.round(bitmap.height * scale));
      const canvas = draw(bitmap, width, height);
      for (const quality of side === sides.at(-1) ? [...QUALITIES, ...LAST_RESORT] : QUALITIES) {
        const jpeg = await toBlob(canvas, 'image/jpeg', quality);
        smallest = Math.min(smallest, jpeg.size);
        if (jpeg.size > bounds.limit) continue;
        const base64 = toBase64(new Uint8Array(await jpeg.arrayBuffer()));
        return { base64, width, height, size: jpeg.size };
      }
    }
    throw new PictureError('toolarge', smallest);
  } finally {
    bitmap.close();
  }
}

/** @param {ImageBitmap} bitmap @param {number} width @param {number} height */
export function draw(bitmap, width, height) {
  const canvas = document.createElement('canvas');
  canvas.width = width;
  canvas.height = height;
  const ctx = canvas.getContext('2d');
  if (!ctx) throw new PictureError('unreadable');
  ctx.fillStyle = '#fff'; // JPEG has no transparency
  ctx.fillRect(0, 0, width, height);
  ctx.imageSmoothingQuality = 'high';
  ctx.drawImage(bitmap, 0, 0, width, height);
  return canvas;
}

/** @param {HTMLCanvasElement} canvas @param {string} type @param {number} quality @returns {Promise<Blob>} */
export function toBlob(canvas, type, quality) {
  return new Promise((resolve, reject) => {
    canvas.toBlob((blob) => (blob ? resolve(blob) : reject(new PictureError('unreadable'))), type, quality);
  });
}

/** Returns a data URL for a photo in a message, or '' if it is not a photo. @param {string} base64 */
export function pictureSource(base64) {
  const bytes = fromBase64(base64);
  const type = bytes && imageType(bytes);
  return bytes && type ? `data:${type};base64,${toBase64(bytes)}` : '';
}
