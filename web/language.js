/**
 * The language of the page, and its texts with their parameters.
 */

import { tables } from './i18n.js';
import { local } from './storage.js';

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

const STORED = 'hongyan.language';

/** The current language. Emits `change`. */
class Texts extends EventTarget {
  /** @type {Language} */
  lang = 'en';

  /** Uses the stored language, or the preferred one of the browser. */
  start() {
    this.#use(chooseLanguage(local.getItem(STORED), navigator.languages ?? [navigator.language]));
  }

  toggle() {
    this.#use(this.lang === 'en' ? 'zh' : 'en');
    local.setItem(STORED, this.lang);
    this.dispatchEvent(new Event('change'));
  }

  /** @param {Language} lang */
  #use(lang) {
    this.lang = lang;
    document.documentElement.lang = lang === 'zh' ? 'zh-CN' : 'en';
  }

  /** For `Intl`. */
  get locale() {
    return this.lang === 'zh' ? 'zh-CN' : 'en-GB';
  }
}

export const texts = new Texts();

/** A text in the current language. @param {string} key @param {Record<string, string | number>} [params] */
export const t = (key, params) => translate(texts.lang, key, params);

/** Explains an error. @param {string} code @param {string} [detail] */
export function errorText(code, detail) {
  return tables.en[`error.${code}`] ? t(`error.${code}`) : t('error.unknown', { code: detail || code });
}
