/** Parts of photo files. Texts are taken as Latin-1. */

import { crc32 } from 'node:zlib';

const bytes = (value) => Buffer.from(value, 'latin1');

function number(method, size, value) {
  const buffer = Buffer.alloc(size);
  buffer[method](value, 0, size);
  return buffer;
}

const big = (size, value) => number('writeUIntBE', size, value);
const little = (size, value) => number('writeUIntLE', size, value);

/** The text in the GPS data of `exif`. */
export const PLACE = 'Harbour of Hamburg';

/** Little-endian Exif data with an orientation and a GPS directory. @param {number} orientation */
export function exif(orientation) {
  const entry = (tag, type, count, value) => [little(2, tag), little(2, type), little(4, count), little(4, value)];
  const first = [little(2, 2), ...entry(0x0112, 3, 1, orientation), ...entry(0x8825, 4, 1, 38), little(4, 0)];
  const gps = [little(2, 1), ...entry(0x001c, 7, PLACE.length, 56), little(4, 0)];
  return Buffer.concat([bytes('II*\0'), little(4, 8), ...first, ...gps, bytes(PLACE)]);
}

export const jpegSegment = (marker, data) =>
  Buffer.concat([bytes([0xff, marker]), big(2, data.length + 2), bytes(data)]);

export function pngChunk(name, data) {
  const body = Buffer.concat([bytes(name), bytes(data)]);
  return Buffer.concat([big(4, data.length), body, big(4, crc32(body))]);
}

export const riffChunk = (name, data) =>
  Buffer.concat([bytes(name), little(4, data.length), bytes(data), Buffer.alloc(data.length % 2)]);
