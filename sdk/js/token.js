/**
 * Reads whose token it is, in the formats of crates/core/src/token.rs. Only a node can verify a token, so the result
 * serves only to keep the stored state of different users apart.
 */

import { hash53 } from './received-ids.js';

// A node's own token consists of a header, the owner and a signature. Sizes are in bytes.
const HEADER = 17;
const SIGNATURE = 32;
/** The header ends with the time of expiry, which begins at this offset. */
const EXPIRY = 9;
const AUDIENCE = 'hongyan';

/** @param {string} text base64url @returns {string} one character per byte */
const decode = (text) => atob(text.replace(/-/g, '+').replace(/_/g, '/'));

/** @param {string} bytes UTF-8 */
const toText = (bytes) => decodeURIComponent(bytes.replace(/[%\x80-\xff]/g, (c) => `%${c.charCodeAt(0).toString(16)}`));

/** @param {string} text @returns {string} UTF-8 */
const toBytes = (text) =>
  encodeURIComponent(text).replace(/%(..)/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));

/**
 * The *owner* of a node's token or a JWT, as bytes: the length of the app's key, that key, and the user's id. '' if the
 * token has another format.
 * @param {string} token
 */
export function ownerOf(token) {
  try {
    if (token.includes('.')) return ownerOfJwt(token);

    const bytes = decode(token);
    // A node's token begins with the version 1 and the first byte of a time, which is 0. A token that was imported from
    // another service consists of random bytes.
    return bytes.startsWith('\x01\0') ? bytes.slice(HEADER, -SIGNATURE) : '';
  } catch {
    return '';
  }
}

/** @param {string} token */
function ownerOfJwt(token) {
  // Ids can be numbers, which `JSON.parse` would round.
  const json = toText(decode(token.split('.')[1])).replace(/("(?:iss|sub)"\s*:\s*)(-?\d+)/g, '$1"$2"');
  const { iss, sub, aud } = JSON.parse(json);

  // An imported token can be a JWT of another service, whose claims mean nothing here.
  if (![aud].flat().includes(AUDIENCE) || typeof iss !== 'string' || typeof sub !== 'string') return '';

  const app = toBytes(iss);
  return String.fromCharCode(app.length) + app + toBytes(sub);
}

/**
 * A text that is equal for two tokens only if they are of the same user in the same app. It contains no secret. For a
 * token without an owner, it stands for that one token.
 * @param {string} token
 */
export const identityOf = (token) => ownerOf(token) || `#${hash53(token)}`;

/** When a token expires, ms. Infinity: never, or it has another format. @param {string} token */
export function expiryOf(token) {
  if (ownerOf(token) === '') return Infinity;
  if (!isJwt(token)) {
    const bytes = [...decode(token).slice(EXPIRY, HEADER)];
    const microseconds = bytes.reduce((sum, byte) => sum * 256 + byte.charCodeAt(0), 0);
    return microseconds / 1000 || Infinity;
  }

  const seconds = JSON.parse(toText(decode(token.split('.')[1]))).exp;
  return typeof seconds === 'number' ? seconds * 1000 : Infinity;
}

/** Whether it is a JWT that a back end has signed for Hongyan. @param {string} token */
export function isJwt(token) {
  return token.includes('.') && ownerOf(token) !== '';
}

/** The key of the app, or ''. @param {string} token */
export function appOf(token) {
  const owner = ownerOf(token);
  return owner.slice(1, 1 + owner.charCodeAt(0));
}
