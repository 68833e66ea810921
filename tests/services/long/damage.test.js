/** Lost journals and stores, and clusters in which several nodes have damage or gaps. */

import assert from 'node:assert/strict';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { meshSettings, setFlags } from '../../support/node-process.js';
import { until } from '../../support/wait.js';
import { start, succeeds } from '../support/features.js';
import { TEXTS, fails, readChat, sendChat } from '../support/stored-chat.js';
import { flipBit, logTable } from '../support/tables.js';
import { cluster, damagedFiles, healed } from '../support/damage.js';

const reports = (node, pattern) => until(async () => pattern.test((await node.command('status')).text));

describe('damage', { concurrency: true }, () => {
  test('a journal that is deleted or damaged while the node runs loses nothing', async (t) => {
    const { node } = await start(t);
    const store = join(node.data, 'db');
    const journal = () =>
      join(
        store,
        readdirSync(store).find((name) => name.endsWith('.jnl')),
      );
    await node.publish('ann', 'bo', 'deleted');
    rmSync(journal());
    await until(() => node.log.includes('has saved its content from memory'));
    await node.stop();
    await node.start();
    await node.publish('ann', 'bo', 'damaged');
    writeFileSync(journal(), 'damage', { flag: 'r+' });
    await node.stop('SIGTERM');
    await node.start();
    assert.deepEqual(await readChat(node), ['deleted', 'damaged']);
  });

  test('a store or apps that are lost while the node is stopped are reported until that is accepted', async (t) => {
    const { node } = await start(t);
    node.configure = () => {};
    for (const name of ['db', 'apps.toml']) {
      await succeeds(node, 'verify');
      await node.stop();
      rmSync(join(node.data, name), { recursive: true });
      await node.start();
      assert.ok((await fails(node, 'status')).includes(join(node.data, name)));
      assert.equal(await damagedFiles(node), 1);
      await succeeds(node, 'repair', '--accept-loss');
      await until(async () => (await damagedFiles(node)) === 0);
    }
  });

  test('a repaired node sends to a peer that has the dropped data, and never confirms a healing', async (t) => {
    const [east, west, north] = await cluster(t, undefined, 3);
    await Promise.all([west.stop(), north.stop()]);
    await east.publish('ann', 'bo', 'later');
    await east.stop();
    flipBit(logTable(east.data));
    await succeeds(east, 'repair');
    await Promise.all([east.start(), west.start()]);
    await until(async () => (await readChat(west)).at(-1) === 'later');
    await succeeds(east, 'repair', '--accept-loss');
    await until(async () => !/east has lost data/.test((await west.status()).problems));
    flipBit(logTable(west.data));
    await fails(west, 'verify');
    await reports(west, /west cannot replace its store.*(east has lost data in a repair|a linked node lacks data)/);
  });

  test('a node keeps its store while its peer has damage that nobody had noticed', async (t) => {
    const [east, west] = await cluster(t);
    const tables = [east, west].map((node) => flipBit(logTable(node.data)));
    await fails(east, 'verify');
    await reports(east, /east cannot replace its store.*west has a damaged store/);
    await reports(west, /west cannot replace its store.*east has a damaged store/);
    assert.ok(tables.every(existsSync));
  });

  test('a refill brings back what a repair has dropped', async (t) => {
    const [east] = await cluster(t, () => ({ 'store.heal': false }));
    await east.stop();
    flipBit(logTable(east.data));
    const mesh = meshSettings(east, east.group.nodes, join(east.group.directory, 'certs'));
    await succeeds(east, ...setFlags({ node: east.name, ...mesh }), 'repair', '--refill');
    east.spawn();
    await reports(east, /keeps its old store.*peers may lack too/);
    await succeeds(east, 'repair', '--accept-loss');
    await healed(east);
    assert.deepEqual(await readChat(east), TEXTS);
  });

  test('a peer that is behind does not copy the gap of a repair', async (t) => {
    const [east, west, north] = (await start(t, { count: 3 })).nodes;
    await north.stop();
    await sendChat(east);
    await until(async () => (await readChat(west)).length === TEXTS.length);
    await west.stop();
    // It writes the table, although it cannot reach the others.
    await fails(east, 'purge');
    await east.stop();
    flipBit(logTable(east.data));
    await succeeds(east, 'repair');
    await Promise.all([east.start(), north.start()]);
    await reports(east, /east sends north no data/);
    assert.match(await fails(east, 'purge'), /north: not purged: it is behind/);
    await west.start();
    await until(async () => (await readChat(north)).length === TEXTS.length);
    await until(async () => !/sends north no data/.test((await east.status()).problems));
  });
});
