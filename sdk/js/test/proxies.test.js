/** Polling through proxies that cache, cut or invent responses. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setImmediate as nextTask, setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../../tests/support/wait.js';
import { QUICK, client, text } from '../../../tests/support/sdk-client.js';
import { FakeServer } from './support/fake-server/index.js';

/**
 * Connects a polling client through a proxy.
 *
 * @param {(request: {url: URL, method: string, body?: string, isPoll: boolean, forward: () => Promise<Response>}) => any} proxy
 *   returns the response, or nothing to forward the request
 */
async function behind(t, proxy, times = { ...QUICK, requestRetryDelay: 20 }, limits = {}) {
  const server = await FakeServer.start();
  Object.assign(server.service.limits, limits);
  const requests = [];
  const through = async (address, options) => {
    const url = new URL(address);
    const forward = () => fetch(address, options);
    requests.push(url);
    return (await proxy({ url, ...options, isPoll: url.searchParams.has('seq'), forward })) ?? forward();
  };
  const ann = client(server, { transports: ['poll'], node: 'home', fetch: through, times });
  t.after(() => ann.disconnect().then(() => server.stop()));
  await ann.connect('token-ann');
  return { server, ann, requests };
}

async function receives({ server, ann }, ...texts) {
  for (const content of texts) {
    server.service.deliver('bo', 'ann', { content });
    await until(() => ann.texts().at(-1) === content, content);
  }
  assert.deepEqual(ann.texts(), texts);
}

const ANSWERS = {
  'an empty body': () => new Response(''),
  'a page': () => new Response('<html>Log in to this network</html>'),
  'a page without end': () =>
    new Response(new ReadableStream({ start: (body) => body.enqueue(Buffer.from('<html>')) })),
  'other JSON': () => Response.json({ ok: true }),
  'no frames, at once': ({ url }) => Response.json({ seq: Number(url.searchParams.get('seq')), frames: [] }),
  'no frames with the next number': ({ url }) =>
    Response.json({ seq: Number(url.searchParams.get('seq')) + 1, frames: [] }),
  'earlier frames': ({ url }) => Response.json({ seq: Number(url.searchParams.get('seq')), frames: [{ t: 'live' }] }),
  'half of a response': () => new Response('{"seq":2,"frames":[{"t":"m'),
  'status 204': () => new Response(null, { status: 204 }),
  'status 304': () => new Response(null, { status: 304 }),
  'status 502': () => new Response('Bad Gateway', { status: 502 }),
  'a redirect': () => Promise.reject(new TypeError('unexpected redirect')),
};

describe('a proxy', { concurrency: true }, () => {
  for (const [name, answer] of Object.entries(ANSWERS)) {
    test(`that answers each poll with ${name} causes few requests, and the state shows it`, async (t) => {
      let broken = true;
      let hasWaited = () => false;
      let earlier = 0;
      const scene = await behind(t, (request) => {
        if (!hasWaited()) earlier += 1;
        return broken && request.isPoll ? answer(request) : null;
      });
      hasWaited = () => scene.ann.states().includes('waiting');
      await until(hasWaited, 'waiting');
      assert.ok(earlier <= 8, `${earlier} requests`);
      broken = false;
      await receives(scene, 'afterwards');
    });
  }

  for (const [name, keyOf] of [
    ['address', (url) => url.href],
    ['path', (url) => url.pathname],
  ]) {
    test(`that caches each GET by its ${name} delivers all messages in one session`, async (t) => {
      const cache = new Map();
      const scene = await behind(
        t,
        async ({ url, method, forward }) => {
          if (method !== 'GET') return null;
          if (!cache.has(keyOf(url))) cache.set(keyOf(url), await (await forward()).text());
          return new Response(cache.get(keyOf(url)));
        },
        { ...QUICK, pollWait: 1000 },
      );
      const isEmpty = (body) => JSON.parse(body).frames?.length === 0;
      await until(() => [...cache.values()].some(isEmpty), 'an empty response is in the cache');
      await receives(scene, 'one', 'two', 'three');
      assert.deepEqual(scene.ann.states(), ['connecting', 'connected']);
      assert.ok(scene.requests.length < 30, `${scene.requests.length} requests`);
    });
  }

  test('that answers a send from its cache does not lose the message', async (t) => {
    let cached = 1;
    const { ann } = await behind(t, ({ body }) =>
      body?.includes('"send"') && cached-- > 0 ? Response.json({ nonce: 1, frames: [] }) : null,
    );
    await ann.send(text('hi'));
    assert.deepEqual(ann.states(), ['connecting', 'connected']);
  });

  test('that cuts long requests gets shorter polls', async (t) => {
    const scene = await behind(
      t,
      async ({ url }) => {
        if (!(url.searchParams.get('wait') > 2)) return null;
        // The time after which the proxy gives up is the input.
        await sleep(2100);
        return new Response('Gateway Timeout', { status: 504 });
      },
      { ...QUICK, pollWait: 4000 },
    );
    await receives(scene, 'one');
    assert.deepEqual(scene.ann.states(), ['connecting', 'connected']);
  });

  for (const [name, refuse] of Object.entries({
    'refuses exchanges': () => new Response('', { status: 405 }),
    'drops exchanges': () => Promise.reject(new TypeError('connection reset')),
    'drops the responses to exchanges': ({ forward }) =>
      forward().then(() => Promise.reject(new TypeError('connection reset'))),
    'invents the responses to exchanges': ANSWERS['no frames, at once'],
  })) {
    test(`that ${name} gets only one, and nothing is lost or repeated`, async (t) => {
      const isExchange = (url) => url.pathname.endsWith('/exchange');
      const scene = await behind(t, (request) => (isExchange(request.url) ? refuse(request) : null));
      for (const content of ['a', 'b', 'c']) await scene.ann.send(text(content));
      await receives(scene, 'one', 'two');
      const { messages } = await scene.ann.history(1, 'bo');
      assert.deepEqual(
        messages.filter(({ mine }) => mine).map(({ content }) => content.content),
        ['a', 'b', 'c'],
      );
      assert.equal(scene.requests.filter(isExchange).length, 1);
      assert.deepEqual(scene.ann.states(), ['connecting', 'connected']);
    });
  }

  test('that refuses large requests fails only the large message', async (t) => {
    const { ann } = await behind(t, ({ body }) =>
      body?.length > 10_000 ? new Response('<html>', { status: 413 }) : null,
    );
    const results = await Promise.allSettled(['a', 'x'.repeat(20_000), 'b'].map((content) => ann.send(text(content))));
    assert.deepEqual(
      results.map(({ value, reason }) => value?.content.content ?? reason.code),
      ['a', 'too_large', 'b'],
    );
  });
});

describe('messages that are sent during a request', { concurrency: true }, () => {
  /**
   * Sends each text in a task of its own, while the request with the first one is held up. Returns the sizes of the
   * requests with messages.
   */
  async function sendBehindOne(t, texts, { refusesAbove = Infinity, frame = 262_144 } = {}) {
    const bodies = [];
    let open;
    const gate = new Promise((resolve) => (open = resolve));
    const { ann } = await behind(
      t,
      async ({ body }) => {
        if (!body?.includes('"send"')) return null;
        bodies.push(body);
        await gate;
        return Buffer.byteLength(body) > refusesAbove ? new Response('<html>', { status: 413 }) : null;
      },
      undefined,
      { frame },
    );
    const sends = [];
    for (const content of ['first', ...texts]) {
      sends.push(ann.send(text(content)));
      await nextTask();
      await until(() => bodies.length > 0);
    }
    open();
    await Promise.all(sends);
    const { messages } = await ann.history(1, 'bo', { limit: 100 });
    assert.deepEqual(
      messages.map(({ content }) => content.content),
      ['first', ...texts],
    );
    assert.deepEqual(ann.states(), ['connecting', 'connected']);
    return bodies.map((body) => Buffer.byteLength(body));
  }

  const numbered = (count, filler = '') => Array.from({ length: count }, (_, i) => `${i}${filler}`);

  test('share the next request', async (t) => {
    assert.equal((await sendBehindOne(t, numbered(50))).length, 2);
  });

  for (const [frame, limit] of [
    [262_144, 16_384],
    [4096, 4096],
  ]) {
    test(`are joined up to ${limit} bytes if the server accepts ${frame}`, async (t) => {
      const sizes = await sendBehindOne(t, numbered(40, '鸿'.repeat(300)), { frame });
      assert.ok(Math.max(...sizes) <= limit && Math.max(...sizes) > limit / 2, `${sizes}`);
    });
  }

  test('are joined to smaller requests after a proxy has refused one', async (t) => {
    for (const count of [6, 40]) {
      const sizes = await sendBehindOne(t, numbered(count, '鸿'.repeat(300)), { refusesAbove: 5000 });
      assert.equal(sizes.filter((size) => size > 5000).length, 1, `${sizes}`);
    }
  });
});
