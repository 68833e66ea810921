/**
 * The readers with which classes.js converts the content of a message into the fields that the page shows. Pure.
 *
 * Other users choose the content, so it can be any JSON. The result has every field of its class with the right type,
 * and no other field. Missing values and scalars of another type become empty values. A content is malformed if it has
 * an object or a list in place of a scalar.
 */

import { webAddress } from '../format.js';

/**
 * @template T
 * @typedef {(value: unknown) => T} Reader throws if the value is malformed
 */

/** Characters of a name or a title. */
const LABEL_LIMIT = 1000;
/** Longest duration of a sound or a video, seconds. */
const MAX_SECONDS = 360_000;

/** @param {unknown} value @returns {value is Record<string, unknown>} */
const isStructure = (value) => typeof value === 'object' && value !== null;

/** The value if it is an object, otherwise an empty one. @param {unknown} value @returns {Record<string, unknown>} */
export const objectOf = (value) => (isStructure(value) && !Array.isArray(value) ? value : {});

/** PHP encodes empty values as `[]`, so an empty structure counts as missing. @type {Reader<string>} */
export function text(value) {
  if (isStructure(value) && Object.keys(value).length > 0) throw new TypeError('not a scalar');
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '';
}

/** @type {Reader<string>} */
export const label = (value) => beginning(text(value), LABEL_LIMIT);

/** @type {Reader<string>} */
export const address = (value) => webAddress(text(value));

/** @type {Reader<number>} */
export function number(value) {
  const parsed = Number(text(value));
  return Number.isFinite(parsed) ? parsed : 0;
}

/** @type {Reader<number>} */
export const seconds = (value) => Math.min(MAX_SECONDS, Math.max(0, number(value)));

/** @type {Reader<string[]>} */
export const labels = (value) => (Array.isArray(value) ? value.map(label).filter(Boolean) : []);

/**
 * Makes the reader of an object from the readers of its fields.
 * @template {Record<string, Reader<unknown>>} R
 * @param {R} readers by field
 * @returns {Reader<{[K in keyof R]: ReturnType<R[K]>}>}
 */
export function record(readers) {
  const fields = Object.entries(readers);
  return (value) =>
    /** @type {any} */ (Object.fromEntries(fields.map(([name, read]) => [name, read(objectOf(value)[name])])));
}

/** @template T @param {Reader<T>} read @param {unknown} value @returns {T | null} null: the value is malformed */
export function attempt(read, value) {
  try {
    return read(value);
  } catch {
    return null;
  }
}

/** A label whose malformed value does not spoil the message. @type {Reader<string>} */
export const optional = (value) => attempt(label, value) ?? '';

export const mentionedInfo = record({ type: number, userIdList: labels });
const groupData = record({
  operatorNickname: label,
  targetUserIds: labels,
  targetUserDisplayNames: labels,
  targetGroupName: label,
  bulletin: label,
  approved: (value) => value === true,
});

/**
 * The `data` of a group notice. Applications send an object or JSON text with fields of their own choice, so a
 * malformed value counts as empty.
 *
 * @param {unknown} value
 */
export function embeddedGroupData(value) {
  return attempt((data) => groupData(typeof data === 'string' ? JSON.parse(data) : data), value) ?? groupData({});
}

/**
 * The object whose JSON a text is; null if it is another text.
 * @param {string} value
 * @returns {Record<string, unknown> | null}
 */
export const embeddedObject = (value) => (/^\s*\{/.test(value) ? attempt(() => JSON.parse(value), value) : null);

/**
 * The content of a text message can be a string: either the JSON of the usual object, or just the text. Returns the
 * object.
 *
 * @param {string} value
 */
export function unwrapped(value) {
  const parsed = embeddedObject(value);
  return parsed && 'content' in parsed ? parsed : { content: value };
}

/**
 * The fields that a content of any class can have. `referMsg` is the content of a reply's original, which is read with
 * its own class.
 */
export const readCommon = record({
  caption: (value) => attempt(text, value) ?? '',
  forwardedFrom: optional,
  referMsgUserId: optional,
  referMsgUid: optional,
  objName: optional,
  referMsg: (value) => value,
});

/** The `mentionedInfo` of a content of any class; null if it is malformed. @param {unknown} content */
export const readMentions = (content) => attempt(mentionedInfo, objectOf(content).mentionedInfo);

/**
 * The first `length` UTF-16 code units of a text, or one less if the cut would split a surrogate pair.
 * @param {string} value
 * @param {number} length
 */
export function beginning(value, length) {
  return value.slice(0, /[\udc00-\udfff]/.test(value.charAt(length)) ? length - 1 : length);
}

/**
 * The fields of a content that fit into a size, in their order. Fields with more than one level are left out.
 *
 * @param {Record<string, unknown>} content
 * @param {number} size characters of JSON
 */
export function abridged(content, size) {
  let left = size;
  return Object.fromEntries(
    Object.entries(content).filter((field) => {
      const [, value] = field;
      if (isStructure(value) && Object.values(value).some(isStructure)) return false;
      const { length } = JSON.stringify(field);
      if (length > left) return false;
      left -= length;
      return true;
    }),
  );
}

/**
 * Whether any number in a content passes the test. The loop also visits the values that it appends.
 * @param {unknown} content
 * @param {(number: number) => boolean} test
 */
function hasNumber(content, test) {
  const values = [content];
  for (const value of values) {
    if (typeof value === 'number' && test(value)) return true;
    if (typeof value === 'object' && value) for (const inner of Object.values(value)) values.push(inner);
  }
  return false;
}

/**
 * Whether JavaScript may have rounded an integer of a content. An edit or a copy would store the wrong number.
 * @param {unknown} content
 */
export const hasRoundedNumber = (content) => hasNumber(content, (value) => Math.abs(value) > Number.MAX_SAFE_INTEGER);

/**
 * Whether a content has a fraction with more than the 15 digits that JavaScript always keeps.
 * @param {unknown} content
 */
export const hasLongFraction = (content) =>
  hasNumber(content, (value) => !Number.isInteger(value) && Number(value.toPrecision(15)) !== value);
