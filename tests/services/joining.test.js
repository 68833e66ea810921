/** `hongyan node`: a cluster grows from one node, and shrinks again. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { until } from '../support/wait.js';
import { exits, healthy, joined, reports, serve, single } from './support/joining.js';
import { certificate, keys, texts } from './support/members.js';

describe('nodes', { concurrency: 3 }, () => {
  test('a second node gets apps, tokens, history, files and settings, and each reports the problems of both', async (t) => {
    const eu = await single(t, 'retention.messages = 30\nreplication.acks = 0');
    const token = await eu.backend.token('bo');
    await eu.backend.send('ann', 'bo', 'before');
    const file = new URL((await (await eu.backend.connect('ann')).upload(new Blob(['photo']))).url);
    const us = await joined(t, eu, 'us-1');
    await healthy(eu, us);
    assert.equal(eu.log.match(/ serving /g).length, 2);
    assert.deepEqual(await texts(us, token), ['before']);
    assert.equal(await (await fetch(us.url + file.pathname + file.search)).text(), 'photo');
    assert.equal((await eu.status()).nodes[0].url, us.url);
    assert.deepEqual(keys(us), ['us-1.key']);
    assert.match(await us.succeeds('check'), /replication.acks = 0/);
    assert.match(await us.succeeds('audit'), /nodes.join.*us-1[^]*nodes.invite.*us-1/);
    await exits(us.run('node', 'invite', '--node', 'ap-1'), 1, /only local has the key/);
    const hint = /sudo hongyan --config \/etc\/hongyan\/hongyan.toml node join --host /;
    await exits(eu.run('node', 'invite', '--node', 'unused-1', ...eu.link), 0, hint);
    for (const name of ['found', 'invite', 'remove'])
      assert.equal(
        (await fetch(`http://127.0.0.1:${eu.admin}/operations/nodes.${name}`, { method: 'POST' })).status,
        403,
      );

    await us.stop();
    await reports(eu, /no link to us-1/);
    await exits(eu.run('node', 'remove', 'us-1'), 1, /only copy/);
    us.write('names', 'subjectAltName=URI:hongyan://node/us-1');
    us.openssl('req -new -key data/cluster/us-1.key -subj /CN=us-1 -out request');
    us.openssl('x509 -req -in request -key data/cluster/us-1.key -days 0 -extfile names -out data/cluster/us-1.pem');
    us.configure('retention.messages = 7\nlimits.content = 2048\nbackup.to = "missing"', '');
    await serve(us);
    await until(() => new Date(certificate(us, 'us-1').validTo) > Date.now() + 300 * 86_400_000);
    await reports(eu, /retention.messages is 30 on local, but 7 on us-1[^]*us-1 reports: .*backup/);
    await exits(eu.run('status'), 1, /limits.content is \d+ on local, but 2048 on us-1/);

    us.configure('retention.messages = 8', '');
    await until(async () => /retention.messages was changed on us-1/.test((await eu.run('status')).text));

    await exits(eu.run('node', 'remove', 'us-1'), 1, /us-1 is running/);
    await us.succeeds('drain');
    await us.ended;
    await exits(eu.run('node', 'remove', 'us-2'), 1, /no node us-2/);
    await exits(eu.run('node', 'remove', 'us-1'), 0, /hongyan app rotate test/);
    await exits(eu.run('node', 'invite', '--node', 'us-1'), 1, /never used again/);
    await healthy(eu);
    eu.configure('');
    await exits(eu.run('status'), 0, /replication.acks was changed on local/);
    await exits(eu.run('node', 'invite', '--node', 'us-2'), 1, /Restart the node local first/);
  });
});
