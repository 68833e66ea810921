/**
 * The three ways to sign in through the address of the page, and the requests that turn each into a token:
 * - An *invitation* is a secret that signs one user in once.
 * - A *device code* comes from a device on which the user is signed in, and which has to confirm the new one.
 * - An OpenID Connect *provider* sends the user back with its response. Until then, this browser stores the *flow*: a
 *   text from the node that is needed to finish this sign-in.
 */

import { Retry } from '../../sdk/js/host/link.js';
import { isPassing } from '../base/errors.js';
import { findJoinLink } from '../model/join-link.js';
import { local, session } from '../base/storage.js';
import { home, post, scoped, ServerError } from './login.js';

/** The sign-ins that this browser has begun. Not per tab, because a provider can send a link by mail. */
const FLOWS = 'hongyan.flows';
const MAX_FLOWS = 5;
/** This key exists if the provider has to ask who is signing in, instead of using its own session. */
const AGAIN = 'hongyan.again';
/**
 * A random secret with which the node recognises this browser when it repeats a request for an invitation or a device
 * code.
 */
const KEY = 'hongyan.key';
/** The link to a group that waits for the login. It belongs to the tab, and outlasts the visit to a provider. */
const JOIN = 'hongyan.join';
/** Pause between two requests of a new device, ms, and how many of them may fail. */
const POLL = 1000;
const MAX_FAILURES = 10;
/** The tokens whose logout no node has confirmed yet. */
const LOGOUTS = 'hongyan.logouts';
/** Timeout of one request for a logout, ms. */
const LOGOUT_TIMEOUT = 10_000;

const logoutRetry = new Retry();

/** @typedef {{userId: string, token: string}} Admission */

/**
 * Reads a secret from the fragment, up to the first character that no secret has. Programs that turn an address into a
 * link include the punctuation after it.
 * @param {string} name
 */
const secretInAddress = (name) =>
  /^[\w-]*/u.exec(new URLSearchParams(location.hash.slice(1)).get(name) ?? '')?.[0] ?? '';

/** The invitation in the address, or ''. */
export const invitationInAddress = () => secretInAddress('invite');

/** The code with which another device adds this one, or ''. */
export const deviceCodeInAddress = () => secretInAddress('device');

/** The provider's response in the address. */
export function callbackInAddress() {
  const query = new URLSearchParams(location.search);
  return query.has('state') && (query.has('code') || query.has('error')) ? query : null;
}

/** Removes the query and the fragment, and so all secrets, from the address and from the history of the tab. */
export const clearAddress = () => history.replaceState(null, '', location.pathname);

/** Moves a link to a group from the address into the storage of the tab. */
export function keepJoinLink() {
  if (!findJoinLink(location.hash)) return;
  session.setItem(scoped(JOIN), location.hash);
  history.replaceState(history.state, '', location.pathname + location.search);
}

/** Whether the tab has kept a link to a group. */
export const hasJoinLink = () => session.getItem(scoped(JOIN)) !== null;

/** Returns the link to a group that the tab has kept, once. */
export function takeJoinLink() {
  const link = findJoinLink(session.getItem(scoped(JOIN)) ?? '');
  session.removeItem(scoped(JOIN));
  return link;
}

/**
 * Tells whom an invitation is for, without using it up.
 * @param {string} invitation
 * @returns {Promise<{userId: string, name: string}>}
 */
export const readInvitation = (invitation) =>
  post('/v1/sign-in/invitation', { invitation, key: local.getItem(scoped(KEY)) ?? '' });

function browserKey() {
  const key = local.getItem(scoped(KEY)) ?? crypto.getRandomValues(new Uint32Array(8)).join('-');
  local.setItem(scoped(KEY), key);
  return key;
}

/** @param {string} invitation @returns {Promise<Admission>} */
export async function acceptInvitation(invitation) {
  const admission = await post('/v1/sign-in/accept', { invitation, key: browserKey() });
  local.removeItem(scoped(KEY));
  return admission;
}

/**
 * Asks to be added with the code of another device, and waits until that has confirmed it.
 *
 * @param {string} code
 * @param {(request: {name: string, userId: string, check: string}) => void} waiting `check`: the digits that both
 *   devices show
 * @returns {Promise<Admission>}
 */
export async function joinDevices(code, waiting) {
  const key = browserKey();
  let failures = 0;
  for (;;) {
    const answer = await post('/v1/devices/request', { code, key }).catch((e) => {
      failures += 1;
      if (!isPassing(e) || failures >= MAX_FAILURES) throw e;
      return null;
    });
    if (answer?.token) {
      local.removeItem(scoped(KEY));
      return answer;
    }

    if (answer) waiting(answer);
    await new Promise((resolve) => setTimeout(resolve, POLL));
  }
}

/** @returns {{state: string, flow: string}[]} */
function flows() {
  const stored = local.getJson(scoped(FLOWS));
  return Array.isArray(stored) ? stored : [];
}

/** Leaves the page for the provider of an app. @param {string} app */
export async function beginSignIn(app) {
  const { url, flow } = await post('/v1/sign-in/begin', {
    app,
    redirect_uri: `${home()}/`,
    again: local.getItem(scoped(AGAIN)) !== null,
  });
  const state = new URL(url).searchParams.get('state');
  local.setItem(scoped(FLOWS), JSON.stringify([...flows(), { state, flow }].slice(-MAX_FLOWS)));
  location.assign(url);
}

/** @param {URLSearchParams} callback @returns {Promise<Admission>} */
export async function finishSignIn(callback) {
  const { state, code, iss, error } = Object.fromEntries(callback);
  const begun = flows().find((stored) => stored?.state === state);
  if (!begun) throw new ServerError('sign_in_expired');
  local.setItem(scoped(FLOWS), JSON.stringify(flows().filter((stored) => stored?.state !== state)));

  askAgain(); // after a refusal, another account can be chosen
  if (error === 'access_denied') throw new ServerError('sign_in_denied');
  if (error) throw new ServerError('provider_error', error.slice(0, 64));

  const admission = await post('/v1/sign-in/finish', { flow: begun.flow, state, code, iss });
  local.removeItem(scoped(AGAIN));
  return admission;
}

/**
 * Makes the provider ask at the next sign-in. It keeps its own session, and would otherwise let the next person in as
 * the same user.
 */
function askAgain() {
  local.setItem(scoped(AGAIN), '1');
}

/**
 * Revokes a token that the node has issued. A back end's token, which has no `via`, stays valid, because it may be in
 * use elsewhere.
 * @param {import('./login.js').Login} login
 */
export async function signOut({ token, via }) {
  if (via === 'provider') askAgain();
  if (!via) return;

  storeLogouts([...new Set([...logouts(), token])]);
  await finishLogouts();
}

/** Revokes the tokens of unconfirmed logouts. If that fails, this page and later ones try again. */
export function finishLogouts() {
  return logoutRetry.run(() => Promise.all(logouts().map(revoke))).catch(() => {});
}

/** @param {string} token */
async function revoke(token) {
  await post('/v1/sign-out', { token }, { keepalive: true, signal: AbortSignal.timeout(LOGOUT_TIMEOUT) });
  storeLogouts(logouts().filter((other) => other !== token));
}

/** @returns {string[]} */
function logouts() {
  const stored = local.getJson(scoped(LOGOUTS));
  return Array.isArray(stored) ? stored : [];
}

/** @param {string[]} tokens */
function storeLogouts(tokens) {
  if (tokens.length > 0) local.setItem(scoped(LOGOUTS), JSON.stringify(tokens));
  else local.removeItem(scoped(LOGOUTS));
}
