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
import { code } from './service/chat.js';
import { devLogin, fetchMode, home, lastName, leaveNotice, rememberName, saveLogin, savedLogin, takeNotice } from './service/login.js';
import { applyTexts } from './view/dom.js';
import { LoginView } from './view/login.js';

/** @type {Page | null} */
let page = null;
/** How users log in on this server; null: not known yet. @type {'name' | 'token' | null} */
let mode = null;

const login = new LoginView({
  submit: (value) => (mode === 'name' ? logInAs(value) : logIn({ token: value, dev: false })),
  retry: () => showLogin(),
  cancel: () => logOut(),
});

/** Shows the login form that the server supports. @param {string} [error] code of an error to explain */
async function showLogin(error = '') {
  login.show('');
  login.busy(() => t('login.busy'));
  try {
    const { devLogin: byName, proxy } = await fetchMode();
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
  login.busy(() => t('login.busy'));
  const client = new Hongyan({ url: home() });
  client.addEventListener('state', (e) => {
    const { state, retryIn = 0 } = /** @type {CustomEvent} */ (e).detail;
    if (state !== 'waiting' || page) return;
    const until = performance.now() + retryIn;
    login.busy(() => t('login.waiting', { n: Math.max(1, Math.ceil((until - performance.now()) / 1000)) }));
  });
  const countdown = setInterval(() => login.render(), 500);
  const next = new Page(client, account, logOut);
  try {
    await next.start();
    page = next;
    saveLogin(account);
    login.hide();
  } catch (e) {
    await next.stop();
    saveLogin(null);
    await showLogin(code(e));
  } finally {
    clearInterval(countdown);
  }
}

/** Reloads the page, which then shows the login. @param {string} [error] code of an error that the login explains */
async function logOut(error = '') {
  saveLogin(null);
  Page.forget();
  if (error) leaveNotice(error);
  await Promise.race([page?.stop(), new Promise((resolve) => setTimeout(resolve, 800))]);
  location.reload();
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

const account = savedLogin();
if (account) logIn(account);
else showLogin(takeNotice());
