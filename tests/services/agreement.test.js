/** A node that has lost data for good serves nobody, and all nodes report it. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { passes, until } from '../support/wait.js';
import { DIFFERENCES, MAX_EPOCHS, alarmIn, compareOnce } from './support/agreement.js';
import { admission } from './support/console.js';
import { becomes } from './support/contacts.js';
import { ALL_TEXTS, assertHealed, restoreWhileCutOff, stored, wipe } from './support/snapshots.js';

async function assertServesNobody(node, tokens) {
  const readiness = async () => (await fetch(`${node.admin}/readyz`).catch(() => undefined))?.text();
  await until(async () => /serves nobody/.test(await readiness()), 'the node serves nobody');
  for (const token of Object.values(tokens)) assert.notEqual(await admission(node, token), 'welcome');
  assert.equal(await stored(node), undefined, 'the back end cannot read');
  const { status } = await node.backend.try('user/getToken', { userId: 'ann', name: 'Ann' });
  assert.ok(status >= 500, `the back end gets the status ${status}`);
}

describe('agreement', { concurrency: true }, () => {
  test('without a spare epoch, it serves nobody until its store is replaced, and both nodes say so', async (t) => {
    const cluster = await restoreWhileCutOff(t, MAX_EPOCHS);
    const { nodes, east, west, tokens, root } = cluster;
    await assertServesNobody(east, tokens);
    await becomes(() => stored(west), ALL_TEXTS);
    assert.equal(await admission(west, tokens.ann), 'welcome');

    const problem = /east lacks data of west for good, and serves nobody/;
    for (const node of nodes) {
      await until(async () => {
        await compareOnce(nodes);
        return problem.test((await node.status()).problems);
      });
      const { code, text } = await node.command('status');
      assert.notEqual(code, 0);
      assert.match(text, problem);
    }
    // The metric counts what a node lacks itself.
    await becomes(() => Promise.all(nodes.map((node) => node.metric(DIFFERENCES))), [1, 0]);
    assert.ok(alarmIn(east));
    const overview = async (kind) => {
      const reports = (await root.call('overview')).nodes;
      return reports.filter(({ problems }) => problems.some((one) => one.kind === kind)).map(({ name }) => name);
    };
    await becomes(() => overview('nodes_differ'), ['west', 'east']);
    await t.test('no node blames a full store', async () => assert.deepEqual(await overview('store_refuses'), []));
    await t.test('its console accepts no login, because it may lack a revocation', async () => {
      assert.equal((await root.at(east.admin).try('users.list', { app: 'test' })).status, 503);
    });

    // Without a link, only its store can tell it of the gap.
    await east.stop();
    cluster.links.setCut(east, true);
    east.spawn();
    await assertServesNobody(east, tokens);
    await becomes(() => east.metric(DIFFERENCES), 1);
    // Without a link, it knows its peer only by the id.
    await until(
      passes(async () => assert.match(`${(await east.status()).problems}`, /east lacks data of \S+ for good/)),
    );
    cluster.links.setCut(east, false);

    await wipe(east);
    await east.start();
    await assertHealed(cluster);
  });
});
