/** Replaces `atob` and `btoa`. Each character of a binary string is one byte. */

const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** @param {string} text with or without padding @returns {string} binary */
export function decodeBase64(text) {
  const digits = text.length % 4 === 0 ? text.replace(/==?$/, '') : text;
  if (digits.length % 4 === 1 || /[^A-Za-z0-9+/]/.test(digits)) throw new TypeError('the text is not base64');
  let bytes = '';
  let buffer = 0;
  let bits = 0;
  for (const digit of digits) {
    buffer = (buffer << 6) | ALPHABET.indexOf(digit);
    bits += 6;
    if (bits < 8) continue;
    bits -= 8;
    bytes += String.fromCharCode((buffer >> bits) & 255);
  }
  return bytes;
}

/** @param {string} bytes binary @returns {string} with padding */
export function encodeBase64(bytes) {
  let text = '';
  for (let at = 0; at < bytes.length; at += 3) {
    // Beyond the end, `charCodeAt` returns NaN, which counts as 0.
    const group = (bytes.charCodeAt(at) << 16) | (bytes.charCodeAt(at + 1) << 8) | bytes.charCodeAt(at + 2);
    for (let digit = 0; digit < 4; digit += 1)
      text += digit > bytes.length - at ? '=' : ALPHABET[(group >> (18 - 6 * digit)) & 63];
  }
  return text;
}
