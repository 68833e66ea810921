/**
 * Checks of JSON values, from which messages.js builds its tables. Pure.
 *
 * A *check* throws a `BadMessage` that names the path of a bad value. It never quotes the value, which can be a token.
 */

/** @typedef {(value: any, path: string) => void} Check */

/** Objects and lists can be nested this deep. */
const MAX_DEPTH = 32;

export class BadMessage extends Error {
  code = 'bad_message';
}

/** @param {unknown} value @returns {value is Record<string, any>} */
export const isRecord = (value) => typeof value === 'object' && value !== null && !Array.isArray(value);

/** Quotes only short names, so that no token appears in an error. @param {unknown} name */
export function quoted(name) {
  const isShort = typeof name === 'number' || (typeof name === 'string' && /^[\w.-]{0,24}$/u.test(name));
  return isShort ? JSON.stringify(name) : '(not shown)';
}

/** @param {string} expected completes "… must be" @param {(value: any) => boolean} holds @returns {Check} */
export const rule = (expected, holds) => (value, path) => {
  if (!holds(value)) throw new BadMessage(`${path} must be ${expected}`);
};

export const anything = rule('anything', () => true);
export const boolean = rule('true or false', (value) => typeof value === 'boolean');
export const object = rule('an object', isRecord);

/** @param {number} max */
export const text = (max) =>
  rule(`a string of at most ${max} characters`, (value) => typeof value === 'string' && [...value].length <= max);

/** @param {number} max */
export const number = (max) =>
  rule(`a number from 0 to ${max}`, (value) => typeof value === 'number' && value >= 0 && value <= max);

/** @param {readonly string[]} choices */
export const oneOf = (choices) => rule(`one of ${choices.join(', ')}`, (value) => choices.includes(value));

/** @param {Check} check @returns {Check} also accepts null, and a missing value */
export const optional = (check) => (value, path) => {
  if (value !== null && value !== undefined) check(value, path);
};

/** @param {Check} check of each item @param {number} max @returns {Check} */
export const listOf = (check, max) => (value, path) => {
  rule(`a list of at most ${max} items`, () => Array.isArray(value) && value.length <= max)(value, path);
  for (const [index, item] of value.entries()) check(item, `${path}[${index}]`);
};

/** @param {Check[]} checks one for each place @returns {Check} */
export const tuple =
  (...checks) =>
  (value, path) => {
    listOf(anything, checks.length)(value, path);
    for (const [index, check] of checks.entries()) check(value[index], `${path}[${index}]`);
  };

/** @param {Record<string, Check>} fields @returns {Check} of an object that has no other fields */
export const record = (fields) => (value, path) => {
  object(value, path);
  const unknown = Object.keys(value).find((name) => !Object.hasOwn(fields, name));
  if (unknown !== undefined) throw new BadMessage(`${path || 'the message'} has the unknown field ${quoted(unknown)}`);
  for (const [name, check] of Object.entries(fields)) check(value[name], path ? `${path}.${name}` : name);
};

/** Refuses what would be unsafe to copy: deep nesting, and the key `__proto__`. @param {unknown} value */
export function checkPlain(value, depth = 0) {
  if (typeof value !== 'object' || value === null) return;
  if (depth >= MAX_DEPTH) throw new BadMessage(`the message is nested deeper than ${MAX_DEPTH} levels`);
  if (Object.hasOwn(value, '__proto__')) throw new BadMessage('the message has the key "__proto__"');
  for (const inner of Object.values(value)) checkPlain(inner, depth + 1);
}
