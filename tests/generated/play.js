/** A seed as a test of `npm test` or `npm run test:extended`. */

import assert from 'node:assert/strict';
import { binary } from '../support/node-process.js';
import { ABUSE } from './operations/abuse.js';
import { ENDED_LINKS } from './readers/files.js';
import { READERS } from './readers/index.js';
import { summarise } from './report.js';
import { runSeed } from './run.js';

/** A seed does not reach every rare operation. Far fewer mean that the operations no longer fit the program. */
const ACCEPTED_SHARE = 0.7;

const idle = (report, names) => names.filter((name) => !report.counts.get(name));
const namesOf = (rows) => rows.map(({ name }) => name);

/** What a test can require of a run. Each takes the report, and returns what the run has not reached. */
export const REACH = {
  mostOperations(report) {
    const missing = idle(report, report.operations);
    return missing.length > report.operations.length * (1 - ACCEPTED_SHARE) ? missing : [];
  },
  eachReader: (report) => idle(report, namesOf(READERS)),
  endedLink: (report) => idle(report, [ENDED_LINKS]),
  call: (report) => idle(report, ['call']),
  eachAbuse: (report) => idle(report, namesOf(ABUSE.filter(({ inEveryPhase }) => inEveryPhase))),
};

/**
 * Runs one phase for each of `failures`, and expects no violation.
 *
 * `reach` lists values of `REACH`. The timing of the nodes changes what a seed reaches, so the run adds phases until it
 * has reached them.
 */
export async function play(context, seed, failures, { reach = [], ...options } = {}) {
  const missing = (report) => reach.flatMap((lacking) => lacking(report));
  const defaults = {
    program: binary,
    policy: 'trusted',
    quick: true,
    retention: false,
    signal: context.signal,
  };
  const needsMore = (report) => missing(report).length > 0;

  const report = await runSeed(seed, { ...defaults, failures, phases: failures.length, needsMore, ...options });

  assert.equal(report.violations.length, 0, summarise([report]));
  assert.deepEqual(missing(report), [], 'the run has not reached these');
  const { operations } = report;
  const accepted = operations.length - idle(report, operations).length;
  context.diagnostic(
    `${report.options.phases} phases, in which nodes have accepted ${accepted} of ${operations.length} operations`,
  );
  return report;
}
