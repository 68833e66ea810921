/** Drafts agree between tabs. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Memory } from '../service/memory.js';
import { SafeStorage } from '../base/storage.js';
import { annsStore } from './support/client.js';

const KEY = '3:team';
const DIRECTED = { fields: {}, options: { to: ['bo'] } };

/** A blocked storage keeps its values in memory. */
const newStorage = () => new SafeStorage(() => null);

function open(storage, isShared) {
  const memory = new Memory(annsStore(), { login: storage, tab: storage, isShared, isValid: () => true });
  memory.store.conversation(3, 'team');
  memory.restoreDrafts();
  return memory;
}

function link(one, other) {
  one.announce = (change) => other.follow(change);
  other.announce = (change) => one.follow(change);
}

const draftOf = (memory) => [memory.store.conversations.get(KEY).draft, memory.reply(KEY)];

test('tabs of one login share a draft with its audience and its mentions, until it is sent', () => {
  const storage = newStorage();
  const [first, second] = [open(storage, true), open(storage, true)];
  link(first, second);
  const mentions = [{ id: 'bo', from: 0, to: 3 }];

  first.setReply(KEY, DIRECTED);
  first.setDraft(KEY, '@Bo secret', mentions);
  assert.deepEqual(draftOf(second), ['@Bo secret', DIRECTED]);
  assert.deepEqual(second.mentions(KEY, '@Bo secret'), mentions);

  second.setReply(KEY, null);
  second.setDraft(KEY, '');
  assert.deepEqual(draftOf(first), ['', null]);
});

test('a duplicated tab of an element follows the draft that it has copied, and gets no new one', () => {
  const [first, second] = [open(newStorage()), open(newStorage())];
  for (const tab of [first, second]) tab.setDraft(KEY, 'copied');
  link(first, second);

  first.setDraft(KEY, 'copied and changed');
  assert.deepEqual(draftOf(open(second.storage)), ['copied and changed', null]);
  first.setDraft(KEY, '');
  assert.deepEqual(draftOf(open(second.storage)), ['', null]);
  first.setDraft(KEY, 'new');
  assert.deepEqual(draftOf(second), ['', null]);
});

test('a draft with another text or another audience is not replaced', () => {
  for (const [text, reply] of [
    ['other', null],
    ['same', DIRECTED],
  ]) {
    const [first, second] = [open(newStorage()), open(newStorage())];
    first.setDraft(KEY, 'same');
    second.setReply(KEY, reply);
    second.setDraft(KEY, text);
    link(first, second);

    first.setDraft(KEY, '');
    assert.deepEqual(draftOf(second), [text, reply]);
  }
});
