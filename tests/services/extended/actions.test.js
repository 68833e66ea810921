/**
 * Each action has the same effects through each entry point (`docs/decisions/actions.md`).
 *
 * A new entry point needs a step in a row of the table, or a place in a list of `actions/entry-points.js`.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { CONVERSATIONS } from '../actions/conversations.js';
import { COPIES } from '../actions/copies.js';
import { perform } from '../actions/effects.js';
import { WITHOUT_ROW, discover } from '../actions/entry-points.js';
import { FAULTS } from '../actions/faults.js';
import { GROUPS } from '../actions/groups.js';
import { MEMBERS } from '../actions/members.js';
import { BROADCASTS, MESSAGES } from '../actions/messages.js';
import { MODERATION } from '../actions/moderation.js';
import { PLAIN_CONVERSATIONS } from '../actions/plain-conversations.js';
import { PublicStage, Stage } from '../actions/stage.js';
import { USERS } from '../actions/users.js';

const TABLE = [...USERS, ...GROUPS, ...MEMBERS, ...MESSAGES, ...CONVERSATIONS];
const PUBLIC_ROWS = [...MODERATION, ...PLAIN_CONVERSATIONS];
const ROWS = [...BROADCASTS, ...TABLE, ...PUBLIC_ROWS];
const WAYS = ROWS.flatMap(({ ways }) => ways);
const stage = new Stage();

before(() => stage.start());
after(() => stage.stop());

/** Reports each trial as a subtest. */
async function compare(t, trials) {
  for (const { row, way, error, result, actual, expected } of trials) {
    await t.test(`${row.action}: ${way.entryPoint}`, () => {
      assert.ifError(error);
      assert.ok(result.isDone || expected.isRefused, `refused: ${JSON.stringify(result.answer)}`);
      assert.deepEqual(actual, expected);
    });
  }
}

test('an action has the same effects through each entry point', async (t) => {
  for (const rows of [BROADCASTS, TABLE]) await compare(t, await perform(stage, rows));
});

test('an action in a public app has the same effects through each entry point', async (t) => {
  const publicStage = new PublicStage();
  t.after(() => publicStage.stop());
  await publicStage.start();
  await compare(t, await perform(publicStage, PUBLIC_ROWS));
});

test('each entry point is in a row or in a list', async (t) => {
  const found = await discover(stage);
  const inRows = new Set(WAYS.flatMap((way) => [...way.earlier, way]).map(({ entryPoint }) => entryPoint));
  t.diagnostic(`${found.length} entry points, ${inRows.size} of them in ${ROWS.length} rows with ${WAYS.length} ways`);
  const known = [...inRows, ...WITHOUT_ROW];
  const problems = {
    withoutRow: found.filter((name) => !known.includes(name)),
    notFound: known.filter((name) => !found.includes(name)),
    listedTwice: known.filter((name, index) => known.indexOf(name) !== index),
  };
  assert.deepEqual(problems, { withoutRow: [], notFound: [], listedTwice: [] });
});

test('each intended difference is documented', () => {
  const read = (page) => readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8').replace(/\s+/g, ' ');
  const differences = [...new Set(WAYS.flatMap((way) => way.differences))];
  const missing = differences.filter(({ page, quotation }) => !read(page).includes(quotation));
  assert.deepEqual(
    missing.map(({ page, quotation }) => `${page}: ${quotation}`),
    [],
  );
});

test('rules hold across actions', { concurrency: 8 }, async (t) => {
  await Promise.all(Object.entries({ ...FAULTS, ...COPIES }).map(([name, run]) => t.test(name, () => run(stage))));
});
