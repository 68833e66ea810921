/** A ban from a chatroom names its end, and the user is back when it is over. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { followRooms } from '../chat/rooms.js';
import { Rooms } from '../service/rooms.js';
import { annsStore, error, FakeClient, ui } from './support/client.js';
import { pass } from './support/services.js';

const FREE = { read: true, write: true };
const bannedUntil = (until) => ({ read: false, write: false, reason: 'banned', until });

/** Ann was in a chatroom, and has just been banned. `notices` are what her page has said. */
async function banned(t, permission) {
  t.mock.timers.enable({ apis: ['Date', 'setTimeout'], now: 0 });
  const [client, store, tab] = [new FakeClient(), annsStore(), new Map()];
  const rooms = new Rooms(client, store, { getItem: (key) => tab.get(key), setItem: (key, v) => tab.set(key, v) });
  const notices = [];
  const withEnd = (text, key, end) => (end ? `until ${end}` : 'no end');
  const toast = (text) => notices.push(text.includes('has ended') ? 'over' : text);
  followRooms({ store, rooms, ui: { ...ui, withEnd, toast }, navigation: { close() {} } });

  Object.assign(client.answers, { permission, joinRoom: { messages: [], total: 1 } });
  await rooms.join('show');
  client.emit('room', { target: 'show', end: 'banned' });
  await pass(t, 50);
  return { client, rooms, notices, isInside: () => store.conversations.has('4:show') };
}

test('a timed ban names its end, also a new one, and then the user enters again', async (t) => {
  const { client, notices, isInside } = await banned(t, bannedUntil(60_000));
  client.answers.permission = bannedUntil(90_000);
  await pass(t, 89_000, 1000);
  assert.equal(isInside(), false);

  client.answers.permission = FREE;
  await pass(t, 2000, 1000);
  assert.equal(isInside(), true);
  assert.deepEqual(notices, ['until 60000', 'until 90000', 'over']);
  assert.equal(client.requests('permission').length, 3);
});

for (const [name, detail] of [['permission_changed', { kind: 4, target: 'show' }], ['live']]) {
  test(`a ban without an end is found lifted after ${name}`, async (t) => {
    const { client, notices, isInside } = await banned(t, bannedUntil(undefined));
    client.answers.permission = FREE;
    client.emit(name, detail);
    await pass(t, 50);
    assert.deepEqual([isInside(), notices], [true, ['no end', 'over']]);
  });
}

test('a reloaded page waits for the end, too', async (t) => {
  const { client, rooms } = await banned(t, bannedUntil(60_000));
  client.answers.joinRoom = error('banned');
  const reloaded = new Rooms(client, annsStore(), rooms.storage);
  await reloaded.restore();
  assert.equal(reloaded.bans.endOf('show'), 60_000);
});
