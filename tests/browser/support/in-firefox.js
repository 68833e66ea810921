/** Runs the tests of a file in Firefox. */

import { test } from 'node:test';
import { needs } from '../../support/needs.js';
import { firefoxPath } from './browser-paths.js';

/** @param {string} file in the directory of the tests */
export async function inFirefox(file) {
  const skip = !firefoxPath && needs('firefox');
  if (skip) return test(`${file} in Firefox`, { skip });

  process.env.TEST_BROWSER = 'firefox';
  await import(`../${file}`);
}
