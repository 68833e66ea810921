/** Runs the tests of other files in Firefox. */

import { test } from 'node:test';
import { needs } from '../../support/needs.js';
import { firefoxPath } from './browser-paths.js';

/** @param {...string} files relative to tests/browser */
export async function inFirefox(...files) {
  const skip = !firefoxPath && needs('firefox');
  if (skip) return test(`${files.join(' and ')} in Firefox`, { skip });

  process.env.TEST_BROWSER = 'firefox';
  for (const file of files) await import(`../${file}`);
}
