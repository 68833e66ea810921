/**
 * The delay of streamed text from its writer to its reader, with the node on one core. Linux only.
 *
 *     TEST_HONGYAN=target/release/hongyan node scripts/bench/streams.js [--streams 500] [--rate 20] [--seconds 5] [--rounds 3]
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { cpuTime, openSession, percentile, report, sendFrame, startNode } from './support/api-load.js';

const option = (/** @type {string} */ value) => /** @type {const} */ ({ type: 'string', default: value });
const { values } = parseArgs({
  options: { streams: option('500'), rate: option('20'), seconds: option('5'), rounds: option('3') },
});
const [streams, rate, seconds, rounds] = [values.streams, values.rate, values.seconds, values.rounds].map(Number);
const node = await startNode(true);

try {
  /** @type {number[]} */
  let delays = [];
  /** @type {Awaited<ReturnType<typeof openSession>>[]} */
  const writers = [];
  for (let n = 0; n < streams; n++) {
    const reader = await openSession(node, 'a', `reader${n}`, { streams: true });
    reader.onFrame = (frame) => frame.t === 'piece' && delays.push(performance.now() - Number(frame.text));
    writers.push(await openSession(node, 'a', `writer${n}`));
  }
  const results = [];
  for (let round = 0; round < rounds; round++) {
    const heads = writers.map((_, n) => sendFrame(`reader${n}`, ''));
    const [start, cpu, total] = [performance.now(), cpuTime(node), streams * rate * seconds];
    const own = process.cpuUsage();
    delays = [];
    for (let sent = 0; sent < total; await sleep(1)) {
      for (; sent < Math.min(total, ((performance.now() - start) * streams * rate) / 1000); sent++) {
        // The time at which the piece was due, so that a late load generator does not hide delays.
        const text = (start + (sent * 1000) / (streams * rate)).toFixed(2);
        writers[sent % streams].send([
          { ...heads[sent % streams], t: 'piece', seq: Math.floor(sent / streams) + 1, text },
        ]);
      }
    }
    for (let waited = 0; delays.length < total && waited < 100; waited++) await sleep(50);
    if (delays.length !== total) throw new Error(`${delays.length} of ${total} pieces have arrived`);
    const { user, system } = process.cpuUsage(own);
    results.push({
      own: (user + system) / total,
      p50: percentile(delays, 0.5),
      p99: percentile(delays, 0.99),
      cpu: (cpuTime(node) - cpu) / total,
    });
    writers.forEach((writer, n) => writer.send([{ ...heads[n], again: true }]));
    await sleep(500);
  }
  console.log(`${streams} streams of ${rate} pieces a second; minimum / median / maximum`);
  report(
    'p50, ms',
    results.map(({ p50 }) => p50),
    1,
  );
  report(
    'p99, ms',
    results.map(({ p99 }) => p99),
    1,
  );
  report(
    'server CPU per piece, µs',
    results.map(({ cpu }) => cpu),
    1,
  );
  report(
    'CPU of this script per piece, µs',
    results.map(({ own }) => own),
    1,
  );
} finally {
  await node.remove();
}
process.exit();
