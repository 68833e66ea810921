/**
 * The language of the page, and its texts with their parameters.
 */

import { hasRightToLeft } from './format.js';
import { tables } from './i18n.js';
import { fillIn } from './wording.js';

export { chooseLanguage } from './wording.js';

/** @typedef {keyof typeof tables} Language */

/**
 * @param {Language} lang
 * @param {string} key
 * @param {Record<string, string | number>} [params]
 */
export function translate(lang, key, params = {}) {
  const text = tables[lang][key];
  return text === undefined ? key : fillIn(lang, text, params);
}

/**
 * Gives each parameter with right-to-left text a direction of its own, so that it does not reorder the sentence around it.
 *
 * @param {Record<string, string | number>} params
 */
const isolated = (params) => Object.fromEntries(Object.entries(params).map(([name, value]) => [name, hasRightToLeft(String(value)) ? `\u2068${value}\u2069` : value]));

/** The language of one chat. Emits `change`. */
export class Texts extends EventTarget {
  /** The texts of parts that bring their own. @type {Record<Language, Record<string, string>>} */
  #added = { en: {}, zh: {} };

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

  /** @param {Record<Language, Record<string, string>>} more */
  add({ en, zh }) {
    Object.assign(this.#added.en, en);
    Object.assign(this.#added.zh, zh);
  }

  /** For `Intl`. */
  get locale() {
    return this.lang === 'zh' ? 'zh-CN' : 'en-GB';
  }

  /** A text in the current language. */
  t = (/** @type {string} */ key, /** @type {Record<string, string | number>} */ params = {}) => {
    const added = this.#added[this.lang];
    // A list of names can become the name of a group, which is stored.
    const values = key.startsWith('names.') ? params : isolated(params);
    return Object.hasOwn(added, key) ? fillIn(this.lang, added[key], values) : translate(this.lang, key, values);
  };

  /** A text in each language. @param {string} key */
  inAll(key) {
    return Object.values(tables).map((table) => table[key]);
  }

  /** Explains an error. */
  errorText = (/** @type {string} */ code, detail = '') =>
    (tables.en[`error.${code}`] ? this.t(`error.${code}`) : this.t('error.unknown', { code: detail || code }));
}
