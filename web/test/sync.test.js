/**
 * How changes from outside reach the page, and how many requests that takes. tests/services/page-state.test.js has
 * random ones.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Reading } from '../chat/reading.js';
import { annsStore, error, FakeClient, groupMessage, message, settle } from './support/client.js';
import { logIn, pass, servicesOf } from './support/services.js';

const BO = '1:bo';
const CLUB = { kind: 3, target: 'club' };

/** Ann's page, with an unread message from Bo and one in the club. */
async function started(t, options) {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'Date'], now: 1_000_000 });
  const page = servicesOf(new FakeClient(), annsStore(), options);
  const { client, store, chat, sync } = page;
  client.conversationsOnServer = [
    { ...CLUB, unread: 1, last: groupMessage(2) },
    { kind: 1, target: 'bo', unread: 1, last: message(1) },
  ];
  client.answers.groups = [{ ...CLUB, name: 'Club' }];
  await logIn(chat, 'token');
  sync.start();
  await pass(t, 200);
  return { ...page, listed: () => store.list().map(({ key }) => key) };
}

test('a chat that is hidden on another device leaves the list, until it has a new message', async (t) => {
  const { client, listed } = await started(t);
  const hidden = client.conversationsOnServer.pop();
  client.emit('read', { kind: 1, target: 'bo', removed: true });
  await pass(t, 200);
  assert.deepEqual(listed(), ['3:club']);

  client.conversationsOnServer.push({ ...hidden, last: message(3) });
  client.emit('message', message(3));
  await pass(t, 200);
  assert.deepEqual(listed(), [BO, '3:club']);
});

test('a hidden chat keeps its row while it has a draft', async (t) => {
  const { client, store, listed } = await started(t);
  store.setDraft(BO, 'Dear Bo');
  client.conversationsOnServer.pop();
  client.emit('read', { kind: 1, target: 'bo', removed: true });
  await pass(t, 200);
  assert.deepEqual([listed(), store.unread], [['3:club', BO], 1]);
});

test('the unread messages of a group no longer count when the user is removed', async (t) => {
  const { client, store } = await started(t);
  assert.equal(store.unread, 2);
  client.conversationsOnServer.shift();
  client.answers.groups = [];
  client.emit('group_changed', CLUB);
  await pass(t, 200);
  assert.equal(store.unread, 1);
});

test('a former group stays in the list with the notice of its end, until it is hidden', async (t) => {
  const { client, store, listed } = await started(t);
  client.conversationsOnServer.shift();
  client.answers.groups = [];
  const content = { operatorUserId: 'bo', operation: 'Dismiss' };
  client.emit('message', groupMessage(3, { type: 'RC:GrpNtf', origin: 'server', counted: false, content }));
  await pass(t, 500);
  assert.deepEqual([listed(), store.unread], [['3:club', BO], 1]);

  client.emit('read', { ...CLUB, removed: true });
  assert.deepEqual(listed(), [BO]);
});

test('a new session loads the settings and blocks that have changed without it', async (t) => {
  const { client, store } = await started(t);
  store.people.setBlocked('cy', true);
  client.conversationsOnServer[0].dnd = true;
  client.answers.blocks = ['di'];
  client.emit('live', {});
  await pass(t, 200);
  assert.deepEqual([store.unread, [...store.people.blocked]], [1, ['di']]);
});

test('a request that has failed for a temporary reason is repeated, and no other', async (t) => {
  const { client } = await started(t);
  for (const [code, requests] of Object.entries({ not_allowed: 1, busy: 3 })) {
    client.asked = [];
    client.answers.conversation = error(code);
    client.emit('read', CLUB);
    await pass(t, 7000);
    assert.equal(client.requests('conversation').length, requests, code);
  }
});

test('an answer that is older than an event does not last', async (t) => {
  const { client, store } = await started(t);
  const { conversation } = client.answers;
  client.answers.conversation = (kind, target) => {
    const older = { ...conversation(kind, target) };
    client.answers.conversation = conversation;
    client.conversationsOnServer[0].pinned = true;
    client.emit('setting', { ...CLUB, pinned: true });
    return older;
  };
  client.emit('read', CLUB);
  await pass(t, 500);
  assert.equal(store.conversations.get('3:club').pinned, true);
});

test('a former member sees a recall and an edit when the window gets the focus', async (t) => {
  const { client, store, chat, sync } = await started(t);
  client.answers.history = { messages: [groupMessage(1), groupMessage(2)], more: false };
  chat.open('3:club');
  client.answers.groups = [];
  client.answers.members = error('not_member');
  client.emit('group_changed', CLUB);
  await pass(t, 1000);

  const changes = [
    { recalled: true, content: {} },
    { edited: 5, content: { content: 'new' } },
  ];
  client.answers.history = { messages: changes.map((change, i) => groupMessage(i + 1, change)), more: false };
  sync.focused();
  await pass(t, 200);
  assert.deepEqual(
    store.thread('3:club').items.map(({ content }) => content),
    [{}, { content: 'new' }],
  );
});

test('a user who is not registered yet keeps the name of the token', async (t) => {
  const { client, store, profile } = await started(t);
  client.answers.profile = { name: '', portrait: '', editable: [] };
  await profile.load();
  assert.equal(store.people.me.name, 'Ann');
});

test('a hidden chat does not poll', async (t) => {
  let isVisible = false;
  const { client } = await started(t, { isVisible: () => isVisible });
  client.asked = [];
  await pass(t, 60_000, 1000);
  assert.deepEqual(client.asked, []);
  isVisible = true;
  await pass(t, 16_000, 1000);
  assert.deepEqual(client.asked.map(([name]) => name).sort(), ['blocks', 'profile', 'users']);
});

test('missed messages get the divider, and are not read before all are there', async (t) => {
  const { client, store, chat } = await started(t, { attention: () => 'reading' });
  const page = { client, store, chat, host: { isVisible: () => true }, views: { thread: { hasShownAll: true } } };
  const reading = Object.assign(new Reading(page), { attention: () => 'reading' });
  client.pages.push({ messages: [message(1)], more: false });
  chat.open(BO);
  await settle();
  reading.read();
  await settle();
  store.clearDivider(BO);

  client.emit('state', { state: 'waiting' });
  client.emit('state', { state: 'connected' });
  for (const n of [10, 11, 12]) {
    client.emit('message', message(n));
    reading.read();
  }
  const read = () => client.requests('read').map(([, , id]) => id);
  assert.deepEqual([store.thread(BO).divider, read()], ['m010', ['m001']]);

  client.emit('live', {});
  page.views.thread.hasShownAll = false;
  reading.read();
  assert.deepEqual(read(), ['m001'], 'the user has not scrolled down');
  page.views.thread.hasShownAll = true;
  reading.read();
  assert.deepEqual(read(), ['m001', 'm012']);
});

test('a viewer of a large chatroom makes few requests', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'Date'], now: 1_000_000 });
  const { client, store, chat, rooms, sync } = servicesOf(new FakeClient(), annsStore());
  client.answers.joinRoom = { messages: [], total: 10_000 };
  client.answers.roomInfo = { total: 10_001 };
  store.only = '4:show';
  await logIn(chat, 'token');
  chat.open(await rooms.join('show'));
  sync.start();
  await pass(t, 1000);

  client.asked = [];
  for (let n = 1; n <= 450; n++) {
    client.emit('message', message(n, { kind: 4, target: 'show', from: `fan${n}` }));
    await pass(t, 333, 333);
  }
  await pass(t, 4000, 500);
  const { users, ...others } = Object.fromEntries(client.asked.map(([name]) => [name, client.requests(name).length]));
  assert.deepEqual(others, { roomInfo: 2 });
  assert.ok(users <= 55, `${users} requests for names in 150 s`);
  assert.deepEqual([store.people.name('fan450'), store.people.group('4:show').total], ['FAN450', 10_001]);
});

test('a failed message has the words with which the back end has refused it', async (t) => {
  const { client, store, chat } = await started(t);
  client.answers.send = Object.assign(error('not_allowed'), { reason: 'Slow mode: wait 8 seconds' });
  chat.sending.send('RC:TxtMsg', { content: 'Hello' }, BO);
  await settle();
  const [item] = store.thread(BO).items;
  assert.deepEqual([item.error, item.reason], ['not_allowed', 'Slow mode: wait 8 seconds']);

  client.answers.send = error('blocked');
  chat.sending.retry(item);
  await settle();
  assert.deepEqual([item.error, item.reason], ['blocked', '']);
});

test('a reaction that was missed in a chatroom appears, although its message changes during the request', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'Date'], now: 1_000_000 });
  const { client, store, chat, rooms } = servicesOf(new FakeClient(), annsStore(), { pace: 0 });
  const room = { kind: 4, target: 'show' };
  const own = { emoji: '👍', users: ['ann'] };
  const missed = { emoji: '🎉', users: ['bo'] };
  const before = [message(1, { ...room, reactions: [own] }), message(2, room)];
  client.answers.joinRoom = { messages: before, total: 2 };
  client.answers.history = { messages: structuredClone(before), more: false };
  await logIn(chat, 'token');
  chat.open(await rooms.join('show'));
  await pass(t, 1000);

  const page = Promise.withResolvers();
  client.answers.history = () => page.promise;
  client.asked = [];
  client.emit('live');
  await pass(t, 100);
  client.emit('amended', { ...room, what: 'react', id: 'm001', by: 'ann', emoji: '👍', on: false, at: 1 });
  client.emit('recall', { ...room, id: 'm002', by: 'bo' });
  page.resolve({ messages: [message(1, { ...room, reactions: [own, missed] }), message(2, room)], more: false });
  await pass(t, 1000);

  const [reacted, recalled] = store.thread('4:show').items;
  assert.deepEqual(reacted.reactions, [missed]);
  assert.equal(recalled.recalled, true);
  assert.equal(client.requests('history').length, 1);
});

test('a call counts only for those whom it rings, and no longer when it is declined on any device', async (t) => {
  const { client, store } = await started(t);
  const record = (n, ring) => ({ ...groupMessage(n), call: { video: false, device: 'web', ring } });
  client.emit('message', record(3, ['cy']));
  client.emit('message', record(4, ['ann', 'cy']));
  await pass(t, 200);
  assert.equal(store.conversations.get('3:club').unread, 2);

  client.conversationsOnServer[0].last = record(4, ['ann', 'cy']);
  const expansion = { 'refusal:4:ann': 'declined' };
  client.emit('amended', { ...CLUB, what: 'expand', id: record(4).id, by: 'ann', at: 1, expansion });
  await pass(t, 200);
  assert.equal(store.conversations.get('3:club').unread, 1);
});

test('a call counts when the user is rung into it', async (t) => {
  const { client, store } = await started(t);
  store.conversations.get('3:club').unread = 0;
  const expansion = { 'ring:4:ann': 'seat' };
  client.emit('amended', { ...CLUB, what: 'expand', id: groupMessage(2).id, by: 'ann', at: 1, expansion });
  await pass(t, 200);
  assert.equal(store.conversations.get('3:club').unread, 1);
});
