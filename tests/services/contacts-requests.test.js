/** How open requests and links end, and the limit on requests that are not accepted. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { createClub, ids, numbered, start } from './support/contacts.js';
import { newId } from './support/wire.js';

const CONSENT = { permissions: { consent: true } };

const newest = async (one) => (await one.requests())[0];
const newestSent = async (one) => (await one.requests({ sent: true }))[0];
const withdraw = async (one) => one.ok('request_answer', { request: (await newestSent(one)).id, accept: false });

/** Expects that the newest request to a user is expired. */
async function expectExpired(one) {
  const { id, state, answerable } = await newest(one);
  assert.deepEqual([state, answerable], ['expired', false]);
  await one.refused('request_answer', { request: id, accept: true }, 'not_found');
}

describe('an open request', { concurrency: 3 }, () => {
  test('expires when its sender withdraws it', async (t) => {
    const { api, connect } = await start(t);
    const [ann, bo] = await connect('ann bo');
    const target = await ann.create('Club', [], CONSENT);
    await api.call('entrust/group/create', { groupId: 'other', name: 'Other', owner: 'bo' });
    for (const [type, fields] of [
      ['friend_add', { user: 'bo' }],
      ['hosted_invite', { target, users: ['bo'] }],
      ['hosted_join', { target: 'other' }],
    ]) {
      await ann.ok(type, fields);
      for (let n = 0; n < 2; n++) assert.deepEqual(await withdraw(ann), { state: 'expired' }, type);
      await expectExpired(bo);
      await ann.ok(type, fields);
      assert.equal(await bo.answer(true), 'accepted', type);
      assert.notEqual(
        await ann.outcome('request_answer', { request: (await newestSent(ann)).id, accept: false }),
        'ok',
        type,
      );
      assert.equal((await newestSent(ann)).state, 'accepted', type);
    }
  });

  test('expires when the invited user is removed from the group', async (t) => {
    const { api, backend, connect } = await start(t);
    const [owner, manager, member, guest] = await connect('owner manager member guest');
    const target = await createClub(owner, manager, [member], { consent: true, invite: 'managers' });
    const removals = [
      () => owner.ok('hosted_remove', { target, users: ['guest'] }),
      () => api.call('entrust/group/member/kick', { groupId: target, userIds: 'guest' }),
      () => backend.call('group/quit', { groupId: target, userId: 'guest' }),
    ];
    for (const remove of removals) {
      for (const one of [owner, manager]) await one.ok('hosted_invite', { target, users: ['guest'] });
      await member.refused('hosted_remove', { target, users: ['guest'] }, 'not_allowed');
      await remove();
      assert.deepEqual(
        (await guest.requests()).map(({ state }) => state),
        ['expired', 'expired'],
      );
      await expectExpired(guest);
      await guest.refused('hosted', { target }, 'not_found');
    }
  });

  test('stays expired after a block ends, but not after its sender regains the right to invite', async (t) => {
    const { connect } = await start(t);
    const [owner, manager, guest] = await connect('owner manager guest');
    const target = await createClub(owner, manager, [], { consent: true, invite: 'managers' });
    for (const [type, fields] of [
      ['friend_add', { user: 'guest' }],
      ['hosted_invite', { target, users: ['guest'] }],
    ]) {
      for (const [one, user] of [
        [manager, 'guest'],
        [guest, 'manager'],
      ]) {
        await manager.ok(type, fields);
        assert.equal((await newest(guest)).state, 'consent');
        await one.ok('block', { user });
        await one.ok('unblock', { user });
        await expectExpired(guest);
      }
    }
    await manager.ok('hosted_invite', { target, users: ['guest'] });
    await owner.ok('hosted_managers', { target, users: ['manager'], on: false });
    await expectExpired(guest);
    await owner.ok('hosted_managers', { target, users: ['manager'], on: true });
    assert.equal(await guest.answer(true), 'accepted');
  });

  test('stays open if a user is unblocked who was not blocked', async (t) => {
    const { backend, connect } = await start(t);
    const [ann, bo] = await connect('ann bo');
    await ann.ok('friend_add', { user: 'bo' });
    await bo.ok('unblock', { user: 'ann' });
    await backend.call('user/blacklist/remove', { userId: 'ann', blackUserId: 'bo' });
    assert.equal(await bo.answer(true), 'accepted');
  });

  test('is accepted once its user has joined in another way, and does not let that user in again', async (t) => {
    const { api, connect } = await start(t);
    const [ann, bo] = await connect('ann bo');
    await api.call('entrust/group/create', {
      groupId: 'club',
      name: 'Club',
      owner: 'ann',
      permissions: { invitePerm: 1 },
    });
    await bo.ok('hosted_join', { target: 'club' });
    await ann.ok('hosted_invite', { target: 'club', users: ['bo'] });
    await api.call('entrust/group/join', { groupId: 'club', userIds: 'bo' });
    await bo.ok('hosted_leave', { target: 'club' });
    for (const one of [ann, bo]) {
      const { id, state, answerable } = await newest(one);
      assert.deepEqual([state, answerable], ['accepted', false]);
      await one.outcome('request_answer', { request: id, accept: true });
    }
    assert.deepEqual(await api.roles('club'), { ann: 'owner' });
  });
});

describe('ten requests that were not accepted', { concurrency: 3 }, () => {
  test('are the limit for friend requests to one user, and for applications to one group', async (t) => {
    const { api, connect } = await start(t);
    const [ann, bo] = await connect('ann bo cy');
    for (const groupId of ['club', 'other'])
      await api.call('entrust/group/create', { groupId, name: 'Club', owner: 'bo' });
    for (const [type, same, other] of [
      ['friend_add', { user: 'bo' }, { user: 'cy' }],
      ['hosted_join', { target: 'club' }, { target: 'other' }],
    ]) {
      for (let n = 0; n < 10; n++) {
        await ann.ok(type, same);
        await (n % 2 === 0 ? bo.answer(false) : withdraw(ann));
      }
      await ann.refused(type, same, 'full');
      await ann.ok(type, other);
    }
    const pages = await bo.pages('requests', 'requests', { limit: 5 });
    assert.deepEqual(
      pages.map((page) => page.map(({ target }) => target ?? 'friend')),
      [['other', 'club', 'friend']],
    );
  });

  test('are the limit for invitations to one user, even if the id of the group is used again', async (t) => {
    const { api, connect } = await start(t);
    const [ann, bo, cy] = await connect('ann bo cy');
    await cy.ok('friend_add', { user: 'bo' });
    const invitation = { target: 'club', users: ['bo'] };
    const create = async () => {
      await api.call('entrust/group/create', { groupId: 'club', name: 'Club', owner: 'ann' });
      await ann.ok('hosted_set', { target: 'club', set: CONSENT });
    };
    for (let n = 0; n < 9; n++) {
      await create();
      await ann.ok('hosted_invite', invitation);
      await ann.ok('hosted_dismiss', { target: 'club' });
    }
    await ann.create('Other', ['bo'], CONSENT);
    await create();
    await ann.refused('hosted_invite', invitation, 'full');
    await ann.refused('hosted_create', { id: newId(), name: 'Club', users: ['bo'], set: CONSENT }, 'full');
    const pages = await bo.pages('requests', 'requests', { limit: 5 });
    assert.deepEqual(
      pages.map((page) => page.map(({ from }) => from)),
      [['ann', 'ann', 'cy']],
    );
  });

  test('do not include invitations whose user has joined in another way', async (t) => {
    const { api, connect } = await start(t);
    const [ann] = await connect('ann bo');
    for (let n = 0; n < 11; n++)
      await api.call('entrust/group/join', { groupId: await ann.create('Club', ['bo'], CONSENT), userIds: 'bo' });
  });
});

test('an application fails if all approvers have blocked the user, or the user is muted', async (t) => {
  const { api, backend, connect } = await start(t);
  const [owner, manager, guest] = await connect('owner manager guest');
  const target = await createClub(owner, manager, [], { join: 'managers' });
  const { link } = await owner.ok('hosted_link', { target });
  for (const one of [owner, manager]) await one.ok('block', { user: 'guest' });
  await guest.refused('hosted_join', { target, link }, 'blocked');
  await manager.ok('unblock', { user: 'guest' });
  assert.deepEqual(await guest.ok('hosted_join', { target, link }), { state: 'approval' });

  await api.call('entrust/group/create', {
    groupId: 'open',
    name: 'Open',
    owner: 'owner',
    permissions: { joinPerm: 1 },
  });
  for (const where of [{ groupId: 'open' }, {}]) {
    await backend.call('group/user/gag/add', { userId: 'guest', minute: 5, ...where });
    await guest.refused('hosted_join', { target: 'open' }, 'muted');
    await backend.call('group/user/gag/rollback', { userId: 'guest', ...where });
  }
  assert.deepEqual(await guest.ok('hosted_join', { target: 'open' }), { state: 'accepted' });
});

describe('a link', { concurrency: 3 }, () => {
  async function scene(t) {
    const all = await start(t);
    const [owner, member, guest] = await all.connect('owner member guest');
    const target = await owner.create('Club', ids([member]), { permissions: { join: 'open' } });
    const { link } = await owner.ok('hosted_link', { target });
    return { ...all, owner, member, guest, target, link };
  }

  test('does not work for a member who was removed after it was made', async (t) => {
    const { owner, member, guest, target, link } = await scene(t);
    await member.ok('hosted_leave', { target });
    await member.ok('hosted_join', { target, link });
    await owner.ok('hosted_remove', { target, users: ['member'] });
    for (const type of ['hosted', 'hosted_join']) await member.refused(type, { target, link }, 'not_found');
    await guest.ok('hosted_join', { target, link });
    assert.deepEqual(await owner.ok('hosted_invite', { target, users: ['member'] }), {
      states: { member: 'accepted' },
    });
    await owner.ok('hosted_remove', { target, users: ['member'] });
    await member.ok('hosted_join', { target, link: (await owner.ok('hosted_link', { target, action: 'reset' })).link });
  });

  test('keeps working for others after 500 removals', async (t) => {
    const { api, owner, member, guest, target, link } = await scene(t);
    for (const [n, count] of [100, 100, 100, 100, 99].entries()) {
      for (const path of ['join', 'member/kick'])
        await api.call(`entrust/group/${path}`, { groupId: target, userIds: numbered(`user${n}`, count) });
    }
    await owner.ok('hosted_remove', { target, users: ['member'] });
    await member.refused('hosted', { target, link }, 'not_found');
    await guest.ok('hosted', { target, link });
  });
});
