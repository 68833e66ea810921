/** One request to a node, and the failures that all calls have in common. */

import { randomUUID } from 'node:crypto';
import { CallError } from './call-error.js';
import { prove } from './proof.js';

export const NO_ANSWER = 0;
const UNAUTHORIZED = 401;
const MAX_PROOF_LIFETIME_MS = 300_000;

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
 * Sends a request. `answer` is missing unless the body of the response is a JSON object.
 *
 * @param {import('./backend.js').App} app
 * @param {Request} request
 */
export async function post(app, request) {
  const result = await postOnce(app, request);
  const nodeTime = result.answer?.nodeTime;
  if (result.status !== UNAUTHORIZED || !Number.isSafeInteger(nodeTime)) return result;

  // The node has refused the time of the proof, so the request has had no effect.
  app.clockOffset = nodeTime - Date.now();
  return postOnce(app, request);
}

/**
 * The proof expires with the timeout, so a call that was given up cannot begin later.
 *
 * @param {import('./backend.js').App} app
 * @param {Request} request
 */
async function postOnce(app, request) {
  const { path, route, query, type, body } = request;
  const now = Date.now();
  const time = now + app.clockOffset;
  const until = time + Math.min(app.timeout, MAX_PROOF_LIFETIME_MS);
  const proof = prove(app, request, { time, until }, randomUUID());

  try {
    const response = await fetch(app.url + route + (query ? `?${query}` : ''), {
      method: 'POST',
      // `user/token/expire` converts its `time` by `Timestamp`, so that header is not corrected.
      headers: { 'App-Key': app.key, 'Hongyan-Proof': proof, Timestamp: String(now), 'Content-Type': type },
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
