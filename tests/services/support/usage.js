/** Reads the usage of the app of the tests. */

import { callPlain } from '../../support/server-api.js';

export const DAY = 86_400_000;
export const NOTHING = { messages: 0, activeUsers: 0, newUsers: 0, fileBytes: 0, callMinutes: 0 };

export const dayOf = (at) => new Date(at).toISOString().slice(0, 10);

/** The totals of the days around now, so that a test can run at midnight. */
export async function recentUsage(node, options) {
  const period = { from: dayOf(Date.now() - 2 * DAY), to: dayOf(Date.now() + DAY) };
  return (await callPlain(node, 'usage/get', period, options)).total;
}
