/** The data of commit 921edc7. `scripts/record-921edc7.js` has written the fixture. */

import assert from 'node:assert/strict';
import { readdirSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { client, text } from '../support/sdk-client.js';
import { recording, succeeds, unpack } from './support/commit-921edc7.js';
import { view } from './support/frames.js';

const { tokens, late, peers, views } = recording;

function fails({ status, stderr }, pattern) {
  assert.ok(status > 0, stderr);
  assert.match(stderr, pattern);
}

describe('commit 921edc7', () => {
  test('after an import, users see what they saw, and can go on', async (t) => {
    const { run, serve, stop, sums } = unpack(t);
    const before = sums('b');
    assert.match(succeeds(run('--data', 'new', 'import', 'a', 'b')), /Imported 53 messages and 7 users/);
    assert.equal(sums('b'), before);
    let url = await serve('new');
    for (const user of ['ann', 'bo', '雁', 'dee', 'revoked'])
      assert.deepEqual(await view(url, tokens[user], peers), views[user], user);
    assert.deepEqual(
      (await view(url, late, peers)).histories[0][1].map(({ content }) => content),
      [{ content: 'in the outbox' }],
    );

    const [ann, dee] = [client({ url }), client({ url })];
    t.after(() => [ann, dee].forEach((one) => one.disconnect()));
    await Promise.all([ann.connect(tokens.ann), dee.connect(tokens.dee)]);
    await assert.rejects(dee.send(text('blocked', 'ann')), { code: /block|blacklist/ });
    await ann.recall((await ann.history(1, 'bo', { limit: 100 })).messages[0]);
    await ann.send(text('new'));
    await stop();
    url = await serve('new');
    const [, history] = (await view(url, tokens.bo, peers)).histories[0];
    assert.deepEqual([history[0].recalled, history.at(-1).content.content], [true, 'new']);
  });

  test('a node names the command, which also works in place', async (t) => {
    const { cwd, run, serve, sums } = unpack(t);
    const before = sums('a/store');
    fails(run('--data', 'a', '--listen', '127.0.0.1:0', '--admin-listen', 'off'), /hongyan import a/);
    fails(run('--data', 'a', 'import', 'b'), /contains an old store, too/);
    succeeds(run('--data', 'a', 'import', 'a', 'b'));
    assert.deepEqual(readdirSync(join(cwd, 'a')).sort(), ['apps.toml', 'db', 'store-921edc7']);
    assert.equal(sums('a/store-921edc7'), before);
    fails(run('--data', 'a', 'import', 'b'), /already exists/);
    assert.deepEqual(await view(await serve('a'), tokens.ann, peers), views.ann);
  });

  test('a damaged store or another directory is refused, and nothing is written', (t) => {
    const { cwd, run } = unpack(t);
    fails(run('--data', 'new', 'import', '.'), /not a data directory of commit 921edc7/);
    truncateSync(
      join(
        cwd,
        'b/store',
        readdirSync(join(cwd, 'b/store')).find((name) => name.endsWith('.jnl')),
      ),
      3000,
    );
    fails(run('--data', 'new', 'import', 'a', 'b'), /cannot import b\/store: .*damaged/);
    assert.deepEqual(readdirSync(join(cwd, 'new')), []);
  });
});
