/** Real nodes with a flipped bit in their store. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { until } from '../support/wait.js';
import { start, succeeds } from './support/features.js';
import { TEXTS, fails, readChat, writeChat } from './support/stored-chat.js';
import { flipBit, logTable } from './support/tables.js';
import { cluster, damagedFiles, healed } from './support/damage.js';

describe('damage', { concurrency: true }, () => {
  test('a scrub finds it, the finding survives a restart, and a repair keeps the other blocks', async (t) => {
    const { node, directory } = await start(t, { settings: () => ({ 'store.scrub': 1 / 86_400 }) });
    await writeChat(node);
    await succeeds(node, 'verify');
    const table = flipBit(logTable(node.data));
    await until(async () => (await damagedFiles(node)) === 1);
    await node.stop();
    node.settings = { 'store.scrub': 0 };
    await node.start();
    for (const command of [['status'], ['verify'], ['backup', join(directory, 'backup')]]) {
      const text = await fails(node, ...command);
      assert.ok(text.includes(table), text);
    }

    await node.stop();
    assert.match(await fails(node, '--set', 'store.reserve=1000000', 'repair'), /needs 1000000 MiB/);
    assert.match(await succeeds(node, 'repair'), /lost: up to/);
    await node.start();
    const left = await readChat(node);
    assert.ok(left.length > 0.8 * TEXTS.length && left.length < TEXTS.length, `${left.length}`);
    await until(async () => (await damagedFiles(node)) === 0);
  });

  test('a node heals from its peer', async (t) => {
    const [east] = await cluster(t);
    flipBit(logTable(east.data));
    await fails(east, 'verify');
    await healed(east);
    assert.deepEqual(await readChat(east), TEXTS);
    await succeeds(east, 'verify');
    assert.equal(existsSync(join(east.data, 'db-replaced')), false);
  });
});
