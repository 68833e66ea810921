/** Conversations in a cluster that still has a node of the last release. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settled } from '../../support/admin.js';
import { callPlain } from '../../support/server-api.js';
import { group } from '../support/apps.js';
import { mixedCluster, skip } from '../support/mixed-cluster.js';
import { say } from '../support/wire.js';

test('readers and moderators wait for the last node, and writers do not', { skip }, async (t) => {
  const { east, west, shop, upgrade } = await mixedCluster(t, {});
  const put = (members) => callPlain(east, 'conversations/put', { id: 'lesson', members }, { app: shop });

  await put({ ann: 'write' });
  for (const role of ['read', 'moderate']) {
    await assert.rejects(put({ bo: 'write', mum: role }), { status: 409, message: /runs an older version/ });
  }
  assert.deepEqual((await put({})).members, { ann: 'write' });
  await settled(east, west);
  await (await shop.west.connect('ann')).say(group('lesson'), 'at the older node');

  await upgrade();
  await put({ mum: 'read' });
  await settled(east, west);
  const mum = await shop.west.connect('mum');
  assert.equal(await mum.outcome(say(group('lesson'), 'refused')), 'not_allowed');
});
