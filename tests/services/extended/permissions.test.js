/** Directories from which the node cannot delete. It has to say so, and to delete later. */

import assert from 'node:assert/strict';
import { chmodSync, chownSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { job } from '../../support/admin.js';
import { needs } from '../../support/needs.js';
import { exits, healthy, machine, reports, serve } from '../support/joining.js';

const AS_ROOT = { skip: needs('linux', 'root') };
const USER = 10_001;

async function unprivileged(context) {
  const one = await machine(context, '', undefined);
  one.becomeUser(USER);
  return serve(one);
}

describe('a directory without permission', { concurrency: true }, () => {
  test('a deleted file that stays on the disk is reported until it is gone', AS_ROOT, async (t) => {
    const one = await unprivileged(t);
    const { url } = await (await one.backend.connect('ann')).upload(new Blob(['private']), { name: 'a.txt' });
    const shards = readdirSync(join(one.data, 'files')).filter((name) => name.length === 2);
    const shard = join(one.data, 'files', shards[0]);
    const expiry = job(one, 'file_expiry');

    chmodSync(shard, 0o500);
    await one.backend.try('file/delete', { url });
    await expiry.run();
    assert.match((await expiry.run()).error ?? '', /cannot delete .*files.*Permission denied/);
    await reports(one, /cannot delete/);

    chmodSync(shard, 0o700);
    assert.equal((await expiry.run()).error, null);
    assert.deepEqual(readdirSync(shard), []);
    await healthy(one);
  });

  test('a purge fails if it cannot read the search index, and is completed later', AS_ROOT, async (t) => {
    const one = await unprivileged(t);
    const index = join(one.data, 'search');
    mkdirSync(index, { mode: 0o700 });
    writeFileSync(join(index, '1-2000.part'), 'erased words');

    await exits(one.run('purge'), 1, /cannot delete files in .*search: Permission denied/);
    await reports(one, /cannot delete files in .*search/);

    chownSync(index, USER, 0);
    assert.equal((await job(one, 'search_index').run()).error, null);
    assert.ok(!existsSync(join(index, '1-2000.part')));
    await healthy(one);
  });
});
