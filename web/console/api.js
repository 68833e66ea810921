/**
 * Calls the operations of the node, and keeps the token of the login.
 */

import { local } from '../base/storage.js';

/** @typedef {import('./types.js').Answers} Answers */

/** Where the token is stored. It has the path, because one origin can serve the consoles of several installations. */
const TOKEN_KEY = `hongyan.console.token:${location.pathname}`;
const TIMEOUT = 120_000;
const FILE_TIMEOUT = 1_800_000;
const TOO_MANY_REQUESTS = 429;
/** Repetitions of a request that the rate limit has refused, one each second. */
const MAX_RETRIES = 3;

/** `code` selects a text. `message` has the details in English. */
export class Failure extends Error {
  /** Further sentences, in the language of the page. @type {string[]} */
  notes = [];

  /** @param {string} code @param {string} [message] */
  constructor(code, message = '') {
    super(message);
    this.code = code;
  }
}

/** @param {unknown} error */
export const asFailure = (error) => (error instanceof Failure ? error : new Failure('failed', String(error)));

/** Emits `expired` when the node refuses the token. */
export const login = new EventTarget();

export const hasToken = () => Boolean(local.getItem(TOKEN_KEY));
/** @param {string} token */
export const keepToken = (token) => local.setItem(TOKEN_KEY, token);
export const forgetToken = () => local.removeItem(TOKEN_KEY);

/**
 * @template {string} Name
 * @param {Name} name of the operation
 * @param {object} [request]
 * @param {number} [timeout] in milliseconds
 * @returns {Promise<Name extends keyof Answers ? Answers[Name] : unknown>}
 * @throws {Failure}
 */
export async function call(name, request = {}, timeout = TIMEOUT) {
  const response = await respond(name, request, timeout);
  const answer = await response.json().catch(() => null);
  if (!answer) throw new Failure('network', `HTTP ${response.status}`);
  return answer;
}

/** Calls an operation that answers with a file. @param {string} name @param {object} request @throws {Failure} */
export async function fetchFile(name, request) {
  const response = await respond(name, request, FILE_TIMEOUT);
  const blob = await response.blob().catch(() => {
    throw new Failure('network');
  });
  const encodedName = response.headers.get('content-disposition')?.split("filename*=UTF-8''").at(-1);
  return { blob, name: decodeURIComponent(encodedName ?? 'file') };
}

/**
 * The response of an operation that has succeeded.
 * @param {string} name
 * @param {object} request
 * @param {number} timeout
 */
async function respond(name, request, timeout) {
  const token = name.startsWith('sign-in.') ? null : local.getItem(TOKEN_KEY);
  let response = await post(name, request, token, timeout);
  for (let retries = 0; response.status === TOO_MANY_REQUESTS && retries < MAX_RETRIES; retries++) {
    await new Promise((done) => setTimeout(done, 1000));
    response = await post(name, request, token, timeout);
  }
  if (response.ok) return response;

  const answer = await response.json().catch(() => null);
  // A newer token, such as one from another tab, must survive the refusal of the old one.
  if (answer?.code === 'unauthorized' && token === local.getItem(TOKEN_KEY)) {
    forgetToken();
    login.dispatchEvent(new Event('expired'));
  }
  throw new Failure(answer?.code ?? 'network', answer?.message ?? `HTTP ${response.status}`);
}

/** @param {string} name @param {object} request @param {string | null} token @param {number} timeout */
async function post(name, request, token, timeout) {
  const headers = new Headers({ 'content-type': 'application/json' });
  if (token) headers.set('hongyan-console-token', token);
  try {
    return await fetch(`api/${name}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(request),
      signal: AbortSignal.timeout(timeout),
    });
  } catch {
    throw new Failure('network');
  }
}
