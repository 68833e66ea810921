/** The page with whatever other users send. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { anyJson, CLASSES } from '../../tests/support/any-json.js';
import { forSeeds } from '../../tests/support/random.js';
import { describe, preview, usersIn } from '../model/content.js';
import { linkParts } from '../model/link-finder.js';
import { findMentions } from '../model/mentions.js';
import { copyOf, referenceTo } from '../model/replies.js';
import { rowsOf } from '../model/rows.js';
import { restoreSnapshot, takeSnapshot } from '../model/snapshot.js';
import { Store } from '../model/store.js';
import { Changes } from '../service/changes.js';
import { Names } from '../service/names.js';
import { rowValues } from '../view/thread/row.js';
import { annsStore, error, FakeClient, message, settle, ui, rowActions } from './support/client.js';
import { assertLinear } from './support/growth.js';
import { english } from './support/texts.js';

const { t } = english;
const depthOf = (value) =>
  value && typeof value === 'object' ? 1 + Math.max(0, ...Object.values(value).map(depthOf)) : 0;

/** Like the server, it refuses a request with an invalid id. */
function strictClient() {
  const client = new FakeClient();
  const { users } = client.answers;
  const isValid = (id) => id && Buffer.byteLength(id) <= 64 && id.isWellFormed() && !/\p{Cc}/u.test(id);
  client.answers.users = (ids) => (ids.every(isValid) ? users(ids) : error('bad_frame'));
  return client;
}

/** Computes what the list and the thread of Bo show, and what their menus send. */
function draw(store) {
  const { people } = store;
  for (const row of rowsOf(store.thread('1:bo'), store.conversations.get('1:bo'))) {
    assert.ok(depthOf(rowValues(row, { ui, people, actions: rowActions })) < 8);
    if (!row.item) continue;
    assert.doesNotMatch(preview(row.item, t, people), /^change\.|\[object |undefined|NaN/);
    assert.ok(usersIn(row.item).length < 110);
    if (row.as !== 'bubble' || row.what.as === 'unknown') continue;
    const reference = referenceTo(row.item);
    assert.ok(JSON.stringify(reference).length < 10_000);
    assert.ok(depthOf(reference) <= 3);
    assert.equal(typeof copyOf(row.item).content, 'object');
  }
  return store.list().map((c) => preview(c.last, t, people));
}

test('any JSON in a message, an edit or a reaction leaves the other chats, the names and the snapshot intact', () =>
  forSeeds(40, async (random) => {
    const any = anyJson(random);
    const [store, client] = [annsStore(), strictClient()];
    new Names(client, store);
    new Changes(client, store);
    store.addMessage(message(999, { from: 'cy', target: 'cy' }), false);
    store.setOpen(store.conversation(1, 'bo').key);
    store.addHistory('1:bo', [], false, true);
    for (let n = 1; n <= 30; n++) {
      const origin = any.pick(['client', 'server', undefined]);
      store.addMessage(
        message(n, {
          type: any.pick(CLASSES),
          content: any.content(),
          mentioned: true,
          streamed: n % 2 === 0,
          origin,
          expansion: any.texts(),
        }),
        false,
      );
    }
    for (const fields of [
      { what: 'edit', content: any.content() },
      { what: 'react', emoji: any.text(), on: true },
      { what: 'expand', expansion: any.texts() },
    ]) {
      client.emit('amended', { kind: 1, target: 'bo', id: 'm030', by: 'bo', at: 99, ...fields });
    }
    await settle();
    assert.equal(draw(store)[0], 'text 999');
    assert.deepEqual(
      ['bo', 'cy'].map((id) => store.people.name(id)),
      ['BO', 'CY'],
    );

    const restored = new Store();
    assert.ok(restoreSnapshot(restored, JSON.parse(JSON.stringify(takeSnapshot(store)))));
    assert.equal(draw(restored)[0], 'text 999');
  }));

test('a message with an object in place of a text or a number is unsupported', () => {
  const line = (type, content) => preview(message(1, { type, content }), t, annsStore().people);
  assert.equal(line('RC:TxtMsg', { content: 'hi', mentionedInfo: { type: { toString: 0 } } }), '[Unsupported message]');
  assert.equal(line('RC:FileMsg', { name: 'a.txt', size: [{ valueOf: 0, toString: 0 }] }), '[Unsupported message]');
  assert.equal(line('RC:DizNtf', { type: 3, extension: { toString: 0 } }), '[Unsupported message]');
  assert.equal(line('RC:GrpNtf', { operation: 'constructor' }), '[Notice]');
});

test('empty values of PHP, numbers as texts and fields that the page does not show are accepted', () => {
  const content = { name: 2027, size: '12', fileUrl: [], mentionedInfo: [], extra: { toString: 0 } };
  assert.deepEqual(describe(message(1, { type: 'RC:FileMsg', content })), {
    as: 'file',
    name: '2027',
    size: 12,
    url: '',
  });
});

test('a mention of an id that cannot exist does not prevent the names of others', async () => {
  const [store, client] = [annsStore(), strictClient()];
  new Names(client, store);
  store.addMessage(
    message(1, { content: { content: 'hi', mentionedInfo: { type: 2, userIdList: ['x'.repeat(65), 'a\nb', 'cy'] } } }),
    false,
  );
  await settle();
  assert.deepEqual(client.requests('users'), [[['bo', 'cy']]]);
});

test('large fields of the newest messages do not enlarge the snapshot', () => {
  const store = annsStore();
  const large = 'x'.repeat(40_000);
  const userIdList = Array.from({ length: 5000 }, (_, i) => `u${i}`);
  for (let n = 0; n < 100; n++) {
    const content = { content: 'hi', name: large, title: large, mentionedInfo: { type: 2, userIdList } };
    store.addMessage(
      message(1, {
        target: `u${n}`,
        content,
        expansion: { key: large },
        push: { data: large },
        reactions: [{ emoji: '👍', users: userIdList }],
      }),
      false,
    );
  }
  const { length } = JSON.stringify(takeSnapshot(store));
  assert.ok(length < 100_000, `${length} characters`);
});

test('a value that is too deep for JSON.stringify harms neither the thread nor the snapshot', () => {
  const store = annsStore();
  const deep = JSON.parse(`${'['.repeat(50_000)}${']'.repeat(50_000)}`);
  const reply = message(1, { type: 'RC:ReferenceMsg', content: { content: 'hi', referMsg: { deep }, name: deep } });
  store.addHistory(store.conversation(1, 'bo').key, [reply], false, true);
  assert.deepEqual(draw(store), ['hi']);
  assert.match(JSON.stringify(takeSnapshot(store)), /"content":"hi"/);
});

test('the time for the links and mentions of a text grows with its length alone', () => {
  const mentions = (length) => {
    const userIdList = Array.from({ length: 0.75 * length }, (_, i) => `u${i}`);
    const { text, mentioned } = describe(
      message(1, { content: { content: '@'.repeat(length), mentionedInfo: { type: 2, userIdList } } }),
    );
    findMentions(
      text,
      mentioned.map((id) => ({ id, name: id })),
    );
  };
  assertLinear(mentions, 20_000, 'mentions');

  const links = (length) => {
    for (let i = 0; i < 10; i++) linkParts(`http://a${'.'.repeat(length)}a`);
  };
  assertLinear(links, 19_000, 'links');
});

test('a snapshot has no pins, whose authors can be blocked and whose size is not counted', () => {
  const store = annsStore();
  const pins = [message(1, { content: { content: 'pinned' } })];
  Object.assign(store.conversation(1, 'bo'), { last: message(2, { content: { content: 'last' } }), pins });
  const snapshot = JSON.stringify(takeSnapshot(store));
  assert.match(snapshot, /"content":"last"/);
  assert.doesNotMatch(snapshot, /"content":"pinned"/);
});
