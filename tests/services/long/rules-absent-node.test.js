/** Two nodes that have worked without each other, and meet again. */

import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { open } from '../../support/frame-client.js';
import { nextMillisecond } from '../../support/time.js';
import { until } from '../../support/wait.js';
import { marksBelow, start, succeeds } from '../support/features.js';
import { at, download, request } from '../support/files.js';
import { device, newId, say, texts, to } from '../support/wire.js';

/** Runs `first` with only the first node, and `second` with only the other one. Then both run. */
async function apart([one, other], first, second) {
  await other.stop();
  await first(one);
  await one.stop();
  await other.start();
  await second(other);
  await one.start();
}

describe('a node that was away', { concurrency: true }, () => {
  test('does not undo a revocation with one that covers fewer tokens', async (t) => {
    const { nodes, backend } = await start(t, { count: 2 });
    const earlier = Date.now() - 1_000;
    const token = await backend.token('ann');
    await nextMillisecond();
    const revoke = (time) => (node) => node.backend.call('user/token/expire', { userId: 'ann', time });
    await apart(nodes, revoke(Date.now()), revoke(earlier));
    await nodes[1].backend.send('bo', 'cy', 'follows the second revocation');
    const cy = await device(t, nodes[0], 'cy');
    await until(async () => (await texts(cy, to('bo'))).length > 0);
    for (const node of nodes) await until(async () => (await open(node.url, { token })).first.code === 'token_expired');
  });

  test('does not bring back a deleted file by finishing its upload', async (t) => {
    const { nodes, node } = await start(t, { count: 2 });
    const [token, holder] = [await node.backend.token('ann'), nodes[1]];
    const {
      id,
      parts: [part],
    } = await request(holder, token, 'POST', '/v1/uploads', { size: 4 });
    await fetch(holder.url + part.url, { method: 'PUT', body: 'gone' });
    await until(async () => (await request(node, token, 'GET', `/v1/uploads/${id}`)).status === 200);
    await apart(
      nodes,
      ({ backend }) => backend.call('file/delete', { url: id }),
      async () => {
        assert.equal((await request(holder, token, 'POST', `/v1/uploads/${id}/finish`)).status, 200);
      },
    );
    for (const one of [holder, node]) await until(async () => (await download(at(one, id))).status === 410);
  });

  test('does not keep what an erased user has streamed', async (t) => {
    const { nodes } = await start(t, { count: 2 });
    const began = newId();
    await apart(
      nodes,
      ({ backend }) => backend.call('user/erase', { userId: 'ann' }),
      async (node) => {
        // A node that shuts down alone stores its open streams.
        await (
          await device(t, node, 'ann')
        ).ok({ ...say(to('bo'), ''), t: 'piece', id: began, seq: 1, text: 'streamed' });
        await node.stop('SIGTERM');
        await node.start();
        assert.deepEqual(await texts(await device(t, node, 'bo'), to('ann')), ['streamed']);
      },
    );
    const bo = await device(t, nodes[1], 'bo');
    await until(async () => (await texts(bo, to('ann'))).length === 0);
  });

  test('copies no recalled text from the memory of others after a purge', async (t) => {
    const {
      nodes: [node, other],
      backend,
    } = await start(t, { count: 2 });
    // The first page of a copy is read from the disk, and a message that is stored together with its recall leaves no
    // text.
    const fill = (count) =>
      Promise.all(Array.from({ length: count }, () => backend.send('cy', 'di', 'x'.repeat(100_000))));
    await fill(15);
    const { messageUID } = await backend.send('ann', 'bo', 'MARK-recalled');
    await fill(50);
    await backend.call('message/recall', {
      fromUserId: 'ann',
      conversationType: 1,
      targetId: 'bo',
      messageUID,
      sentTime: Date.now(),
    });
    await backend.send('ann', 'bo', 'MARK-kept');
    await succeeds(node, 'purge');
    await other.stop();
    rmSync(join(other.data, 'db'), { recursive: true });
    await other.start();
    await until(() => marksBelow(other.data).includes('kept'));
    assert.deepEqual(marksBelow(other.data), ['kept']);
  });

  test('removes the second name that an erased user has given to a discussion', async (t) => {
    const { nodes } = await start(t, { count: 2 });
    // With these, a sweep takes a while to reach the name.
    const crowd = Array.from({ length: 900 }, (_, n) => `u${n}`);
    for (const groupId of 'abcde')
      await nodes[0].backend.call('group/create', { userId: crowd, groupId, groupName: 'Crowd' });
    const ann = await device(t, nodes[0], 'ann');
    const { target } = await ann.ok({ t: 'group_create', name: 'First', users: ['bo'] });
    const nameFor = async (one) => (await one.ok({ t: 'groups' })).groups[0]?.name;
    const bo = await device(t, nodes[1], 'bo');
    await until(async () => (await nameFor(bo)) === 'First');
    await apart(
      nodes,
      () => ann.ok({ t: 'group_set', name: 'Second', ...to(target, 2) }),
      ({ backend }) => backend.call('user/erase', { userId: 'ann' }),
    );
    for (const node of nodes) {
      const reader = await device(t, node, 'bo');
      await until(async () => {
        // Further erasures arrive while the first node sweeps.
        for (let n = 0; n < 20; n++) await nodes[1].backend.call('user/erase', { userId: 'ann' });
        return (await nameFor(reader)) === '';
      });
    }
  });

  test('removes the memberships and names of an erased user that only it has', async (t) => {
    const { nodes } = await start(t, { count: 2 });
    const join = async (node) => {
      await node.backend.call('group/create', { userId: ['ann', 'bo'], groupId: 'club', groupName: 'Club' });
      await (await device(t, node, 'ann')).ok({ t: 'group_create', name: 'Private', users: ['bo'] });
    };
    await apart(nodes, join, async ({ backend }) => {
      await backend.call('user/erase', { userId: 'ann' });
      await backend.call('message/group/publish', {
        fromUserId: 'bo',
        toGroupId: 'club',
        objectName: 'RC:TxtMsg',
        content: { content: 'after the erasure' },
      });
    });
    const [heir, bo] = [await device(t, nodes[1], 'ann'), await device(t, nodes[1], 'bo')];
    const names = async (one) => `${(await one.ok({ t: 'groups' })).groups.map(({ name }) => name).sort()}`;
    await until(async () => (await names(bo)) === ',Club' && (await names(heir)) === '');
    assert.deepEqual((await heir.ask({ t: 'history', ...to('club', 3) })).messages ?? [], []);
  });
});

test('a node that has lost data in a repair does not count as a copy until the loss is accepted', async (t) => {
  const {
    nodes: [node, repaired],
  } = await start(t, { count: 2 });
  await node.publish('ann', 'bo', 'lost');
  await until(async () => (await node.status()).replicated);
  await repaired.stop('SIGTERM');
  const store = join(repaired.data, 'db');
  for (const name of readdirSync(store)) if (name.endsWith('.jnl')) rmSync(join(store, name));
  await succeeds(repaired, 'repair');
  await repaired.start();
  const reports = async (one) => /west has lost data in a repair/.test((await one.status()).problems);
  assert.equal(await reports(repaired), true);
  await until(() => reports(node));
  assert.equal((await node.status()).replicated, false);
  await succeeds(repaired, 'repair', '--accept-loss');
  await until(async () => !(await reports(repaired)) && !(await reports(node)) && (await node.status()).replicated);
});

test('a node whose store is a copy begins a new epoch, although no linked node has more of its items', async (t) => {
  const { nodes, node } = await start(t, { count: 2 });
  for (const one of nodes) await one.publish('ann', 'bo', 'before');
  await until(async () => (await node.metric('hongyan_epochs')) === nodes.length);
  // Passing time is the input: epochs have a resolution of one second.
  await sleep(1_000);
  await node.stop('SIGTERM');
  const [store, old] = ['db', 'db-old'].map((name) => join(node.data, name));
  renameSync(store, old);
  cpSync(old, store, { recursive: true });
  if (statSync(store).birthtimeMs === 0) return t.skip('the file system has no creation times');
  await node.start();
  await node.publish('ann', 'bo', 'after');
  await until(async () => (await node.metric('hongyan_epochs')) > nodes.length);
});

test('nodes find each other after a restart without their seeds', async (t) => {
  const { nodes, node } = await start(t, { count: 2 });
  await until(() => nodes.every((one) => existsSync(join(one.data, 'peers.json'))));
  await Promise.all(nodes.map((one) => one.stop()));
  node.group.settings['mesh.seeds'] = '';
  await Promise.all(nodes.map((one) => one.start()));
  await node.publish('ann', 'bo', 'found');
  await until(async () => (await node.status()).replicated);
});
