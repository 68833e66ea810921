/** The files of the last release, and clusters in which it still runs. */

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';
import { statusOf } from '../../support/admin.js';
import { binary } from '../../support/node-process.js';
import { until } from '../../support/wait.js';
import { beginForm } from '../support/features.js';
import {
  assertContent,
  at,
  download,
  flip,
  has,
  hasBytes,
  pathOf,
  randomFile,
  request,
  restart,
  startCluster,
  user,
} from '../support/files.js';
import { lastRelease, skip } from '../support/mixed-cluster.js';

function upgrade(node) {
  node.cluster.binary = binary;
  return restart(node);
}

test('old and new nodes exchange, replace and delete files', { skip }, async (t) => {
  const [a, b] = await startCluster(t, ['a', 'b'], {}, lastRelease);
  await upgrade(a);
  const files = [await randomFile(a, 200_000), await randomFile(b, 200_000)];
  const haveCopies = () => files.every(({ url, bytes }) => hasBytes(a, url, bytes) && hasBytes(b, url, bytes));
  assert.ok(haveCopies());
  const token = await a.token('ann');
  const keyed = await beginForm(b, 'keyed', { key: 'k' }).finish(
    (await request(b, token, 'POST', '/v1/uploads/token')).token,
  );
  assert.equal((await request(a, token, 'GET', '/v1/uploads?key=k')).url, at(a, keyed.url));
  await a.kill();
  rmSync(a.data, { recursive: true });
  await a.start();
  await until(haveCopies, 'the new node has its copies again');

  const [{ url }] = files;
  flip(a, url, 0);
  rmSync(pathOf(b, url));
  assert.notEqual(
    (await download(at(b, url)).catch(() => ({}))).status,
    200,
    'the new node gives the old one no damaged bytes',
  );
  for (const file of files) assert.equal((await b.api('file/delete', { url: file.url })).code, 200);
  await until(
    async () =>
      !files.some((file) => has(a, file.url) || has(b, file.url)) && (await statusOf(a)).problems.length === 0,
    'the files are gone',
  );
});

test(
  'after the upgrade, an older key belongs to its user, and an older file outlasts its message',
  { skip },
  async (t) => {
    const [node] = await startCluster(t, ['a'], {}, lastRelease);
    const [ann, bo] = [await node.token('ann'), await node.token('bo')];
    const find = (token) => request(node, token, 'GET', '/v1/uploads?key=k');
    const upload = async (token, content) =>
      beginForm(node, content, { key: 'k' }).finish((await request(node, token, 'POST', '/v1/uploads/token')).token);
    const older = await upload(ann, 'older');

    await upgrade(node);
    await assertContent((await find(ann)).url, 'older');
    assert.equal((await find(bo)).code, 'not_found');
    const newer = await upload(ann, 'newer');
    await assertContent((await find(ann)).url, 'newer');

    const client = await user(t, node, 'ann');
    for (const { url } of [older, newer])
      await client.recall(await client.send({ kind: 1, target: 'bo', type: 'RC:FileMsg', content: { fileUrl: url } }));
    await until(async () => (await download(newer.url)).status === 410, 'the newer link has ended');
    await assertContent(at(node, older.url), 'older');
  },
);
