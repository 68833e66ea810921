/** HTTP requests to a node: the server API, and the routes for users. None of them throws. */

import { request } from 'node:http';
import { proofHeaders, signedHeaders } from '../../support/signing.js';
import { ifLate, until } from '../../support/wait.js';
import { Outcome } from './outcome.js';

export const APP = { key: 'test', secret: 'not-a-secret-but-a-test-of-three-nodes' };
/** The app of the well-meaning user. */
export const SITE = { key: 'site', secret: 'not-a-secret-but-a-site-with-default-limits' };

const signedBy = (app) => signedHeaders(app, { timestamp: '1' });
export const SIGNED = signedBy(APP);

/**
 * `target` is a path at the node's address for clients, or a URL of the node.
 * @returns {Promise<{status: number | 'lost' | 'silent', bytes?: Buffer, json?: any}>}
 */
export async function http(node, method, target, { headers, body } = {}) {
  const outgoing = request(new URL(target, node.url), { method, headers, agent: false });
  const response = new Promise((resolve) => {
    outgoing.on('error', () => resolve({ status: 'lost' }));
    outgoing.on('response', (incoming) => resolve(read(incoming)));
  });
  outgoing.end(body);

  try {
    return await until(response).catch(ifLate({ status: 'silent' }));
  } finally {
    outgoing.destroy();
  }
}

async function read(incoming) {
  const chunks = await incoming.toArray().catch(() => undefined);
  if (!chunks) return { status: 'lost' };

  const bytes = Buffer.concat(chunks);
  const isJson = incoming.headers['content-type']?.startsWith('application/json');
  return { status: incoming.statusCode, bytes, json: isJson ? JSON.parse(bytes) : undefined };
}

export function outcomeOf({ status, json }) {
  if (status === 200) return Outcome.ok(json);
  if (status === 503 || status === 429) return Outcome.unknown('busy', json);
  if (status < 500 || status === 507) return Outcome.refused(`${json?.code ?? status}`, json);
  return Outcome.unknown(`${status}`, json);
}

/** Calls the server API. A field whose value is a list is repeated. */
export async function call(node, path, fields, app = APP) {
  const pairs = Object.entries(fields).flatMap(([name, value]) => [value ?? []].flat().map((one) => [name, one]));
  const headers = { ...signedBy(app), 'content-type': 'application/x-www-form-urlencoded' };
  return outcomeOf(await http(node, 'POST', `/${path}.json`, { headers, body: `${new URLSearchParams(pairs)}` }));
}

/** Makes a plain call, such as `messages/send`. The code of a refusal is its HTTP status. */
export async function callPlain(node, name, fields) {
  const route = `/api/${name}`;
  const body = JSON.stringify(fields);
  const headers = { ...proofHeaders(APP, { route, body }), 'content-type': 'application/json' };
  return outcomeOf(await http(node, 'POST', route, { headers, body }));
}

/** A request with a user's token. */
export async function asUser(node, token, method, path, body) {
  const headers = { authorization: `Bearer ${token.value}` };
  return outcomeOf(await http(node, method, path, { headers, body: body && JSON.stringify(body) }));
}
