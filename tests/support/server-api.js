/** Calls of the server API, signed for the app that the nodes of tests have. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:http';
import { proofHeaders, signedHeaders } from './signing.js';

export const KEY = 'test';
export const SECRET = 'not-a-secret-but-a-test';
const APP = { key: KEY, secret: SECRET };

/**
 * Sends a form, and returns the JSON of the response.
 *
 * @param {string} url of the node
 * @param {string} path such as `user/getToken`
 * @param {Record<string, string> | string[][]} fields
 */
export async function callApi(url, path, fields) {
  const timestamp = String(Math.floor(Date.now() / 1000));
  const headers = { ...signedHeaders(APP, { timestamp }), 'content-type': 'application/x-www-form-urlencoded' };
  const response = await fetch(`${url}/${path}.json`, { method: 'POST', headers, body: new URLSearchParams(fields) });
  return response.json();
}

/** Sends a JSON body, and returns the JSON of the response. @param {{url: string}} node */
export async function callJson(node, path, body) {
  const headers = { ...signedHeaders(APP), 'content-type': 'application/json' };

  // Benchmarks make many calls, and `fetch` needs several times the CPU time.
  const outgoing = request(`${node.url}/${path}.json`, { method: 'POST', headers });
  const [response] = await once(outgoing.end(JSON.stringify(body)), 'response');
  return JSON.parse(Buffer.concat(await response.toArray()));
}

/** Sends a JSON body, and asserts that the call succeeds. @param {{url: string}} node */
export async function call(node, path, body) {
  const answer = await callJson(node, path, body);
  assert.equal(answer.code, 200, JSON.stringify(answer));
  return answer;
}

/**
 * Makes a plain call, and returns its answer. A failure is thrown as an `Error` with `status` and `error`.
 *
 * @param {{url: string}} node
 * @param {string} name such as `users/put`
 * @param {Record<string, any>} [fields]
 * @param {{app?: import('./signing.js').App, bytes?: string | Uint8Array}} [options] `bytes` is a file. It is
 *   sent as the body, and the fields as the query.
 */
export async function callPlain(node, name, fields = {}, { app = APP, bytes } = {}) {
  const route = `/api/${name}`;
  const isFile = bytes !== undefined;
  const query = isFile ? String(new URLSearchParams(fields)) : '';
  const body = bytes ?? JSON.stringify(fields);
  const type = isFile ? 'application/octet-stream' : 'application/json';
  const headers = { ...proofHeaders(app, { route, query, body }), 'content-type': type };

  const response = await fetch(`${node.url}${route}${query && `?${query}`}`, { method: 'POST', headers, body });
  const answer = await response.json();
  if (!response.ok) throw Object.assign(new Error(answer.message), { status: response.status, error: answer.error });
  return answer;
}

/**
 * @param {{api: Function}} server a node, or anything else with its `api`
 * @param {string} groupId
 * @param {string} groupName
 * @param {string[]} members
 */
export function createGroup(server, groupId, groupName, members) {
  return server.api('group/create', [
    ['groupId', groupId],
    ['groupName', groupName],
    ...members.map((user) => ['userId', user]),
  ]);
}

/**
 * Sends a text message.
 *
 * @param {{api: Function}} server a node, or anything else with its `api`
 * @param {'private' | 'system' | 'group'} kind
 * @param {string} fromUserId
 * @param {string} to
 * @param {string} content
 * @param {object} [more] further fields
 */
export function publishText(server, kind, fromUserId, to, content, more) {
  const receiver = kind === 'group' ? { toGroupId: to } : { toUserId: to };
  const message = { fromUserId, ...receiver, objectName: 'RC:TxtMsg', content: JSON.stringify({ content }) };
  return server.api(`message/${kind}/publish`, { ...message, ...more });
}
