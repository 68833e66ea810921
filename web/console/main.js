/**
 * The console: shows the sign-in, or the view that the address names.
 *
 * A *visit* is one run of `show`. It builds its elements apart from the document, and shows them only if no later visit
 * has begun. A *link* is a URL whose secret signs an administrator in once.
 */

import { local } from '../base/storage.js';
import { fill, h } from '../view/dom.js';
import { call, Failure, hasToken, login } from './api.js';
import { locale, t } from './language.js';
import { parseRoute, routeAddress } from './model/route.js';
import { changedForms, keepingChanges } from './parts/changes.js';
import { closeDialogs } from './parts/dialog.js';
import { button } from './parts/form.js';
import { errorNote, heading, note } from './parts/layout.js';
import { confirmLeaving, hasUnsaved } from './parts/leave.js';
import { firstRoute, routes } from './routes.js';
import { entrance, shell } from './view/shell.js';
import { finishSignIn, signInView } from './view/sign-in.js';

/** @typedef {import('./types.js').View} View */

const APP_STORAGE_KEY = 'hongyan.console.app';
/** The longest delay that `setTimeout` accepts, ms. */
const MAX_TIMEOUT = 2 ** 31 - 1;

const root = /** @type {HTMLElement} */ (document.getElementById('root'));
let visit = new AbortController();
/** The secret of a link that waits for its confirmation. */
let link = '';
/** Why the sign-in is shown. @type {unknown} */
let reason;
/** The route on the screen. */
let shownRoute = '';
/** The address of the view on the screen. */
let shownAddress = '';

async function show() {
  visit.abort();
  visit = new AbortController();
  const { signal } = visit;
  const focusedName = document.activeElement?.getAttribute('name');
  const main = root.querySelector('main');
  if (main) main.inert = true;
  takeLink();

  const { name, content } = await build(signal);
  if (signal.aborted) return;
  if (location.hash === shownAddress) keepingChanges(root, () => fill(root, content));
  else fill(root, content);
  shownAddress = location.hash;
  document.documentElement.lang = locale();
  document.title = [...new Set([root.querySelector('h1')?.textContent, t('console')])].join(' · ');

  // When the same route is loaded again, the scroll position and the focus stay.
  const isSame = name === shownRoute;
  shownRoute = name;
  if (!isSame) scrollTo(0, 0);
  const focused = isSame && focusedName ? document.getElementsByName(focusedName)[0] : null;
  (focused ?? root.querySelector('h1'))?.focus({ preventScroll: true });
}

/** Moves the secret of a link out of the address bar and the history. */
function takeLink() {
  const secret = new URLSearchParams(location.hash.slice(1)).get('link');
  if (!secret) return;
  link = secret;
  reason = undefined;
  history.replaceState(null, '', location.pathname);
}

/** @param {AbortSignal} signal */
async function build(signal) {
  if (link || !hasToken())
    return { name: 'sign-in', content: entrance(show, await signInView(link, reason, endSignIn)) };
  try {
    const view = createView(await call('session'), signal);
    const content = await draw(view).catch((error) => [heading(t('error.title')), ...failed(error)]);
    return { name: view.name, content: shell(view, content) };
  } catch (error) {
    return { name: '', content: entrance(show, failed(error)) };
  }
}

/** @param {unknown} error */
const failed = (error) => [errorNote(error), h('p', {}, button(t('retry'), show))];

/** @param {unknown} [error] why the link was refused */
function endSignIn(error) {
  link = '';
  reason = error;
  return show();
}

/** @param {import('./types.js').Session} session @param {AbortSignal} signal @returns {View} */
function createView(session, signal) {
  const { name: wanted, params } = parseRoute(location.hash);
  const name = routes.has(wanted) ? wanted : firstRoute(session);
  const lastUsed = session.apps.find(({ key }) => key === local.getItem(APP_STORAGE_KEY)) ?? session.apps[0];
  const app = params.app ?? lastUsed?.key ?? '';

  if (!signal.aborted) {
    local.setItem(APP_STORAGE_KEY, app);
    history.replaceState(null, '', routeAddress(name, { ...params, app }));
    endWithLogin(session.login.expires, signal);
  }

  /** @type {View['href']} */
  const href = (route, others) => routeAddress(route, { app, ...others });
  return {
    session,
    app,
    appName: session.apps.find(({ key }) => key === app)?.name || app,
    name,
    params,
    signal,
    href,
    may: (operation) => operation === 'session' || session.operations.includes(operation),
    call: (operation, request) => call(operation, { app, ...request }),
    go(route, others) {
      function open() {
        if (href(route, others) !== location.hash) history.pushState(null, '', href(route, others));
        show();
      }
      if (!signal.aborted) confirmLeaving(open, changedForms(root));
    },
    refresh() {
      // Forms keep their changes.
      if (!signal.aborted) confirmLeaving(show, []);
    },
  };
}

/**
 * Sends a request just after the login should have expired. Its refusal causes the event `expired`, which shows the
 * sign-in. So an idle page leaves no data on the screen.
 *
 * @param {number} at
 * @param {AbortSignal} signal
 */
function endWithLogin(at, signal) {
  const delay = Math.min(at - Date.now() + 1000, MAX_TIMEOUT);
  const timer = setTimeout(() => call('session').catch(() => {}), delay);
  signal.addEventListener('abort', () => clearTimeout(timer));
}

/** @param {View} view */
async function draw(view) {
  const route = routes.get(view.name);
  if (!route || !view.may(route.needs)) throw new Failure('forbidden');
  if (route.isOfApp && !view.app) {
    return [
      heading(t(`nav.${route.parent ?? view.name}`)),
      note('plain', t('app.none'), ' ', h('a', { href: view.href('start'), class: 'underlined' }, t('nav.start'))),
    ];
  }
  return route.draw(view);
}

function followTheme() {
  const dark = matchMedia('(prefers-color-scheme: dark)');
  const apply = () => document.body.setAttribute('data-theme', dark.matches ? 'dark' : 'light');
  dark.addEventListener('change', apply);
  apply();
}

followTheme();
addEventListener('hashchange', ({ oldURL }) => {
  if (!hasUnsaved()) {
    closeDialogs();
    show();
    return;
  }
  // This event cannot be cancelled. Restore the old URL, and go back to the new one if the administrator confirms.
  history.pushState(null, '', oldURL);
  confirmLeaving(() => history.back());
});
addEventListener('beforeunload', (event) => {
  if (hasUnsaved()) event.preventDefault();
});
login.addEventListener('expired', () => {
  closeDialogs();
  reason = new Failure('unauthorized');
  show();
});
finishSignIn().then(show, endSignIn);
