/** Files on the disks of a cluster: the second copy, lost nodes, drain, backup and import. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { DEADLINE, until } from '../support/wait.js';
import {
  MIB,
  admin,
  apiUpload,
  assertContent,
  at,
  download,
  has,
  onDisk,
  request,
  run,
  startCluster,
  startNode,
  user,
} from './support/files.js';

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

test('a backup has the files of all nodes, import copies them, and a drain leaves none behind', async (t) => {
  const nodes = await startCluster(t, ['a', 'b', 'c']);
  const [a, b, c] = nodes;
  const ann = await user(t, a, 'ann');
  const files = [];
  while (files.length < 3 || files.every(({ url }) => has(c, url))) {
    const bytes = randomBytes(MIB + 1);
    files.push({ bytes, ...(await ann.upload(new Blob([bytes]))) });
  }
  for (const { url, bytes } of files) await assertContent(at(c, url), bytes);
  const directory = join(c.data, '..');
  const backup = await run(['backup', join(directory, 'backup'), ...admin(c)]);
  assert.equal(backup.code, 0, backup.text);

  const restored = await startNode(t);
  await restored.kill();
  rmSync(restored.data, { recursive: true });
  writeFileSync(join(directory, 'old.toml'), `data = ${JSON.stringify(join(directory, 'backup'))}`);
  const imported = await run(['import', join(directory, 'old.toml'), '--data', restored.data]);
  assert.equal(imported.code, 0, imported.text);
  await restored.start();
  for (const { url, bytes } of files) await assertContent(at(restored, url), bytes);

  for (const path of [...onDisk(b), ...onDisk(c)]) rmSync(path);
  await ann.disconnect();
  const drained = await run(['drain', '--timeout', '60', ...admin(a)]);
  assert.equal(drained.code, 0, drained.text);
  for (const { url, bytes } of files) await assertContent(at(b, url), bytes);

  rmSync(join(b.data, 'files'), { recursive: true, force: true });
  rmSync(join(c.data, 'files'), { recursive: true, force: true });
  assert.equal((await (await fetch(at(b, files[0].url))).json()).code, 'node_unreachable');
  const incomplete = await run(['backup', join(directory, 'incomplete'), ...admin(c)]);
  assert.deepEqual(
    [incomplete.code, incomplete.text.includes(`lacks ${files.length} of ${files.length} files`)],
    [1, true],
    incomplete.text,
  );
});

test('an upload begins again elsewhere if its node is lost', async (t) => {
  const [a, b] = await startCluster(t, ['a', 'b']);
  const [ann, bytes] = [await user(t, a, 'ann', { node: 'nearest' }), randomBytes(12 * MIB)];
  const first = ann.node.name === 'a' ? a : b;
  const file = await ann.upload(new Blob([bytes]), {
    timeout: DEADLINE,
    onProgress: ({ loaded }) => loaded > 4 * MIB && first.kill(),
  });
  assert.equal(first.running, false);
  await assertContent(ann.fileUrl(file.url), bytes);
});
