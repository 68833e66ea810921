/** The complete client at the beginning of docs/protocol.md, with a real node and connections that break. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { Nodes } from '../../../tests/support/configured-nodes.js';
import { lacking } from '../../../tests/support/needs.js';
import { RealNode } from '../../../tests/support/real-node.js';
import { client, text } from '../../../tests/support/sdk-client.js';
import { until } from '../../../tests/support/wait.js';
import { TestWebSocket } from '../../../tests/support/websocket.js';
import { ulid, ulidTime } from '../ulid.js';

const binary = process.env.TEST_HONGYAN;
const page = readFileSync(new URL('../../../docs/protocol.md', import.meta.url), 'utf8');
const source = /```js\n(.*?)```/s.exec(page)[1].replace('export function', 'return function');

/** The client's waits before a new connection or a retry are shorter than this, and those of its keepalive longer. */
const LONGEST_PAUSE = 5000;
const hurriedTimeout = (action, ms) => setTimeout(action, ms < LONGEST_PAUSE ? ms / 100 : ms);

/** A WebSocket whose connection breaks before each received frame for which `breaksAt` is true. */
function breakingSocket(breaksAt) {
  return class extends TestWebSocket {
    #isBroken = false;

    emit(name, data, ...more) {
      if (name !== 'message') return super.emit(name, data, ...more);

      for (const frame of [JSON.parse(data)].flat()) {
        this.#isBroken ||= breaksAt(frame);
        if (this.#isBroken) return this.terminate();
        super.emit('message', Buffer.from(JSON.stringify(frame)), false);
      }
    }
  };
}

const numbered = (count) => Array.from({ length: count }, (_, i) => `text ${i}`);

describe('the complete client of the manual', { skip: !binary && lacking('TEST_HONGYAN') }, () => {
  const node = new RealNode(binary);

  before(() => node.start());
  after(() => node.remove());

  /** Starts the client. `disk.text` is what it has saved. */
  function start(
    t,
    token,
    {
      url = node.url,
      breaksAt = () => false,
      Socket = breakingSocket(breaksAt),
      disk = { text: '{"seen":[],"outbox":[]}' },
      clock = Date,
      afterCallback = () => {},
    } = {},
  ) {
    const logged = [];
    const globals = {
      WebSocket: Socket,
      setTimeout: hurriedTimeout,
      Date: clock,
      console: { error: (error) => logged.push(error) },
    };
    const connect = new Function(...Object.keys(globals), source)(...Object.values(globals));
    const texts = [];
    const errors = [];
    const chat = connect({
      url,
      token,
      device: 'phone',
      state: JSON.parse(disk.text),
      save: (state) => {
        disk.text = JSON.stringify(state);
        afterCallback('save');
      },
      onMessage: (message) => {
        texts.push(message.content.content);
        afterCallback('onMessage');
      },
      onError: (error, message) => {
        errors.push([error.code, message?.content.content]);
        afterCallback('onError');
      },
    });
    t.after(chat.close);
    return { ...chat, texts, errors, logged, disk, saved: () => JSON.parse(disk.text) };
  }

  async function peer(t, user, server = node) {
    const one = client(server);
    t.after(() => one.disconnect());
    await one.connect(await server.token(user));
    return one;
  }

  const historyOf = async (one, target) =>
    (await one.history(1, target, { limit: 100 })).messages.map(({ content }) => content.content);

  test('sends each message once and in order, although answers are lost and the program restarts', async (t) => {
    const bo = await peer(t, 'bo');
    const token = await node.token('ann');
    let answers = 0;
    const first = start(t, token, { breaksAt: (frame) => frame.t === 'ok' && ++answers % 3 === 0 });

    for (const content of numbered(20)) first.send('bo', content);
    await until(() => first.saved().outbox.length <= 15, 'some messages are sent');
    first.close();
    const second = start(t, token, { disk: first.disk });
    await until(() => second.saved().outbox.length === 0, 'all messages are sent');

    assert.deepEqual(await historyOf(bo, 'ann'), numbered(20));
    assert.deepEqual([...first.errors, ...second.errors], []);
  });

  test('receives each message once, although cursors are lost, and goes on beyond the window', async (t) => {
    const di = await peer(t, 'di');
    let breaks = 0;
    let hasMessage = false;
    const breaksAt = (frame) => {
      hasMessage ||= frame.t === 'msg';
      return frame.t === 'cursor' && hasMessage && ++breaks <= 3;
    };
    const cy = start(t, await node.token('cy'), { breaksAt });
    await until(() => cy.saved().cursor, 'the client has a cursor');

    await di.send(text('first', 'cy'));
    await until(() => breaks > 3, 'the connection has broken three times');
    for (const content of numbered(300)) {
      const message = {
        fromUserId: 'di',
        toUserId: 'cy',
        objectName: 'RC:TxtMsg',
        content: JSON.stringify({ content }),
      };
      await node.api('message/private/publish', message);
    }
    await until(() => cy.texts.includes('text 299'), 'the last message arrives');

    assert.deepEqual(cy.texts, ['first', ...numbered(300)]);
  });

  test('reports a refused message and goes on, and stops after a refused token', async (t) => {
    const fay = await peer(t, 'fay');
    const ed = start(t, await node.token('ed'));
    ed.send('', 'refused');
    ed.send('fay', 'accepted');
    await until(() => ed.saved().outbox.length === 0, 'both are answered');

    assert.deepEqual(ed.errors, [['bad_frame', 'refused']]);
    assert.deepEqual(await historyOf(fay, 'ed'), ['accepted']);

    const stranger = start(t, 'no token');
    await until(() => stranger.errors.length > 0, 'the token is refused');
    assert.deepEqual(stranger.errors, [['bad_token', undefined]]);
  });

  for (const failing of [['onMessage'], ['save'], ['onMessage', 'save', 'onError']]) {
    test(`receives and sends everything despite exceptions in ${failing.join(', ')}`, async (t) => {
      const user = failing.join('-').toLowerCase();
      const ivy = await peer(t, 'ivy');
      for (const content of numbered(3)) await ivy.send(text(content, user));

      const afterCallback = (name) => {
        if (failing.includes(name)) throw Object.assign(new Error(name), { code: name });
      };
      const chat = start(t, await node.token(user), { Socket: TestWebSocket, afterCallback });
      await until(() => chat.texts.includes('text 2'), 'the last message arrives');
      chat.send('', 'refused');
      chat.send('ivy', 'accepted');
      await until(() => chat.saved().outbox.length === 0, 'both are answered');

      assert.deepEqual(chat.texts, numbered(3));
      assert.deepEqual(await historyOf(ivy, user), [...numbered(3), 'accepted']);
      assert.ok(chat.errors.some(([code]) => code === failing[0]));
      assert.equal(chat.logged.length > 0, failing.includes('onError'));
    });
  }

  test('reports messages that the server cannot read, also saved ones, and goes on', async (t) => {
    const kim = await peer(t, 'kim');
    const longText = '汉'.repeat(90_000);
    const disk = { text: JSON.stringify({ seen: [], outbox: [text(longText, 'kim')] }) };
    const jo = start(t, await node.token('jo'), { disk });
    jo.send(longText, 'long target');
    jo.send('kim', 'half an emoji \ud83d');
    jo.send('\ud83d', 'half an emoji as the target');
    assert.throws(() => jo.send('kim', 1n), /must be strings/);
    jo.send('kim', 'after');
    await until(() => jo.saved().outbox.length === 0, 'all are answered');

    assert.deepEqual(
      jo.errors.map(([code]) => code),
      ['too_large', 'too_large', 'bad_frame', 'bad_frame'],
    );
    assert.deepEqual(await historyOf(kim, 'jo'), ['after']);
  });

  test('gives up a message that always causes an internal error, and goes on', async (t) => {
    const max = await peer(t, 'max');
    let attempts = 0;
    class Socket extends TestWebSocket {
      send(data) {
        const { r, content } = JSON.parse(data);
        if (content?.content !== 'fails') return super.send(data);

        attempts++;
        setImmediate(() => this.onmessage({ data: JSON.stringify({ t: 'err', r, code: 'internal' }) }));
      }
    }
    const lu = start(t, await node.token('lu'), { Socket });
    lu.send('max', 'fails');
    lu.send('max', 'after');
    await until(() => lu.saved().outbox.length === 0, 'both are answered');

    assert.equal(attempts, 5);
    assert.deepEqual(lu.errors, [['internal', 'fails']]);
    assert.deepEqual(await historyOf(max, 'lu'), ['after']);
  });

  test('goes on sending after the clock of the device has jumped ahead', async (t) => {
    const oz = await peer(t, 'oz');
    let jump = 0;
    const ned = start(t, await node.token('ned'), { clock: { now: () => Date.now() + jump } });
    await until(() => ned.saved().cursor, 'the client has a cursor');

    jump = 86_400_000;
    ned.send('oz', 'after');
    await until(() => ned.saved().outbox.length === 0, 'the message is answered');

    assert.deepEqual(await historyOf(oz, 'ned'), ['after']);
  });

  test('under the public policy, gives a new id to a message that has waited', async (t) => {
    const site = Object.assign(new Nodes(), { app: { policy: 'public' } });
    t.after(() => site.remove());
    const [publicNode] = await site.start(1, []);
    const hal = await peer(t, 'hal', publicNode);

    const oldId = ulid(Date.now() - 600_000, Math.random);
    const disk = { text: JSON.stringify({ seen: [], outbox: [text('late', 'hal', { id: oldId })] }) };
    const gus = start(t, await publicNode.token('gus'), { disk, url: publicNode.url });
    await until(() => gus.saved().outbox.length === 0, 'the message is answered');

    const { messages } = await hal.history(1, 'gus');
    assert.deepEqual(gus.errors, []);
    assert.equal(messages.length, 1);
    assert.ok(ulidTime(messages[0].id) > ulidTime(oldId));
  });
});
