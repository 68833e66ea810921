/**
 * The login: requests to the server, and what the browser stores.
 *
 * Each tab has its own login, so that two tabs can be two users. The last name is stored for all tabs.
 */

const LOGIN = 'hongyan.login';
const NOTICE = 'hongyan.notice';
const LAST_NAME = 'hongyan.name';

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
  throw new ServerError(response.status >= 502 ? 'network' : String(body?.code ?? response.status), body?.msg);
}

/** `proxy`: the server allows logins by name, but not through the reverse proxy. @returns {Promise<{devLogin: boolean, proxy: boolean}>} */
export async function fetchMode() {
  const mode = await ask('/v1/mode');
  return { devLogin: mode.dev_login === true, proxy: mode.proxy === true };
}

/** @param {string} name @returns {Promise<{userId: string, token: string, name: string}>} */
export function devLogin(name) {
  return ask('/v1/dev/login', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ name }) });
}

/** @returns {Promise<{id: string, name: string, portrait: string, online: boolean}[]>} */
export async function devUsers() {
  return (await ask('/v1/dev/users')).users ?? [];
}

/** @typedef {{token: string, dev: boolean}} Login */

/** @returns {Login | null} */
export function savedLogin() {
  try {
    const login = JSON.parse(sessionStorage.getItem(LOGIN) ?? 'null');
    return typeof login?.token === 'string' ? login : null;
  } catch {
    return null;
  }
}

/** @param {Login | null} login */
export function saveLogin(login) {
  if (login) sessionStorage.setItem(LOGIN, JSON.stringify(login));
  else sessionStorage.removeItem(LOGIN);
}

/** Stores the code of an error that the login explains after a reload. @param {string} code */
export function leaveNotice(code) {
  sessionStorage.setItem(NOTICE, code);
}

export function takeNotice() {
  const code = sessionStorage.getItem(NOTICE) ?? '';
  sessionStorage.removeItem(NOTICE);
  return code;
}

export const lastName = () => localStorage.getItem(LAST_NAME) ?? '';

/** @param {string} name */
export const rememberName = (name) => localStorage.setItem(LAST_NAME, name);
