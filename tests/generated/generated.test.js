/**
 * The seeds of the main part. extended/ has the other failures. README.md explains the test, and how to run other
 * seeds.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { COMPARED } from '../services/support/agreement.js';
import { needs } from '../support/needs.js';
import { REACH, play } from './play.js';

test('with embedded stores, all readers agree with the model after a partition and a purge', async (context) => {
  const reach = [REACH.mostOperations, REACH.eachReader, REACH.endedLink, REACH.call];
  const report = await play(context, 26, ['cut the links', 'erase and purge'], { reach });
  assert.ok(report.counts.get(COMPARED), 'the nodes have compared their data between the failures');
});

test(
  'in a public app with a shared database, an abusive user achieves nothing, a well-meaning one meets no wall, and all readers agree with the model after a kill',
  { skip: needs('postgres') },
  async (context) => {
    const options = { policy: 'public', postgres: true, operations: 40, reach: [REACH.eachAbuse] };
    await play(context, 3, ['kill and restart at once'], options);
  },
);
