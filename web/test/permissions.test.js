/** What the chat knows about the user's right to write, and when it asks the node or the application. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { canWrite, restrictionOf, slowWait } from '../model/permission.js';
import { Rights } from '../model/rights.js';
import { takeSnapshot } from '../model/snapshot.js';
import { hintOf } from '../view/thread/log-head.js';
import { annsStore, error, FakeClient, groupMessage, message } from './support/client.js';
import { pass, servicesOf } from './support/services.js';

const FREE = { read: true, write: true };
const HOUR = 3_600_000;
const denied = (reason, until) => ({ read: true, write: false, reason, until });
const scoped = (scope) => new Rights({ forbidden: [], scope: { private: false, groups: false, rooms: {}, ...scope } });

/** Ann has opened a conversation. The server's clock is an hour ahead of hers. */
async function opened(t, { kind = 3, target = 'club', answer = FREE, rights = new Rights(), renewToken } = {}) {
  t.mock.timers.enable({ apis: ['Date', 'setTimeout'], now: 1e6 });
  const client = new FakeClient();
  const store = Object.assign(annsStore(), { rights, now: () => Date.now() + HOUR });
  Object.assign(client.answers, {
    permission: answer,
    groups: [{ kind: 3, target: 'club', name: 'Club' }],
    history: { messages: [], more: false },
    members: { users: ['ann', 'bo'], more: false },
  });
  const { chat, stop } = servicesOf(client, store, { renewToken });
  t.after(stop);

  const c = store.conversation(kind, target);
  chat.open(c.key);
  await pass(t, 50);
  return {
    client,
    store,
    chat,
    c,
    reason: () => restrictionOf(store, c)?.reason,
    asked: () => client.requests('permission').length,
    say: () => chat.sending.send('RC:TxtMsg', { content: 'Hello' }),
  };
}

test("a mute is known when the chat opens, and lifts itself by the server's clock", async (t) => {
  const { client, store, c, asked } = await opened(t, { answer: denied('muted', 1e6 + HOUR + 60_000) });
  await pass(t, 59_000, 1000);
  assert.equal(canWrite(store, c), false);
  assert.equal(asked(), 1);

  client.answers.permission = FREE;
  await pass(t, 1100);
  assert.equal(canWrite(store, c), true);
  assert.equal(asked(), 2);
});

test('a restriction of months is not lifted early', async (t) => {
  const { reason, asked } = await opened(t, { answer: denied('muted', 1e6 + 2000 * HOUR) });
  await pass(t, 60_000, 5000);
  assert.deepEqual([reason(), asked()], ['muted', 1]);
});

test('an end that has passed by the estimate of the page causes no burst of requests', async (t) => {
  const { asked } = await opened(t, { answer: denied('muted', 1e6) });
  await pass(t, 3000);
  assert.ok(asked() <= 4, `${asked()} requests`);
});

test('the node is asked again after a hint, a new session and a new token', async (t) => {
  const { client, reason } = await opened(t);
  const events = [
    ['permission_changed', { kind: 3, target: 'club' }],
    ['permission_changed', {}],
    ['live'],
    ['renewed'],
  ];
  for (const [i, [name, detail]] of events.entries()) {
    client.answers.permission = denied(`reason ${i}`);
    client.emit(name, detail);
    await pass(t, 1100);
    assert.equal(reason(), `reason ${i}`, name);
  }
});

test('a refusal asks at once, unless no restriction can have caused it', async (t) => {
  const { client, reason, say } = await opened(t);
  client.answers.permission = denied('read_only');
  for (const [refusal, expected] of [['sensitive_word'], ['blocked'], ['muted', 'read_only']]) {
    client.answers.send = error(refusal);
    await say();
    await pass(t, 50);
    assert.equal(reason(), expected, refusal);
  }
});

test('a closed conversation causes no request, and keeps no outdated restriction', async (t) => {
  const { client, store, reason, asked } = await opened(t, { answer: denied('muted') });
  store.addMessage(groupMessage(1), true);
  assert.equal(takeSnapshot(store).conversations[0].restriction, undefined);
  assert.equal(reason(), 'muted');

  store.setOpen('');
  client.emit('permission_changed', {});
  await pass(t, 1100);
  assert.deepEqual([reason(), asked()], [undefined, 1]);
});

test('the people of a large chatroom ask at different times', async (t) => {
  const { client, store, c, asked } = await opened(t, { kind: 4, target: 'show' });
  store.people.setGroup(c.key, { total: 8000 });
  t.mock.method(Math, 'random', () => 0.5);
  client.emit('permission_changed', { kind: 4, target: 'show' });
  await pass(t, 3900);
  assert.equal(asked(), 1);
  await pass(t, 200);
  assert.equal(asked(), 2);
});

test('a viewer asks neither the node nor the application', async (t) => {
  const renewToken = t.mock.fn();
  const rights = scoped({ rooms: { show: 'read' } });
  const { client, reason, asked } = await opened(t, { kind: 4, target: 'show', rights, renewToken });
  client.emit('permission_changed', { kind: 4, target: 'show' });
  await pass(t, 1100);
  assert.deepEqual([reason(), asked(), renewToken.mock.callCount()], ['out_of_scope', 0, 0]);
});

test('a chat outside the scope asks for a token once, and once more for its first message', async (t) => {
  const renewToken = t.mock.fn();
  const { client } = await opened(t, { kind: 1, target: 'bo', rights: scoped({ private: ['cy'] }), renewToken });
  client.emit('renewed');
  await pass(t, 1100);
  assert.equal(renewToken.mock.callCount(), 1);

  for (const n of [1, 2, 3]) client.emit('message', message(n));
  await pass(t, 1100);
  assert.equal(renewToken.mock.callCount(), 2);
});

test('opening such a chat again asks for a token again, at most once a minute', async (t) => {
  const renewToken = t.mock.fn();
  const { chat, c } = await opened(t, { kind: 1, target: 'bo', rights: scoped({ private: ['cy'] }), renewToken });
  chat.permissions.opened(c.key);
  chat.permissions.opened(c.key);
  await pass(t, 59_000, 1000);
  assert.equal(renewToken.mock.callCount(), 1);
  await pass(t, 180_000, 1000);
  assert.equal(renewToken.mock.callCount(), 2);

  chat.permissions.opened(c.key);
  await pass(t, 50);
  assert.equal(renewToken.mock.callCount(), 3);
});

test('an empty chat invites the user to say hello only if that is possible', async (t) => {
  const { store, c } = await opened(t, { kind: 1, target: 'bo', answer: denied('policy_new_chats') });
  assert.equal(hintOf(store, c), 'thread.empty.group');
  store.setRestriction(c.key, undefined);
  assert.equal(hintOf(store, c), 'thread.empty');
});

test('the limit of new chats ends in a chat when the other user writes', async (t) => {
  const { client, reason } = await opened(t, { kind: 1, target: 'bo', answer: denied('policy_new_chats', 9 * HOUR) });
  assert.equal(reason(), 'policy_new_chats');
  client.answers.permission = FREE;
  client.emit('message', message(1));
  await pass(t, 50);
  assert.equal(reason(), undefined);
});

test('the slow mode keeps the text field, and has its wait after a reload', async (t) => {
  const { store, c } = await opened(t, { kind: 4, target: 'show', answer: denied('slow_mode', 1e6 + HOUR + 5050) });
  assert.deepEqual([canWrite(store, c), slowWait(store, c)], [true, 5000]);
});
