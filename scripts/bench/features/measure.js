/**
 * Measures one row in one installation.
 *
 * All calls are prepared first, and one warms the caches. A round then makes its calls one after the other, and waits
 * until the node has finished their background work. Its time is the node's CPU time, minus that of an idle node.
 *
 * There are two rounds, and the result is the lower time. So it lacks the work that a node does once in thousands of
 * calls, such as a merge of the store's tables. sustained.js measures that work.
 */

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../../tests/support/wait.js';
import { BUSY_USERS, PAGE } from './fill.js';
import { Scene } from './scene.js';

const ROUNDS = 2;
const CALLS_PER_ROUND = 10;

/** How the interfaces refuse a request, a route, a field or a command that they do not know. */
const UNKNOWN =
  /is not a frame type|unknown (field|variant)|older than this package|"code":404|\b1004\b|no such (call|operation)|unrecognized subcommand|unexpected argument|HTTP 404/i;

/** @typedef {import('./installation.js').Installation} Installation */
/** @typedef {import('./rows/feature.js').Feature} Feature */
/** @typedef {import('./rows/index.js').Row} Row */
/** @typedef {{ is: 'timed', ms: number } | { is: 'lacking' } | { is: 'failed', reason: string }} Outcome */

/** Makes one call, and checks its answer. @param {Scene} scene @param {Feature} feature @param {unknown} prepared */
async function callOnce(scene, { request, page, pageSize = PAGE, check }, prepared) {
  const answer = await scene.client.call(typeof request === 'function' ? request(scene, prepared) : request);
  const shown = () => JSON.stringify(answer)?.slice(0, 300);

  if (page && answer[page]?.length !== pageSize)
    assert.fail(`the page has ${answer[page]?.length} of ${pageSize} rows: ${shown()}`);
  if (check && !check(answer)) assert.fail(`the answer fails ${check}: ${shown()}`);
}

/** @param {Installation} site @param {number} lag the ms after which the background work has begun */
async function finishBackgroundWork(site, lag) {
  if (lag > 0) await sleep(lag);
  await site.cpu.quiet();
}

/**
 * @param {Scene} scene
 * @param {Feature} feature
 * @param {unknown[]} calls
 * @returns {Promise<{ used: number, idle: number }>} the node's CPU time, and that of an idle node, in ms
 */
async function timeRound(scene, feature, calls) {
  const { site } = scene;
  const before = site.cpu.read();
  const began = performance.now();

  for (const prepared of calls) await until(callOnce(scene, feature, prepared), 'the answer');
  await finishBackgroundWork(site, feature.lag);

  return { used: site.cpu.since(before), idle: site.idleRate * (performance.now() - began) };
}

/** @param {Scene} scene @param {Row} row @returns {Promise<number>} ms per call */
async function timeRow(scene, { feature, via }) {
  const rounds = feature.once ? 1 : ROUNDS;
  const perRound = feature.once ? 1 : Math.min(feature.calls ?? CALLS_PER_ROUND, via.maxCalls ?? Infinity);
  const warmUps = feature.once ? 0 : 1;

  scene.client = await until(via.open(scene), 'the client');
  const shared = await until(Promise.resolve(feature.setUp?.(scene)), 'the set-up');
  const calls = [];
  while (calls.length < warmUps + rounds * perRound)
    calls.push(
      feature.prepare ? await until(Promise.resolve(feature.prepare(scene, shared)), 'a preparation') : shared,
    );
  scene.closeSessions();

  for (const prepared of calls.splice(0, warmUps)) await until(callOnce(scene, feature, prepared), 'the answer');
  await finishBackgroundWork(scene.site, feature.preparationLag);

  const times = [];
  while (calls.length > 0) times.push(await timeRound(scene, feature, calls.splice(0, perRound)));

  // The idle time is subtracted only afterwards, because it is too high for a round that had to wait for a core.
  const [{ used, idle }] = times.toSorted((a, b) => a.used - b.used);
  return Math.max(0, used - idle) / perRound;
}

/** @param {Installation} site @param {Row} row @returns {Promise<Outcome>} */
export async function measure(site, row) {
  const scene = new Scene(site, row.feature.user ?? BUSY_USERS[site.count('row') % BUSY_USERS.length]);
  try {
    return { is: 'timed', ms: await timeRow(scene, row) };
  } catch (error) {
    const reason = String(error).replaceAll(/\s+/g, ' ');
    return site.isBaseline && UNKNOWN.test(reason) ? { is: 'lacking' } : { is: 'failed', reason };
  } finally {
    scene.closeSessions();
    await scene.client.close?.();
  }
}
