/** How the data of contacts and hosted groups leaves and enters a node: webhook, export, erasure and import. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Webhook } from 'standardwebhooks';
import { SECRET } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { NOW, becomes, createClub, ids, start, timeless, uploadPicture } from './support/contacts.js';
import { marksBelow, marksIn, succeeds } from './support/features.js';
import { DAY, file, migrate } from './support/migrate.js';

describe('the webhook contacts', { concurrency: 3 }, () => {
  test('has an event without texts for each change', async (t) => {
    const { api, receiver, connect } = await start(t, { hooks: ['contacts'] });
    const [ann, bo, cy] = await connect('ann bo cy');
    const expected = [];
    /** Waits for the event of a change that has been made. */
    const expect = async (event, operatorId, userIds, groupId = null) => {
      expected.push({ event, operatorId, userIds, groupId, time: NOW });
      await until(() => receiver.accepted.length >= expected.length);
      assert.deepEqual(timeless(receiver.events('contacts')), expected);
    };
    await ann.ok('card_set', { set: { location: 'Rome' } });
    await expect('profile.changed', 'ann', ['ann']);
    await api.call('user/profile/set', { userId: 'bo', userProfile: { location: 'Oslo' } });
    await expect('profile.changed', null, ['bo']);
    for (const accept of [false, true]) {
      await ann.ok('friend_add', { user: 'bo', text: 'hello' });
      await expect('friend.requested', 'ann', ['ann', 'bo']);
      await bo.answer(accept);
      await expect(accept ? 'friend.added' : 'friend.declined', 'bo', ['ann', 'bo']);
    }
    await api.call('friend/delete', { userId: 'ann', targetIds: 'bo' });
    await expect('friend.removed', null, ['ann', 'bo']);

    const target = 'club';
    await api.call('entrust/group/create', { groupId: target, name: 'Club', owner: 'ann' });
    await expect('group.created', null, ['ann'], target);
    for (const accept of [false, true]) {
      await bo.ok('hosted_join', { target, text: 'hello' });
      await expect('group.requested', 'bo', ['bo'], target);
      await ann.answer(accept);
      await expect(accept ? 'group.joined' : 'group.refused', 'ann', ['bo'], target);
    }
    await bo.refused('hosted_dismiss', { target }, 'not_allowed');
    const changes = [
      [ann, 'hosted_set', { set: { announcement: 'Friday' } }, 'changed', []],
      [ann, 'hosted_invite', { users: ['cy'] }, 'joined', ['cy']],
      [cy, 'hosted_member_set', { set: { nickname: 'C' } }, 'member_changed', ['cy']],
      [ann, 'hosted_managers', { users: ['cy'], on: true }, 'managers_added', ['cy']],
      [ann, 'hosted_managers', { users: ['cy'], on: false }, 'managers_removed', ['cy']],
      [ann, 'hosted_remove', { users: ['cy'] }, 'removed', ['cy']],
      [ann, 'hosted_transfer', { user: 'bo' }, 'transferred', ['bo']],
      [ann, 'hosted_leave', {}, 'left', ['ann']],
      [bo, 'hosted_dismiss', {}, 'dismissed', []],
    ];
    for (const [one, type, fields, event, userIds] of changes) {
      await one.ok(type, { target, ...fields });
      await expect(`group.${event}`, one.id, userIds, target);
    }
  });

  test('is signed, and sent again after a failure', async (t) => {
    const { api, receiver } = await start(t, { hooks: ['contacts'] });
    receiver.answer = () => (receiver.requests.length === 1 ? 503 : 200);
    await api.call('user/profile/set', { userId: 'ann', userProfile: { location: 'Rome' } });
    await until(() => receiver.accepted.length === 1);
    const [first, second] = receiver.requests;
    assert.deepEqual([second.body, second.headers['webhook-id']], [first.body, first.headers['webhook-id']]);
    const events = new Webhook(`whsec_${Buffer.from(SECRET).toString('base64')}`).verify(second.body, second.headers);
    assert.deepEqual(
      events.map(({ event }) => event),
      ['profile.changed'],
    );
  });
});

describe('the data of a user', { concurrency: 3 }, () => {
  /** The texts that Ann writes in `scene`, and her profile. */
  const MARKS = [
    'announcement',
    'application',
    'attribute',
    'extra',
    'introduction',
    'location',
    'name',
    'nickname',
    'remark',
    'request',
    'tag',
    'team',
    'title',
  ];

  /** Ann has friends and requests, and owns a group in which Bo is a manager. */
  async function scene(t) {
    const all = await start(t);
    const { api, backend } = all;
    const [ann, bo, cy, di] = await all.connect('ann bo cy di');
    await api.call('user/profile/set', { userId: 'ann', userProfile: { uniqueId: 'handle' } });
    await ann.ok('card_set', {
      set: { location: 'MARK-location', attributes: { team: 'MARK-team' }, visibility: 'everybody', adding: 'consent' },
    });
    await api.befriend('ann', 'bo');
    await ann.ok('friend_set', { user: 'bo', set: { remark: 'MARK-remark', attributes: { tag: 'MARK-tag' } } });
    await ann.ok('friend_add', { user: 'cy', text: 'MARK-request' });
    await di.ok('friend_add', { user: 'ann' });
    await api.call('entrust/group/create', { groupId: 'other', name: 'Other', owner: 'di' });
    await ann.ok('hosted_join', { target: 'other', text: 'MARK-application' });
    const target = await createClub(ann, bo, [cy], { join: 'managers' });
    const portrait = await uploadPicture(backend, 'ann');
    const set = {
      name: 'MARK-name',
      announcement: 'MARK-announcement',
      introduction: 'MARK-introduction',
      attributes: { topic: 'MARK-attribute' },
      portrait,
    };
    await ann.ok('hosted_set', { target, set });
    await ann.ok('hosted_member_set', { target, set: { nickname: 'MARK-nickname', extra: 'MARK-extra' } });
    await ann.ok('hosted_remark', { target, text: 'MARK-title' });
    await ann.ok('hosted_follow', { target, users: ['bo'], on: true });
    await bo.ok('hosted_member_set', { target, set: { nickname: 'MARK-kept' } });
    return { ...all, ann, bo, cy, di, target };
  }

  test('is exported, without what others have written', async (t) => {
    const { node, bo, target } = await scene(t);
    await bo.ok('friend_set', { user: 'ann', set: { remark: 'MARK-private' } });
    const account = JSON.parse(
      (await succeeds(node, 'user', 'export', '--app', 'test', '--user', 'ann')).split('\n')[0],
    );
    const marks = (value) => marksIn(Buffer.from(JSON.stringify(value)));
    const { profile, friends, requests, groupMembers, groupFollows } = account.settings;
    assert.deepEqual([profile, requests, groupMembers].map(marks), [
      ['location', 'team'],
      ['application', 'request'],
      ['extra', 'nickname'],
    ]);
    assert.deepEqual(marks(account.groupTexts), ['announcement', 'attribute', 'introduction']);
    assert.match(JSON.stringify(friends), /"bo"/);
    for (const id of [target, 'bo']) assert.ok(JSON.stringify(groupFollows).includes(id), id);
    assert.deepEqual(marks(account), MARKS);
  });

  test('is erased for everybody and from the disk, and a new user with the id inherits nothing', async (t) => {
    const { node, api, backend, connect, bo, cy, di, target } = await scene(t);
    await bo.ok('friend_set', { user: 'ann', set: { remark: 'Annie' } });
    await cy.ok('hosted_follow', { target, users: ['ann'], on: true });
    const [request] = await cy.requests();
    assert.deepEqual(marksBelow(node.data), [...MARKS, 'kept'].sort());
    await backend.call('user/erase', { userId: 'ann' });

    await becomes(() => api.roles(target), { bo: 'owner', cy: 'member' });
    const { name, announcement, introduction, portrait, attributes, permissions } = await cy.group(target);
    assert.deepEqual(
      [name, announcement, introduction, portrait, attributes, permissions.join],
      ['', '', '', '', {}, 'managers'],
    );
    assert.deepEqual([await bo.friends(), await cy.requests(), await di.requests()], [[], [], []]);
    await bo.refused('card', { handle: 'handle' }, 'not_found');
    await succeeds(node, 'purge');
    assert.deepEqual(marksBelow(node.data), ['kept']);

    const [ann] = await connect('ann');
    await cy.refused('request_answer', { request: request.id, accept: true }, 'not_found');
    const { profile, settings } = await ann.card('ann');
    assert.deepEqual(
      [profile.handle, profile.location, profile.attributes, settings],
      ['', '', {}, { visibility: 'default', adding: 'default' }],
    );
    assert.deepEqual(
      [await ann.friends(), await ann.requests(), await ann.requests({ sent: true }), (await ann.ok('groups')).groups],
      [[], [], [], []],
    );
    const seenByBo = await bo.card('ann');
    assert.deepEqual([seenByBo.friend, seenByBo.remark], [false, '']);
    await api.call('user/profile/set', { userId: 'cy', userProfile: { uniqueId: 'handle' } });
    await bo.ok('hosted_invite', { target, users: ['ann'] });
    const group = await ann.group(target);
    assert.deepEqual(
      [group.role, group.owner, group.nickname, group.remark, group.followed],
      ['member', 'bo', '', '', []],
    );
    assert.deepEqual((await cy.group(target)).followed, []);
  });

  test('stays if the user is removed, while a manager stands in as the owner', async (t) => {
    const { node, bo, cy, target } = await scene(t);
    const command = (name) => succeeds(node, 'user', name, '--app', 'test', '--user', 'ann');
    const owner = async () => (await cy.group(target)).owner;
    await command('remove');
    await becomes(owner, 'bo');
    assert.equal((await cy.group(target)).announcement, 'MARK-announcement');
    await command('restore');
    await becomes(owner, 'ann');

    await command('remove');
    await becomes(owner, 'bo');
    await bo.ok('hosted_set', { target, set: { permissions: { join: 'closed' } } });
    await command('restore');
    assert.equal(await owner(), 'bo');
    assert.deepEqual(
      (await cy.ok('hosted_members', { target })).members.map(({ role }) => role),
      ['owner', 'member', 'member'],
    );
  });
});

describe('hongyan migrate', { concurrency: 3 }, () => {
  test('imports profiles and friends, and keeps what was changed here', async (t) => {
    const { node, api, receiver, connect } = await start(t, { hooks: ['contacts'] });
    const [ann, bo] = await connect('ann bo cy di');
    const userProfile = { uniqueId: 'ann1', location: '北京', gender: 2 };
    const profiles = file(node, [
      { userId: 'ann', userProfile, userExtProfile: '{"team":"red"}' },
      { userId: 'bo', userProfile: '{"location":"Oslo"}' },
    ]);
    const friends = file(node, [
      'userId,friendId,remarkName,friendExtProfile,time',
      'ann,bo,老博,"{""tag"":""work""}",2024-03-01 08:00:00',
      'ann,cy,,,2023-03-01 08:00:00',
      'di,ann,Annie,,2025-03-01 08:00:00',
    ]);
    await migrate(node, 'friends', [friends, '--timezone', '+08:00', '--dry-run']);
    assert.deepEqual(await ann.friends(), []);
    const importAll = async () => [
      (await migrate(node, 'profiles', profiles)).counts.imported,
      (await migrate(node, 'friends', [friends, '--timezone', '+08:00'])).counts.imported,
    ];
    assert.deepEqual(await importAll(), [2, 3]);
    assert.deepEqual((await ann.card('ann')).profile, {
      handle: 'ann1',
      birthday: '',
      location: '北京',
      email: '',
      gender: 2,
      role: 0,
      level: 0,
      attributes: { team: 'red' },
    });
    const friend = (userId, year, more) => ({
      userId,
      name: userId,
      remarkName: '',
      friendExtProfile: {},
      time: Date.UTC(year, 2, 1),
      ...more,
    });
    const friendList = [
      friend('cy', 2023),
      friend('bo', 2024, { remarkName: '老博', friendExtProfile: { tag: 'work' } }),
      friend('di', 2025),
    ];
    assert.deepEqual((await api.call('friend/get', { userId: 'ann' })).friendList, friendList);
    assert.deepEqual((await api.call('friend/get', { userId: 'bo' })).friendList, [friend('ann', 2024)]);

    await bo.ok('card_set', { set: { location: 'Rome' } });
    await ann.ok('friend_set', { user: 'bo', set: { remark: 'Boss' } });
    await ann.ok('friend_remove', { users: ['cy'] });
    assert.deepEqual(await importAll(), [0, 0]);
    assert.deepEqual(
      [await ann.friends(), (await ann.card('bo')).remark, (await bo.card('bo')).profile.location],
      [['bo', 'di'], 'Boss', 'Rome'],
    );
    await until(() => receiver.events('contacts').some(({ event }) => event === 'friend.removed'));
    assert.deepEqual(
      receiver.events('contacts').filter(({ operatorId }) => operatorId === null),
      [],
    );
  });

  test('keeps the remarks of both friends if the file has a row for each', async (t) => {
    const { node, connect } = await start(t);
    const [ann, bo] = await connect('ann bo');
    await migrate(
      node,
      'friends',
      file(node, [
        { userId: 'ann', targetId: 'bo', remarkName: 'Boss' },
        { userId: 'bo', targetId: 'ann', remarkName: 'Annie' },
      ]),
    );
    assert.deepEqual([(await ann.card('bo')).remark, (await bo.card('ann')).remark], ['Boss', 'Annie']);
  });

  test('gives imported groups their owners, managers and nicknames', async (t) => {
    const { node, api, connect } = await start(t);
    const [ann, bo] = await connect('ann bo cy di');
    await migrate(
      node,
      'groups',
      file(node, [
        'groupId,groupName,userId,nickname',
        'club,Club,ann,',
        'club,Club,bo,博士',
        'club,Club,cy,',
        'club,Club,di,',
        'other,Other,ann,',
      ]),
    );
    const createTime = Date.now() - 400 * DAY;
    const club = {
      groupId: 'club',
      owner: 'ann',
      managers: 'bo,cy',
      groupProfile: { announcement: '公告' },
      groupExtProfile: { topic: 'go' },
      permissions: { joinPerm: 2 },
      createTime,
    };
    const owners = file(node, [club]);
    assert.equal((await migrate(node, 'owners', owners)).counts.imported, 1);
    assert.deepEqual(await api.roles('club'), { ann: 'owner', bo: 'manager', cy: 'manager', di: 'member' });
    const { name, announcement, attributes, join, created, nickname } = await bo.group('club');
    assert.deepEqual(
      [name, announcement, attributes, join, created, nickname],
      ['Club', '公告', { topic: 'go' }, 'managers', createTime, '博士'],
    );
    const { text } = await node.command(
      'migrate',
      'owners',
      '--app',
      'test',
      file(node, [{ groupId: 'other', owner: 'bo' }]),
    );
    assert.match(text, /member/);
    assert.deepEqual(ids((await api.call('entrust/group/query')).groups), ['club']);

    await ann.ok('hosted_managers', { target: 'club', users: ['cy'], on: false });
    await ann.ok('hosted_transfer', { target: 'club', user: 'di' });
    assert.equal((await migrate(node, 'owners', owners)).counts.imported, 0);
    assert.deepEqual(await api.roles('club'), { ann: 'member', bo: 'manager', cy: 'member', di: 'owner' });
  });
});
