/** Release 0.6 has pins only in hosted groups, and stores them as one list. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { levelReached, settled } from '../../support/admin.js';
import { Nodes } from '../../support/configured-nodes.js';
import { binary } from '../../support/node-process.js';
import { App, CONTACTS, SECRET, configureApps, group } from '../support/apps.js';
import { lastRelease, skip } from '../support/mixed-cluster.js';
import { pin, pinned } from '../support/pins.js';
import { to } from '../support/wire.js';

const CLUB = group('club');

test('both versions share the list of a hosted group, and its pins can be removed afterwards', { skip }, async (t) => {
  const cluster = new Nodes();
  const app = new App(cluster, 'shop', SECRET);
  t.after(() => {
    app.disconnect();
    return cluster.remove();
  });
  const [east, west] = await cluster.start(2, {}, { 'store.reserve': 16 }, (nodes) => {
    for (const node of nodes) {
      node.program = lastRelease;
      configureApps(node, [{ key: 'shop', secret: SECRET, ...CONTACTS }]);
    }
  });
  async function upgrade(node) {
    await settled(east, west);
    await node.stop('SIGTERM');
    node.program = binary;
    await node.start();
  }

  const [token] = await app.register('ann', 'bo');
  await app.createHosted('club', 'ann', ['bo']);
  const early = await app.connectWith(token);
  const sent = {};
  for (const text of ['a', 'b', 'c', 'd']) sent[text] = await early.say(CLUB, text);
  for (const { id } of [sent.a, sent.b]) await early.ok({ t: 'hosted_pin', target: 'club', id, on: true });
  await upgrade(east);

  const [atNew, atOld] = [await app.connectWith(token), await app.west.connectWith(token)];
  await atNew.ok(pin(sent.c));
  await atNew.ok(pin(sent.a, false));
  const note = await atNew.say(to('bo'), 'note');
  assert.equal(await atNew.outcome(pin(note)), 'not_supported');
  await settled(east, west);
  const { messages } = await atOld.ok({ t: 'hosted_pins', target: 'club' });
  assert.deepEqual(
    messages.map(({ id }) => id),
    [sent.c.id, sent.b.id],
  );

  await upgrade(west);
  await levelReached(east, west);
  await atNew.ok(pin(note));
  await atNew.ok(pin(sent.c, false));
  await atNew.ok(pin(sent.d));
  await settled(east, west);
  const upgraded = await app.west.connectWith(token);
  assert.deepEqual(await pinned(upgraded, CLUB), ['d', 'b']);
  await upgraded.ok(pin(sent.b, false));
  assert.deepEqual(await pinned(upgraded, CLUB), ['d']);
});
