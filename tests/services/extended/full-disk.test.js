/** Nodes whose disk is full. */

import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { levelReached, statusOf, withToken } from '../../support/admin.js';
import { Cluster } from '../../support/cluster.js';
import { needs } from '../../support/needs.js';
import { binary } from '../../support/node-process.js';
import { KEY, SECRET } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { Backend, SETTINGS, history } from '../support/backend.js';
import { DISK_MIB, mountDisk } from '../support/disk.js';
import { run } from '../support/files.js';
import { PushService } from '../support/push.js';
import { Receiver } from '../support/webhooks.js';
import { device, refused } from '../support/wire.js';

const PRIVATE = 1;
const SYSTEM = 6;
/** In MiB. */
const RESERVE = 100;
/** A node that does not hold back an event repeats it within this time, in milliseconds. */
const RETRIES = 6_000;
const noMounts = needs('linux', 'mounts');

const readiness = async (node) => (await fetch(`${node.admin}/readyz`)).text();
const message = { fromUserId: 'cy', toUserId: 'bo', objectName: 'RC:TxtMsg', content: '{"content":"refused"}' };

/**
 * Starts two nodes. `east` has a small disk, and `leave(mib)` fills it except for this much. `receiver` gets the
 * messages.
 */
async function start(t, receiver) {
  const cluster = new Cluster(binary, ['east', 'west']);
  cluster.settings = {
    ...SETTINGS,
    HONGYAN_STORE_RESERVE: `${RESERVE}`,
    HONGYAN_FILES_RESERVE: '16',
    HONGYAN_PUSH_ALLOW_HOSTS: '127.0.0.1',
  };
  const [disk, backends] = [join(cluster.directory, 'east'), []];
  const { leave, unmount } = mountDisk(disk);
  t.after(async () => {
    await Promise.all(backends.map((backend) => backend.close()));
    await Promise.all([...cluster.nodes.values()].map((node) => node.kill()));
    unmount();
    await cluster.stop();
  });
  if (receiver) {
    const config = join(cluster.directory, 'hongyan.toml');
    writeFileSync(
      config,
      `[[apps]]\nkey = "${KEY}"\nsecret = "${SECRET}"\nwebhooks.messages = "${receiver.hooks('messages').messages}"\n`,
      { mode: 0o600 },
    );
    Object.assign(cluster.settings, { HONGYAN_APPS: undefined, HONGYAN_CONFIG: config });
  }
  await cluster.start();
  await levelReached(...cluster.nodes.values());
  backends.push(...[...cluster.nodes.values()].map((node) => new Backend(node)));
  return { east: backends[0], west: backends[1], leave, disk };
}

describe('full stores', { concurrency: 3 }, () => {
  test('a full node refuses messages at once, and obeys erasures and recalls', { skip: noMounts }, async (t) => {
    const { east, west, leave } = await start(t);
    const bo = await east.connect('bo');
    for (const from of ['ann', 'di']) await east.send(from, 'bo', 'private');
    const { messageUID } = await east.send('cy', 'bo', 'a mistake');
    leave(RESERVE * 0.8);
    await until(async () => /the disk is full/.test(await readiness(east.node)), 'the quiet node is not ready');
    assert.match((await east.try('message/private/publish', message)).errorMessage, /busy/);

    await west.send('ed', 'bo', 'waits');
    await until(
      async () => /east refuses messages/.test((await statusOf(west.node)).problems),
      'the other node reports it',
    );
    await west.call('user/erase', { userId: 'ann' });
    await east.call('user/erase', { userId: 'di' });
    await west.call('message/recall', {
      fromUserId: 'cy',
      targetId: 'bo',
      conversationType: PRIVATE,
      messageUID,
      sentTime: Date.now(),
    });
    const histories = () =>
      Promise.all(['ann', 'di', 'cy', 'ed'].map(async (other) => `${await history(bo, PRIVATE, other)}`));
    await until(async () => `${await histories()}` === ',,(recalled),', 'the full node obeys');

    leave(DISK_MIB);
    await until(async () => `${await histories()}` === ',,(recalled),waits', 'the node catches up');
    await east.call('message/private/publish', message);
  });

  test(
    'a full node recalls a broadcast that it lacks, and says that its backup is behind',
    { skip: noMounts },
    async (t) => {
      const { east, west, leave } = await start(t);
      const bo = await west.connect('bo');
      leave(RESERVE * 0.8);
      await until(
        async () => /east refuses messages/.test((await statusOf(west.node)).problems),
        'the other node knows',
      );
      const { messageUID } = await west.call('message/broadcast', {
        fromUserId: 'news',
        objectName: 'RC:TxtMsg',
        content: { content: 'wrong' },
      });
      await until(() => /broadcast complete/.test(west.node.output), 'the broadcast is complete');
      await east.call('message/broadcast/recall', { fromUserId: 'news', messageUID });
      await until(async () => `${await history(bo, SYSTEM, 'news')}` === '(recalled)', 'the other node recalls it');
      // This comes last, because a backup to another disk uses a part of the reserve for a moment.
      const directory = await mkdtemp(join(tmpdir(), 'hongyan-backup-'));
      t.after(() => rmSync(directory, { recursive: true }));
      assert.match(
        await (await withToken(east.node, 'POST', `/backup?directory=${directory}/copy`)).text(),
        /this node is behind/,
      );
    },
  );

  test('a full node keeps a push registration that it cannot replace', { skip: noMounts }, async (t) => {
    const { east, leave, disk } = await start(t);
    const service = await PushService.start();
    t.after(() => service.stop());
    const bo = await device(t, east.node, 'bo');
    await bo.ok(service.subscribe().frame());
    leave(RESERVE * 0.8);
    await until(async () => /the disk is full/.test(await readiness(east.node)), 'the node is not ready');
    await refused(bo, service.subscribe().frame(), 'busy');
    assert.match((await run(['why', '--user', 'bo', '--data', disk])).text, /push registrations: webpush/);
  });

  test('a member can leave a discussion at a full node, but invite nobody', { skip: noMounts }, async (t) => {
    const { east, leave } = await start(t);
    const bo = await device(t, east.node, 'bo');
    const { target } = await bo.ok({ t: 'group_create', name: 'Trip', users: ['ann'] });
    leave(RESERVE * 0.8);
    await until(async () => /the disk is full/.test(await readiness(east.node)), 'the node is not ready');
    await refused(bo, { t: 'group_add', kind: 2, target, users: ['cy'] }, 'busy');
    await bo.ok({ t: 'group_remove', kind: 2, target, users: ['bo'] });
    assert.ok(!(await bo.ok({ t: 'groups' })).groups.some((group) => group.target === target));
  });

  test('a node serves nobody while it cannot store a ban', { skip: noMounts }, async (t) => {
    const { east, west, leave } = await start(t);
    const banned = async () => east.try('user/block/query');
    leave(RESERVE * 0.4);
    await until(async () => /the disk is full/.test(await readiness(east.node)), 'the node is not ready');
    await west.send('ann', 'bo', 'waits');
    assert.equal((await banned()).status, 200);
    await west.call('user/block', { userId: 'ann', minute: 60 });
    await until(async () => /suspended/.test(await readiness(east.node)), 'the node is suspended');
    assert.match((await banned()).errorMessage, /busy/);
    assert.equal((await statusOf(west.node)).nodes[0].state, 'ready');
    assert.equal((await fetch(`${east.node.url}/v1/files/${'0'.repeat(32)}`)).status, 503);

    leave(RESERVE * 0.8);
    await until(async () => (await banned()).status === 200, 'the node serves again');
    assert.deepEqual(
      (await banned()).users.map(({ userId }) => userId),
      ['ann'],
    );
  });

  test('a node serves nobody while it cannot store a recall', { skip: noMounts }, async (t) => {
    const { east, west, leave } = await start(t);
    const { messageUID } = await west.send('cy', 'bo', 'a mistake');
    const bo = await east.connect('bo');
    await until(async () => `${await history(bo, PRIVATE, 'cy')}` === 'a mistake', 'east has the message');
    leave(RESERVE * 0.4);
    await until(async () => /the disk is full/.test(await readiness(east.node)), 'the node is not ready');

    const recall = { fromUserId: 'cy', targetId: 'bo', conversationType: PRIVATE, messageUID, sentTime: Date.now() };
    await west.call('message/recall', recall);
    await until(async () => /suspended/.test(await readiness(east.node)), 'the node is suspended');

    leave(RESERVE * 0.8);
    await until(async () => `${await history(bo, PRIVATE, 'cy')}` === '(recalled)', 'the node obeys');
  });

  test('a suspended node holds back the events that an erasure may cover', { skip: noMounts }, async (t) => {
    const receiver = await new Receiver().start();
    t.after(() => receiver.stop());
    const { east, west, leave } = await start(t, receiver);
    receiver.answer = () => 503;
    for (const from of ['ann', 'cy']) await east.send(from, 'bo', `from ${from}`);
    await until(() => receiver.requests.length > 0, 'the receiver has refused an event');
    leave(RESERVE * 0.4);
    await until(async () => /the disk is full/.test(await readiness(east.node)), 'the node is not ready');
    await west.call('user/erase', { userId: 'ann' });
    await until(async () => /suspended/.test(await readiness(east.node)), 'the node is suspended');
    receiver.answer = () => {};
    // Passing time is the input: the next attempt becomes due while the node is suspended.
    await sleep(RETRIES);
    leave(DISK_MIB);
    await until(() => receiver.texts().includes('from cy'), 'the node sends again');
    assert.ok(!receiver.texts().includes('from ann'));
  });
});
