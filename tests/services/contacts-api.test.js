/** The responses of the server API for profiles, friends and hosted groups, field by field. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { NOW, PATHS, ids, numbered, start, timeless } from './support/contacts.js';

const PERMISSIONS = { joinPerm: 0, removePerm: 0, memInvitePerm: 0, invitePerm: 0, profilePerm: 0, memProfilePerm: 0 };
const PICTURE = 'https://example.com/picture.png';

/** `expect(path, fields, response)` asserts a whole response. */
async function profiles(expect) {
  const userProfile = {
    uniqueId: 'Ann1',
    name: '安娜',
    portraitUri: PICTURE,
    birthday: '19900102',
    location: '北京',
    email: 'ann@example.com',
    gender: 2,
    role: 7,
    level: 100,
  };
  await expect('user/profile/set', { userId: 'ann', userProfile, userExtProfile: { team: '红队', desk: '4' } });
  const ann = { userId: 'ann', version: NOW, userProfile, userExtProfile: { team: '红队', desk: '4' } };
  await expect('user/profile/batch/query', { userId: ['ann', 'unknown'] }, { userList: [ann] });
  await expect('user/profile/query', { page: 1, size: 1, order: 0 }, { userList: [ann] });
  await expect('user/profile/set', {
    userId: 'di',
    userProfile: { location: '上海' },
    userExtProfile: { team: '蓝队' },
  });
  await expect('user/profile/clean', { userId: ['di'] });
  await expect(
    'user/profile/batch/query',
    { userId: 'di' },
    { userList: [{ userId: 'di', version: NOW, userProfile: {}, userExtProfile: {} }] },
  );
}

async function friends(expect) {
  await expect('friend/permission/set', { userIds: ['bo', 'di'], permissionType: 1 });
  await expect(
    'friend/permission/get',
    { userIds: ['bo', 'cy'] },
    {
      permissionSettings: [
        { userId: 'bo', type: 1 },
        { userId: 'cy', type: 2 },
      ],
    },
  );
  await expect('friend/add', { userId: 'ann', targetId: 'bo' }, { processCode: 0 });
  await expect('friend/add', { userId: 'ann', targetId: 'cy', optType: 1, extra: 'Hello' }, { processCode: 25_461 });
  await expect('friend/add', { userId: 'ann', targetId: 'ed', optType: 2 }, { processCode: 0 });
  await expect('friend/profile/set', {
    userId: 'ann',
    targetId: 'bo',
    remarkName: '老博',
    friendExtProfile: { tag: 'work' },
  });
  const friend = (userId, more) => ({ userId, name: userId, remarkName: '', friendExtProfile: {}, time: NOW, ...more });
  const friendList = [friend('bo', { remarkName: '老博', friendExtProfile: { tag: 'work' } }), friend('ed')];
  await expect('friend/get', { userId: 'ann' }, { totalCount: 2, pageToken: '', friendList });
  await expect(
    'friend/get',
    { userId: 'bo' },
    { totalCount: 1, pageToken: '', friendList: [friend('ann', { name: '安娜' })] },
  );
  await expect(
    'friend/check',
    { userId: 'ann', targetIds: ['bo', 'cy'] },
    {
      results: [
        { userId: 'bo', result: 4 },
        { userId: 'cy', result: 1 },
      ],
    },
  );
  await expect('friend/delete', { userId: 'bo', targetIds: ['ann', 'cy'] });
  await expect('friend/get', { userId: 'ann' }, { totalCount: 1, pageToken: '', friendList: [friend('ed')] });
  await expect('friend/clean', { userId: 'ann' });
  await expect('friend/get', { userId: 'ed' }, { totalCount: 0, pageToken: '', friendList: [] });
}

async function groups(expect, backend) {
  const inClub = (path, fields, response) => expect(`entrust/group/${path}`, { groupId: 'club', ...fields }, response);
  const groupProfile = { introduction: '简介', announcement: '公告', portraitUrl: PICTURE };
  await inClub('create', {
    name: '棋社',
    owner: 'ann',
    userIds: ['bo'],
    groupProfile,
    groupExtProfile: { topic: 'go' },
    permissions: { joinPerm: 2, invitePerm: 1 },
  });
  await inClub('profile/update', {
    groupProfile: { announcement: '新公告' },
    groupExtProfile: { city: '杭州' },
    permissions: { removePerm: 1 },
  });
  const club = {
    groupId: 'club',
    name: '棋社',
    owner: 'ann',
    createTime: NOW,
    groupProfile: { ...groupProfile, announcement: '新公告' },
    groupExtProfile: { topic: 'go', city: '杭州' },
    permissions: { ...PERMISSIONS, joinPerm: 2, invitePerm: 1, removePerm: 1 },
  };
  await inClub('join', { userIds: ['cy', 'di', 'ed'] }, { ...club, memberCount: 5 });

  await backend.call('group/create', { groupId: 'old', groupName: 'Plain', userId: ['bo', 'cy'] });
  await expect(
    'entrust/group/profile/query',
    { groupIds: ['club', 'old', 'unknown'] },
    { profiles: [{ ...club, groupName: '棋社', memberCount: 5 }] },
  );
  await expect('entrust/group/import', {
    groupId: 'old',
    name: 'Imported',
    owner: 'di',
    groupProfile,
    groupExtProfile: { topic: 'tea' },
    permissions: { profilePerm: 2 },
  });
  const old = {
    ...club,
    groupId: 'old',
    name: 'Imported',
    owner: 'di',
    groupProfile,
    groupExtProfile: { topic: 'tea' },
    permissions: { ...PERMISSIONS, profilePerm: 2 },
  };
  await expect(
    'entrust/group/profile/query',
    { groupIds: 'old' },
    { profiles: [{ ...old, groupName: 'Imported', memberCount: 3 }] },
  );

  await inClub('manager/add', { userIds: ['bo', 'cy', 'stranger'] }, { userIds: ['stranger'], managerCount: 2 });
  await inClub('manager/remove', { userIds: ['cy'] });
  await inClub('member/set', { userId: 'bo', nickname: '博士', extra: 'table 2' });
  const member = (userId, role) => ({ userId, nickname: '', role, time: NOW, extra: '' });
  const bo = { ...member('bo', 2), nickname: '博士', extra: 'table 2' };
  await inClub('member/query', { type: 2 }, { pageToken: '', members: [bo], totalCount: 1 });
  await inClub(
    'member/specific/query',
    { userIds: ['ann', 'bo', 'cy', 'stranger'] },
    { members: [member('ann', 3), bo, member('cy', 1)] },
  );

  await inClub('remarkname/set', { userId: 'bo', remarkName: '周末' });
  await inClub('remarkname/query', { userId: 'bo' }, { remarkName: '周末' });
  const joined = [
    { ...club, remarkName: '周末', role: 2, count: 5, joinTime: NOW },
    { ...old, remarkName: '', role: 1, count: 3, joinTime: NOW },
  ];
  await expect(
    'entrust/joined/group/query',
    { userId: 'bo', order: 0 },
    { totalCount: 2, pageToken: '', groups: joined },
  );
  await inClub('remarkname/delete', { userId: 'bo' });
  await inClub('remarkname/query', { userId: 'bo' }, { remarkName: '' });

  await inClub('member/follow', { userId: 'bo', followUserIds: ['ann', 'cy'] });
  await inClub('member/unfollow', { userId: 'bo', followUserIds: ['ann'] });
  await inClub(
    'member/followed/get',
    { userId: 'bo' },
    { userId: 'bo', groupId: 'club', members: [{ userId: 'cy', timestamp: NOW }] },
  );

  await inClub('transfer/owner', { newOwner: 'bo', isQuit: 1 });
  const listed = (groupId, name, owner, creator, announcement) => ({
    groupProfile: { announcement, introduction: '简介', portraitUrl: PICTURE },
    groupId,
    name,
    owner,
    creator,
    portraitUrl: PICTURE,
    time: NOW,
  });
  await expect(
    'entrust/group/query',
    { order: 0 },
    {
      pageToken: '',
      groups: [listed('club', '棋社', 'bo', 'ann', '新公告'), listed('old', 'Imported', 'di', 'di', '公告')],
    },
  );
  await inClub('quit', { userIds: ['di'] });
  await inClub('member/kick', { userIds: ['ed'] });
  await expect('entrust/group/member/kick/all', { userId: 'cy' });
  await inClub('member/query', {}, { pageToken: '', members: [{ ...bo, role: 3 }], totalCount: 1 });
  await inClub('dismiss');
  await expect('entrust/group/query', {}, { pageToken: '', groups: [listed('old', 'Imported', 'di', 'di', '公告')] });
}

/** The ids on each page of a list. */
async function pages(api, path, field, fields) {
  const all = [];
  let token = {};
  do {
    const page = await api.call(path, { ...fields, ...token });
    all.push(ids(page[field]));
    token = { pageToken: page.pageToken };
  } while (token.pageToken !== '');
  return all;
}

describe('the server API', { concurrency: 3 }, () => {
  test('responds to each of the 35 paths with its fields', async (t) => {
    const { api, backend } = await start(t);
    for (const user of ['ann', 'bo', 'cy', 'di', 'ed']) await backend.token(user);
    const asserted = new Set();
    const expect = async (path, fields, response = {}) => {
      assert.deepEqual({ [path]: timeless(await api.call(path, fields)) }, { [path]: response });
      asserted.add(path);
    };
    await profiles(expect);
    await friends(expect);
    await groups(expect, backend);
    assert.deepEqual([...asserted].sort(), PATHS.toSorted());
    assert.equal(asserted.size, 35);
  });

  test('pages every list in both orders', async (t) => {
    const { api, backend } = await start(t);
    const users = ['ed', 'bo', 'di', 'ann', 'cy'];
    for (const user of users) await backend.token(user);
    const registered = (order) =>
      Promise.all(
        [1, 2, 3, 4].map(async (page) =>
          ids((await api.call('user/profile/query', { page, size: 2, order })).userList),
        ),
      );
    const byTime = [
      [['ed', 'bo'], ['di', 'ann'], ['cy']],
      [['cy', 'ann'], ['di', 'bo'], ['ed']],
    ];
    for (const order of [0, 1]) assert.deepEqual(await registered(order), [...byTime[order], []]);

    await backend.token('hub');
    for (const user of users) {
      await api.befriend('hub', user);
      await api.call('entrust/group/create', { groupId: user, name: user, owner: user });
      if (user !== 'ed') await api.call('entrust/group/join', { groupId: 'ed', userIds: user });
    }
    for (const order of [0, 1]) {
      assert.deepEqual(await pages(api, 'friend/get', 'friendList', { userId: 'hub', size: 2, order }), byTime[order]);
      assert.deepEqual(
        await pages(api, 'entrust/group/member/query', 'members', { groupId: 'ed', size: 2, order }),
        byTime[order],
      );
      assert.deepEqual(await pages(api, 'entrust/group/query', 'groups', { size: 2, order }), byTime[order]);
    }
    for (const groupId of users.toReversed()) await api.call('entrust/group/join', { groupId, userIds: 'hub' });
    for (const order of [0, 1])
      assert.deepEqual(
        await pages(api, 'entrust/joined/group/query', 'groups', { userId: 'hub', size: 2, order }),
        byTime[1 - order],
      );
    for (const path of ['friend/get', 'entrust/joined/group/query'])
      assert.equal((await api.call(path, { userId: 'hub', size: 2 })).totalCount, 5);
  });

  test('filters by role, and has default sizes of pages', async (t) => {
    const { api, backend } = await start(t);
    const users = numbered('user', 51);
    await backend.register(['ann', ...users]);
    await api.call('entrust/group/create', { groupId: 'large', name: 'Large', owner: 'ann', userIds: users });
    await Promise.all(users.map((user) => api.befriend('ann', user)));
    const sizes = async (...values) => (await pages(api, ...values)).map((page) => page.length);
    assert.deepEqual(await sizes('friend/get', 'friendList', { userId: 'ann' }), [50, 1]);
    assert.deepEqual(await sizes('entrust/group/member/query', 'members', { groupId: 'large' }), [50, 2]);
    assert.equal((await api.call('user/profile/query')).userList.length, 20);

    const [manager, ...members] = users;
    await api.call('entrust/group/manager/add', { groupId: 'large', userIds: manager });
    for (const [type, expected] of [
      [1, members],
      [2, [manager]],
      [3, ['ann']],
    ]) {
      assert.deepEqual(
        (await pages(api, 'entrust/group/member/query', 'members', { groupId: 'large', type, size: 20 })).flat().sort(),
        expected,
      );
    }
    await api.call('entrust/group/create', { groupId: 'own', name: 'Own', owner: manager });
    await api.call('entrust/group/create', { groupId: 'plain', name: 'Plain', owner: 'ann', userIds: manager });
    for (const [role, expected] of [['large', 'own', 'plain'], ['plain'], ['large'], ['own']].entries()) {
      assert.deepEqual(
        (await pages(api, 'entrust/joined/group/query', 'groups', { userId: manager, role, size: 1, order: 0 })).flat(),
        expected,
      );
    }
  });

  test('merges profiles, shares name and portrait with the older calls, and registers nobody', async (t) => {
    const { api, backend } = await start(t);
    const read = async (userId) => (await api.call('user/profile/batch/query', { userId })).userList[0];
    await backend.token('ann');
    await api.call('user/profile/set', {
      userId: 'ann',
      userProfile: { name: 'Ann', location: 'Rome', email: 'a@example.com', level: 3 },
      userExtProfile: { team: 'red', desk: '4' },
    });
    assert.equal((await backend.call('user/info', { userId: 'ann' })).userName, 'Ann');
    const { version } = await read('ann');
    await backend.call('user/refresh', { userId: 'ann', name: 'Anna', portraitUri: PICTURE });
    await backend.call('user/profile/set', {
      userId: 'ann',
      userProfile: { location: '', level: null, gender: 2 },
      userExtProfile: { desk: null },
    });
    const changed = await read('ann');
    assert.deepEqual(changed.userProfile, { name: 'Anna', portraitUri: PICTURE, email: 'a@example.com', gender: 2 });
    assert.deepEqual(changed.userExtProfile, { team: 'red' });
    assert.ok(changed.version > version);

    await api.call('user/profile/set', { userId: 'later', userProfile: { location: 'Oslo' } });
    assert.deepEqual((await read('later')).userProfile, { location: 'Oslo' });
    assert.deepEqual(ids((await api.call('user/profile/query')).userList), ['ann']);
    await api.call('user/profile/clean', { userId: 'ann' });
    const { userName, userPortrait } = await backend.call('user/info', { userId: 'ann' });
    assert.deepEqual([userName, userPortrait], ['', '']);
  });

  test('reads a list with commas, as a repeated field and as an array', async (t) => {
    const { backend } = await start(t);
    for (const body of ['userIds=a,b', 'userIds=a&userIds=b']
      .map((form) => new URLSearchParams(form))
      .concat({ userIds: ['a', 'b'] }, { userIds: 'a,b' })) {
      assert.deepEqual(ids((await backend.call('friend/permission/get', body)).permissionSettings), ['a', 'b']);
    }
  });

  test('clears mute, exemption and follows of a member who leaves, unless the call keeps them', async (t) => {
    const { api, backend } = await start(t);
    const left = {
      quit: { userIds: 'bo' },
      'member/kick': { userIds: 'bo' },
      'transfer/owner': { newOwner: 'ann', isQuit: 1 },
    };
    let count = 0;
    for (const [path, fields] of Object.entries(left)) {
      for (const kept of [null, 'isDelBan', 'isDelWhite', 'isDelFollowed']) {
        const bo = { groupId: `group${(count += 1)}`, userId: 'bo' };
        const { groupId } = bo;
        await api.call('entrust/group/create', {
          groupId,
          name: 'Club',
          owner: fields.isQuit ? 'bo' : 'ann',
          userIds: ['ann', 'bo'],
        });
        await backend.call('group/user/gag/add', { ...bo, minute: 5 });
        await backend.call('group/user/ban/whitelist/add', bo);
        await api.call('entrust/group/member/follow', { ...bo, followUserIds: 'ann' });
        await api.call(`entrust/group/${path}`, { groupId, ...fields, ...(kept && { [kept]: 0 }) });
        await api.call('entrust/group/join', { groupId, userIds: 'bo' });
        const lists = {
          isDelBan: (await backend.call('group/user/gag/list', { groupId })).users,
          isDelWhite: (await backend.call('group/user/ban/whitelist/query', { groupId })).userIds,
          isDelFollowed: (await api.call('entrust/group/member/followed/get', bo)).members,
        };
        assert.deepEqual(
          Object.keys(lists).filter((name) => lists[name].length > 0),
          kept ? [kept] : [],
          path,
        );
      }
    }
  });

  test('passes a group to the longest-serving manager, then to the first member', async (t) => {
    const { api, backend } = await start(t);
    const groupId = 'club';
    await api.call('entrust/group/create', { groupId, name: 'Club', owner: 'ann' });
    for (const userId of ['ed', 'bo', 'cy', 'di']) await backend.call('group/join', { groupId, userId });
    for (const userIds of ['di', 'cy']) await api.call('entrust/group/manager/add', { groupId, userIds });
    await backend.call('group/quit', { groupId, userId: 'ann' });
    assert.deepEqual(await api.roles(groupId), { di: 'owner', cy: 'manager', ed: 'member', bo: 'member' });
    await backend.call('group/quit', { groupId, userId: ['di', 'cy'] });
    assert.deepEqual(await api.roles(groupId), { ed: 'owner', bo: 'member' });
    await api.call('entrust/group/join', { groupId, userIds: ['ann', 'cy', 'di'] });
    assert.deepEqual(await api.roles(groupId), {
      ed: 'owner',
      bo: 'member',
      ann: 'member',
      cy: 'member',
      di: 'member',
    });

    await backend.call('group/dismiss', { groupId, userId: 'ed' });
    await api.call('entrust/group/create', { groupId, name: 'Again', owner: 'bo', userIds: ['ed', 'cy'] });
    assert.deepEqual(await api.roles(groupId), { bo: 'owner', ed: 'member', cy: 'member' });
  });
});
