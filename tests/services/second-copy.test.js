/** In a cluster with the default settings, `ok` means that two nodes have the message. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settled, statusOf } from '../support/admin.js';
import { Nodes } from '../support/configured-nodes.js';
import { Device } from '../support/frame-client.js';
import { until } from '../support/wait.js';
import { newId, to } from './support/wire.js';

test('a sender waits for a frozen peer until its link is down, and the receiver does not', async (t) => {
  const cluster = new Nodes();
  t.after(() => cluster.remove());
  const [east, west] = await cluster.start(2, {});
  const [ann, bo] = [await Device.connect(east, 'ann'), await Device.connect(east, 'bo')];
  t.after(() => [ann, bo].forEach((device) => device.close()));
  await settled(east, west);
  const isLinked = async () => (await statusOf(east)).nodes.some((node) => node.link === 'up');
  assert.ok(await isLinked());

  west.process.kill('SIGSTOP');
  const events = [];
  const sending = ann
    .ok({ t: 'send', id: newId(), ...to('bo'), type: 'RC:TxtMsg', content: { content: 'hi' } })
    .then(async () => events.push((await isLinked()) ? 'ok while linked' : 'ok'));
  await until(() => bo.frames.some((frame) => frame.t === 'msg'), 'Bo has the message');
  events.push('delivered');
  await sending;

  west.process.kill('SIGCONT');
  assert.deepEqual(events, ['delivered', 'ok']);
});
