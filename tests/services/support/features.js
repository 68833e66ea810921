/** Nodes with webhooks and push, for tests of several features at once. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { Nodes } from '../../support/configured-nodes.js';
import { Backend } from './backend.js';
import { PushService } from './push.js';
import { RongClient } from './rong-client.js';
import { withPlainBlocks } from './tables.js';
import { Users } from './users.js';
import { Receiver } from './webhooks.js';

const SETTINGS = { 'push.allow_hosts': '127.0.0.1', 'push.delay': 0.5, 'store.reserve': 16, 'files.reserve': 16 };

/** Starts `count` nodes whose app has these webhooks, until the end of the test. Each node gets a `backend`. */
export async function start(t, { count = 1, hooks = [], settings = () => {} } = {}) {
  const [receiver, service, group, users] = [
    await new Receiver().start(),
    await PushService.start(),
    new Nodes(),
    new Users(),
  ];
  t.after(async () => {
    await Promise.all([users.disconnect(), ...group.nodes.map((node) => node.backend?.close())]);
    await group.remove();
    receiver.stop();
    service.stop();
  });
  const nodes = await group.start(count, receiver.hooks(...hooks), { ...SETTINGS, ...(await settings()) });
  for (const node of nodes) node.backend = new Backend(node);
  const [east, west] = nodes;
  return { receiver, service, users, nodes, east, west, node: east, backend: east.backend, directory: group.directory };
}

/** Runs a command that has to succeed, and returns its output. */
export async function succeeds(node, ...words) {
  const { code, text } = await node.command(...words);
  assert.equal(code, 0, text);
  return text;
}

/** A client of RongCloud's protocol that has caught up. */
export async function vendorClient(node, token, options) {
  const client = await RongClient.connect(node.url, token, options);
  await client.live;
  return client;
}

/** The texts of the form MARK-word in some bytes. */
export function marksIn(bytes) {
  const found = new Set();
  for (const mark of ['MARK-', 'mark-']) {
    for (let at = bytes.indexOf(mark); at >= 0; at = bytes.indexOf(mark, at + 1))
      found.add(/^[a-z]*/.exec(bytes.toString('latin1', at + 5, at + 25))[0]);
  }
  return [...found].sort();
}

/** The same for the files below a directory. */
export function marksBelow(directory) {
  const read = (file) => {
    try {
      return marksIn(withPlainBlocks(readFileSync(join(file.parentPath, file.name))));
    } catch (error) {
      assert.equal(error.code, 'ENOENT');
      return [];
    }
  };
  return [
    ...new Set(
      readdirSync(directory, { recursive: true, withFileTypes: true })
        .filter((file) => file.isFile())
        .flatMap(read),
    ),
  ].sort();
}

/**
 * Begins the form of RongCloud's clients, whose token follows the file. `from` is a loopback address.
 * `finish` sends the token. `response` resolves to the JSON of the response, with its `status`.
 */
export function beginForm(node, bytes, { from, key = '' } = {}) {
  const part = (name, more = '') => `--end\r\nContent-Disposition: form-data; name="${name}"${more}\r\n\r\n`;
  const outgoing = request(node.url, {
    method: 'POST',
    localAddress: from,
    agent: false,
    headers: { 'content-type': 'multipart/form-data; boundary=end' },
  });
  const response = new Promise((resolve, reject) =>
    outgoing.on('error', reject).on('response', async (incoming) => {
      resolve({ status: incoming.statusCode, ...JSON.parse(Buffer.concat(await incoming.toArray())) });
    }),
  );
  outgoing.write(`${part('key')}${key}\r\n${part('file', '; filename="a.bin"')}`);
  outgoing.write(bytes);
  return { response, finish: (token) => (outgoing.end(`\r\n${part('token')}${token}\r\n--end--\r\n`), response) };
}
