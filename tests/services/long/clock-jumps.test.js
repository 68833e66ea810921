/** Machines that sleep, and clocks that are corrected while their nodes run. */

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { describe, test } from 'node:test';
import { job, settled } from '../../support/admin.js';
import { needs } from '../../support/needs.js';
import { until } from '../../support/wait.js';
import { history } from '../support/backend.js';
import { WITH_CLOCK, bootAhead, ownClock, readiness, serves } from '../support/clock.js';
import { exits, healthy, invite, join, joined, machine, reports, serve, single } from '../support/joining.js';
import { postgres } from '../support/postgres.js';

const WITH_DATABASE = { skip: needs('linux', 'faketime', 'postgres') };
const DAY = 86_400;
const AHEAD = /timestamps of \S+ are \d+ s ahead of its clock/;
const text = (kind, target, content) => ({ kind, target, type: 'RC:TxtMsg', content: { content } });

/** Corrects the clocks of running nodes, and waits until all have restarted. */
async function correct(nodes, clocks) {
  for (const setAhead of clocks) setAhead(0);
  await Promise.all(nodes.map((one) => until(() => /was set back[^]* serving /.test(one.log), 'the node restarts')));
}

/** Returns two serving nodes that have stored a message with clocks that were ahead, and are now right. */
async function setBackTogether(context, seconds) {
  const eu = await single(context);
  const us = await joined(context, eu, 'us-1');
  await Promise.all([eu.stop(), us.stop()]);
  const clocks = [eu, us].map(ownClock);
  for (const setAhead of clocks) setAhead(seconds);
  await Promise.all([eu, us].map(serve));
  await eu.backend.send('ann', 'bo', 'from the future');
  await settled(eu, us);

  await correct([eu, us], clocks);
  await Promise.all([eu, us].map(serves));
  return [eu, us];
}

/** Replaces Bo with Cy in the group, and restarts the node. Returns who reads the next message. */
async function readersAfterRestart(one) {
  await one.backend.call('group/quit', { userId: 'bo', groupId: 'club' });
  await one.backend.call('group/join', { userId: 'cy', groupId: 'club', groupName: 'Club' });
  await one.stop();
  await serve(one);

  await (await one.backend.connect('ann')).send(text(3, 'club', 'later'));
  const reads = async (user) => (await history(await one.backend.connect(user), 3, 'club')).includes('later');
  return { bo: await reads('bo'), cy: await reads('cy') };
}

async function withClub(context) {
  const one = await single(context);
  await one.backend.call('group/create', { userId: ['ann', 'bo'], groupId: 'club', groupName: 'Club' });
  return one;
}

describe('a clock that jumps', { concurrency: true }, () => {
  test('after a sleep of 20 days, a message waits and gets the present time', WITH_CLOCK, async (t) => {
    const awake = await single(t);
    const one = await joined(t, awake, 'us-1');
    const clocks = [await bootAhead(awake, 0), await bootAhead(one, 0)];
    await healthy(awake, one);
    const ann = await one.backend.connect('ann');

    // The other node has the later time first.
    clocks[0](20 * DAY);
    await reports(awake, /has jumped/);
    await until(async () => !/has jumped/.test((await awake.status()).problems));
    clocks[1](20 * DAY);
    await reports(one, /system clock of us-1 has jumped/);
    await awake.backend.send('cy', 'ann', 'wake up');
    const refusal = await one.backend.try('group/create', { userId: 'bo', groupId: 'club', groupName: 'Club' });
    assert.match(refusal.errorMessage, /busy/);

    await ann.send(text(1, 'bo', 'good morning'));
    const [message] = (await ann.history(1, 'bo')).messages;
    assert.ok(message.at / 1e6 > Date.now() / 1e3 + 19 * DAY, `${message.at}`);
    assert.doesNotMatch(one.log, /suspended/);
  });

  test('a single node that has stored nothing with a wrong clock restarts, and is healthy', WITH_CLOCK, async (t) => {
    const one = await withClub(t);
    await correct([one], [await bootAhead(one)]);
    await serves(one);
    await healthy(one);
    assert.deepEqual(await readersAfterRestart(one), { bo: false, cy: true });
  });

  test('a single node with future timestamps keeps them in order, and admits no node', WITH_CLOCK, async (t) => {
    const [one, other] = await Promise.all([withClub(t), machine(t)]);
    const invitation = await invite(one, 'us-1', '--expires', '7d');
    const setAhead = await bootAhead(one);
    await serves(one);
    await one.backend.send('ann', 'bo', 'from the future');
    await correct([one], [setAhead]);
    await serves(one);
    assert.deepEqual(await readersAfterRestart(one), { bo: false, cy: true });

    await exits(join(other, invitation), 1, AHEAD);
    await exits(one.run('node', 'invite', '--node', 'ap-1'), 1, AHEAD);
    await one.backend.send('ann', 'bo', 'it still serves');
  });

  test('nodes that were set back together serve without each other, also after a restart', WITH_CLOCK, async (t) => {
    const [eu, us] = await setBackTogether(t, 30 * DAY);
    await us.backend.send('ann', 'bo', 'together');
    await settled(eu, us);

    await us.stop();
    await reports(eu, /no link to us-1/);
    assert.equal(await readiness(eu), 200);
    await eu.stop();
    await serve(eu);
    await eu.backend.send('ann', 'bo', 'alone');
  });

  test('a new store serves nobody among nodes that have future timestamps', WITH_CLOCK, async (t) => {
    const [eu, us] = await setBackTogether(t, DAY / 3);
    await us.stop();
    rmSync(`${us.data}/db`, { recursive: true });
    await us.start();
    await until(async () => (await us.status()).items === (await eu.status()).items, 'it has copied everything');
    for (const one of [eu, eu, us]) await job(one, 'compare_clocks').run();
    assert.deepEqual([await readiness(eu), await readiness(us)], [200, 503]);
  });

  test('a node with future timestamps serves once its lost peer is removed', WITH_CLOCK, async (t) => {
    const eu = await single(t);
    const us = await joined(t, eu, 'us-1');
    await us.backend.send('ann', 'bo', 'before');
    await settled(eu, us);
    await us.stop();
    const setAhead = await bootAhead(eu);
    await serves(eu);
    await eu.backend.send('ann', 'bo', 'from the future');
    await correct([eu], [setAhead]);
    await reports(eu, /serves nobody/);

    await eu.succeeds('node', 'remove', 'us-1', '--force');
    await serves(eu);
    await eu.backend.send('ann', 'bo', 'alone');
  });

  test('a restart gives no node the future timestamps of another one in their database', WITH_DATABASE, async (t) => {
    const shared = `store.url = "${await postgres(t)}"`;
    const eu = await single(t, shared);
    const us = await joined(t, eu, 'us-1', shared);
    const setAhead = await bootAhead(us, 50);
    await serves(us);
    await us.backend.send('ann', 'bo', 'from the future');
    setAhead(0);
    await us.stop();

    for (const end of ['stop', 'kill']) {
      await eu[end]();
      await eu.start();
      assert.doesNotMatch((await eu.status()).problems.join('\n'), /serves nobody|ahead of its clock/, end);
      await serves(eu);
      await eu.backend.send('ann', 'bo', 'at the right time');
    }
    await us.start();
    await reports(us, /serves nobody/);
  });

  test('a cluster serves after a stop of 400 days', WITH_CLOCK, async (t) => {
    const eu = await single(t);
    const us = await joined(t, eu, 'us-1');
    await Promise.all([eu.stop(), us.stop()]);
    for (const one of [eu, us]) ownClock(one)(400 * DAY);
    await Promise.all([eu, us].map(serve));

    await us.backend.send('ann', 'bo', 'a year later');
    await settled(eu, us);
    await healthy(eu, us);
  });

  test('a machine with a wrong clock is told so, and joins after its correction', WITH_CLOCK, async (t) => {
    const [eu, us] = await Promise.all([single(t), machine(t)]);
    const invitation = await invite(eu, 'us-1');
    const setAhead = ownClock(us);
    setAhead(300);
    await exits(join(us, invitation), 1, /clock of this machine is \d+ s ahead of that of local/);

    setAhead(0);
    await exits(join(us, invitation), 0, /has joined/);
  });
});
