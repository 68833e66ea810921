/** Checks of accessibility with axe-core. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

/** Only pages run it. Importing the package would also compile it here. */
const AXE = readFileSync(new URL(import.meta.resolve('axe-core/axe.min.js')), 'utf8');

/** @param {import('playwright-core').Page} page @param {string} name of what the page shows */
export async function assertAccessible(page, name) {
  if (!(await page.evaluate('Boolean(window.axe)'))) await page.evaluate(`${AXE}\n;undefined`);

  const violations = await page.evaluate(async () => {
    const { violations } = await window.axe.run({ resultTypes: ['violations'], preload: false });
    return violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id} ${node.target} ${node.failureSummary}`));
  });
  assert.deepEqual(violations, [], name);
}
