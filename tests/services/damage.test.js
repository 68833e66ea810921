/** Real nodes with a flipped bit in their store. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { meshSettings, setFlags } from '../../sdk/js/test/support/node-process.js';
import { start, succeeds } from './support/features.js';
import { TEXTS, fails, readChat, sendChat, writeChat } from './support/stored-chat.js';
import { flipBit, logTable } from './support/tables.js';
import { eventually } from './support/users.js';

const damagedFiles = (node) => node.metric('hongyan_store_damaged_files');
const reports = (node, pattern) => eventually(async () => pattern.test((await node.command('status')).text), 60_000);
const healed = (node) => eventually(() => node.log.includes('the store is healed'), 90_000);

/** Two nodes that both have the chat in a table. */
async function pair(t, settings) {
  const { nodes } = await start(t, { count: 2, settings });
  await writeChat(nodes[0]);
  await eventually(async () => (await readChat(nodes[1])).length === TEXTS.length);
  await succeeds(nodes[1], 'purge');
  return nodes;
}

describe('damage', { concurrency: true }, () => {
  test('a scrub finds it, the finding survives a restart, and a repair keeps the other blocks', async (t) => {
    const { node, directory } = await start(t, { settings: () => ({ 'store.scrub': 1 / 86_400 }) });
    await writeChat(node);
    await succeeds(node, 'verify');
    const table = flipBit(logTable(node.data));
    await eventually(async () => (await damagedFiles(node)) === 1);
    await node.stop();
    node.settings = { 'store.scrub': 0 };
    await node.start();
    for (const command of [['status'], ['verify'], ['backup', join(directory, 'backup')]]) {
      const text = await fails(node, ...command);
      assert.ok(text.includes(table), text);
    }

    await node.stop();
    await succeeds(node, 'repair');
    await node.start();
    const left = await readChat(node);
    assert.ok(left.length > 0.8 * TEXTS.length && left.length < TEXTS.length, `${left.length}`);
    await eventually(async () => (await damagedFiles(node)) === 0);
  });

  test('a node heals from its peer', async (t) => {
    const [east] = await pair(t);
    flipBit(logTable(east.data));
    await fails(east, 'verify');
    await healed(east);
    assert.deepEqual(await readChat(east), TEXTS);
    await succeeds(east, 'verify');
    assert.equal(existsSync(join(east.data, 'db-replaced')), false);
  });

  test('a node keeps its store while its peer has damage that nobody had noticed', async (t) => {
    const [east, west] = await pair(t);
    const tables = [east, west].map((node) => flipBit(logTable(node.data)));
    await fails(east, 'verify');
    await reports(east, /east cannot replace its store.*west has a damaged store/);
    await reports(west, /west cannot replace its store.*east has a damaged store/);
    assert.ok(tables.every(existsSync));
  });

  test('a refill brings back what a repair has dropped', async (t) => {
    const [east] = await pair(t, () => ({ 'store.heal': false }));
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
    await eventually(async () => (await readChat(west)).length === TEXTS.length);
    await west.stop();
    // It writes the table, although it cannot reach the others.
    await fails(east, 'purge');
    await east.stop();
    flipBit(logTable(east.data));
    await succeeds(east, 'repair');
    await Promise.all([east.start(), north.start()]);
    await reports(east, /east sends north no data/);
    await west.start();
    await eventually(async () => (await readChat(north)).length === TEXTS.length, 60_000);
    await eventually(async () => !/sends north no data/.test((await east.status()).problems));
  });
});
