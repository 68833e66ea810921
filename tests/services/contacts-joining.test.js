/** The ways into a hosted group: applications, invitations and links. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { NOW, createClub, start, timeless } from './support/contacts.js';
import { DAY } from './support/migrate.js';
import { newId, say, to } from './support/wire.js';

/** Who approves with each value of the permission `join`. */
const APPROVERS = { owner: ['owner'], managers: ['owner', 'manager'], closed: ['owner'], open: [] };

async function scene(t, options) {
  const all = await start(t, options);
  const [owner, manager, member, guest] = await all.connect('owner manager member guest');
  const club = (permissions) => createClub(owner, manager, [member], permissions);
  const isIn = async (target) => 'guest' in (await all.api.roles(target));
  const requestAt = async (one, target, fields) =>
    (await one.requests(fields)).find((request) => request.target === target);
  /** The members who can answer the request for this group. */
  const approvers = async (target) => {
    const found = [];
    for (const one of [owner, manager, member]) if ((await requestAt(one, target))?.answerable) found.push(one.id);
    return found;
  };
  const linkOf = async (target) => (await owner.ok('hosted_link', { target })).link;
  return { ...all, owner, manager, member, guest, club, isIn, requestAt, approvers, linkOf };
}

describe('an application', { concurrency: 3 }, () => {
  test('obeys the permission join', async (t) => {
    const { owner, manager, member, guest, club, isIn, requestAt, approvers, linkOf } = await scene(t);
    const apply = async (target) =>
      guest.device.ask({ t: 'hosted_join', target, link: await linkOf(target), text: '请通过' });
    const open = await club({ join: 'open' });
    assert.deepEqual([(await apply(open)).state, await isIn(open)], ['accepted', true]);
    const closed = await club({ join: 'closed' });
    assert.deepEqual(
      [(await apply(closed)).code, await isIn(closed), await approvers(closed)],
      ['not_allowed', false, []],
    );

    for (const [join, approver, others] of [
      ['owner', owner, [manager, member, guest]],
      ['managers', manager, [member, guest]],
    ]) {
      const target = await club({ join });
      assert.equal((await apply(target)).state, 'approval');
      assert.deepEqual(await approvers(target), APPROVERS[join]);
      for (const one of [owner, manager, member])
        assert.equal((await one.group(target)).can.approve, APPROVERS[join].includes(one.id));
      const { id, ...request } = timeless(await requestAt(approver, target));
      assert.deepEqual(request, {
        kind: 'join',
        from: 'guest',
        user: 'guest',
        target,
        name: 'Club',
        text: '请通过',
        state: 'approval',
        at: NOW,
        answerable: true,
      });
      for (const one of others) await one.refused('request_answer', { request: id, accept: true }, 'not_found');
      await guest.refused('send', say(to(target, 3), 'early'), 'not_member');
      assert.equal(await approver.answer(true), 'accepted');
      const { state, by } = await requestAt(guest, target, { sent: true });
      assert.deepEqual([state, by, await isIn(target)], ['accepted', approver.id, true]);
      assert.deepEqual((await owner.notices(target)).at(-1).content, {
        operation: 'Add',
        operatorUserId: approver.id,
        data: { targetUserIds: ['guest'], approved: true },
      });
    }
  });

  test('is decided once, and does not let a removed member in again', async (t) => {
    const { owner, manager, guest, club, isIn, requestAt, linkOf } = await scene(t);
    const target = await club({ join: 'managers' });
    const apply = async () => {
      await guest.ok('hosted_join', { target, link: await linkOf(target) });
      return { request: (await requestAt(owner, target)).id, accept: true };
    };
    const first = await apply();
    assert.deepEqual(await apply(), first);
    assert.equal(await manager.answer(false), 'refused');
    await owner.refused('request_answer', first, 'not_allowed');
    assert.equal(await isIn(target), false);
    const second = await apply();
    await owner.ok('request_answer', second);
    await manager.refused('request_answer', { ...second, accept: false }, 'not_allowed');
    await owner.ok('hosted_remove', { target, users: ['guest'] });
    await owner.outcome('request_answer', second);
    assert.equal(await isIn(target), false);
  });

  test('needs no link if the back end has created the group', async (t) => {
    const { api, guest } = await scene(t);
    await api.call('entrust/group/create', {
      groupId: 'club',
      name: 'Club',
      owner: 'owner',
      groupProfile: { introduction: 'Chess', announcement: 'Private' },
    });
    assert.deepEqual(await guest.group('club'), {
      target: 'club',
      name: 'Club',
      portrait: '',
      introduction: 'Chess',
      total: 1,
      member: false,
      join: 'owner',
    });
    assert.deepEqual(await guest.ok('hosted_join', { target: 'club' }), { state: 'approval' });
  });

  test('cannot be bypassed with groups.client_join', async (t) => {
    const { api, backend, owner, guest, club, isIn } = await scene(t, { settings: { 'groups.client_join': true } });
    const own = (one, target) => ({ users: [one.id], name: 'Mine', ...to(target, 3) });
    for (const joinPerm of [0, 1, 2, 3])
      await api.call('entrust/group/create', {
        groupId: `join${joinPerm}`,
        name: 'Club',
        owner: 'owner',
        permissions: { joinPerm },
      });
    const needsLink = await club({ join: 'open' });
    for (const target of ['join0', 'join2', 'join3', needsLink]) {
      await guest.refused('group_add', own(guest, target), target === needsLink ? 'not_found' : 'not_allowed');
      assert.equal(await isIn(target), false);
    }
    await guest.ok('group_add', own(guest, 'join1'));
    assert.deepEqual([await isIn('join1'), (await guest.group('join1')).name], [true, 'Club']);
    await owner.refused('group_remove', own(owner, 'join1'), 'not_allowed');
    await guest.ok('group_remove', own(guest, 'join1'));
    assert.deepEqual(await api.roles('join1'), { owner: 'owner' });

    await backend.call('group/quit', { groupId: 'join1', userId: 'owner' });
    for (const [type, fields] of [
      ['group_add', own(guest, 'join1')],
      ['hosted_join', { target: 'join1' }],
    ])
      assert.notEqual(await guest.outcome(type, fields), 'ok');
    assert.deepEqual((await guest.ok('groups')).groups, []);
  });
});

describe('an invitation', { concurrency: 3 }, () => {
  for (const consent of [false, true]) {
    test(`needs approval if an ordinary member sends it, and ${consent ? 'then' : 'no'} consent`, async (t) => {
      const { owner, manager, member, guest, club, isIn, requestAt, approvers } = await scene(t);
      const afterApproval = consent ? 'consent' : 'accepted';
      for (const join of Object.keys(APPROVERS)) {
        for (const inviter of [owner, manager, member]) {
          const label = `${join}, by ${inviter.id}`;
          const target = await club({ join, consent, invite: 'members' });
          const needsApproval = inviter === member && join !== 'open';
          const { states } = await inviter.ok('hosted_invite', { target, users: ['guest'] });
          assert.deepEqual(states, { guest: needsApproval ? 'approval' : afterApproval }, label);
          if (needsApproval) {
            const { id } = await requestAt(member, target, { sent: true });
            await guest.refused('request_answer', { request: id, accept: true }, 'not_found');
            assert.deepEqual([await approvers(target), await isIn(target)], [APPROVERS[join], false], label);
            assert.equal(await owner.answer(true), afterApproval, label);
          }
          assert.equal(await isIn(target), !consent, label);
          if (consent) assert.deepEqual([await guest.answer(true), await isIn(target)], ['accepted', true], label);
        }
      }
    });
  }

  test('shows the group to the invited user, who alone can accept or decline', async (t) => {
    const { owner, guest, club, isIn } = await scene(t);
    const target = await club({ consent: true });
    await owner.refused('hosted_invite', { target, users: ['guest', 'unknown'] }, 'not_found');
    assert.deepEqual(await guest.requests(), []);
    await owner.ok('hosted_invite', { target, users: ['guest'] });
    const [{ id, kind, from, user, name, state }] = await guest.requests();
    assert.deepEqual([kind, from, user, name, state], ['invitation', 'owner', 'guest', 'Club', 'consent']);
    assert.deepEqual(await guest.group(target), {
      target,
      name: 'Club',
      portrait: '',
      introduction: '',
      total: 3,
      member: false,
      join: 'owner',
    });
    // The answer of an approver is only an approval.
    assert.deepEqual(
      [await owner.ok('request_answer', { request: id, accept: true }), await isIn(target)],
      [{ state: 'consent' }, false],
    );
    assert.deepEqual([await guest.answer(false), await isIn(target)], ['declined', false]);
    await guest.refused('hosted', { target }, 'not_found');
  });

  test('ends when its sender loses the right to invite, or the group is dismissed', async (t) => {
    const { owner, manager, guest, club, requestAt } = await scene(t);
    const endings = [
      ['hosted_managers', { users: ['manager'], on: false }],
      ['hosted_remove', { users: ['manager'] }],
      ['hosted_set', { set: { permissions: { invite: 'owner' } } }],
      ['hosted_dismiss', {}],
    ];
    for (const [type, fields] of endings) {
      const target = await club({ consent: true, invite: 'managers' });
      await manager.ok('hosted_invite', { target, users: ['guest'] });
      const { id } = await requestAt(guest, target);
      await owner.ok(type, { target, ...fields });
      await guest.refused('request_answer', { request: id, accept: true }, 'not_found');
      if (type !== 'hosted_dismiss') assert.equal((await requestAt(guest, target)).state, 'expired', type);
    }
    assert.deepEqual(
      [(await guest.ok('groups')).groups, (await guest.requests()).filter(({ answerable }) => answerable)],
      [[], []],
    );
  });
});

test('a link opens one group, until the owner or a manager resets or removes it', async (t) => {
  const { owner, manager, member, guest, club, isIn, linkOf } = await scene(t);
  const target = await club({ join: 'open', invite: 'members' });
  const refusedWith = async (link) => {
    for (const type of ['hosted', 'hosted_join']) await guest.refused(type, { target, link }, 'not_found');
    assert.equal(await isIn(target), false);
  };
  for (const link of [undefined, '']) await refusedWith(link);
  const first = await member.ok('hosted_link', { target });
  assert.equal(timeless(first.expires - 7 * DAY), NOW);
  assert.deepEqual(await owner.ok('hosted_link', { target, action: 'get' }), first);
  for (const link of [undefined, '', first.link.slice(0, -1), await linkOf(await club({ join: 'open' }))])
    await refusedWith(link);
  const { group } = await guest.ok('hosted', { target, link: first.link });
  assert.deepEqual(group, {
    target,
    name: 'Club',
    portrait: '',
    introduction: '',
    total: 3,
    member: false,
    join: 'open',
  });

  for (const action of ['reset', 'remove']) await member.refused('hosted_link', { target, action }, 'not_allowed');
  const second = await manager.ok('hosted_link', { target, action: 'reset' });
  await refusedWith(first.link);
  assert.equal((await manager.ok('hosted_link', { target, action: 'remove' })).link, '');
  for (const link of [second.link, '']) await refusedWith(link);
  const link = await linkOf(target);
  for (let n = 0; n < 2; n++) assert.deepEqual(await guest.ok('hosted_join', { target, link }), { state: 'accepted' });
  assert.equal(await isIn(target), true);
});

test('a member whom the back end or an operator has removed cannot return with the link', async (t) => {
  const { nodes, backend, owner, guest, club, isIn, linkOf } = await scene(t);
  for (const remove of [
    (groupId) => backend.call('group/quit', { groupId, userId: 'guest' }),
    (group) => nodes[0].command('group', 'remove', '--app', 'test', '--group', group, '--user', 'guest'),
  ]) {
    const target = await club({ join: 'open' });
    const link = await linkOf(target);
    await guest.ok('hosted_join', { target, link });
    await remove(target);
    await guest.refused('hosted_join', { target, link }, 'not_found');
    assert.equal(await isIn(target), false);
    await guest.ok('hosted_join', { target, link: (await owner.ok('hosted_link', { target, action: 'reset' })).link });
  }
});

test('the members of a dismissed group keep its history when the owner repeats its creation', async (t) => {
  const { owner, member } = await scene(t);
  const creation = { id: newId(), name: 'Deal', users: ['member'] };
  const { target } = await owner.ok('hosted_create', creation);
  const { id } = await owner.ok('send', {
    id: newId(),
    ...to(target, 3),
    type: 'RC:TxtMsg',
    content: { content: 'I owe you 500' },
  });
  await owner.ok('hosted_dismiss', { target });
  await owner.refused('hosted_create', creation, 'not_found');
  assert.ok((await member.ok('history', to(target, 3))).messages.some((message) => message.id === id));
});

test('a link that a member gets during the removal does not work either', async (t) => {
  const { backend, member, club } = await scene(t);
  for (let delay = 0; delay < 12; delay++) {
    const target = await club({ join: 'open', invite: 'members' });
    const removal = backend.call('group/quit', { groupId: target, userId: 'member' });
    // The distance between the two requests is the input.
    await sleep(delay);
    const { link } = await member.device.ask({ t: 'hosted_link', target });
    await removal;
    await member.refused('hosted_join', { target, link }, 'not_found');
  }
});
