/**
 * Reads whose token it is, in the format of crates/core/src/token.rs. Only a node can verify that, so it just keeps the state of users apart.
 */

/** Bytes before the length of the app's key, and of the signature. */
const HEADER = 17;
const SIGNATURE = 32;

/** The app and the user, as bytes; '' if the token has another format. @param {string} token */
export function ownerOf(token) {
  try {
    const bytes = atob(token.replace(/-/g, '+').replace(/_/g, '/'));
    // The version, and the first byte of a time. An imported token consists of random bytes.
    return bytes.startsWith('\x01\0') ? bytes.slice(HEADER, -SIGNATURE) : '';
  } catch {
    return '';
  }
}

/** The key of the app, or ''. @param {string} token */
export function appOf(token) {
  const owner = ownerOf(token);
  return owner.slice(1, 1 + owner.charCodeAt(0));
}
