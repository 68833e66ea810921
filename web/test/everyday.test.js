/** Links, replies, the snapshot, and other parts of daily use that need no browser. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { linkParts } from '../model/link-finder.js';
import { describe } from '../model/content.js';
import { copyOf, referenceTo } from '../model/replies.js';
import { around } from '../model/rows.js';
import { restoreSnapshot, takeSnapshot } from '../model/snapshot.js';
import { Store } from '../model/store.js';
import { messaging } from '../service/messaging.js';
import { logIn } from './support/services.js';
import { Search } from '../service/search.js';
import { SafeStorage } from '../base/storage.js';
import { annsStore, FakeClient, message } from './support/client.js';

test('a link ends where a sentence without spaces continues, and can begin with www', () => {
  for (const [text, ...links] of [
    ['https://example.com/x这个不错', 'https://example.com/x'],
    [
      '看https://example.com,还有http://b.example/1と“www.c.example”',
      'https://example.com',
      'http://b.example/1',
      'www.c.example',
    ],
    ['https://example.com/x👍', 'https://example.com/x'],
    ['https://zh.example/wiki/鸿雁?q=大雁#简介', 'https://zh.example/wiki/鸿雁?q=大雁#简介'],
    ['https://de.example/Köln, WWW.example.com/a.', 'https://de.example/Köln', 'WWW.example.com/a'],
    ['www. www.x awww.so.cute ann@www.example.com'],
  ]) {
    const parts = linkParts(text);
    assert.deepEqual(
      parts.filter((part) => part.href).map((part) => part.text),
      links,
    );
    assert.equal(parts.map((part) => part.text).join(''), text);
  }
  assert.equal(linkParts('www.example.com')[0].href, 'https://www.example.com/');
});

test('a reply repeats little of its original, and a forwarded message mentions nobody', () => {
  const quoted = (m) =>
    describe(message(9, { type: 'RC:ReferenceMsg', content: { content: 'yes', ...referenceTo(m) } })).quote;
  const long = quoted(message(1, { content: { content: `x${'😀'.repeat(500)}` } }));
  assert.deepEqual([long.id, long.from, long.content], ['m001', 'bo', { content: `x${'😀'.repeat(199)}` }]);
  const photo = message(2, {
    type: 'RC:ImgMsg',
    content: { content: 'thumbnail', imageUri: 'link', user: { name: 'Bo' } },
  });
  assert.deepEqual([quoted(photo).type, quoted(photo).content], ['RC:ImgMsg', { content: '', imageUri: 'link' }]);
  assert.deepEqual(copyOf(photo).content, { content: 'thumbnail', imageUri: 'link' });
  const reply = message(3, {
    type: 'RC:ReferenceMsg',
    content: { content: '@Ann', mentionedInfo: { type: 1 }, referMsg: { content: 'private' } },
  });
  assert.deepEqual(copyOf(reply), { type: 'RC:TxtMsg', content: { content: '@Ann' } });
});

test('the drawn rows surround the chosen one, and use what one side leaves on the other', () => {
  const range = (length, middle) => around(length, middle, 100, () => 10);
  assert.deepEqual(
    [range(0, -1), range(4, 2), range(99, 0), range(99, 50), range(99, 98)],
    [
      [0, 0],
      [0, 4],
      [0, 10],
      [45, 55],
      [89, 99],
    ],
  );
});

test('a snapshot is small, and gives way to what the server has', async () => {
  const before = annsStore();
  for (let n = 0; n < 300; n++) {
    const { key } = before.conversation(1, `u${n}`);
    before.addHistory(
      key,
      [1, 2].map((id) => message(id, { target: `u${n}`, time: n, content: { content: 'x'.repeat(50_000) } })),
      false,
      true,
    );
  }
  before.people.add([{ id: 'u299', name: 'Last' }]);
  const text = JSON.stringify(takeSnapshot(before));
  assert.ok(text.length < 600_000, `${text.length} characters`);

  const [store, client] = [new Store(), new FakeClient()];
  assert.equal(restoreSnapshot(store, { format: 0 }), false);
  assert.ok(restoreSnapshot(store, JSON.parse(text)));
  assert.deepEqual(
    [store.list().length, store.thread('1:u299').items.length, store.people.name('u299'), store.people.knows('u299')],
    [100, 2, 'Last', false],
  );
  const first = message(1, { target: 'u299' });
  client.conversationsOnServer = [{ kind: 1, target: 'u299', unread: 0, last: first }];
  await logIn(
    messaging(client, store, () => 'away'),
    'token',
  );
  store.addHistory('1:u299', [first], false, true);
  assert.deepEqual(
    [store.list().map((c) => c.last), store.thread('1:u299').items.map((i) => i.id)],
    [[first], ['m001']],
  );
});

test('a search text that is too long for the server still finds its user', async () => {
  const client = new FakeClient();
  client.answers.searchUsers = {
    users: [
      { id: 'a', name: '雁'.repeat(21) },
      { id: 'b', name: '雁'.repeat(30) },
    ],
    more: false,
  };
  assert.deepEqual(
    (await new Search(client, annsStore()).find('雁'.repeat(22))).map((p) => p.id),
    ['b'],
  );
  assert.equal(client.requests('searchUsers')[0][0], '雁'.repeat(21));
});

test('a full storage keeps the new value in memory, and drops the outdated one', () => {
  const stored = new Map([['key', 'old']]);
  const storage = new SafeStorage(() => ({
    getItem: (key) => stored.get(key) ?? null,
    setItem: () => assert.fail('full'),
    removeItem: (key) => stored.delete(key),
  }));
  storage.setItem('key', 'new');
  assert.deepEqual([storage.getItem('key'), stored.size], ['new', 0]);
});
