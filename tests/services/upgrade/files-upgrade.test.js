/**
 * Files of a version without checksums, and clusters in which it still runs. `TEST_WITHOUT_CHECKSUMS` names its
 * program. And the files of any release, whose program is `TEST_UPGRADE_FROM`.
 */

import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { basename } from 'node:path';
import { describe, test } from 'node:test';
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

const old = process.env.TEST_WITHOUT_CHECKSUMS;
const release = process.env.TEST_UPGRADE_HAS_LEVEL_2 && process.env.TEST_UPGRADE_FROM;

function upgrade(node) {
  node.cluster.binary = binary;
  return restart(node);
}

const filesOf = async (node) => (await statusOf(node)).files ?? {};

describe('an upgrade', { concurrency: true, skip: !old && 'TEST_WITHOUT_CHECKSUMS names no program' }, () => {
  test('old files get checksums when all their copies are equal, and different copies are kept', async (t) => {
    const [a, b] = await startCluster(t, ['a', 'b'], {}, old);
    const [equal, different] = [await randomFile(a, 200_000), await randomFile(a, 200_000)];
    flip(a, different.url, 9);
    const wrong = readFileSync(pathOf(a, different.url));
    await upgrade(a);
    await until(async () => (await filesOf(a)).unconfirmed === 0, 'the copies are counted');
    assert.equal((await filesOf(a)).without_checksum, 2);
    await assertContent(equal.url, equal.bytes);

    await upgrade(b);
    await until(
      async () => (await filesOf(a)).without_checksum === 1 && (await filesOf(a)).disputed === 1,
      'one file has a checksum',
    );
    assert.match((await statusOf(a)).problems.join(), new RegExp(`copies that differ.*${basename(different.url)}`));
    assert.deepEqual([hasBytes(a, different.url, wrong), hasBytes(b, different.url, different.bytes)], [true, true]);
    flip(a, equal.url, 100_000);
    await assertContent(equal.url, equal.bytes);

    rmSync(pathOf(a, different.url));
    await until(
      async () => hasBytes(a, different.url, different.bytes) && (await filesOf(a)).without_checksum === 0,
      'the other copy is used',
    );
  });

  test('old and new nodes exchange, replace and delete files', async (t) => {
    const [a, b] = await startCluster(t, ['a', 'b'], {}, old);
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
});

test(
  'after the upgrade, an older key belongs to its user, and an older file outlasts its message',
  { skip: !release && 'scripts/test-upgrade.sh runs this' },
  async (t) => {
    const [node] = await startCluster(t, ['a'], {}, release);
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
