import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Connection, PATIENCE } from '../service/connection.js';
import { Groups } from '../service/groups.js';
import { Names } from '../service/names.js';
import { Presence } from '../service/presence.js';
import { Rooms } from '../service/rooms.js';
import { Search } from '../service/search.js';
import { annsStore, error, FakeClient, groupMessage, message, settle } from './support/client.js';
import { logIn, pass, servicesOf } from './support/services.js';

function services() {
  const client = new FakeClient();
  const store = annsStore();
  const names = new Names(client, store);
  return { client, store, names, groups: new Groups(client, store, names) };
}

/** A `Storage` in memory. */
function storage() {
  const map = new Map();
  return { getItem: (key) => map.get(key) ?? null, setItem: (key, value) => map.set(key, value) };
}

// ---- names ----

test('names of users and groups are requested once', async () => {
  const { client, store } = services();
  client.answers.groups = [{ kind: 3, target: 'club', name: 'Book club' }];
  store.addMessage(groupMessage(1, { from: 'dee' }), false);
  store.addMessage(message(2), false);
  await settle();
  store.addMessage(groupMessage(3, { from: 'dee' }), false);
  await settle();
  assert.equal(store.people.peer({ kind: 3, target: 'club' }).name, 'Book club');
  assert.deepEqual([store.people.name('bo'), store.people.name('dee')], ['BO', 'DEE']);
  assert.equal(client.requests('groups').length, 1);
  assert.deepEqual(client.requests('users'), [[['dee', 'bo']]]);
});

test('a failed request for names is repeated with the next change', async () => {
  const { client, store } = services();
  const { users } = client.answers;
  client.answers.users = error('network');
  store.addMessage(message(1), false);
  await settle();
  client.answers.users = users;
  store.addMessage(message(2), false);
  await settle();
  assert.equal(store.people.name('bo'), 'BO');
});

test('names in notices and mentions are requested, too', async () => {
  const { client, store } = services();
  store.addMessage(groupMessage(1, { type: 'RC:DizNtf', content: { type: 1, extension: 'cy,di' } }), false);
  await settle();
  assert.deepEqual(client.requests('users'), [[['bo', 'cy', 'di']]]);
});

// ---- groups ----

test('a new group opens with its name', async () => {
  const { client, store, groups } = services();
  client.answers.createGroup = { kind: 2, target: 'd-1' };
  const key = await groups.create('Trip', ['bo', 'cy']);
  assert.deepEqual(client.requests('createGroup'), [['Trip', ['bo', 'cy']]]);
  assert.deepEqual(store.list().map((c) => c.key), [key]);
  assert.equal(store.people.peer({ kind: 2, target: 'd-1' }).name, 'Trip');
});

test('members are loaded in pages', async () => {
  const { client, store, groups } = services();
  const { key } = store.conversation(2, 'd-1');
  client.answers.members = (kind, target, { after }) => (after
    ? { users: ['cy'], more: false, total: 3, name: 'Trip', admin: 'ann', open: false }
    : { users: ['ann', 'bo'], more: true, total: 3, name: 'Trip', admin: 'ann', open: false });
  await groups.loadMembers(key);
  assert.equal(store.people.group(key).more, true);
  await groups.loadMembers(key, { next: true });
  assert.deepEqual(store.people.group(key), { name: 'Trip', member: true, total: 3, capped: false, users: ['ann', 'bo', 'cy'], more: false, admin: 'ann', open: false, roles: {}, readerCount: 0 });
  assert.equal(store.people.name('cy'), 'CY');
});

test('a removed member can no longer write', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { client, store } = servicesOf(new FakeClient(), annsStore());
  client.answers.groups = [{ kind: 2, target: 'd-1', name: 'Trip' }];
  const notice = (n, type, extension) => groupMessage(n, { kind: 2, target: 'd-1', type: 'RC:DizNtf', counted: false, content: { type, extension } });
  store.addMessage(notice(1, 1, 'ann'), false);
  await settle();
  const c = store.conversations.get('2:d-1');
  assert.equal(store.people.isFormer(c), false);
  client.answers.groups = [];
  store.addMessage(notice(2, 4, 'ann'), false);
  client.emit('message', notice(2, 4, 'ann'));
  await pass(t, 1);
  assert.equal(store.people.isFormer(c), true);
  assert.equal(store.people.peer(c).name, 'Trip', 'the name stays');
});

test('a user who leaves a group no longer sees it', async () => {
  const { client, store, groups } = services();
  store.addMessage(groupMessage(1, { kind: 2, target: 'd-1' }), false);
  await groups.leave('2:d-1');
  assert.deepEqual(client.requests('leaveGroup'), [[2, 'd-1']]);
  assert.equal(store.list().length, 0);
});

test('who has read the newest message in a group is requested when somebody writes, until everybody has', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval', 'setTimeout'] });
  const { client, store, chat, sync } = servicesOf(new FakeClient(), annsStore());
  let readers = { users: [], total: 2 };
  client.answers.readers = () => readers;
  client.answers.members = { users: ['ann', 'bo', 'cy'], more: false, total: 3 };
  client.answers.groups = [{ kind: 3, target: 'club', name: 'Club' }];
  await logIn(chat, 'token');
  store.addMessage(groupMessage(1, { mine: true, from: 'ann' }), true);
  await settle();
  sync.start();
  client.pages.push({ messages: [groupMessage(1, { mine: true, from: 'ann' })], more: false });
  chat.open('3:club');
  await pass(t, 1);
  const item = store.thread('3:club').items[0];
  assert.deepEqual(item.readers, { users: [], total: 2 });
  readers = { users: ['bo'], total: 2 };
  client.emit('message', groupMessage(2));
  await pass(t, 1);
  assert.equal(item.readers.users.length, 1);
  readers = { users: ['bo', 'cy'], total: 2 }; // a read mark that the server has delayed
  await pass(t, 3050);
  assert.equal(item.readers.users.length, 2);
  const requests = client.requests('readers').length;
  await pass(t, 60_000, 1000);
  assert.equal(client.requests('readers').length, requests);
});

// ---- chatrooms ----

test('a chatroom is in the list while the user is in it, also after a reload', async () => {
  const { client, store } = services();
  client.answers.joinRoom = { messages: [groupMessage(1, { kind: 4, target: 'live' })], total: 7, attributes: [] };
  const tab = storage();
  const rooms = new Rooms(client, store, tab);
  const key = await rooms.join('live');
  assert.equal(store.thread(key).items.length, 1);
  assert.equal(store.people.group(key).total, 7);

  const reloaded = annsStore();
  const again = new Rooms(client, reloaded, tab);
  await again.restore();
  assert.deepEqual(reloaded.list().map((c) => c.key), [key]);
  assert.equal(client.requests('joinRoom')[1][1].create, false, 'a closed room is not created again');
  await again.leave('live');
  assert.equal(reloaded.list().length, 0);
  await new Rooms(client, annsStore(), tab).restore();
  assert.equal(client.requests('joinRoom').length, 2);
});

test('a closed chatroom disappears', async () => {
  const { client, store } = services();
  client.answers.joinRoom = { messages: [], total: 1, attributes: [] };
  const rooms = new Rooms(client, store, storage());
  await rooms.join('live');
  const ends = [];
  rooms.addEventListener('end', (e) => ends.push(e.detail));
  client.emit('room', { target: 'live', attributes: [] });
  assert.equal(store.list().length, 1);
  client.emit('room', { target: 'live', end: 'closed' });
  await settle();
  assert.equal(store.list().length, 0);
  assert.deepEqual(ends, [{ target: 'live', reason: 'closed' }]);
});

// ---- search ----

test('users are found by name, without the user who searches', async () => {
  const { client, store } = services();
  store.people.add([{ id: 'u1', name: 'Bo Lee', portrait: '' }]);
  client.answers.searchUsers = { users: [{ id: 'u2', name: 'Bob', portrait: '' }, { id: 'ann', name: 'Ann', portrait: '' }], more: false };
  const found = await new Search(client, store).find(' bo ');
  assert.deepEqual(found.map((p) => p.name), ['Bo Lee', 'Bob']);
  assert.equal(client.requests('searchUsers')[0][0], 'bo');
});

test('if the server does not allow the search, users are found by their id', async () => {
  const { client, store } = services();
  client.answers.searchUsers = error('not_allowed');
  const search = new Search(client, store);
  assert.deepEqual((await search.find('u7')).map((p) => p.id), ['u7']);
  assert.equal(search.idsOnly, true);
  await search.find('u8');
  assert.equal(client.requests('searchUsers').length, 1);
});

// ---- connection ----

test('the online status is subscribed for the users in the list', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { client, store } = services();
  const presence = new Presence(client, store);
  store.addMessage(message(1), false);
  store.addMessage(message(2), false);
  t.mock.timers.tick(50);
  store.touch('1:bo', 5);
  t.mock.timers.tick(50);
  await settle();
  assert.deepEqual(client.requests('watch'), [[['bo']]]);
  assert.ok(store.people.isOnline('bo'));
  store.setTyping('1:bo', 'text');
  client.emit('presence', { user: 'bo', online: false });
  assert.ok(!store.people.isOnline('bo'));
  assert.equal(store.typing.size, 0);
  presence.stop();
});

test('short interruptions do not count as a lost connection', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const client = new EventTarget();
  const connection = new Connection(client, () => Promise.resolve());
  const state = (name, retryIn) => client.dispatchEvent(new CustomEvent('state', { detail: { state: name, retryIn } }));
  state('connected');
  state('waiting', 500);
  t.mock.timers.tick(PATIENCE - 1);
  assert.equal(connection.lost, false);
  state('connected');
  t.mock.timers.tick(PATIENCE);
  assert.equal(connection.lost, false);
  state('waiting', 500);
  t.mock.timers.tick(PATIENCE - 1);
  state('connecting');
  t.mock.timers.tick(1);
  assert.equal(connection.lost, true, 'the attempts to reconnect belong to the same interruption');
  state('connected');
  assert.equal(connection.lost, false);
});

test('a silent connection is found with a request, and checked until it works again', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const client = new EventTarget();
  let reachable = false;
  const connection = new Connection(client, () => (reachable ? Promise.resolve() : Promise.reject(new Error('no network'))));
  client.dispatchEvent(new CustomEvent('state', { detail: { state: 'connected' } }));
  connection.check();
  await settle();
  assert.equal(connection.lost, true);
  reachable = true;
  t.mock.timers.tick(1000);
  await settle();
  assert.equal(connection.lost, false);
});

test('a visitor has the name from the list of a chatroom, although no request finds it', async () => {
  const { client, store } = services();
  client.answers.roomInfo = { total: 1, members: [{ user: 'v-81', name: 'Gus' }] };
  client.answers.users = new Map();
  await new Names(client, store).load(await new Rooms(client, store, storage()).loadMembers('live'));
  assert.equal(store.people.name('v-81'), 'Gus');
});
