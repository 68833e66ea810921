/** Session: slow lines, dead connections and clocks. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ulidTime } from '../ulid.js';
import { SessionHarness, transmitted } from './support/session-harness.js';

const PHOTO = { content: { content: 'x'.repeat(100_000) } };

const connected = (welcome) => SessionHarness.connected({}, welcome);

const request = (harness, key = 1, more = {}) =>
  harness.input('request', { key, frame: { t: 'history', kind: 1, target: 'bo', ...more } });

/** Reports progress every 5 s, on the connection that is open now. */
const advance = (harness, seconds, { conn } = harness) =>
  Array.from({ length: seconds / 5 }, () => [...harness.pass(5000), ...harness.input('progress', { conn })]).flat();

/** Seconds until the session gives up a silent connection. */
function secondsUntilLost(harness) {
  let seconds = 0;
  for (; harness.state === 'connected' && seconds < 200; seconds += 1) harness.pass(1000);
  return seconds;
}

describe('a slow transfer', () => {
  test('keeps the connection while it advances, and loses it 15 s after it has stopped', () => {
    const harness = connected();
    request(harness);
    const effects = advance(harness, 300);
    assert.equal(harness.state, 'connected');
    assert.ok(transmitted(effects, 'ping').length >= 20, 'the server hears from the client meanwhile');
    assert.ok(secondsUntilLost(harness) <= 15);
  });

  test('of the `welcome` is not given up', () => {
    const harness = new SessionHarness();
    harness.input('connect', { token: 'T', device: 'web-1' });
    harness.opened();
    assert.deepEqual(advance(harness, 60), []);
    harness.welcome({}, { t: 'cursor', n: 0, cursor: 'C0' });
    harness.restored();
    assert.equal(harness.state, 'connected');
  });

  test('to the server has one more second for every 4 kB', () => {
    const harness = connected();
    harness.send('photo', PHOTO);
    assert.equal(secondsUntilLost(harness), 40);
  });

  test('is not followed by more than 256 kB, and its id may be old when it arrives', () => {
    const harness = connected();
    const sent = transmitted(Array.from({ length: 10 }, (_, i) => harness.send(`photo ${i}`, PHOTO)).flat(), 'send');
    assert.deepEqual(
      sent.map(({ again }) => again),
      [true, true, true],
    );
    assert.equal(transmitted(harness.frames({ t: 'ok', r: sent[0].r, id: 'S1', at: 1 }), 'send').length, 1);
  });
});

describe('a dead connection', () => {
  test('is noticed 10 s after a ping, whatever their interval', () => {
    for (const ping of [1, 5, 10, 25, 120]) assert.equal(secondsUntilLost(connected({ ping })), ping + 10);
  });

  test('is noticed soon if a request is unanswered although other frames have arrived', () => {
    const harness = connected({ ping: 3600 });
    request(harness);
    harness.frames({ t: 'presence', user: 'bo', online: true });
    assert.equal(secondsUntilLost(harness), 15);
  });

  test('leads to the next transport if only the `welcome` has arrived, twice', () => {
    const harness = connected();
    const transports = [];
    for (let i = 0; i < 2; i += 1) {
      secondsUntilLost(harness);
      harness.pass(1000);
      transports.push(harness.effects.findLast((effect) => effect.do === 'open').transport);
      harness.opened();
      harness.welcome();
    }
    assert.deepEqual(transports, ['ws', 'poll']);
  });
});

test('a `pong` corrects the time of message ids after the device has slept', () => {
  const harness = connected();
  harness.frames({ t: 'pong', time: harness.now + 50_000 });
  harness.frames({ t: 'pong', time: harness.now }); // delayed
  assert.equal(ulidTime(transmitted(harness.send('a'), 'send')[0].id), harness.now + 50_000);
});

test('requests beyond eight wait for an answer, and those that exceed a frame are refused', () => {
  const harness = connected();
  request(harness, 100, { target: 'x'.repeat(300_000) });
  assert.match(harness.effects.find((effect) => effect.key === 100).error.message, /the limit is 262144/);
  const sent = transmitted(Array.from({ length: 50 }, (_, key) => request(harness, key)).flat(), 'history');
  assert.equal(sent.length, 8);
  assert.equal(transmitted(harness.frames({ t: 'ok', r: sent[0].r, messages: [] }), 'history').length, 1);
});

test('a chatroom reports that the page has missed messages', () => {
  const harness = connected();
  const m = (n) => ({ id: `M${1000 + n}`, kind: 4, from: 'bo', to: 'live', at: n, content: {} });
  const answer = (effects, messages) =>
    harness.frames({ t: 'ok', r: transmitted(effects, 'room_join')[0].r, messages, attributes: [] });
  answer(harness.input('request', { key: 1, frame: { t: 'room_join', target: 'live' } }), [m(0)]);
  for (const [first, missed] of [
    [0, 0],
    [49, 0],
    [100, 1],
  ]) {
    harness.lose();
    answer(
      harness.reconnect(),
      Array.from({ length: 50 }, (_, i) => m(first + i)),
    );
    assert.equal(harness.events('room').length, missed);
  }
  harness.frames({ t: 'room', target: 'live', missed: true });
  assert.deepEqual(harness.events('room'), Array(2).fill({ target: 'live', missed: true }));
});
