/**
 * The latency of chat and the memory of a node during a check, backups and a purge. Linux only.
 *
 *     TEST_HONGYAN=target/release/hongyan node scripts/bench/upkeep.js [--messages 5000000] [--rate 2000] [--rounds 3] [--seconds 5]
 *
 * It measures with a tenth of the messages, and then with all. Their texts have 200 bytes. Each job follows `--seconds` of chat alone.
 * A refused message ends the benchmark.
 */

import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { idle, memory, messageId, openSession, percentile, report, sendFrame, startNode } from './support/api-load.js';
import { options } from './support/webhooks.js';

const PAIRS = 20;
const { messages, rate, rounds, seconds } = options({ messages: 5_000_000, rate: 2000, rounds: 3, seconds: 5 });
const node = await startNode();
const backups = join(node.directory, 'backups');

// An error in a session does not reach `finally`.
process.on('exit', () => node.process.kill('SIGKILL'));

/** @param {string[]} words */
function command(...words) {
  const flags = ['--data', node.data, '--admin-listen', new URL(node.admin).host];
  return promisify(execFile)(node.binary, [...flags, ...words], { env: node.environment });
}

/** @returns {Promise<{items: number, backup?: {at?: number}}>} */
const status = async () => (await fetch(`${node.admin}/status`)).json();

/** Each job gets a new process, so that its memory is not that of an earlier one. @param {boolean} [hasSchedule] */
async function restart(hasSchedule = false) {
  await node.end('SIGTERM');
  rmSync(backups, { recursive: true, force: true });
  mkdirSync(backups);
  execFileSync('sync', ['--file-system', backups]);
  Object.assign(node.environment, { HONGYAN_STORE_SCRUB: '0', HONGYAN_BACKUP_TO: hasSchedule ? backups : '' });
  await node.start();
  if (!hasSchedule) await idle(node);
}

/** Sends messages at `rate` until `stop` is called, which returns their times. */
async function startChat() {
  const run = Date.now();
  const open = (/** @type {string} */ role) =>
    Promise.all(Array.from({ length: PAIRS }, (_, n) => openSession(node, 'b', `${role}${run}-${n}`)));
  const [senders, receivers] = [await open('sender'), await open('receiver')];
  /** From send to receive, ms. @type {number[]} */
  const times = [];
  for (const receiver of receivers)
    receiver.onFrame = ({ t, m }) =>
      void (t === 'msg' && times.push(performance.now() - parseFloat(m.content.content)));
  const frame = (/** @type {number} */ n) =>
    sendFrame(`receiver${run}-${n}`, `${performance.now()} `.padEnd(200, 'and so on '));
  const began = performance.now();
  let sent = 0;
  const timer = setInterval(() => {
    for (; sent < ((performance.now() - began) * rate) / 1000; sent++)
      senders[sent % PAIRS].send([frame(sent % PAIRS)]);
  }, 1);
  const stop = () => {
    clearInterval(timer);
    for (const session of [...senders, ...receivers]) session.close();
    return times;
  };
  await sleep(500);
  times.length = 0;
  return { stop };
}

/** A purge would skip a log without deletions. */
async function recall() {
  const session = await openSession(node, 'b', 'ann');
  const id = messageId(Date.now());
  const message = { ...sendFrame('bo', 'wrong'), id };
  for (const frame of [message, { t: 'recall', r: 1, kind: 1, target: 'bo', cid: id }]) {
    await new Promise((resolve) => {
      session.onFrame = ({ t }) => void (t === 'ok' && resolve(undefined));
      session.send([frame]);
    });
  }
  session.close();
}

/** @type {Record<string, () => Promise<unknown>>} */
const JOBS = {
  verify: () => command('verify'),
  backup: () => command('backup', join(backups, 'now')),
  'scheduled backup': async () => {
    while (!(await status()).backup?.at) await sleep(200);
  },
  purge: () => recall().then(() => command('purge')),
};

/** @param {string} job @returns {Promise<Record<string, number>>} */
async function measure(job) {
  await restart();
  const alone = await startChat();
  await sleep(seconds * 1000);
  const usual = percentile(alone.stop(), 0.99);
  if (job === 'scheduled backup') await restart(true);
  const chat = await startChat();
  let peak = 0;
  const timer = setInterval(() => (peak = Math.max(peak, memory(node.process.pid))), 20);
  const began = performance.now();
  await JOBS[job]().finally(() => clearInterval(timer));
  const [took, during] = [(performance.now() - began) / 1000, chat.stop()];
  if (during.length === 0) throw new Error(`${job} has ended at once. Raise --messages`);
  return {
    seconds: took,
    'p99 without it, ms': usual,
    'ratio of the p99': percentile(during, 0.99) / usual,
    'slowest message, ms': percentile(during, 1),
    'memory of the node, MiB': peak,
  };
}

try {
  for (const size of [messages / 10, messages]) {
    await restart();
    const load = ['--url', node.url, '--app', 'a', '--pairs', '200', '--warmup', '0', '--no-echo'];
    for (let left; (left = size - (await status()).items) > 0;)
      await command('bench', ...load, '--seconds', `${Math.ceil(left / 400_000)}`);
    await idle(node);
    console.log(`${(await status()).items} items: minimum / median / maximum`);
    for (const job of Object.keys(JOBS)) {
      const results = [];
      while (results.length < rounds) results.push(await measure(job));
      for (const figure of Object.keys(results[0]))
        report(
          `${job}: ${figure}`,
          results.map((result) => result[figure]),
          1,
        );
    }
  }
} finally {
  await node.remove();
}
