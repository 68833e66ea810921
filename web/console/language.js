/**
 * The language of the console: its texts, times and numbers.
 */

import { local } from '../base/storage.js';
import { fillIn } from '../language/wording.js';
import { en } from './texts/en.js';
import { zh } from './texts/zh.js';

/** Where the chosen language is stored. The chat page uses the same key. */
const LANGUAGE = 'hongyan.language';
/** A later time stands for "without an end". */
const FOR_EVER = Date.UTC(2200, 0);
/** In seconds. */
export const HOUR = 3600;
export const DAY = 24 * HOUR;
/** @type {[string, number][]} */
const TIME_UNITS = [
  ['day', DAY],
  ['hour', HOUR],
  ['minute', 60],
];
const BYTE_UNITS = ['B', 'kB', 'MB', 'GB', 'TB'];

const tables = { en, zh };

/**
 * The chat page can have stored a language that the console lacks.
 * @param {string | null} stored
 * @param {readonly string[]} wanted
 */
export function chooseLanguage(stored, wanted) {
  const first = [stored ?? '', ...wanted].find((tag) => /^(?:en|zh)\b/iu.test(tag));
  return first?.toLowerCase().startsWith('zh') ? 'zh' : 'en';
}

/** @type {keyof typeof tables} */
let lang = chooseLanguage(local.getItem(LANGUAGE), navigator.languages);

export const locale = () => (lang === 'zh' ? 'zh-CN' : 'en-GB');

export function switchLanguage() {
  lang = lang === 'zh' ? 'en' : 'zh';
  local.setItem(LANGUAGE, lang);
}

/** @param {string} key */
export const hasText = (key) => Object.hasOwn(en, key);

/**
 * In a text, `{name}` is replaced with a parameter, and `{n|one|many}` depends on the number `n`.
 *
 * @param {string} key
 * @param {Record<string, string | number>} [params]
 */
export function t(key, params = {}) {
  if (!hasText(key)) return key;
  const text = tables[lang][key].replace(/\{(\w+)\|([^|}]*)\|([^}]*)\}/gu, (_, name, one, many) =>
    Number(params[name]) === 1 ? one : many,
  );
  return fillIn(lang, text, params);
}

/**
 * The text for a value of the node, or the value itself if it has none.
 * @param {string} prefix
 * @param {string} value
 */
export const term = (prefix, value) => (hasText(`${prefix}.${value}`) ? t(`${prefix}.${value}`) : value);

/** @param {string[]} names */
export const listOf = (names) => names.join(t('comma'));

/** @param {number} at */
export const dateTime = (at) => new Date(at).toLocaleString(locale(), { dateStyle: 'medium', timeStyle: 'medium' });

/** @param {number} at @param {'short' | 'medium'} [timeStyle] */
export const timeOfDay = (at, timeStyle = 'medium') => new Date(at).toLocaleTimeString(locale(), { timeStyle });

/** The end of a ban or a mute. @param {number} at */
export const ending = (at) => (at > FOR_EVER ? t('until.never') : t('until', { time: dateTime(at) }));

/** With three digits, or as a whole number from 100 on. @param {number} value */
export function number(value) {
  return value.toLocaleString(locale(), value < 100 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 0 });
}

/** In the largest unit that fits. @param {number} seconds */
export function duration(seconds) {
  const [unit, size] = TIME_UNITS.find(([, one]) => seconds >= one) ?? ['second', 1];
  return t(`unit.${unit}`, { n: Math.floor(seconds / size) });
}

/** @param {number} value */
export const millis = (value) => `${number(Math.round(value * 10) / 10)} ms`;

/** @param {number} share from 0 to 1 */
export const percent = (share) => `${number(Math.round(share * 1000) / 10)}%`;

/** @param {number} value */
export function bytes(value) {
  const power = Math.min(Math.floor(Math.log10(Math.max(value, 1)) / 3), BYTE_UNITS.length - 1);
  return `${number(value / 1000 ** power)} ${BYTE_UNITS[power]}`;
}
