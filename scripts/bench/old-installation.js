/**
 * What each read and each job costs in an old installation, while users send `--rate` messages a second. Linux only.
 *
 *     cargo build --release --workspace
 *     TEST_HONGYAN=target/release/hongyan node scripts/bench/old-installation.js [--messages 3000000,30000000] [--directory PATH] [--postgres] [--baseline PROGRAM]
 *
 * `hongyan-fill` (tools/fill) has to be beside the program. It writes a year of chat into a store of each size: 100,000
 * users, groups of 3 to 10,000 members, English and Chinese texts of 120 bytes, read marks, recalls and erasures. With
 * `--directory`, the stores stay there, and a further run continues or reuses them. Otherwise, they are deleted. A
 * million messages need 0.5 GB, and as much again for the backups.
 *
 * `--jobs` selects jobs by name. Each one follows `--seconds` of chat alone, whose p99 is the usual one. A refused
 * message ends the benchmark. The node has a lower priority than this script, so that the latency is that of the node.
 * The job `new node` stores its data in TMPDIR. Give it a disk of its own, because its writes delay the fsyncs of the
 * measured node. `--derive` then damages a derived table, and measures its repair. Figures are the minimum, median and
 * maximum of `--rounds`, and the ratio of the median to that of the first size. With `--baseline`, the script first
 * measures that program, and divides by its figures instead. It needs its own `hongyan-fill` beside it.
 */

import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { startChat } from './old-installation/chat.js';
import { Installation } from './old-installation/installation.js';
import { JOBS, measureJob, startAfterPurge } from './old-installation/jobs.js';
import { Readers } from './old-installation/reads.js';
import { memory, percentile } from './support/api-load.js';

/** @typedef {Record<string, number>} Figures */

const { values } = parseArgs({
  options: {
    messages: { type: 'string', default: '3000000,30000000' },
    users: { type: 'string', default: '100000' },
    readers: { type: 'string', default: '100' },
    rate: { type: 'string', default: '2300' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '10' },
    jobs: { type: 'string', default: Object.keys(JOBS).join(',') },
    directory: { type: 'string' },
    baseline: { type: 'string' },
    derive: { type: 'boolean', default: false },
    postgres: { type: 'boolean', default: false },
  },
});
const [users, rate, rounds, seconds] = [values.users, values.rate, values.rounds, values.seconds].map(Number);
const jobs = values.jobs.split(',').filter(Boolean);
const unknown = jobs.find((name) => !(name in JOBS));
if (unknown) throw new Error(`${unknown} is no job. There are: ${Object.keys(JOBS).join(', ')}`);

/** The medians of the first size. @type {Map<string, number>} */
const firstMedians = new Map();

/** @param {string} topic @param {Figures[]} results one for each round */
function print(topic, results) {
  for (const name of Object.keys(results[0])) {
    const label = `${topic}: ${name}`;
    const all = results.map((result) => result[name]);
    const [least, median, most] = [0, 0.5, 1].map((share) => percentile(all, share));
    const first = firstMedians.get(label);
    if (first === undefined) firstMedians.set(label, median);

    const range = (all.length > 1 ? [least, median, most] : [median]).map((value) => Number(value.toPrecision(3)));
    const ratio = first ? `${(median / first).toFixed(2)} times` : '';
    console.log(`${label.padEnd(58)} ${range.join(' / ').padEnd(24)} ${ratio}`);
  }
}

/** @param {string} topic @param {number} count @param {() => Promise<Figures>} measure */
async function repeat(topic, count, measure) {
  const results = [];
  while (results.length < count) results.push(await measure());
  print(topic, results);
}

/** @param {Installation} installation */
async function measureReads(installation) {
  const readers = new Readers(installation, Number(values.readers));
  print('before any read', [await readers.prepare()]);

  await repeat('start', rounds, async () => ({ seconds: await installation.restart() }));
  await repeat('reads', rounds, async () => {
    const chat = await startChat(installation, rate);
    const figures = await readers.measure();
    const send = percentile(chat.stop(), 0.95);
    return { 'p95 of send, ms': send, ...figures, 'memory of the node, MiB': memory(installation.node.process.pid) };
  });
}

/** @param {number} messages @param {string} [baseline] */
async function measure(messages, baseline) {
  console.log(`\n${messages.toLocaleString('en')} messages${baseline ? ', baseline' : ''}`);
  const { directory, postgres } = values;
  const installation = new Installation({ messages, users, directory, postgres, baseline });
  try {
    print('fill', [await installation.fill()]);
    await measureReads(installation);
    for (const name of jobs.filter((job) => !values.postgres || !JOBS[job].needsFiles)) {
      const count = JOBS[name].readsAll ? 1 : rounds;
      await repeat(name, count, () => measureJob(installation, JOBS[name], { rate, seconds }));
    }
    if (!values.postgres) await repeat('start after a purge', rounds, () => startAfterPurge(installation));
    if (values.derive) print('deriving the tables', [{ seconds: await installation.deriveTables() }]);
  } finally {
    await installation.remove();
  }
}

for (const messages of values.messages.split(',').map(Number)) {
  if (values.baseline) {
    firstMedians.clear();
    await measure(messages, resolve(values.baseline));
  }
  await measure(messages);
}
