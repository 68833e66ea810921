import assert from 'node:assert/strict';
import { test } from 'node:test';
import { matching } from '../model/mentions.js';
import { keyOf } from '../model/conversation.js';
import { annsStore as store, groupMessage, message as msg } from './support/client.js';

const BO = keyOf(1, 'bo');
const CLUB = keyOf(3, 'club');
const id = (n) => msg(n).id;

test('a message that comes twice is there once and counts once', () => {
  const s = store();
  s.addHistory(BO, [], false, true);
  assert.equal(s.addMessage(msg(5), false), 'new');
  assert.equal(s.addMessage(msg(5), false), 'late');
  assert.equal(s.thread(BO).items.length, 1);
  assert.equal(s.conversations.get(BO).unread, 1);
});

test('what was pushed before the list came is not counted on top of the list', () => {
  const s = store();
  s.addMessage(msg(5), false);
  s.addMessage(msg(6), false);
  s.mergeConversation({ kind: 1, target: 'bo', unread: 4, last: msg(6) });
  assert.equal(s.conversations.get(BO).unread, 4);
  s.addMessage(msg(7), false);
  assert.equal(s.conversations.get(BO).unread, 5);
});

test('a list answer that is older than a message says so, and keeps the message', () => {
  const s = store();
  s.addMessage(msg(7), false);
  assert.equal(s.mergeConversation({ kind: 1, target: 'bo', unread: 1, last: msg(6) }), false);
  assert.equal(s.conversations.get(BO).last.id, id(7));
  assert.equal(s.mergeConversation({ kind: 1, target: 'bo', unread: 2, last: msg(7) }), true);
  assert.equal(s.unread, 2);
});

test('reading clears the count; later messages count again, up to 1,000', () => {
  const s = store();
  s.mergeConversation({ kind: 1, target: 'bo', unread: 3, last: msg(6) });
  s.addMessage(msg(7), false);
  assert.equal(s.unread, 4);
  s.markRead(BO);
  assert.equal(s.unread, 0);
  s.addMessage(msg(8), false);
  s.addMessage(msg(9), false);
  assert.equal(s.unread, 2);
  s.mergeConversation({ kind: 1, target: 'bo', unread: 1000, last: msg(9) });
  s.addMessage(msg(10), false);
  assert.equal(s.unread, 1000);
});

test('own and uncounted messages are not unread; unstored ones are not shown', () => {
  const s = store();
  s.addHistory(BO, [], false, true);
  s.addMessage(msg(1, { mine: true }), false);
  s.addMessage(msg(2, { type: 'RC:InfoNtf', counted: false }), false);
  s.addMessage(msg(3, { type: 'RC:CmdMsg', stored: false, counted: false }), false);
  assert.equal(s.unread, 0);
  assert.deepEqual(s.thread(BO).items.map((i) => i.id), [id(1), id(2)]);
});

test('a pending message becomes the stored one, also if history has brought it already', () => {
  for (const first of ['answer', 'history']) {
    const s = store();
    s.addHistory(BO, [msg(1)], false, true);
    const pending = s.addPending({ kind: 1, target: 'bo', type: 'RC:TxtMsg', content: { content: 'x' }, local: '1', time: 1 });
    assert.equal(pending.state, 'sending');
    assert.equal(s.latest(BO).message, pending);
    const stored = msg(2, { mine: true, cid: 'c2' });
    if (first === 'history') s.addHistory(BO, [msg(1), stored], false, true);
    s.setSent(BO, '1', stored);
    assert.deepEqual(s.thread(BO).items.map((i) => [i.id, i.state, i.cid]), [[id(1), 'sent', undefined], [id(2), 'sent', 'c2']], first);
    assert.equal(s.thread(BO).items[1], pending, 'its row is not drawn anew');
    assert.equal(s.unread, 0);
  }
});

test('a failed message stays where it was when it failed, and moves to the end when it is sent again', () => {
  const s = store();
  s.addHistory(BO, [msg(1), msg(2)], true, true);
  s.addPending({ kind: 1, target: 'bo', type: 'RC:TxtMsg', content: {}, local: 'c1', time: 1 });
  s.addMessage(msg(3), true);
  assert.deepEqual(s.thread(BO).items.map((i) => i.state), ['sent', 'sent', 'sent', 'sending']);
  s.setSending(BO, 'c1', 'failed', 'blocked');
  s.addMessage(msg(4), true);
  assert.deepEqual(s.thread(BO).items.map((i) => i.id), [id(1), id(2), id(3), '', id(4)]);
  assert.equal(s.thread(BO).items[3].error, 'blocked');
  assert.deepEqual(s.latest(BO), { message: s.thread(BO).items[4], failed: true }, 'the list shows the newest message and a warning');
  s.setSending(BO, 'c1', 'sending');
  assert.equal(s.thread(BO).items.at(-1).local, 'c1');
  s.setSending(BO, 'c1', 'failed', 'blocked');
  s.dropPending(BO, 'c1');
  assert.equal(s.thread(BO).items.length, 4);
});

test('older pages go before newer ones', () => {
  const s = store();
  s.addHistory(BO, [msg(5), msg(6)], true, true);
  s.addHistory(BO, [msg(3), msg(4)], false);
  assert.deepEqual(s.thread(BO).items.map((i) => i.id), [3, 4, 5, 6].map(id));
  assert.equal(s.thread(BO).more, false);
});

test('the divider stands before the first unread message, not counting own ones', () => {
  const s = store();
  s.mergeConversation({ kind: 1, target: 'bo', unread: 2, last: msg(6) });
  s.setOpen(BO);
  s.addHistory(BO, [msg(2), msg(3), msg(4), msg(5, { mine: true }), msg(6)], false, true);
  assert.equal(s.thread(BO).divider, id(4));
});

test('the divider disappears with the next message that the user reads or sends', () => {
  const s = store();
  for (const next of [msg(3), msg(3, { mine: true })]) {
    s.mergeConversation({ kind: 1, target: 'bo', unread: 1, last: msg(2) });
    s.addHistory(BO, [msg(1), msg(2)], false, true);
    assert.equal(s.thread(BO).divider, id(2));
    s.markRead(BO);
    s.addMessage(next, true);
    assert.equal(s.thread(BO).divider, '');
    s.removeConversation(BO);
  }
});

test('a group shows that a message mentions the user until the user has read it', () => {
  const s = store();
  s.addMessage(groupMessage(1, { mentioned: true, content: { content: '@Cy', mentionedInfo: { type: 2, userIdList: ['cy'] } } }), false);
  assert.equal(s.conversations.get(CLUB).mention, '');
  s.addMessage(groupMessage(2, { mentioned: true, content: { content: '@Ann', mentionedInfo: { type: 2, userIdList: ['ann'] } } }), false);
  s.addMessage(groupMessage(3), false);
  assert.equal(s.conversations.get(CLUB).mention, id(2));
  s.markRead(CLUB);
  assert.equal(s.conversations.get(CLUB).mention, '');
  s.addMessage(groupMessage(4, { mentioned: true, content: { content: '@everyone', mentionedInfo: { type: 1 } } }), false);
  assert.equal(s.conversations.get(CLUB).mention, id(4));
});

test('pinned conversations come first, and muted ones do not count in the title', () => {
  const s = store();
  s.addMessage(msg(5), false);
  s.addMessage(groupMessage(9), false);
  assert.deepEqual(s.list().map((c) => c.target), ['club', 'bo']);
  s.setSettings(BO, { pinned: true });
  s.setSettings(CLUB, { dnd: true });
  assert.deepEqual(s.list().map((c) => c.target), ['bo', 'club']);
  assert.equal(s.unread, 1);
  s.mergeConversation({ kind: 1, target: 'bo', unread: 1, last: msg(5) });
  assert.equal(s.conversations.get(BO).pinned, false, 'the settings of the server are valid');
});

test('messages of chatrooms are not unread', () => {
  const s = store();
  s.addMessage(groupMessage(1, { kind: 4 }), false);
  assert.equal(s.unread, 0);
});

test('receipts go forward only', () => {
  const s = store();
  s.conversation(1, 'bo');
  s.receipt({ what: 'delivered', kind: 1, target: 'bo', id: id(9) });
  s.receipt({ what: 'read', kind: 1, target: 'bo', id: id(7) });
  s.receipt({ what: 'read', kind: 1, target: 'bo', id: id(3) });
  const c = s.conversations.get(BO);
  assert.deepEqual([c.peerDelivered, c.peerRead], [id(9), id(7)]);
});

test('a recall empties the message, in thread and list, and keeps own text for editing', () => {
  const s = store();
  s.addHistory(BO, [msg(1, { mine: true })], false, true);
  s.recall(BO, id(1));
  const [item] = s.thread(BO).items;
  assert.equal(item.recalled, true);
  assert.deepEqual(item.content, {});
  assert.deepEqual(item.again, { content: 'text 1' });
  assert.equal(s.conversations.get(BO)?.last?.recalled ?? true, true);
});

test('a recall that overtakes a late copy of the message is not undone', () => {
  const s = store();
  s.addHistory(BO, [msg(1)], false, true);
  s.recall(BO, id(1));
  s.addMessage(msg(1), true);
  assert.equal(s.thread(BO).items[0].recalled, true);
  assert.deepEqual(s.thread(BO).items[0].content, {});
});

test('the list is newest first and leaves out what is empty', () => {
  const s = store();
  s.addMessage(msg(5), false);
  s.addMessage(msg(6, { target: 'cy', from: 'cy' }), false);
  s.conversation(1, 'nobody');
  assert.deepEqual(s.list().map((c) => c.target), ['cy', 'bo']);
  s.touch(BO, 7);
  assert.deepEqual(s.list().map((c) => c.target), ['bo', 'cy']);
  s.removeConversation(BO);
  assert.deepEqual(s.list().map((c) => c.target), ['cy']);
});

test('after a reset only unsent messages and drafts are left', () => {
  const s = store();
  s.addHistory(BO, [msg(1)], true, true);
  s.addMessage(msg(2), false);
  s.setDraft(BO, 'half a');
  s.addPending({ kind: 1, target: 'bo', type: 'RC:TxtMsg', content: {}, local: 'c1', time: 1 });
  s.forget();
  assert.equal(s.thread(BO).loaded, false);
  assert.deepEqual(s.thread(BO).items.map((i) => i.local), ['c1']);
  assert.equal(s.conversations.get(BO).draft, 'half a');
  assert.equal(s.unread, 0);
});

test('leaving a long thread keeps its newest messages and knows that there are more', () => {
  const s = store();
  s.setOpen(BO);
  s.addHistory(BO, Array.from({ length: 300 }, (_, i) => msg(i + 1)), false, true);
  s.setOpen('');
  assert.equal(s.thread(BO).items.length, 200);
  assert.equal(s.thread(BO).items.at(-1).id, id(300));
  assert.equal(s.thread(BO).more, true);
});

test('changes are told with their part and key', () => {
  const s = store();
  const seen = [];
  s.addEventListener('change', (e) => seen.push(`${e.detail.part} ${e.detail.key}`));
  s.setTyping(BO, 'text');
  s.setTyping(BO, 'text');
  s.people.presence('bo', true);
  assert.deepEqual(seen, [`list ${BO}`, `thread ${BO}`, 'people ']);
});

test('a thread is drawn again when its unread messages end, because it shows their number', () => {
  for (const end of ['markRead', 'unlist']) {
    const s = store();
    s.conversation(1, 'bo').unread = 9;
    const seen = [];
    s.addEventListener('change', (e) => seen.push(`${e.detail.part} ${e.detail.key}`));
    s[end](BO);
    assert.deepEqual(seen, [`list ${BO}`, `thread ${BO}`], end);
  }
});

test('a group with a remark is also found by its name', () => {
  const { people } = store();
  people.setGroup('3:g', { name: 'Tennis club', remark: 'Tuesdays' });
  assert.deepEqual(matching(people.groups(), 'tennis').map(({ name }) => name), ['Tuesdays']);
});
