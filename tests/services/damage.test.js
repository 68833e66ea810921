/** Real nodes with a flipped bit in their store. */

import assert from 'node:assert/strict';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { meshSettings, setFlags } from '../support/node-process.js';
import { until } from '../support/wait.js';
import { start, succeeds } from './support/features.js';
import { TEXTS, fails, readChat, sendChat, writeChat } from './support/stored-chat.js';
import { flipBit, logTable } from './support/tables.js';

const damagedFiles = (node) => node.metric('hongyan_store_damaged_files');
const reports = (node, pattern) => until(async () => pattern.test((await node.command('status')).text));
const healed = (node) => until(() => node.log.includes('the store is healed'));

/** Nodes that all have the chat in a table. */
async function cluster(t, settings, count = 2) {
  const { nodes } = await start(t, { count, settings });
  await writeChat(nodes[0]);
  await until(async () => (await readChat(nodes[1])).length === TEXTS.length);
  await succeeds(nodes[1], 'purge');
  return nodes;
}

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

  test('a node heals from its peer', async (t) => {
    const [east] = await cluster(t);
    flipBit(logTable(east.data));
    await fails(east, 'verify');
    await healed(east);
    assert.deepEqual(await readChat(east), TEXTS);
    await succeeds(east, 'verify');
    assert.equal(existsSync(join(east.data, 'db-replaced')), false);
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
