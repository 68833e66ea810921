/** What a user does who tries to use up a node. */

import { randomBytes } from 'node:crypto';
import { MIB, PNG, request } from '../../../tests/services/support/files.js';

/** Random words, which neither compress nor repeat in the search index. @param {number} bytes */
export function noise(bytes) {
  const letters = randomBytes(bytes).map((byte, at) => (at % 8 === 7 ? 32 : 97 + (byte % 26)));
  return letters.toString();
}

/** Random Chinese characters. @param {number} bytes */
export function chineseNoise(bytes) {
  const characters = Array.from({ length: Math.floor(bytes / 3) }, () => 0x4e00 + Math.floor(Math.random() * 20_000));
  return characters.map((code) => String.fromCharCode(code)).join('');
}

/**
 * Uploads a picture.
 *
 * @param {{url: string}} node
 * @param {string} token
 * @param {number} mib its size
 * @returns {Promise<string | undefined>} the code of a refusal
 */
export async function upload(node, token, mib) {
  const bytes = Buffer.concat([PNG, randomBytes(mib * MIB - PNG.length)]);
  const begun = await request(node, token, 'POST', '/v1/uploads', { name: 'a.png', size: bytes.length });
  if (begun.code) return begun.code;

  for (const { offset, size, url } of begun.parts) {
    const response = await fetch(new URL(url, node.url), {
      method: 'PUT',
      body: bytes.subarray(offset, offset + size),
    });
    await response.arrayBuffer();
  }
  return (await request(node, token, 'POST', `/v1/uploads/${begun.id}/finish`)).code;
}
