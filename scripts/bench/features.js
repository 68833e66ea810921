/**
 * The CPU time of a node for each feature through each interface, in a small installation and in one of ten times its
 * size. Linux only. It needs `php` and `python3`.
 *
 *     TEST_HONGYAN=target/release/hongyan node scripts/bench/features.js [--size 500] [--seed N] [--only TEXT] [--baseline PROGRAM]
 *
 * | option | |
 * | --- | --- |
 * | `--size` | the scale of the small installation, at least 100. features/fill.js describes its data |
 * | `--seed` | chooses ids, members and texts. Default: a new one, which the report names |
 * | `--only` | runs the rows whose "feature (interface)" contains this text. Can be repeated |
 * | `--baseline` | also measures this program, on the same data and at the same time |
 *
 * features/rows/ has the rows, and features/measure.js the method. Each result goes to the standard error at once, and
 * the report to the standard output. The exit code is 1 if a row has failed.
 *
 * Not covered:
 *
 * - several nodes, PostgreSQL, buckets, TLS, webhooks, the public policy, and tokens with a scope;
 * - delivery to many connected devices, and the media of calls;
 * - link previews, voice conversion, OpenID Connect, invitations' sign-in, devices, broadcasts, and message logs;
 * - requests and calls that differ little from one with a row, such as most that undo a change;
 * - commands for apps, certificates, clusters and repairs;
 * - the CPU time of clients and commands, and reads with empty caches;
 * - the code of RongCloud's web SDK, and its long polling. The test kit's client sends its requests over WebSocket.
 */

import { randomInt } from 'node:crypto';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { binary } from '../../tests/support/node-process.js';
import { MIN_SIZE, fill } from './features/fill.js';
import { Installation } from './features/installation.js';
import { measure } from './features/measure.js';
import { hasFailed, progressLine, report } from './features/report.js';
import { ROWS, labelOf } from './features/rows/index.js';

const GROWTH = 10;

const { values } = parseArgs({
  options: {
    size: { type: 'string', default: '500' },
    seed: { type: 'string', default: String(randomInt(2 ** 31)) },
    only: { type: 'string', multiple: true, default: [''] },
    baseline: { type: 'string' },
  },
});
const size = Number(values.size);
const seed = Number(values.seed);
if (!Number.isInteger(size) || size < MIN_SIZE) throw new Error(`--size needs a whole number from ${MIN_SIZE}`);
if (!Number.isInteger(seed)) throw new Error('--seed needs a whole number');

const rows = ROWS.filter((row) => values.only.some((text) => labelOf(row).includes(text)));
if (rows.length === 0) throw new Error('no row matches --only');

const programs = values.baseline ? [binary, resolve(values.baseline)] : [binary];
const sites = programs.flatMap((program, index) =>
  [size, GROWTH * size].map((size) => new Installation({ program, size, seed, isBaseline: index > 0 })),
);

/** A signal and the end of the run can both ask for it. @type {Promise<unknown> | undefined} */
let removal;
const removeSites = () => (removal ??= Promise.all(sites.map((site) => site.remove())));
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => removeSites().finally(() => process.exit(1)));

/** @type {import('./features/report.js').Result[]} */
const results = [];
try {
  console.error(`Filling the sizes ${size} and ${GROWTH * size} from the seed ${seed}`);
  await Promise.all(sites.map((site) => site.start()));
  await Promise.all(sites.map(fill));
  await Promise.all(sites.map((site) => site.measureIdleRate()));
  console.error(`Idle nodes use ${sites.map((site) => (1000 * site.idleRate).toFixed(1)).join(', ')} ms a second`);

  for (const row of rows) {
    const [small, large, ...baseline] = await Promise.all(sites.map((site) => measure(site, row)));
    const result = { row, small, large, baseline };
    results.push(result);
    console.error(`${Math.round(process.uptime())} s, ${results.length}/${rows.length} ${progressLine(result)}`);
  }
} finally {
  await removeSites();
}

console.log(`Sizes ${size} and ${GROWTH * size}, seed ${seed}. CPU time of the node for one call, in ms.\n`);
console.log(report(results));
process.exitCode = results.some(hasFailed) ? 1 : 0;
