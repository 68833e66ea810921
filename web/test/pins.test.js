/** When the page asks for pinned messages, and what it keeps of them. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Pins } from '../service/pins.js';
import { annsStore, error, FakeClient, groupMessage, message } from './support/client.js';
import { logIn, pass, servicesOf } from './support/services.js';

const [BO, CLUB] = ['1:bo', '3:club'];
const WITH_BO = { kind: 1, target: 'bo' };
const IN_CLUB = { kind: 3, target: 'club' };

/** Ann's page with the chat of Bo open. `node.pins` has the answers by target, and `node.asked` counts the requests. */
async function started(t) {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'Date'], now: 1_000_000 });
  const page = servicesOf(new FakeClient(), annsStore());
  const { client, store, chat } = page;
  const node = { pins: { bo: [message(1)], club: [groupMessage(2)] }, asked: 0 };
  client.pinnedMessages = async ({ target }) => {
    node.asked += 1;
    if (node.pins[target] instanceof Error) throw node.pins[target];
    return node.pins[target];
  };
  client.conversationsOnServer = [
    { ...IN_CLUB, unread: 0, last: groupMessage(2) },
    { ...WITH_BO, unread: 0, last: message(1) },
  ];
  client.answers.groups = [{ ...IN_CLUB, name: 'Club' }];
  await logIn(chat, 'token');

  const pins = new Pins(page, () => true);
  async function open(key) {
    store.setOpen(key);
    store.addHistory(key, [], false, true);
    await pass(t, 1500);
  }
  async function after(event, detail) {
    client.emit(event, detail);
    await pass(t, 1500);
  }
  await open(BO);
  return { ...page, node, pins, open, after, ids: (key) => pins.of(key).map(({ id }) => id) };
}

test('pins are loaded again after a hint, a new session, and a change of a pinned message', async (t) => {
  const { node, after, ids } = await started(t);
  assert.deepEqual(ids(BO), ['m001']);

  await after('recall', { ...WITH_BO, id: 'm009' });
  await after('amended', { ...WITH_BO, id: 'm001', what: 'react' });
  await after('pins_changed', IN_CLUB);
  assert.equal(node.asked, 1);

  const events = [
    ['pins_changed', WITH_BO],
    ['amended', { ...WITH_BO, id: 'm010', what: 'hide' }],
    ['recall', { ...WITH_BO, id: 'm011' }],
    ['live', {}],
  ];
  for (const [index, [event, detail]] of events.entries()) {
    node.pins.bo = [message(10 + index)];
    await after(event, detail);
    assert.deepEqual(ids(BO), [`m01${index}`], event);
  }
});

test('a closed conversation forgets its pins when one of their messages is recalled', async (t) => {
  const { open, after, ids } = await started(t);
  await open(CLUB);
  assert.deepEqual(ids(BO), ['m001']);
  await after('recall', { ...WITH_BO, id: 'm001' });
  assert.deepEqual(ids(BO), []);
});

test('a failure keeps the pins and is repeated, and a refusal removes them', async (t) => {
  const { node, open, after, ids } = await started(t);
  await open(CLUB);
  node.pins.club = error('busy');
  await after('pins_changed', IN_CLUB);
  assert.deepEqual(ids(CLUB), ['m002']);

  node.pins.club = error('not_member');
  await pass(t, 4000);
  assert.deepEqual(ids(CLUB), []);
});

test('the right to pin follows a change of the group', async (t) => {
  const { client, pins, open, after } = await started(t);
  await open(CLUB);
  assert.equal(pins.mayChange(CLUB), false);
  client.answers.permission = { read: true, write: true, pin: true };
  await after('group_changed', IN_CLUB);
  assert.equal(pins.mayChange(CLUB), true);
});
