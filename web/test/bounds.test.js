/** What a page keeps of busy conversations. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Names } from '../service/names.js';
import { annsStore, message, settle } from './support/client.js';

const ROOM = '4:live';
const cheer = (n) => message(n, { id: `${n}`.padStart(8, '0'), kind: 4, target: 'live', from: `fan${n}` });

function inRoom() {
  const store = annsStore();
  store.conversation(4, 'live');
  store.addHistory(ROOM, [], false, true);
  store.setOpen(ROOM);
  return store;
}

test('a chatroom keeps its newest messages, the names of their senders, and what is not sent', async () => {
  const store = inRoom();
  new Names({ users: async (ids) => new Map(ids.map((id) => [id, { id, name: 'Fan' }])) }, store);
  store.addPending({ kind: 4, target: 'live', type: 'RC:TxtMsg', content: {}, local: '1', time: 1 });
  store.setSending(ROOM, '1', 'failed');
  for (let n = 1; n <= 3000; n++) {
    store.addMessage(cheer(n), true);
    if (n % 100 === 0) await settle();
  }
  const { items, more } = store.thread(ROOM);
  assert.ok(items.length <= 601, `${items.length}`);
  assert.deepEqual(
    [more, items[0].state, items.at(-1).from, store.people.name(items[1].from)],
    [true, 'failed', 'fan3000', 'Fan'],
  );
  assert.ok(store.people.others().length < 2000);
});

test('a reader of older messages keeps them, and the new ones wait on the server', () => {
  const store = inRoom();
  store.heldId = () => 'm001';
  for (let n = 1; n <= 4100; n++) store.addMessage(cheer(n), false);
  const { items, detached } = store.thread(ROOM);
  assert.deepEqual([items[0].from, items.length, detached], ['fan1', 4001, items.at(-1).id]);
});
