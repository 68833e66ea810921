/** What the page does where the server, or the page itself, has a limit. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describe } from '../model/content.js';
import { Connection } from '../service/connection.js';
import { Groups } from '../service/groups.js';
import { Names } from '../service/names.js';
import { Presence } from '../service/presence.js';
import { Search } from '../service/search.js';
import { annsStore, FakeClient, message, settle } from './support/client.js';
import { logIn, servicesOf } from './support/services.js';

const BO = '1:bo';
const range = (from, to) => Array.from({ length: to - from + 1 }, (_, i) => from + i);

/** A started chat with the messages 1 to 500 from Bo, in pages of at most 70. */
async function withHistory(t, conversation) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const [client, store] = [new FakeClient(), annsStore()];
  const { chat } = servicesOf(client, store);
  client.conversationsOnServer = [{ kind: 1, target: 'bo', last: message(500), ...conversation }];
  client.answers.history = (_kind, _target, { before = 'z' }) => {
    const older = range(1, 500)
      .map((n) => message(n))
      .filter(({ id }) => id < before);
    return { messages: older.slice(-70), more: older.length > 70 };
  };
  await logIn(chat, 'token');
  chat.open(BO);
  await settle();
  return { client, store, chat };
}

test('the divider is above the first unread message, even if it is some pages back', async (t) => {
  const { client, store } = await withHistory(t, { unread: 300 });
  assert.deepEqual([store.thread(BO).divider, client.requests('history').length], ['m201', 5]);
});

test('the server can name the first unread message', async (t) => {
  const { store } = await withHistory(t, { unread: 2, first_unread: 'm100' });
  assert.equal(store.thread(BO).divider, 'm100');
});

test('a closed chat loads the unread messages that it has not kept', async (t) => {
  const { store, chat } = await withHistory(t, { unread: 300 });
  store.setOpen('');
  chat.open(BO);
  await settle();
  assert.equal(store.thread(BO).divider, 'm201');
});

test('an administrator can recall a message, or delete it', async (t) => {
  const { client, store } = await withHistory(t, { unread: 0 });
  client.emit('recall', { kind: 1, target: 'bo', id: 'm499', admin: true });
  client.emit('recall', { kind: 1, target: 'bo', id: 'm500', delete: true });
  for (const { id, recalled, admin } of [store.thread(BO).items.at(-1), store.conversations.get(BO).last])
    assert.deepEqual([id, recalled, admin], ['m499', true, true]);
});

test('a chatroom is loaded again after missed messages', async (t) => {
  const { client, store, chat } = await withHistory(t, { unread: 0 });
  chat.open(store.conversation(4, 'live').key);
  await settle();
  client.emit('room', { target: 'live', missed: true });
  assert.equal(client.requests('history').filter(([kind]) => kind === 4).length, 2);
});

test('a message in a chat that is not loaded gets its count from the server', async (t) => {
  const { client, store } = await withHistory(t, { unread: 0 });
  store.setNextConversations('m001');
  const m = message(600, { from: 'cy', target: 'cy' });
  client.conversationsOnServer = [{ kind: 1, target: 'cy', unread: 7, last: m }];
  client.emit('message', m);
  t.mock.timers.tick(100);
  await settle();
  assert.equal(store.unread, 7);
});

test('the search passes empty pages, and says if there can be more', async () => {
  const client = new FakeClient();
  client.answers.searchUsers = (_, { after = 0 }) => ({
    users: after === 5 ? [{ id: 'jimbo', name: 'Jimbo' }] : [],
    more: true,
    next: after + 1,
  });
  const search = new Search(client, annsStore());
  assert.deepEqual(
    (await search.find('bo')).map(({ id }) => id),
    ['jimbo'],
  );
  assert.equal(search.incomplete, true);
});

test('the open chat has an online status, even if 200 others are newer', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const [client, store] = [new FakeClient(), annsStore()];
  new Presence(client, store);
  for (const n of range(1, 300)) store.addMessage(message(n, { from: `u${n}`, target: `u${n}` }), true);
  store.setOpen('1:u1');
  t.mock.timers.tick(50);
  await settle();
  assert.deepEqual([client.requests('watch')[0][0].length, store.people.isOnline('u1')], [200, true]);
});

test('mentions and readers have the members beyond the first page', async () => {
  const [client, store] = [new FakeClient(), annsStore()];
  client.answers.members = (_kind, _target, { after = '0' }) => ({
    users: range(1, 300).map((n) => `${n + Number(after)}`),
    more: after < 600,
    total: 900,
  });
  const groups = new Groups(client, store, new Names(client, store));
  client.answers.groups = [{ kind: 3, target: 'club', name: 'Club' }];
  const { key } = store.conversation(3, 'club');
  await groups.loadMembers(key);
  await Promise.all([groups.loadManyMembers(key), groups.loadManyMembers(key)]);
  assert.deepEqual([store.people.group(key).users.length, client.requests('members').length], [900, 3]);
});

test('many changes of groups lead to two requests for their list', async () => {
  const client = new FakeClient();
  const names = new Names(client, annsStore());
  await Promise.all(range(1, 50).map(() => names.loadGroups()));
  assert.equal(client.requests('groups').length, 2);
});

test('a long text is folded between two characters', () => {
  const content = `x${'😀'.repeat(15_000)}`;
  const { text, rest } = describe(message(1, { content: { content } }));
  assert.deepEqual([text.length, text + rest], [19_999, content]);
});

test('a check that fails during a transfer does not report a lost connection', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const client = new FakeClient();
  let advancing = true;
  const connection = new Connection(client, async () => {
    if (advancing) client.emit('progress', {});
    throw new Error('timeout');
  });
  client.emit('state', { state: 'connected' });
  connection.check();
  await settle();
  assert.equal(connection.lost, false);
  advancing = false;
  t.mock.timers.tick(1000);
  await settle();
  assert.equal(connection.lost, true);
});
