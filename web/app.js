/**
 * Starts the page: language, login, then the chat (chat/assembly.js). ARCHITECTURE.md in this directory explains the whole.
 */

import { Link } from '../sdk/js/host/link.js';
import { appOf, backoff, ownerOf } from '../sdk/js/host/values.js';
import { Back } from './page/back.js';
import { isSupported } from './base/browsers.js';
import { code, isPassing } from './base/errors.js';
import { Texts } from './language/language.js';
import { countText, parseKey } from './model/conversation.js';
import { rememberLanguage, wantedTags } from './page/language.js';
import { fetchPart, parts } from './parts.js';
import { watchInvitations } from './service/invitations.js';
import {
  devLogin, devUsers, fetchMode, home, keepingOf, lastName, leaveNotice, outlasts, rememberName, removeLogin, saveLogin, savedLogin, scoped, takeNotice,
  watchLogin,
} from './service/login.js';
import {
  acceptInvitation, beginSignIn, callbackInAddress, clearAddress, deviceCodeInAddress, finishLogouts, finishSignIn, hasJoinLink, invitationInAddress, joinDevices,
  keepJoinLink, readInvitation, signOut, takeJoinLink,
} from './service/sign-in.js';
import { forgetStored, forgetUnsent } from './service/stored.js';
import { local } from './base/storage.js';
import { confirm, endedDialog, replacedDialog } from './view/dialogs.js';
import { languageChoice } from './view/language-choice.js';
import { LoginView } from './view/login.js';
import { Ui } from './view/ui.js';

const WORKER = 'sw.js';
/** Errors with which the server refuses a token. */
const REFUSED = new Set(['bad_token', 'token_expired', 'banned']);
/** How long a logout waits for its requests, ms. */
const PATIENCE = 2500;
/** First and longest pause before a refused login is tried again, ms. */
const FIRST_PAUSE = 2000;
const MAX_PAUSE = 60_000;

/** The login that is in use or being tried. @type {import('./service/login.js').Login | null} */
let current = null;
/** @type {Link | null} */
let link = null;
/** The chat of that login, and whether it is visible. @type {import('./chat/assembly.js').Page | null} */
let page = null;
let isShown = false;
/** Whether the chat has had a session and its list. Until then, it can be a snapshot. */
let isStarted = false;
/** The key of the conversation whose call rings, or ''. */
let ringing = '';
/** How users log in on this server; null: not known yet. @type {'name' | 'token' | null} */
let mode = null;

/** index.html has started this request. @type {ReturnType<typeof fetchMode> | null} */
let preloaded = fetchMode();
preloaded.catch(() => (preloaded = null));

const texts = new Texts();
const ui = new Ui({ frame: /** @type {HTMLElement} */ (document.getElementById('frame')), texts, preferences: local, signal: new AbortController().signal });
const { t, errorText, explain, toast } = ui;
const back = new Back(ui, () => page);

const login = new LoginView(ui, {
  submit: (value) => (mode === 'name' ? logInAs(value) : logInWith(value)),
  retry: () => begin(),
  // An invited person cannot log in again, so the login stays.
  cancel() {
    const isAdding = deviceCodeInAddress() !== '';
    if (isAdding) clearAddress();
    if (isAdding || current?.via === 'invitation' || current?.via === 'device') location.reload();
    else logOut();
  },
  logout: askToLogOut,
  hasJoinLink,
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
    await (isPassing(e) && !savedLogin() ? fail(e) : refused(e));
  }
}

async function accept() {
  login.busy(() => t('login.busy'));
  try {
    if (invitationInAddress()) await admit(await acceptInvitation(invitationInAddress()), 'invitation');
    else await admit(await joinDevices(deviceCodeInAddress(), ({ name, userId, check }) => login.awaitDevice(name || userId, check)), 'device');
  } catch (e) {
    await (isPassing(e) ? fail(e) : refused(e));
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

/** Replaces the login of this browser. @param {import('./service/sign-in.js').Admission} admission @param {'invitation' | 'provider' | 'device'} via */
function admit({ userId, token }, via) {
  const [old, account] = [savedLogin(), { token, dev: false, user: userId, via }];
  if (old && old.token !== token) signOut(old);
  forgetOther(account);
  saveLogin(account); // at once, because the token cannot be requested again
  clearAddress();
  login.show('');
  return logIn(account);
}

/** Removes what the stored login has left, unless a new one is of the same user in the same app. @param {import('./service/login.js').Login} account */
function forgetOther({ token, dev }) {
  const old = savedLogin();
  const isSame = old?.token === token || (ownerOf(token) !== '' && ownerOf(token) === ownerOf(old?.token ?? ''));
  if (old && !isSame && (old.dev || !dev)) forgetData(old);
}

/** @param {import('./service/login.js').Login} account */
function forgetData(account) {
  const { user, token, dev } = account;
  const keeping = keepingOf(account);
  forgetStored(keeping);
  // After a login by name, other tabs can still be the same user.
  if (user && !dev) forgetUnsent(home(), { user, app: appOf(token), scope: keeping.owner ?? '' }, keeping.tab);
}

/** An installed page has no address bar, so its field also takes the link of an invitation or of another device. @param {string} text */
function logInWith(text) {
  const invitation = /#(?:invite|device)=[\w-]+/.exec(text)?.[0];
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
  const own = (link = new Link({ url: home() }));
  own.addEventListener('state', ({ detail: { state, retryIn = 0 } }) => {
    if (state !== 'waiting' || isShown) return;
    const until = performance.now() + retryIn;
    login.busy(() => t('login.waiting', { n: Math.max(1, Math.ceil((until - performance.now()) / 1000)) }));
  });
  own.addEventListener('kick', ({ detail }) => isShown && current === account && kicked(own, account, detail.code));
  const countdown = setInterval(() => login.render(), 500);
  try {
    await showChat(own, account);
  } catch (e) {
    if (current !== account) return; // the user has logged out
    if (isShown) return ended(code(e));
    if (outlasts(account, code(e))) return await suspend(account, code(e));
    current = null;
    await stop({ logout: REFUSED.has(code(e)) && account.user !== undefined });
    if (REFUSED.has(code(e))) forget(account);
    if (!savedLogin()) return await showLogin(notice(account, code(e)));
    login.show('');
    login.fail(() => explain(e));
  } finally {
    clearInterval(countdown);
  }
}

/** Connects while the code of the chat is being loaded. @param {Link} own @param {import('./service/login.js').Login} account */
async function showChat(own, account) {
  const { user } = account;
  const connected = own.connect(account.token);
  let started = () => {};
  const start = new Promise((resolve) => (started = () => resolve(undefined)));
  watchInvitations(own, (record) => start.then(() => page?.features.notice(record)));
  connected.then((who) => {
    if (current !== account) return;
    forgetOther(account);
    saveLogin(Object.assign(account, { user: who.user }));
  }, () => {});
  const { Page, panes } = await loadChat();
  page = new Page(ui, own, {
    connected,
    panes,
    user,
    keeping: keepingOf(account),
    notifying: { worker: WORKER, scope: scoped('') },
    logo: new URL('logo.svg', import.meta.url).href,
    isVisible: () => true,
    reveal() {},
    drawn: drawTitle,
    callChanged({ state, key }) {
      ringing = state === 'ringing' ? key : '';
      drawTitle(page?.store.unread ?? 0);
    },
    everybody: account.dev ? devUsers : undefined,
    showDevices: account.via && (() => ui.attempt(parts.devices().then(({ showDevices }) => showDevices(ui, account)))),
  });
  page.root.querySelector('#side-language')?.replaceWith(languageChoice(ui));
  await page.start(() => {
    isShown = true;
    login.hide();
  });
  isStarted = true;
  started();
  followJoinLink();
}

/** The page needs both panes, because it opens the last conversation again. */
async function loadChat() {
  fetchPart('list');
  fetchPart('conversation');
  const { Page, loadPanes } = await parts.page();
  return { Page, panes: await loadPanes(['list', 'conversation']) };
}

/** Shows the preview of the group to which the address has led. Before the login, the link waits. */
function followJoinLink() {
  keepJoinLink();
  login.render();
  const wanted = isStarted && current && takeJoinLink();
  if (!wanted || !page) return;
  if (page.contacts.isOffered) page.contacts.use((contacts) => contacts.join(wanted));
  else toast(errorText('not_supported'));
}

/** @param {number | null} unread */
function drawTitle(unread) {
  const caller = ringing && page?.store.people.peer(parseKey(ringing)).name;
  const usual = unread ? `(${t.number(countText(unread))}) ${t('app')}` : t('app');
  const title = caller ? `📞 ${t('call.incoming', { name: caller })}` : usual;
  if (document.title === title) return;
  document.title = title;
  navigator.setAppBadge?.(unread ?? 0).catch(() => {}); // on the icon of the installed page
}

/** The server has ended the session. @param {Link} own @param {import('./service/login.js').Login} account @param {string} why */
function kicked(own, account, why) {
  if (why !== 'replaced') return ended(why);
  replacedDialog(ui, () => own.connect(account.token).then(() => page?.rooms.restore(), (e) => kicked(own, account, code(e))));
}

/** Ends the session. @param {{logout?: boolean}} [options] `logout`: also end the notifications */
async function stop({ logout = false } = {}) {
  const own = link;
  page?.stop();
  if (logout) navigator.clearAppBadge?.().catch(() => {});
  if (logout) await page?.client.disablePush(); // also if the page has not been connected
  own?.disconnect();
}

/** Shows that the server refuses a login which the browser keeps. @param {import('./service/login.js').Login} account @param {string} error */
async function suspend(account, error) {
  const hasExpired = error === 'token_expired';
  page?.suspend();
  if (hasExpired) stop({ logout: true });
  await showLogin();
  if (current !== account) return;
  if (hasExpired) {
    current = null;
    return login.expire(() => errorText(notice(account, error)));
  }
  login.suspend(() => (error === 'banned' ? errorText(error) : t('login.refused')));
  reloadWhenAdmitted(account);
}

/** Tries a refused login with growing pauses, until the user begins another attempt. @param {import('./service/login.js').Login} account */
async function reloadWhenAdmitted(account) {
  const probe = new Link({ url: home() });
  for (let pauses = 0; ; pauses++) {
    const pause = backoff(pauses, FIRST_PAUSE, MAX_PAUSE);
    await new Promise((resolve) => setTimeout(resolve, pause * (0.5 + Math.random() / 2)));
    if (current !== account) return;
    const error = await probe.connect(account.token).then(() => '', code);
    if (current !== account) return probe.disconnect();
    if (!outlasts(account, error)) return back.reload();
  }
}

/** Removes a login and what was stored with it. @param {import('./service/login.js').Login} account */
function forget(account) {
  removeLogin(account);
  if (!savedLogin() || account.dev) forgetData(account);
}

/** Who has not pasted a token is not told about tokens. @param {import('./service/login.js').Login} account @param {string} error */
function notice(account, error) {
  return account.via && error.includes('token') ? `ended_${account.via}` : error;
}

/** The server has ended the session. @param {string} error */
function ended(error) {
  if (current && outlasts(current, error)) {
    page?.suspend();
    return back.reload(); // without a snapshot, the next page shows the refusal
  }
  return REFUSED.has(error) ? logOut(error) : endedDialog(ui, errorText(error), () => back.reload());
}

async function askToLogOut() {
  current ??= savedLogin(); // it has expired
  const warning = [page?.hasUnsent && t('files.unsent'), current?.via === 'invitation' && t('logout.invited')].filter(Boolean).join(' ');
  if (!warning || (await confirm(ui, warning, t('logout')))) await logOut();
}

/** Reloads the page, which then shows the login. @param {string} [error] code of an error that the login explains */
async function logOut(error = '') {
  const account = current;
  // After a logout in another tab, there is nothing to explain.
  if (error && account && savedLogin()?.token === account.token) leaveNotice(notice(account, error));
  page?.queue.clear();
  if (account) forget(account);
  current = null;
  const ending = Promise.all([stop({ logout: true }), account && signOut(account)]);
  await Promise.race([ending, new Promise((resolve) => setTimeout(resolve, PATIENCE))]);
  await back.reload();
}

async function begin() {
  if (savedLogin()) loadChat().catch(() => {}); // while the language is on its way
  try {
    await texts.use(wantedTags());
  } catch {
    ui.applyTexts();
    login.show('');
    return login.fail(() => t('shell.load_failed'));
  }

  const [invitation, callback, account] = [invitationInAddress(), callbackInAddress(), savedLogin()];
  if (invitation) return showInvitation(invitation);
  if (deviceCodeInAddress()) return login.offerDevice(account?.user ?? '');
  if (callback) return returnFromProvider(callback);
  return account ? logIn(account) : showLogin(takeNotice());
}

function drawLanguage() {
  document.documentElement.lang = texts.lang;
  document.documentElement.dir = texts.direction;
  document.title = t('app');
  ui.applyTexts();
  login.render();
}

/** A choice is stored once its file has arrived, so that the page still opens without a network. @param {HTMLSelectElement} choice */
async function switchLanguage(choice) {
  try {
    await texts.use([choice.value]);
    rememberLanguage(texts.language);
  } catch (e) {
    choice.value = texts.language;
    toast(explain(e));
  }
}

/** Registers the service worker, and has it keep the file of the language. Service workers need https or localhost. */
async function keepOffline() {
  const registration = await navigator.serviceWorker.register(WORKER);
  const keepLanguage = () => (registration.installing ?? registration.waiting ?? registration.active)?.postMessage({ keepLanguage: texts.language });
  keepLanguage();
  texts.addEventListener('change', keepLanguage);
  registration.addEventListener('updatefound', keepLanguage);
}

async function start() {
  ui.byId('login-language', HTMLElement).append(languageChoice(ui));
  texts.addEventListener('change', drawLanguage);
  ui.frame.addEventListener('click', ({ target }) => {
    if (target instanceof Element && target.closest('#logout')) askToLogOut();
  });
  ui.frame.addEventListener('change', ({ target }) => {
    if (target instanceof HTMLSelectElement && target.matches('[data-language]')) switchLanguage(target);
  });
  watchLogin(async () => {
    if (current?.dev || savedLogin()?.token === current?.token) return;
    if (current) forget(current);
    await stop();
    await back.reload();
  });
  addEventListener('hashchange', () => (invitationInAddress() || deviceCodeInAddress()) && location.reload());
  addEventListener('hashchange', followJoinLink);
  keepJoinLink();
  finishLogouts();
  // The user has come back from the provider with the back button.
  addEventListener('pageshow', ({ persisted }) => persisted && !current && location.reload());
  await begin();
  // After the login or the chats, because these compete with them for the line.
  await loadChat().catch(() => {});
  await keepOffline().catch(() => {});
}

if (isSupported()) start();
