/**
 * Starts the page: language, login, then the chat (page.js).
 *
 * | folder | |
 * | --- | --- |
 * | `model` | what the page knows: conversations, messages, people. Pure |
 * | `service` | between the SDK and the model |
 * | `view` | the elements of the page |
 *
 * build.rs joins this module and its imports into one file, by the rules of sdk/js/tools/join.rs.
 */

import { Hongyan } from '../sdk/js/hongyan.js';
import { explain } from './actions.js';
import { errorText, t, texts } from './language.js';
import { Page } from './page.js';
import { registerWorker } from './service/alerts.js';
import { code } from './service/chat.js';
import {
  devLogin, fetchMode, home, lastName, leaveNotice, rememberName, removeLogin, saveLogin, savedLogin, takeNotice, watchLogin,
} from './service/login.js';
import { endedDialog } from './view/dialogs.js';
import { applyTexts } from './view/dom.js';
import { LoginView } from './view/login.js';

/** Errors after which a token is of no use. */
const REFUSED = new Set(['bad_token', 'token_expired', 'banned']);

/** The login that is in use or being tried. @type {import('./service/login.js').Login | null} */
let current = null;
/** The page of that login, and whether it is visible. @type {Page | null} */
let page = null;
let isShown = false;
/** How users log in on this server; null: not known yet. @type {'name' | 'token' | null} */
let mode = null;

/** index.html has started this request. @type {ReturnType<typeof fetchMode> | null} */
let preloaded = fetchMode();
preloaded.catch(() => (preloaded = null));

const login = new LoginView({
  submit: (value) => (mode === 'name' ? logInAs(value) : logIn({ token: value, dev: false })),
  retry: () => begin(),
  cancel: () => logOut(),
});

/** Shows the login form that the server supports. @param {string} [error] code of an error to explain */
async function showLogin(error = '') {
  login.show('');
  login.busy(() => t('login.busy'));
  try {
    const { devLogin: byName, proxy } = await (preloaded ?? fetchMode());
    mode = byName ? 'name' : 'token';
    login.show(mode, mode === 'name' ? lastName() : '');
    if (error) login.fail(() => errorText(error));
    else if (proxy) login.fail(() => t('login.proxy'));
  } catch (e) {
    login.fail(() => (code(e) === 'network' ? t('login.unreachable') : explain(e)));
  }
}

/** @param {string} name */
async function logInAs(name) {
  login.busy(() => t('login.busy'));
  try {
    const { token } = await devLogin(name);
    rememberName(name);
    await logIn({ token, dev: true });
  } catch (e) {
    login.fail(() => (code(e) === 'network' ? t('login.unreachable') : e instanceof Error && e.message ? e.message : explain(e)));
  }
}

/** @param {import('./service/login.js').Login} account */
async function logIn(account) {
  current = account;
  login.busy(() => t('login.busy'));
  const client = new Hongyan({ url: home() });
  client.addEventListener('state', (e) => {
    const { state, retryIn = 0 } = /** @type {CustomEvent} */ (e).detail;
    if (state !== 'waiting' || isShown) return;
    const until = performance.now() + retryIn;
    login.busy(() => t('login.waiting', { n: Math.max(1, Math.ceil((until - performance.now()) / 1000)) }));
  });
  const countdown = setInterval(() => login.render(), 500);
  page = new Page(client, account, {
    accepted: (user) => current === account && saveLogin(Object.assign(account, { user })),
    logout: () => logOut(),
    ended,
  });
  try {
    await page.start(() => {
      isShown = true;
      login.hide();
    });
  } catch (e) {
    if (current !== account) return; // the user has logged out
    if (isShown) return ended(code(e));
    current = null;
    await page.stop({ logout: REFUSED.has(code(e)) && account.user !== undefined });
    if (REFUSED.has(code(e))) forget(account);
    if (!savedLogin()) return await showLogin(code(e));
    login.show('');
    login.fail(() => explain(e));
  } finally {
    clearInterval(countdown);
  }
}

/** Removes a login and what was stored with it. @param {import('./service/login.js').Login} account */
function forget(account) {
  removeLogin(account);
  if (!savedLogin() || account.dev) Page.forget(account);
}

/** The server has ended the session. @param {string} error */
function ended(error) {
  return REFUSED.has(error) ? logOut(error) : endedDialog(errorText(error), () => location.reload());
}

/** Reloads the page, which then shows the login. @param {string} [error] code of an error that the login explains */
async function logOut(error = '') {
  if (current) forget(current);
  current = null;
  if (error) leaveNotice(error);
  await Promise.race([page?.stop({ logout: true }), new Promise((resolve) => setTimeout(resolve, 2500))]);
  location.reload();
}

function begin() {
  const account = savedLogin();
  return account ? logIn(account) : showLogin(takeNotice());
}

texts.start();
applyTexts();
document.title = t('app');
texts.addEventListener('change', () => {
  applyTexts();
  login.render();
  page?.renderAll();
});
for (const button of document.querySelectorAll('[data-language]')) button.addEventListener('click', () => texts.toggle());
if (history.state?.screen) history.replaceState(null, '');

watchLogin(async () => {
  if (current?.dev || savedLogin()?.token === current?.token) return;
  if (current) forget(current);
  await page?.stop();
  location.reload();
});
// After the login or the chats, because it competes with them for the line.
begin().then(registerWorker);
