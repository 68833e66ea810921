/** Profiles, friends and hosted groups in the console and its commands, on two nodes. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { isRecent } from '../support/time.js';
import { passes, until } from '../support/wait.js';
import { Site, administrator } from './support/console.js';
import { device } from './support/wire.js';

const app = 'test';
const DEFAULT_PERMISSIONS = {
  join: 'owner',
  remove: 'owner',
  invite: 'owner',
  edit: 'owner',
  consent: false,
  member_edit: 'managers',
};
const TEXTS = { announcement: 'On Friday', introduction: 'We read', portraitUrl: 'https://example.com/club.png' };

const site = new Site();
let east, west, backend, root, reader;

before(async () => {
  [east, west] = await site.open();
  ({ backend } = east);
  root = await administrator(east);
  reader = await root.admit({ name: 'Rita', role: 'read' });
  await backend.register(['ann', 'bo', 'cy', 'di']);
  await call('apps.set', { settings: { 'contacts.enabled': 'on', 'contacts.profile_keys': ['team'] } });
});

after(() => site.close());

const call = (name, fields) => root.call(name, { app, ...fields });
const show = (group) => call('groups.show', { group });
const roles = async (group) => Object.fromEntries((await show(group)).members.map(({ id, role }) => [id, role]));
const create = (groupId, fields) =>
  backend.call('entrust/group/create', { groupId, name: 'Club', owner: 'ann', userIds: 'bo,cy', ...fields });

/** Expects that the request is the caller's fault, and returns the message. */
async function rejected(name, fields) {
  const { status, text, body } = await root.try(name, { app, ...fields });
  assert.ok(status >= 400 && status < 500, `${name} ${JSON.stringify(fields)}: ${status} ${text}`);
  return body.message;
}

test('the settings of contacts have their types and defaults, and refuse other values', async () => {
  const { key } = await root.call('apps.create', { name: 'Fresh' });
  const { settings } = await root.call('apps.show', { app: key });
  const ours = settings.filter(({ name }) => name.startsWith('contacts.'));
  assert.deepEqual(
    Object.fromEntries(
      ours.map(({ name, type, value, choices }) => [name, [type, value, ...(choices ?? []).toSorted()]]),
    ),
    {
      'contacts.enabled': ['choice', 'auto', 'auto', 'off', 'on'],
      'contacts.directory': ['choice', 'auto', 'auto', 'off', 'on'],
      'contacts.create_groups': ['flag', true],
      'contacts.friends_only': ['flag', false],
      'contacts.visibility': ['choice', 'nobody', 'everybody', 'friends', 'nobody'],
      'contacts.adding': ['choice', 'consent', 'anybody', 'consent', 'nobody'],
      'contacts.profile_keys': ['list', []],
      'contacts.friend_keys': ['list', []],
      'contacts.group_keys': ['list', []],
    },
  );
  const eleven = Array.from({ length: 11 }, (_, n) => `key${n}`);
  for (const wrong of [
    { 'contacts.visibility': 'all' },
    { 'contacts.profile_keys': ['two words'] },
    { 'contacts.group_keys': eleven },
  ]) {
    await root.refused('apps.set', { app: key, settings: wrong }, 'invalid');
  }
});

test('a hosted group shows its roles, nicknames and texts, and the role read gets no texts', async () => {
  await create('shown', { groupProfile: TEXTS, permissions: { joinPerm: 1, invitePerm: 1 } });
  await backend.call('entrust/group/manager/add', { groupId: 'shown', userIds: 'bo' });
  await backend.call('entrust/group/member/set', { groupId: 'shown', userId: 'cy', nickname: 'Goose' });
  const {
    hosted: { created, ...hosted },
    members,
  } = await show('shown');
  assert.deepEqual(hosted, {
    owner: 'ann',
    managers: ['bo'],
    announcement: TEXTS.announcement,
    introduction: TEXTS.introduction,
    portrait: TEXTS.portraitUrl,
    permissions: { ...DEFAULT_PERMISSIONS, join: 'open', consent: true },
  });
  assert.ok(isRecent(created), `created: ${created}`);
  assert.deepEqual(
    members.map(({ id, role, nickname }) => [id, role, nickname]),
    [
      ['ann', 'owner', ''],
      ['bo', 'manager', ''],
      ['cy', 'member', 'Goose'],
    ],
  );
  assert.deepEqual((await reader.call('groups.show', { app, group: 'shown' })).hosted, {
    ...hosted,
    created,
    announcement: '',
    introduction: '',
  });
  assert.match(await east.commands.run('group', 'show', '--app', app, '--group', 'shown'), /ann.*owner[^]*bo.*manager/);
});

test('a group shows its subject, of which the role read gets only the title', async () => {
  const subject = { title: 'Road bike', text: 'Almost new', link: 'https://example.com/items/7' };
  await backend.call('group/create', { groupId: 'bike', groupName: 'Bike', userId: 'ann' });
  assert.equal((await show('bike')).subject, null);

  await backend.call('group/prepare', { groupId: 'bike', userId: 'ann', ...subject });

  assert.deepEqual((await show('bike')).subject, subject);
  assert.deepEqual((await reader.call('groups.show', { app, group: 'bike' })).subject, { title: 'Road bike' });
});

test('a transfer and a change of managers reach the other node, and need members', async () => {
  const group = 'passed';
  await create(group);
  await call('groups.managers', { group, users: ['bo', 'cy'], on: true });
  await call('groups.transfer', { group, user: 'bo' });
  assert.deepEqual(await roles(group), { ann: 'member', bo: 'owner', cy: 'manager' });
  await call('groups.managers', { group, users: ['cy'], on: false });
  await rejected('groups.transfer', { group, user: 'di' });
  await rejected('groups.managers', { group, users: ['di'], on: true });
  await rejected('groups.managers', { group, users: ['bo'], on: true });
  assert.deepEqual(await roles(group), { ann: 'member', bo: 'owner', cy: 'member' });
  await until(
    passes(async () =>
      assert.deepEqual(await root.at(west.admin).call('groups.show', { app, group }), await show(group)),
    ),
  );
});

test('a manager takes over from an owner who is taken out of the group', async () => {
  const group = 'orphaned';
  await create(group);
  await call('groups.managers', { group, users: ['cy'], on: true });
  await call('groups.remove', { group, users: ['ann'] });
  assert.deepEqual(await roles(group), { bo: 'member', cy: 'owner' });
});

test('the commands give an ordinary group an owner, and dismiss it', async () => {
  const group = 'plain';
  await call('groups.add', { group, name: 'Plain', users: ['ann', 'bo'] });
  assert.equal((await show(group)).hosted, null);
  assert.deepEqual(await roles(group), { ann: null, bo: null });
  await rejected('groups.managers', { group, users: ['bo'], on: true });
  await east.commands.run('group', 'transfer', '--app', app, '--group', group, '--user', 'bo');
  assert.deepEqual(await roles(group), { ann: 'member', bo: 'owner' });
  assert.equal((await show(group)).group.name, 'Plain');
  await east.commands.run('group', 'dismiss', '--app', app, '--group', group);
  await root.refused('groups.show', { app, group }, 'unknown_group');
});

test('clearing the texts keeps the name and the permissions, and the audit log has none of them', async () => {
  const group = 'cleared';
  await create(group, { groupProfile: TEXTS, permissions: { joinPerm: 3 } });
  const earlier = await show(group);
  await call('groups.clear-texts', { group });
  assert.deepEqual(await show(group), {
    ...earlier,
    hosted: { ...earlier.hosted, announcement: '', introduction: '', portrait: '' },
  });
  const { entries } = await root.call('audit.list', { text: 'groups.clear-texts' });
  assert.deepEqual(
    entries.map(({ target, isChange }) => [target, isChange]),
    [['group=cleared', true]],
  );
});

test('discussions and unknown groups get no owner or managers, and an unknown group is not dismissed', async (t) => {
  const ann = await device(t, east, 'ann');
  const { target } = await ann.ok({ t: 'group_create', name: 'Trip', users: ['bo'] });
  for (const [name, fields] of [
    ['groups.transfer', { user: 'bo' }],
    ['groups.managers', { users: ['bo'], on: true }],
    ['groups.clear-texts'],
  ]) {
    await rejected(name, { group: target, ...fields });
    await root.refused(name, { app, group: 'unknown', ...fields }, 'unknown_group');
  }
  await root.refused('groups.dismiss', { app, group: 'unknown' }, 'unknown_group');
  assert.deepEqual(await roles(target), { ann: null, bo: null });
});

test('a user has a profile, which the role read does not get, and pages of friends', async () => {
  const userProfile = { uniqueId: 'di88', location: 'Rome', gender: 2, level: 7 };
  await backend.call('user/profile/set', { userId: 'di', userProfile, userExtProfile: { team: 'Sales' } });
  for (const targetId of ['cy', 'ann', 'bo']) await backend.call('friend/add', { userId: 'di', targetId, optType: 2 });
  const { profile, friends } = await call('users.show', { user: 'di' });
  assert.deepEqual(profile, {
    handle: 'di88',
    birthday: '',
    location: 'Rome',
    email: '',
    gender: 2,
    role: 0,
    level: 7,
    attributes: { team: 'Sales' },
  });
  assert.equal(friends, 3);
  assert.equal((await reader.call('users.show', { app, user: 'di' })).profile, null);

  assert.equal((await call('users.friends', { user: 'di', limit: 2 })).users.length, 2);
  const rows = await reader.rows('users.friends', { app, user: 'di', limit: 2 }, 'users');
  assert.deepEqual(rows.map(({ id, name }) => [id, name]).sort(), [
    ['ann', 'ann'],
    ['bo', 'bo'],
    ['cy', 'cy'],
  ]);
  for (const { since } of rows) assert.ok(isRecent(since), `since: ${since}`);
  await root.refused('users.friends', { app, user: 'nobody' }, 'unknown_user');
});
