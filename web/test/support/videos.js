/** Parts of MP4 and QuickTime files. Texts are taken as Latin-1. */

/** A place in the notation of ISO 6709. */
export const PLACE = '+53.5436+009.9661/';

const joined = (parts) => Buffer.concat(parts.map((part) => Buffer.from(part, 'latin1')));

export function box(name, ...parts) {
  const whole = joined(['\0\0\0\0', name, ...parts]);
  whole.writeUInt32BE(whole.length);
  return whole;
}

/** A box whose size has 64 bits. */
export function largeBox(name, ...parts) {
  const whole = joined(['\0\0\0\x01', name, Buffer.alloc(8), ...parts]);
  whole.writeBigUInt64BE(BigInt(whole.length), 8);
  return whole;
}

/** @param {string} format such as `avc1` @param {...(string | Buffer)} boxes further ones of the track */
export function track(format, ...boxes) {
  const table = box('stbl', box('stsd', '\0\0\0\0\0\0\0\x01', box(format, 'settings')), box('stco', 'offsets'));
  return box('trak', box('tkhd', 'rotation'), box('mdia', box('minf', table)), ...boxes);
}
