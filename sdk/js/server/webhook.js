/** Requests of webhooks, signed as https://www.standardwebhooks.com describes. */

import { Buffer } from 'node:buffer';
import { createHmac, timingSafeEqual } from 'node:crypto';

/** @typedef {{get(name: string): string | null} | Record<string, string | string[] | undefined>} RequestHeaders */

const TOLERANCE_SECONDS = 300;

/** A request is not from a node of this app, or is too old. Answer it with the status 401. */
export class WebhookError extends Error {
  name = 'WebhookError';
  /** Express answers an uncaught error with this status. */
  status = 401;
}

/** @param {RequestHeaders} headers @param {string} name in lower case */
function header(headers, name) {
  const value =
    typeof headers.get === 'function'
      ? headers.get(name)
      : Object.entries(headers).find(([given]) => given.toLowerCase() === name)?.[1];
  if (!value) throw new WebhookError(`The header ${name} is missing.`);
  return String(value);
}

/** @param {string} given @param {string} expected */
function equalsInConstantTime(given, expected) {
  const bytes = Buffer.from(given);
  return bytes.length === expected.length && timingSafeEqual(bytes, Buffer.from(expected));
}

/** A body is a JSON list of events, or a form with one event. @param {string} body */
function parseEvents(body) {
  if (body.startsWith('[')) return JSON.parse(body);

  const form = new URLSearchParams(body);
  const receivers = form.has('groupUserIds') ? { groupUserIds: form.getAll('groupUserIds') } : {};
  return [{ ...Object.fromEntries(form), ...receivers }];
}

/**
 * @param {string} secret
 * @param {string | Uint8Array} body
 * @param {RequestHeaders} headers
 * @returns {import('./events.js').WebhookEvent[]}
 */
export function verifyWebhook(secret, body, headers) {
  if (typeof body !== 'string' && !(body instanceof Uint8Array)) {
    throw new TypeError('The body of a webhook must be the raw text or bytes. Do not parse it first.');
  }
  const bytes = Buffer.from(body);
  const id = header(headers, 'webhook-id');
  const timestamp = header(headers, 'webhook-timestamp');
  // While the app has several secrets, there is a signature for each.
  const signatures = header(headers, 'webhook-signature').split(' ');

  const expected = `v1,${createHmac('sha256', secret).update(`${id}.${timestamp}.`).update(bytes).digest('base64')}`;
  if (!signatures.some((given) => equalsInConstantTime(given, expected))) {
    throw new WebhookError("The signature is wrong. Check the app's secret, and pass the body as it has arrived.");
  }

  const isRecent = Math.abs(Date.now() / 1000 - Number(timestamp)) <= TOLERANCE_SECONDS;
  if (!isRecent) throw new WebhookError(`The timestamp is more than ${TOLERANCE_SECONDS} s from this machine's clock.`);

  return parseEvents(bytes.toString());
}
