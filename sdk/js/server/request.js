/** One request to a node, and the failures that all calls have in common. */

import { randomUUID } from 'node:crypto';
import { CallError } from './call-error.js';
import { prove } from './proof.js';

export const NO_ANSWER = 0;

/**
 * @typedef {object} Request
 * @property {string} path The name of the call in errors.
 * @property {string} route
 * @property {string} query Without the `?`.
 * @property {string} type
 * @property {string | Uint8Array<ArrayBuffer>} body
 */

/** @param {string} path @param {string} route @param {string} json @returns {Request} */
export function jsonRequest(path, route, json) {
  return { path, route, query: '', type: 'application/json', body: json };
}

/**
 * With a file, the fields are in the query.
 *
 * @param {string} path
 * @param {string} route
 * @param {object} fields
 * @param {Uint8Array} file
 * @returns {Request}
 */
export function fileRequest(path, route, fields, file) {
  const given = Object.entries(fields).filter(([, value]) => value != null);
  const query = String(new URLSearchParams(given));
  return { path, route, query, type: 'application/octet-stream', body: new Uint8Array(file) };
}

/** @param {string} text @returns {Record<string, any> | undefined} */
function parseObject(text) {
  try {
    return text.startsWith('{') ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Sends a request with a new proof. `answer` is missing unless the body of the response is a JSON object.
 *
 * @param {import('./backend.js').App} app
 * @param {Request} request
 */
export async function post(app, request) {
  const { path, route, query, type, body } = request;
  const proof = prove(app, request, Date.now(), randomUUID());

  try {
    const response = await fetch(app.url + route + (query ? `?${query}` : ''), {
      method: 'POST',
      headers: { 'App-Key': app.key, 'Hongyan-Proof': proof, 'Content-Type': type },
      body,
      signal: AbortSignal.timeout(app.timeout),
      // A redirect would pass the request to another host.
      redirect: 'manual',
    });
    return { status: response.status, answer: parseObject(await response.text()) };
  } catch (cause) {
    const error = /** @type {Error & {cause?: Error}} */ (cause);
    const reason = `no answer: ${error.cause?.message || error.message}`;
    throw new CallError(path, NO_ANSWER, reason, { kind: 'no_answer', cause });
  }
}

/** @param {string} path @param {number} status */
export function notFromNode(path, status) {
  return new CallError(path, NO_ANSWER, `the answer with status ${status} is not from a node`, { kind: 'no_answer' });
}

/** @param {string} path @param {number} code */
export function oldNode(path, code) {
  const reason = 'the node is older than this package. Upgrade all nodes to 0.7 or later.';
  return new CallError(path, code, reason, { kind: 'old_node' });
}
