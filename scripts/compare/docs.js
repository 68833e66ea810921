/** Writes the results into the documentation. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { chart } from './chart.js';
import { summary } from './tables.js';

const BEGIN = '<!-- The tables are from scripts/compare.sh -->';
const END = '<!-- End of the tables -->';

/**
 * Replaces the tables in `performance.md`, and `comparison.svg`.
 *
 * @param {import('./results.js').Results} results
 * @param {string} directory
 */
export function publish(results, directory) {
  const path = join(directory, 'performance.md');
  const text = readFileSync(path, 'utf8');
  const begin = text.indexOf(BEGIN);
  const end = text.indexOf(END, begin);
  if (begin < 0 || end < 0) throw new Error(`${path} needs the lines ${BEGIN} and ${END}`);
  writeFileSync(
    path,
    `${text.slice(0, begin)}${BEGIN}\n\n${summary(results, { isShort: true })}\n\n${text.slice(end)}`,
  );
  writeFileSync(join(directory, 'comparison.svg'), chart(results));
}
