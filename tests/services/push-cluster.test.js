/** Push notifications with three nodes. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { settled, withToken } from '../support/admin.js';
import { Device } from '../support/frame-client.js';
import { call } from '../support/server-api.js';
import { until } from '../support/wait.js';
import {
  PushService,
  absent,
  counter,
  delivered,
  expectOutcome,
  expectPrevented,
  say,
  startNodes,
} from './support/push.js';

let cluster, service, a, b, c;

before(async () => {
  service = await PushService.start();
  cluster = await startNodes(['a', 'b', 'c'], { delay: '1' });
  [a, b, c] = cluster.nodes.values();
});

after(async () => {
  service.stop();
  await cluster.stop();
});

const requests = (node) => counter(node, 'hongyan_push_requests_total{service="webpush"}');

/** A hidden tab, which makes its node the user's owner. */
async function hiddenTab(node, user) {
  const tab = await Device.connect(node, user, { device: 'tab' });
  await tab.ok({ t: 'visibility', visible: false });
  return tab;
}

test('nodes that create keys at the same time agree on one, and each key works everywhere', async () => {
  const devices = await Promise.all([a, b, c].map((node, n) => Device.connect(node, `key-${n}`)));
  const keys = () => Promise.all(devices.map(async (device) => (await device.ok({ t: 'push_key' })).key));
  const [first, subscriptions] = [await keys(), devices.map(() => service.subscribe())];
  await Promise.all(devices.map((device, n) => device.ok(subscriptions[n].frame({ key: first[n] }))));
  await until(async () => new Set(await keys()).size === 1, 'all nodes name the same key');
  for (const device of devices) device.close();
  for (const [n, subscription] of subscriptions.entries()) {
    const test = async () => (await (await withToken(a, 'POST', `/push/test?app=test&user=key-${n}`)).json()).length;
    await until(test, 'the registration has reached a');
    assert.equal((await subscription.next()).key, first[n]);
  }
});

test('each member is notified once, and all owners take part', async () => {
  const users = Array.from({ length: 45 }, (_, n) => `member-${n}`);
  const subscriptions = await Promise.all(users.map((user, n) => absent([a, b, c][n % 3], service, user)));
  const before = await Promise.all([a, b, c].map(requests));
  await call(a, 'group/create', { groupId: 'club', groupName: 'Club', userId: users });
  await settled(a, b, c);
  for (const text of ['one', 'two']) {
    await say(a, 'ann', { group: 'club' }, text);
    for (const subscription of subscriptions) assert.equal((await subscription.next()).body, `ann: ${text}`);
  }
  for (const [n, node] of [a, b, c].entries()) assert.ok((await requests(node)) > before[n], node.name);
});

test('the owner knows what a visible device at another node has seen', async () => {
  const bo = await absent(a, service, 'bo');
  await settled(a, b, c);
  const [visible, hidden] = [await Device.connect(b, 'bo', { device: 'laptop' }), await hiddenTab(c, 'bo')];
  const see = async () => delivered(visible, await say(a, 'ann', 'bo', 'seen'));
  await expectOutcome(c, 'seen', () => expectPrevented([a, b, c], bo, see));
  await visible.ok({ t: 'visibility', visible: false });
  await expectOutcome(c, 'sent', () => say(a, 'ann', 'bo', 'unseen'));
  assert.equal((await bo.next()).body, 'unseen');
  visible.close();
  hidden.close();
});

test('another node sends what a killed owner has not confirmed', async () => {
  const cy = await absent(a, service, 'cy');
  await hiddenTab(c, 'cy');
  cy.answers = ['hang'];
  await say(a, 'ann', 'cy', 'hello');
  const first = await cy.next();
  await c.kill();
  const second = await cy.next();
  assert.deepEqual([second.id, second.topic], [first.id, first.topic]);
});

test('an author that was killed notifies after its restart', async () => {
  const di = await absent(a, service, 'di');
  await settled(a, b);
  await say(a, 'ann', 'di', 'hello');
  await a.kill();
  await a.start();
  assert.equal((await di.next()).body, 'hello');
});
