/**
 * What the page makes of the server's word on a message: who has made it, whether it is locked, and what was delivered.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as content from '../model/content.js';
import { rowsOf } from '../model/rows.js';
import { messaging } from '../service/messaging.js';
import { listQuote } from '../view/preview.js';
import { actionsOf } from '../view/thread/message-menu.js';
import { rowValues } from '../view/thread/row.js';
import { annsStore, FakeClient, groupMessage, message, settle, ui, rowActions } from './support/client.js';
import { english } from './support/texts.js';

const { t } = english;
const names = { me: { id: 'ann' }, name: (id) => ({ bo: 'Bo', boss: 'The Boss' })[id] ?? id };

/** The text of a message, by default from Bo. */
const line = (notice, fields) => content.preview(groupMessage(1, { ...notice, ...fields }), t, names);

const bulletin = (operatorUserId, data) => ({
  type: 'RC:GrpNtf',
  content: { operation: 'Bulletin', operatorUserId, data: { bulletin: 'Pay', ...data } },
});
const INFO = { type: 'RC:InfoNtf', content: { message: 'Pay' } };
const REMOVAL = { type: 'RC:DizNtf', content: { type: 4, extension: 'ann', operator: 'boss' } };

test("the list shows the quote of the back end's reply to somebody else, and no other", () => {
  const { people } = annsStore();
  const listed = (quote, origin) => {
    const content = {
      content: 'Soon',
      referMsg: { content: 'When?' },
      referMsgUid: '1',
      referMsgUserId: 'cy',
      ...quote,
    };
    return listQuote(ui, groupMessage(2, { type: 'RC:ReferenceMsg', content, origin }), people);
  };
  assert.equal(listed({}, 'server'), '“When?” ');
  assert.equal(listed({}), '');
  assert.equal(listed({ referMsgUserId: 'ann' }, 'server'), '');
  assert.equal(listed({ referMsg: { content: '' }, referMsgStatus: 2 }, 'server'), '');
});

test("the server's notices are shown as they are", () => {
  assert.equal(line(bulletin('boss'), { origin: 'server' }), 'The Boss changed the announcement: Pay');
  assert.equal(line(INFO, { origin: 'server' }), 'Pay');
  assert.equal(line(REMOVAL, { origin: 'server' }), 'Bo removed you');
});

test('a notice of the back end is shown in words, also if its data is a text', () => {
  const data = JSON.stringify({ targetGroupName: 'Book club' });
  const content = { operatorUserId: 'ann', operation: 'Rename', data, message: 'Rename' };
  assert.equal(
    line({ type: 'RC:GrpNtf', content }, { origin: 'server', mine: true, from: 'ann' }),
    'You changed the group name to “Book club”',
  );
});

test("a client's notice names its sender, and no other operator", () => {
  const origin = 'client';
  for (const notice of [bulletin('boss'), bulletin('bo'), bulletin('', { operatorNickname: 'The Boss' })]) {
    assert.equal(line(notice, { origin }), 'Bo sent a notice: Bo changed the announcement: Pay');
  }
  assert.equal(line(REMOVAL, { origin }), 'Bo sent a notice: Bo removed you');
  for (const type of ['RC:InfoNtf', 'RC:ContactNtf', 'RC:ProfileNtf', 'RC:CmdNtf', 'RC:GrpNtf', 'RC:DizNtf']) {
    assert.equal(line({ type, content: { message: 'Pay', name: 'Pay' } }, { origin }), 'Bo sent a notice: Pay');
  }
  assert.equal(line(INFO, { origin, mine: true, from: 'ann' }), 'You sent a notice: Pay');
  assert.equal(line(INFO, { origin, from: '__system__' }), '__system__ sent a notice: Pay');
});

test('a notice without an origin is believed about its own sender, or if no client can be the sender', () => {
  assert.equal(line(bulletin('bo')), 'Bo changed the announcement: Pay');
  assert.equal(line(REMOVAL), 'Bo removed you');
  assert.equal(line(bulletin('boss'), { from: '__system__' }), 'The Boss changed the announcement: Pay');
  assert.equal(line(INFO, { kind: 6 }), 'Pay');
  assert.equal(line(bulletin('boss')), 'Bo sent a notice: The Boss changed the announcement: Pay');
  assert.equal(line(INFO), 'Bo sent a notice: Pay');
});

test("a notice that the back end has edited stays the server's", () => {
  assert.equal(line(INFO, { origin: 'server', edited: 5, locked: true }), 'Pay');
  assert.equal(line(INFO, { origin: 'client', edited: 5, locked: true }), 'Bo sent a notice: Pay');
});

test("neither an edit nor a quote makes a user's text a notice of the server", () => {
  assert.equal(
    line(bulletin('boss'), { origin: 'server', edited: 5 }),
    'Bo sent a notice: Bo changed the announcement: Pay',
  );
  const reply = groupMessage(1, {
    type: 'RC:ReferenceMsg',
    kind: 6,
    content: { content: 'yes', objName: 'RC:GrpNtf', referMsg: bulletin('boss').content },
  });
  assert.equal(
    content.preview(content.quoted(reply, content.describe(reply).quote), t, names),
    'Bo sent a notice: Bo changed the announcement: Pay',
  );
});

test('a locked message has neither edit nor recall in its menu', () => {
  const labels = (fields) => {
    const [, row] = rowsOf({ items: [{ ...message(1, { mine: true, ...fields }), state: 'sent' }] });
    return actionsOf(ui, row, rowActions).map(({ label }) => label);
  };
  assert.ok(labels({ content: { content: 'a', price: 19.99, order: 2 ** 52 + 1 } }).includes('Edit'));
  assert.deepEqual(
    labels({ content: JSON.parse('{"content":"a","amount":1.234567890123456789}') }),
    labels({}).filter((label) => label !== 'Edit'),
  );
  assert.ok(labels({}).includes('Edit'));
  assert.deepEqual(
    labels({ content: { content: 'a', extra: { order: 2 ** 60 } } }),
    labels({}).filter((label) => label !== 'Edit' && label !== 'Forward'),
  );
  assert.deepEqual(
    labels({ locked: true }),
    labels({}).filter((label) => label !== 'Edit' && label !== 'Recall'),
  );
});

test('a sent message is drawn again if the server has delivered another content, also one of the same length', async () => {
  const [store, client] = [annsStore(), new FakeClient()];
  const chat = messaging(client, store, () => 'away');
  const { key } = store.conversation(1, 'bo');
  const { send } = client.answers;
  const drawn = () => {
    const { frame, live } = rowValues(rowsOf(store.thread(key)).at(-1), {
      ui,
      people: store.people,
      actions: rowActions,
    });
    return JSON.stringify([frame.body, live.body]);
  };
  for (const [type, sent, delivered, shown] of [
    ['RC:TxtMsg', { content: 'darn it' }, { content: '**** it' }, '**** it'],
    ['RC:FileMsg', { name: 'darn.txt' }, { name: '****.txt' }, '[File] ****.txt'],
  ]) {
    client.answers.send = (m) => send({ ...m, content: delivered });
    chat.sending.send(type, sent, key);
    const before = drawn();
    await settle();
    assert.notEqual(drawn(), before);
    assert.equal(content.preview(store.latest(key).message, t, names), shown);
  }
});
