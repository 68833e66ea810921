/** Where the browsers are. A path is undefined if the browser is not installed. */

import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { program } from '../../support/needs.js';

/**
 * Looks for a browser on the path, among the snaps, and among the applications of macOS.
 *
 * @param {string[]} names of its program
 * @param {string[]} applications the paths of its program in /Applications
 */
function find(names, applications) {
  const candidates = [
    ...names.map(program),
    ...names.map((name) => `/snap/bin/${name}`),
    ...applications.map((application) => `/Applications/${application}`),
  ];
  return candidates.find((path) => isAbsolute(path) && existsSync(path));
}

/** The browser that a variable names, as a path or as the name of a program. @param {string} variable */
const chosen = (variable) => process.env[variable] && program(process.env[variable]);

export const chromiumPath =
  chosen('CHROMIUM') ||
  find(
    ['chromium', 'chromium-browser', 'google-chrome'],
    ['Chromium.app/Contents/MacOS/Chromium', 'Google Chrome.app/Contents/MacOS/Google Chrome'],
  );

/** Chromium without its windows and services. */
export const shellPath = process.env.CHROMIUM ? undefined : find(['chromium-headless-shell'], []);

export const firefoxPath =
  chosen('FIREFOX') || find(['firefox-esr', 'firefox'], ['Firefox.app/Contents/MacOS/firefox']);
