/** Damaged copies are found and replaced. */

import assert from 'node:assert/strict';
import { rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { until } from '../support/wait.js';
import {
  assertContent,
  flip,
  hasBytes,
  pathOf,
  randomFile,
  request,
  startCluster,
  startNode,
} from './support/files.js';

describe('copies of files', { concurrency: 3 }, () => {
  test('damage is found in files that nobody reads', async (t) => {
    const [a, b] = await startCluster(t, ['a', 'b']);
    const files = [await randomFile(a, 1000), await randomFile(a, 1000), await randomFile(a, 1000)];
    flip(b, files[0].url, 0);
    truncateSync(pathOf(b, files[1].url), 0);
    rmSync(pathOf(a, files[2].url));
    await until(
      () => files.every(({ url, bytes }) => hasBytes(a, url, bytes) && hasBytes(b, url, bytes)),
      'the copies are replaced',
    );
  });

  test('a part that has changed on disk before the end of its upload has to be sent again', async (t) => {
    const node = await startNode(t);
    const token = await node.token('ann');
    const {
      id,
      parts: [part],
    } = await request(node, token, 'POST', '/v1/uploads', { size: 4 });
    await fetch(node.url + part.url, { method: 'PUT', body: 'good' });
    writeFileSync(join(node.data, 'files', 'uploads', id, 'data'), 'evil');
    const finish = () => request(node, token, 'POST', `/v1/uploads/${id}/finish`);
    assert.equal((await finish()).code, 'incomplete');
    assert.equal((await request(node, token, 'GET', `/v1/uploads/${id}`)).received, 0);
    await fetch(node.url + part.url, { method: 'PUT', body: 'good' });
    await assertContent((await finish()).url, 'good');
  });
});
