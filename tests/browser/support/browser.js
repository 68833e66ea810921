/**
 * Starts headless Chromium, or Firefox if TEST_BROWSER is `firefox`, and collects the errors of its pages.
 */

import { createRequire } from 'node:module';
import { DEADLINE } from '../../support/wait.js';
import { chromiumPath, firefoxPath, shellPath } from './browser-paths.js';

// `import` would scan the whole package for its exports, in each file of tests.
const { chromium, firefox } = createRequire(import.meta.url)('playwright-core');

export const isFirefox = process.env.TEST_BROWSER === 'firefox';

/** Firefox resolves no name, so it reaches only the servers of the tests. Without a screen, it would report that it has no mouse. */
const PREFERENCES = { 'network.dns.disabled': true, 'network.proxy.type': 0, 'ui.primaryPointerCapabilities': 6, 'ui.allPointerCapabilities': 6, 'dom.ipc.processPrelaunch.enabled': false };

/** Each window would load the pop-ups of its address bar, which takes a second of CPU time. */
const ADDRESS_BAR = ['WebUIOmniboxPopup', 'WebUIOmniboxAimPopup'];

/** Each context would start a process in reserve. */
const SPARE_PROCESS = 'SpareRendererForSitePerProcess';

/** Playwright disables these features. Chromium reads only the last `--disable-features`, so they are named again. */
const AS_IN_PLAYWRIGHT = [
  'AimEnabled', 'AutoDeElevate', 'AvoidCorsURLLoaderRestartOnRedirect', 'AvoidUnnecessaryBeforeUnloadCheckSync', 'BlockOriginHeaderModificationOnRedirect',
  'DestroyProfileOnBrowserClose', 'DialMediaRouteProvider', 'GlobalMediaControls', 'HttpsUpgrades', 'LensOverlay', 'MediaRouter', 'NetworkTimeServiceQuerying',
  'OptimizationHints', 'PaintHolding', 'ThirdPartyStoragePartitioning', 'Translate',
];

/**
 * These files of tests use the headless shell if it is installed, because it needs less CPU time. It cannot install apps, and it denies
 * notifications, so the chat page does not offer them.
 */
const IN_SHELL = [
  'chat', 'chat-files', 'chat-masks', 'chat-messages', 'chat-replies', 'chat-search', 'chat-text', 'chat-writing', 'console', 'contacts', 'element', 'element-builtin', 'element-site',
  'groups', 'hosted-groups', 'public', 'public-everyday', 'uploads',
  'long/chat-content', 'long/chat-messages', 'long/chat-replies', 'long/chat-search', 'long/chat-text', 'long/console', 'long/contacts',
  'long/element', 'long/groups', 'extended/host-pages', 'long/hosted-groups',
];
const usesShell = shellPath && IN_SHELL.some((name) => process.argv[1]?.endsWith(`/browser/${name}.test.js`));

/** @param {string[]} [flags] additional arguments of Chromium @param {object} [preferences] additional ones of Firefox */
export async function launch(flags = [], preferences = {}) {
  const browser = await start(flags, preferences);
  browser.on('context', (context) => context.setDefaultTimeout(DEADLINE));
  return browser;
}

/** @param {string[]} flags @param {object} preferences */
function start(flags, preferences) {
  // This channel drives an ordinary Firefox, with WebDriver BiDi.
  // Keep Playwright at 1.64: later versions send `emulation.setMediaFeaturesOverride`, which Firefox ESR 153 rejects.
  if (isFirefox) return firefox.launch({ channel: 'moz-firefox', executablePath: firefoxPath, firefoxUserPrefs: { ...PREFERENCES, ...preferences } });
  return chromium.launch(chromiumOptions(flags, usesShell ? shellPath : chromiumPath));
}

/** Starts Chromium with a profile that outlasts it. @param {string} profile its directory @param {import('playwright-core').BrowserContextOptions} options */
export async function launchWithProfile(profile, options) {
  const context = await chromium.launchPersistentContext(profile, { ...chromiumOptions([]), ...options });
  context.setDefaultTimeout(DEADLINE);
  return context;
}

/** @param {string[]} flags */
function chromiumOptions(flags, executablePath = chromiumPath) {
  if (!executablePath) throw new Error('Chromium not found. Install it, or set CHROMIUM to its path');
  return {
    executablePath,
    args: [
      '--disable-gpu', '--disable-quic', '--no-first-run',
      '--disable-background-networking', '--disable-component-update', '--disable-sync',
      `--disable-features=${[...ADDRESS_BAR, SPARE_PROCESS, ...AS_IN_PLAYWRIGHT]}`, ...flags,
    ],
  };
}

/**
 * Opens a page in a context of its own. As in Chromium, each page of Firefox believes that it has the focus. Playwright cannot touch
 * the screen of Firefox, so a tap is a click there.
 *
 * Installing the service worker takes a seventh of the CPU time of a short test. In the main part, Chromium does so only with
 * `serviceWorkers: 'allow'`.
 *
 * @param {import('playwright-core').Browser} browser
 * @param {import('playwright-core').BrowserContextOptions} options
 */
export async function newPage(browser, options) {
  const context = await browser.newContext({ serviceWorkers: isFirefox || process.env.TEST_SERVICE_WORKERS ? 'allow' : 'block', ...options });
  if (isFirefox) await context.addInitScript('Document.prototype.hasFocus = () => true');
  const page = await context.newPage();
  const locators = Object.getPrototypeOf(page.locator('body'));
  if (isFirefox) locators.tap = locators.click;
  return page;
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
export const CONNECTION_ERRORS = [/net::ERR_/, /WebSocket connection to .* failed/, /establish a connection to the server|was interrupted while the page was loading|CORS request did not succeed/];
