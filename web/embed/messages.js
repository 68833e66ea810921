/**
 * Decodes and checks the messages that a host sends to /embed. Pure. docs/embed.md describes them.
 */

import { ADDRESS_NAMES } from '../element/address.js';
import {
  anything,
  BadValue,
  boolean,
  filled,
  having,
  isRecord,
  itemsOf,
  object,
  oneOf,
  optional,
  partsOf,
  quoted,
  reportUnknown,
  rule,
  string,
  text,
} from '../element/checks.js';
import { ATTRIBUTES, PROPERTIES, readValue } from '../element/values.js';

/**
 * @typedef {import('../element/checks.js').Check} Check
 * @typedef {string | number} Id
 * @typedef {{code: string, message: string}} Failure
 * @typedef {{type: 'set', id?: Id, values: Record<string, any>, error?: Failure}} SetMessage
 *   `values` has what applies, and `error` names what was bad
 * @typedef {{type: 'call', id: Id, method: string, args?: any[]}} Call
 * @typedef {{type: 'result', id: Id, value?: unknown, error?: Partial<Failure>}} Result
 * @typedef {{type: 'bad', id?: Id, isResult: boolean, error: Failure}} Bad stands for a message that was refused
 */

export const VERSION = 1;
/** The longest message, in UTF-16 code units. */
export const MAX_MESSAGE = 1_000_000;
/** The element's functions that a host can answer. */
export const FUNCTIONS = ['getToken', 'getUsers', 'getTranslation', 'getTranscript', 'prepare'];
export const SIDES = ['top', 'right', 'bottom', 'left'];

const MAX_ID = 64;
const MAX_INSET = 1000;
const MAX_ACTIONS = 20;
/** Objects and lists can be nested this deep. */
const MAX_DEPTH = 32;
/** The error of a `set` names this many bad values. */
const MAX_PROBLEMS = 10;

const name = text(256);
const sentence = text(4096);

/** @param {unknown} value @returns {value is Id} */
const isId = (value) => Number.isSafeInteger(value) || (typeof value === 'string' && value.length <= MAX_ID);
const id = rule(`an integer, or a string of at most ${MAX_ID} characters`, isId);

/** @param {string[]} names @param {Check} check */
const each = (names, check) => Object.fromEntries(names.map((one) => [one, check]));

/** @param {string} problem @returns {never} */
function refuse(problem) {
  throw new BadValue(problem);
}

/** @param {string} message @returns {Failure} */
const failureOf = (message) => ({ code: 'bad_message', message });

/** @param {number} max */
const list = (max) => rule(`a list of at most ${max} items`, (value) => Array.isArray(value) && value.length <= max);

/** @param {Check[]} checks one for each place @returns {Check} */
const tuple =
  (...checks) =>
  (value, path, report) => {
    list(checks.length)(value, path, report);
    for (const [index, check] of checks.entries()) check(value[index], `${path}[${index}]`, report);
  };

/** @param {Record<string, Check>} fields @returns {Check} of an object that has no other fields */
const record = (fields) => (value, path, report) => {
  reportUnknown(object(value, path, report), fields, path || 'the message', refuse);
  return having(fields)(value, path, report);
};

/** Refuses what would be unsafe to copy: deep nesting, and the key `__proto__`. @param {unknown} value @param {string} path */
function checkPlain(value, path, depth = 0) {
  if (typeof value !== 'object' || value === null) return;
  if (depth >= MAX_DEPTH) refuse(`${path} is nested deeper than ${MAX_DEPTH} levels`);
  if (Object.hasOwn(value, '__proto__')) refuse(`${path} has the key "__proto__"`);
  for (const inner of Object.values(value)) checkPlain(inner, path, depth + 1);
}

/** The names of conversations that an object has a value for. @param {Record<string, unknown>} fields */
export const addressNamesIn = (fields) => ADDRESS_NAMES.filter((one) => (fields[one] ?? null) !== null);

/** @type {Check} */
function conversation(value, path, report) {
  record(each(ADDRESS_NAMES, optional(filled(name))))(value, path, report);
  if (addressNamesIn(value).length !== 1) refuse(`${path} must be an object with one of ${ADDRESS_NAMES.join(', ')}`);
}

/** @type {Check} */
function outgoing(value, path, report) {
  if (typeof value === 'string') return filled(anything)(value, path, report);
  if (!isRecord(value)) refuse(`${path} must be a string, or an object with type and content`);
  filled(name)(value.type, `${path}.type`, report);
}

/** @type {Check} */
function menu(value, path, report) {
  list(MAX_ACTIONS)(value, path, report);
  return itemsOf(record({ id, label: filled(name) }))(value, path, report);
}

const inset = rule(
  `a number from 0 to ${MAX_INSET}`,
  (value) => typeof value === 'number' && value >= 0 && value <= MAX_INSET,
);

/** The properties of the element that JSON can carry. They are set in this order. */
export const JSON_PROPERTIES = Object.keys(PROPERTIES).filter(
  (key) => ![...FUNCTIONS, 'renderers', 'actions'].includes(key),
);

/** The element's values, and those that the page translates. @type {Record<string, Check>} */
const VALUES = {
  ...ATTRIBUTES,
  ...Object.fromEntries(JSON_PROPERTIES.map((key) => [key, PROPERTIES[key]])),
  functions: itemsOf(oneOf(FUNCTIONS)),
  accent: rule(
    'a colour such as #d6336c',
    (value) => typeof value === 'string' && /^#(?:[\da-f]{3}){1,2}$/iu.test(value),
  ),
  insets: partsOf(each(SIDES, inset)),
  actions: partsOf({ message: menu, conversation: menu, composer: menu }),
  handlesPerson: boolean,
  look: anything, // has no effect
};

/** @param {Record<string, unknown>} given @returns {Pick<SetMessage, 'values' | 'error'>} */
function readValues(given) {
  /** @type {string[]} */
  const problems = [];
  const report = (/** @type {string} */ problem) => void problems.push(problem);
  reportUnknown(given, VALUES, 'values', report);

  /** @type {Record<string, unknown>} */
  const values = {};
  for (const key of Object.keys(given).filter((one) => Object.hasOwn(VALUES, one))) {
    /** @type {Check} */
    const check = (value, path) => {
      checkPlain(value, path);
      return VALUES[key](value, path, report);
    };
    const value = readValue(key, given[key], report, { check, path: `values.${key}` });
    if (value !== undefined) values[key] = value;
  }

  const named = addressNamesIn(values);
  if (named.length > 1) {
    report(`values has ${named.join(' and ')}, but can name only one conversation`);
    for (const key of named) values[key] = '';
  }
  return problems.length > 0 ? { values, error: failureOf(problems.slice(0, MAX_PROBLEMS).join('; ')) } : { values };
}

/** The arguments of the methods that a host can call. @type {Record<string, Check>} */
const METHODS = {
  open: tuple(optional(conversation)),
  openNotification: tuple(object),
  send: tuple(outgoing, optional(conversation)),
  insert: tuple(string),
  join: tuple(sentence),
  back: tuple(),
  logout: tuple(),
};

/** The fields of each type, besides `v` and `type`. @type {Record<string, Record<string, Check>>} */
const TYPES = {
  set: { id: optional(id), values: object },
  call: { id, method: anything, args: anything },
  result: { id, value: anything, error: optional(record({ code: optional(name), message: optional(sentence) })) },
};

/** @template T @param {Record<string, T>} table @param {unknown} key @param {string} field which has the key */
function lookUp(table, key, field) {
  if (typeof key === 'string' && Object.hasOwn(table, key)) return table[key];
  const problem = key === undefined ? 'is missing' : `${quoted(key)} is unknown`;
  throw new BadValue(`${field} ${problem}. Use one of ${Object.keys(table).join(', ')}`);
}

/** @param {unknown} data */
function parse(data) {
  if (typeof data !== 'string') throw new BadValue('the message must be a string with JSON');
  if (data.length > MAX_MESSAGE) throw new BadValue(`the message is longer than ${MAX_MESSAGE} characters`);
  try {
    return JSON.parse(data);
  } catch {
    // The parser's own error quotes the text.
    throw new BadValue('the message is not valid JSON');
  }
}

/** @param {any} message */
function checkMessage(message) {
  object(message, 'the message', refuse);
  if (message.type !== 'set') checkPlain(message, 'the message');
  if (message.v !== VERSION) {
    const problem = message.v === undefined ? 'is missing' : `${quoted(message.v)} is unknown`;
    throw new BadValue(`v ${problem}. This page has version ${VERSION}`);
  }

  record({ v: anything, type: anything, ...lookUp(TYPES, message.type, 'type') })(message, '', refuse);
  if (message.type === 'call') lookUp(METHODS, message.method, 'method')(message.args ?? [], 'args', refuse);
}

/** @param {unknown} data what the host has sent @returns {SetMessage | Call | Result | Bad} */
export function decode(data) {
  let message;
  try {
    message = parse(data);
    checkMessage(message);
    return message.type === 'set' ? { ...message, ...readValues(message.values) } : message;
  } catch (error) {
    if (!(error instanceof BadValue)) throw error;
    return {
      type: 'bad',
      id: isId(message?.id) ? message.id : undefined,
      isResult: message?.type === 'result',
      error: failureOf(error.message),
    };
  }
}
