/** The page follows changes that come without a notice. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { annsStore, error, FakeClient, groupMessage, settle } from './support/client.js';
import { pass as passMs, servicesOf } from './support/services.js';

const CLUB = { kind: 3, target: 'club' };
const KEY = '3:club';

/** Ann's page, and the club as the server has it. */
async function start(t, users) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'], now: 1_000_000 });
  const club = { name: 'Old', users };
  const client = new FakeClient();
  const store = annsStore();
  const { names, groups, chat } = servicesOf(client, store);
  const forMembers = (answer) => (club.users.includes('ann') ? answer : error('not_member'));
  client.answers.groups = () => (club.users.includes('ann') ? [{ ...CLUB, name: club.name }] : []);
  client.answers.history = () => forMembers({ messages: [groupMessage(1)], more: false });
  client.answers.members = (kind, target, { after, limit }) => {
    const rest = club.users.slice(club.users.indexOf(after) + 1);
    return forMembers({
      users: rest.slice(0, limit),
      more: rest.length > limit,
      total: club.users.length,
      name: club.name,
    });
  };
  const conversation = store.conversation(CLUB.kind, CLUB.target);
  store.touch(KEY, 1);
  await settle();

  const pass = (seconds) => passMs(t, seconds * 1000, 250);
  function change(fields, event = 'group_changed') {
    Object.assign(club, fields);
    client.emit(event, event === 'live' ? {} : CLUB);
    return pass(1);
  }
  const shown = () =>
    store.people.isFormer(conversation) ? 'former' : `${store.people.peer(CLUB).name} ${store.people.group(KEY).total}`;
  return { client, store, names, groups, chat, pass, change, shown };
}

const crowd = (length) => ['ann', ...Array.from({ length: length - 1 }, (_, i) => `user${i}`)];

for (const event of ['group_changed', 'live']) {
  test(`after \`${event}\`, the open group has its name, members and history`, async (t) => {
    const { store, chat, pass, change, shown } = await start(t, ['bo']);
    chat.open(KEY);
    await pass(1);
    assert.equal(shown(), 'former');
    await change({ users: ['ann', 'bo'] }, event);
    assert.equal(shown(), 'Old 2');
    assert.equal(store.thread(KEY).items.length, 1);
    await change({ name: 'New', users: ['ann', 'bo', 'cy'] }, event);
    assert.equal(shown(), 'New 3');
    await change({ users: [] }, event);
    assert.equal(shown(), 'former');
  });
}

test('after a reconnect, the members of a group are loaded when it is opened', async (t) => {
  const { groups, chat, pass, change, shown } = await start(t, ['ann']);
  await groups.loadMembers(KEY);
  await change({ name: 'New', users: ['ann', 'bo'] }, 'live');
  assert.equal(shown(), 'New 1');
  chat.open(KEY);
  await pass(1);
  assert.equal(shown(), 'New 2');
});

test('a large group that changes each second causes few requests, and its last change is shown', async (t) => {
  const { client, store, groups, chat, pass, change, shown } = await start(t, crowd(5000));
  async function requestsInBusyMinute(name) {
    client.asked = [];
    for (let second = 1; second <= 60; second++) await change({ name: `${name}${second}` });
    await pass(30);
    return { groups: client.requests('groups').length, members: client.requests('members').length };
  }
  assert.deepEqual(await requestsInBusyMinute('Listed'), { groups: 7, members: 0 });
  assert.equal(shown(), 'Listed60 0');
  chat.open(KEY);
  await groups.loadMembers(KEY);
  await groups.loadMembers(KEY, { next: true });
  assert.deepEqual(await requestsInBusyMinute('Open'), { groups: 3, members: 3 });
  assert.equal(shown(), 'Open60 5000');
  assert.equal(store.people.group(KEY).users.length, 600, 'a list of members keeps its second page');
});

test('the names of members who do not write can be renewed', async (t) => {
  const { client, store, names, groups, pass } = await start(t, crowd(150));
  await groups.loadMembers(KEY);
  client.answers.users = (ids) =>
    ids.length > 100 ? error('bad_frame') : new Map(ids.map((id) => [id, { id, name: 'Renamed' }]));
  await pass(15);
  await names.renewUsers(store.people.group(KEY).users);
  assert.equal(store.people.name('user140'), 'Renamed');
});

test('the page drops the messages of a dismissed group when a new one has its id', async (t) => {
  const { client, groups, chat, pass } = await start(t, ['ann', 'bo']);
  chat.open(KEY);
  await pass(1);
  const replaced = [];
  groups.addEventListener('replaced', ({ detail }) => replaced.push(detail));
  const { time } = groupMessage(1);
  for (const [reused, expected] of [
    [undefined, []],
    [time - 1, []],
    [time + 1, [KEY]],
  ]) {
    client.answers.members = { users: ['ann'], more: false, total: 1, name: 'New', reused };
    await groups.loadMembers(KEY);
    assert.deepEqual(replaced, expected);
  }
});

test('the page notices that a user was erased, although the id is registered again', async (t) => {
  const { client, names, pass } = await start(t, ['ann', 'bo']);
  let erasures = 0;
  names.addEventListener('erased', () => (erasures += 1));
  for (const [reused, expected] of [
    [undefined, 0],
    [5, 1],
    [5, 1],
    [9, 2],
  ]) {
    client.answers.users = new Map([['bo', { id: 'bo', name: 'Bo', portrait: '', reused }]]);
    await pass(15);
    await names.renewUsers(['bo']);
    assert.equal(erasures, expected);
  }
});
