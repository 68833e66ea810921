/** Tokens of users: JSON Web Tokens with the claims of docs/public-site.md. */

import { Buffer } from 'node:buffer';
import { createHmac, randomUUID } from 'node:crypto';

/**
 * What a token allows. All else is refused.
 *
 * @typedef {object} Scope
 * @property {Record<string, 'read' | 'write' | 'moderate'>} [rooms] The right in each chatroom.
 * @property {boolean | (string | number)[]} [private] Private messages to anybody, or to these users. With
 *   this key or `groups`, the token reads all chats of its user. An empty list reads without writing.
 * @property {boolean} [groups] Writing in the user's groups.
 * @property {boolean} [contacts] Finding users and making friends.
 * @property {boolean} [profile] Changing the user's profile.
 * @property {boolean} [uploads] Uploading files.
 * @property {boolean} [push] Registering for notifications.
 * @property {boolean} [all] All of these. Other keys override it.
 * @property {boolean} [calls] Voice and video calls. `all` does not include them.
 * @property {boolean} [bot] Streaming, and sending without the limits of people.
 * @property {boolean} [guest] Marks a visitor without an account.
 */

/**
 * @typedef {object} TokenOptions
 * @property {string | null} [name] The user's name.
 * @property {string | null} [picture] The URL of the user's picture.
 * @property {Scope | null} [scope] Without it, the token has all rights of a user.
 * @property {number} [expiresIn] In seconds. Default: 3,600.
 * @property {number | null} [pushExpiresIn] How long a push registration with this token lasts, in seconds from now.
 *   Only for a token with a scope. Default: 30 days.
 */

const MIN_SECRET_BYTES = 32;

const encode = (/** @type {object} */ value) => Buffer.from(JSON.stringify(value)).toString('base64url');

/** The node's time in whole seconds, as far as a call has shown it. @param {import('./backend.js').App} app */
const nodeSeconds = (app) => Math.floor((Date.now() + app.clockOffset) / 1000);

/** @param {unknown} id */
function idText(id) {
  if (Number.isSafeInteger(id) || (typeof id === 'string' && id !== '')) return String(id);
  throw new TypeError('A user id must be a whole number, or a text that is not empty.');
}

/** The node takes ids only as texts. @param {Scope} scope */
function scopeClaim(scope) {
  return Array.isArray(scope.private) ? { ...scope, private: scope.private.map(idText) } : scope;
}

/**
 * Notes that the user's next tokens need an `iat` from `tokensFrom` on. Forgets the times that have passed.
 *
 * @param {import('./backend.js').App} app
 * @param {string | number} userId
 * @param {number} tokensFrom in milliseconds
 */
export function rememberRevocation(app, userId, tokensFrom) {
  const { earliestIat } = app;
  const now = nodeSeconds(app);
  for (const [id, iat] of earliestIat) if (iat <= now) earliestIat.delete(id);
  earliestIat.set(String(userId), Math.max(tokensFrom / 1000, earliestIat.get(String(userId)) ?? 0));
}

/**
 * @param {import('./backend.js').App} app
 * @param {string | number} userId
 * @param {TokenOptions} options
 */
export function signToken(app, userId, options) {
  const { key, secret, earliestIat } = app;
  if (typeof options !== 'object') throw new TypeError('The options of a token must be an object, such as { name }.');
  const { name, picture, scope, expiresIn = 3600, pushExpiresIn, ...others } = options;

  // A misspelled `scope` would give the token all rights.
  const [unknown] = Object.keys(others);
  if (unknown) throw new TypeError(`A token has no option "${unknown}".`);
  if (scope != null && (typeof scope !== 'object' || Symbol.iterator in scope))
    throw new TypeError('The scope of a token must be an object.');
  if (!Number.isSafeInteger(expiresIn) || expiresIn <= 0) {
    throw new TypeError('The lifetime of a token must be a whole number of seconds, more than 0.');
  }
  if (pushExpiresIn != null && (!Number.isSafeInteger(pushExpiresIn) || pushExpiresIn <= 0)) {
    throw new TypeError('The lifetime of push must be a whole number of seconds, more than 0.');
  }
  if (Buffer.byteLength(secret) < MIN_SECRET_BYTES) {
    throw new TypeError(`To sign tokens, the app's secret needs ${MIN_SECRET_BYTES} characters or more.`);
  }

  const sub = idText(userId);
  const iat = Math.max(nodeSeconds(app), earliestIat.get(sub) ?? 0);
  const now = Math.floor(iat);
  const claims = {
    iss: key,
    aud: 'hongyan',
    sub,
    iat,
    exp: now + expiresIn,
    push_exp: pushExpiresIn == null ? undefined : now + pushExpiresIn,
    jti: randomUUID(),
    name: name ?? undefined,
    picture: picture ?? undefined,
    scope: scope == null ? undefined : scopeClaim(scope),
  };
  const signed = `${encode({ alg: 'HS256', typ: 'JWT' })}.${encode(claims)}`;
  return `${signed}.${createHmac('sha256', secret).update(signed).digest('base64url')}`;
}
