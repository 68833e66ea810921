/** Files on the disks of a cluster: the second copy, and lost nodes. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { until } from '../support/wait.js';
import { MIB, apiUpload, assertContent, at, download, has, request, startCluster } from './support/files.js';

const holders = (nodes, url) => nodes.filter((node) => node.running && has(node, url));

test('any node takes parts and answers links, and files survive their nodes', async (t) => {
  const nodes = await startCluster(t, ['a', 'b', 'c'], { 'files.repair_delay': 1 });
  const [a, b, c] = nodes;
  const [token, bytes] = [await a.token('ann'), randomBytes(2 * MIB + 5)];
  const { id, parts } = await request(a, token, 'POST', '/v1/uploads', { size: bytes.length });
  for (const [i, { url, offset, size }] of parts.entries()) {
    assert.equal((await request(b, token, 'GET', `/v1/uploads/${id}`)).received, offset);
    assert.equal(
      (await fetch(nodes[i].url + url, { method: 'PUT', body: bytes.subarray(offset, offset + size) })).status,
      200,
    );
  }
  const { url } = await request(c, token, 'POST', `/v1/uploads/${id}/finish`);
  assert.equal(holders(nodes, url).length, 2);
  for (const node of nodes) {
    await assertContent(at(node, url), bytes);
    assert.ok((await download(at(node, url), { range: `bytes=${MIB - 3}-` })).bytes.equals(bytes.subarray(MIB - 3)));
  }

  const doomed = await apiUpload(a, {}, 'deleted while its node is down');
  await until(
    async () =>
      (await download(at(b, doomed.url))).status === 200 && (await download(at(c, doomed.url))).status === 200,
  );
  await a.kill();
  for (const node of [b, c]) await assertContent(at(node, url), bytes);
  assert.equal((await b.api('file/delete', { url: doomed.url })).code, 200);
  await until(() => holders(nodes, url).length === 2, 'the lost copy is replaced');
  await a.start();
  await until(() => !nodes.some((node) => has(node, doomed.url)), 'all nodes have deleted the file');
  await until(() => holders(nodes, url).length === 2, 'the third copy is deleted');
});

test('a node says that a file does not exist only while it is linked to all others', async (t) => {
  const [a, b] = await startCluster(t, ['a', 'b']);
  const answer = async () => {
    const response = await fetch(`${a.url}/v1/files/${'0'.repeat(32)}`);
    return `${response.status} ${(await response.json()).code}`;
  };
  assert.equal(await answer(), '404 not_found');

  await b.kill();
  await until(async () => (await answer()) === '503 node_unreachable', 'the node is in doubt');
  await b.start();
  await until(async () => (await answer()) === '404 not_found', 'the node is sure again');
});
