/** A draft or a failed message loses the quote of a message that is gone. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isGone, referenceTo } from '../model/replies.js';
import { withdrawQuotes } from '../chat/quotes.js';
import { annsStore, FakeClient, groupMessage, settle } from './support/client.js';

const thread = (fields) => ({ loaded: true, more: false, items: [{ id: 'c' }, { id: 'e' }, { id: '' }], ...fields });

test('a message is gone if it is recalled, or missing from the part of the history that is loaded', () => {
  const goneIn = (fields) => [...'bcdef'].filter((id) => isGone(thread(fields), id)).join('');
  assert.equal(goneIn({}), 'bdf');
  assert.equal(goneIn({ more: true }), 'df');
  assert.equal(goneIn({ more: true, detached: 'e' }), 'd');
  assert.equal(goneIn({ more: true, items: [{ id: 'f', recalled: true }] }), 'f');
  assert.equal(goneIn({ more: true, items: [] }), '');
  assert.equal(goneIn({ loaded: false }), '');
});

test('a failed reply and an upload lose their quotes with a recall, and keep their audience', () => {
  const store = annsStore();
  withdrawQuotes({ client: new FakeClient(), store, ui: {}, memory: { quoted: () => '' } });
  const original = groupMessage(1);
  const { key, kind, target } = store.conversation(original.kind, original.target);
  store.addHistory(key, [original], false, true);
  const content = { ...referenceTo(original), content: 'answer' };
  const add = (local, type) =>
    store.addPending({ kind, target, type, content, local, time: 1, options: { to: ['bo'] } });
  const failed = add('1', 'RC:ReferenceMsg');
  const file = add('2', 'RC:FileMsg');
  store.setSending(key, '1', 'failed');
  store.setUpload(key, '2', { loaded: 0, total: 1 });
  assert.deepEqual([failed.content, file.content], [content, content]);

  store.recall(key, original.id);
  assert.deepEqual([failed.type, failed.content, failed.options], ['RC:TxtMsg', { content: 'answer' }, { to: ['bo'] }]);
  assert.deepEqual([file.content, file.isQuoteGone], [{ content: 'answer' }, true]);
});

test('a draft loses the quote of a recalled message that is older than the loaded ones', async () => {
  const [client, store] = [new FakeClient(), annsStore()];
  let quoted = '01KB00000000000000000000AA';
  const memory = { quoted: () => quoted, dropQuote: () => (quoted = '') };
  withdrawQuotes({ client, store, ui: {}, memory });
  client.pages.push({ messages: [groupMessage(1, { id: quoted, recalled: true })], more: true });

  const { key } = store.conversation(3, 'club');
  store.setOpen(key);
  store.addHistory(key, [groupMessage(2)], true, true);
  await settle();
  assert.equal(quoted, '');
});
