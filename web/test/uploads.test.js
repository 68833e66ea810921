/** The order of files and texts, and what the next chat in the browser does with them. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SafeStorage } from '../base/storage.js';
import { recall } from '../chat/batch.js';
import { KIND } from '../model/conversation.js';
import { messaging } from '../service/messaging.js';
import { Connection } from '../service/connection.js';
import { until } from '../../tests/support/wait.js';
import { annsStore, error, FakeClient, message, settle } from './support/client.js';
import { newBrowser, newStorage, queueOf } from './support/queue.js';

const isEmpty = ({ storage, rows }) => rows.size === 0 && !storage.keys().some((key) => key.includes('queue'));

/** A chat in a new tab of `browser`. Its server has `history`, and answers each message with `answer`. */
async function chatIn(
  t,
  browser,
  { kind = KIND.private, history = [], answer, user = 'ann', tab, firstSession, only, isHasty } = {},
) {
  const [client, store, started] = [new FakeClient(), annsStore(), []];
  client.answers.history = async () => ({ messages: await history, more: false });
  if (answer) client.answers.send = answer;
  client.upload = (blob, { name, signal }) =>
    new Promise((resolve, reject) => {
      started.push({ finish: () => resolve({ url: name }), reject });
      signal.onabort = () => reject(signal.reason);
    });
  const chat = messaging(client, store, () => 'away');
  store.people.me.id = user;
  if (only) store.only = only;
  const encode = async (blob) => `amr of ${await blob.text()}`;
  const connection = new Connection(client, async () => {});
  const helpers = { encode, firstSession };
  const queue = queueOf({ client, store, sending: chat.sending, connection, browser, tab, helpers });
  const { uploads, unconfirmed } = queue;
  const { key } = store.conversation(kind, 'bo');
  const stop = () => [queue, chat].forEach((service) => service.stop());
  t.after(stop);
  for (const name of ['edit', 'react', 'deleteForMe', 'recall'])
    client[name] = async (...args) => void (client.asked.push([name, ...args]), await answer?.());
  const starting = queue.start();
  if (!isHasty) await starting.then(settle);

  return {
    client,
    chat,
    connection,
    uploads,
    unconfirmed,
    store,
    record: (sound, more) => uploads.sendRecording(key, { duration: 1, blob: new Blob([sound]), ...more }),
    stop,
    attach: (name, type = 'RC:ImgMsg', size = 4) =>
      uploads.send(key, { blob: new Blob([new Uint8Array(size)]), name, type, content: {}, field: 'imageUri' }),
    say: (content, to = key, options) => chat.sending.send('RC:TxtMsg', { content }, to, options),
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
  const { uploads, store, attach, say, end, items, sent } = await chatIn(t, newBrowser());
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

test('one other tab of the user sends what a closed tab has written offline, in order', async (t) => {
  for (const kind of [KIND.private, KIND.room]) {
    const browser = newBrowser();
    const first = await chatIn(t, browser, { kind });
    first.connection.lost = true;
    first.record('hello');
    first.attach('a');
    first.say('one');
    first.say('two');
    const early = await chatIn(t, browser, { kind });
    assert.deepEqual(early.items(), [], 'the first tab is still open');
    early.stop();
    first.stop();
    await settle();

    const stranger = await chatIn(t, browser, { kind, user: 'cy' });
    const [next, other] = await Promise.all([chatIn(t, browser, { kind }), chatIn(t, browser, { kind })]);
    await next.end(0);
    assert.deepEqual(next.sent(), ['amr of hello', 'a', 'one', 'two']);
    assert.deepEqual([first.sent(), stranger.items(), other.items(), isEmpty(browser)], [[], [], [], true]);
  }
});

test('what the user sends right after a reload goes behind what the last chat has left', async (t) => {
  for (const kind of [KIND.private, KIND.room]) {
    const browser = newBrowser();
    const first = await chatIn(t, browser, { kind });
    first.attach('a');
    first.attach('b');
    first.say('one');
    first.stop();
    await settle();

    const next = await chatIn(t, browser, { kind, isHasty: true });
    next.say('two');
    next.attach('c');
    next.say('three');
    for (const n of [0, 1, 2]) await next.end(n);
    assert.deepEqual([next.sent(), isEmpty(browser)], [['a', 'b', 'one', 'two', 'c', 'three'], true]);
  }
});

test('a text does not wait for the uploads of another open tab', async (t) => {
  const browser = newBrowser();
  (await chatIn(t, browser)).attach('a');
  const other = await chatIn(t, browser);
  await other.say('one');
  assert.deepEqual(other.sent(), ['one']);
});

test('a text outlasts a page that has never connected', async (t) => {
  const browser = newBrowser();
  const first = await chatIn(t, browser, { firstSession: never() });
  first.say('one');
  first.stop();
  await settle();

  const session = Promise.withResolvers();
  const next = await chatIn(t, browser, { firstSession: session.promise });
  next.say('two');
  session.resolve();
  await settle();
  next.say('three');
  assert.deepEqual([first.sent(), next.sent()], [[], ['one', 'two', 'three']]);
});

test('refused texts come back as messages, each with its audience', async (t) => {
  const browser = newBrowser();
  const first = await chatIn(t, browser, { kind: KIND.group, answer: error('muted') });
  await first.say('for all');
  await first.say('for bo', undefined, { to: ['bo'] });
  await first.say('deleted');
  first.uploads.drop(first.items()[2]);
  first.stop();
  await settle();

  const next = await chatIn(t, browser, { kind: KIND.group });
  assert.deepEqual(next.sent(), []);
  for (const item of [...next.items()]) await next.uploads.retry(item);
  const sent = next.client.requests('send').map(([{ content, to }]) => [content.content, to]);
  assert.deepEqual(sent, [
    ['for all', undefined],
    ['for bo', ['bo']],
  ]);
  assert.ok(isEmpty(browser));
});

test('equal texts to a chatroom are each sent once', async (t) => {
  const browser = newBrowser();
  const stored = [1, 2].map((n) => message(n, { kind: KIND.room, mine: true, content: { content: 'ok' } }));
  const answers = [stored[0]];
  const first = await chatIn(t, browser, { kind: KIND.room, answer: () => answers.shift() ?? never() });
  for (let n = 0; n < 3; n++) first.say('ok');
  await settle();
  first.stop();
  await settle();

  assert.deepEqual((await chatIn(t, browser, { kind: KIND.room, history: stored })).sent(), ['ok']);
});

test('a recall stops the photos that are not sent, and the next chat recalls the one that may have arrived', async (t) => {
  for (const kind of [KIND.private, KIND.room]) {
    const browser = newBrowser();
    const first = await chatIn(t, browser, { kind, answer: never });
    const rejects = new Map();
    first.client.answers.send = (sent) =>
      sent.content.imageUri === 'sent'
        ? message(1, { ...sent, mine: true, cid: 'sent' })
        : new Promise((_, reject) => rejects.set(sent, reject));
    first.client.withdraw = (sent) => {
      const cid = sent.content.imageUri === 'unanswered' ? 'unanswered' : undefined;
      rejects.get(sent)(Object.assign(error('withdrawn'), { cid }));
    };
    for (const name of ['sent', 'unanswered', 'waiting', 'uploading']) first.attach(name);
    for (const n of [0, 1, 2]) await first.end(n);

    recall(first, [...first.items()]);
    await settle();
    assert.equal(first.items().length, 1);
    first.stop();
    await settle();

    const next = await chatIn(t, browser, { kind });
    const recalled = next.client.requests('recall').map(([{ cid }]) => cid);
    assert.deepEqual([recalled, next.items(), isEmpty(browser)], [['sent', 'unanswered'], [], true]);
  }
});

test('the recall of a withdrawn message marks it if it has arrived, and is no failure otherwise', async (t) => {
  const { client, store, unconfirmed, items } = await chatIn(t, newBrowser());
  const withdrawn = (cid) => ({ change: 'recall', message: { kind: KIND.private, target: 'bo', id: '', cid } });
  store.thread('1:bo').items.push(message(1, { mine: true, cid: 'arrived' }));
  await unconfirmed.change(withdrawn('arrived'));
  assert.equal(items()[0].recalled, true);

  client.recall = () => Promise.reject(error('not_found'));
  assert.equal(await unconfirmed.change(withdrawn('lost')), undefined);
});

test('the next chat repeats the changes that the node has not confirmed, in order', async (t) => {
  const browser = newBrowser();
  const first = await chatIn(t, browser, { answer: never });
  first.unconfirmed.change({ change: 'edit', message: message(1), content: { content: 'better' } });
  first.unconfirmed.change({ change: 'react', message: message(2), emoji: '👍', isOn: true });
  first.unconfirmed.change({ change: 'remove', message: message(3) });
  first.unconfirmed.change({ change: 'recall', message: message(4) });
  first.stop();
  await settle();

  const next = await chatIn(t, browser);
  const changes = next.client.asked.filter(([name]) => name !== 'history');
  const asked = changes.map(([name, { id }, ...rest]) => [name, id, ...rest]);
  assert.deepEqual(asked, [
    ['edit', 'm001', { content: 'better' }],
    ['react', 'm002', '👍', true],
    ['deleteForMe', 'm003'],
    ['recall', 'm004'],
  ]);
  assert.ok(isEmpty(browser));
});

test('what a tab of 0.6 has stored comes back as not sent, because a duplicate of the tab may have sent it', async (t) => {
  const browser = newBrowser();
  const ids = [0, 1, 2].map((n) => `${Date.now()}-${n}`);
  const common = { user: 'ann', key: '1:bo', type: 'RC:TxtMsg', stage: 'held' };
  const file = { name: 'a', field: 'imageUri', size: 1 };
  const list = [
    { ...common, id: ids[0], type: 'RC:ImgMsg', content: {}, stage: 'queued', file },
    { ...common, id: ids[1], content: { content: 'after' } },
    { ...common, id: ids[2], content: { content: 'in the draft' }, isDraft: true },
  ];
  const tab = newStorage();
  tab.setItem('hongyan.uploads', JSON.stringify(list));
  tab.setItem('hongyan.recalls', JSON.stringify([{ kind: 1, target: 'bo', id: 'm1', cid: 'c1', user: 'ann' }]));
  browser.storage.setItem('hongyan.uploads.files', '1');
  browser.rows.set(ids[0], { key: ids[0], blob: new Blob(['a']) });

  const first = await chatIn(t, browser, { tab });
  assert.deepEqual(first.sent(), []);
  const [photo, text] = first.items();
  first.uploads.retry(photo);
  await first.end(0);
  await first.uploads.retry(text);
  assert.deepEqual([first.sent(), first.client.requests('recall')[0][0].cid], [['a', 'after'], 'c1']);
  assert.ok(isEmpty(browser));
});

test('the next chat sends the photos that a chatroom has not stored', async (t) => {
  const browser = newBrowser();
  const first = await chatIn(t, browser, { kind: KIND.room, answer: never });
  for (const [n, name] of ['a', 'b', 'c'].entries()) {
    first.attach(name);
    await first.end(n);
  }
  first.stop();
  await settle();

  const history = [message(1, { mine: true, content: { imageUri: 'a' } })];
  const next = await chatIn(t, browser, { kind: KIND.room, history });
  await settle();
  assert.deepEqual([next.sent(), isEmpty(browser)], [['b', 'c'], true]);
});

test('the photos of a chatroom that the chat has left come back with it', async (t) => {
  let refuse;
  const answer = () => new Promise((_, reject) => (refuse = reject));
  const chat = await chatIn(t, newBrowser({ hasDatabase: false }), { kind: KIND.room, answer });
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
  const browser = newBrowser();
  const first = await chatIn(t, browser, { answer: never });
  first.attach('a');
  await first.end(0);
  first.stop();
  await settle();
  assert.deepEqual([first.sent(), (await chatIn(t, browser)).items()], [['a'], []]);
});

test('a refused photo stays with its reason and its end, until it is sent', async (t) => {
  for (const kind of [KIND.private, KIND.room]) {
    const browser = newBrowser();
    const refusal = Object.assign(error('policy_daily_writes'), { reason: 'Enough', retryAfter: 3_600_000 });
    const first = await chatIn(t, browser, { kind, answer: refusal });
    first.attach('a');
    await first.end(0);
    first.stop();
    await settle();

    const next = await chatIn(t, browser, { kind });
    const shown = ({ items }) => items().map(({ state, error, reason, retryAt }) => [state, error, reason, retryAt]);
    assert.deepEqual([shown(next), next.sent()], [shown(first), []]);
    await next.uploads.retry(next.items()[0]);
    assert.deepEqual([next.sent(), isEmpty(browser)], [['a'], true]);
  }
});

/** Closes a chat after it has done something. */
async function closedAfter(t, browser, options, act) {
  const chat = await chatIn(t, browser, options);
  await act(chat);
  await settle();
  chat.stop();
  await settle();
}

const statesIn = ({ items }) => items().map(({ state }) => state);
const edit = ({ unconfirmed }) =>
  void unconfirmed.change({ change: 'edit', message: message(1), content: { content: 'at 8' } });

test('an edit of an earlier chat does not replace a newer one', async (t) => {
  for (const [content, refusals] of [
    ['at 9', 1],
    ['at 8', 0],
  ]) {
    const browser = newBrowser();
    await closedAfter(t, browser, { answer: never }, edit);

    const history = Promise.withResolvers();
    const next = await chatIn(t, browser, { history: history.promise });
    const onRefused = t.mock.fn();
    next.unconfirmed.addEventListener('refused', onRefused);
    history.resolve([message(1, { content: { content }, edited: (Date.now() + 1) * 1000 })]);
    await settle();
    assert.deepEqual(
      [next.client.requests('edit'), onRefused.mock.callCount(), isEmpty(browser)],
      [[], refusals, true],
    );
  }
});

test('a chat for one conversation leaves the edits of others alone', async (t) => {
  const browser = newBrowser();
  await closedAfter(t, browser, { answer: never }, edit);
  assert.deepEqual((await chatIn(t, browser, { only: '1:cy' })).client.requests('edit'), []);
  assert.equal((await chatIn(t, browser, { only: '1:bo' })).client.requests('edit').length, 1);
});

test('a chat does not send what another one has adopted while it was frozen', async (t) => {
  const browser = { ...newBrowser(), locks: null };
  const frozen = await chatIn(t, browser);
  frozen.attach('a');
  frozen.say('one');
  await settle();
  for (const key of browser.storage.keys()) if (key.includes('lease')) browser.storage.removeItem(key);

  const other = await chatIn(t, browser);
  await frozen.end(0);
  await other.end(0);
  assert.deepEqual([frozen.sent(), frozen.items(), other.sent()], [[], [], ['a', 'one']]);
});

test('a refused text stays with the tab that reloads, and moves only to a tab that the user turns to', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const browser = newBrowser();
  const first = await chatIn(t, browser, { answer: error('muted') });
  await first.say('one');
  const other = await chatIn(t, browser);
  const closeAndWait = async (chat) => {
    chat.stop();
    await settle();
    t.mock.timers.tick(5000);
    await settle();
  };
  await closeAndWait(first);
  const reloaded = await chatIn(t, browser);
  assert.deepEqual([statesIn(reloaded), statesIn(other)], [['failed'], []]);

  other.store.setOpen('1:bo');
  await closeAndWait(reloaded);
  assert.deepEqual(statesIn(other), ['failed']);
});

test('the user decides about a text for a chatroom that is old, or that the node may have changed', async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() });
  const masked = message(1, { kind: KIND.room, mine: true, content: { content: 'oh ****' } });
  for (const [history, pause] of [
    [[masked], 0],
    [[], 3_600_000],
  ]) {
    const browser = newBrowser();
    await closedAfter(t, browser, { kind: KIND.room, answer: never }, ({ say }) => void say('oh darn'));
    t.mock.timers.tick(pause);

    const next = await chatIn(t, browser, { kind: KIND.room, history });
    assert.deepEqual([next.sent(), statesIn(next)], [[], ['failed']]);
    await next.uploads.retry(next.items()[0]);
    assert.deepEqual(next.sent(), ['oh darn']);
  }
});

test('a full storage keeps the entries that it has, and a new one makes the page warn', async (t) => {
  const disk = Object.create({
    getItem: (key) => disk[key] ?? null,
    setItem: (key, value) => (disk[key] = value),
    removeItem: (key) => delete disk[key],
  });
  const browser = newBrowser();
  const page = () => ({ ...browser, storage: new SafeStorage(() => disk) });
  await closedAfter(t, page(), { answer: error('muted') }, async ({ say, uploads }) => {
    await say('stored');
    assert.equal(uploads.busy, false);
    Object.getPrototypeOf(disk).setItem = () => assert.fail('full');
    await say('in memory');
    assert.equal(uploads.busy, true);
  });
  assert.deepEqual(
    (await chatIn(t, page())).items().map(({ content }) => content.content),
    ['stored'],
  );
});

test('an interrupted recording stays until the user sends it', async (t) => {
  const browser = newBrowser();
  await closedAfter(t, browser, {}, ({ record }) => record('hello', { isInterrupted: true }));
  const next = await chatIn(t, browser);
  assert.deepEqual([next.sent(), statesIn(next)], [[], ['failed']]);
  next.uploads.retry(next.items()[0]);
  await until(() => next.sent()[0] === 'amr of hello', 'it is sent');
});

test('a first message waits for a chat that can create its group', async (t) => {
  const browser = newBrowser();
  const common = { user: 'ann', order: 1, stage: 'held', type: 'RC:TxtMsg', content: { content: 'Hello' } };
  const entries = [{ key: '3:bike', awaitsGroup: true }, { key: '1:bo' }];
  for (const [id, entry] of entries.entries())
    browser.storage.setItem(`hongyan.queue ${id}`, JSON.stringify({ ...common, ...entry, id, lock: `lock ${id}` }));
  const next = await chatIn(t, browser);
  assert.deepEqual(
    next.client.requests('send').map(([{ target }]) => target),
    ['bo'],
  );
});
