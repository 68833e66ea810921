/** What the chat says about messages that wait for a limit, or that a limit has refused. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { forward } from '../chat/batch.js';
import { messaging } from '../service/messaging.js';
import { annsStore, error, FakeClient, message, settle, ui } from './support/client.js';

/** Ann's chat. `results` settle her messages, by receiver. */
function chatOfAnn() {
  const client = new FakeClient();
  const store = annsStore();
  const chat = messaging(client, store, () => 'reading');
  const results = {};
  const accept = client.answers.send;
  client.answers.send = (m) =>
    new Promise((resolve, reject) => (results[m.target] = { accept: () => resolve(accept(m)), reject }));
  return { client, store, chat, results };
}

test('a slow mode delays the messages of its chatroom, and a rate limit all', () => {
  const { client, store, chat, results } = chatOfAnn();
  const keys = [store.conversation(1, 'bo').key, store.conversation(4, 'show').key];
  for (const key of keys) chat.sending.send('RC:TxtMsg', { content: 'Hello' }, key);
  const delayed = () => keys.filter((key) => store.thread(key).items[0].isDelayed);

  client.emit('delayed', { code: 'slow_mode', kind: 4, target: 'show' });
  assert.deepEqual(delayed(), ['4:show']);
  client.emit('delayed', { code: 'rate_limited' });
  assert.deepEqual(delayed(), keys);
  for (const result of Object.values(results)) result.accept();
});

test("a message that a daily limit has refused keeps the limit's end, by the server's clock", async () => {
  const { client, store, chat } = chatOfAnn();
  store.now = () => 5000;
  client.answers.send = Object.assign(error('policy_daily_writes'), { retryAfter: 60_000 });
  await chat.sending.send('RC:TxtMsg', { content: 'Hello' }, store.conversation(1, 'bo').key);
  assert.equal(store.thread('1:bo').items[0].retryAt, 65_000);
});

test('the notice of a forwarded message waits for all chats, and names those that have not got it', async () => {
  const { store, chat, results } = chatOfAnn();
  const notices = [];
  const page = { store, chat, ui: { ...ui, toast: (text) => notices.push(text), explain: ({ code }) => code } };

  const first = forward(page, [message(1)], ['1:cy', '1:di', '1:ed']);
  results.cy.accept();
  results.di.reject(error('blocked'));
  await settle();
  assert.deepEqual(notices, ['Forwarding…']);
  results.ed.reject(error('blocked'));
  await first;
  assert.equal(notices.at(-1), 'Not forwarded to di and ed. blocked');

  const second = forward(page, [message(1)], ['1:cy']);
  results.cy.accept();
  await second;
  assert.equal(notices.at(-1), 'Forwarded');
});
