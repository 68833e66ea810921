/** Release 0.6 neither writes nor deletes the rows of replies. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { levelReached, settled } from '../../support/admin.js';
import { Nodes } from '../../support/configured-nodes.js';
import { needs } from '../../support/needs.js';
import { binary } from '../../support/node-process.js';
import { until } from '../../support/wait.js';
import { App, SECRET, configureApps } from '../support/apps.js';
import { lastRelease, skip } from '../support/mixed-cluster.js';
import { postgres } from '../support/postgres.js';
import { countsOf, repliesTo, reply, textsOf } from '../support/replies.js';
import { to } from '../support/wire.js';

/** East runs this version, and west the last release. Both store replies, and west recalls one of east. */
async function replyAndUpgrade(t, settings) {
  const cluster = new Nodes();
  const app = new App(cluster, 'shop', SECRET);
  t.after(() => {
    app.disconnect();
    return cluster.remove();
  });
  const [east, west] = await cluster.start(2, {}, { 'store.reserve': 16, ...settings }, (nodes) => {
    for (const node of nodes) {
      node.program = lastRelease;
      configureApps(node, [{ key: 'shop', secret: SECRET }]);
    }
  });
  async function upgrade(node) {
    await settled(east, west);
    await node.stop('SIGTERM');
    node.program = binary;
    await node.start();
  }

  const token = await app.token('ann');
  const early = await app.connectWith(token);
  const question = await early.say(to('bo'), 'Lunch?');
  await reply(early, to('bo'), question, 'before the upgrade');
  await upgrade(east);

  const [atNew, atOld] = [await app.connectWith(token), await app.west.connectWith(token)];
  await reply(atOld, to('bo'), question, 'at the old node');
  await reply(atNew, to('bo'), question, 'at the new node');
  const recalled = await reply(atNew, to('bo'), question, 'recalled');
  await settled(east, west);
  await atOld.ok({ t: 'recall', ...recalled });
  await upgrade(west);
  await levelReached(east, west);

  for (const side of [app, app.west]) {
    const ann = await side.connectWith(token);
    await until(async () => (await countsOf(ann, to('bo'), question))[0] === 3, 'the replies are counted');
    const texts = textsOf(await repliesTo(ann, to('bo'), question));
    assert.deepEqual(texts, ['before the upgrade', 'at the old node', 'at the new node']);
  }
}

test('embedded stores count the replies of release 0.6', { skip }, (t) => replyAndUpgrade(t, {}));

test('a shared database counts them from level 7 on', { skip: skip || needs('postgres') }, async (t) =>
  replyAndUpgrade(t, { 'store.url': await postgres(t) }),
);
