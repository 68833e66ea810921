/**
 * Reduces photos to the size of an upload, a message or a thumbnail.
 */

import { isVeryTall } from '../media.js';
import { toBase64 } from '../sniff.js';

/** The lengths of the longest side that are tried in turn, px. */
const SIDES = [1600, 1280, 1024, 800, 640, 480, 320, 240, 200, 160, 100, 64];
const QUALITIES = [0.84, 0.72, 0.6];

/** A photo cannot be sent: it is `unreadable`, or `toolarge` with `size` bytes at least. */
export class PictureError extends Error {
  /** @param {'unreadable' | 'toolarge'} code @param {number} [size] */
  constructor(code, size = 0) {
    super(code);
    this.code = code;
    this.size = size;
  }
}

/**
 * @typedef {object} Bounds
 * @property {number} side the longest one, px
 * @property {number} limit bytes
 * @property {number} [pngLimit] for a picture with transparent parts, which needs more bytes; default: `limit`
 * @property {number[]} [qualities] of JPEG, best first. They are tried before a smaller size
 * @property {boolean} [crops] of a very tall picture, only the top is taken
 */

/**
 * Converts a photo to the largest JPEG that fits into the bounds. A picture with transparent parts becomes a PNG.
 *
 * @param {Blob | HTMLVideoElement} file
 * @param {Bounds} bounds
 * @returns {Promise<string>} base64
 * @throws {PictureError}
 */
export async function shrinkPicture(file, bounds) {
  let bitmap;
  try {
    const whole = await createImageBitmap(file);
    const isCropped = bounds.crops && isVeryTall(whole.width, whole.height);
    bitmap = isCropped
      ? await createImageBitmap(whole, 0, 0, whole.width, 2 * whole.width).finally(() => whole.close())
      : whole;
  } catch {
    throw new PictureError('unreadable');
  }
  try {
    const small = await shrinkBitmap(bitmap, bounds);
    return toBase64(new Uint8Array(await small.arrayBuffer()));
  } finally {
    bitmap.close();
  }
}

/**
 * As `shrinkPicture`, but for a decoded picture, which is not cropped.
 * @param {ImageBitmap} bitmap
 * @param {Bounds} bounds
 * @returns {Promise<Blob>}
 */
export async function shrinkBitmap(bitmap, { side, limit, pngLimit = limit, qualities = QUALITIES }) {
  const longest = Math.max(bitmap.width, bitmap.height);
  const first = Math.min(longest, side);
  const format = isTransparent(bitmap)
    ? { type: 'image/png', ground: 'transparent', qualities: [1], limit: pngLimit }
    : { type: 'image/jpeg', ground: '#fff', qualities, limit };

  let smallest = Infinity;
  for (const length of [first, ...SIDES.filter((one) => one < first)]) {
    const width = Math.max(1, Math.round((bitmap.width * length) / longest));
    const height = Math.max(1, Math.round((bitmap.height * length) / longest));
    const canvas = draw(bitmap, width, height, format.ground);
    for (const quality of format.qualities) {
      const small = await toBlob(canvas, format.type, quality);
      if (small.size <= format.limit) return small;
      smallest = Math.min(smallest, small.size);
    }
  }
  throw new PictureError('toolarge', smallest);
}

/**
 * @param {ImageBitmap} bitmap
 * @param {number} width
 * @param {number} height
 * @param {string} [ground] background colour
 */
export function draw(bitmap, width, height, ground = '#fff') {
  const canvas = document.createElement('canvas');
  canvas.width = width;
  canvas.height = height;
  const ctx = canvas.getContext('2d');
  if (!ctx) throw new PictureError('unreadable');
  ctx.fillStyle = ground;
  ctx.fillRect(0, 0, width, height);
  ctx.imageSmoothingQuality = 'high';
  ctx.drawImage(bitmap, 0, 0, width, height);
  return canvas;
}

/** Whether a picture has parts that are not opaque. A small copy has them, too. @param {ImageBitmap} bitmap */
export function isTransparent(bitmap) {
  const side = 128;
  const pixels = draw(bitmap, side, side, 'transparent').getContext('2d')?.getImageData(0, 0, side, side).data;
  return pixels?.some((value, i) => i % 4 === 3 && value < 250) ?? false;
}

/** @param {HTMLCanvasElement} canvas @param {string} type @param {number} quality @returns {Promise<Blob>} */
export function toBlob(canvas, type, quality) {
  return new Promise((resolve, reject) => {
    canvas.toBlob((blob) => (blob ? resolve(blob) : reject(new PictureError('unreadable'))), type, quality);
  });
}
