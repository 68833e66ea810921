/**
 * Removes the metadata of a photo, such as the place and the camera. The pixels, the colour profile and the orientation
 * stay. Pure.
 *
 * Each format is a sequence of segments or chunks. Its function copies those that are needed, and replaces the Exif
 * data. A read beyond the end of a damaged file throws a `RangeError`, which also ends the loops.
 */

import { has, imageType } from '../sniff.js';

/** @typedef {Uint8Array<ArrayBuffer>} Bytes */

/** The argument of `DataView` for the byte order of WebP. */
const LITTLE_ENDIAN = true;
const ORIENTATION_TAG = 0x0112;
/** Chunks of a PNG file that affect its appearance, also those of animations. */
const PNG_KEPT = 'IHDR PLTE IDAT IEND tRNS gAMA cHRM sRGB iCCP cICP mDCV cLLI sBIT bKGD pHYs acTL fcTL fdAT'.split(' ');
const WEBP_KEPT = ['VP8X', 'VP8 ', 'VP8L', 'ALPH', 'ANIM', 'ANMF', 'ICCP'];
/** Flags of a `VP8X` chunk. */
const WEBP_EXIF = 0x08;
const WEBP_XMP = 0x04;
/** Markers of JPEG segments. `APP1` holds the Exif data. */
const END_OF_IMAGE = 0xd9;
const START_OF_SCAN = 0xda;
const APP0 = 0xe0;
const APP1 = 0xe1;

/** @param {Bytes} bytes */
const viewOf = (bytes) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
/** @param {string} text */
const ascii = (text) => Uint8Array.from(text, (character) => character.charCodeAt(0));

/** @param {number} value @param {boolean} [littleEndian] */
function uint32(value, littleEndian) {
  const bytes = new Uint8Array(4);
  viewOf(bytes).setUint32(0, value, littleEndian);
  return bytes;
}

/** Throws if the part extends beyond the file. @param {Bytes} bytes @param {number} from @param {number} to */
function part(bytes, from, to) {
  if (to > bytes.length) throw new RangeError('the file is cut off');
  return bytes.subarray(from, to);
}

/**
 * @param {Bytes} bytes
 * @returns {Bytes[] | null} the parts of the new file. null: it is not a well-formed JPEG, PNG or WebP file
 */
export function withoutMetadata(bytes) {
  const clean = { 'image/jpeg': jpeg, 'image/png': png, 'image/webp': webp }[/** @type {string} */ (imageType(bytes))];
  try {
    return clean?.(bytes) ?? null;
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** Exif data with nothing but the orientation of `exif`; null if the photo is upright. @param {Bytes} exif */
function onlyOrientation(exif) {
  const view = viewOf(has(exif, 0, 'Exif\0\0') ? exif.subarray(6) : exif);
  // Exif is a TIFF file: `II` (little-endian) or `MM`, and at byte 4 the offset of a directory. The directory has a
  // count, and entries of 12 bytes. Orientation 1 is upright; 2 to 8 turn or mirror the photo.
  const little = view.getUint8(0) === 0x49;
  const directory = view.getUint32(4, little);
  for (let i = 0; i < view.getUint16(directory, little); i++) {
    const entry = directory + 2 + i * 12;
    const value = view.getUint16(entry + 8, little);
    if (view.getUint16(entry, little) !== ORIENTATION_TAG || value < 2 || value > 8) continue;

    // Big-endian TIFF. The entry has a tag, the type SHORT (3), a count and a value.
    const header = [...ascii('MM\0*'), ...uint32(8)];
    const entryCount = [0, 1];
    const orientation = [0x01, 0x12, 0, 3, ...uint32(1), 0, value, 0, 0];
    const nextDirectory = uint32(0);
    return Uint8Array.of(...header, ...entryCount, ...orientation, ...nextDirectory);
  }
  return null;
}

/**
 * A segment is 0xff, a marker, a length of two bytes that counts itself, and data. The result ends with the first
 * image: phones append further images and videos, which have their own metadata.
 *
 * @param {Bytes} bytes
 */
function jpeg(bytes) {
  const view = viewOf(bytes);
  const parts = [bytes.subarray(0, 2)];
  for (let at = 2; ;) {
    if (view.getUint8(at) !== 0xff) return null;
    while (view.getUint8(at + 1) === 0xff) at++; // padding
    const marker = bytes[at + 1];
    if (marker === END_OF_IMAGE) return [...parts, part(bytes, at, at + 2)];

    let end = at + 2 + view.getUint16(at + 2);
    // The data of a scan ends at the next 0xff, unless 0 (an escape) or 0xd0 to 0xd7 (a restart marker) follows.
    if (marker === START_OF_SCAN)
      while (view.getUint8(end) !== 0xff || bytes[end + 1] === 0 || (bytes[end + 1] & 0xf8) === 0xd0) end++;
    const segment = part(bytes, at, end);

    // Segments from `APP0` on hold comments and data of applications. Only these three affect the appearance.
    const isMetadata = marker >= APP0 && !['JFIF\0', 'ICC_PROFILE\0', 'Adobe'].some((name) => has(segment, 4, name));
    const exif = marker === APP1 && has(segment, 4, 'Exif\0\0') && onlyOrientation(segment.subarray(4));
    if (exif) parts.push(Uint8Array.of(0xff, APP1, 0, exif.length + 8, ...ascii('Exif\0\0'), ...exif));
    else if (!isMetadata) parts.push(segment);
    at = end;
  }
}

/**
 * After a signature of 8 bytes, each chunk has a length, a name, data and a CRC. All but the data have 4 bytes.
 * @param {Bytes} bytes
 */
function png(bytes) {
  const parts = [bytes.subarray(0, 8)];
  for (let at = 8; ;) {
    const chunk = part(bytes, at, at + 12 + viewOf(bytes).getUint32(at));
    const exif = has(chunk, 4, 'eXIf') && onlyOrientation(chunk.subarray(8, -4));
    if (exif) {
      const body = Uint8Array.of(...ascii('eXIf'), ...exif);
      parts.push(uint32(exif.length), body, uint32(crc32(body)));
    } else if (PNG_KEPT.some((name) => has(chunk, 4, name))) parts.push(chunk);
    if (has(chunk, 4, 'IEND')) return parts;
    at += chunk.length;
  }
}

/** @param {Bytes} bytes */
function crc32(bytes) {
  let crc = ~0;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return ~crc >>> 0;
}

/**
 * After a header of 12 bytes (`RIFF`, length, `WEBP`), each chunk has a name and a size of 4 bytes each, and data that
 * is padded to an even length.
 *
 * @param {Bytes} bytes
 */
function webp(bytes) {
  const view = viewOf(bytes);
  /** @type {Bytes[]} */
  const chunks = [];
  let flags = 0;
  for (let at = 12; at < 8 + view.getUint32(4, LITTLE_ENDIAN);) {
    const size = view.getUint32(at + 4, LITTLE_ENDIAN);
    const chunk = part(bytes, at, at + 8 + size + (size % 2));
    const exif = has(chunk, 0, 'EXIF') && onlyOrientation(chunk.subarray(8));
    if (exif) {
      chunks.push(Uint8Array.of(...ascii('EXIF'), ...uint32(exif.length, LITTLE_ENDIAN), ...exif));
      flags = WEBP_EXIF;
    } else if (WEBP_KEPT.some((name) => has(chunk, 0, name))) chunks.push(chunk);
    at += chunk.length;
  }

  if (!chunks.length) return null;
  // Byte 8 of this chunk says which metadata the file has, so it has to match what is left.
  if (has(chunks[0], 0, 'VP8X'))
    chunks[0] = chunks[0].map((byte, i) => (i === 8 ? (byte & ~(WEBP_EXIF | WEBP_XMP)) | flags : byte));
  const length = chunks.reduce((sum, chunk) => sum + chunk.length, 'WEBP'.length);
  return [ascii('RIFF'), uint32(length, LITTLE_ENDIAN), ascii('WEBP'), ...chunks];
}
