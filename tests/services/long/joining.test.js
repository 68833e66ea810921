/** `hongyan node` with invalid invitations, backups, removals and manual certificates. */

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { cpSync, existsSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { binary, issueCertificates } from '../../support/node-process.js';
import { until } from '../../support/wait.js';
import { exits, healthy, invite, join, joined, machine, reports, serve, single } from '../support/joining.js';
import { certificate, keys, texts } from '../support/members.js';

const roster = (one) => JSON.parse(one.read('data/cluster/roster').replace(/\w+\n$/, ''));

/** Damages the record with the id of the cluster in the journal of a stopped node, and repairs the store. */
async function dropClusterId(one) {
  const [, id] = /"cluster":\s*(\d+)/.exec(one.read('data/cluster/roster'));
  const journal = one.path('data/db/0.jnl');
  const bytes = readFileSync(journal);
  const at = bytes.indexOf(id);
  assert.ok(at > 0);
  bytes[at] ^= 255;
  writeFileSync(journal, bytes);
  await one.succeeds('repair');
}

describe('nodes', { concurrency: 3 }, () => {
  test('used, expired and foreign invitations and other data are refused, and a join can be repeated', async (t) => {
    const [eu, other, us, late] = await Promise.all([single(t), single(t), machine(t), machine(t)]);
    const [expired, foreign] = await Promise.all([invite(eu, 'late', '--expires', '1s'), invite(other, 'late')]);
    const invitation = await invite(eu, 'us-1');
    // Both clusters have a node with this name.
    const namesake = await joined(t, other, 'us-1');
    await other.backend.send('ann', 'bo', 'foreign');
    await namesake.kill();
    await other.succeeds('backup', other.path('backup'));
    await exits(join(other, invitation), 1, /other data/);
    await other.stop();
    other.link = late.link;
    await exits(join(other, invitation), 1, /other data/);
    await exits(join(us, invitation, '--backup', other.path('backup')), 1, /another cluster/);
    await exits(join(us, invitation.slice(0, -3)), 2, /incomplete/);

    const interrupted = join(us, invitation);
    await until(() => existsSync(us.path('data/joining/us-1.key')) || existsSync(us.path('data/cluster')));
    interrupted.child.kill('SIGKILL');
    await interrupted;
    await exits(join(us, invitation), 0, /Copied: \d+ items/);
    // As if the answer had been lost.
    cpSync(us.path('data/cluster/us-1.key'), us.path('key'));
    rmSync(us.path('data'), { recursive: true });
    cpSync(us.path('key'), us.path('data/joining/us-1.key'));
    await exits(us.run('serve'), 1, /join has not finished/);
    await exits(join(us, invitation), 0, /has joined/);

    rmSync(us.path('data/db'), { recursive: true });
    cpSync(other.path('backup/db'), us.path('data/db'), { recursive: true });
    await exits(join(us, invitation), 1, /other data than this node's cluster/);
    us.write('data/db/incomplete', '');
    await exits(join(us, invitation), 1, /other data than this node's cluster/);
    await dropClusterId(namesake);
    rmSync(us.path('data/db'), { recursive: true });
    cpSync(namesake.path('data/db'), us.path('data/db'), { recursive: true });
    await exits(join(us, invitation), 1, /other data than this node's cluster/);
    await namesake.start();
    await namesake.kill();
    await exits(us.run('import', us.write('other.toml', `data = "${other.path('data')}"`)), 1, /Nothing was copied/);

    await exits(join(late, invitation), 1, /already used/);
    await exits(join(late, expired), 1, /has expired/);
    const copied = await invite(eu, 'late');
    eu.write('data/cluster/invitations/late.secret', eu.read('data/cluster/invitations/late.secret'));
    await exits(join(late, copied), 1, /made it void/);
    const cancelled = await invite(eu, 'late');
    await eu.succeeds('node', 'remove', 'late');
    await exits(join(late, cancelled), 1, /late was removed/);
    rmSync(other.path('data/cluster/ca.key'));
    await serve(other);
    await exits(join(late, foreign), 1, /has not issued this invitation/);
    assert.deepEqual(readdirSync(late.path('data')), ['joining']);
  });

  test('a node begins with a backup, takes none of its keys, and gets only the rest', async (t) => {
    const eu = await single(t);
    const invitations = [await invite(eu, 'us-1'), await invite(eu, 'ap-1')];
    for (let n = 0; n < 10; n++) await eu.backend.send('ann', 'cy', 'x'.repeat(50_000));
    await eu.backend.send('ann', 'bo', 'in the backup');
    await eu.succeeds('backup', eu.path('backup'));
    assert.ok(existsSync(eu.path('backup/cluster/ca.key')));
    assert.deepEqual(
      ['data', 'backup'].map((top) => existsSync(eu.path(`${top}/cluster/invitations`))),
      [true, false],
    );
    await eu.backend.send('ann', 'bo', 'later');
    const [us, ap] = [await machine(t), await machine(t)];
    await exits(join(us, invitations[0], '--backup', eu.path('backup')), 0, /has joined/);
    await serve(us);
    await ap.succeeds('restore', eu.path('backup'));
    await exits(join(ap, invitations[1]), 0, /has joined/);
    await serve(ap);
    assert.deepEqual([keys(us), keys(ap)], [['us-1.key'], ['ap-1.key']]);
    for (const one of [us, ap]) assert.deepEqual(await texts(one), ['in the backup', 'later']);
    assert.ok((await eu.metric('hongyan_mesh_sent_bytes_total{lane="chat"}')) < 50_000);
    await healthy(eu, us, ap);
    us.write('data/cluster/us-1.key', 'damaged');
    await exits(us.run('verify'), 1, /us-1.key/);
  });

  test('removing the holder replaces the authority, also on a node that is away', async (t) => {
    const eu = await single(t);
    const us = await joined(t, eu, 'us-1');
    const ap = await joined(t, eu, 'ap-1');
    const late = await invite(eu, 'late');
    await healthy(eu, us, ap);
    await ap.stop();
    await eu.kill();
    await reports(us, /no link to local/);
    await exits(us.run('node', 'remove', 'local'), 1, /only copy/);
    await exits(us.run('node', 'remove', 'local', '--force'), 0, /new certificate authority[^]*ap-1 is away/);
    await serve(ap);
    await healthy(us, ap);
    const authority = new X509Certificate(roster(us).authority.certificate);
    await until(() => certificate(ap, 'ap-1').verify(authority.publicKey));

    // The removed node does not know of its removal, and admits another one.
    await Promise.all([us.kill(), ap.kill()]);
    await serve(eu);
    const stranger = await machine(t);
    await exits(join(stranger, late), 0, /has joined[^]*no link with ap-1/);
    await Promise.all([serve(ap), stranger.start()]);
    assert.equal(await eu.ended, 0);
    await exits(eu.run('serve'), 3, /local was removed/);
    await reports(ap, /refused: certificate/);
    assert.doesNotMatch(ap.log, /link up/);

    // If it is the operator's, a new invitation admits it with its data.
    await stranger.ready(`http://127.0.0.1:${stranger.admin}`);
    await stranger.backend.send('ann', 'bo', 'only here');
    await Promise.all([stranger.kill(), serve(us)]);
    await exits(join(stranger, await invite(us, 'late')), 0, /has joined/);
    assert.deepEqual(await texts(await serve(stranger)), ['only here']);
    await until(async () => (await texts(us)).includes('only here'));
  });

  test('a problem of this node does not hide the same one of another', async (t) => {
    const [eu, us] = [await machine(t), await machine(t)];
    for (const one of [eu, us]) {
      one.certificate('site', '-days 5');
      one.configure('tls.certificate = "site.pem"\ntls.key = "site.key"');
    }
    await exits(join(us, await invite(await serve(eu), 'us-1')), 0, /has joined/);
    await reports(
      await serve(us),
      /^the certificate in tls.certificate[^]*local reports: the certificate in tls.certificate/,
    );
  });

  test('two nodes that have removed each other are reported', async (t) => {
    const eu = await single(t);
    const [us, ap] = [await joined(t, eu, 'us-1'), await joined(t, eu, 'ap-1')];
    await healthy(eu, us, ap);
    await Promise.all([eu.kill(), ap.kill()]);
    await us.succeeds('node', 'remove', 'local', '--force');
    await us.kill();
    await Promise.all([eu.start(), ap.start()]);
    await until(async () => (await eu.run('node', 'remove', 'us-1', '--force')).code === 0);
    await healthy(ap);
    await us.start();
    await reports(ap, /us-1 is removed, but says that local was removed/);
  });

  test('with manual certificates, a single node gets a name and a peer, and can remove it', async (t) => {
    const [eu, us] = [await single(t), await machine(t)];
    await eu.backend.send('ann', 'bo', 'before');
    await eu.stop();
    issueCertificates(binary, eu.path('certs'), ['eu-1', 'us-1']);
    const seeds = [eu, us].map((one) => `127.0.0.1:${one.link[3]}`);
    for (const [n, one] of [eu, us].entries()) {
      const mesh = `listen = "${seeds[n]}"\nseeds = ${JSON.stringify(seeds)}\ncerts = "${eu.path('certs')}"`;
      one.configure(`node = "${['eu-1', 'us-1'][n]}"\n[mesh]\n${mesh}`);
      await serve(one);
    }
    assert.deepEqual(await texts(us), ['before']);
    assert.deepEqual(
      (await us.status()).backlog.map(({ node }) => node),
      ['eu-1'],
    );
    await exits(eu.run('node', 'invite', '--node', 'ap-1'), 1, /hongyan certs/);
    await exits(eu.run('node', 'remove', 'us-1', '--force'), 0, /Removed/);
    await us.ended;
    rmSync(us.path('data/cluster'), { recursive: true });
    await eu.kill();
    await serve(eu);
    await exits(us.run('serve'), 0, /was removed from the cluster/);
    assert.doesNotMatch(eu.log, /link up/);
  });
});
