/** Usage in a cluster that still has a node of the last release. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { job, settled } from '../../support/admin.js';
import { mixedCluster, skip } from '../support/mixed-cluster.js';
import { NOTHING, dayOf, recentUsage } from '../support/usage.js';
import { to } from '../support/wire.js';

test('the older node counts nothing, but keeps the records of the others', { skip }, async (t) => {
  const { east, west, shop, upgrade } = await mixedCluster(t, {});
  await (await shop.connect('ann')).say(to('bo'), 'counted');
  await (await shop.west.connect('bo')).say(to('ann'), 'not counted');
  const expected = { ...NOTHING, messages: 1, activeUsers: 1, newUsers: 1 };

  const { total, unreachable } = await shop.operate('usage.get', { month: dayOf(Date.now()).slice(0, 7) });
  assert.deepEqual([total, unreachable], [expected, [west.name]]);
  await job(east, 'usage').run();
  await settled(east, west);

  await upgrade();
  await east.stop();
  assert.deepEqual(await recentUsage(west, { app: shop }), expected);
});
