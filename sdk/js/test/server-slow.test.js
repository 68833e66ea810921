/** The SDK and a real node on a slow line. The timeouts of both are shorter than the transfers. */

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setImmediate as nextTask } from 'node:timers/promises';
import { lacking } from '../../../tests/support/needs.js';
import { until } from '../../../tests/support/wait.js';
import { client, text } from '../../../tests/support/sdk-client.js';
import { RealNode } from '../../../tests/support/real-node.js';
import { SlowLine } from '../../../tests/support/slow-line.js';

const binary = process.env.TEST_HONGYAN;
const times = { responseTimeout: 500, pongTimeout: 2000, requestTimeout: 2000 };

describe('on a slow line', { skip: !binary && lacking('TEST_HONGYAN'), concurrency: true }, () => {
  let node, patient;

  before(async () => {
    node = new RealNode(binary, { HONGYAN_SESSIONS_IDLE_TIMEOUT: '4', HONGYAN_SESSIONS_PING_INTERVAL: '2' });
    patient = new RealNode(binary);
    await Promise.all([node.start(), patient.start()]);
  });

  after(() => Promise.all([node.remove(), patient.remove()]));

  async function connected(t, transport, name) {
    const line = await SlowLine.to(node.url);
    const one = client(line, { transports: [transport], node: 'home', times });
    t.after(() => one.disconnect().then(() => line.stop()));
    await one.connect(await node.token(`${name}-${transport}`));
    return { line, one };
  }

  test('a polling request that is retried with newer messages loses and repeats nothing', async (t) => {
    const batches = [];
    let loseResponse;
    const lost = new Promise((resolve) => (loseResponse = resolve));
    const lossy = async (url, options) => {
      const response = await fetch(url, options);
      if (!options.body?.includes('"send"')) return response;
      batches.push(
        [JSON.parse(options.body)]
          .flat()
          .filter((frame) => frame.t === 'send')
          .map((frame) => frame.content.content),
      );
      if (batches.length > 1) return response;
      await lost;
      throw new TypeError('connection reset');
    };
    const sender = client(patient, { transports: ['poll'], node: 'home', fetch: lossy });
    const receiver = client(patient, { node: 'home' });
    t.after(() => Promise.all([sender.disconnect(), receiver.disconnect()]));
    await receiver.connect(await patient.token('eve'));
    await sender.connect(await patient.token('dan'));
    const send = (content) => sender.send(text(content, receiver.user));
    const sends = [send('a')];
    await until(() => batches.length === 1, 'the node has received the first message');
    for (const content of ['b', 'c']) {
      sends.push(send(content));
      await nextTask();
    }
    loseResponse();
    await Promise.all(sends);
    await send('end');
    await until(() => receiver.texts().includes('end'), 'the last message arrives');
    assert.deepEqual(batches.slice(0, 2), [['a'], ['a', 'b', 'c']]);
    assert.deepEqual(receiver.texts(), ['a', 'b', 'c', 'end']);
    assert.deepEqual(sender.states(), ['connecting', 'connected']);
  });

  for (const transport of ['ws', 'poll']) {
    test(`a download over ${transport} keeps its connection, and a dead line is noticed`, async (t) => {
      const { line, one } = await connected(t, transport, 'ann');
      const content = '鸿雁😀'.repeat(10_000);
      for (let i = 0; i < 3; i += 1) await one.send(text(content));
      // A busy machine can lose a connection before the transfer.
      const states = one.states();
      line.rate = 400;
      const { messages } = await one.history(1, 'bo');
      assert.deepEqual(
        messages.map((message) => message.content.content),
        [content, content, content],
      );
      assert.deepEqual([one.state, one.states()], ['connected', states]);
      line.die();
      await until(() => one.state !== 'connected', 'the SDK notices it');
    });

    test(`an upload over ${transport} keeps its connection`, async (t) => {
      const { line, one } = await connected(t, transport, 'cy');
      line.rate = 128;
      await one.send(text('x'.repeat(99_000)));
      assert.deepEqual(one.states(), ['connecting', 'connected']);
    });
  }
});
