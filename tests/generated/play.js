/** A seed as a test of `npm test` or `npm run test:extended`. */

import assert from 'node:assert/strict';
import { binary } from '../support/node-process.js';
import { summarise } from './report.js';
import { runSeed } from './run.js';

/** A seed does not reach every rare operation. Far fewer mean that the operations no longer fit the program. */
const ACCEPTED_SHARE = 0.7;

/** Runs one phase for each of `failures`, and expects no violation. */
export async function play(context, seed, failures, options) {
  const defaults = { program: binary, policy: 'trusted', quick: true, retention: false, signal: context.signal };
  const report = await runSeed(seed, { ...defaults, failures, phases: failures.length, ...options });
  assert.equal(report.violations.length, 0, summarise([report]));
  return report;
}

export function assertMostOperationsAccepted(context, report) {
  const { operations } = report;
  const idle = operations.filter((name) => !report.counts.get(name));
  context.diagnostic(`nodes have accepted ${operations.length - idle.length} of ${operations.length} operations`);
  assert.ok(idle.length <= operations.length * (1 - ACCEPTED_SHARE), `no node has accepted: ${idle.join(', ')}`);
}
