/** Push notifications and clients of RongCloud's protocol. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { call } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { PushService, absent, expectOutcome, expectPrevented, startNodes } from './support/push.js';
import { RongClient, encode } from './support/rong-client.js';

test('a confirmed page counts as seen, and a sender can disable or title the notification', async (t) => {
  const [service, cluster] = [await PushService.start(), await startNodes(['one'], { delay: '2' })];
  t.after(() => Promise.all([service.stop(), cluster.stop()]));
  const node = cluster.nodes.get('one');
  const connect = async (userId) =>
    RongClient.connect(node.url, (await call(node, 'user/getToken', { userId, name: userId })).token);
  const subscription = await absent(node, service, 'bo');
  const [ann, bo] = [await connect('ann'), await connect('bo')];
  await bo.live;
  const see = async () => {
    const before = bo.messages.length;
    await ann.say('bo', 'seen');
    await until(() => bo.messages.length > before);
    // This is answered after the confirmation of the page.
    await bo.query('pullSeAtts', '', { 1: 0 });
  };
  await expectOutcome(node, 'seen', () => expectPrevented(node, subscription, see));
  await bo.close();
  const message = (flags, content) => ({
    1: flags,
    2: 'RC:TxtMsg',
    3: JSON.stringify({ content }),
    12: encode({ 1: 'Title' }),
  });
  await ann.publish('ppMsgP', 'bo', message(3, 'loud'));
  await ann.publish('ppMsgP', 'bo', message(3 | 32, 'silent'));
  const { title, body } = await subscription.next();
  assert.deepEqual([title, body], ['Title', 'loud']);
});
