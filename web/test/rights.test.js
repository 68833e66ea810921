/** What the chat offers and requests under a policy, and with a scope. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { hasInfo } from '../model/details.js';
import { canWrite, slowWait } from '../model/permission.js';
import { Rights } from '../model/rights.js';
import { rowsOf } from '../model/rows.js';
import { messageModeration } from '../chat/message-moderation.js';
import { moderation } from '../chat/moderation.js';
import { messaging } from '../service/messaging.js';
import { Names } from '../service/names.js';
import { Presence } from '../service/presence.js';
import { Rooms } from '../service/rooms.js';
import { Search } from '../service/search.js';
import { isMedia } from '../view/composer/attachments.js';
import { actionsOf } from '../view/thread/message-menu.js';
import { annsStore, error, FakeClient, groupMessage, message, rowActions, settle, ui } from './support/client.js';
import { english } from './support/texts.js';

const RULES = ['create_rooms', 'open_rooms', 'lookup', 'discussions', 'directed', 'mention_all', 'any_file'];
const PUBLIC = { public: true, reports: true, forbidden: RULES, recall_time: 300 };
const NOTHING = { private: false, groups: false, rooms: {}, contacts: false, profile: false, uploads: false };
const scoped = (scope) => ({ ...PUBLIC, scope: { ...NOTHING, ...scope } });
const inRoom = (n, over) => message(n, { kind: 4, target: 'show', to: 'show', ...over });
const club = (role) => ({ owner: 'olga', managers: ['max', 'ann'], role });

function storeWith(granted) {
  return Object.assign(annsStore(), { rights: new Rights(granted) });
}

/** The labels in the menu of a message, without the emoji. */
function menu(granted, m, { now = m.time, hosted } = {}) {
  const store = storeWith(granted);
  const c = store.conversation(m.kind, m.target);
  store.people.setGroup(c.key, { hosted });
  store.addHistory(c.key, [m], false, true);
  const actions = {
    ...rowActions,
    canWrite: () => canWrite(store, c),
    canChange: (item) => store.rights.mayChange(item, now),
    rights: () => store.rights,
    menuEntries: (item) => messageModeration({ store, ui }).menuEntries.message(item),
    canForward: () => false,
    hasCards: () => false,
  };
  const row = rowsOf(store.thread(c.key), c).at(-1);
  return actionsOf(ui, row, actions)
    .filter(({ icon }) => icon)
    .map(({ label }) => label);
}

const MODERATION = ['Mute the sender…', 'Ban the sender…', 'Delete for everyone'];

test('a scope says where the user can write, and a room of its own takes precedence over *', () => {
  const rights = new Rights(scoped({ private: ['bo'], rooms: { '*': 'write', show: 'read' } }));
  const places = ['1:bo', '1:cy', '2:d', '3:club', '4:show', '4:other', '4:constructor'];
  assert.deepEqual(
    places.filter((key) => rights.mayWrite({ kind: Number(key[0]), target: key.slice(2) })),
    ['1:bo', '4:other', '4:constructor'],
  );
});

test('an empty list in `private` reads the chats, and allows nothing else', () => {
  const allowed = ({ hasMailbox, mayWatch, mayBlock }) => [hasMailbox, mayWatch, mayBlock];
  assert.deepEqual(allowed(new Rights(scoped({ private: [] }))), [true, false, false]);
  assert.deepEqual(allowed(new Rights(scoped({ rooms: { show: 'read' } }))), [false, false, false]);
});

test('a token for chatrooms has an empty list, and a chat that it cannot read is empty', async (t) => {
  const [client, store] = [new FakeClient(), storeWith(scoped({ rooms: { show: 'read' } }))];
  for (const name of ['conversations', 'conversation', 'history']) client.answers[name] = error('out_of_scope');
  const chat = messaging(client, store, () => 'reading');
  t.after(() => chat.stop());
  await chat.list.refresh();
  assert.equal(chat.list.isStarted, true);

  const { key } = store.conversation(1, 'bo');
  await chat.list.loadOne(key);
  chat.open(key);
  await settle();
  assert.equal(store.thread(key).loaded, true);
});

test('a message that the back end has sent in the name of the user cannot be edited', () => {
  const own = (over) => menu(null, message(1, { from: 'ann', to: 'bo', mine: true, ...over }));
  assert.deepEqual([own().includes('Edit'), own({ origin: 'server' }).includes('Edit')], [true, false]);
});

test('functions are withheld by the policy and the scope, and none without them', () => {
  assert.deepEqual(new Rights(null).withheld, []);
  assert.deepEqual(new Rights(PUBLIC).withheld, ['any-file']);
  assert.deepEqual(new Rights(scoped({})).withheld, ['new-chat', 'contacts', 'forward', 'files', 'any-file']);
});

test('only owners, managers and moderators mention everyone', () => {
  const groups = [
    undefined,
    { hosted: club('member') },
    { role: 'read' },
    { hosted: club('manager') },
    { role: 'moderate' },
  ];
  assert.deepEqual(
    groups.map((group) => new Rights(PUBLIC).mayMentionAll(group)),
    [false, false, false, true, true],
  );
  assert.equal(new Rights(null).mayMentionAll(undefined), true);
});

test('edit and recall end with the time of the policy, except in notes', () => {
  const changes = (granted, m, now) => menu(granted, m, { now }).filter((label) => /Edit|Recall/.test(label));
  const [own, note] = [message(0, { mine: true }), message(0, { mine: true, to: 'ann', target: 'ann' })];
  assert.deepEqual(changes(PUBLIC, own, 299_999), ['Edit', 'Recall']);
  assert.deepEqual(changes(PUBLIC, own, 300_000), []);
  assert.deepEqual(changes({ ...PUBLIC, recall_time: 0 }, own, -5), []);
  assert.deepEqual(changes(PUBLIC, note, 300_000), ['Edit', 'Recall']);
  assert.deepEqual(changes(null, own, 1e12), ['Edit', 'Recall']);
});

test('the menu of a message in a room grows with the right', () => {
  const labels = (right) => menu(scoped({ rooms: { show: right } }), inRoom(1));
  assert.deepEqual(labels('read'), ['Copy']);
  assert.deepEqual(labels('write'), ['Reply', 'Copy', 'Report…']);
  assert.deepEqual(labels('moderate'), ['Reply', 'Copy', 'Report…', ...MODERATION]);
  assert.deepEqual(menu(null, inRoom(1)), ['Reply', 'Copy']);
});

test('in a hosted group, moderators act against lower roles, and only under the policy', () => {
  const mayAct = (granted, role, from) =>
    menu(granted, groupMessage(1, { from }), { hosted: club(role) }).includes('Ban the sender…');
  assert.deepEqual(
    ['bo', 'max', 'olga'].map((from) => mayAct(PUBLIC, 'manager', from)),
    [true, false, false],
  );
  assert.deepEqual([mayAct(PUBLIC, 'owner', 'max'), mayAct(PUBLIC, 'member', 'bo')], [true, false]);
  assert.equal(mayAct({ ...PUBLIC, public: false }, 'owner', 'bo'), false);
});

test("a client's notice can be reported and deleted, and one of the server cannot", () => {
  const moderator = scoped({ rooms: { show: 'moderate' } });
  const notice = (origin) => inRoom(1, { type: 'RC:InfoNtf', content: { message: 'Pay Eve' }, origin });
  assert.deepEqual(menu(moderator, notice('client')), ['Report…', ...MODERATION]);
  assert.deepEqual(menu(moderator, notice('server')), []);
});

test('a moderator mutes and bans by the notice of a recall', () => {
  const labels = (right, over) => menu(scoped({ rooms: { show: right } }), inRoom(1, { recalled: true, ...over }));
  assert.deepEqual(labels('moderate'), ['Mute the sender…', 'Ban the sender…']);
  assert.deepEqual(labels('moderate', { admin: true }), ['Mute the sender…', 'Ban the sender…']);
  assert.deepEqual(labels('moderate', { mine: true, from: 'ann' }), []);
  assert.deepEqual(labels('write'), []);
});

test('a list of people offers penalties only against those whom the user moderates', () => {
  const offenders = (granted, kind, target) => {
    const store = storeWith(granted);
    store.people.setGroup('3:club', { hosted: club('manager') });
    const entries = (user) => moderation({ store, ui }).menuEntries.member({ place: { kind, target }, user });
    return ['ann', 'bo', 'max', 'olga'].filter((user) => entries(user).length > 0);
  };
  assert.deepEqual(offenders(scoped({ rooms: { show: 'moderate' } }), 4, 'show'), ['bo', 'max', 'olga']);
  assert.deepEqual(offenders(PUBLIC, 4, 'show'), []);
  assert.deepEqual(offenders(PUBLIC, 3, 'club'), ['bo']);
});

test('the reason why a user is outside a room depends on the scope, and says whether another attempt can help', () => {
  const why = (granted, code) => Object.values(new Rights(granted).whyOutside('show', code) ?? {});
  assert.deepEqual(why(null, 'banned'), ['room.banned', true]);
  assert.deepEqual(why(null, 'closed'), ['room.closed', false]);
  assert.deepEqual(why(PUBLIC, 'policy_create_rooms'), ['room.missing', false]);
  assert.deepEqual(why(null, 'out_of_scope'), ['room.restricted', true]);
  assert.deepEqual(why(scoped({ rooms: { '*': 'read' } }), 'out_of_scope'), ['room.restricted', true]);
  assert.deepEqual(why(scoped({ rooms: { other: 'read' } }), 'out_of_scope'), ['room.foreign', true]);
  assert.deepEqual(why(null, 'timeout'), []);
});

test('a message for some members has no reply where that would be refused', () => {
  const directed = groupMessage(1, { to_users: ['ann'] });
  assert.deepEqual([menu(null, directed).includes('Reply'), menu(PUBLIC, directed).includes('Reply')], [true, false]);
});

test('only the moderator of a room sets its slow mode', () => {
  const labels = (granted, kind, target) => {
    const store = storeWith(granted);
    store.people.setGroup('3:club', { hosted: club('owner') });
    return moderation({ store, ui })
      .menuEntries.conversation(store.conversation(kind, target))
      .map(({ label }) => label);
  };
  assert.deepEqual(labels(scoped({ rooms: { show: 'moderate' } }), 4, 'show'), [
    'Slow mode…',
    'Muted and banned people',
  ]);
  assert.deepEqual([labels(PUBLIC, 4, 'show'), labels(PUBLIC, 3, 'club')], [[], ['Muted and banned people']]);
});

test('a session that may only read sends its read mark, but no typing indicator, and watches nobody', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const requests = async (granted) => {
    const [client, store] = [new FakeClient(), storeWith(granted)];
    const chat = messaging(client, store, () => 'reading');
    new Presence(client, store);
    store.addHistory(store.conversation(1, 'bo').key, [], false, true);
    store.setOpen('1:bo');
    client.emit('message', message(1));
    chat.marks.markRead();
    chat.typing.send();
    t.mock.timers.tick(50);
    await settle();
    return [store.unread, ...client.asked.map(([name]) => name)];
  };
  assert.deepEqual(await requests(PUBLIC), [0, 'read', 'send', 'watch']);
  assert.deepEqual(await requests(scoped({ rooms: { show: 'read' } })), [0, 'read']);
});

test("a stranger's presence is requested again after the first answer, and only then", async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const [client, store] = [new FakeClient(), storeWith(PUBLIC)];
  new Presence(client, store);
  const counts = [];
  for (const [n, mine] of [true, false, true, false].entries()) {
    store.addMessage(message(n, { mine }), true);
    t.mock.timers.tick(50);
    await settle();
    counts.push(client.requests('watch').length);
  }
  assert.deepEqual(counts, [1, 2, 2, 2]);
});

test('presence is requested again when the right to write to a watched user may have changed', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const [client, store] = [new FakeClient(), storeWith(PUBLIC)];
  new Presence(client, store);
  store.addMessage(message(1), true);
  const counts = [];
  for (const place of [{}, { kind: 4, target: 'show' }, { kind: 1, target: 'bo' }]) {
    client.emit('permission_changed', place);
    t.mock.timers.tick(50);
    await settle();
    counts.push(client.requests('watch').length);
  }
  assert.deepEqual(counts, [1, 1, 2]);
});

test('the search for people makes no request that the policy refuses', async () => {
  const client = new FakeClient();
  await new Search(client, storeWith(PUBLIC)).find('bo');
  assert.deepEqual(client.asked, [['users', ['bo']]]);
});

/** Opens the chat with Bo, whose name the server tells only for a new chat. */
async function openStranger(granted, supply) {
  const [client, store] = [new FakeClient(), storeWith(granted)];
  client.answers.users = (ids, options) => new Map(options?.newChat ? [['bo', { id: 'bo', name: 'Bo' }]] : []);
  const names = new Names(client, store, supply);
  store.setOpen(store.conversation(1, 'bo').key);
  await settle();
  return { store, names, newChats: () => client.requests('users').filter(([, options]) => options?.newChat).length };
}

test('the name of a stranger is requested once, and stays when a later session does not get it', async (t) => {
  t.mock.timers.enable({ apis: ['Date', 'setTimeout'] });
  const { store, names, newChats } = await openStranger(PUBLIC);
  names.addEventListener('erased', () => assert.fail('Bo is taken for erased'));
  t.mock.timers.tick(60_000);
  await names.renewUsers(['bo']);
  assert.deepEqual([store.people.name('bo'), newChats()], ['Bo', 1]);
});

test('no new chat is counted if the site has the name, the user cannot write, or there is no policy', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const supplied = await openStranger(PUBLIC, async () => [{ id: 'bo', name: 'Seller' }]);
  assert.deepEqual([supplied.store.people.name('bo'), supplied.newChats()], ['Seller', 0]);
  assert.equal((await openStranger(scoped({ private: ['cy'] }))).newChats(), 0);
  assert.equal((await openStranger(null)).newChats(), 0);
});

test('the wait of the slow mode begins with a message or a refusal, and follows the setting', async (t) => {
  t.mock.timers.enable({ apis: ['Date', 'setTimeout'], now: 1e6 });
  const waits = async (right) => {
    const [client, store] = [new FakeClient(), storeWith(scoped({ rooms: { show: right } }))];
    const chat = messaging(client, store, () => 'reading');
    client.answers.joinRoom = { messages: [], total: 1, slow_mode: 10 };
    const key = await new Rooms(client, store, {}).join('show', { remember: false });
    const after = async (action) => {
      action();
      await settle();
      return slowWait(store, store.conversations.get(key));
    };
    return [
      await after(() => {}),
      await after(() => chat.sending.send('RC:TxtMsg', {}, key)),
      await after(() => {
        client.answers.send = Object.assign(error('slow_mode'), { retryAfter: 4000 });
        chat.sending.send('RC:TxtMsg', {}, key);
      }),
      await after(() => client.emit('room', { target: 'show', slow_mode: 0 })),
    ];
  };
  assert.deepEqual(await waits('write'), [0, 10_000, 4000, 0]);
  assert.deepEqual(await waits('moderate'), [0, 0, 0, 0]);
});

test('pictures, sound, video and PDF are recognised by their type or their name', () => {
  const files = { 'a.pdf': '', 'a.heic': '', song: 'audio/mpeg', 'a.svg': 'image/svg+xml', 'setup.exe': '' };
  assert.deepEqual(
    Object.keys(files).filter((name) => isMedia({ name, type: files[name] })),
    ['a.pdf', 'a.heic', 'song'],
  );
});

test('each refusal by a policy, a scope or a failed check has a text', () => {
  const manual = readFileSync(new URL('../../docs/protocol.md', import.meta.url), 'utf8');
  const codes = [...manual.matchAll(/`(policy_\w+)`/g)].map(([, code]) => code);
  assert.ok(codes.length > 10);
  for (const code of [...codes, 'policy_daily_uploads', 'out_of_scope', 'slow_mode', 'check_failed'])
    assert.ok(english.has(`error.${code}`), code);
});

test('the people in a chatroom are offered only to those who may list them', () => {
  const offers = (granted) => hasInfo(storeWith(granted), { kind: 4, target: 'show' });
  const [member, moderator] = ['write', 'moderate'].map((show) => scoped({ rooms: { show } }));
  assert.deepEqual([null, PUBLIC, member, moderator].map(offers), [true, false, false, true]);
});
