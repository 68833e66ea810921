/** The months and days of the console's usage page. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { daysSoFar, recentMonths } from '../console/model/usage.js';

test('the months go back two years, also from the last day of a month', () => {
  const months = recentMonths(Date.parse('2027-03-31T23:59:59Z'));
  assert.deepEqual([...months.slice(0, 4), months.at(-1)], ['2027-03', '2027-02', '2027-01', '2026-12', '2025-04']);
});

test('a future day is listed only if it has figures', () => {
  const others = { activeUsers: 0, newUsers: 0, fileBytes: 0, callMinutes: 0 };
  const days = [0, 0, 5, 0].map((messages, index) => ({ day: `2027-01-0${index + 1}`, messages, ...others }));
  assert.equal(daysSoFar(days, Date.parse('2027-01-02')).length, 3);
  assert.equal(daysSoFar(days, Date.parse('2027-01-04')).length, 4);
});
