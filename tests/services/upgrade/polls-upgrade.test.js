/** Polls in a cluster that still has a node of the last release. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settled } from '../../support/admin.js';
import { callPlain } from '../../support/server-api.js';
import { mixedCluster, skip } from '../support/mixed-cluster.js';
import { say, to } from '../support/wire.js';

const poll = (question) => ({ content: `${question}\n1️⃣ Yes\n2️⃣ No`, 'hy:poll': {} });
const send = () => say(to('bo'), '', { content: poll('Lunch?') });

test('polls wait for the last node, and one that an older node has edited is a text', { skip }, async (t) => {
  const { east, west, shop, upgrade } = await mixedCluster(t, {});
  const atEast = await shop.connect('ann');
  assert.match((await atEast.ask(send())).msg, /runs an older version/);

  const atWest = await shop.west.connect('ann');
  const { id } = await atWest.ok(send());
  await atWest.ok({ t: 'edit', ...to('bo'), id, content: poll('A raise for Ann?') });
  await settled(east, west);
  await assert.rejects(callPlain(east, 'polls/get', { from: 'ann', to: 'bo', id }, { app: shop }), /not a poll/);

  await upgrade();
  await atEast.ok(send());
});
