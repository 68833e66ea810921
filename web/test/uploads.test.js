/** The order of files and texts, and what the next chat in the tab does with them. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KIND } from '../model/conversation.js';
import { messaging } from '../service/messaging.js';
import { Connection } from '../service/connection.js';
import { Uploads } from '../service/uploads.js';
import { until } from '../../tests/support/wait.js';
import { annsStore, error, FakeClient, message, settle } from './support/client.js';

function newTab() {
  const items = new Map();
  return {
    getJson: (key) => JSON.parse(items.get(key) ?? 'null'),
    setItem: (key, value) => items.set(key, value),
    removeItem: (key) => items.delete(key),
    isEmpty: () => items.size === 0,
  };
}

/** A chat in `tab`. Its server has `history`, and answers each message with `answer`. */
async function chatIn(t, tab, { kind = KIND.private, history = [], answer } = {}) {
  const [client, store, started] = [new FakeClient(), annsStore(), []];
  client.answers.history = { messages: history, more: false };
  if (answer) client.answers.send = answer;
  client.upload = (blob, { name, signal }) =>
    new Promise((resolve, reject) => {
      started.push({ finish: () => resolve({ url: name }), reject });
      signal.onabort = () => reject(signal.reason);
    });
  const chat = messaging(client, store, () => 'away');
  const uploads = new Uploads(client, store, chat.sending, new Connection(client, async () => {}));
  const { key } = store.conversation(kind, 'bo');
  const stop = () => [uploads, chat].forEach((service) => service.stop());
  t.after(stop);
  await uploads.resume({ tab, isValid: () => true }, () => {});

  return {
    uploads,
    store,
    stop,
    attach: (name, type = 'RC:ImgMsg', size = 4) =>
      uploads.send(key, { blob: new Blob([new Uint8Array(size)]), name, type, content: {}, field: 'imageUri' }),
    say: (content, to = key) => chat.sending.send('RC:TxtMsg', { content }, to),
    async end(n, failure) {
      await until(() => started[n], 'the upload has begun');
      if (failure) started[n].reject(failure);
      else started[n].finish();
      await settle();
    },
    items: () => store.thread(key).items,
    sent: () => client.requests('send').map(([{ content }]) => content.imageUri ?? content.content),
  };
}

const never = () => new Promise(() => {});

test('a text waits for the photos before it, but not for failed ones, large files or other chats', async (t) => {
  const { uploads, store, attach, say, end, items, sent } = await chatIn(t, newTab());
  attach('a', 'RC:ImgMsg', 2_000_000);
  say('one');
  attach('failed');
  attach('cancelled');
  attach('video', 'RC:SightMsg', 2_000_000);
  attach('b');
  say('two');
  say('elsewhere', store.conversation(KIND.private, 'cy').key);
  assert.equal(items().at(-1).isDelayed, true);

  uploads.drop(items()[3]);
  await end(0);
  assert.deepEqual(sent(), ['elsewhere', 'a', 'one']);
  await end(1, error('quota_exceeded'));
  assert.deepEqual(sent(), ['elsewhere', 'a', 'one', 'two']);
});

test('the next chat sends a waiting text, unless it has become a draft', async (t) => {
  for (const [kind, expected] of [
    [KIND.private, ['text']],
    [KIND.room, []],
  ]) {
    const tab = newTab();
    const first = await chatIn(t, tab, { kind });
    first.attach('a');
    first.say('text');
    first.stop();
    await settle();
    assert.deepEqual([first.sent(), (await chatIn(t, tab, { kind })).sent()], [[], expected]);
  }
});

test('the next chat sends the photos that a chatroom has not stored', async (t) => {
  const tab = newTab();
  const first = await chatIn(t, tab, { kind: KIND.room, answer: never });
  for (const [n, name] of ['a', 'b', 'c'].entries()) {
    first.attach(name);
    await first.end(n);
  }
  first.stop();
  await settle();

  const history = [message(1, { mine: true, content: { imageUri: 'a' } })];
  const next = await chatIn(t, tab, { kind: KIND.room, history });
  await settle();
  assert.deepEqual([next.sent(), tab.isEmpty()], [['b', 'c'], true]);
});

test('the photos of a chatroom that the chat has left come back with it', async (t) => {
  let refuse;
  const answer = () => new Promise((_, reject) => (refuse = reject));
  const chat = await chatIn(t, newTab(), { kind: KIND.room, answer });
  for (const name of ['waits', 'uploads']) chat.attach(name);
  await chat.end(0);

  chat.store.removeConversation(chat.store.conversation(KIND.room, 'bo').key);
  await settle();
  refuse(error('not_member'));
  await settle();
  chat.store.conversation(KIND.room, 'bo');

  // Without IndexedDB, the second file is not kept.
  await until(() => chat.items().length === 2, 'both have a row');
  assert.deepEqual(
    chat.items().map((item) => item.error),
    ['not_member', 'upload_interrupted'],
  );
  assert.deepEqual(chat.sent(), ['waits']);
});

test('the next chat leaves a message to the SDK, which keeps it', async (t) => {
  const tab = newTab();
  const first = await chatIn(t, tab, { answer: never });
  first.attach('a');
  await first.end(0);
  first.stop();
  await settle();
  assert.deepEqual([first.sent(), (await chatIn(t, tab)).items()], [['a'], []]);
});

test('a refused photo stays with its reason and its end, until it is sent', async (t) => {
  for (const kind of [KIND.private, KIND.room]) {
    const tab = newTab();
    const refusal = Object.assign(error('policy_daily_writes'), { reason: 'Enough', retryAfter: 3_600_000 });
    const first = await chatIn(t, tab, { kind, answer: refusal });
    first.attach('a');
    await first.end(0);
    first.stop();
    await settle();

    const next = await chatIn(t, tab, { kind });
    const shown = ({ items }) => items().map(({ state, error, reason, retryAt }) => [state, error, reason, retryAt]);
    assert.deepEqual([shown(next), next.sent()], [shown(first), []]);
    await next.uploads.retry(next.items()[0]);
    assert.deepEqual([next.sent(), tab.isEmpty()], [['a'], true]);
  }
});
