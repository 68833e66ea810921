/** Contacts and hosted groups on two nodes: hints, and changes on both sides of a cut link. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { until } from '../support/wait.js';
import { becomes, start, startWithRelay } from './support/contacts.js';

/** Makes a change, and waits until each of the devices has a hint after which `read` shows it. */
async function expectHint(devices, hint, change, read) {
  for (const { frames } of devices) frames.length = 0;
  await change();
  for (const one of devices) {
    await until(async () => {
      // As a client does, it reads once for each hint.
      const hints = one.frames.splice(0).filter((frame) => isDeepStrictEqual(frame, { t: 'changed', ...hint }));
      return hints.length > 0 && read(one);
    }).catch(() => assert.fail(`${one.id} has no hint ${JSON.stringify(hint)} for ${change}`));
  }
}

describe('two nodes', { concurrency: true }, () => {
  test('keep newer texts when one of them cleans up after the authors of the old ones', async (t) => {
    const { nodes, backend, connect, setCut } = await startWithRelay(t);
    const [ann, bo] = await connect('ann bo', nodes[0]);
    const [tablet, cy] = await connect('bo cy', nodes[1]);
    const target = await bo.create('Club', ['ann']);
    await bo.ok('hosted_set', { target, set: { permissions: { edit: 'members' } } });
    await backend.call('chatroom/create_new', { chatroomId: 'live' });
    for (const one of [ann, bo, tablet, cy]) await becomes(() => one.outcome('room_join', { target: 'live' }), 'ok');
    const write = async (author, speaker, value) => {
      await author.ok('hosted_set', { target, set: { name: value, announcement: value } });
      await author.ok('room_set', { target: 'live', key: 'topic', value, force: true });
      await speaker.ok('room_set', { target: 'live', key: 'mic', value, force: true, auto_delete: true });
    };
    const texts = async (reader) => {
      const { group } = await reader.ok('hosted', { target });
      const { attributes } = await reader.ok('room_info', { target: 'live' });
      return [group.name, group.announcement, ...attributes.map(({ value }) => value)];
    };
    await write(ann, cy, 'old');
    for (const one of [bo, tablet]) await becomes(() => texts(one), Array(4).fill('old'));

    await setCut(true);
    await write(bo, bo, 'new');
    const since = Date.now();
    await cy.ok('room_leave', { target: 'live' });
    await nodes[1].backend.call('user/erase', { userId: 'ann' });
    const removals = () => tablet.frames.flatMap((frame) => frame.attributes ?? []).filter(({ value }) => !value);
    await becomes(() => removals().map(({ at }) => at >= since), [true, true]);
    await setCut(false);
    for (const one of [tablet, bo]) await becomes(() => texts(one), Array(4).fill('new'));
  });

  test('remove the attributes of a user only when he or she is in the room on neither of them', async (t) => {
    const { nodes, backend, connect } = await start(t, { count: 2 });
    const [[ann, bo], [tablet, cy]] = [await connect('ann bo', nodes[0]), await connect('ann cy', nodes[1])];
    const room = { target: 'live' };
    const keys = async () =>
      (await backend.call('chatroom/entry/query', { chatroomId: 'live' })).keys.map(({ key }) => key);
    await backend.call('chatroom/create_new', { chatroomId: 'live' });
    await becomes(() => tablet.outcome('room_join', { ...room, create: false }), 'ok');
    for (const one of [ann, bo, cy]) await one.ok('room_join', room);
    await becomes(async () => (await ann.ok('room_info', room)).total, 3);
    for (const one of [ann, bo]) await one.ok('room_set', { ...room, key: one.id, value: 'on', auto_delete: true });
    for (const one of [ann, bo]) await one.ok('room_leave', room);
    await bo.ok('room_join', room);
    await until(async () => !(await keys()).includes('bo'));
    assert.deepEqual(await keys(), ['ann']);
    await ann.ok('room_join', room);
    await Promise.all([ann, tablet].map((one) => one.ok('room_leave', room)));
    await becomes(keys, []);
  });

  test('send hints to the devices on the other node', async (t) => {
    const {
      nodes: [east, west],
      api,
      connect,
    } = await start(t, { count: 2 });
    const [ann] = await connect('ann', east);
    const [bo, cy, tablet] = await connect('bo cy ann', west);
    await becomes(() => ann.outcome('card', { user: 'cy' }), 'ok');
    await becomes(() => ann.outcome('card', { user: 'bo' }), 'ok');
    const requests = { what: 'requests' };
    const contacts = { what: 'contacts' };
    await expectHint(
      [bo],
      requests,
      () => ann.ok('friend_add', { user: 'bo' }),
      async () => (await bo.requests()).length === 1,
    );
    await expectHint(
      [ann, tablet],
      contacts,
      () => bo.answer(true),
      async (one) => (await one.friends()).length === 1,
    );
    await expectHint(
      [tablet],
      contacts,
      () => ann.ok('friend_set', { user: 'bo', set: { remark: 'Boss' } }),
      async () => (await tablet.card('bo')).remark === 'Boss',
    );
    await expectHint(
      [ann, bo],
      contacts,
      () => api.call('friend/clean', { userId: 'ann' }),
      async (one) => (await one.friends()).length === 0,
    );

    const target = await ann.create('Club', ['bo']);
    const group = { what: 'group', target };
    const { link } = await ann.ok('hosted_link', { target });
    await becomes(() => cy.outcome('hosted', { target, link }), 'ok');
    await expectHint(
      [ann],
      requests,
      () => cy.ok('hosted_join', { target, link }),
      async () => (await ann.requests()).length === 1,
    );
    await expectHint(
      [cy],
      requests,
      () => ann.answer(true),
      async () => (await cy.requests({ sent: true }))[0].state === 'accepted',
    );
    const announce = () =>
      api.call('entrust/group/profile/update', { groupId: target, groupProfile: { announcement: 'Friday' } });
    await expectHint(
      [ann, bo, cy],
      group,
      announce,
      async (one) => (await one.group(target)).announcement === 'Friday',
    );
    await expectHint(
      [tablet],
      group,
      () => ann.ok('hosted_remark', { target, text: 'Chess' }),
      async () => (await tablet.group(target)).remark === 'Chess',
    );
    const isOut = async (one) => (await one.outcome('hosted_members', { target })) !== 'ok';
    await expectHint([cy], group, () => ann.ok('hosted_remove', { target, users: ['cy'] }), isOut);
    await expectHint([bo], group, () => ann.ok('hosted_dismiss', { target }), isOut);
  });

  test('agree after both sides of a cut link have transferred a group, removed managers, and answered requests', async (t) => {
    const {
      nodes,
      nodes: [east, west],
      api,
      connect,
      setCut,
    } = await startWithRelay(t);
    const target = 'club';
    const [ann, guest, friend] = await connect('ann guest friend');
    await api.call('entrust/group/create', {
      groupId: target,
      name: 'Club',
      owner: 'ann',
      userIds: ['bo', 'cy', 'di', 'ed', 'fay'],
    });
    await ann.ok('hosted_managers', { target, users: ['di', 'ed', 'fay'], on: true });
    await guest.ok('hosted_join', { target });
    await friend.ok('friend_add', { user: 'ann' });
    const [friendship, application] = (await ann.requests()).map(({ id }) => id);
    const [annInWest] = await connect('ann', west);
    await becomes(async () => (await annInWest.requests()).length, 2);
    await api.call('user/profile/set', { userId: 'ann', userProfile: { location: 'the last change' } });
    await becomes(
      async () =>
        (await west.forms.call('user/profile/batch/query', { userId: 'ann' })).userList[0].userProfile.location,
      'the last change',
    );

    await setCut(true);
    // The earlier side accepts the application and the later side the friendship, so accepting wins in either order.
    const sides = [
      { node: east, manager: 'di', heir: 'bo', accepted: application, refused: friendship },
      { node: west, manager: 'ed', heir: 'cy', accepted: friendship, refused: application },
    ];
    for (const { node, manager, heir, accepted, refused } of sides) {
      const [owner] = await connect('ann', node);
      assert.equal((await owner.ok('request_answer', { request: accepted, accept: true })).state, 'accepted');
      assert.match(
        (await owner.ok('request_answer', { request: refused, accept: false })).state,
        /^(refused|declined)$/,
      );
      await owner.ok('hosted_managers', { target, users: [manager], on: false });
      await owner.ok('hosted_transfer', { target, user: heir });
    }
    const common = { ann: 'member', bo: 'member', cy: 'member', di: 'member', ed: 'member', fay: 'manager' };
    assert.deepEqual(await east.forms.roles(target), { ...common, bo: 'owner', ed: 'manager', guest: 'member' });
    assert.deepEqual(await west.forms.roles(target), { ...common, cy: 'owner', di: 'manager' });

    await setCut(false);
    for (const node of nodes) {
      await becomes(() => node.forms.roles(target), { ...common, cy: 'owner', guest: 'member' });
      for (const [userId, targetIds] of [
        ['ann', 'friend'],
        ['friend', 'ann'],
      ]) {
        await becomes(async () => (await node.forms.call('friend/check', { userId, targetIds })).results[0].result, 4);
      }
      for (const sender of await connect('guest friend', node)) {
        await becomes(async () => (await sender.requests({ sent: true })).map(({ state }) => state), ['accepted']);
      }
    }
  });
});
