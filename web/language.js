/**
 * The language of the page, and its texts with their parameters.
 */

import { tables } from './i18n.js';

/** @typedef {keyof typeof tables} Language */

/**
 * @param {Language} lang
 * @param {string} key
 * @param {Record<string, string | number>} [params]
 */
export function translate(lang, key, params = {}) {
  const text = tables[lang][key];
  if (text === undefined) return key;
  return text.replace(/( ?)\{(\w+)(?:\|([^|}]*)\|([^}]*))?\}( ?)/gu, (_, before, name, one, many, after) => {
    if (one !== undefined) return before + (Number(params[name]) === 1 ? one : many) + after;
    const value = String(params[name] ?? '');
    if (lang !== 'zh') return before + value + after;
    return (isChinese(value.at(0)) ? '' : before) + value + (isChinese(value.at(-1)) ? '' : after);
  });
}

/** @param {string | undefined} character */
const isChinese = (character) => /[\p{Script=Han}\u3000-\u303f\uff00-\uffef]/u.test(character ?? '');

/** @param {string | null} stored @param {readonly string[]} wanted @returns {Language} */
export function chooseLanguage(stored, wanted) {
  if (stored === 'en' || stored === 'zh') return stored;
  const first = wanted.find((w) => /^(?:en|zh)\b/iu.test(w));
  return first?.toLowerCase().startsWith('zh') ? 'zh' : 'en';
}

/** The language of one chat. Emits `change`. */
export class Texts extends EventTarget {
  /** @param {Language} lang */
  constructor(lang) {
    super();
    this.lang = lang;
  }

  /** @param {Language} lang */
  use(lang) {
    if (lang === this.lang) return;
    this.lang = lang;
    this.dispatchEvent(new Event('change'));
  }

  /** For `Intl`. */
  get locale() {
    return this.lang === 'zh' ? 'zh-CN' : 'en-GB';
  }

  /** A text in the current language. */
  t = (/** @type {string} */ key, /** @type {Record<string, string | number>} */ params = {}) => translate(this.lang, key, params);

  /** A text in each language. @param {string} key */
  inAll(key) {
    return Object.values(tables).map((table) => table[key]);
  }

  /** Explains an error. */
  errorText = (/** @type {string} */ code, detail = '') =>
    (tables.en[`error.${code}`] ? this.t(`error.${code}`) : this.t('error.unknown', { code: detail || code }));
}
