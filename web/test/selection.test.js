/** Which messages a selection has, and what the user learns if an action fails for some of them. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { askAndForward, changeAll, forward } from '../chat/batch.js';
import { isSelectable, MAX_SELECTED, Selection } from '../model/selection.js';
import { annsStore, error, message, ui } from './support/client.js';

const sent = (n, over) => ({ ...message(n, over), state: 'sent' });

function selectionAmong(count) {
  const { people } = annsStore();
  const items = Array.from({ length: count }, (_, n) => sent(n));
  return { items, people, selection: new Selection(() => items.filter((item) => isSelectable(item, people))) };
}

function pageWith(services) {
  const notices = [];
  const ownUi = { ...ui, toast: (text) => notices.push(text), explain: ({ code }) => code };
  return { notices, store: annsStore(), ui: ownUi, ...services };
}

test('a selection is in the order of the thread, and a range replaces the previous range', () => {
  const { items, selection } = selectionAmong(6);
  selection.toggle([items[5]]);
  selection.toggle([items[2]]);
  selection.extendTo([items[0]]);
  selection.extendTo([items[3]]);
  assert.deepEqual(selection.items, [items[2], items[3], items[5]]);
  assert.equal(selection.stateOf(items.slice(3)), 'mixed');
});

test('a selection refuses to exceed its bound, and a recalled message makes room', () => {
  const { items, selection } = selectionAmong(MAX_SELECTED + 1);
  assert.equal(selection.toggle(items.slice(1)), true);
  assert.equal(selection.toggle([items[0]]), false);
  items[1].recalled = true;
  assert.equal(selection.toggle([items[0]]), true);
  assert.equal(selection.items.length, MAX_SELECTED);
});

test('the messages of a user who is blocked meanwhile leave a selection', () => {
  const { items, people, selection } = selectionAmong(2);
  selection.toggle(items);
  people.hidesSender = () => true;
  assert.deepEqual(selection.items, []);
});

test('forwarding warns of an audience, and of what it leaves out', () => {
  let warning;
  const forwardTo = (_ui, _receivers, about) => ({ warning } = about);
  const page = pageWith({ actions: { withDialogs: (open) => open({ forwardTo }) } });
  askAndForward(page, [sent(1), sent(2, { to_users: ['ann'] }), sent(3, { type: 'app:Unknown' })]);
  assert.match(warning, /only for some members.*left out: 1/u);
});

test('a batch that fails in part says how many messages have failed', async () => {
  const page = pageWith({
    chat: { sending: { send: async (_, { content }) => content === 'text 2' && error('refused') } },
    unconfirmed: { change: async ({ message: { time } }) => time > 1 && error('late') },
  });
  const items = [sent(1), sent(2), sent(3)];
  await forward(page, items, ['1:cy']);
  await changeAll(page, 'recall', items);
  assert.deepEqual(page.notices.slice(1), ['Not forwarded to cy. Failed: 1 of 3. refused', 'Failed: 2 of 3. late']);
});
