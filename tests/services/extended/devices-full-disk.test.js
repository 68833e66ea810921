/** Devices and sign-ins on a full disk. */

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { test } from 'node:test';
import { levelReached } from '../../support/admin.js';
import { Cluster } from '../../support/cluster.js';
import { needs } from '../../support/needs.js';
import { binary } from '../../support/node-process.js';
import { until } from '../../support/wait.js';
import {
  accept,
  add,
  confirm,
  invite,
  list,
  offer,
  post,
  request,
  signIn,
  startProvider,
  useProvider,
} from '../support/devices.js';
import { mountDisk } from '../support/disk.js';
import { variables } from '../support/files.js';

test(
  'a full disk refuses an added device, but neither a sign-in nor a sign-out',
  { skip: needs('linux', 'mounts') },
  async (t) => {
    const cluster = new Cluster(binary, ['east']);
    cluster.settings = variables({ 'store.reserve': 100 });
    const provider = await startProvider();
    const disk = mountDisk(join(cluster.directory, 'east'));
    t.after(async () => {
      provider.stop();
      await cluster.nodes.get('east')?.kill();
      disk.unmount();
      await cluster.stop();
    });
    await cluster.start();
    const node = cluster.nodes.get('east');
    await levelReached(node);
    await useProvider(node, 'test', provider);
    const [token, invitation] = [await signIn(node, 'ann'), await invite(node, 'ann')];
    await add(node, token);
    disk.leave(80);
    await until(
      async () => /the disk is full/.test(await (await fetch(`${node.admin}/readyz`)).text()),
      'the disk is full',
    );

    for (const unlisted of [(await accept(node, invitation)).token, await signIn(node, 'ann')]) {
      assert.deepEqual(await list(node, unlisted), { devices: [], more: 0, can_add: false });
    }
    const [{ code }, key] = [await offer(node, token), randomUUID()];
    await request(node, code, key);
    assert.equal((await confirm(node, token, code)).code, 'busy');
    assert.equal((await request(node, code, key)).state, 'waiting');
    assert.deepEqual(await post(node, 'devices/sign-out', { token, id: (await list(node, token)).devices[0].id }), {});
    assert.deepEqual(
      (await list(node, token)).devices.map(({ current }) => current),
      [true],
    );
  },
);
