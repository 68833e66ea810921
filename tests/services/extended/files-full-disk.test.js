/** Files on a small disk, and on one that is below `store.reserve`. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdirSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { job } from '../../support/admin.js';
import { needs } from '../../support/needs.js';
import { text } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';
import { MIB, apiUpload, download, startNode, user, has, randomFile } from '../support/files.js';

const skip = needs('linux', 'user namespaces');

/** Starts a node whose data directory is a file system of 160 MiB, which only that node sees. */
function startOnSmallDisk(t, settings) {
  return startNode(t, settings, (node) => {
    const script = join(node.directory, 'small-disk');
    mkdirSync(node.data);
    writeFileSync(
      script,
      `#!/bin/sh\nexec unshare -rm sh -c 'mount -t tmpfs -o size=160m none "${node.data}" && exec "$@"' - "${node.binary}" "$@"\n`,
      { mode: 0o755 },
    );
    node.binary = script;
  });
}

test('on a small disk, uploads stop before messages do, and go on after a deletion', { skip }, async (t) => {
  const node = await startOnSmallDisk(t, { 'files.reserve': 100 });
  const [ann, blob] = [await user(t, node, 'ann'), new Blob([randomBytes(8 * MIB)])];
  const results = await Promise.allSettled(Array.from({ length: 12 }, () => ann.upload(blob)));
  assert.deepEqual(new Set(results.map(({ reason }) => reason?.code)), new Set([undefined, 'disk_full']));
  const { files } = await ann.files();
  assert.equal(files.length, results.filter(({ value }) => value).length);
  const refused = await apiUpload(node, {}, new Blob([blob, randomBytes(MIB)]).stream());
  assert.match(refused.errorMessage, /disk space/);
  await ann.send(text('chat goes on'));
  await ann.deleteFile(files[0].url);
  await until(() => ann.upload(blob).catch((error) => assert.equal(error.code, 'disk_full')));
});

test('a deletion and the retention free the space of a full node', { skip }, async (t) => {
  const node = await startOnSmallDisk(t, { 'store.reserve': 100, 'files.retention': 6 / 86_400 });
  const disk = { data: `/proc/${node.process.pid}/root${node.data}` };
  const expiry = job(disk, 'file_expiry');
  await expiry.hold();
  const [deleted, expired] = [await randomFile(node, MIB), await randomFile(node, MIB)];
  const { bavail, bsize } = statfsSync(disk.data);
  writeFileSync(join(disk.data, 'other'), Buffer.alloc(bavail * bsize - 90 * MIB));
  assert.match((await apiUpload(node, {}, 'x')).errorMessage, /disk space/);
  await job(disk, 'free_space').run();

  const answer = node.api('file/delete', { url: deleted.url });
  await until(() => !has(disk, deleted.url), 'the deleted file is gone');
  assert.equal((await answer).code, 200);

  assert.ok(has(disk, expired.url));
  await expiry.release();
  await until(() => !has(disk, expired.url), 'the expired file is gone');
});

test('a recall at a full node ends the link', { skip }, async (t) => {
  const node = await startOnSmallDisk(t, { 'store.reserve': 100, 'files.reserve': 0 });
  const disk = { data: `/proc/${node.process.pid}/root${node.data}` };
  const ann = await user(t, node, 'ann');
  const { url } = await ann.upload(new Blob(['x']));
  const message = await ann.send({ kind: 1, target: 'bo', type: 'RC:FileMsg', content: { fileUrl: url } });
  const { bavail, bsize } = statfsSync(disk.data);
  writeFileSync(join(disk.data, 'other'), Buffer.alloc(bavail * bsize - 90 * MIB));
  await job(disk, 'free_space').run();

  await ann.recall(message);
  await until(async () => (await download(url)).status === 410, 'the link has ended');
});
