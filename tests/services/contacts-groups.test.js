/** Hosted groups as their members see them: roles, permissions, notices and pins. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { NOW, createClub, ids, numbered, start, timeless, uploadPicture } from './support/contacts.js';
import { newId, texts, to } from './support/wire.js';

const DEFAULTS = {
  join: 'owner',
  remove: 'owner',
  invite: 'owner',
  edit: 'owner',
  consent: false,
  member_edit: 'managers',
};

/** The roles that each value of a permission includes. */
const INCLUDED = { owner: ['owner'], managers: ['owner', 'manager'], members: ['owner', 'manager', 'member'] };

/** A group whose users are named after their roles. `other` is a second member. */
async function scene(t, permissions) {
  const all = await start(t);
  const users = await all.connect('owner manager member stranger other');
  const [owner, manager, member, stranger, other] = users;
  const target = await createClub(owner, manager, [member, other], permissions);
  const permit = (changes) => owner.ok('hosted_set', { target, set: { permissions: changes } });
  return { ...all, owner, manager, member, stranger, other, target, permit, actors: users.slice(0, 4) };
}

/** The outcome for `actor` of a request that only the roles in `allowed` can make. */
function expected(actor, allowed) {
  if (actor.id === 'stranger') return 'not_member';
  return allowed.includes(actor.id) ? 'ok' : 'not_allowed';
}

describe('a hosted group', { concurrency: 3 }, () => {
  test('is created once, and shows its profile and members', async (t) => {
    const { backend, connect } = await start(t);
    const [ann, bo, cy] = await connect('ann bo cy di');
    const portrait = await uploadPicture(backend, 'ann');
    const set = {
      introduction: '简介',
      announcement: '公告',
      portrait,
      attributes: { topic: 'go' },
      permissions: { invite: 'members' },
    };
    const creation = { id: newId(), name: '棋社', users: ['di'], set };
    await ann.refused('hosted_create', { ...creation, users: ['di', 'unknown'] }, 'not_found');
    const { target, states } = await ann.ok('hosted_create', creation);
    assert.deepEqual(states, { di: 'accepted' });
    assert.equal((await ann.ok('hosted_create', creation)).target, target);
    assert.deepEqual((await ann.ok('groups')).groups, [{ kind: 3, target, name: '棋社' }]);
    for (const user of ['cy', 'bo']) await ann.ok('hosted_invite', { target, users: [user] });
    await ann.ok('hosted_managers', { target, users: ['bo'], on: true });
    await cy.ok('hosted_member_set', { target, set: { nickname: '小西', extra: 'table 2' } });
    await cy.ok('hosted_remark', { target, text: '周末' });
    await cy.ok('hosted_follow', { target, users: ['bo'], on: true });
    assert.deepEqual(timeless(await cy.group(target)), {
      ...set,
      target,
      name: '棋社',
      total: 4,
      member: true,
      join: 'owner',
      owner: 'ann',
      managers: ['bo'],
      announcement_by: 'ann',
      announcement_at: NOW,
      created: NOW,
      permissions: { ...DEFAULTS, invite: 'members' },
      role: 'member',
      nickname: '小西',
      remark: '周末',
      followed: ['bo'],
      pins: [],
      can: { invite: true, remove: false, edit: false, approve: false },
    });
    const { role, nickname, remark, followed } = await bo.group(target);
    assert.deepEqual([role, nickname, remark, followed], ['manager', '', '', []]);

    const member = (id, itsRole) => ({
      id,
      name: id,
      portrait: '',
      nickname: '',
      extra: '',
      role: itsRole,
      joined: NOW,
    });
    const members = [
      member('ann', 'owner'),
      member('bo', 'manager'),
      member('di', 'member'),
      { ...member('cy', 'member'), nickname: '小西', extra: 'table 2' },
    ];
    assert.deepEqual(timeless(await bo.ok('hosted_members', { target })), { members, total: 4, more: false });
    assert.deepEqual((await bo.pages('hosted_members', 'members', { target, limit: 1 })).flatMap(ids), [
      'ann',
      'bo',
      'di',
      'cy',
    ]);
    assert.deepEqual(ids((await bo.ok('hosted_members', { target, users: ['cy', 'unknown'] })).members), ['cy']);
  });

  test('refuses invalid values, and differs from other groups', async (t) => {
    const { backend, owner, stranger, target } = await scene(t);
    const largest = { name: '雁'.repeat(64), introduction: '雁'.repeat(512), announcement: '雁'.repeat(1024) };
    const { group } = await owner.ok('hosted_set', { target, set: largest });
    const tooLong = Object.entries(largest).map(([key, text]) => ({ [key]: `${text}x` }));
    const portraits = ['https://example.com/picture.png', await uploadPicture(backend, 'member')].map((portrait) => ({
      portrait,
    }));
    for (const set of [
      ...tooLong,
      ...portraits,
      { owner: 'member' },
      { attributes: { shoe: '42' } },
      { permissions: { join: 'members' } },
    ]) {
      await owner.refused('hosted_set', { target, set: { introduction: 'changed', ...set } }, 'bad_frame');
    }
    assert.deepEqual(await owner.group(target), group);
    for (const set of [{ nickname: '雁'.repeat(65) }, { extra: '雁'.repeat(129) }])
      await owner.refused('hosted_member_set', { target, set }, 'bad_frame');
    for (const type of ['hosted_members', 'hosted_pins']) await stranger.refused(type, { target }, 'not_member');
    await backend.call('group/create', { groupId: 'plain', groupName: 'Plain', userId: 'owner' });
    for (const id of ['plain', 'unknown']) await owner.refused('hosted', { target: id }, 'not_found');
  });

  test('has a notice of each change by a client, and of none by the back end', async (t) => {
    const { api, connect } = await start(t);
    const [ann, bo, cy] = await connect('ann bo cy di');
    const target = await ann.create('Club');
    await ann.ok('hosted_invite', { target, users: ['bo', 'di'] });
    await ann.ok('hosted_set', { target, set: { permissions: { join: 'open' } } });
    await cy.ok('hosted_join', { target, link: (await ann.ok('hosted_link', { target })).link });
    const { id } = await ann.say(target, 'hello');
    const changes = [
      [cy, 'hosted_leave', {}],
      [ann, 'hosted_remove', { users: ['di'] }],
      [ann, 'hosted_set', { set: { name: 'Chess' } }],
      ...['Friday', ''].map((announcement) => [ann, 'hosted_set', { set: { announcement } }]),
      ...[true, false].map((on) => [ann, 'hosted_managers', { users: ['bo'], on }]),
      ...[true, false].map((on) => [ann, 'hosted_pin', { id, on }]),
      [ann, 'hosted_transfer', { user: 'bo' }],
    ];
    for (const [one, type, fields] of changes) {
      await one.ok(type, { target, ...fields });
      // A repetition adds no notice.
      await one.outcome(type, { target, ...fields });
    }
    await api.call('entrust/group/join', { groupId: target, userIds: 'di' });
    await api.call('entrust/group/profile/update', {
      groupId: target,
      name: 'Go',
      groupProfile: { announcement: 'Monday' },
    });
    assert.equal((await ann.group(target)).announcement_by, '');
    await bo.ok('hosted_dismiss', { target });

    const notice = (from, operation, data = {}) => ({
      from,
      origin: 'server',
      content: { operation, operatorUserId: from, data },
    });
    assert.deepEqual(
      (await ann.notices(target)).map(({ from, origin, content }) => ({ from, origin, content })),
      [
        notice('ann', 'Create', { targetGroupName: 'Club' }),
        notice('ann', 'Add', { targetUserIds: ['bo', 'di'] }),
        notice('cy', 'Join'),
        notice('cy', 'Quit'),
        notice('ann', 'Kicked', { targetUserIds: ['di'] }),
        notice('ann', 'Rename', { targetGroupName: 'Chess' }),
        ...['Friday', ''].map((bulletin) => notice('ann', 'Bulletin', { bulletin })),
        ...['SetManager', 'RemoveManager'].map((operation) => notice('ann', operation, { targetUserIds: ['bo'] })),
        ...['Pin', 'Unpin'].map((operation) => notice('ann', operation, { messageId: id })),
        notice('ann', 'Transfer', { targetUserIds: ['bo'] }),
        notice('bo', 'Dismiss'),
      ],
    );
    assert.ok((await texts(bo.device, to(target, 3))).includes('hello'));
    assert.deepEqual((await bo.ok('groups')).groups, []);
    await bo.refused('hosted', { target }, 'not_found');
  });
});

describe('the permission', { concurrency: 3 }, () => {
  test('edit decides who changes the profile and the pins', async (t) => {
    const { owner, target, permit, actors } = await scene(t);
    for (const [edit, allowed] of Object.entries(INCLUDED)) {
      await permit({ edit });
      for (const actor of actors) {
        const text = `${edit} ${actor.id}`;
        const outcome = expected(actor, allowed);
        const { id } = await owner.say(target, text);
        for (const set of [
          { name: text },
          { introduction: text },
          { announcement: text },
          { attributes: { topic: text } },
        ]) {
          assert.equal(await actor.outcome('hosted_set', { target, set }), outcome, text);
        }
        assert.equal(await actor.outcome('hosted_pin', { target, id, on: true }), outcome, text);
        const { name, introduction, announcement, attributes, pins } = await owner.group(target);
        const changed = [
          ...[name, introduction, announcement, attributes.topic].map((value) => value === text),
          ids(pins).includes(id),
        ];
        assert.deepEqual(changed, Array(5).fill(outcome === 'ok'), text);
        if (outcome !== 'not_member') assert.equal((await actor.group(target)).can.edit, outcome === 'ok', text);
      }
    }
  });

  test('remove decides who removes members, but only the owner removes managers', async (t) => {
    const { api, target, permit, actors } = await scene(t);
    for (const [remove, allowed] of Object.entries(INCLUDED)) {
      await permit({ remove });
      for (const actor of actors) {
        await api.call('entrust/group/join', { groupId: target, userIds: ['plain', 'deputy'] });
        await api.call('entrust/group/manager/add', { groupId: target, userIds: 'deputy' });
        for (const [user, roles] of [
          ['plain', allowed],
          ['deputy', ['owner']],
          ['owner', []],
        ]) {
          const outcome = expected(actor, roles);
          assert.equal(
            await actor.outcome('hosted_remove', { target, users: [user] }),
            outcome,
            `${remove}: ${actor.id} removes ${user}`,
          );
          assert.equal(user in (await api.roles(target)), outcome !== 'ok');
        }
        if (actor.id !== 'stranger') assert.equal((await actor.group(target)).can.remove, allowed.includes(actor.id));
      }
    }
  });

  test('invite decides who invites and who gets the link', async (t) => {
    const { api, backend, target, permit, actors } = await scene(t, { join: 'open' });
    for (const [invite, allowed] of Object.entries(INCLUDED)) {
      await permit({ invite });
      for (const actor of actors) {
        const user = `${invite}-${actor.id}`;
        const outcome = expected(actor, allowed);
        await backend.token(user);
        assert.equal(await actor.outcome('hosted_invite', { target, users: [user] }), outcome, user);
        assert.equal(user in (await api.roles(target)), outcome === 'ok', user);
        assert.equal(await actor.outcome('hosted_link', { target }), outcome, user);
        if (outcome !== 'not_member') assert.equal((await actor.group(target)).can.invite, outcome === 'ok', user);
      }
    }
  });

  test('member_edit decides who changes the nicknames of others', async (t) => {
    const { owner, target, permit, actors } = await scene(t);
    const nicknameOf = async (user) =>
      (await owner.ok('hosted_members', { target, users: [user] })).members[0].nickname;
    for (const [value, allowed] of Object.entries({ managers: ['owner', 'manager'], owner: ['owner'], self: [] })) {
      await permit({ member_edit: value });
      for (const actor of actors) {
        const set = { nickname: `${value} ${actor.id}` };
        assert.equal(
          await actor.outcome('hosted_member_set', { target, user: 'other', set }),
          expected(actor, allowed),
          set.nickname,
        );
        assert.equal((await nicknameOf('other')) === set.nickname, allowed.includes(actor.id), set.nickname);
        assert.equal(
          await actor.outcome('hosted_member_set', { target, set }),
          expected(actor, INCLUDED.members),
          set.nickname,
        );
      }
    }
  });

  test('of the owner to change permissions and roles, and to dismiss, cannot be shared', async (t) => {
    const shared = { ...DEFAULTS, join: 'managers', remove: 'members', invite: 'members', edit: 'members' };
    const { api, owner, manager, member, stranger, target } = await scene(t, shared);
    const requests = {
      hosted_set: { set: { name: 'Mine', permissions: { join: 'open' } } },
      hosted_managers: { users: ['other'], on: true },
      hosted_transfer: { user: 'other' },
      hosted_dismiss: {},
    };
    for (const [type, fields] of Object.entries(requests)) {
      for (const actor of [manager, member, stranger])
        await actor.refused(type, { target, ...fields }, expected(actor, []));
    }
    const { name, permissions } = await owner.group(target);
    assert.deepEqual([name, permissions], ['Club', shared]);
    assert.deepEqual(await api.roles(target), {
      owner: 'owner',
      manager: 'manager',
      member: 'member',
      other: 'member',
    });
  });
});

describe('a role', { concurrency: 3 }, () => {
  test('passes on in a transfer, and ends when its holder leaves', async (t) => {
    const { api, owner, manager, member, target } = await scene(t);
    await owner.refused('hosted_leave', { target }, 'not_allowed');
    await owner.refused('hosted_transfer', { target, user: 'stranger' }, 'not_member');
    await manager.ok('hosted_leave', { target });
    await owner.ok('hosted_invite', { target, users: ['manager'] });
    await owner.ok('hosted_transfer', { target, user: 'member' });
    assert.deepEqual(await api.roles(target), { owner: 'member', manager: 'member', member: 'owner', other: 'member' });
    await owner.refused('hosted_dismiss', { target }, 'not_allowed');
    await member.ok('hosted_managers', { target, users: ['other'], on: true });
    await member.ok('hosted_transfer', { target, user: 'other', leave: true });
    assert.deepEqual(await api.roles(target), { owner: 'member', manager: 'member', other: 'owner' });
    assert.deepEqual((await owner.group(target)).managers, []);
  });

  test('of a manager is for ten members at most', async (t) => {
    const { api, owner, target } = await scene(t);
    const users = numbered('user', 10);
    await api.call('entrust/group/join', { groupId: target, userIds: users });
    await owner.refused('hosted_managers', { target, users, on: true }, 'full');
    await owner.refused('hosted_managers', { target, users: ['stranger'], on: true }, 'not_member');
    assert.deepEqual((await owner.group(target)).managers, ['manager']);
    await owner.ok('hosted_managers', { target, users: users.slice(1), on: true });
    assert.equal((await owner.group(target)).managers.length, 10);
  });
});

describe('pins', { concurrency: 3 }, () => {
  const pinned = async (one, target) =>
    (await one.ok('hosted_pins', { target })).messages.map(({ content }) => content.content);

  test('show no message that is recalled, deleted by the reader, or older than the membership', async (t) => {
    const { owner, member, stranger, other, target } = await scene(t, { edit: 'members' });
    const pin = (one, { id }) => one.outcome('hosted_pin', { target, id, on: true });
    const early = await owner.say(target, 'early');
    await owner.ok('hosted_invite', { target, users: ['stranger'] });
    const sent = {};
    for (const text of ['recalled', 'deleted', 'edited']) sent[text] = await owner.say(target, text);
    assert.equal(await pin(stranger, early), 'not_found');
    for (const message of [sent.edited, early, sent.recalled, sent.deleted])
      assert.equal(await pin(member, message), 'ok');
    assert.deepEqual(await pinned(other, target), ['deleted', 'recalled', 'early', 'edited']);
    assert.deepEqual(timeless((await other.group(target)).pins[0]), { id: sent.deleted.id, by: 'member', at: NOW });

    await owner.ok('recall', { cid: sent.recalled.cid, ...to(target, 3) });
    await owner.ok('edit', { id: sent.edited.id, content: { content: 'new text' }, ...to(target, 3) });
    await member.ok('hide', { id: sent.deleted.id, ...to(target, 3) });
    assert.deepEqual(await pinned(other, target), ['deleted', 'early', 'new text']);
    assert.deepEqual(await pinned(member, target), ['early', 'new text']);
    assert.deepEqual(await pinned(stranger, target), ['deleted', 'new text']);
    await other.ok('hosted_pin', { target, id: early.id, on: false });
    assert.deepEqual(await pinned(owner, target), ['deleted', 'new text']);
  });

  test('are for twenty messages of this group that all members can see', async (t) => {
    const { owner, target } = await scene(t);
    const pin = ({ id }, on = true) => owner.outcome('hosted_pin', { target, id, on });
    assert.equal(await pin(await owner.say(await owner.create('Other'), 'elsewhere')), 'not_found');
    assert.match(await pin(await owner.say(target, 'directed', { to: ['member'] })), /^not_(allowed|found)$/);
    const sent = [];
    for (const text of numbered('text', 21)) sent.push(await owner.say(target, text));
    for (const message of sent.slice(0, 20)) assert.equal(await pin(message), 'ok');
    assert.deepEqual(
      [await pin(sent[20]), await pin(sent[0]), await pin(sent[0], false), await pin(sent[20])],
      ['full', 'ok', 'ok', 'ok'],
    );
    assert.deepEqual(await pinned(owner, target), numbered('text', 21).slice(1).reverse());
  });
});
