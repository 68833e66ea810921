/**
 * Runs the tests of a directory: `node run.js .` or `node run.js extended`.
 *
 * `node --test` would start the files in alphabetical order, and a long one at the end would leave the other cores idle.
 */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { run } from 'node:test';
import { spec } from 'node:test/reporters';
import { DEADLINE } from '../support/wait.js';

/** Files that take long, or that wait for timeouts. */
const FIRST = /^(console|firefox-.*|vendor-regions|vendor-sdks|examples)\.test\.js$/;

const directory = join(import.meta.dirname, process.argv[2]);
const names = readdirSync(directory).filter((name) => name.endsWith('.test.js'));
const ordered = [...names.filter((name) => FIRST.test(name)), ...names.filter((name) => !FIRST.test(name))];

// The timeout applies to a whole file. It only ends one that hangs outside of its tests.
run({ files: ordered.map((name) => join(directory, name)), concurrency: 2, timeout: 10 * DEADLINE })
  .on('test:fail', () => (process.exitCode = 1))
  .compose(new spec())
  .pipe(process.stdout);
