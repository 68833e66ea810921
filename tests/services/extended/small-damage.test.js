/** One flipped bit harms only what it has hit. */

import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { job } from '../../support/admin.js';
import { createGroup } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { damagedFiles } from '../support/damage.js';
import { start, succeeds } from '../support/features.js';
import { TEXTS, fails, readChat, writeChat } from '../support/stored-chat.js';
import { DERIVED, flipBit, largestTable, logTable } from '../support/tables.js';
import { Users } from '../support/users.js';

/** In the first block of a table, which a start reads. */
const FIRST_BLOCK = 45;
const toClub = (content) => ({ kind: 3, target: 'club', type: 'RC:TxtMsg', content: { content } });
const derived = (node) => until(() => node.log.includes('a damaged table was derived again'));
const serves = (node) => until(async () => (await node.command('status')).code === 0);

/** A stopped node whose tables have a chat, a group and a recall. */
async function stoppedNode(t, settings) {
  const { node, directory } = await start(t, { settings });
  await createGroup(node, 'club', 'Club', ['ann', 'bo']);
  const users = new Users();
  const ann = await users.connect(node, 'ann');
  await ann.recall(await ann.send(toClub('wrong')));
  await users.disconnect();
  await writeChat(node);
  await node.stop();
  return { node, directory };
}

describe('small damage', { concurrency: true }, () => {
  test('a start derives a damaged table from the log again', async (t) => {
    const { node, directory } = await stoppedNode(t);
    const [store, intact] = [join(node.data, 'db'), join(directory, 'intact')];
    cpSync(store, intact, { recursive: true });

    for (const name of ['facts', 'groups', 'members', 'recalls']) {
      rmSync(store, { recursive: true });
      cpSync(intact, store, { recursive: true });
      flipBit(largestTable(node.data, DERIVED[name]), FIRST_BLOCK);
      await node.start();
      await derived(node);

      const users = new Users();
      await (await users.connect(node, 'ann')).send(toClub(name));
      const { messages } = await (await users.connect(node, 'bo')).history(3, 'club');
      assert.deepEqual(
        messages.map(({ content }) => content?.content),
        [undefined, name],
      );
      await users.disconnect();
      await succeeds(node, 'verify');
      assert.equal(existsSync(join(store, 'damaged')), false);
      await node.stop();
    }
  });

  test('a running node restarts to derive it, unless store.heal is off', async (t) => {
    const { node } = await stoppedNode(t);
    node.settings = { 'store.heal': false };
    await node.start();
    const table = flipBit(largestTable(node.data, DERIVED.members), FIRST_BLOCK);
    assert.ok((await fails(node, 'verify')).includes(table));
    await node.stop();
    await assert.rejects(node.start(), /hongyan repair/);

    flipBit(table, FIRST_BLOCK);
    node.settings = {};
    await node.start();
    flipBit(table, FIRST_BLOCK);
    await fails(node, 'verify');
    await derived(node);
    await serves(node);
    assert.deepEqual(await readChat(node), TEXTS);
  });

  test('a start changes nothing and does not loop if the log is damaged too', async (t) => {
    const { node } = await stoppedNode(t);
    flipBit(largestTable(node.data, DERIVED.members), FIRST_BLOCK);
    flipBit(logTable(node.data));
    await assert.rejects(node.start(), /the store has other damage/);
    assert.ok(!readdirSync(join(node.data, 'db')).includes('damaged'));

    assert.match(await succeeds(node, 'repair'), /lost: up to/);
    await node.start();
    assert.equal(existsSync(join(node.data, 'db/derive')), false);

    assert.match(await succeeds(node, 'purge'), /Warning: .* Delete .*db\/damaged\n/);
    rmSync(join(node.data, 'db/damaged'), { recursive: true });
    assert.doesNotMatch(await succeeds(node, 'purge'), /Warning/);
  });

  test('only a device that misses damaged messages is told so', async (t) => {
    const { node } = await start(t);
    const users = new Users();
    const devices = { bo: await users.connect(node, 'bo'), cy: await users.connect(node, 'cy') };
    for (const [name, device] of Object.entries(devices)) {
      await node.publish('ann', name, 'first');
      await until(() => device.events('message').length === 1);
    }
    await users.disconnect();
    await writeChat(node);
    await node.stop();
    flipBit(logTable(node.data));
    await node.start();

    for (const [name, device] of Object.entries(devices)) {
      await node.publish('ann', name, 'new');
      device.log.length = 0;
      t.after(() => device.disconnect());
      await device.connect(await node.token(name));
      await until(() => device.events('message').at(-1)?.content.content === 'new');
    }
    assert.ok(devices.bo.events('message').length < TEXTS.length);
    assert.deepEqual([devices.bo.events('reset').length, devices.cy.events('reset').length], [1, 0]);
  });

  test('the search index is built around a damaged block', async (t) => {
    const { node } = await start(t);
    for (let round = 0; round < 4; round++) await writeChat(node);
    await node.stop();
    flipBit(logTable(node.data));
    rmSync(join(node.data, 'search'), { recursive: true, force: true });
    await node.start();

    assert.equal((await job(node, 'search_index').run()).error, null);
    await until(async () => (await node.metric('hongyan_search_index_bytes')) > 0);
    await until(async () => (await damagedFiles(node)) === 1);
  });

  test('a user whose waiting messages are damaged gets the others', async (t) => {
    const { node } = await stoppedNode(t);
    flipBit(logTable(node.data));
    await node.start();
    await node.publish('cy', 'bo', 'new');

    const users = new Users();
    t.after(() => users.disconnect());
    const bo = await users.connect(node, 'bo');
    const texts = bo.log.filter(([event]) => event === 'message').map(([, message]) => message.content.content);
    assert.equal(texts.at(-1), 'new');
    const old = texts.filter((text) => TEXTS.includes(text)).length;
    assert.ok(old > 0.8 * TEXTS.length && old < TEXTS.length, `${old}`);
    await until(async () => (await damagedFiles(node)) === 1);
  });
});
