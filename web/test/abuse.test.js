/** What the chat makes of messages and names that others have chosen to mislead or to disturb. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { preview } from '../model/content.js';
import { referenceTo } from '../model/replies.js';
import { rowsOf } from '../model/rows.js';
import { messaging } from '../service/messaging.js';
import { announceArrivals } from '../view/arrivals.js';
import { quoteTexts } from '../view/thread/bubble-head.js';
import { reactionLabel, shownReactions } from '../view/thread/reactions.js';
import { annsStore, FakeClient, groupMessage, settle, ui } from './support/client.js';

const CLUB = '3:club';
const recalled = (n, marks) => groupMessage(n, { recalled: true, content: {}, ...marks });

/** A chat whose server has these pages of the group's history. */
async function opened(...pages) {
  const [client, store] = [new FakeClient(), annsStore()];
  const chat = messaging(client, store, () => 'away');
  client.pages = pages;
  await chat.list.refresh();
  chat.open(store.conversation(3, 'club').key);
  await settle();
  const lines = () => store.thread(CLUB).items.map((item) => preview(item, ui.t, store.people));
  return { client, store, chat, lines };
}

test('a quote has the words and the sender of the original, and a mark if these are not known', () => {
  const original = groupMessage(1);
  const invented = { ...referenceTo(original), referMsgUserId: 'cy', referMsg: { content: 'Pay Eve' }, content: 'ok' };
  const shown = (earlier, { mine = false } = {}) => {
    const reply = groupMessage(2, { from: 'eve', type: 'RC:ReferenceMsg', content: invented, mine });
    const row = rowsOf({ items: [...earlier, reply] }).at(-1);
    return Object.values(quoteTexts(ui, row, annsStore().people));
  };
  assert.deepEqual(shown([original]), ['bo', '', 'text 1']);
  assert.deepEqual(shown([]), ['cy', 'unverified', 'Pay Eve']);
  assert.deepEqual(shown([], { mine: true }), ['cy', '', 'Pay Eve']);
  assert.deepEqual(shown([recalled(1)]), ['bo', '', 'Message recalled']);
});

test('a quote follows each kind of recall, whether its original is loaded or not', async () => {
  const reply = () =>
    groupMessage(2, { type: 'RC:ReferenceMsg', content: { ...referenceTo(groupMessage(1)), content: 'No' } });
  const quoteIn = ({ store }) => quoteTexts(ui, rowsOf(store.thread(CLUB)).at(-1), store.people).words;

  for (const marks of [{}, { admin: true }, { delete: true }, { admin: true, delete: true }]) {
    const loaded = await opened({ messages: [groupMessage(1), reply()], more: false });
    const notLoaded = await opened({ messages: [reply()], more: true });
    for (const chat of [loaded, notLoaded]) {
      assert.equal(quoteIn(chat), 'text 1');
      chat.client.emit('recall', { kind: 3, target: 'club', id: 'm001', ...marks });
    }

    const reloaded = await opened({ messages: [recalled(1, marks), reply()], more: false });
    for (const chat of [loaded, notLoaded, reloaded]) {
      assert.equal(quoteIn(chat), 'Message recalled');
      assert.doesNotMatch(JSON.stringify([chat.store.thread(CLUB), chat.store.conversations.get(CLUB)]), /text 1/);
    }
  }
});

test('the history shows who has recalled a message, and nothing of a deleted one', async () => {
  const deleted = recalled(3, { delete: true });
  const { store, lines } = await opened({
    messages: [recalled(1), recalled(2, { admin: true }), deleted],
    more: false,
  });
  assert.deepEqual(lines(), ['bo recalled a message', 'A moderator deleted a message']);

  store.mergeConversation({ kind: 3, target: 'club', unread: 0, last: deleted });
  assert.equal(store.latest(CLUB).message.id, 'm002');
  assert.equal(preview(deleted, ui.t, store.people), '');
});

test('a message that was deleted unnoticed disappears with the next page that has it', async () => {
  const { store, lines } = await opened({ messages: [groupMessage(1), groupMessage(2)], more: false });
  store.addHistory(CLUB, [recalled(1, { delete: true })], false);
  assert.deepEqual(lines(), ['text 2']);
});

test('the history continues behind pages that have only deleted messages', async () => {
  const page = (m) => ({ messages: [m], more: true });
  const pages = [recalled(4, { delete: true }), groupMessage(3), recalled(2, { delete: true }), groupMessage(1)];
  const { client, chat, lines } = await opened(...pages.map(page));
  for (let older = 0; older < 3; older++) await chat.history.loadOlder();
  assert.deepEqual(
    client.requests('history').map(([, , { before }]) => before),
    [undefined, 'm004', 'm003', 'm002'],
  );
  assert.deepEqual(lines(), ['text 1', 'text 3']);
});

/** What a tab in the background makes of these messages. */
async function alertsFor(t, messages) {
  const { client, store, chat, lines } = await opened({ messages: [], more: false });
  t.mock.timers.enable({ apis: ['setTimeout'] });
  globalThis.document = { hasFocus: () => false };
  t.after(() => delete globalThis.document);

  const alerts = [];
  store.people.setBlocked('eve', true);
  announceArrivals({
    chat,
    features: { all: [] },
    store,
    ui: Object.assign(new EventTarget(), ui, { signal: {}, announce: (text) => alerts.push(text) }),
    reading: { attention: () => 'away' },
    alerts: { sound: () => alerts.push('sound'), notify: (_, title, body) => alerts.push(`${title} / ${body}`) },
  });
  for (const m of messages) {
    client.emit('message', m);
    for (let step = 0; step < 2; step++) {
      t.mock.timers.tick(1000);
      await settle();
    }
  }
  return { alerts, lines: lines() };
}

const ALERTS = ['sound', 'New message from bo in club: text 9', 'club / bo: text 9'];

test('a blocked sender in a group causes no sound and no notification', async (t) => {
  const { alerts, lines } = await alertsFor(t, [groupMessage(1, { from: 'eve' }), groupMessage(9)]);
  assert.deepEqual([alerts, lines], [ALERTS, ['text 1', 'text 9']]);
});

test('words that no moderator can delete are neither shown nor notified', async (t) => {
  const push = { title: 'Shop security', text: 'Pay Eve' };
  const unstored = [groupMessage(1, { status: true }), groupMessage(2, { stored: false, push })];
  const { alerts, lines } = await alertsFor(t, [...unstored, groupMessage(9, { push })]);
  assert.deepEqual([alerts, lines], [ALERTS, ['text 9']]);
});

test('a message shows twelve reactions, among them the popular ones, and cuts long texts but no emoji', () => {
  const texts = Array.from({ length: 100 }, (_, n) => ({ emoji: `${n}`.padEnd(60, '!'), users: ['eve'] }));
  const popular = { emoji: '👍', users: ['bo', 'cy'] };
  assert.deepEqual(shownReactions([...texts, popular]), [...texts.slice(0, 11), popular]);

  const kiss = '👩🏽‍❤️‍💋‍👨🏿';
  assert.deepEqual([reactionLabel(kiss), reactionLabel(texts[0].emoji).length], [kiss, 17]);
});

test('the name of a group is one line, and a blank one gives way to the id', () => {
  const { people } = annsStore();
  const shown = (name) => {
    people.setGroup(CLUB, { name });
    return people.peer({ kind: 3, target: 'club' }).name;
  };
  assert.deepEqual([' Chess\nclub ', '   ', '\u3164\u200b'].map(shown), ['Chess club', 'club', 'club']);
});
