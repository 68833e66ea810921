/** The SDK and a real node on a slow line. The timeouts of both are shorter than the transfers. */

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { client, text, until } from './support/clients.js';
import { RealNode } from './support/real-node.js';
import { SlowLine } from './support/slow-line.js';

const binary = process.env.TEST_HONGYAN;
const times = { responseTimeout: 500, pongTimeout: 2000, requestTimeout: 2000 };

describe('on a slow line', { skip: !binary && 'TEST_HONGYAN is not set', concurrency: true }, () => {
  let node;

  before(async () => {
    node = new RealNode(binary, { HONGYAN_SESSIONS_IDLE_TIMEOUT: '4', HONGYAN_SESSIONS_PING_INTERVAL: '2' });
    await node.start();
  });

  after(() => node.remove());

  async function connected(t, transport, name) {
    const line = await SlowLine.to(node.url);
    const one = client(line, { transports: [transport], node: 'home', times });
    t.after(() => one.disconnect().then(() => line.stop()));
    await one.connect(await node.token(`${name}-${transport}`));
    return { line, one };
  }

  for (const transport of ['ws', 'poll']) {
    test(`a download over ${transport} keeps its connection, and a dead line is noticed`, async (t) => {
      const { line, one } = await connected(t, transport, 'ann');
      const content = '鸿雁😀'.repeat(10_000);
      for (let i = 0; i < 3; i += 1) await one.send(text(content));
      line.rate = 400;
      const { messages } = await one.history(1, 'bo');
      assert.deepEqual(messages.map((message) => message.content.content), [content, content, content]);
      assert.deepEqual(one.states(), ['connecting', 'connected']);
      line.die();
      await until(() => one.state !== 'connected', 'the SDK notices it', 20_000);
    });

    test(`an upload over ${transport} keeps its connection`, async (t) => {
      const { line, one } = await connected(t, transport, 'cy');
      line.rate = 128;
      await one.send(text('x'.repeat(99_000)));
      assert.deepEqual(one.states(), ['connecting', 'connected']);
    });
  }
});
