/** Broadcasts whose node crashes. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { withToken } from '../../support/admin.js';
import { Cluster } from '../../support/cluster.js';
import { binary } from '../../support/node-process.js';
import { until } from '../../support/wait.js';
import { Backend, history } from '../support/backend.js';
import { SYSTEM, news, start } from '../support/broadcasts.js';
import { unzip } from '../support/zip.js';

const users = (count) => Array.from({ length: count }, (_, i) => `u${String(i).padStart(5, '0')}`);

/** The receivers of all messages in the logs since `begin`. */
async function receivers(backend, begin) {
  const hour = (time) => new Date(time + 8 * 3_600_000).toISOString().replace(/\D/g, '').slice(0, 10);
  let all = '';
  for (const date of new Set([hour(begin), hour(Date.now())])) {
    const { url } = await backend.call('message/history', { date });
    if (url) all += await unzip(url);
  }
  const lines = all.split('\n').filter(Boolean);
  return lines.map((line) => JSON.parse(line).targetId).sort();
}

test('a broadcast continues after crashes, and nobody gets it twice', async (t) => {
  const backend = await start(t);
  const [all, begin] = [users(2_400), Date.now()];
  await backend.register(all);
  const watchers = [await backend.connect(all[100]), await backend.connect(all[2_000])];
  const last = await backend.connect(all.at(-1));
  // A large content makes the batches small.
  await backend.call('message/broadcast', news('x'.repeat(1_500)));
  for (const watcher of watchers) {
    await until(() => watcher.texts().length > 0);
    await backend.node.kill();
    await backend.node.start();
  }
  await until(() => last.texts().length > 0);
  assert.deepEqual(await receivers(backend, begin), all);
});

/** Kills the node that sends a broadcast, once the first user has it. Returns nothing if the last one has it too. */
async function tryToInterrupt(t) {
  const [cluster, backends] = [new Cluster(binary, ['east', 'west']), []];
  t.after(async () => {
    await Promise.all(backends.map((backend) => backend.close()));
    await cluster.stop();
  });
  await cluster.start();
  backends.push(...[...cluster.nodes.values()].map((node) => new Backend(node)));
  const [[east, west], all, begin] = [backends, users(80), Date.now()];
  await east.register(all);
  const [first, last] = [
    await west.connect(all[0], await east.token(all[0])),
    await west.connect(all.at(-1), await east.token(all.at(-1))),
  ];
  const { messageUID } = await east.call('message/broadcast', news('x'.repeat(70_000)));
  await until(() => first.texts().length > 0);
  await east.node.kill();
  if ((await history(last, SYSTEM, 'news')).length > 0) return;
  return { east, west, all, begin, first, last, messageUID };
}

const interrupt = (t) => until(() => tryToInterrupt(t), 'a node dies before the end of its broadcast');

test('another node completes the broadcast of a forgotten one', async (t) => {
  const { west, all, begin, last } = await interrupt(t);
  await until(async () => (await withToken(west.node, 'POST', '/forget?nodes=east')).ok);
  await until(() => last.texts().length > 0);
  assert.deepEqual(await receivers(west, begin), all);
});

describe('a node dies during a broadcast', { concurrency: true }, () => {
  test('another node completes it', async (t) => {
    const { west, all, begin, last } = await interrupt(t);
    await until(() => last.texts().length > 0);
    assert.deepEqual(await receivers(west, begin), all);
  });

  test('no node continues it after its sender was erased', async (t) => {
    const { east, west, first, last } = await interrupt(t);
    await west.call('user/erase', { userId: 'news' });
    await east.node.start();
    await east.call('message/broadcast', news('next', { fromUserId: 'desk' }));
    await until(() => last.texts().length > 0);
    assert.deepEqual([last.texts(), await history(first, SYSTEM, 'news')], [['next'], []]);
  });

  test('another node recalls it, and the first one recalls the rest when it returns', async (t) => {
    const { east, west, all, first, last, messageUID } = await interrupt(t);
    await west.call('message/broadcast/recall', { fromUserId: 'news', messageUID });
    await until(async () => `${await history(first, SYSTEM, 'news')}` === '(recalled)');
    await east.node.start();
    await until(() => /-recall-/.test(east.node.output));
    for (const user of all.slice(0, 20))
      assert.match(`${await history(await east.connect(user), SYSTEM, 'news')}`, /^(\(recalled\))?$/);
    assert.deepEqual(last.texts(), []);
  });
});
