/** A node that has reason to doubt its clock or its identity serves nobody. */

import assert from 'node:assert/strict';
import { cpSync, renameSync, rmSync } from 'node:fs';
import { describe, test } from 'node:test';
import { settled } from '../../support/admin.js';
import { until } from '../../support/wait.js';
import { history } from '../support/backend.js';
import { WITH_CLOCK, bootAhead, readiness, serves } from '../support/clock.js';
import { exits, healthy, invite, joined, machine, reports, serve, single } from '../support/joining.js';

/** Waits until no node reports more than the timestamps from the future that it has seen. */
const seeEachOther = (...all) => Promise.all(all.map((one) => reports(one, /^(.*timestamp in the future.*\n?)*$/)));

async function isSuspended(one, reason) {
  await until(async () => reason.test((await one.status()).suspended), `the node is suspended: ${reason}`);
  assert.equal(await readiness(one), 503);
  const refusal = await one.backend.try('user/getToken', { userId: 'eve', name: 'Eve' });
  assert.deepEqual([refusal.status, refusal.code, refusal.token], [500, 1000, undefined]);
  await exits(one.run('status'), 1, reason);
}

describe('a suspension', { concurrency: true }, () => {
  test('a node that has written with a clock ahead serves again with a new store', WITH_CLOCK, async (t) => {
    const eu = await single(t);
    const us = await joined(t, eu, 'us-1');
    await eu.backend.call('group/create', { userId: ['ann', 'bo', 'fay'], groupId: 'club', groupName: 'Club' });
    await eu.succeeds('app', 'set', 'test', 'contacts.enabled=on');
    await eu.backend.register(['ann', 'bo', 'fay']);
    await eu.backend.call('entrust/group/create', { groupId: 'team', name: 'Team', owner: 'ann', userIds: 'bo,fay' });
    await settled(eu, us);

    const setAhead = await bootAhead(us);
    await serves(us);
    await us.backend.send('ann', 'dee', 'from the future');
    await us.backend.call('group/join', { userId: ['eve', 'gus'], groupId: 'club', groupName: 'Club' });
    await us.backend.call('group/quit', { userId: 'fay', groupId: 'club' });
    await us.backend.call('entrust/group/member/kick', { userIds: 'fay', groupId: 'team' });
    setAhead(0);
    await isSuspended(us, /timestamps are in the future/);
    assert.equal(await readiness(eu), 200);

    await until(async () => (await us.status()).replicated, 'the other node has all its data');
    await us.succeeds('repair', '--refill');
    await us.logged('the store is healed');
    await serves(us);
    await seeEachOther(eu, us);
    await us.backend.call('group/quit', { userId: ['bo', 'eve', 'fay'], groupId: 'club' });
    await us.backend.call('entrust/group/member/kick', { userIds: 'fay', groupId: 'team' });
    await us.backend.call('group/join', { userId: ['cy', 'gus'], groupId: 'club', groupName: 'Club' });
    await settled(eu, us);

    const message = { fromUserId: 'ann', toGroupId: 'club', objectName: 'RC:TxtMsg', content: { content: 'later' } };
    await eu.backend.call('message/group/publish', message);
    await eu.backend.call('message/group/publish', { ...message, toGroupId: 'team' });
    assert.ok((await history(await eu.backend.connect('bo'), 3, 'team')).includes('later'));
    assert.ok(!(await history(await eu.backend.connect('fay'), 3, 'team')).includes('later'));
    assert.deepEqual(await history(await eu.backend.connect('bo'), 3, 'club'), []);
    assert.deepEqual(await history(await eu.backend.connect('fay'), 3, 'club'), []);
    const { users } = await eu.backend.call('group/user/query', { groupId: 'club' });
    assert.deepEqual(users.map(({ id }) => id).sort(), ['ann', 'cy', 'gus']);
    assert.deepEqual(await history(await eu.backend.connect('gus'), 3, 'club'), ['later']);
    assert.deepEqual(await history(await eu.backend.connect('cy'), 3, 'club'), ['later']);
    assert.deepEqual(await history(await us.backend.connect('dee'), 1, 'ann'), ['from the future']);
  });

  test('a node that has started a year ahead needs a new store, and says so', WITH_CLOCK, async (t) => {
    const eu = await single(t);
    const us = await joined(t, eu, 'us-1');
    await us.backend.send('ann', 'bo', 'before');
    await settled(eu, us);

    const setAhead = await bootAhead(us, 365 * 86_400);
    await serves(us);
    await us.backend.send('ann', 'bo', 'from the future');
    await Promise.all([us.stop(), eu.stop()]);
    setAhead(0);
    await us.succeeds('repair', '--accept-clock');
    await us.start();
    await isSuspended(us, /timestamps are in the future/);
    await reports(us, /other nodes refuse its data.*move db out of its data directory/);

    await us.stop();
    renameSync(`${us.data}/db`, us.path('old-db'));
    await Promise.all([serve(eu), serve(us)]);
    await us.backend.send('ann', 'bo', 'after');
    await settled(eu, us);
    assert.deepEqual((await history(await eu.backend.connect('bo'), 1, 'ann')).sort(), ['after', 'before']);
  });

  test('of three nodes, only the one with the wrong clock stops, until it is corrected', WITH_CLOCK, async (t) => {
    const eu = await single(t);
    const [us, ap] = [await joined(t, eu, 'us-1'), await joined(t, eu, 'ap-1')];
    await until(async () => /2 of 2 links up/.test((await ap.run('status')).out), 'all nodes are linked');
    await us.backend.send('ann', 'dee', 'before');
    await settled(eu, us, ap);

    const setAhead = await bootAhead(ap);
    await isSuspended(ap, /clock differs .* from those of most nodes/);
    assert.deepEqual([await readiness(eu), await readiness(us)], [200, 200]);
    await us.backend.send('ann', 'bo', 'meanwhile');

    setAhead(0);
    await serves(ap);
    await seeEachOther(eu, us, ap);
    await settled(eu, us, ap);
    assert.deepEqual(await history(await ap.backend.connect('bo'), 1, 'ann'), ['meanwhile']);
  });

  test('a node serves nobody while its clone is linked', async (t) => {
    const eu = await single(t);
    const [us, clone] = [await joined(t, eu, 'us-1'), await machine(t)];
    await us.stop();
    cpSync(us.data, clone.data, { recursive: true });
    const address = `127.0.0.1:${clone.link.at(-1)}`;
    clone.environment = { HONGYAN_MESH_LISTEN: address, HONGYAN_MESH_ADVERTISE: address };
    await healthy(await serve(clone), eu);

    await us.start();
    await isSuspended(us, /another process with the same name/);
    await clone.stop();
    await serves(us);
    await us.backend.send('ann', 'bo', 'again');
    await settled(eu, us);
  });

  test('a node that is cut off serves, and lists and logs the members that it lacks', async (t) => {
    const eu = await single(t);
    const us = await joined(t, eu, 'us-1');
    await us.stop();
    await eu.stop();

    await serve(us);
    await us.logged('cannot connect to a node');
    await exits(us.run('status'), 1, /0 of 1 links up[^]*^local /m);
    await reports(us, /no link to local/);
    await us.backend.send('ann', 'bo', 'alone');
  });

  test('with the setting cluster, a node starts only with the data of its cluster', async (t) => {
    const eu = await single(t);
    await eu.succeeds('backup', eu.path('before'));
    await invite(eu, 'us-1');
    await eu.succeeds('backup', eu.path('after'));
    const [setting] = /cluster = "\w+"/.exec((await eu.run('check')).err);
    await eu.stop();
    eu.configure(setting);

    rmSync(eu.data, { recursive: true });
    await exits(eu.run('serve'), 1, /names the cluster .* belongs to none/);
    await exits(eu.run('restore', 'before'), 1, /older than the first invitation/);
    await eu.succeeds('restore', 'after');
    await exits(eu.run('serve', '--set', 'cluster=c0000000000000001'), 1, /belongs to another cluster/);
    await serve(eu);
  });
});
