/** The seeds of the test command. README.md explains the test, and how to run other seeds. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { COMPARED } from '../services/support/agreement.js';
import { binary } from '../services/support/machine.js';
import { needs } from '../support/needs.js';
import { OPERATIONS } from './operations/index.js';
import { READERS } from './readers/index.js';
import { summarise } from './report.js';
import { runSeed } from './run.js';

/** A seed does not reach every rare operation. Far fewer mean that the operations no longer fit the program. */
const ACCEPTED_SHARE = 0.7;

async function play(context, seed, options) {
  const report = await runSeed(seed, { program: binary, quick: true, signal: context.signal, ...options });
  assert.equal(report.violations.length, 0, summarise([report]));
  const idle = OPERATIONS.filter(({ name }) => !report.counts.get(name)).map(({ name }) => name);
  assert.ok(idle.length <= OPERATIONS.length * (1 - ACCEPTED_SHARE), `no node has accepted: ${idle.join(', ')}`);
  return report;
}

test('with embedded stores, all readers agree with the model after each failure', async (context) => {
  const report = await play(context, 1, { phases: 8, retention: Boolean(process.env.TEST_LONG) });
  assert.deepEqual(
    READERS.filter(({ name }) => !report.counts.get(name)).map(({ name }) => name),
    [],
    'each reader has compared something',
  );
  assert.ok(report.counts.get(COMPARED), 'the nodes have compared their data between the failures');
});

test(
  'all nodes report a planted difference',
  { skip: !process.env.TEST_LONG && 'it takes a minute: set TEST_LONG=1' },
  async (context) => {
    const report = await runSeed(3, { program: binary, quick: true, signal: context.signal, phases: 1, plant: true });
    assert.equal(report.violations.length, 0, summarise([report]));
  },
);

test('with a shared database, all readers agree with the model', { skip: needs('postgres') }, async (context) => {
  await play(context, 2, { phases: 3, postgres: true });
});
