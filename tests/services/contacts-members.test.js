/** Members who leave, are muted or are gone, and the names and lists that clients show. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { until } from '../support/wait.js';
import { becomes, createClub, ids, setApp, start } from './support/contacts.js';
import { file, migrate } from './support/migrate.js';
import { newId, say, to } from './support/wire.js';

async function scene(t, options) {
  const all = await start(t, options);
  const [owner, manager, member, guest] = await all.connect('owner manager member guest');
  const target = await createClub(owner, manager, [member], { edit: 'members', invite: 'members' });
  const account = async (command, user) => {
    const { code, text } = await all.node.command('user', command, '--app', 'test', '--user', user);
    assert.equal(code, 0, text);
  };
  return { ...all, owner, manager, member, guest, target, account };
}

describe('leaving', { concurrency: 3 }, () => {
  test('can be repeated, and so can a transfer and a dismissal', async (t) => {
    const { receiver, owner, manager, member, guest, target } = await scene(t, { hooks: ['contacts'] });
    for (let n = 0; n < 2; n++) await member.ok('hosted_leave', { target });
    await member.refused('hosted_dismiss', { target }, 'not_member');
    await guest.refused('hosted_leave', { target }, 'not_member');
    for (let n = 0; n < 2; n++) await owner.ok('hosted_transfer', { target, user: 'manager', leave: true });
    for (let n = 0; n < 2; n++) await manager.ok('hosted_dismiss', { target });
    await guest.refused('hosted_dismiss', { target }, 'not_found');
    await guest.ok('friend_add', { user: 'owner' });
    const count = (name) => receiver.events('contacts').filter(({ event }) => event === name).length;
    await becomes(
      () => ['group.left', 'group.transferred', 'group.dismissed', 'friend.requested'].map(count),
      [2, 1, 1, 1],
    );
  });

  test('works with groups.client_join while contacts are off', async (t) => {
    const { node, api, owner, member, target } = await scene(t, { settings: { 'groups.client_join': true } });
    await setApp(node, 'test', 'contacts.enabled=off');
    await becomes(() => member.outcome('hosted', { target }), 'not_supported');
    await member.ok('group_remove', { users: ['member'], ...to(target, 3) });
    await member.refused('group_add', { users: ['member'], ...to(target, 3) }, 'not_allowed');
    await owner.refused('group_remove', { users: ['owner'], ...to(target, 3) }, 'not_allowed');
    assert.deepEqual(ids((await api.call('group/user/query', { groupId: target })).users).sort(), ['manager', 'owner']);
  });

  test('ends being followed, and group/quit clears no mute, exemption or follows', async (t) => {
    const { backend, owner, manager, member, target } = await scene(t);
    const call = (path, userId, fields) => backend.call(path, { groupId: target, userId, ...fields });
    await owner.ok('hosted_follow', { target, users: ['manager', 'member'], on: true });
    await member.ok('hosted_follow', { target, users: ['owner'], on: true });
    await call('group/user/gag/add', 'manager', { minute: 5 });
    await call('group/user/ban/whitelist/add', 'member');
    for (const path of ['group/quit', 'group/join']) {
      for (const user of ['manager', 'member']) await call(path, user);
      assert.deepEqual((await owner.group(target)).followed, [], path);
    }
    assert.deepEqual((await member.group(target)).followed, ['owner']);
    await manager.refused('send', say(to(target, 3), 'hello'), 'muted');
    await backend.call('group/ban/add', { groupId: target });
    await member.say(target, 'hello');
  });
});

test('owner and managers manage a muted group, and a private mute does not restrict the texts of groups', async (t) => {
  const { backend, owner, manager, member, target } = await scene(t);
  const { id } = await owner.say(target, 'hello');
  await backend.call('user/chat/fb/set', { userId: 'member', state: 1, type: 'PERSON' });
  await member.ok('hosted_set', { target, set: { name: 'Chess' } });
  await member.ok('hosted_member_set', { target, set: { nickname: 'Knight' } });
  await backend.call('user/chat/fb/set', { userId: 'member', state: 0, type: 'PERSON' });

  await backend.call('group/ban/add', { groupId: target });
  for (const [one, expected] of [
    [member, 'muted'],
    [manager, 'ok'],
    [owner, 'ok'],
  ]) {
    await backend.token(`guest-of-${one.id}`);
    const changes = [
      ['hosted_set', { set: { announcement: newId() } }],
      ['hosted_pin', { id, on: true }],
      ['hosted_invite', { users: [`guest-of-${one.id}`] }],
    ];
    for (const [type, fields] of changes)
      assert.equal(await one.outcome(type, { target, ...fields }), expected, `${type} by ${one.id}`);
  }
});

describe('a user who is gone', { concurrency: 3 }, () => {
  test('cannot become an owner or a friend, but is still counted and can be unfriended', async (t) => {
    const { api, backend, owner, target, account } = await scene(t);
    await api.befriend('owner', 'member');
    await backend.call('group/create', { groupId: 'plain', groupName: 'Plain', userId: 'owner' });
    await account('remove', 'member');
    const { users, total } = await owner.ok('directory');
    assert.deepEqual([ids(users), total], [['guest', 'manager', 'owner'], 4]);
    const { friend, profile } = await owner.card('member');
    assert.deepEqual([friend, profile], [true, null]);
    await owner.ok('friend_remove', { users: ['member'] });

    await api.refused('entrust/group/transfer/owner', { groupId: target, newOwner: 'member' }, 24_366);
    await backend.call('user/deactivate', { userId: 'guest' });
    for (const user of ['member', 'guest']) {
      await api.refused('entrust/group/create', { groupId: 'new', name: 'New', owner: user }, 24_366);
      await api.refused('entrust/group/import', { groupId: 'plain', name: 'Plain', owner: user }, 24_366);
      for (const optType of [2, 1]) {
        await api.refused('friend/add', { userId: 'owner', targetId: user, optType }, 24_366);
        await api.refused('friend/add', { userId: user, targetId: 'owner', optType }, 24_366);
      }
    }
  });

  test('is succeeded by the first registered member, who gets a hint, and no event tells of it', async (t) => {
    const { api, receiver, member, guest, account } = await scene(t, { hooks: ['contacts'] });
    const target = 'club';
    await api.call('entrust/group/create', { groupId: target, name: 'Club', owner: 'owner', userIds: ['absent'] });
    await api.call('entrust/group/join', { groupId: target, userIds: 'member' });
    await guest.ok('hosted_join', { target });
    member.frames.length = 0;
    await account('remove', 'owner');
    await until(() => member.frames.some((frame) => isDeepStrictEqual(frame, { t: 'changed', what: 'requests' })));
    assert.equal((await member.group(target)).owner, 'member');
    assert.equal((await member.requests())[0].answerable, true);

    await member.ok('hosted_join', { target });
    await member.ok('hosted_set', { target, set: { name: 'Club' } });
    await account('restore', 'owner');
    assert.equal((await member.group(target)).owner, 'owner');
    assert.deepEqual(
      receiver.events('contacts').filter(({ event }) => event === 'group.transferred'),
      [],
    );
  });
});

test('an import gives roles to those who are members now, and only once', async (t) => {
  const { node, api, backend } = await start(t);
  const call = (path, userId) => backend.call(`group/${path}`, { groupId: 'club', groupName: 'Club', userId });
  for (const user of ['bo', 'cy']) await backend.token(user);
  await call('create', ['ann', 'bo', 'cy']);
  for (const user of ['bo', 'cy']) await call('quit', user);
  const owners = file(node, [{ groupId: 'club', owner: 'bo', managers: 'cy' }]);
  assert.match((await node.command('migrate', 'owners', '--app', 'test', owners)).text, /bo is not a member/);
  for (const user of ['bo', 'cy']) await call('join', user);
  await migrate(node, 'owners', owners);
  assert.deepEqual(await api.roles('club'), { ann: 'member', bo: 'owner', cy: 'manager' });
  for (const path of ['quit', 'join']) await call(path, 'cy');
  await migrate(node, 'owners', owners);
  assert.deepEqual(await api.roles('club'), { ann: 'member', bo: 'owner', cy: 'member' });
});

describe('names and lists', { concurrency: 3 }, () => {
  test('a name without a visible character is empty', async (t) => {
    const { api, owner, target } = await scene(t);
    await api.befriend('owner', 'member');
    for (const blank of ['\u200b', ' \u3000', '\u200b \u2060']) {
      await owner.refused('hosted_set', { target, set: { name: blank } }, 'bad_frame');
      for (const text of ['😀', blank]) {
        await owner.ok('hosted_member_set', { target, set: { nickname: text } });
        await owner.ok('hosted_remark', { target, text });
        await owner.ok('friend_set', { user: 'member', set: { remark: text } });
        const { nickname, remark } = await owner.group(target);
        assert.deepEqual(
          [nickname, remark, (await owner.card('member')).remark],
          Array(3).fill(text === blank ? '' : text),
        );
      }
    }
  });

  test('pinyin knows family names and words, and a search ignores punctuation and emoji', async (t) => {
    const { api, backend, connect } = await start(t);
    const [ann] = await connect('ann');
    const letters = {
      '阿卜杜·热合曼': 'A',
      重庆火锅: 'C',
      'Jean-Luc': 'J',
      '李❤️明': 'L',
      萬俟卨: 'M',
      單雄信: 'S',
      尉遲恭: 'Y',
      曾毅: 'Z',
    };
    for (const [n, name] of Object.keys(letters).entries()) {
      await backend.call('user/getToken', { userId: `${n}`, name });
      await api.befriend('ann', `${n}`);
    }
    assert.deepEqual(
      (await ann.ok('contacts')).users.map(({ name, letter }) => [name, letter]),
      Object.entries(letters),
    );
    for (const [text, found] of [
      ['abdrhm', '阿卜杜·热合曼'],
      ['liming', '李❤️明'],
      ['jean luc', 'Jean-Luc'],
      ['zeng’yi', '曾毅'],
    ]) {
      for (const type of ['contacts', 'directory'])
        assert.deepEqual(
          (await ann.ok(type, { text })).users.map(({ name }) => name),
          [found],
          text,
        );
    }
  });

  test('a member can remove a pin whose message is not in their history', async (t) => {
    const { owner, guest, target } = await scene(t);
    const { id } = await owner.say(target, 'hello');
    await owner.ok('hosted_pin', { target, id, on: true });
    await owner.ok('hosted_invite', { target, users: ['guest'] });
    assert.deepEqual((await guest.ok('hosted_pins', { target })).messages, []);
    assert.deepEqual((await guest.group(target)).pins, []);
    assert.deepEqual(ids((await owner.group(target)).pins), [id]);
    await guest.ok('hosted_pin', { target, id, on: false });
    assert.deepEqual((await owner.group(target)).pins, []);
  });

  test('friend_remarks and hosted_groups list what a client needs to name conversations', async (t) => {
    const { api, backend, connect } = await start(t);
    const [ann, bo] = await connect('ann bo cy di ed');
    for (const user of ['bo', 'cy', 'di']) await api.befriend('ann', user);
    for (const user of ['di', 'bo']) await ann.ok('friend_set', { user, set: { remark: `Dear ${user}` } });
    await backend.call('user/remarks/set', {
      userId: 'ann',
      remarks: JSON.stringify([{ id: 'ed', remark: 'Stranger' }]),
    });
    assert.deepEqual((await ann.pages('friend_remarks', 'users', { limit: 1 })).flat(), [
      { id: 'bo', remark: 'Dear bo' },
      { id: 'di', remark: 'Dear di' },
    ]);
    assert.deepEqual(await bo.ok('friend_remarks'), { users: [], more: false });

    const portrait = 'http://127.0.0.1/club.png';
    for (const groupId of ['b', 'a', 'dismissed'])
      await api.call('entrust/group/create', {
        groupId,
        name: 'Club',
        owner: 'ann',
        groupProfile: { portraitUrl: portrait },
      });
    await ann.ok('hosted_dismiss', { target: 'dismissed' });
    await backend.call('group/create', { groupId: 'plain', groupName: 'Plain', userId: 'ann' });
    await ann.ok('hosted_remark', { target: 'b', text: 'Chess' });
    assert.deepEqual(await ann.pages('hosted_groups', 'groups', { limit: 1 }), [
      [{ target: 'a', name: 'Club', portrait, remark: '' }],
      [{ target: 'b', name: 'Club', portrait, remark: 'Chess' }],
    ]);
    assert.deepEqual(await bo.ok('hosted_groups'), { groups: [], more: false });
  });
});
