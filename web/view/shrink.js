/**
 * Reduces photos to the size of a message or of a thumbnail.
 */

import { isVeryTall } from './media.js';
import { toBase64 } from './sniff.js';

const SIDES = [1600, 1280, 1024, 800, 640, 480, 320, 240];
/** PNG has no quality to reduce, so it gets smaller. */
const PNG_SIDES = [...SIDES, 160, 100, 64];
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
 * Converts a photo to the largest JPEG that fits into the bounds. A picture with transparent parts becomes a PNG.
 *
 * @param {Blob | HTMLVideoElement} file
 * @param {{side: number, limit: number, crops?: boolean}} bounds pixels and bytes. `crops`: of a very tall picture, only the top is taken
 * @returns {Promise<Picture>}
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
    const longest = Math.max(bitmap.width, bitmap.height);
    const first = Math.min(longest, bounds.side);
    const isClear = isTransparent(bitmap);
    const sides = [first, ...(isClear ? PNG_SIDES : SIDES).filter((s) => s < first)];
    let smallest = Infinity;
    for (const side of sides) {
      const scale = Math.min(1, side / longest);
      const width = Math.max(1, Math.round(bitmap.width * scale));
      const height = Math.max(1, Math.round(bitmap.height * scale));
      const canvas = draw(bitmap, width, height, 'transparent');
      for (const quality of isClear ? [1] : side === sides.at(-1) ? [...QUALITIES, ...LAST_RESORT] : QUALITIES) {
        const small = await toBlob(canvas, isClear ? 'image/png' : 'image/jpeg', quality);
        smallest = Math.min(smallest, small.size);
        if (small.size > bounds.limit) continue;
        const base64 = toBase64(new Uint8Array(await small.arrayBuffer()));
        return { base64, width, height, size: small.size };
      }
    }
    throw new PictureError('toolarge', smallest);
  } finally {
    bitmap.close();
  }
}

/** @param {ImageBitmap} bitmap @param {number} width @param {number} height @param {string} [ground] JPEG needs one */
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
