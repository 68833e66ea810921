/** The proof that a request is from the app's back end. It is valid for one request, and for five minutes. */

import { createHash, createHmac } from 'node:crypto';

/**
 * Returns the value of the `Hongyan-Proof` header of a `POST`.
 *
 * @param {{key: string, secret: string}} app
 * @param {{route: string, query: string, body: string | Uint8Array}} request `route` lacks the prefix of a proxy
 * @param {number} time in milliseconds
 * @param {string} nonce
 */
export function prove({ key, secret }, { route, query, body }, time, nonce) {
  const bodyHash = createHash('sha256').update(body).digest('hex');
  // A key of its own keeps a proof from being valid as a token, or as the signature of a webhook.
  const proofKey = createHmac('sha256', secret).update('hongyan call proof').digest();

  const text = ['POST', route, query, key, time, nonce, bodyHash].join('\n');
  const mac = createHmac('sha256', proofKey).update(text).digest('hex');
  return `${time}.${nonce}.${bodyHash}.${mac}`;
}
