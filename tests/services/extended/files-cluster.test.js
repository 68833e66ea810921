/** The files of a cluster in a backup, an import and a drain, and an upload whose node is lost. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { DEADLINE } from '../../support/wait.js';
import { MIB, admin, assertContent, at, has, onDisk, run, startCluster, startNode, user } from '../support/files.js';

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
