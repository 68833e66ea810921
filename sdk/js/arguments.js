/** Checks the arguments of the public methods, so that errors name the invalid argument and nothing is sent. */

import { HongyanError } from './errors.js';

/** @param {any} value */
const isText = (value) => typeof value === 'string' && value !== '';

/** @param {any} value */
const isList = (value) => Array.isArray(value) && value.every(isText);

/** @type {Record<string, [(value: any) => boolean, string]>} argument → function that returns whether a value is valid, and a description of valid values */
const ARGUMENTS = {
  kind: [Number.isInteger, 'a number, such as 1 for a private message'],
  target: [isText, 'the id of a user, a group or a chatroom'],
  type: [isText, 'a message class, such as "RC:TxtMsg"'],
  content: [(value) => typeof value === 'string' || (typeof value === 'object' && value !== null), 'an object, an array or a string'],
  to: [(value) => isList(value) && value.length > 0, 'a list of user ids, such as ["bo"]'],
  cid: [isText, "the `cid` of one of the user's own messages"],
  id: [isText, "the `id` of one of the user's own messages"],
  message: [(value) => isText(value?.id) && isText(value.target) && Number.isInteger(value.kind), 'a message with `kind`, `target` and `id`'],
  answer: [(value) => isText(value?.button) ? !value.values : typeof value?.values === 'object' && value.values !== null, 'either {button} or {values}'],
  emoji: [isText, 'a string, such as "👍"'],
  name: [isText, 'a string'],
  url: [isText, 'a link'],
  users: [isList, 'a list of user ids, such as ["bo"]'],
  text: [isText, 'part of the name or the id of a user'],
  key: [isText, 'the name of an attribute'],
  value: [(value) => typeof value === 'string', 'a string'],
  user: [isText, 'the id of a user'],
  handle: [isText, 'the handle of a user'],
  request: [isText, 'the `id` of a request'],
  seconds: [(value) => value === undefined || (Number.isSafeInteger(value) && value >= 0), 'a whole number of seconds, such as 600'],
  accept: [(value) => typeof value === 'boolean', 'true or false'],
  remark: [(value) => typeof value === 'string', 'a string'],
  changes: [(value) => typeof value === 'object' && value !== null && !Array.isArray(value), 'an object with the fields that change'],
};

/**
 * Throws an error that names the first invalid argument.
 *
 * @param {Record<string, any>} values by argument
 */
export function check(values) {
  for (const [name, value] of Object.entries(values)) {
    const [isValid, expected] = ARGUMENTS[name];
    if (!isValid(value)) throw new HongyanError('bad_frame', `${name} is ${JSON.stringify(value)}, but must be ${expected}`);
  }
}
