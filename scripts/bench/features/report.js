/** The results as a table in Markdown, worst first. */

import { labelOf } from './rows/index.js';

/** @typedef {import('./measure.js').Outcome} Outcome */
/**
 * @typedef {object} Result
 * @property {import('./rows/index.js').Row} row
 * @property {Outcome} small
 * @property {Outcome} large
 * @property {Outcome[]} baseline its small and large installation, or nothing
 */

/** Shorter times are within the noise of the idle node. A ratio takes them as this. */
const RESOLUTION_MS = 0.02;

/** @param {Outcome} over @param {Outcome} under @returns {number | undefined} */
function ratio(over, under) {
  if (over.is !== 'timed' || under.is !== 'timed') return undefined;
  return Math.max(over.ms, RESOLUTION_MS) / Math.max(under.ms, RESOLUTION_MS);
}

/** @param {Result} result @returns {string[]} */
function reasons({ small, large, baseline }) {
  const names = ['small', 'large', 'small baseline', 'large baseline'];
  return [small, large, ...baseline].flatMap((outcome, index) =>
    outcome.is === 'failed' ? [`${names[index]}: ${outcome.reason}`] : [],
  );
}

/** @param {Result} result */
export const hasFailed = (result) => reasons(result).length > 0;

/** The time in the large installation, multiplied by its growth. A failure is worse than any time. @param {Result} result */
function badness(result) {
  if (hasFailed(result) || result.large.is !== 'timed') return Number.MAX_VALUE;
  return result.large.ms * Math.max(1, ratio(result.large, result.small) ?? 1);
}

/** @param {Outcome} outcome */
function timeCell(outcome) {
  if (outcome.is === 'failed') return 'FAILED';
  if (outcome.is === 'lacking') return 'lacks it';
  return outcome.ms.toFixed(outcome.ms < 10 ? 2 : 0);
}

/** @param {Result} result @returns {string[]} */
function figures({ small, large, baseline }) {
  /** @type {(small: Outcome, large: Outcome) => string[]} */
  const cells = (small, large) => [timeCell(small), timeCell(large), ratio(large, small)?.toFixed(1) ?? ''];
  if (baseline.length === 0) return cells(small, large);
  return [...cells(small, large), ...cells(baseline[0], baseline[1]), ratio(large, baseline[1])?.toFixed(2) ?? ''];
}

/** @param {Result} result */
export function progressLine(result) {
  return [`${labelOf(result.row)}: ${figures(result).join(' | ')}`, ...reasons(result)].join('\n    ');
}

/** @param {string[][]} lines the first is the head */
function table(lines) {
  const widths = lines[0].map((_, column) => Math.max(3, ...lines.map((cells) => cells[column].length)));
  const rule = widths.map((width) => '-'.repeat(width));
  const format = (/** @type {string[]} */ cells) => cells.map((cell, column) => cell.padEnd(widths[column]));
  return lines.toSpliced(1, 0, rule).map((cells) => `| ${format(cells).join(' | ')} |`);
}

/** @param {Result[]} results @returns {string} */
export function report(results) {
  const head = ['feature', 'interface', 'page', 'small', 'large', 'growth'];
  if (results[0].baseline.length > 0) head.push('baseline, small', 'large', 'growth', 'large to baseline');

  const lines = results
    .toSorted((a, b) => badness(b) - badness(a))
    .map((result) => {
      const { feature, via } = result.row;
      return [feature.name, via.name, feature.page ? 'yes' : '', ...figures(result)];
    });
  const failures = results.flatMap((result) => reasons(result).map((text) => `FAILED ${labelOf(result.row)}, ${text}`));
  const legend = 'The order is that of "large" times "growth". A row with "page" returns a full page at both sizes.';
  return [...table([head, ...lines]), '', legend, ...failures].join('\n');
}
