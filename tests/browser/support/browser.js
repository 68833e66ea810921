/**
 * Starts headless Chromium and collects the errors of its pages.
 */

import { existsSync } from 'node:fs';
import { chromium } from 'playwright-core';

const found = [process.env.CHROMIUM, '/usr/bin/chromium', '/usr/bin/chromium-browser', '/usr/bin/google-chrome'];
const executablePath = found.find((path) => path && existsSync(path));

/** @param {string[]} [flags] additional arguments of Chromium */
export function launch(flags = []) {
  if (!executablePath) throw new Error('Chromium not found. Install it, or set CHROMIUM to its path');
  return chromium.launch({
    executablePath,
    args: [
      '--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run',
      '--disable-background-networking', '--disable-component-update', '--disable-sync', ...flags,
    ],
  });
}

/**
 * Collects the errors of a page: console errors (including violations of the Content Security
 * Policy), exceptions, and responses with an error status.
 *
 * @param {import('playwright-core').Page} page
 * @param {RegExp[]} [expected] errors that the test expects
 */
export function collectErrors(page, expected = []) {
  /** @type {string[]} */
  const list = [];
  const add = (/** @type {string} */ text) => {
    if (!expected.some((pattern) => pattern.test(text))) list.push(text);
  };
  page.on('console', (message) => {
    if (message.type() === 'error') add(`${message.text()} (${message.location().url})`);
  });
  page.on('pageerror', (error) => add(String(error.stack ?? error)));
  page.on('response', (response) => {
    if (response.status() >= 400) add(`${response.status()} ${response.url()}`);
  });
  return list;
}

/** Errors that a page logs while the server is unreachable. */
export const CONNECTION_ERRORS = [/net::ERR_/, /WebSocket connection to .* failed/];
