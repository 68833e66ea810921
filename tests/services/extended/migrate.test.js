/** `hongyan migrate` with a node that fails during a large import. */

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { until } from '../../support/wait.js';
import { start, succeeds } from '../support/features.js';
import { DAY, file, line, migrate } from '../support/migrate.js';

const NOW = Date.now();

describe('hongyan migrate', { concurrency: true }, () => {
  test('an import waits for an app that was just created, and stops if its node loses data', async (t) => {
    const { node } = await start(t);
    await succeeds(node, 'app', 'create', '--key', 'new');
    await succeeds(node, 'migrate', 'users', '--app', 'new', file(node, ['userId', 'ann']));
    const path = file(
      node,
      Array.from({ length: 6_000 }, (_, n) => line(`${n}`, NOW - DAY + n)),
    );
    const running = migrate(node, 'messages', [path, '--limit-rate', '1000'], 1);
    // The second batch has begun, so the command has the answer to the first.
    await until(async () => (await node.status()).items > 2_500);
    await node.stop();
    rmSync(join(node.data, 'db'), { recursive: true });
    await node.start();
    assert.match((await running).text, /the node has lost data/);
  });

  test('an import continues when its node is killed and restarts', async (t) => {
    const { node } = await start(t);
    const total = 30_000;
    const path = file(
      node,
      Array.from({ length: total }, (_, n) => line(`${n}`, NOW - DAY + (n >> 2), { targetId: n % 100 ? 'cy' : 'bo' })),
    );
    const running = migrate(node, 'messages', [path, '--limit-rate', '20000']);
    const [before, items] = [(await node.status()).items, async () => (await node.status()).items];
    await until(async () => (await items()) > before + 5_000);
    await node.stop();
    await node.start();
    const { counts } = await running;
    assert.equal(counts.imported + (counts['already there'] ?? 0), total);
    assert.ok((await items()) < before + total + 20);
    const { data } = await node.backend.call('v3/message/private/query', {
      userId: 'bo',
      targetId: 'ann',
      startTime: 0,
      endTime: NOW,
      pageSize: 100,
    });
    assert.deepEqual(
      data.map(({ content }) => JSON.parse(content).content),
      Array.from({ length: 100 }, (_, n) => `${n * 100}`),
    );
  });
});
