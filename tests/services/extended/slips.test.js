/** Commands that an operator runs one step beside the guide. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chownSync, mkdirSync, rmSync } from 'node:fs';
import { describe, test } from 'node:test';
import { needs } from '../../support/needs.js';
import { freePort } from '../../support/ports.js';
import { exits, healthy, invite, join, joined, machine, reports, serve, single } from '../support/joining.js';
import { texts } from '../support/members.js';

describe('slips', { concurrency: 3 }, () => {
  test('a machine whose node has run can join, unless that has a user or an app of its own', async (t) => {
    const [eu, unused, withUser, withApp] = await Promise.all([single(t), machine(t), single(t), machine(t)]);
    await withApp.succeeds('app', 'create', '--name', 'Own');
    await Promise.all([unused, withApp].map(serve));
    await withUser.backend.token('ann');
    await Promise.all([unused, withUser, withApp].map((one) => one.stop()));

    const [voided, invitation] = [await invite(eu, 'us-1'), await invite(eu, 'us-1')];
    for (const used of [withUser, withApp]) await exits(join(used, invitation), 1, /has other data/);
    await exits(join(unused, voided), 1, /invitation/);
    const { code, err } = await join(unused, invitation.replace('hongyan-', 'hongyan-\n'));
    assert.equal(code, 0, err);
    assert.ok(err.startsWith(`Data directory: ${unused.data}\n`), err);

    await healthy(await serve(unused), eu);
    assert.doesNotMatch(await unused.succeeds('app', 'list'), /first start/);
  });

  test('a join with the address of the inviting node is refused, and can be corrected', async (t) => {
    const [eu, us] = await Promise.all([single(t), machine(t)]);
    const invitation = await invite(eu, 'us-1');
    for (const host of ['127.0.0.1', 'localhost']) {
      const mistaken = us.feed(invitation, 'node', 'join', '--host', host, '--port', eu.link.at(-1));
      await exits(mistaken, 2, /is the address of the inviting node. Give --host/);
    }
    await exits(join(us, invitation), 0, /has joined/);
  });

  test('a node whose invitation was never used stops without waiting', async (t) => {
    const eu = await single(t);
    await invite(eu, 'us-1');
    await (await eu.backend.connect('ann')).upload(new Blob(['only here']), { name: 'a.txt' });
    await eu.backend.close();
    await eu.stop();
    assert.match(eu.log, /draining/);
    assert.doesNotMatch(eu.log, /timed out|only on this node/);

    await serve(eu);
    assert.match(await eu.succeeds('drain'), /local has shut down/);
  });

  test('a node that has moved links again, and invites to its new address', async (t) => {
    const eu = await single(t);
    const [us, ap] = await Promise.all([joined(t, eu, 'us-1'), machine(t)]);
    await eu.stop();
    const address = `127.0.0.1:${await freePort()}`;
    eu.configure(`mesh.listen = "${address}"\nmesh.advertise = "${address}"`, undefined);
    eu.link = [];
    await healthy(await serve(eu), us);

    await exits(join(ap, await invite(eu, 'ap-1')), 0, new RegExp(`through ${address}`));
  });

  test('a finished join can be repeated while the other nodes are down', async (t) => {
    const [eu, us] = await Promise.all([single(t), machine(t)]);
    const invitation = await invite(eu, 'us-1');
    await exits(join(us, invitation), 0, /has joined/);
    await eu.stop();
    await exits(join(us, invitation), 0, /has already joined/);
  });

  test('rescue starts a node whose peers are lost, and only when it is confirmed', async (t) => {
    const eu = await single(t);
    const us = await joined(t, eu, 'us-1');
    await eu.kill();
    await us.kill();
    rmSync(us.path('data/db'), { recursive: true });
    await us.start();
    await reports(us, /hongyan rescue/);
    assert.doesNotMatch(us.output, /this node is starting/, 'its background work waits without warnings');
    await exits(us.run('why', '01KBK3YZP8W2Q5T7M9RXA4C6EH'), 1, /this node is starting/);

    await exits(us.run('rescue'), 2, /confirm it with --yes/);
    await exits(us.run('rescue', '--yes'), 0, /Restart us-1/);
    await us.kill();
    await serve(us);
    assert.equal((await us.status()).state, 'ready');
  });

  test(
    'root leaves no files that the owner of the data directory cannot use',
    { skip: needs('linux', 'root') },
    async (t) => {
      const one = await machine(t, '', undefined);
      mkdirSync(one.data, 0o700);
      chownSync(one.data, 12_345, 0);
      await one.succeeds('app', 'create');
      await serve(one);
      const token = await one.backend.token('bo');
      await one.backend.send('ann', 'bo', 'as root');
      await one.succeeds('backup', one.path('backup'));
      await one.stop();
      const ofOthers = () => `${execFileSync('find', [one.data, '!', '-uid', '12345'])}`;
      assert.equal(ofOthers(), '');

      for (const check of [['verify'], ['repair', '--dry-run']]) {
        rmSync(one.data, { recursive: true });
        mkdirSync(one.data, 0o700);
        chownSync(one.data, 12_345, 0);
        await one.succeeds('restore', 'backup');
        await one.succeeds(...check);
        assert.equal(ofOthers(), '', `${check}`);
      }

      one.becomeUser(12_345);
      assert.deepEqual(await texts(await serve(one), token), ['as root']);
    },
  );
});
