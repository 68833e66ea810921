/** Files on a disk that is below `store.reserve`. */

import assert from 'node:assert/strict';
import { mkdirSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { job } from '../support/admin.js';
import { needs } from '../support/needs.js';
import { until } from '../support/wait.js';
import { MIB, apiUpload, has, randomFile, startNode } from './support/files.js';

test(
  'a deletion and the retention free the space of a full node',
  { skip: needs('linux', 'user namespaces') },
  async (t) => {
    const node = await startNode(t, { 'store.reserve': 100, 'files.retention': 6 / 86_400 }, (node) => {
      const script = join(node.directory, 'small-disk');
      mkdirSync(node.data);
      writeFileSync(
        script,
        `#!/bin/sh\nexec unshare -rm sh -c 'mount -t tmpfs -o size=160m none "${node.data}" && exec "$@"' - "${node.binary}" "$@"\n`,
        { mode: 0o755 },
      );
      node.binary = script;
    });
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
  },
);
