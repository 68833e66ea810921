/** Backups to a mounted disk, and with restic. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { promisify } from 'node:util';
import { needs } from '../../support/needs.js';
import { until } from '../../support/wait.js';
import { mountDisk } from '../support/disk.js';
import { start } from '../support/features.js';
import { writeChat } from '../support/stored-chat.js';
import { follow, lose, restoresChat } from '../support/backups.js';

describe('backups', { concurrency: true }, () => {
  test('the schedule does not continue in an empty mount point', { skip: needs('linux', 'mounts') }, async (t) => {
    const { node, directory } = await start(t);
    const to = join(directory, 'disk');
    const disk = mountDisk(to);
    try {
      await node.stop();
      node.settings = { 'backup.to': to };
      await node.start();
      await until(async () => (await node.status()).backup.directory);
    } finally {
      await node.stop();
      disk.unmount();
    }
    await node.start();
    await until(async () => /is no longer mounted/.test((await node.status()).problems));
    assert.deepEqual(readdirSync(to), []);
  });

  test('a lower backup.keep makes room on a full disk', { skip: needs('linux', 'mounts') }, async (t) => {
    const { node, directory } = await start(t);
    const to = join(directory, 'disk');
    const disk = mountDisk(to);
    try {
      await node.stop();
      node.settings = { 'backup.to': to, 'backup.every': 1 / 86_400, 'backup.keep': 7 };
      await node.start();
      await until(() => readdirSync(to).length > 4);
      await node.stop();

      const old = readdirSync(to).map((name) => join(to, name));
      disk.leave(0);
      node.settings['backup.keep'] = 1;
      await node.start();
      await until(async () => ![null, ...old].includes((await node.status()).backup.directory), 'a new backup');
    } finally {
      await node.stop();
      disk.unmount();
    }
  });

  test('the recipe for restic', { skip: needs('restic') }, async (t) => {
    const { node, directory } = await start(t);
    const env = { HOME: directory, RESTIC_REPOSITORY: join(directory, 'site'), RESTIC_PASSWORD: 'only-a-test' };
    await writeChat(node);
    await promisify(execFile)('restic', ['init'], { env: { PATH: process.env.PATH, ...env } });
    await follow('restic backup', node, env);
    await lose(node);
    await follow('restic restore', node, env);
    await restoresChat(node, join(directory, 'fetched', directory, 'outgoing'));
  });
});
