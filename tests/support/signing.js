/** What a back end signs with the secret of its app: tokens, and calls of the server API. */

import { createHash, createHmac, randomUUID } from 'node:crypto';

/** @typedef {{key: string, secret: string}} App */

/** @param {object | string} value or its JSON */
function encode(value) {
  const json = typeof value === 'string' ? value : JSON.stringify(value);
  return Buffer.from(json).toString('base64url');
}

/** A JWT with exactly these claims. @param {object | string} claims or their JSON */
export function sign(claims, secret = 'secret') {
  const signed = `${encode({ alg: 'HS256', typ: 'JWT' })}.${encode(claims)}`;
  return `${signed}.${createHmac('sha256', secret).update(signed).digest('base64url')}`;
}

/** A token of the user `sub` that is valid for `seconds`. @param {App} app */
export function jwt({ key, secret }, sub, { seconds = 3600, ...claims } = {}) {
  const iat = Math.floor(Date.now() / 1000);
  return sign({ iss: key, aud: 'hongyan', sub, iat, exp: iat + seconds, jti: randomUUID(), ...claims }, secret);
}

/**
 * The headers that authenticate a call of the server API.
 *
 * @param {App} app
 * @param {{nonce?: string, timestamp?: string}} [values]
 */
export function signedHeaders({ key, secret }, { nonce = '7', timestamp = String(Date.now()) } = {}) {
  const signature = createHash('sha1').update(`${secret}${nonce}${timestamp}`).digest('hex');
  return { 'App-Key': key, Nonce: nonce, Timestamp: timestamp, Signature: signature };
}

/**
 * The same headers as lines of a request, for a benchmark that writes HTTP itself.
 * @type {(...values: Parameters<typeof signedHeaders>) => string}
 */
export function signedHeaderLines(app, values) {
  const headers = Object.entries(signedHeaders(app, values));
  return headers.map(([name, value]) => `${name}: ${value}`).join('\r\n');
}

/**
 * The headers that prove one request to the server API.
 *
 * @param {App} app
 * @param {{route: string, query?: string, body?: string | Uint8Array, time?: number, until?: number}} request
 *   a POST request
 */
export function proofHeaders({ key, secret }, { route, query = '', body = '', time = Date.now(), until }) {
  const parts = [time, until ?? time + 300_000, randomUUID(), createHash('sha256').update(body).digest('hex')];
  const proofKey = createHmac('sha256', secret).update('hongyan call proof').digest();
  const mac = createHmac('sha256', proofKey).update(['POST', route, query, key, ...parts].join('\n'));
  return { 'App-Key': key, 'Hongyan-Proof': [...parts, mac.digest('hex')].join('.') };
}
