/** Remarks, nicknames, links to groups, roles, and the services that keep them up to date. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { preview, usersIn } from '../model/content.js';
import { findJoinLink, joinAddress } from '../model/join-link.js';
import { matching } from '../model/mentions.js';
import { canRemove, canRename, hasNewAnnouncement } from '../model/roles.js';
import { restoreSnapshot, takeSnapshot } from '../model/snapshot.js';
import { Store } from '../model/store.js';
import { Friends } from '../service/friends.js';
import { HostedGroups } from '../service/hosted.js';
import { Names } from '../service/names.js';
import { mentionable } from '../view/mentions.js';
import { annsStore, error, FakeClient, groupMessage, message, settle, ui } from './support/client.js';
import { chinese, english } from './support/texts.js';

const CLUB = '3:club';
const club = (more = {}) => ({
  target: 'club',
  name: 'Club',
  portrait: '',
  remark: '',
  total: 3,
  member: true,
  owner: 'ann',
  managers: ['bo', 'di'],
  role: 'owner',
  pins: [],
  announcement: '',
  permissions: { member_edit: 'managers' },
  can: { remove: true },
  ...more,
});

function storeWithBo() {
  const store = annsStore();
  store.people.add([{ id: 'bo', name: 'Bo', portrait: '' }]);
  store.people.setNicknames(CLUB, [{ id: 'bo', nickname: 'Captain' }]);
  return store;
}

// ---- names ----

test('a remark precedes a nickname, and a nickname counts only in its group', () => {
  const { people } = storeWithBo();
  const names = () => [people.name('bo'), people.name('bo', CLUB), people.name('bo', '3:other')];
  assert.deepEqual(names(), ['Bo', 'Captain', 'Bo']);
  people.setRemarks(new Map([['bo', 'Plumber']]));
  assert.deepEqual(names(), ['Plumber', 'Plumber', 'Plumber']);
  people.forgetHosted();
  assert.deepEqual(names(), ['Bo', 'Bo', 'Bo']);
});

test('mentions never use a remark, but a remark finds the member', () => {
  const { people } = storeWithBo();
  people.setRemarks(new Map([['bo', 'Plumber']]));
  assert.deepEqual([people.publicName('bo', CLUB), people.publicName('bo', '3:other')], ['Captain', 'Bo']);
  assert.deepEqual(
    mentionable(ui, ['bo'], people).map(({ name }) => name),
    ['Bo', 'Captain'],
  );
  assert.equal(matching([{ id: 'bo', name: 'Bo', alias: 'Plumber' }], 'plu').length, 1);
});

test('a snapshot keeps remarks apart from names, and the picture of a group', () => {
  const store = storeWithBo();
  store.addMessage(message(1), false);
  store.addMessage(groupMessage(2), false);
  store.people.setRemarks(new Map([['bo', 'Plumber']]));
  store.people.setGroup(CLUB, { name: 'Club', remark: 'Tuesdays', portrait: 'https://im.example.com/a' });
  const restored = new Store();
  restoreSnapshot(restored, JSON.parse(JSON.stringify(takeSnapshot(store))));
  const { name, portrait } = restored.people.peer({ kind: 3, target: 'club' });
  assert.deepEqual(
    [restored.people.name('bo'), restored.people.own('bo').name, name, portrait],
    ['Plumber', 'Bo', 'Tuesdays', 'https://im.example.com/a'],
  );
});

// ---- notices and texts ----

test('the notices of hosted groups are described in words, with nicknames', () => {
  const { people } = storeWithBo();
  const notice = (lang, operation, data, origin = 'server') =>
    preview(
      groupMessage(1, { type: 'RC:GrpNtf', origin, content: { operation, operatorUserId: 'bo', data } }),
      { en: english, zh: chinese }[lang].t,
      people,
    );
  const ann = { targetUserIds: ['ann'] };
  assert.equal(notice('en', 'Transfer', ann), 'Captain made you the owner');
  assert.equal(notice('zh', 'Transfer', ann), 'Captain 已将群主转让给你');
  assert.equal(notice('en', 'SetManager', ann), 'Captain added you to the managers');
  assert.equal(notice('en', 'RemoveManager', ann), 'Captain removed you from the managers');
  assert.equal(notice('en', 'Pin', { messageId: 'm1' }), 'Captain pinned a message');
  assert.equal(notice('en', 'Unpin', { messageId: 'm1' }), 'Captain unpinned a message');
  assert.equal(notice('en', 'Bulletin', { bulletin: '' }), 'Captain removed the announcement');
  assert.equal(notice('en', 'Add', { ...ann, approved: true }), 'You joined, approved by Captain');
  assert.equal(notice('zh', 'Add', { ...ann, approved: true }), '你经 Captain 同意加入了群聊');
  assert.equal(notice('en', 'Add', ann), 'Captain added you');
  assert.equal(notice('en', 'Transfer', {}), '[Notice]');
  assert.equal(notice('en', 'Transfer', ann, 'client'), 'Captain sent a notice: Captain made you the owner');
});

// ---- links and roles ----

test('a link to a group is found in a text, with any id', () => {
  const link = { target: 'a b&c/群#1', code: 'x-Y_1' };
  const address = joinAddress('https://im.example.com/im/?a=1#old', link);
  assert.match(address, /^https:\/\/im\.example\.com\/im\/\?a=1#join=[^#\s]+$/u);
  assert.deepEqual(findJoinLink(`来吧：${address}。`), link);
  assert.deepEqual(findJoinLink('#join=club'), { target: 'club', code: '' });
  assert.deepEqual(findJoinLink('#join=%E0%A4&code='), { target: '\ufffd', code: '' });
  assert.equal(findJoinLink('https://im.example.com/#invite=abc'), null);
});

test('nobody removes the owner, and only the owner removes or renames managers', () => {
  const others = ['ann', 'di', 'cy'];
  const manager = club({ role: 'manager' });
  assert.deepEqual(
    others.map((id) => canRemove(club(), id)),
    [false, true, true],
  );
  assert.deepEqual(
    others.map((id) => canRemove(manager, id)),
    [false, false, true],
  );
  assert.equal(canRemove(club({ role: 'member', can: { remove: false } }), 'cy'), false);
  assert.deepEqual(
    others.map((id) => canRename(manager, id)),
    [false, false, true],
  );
  assert.equal(canRename(club({ permissions: { member_edit: 'self' } }), 'cy'), false);
});

test('an announcement is new until the user has seen it, and never for its author', () => {
  const group = club({ announcement: 'Rain', announcement_by: 'bo', announcement_at: 5 });
  assert.equal(hasNewAnnouncement(group, 'ann', undefined), true);
  assert.equal(hasNewAnnouncement(group, 'ann', 4), true);
  assert.equal(hasNewAnnouncement(group, 'ann', 5), false);
  assert.equal(hasNewAnnouncement(group, 'bo', undefined), false);
  assert.equal(hasNewAnnouncement(club(), 'ann', undefined), false);
});

// ---- services ----

test('remarks come from all pages, and hints during a request lead to one more', async () => {
  const { people } = annsStore();
  const asked = [];
  const remarks = async ({ after }) => {
    asked.push(after);
    return after ? { users: [{ id: 'cy', remark: 'C' }] } : { users: [{ id: 'bo', remark: 'B' }], next: 'n' };
  };
  const friends = new Friends({ remarks }, { people });
  await Promise.all([friends.friendsChanged(), friends.friendsChanged(), friends.friendsChanged()]);
  assert.deepEqual(asked, [undefined, 'n', undefined, 'n']);
  assert.deepEqual(
    ['bo', 'cy', 'di'].map((id) => people.name(id)),
    ['B', 'C', 'di'],
  );
});

test('only requests that the user can answer are counted, and an error keeps the number', async () => {
  const pages = [
    { requests: [{ answerable: true }, { answerable: false }], next: 'n' },
    { requests: [{ answerable: true }] },
  ];
  const friends = new Friends({ requests: async () => pages.shift() ?? Promise.reject(error('busy')) }, annsStore());
  await friends.requestsChanged();
  assert.equal(friends.waiting, 2);
  await friends.requestsChanged();
  assert.equal(friends.waiting, 2);
});

/** The service, with a server that has these groups. */
function hostedGroups(groups) {
  const store = annsStore();
  const asked = [];
  const answer = (name, result) => async (target, options) => {
    asked.push(`${name} ${target}`);
    const value = result(target, options);
    if (value instanceof Error) throw value;
    return value;
  };
  const api = {
    get: answer('get', (target) => groups[target] ?? error('not_found')),
    list: async () => {
      asked.push('list');
      return { groups: Object.values(groups) };
    },
    members: answer('members', (target, { users }) => ({
      members: users.map((id) => ({ id, nickname: `${id} of ${target}` })),
    })),
  };
  const names = { load() {}, loadGroups: () => asked.push('groups') };
  return { store, asked, hosted: new HostedGroups(api, store, names, usersIn) };
}

test('only the open group is requested, once, and again after a hint', async () => {
  const groups = { club: club({ remark: 'Tuesdays' }) };
  const { store, asked, hosted } = hostedGroups(groups);
  store.addMessage(groupMessage(1), false);
  store.addMessage(groupMessage(2, { target: 'plain' }), false);
  store.addMessage(message(3), false);
  store.setOpen(CLUB);
  await settle();
  store.addMessage(groupMessage(4), true);
  await settle();
  assert.deepEqual(asked.splice(0), ['get club', 'members club']);
  assert.equal(store.people.peer({ kind: 3, target: 'club' }).name, 'Tuesdays');
  assert.equal(store.people.name('bo', CLUB), 'bo of club');

  delete groups.club;
  hosted.outdate('club');
  await settle();
  assert.deepEqual(asked, ['get club', 'groups']);
  assert.equal(store.people.group(CLUB).hosted, null);
  assert.equal(store.people.peer({ kind: 3, target: 'club' }).name, 'Club');
});

test('the other groups come from one list, and their settings only when they are needed', async () => {
  const groups = {
    club: club({ remark: 'Tuesdays', followed: ['bo'] }),
    choir: club({ target: 'choir', name: 'Choir' }),
  };
  const { store, asked, hosted } = hostedGroups(groups);
  hosted.outdate();
  await settle();
  assert.deepEqual(asked.splice(0), ['list']);
  assert.deepEqual(
    store.people.groups().map(({ name }) => name),
    ['Choir', 'Tuesdays'],
  );
  assert.deepEqual(
    [await hosted.follows(CLUB, 'bo'), await hosted.follows(CLUB, 'cy'), await hosted.follows('3:plain', 'bo')],
    [true, false, false],
  );
  assert.deepEqual(asked.splice(0), ['get club']);

  delete groups.choir;
  hosted.outdate('choir');
  await settle();
  assert.deepEqual(asked, ['list', 'groups']);
  assert.deepEqual(store.people.hostedKeys(), [CLUB]);
});

test('a burst of hints in a large group causes few requests, and the last change is loaded', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const groups = { club: club({ total: 3000 }) };
  const { store, asked, hosted } = hostedGroups(groups);
  store.setOpen(CLUB);
  await settle();
  asked.length = 0;
  for (let n = 1; n <= 100; n++) {
    groups.club = club({ total: 3000, name: `Club ${n}` });
    hosted.hint('club');
    await settle();
    t.mock.timers.tick(50);
  }
  t.mock.timers.tick(3000);
  await settle();
  assert.equal(asked.filter((request) => request === 'get club').length, 3);
  assert.equal(store.people.group(CLUB).name, 'Club 100');
});

test('a former group has the last name that the server has announced, and never its id', async () => {
  const store = annsStore();
  const target = 'g01MB0000000000000000000000';
  const notice = (n, operation, targetGroupName, origin = 'server') =>
    groupMessage(n, {
      target,
      type: 'RC:GrpNtf',
      origin,
      content: { operation, operatorUserId: 'bo', data: { targetGroupName } },
    });
  const name = () => store.people.peer({ kind: 3, target }).name;
  Object.assign(store.people, { unnamed: 'Group', former: 'Former group' });
  new Names(new FakeClient(), store);
  store.addMessage(notice(4, 'Dismiss'), false);
  assert.equal(name(), 'Group');
  await settle();
  assert.equal(name(), 'Former group');
  store.addHistory(
    `3:${target}`,
    [notice(1, 'Create', 'Club'), notice(2, 'Rename', 'Choir'), notice(3, 'Rename', 'Forged', 'client')],
    false,
    true,
  );
  await settle();
  assert.equal(name(), 'Choir');
});

test('a request that has failed for the moment is repeated after a pause', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const groups = { club: error('busy') };
  const { store, asked } = hostedGroups(groups);
  store.setOpen(CLUB);
  await settle();
  store.addMessage(groupMessage(2), false);
  await settle();
  assert.deepEqual(asked, ['get club']);
  groups.club = club();
  t.mock.timers.tick(3000);
  await settle();
  assert.equal(store.people.group(CLUB).hosted.owner, 'ann');
});
