/**
 * Checks of what a site or an app supplies, from which values.js and the bridge of /embed build their tables. Pure.
 *
 * A *check* returns the value as the chat uses it, or throws a `BadValue` that names its path. `partsOf` and `itemsOf`
 * leave out a bad part instead, and report it. No message quotes a long value, which can be a token.
 */

/**
 * @typedef {(problem: string) => void} Report
 * @typedef {(value: any, path: string, report: Report) => any} Check
 */

export class BadValue extends Error {}

/** @param {unknown} value @returns {value is Record<string, any>} */
export const isRecord = (value) => typeof value === 'object' && value !== null && !Array.isArray(value);

/** Quotes only short names, so that no token appears in an error. @param {unknown} name */
export function quoted(name) {
  const isShort = typeof name === 'number' || (typeof name === 'string' && /^[\w.-]{0,24}$/u.test(name));
  return isShort ? JSON.stringify(name) : '(not shown)';
}

/** @param {string} expected completes "… must be" @param {(value: any) => boolean} holds @returns {Check} */
export const rule = (expected, holds) => (value, path) => {
  if (!holds(value)) throw new BadValue(`${path} must be ${expected}`);
  return value;
};

export const anything = rule('anything', () => true);
export const boolean = rule('true or false', (value) => typeof value === 'boolean');
export const string = rule('a string', (value) => typeof value === 'string');
export const object = rule('an object', isRecord);

/** @param {number} max */
export const text = (max) =>
  rule(`a string of at most ${max} characters`, (value) => typeof value === 'string' && [...value].length <= max);

/** @param {readonly string[]} choices @returns {Check} */
export const oneOf = (choices) => (value, path) => {
  if (!choices.includes(value))
    throw new BadValue(`${path} is ${quoted(value)}, but must be one of ${choices.join(', ')}`);
  return value;
};

/** @param {Check} check @returns {Check} also accepts null, and a missing value */
export const optional = (check) => (value, path, report) =>
  value === null || value === undefined ? null : check(value, path, report);

/** @param {Check} check @returns {Check} also accepts an empty string, which is how templates and forms say "none" */
export const orNone = (check) => (value, path, report) => optional(check)(value === '' ? null : value, path, report);

/** @param {Check} check of a string @returns {Check} also refuses a blank one */
export const filled = (check) => (value, path, report) => {
  const checked = check(value, path, report);
  if (checked.trim() === '') throw new BadValue(`${path} is empty`);
  return checked;
};

/** @param {Record<string, Check>} fields @returns {Check} of an object that is bad if one of these fields is */
export const having = (fields) => (value, path, report) => {
  object(value, path, report);
  for (const [name, check] of Object.entries(fields)) check(value[name], path ? `${path}.${name}` : name, report);
  return value;
};

/** @param {object} value @param {object} fields @param {string} path @param {Report} report */
export function reportUnknown(value, fields, path, report) {
  for (const name of Object.keys(value))
    if (!Object.hasOwn(fields, name)) report(`${path} has the unknown field ${quoted(name)}`);
}

/** Runs a check, and reports instead of throwing. A bad value gives `undefined`. @param {Check} check @returns {Check} */
export const attempt = (check) => (value, path, report) => {
  try {
    return check(value, path, report);
  } catch (error) {
    if (!(error instanceof BadValue)) throw error;
    report(error.message);
    return undefined;
  }
};

/** @param {Record<string, Check>} fields @returns {Check} keeps the fields that are good, and not empty */
export const partsOf = (fields) => (value, path, report) => {
  object(value, path, report);
  reportUnknown(value, fields, path, report);

  const parts = Object.entries(fields).map(([name, check]) => {
    return [name, attempt(orNone(check))(value[name], `${path}.${name}`, report)];
  });
  return Object.fromEntries(parts.filter(([, part]) => (part ?? '') !== ''));
};

/** @param {Check} check @returns {Check} keeps the items that are good */
export const itemsOf = (check) => (value, path, report) => {
  /** @type {unknown[]} */
  const list = rule('a list', Array.isArray)(value, path, report);
  const items = list.map((item, index) => attempt(check)(item, `${path}[${index}]`, report));
  return items.filter((item) => item !== undefined);
};
