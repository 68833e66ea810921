/** What tabs leave in the browser's storage: when it is full, for other tabs, and from the released version. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { until } from '../../../tests/support/wait.js';
import { Hongyan } from '../hongyan.js';
import { Tab } from '../tab.js';
import { appOf } from '../token.js';
import { client, text } from '../../../tests/support/sdk-client.js';
import { cursorText } from './support/cursors.js';
import { FakeServer } from './support/fake-server/index.js';

/** A storage with room for `quota` characters. */
function limitedStorage(quota = Infinity, values = new Map()) {
  const setItem = (key, value) => {
    if ([...new Map(values).set(key, value).values()].join('').length > quota) throw new Error('QuotaExceededError');
    values.set(key, value);
  };
  return { values, setItem, getItem: (key) => values.get(key) ?? null, removeItem: (key) => void values.delete(key) };
}

/** What a page leaves behind if it ends now. */
const afterReload = ({ values }) => limitedStorage(Infinity, new Map(values));

let server;
let open = [];

const start = (options) => open[open.push(client(server, options)) - 1];
const delivered = () => server.service.user('bo').entries.map(({ frame }) => frame.m.content.content.trim());
const events = (one, type) => one.log.filter(([name]) => name === type).map(([, detail]) => detail);

async function goOffline(one) {
  server.fault = () => true;
  server.cut();
  await until(() => one.state !== 'connected');
}

beforeEach(async () => {
  server = await FakeServer.start();
});

afterEach(async () => {
  for (const one of open) one.disconnect();
  open = [];
  await server.stop();
});

test('a program that is killed between two writes receives the message again, or still has its answer', async () => {
  const storage = limitedStorage();
  const ann = start({ storage });
  await ann.connect('token-ann');
  await until(() => events(ann, 'live').length > 0);
  const states = [];
  const { setItem } = storage;
  storage.setItem = (key, value) => {
    setItem(key, value);
    states.push(afterReload(storage));
  };
  ann.addEventListener('message', () => {
    ann.send(text('answer')).catch(() => {});
    server.fault = () => true;
    server.cut();
  });
  server.service.deliver('bo', 'ann', { content: 'question' });
  await until(() => ann.state !== 'connected');
  storage.setItem = setItem;
  ann.disconnect();
  server.fault = () => false;
  assert.ok(states.length >= 3, 'the answer, the id and the cursor are separate writes');
  for (const [index, state] of states.entries()) {
    const next = start({ storage: state });
    await next.connect('token-ann');
    await until(() => next.texts().includes('question') || events(next, 'sent').length > 0, `after write ${index}`);
    next.disconnect();
  }
});

describe('unsent messages', () => {
  const large = Array.from({ length: 12 }, (_, i) => `${i}`.padEnd(10_000));

  test('that do not fit are rejected while there is no connection, and the next page sends the others', async () => {
    const storage = limitedStorage(100_000);
    const ann = start({ storage });
    await ann.connect('token-ann');
    await goOffline(ann);
    const rejected = [];
    for (const content of large) {
      ann.send(text(content)).catch(({ code }) => rejected.push(`${content.trim()} ${code}`));
      await new Promise(setImmediate);
    }
    assert.deepEqual(rejected, ['9 storage_full', '10 storage_full', '11 storage_full']);
    const page = start({ storage: afterReload(storage) });
    await ann.disconnect();
    server.fault = () => false;
    await page.connect('token-ann');
    await until(() => events(page, 'sent').length === 9);
    assert.deepEqual(delivered(), [...'012345678']);
  });

  test('that do not fit are sent while there is a connection, and the next page reports those that were still waiting', async () => {
    const storage = limitedStorage(100_000);
    const ann = start({ storage });
    await ann.connect('token-ann');
    const sends = large.map((content) => ann.send(text(content)));
    await null;
    const page = start({ storage: afterReload(storage) });
    await Promise.all(sends);
    await page.connect('token-ann');
    await until(() => events(page, 'sent').length + events(page, 'unsent').length === large.length);
    assert.deepEqual([events(page, 'unsent')[0].target, events(page, 'unsent')[0].error.code], ['bo', 'storage_full']);
  });

  test('wait in memory if the storage takes nothing', async () => {
    const ann = start({ storage: limitedStorage(0) });
    await ann.connect('token-ann');
    await goOffline(ann);
    const sending = ann.send(text('hi'));
    await new Promise(setImmediate);
    server.fault = () => false;
    await sending;
  });

  test('of a page that has never had a connection are kept, after those of earlier pages', async () => {
    let storage = limitedStorage();
    const first = start({ storage });
    await first.connect('token-ann');
    await goOffline(first);
    for (const content of ['one', 'two']) {
      const page = start({ storage });
      page.connect('token-ann');
      page.send(text(content)).catch(() => {});
      await new Promise(setImmediate);
      storage = afterReload(storage);
    }
    for (const one of open) one.disconnect();
    server.fault = () => false;
    await start({ storage }).connect('token-ann');
    await until(() => delivered().length === 2);
    assert.deepEqual(delivered(), ['one', 'two']);
  });

  test('of an earlier page are reported if the server refuses them', async () => {
    const storage = limitedStorage();
    new Tab({ url: server.url, storage }, () => {}).store.setUnsent('ann', 'web-1', [
      { key: 'k', frame: { t: 'send', ...text('hi') } },
    ]);
    server.service.user('bo').blocks.push('ann');
    const ann = start({ storage });
    await ann.connect('token-ann');
    await until(() => events(ann, 'unsent').length === 1);
    const [{ error, ...message }] = events(ann, 'unsent');
    assert.deepEqual([message, error.code], [text('hi'), 'blocked']);
  });
});

describe('tabs', () => {
  test('one that inherits a name skips what the others have received', async () => {
    const storage = limitedStorage();
    const tabs = [1, 2, 3].map(() => new Tab({ url: server.url, storage }, () => {}));
    for (const [i, numbers] of [
      { 1: 5, 2: 9 },
      { 1: 8, 2: 3, 3: 1 },
    ].entries()) {
      await tabs[i].claim();
      tabs[i].store.setCursor('ann', tabs[i].device, cursorText(numbers));
    }
    tabs[0].release();
    await tabs[2].claim();
    assert.deepEqual(
      [tabs[2].device, tabs[2].cursor('ann'), tabs[2].cursor('bo')],
      [tabs[0].device, cursorText({ 1: 8, 2: 9, 3: 1 }), null],
    );
  });

  test('one that returns from the back/forward cache ignores that another has ended its session meanwhile', async (t) => {
    const page = new EventTarget();
    for (const name of ['addEventListener', 'removeEventListener']) globalThis[name] = page[name].bind(page);
    t.after(() => ['addEventListener', 'removeEventListener'].forEach((name) => delete globalThis[name]));
    const ann = start({ transports: ['poll'] });
    await ann.connect('token-ann');
    for (const session of server.service.sessions) session.kick('replaced', 4409);
    page.dispatchEvent(Object.assign(new Event('pageshow'), { persisted: true }));
    server.service.deliver('bo', 'ann', { content: 'hi' });
    await until(() => ann.texts().length === 1);
    assert.deepEqual(ann.states(), ['connecting', 'connected']);
  });

  test('one whose lease another has taken continues with a new name', async () => {
    const storage = limitedStorage();
    const [first, second] = [start({ storage, device: undefined }), start({ storage, device: undefined })];
    await first.connect('token-ann');
    const name = first.device;
    storage.removeItem(`hongyan:lease:${name}`); // as if it had expired
    await second.connect('token-ann');
    await until(() => first.device !== name && server.service.sessions.size === 2);
    server.service.deliver('bo', 'ann', { content: 'hi' });
    await until(() => first.texts().length + second.texts().length === 2);
    assert.deepEqual(
      [second.device, first.state, second.state, events(first, 'kick')],
      [name, 'connected', 'connected', []],
    );
  });
});

test('the storage of the released version opens: device, cursor, received ids, unsent messages and nodes', async (t) => {
  const { token, time, device, cursor, received, values } = JSON.parse(
    readFileSync(new URL('fixtures/storage-463ddd3.json', import.meta.url), 'utf8'),
  );
  t.mock.timers.enable({ apis: ['Date'], now: time + 3_600_000 });
  const [urls, frames] = [[], []];
  class Socket {
    readyState = 1;

    constructor(url) {
      urls.push(url);
      queueMicrotask(() => this.onopen());
    }

    send(data) {
      frames.push(...[JSON.parse(data)].flat());
      if (frames.length > 1) return;
      const messages = [received, { ...received, id: 'NEW' }].map((m) => ({ t: 'msg', m }));
      this.onmessage({
        data: JSON.stringify([{ t: 'welcome', user: 'ann', time: Date.now(), resumed: true }, ...messages]),
      });
    }

    close() {}
  }
  const ann = new Hongyan({
    url: 'http://127.0.0.1:18463',
    storage: limitedStorage(Infinity, new Map(Object.entries(values))),
    WebSocket: Socket,
  });
  open.push(ann);
  const ids = [];
  ann.addEventListener('message', ({ detail }) => ids.push(detail.id));
  await ann.connect(token);
  await new Promise(setImmediate);
  assert.deepEqual(urls, ['ws://127.0.0.1:18463/v1/ws']);
  assert.deepEqual([frames[0].device, frames[0].cursor, ids], [device, cursor, ['NEW']]);
  assert.deepEqual(
    frames.filter((frame) => frame.t === 'send').map(({ content, again }) => [content.content, again]),
    [
      ['in flight', true],
      ['queued 鸿雁', undefined],
    ],
  );
});

test('a session that ends with keepUnsent leaves its messages, and the next page lists them before it has a connection', async () => {
  const storage = limitedStorage();
  const first = start({ storage });
  await first.connect('token-ann');
  await goOffline(first);
  for (const words of ['one', 'two']) first.send(text(words)).catch(() => {}); // the end of the test discards them
  await first.disconnect({ keepUnsent: true });

  const next = start({ storage: afterReload(storage) });
  next.connect('token-ann');
  const pending = await next.pending();
  assert.deepEqual(
    pending.map(({ target, content }) => `${target}: ${content.content}`),
    ['bo: one', 'bo: two'],
  );
  assert.deepEqual(await next.pending(), [], 'each has one promise');
  server.fault = () => false;
  assert.deepEqual(
    (await Promise.all(pending.map(({ result }) => result))).map(({ content }) => content.content),
    ['one', 'two'],
  );
  assert.deepEqual([delivered(), events(next, 'sent')], [['one', 'two'], []]);
});

test('a withdrawn message leaves the storage, also one of an earlier page before the first connection', async () => {
  const storage = limitedStorage();
  const first = start({ storage });
  await first.connect('token-ann');
  await goOffline(first);
  const messages = ['one', 'two', 'three'].map((words) => text(words));
  const results = messages.map((message) => first.send(message).catch(({ code }) => code));
  first.withdraw(messages[0]);
  assert.equal(await results[0], 'withdrawn');
  await first.disconnect({ keepUnsent: true });

  const reloaded = afterReload(storage);
  const second = start({ storage: reloaded });
  second.connect('token-ann').catch(() => {});
  const [two, three] = await second.pending();
  three.result.catch(() => {});
  second.withdraw(two);
  await assert.rejects(two.result, { code: 'withdrawn' });
  await second.disconnect({ keepUnsent: true });

  server.fault = () => false;
  const third = start({ storage: afterReload(reloaded) });
  await third.connect('token-ann');
  await third.send(text('four'));
  assert.deepEqual(delivered(), ['three', 'four']);
});

test('users of two apps who have the same id have their own state, and the first app keeps the keys of earlier versions', () => {
  const tokenOf = (app) =>
    Buffer.concat([
      Buffer.of(1, 0),
      Buffer.alloc(15, 0xfb),
      Buffer.of(app.length),
      Buffer.from(`${app}ann`),
      Buffer.alloc(32, 0xff),
    ]).toString('base64url');
  const storage = limitedStorage();
  const storeOf = (token) => {
    const { store } = new Tab({ url: 'https://im.example.com', storage }, () => {});
    store.useApp(appOf(token));
    return store;
  };
  const records = [{ key: 'k', frame: { t: 'send' } }];
  storeOf(btoa(`\x01${'random bytes'.repeat(6)}`));
  storeOf('of another format').setUnsent('ann', 'phone', records);
  assert.deepEqual(
    ['one', 'two', 'one'].map((app) => storeOf(tokenOf(app)).unsentRecords('ann', 'phone')),
    [records, [], records],
  );
});
