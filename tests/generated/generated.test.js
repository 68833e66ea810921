/** The seeds of the main part. extended/ has the other failures. README.md explains the test, and how to run other seeds. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { COMPARED } from '../services/support/agreement.js';
import { needs } from '../support/needs.js';
import { ABUSE } from './operations/abuse.js';
import { assertMostOperationsAccepted, play } from './play.js';
import { READERS } from './readers/index.js';

test('with embedded stores, all readers agree with the model after a partition and a purge', async (context) => {
  const report = await play(context, 24, ['cut the links', 'erase and purge']);
  assertMostOperationsAccepted(context, report);
  assert.deepEqual(
    READERS.filter(({ name }) => !report.counts.get(name)).map(({ name }) => name),
    [],
    'each reader has compared something',
  );
  assert.ok(report.counts.get(COMPARED), 'the nodes have compared their data between the failures');
});

test(
  'in a public app with a shared database, an abusive user achieves nothing, and all readers agree with the model after a kill',
  { skip: needs('postgres') },
  async (context) => {
    const options = { policy: 'public', postgres: true, operations: 40 };
    const { counts } = await play(context, 2, ['kill and restart at once'], options);
    assert.deepEqual(
      ABUSE.filter(({ name, inEveryPhase }) => inEveryPhase && !counts.get(name)).map(({ name }) => name),
      [],
      'nodes have refused each kind of abuse',
    );
  },
);
