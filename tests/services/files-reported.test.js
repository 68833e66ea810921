/** Open reports keep the files of their messages, on a disk and in a bucket. */

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { basename } from 'node:path';
import { until } from '../support/wait.js';
import { PUBLIC, Site } from './support/apps.js';
import { startBucket } from './support/bucket.js';
import { has, request } from './support/files.js';
import { becomes, post, recall, statuses, sweep, upload } from './support/photos.js';
import { to } from './support/wire.js';

const SETTINGS = { 'files.deletion_delay': 0 };
const bucket = await startBucket({ after });
const site = new Site({ settings: SETTINGS });
const withBucket = new Site({ settings: { ...SETTINGS, ...bucket } });

const report = (user, from, { id }) => user.ok({ t: 'report', ...to(from), id });
const remove = async (app, user, link) =>
  assert.equal((await request(app.node, user.token, 'DELETE', `/v1/files/${basename(link)}`)).status, 200);

async function closeCases(app) {
  for (const { id } of (await app.operate('reports.list')).cases) await app.operate('reports.close', { id });
}

async function isStoredAfterSweep(app, link) {
  await app.site.settled();
  await sweep(app.site);
  return has(app.node, link);
}

site.test('a report keeps a file that its sender deletes, before or after it', PUBLIC, async (app) => {
  const [eve, bo] = await app.users('eve', 'bo');
  const [early, late, unreported] = [await upload(app, eve), await upload(app, eve), await upload(app, eve)];

  await report(bo, 'eve', await post(eve, to('bo'), early));
  const message = await post(eve, to('bo'), late);
  for (const link of [early, late, unreported]) await remove(app, eve, link);
  await report(bo, 'eve', message);

  assert.equal(await isStoredAfterSweep(app, unreported), false);
  await app.node.stop();
  await app.node.start();
  for (const link of [early, late]) {
    assert.deepEqual(await statuses(app, link), [410]);
    assert.equal(await isStoredAfterSweep(app, link), true);
  }

  await closeCases(app);
  for (const link of [early, late]) assert.equal(await isStoredAfterSweep(app, link), false);
});

site.test('in an app without reports, a deletion removes the bytes at once', {}, async (app) => {
  const eve = await app.connect('eve');
  const link = await upload(app, eve);
  await remove(app, eve, link);
  assert.equal(has(app.node, link), false);
});

site.test("a report of somebody else's message does not keep a file", PUBLIC, async (app) => {
  const [ann, eve, bo] = await app.users('ann', 'eve', 'bo');
  const link = await upload(app, ann);
  await report(bo, 'eve', await post(eve, to('bo'), link));

  await remove(app, ann, link);
  assert.equal(await isStoredAfterSweep(app, link), false);
});

site.test('an erasure deletes a reported file', PUBLIC, async (app) => {
  const [eve, bo] = await app.users('eve', 'bo');
  const link = await upload(app, eve);
  const message = await post(eve, to('bo'), link);
  await report(bo, 'eve', message);
  await recall(eve, message);
  await becomes(app, link, 410);
  assert.equal(await isStoredAfterSweep(app, link), true);

  await app.call('user/erase', { userId: 'eve' });
  await until(() => !has(app.node, link), 'the bytes are deleted');
});

site.test(
  'a deleted file makes room for the day, unless it is reported',
  { ...PUBLIC, 'rules.daily_uploads': 1 },
  async (app) => {
    const [eve, bo] = await app.users('eve', 'bo');
    const first = await upload(app, eve, 600_000);
    await remove(app, eve, first);
    const second = await upload(app, eve, 600_000);
    assert.equal(has(app.node, first), false);

    await report(bo, 'eve', await post(eve, to('bo'), second));
    await site.settled();
    await remove(app, eve, second);
    await assert.rejects(upload(app, eve, 600_000), /policy_daily_uploads/);
  },
);

withBucket.test('a bucket has short links, and keeps a recalled file for its report', PUBLIC, async (app) => {
  const [eve, bo] = await app.users('eve', 'bo');
  const link = await upload(app, eve);
  const signed = (await fetch(link, { redirect: 'manual' })).headers.get('location');
  assert.equal(new URL(signed).searchParams.get('X-Amz-Expires'), '240');

  const message = await post(eve, to('bo'), link);
  await report(bo, 'eve', message);
  await recall(eve, message);
  await becomes(app, link, 410);
  await sweep(withBucket);
  assert.equal((await fetch(signed)).status, 200);

  await closeCases(app);
  await withBucket.settled();
  await sweep(withBucket);
  assert.equal((await fetch(signed)).status, 404);
});
