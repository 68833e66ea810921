/** Nodes of the last release and of this version compare their data. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LEVEL, settled, statusOf } from '../../support/admin.js';
import { binary } from '../../support/node-process.js';
import { text } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';
import { COMPARED, DIFFERENCES, alarmIn, compareAll } from '../support/agreement.js';
import { Backend } from '../support/backend.js';
import { restart, startCluster } from '../support/files.js';
import { lastRelease, skip } from '../support/mixed-cluster.js';
import { counter } from '../support/push.js';

/** Writes what stores keep in different forms: an edit, a recall, a superseded fact and an erased user. */
async function write(node, round) {
  const backend = new Backend(node);
  const ann = await backend.connect('ann');
  await ann.edit(await ann.send(text('first')), { content: 'edited' });
  await ann.recall(await ann.send(text('wrong')));
  await backend.close();
  const userId = `${node.name}-${round}`;
  for (const name of ['Old', 'New']) await backend.call('user/getToken', { userId, name });
  await backend.send(userId, 'bo', 'erased');
  await backend.call('user/erase', { userId });
}

/** All `nodes` write. Those that are `upgraded` compare the new items, and report no difference. */
async function assertNoAlarm(nodes, upgraded, round) {
  const counts = await Promise.all(upgraded.map((node) => counter(node, COMPARED)));
  for (const node of nodes) await write(node, round);
  await settled(...upgraded);
  await compareAll(upgraded);
  for (const [index, node] of upgraded.entries()) {
    assert.equal(alarmIn(node), undefined);
    assert.ok((await counter(node, COMPARED)) > counts[index]);
    assert.equal(await counter(node, DIFFERENCES), 0);
    assert.doesNotMatch(`${(await statusOf(node)).problems}`, /lacks data/);
  }
}

test('an older node causes no false alarm', { skip }, async (t) => {
  const nodes = await startCluster(t, ['east', 'west', 'north'], {}, lastRelease);
  const [east, west, north] = nodes;
  const { cluster } = east;
  for (const node of nodes) await write(node, 'old');

  cluster.binary = binary;
  await restart(east);
  await restart(west);
  await assertNoAlarm(nodes, [east, west], 'mixed');
  assert.ok((await statusOf(east)).level < LEVEL);

  await restart(north);
  for (const node of nodes) await until(async () => (await statusOf(node)).level >= LEVEL);
  await assertNoAlarm(nodes, nodes, 'new');
});
