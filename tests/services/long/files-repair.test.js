/** Lost and damaged copies: what is served and backed up, and what the status says. */

import assert from 'node:assert/strict';
import { appendFileSync, existsSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, test } from 'node:test';
import { metric, statusOf } from '../../support/admin.js';
import { until } from '../../support/wait.js';
import {
  MIB,
  admin,
  assertContent,
  at,
  download,
  flip,
  has,
  hasBytes,
  pathOf,
  randomFile,
  restart,
  run,
  startCluster,
} from '../support/files.js';

const BLOCK = 64 << 10;
const FULL = { 'files.reserve': 1_000_000_000 };

const isSound = async (node) => {
  const { problems, replicated } = await statusOf(node);
  return replicated && problems.length === 0;
};

async function backUp(node, name) {
  const data = join(node.data, '..', name);
  return { data, ...(await run(['backup', data, ...admin(node)])) };
}

describe('copies of files', { concurrency: 3 }, () => {
  test('damaged bytes are neither served nor backed up, and their copy is replaced', async (t) => {
    const [a, b] = await startCluster(t, ['a', 'b']);
    const damages = {
      changed: (url) => flip(a, url, MIB + 7),
      cut: (url) => truncateSync(pathOf(a, url), 10),
      longer: (url) => appendFileSync(pathOf(a, url), 'x'),
      'changed on both nodes': (url) => (flip(a, url, 5), flip(b, url, BLOCK + 5)),
    };
    for (const [name, damage] of Object.entries(damages)) {
      const [read, saved] = [await randomFile(a, 2 * MIB + 1), await randomFile(a, 2 * MIB + 1)];
      for (const { url } of [read, saved]) damage(url);
      assert.ok(
        (await download(read.url, { range: `bytes=${MIB}-${MIB + 9}` })).bytes.equals(
          read.bytes.subarray(MIB, MIB + 10),
        ),
        name,
      );
      await assertContent(read.url, read.bytes);
      const backup = await backUp(a, name);
      assert.equal(backup.code, 0, backup.text);
      assert.ok(hasBytes(backup, saved.url, saved.bytes), name);
      await until(
        () => [read, saved].every(({ url, bytes }) => hasBytes(a, url, bytes) && hasBytes(b, url, bytes)),
        `${name}: the copies are replaced`,
      );
    }
    await until(() => isSound(a), 'no problem is left');
  });

  test('the last copy stays although it is damaged, and only its good blocks are served', async (t) => {
    const [a, b] = await startCluster(t, ['a', 'b']);
    const { url, bytes } = await randomFile(a, 3 * MIB);
    flip(a, url, 2 * MIB);
    rmSync(pathOf(b, url));
    const damaged = readFileSync(pathOf(a, url));
    assert.ok((await download(url, { range: `bytes=0-${2 * MIB - 1}` })).bytes.equals(bytes.subarray(0, 2 * MIB)));
    await assert.rejects(download(url), 'the response breaks off');
    for (const node of [a, b])
      assert.equal((await download(at(node, url), { range: `bytes=${2 * MIB}-` })).status, 503);
    for (const node of [a, b])
      await until(async () => (await metric(node, 'hongyan_files_unavailable')) === 1, 'both nodes know');
    const status = await run(['status', ...admin(a)]);
    assert.equal(status.code, 1);
    const link = '  See docs/operations.md#uploaded-files-lack-a-copy';
    assert.match(status.text, new RegExp(`no good copy.*${basename(url)}\\n${link}\\n.*a damaged copy on a`));
    const backup = await backUp(a, 'backup');
    assert.deepEqual(
      [backup.code, /lacks 1 of 1 files/.test(backup.text), has(backup, url)],
      [1, true, false],
      backup.text,
    );
    assert.deepEqual([hasBytes(a, url, damaged), has(b, url)], [true, false]);

    writeFileSync(pathOf(a, url), bytes);
    await until(() => hasBytes(b, url, bytes), 'the restored file is copied');
  });

  test('a restart does not forget a damaged copy', async (t) => {
    const [a] = await startCluster(t, ['a']);
    // The node needs a second to find this again.
    const { url } = await randomFile(a, 16 * MIB);
    // A reading that began before the change would store its finding for the earlier version of the copy.
    await a.kill();
    flip(a, url, 15 * MIB);
    await restart(a);
    await assert.rejects(download(url));
    await until(() => existsSync(join(a.data, 'files-scrub.json')), 'the finding is stored');
    await restart(a);
    let files;
    await until(async () => ({ files } = await statusOf(a)) && files?.unconfirmed === 0, 'the copies are counted');
    assert.equal(files.damaged, 1);
  });

  test('a node that returns at once with an empty disk gets copies, and a restart causes none', async (t) => {
    const nodes = await startCluster(t, ['a', 'b', 'c']);
    const [a, b] = nodes;
    const files = await Promise.all(Array.from({ length: 16 }, () => randomFile(a, 2000)));
    const copies = () =>
      files.flatMap(({ url }) =>
        nodes.filter((node) => has(node, url)).map((node) => `${node.name} ${statSync(pathOf(node, url)).ino}`),
      );
    const before = copies();
    await restart(a);
    for (const node of nodes) await until(() => isSound(node), 'the copies are counted');
    assert.deepEqual(copies(), before);

    await a.kill();
    rmSync(a.data, { recursive: true });
    await a.start();
    await until(
      () => files.every(({ url, bytes }) => nodes.filter((node) => hasBytes(node, url, bytes)).length >= 2),
      'all files have two copies',
    );
    await b.kill();
    for (const { url, bytes } of files) await assertContent(at(a, url), bytes);
  });

  test('a full node takes no copies, and a file without a second one is reported', async (t) => {
    const [a, b, c] = await startCluster(t, ['a', 'b', 'c']);
    await restart(b, FULL);
    const files = await Promise.all(Array.from({ length: 8 }, () => randomFile(a, 2000)));
    assert.deepEqual(
      files.map(({ url }) => [has(b, url), has(c, url)]),
      Array(8).fill([false, true]),
    );

    await restart(c, FULL);
    const { url, bytes } = await randomFile(a, 2000);
    assert.equal((await statusOf(a)).replicated, false);
    await until(
      async () =>
        (await metric(a, 'hongyan_files_without_copy')) === 1 && (await metric(b, 'hongyan_files_single')) === 1,
      'the metrics count it',
    );
    const status = await run(['status', ...admin(a)]);
    assert.equal(status.code, 1);
    assert.match(status.text, /Some data of a is on no other node[^]*1 uploaded file has only one good copy/);
    const rules = readFileSync(join(import.meta.dirname, '../../../config/prometheus-rules.yml'), 'utf8');
    assert.ok(/expr: .*hongyan_files_without_copy > 0/.test(rules), 'an alert uses the metric');

    await restart(b);
    await until(async () => hasBytes(b, url, bytes) && isSound(a), 'the file is copied when there is room');
  });
});
