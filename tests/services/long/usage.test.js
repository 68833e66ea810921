/** The usage of an app over midnight and two years, after retention, with a lost disk, and in a shared database. */

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';
import { job, settled } from '../../support/admin.js';
import { Nodes } from '../../support/configured-nodes.js';
import { Device } from '../../support/frame-client.js';
import { needs } from '../../support/needs.js';
import { runCommand } from '../../support/node-process.js';
import { call, callPlain } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { WITH_CLOCK, asMachine, ownClock } from '../support/clock.js';
import { administrator } from '../support/console.js';
import { postgres } from '../support/postgres.js';
import { DAY, NOTHING, dayOf, recentUsage } from '../support/usage.js';

/** The time that a node has to start and to admit a session, before its clock reaches midnight. */
const BEFORE_MIDNIGHT = 20_000;

function start(t, count, settings, prepare) {
  const nodes = new Nodes();
  t.after(() => nodes.remove());
  return nodes.start(count, {}, settings, prepare);
}

/** Ann is active at each node, and each node sends her a message. */
async function chat(nodes) {
  for (const node of nodes) {
    (await Device.connect(node, 'ann', { device: node.name })).close();
    await node.publish('shop', 'ann', `From ${node.name}`);
  }
  return { ...NOTHING, messages: nodes.length, activeUsers: 1, newUsers: 1 };
}

test('a session over midnight counts on both days, and the figures are kept for two years', WITH_CLOCK, async (t) => {
  const midnight = (Math.floor(Date.now() / DAY) + 2) * DAY;
  let setAhead;
  const [node] = await start(t, 1, {}, ([one]) => {
    setAhead = ownClock(asMachine(one));
    setAhead(Math.round((midnight - BEFORE_MIDNIGHT - Date.now()) / 1000));
  });
  // A proof is valid only near the clock of the node, so this test reads through the console.
  async function activeUsers() {
    const link = (await node.command('console')).text.match(/#link=(\S+)/)[1];
    const admin = await administrator({ admin: node.admin, commands: { link: () => link } });
    const ofDay = async (day) => {
      const { days } = await admin.call('usage.get', { app: 'test', month: day.slice(0, 7) });
      return days.find((one) => one.day === day).activeUsers;
    };
    return () => Promise.all([midnight - DAY, midnight].map(dayOf).map(ofDay));
  }
  async function restartLater(days, ...command) {
    await node.stop('SIGTERM');
    setAhead((days * DAY) / 1000);
    if (command.length > 0) {
      const { code, err } = await runCommand(
        [...command, '--data', node.data, '--set', `node=${node.name}`],
        node.environment,
      );
      assert.equal(code, 0, err);
    }
    // The app stays idle, so it gets no new record.
    await node.start();
    await job(node, 'usage').run();
    return (await activeUsers())();
  }

  const ann = await Device.connect(node, 'ann');
  const read = await activeUsers();
  await until(async () => (await read())[1] === 1, 'midnight has passed');
  assert.deepEqual(await read(), [1, 1]);
  ann.close();

  assert.deepEqual(await restartLater(700, 'repair', '--accept-clock'), [1, 1]);
  assert.deepEqual(await restartLater(740), [1, 1], 'a clock that has leapt deletes nothing');
  assert.deepEqual(await restartLater(741, 'repair', '--accept-clock'), [0, 0]);
});

test('the figures survive retention, an erasure and a purge', async (t) => {
  const [node] = await start(t, 1, { 'retention.messages': 0.00002 });
  const expected = await chat([node]);
  await job(node, 'usage').run();

  await until(async () => {
    await job(node, 'retention').run();
    return (await callPlain(node, 'messages/list', { from: 'ann', to: 'shop' })).messages.length === 0;
  }, 'the message has expired');
  await call(node, 'user/erase', { userId: 'ann' });
  await job(node, 'purge').run();
  await node.stop();
  await node.start();
  assert.deepEqual(await recentUsage(node), expected);
});

test('a node that has lost its disk counts nothing twice, and overwrites nothing', async (t) => {
  const [east, west] = await start(t, 2);
  const expected = await chat([east, west]);
  await job(west, 'usage').run();
  await settled(east, west);

  await west.stop();
  rmSync(west.data, { recursive: true });
  assert.deepEqual(await recentUsage(east), expected);
  const link = (await east.command('console')).text.match(/#link=(\S+)/)[1];
  const admin = await administrator({ admin: east.admin, commands: { link: () => link } });
  const { unreachable } = await admin.call('usage.get', { app: 'test', month: dayOf(Date.now()).slice(0, 7) });
  assert.deepEqual(unreachable, [west.name]);

  await west.start();
  await west.publish('shop', 'ann', 'From the new disk');
  await job(west, 'usage').run();
  await settled(east, west);
  for (const node of [east, west]) assert.deepEqual(await recentUsage(node), { ...expected, messages: 3 });
});

test('nodes that share a database have the same figures', { skip: needs('postgres') }, async (t) => {
  const [east, west] = await start(t, 2, { 'store.url': await postgres(t) });
  const expected = await chat([east, west]);
  for (const node of [east, west]) assert.deepEqual(await recentUsage(node), expected);

  await west.stop('SIGTERM');
  await until(async () => (await recentUsage(east)).messages === expected.messages, 'east has the record of west');
  await east.stop('SIGTERM');
  await west.start();
  assert.deepEqual(await recentUsage(west), expected);
});
