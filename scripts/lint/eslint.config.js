/**
 * ESLint's recommended rules for all JavaScript files, except those in `exempt.txt`. Paths begin at the root of the
 * repository.
 */

import { readFileSync } from 'node:fs';
import js from '@eslint/js';
import globals from 'globals';

/** The files of the first release. Do not add to this list. */
const exempt = readFileSync(new URL('exempt.txt', import.meta.url), 'utf8')
  .trim()
  .split('\n');

export default [
  { ignores: ['target/', 'fuzz/target/', 'data/', '**/.python/', '**/dist/', 'sdk/js/*.cjs', ...exempt] },
  js.configs.recommended,
  { languageOptions: { globals: globals.browser }, linterOptions: { reportUnusedDisableDirectives: 'error' } },
  {
    files: ['sdk/js/*.js', 'sdk/js/{api,push,rongimlib,storage}/**', 'web/**'],
    ignores: ['web/console/**', 'web/test/**'],
    rules: {
      'no-restricted-properties': [
        'error',
        { object: 'Array', property: 'from', message: 'Old libraries of host pages replace it.' },
      ],
    },
  },
  // These run in Node.js. Browser tests also contain functions that run in the page.
  {
    files: ['scripts/**', 'tests/**', '**/test/**', 'examples/{*bot*,help-desk,live-room,shared}/**'],
    languageOptions: { globals: globals.node },
  },
];
