/** When the chat takes the user as muted. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { takeSnapshot } from '../model/snapshot.js';
import { Chat } from '../service/chat.js';
import { canWrite } from '../view/header.js';
import { annsStore, error, FakeClient, groupMessage, settle } from './support/client.js';

/** Ann has written to a group, and the server has refused it. */
async function refusedWith(refusal) {
  const [client, store] = [new FakeClient(), annsStore()];
  const chat = new Chat(client, store, () => 'reading');
  const c = store.conversation(3, 'club');
  store.addMessage(groupMessage(1), true);
  const accept = client.answers.send;
  client.answers.send = refusal;
  chat.send('RC:TxtMsg', { content: 'Hello' }, c.key);
  await settle();
  client.answers.send = accept;
  return { client, store, chat, c, mayWrite: () => canWrite(store, c) };
}

test('no snapshot keeps a mute', async () => {
  const { store, c } = await refusedWith(error('muted'));
  assert.deepEqual([c.isMuted, takeSnapshot(store).conversations[0].isMuted], [true, false]);
});

test('a mute lasts until the server takes a message', async () => {
  const { store, chat, c, mayWrite } = await refusedWith(error('muted'));
  assert.equal(mayWrite(), false);
  chat.retry(store.thread(c.key).items.at(-1));
  await settle();
  assert.equal(mayWrite(), true);
});

test('a change of the group ends a mute there', async () => {
  const { client, mayWrite } = await refusedWith(error('muted'));
  client.emit('group_changed', { kind: 3, target: 'other' });
  assert.equal(mayWrite(), false);
  client.emit('group_changed', { kind: 3, target: 'club' });
  assert.equal(mayWrite(), true);
});

test('another refusal is no mute', async () => {
  const { mayWrite } = await refusedWith(error('sensitive_word'));
  assert.equal(mayWrite(), true);
});
