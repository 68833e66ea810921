/** Answers with several pages, read marks that wait for their cursor, and the system's clock. */

import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { until } from '../../../tests/support/wait.js';
import { client } from '../../../tests/support/sdk-client.js';
import { FakeServer } from './support/fake-server/index.js';

let server;
let ann;

beforeEach(async () => {
  server = await FakeServer.start();
  ann = client(server);
});

afterEach(async () => {
  await ann.disconnect();
  await server.stop();
});

/** Connects, and answers the requests of this type with these pages. Returns the list of the requests. */
async function answering(type, ...pages) {
  await ann.connect('token-ann');
  const [session] = server.service.sessions;
  const requests = [];
  session[`on_${type}`] = (frame) => {
    requests.push(frame);
    const page = pages.shift();
    if (page.code) session.error(frame, page.code, { retry_after: 1 });
    else session.answer(frame, page);
  };
  return requests;
}

const chat = (target, id, more) => ({
  kind: 1,
  target,
  unread: 0,
  last: { id, kind: 1, from: target, at: 1 },
  ...more,
});

describe('pages', () => {
  test('`groups` returns those of all pages, within the rate limit', async () => {
    const requests = await answering(
      'groups',
      { groups: [1], more: true, next: 'a' },
      { code: 'rate_limited' },
      { groups: [], more: true, next: 'b' },
      { groups: [2], more: false },
    );
    assert.deepEqual(await ann.groups(), [1, 2]);
    assert.deepEqual(
      requests.map(({ after }) => after),
      [undefined, 'a', 'a', 'b'],
    );
  });

  test('`conversations` skips empty pages and returns where to continue', async () => {
    const requests = await answering(
      'conversations',
      { conversations: [], more: true, next: 'M9' },
      { conversations: [chat('bo', 'M8')], more: true, next: 'M5' },
    );
    const { conversations, more, next } = await ann.conversations({ preview: true });
    assert.deepEqual([conversations.map(({ target }) => target), more, next], [['bo'], true, 'M5']);
    assert.deepEqual(
      requests.map(({ before, preview }) => [before, preview]),
      [
        [undefined, true],
        ['M9', true],
      ],
    );
  });

  test('`findUsers` continues until it has `limit` users, and `searchUsers` returns one page', async () => {
    const page = (next, ...ids) => ({ users: ids.map((id) => ({ id })), more: true, next });
    await answering('find', page('a', 'bo'), page('b'), page('c', 'jimbo', 'limbo'), page('d'));
    assert.deepEqual(await ann.findUsers('bo', { limit: 2 }), [{ id: 'bo' }, { id: 'jimbo' }]);
    assert.deepEqual(await ann.searchUsers('bo', { after: 'c' }), page('d'));
  });

  test('`users` takes more than 100 ids', async () => {
    const ids = Array.from({ length: 250 }, (_, i) => server.service.user(`u${i}`).id);
    server.service.refuse = (frame) => (frame.ids?.length > 100 ? { code: 'bad_frame' } : null);
    await ann.connect('token-ann');
    assert.deepEqual([...(await ann.users(ids)).keys()], ids);
  });
});

describe('`read` and `removeConversation`', () => {
  const calls = {
    'read with an id': (id) => ann.read(1, 'bo', id),
    'read': () => ann.read(1, 'bo'),
    'removeConversation': () => ann.removeConversation(1, 'bo'),
  };

  for (const [name, call] of Object.entries(calls)) {
    test(`${name} in the handler of a message covers it, although its cursor comes later`, async () => {
      await ann.connect('token-ann');
      await until(() => ann.log.some(([event]) => event === 'live'));
      const [session] = server.service.sessions;
      const { push } = session;
      session.push = (frames) => frames.forEach((frame) => push([frame]));
      const done = new Promise((resolve) => ann.addEventListener('message', ({ detail }) => resolve(call(detail.id))));
      server.service.deliver('bo', 'ann', { content: 'large' });
      await done;
      assert.equal(await ann.unread(), 0);
    });

    test(`${name} right after connect covers what the device has missed`, async () => {
      await ann.connect('token-ann');
      await ann.unread();
      await ann.disconnect();
      for (let i = 0; i < 600; i += 1) server.service.deliver('shop', 'ann', { content: 'offer' }, { counted: false });
      const { id } = server.service.deliver('bo', 'ann', { content: 'hi' });
      await ann.connect('token-ann');
      await call(id);
      assert.equal(await ann.unread(), 0);
    });
  }

  test('reject if the session ends while they wait', async () => {
    ann.connect('token-ann');
    const reading = ann.read(1, 'bo');
    await ann.disconnect();
    await assert.rejects(reading, { code: 'closed' });
    await assert.rejects(ann.read(1, 'bo'), { code: 'closed' });
  });
});

test('a recall by an administrator reaches the page with its marks', async () => {
  await ann.connect('token-ann');
  const recall = { kind: 1, target: 'bo', id: 'M1', by: 'bo', admin: true, delete: true };
  for (const session of server.service.sessions) session.push([{ t: 'recall', ...recall }]);
  await until(() => ann.log.some(([name]) => name === 'recall'));
  assert.deepEqual(ann.log.at(-1), ['recall', recall]);
});

for (const hours of [-1, 1]) {
  test(`setting the clock by ${hours} h changes neither the next attempt nor a send's timeout`, async (t) => {
    const { now } = Date;
    server.service.now = now;
    ann = client(server, { sendTimeout: 60_000 });
    await ann.connect('token-ann');
    const waiting = new Promise((resolve) => ann.addEventListener('state', resolve));
    server.cut();
    await waiting;
    const sending = ann.send({ kind: 1, target: 'bo', type: 'RC:TxtMsg', content: 'hi' });
    t.mock.method(Date, 'now', () => now() + hours * 3_600_000);
    assert.ok(Math.abs((await sending).time - now()) < 30_000);
    assert.ok(Math.abs(ann.clockOffset + hours * 3_600_000) < 30_000);
  });
}
