/** Session: a connection that dies silently, and a page in the back/forward cache. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { until } from '../../../tests/support/wait.js';
import { client, text } from '../../../tests/support/sdk-client.js';
import { FakeServer } from './support/fake-server/index.js';
import { SessionHarness, transmitted } from './support/session-harness.js';

const all = (effects, name) => effects.filter((effect) => effect.do === name);
const closed = (effects) => all(effects, 'close').map(({ conn }) => conn);

/** A session whose message has no answer. `first` is its connection. */
function waiting(options, message) {
  const harness = SessionHarness.connected(options);
  const [sent] = transmitted(harness.send('hi', message), 'send');
  return { harness, sent, first: harness.conn };
}

/** The time until the session opens a connection, in steps of 100 ms. */
function msUntilOpen(harness) {
  let ms = 100;
  while (ms < 60_000 && all(harness.pass(100), 'open').length === 0) ms += 100;
  return ms;
}

describe('a second connection', () => {
  test('is opened 4 s after an unanswered message, and sends it with the same id', () => {
    const { harness, sent, first } = waiting();
    assert.equal(msUntilOpen(harness), 4000);
    assert.deepEqual(closed(harness.effects), []);

    harness.opened();
    const effects = harness.welcome();
    const [again] = transmitted(effects, 'send');
    assert.deepEqual([closed(effects), again.id, again.again], [[first], sent.id, true]);
    assert.deepEqual(
      all(harness.effects, 'state').map(({ state }) => state),
      ['connecting', 'connected'],
    );
  });

  test('is opened 1.5 s after a change of network, also if an earlier one is stuck', () => {
    const { harness } = waiting();
    for (let change = 0; change < 2; change += 1) {
      harness.input('wake', { networkChanged: true });
      assert.equal(msUntilOpen(harness), 1500);
    }
  });

  test('is cancelled if the first one answers', () => {
    for (const answer of [{ type: 'frames', frames: [{ t: 'pong' }] }, { type: 'progress' }]) {
      const { harness, first } = waiting();
      msUntilOpen(harness);
      assert.deepEqual(closed(harness.input(answer.type, { ...answer, conn: first })), [harness.conn]);
      assert.deepEqual(transmitted(harness.opened(), 'hello'), []);
    }
  });

  test('that fails leaves the first one its time, and tries no other transport', () => {
    const { harness, sent, first } = waiting();
    msUntilOpen(harness);
    const effects = harness.pass(10_900);
    assert.deepEqual([closed(effects), all(effects, 'open')], [[harness.conn], []]);

    harness.input('frames', { conn: first, frames: [{ t: 'ok', r: sent.r, id: 'S1', at: 1 }] });
    assert.equal(harness.settled('hi').message.id, 'S1');
  });

  test('that has sent its hello takes over, although the first one has answered meanwhile', () => {
    const { harness, first } = waiting();
    msUntilOpen(harness);
    harness.opened();
    harness.input('frames', { conn: first, frames: [{ t: 'pong' }, { t: 'kick', code: 'replaced' }] });
    assert.equal(transmitted(harness.welcome(), 'send').length, 1);
    assert.deepEqual([harness.state, harness.events('kick')], ['connected', []]);
  });

  test('waits for an upload, a download and a slow answer', () => {
    assert.ok(msUntilOpen(waiting({}, { content: 'x'.repeat(100_000) }).harness) > 25_000);

    const downloading = waiting().harness;
    downloading.input('progress', { conn: downloading.conn });
    downloading.send('more');
    assert.ok(msUntilOpen(downloading) > 15_000);

    const { harness } = waiting();
    for (let ping = 0; ping < 10; ping += 1) {
      assert.deepEqual(all(harness.pass(3900), 'open'), []);
      harness.frames({ t: 'pong' });
    }
  });

  test('replaces a polling session only after a change of network', () => {
    assert.ok(msUntilOpen(waiting({ transports: ['poll'] }).harness) > 15_000);

    const { harness } = waiting({ transports: ['poll'] });
    harness.input('wake', { networkChanged: true });
    assert.equal(msUntilOpen(harness), 1500);
  });

  test('does not keep the session on a transport that passes only the welcome', () => {
    const { harness } = waiting();
    const transports = Array.from({ length: 4 }, () => {
      msUntilOpen(harness);
      harness.opened();
      harness.welcome();
      return all(harness.effects, 'open').at(-1).transport;
    });
    assert.deepEqual(transports, ['ws', 'ws', 'ws', 'poll']);
  });
});

test('an attempt to connect begins again after a change of network, unless it has sent its hello', () => {
  const harness = new SessionHarness();
  harness.input('connect', { token: 'T', device: 'web-1' });
  assert.equal(all(harness.input('wake'), 'open').length, 0);
  assert.equal(all(harness.input('wake', { networkChanged: true }), 'open').length, 1);
  harness.opened();
  assert.equal(all(harness.input('wake', { networkChanged: true }), 'open').length, 0);
});

for (const transport of ['ws', 'poll']) {
  test(`a page in the back/forward cache has no session over ${transport}, and catches up when it returns`, async (t) => {
    const page = new EventTarget();
    const names = ['addEventListener', 'removeEventListener'];
    for (const name of names) globalThis[name] = page[name].bind(page);
    const server = await FakeServer.start();
    const ann = client(server, { transports: [transport] });
    t.after(async () => {
      await ann.disconnect();
      for (const name of names) delete globalThis[name];
      await server.stop();
    });
    const transition = (name) => page.dispatchEvent(Object.assign(new Event(name), { persisted: true }));
    await ann.connect('token-ann');
    await ann.send(text('before'));

    transition('pagehide');
    await until(() => server.service.sessions.size === 0, 'the session has ended');
    server.service.deliver('bo', 'ann', { content: 'missed' });
    const later = ann.send(text('later'));

    transition('pageshow');
    await later;
    await until(() => ann.texts().includes('missed'), 'the missed message arrives');
    assert.deepEqual(ann.states(), ['connecting', 'connected', 'connecting', 'connected']);
  });
}
