/**
 * Signed calls of `message/private/publish` per second, with the node on one core. Linux only.
 *
 *     TEST_HONGYAN=target/release/hongyan node scripts/bench/publish.js [--seconds 4] [--rounds 3]
 */

import { parseArgs } from 'node:util';
import { callMany, cpuTime, report, startNode } from './support/api-load.js';

const { values } = parseArgs({
  options: { seconds: { type: 'string', default: '4' }, rounds: { type: 'string', default: '3' } },
});
const content = encodeURIComponent(JSON.stringify({ content: 'x'.repeat(200) }));
const node = await startNode(true);

/** @param {string} path @param {(number: number) => string} body @param {number} seconds */
async function measure(path, body, seconds) {
  const [start, cpu] = [performance.now(), cpuTime(node)];
  const calls = await callMany(node, 'a', path, (number) =>
    performance.now() - start < seconds * 1000 ? body(number) : undefined,
  );
  return { rate: (calls * 1000) / (performance.now() - start), cpu: (cpuTime(node) - cpu) / calls };
}

try {
  const message = (/** @type {number} */ number) =>
    `fromUserId=shop&toUserId=u${number % 10_000}&objectName=RC:TxtMsg&content=${content}`;
  await measure('message/private/publish', message, 1);
  const rounds = [];
  for (let round = 0; round < Number(values.rounds); round++) {
    const publish = await measure('message/private/publish', message, Number(values.seconds));
    rounds.push({ publish, empty: await measure('user/checkOnline', () => 'userId=ann', Number(values.seconds) / 2) });
  }
  console.log('minimum / median / maximum');
  report(
    'publishes per second',
    rounds.map(({ publish }) => publish.rate),
    0,
  );
  report(
    'server CPU per publish, µs',
    rounds.map(({ publish }) => publish.cpu),
    1,
  );
  report(
    'CPU per publish, relative to a call that stores nothing',
    rounds.map(({ publish, empty }) => publish.cpu / empty.cpu),
  );
} finally {
  await node.remove();
}
