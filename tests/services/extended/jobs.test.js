/** Periodic jobs that cannot do their work say so, and lose nothing. */

import assert from 'node:assert/strict';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { job } from '../../support/admin.js';
import { needs } from '../../support/needs.js';
import { until } from '../../support/wait.js';
import { cluster, healed } from '../support/damage.js';
import { mountDisk } from '../support/disk.js';
import { start, succeeds } from '../support/features.js';
import { exits, healthy, machine, reports, serve } from '../support/joining.js';
import { fails, writeChat } from '../support/stored-chat.js';
import { flipBit, logTable } from '../support/tables.js';

/** Restarts a node with scheduled backups, of which it keeps one. Returns the first. */
async function scheduleBackups(node) {
  const to = join(node.group.directory, 'scheduled');
  mkdirSync(to);
  await node.stop();
  node.settings = { ...node.settings, 'backup.to': to, 'backup.keep': 1 };
  await node.start();
  return until(() => newest(node));
}

const newest = async (node) => (await node.status()).backup.directory;

describe('a job', { concurrency: true }, () => {
  test('a purge without space is reported until it succeeds', { skip: needs('linux', 'mounts') }, async (t) => {
    let disk;
    t.after(() => disk?.unmount());
    const one = await machine(t, '', undefined);
    disk = mountDisk(one.data);
    await serve(one);
    await one.backend.send('ann', 'bo', 'erased');
    await one.succeeds('user', 'erase', '--user', 'ann', '--yes', '--force');

    disk.leave(20);
    await job(one, 'purge').run();
    await reports(one, /the job `purge` of local has failed.*needs another \d+ MiB.*Erased and recalled texts stay/);
    await exits(one.run('status'), 1, /operations.md#a-job-fails-or-is-late/);
    await until(async () => (await one.metric('hongyan_job_failing{name="purge"}')) === 1);

    disk.leave(300);
    await job(one, 'purge').run();
    await healthy(one);
    await until(async () => (await one.metric('hongyan_job_failing{name="purge"}')) === 0);
  });

  test('the last backup from before a repair stays until the loss is accepted', async (t) => {
    const { node } = await start(t);
    await writeChat(node);
    const whole = await scheduleBackups(node);
    await node.stop();
    flipBit(logTable(node.data));
    await succeeds(node, 'repair');
    await node.start();

    await job(node, 'backup').run();
    await job(node, 'backup').run();
    assert.ok(existsSync(whole));
    assert.ok((await fails(node, 'status')).includes(whole));

    await succeeds(node, 'repair', '--accept-loss');
    await until(async () => (await job(node, 'backup').run()) && !existsSync(whole), 'it is deleted');
  });

  test('a node that has healed goes on deleting its old backups', async (t) => {
    const [, west] = await cluster(t);
    const old = await scheduleBackups(west);
    flipBit(logTable(west.data));
    await fails(west, 'verify');
    await healed(west);
    await until(async () => (await job(west, 'backup').run()) && !existsSync(old), 'it is deleted');
  });
});
