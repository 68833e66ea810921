/** What a back end in Node.js needs of Hongyan: tokens for its users, and calls of the server API. */

import { createHash, randomUUID } from 'node:crypto';
import jwt from 'jsonwebtoken';

const { HY_URL, HY_KEY, HY_SECRET } = process.env;

/**
 * @param {{id: string, name: string}} user
 * @param {object} scope what the token allows
 */
export function signToken({ id, name }, scope) {
  return jwt.sign({ iss: HY_KEY, aud: 'hongyan', sub: id, name, scope }, HY_SECRET, { expiresIn: '1h' });
}

/**
 * Calls the server API. Throws if the call fails.
 *
 * @param {string} path such as `group/join`
 * @param {object} fields
 */
export async function call(path, fields) {
  const Nonce = randomUUID();
  const Timestamp = String(Date.now());
  const Signature = createHash('sha1').update(`${HY_SECRET}${Nonce}${Timestamp}`).digest('hex');
  const headers = { 'App-Key': HY_KEY, Nonce, Timestamp, Signature, 'Content-Type': 'application/json' };

  const request = { method: 'POST', headers, body: JSON.stringify(fields), signal: AbortSignal.timeout(10_000) };
  const response = await fetch(`${HY_URL}/${path}.json`, request);
  if (!response.ok) throw new Error(`${path} failed: ${await response.text()}`);
}
