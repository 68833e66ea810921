/** The proof that a request is from the app's back end. It is valid for one request, and until a time. */

import { createHash, createHmac } from 'node:crypto';

/**
 * Returns the value of the `Hongyan-Proof` header of a `POST`.
 *
 * @param {{key: string, secret: string}} app
 * @param {{route: string, query: string, body: string | Uint8Array}} request `route` lacks the prefix of a proxy
 * @param {{time: number, until: number}} validity in milliseconds, by the clock of the node
 * @param {string} nonce
 */
export function prove({ key, secret }, { route, query, body }, { time, until }, nonce) {
  const bodyHash = createHash('sha256').update(body).digest('hex');
  // A key of its own keeps a proof from being valid as a token, or as the signature of a webhook.
  const proofKey = createHmac('sha256', secret).update('hongyan call proof').digest();

  const text = ['POST', route, query, key, time, until, nonce, bodyHash].join('\n');
  const mac = createHmac('sha256', proofKey).update(text).digest('hex');
  return `${time}.${until}.${nonce}.${bodyHash}.${mac}`;
}
