/**
 * Turns a chosen file into a message: a photo, an animation, a video, or a file of any other kind.
 */

import { FILE_LIMIT, isVeryTall } from '../media.js';
import { withoutMetadata } from '../media/metadata.js';
import { draw, isTransparent, shrinkBitmap, shrinkPicture, toBlob } from '../media/shrink.js';
import { audioType, has, imageType } from '../sniff.js';
import { withoutVideoMetadata } from '../media/video-metadata.js';

/** @typedef {import('../../service/uploads.js').Attachment} Attachment */

/**
 * In base64 and with the other fields, a thumbnail stays below 8 KiB. The public policy then counts its message as one.
 *
 * @type {import('../media/shrink.js').Bounds}
 */
const THUMBNAIL = { side: 320, limit: 5400, pngLimit: 20_000, qualities: [0.8, 0.6, 0.4], crops: true };
/** A photo of more bytes is scaled down to at most so many bytes and pixels. */
const SCALED = { limit: 950_000, pixels: 2048 * 1536 };
/** Longest side of a photo within a message, px. */
const INLINE_SIDE = 1600;
/** Larger pictures are sent as files, because they would have to be in memory, bytes. */
const PICTURE_LIMIT = 100_000_000;
/** Photos for which a browser may not know a media type. */
const PHOTO_NAME = /\.(?:hei[cf]|hif|avif|jxl|jpe?g|jp2|tiff?|psd|dng|cr[23]|nef|arw|raf|orf|rw2)$/iu;
const VIDEO_NAME = /\.(?:mov|qt|mp4|m4v|3gpp?|3g2|mkv|avi|m2ts|mts|wmv|asf|flv|ogv|rm|rmvb|mpe?g|hevc|insv|lrv)$/iu;
const SOUND_OR_PDF_NAME = /\.(?:aac|aiff?|amr|caf|flac|m4a|mp3|og[ag]|opus|wav|weba|wma|pdf)$/iu;
const ICON_NAME = /\.(?:ico|cur|icns)$/iu;
/** The header of a PDF lies within so many bytes. */
const PDF_HEADER_BYTES = 1024;
/** An icon has several sizes and no metadata, so it is sent as it is. */
const ICON = /^image\/(?:x-icon|vnd\.microsoft\.icon)$/u;
/** Time for the first frame of a video, ms. */
const VIDEO_TIMEOUT = 10_000;

/**
 * Whether a file seems to be a picture, a sound, a video or a PDF. The server decides by its content.
 * @param {{name: string, type: string}} file
 */
export function isMedia({ name, type }) {
  const hasType = /^(?:image\/(?!svg)|audio\/|video\/|application\/pdf$)/u.test(type);
  return hasType || [PHOTO_NAME, VIDEO_NAME, SOUND_OR_PDF_NAME, ICON_NAME].some((pattern) => pattern.test(name));
}

/** Whether a file begins like a picture, a sound or a PDF, whatever its name is. @param {Blob} file */
export async function hasMediaContent(file) {
  const head = new Uint8Array(await file.slice(0, PDF_HEADER_BYTES).arrayBuffer());
  return imageType(head) !== '' || audioType(head) !== '' || head.some((_, at) => has(head, at, '%PDF-'));
}

/**
 * Chooses the kind of message by the file's first bytes, media type and name. A picture that cannot be converted keeps
 * its metadata, so it needs the user's consent. A video that may still name a place causes a warning.
 *
 * @param {File} file
 * @returns {Promise<Attachment>}
 */
export async function prepare(file) {
  const type = imageType(new Uint8Array(await file.slice(0, 16).arrayBuffer()));
  if (ICON.test(file.type) || (!type && ICON_NAME.test(file.name))) return plainFile(file, file.name);

  const isPicture = type !== '' || /^image\/(?!svg)/u.test(file.type) || PHOTO_NAME.test(file.name);
  if (isPicture) {
    const convert = type === 'image/gif' ? animation : photo;
    const converted = file.size <= PICTURE_LIMIT ? await convert(file, type).catch(() => null) : null;
    return converted ?? { ...plainFile(file, file.name), needsConsent: true };
  }

  if (!file.type.startsWith('video/') && !VIDEO_NAME.test(file.name)) return plainFile(file, file.name);
  const { file: clean, mayHavePlace } = await withoutVideoMetadata(file);
  return { ...(await video(clean).catch(() => plainFile(clean, clean.name))), mayHavePlace };
}

/** @param {Blob} blob @param {string} name @returns {Attachment} */
function plainFile(blob, name) {
  const extension = /\.([^.\s]{1,16})$/u.exec(name)?.[1].toLowerCase() ?? '';
  return { blob, name, type: 'RC:FileMsg', content: { name, size: blob.size, type: extension }, field: 'fileUrl' };
}

/**
 * A photo without metadata, with a thumbnail. A large one is scaled down, and `original` then has its full size.
 * Rejects if the metadata cannot be removed.
 *
 * @param {File} file
 * @param {string} type
 * @returns {Promise<Attachment>}
 */
async function photo(file, type) {
  const parts = withoutMetadata(new Uint8Array(await file.arrayBuffer()));
  // Firefox recognises the format by the first part of a Blob, so the parts are joined.
  const blob = parts
    ? new Blob([await new Blob(parts).arrayBuffer()], { type })
    : await redrawn(file, type === 'image/bmp' || type === 'image/png');
  const name = blob.type === type ? file.name : renamed(file.name, blob.type);

  const scaled = await scaledDown(blob).catch(() => null);
  const thumbnail = await shrinkPicture(scaled ?? blob, THUMBNAIL).catch(() => null);
  if (!thumbnail) return plainFile(blob, name);

  // If uploads are unavailable, this is sent: the photo within the message, whose other fields have `taken` bytes.
  const inline = async (/** @type {number} */ taken) => ({
    content: await shrinkPicture(blob, { side: INLINE_SIDE, limit: FILE_LIMIT - taken }),
    imageUri: '',
  });
  const original = { blob, name, type: 'RC:ImgMsg', content: { content: thumbnail }, field: 'imageUri', inline };
  if (!scaled) return original;
  return { ...original, blob: scaled, name: scaled.type === blob.type ? name : renamed(name, scaled.type), original };
}

/** @param {string} name @param {string} type of JPEG or PNG */
function renamed(name, type) {
  return `${name.replace(/\.[^.]*$/u, '')}.${type === 'image/png' ? 'png' : 'jpg'}`;
}

/**
 * An upright JPEG of a large photo.
 *
 * @param {Blob} blob
 * @returns {Promise<Blob | null>} null: it is small, or would lose its motion, its transparency, or the text of a long
 *   screenshot
 */
async function scaledDown(blob) {
  if (blob.size <= SCALED.limit || (await isAnimated(blob))) return null;

  const bitmap = await createImageBitmap(blob);
  try {
    const { width, height } = bitmap;
    if (isVeryTall(width, height) || isTransparent(bitmap)) return null;
    const side = Math.floor(Math.max(width, height) * Math.sqrt(SCALED.pixels / (width * height)));
    return await shrinkBitmap(bitmap, { side, limit: SCALED.limit });
  } finally {
    bitmap.close();
  }
}

/**
 * Whether a PNG or a WebP file has the chunk that announces an animation. It precedes the pixels.
 * @param {Blob} blob
 */
async function isAnimated(blob) {
  const chunk = { 'image/png': 'acTL', 'image/webp': 'ANIM' }[blob.type];
  const head = new Uint8Array(await blob.slice(0, 1 << 16).arrayBuffer());
  return chunk !== undefined && head.some((_, at) => has(head, at, chunk));
}

/**
 * The same picture in a format that all browsers show, without metadata.
 * @param {Blob} file
 * @param {boolean} isLossless
 */
async function redrawn(file, isLossless) {
  const bitmap = await createImageBitmap(file);
  try {
    const type = isLossless || isTransparent(bitmap) ? 'image/png' : 'image/jpeg';
    return await toBlob(draw(bitmap, bitmap.width, bitmap.height, 'transparent'), type, 0.92);
  } finally {
    bitmap.close();
  }
}

/** @param {File} file @returns {Promise<Attachment>} */
async function animation(file) {
  const bitmap = await createImageBitmap(file);
  const content = { width: bitmap.width, height: bitmap.height, gifDataSize: file.size };
  bitmap.close();
  return { blob: file, name: file.name, type: 'RC:GIFMsg', content, field: 'remoteUrl' };
}

/** @param {File} file @returns {Promise<Attachment>} */
async function video(file) {
  const element = Object.assign(document.createElement('video'), {
    muted: true,
    playsInline: true,
    preload: 'auto',
    src: URL.createObjectURL(file),
  });
  const timeout = AbortSignal.timeout(VIDEO_TIMEOUT);
  const nextEvent = (/** @type {string} */ name) =>
    new Promise((resolve, reject) => {
      element.addEventListener(name, resolve);
      element.onerror = timeout.onabort = reject;
    });

  try {
    await nextEvent('loadedmetadata');
    const seconds = Number.isFinite(element.duration) ? element.duration : 0;
    element.currentTime = Math.min(0.5, seconds / 2); // the first frame is often black
    await nextEvent('seeked');
    const thumbnail = await shrinkPicture(element, THUMBNAIL);
    const content = { content: thumbnail, duration: Math.round(seconds), size: file.size, name: file.name };
    return { blob: file, name: file.name, type: 'RC:SightMsg', content, field: 'sightUrl' };
  } finally {
    URL.revokeObjectURL(element.src);
  }
}
