/** Details in which the server API answers as RongCloud's does. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { settled } from '../support/admin.js';
import { history } from './support/backend.js';
import { becomes, ids, start, startWithRelay } from './support/contacts.js';
import { vendorClient } from './support/features.js';
import { decode } from './support/rong-client.js';
import { newId } from './support/wire.js';

const SYSTEM = 6;

const createGroup = (api, groupId, owner, more) =>
  api.call('entrust/group/create', { groupId, name: 'Club', owner, ...more });
const members = async (api, groupId) => ids((await api.call('group/user/query', { groupId })).users);

/** A call whose parameter `name` is a time. */
function timeRow(path, name, fields) {
  return {
    name: `${path} with ${name} in seconds`,
    async run({ api }, { ann, bo }) {
      await api.call(path, { ...fields(ann, bo), [name]: Date.now() });
      const { code, errorMessage } = await api.try(path, { ...fields(ann, bo), [name]: Math.floor(Date.now() / 1000) });
      if (code !== 200) assert.match(errorMessage, new RegExp(`${name}.*milliseconds`));
      return code;
    },
    result: 1002,
  };
}

/** A list that has ann's row, and then bo's. */
function orderRow(path, list, fields) {
  return {
    name: `${path} without order`,
    async run({ api }, { ann, bo }) {
      await createGroup(api, ann, ann);
      await createGroup(api, bo, ann);
      await api.call('entrust/group/join', { groupId: ann, userIds: bo });
      const read = async (more) =>
        ids((await api.call(path, { ...fields(ann), ...more }))[list]).filter((id) => [ann, bo].includes(id));
      assert.deepEqual(await read({ order: 0 }), [ann, bo]);
      assert.deepEqual(await read({ order: 1 }), [bo, ann]);
      return read();
    },
    result: ['bo', 'ann'],
  };
}

const period = (userId, targetId) => ({ userId, targetId, startTime: Date.now() + 60_000, endTime: 0 });

/** `run` gets new users, whose ids also serve for groups. */
const ANSWERS = [
  {
    name: 'friend/check for a friend and a stranger',
    async run({ api }, { ann, bo, cy }) {
      await api.befriend(ann, bo);
      const { results } = await api.call('friend/check', { userId: ann, targetIds: [bo, cy] });
      return results.map(({ result }) => result);
    },
    result: [4, 1],
  },
  {
    name: 'friend/profile/set without remarkName',
    async run({ api }, { ann, bo }) {
      await api.befriend(ann, bo);
      await api.call('friend/profile/set', { userId: ann, targetId: bo, remarkName: 'Bobby' });
      await api.call('friend/profile/set', { userId: ann, targetId: bo });
      return (await api.call('friend/get', { userId: ann })).friendList[0].remarkName;
    },
    result: '',
  },
  {
    name: 'member/kick/all for an owner',
    async run({ api }, { ann, bo }) {
      await createGroup(api, ann, ann, { userIds: bo });
      await createGroup(api, bo, bo, { userIds: ann });
      await api.call('entrust/group/member/kick/all', { userId: ann });
      assert.deepEqual(await members(api, bo), [bo]);
      return api.roles(ann);
    },
    result: { ann: 'owner', bo: 'member' },
  },
  {
    name: 'group/sync and a group that a user has made',
    async run({ api, connect }, { ann, bo, cy }) {
      const [owner] = await connect(ann);
      const own = await owner.create('Club', [bo]);
      await api.call('group/create', { groupId: bo, userId: ann, groupName: 'Former' });
      await api.call('group/sync', { userId: ann, [`group[${cy}]`]: 'Staff' });
      assert.deepEqual(await members(api, bo), []);
      assert.deepEqual(await members(api, cy), [ann]);
      return api.roles(own);
    },
    result: { ann: 'owner', bo: 'member' },
  },
  {
    name: 'chatroom/destroy and the mutes and bans of the room',
    async run({ api }, { ann: chatroomId, bo, cy }) {
      await api.call('chatroom/create_new', { chatroomId });
      await api.call('chatroom/user/gag/add', { chatroomId, userId: bo, minute: 60 });
      await api.call('chatroom/user/block/add', { chatroomId, userId: cy, minute: 60 });
      await api.call('chatroom/destroy', { chatroomId });
      await api.call('chatroom/create_new', { chatroomId });
      const list = async (kind) => ids((await api.call(`chatroom/user/${kind}/list`, { chatroomId })).users);
      return { muted: await list('gag'), banned: await list('block') };
    },
    result: { muted: ['bo'], banned: ['cy'] },
  },
  {
    name: 'chatroom/create_new for a room with a closing time',
    async run({ api }, { ann: chatroomId }) {
      await api.call('chatroom/create_new', { chatroomId, destroyType: 1, destroyTime: 100 });
      await api.call('chatroom/create_new', { chatroomId });
      const { destroyType, destroyTime } = await api.call('chatroom/get', { chatroomId });
      return [destroyType, destroyTime];
    },
    result: [1, 100],
  },
  orderRow('entrust/group/query', 'groups', () => ({})),
  orderRow('entrust/joined/group/query', 'groups', (userId) => ({ userId })),
  orderRow('entrust/group/member/query', 'members', (groupId) => ({ groupId })),
  timeRow('user/token/expire', 'time', (userId) => ({ userId })),
  timeRow('conversation/message/history/clean', 'msgTimestamp', (fromUserId, targetId) => ({
    conversationType: 1,
    fromUserId,
    targetId,
  })),
  timeRow('v3/message/private/query', 'startTime', period),
  timeRow('v3/message/private/query', 'endTime', period),
];

/** Rows that assert by themselves. */
const FIELDS = {
  async 'member/query has totalCount'({ api }, { ann, bo, cy }) {
    await createGroup(api, ann, ann, { userIds: [bo, cy] });
    const page = await api.call('entrust/group/member/query', { groupId: ann, size: 2, order: 0 });
    assert.equal(page.members.length, 2);
    assert.equal(page.totalCount, 3);
  },
  async 'entrust/group/query has groupProfile'({ api }, { ann }) {
    await createGroup(api, ann, ann, { groupProfile: { introduction: 'Books' } });
    const { groups } = await api.call('entrust/group/query', { order: 1 });
    assert.equal(groups[0].groupProfile?.introduction, 'Books');
  },
  async 'name in groupProfile renames a group'({ api }, { ann }) {
    await createGroup(api, ann, ann);
    await api.call('entrust/group/profile/update', {
      groupId: ann,
      groupProfile: { name: 'New', announcement: 'Friday' },
    });
    const [group] = (await api.call('entrust/group/profile/query', { groupIds: ann })).profiles;
    assert.equal(group.groupName, 'New');
    assert.equal(group.groupProfile.announcement, 'Friday');
  },
  async 'MessageUId recalls a broadcast'({ backend }, { ann }) {
    const reader = await backend.connect(ann);
    const broadcast = (objectName, content) =>
      backend.call('message/broadcast', { fromUserId: 'news', objectName, content });
    const { messageUID } = await broadcast('RC:TxtMsg', { content: 'wrong' });
    await becomes(() => history(reader, SYSTEM, 'news'), ['wrong']);
    await broadcast('RC:RcCmd', { MessageUId: messageUID, conversationType: SYSTEM });
    await becomes(() => history(reader, SYSTEM, 'news'), ['(recalled)']);
  },
  async "RongCloud's SDK learns of the mutes when it enters a room"({ api, node }, { ann: userId, bo: chatroomId }, t) {
    const client = await vendorClient(node, await node.token(userId));
    t.after(() => client.close());
    const enter = async () => {
      const { status, body } = await client.query('joinChrm', chatroomId, { 1: 1 });
      assert.equal(status, 0);
      const fields = decode(body);
      return { mutes: fields[6]?.[0] ?? 0, exempt: fields[7]?.[0] ?? 0 };
    };
    assert.deepEqual(await enter(), { mutes: 0, exempt: 0 });
    for (const [path, mutes, exempt] of [
      ['chatroom/ban/add', 0b001, 0],
      ['chatroom/user/gag/add', 0b101, 0],
      ['chatroom/user/ban/add', 0b111, 0],
      ['chatroom/user/ban/whitelist/add', 0b111, 1],
    ]) {
      await api.call(path, { chatroomId, userId, minute: 60 });
      assert.deepEqual(await enter(), { mutes, exempt }, path);
    }
  },
};

let scenes = 0;

/** Runs a row with new users. In its result, they have their plain names. */
async function play(t, site, run) {
  const suffix = `-scene${++scenes}`;
  const users = Object.fromEntries(['ann', 'bo', 'cy'].map((name) => [name, name + suffix]));
  await site.backend.register(Object.values(users));
  return JSON.parse(JSON.stringify((await run(site, users, t)) ?? null).replaceAll(suffix, ''));
}

describe('the server API', { concurrency: true }, () => {
  test('answers like RongCloud for an app without settings', async (t) => {
    const site = await start(t);
    for (const [name, run] of Object.entries(FIELDS)) await t.test(name, (t) => play(t, site, run));
    for (const { name, run, result } of ANSWERS)
      await t.test(name, async (t) => assert.deepEqual(await play(t, site, run), result));
  });

  test('acts on the discussion if a group has the same id', async (t) => {
    const { nodes, api, backend, connect, setCut } = await startWithRelay(t, {
      settings: { 'groups.client_join': true },
    });
    const [east, west] = nodes;
    await backend.register(['bo']);
    const [annInEast] = await connect('ann', east);
    const [annInWest] = await connect('ann', west);
    // Only nodes that are cut off from each other can create both.
    await setCut(true);
    const create = { t: 'group_create', id: newId(), name: 'Trip', users: ['bo'] };
    const { target } = await annInEast.device.ok(create);
    const join = { t: 'group_add', kind: 3, target, users: ['ann'] };
    assert.equal((await annInWest.device.ask(join)).code, 'not_allowed');
    await annInWest.device.ok({ ...join, target: 'd-club' });
    await west.forms.call('group/create', { groupId: target, groupName: 'Other', userId: 'cy' });

    await setCut(false);
    await settled(east, west);
    await becomes(() => members(api, target), ['ann', 'bo']);
  });
});
