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
  devLogin, fetchMode, home, lastName, leaveNotice, outlasts, rememberName, removeLogin, saveLogin, savedLogin, takeNotice, watchLogin,
} from './service/login.js';
import {
  acceptInvitation, beginSignIn, callbackInAddress, clearAddress, finishSignIn, invitationInAddress, readInvitation, signOut,
} from './service/sign-in.js';
import { confirm, endedDialog } from './view/dialogs.js';
import { applyTexts, toast } from './view/dom.js';
import { LoginView } from './view/login.js';

/** Errors with which the server refuses a token. */
const REFUSED = new Set(['bad_token', 'token_expired', 'banned']);
/** Errors after which the same request can succeed. */
const PASSING = new Set(['network', 'busy', 'not_supported']);
/** How long a logout waits for each of its requests, ms. */
const PATIENCE = 2500;
/** First and longest pause before a refused login is tried again, ms. */
const FIRST_PAUSE = 2000;
const MAX_PAUSE = 60_000;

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
  submit: (value) => (mode === 'name' ? logInAs(value) : logInWith(value)),
  retry: () => begin(),
  // An invited person cannot log in again, so the login stays.
  cancel: () => (current?.via === 'invitation' ? location.reload() : logOut()),
  logout: askToLogOut,
  signIn,
  accept,
  decline() {
    clearAddress();
    begin();
  },
});

/** Shows the login form that the server supports. @param {string} [error] code of an error to explain @param {string} [detail] */
async function showLogin(error = '', detail = '') {
  login.show('');
  login.busy(() => t('login.busy'));
  try {
    const { devLogin: byName, proxy, providers } = await (preloaded ?? fetchMode());
    mode = byName ? 'name' : 'token';
    login.show(mode, mode === 'name' ? lastName() : '', providers);
    if (error) login.fail(() => (error === 'provider_error' ? t('error.provider_error', { detail }) : errorText(error)));
    else if (proxy) login.fail(() => t('login.proxy'));
  } catch (e) {
    fail(e);
  }
}

/** @param {unknown} e */
function fail(e) {
  login.fail(() => (code(e) === 'network' ? t('login.unreachable') : explain(e)));
}

/** Only a click uses an invitation, so a preview of the link does not. @param {string} invitation */
async function showInvitation(invitation) {
  login.show('');
  login.busy(() => t('login.busy'));
  try {
    const { userId, name } = await readInvitation(invitation);
    const other = savedLogin()?.user ?? '';
    login.invite(name || userId, other === userId ? '' : other);
  } catch (e) {
    await (PASSING.has(code(e)) && !savedLogin() ? fail(e) : refused(e));
  }
}

async function accept() {
  login.busy(() => t('login.busy'));
  try {
    await admit(await acceptInvitation(invitationInAddress()), 'invitation');
  } catch (e) {
    await (PASSING.has(code(e)) ? fail(e) : refused(e));
  }
}

/** @param {string} app */
async function signIn(app) {
  login.busy(() => t('login.busy'));
  await beginSignIn(app).catch(fail);
}

/** The provider has sent the browser back. @param {URLSearchParams} callback */
async function returnFromProvider(callback) {
  clearAddress();
  login.busy(() => t('login.busy'));
  await finishSignIn(callback).then((admission) => admit(admission, 'provider'), refused);
}

/** An invitation or a sign-in has failed. Who is logged in has probably opened an old link, and gets the chats. @param {unknown} e */
function refused(e) {
  clearAddress();
  const account = savedLogin();
  if (!account) return showLogin(code(e), e instanceof Error ? e.message : '');
  if (code(e) !== 'invitation_used' && code(e) !== 'sign_in_expired') toast(explain(e));
  return logIn(account);
}

/** Replaces the login of this browser. @param {import('./service/sign-in.js').Admission} admission @param {'invitation' | 'provider'} via */
function admit({ userId, token }, via) {
  const [old, account] = [savedLogin(), { token, dev: false, user: userId, via }];
  if (old && old.token !== token) signOut(old);
  if (old && old.user !== userId) Page.forget(old);
  saveLogin(account); // at once, because the token cannot be requested again
  clearAddress();
  login.show('');
  return logIn(account);
}

/** An installed page has no address bar, so its field also takes the link of an invitation. @param {string} text */
function logInWith(text) {
  const invitation = /#invite=[\w-]+/.exec(text)?.[0];
  if (invitation) location.hash = invitation;
  else logIn({ token: text, dev: false });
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
    logout: askToLogOut,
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
    if (outlasts(account, code(e))) return await suspend(account, code(e));
    current = null;
    await page.stop({ logout: REFUSED.has(code(e)) && account.user !== undefined });
    if (REFUSED.has(code(e))) forget(account);
    if (!savedLogin()) return await showLogin(notice(account, code(e)));
    login.show('');
    login.fail(() => explain(e));
  } finally {
    clearInterval(countdown);
  }
}

/** Shows that the server refuses a login which the browser keeps. @param {import('./service/login.js').Login} account @param {string} error */
async function suspend(account, error) {
  page?.suspend();
  await showLogin();
  if (current !== account) return;
  login.suspend(() => (error === 'banned' ? errorText(error) : t('login.refused')));
  reloadWhenAdmitted(account);
}

/** Tries a refused login with growing pauses, until the user begins another attempt. @param {import('./service/login.js').Login} account */
async function reloadWhenAdmitted(account) {
  const client = new Hongyan({ url: home() });
  for (let pause = FIRST_PAUSE; ; pause = Math.min(2 * pause, MAX_PAUSE)) {
    await new Promise((resolve) => setTimeout(resolve, pause * (0.5 + Math.random() / 2)));
    if (current !== account) return;
    const error = await client.connect(account.token).then(() => '', code);
    if (current !== account) return client.disconnect();
    if (!outlasts(account, error)) return location.reload();
  }
}

/** Removes a login and what was stored with it. @param {import('./service/login.js').Login} account */
function forget(account) {
  removeLogin(account);
  if (!savedLogin() || account.dev) Page.forget(account);
}

/** Who has not pasted a token is not told about tokens. @param {import('./service/login.js').Login} account @param {string} error */
function notice(account, error) {
  return account.via && error.includes('token') ? `ended_${account.via}` : error;
}

/** The server has ended the session. @param {string} error */
function ended(error) {
  if (current && outlasts(current, error)) {
    page?.suspend();
    return location.reload(); // without a snapshot, the next page shows the refusal
  }
  return REFUSED.has(error) ? logOut(error) : endedDialog(errorText(error), () => location.reload());
}

async function askToLogOut() {
  const warning = [page?.uploads.busy && t('files.unsent'), current?.via === 'invitation' && t('logout.invited')].filter(Boolean).join(' ');
  if (!warning || (await confirm(warning, t('logout')))) await logOut();
}

/** Reloads the page, which then shows the login. @param {string} [error] code of an error that the login explains */
async function logOut(error = '') {
  const account = current;
  // After a logout in another tab, there is nothing to explain.
  if (error && account && savedLogin()?.token === account.token) leaveNotice(notice(account, error));
  if (account) forget(account);
  current = null;
  const briefly = (/** @type {unknown} */ work) => Promise.race([work, new Promise((resolve) => setTimeout(resolve, PATIENCE))]);
  await briefly(page?.stop({ logout: true })); // first, because it needs the session
  if (account) await briefly(signOut(account));
  location.reload();
}

function begin() {
  const [invitation, callback, account] = [invitationInAddress(), callbackInAddress(), savedLogin()];
  if (invitation) return showInvitation(invitation);
  if (callback) return returnFromProvider(callback);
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
addEventListener('hashchange', () => invitationInAddress() && location.reload());
// The user has come back from the provider with the back button.
addEventListener('pageshow', ({ persisted }) => persisted && !current && location.reload());
// After the login or the chats, because it competes with them for the line.
begin().then(registerWorker);
