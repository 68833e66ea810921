/**
 * The months and the columns of an app's usage. All days are in UTC.
 */

/** The months that can be chosen. The node keeps the figures for two years. */
const MONTHS = 24;

/** @type {(keyof import('../types.js').Figures)[]} */
export const FIGURES = ['messages', 'activeUsers', 'newUsers', 'fileBytes', 'callMinutes'];

/** Such as `2027-01-31`. @param {number} at */
export const dayOf = (at) => new Date(at).toISOString().slice(0, 10);

/** The month of `now` and the earlier ones, newest first, such as `2027-01`. @param {number} now */
export function recentMonths(now) {
  const date = new Date(now);
  const start = (/** @type {number} */ back) => Date.UTC(date.getUTCFullYear(), date.getUTCMonth() - back);
  return Array.from({ length: MONTHS }, (_, back) => dayOf(start(back)).slice(0, 7));
}

/**
 * The days that have begun. A later one stays if it has figures, because the browser's clock can be behind.
 * @param {import('../types.js').UsageDay[]} days
 * @param {number} now
 */
export function daysSoFar(days, now) {
  const last = days.findLastIndex((one) => one.day <= dayOf(now) || FIGURES.some((name) => one[name] > 0));
  return days.slice(0, last + 1);
}
