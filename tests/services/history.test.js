/** Pages of the history. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { binary } from '../support/node-process.js';
import { RealNode } from '../support/real-node.js';
import { client, text } from '../support/sdk-client.js';

test('a page of the history begins at a time', async (t) => {
  const node = new RealNode(binary);
  t.after(() => node.remove());
  await node.start();
  const ann = client(node);
  t.after(() => ann.disconnect());
  await ann.connect(await node.token('ann'));

  const sent = await Promise.all([0, 1, 2, 3].map((number) => ann.send(text(number))));
  const texts = async (options) => (await ann.history(1, 'bo', options)).messages.map(({ content }) => content.content);
  assert.deepEqual(await texts({ before: sent[2].at }), [0, 1]);
  assert.deepEqual(await texts({ after: sent[2].at }), [3]);
  assert.deepEqual(
    [await texts({ before: 5 }), await texts({ after: 5 }), await texts({ before: 2 ** 53 - 1 })],
    [[], [0, 1, 2, 3], [0, 1, 2, 3]],
  );
});
