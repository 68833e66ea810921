/** The command for long runs and for single seeds. `scripts/test-generated.sh` starts it. */

import { randomInt } from 'node:crypto';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { binary } from '../support/node-process.js';
import { POLICIES } from './model/policy.js';
import { summarise } from './report.js';
import { DEFAULTS, runSeed } from './run.js';

const USAGE = `Usage: scripts/test-generated.sh [OPTION…]

  --seed N        the first seed. Default: a random one
  --minutes N     begin further seeds for this long. Default: only one seed
  --phases N      phases of each seed. Default: ${DEFAULTS.phases}
  --operations N  operations of a phase before its failure. Default: ${DEFAULTS.operations}
  --failure NAME  use only this failure of failures.js. It can be repeated
  --policy NAME   of the app: ${Object.keys(POLICIES).join(', ')}. Default: the seed chooses
  --postgres      the nodes share a PostgreSQL database
  --program PATH  default: TEST_HONGYAN, or target/debug/hongyan
  --quick         leave out the slow operations and failures
  --plant         end each seed with a real difference, which the nodes have to report
  --no-retention  do not end with retention
  --keep-going    go on after violations, and summarise them by kind
  --verbose       print each step, and how often each operation and reader has counted`;

const text = { type: 'string' };
const flag = { type: 'boolean', default: false };
const { values } = parseArgs({
  options: {
    seed: text,
    minutes: text,
    phases: text,
    operations: text,
    failure: { type: 'string', multiple: true, default: DEFAULTS.failures },
    policy: text,
    program: text,
    postgres: flag,
    quick: flag,
    plant: flag,
    'no-retention': flag,
    'keep-going': flag,
    verbose: flag,
    help: flag,
  },
});

function refuse(why) {
  console.error(`${why}\n\n${USAGE}`);
  process.exit(2);
}

function number(name, otherwise) {
  const value = Number(values[name] ?? otherwise);
  return value >= 0 ? value : refuse(`--${name} must be a number`);
}

if (values.policy && !Object.hasOwn(POLICIES, values.policy)) refuse(`there is no policy ${values.policy}`);

if (values.help) {
  console.log(USAGE);
  process.exit(0);
}

const interrupt = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => interrupt.abort());
const began = Date.now();
const seconds = () => ((Date.now() - began) / 1000).toFixed(1);
const end = began + number('minutes', 0) * 60_000;
const options = {
  program: resolve(values.program ?? binary),
  phases: number('phases', DEFAULTS.phases),
  operations: number('operations', DEFAULTS.operations),
  failures: values.failure,
  policy: values.policy,
  postgres: values.postgres,
  quick: values.quick,
  plant: values.plant,
  retention: !values['no-retention'],
  keepGoing: values['keep-going'],
  onStep: (step) => values.verbose && console.log(`${seconds().padStart(7)} s  ${step}`),
  signal: interrupt.signal,
};

const reports = [];
const hasFailed = () => reports.some((report) => report.violations.length > 0);
let seed = number('seed', randomInt(1_000_000));
let isBroken = false;
try {
  do {
    const report = await runSeed(seed, options);
    reports.push(report);
    console.log(
      `seed ${seed} (${report.policy.name}): ${report.violations.length} violations, at most ${report.peakMib} MiB per node (${seconds()} s so far)`,
    );
    if (values.verbose) console.log(Object.fromEntries([...report.counts].sort()));
    seed += 1;
  } while (Date.now() < end && (options.keepGoing || !hasFailed()));
} catch (error) {
  isBroken = true;
  console.error(interrupt.signal.aborted ? `seed ${seed}: interrupted` : error);
}
if (hasFailed()) console.log(`\n${summarise(reports)}`);
// Steps of a seed that has stopped may still wait for its nodes.
process.stdout.write('', () => process.exit(isBroken || hasFailed() ? 1 : 0));
