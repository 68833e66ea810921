/**
 * The table of the *values* of `<hongyan-chat>`: its attributes and properties, each with its check. The bridge of
 * /embed reads the same table, so an app and a site get the same chat from the same values.
 *
 * A bad value affects no other one, and a bad part of a value is left out.
 */

import { ADDRESS_NAMES } from './address.js';
import {
  anything,
  attempt,
  BadValue,
  boolean,
  filled,
  having,
  itemsOf,
  object,
  oneOf,
  optional,
  orNone,
  partsOf,
  rule,
  string,
  text,
} from './checks.js';

/** @typedef {import('./checks.js').Check} Check */

/** The names in the attribute `disable`. @type {import('./types.js').Feature[]} */
const FEATURES = [
  'new-chat',
  'contacts',
  'search',
  'settings',
  'header',
  'options',
  'files',
  'voice',
  'emoji',
  'reply',
  'replies',
  'forward',
  'edit',
  'reactions',
  'pins',
  'recall',
  'delete',
  'select',
  'sound',
  'notifications',
  'calls',
  'polls',
  'link-previews',
];

/** @param {string} expected */
const callback = (expected = 'a function') => rule(expected, (value) => typeof value === 'function');

/** @param {Check} check of a string @returns {Check} */
const trimmed = (check) => (value, path, report) => check(value, path, report).trim();

/** @param {Check} check of a string @returns {Check} makes the address absolute */
const webAddress = (check) => (value, path, report) => {
  const url = absolute(check(value, path, report));
  if (!/^https?:/u.test(url)) throw new BadValue(`${path} must be an HTTP or HTTPS address`);
  return url;
};

/** `URL.parse` needs Chrome 126. @param {string} address */
function absolute(address) {
  try {
    return new URL(address, globalThis.document?.baseURI).href;
  } catch {
    return '';
  }
}

/** @type {Check} */
function features(value, path, report) {
  const names = typeof value === 'string' ? value.split(/[\s,]+/u).filter(Boolean) : value;
  return itemsOf(oneOf(FEATURES))(names, path, report).join(' ');
}

/** The limits are those of the server API (`group/prepare`). @type {Check} */
function subject(value, path, report) {
  const title = trimmed(filled(text(128)));
  const address = webAddress(text(2048));
  having({ title })(value, path, report);
  return partsOf({ title, text: trimmed(text(1000)), picture: address, link: address })(value, path, report);
}

const webPush = rule('an object with serviceWorker for Web Push, or with service and token for an app', (value) =>
  Boolean(value.serviceWorker),
);
const nativePush = having({
  service: oneOf(['apns', 'fcm', 'gateway']),
  token: filled(string),
  sandbox: optional(boolean),
  appId: optional(string),
  preview: optional(boolean),
});

/** @type {Check} */
const push = (value, path, report) => (value.service === undefined ? webPush : nativePush)(value, path, report);

const action = rule('an object with a text as label, and functions as run and shows', (value) => {
  const hasLabel = typeof value?.label === 'string' && value.label.trim() !== '';
  return hasLabel && typeof value.run === 'function' && (value.shows == null || typeof value.shows === 'function');
});

/** The attributes, by their names in camel case. @type {Record<string, Check>} */
export const ATTRIBUTES = {
  ...Object.fromEntries(ADDRESS_NAMES.map((name) => [name, filled(string)])),
  layout: orNone(oneOf(['compact', 'default'])),
  theme: orNone(oneOf(['light', 'dark', 'auto'])),
  count: orNone(oneOf(['all', 'default'])),
  disable: features,
  lang: string,
  label: string,
  greeting: string,
  roomTitle: string,
  chatTitle: string,
  chatPicture: orNone(webAddress(string)),
  joinUrl: string,
};

/** The properties, in the order in which several are set. @type {Record<string, Check>} */
export const PROPERTIES = {
  getToken: callback('a function, such as () => fetch(…)'),
  getUsers: callback(),
  prepare: callback(),
  getTranslation: callback(),
  getTranscript: callback(),
  visible: boolean,
  token: trimmed(rule('a string. For a promise or a function, use getToken', (value) => typeof value === 'string')),
  offlineUser: orNone(string),
  push,
  renderers: anything,
  texts: object, // language/own-texts.js checks the entries
  subject,
  actions: partsOf({ message: itemsOf(action), conversation: itemsOf(action), composer: itemsOf(action) }),
};

const VALUES = { ...ATTRIBUTES, ...PROPERTIES };
/** Resetting these would mark messages as read, delete the stored chats, or end the notifications. */
const KEPT_IF_BAD = ['visible', 'offlineUser', 'push'];

/** @param {string} name such as `chatTitle` */
export const dashed = (name) => name.replace(/[A-Z]/gu, (letter) => `-${letter.toLowerCase()}`);

/**
 * @param {string} name
 * @param {unknown} value
 * @param {import('./checks.js').Report} report
 * @param {{check?: Check, path?: string}} [options]
 * @returns {any} what applies. null: the default; undefined: the previous value stays
 */
export function readValue(name, value, report, { check = VALUES[name], path = name } = {}) {
  const checked = attempt(optional(check))(value, path, report);
  if (checked !== undefined || KEPT_IF_BAD.includes(name)) return checked;

  // An empty id is a failure of the element. With none, it would show all conversations.
  return ADDRESS_NAMES.includes(name) ? '' : null;
}
