/**
 * Decodes and checks the messages that a host sends to /embed. Pure. docs/embed.md describes them.
 */

import { ADDRESS_NAMES } from '../element/address.js';
import { CHOICES, FEATURES, SUBJECT_LIMITS } from '../element/site.js';
import {
  anything,
  BadMessage,
  boolean,
  checkPlain,
  isRecord,
  listOf,
  number,
  object,
  oneOf,
  optional,
  quoted,
  record,
  rule,
  text,
  tuple,
} from '../element/checks.js';

/**
 * @typedef {import('../element/checks.js').Check} Check
 * @typedef {string | number} Id
 * @typedef {{code: string, message: string}} Failure
 * @typedef {{type: 'set', id?: Id, values: Record<string, any>}} SetMessage
 * @typedef {{type: 'call', id: Id, method: string, args?: any[]}} Call
 * @typedef {{type: 'result', id: Id, value?: unknown, error?: Partial<Failure>}} Result
 * @typedef {{type: 'bad', id?: Id, isResult: boolean, error: Failure}} Bad stands for a message that was refused
 */

export const VERSION = 1;
/** The longest message, in UTF-16 code units. */
export const MAX_MESSAGE = 1_000_000;
/** The element's functions that a host can answer. */
export const FUNCTIONS = ['getToken', 'getUsers', 'prepare'];
export const SIDES = ['top', 'right', 'bottom', 'left'];

const MAX_ID = 64;
const MAX_INSET = 1000;
const MAX_ACTIONS = 20;

const name = text(256);
const sentence = text(4096);
const token = text(16_384);

/** @param {unknown} value @returns {value is Id} */
const isId = (value) => Number.isSafeInteger(value) || (typeof value === 'string' && value.length <= MAX_ID);
const id = rule(`an integer, or a string of at most ${MAX_ID} characters`, isId);

/** @param {string[]} names @param {Check} check */
const each = (names, check) => Object.fromEntries(names.map((one) => [one, check]));

/** @param {Check} check @returns {Check} also refuses a blank string */
const filled = (check) => (value, path) => {
  check(value, path);
  if (value.trim() === '') throw new BadMessage(`${path} is empty`);
};

/** @param {number} max @returns {Check} */
const webAddress = (max) => (value, path) => {
  text(max)(value, path);
  rule('an HTTP or HTTPS address', () => /^https?:\/\/[^\s/]/iu.test(value))(value, path);
};

/** The names of conversations that an object has a value for. @param {Record<string, unknown>} fields */
export const addressNamesIn = (fields) => ADDRESS_NAMES.filter((one) => (fields[one] ?? null) !== null);

/** @type {Check} */
function conversation(value, path) {
  record(each(ADDRESS_NAMES, optional(filled(name))))(value, path);
  rule(`an object with one of ${ADDRESS_NAMES.join(', ')}`, () => addressNamesIn(value).length === 1)(value, path);
}

/** @type {Check} */
function features(value, path) {
  const names = typeof value === 'string' ? value.split(/[\s,]+/u).filter(Boolean) : value;
  listOf(oneOf(FEATURES), 2 * FEATURES.length)(names, path);
}

/** @type {Check} */
function outgoing(value, path) {
  if (typeof value === 'string') return filled(text(MAX_MESSAGE))(value, path);
  rule('a string, or an object with type and content', isRecord)(value, path);
  filled(name)(value.type, `${path}.type`);
}

const subjectLimit = (/** @type {string} */ part) => SUBJECT_LIMITS.get(part) ?? 0;
const menu = optional(listOf(record({ id, label: filled(name) }), MAX_ACTIONS));

/** The values that become attributes of the element. @type {Record<string, Check>} */
export const ATTRIBUTES = {
  ...each(ADDRESS_NAMES, filled(name)),
  ...Object.fromEntries(Object.entries(CHOICES).map(([key, choices]) => [key, oneOf(choices)])),
  ...each(['lang', 'label', 'chatTitle', 'roomTitle'], name),
  ...each(['chatPicture', 'joinUrl'], webAddress(2048)),
  greeting: sentence,
  disable: features,
};

/** The values that become properties of the element. They are set in this order. @type {Record<string, Check>} */
export const PROPERTIES = {
  visible: boolean,
  token,
  offlineUser: filled(name),
  push: record({
    service: oneOf(['apns', 'fcm', 'gateway']),
    token: filled(token),
    sandbox: optional(boolean),
    appId: optional(name),
    preview: optional(boolean),
  }),
  texts: object,
  subject: record({
    title: filled(text(subjectLimit('title'))),
    text: optional(text(subjectLimit('text'))),
    picture: optional(webAddress(subjectLimit('picture'))),
    link: optional(webAddress(subjectLimit('link'))),
  }),
};

/** The values that the page translates. @type {Record<string, Check>} */
const PAGE_VALUES = {
  functions: listOf(oneOf(FUNCTIONS), FUNCTIONS.length),
  accent: rule(
    'a colour such as #d6336c',
    (value) => typeof value === 'string' && /^#(?:[\da-f]{3}){1,2}$/iu.test(value),
  ),
  insets: record(each(SIDES, optional(number(MAX_INSET)))),
  actions: record({ message: menu, conversation: menu }),
  handlesPerson: boolean,
  // It has no effect. An unknown name would make the page refuse all values of its message.
  look: anything,
};

const ALL_VALUES = Object.entries({ ...ATTRIBUTES, ...PROPERTIES, ...PAGE_VALUES });
const anyValues = record(Object.fromEntries(ALL_VALUES.map(([key, check]) => [key, optional(check)])));

/** @type {Check} */
function values(value, path) {
  anyValues(value, path);
  const named = addressNamesIn(value);
  if (named.length > 1) throw new BadMessage(`${path} has ${named.join(' and ')}, but can name only one conversation`);
}

/** The arguments of the methods that a host can call. @type {Record<string, Check>} */
const METHODS = {
  open: tuple(optional(conversation)),
  openNotification: tuple(object),
  send: tuple(outgoing, optional(conversation)),
  join: tuple(sentence),
  back: tuple(),
  logout: tuple(),
};

/** The fields of each type, besides `v` and `type`. @type {Record<string, Record<string, Check>>} */
const TYPES = {
  set: { id: optional(id), values },
  call: { id, method: anything, args: anything },
  result: { id, value: anything, error: optional(record({ code: optional(name), message: optional(sentence) })) },
};

/** @template T @param {Record<string, T>} table @param {unknown} key @param {string} field which has the key */
function lookUp(table, key, field) {
  if (typeof key === 'string' && Object.hasOwn(table, key)) return table[key];
  const problem = key === undefined ? 'is missing' : `${quoted(key)} is unknown`;
  throw new BadMessage(`${field} ${problem}. Use one of ${Object.keys(table).join(', ')}`);
}

/** @param {unknown} data */
function parse(data) {
  if (typeof data !== 'string') throw new BadMessage('the message must be a string with JSON');
  if (data.length > MAX_MESSAGE) throw new BadMessage(`the message is longer than ${MAX_MESSAGE} characters`);
  try {
    return JSON.parse(data);
  } catch {
    // The parser's own error quotes the text.
    throw new BadMessage('the message is not valid JSON');
  }
}

/** @param {any} message */
function checkMessage(message) {
  object(message, 'the message');
  checkPlain(message);
  if (message.v !== VERSION) {
    const problem = message.v === undefined ? 'is missing' : `${quoted(message.v)} is unknown`;
    throw new BadMessage(`v ${problem}. This page has version ${VERSION}`);
  }

  record({ v: anything, type: anything, ...lookUp(TYPES, message.type, 'type') })(message, '');
  if (message.type === 'call') lookUp(METHODS, message.method, 'method')(message.args ?? [], 'args');
}

/** @param {unknown} data what the host has sent @returns {SetMessage | Call | Result | Bad} */
export function decode(data) {
  let message;
  try {
    message = parse(data);
    checkMessage(message);
    return message;
  } catch (error) {
    if (!(error instanceof BadMessage)) throw error;
    return {
      type: 'bad',
      id: isId(message?.id) ? message.id : undefined,
      isResult: message?.type === 'result',
      error: { code: error.code, message: error.message },
    };
  }
}
