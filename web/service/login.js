/**
 * The login: requests to the server, and what the browser stores.
 *
 * A login with a token is stored for all tabs, until the user logs out. A login by name belongs to its tab, so that two tabs can
 * be two users.
 */

import { appOf, expiryOf } from '../../sdk/js/host/values.js';
import { local, session } from '../base/storage.js';

const LOGIN = 'hongyan.login';
const NOTICE = 'hongyan.notice';
const LAST_NAME = 'hongyan.name';
/** The device's clock may be behind by this much, ms. */
const CLOCK_ERROR = 3_600_000;

/** The address of the node that has served the page, with the path of a proxy. */
export const home = () => new URL('.', location.href).href.slice(0, -1);

/** `code` is an error code of the server, or `network`. */
export class ServerError extends Error {
  /** @param {string} code @param {string} [message] */
  constructor(code, message) {
    super(message || code);
    this.code = code;
  }
}

/**
 * @param {string} path
 * @param {RequestInit} [options]
 * @returns {Promise<any>}
 */
async function ask(path, options) {
  let response;
  try {
    response = await fetch(home() + path, { cache: 'no-store', credentials: 'omit', ...options });
  } catch {
    throw new ServerError('network');
  }
  const body = await response.json().catch(() => null);
  if (response.ok && body) return body;
  throw new ServerError(String(body?.code ?? (response.status >= 502 ? 'network' : response.status)), body?.msg);
}

/** @param {string} path @param {object} body @param {RequestInit} [options] */
export function post(path, body, options) {
  return ask(path, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body), ...options });
}

/** @typedef {{app: string, label: string}} Provider an app whose users sign in with OpenID Connect */

/**
 * @returns {Promise<{devLogin: boolean, proxy: boolean, providers: Provider[]}>} `proxy`: the server allows logins by name, but not through the
 *   reverse proxy
 */
export async function fetchMode() {
  const mode = await ask('/v1/mode', { credentials: 'same-origin' }); // like the preload in index.html, so that its response is used
  return { devLogin: mode.dev_login === true, proxy: mode.proxy === true, providers: mode.providers ?? [] };
}

/** @param {string} name @returns {Promise<{userId: string, token: string, name: string}>} */
export function devLogin(name) {
  return post('/v1/dev/login', { name });
}

/** @returns {Promise<{id: string, name: string, portrait: string, online: boolean}[]>} */
export async function devUsers() {
  return (await ask('/v1/dev/users')).users ?? [];
}

/**
 * @typedef {object} Login
 * @property {string} token
 * @property {boolean} dev by name
 * @property {string} [user] the id, once the server has accepted the token
 * @property {'invitation' | 'provider' | 'device'} [via] where the token is from, unless it was pasted
 */

/** A key of the storage. Services below different paths of one host have different keys. @param {string} key */
export function scoped(key) {
  const { pathname } = new URL('.', location.href);
  return pathname === '/' ? key : `${key} ${pathname}`;
}

/** @param {Login} login */
const storageOf = (login) => (login.dev ? session : local);

/** Where the chat of a login keeps its state. @param {Login} login @returns {import('./stored.js').Keeping} */
export const keepingOf = (login) => ({ login: storageOf(login).part(scoped('')), isShared: !login.dev, tab: session, owner: scoped(`page ${appOf(login.token)}`), isValid: () => savedLogin()?.token === login.token, snapshot: true });

/** @returns {Login | null} */
export function savedLogin() {
  return [session, local].map((storage) => storage.getJson(scoped(LOGIN))).find((login) => typeof login?.token === 'string') ?? null;
}

/** @param {Login} login */
export function saveLogin(login) {
  session.removeItem(scoped(LOGIN));
  storageOf(login).setItem(scoped(LOGIN), JSON.stringify(login));
}

/**
 * Whether a stored login is kept after the server has refused it. A ban can end, and the server also responds with `bad_token` while
 * an app is disabled. An expired login says whose drafts and unsent messages wait for the next one. A revoked token gets the same
 * code, but ends like a logout. A login by name is not kept, because the user can enter the name again.
 *
 * @param {Login} login
 * @param {string} error its code
 */
export function outlasts(login, error) {
  const hasExpired = error === 'token_expired' && expiryOf(login.token) <= Date.now() + CLOCK_ERROR;
  return (hasExpired || error === 'bad_token' || error === 'banned') && !login.dev && savedLogin()?.token === login.token;
}

/** Leaves a newer login of another tab. @param {Login} login */
export function removeLogin({ token }) {
  for (const storage of [session, local]) if (storage.getJson(scoped(LOGIN))?.token === token) storage.removeItem(scoped(LOGIN));
}

/** @param {() => void} changed is called when another tab has logged in or out */
export function watchLogin(changed) {
  addEventListener('storage', ({ key }) => (key === null || key === scoped(LOGIN)) && changed());
  addEventListener('pageshow', ({ persisted }) => persisted && changed());
}

/** Stores the code of an error that the login explains after a reload. @param {string} code */
export function leaveNotice(code) {
  session.setItem(NOTICE, code);
}

export function takeNotice() {
  const code = session.getItem(NOTICE) ?? '';
  session.removeItem(NOTICE);
  return code;
}

export const lastName = () => local.getItem(LAST_NAME) ?? '';

/** @param {string} name */
export const rememberName = (name) => local.setItem(LAST_NAME, name);
