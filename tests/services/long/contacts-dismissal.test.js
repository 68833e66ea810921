/** The end of a hosted group: a crash, a cut link, the reuse of its id, and its picture. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { levelReached, settled } from '../../support/admin.js';
import { until } from '../../support/wait.js';
import { becomes, ids, numbered, start, startWithRelay, uploadPicture } from '../support/contacts.js';
import { newId } from '../support/wire.js';

const entrust = (node, path, groupId, fields) => node.forms.call(`entrust/group/${path}`, { groupId, ...fields });
const members = async (node, groupId) => ids((await node.forms.call('group/user/query', { groupId })).users).sort();

/** `undefined` if the group is not hosted. */
const profile = async (node, groupIds) =>
  (await node.forms.call('entrust/group/profile/query', { groupIds })).profiles[0];

/** Waits until `reader` has what `writer` has written so far. */
async function catchUp(writer, reader) {
  const userProfile = { location: newId() };
  await writer.forms.call('user/profile/set', { userId: writer.name, userProfile });
  const read = async () =>
    (await reader.forms.call('user/profile/batch/query', { userId: writer.name })).userList[0]?.userProfile.location;
  await becomes(read, userProfile.location);
}

describe('a dismissal', { concurrency: true }, () => {
  test('of a large group happens completely or not at all if the node is killed', async (t) => {
    const { node, connect } = await start(t);
    const users = numbered('user', 1500);
    for (const delay of [15, 60]) {
      const target = `club${delay}`;
      await entrust(node, 'create', target, {
        name: 'Club',
        owner: 'ann',
        userIds: users.slice(0, 1000),
        groupProfile: { announcement: 'Friday' },
      });
      for (let n = 1000; n < users.length; n += 100)
        await entrust(node, 'join', target, { userIds: users.slice(n, n + 100) });
      const before = await profile(node, target);
      const [ann] = await connect('ann');
      let isConfirmed = false;
      ann.ok('hosted_dismiss', { target }).then(
        () => (isConfirmed = true),
        () => {},
      );
      // The moment of the kill is the input.
      await sleep(delay);
      await node.stop('SIGKILL');
      await node.start();

      const after = await profile(node, target);
      if (after) {
        assert.equal(isConfirmed, false);
        assert.deepEqual(after, before);
        assert.deepEqual(await members(node, target), ['ann', ...users]);
      } else {
        await becomes(() => members(node, target), []);
      }
      const [again] = await connect('ann');
      await again.ok('hosted_dismiss', { target });
      await entrust(node, 'create', target, { name: 'New', owner: 'bo' });
      assert.deepEqual(await node.forms.roles(target), { bo: 'owner' });
      assert.deepEqual((await profile(node, target)).groupProfile, {});
    }
  });

  test('that a node gets just after its start removes the member whom only that node knew', async (t) => {
    const { nodes } = await start(t, { count: 2 });
    const [east, west] = nodes;
    const group = (node, path, userId) =>
      node.forms.call(`group/${path}`, { groupId: 'club', groupName: 'Club', userId });
    await levelReached(east);
    await group(east, 'create', 'ann');
    await settled(...nodes);

    await east.stop('SIGTERM');
    await group(west, 'join', 'cy');
    await west.stop('SIGTERM');
    await east.start();
    await group(east, 'dismiss', 'ann');
    await group(east, 'create', 'bo');
    await settled(east);
    await west.start();

    await settled(...nodes);
    for (const node of nodes) assert.deepEqual(await members(node, 'club'), ['bo']);
  });

  test('and other changes on the two sides of a cut link converge', async (t) => {
    const {
      nodes,
      nodes: [east, west],
      api,
      connect,
      setCut,
    } = await startWithRelay(t);
    const [ann, friend, asker] = await connect('ann friend asker bo cy');
    const [annInWest, guest, askerInWest] = await connect('ann guest asker', west);
    for (const id of ['changed', 'renamed', 'twice', 'early', 'late']) {
      await entrust(east, 'create', id, {
        name: 'Old',
        owner: 'ann',
        userIds: ['bo', 'cy'],
        permissions: { joinPerm: 1 },
      });
    }
    await api.befriend('ann', 'friend');
    await asker.ok('friend_add', { user: 'ann' });
    const [{ id: request }] = await ann.requests();
    const linked = await ann.create('Club', ['bo'], { permissions: { join: 'open' } });
    const { link } = await ann.ok('hosted_link', { target: linked });
    await catchUp(east, west);
    await setCut(true);

    await guest.ok('hosted_join', { target: 'early' });
    for (const target of ['changed', 'renamed', 'twice', 'early', 'late']) await ann.ok('hosted_dismiss', { target });
    for (const id of ['changed', 'renamed', 'twice'])
      await entrust(east, 'create', id, { name: 'New', owner: 'zed', userIds: ['di'], permissions: { joinPerm: 3 } });
    await annInWest.ok('hosted_set', {
      target: 'changed',
      set: { announcement: 'Old', permissions: { join: 'managers' } },
    });
    await annInWest.ok('hosted_managers', { target: 'changed', users: ['cy'], on: true });
    await annInWest.ok('hosted_transfer', { target: 'changed', user: 'bo' });
    for (const target of ['renamed', 'late']) {
      await annInWest.ok('hosted_set', { target, set: { name: 'Renamed' } });
      await guest.ok('hosted_join', { target });
    }
    await annInWest.ok('hosted_dismiss', { target: 'twice' });

    const creation = { id: newId(), name: 'First', users: ['bo', 'cy', 'friend'] };
    const { target: repeated } = await ann.ok('hosted_create', creation);
    await ann.ok('hosted_set', {
      target: repeated,
      set: { name: 'Second', announcement: 'Friday', permissions: { join: 'closed' } },
    });
    await ann.ok('hosted_managers', { target: repeated, users: ['cy'], on: true });
    await ann.ok('hosted_remove', { target: repeated, users: ['friend'] });
    await ann.ok('hosted_transfer', { target: repeated, user: 'bo' });
    await annInWest.ok('hosted_create', creation);

    await ann.ok('request_answer', { request, accept: true });
    assert.deepEqual(await askerInWest.ok('request_answer', { request, accept: false }), { state: 'expired' });
    await friend.ok('friend_remove', { users: ['ann'] });
    await annInWest.ok('friend_set', { user: 'friend', set: { remark: 'Boss' } });
    await ann.ok('hosted_link', { target: linked, action: 'reset' });
    await annInWest.ok('hosted_remove', { target: linked, users: ['bo'] });

    await setCut(false);
    await catchUp(east, west);
    await catchUp(west, east);
    for (const node of nodes) {
      const summary = async (id) => {
        const { name, groupProfile, permissions } = await profile(node, id);
        return [name, groupProfile, permissions.joinPerm];
      };
      await becomes(() => node.forms.roles('changed'), { zed: 'owner', di: 'member' });
      assert.deepEqual(await summary('changed'), ['New', {}, 3]);
      await becomes(() => node.forms.roles('renamed'), { zed: 'owner', di: 'member', guest: 'member' });
      assert.deepEqual(await summary('renamed'), ['Renamed', {}, 3]);
      for (const [id, expected] of [
        ['twice', []],
        ['early', []],
        ['late', ['guest']],
      ]) {
        await becomes(() => members(node, id), expected);
        assert.equal(await profile(node, id), undefined, id);
      }
      await becomes(() => node.forms.roles(repeated), { ann: 'member', bo: 'owner', cy: 'manager', friend: 'member' });
      assert.deepEqual(await summary(repeated), ['Second', { announcement: 'Friday' }, 3]);
    }
    for (const one of [asker, askerInWest]) assert.equal((await one.requests({ sent: true }))[0].state, 'accepted');
    for (const one of [ann, annInWest]) assert.deepEqual(await one.friends(), ['asker']);
    await api.befriend('ann', 'friend');
    assert.equal((await ann.card('friend')).remark, 'Boss');

    await guest.ok('hosted_leave', { target: 'late' });
    await entrust(west, 'create', 'late', { name: 'New', owner: 'zed' });
    assert.deepEqual(await west.forms.roles('late'), { zed: 'owner' });
    await guest.refused('hosted_join', { target: linked, link }, 'not_found');
  });

  test('or a replacement lets the picture of a group expire', async (t) => {
    const { node, backend, connect } = await start(t, {
      settings: { 'files.retention': 5 / 86_400, 'files.upload_timeout': 4 },
    });
    const [ann, bo] = await connect('ann bo');
    const links = {};
    const upload = async (name) => (links[name] = await uploadPicture(backend, 'ann', name));
    const create = async (name) =>
      ann.create('Club', ['bo'], { portrait: await upload(name), permissions: { edit: 'members' } });
    await bo.ok('hosted_set', { target: await create('used'), set: { name: 'Chess', portrait: links.used } });
    await create('shared');
    await ann.ok('hosted_dismiss', { target: await ann.create('Club', [], { portrait: links.shared }) });

    await ann.ok('hosted_dismiss', { target: await create('dismissed') });
    await backend.call('group/dismiss', { groupId: await create('dismissed by the back end'), userId: 'ann' });
    await bo.ok('hosted_set', { target: await create('removed by a member'), set: { portrait: '' } });
    const target = await create('replaced by the back end');
    await entrust(node, 'profile/update', target, {
      groupProfile: { portraitUrl: await upload('set by the back end') },
    });
    const id = newId();
    await ann.ok('hosted_create', { id, name: 'Club' });
    await ann.ok('hosted_create', { id, name: 'Club', set: { portrait: await upload('of a repeated creation') } });
    const raced = await ann.create('Club');
    const rivals = [await upload('first'), await upload('second'), await upload('third')];
    await Promise.all(rivals.map((portrait) => ann.ok('hosted_set', { target: raced, set: { portrait } })));
    const { portrait } = await ann.group(raced);
    const winner = Object.keys(links).find((name) => portrait.endsWith(links[name].split('/').at(-1)));

    const status = async (name) => (await fetch(links[name], { method: 'HEAD' })).status;
    const remaining = async () => {
      const names = Object.keys(links);
      const statuses = await Promise.all(names.map(status));
      return names.filter((_, n) => statuses[n] !== 410);
    };
    await upload('unused');
    await until(async () => (await status('unused')) === 410);
    await becomes(remaining, ['used', 'shared', winner]);
  });
});
