/** Nodes, clients and requests for the tests of files. */

import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { closeSync, existsSync, openSync, readFileSync, readSync, readdirSync, writeSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { basename, join } from 'node:path';
import { levelReached, statusOf } from '../../support/admin.js';
import { Cluster } from '../../support/cluster.js';
import { binary, runCommand } from '../../support/node-process.js';
import { RealNode, environment } from '../../support/real-node.js';
import { client } from '../../support/sdk-client.js';
import { signedHeaders } from '../../support/signing.js';
import { until } from '../../support/wait.js';

export const MIB = 1 << 20;
export const PNG = Buffer.from('89504e470d0a1a0a0000000d49484452', 'hex');

export const sha256 = (bytes) => createHash('sha256').update(bytes).digest('hex');

/** Settings as environment variables. The reserves are small, so that the tests need little free space. */
export function variables(settings = {}) {
  const all = { 'store.reserve': 16, 'files.reserve': 16, ...settings };
  return Object.fromEntries(
    Object.entries(all).map(([key, value]) => [`HONGYAN_${key.replace('.', '_').toUpperCase()}`, String(value)]),
  );
}

/** A node without peers. `t.after` removes it. */
export async function startNode(t, settings, prepare = () => {}) {
  const node = new RealNode(binary, variables(settings));
  prepare(node);
  t.after(() => (node.process.signalCode ? undefined : node.remove()));
  await node.start();
  return node;
}

export async function startCluster(t, names, settings, program = binary) {
  const cluster = new Cluster(program, names);
  cluster.settings = variables(settings);
  t.after(() => cluster.stop());
  await cluster.start();
  const nodes = [...cluster.nodes.values()];
  if (program === binary) await levelReached(...nodes);
  else for (const node of nodes) await until(async () => (await statusOf(node)).level > 0, 'a feature level');
  return nodes;
}

/** A connected client that stays at `url`. */
export async function user(t, node, name, options = {}) {
  const one = client(node, { node: 'home', ...options });
  t.after(() => one.disconnect());
  one.userToken = await node.token(name);
  await one.connect(one.userToken);
  return one;
}

/** A request with a user's token. Resolves to the JSON of the response, and its status. */
export async function request(node, token, method, path, body) {
  const response = await fetch(node.url + path, {
    method,
    headers: { authorization: `Bearer ${token}` },
    body: body && JSON.stringify(body),
  });
  return { status: response.status, ...(await response.json()) };
}

/** Calls `file/upload` of the server API. */
export async function apiUpload(node, query, body, app = environment.HONGYAN_APPS, call = 'upload') {
  const [key, secret] = app.split(':');
  const headers = signedHeaders({ key, secret }, { timestamp: '1' });
  return (
    await fetch(`${node.url}/file/${call}.json?${new URLSearchParams(query)}`, {
      method: 'POST',
      headers,
      body,
      duplex: 'half',
    })
  ).json();
}

export async function download(url, headers) {
  const response = await fetch(url, { headers });
  return { status: response.status, headers: response.headers, bytes: Buffer.from(await response.arrayBuffer()) };
}

export async function assertContent(url, bytes) {
  const got = await download(url);
  assert.deepEqual([got.status, sha256(got.bytes)], [200, sha256(bytes)], got.status === 200 ? url : String(got.bytes));
}

/** The link to the same file at another node. */
export const at = (node, url) => `${node.url}/v1/files/${basename(url)}`;

/** The paths of all files that a node has for uploads, complete or not. */
export function onDisk(node) {
  const root = join(node.data, 'files');
  try {
    const entries = existsSync(root) ? readdirSync(root, { recursive: true, withFileTypes: true }) : [];
    return entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  } catch (error) {
    if (error.code === 'ENOENT') return onDisk(node); // the node has just deleted a directory
    throw error;
  }
}

/** The path of a node's copy of a file. */
export const pathOf = (node, url) => join(node.data, 'files', basename(url).slice(0, 2), basename(url));

export const has = (node, url) => existsSync(pathOf(node, url));

/** Runs a command of the program. */
export function run(args, settings) {
  return runCommand(args, { ...environment, ...variables(settings) });
}

/** Forwards TCP connections to the port that `target` returns. `t.after` closes it. */
export async function startProxy(t, target, onSent = () => {}) {
  const sockets = new Set();
  const proxy = { isDown: false, cut: () => sockets.forEach((socket) => socket.destroy()) };
  const server = createServer((near) => {
    if (proxy.isDown) return void near.destroy();
    const far = connect(target(), '127.0.0.1');
    near.on('data', (chunk) => onSent(chunk.length));
    for (const [from, to] of [
      [near, far],
      [far, near],
    ]) {
      sockets.add(from);
      from.setNoDelay().pipe(to);
      from
        .on('error', () => to.destroy())
        .on('close', () => {
          sockets.delete(from);
          to.destroySoon();
        });
    }
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => {
    server.close();
    proxy.cut();
  });
  return Object.assign(proxy, { url: `http://127.0.0.1:${server.address().port}` });
}

export const portOf = (url) => Number(new URL(url).port);

/** Whether a node's copy has exactly these bytes. */
export function hasBytes(node, url, bytes) {
  try {
    return readFileSync(pathOf(node, url)).equals(bytes);
  } catch (error) {
    if (error.code === 'ENOENT') return false;
    throw error;
  }
}

/** Changes one byte of a node's copy. */
export function flip(node, url, offset) {
  const [file, byte] = [openSync(pathOf(node, url), 'r+'), Buffer.alloc(1)];
  readSync(file, byte, 0, 1, offset);
  writeSync(
    file,
    byte.map((value) => value ^ 1),
    0,
    1,
    offset,
  );
  closeSync(file);
}

/** Uploads random bytes through the server API. */
export async function randomFile(node, size) {
  const bytes = randomBytes(size);
  const { url, errorMessage } = await apiUpload(node, {}, bytes);
  return { bytes, url: url ?? assert.fail(errorMessage) };
}

/** The flag that names a node of a cluster to a command. */
export const admin = (node) => ['--admin-listen', new URL(node.admin).host];

/** Starts a node of a cluster again, with some other settings. */
export async function restart(node, settings = {}) {
  await node.kill();
  await node.start(...Object.entries(settings).flatMap(([key, value]) => ['--set', `${key}=${value}`]));
  await node.cluster.linked();
}
