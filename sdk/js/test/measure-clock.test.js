/** Measuring nodes, with a simulated clock. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { measure } from '../measure.js';

/**
 * Measures with a simulated clock. `trips`: name → the duration of each round trip in ms; null: the request fails.
 * Returns the measured round trips, and how long the measurement has taken.
 */
async function simulate(t, trips, measureTimeout) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'], now: 0 });
  const fetch = (url, { signal }) =>
    new Promise((resolve, reject) => {
      const ms = trips[new URL(url).host].shift();
      if (ms === null) return reject(new TypeError('unreachable'));
      setTimeout(() => resolve({ ok: true }), ms);
      signal.addEventListener('abort', () => reject(signal.reason));
    });
  const list = Object.keys(trips).map((name) => ({ name, url: `http://${name}` }));
  let result;
  measure(
    { base: list[0].url, list, extra: [], secure: false },
    { fetch, clock: () => Date.now(), times: { measureTimeout } },
  ).then((value) => (result = value));
  await new Promise(setImmediate);
  while (!result) {
    t.mock.timers.tick(5);
    await new Promise(setImmediate);
  }
  return { rtts: result.nodes.map(({ rtt }) => rtt), elapsed: Date.now() };
}

test('returns the shortest of three round trips, and measures all nodes at the same time', async (t) => {
  const trips = { a: [400, 200, 300], b: [5, 10, 15, 1], c: [300, 300, 250] };
  assert.deepEqual(await simulate(t, trips, 10_000), { rtts: [200, 5, 250], elapsed: 900 });
  assert.deepEqual(trips, { a: [], b: [1], c: [] });
});

test('stops at the timeout and counts the completed round trips', async (t) => {
  const trips = { a: [5, 5, 5], slow: [900, 800, 700], dead: [60_000], stopped: [null] };
  assert.deepEqual(await simulate(t, trips, 2000), { rtts: [5, 800, null, null], elapsed: 2000 });
});
