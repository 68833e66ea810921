/** Runs the tests of a file in Firefox. */

import { test } from 'node:test';

/** @param {string} file in the directory of the tests */
export async function inFirefox(file) {
  process.env.TEST_BROWSER = 'firefox';
  const { firefoxPath } = await import('./browser.js');
  if (firefoxPath) await import(`../${file}`);
  else test(`${file} in Firefox`, { skip: 'Firefox is not installed' });
}
