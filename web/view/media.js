/**
 * The photos and sounds within a message.
 */

import { fromBase64, imageType, toBase64 } from './sniff.js';

/** Maximum size of the content of a message as JSON, bytes. */
export const CONTENT_LIMIT = 100_000;
/** Maximum size of a file in it, bytes: base64 encodes 3 bytes as 4 characters. */
export const FILE_LIMIT = Math.floor((CONTENT_LIMIT - 200) * 0.75);

/** Returns a data URL for a photo in a message, or '' if it is not a photo. @param {string} base64 */
export function pictureSource(base64) {
  const bytes = fromBase64(base64);
  const type = bytes && imageType(bytes);
  return bytes && type ? `data:${type};base64,${toBase64(bytes)}` : '';
}

/** Whether a picture would be a thin strip, as a long screenshot is. @param {number} width @param {number} height */
export const isVeryTall = (width, height) => height > 3 * width;
