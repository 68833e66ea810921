/**
 * Measures the time from a moderator's request to delete a photo until its link fails at each of three linked nodes.
 * Aim: at most 5 s.
 *
 *     node scripts/bench/file-deletion.js [--rounds 50]
 */

import { parseArgs } from 'node:util';
import { App, SECRET, configureApps, room } from '../../tests/services/support/apps.js';
import { at, download } from '../../tests/services/support/files.js';
import { becomes, post, upload } from '../../tests/services/support/photos.js';
import { Nodes } from '../../tests/support/configured-nodes.js';
import { spread, withCleanup } from './support/files.js';

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '50' } } });

/** @param {string} link @param {number} began @returns {Promise<number>} milliseconds until the link fails */
async function timeUntilGone(link, began) {
  while ((await download(link)).status === 200);
  return performance.now() - began;
}

await withCleanup(async (t) => {
  const cluster = new Nodes();
  const app = new App(cluster, 'shop', SECRET);
  t.after(() => cluster.remove());
  t.after(() => app.disconnect());

  const apps = [{ key: app.key, secret: SECRET }];
  const settings = { 'store.reserve': 16, 'files.reserve': 16 };
  const nodes = await cluster.start(3, {}, settings, (all) => all.forEach((node) => configureApps(node, apps)));

  await app.createRoom('show');
  const eve = await app.connect('eve');
  const moderator = await app.scoped('mo', { rooms: { show: 'moderate' } });
  await eve.enter('show');

  const rounds = [];
  while (rounds.length < Number(values.rounds)) {
    const link = await upload(app, eve);
    const { id } = await post(eve, room('show'), link);
    await becomes(app, link, 200);

    const began = performance.now();
    const times = Promise.all(nodes.map((node) => timeUntilGone(at(node, link), began)));
    await moderator.ok({ t: 'delete', ...room('show'), id });
    rounds.push(await times);
  }

  for (const [index, { name }] of nodes.entries()) {
    const times = rounds.map((round) => round[index]);
    console.log(`${name}: ${spread(times, 0)} ms`);
  }
});
