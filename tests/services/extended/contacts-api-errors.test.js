/** What the server API for profiles, friends and hosted groups refuses, and for which apps it is on. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { open } from '../../support/frame-client.js';
import { binary } from '../../support/node-process.js';
import { RealNode } from '../../support/real-node.js';
import { SECRET } from '../../support/server-api.js';
import { Backend } from '../support/backend.js';
import { Api, PATHS, becomes, ids, numbered, setApp, start } from '../support/contacts.js';
import { UNKNOWN_USERS, file, migrate } from '../support/migrate.js';
import { newId } from '../support/wire.js';

/** The fields that any of the paths requires, except `groupId`. */
const REQUIRED = {
  ...Object.fromEntries(
    ['userIds', 'targetId', 'targetIds', 'owner', 'newOwner', 'followUserIds'].map((field) => [field, 'bo']),
  ),
  userId: 'ann',
  groupIds: 'club',
  name: 'Club',
  remarkName: 'Chess',
  permissionType: 1,
};

const long = (count) => '雁'.repeat(count);

describe('the server API refuses', { concurrency: 3 }, () => {
  test('bad profiles with the numbers of the vendor, and stores nothing of them', async (t) => {
    const { api } = await start(t);
    const largest = {
      uniqueId: 'A'.repeat(32),
      name: 'n'.repeat(128),
      birthday: long(32),
      location: long(32),
      email: 'e'.repeat(128),
      gender: 2,
      role: 100,
      level: 100,
    };
    await api.call('user/profile/set', { userId: 'ann', userProfile: largest, userExtProfile: { team: long(256) } });
    const profiles = [
      [{ shoe: '42' }, 24_361],
      ...['birthday', 'location'].map((key) => [{ [key]: long(33) }, 24_364]),
      [{ uniqueId: 'A'.repeat(33) }, 24_364],
      [{ name: 'n'.repeat(129) }, 24_364],
      [{ email: 'e'.repeat(129) }, 24_364],
      [{ portraitUri: 'https://example.com/'.padEnd(1025, 'p') }, 24_364],
      [{ level: 'high' }, 24_367],
      ...[{ gender: 3 }, { role: 101 }, { level: -1 }].map((profile) => [profile, 24_368]),
    ];
    for (const [profile, code] of profiles)
      await api.refused('user/profile/set', { userId: 'ann', userProfile: { email: 'new', ...profile } }, code);
    for (const [userExtProfile, code] of [
      [{ shoe: '42' }, 24_362],
      [{ team: long(257) }, 24_364],
    ]) {
      await api.refused('user/profile/set', { userId: 'ann', userProfile: { name: 'New' }, userExtProfile }, code);
    }
    for (const userProfile of ['{', '[1]']) await api.refused('user/profile/set', { userId: 'ann', userProfile }, 1002);
    await api.refused('user/profile/set', { userId: 'bo', userProfile: { uniqueId: 'a'.repeat(32) } }, 1002);
    const { userList } = await api.call('user/profile/batch/query', { userId: ['ann', 'bo'] });
    assert.deepEqual(
      userList.map(({ userProfile, userExtProfile }) => [userProfile, userExtProfile]),
      [[largest, { team: long(256) }]],
    );

    await api.call('user/profile/set', { userId: 'ann', userProfile: { uniqueId: 'other' } });
    await api.call('user/profile/set', { userId: 'bo', userProfile: { uniqueId: 'a'.repeat(32) } });
    for (const [path, limit] of [
      ['user/profile/clean', 20],
      ['user/profile/batch/query', 100],
    ]) {
      await api.call(path, { userId: numbered('user', limit) });
      await api.refused(path, { userId: numbered('user', limit + 1) }, 24_365);
    }
  });

  test('friendships that a user does not want, unless optType is 2', async (t) => {
    const { api, backend } = await start(t);
    await backend.register(['ann', 'closed', 'blocker', 'blocked', 'picky']);
    await api.call('friend/permission/set', { userIds: 'closed', permissionType: 3 });
    await backend.call('user/blacklist/add', { userId: 'blocker', blackUserId: 'ann' });
    await backend.call('user/blacklist/add', { userId: 'ann', blackUserId: 'blocked' });
    await api.refused('friend/add', { userId: 'ann', targetId: 'ann' }, 25_473);
    await api.refused('friend/add', { userId: 'ann', targetId: 'ann', optType: 2 }, 25_473);
    await api.refused('friend/profile/set', { userId: 'ann', targetId: 'closed', remarkName: 'x' }, 25_469);
    for (const [targetId, code] of [
      ['closed', 25_471],
      ['blocker', 25_462],
      ['blocked', 25_464],
    ]) {
      await api.refused('friend/add', { userId: 'ann', targetId }, code);
      await api.befriend('ann', targetId);
      await api.refused('friend/add', { userId: 'ann', targetId, optType: 2 }, 25_460);
    }
    assert.equal((await api.call('friend/get', { userId: 'ann' })).totalCount, 3);
    await api.call('friend/permission/set', { userIds: 'closed', permissionType: 0 });
    assert.deepEqual((await api.call('friend/permission/get', { userIds: 'closed' })).permissionSettings, [
      { userId: 'closed', type: 2 },
    ]);
  });

  test('more than 3,000 friends on either side, as the frames of clients do', async (t) => {
    const { node, api, connect } = await start(t);
    const [ann, bo, cy] = await connect('ann bo cy di');
    await cy.ok('friend_add', { user: 'ann' });
    const friends = numbered('user', 2999).map((targetId) => ({ userId: 'ann', targetId }));
    await migrate(node, 'friends', [file(node, friends), ...UNKNOWN_USERS]);
    await api.befriend('ann', 'di');
    await api.refused('friend/add', { userId: 'ann', targetId: 'bo', optType: 2 }, 25_467);
    await api.refused('friend/add', { userId: 'bo', targetId: 'ann', optType: 2 }, 25_468);
    await ann.refused('friend_add', { user: 'bo' }, 'full');
    await ann.refused('request_answer', { request: (await ann.requests())[0].id, accept: true }, 'full');
    const { users, total, more } = await ann.ok('contacts');
    assert.deepEqual([users.length, total, more, await bo.friends(), await cy.friends()], [100, 3000, true, [], []]);
    await api.call('friend/clean', { userId: 'ann' });
    assert.deepEqual([await ann.friends(), (await api.call('friend/get', { userId: 'user2998' })).totalCount], [[], 0]);
    await api.befriend('ann', 'bo');
  });

  test('changes of groups with the numbers of the vendor', async (t) => {
    const { api, backend } = await start(t, { settings: { 'groups.max_members': 210 } });
    const members = numbered('user', 201);
    const refused = (path, fields, code) => api.refused(`entrust/group/${path}`, { groupId: 'club', ...fields }, code);
    await api.call('entrust/group/create', { groupId: 'club', name: long(64), owner: 'ann', userIds: members });
    await backend.call('group/create', { groupId: 'plain', groupName: 'Plain', userId: ['ann', 'bo'] });
    for (const groupId of ['club', 'plain']) await refused('create', { groupId, name: 'Again', owner: 'bo' }, 25_409);
    await refused('import', { name: 'Again', owner: 'bo' }, 25_409);
    await refused('import', { groupId: 'unknown', name: 'New', owner: 'bo' }, 25_410);
    const ofOneGroup = PATHS.filter(
      (path) => !/^(user|friend)|(create|import|profile\/query|group\/query|all)$/.test(path),
    );
    assert.equal(ofOneGroup.length, 17);
    for (const path of ofOneGroup) {
      await api.refused(path, { ...REQUIRED, groupId: 'unknown' }, 25_410);
      await api.refused(path, { ...REQUIRED, groupId: 'plain' }, 25_429);
    }

    for (const path of ['quit', 'member/kick']) await refused(path, { userIds: [members[0], 'ann'] }, 25_417);
    await refused('manager/add', { userIds: 'ann' }, 25_425);
    await refused('transfer/owner', { newOwner: 'stranger' }, 25_418);
    await refused('member/set', { userId: 'stranger', nickname: 'x' }, 25_418);
    await refused('join', { userIds: numbered('new', 9) }, 25_411);
    await api.call('entrust/group/manager/add', { groupId: 'club', userIds: members.slice(0, 10) });
    await refused('manager/add', { userIds: members[10] }, 25_419);
    for (const first of [0, 100])
      await api.call('entrust/group/member/follow', {
        groupId: 'club',
        userId: 'ann',
        followUserIds: members.slice(first, first + 100),
      });
    await refused('member/follow', { userId: 'ann', followUserIds: members[200] }, 25_419);

    const groupProfile = {
      introduction: long(512),
      announcement: long(1024),
      portraitUrl: 'https://example.com/'.padEnd(1024, 'p'),
    };
    await api.call('entrust/group/profile/update', { groupId: 'club', groupProfile });
    for (const [key, text] of Object.entries(groupProfile))
      await refused('profile/update', { name: 'New', groupProfile: { [key]: `${text}x` } }, 25_406);
    await refused('profile/update', { name: long(65) }, 25_406);
    await refused('profile/update', { groupExtProfile: { shoe: '42' } }, 25_415);
    for (const permissions of [{ joinPerm: 4 }, { removePerm: 3 }, { invitePerm: 2 }, { other: 0 }])
      await refused('profile/update', { permissions }, 1002);
    await refused('create', { groupId: 'new', name: 'New', owner: 'bo', groupExtProfile: { shoe: '42' } }, 25_415);
    const { profiles } = await api.call('entrust/group/profile/query', { groupIds: ['club', 'new'] });
    assert.deepEqual(
      profiles.map((one) => [one.name, one.owner, one.memberCount, one.groupProfile]),
      [[long(64), 'ann', 202, groupProfile]],
    );
  });

  test('missing fields, bad tokens, and lists and pages that are too long', async (t) => {
    const { api } = await start(t);
    for (const path of PATHS.filter((one) => !['user/profile/query', 'entrust/group/query'].includes(one)))
      await api.refused(path, { other: 'x' }, 1002);
    const club = { groupId: 'club', userId: 'ann' };
    await api.call('entrust/group/create', { ...club, name: 'Club', owner: 'ann' });
    const refusedAsInvalid = async (path, fields) => {
      const { status, code } = await api.try(path, fields);
      assert.match(`${status} ${code}`, /^400 100[25]$/, `${path} ${JSON.stringify(fields).slice(0, 200)}`);
    };
    const sizes = {
      'friend/get': 100,
      'entrust/group/query': 1000,
      'entrust/group/member/query': 1000,
      'entrust/joined/group/query': 1000,
    };
    for (const path of Object.keys(sizes)) await api.refused(path, { ...club, pageToken: '*nonsense*' }, 25_432);
    for (const [path, size] of Object.entries({ ...sizes, 'user/profile/query': 100 })) {
      await api.call(path, { ...club, size });
      for (const bad of [{ size: 1001 }, { size: 'many' }, { order: 2 }])
        await refusedAsInvalid(path, { ...club, ...bad });
    }
    const lists = [
      ['friend/check', 'targetIds', 100],
      ['friend/delete', 'targetIds', 100],
      ['entrust/group/join', 'userIds', 100],
      ['entrust/group/create', 'userIds', 1000],
    ];
    for (const [path, field, limit] of lists) {
      const fields = { ...club, ...(path.endsWith('create') && { groupId: 'large', name: 'Large', owner: 'ann' }) };
      await refusedAsInvalid(path, { ...fields, [field]: numbered('user', limit + 1) });
      await api.call(path, { ...fields, [field]: numbered('user', limit) });
    }
    await refusedAsInvalid('friend/add', { userId: 'ann', targetId: 'bo', optType: 3 });
    await refusedAsInvalid('friend/permission/set', { userIds: 'ann', permissionType: 4 });
    await refusedAsInvalid('entrust/group/member/query', { ...club, type: 4 });
  });
});

describe('the functions', { concurrency: 3 }, () => {
  test('are off by default, and keep their data while they are off', async (t) => {
    const { node, api, connect } = await start(t, { contacts: null });
    const [ann] = await connect('ann bo');
    assert.equal(ann.frames[0].contacts, undefined);
    for (const path of PATHS) {
      const { status, code, errorMessage } = await api.try(path, { ...REQUIRED, groupId: 'club' });
      assert.deepEqual([path, status, code], [path, 404, 404]);
      assert.match(errorMessage, /contacts\.enabled/);
    }
    const fields = {
      id: newId(),
      user: 'bo',
      users: ['bo'],
      target: 'club',
      name: 'Club',
      text: 'x',
      set: {},
      on: true,
    };
    const types = [
      'card',
      'card_set',
      'contacts',
      'directory',
      'friend_add',
      'friend_remove',
      'friend_set',
      'friend_remarks',
      'requests',
      'hosted',
    ];
    const ofGroups = [
      'create',
      'groups',
      'set',
      'members',
      'join',
      'invite',
      'remove',
      'leave',
      'dismiss',
      'transfer',
      'managers',
      'member_set',
      'remark',
      'follow',
      'pin',
      'pins',
      'link',
    ];
    for (const type of [...types, ...ofGroups.map((name) => `hosted_${name}`)])
      await ann.refused(type, fields, 'not_supported');

    await setApp(node, 'test', 'contacts.enabled=on');
    await becomes(() => ann.outcome('contacts'), 'ok');
    assert.deepEqual((await connect('bo'))[0].frames[0].contacts, {
      directory: false,
      create_groups: true,
      friends_only: false,
    });
    await ann.refused('directory', {}, 'not_allowed');
    await api.befriend('ann', 'bo');
    await setApp(node, 'test', 'contacts.enabled=off');
    await becomes(() => ann.outcome('contacts'), 'not_supported');
    await setApp(node, 'test', 'contacts.enabled=on', 'contacts.create_groups=false');
    await becomes(() => ann.outcome('contacts'), 'ok');
    assert.deepEqual(await ann.friends(), ['bo']);
    await ann.refused('hosted_create', fields, 'not_allowed');
  });

  test('are on in local mode', async (t) => {
    const node = new RealNode(binary, { HONGYAN_APPS: undefined });
    t.after(() => node.remove());
    await node.start();
    const { first, close } = await open(node.url, { token: await node.token('ann') });
    close();
    assert.deepEqual(first.contacts, { directory: true, create_groups: true, friends_only: false });
  });

  test('keep the data of apps apart', async (t) => {
    const { node, api, connect } = await start(t);
    const other = new Api(new Backend(node, `other:${SECRET}`));
    const [ann] = await connect('ann bo cy');
    await api.call('user/profile/set', { userId: 'ann', userProfile: { uniqueId: 'handle', location: 'Rome' } });
    await api.befriend('ann', 'bo');
    await api.call('friend/add', { userId: 'cy', targetId: 'ann' });
    await api.call('entrust/group/create', { groupId: 'club', name: 'Club', owner: 'ann', userIds: 'bo' });
    assert.equal((await other.try('friend/get', { userId: 'ann' })).status, 404);
    await setApp(node, 'other', 'contacts.enabled=on', 'contacts.directory=on');
    await becomes(async () => (await other.try('friend/get', { userId: 'ann' })).totalCount, 0);
    assert.deepEqual((await other.call('user/profile/batch/query', { userId: 'ann' })).userList, []);
    assert.deepEqual((await other.call('entrust/group/query')).groups, []);

    const [namesake] = await connect('ann', node, { token: await other.backend.token('ann') });
    assert.deepEqual(
      [await namesake.friends(), await namesake.requests(), ids((await namesake.ok('directory')).users)],
      [[], [], ['ann']],
    );
    await namesake.refused('card', { handle: 'handle' }, 'not_found');
    await namesake.refused('hosted', { target: 'club' }, 'not_found');
    await namesake.refused('request_answer', { request: (await ann.requests())[0].id, accept: true }, 'not_found');
    await other.refused('user/profile/set', { userId: 'ann', userExtProfile: { team: 'red' } }, 24_362);
    await other.call('user/profile/set', { userId: 'bo', userProfile: { uniqueId: 'handle' } });
    await other.call('entrust/group/create', { groupId: 'club', name: 'Other', owner: 'bo' });
    await other.call('friend/clean', { userId: 'ann' });
    assert.deepEqual([await api.roles('club'), await ann.friends()], [{ ann: 'owner', bo: 'member' }, ['bo']]);
  });
});
