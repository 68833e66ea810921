/**
 * The texts of one chat: those of its language, and the site's own ones over them. A closed floating button loads this
 * module.
 */

import { directionOf } from './direction.js';
import { chooseLanguage } from './locale.js';
import { problemsOf, usableTexts } from './own-texts.js';
import { files } from '../texts/index.js';
import { fillIn, formOf, hasRightToLeft } from './wording.js';

/** @typedef {import('../texts/index.js').Table} Table */
/** @typedef {import('../texts/index.js').Text} Text */
/** @typedef {import('./wording.js').Params} Params */

/**
 * Returns the text for a key. `list` joins names as the language does: `Ann, Bo and Cy`. `number` writes a number, or a
 * figure such as `999+` or `1:05`, with the digits of the locale.
 *
 * @typedef {((key: string, params?: Params) => string) & {list(names: string[]): string, number(value: number | string): string}} Translate
 */

/** What the chat can say if the file of its language does not arrive. @type {Table} */
const BUILT_IN = {
  retry: 'Try again',
  'shell.chat': 'Chat',
  'shell.close': 'Close the chat',
  'shell.load_failed': 'Could not load the chat.',
  'shell.retry': 'Try again',
};

/** These texts become the name of a group or a friend request. They are stored, so they get no direction marks. */
const STORED = /^names\.|^friend\.greeting$/u;

/** A number in the wording of a text. The digits of `MP4` or `UTF-8` belong to a name. */
const WRITTEN_NUMBER = /(?<![\w-])\d+(?!\w)/gu;

/** The invisible characters that begin a part with its own direction. */
const ISOLATES = { ltr: '\u2066', rtl: '\u2067', auto: '\u2068' };

/** Emits `change`. */
export class Texts extends EventTarget {
  /** Grows with each `change`. A view that skips equal drawings compares it. */
  revision = 0;

  /** @type {import('./locale.js').Choice} */
  #choice = { language: 'en', locale: 'en', direction: 'ltr' };
  #table = BUILT_IN;
  /** @type {Map<string, Text>} */
  #own = new Map();
  /** The language, the locale and the site's texts of the last `change`, as JSON. */
  #applied = '';
  /** @type {ReturnType<typeof rulesOf> | undefined} */
  #rules;
  /** The newest call of `use`. @type {Promise<void> | undefined} */
  #newest;
  /** @type {Set<string>} */
  #warned = new Set();
  #warn;

  /** @param {{warn?: (problem: string) => void}} [options] `warn` gets each problem of the site's texts once */
  constructor({ warn = () => {} } = {}) {
    super();
    this.#warn = warn;
  }

  /**
   * Loads the language for a list of tags, and lays the site's texts over it. If calls overlap, all end as the newest
   * one does.
   *
   * @param {readonly string[]} tags
   * @param {unknown} [own]
   * @returns {Promise<void>} rejects if the file cannot be loaded. The texts then stay as they are. If there are none
   *   yet, English is tried first
   */
  use(tags, own) {
    const choice = chooseLanguage(tags, globalThis.navigator?.languages);
    /** @type {Promise<void>} */
    const call = this.#load(choice.language).then(
      ({ language, table }) =>
        call === this.#newest ? this.#apply({ ...choice, language }, table, own) : this.#newest,
      (e) => (call === this.#newest ? Promise.reject(e) : this.#newest),
    );
    this.#newest = call;
    return call;
  }

  /** @param {string} language @returns {Promise<{language: string, table: Table}>} */
  async #load(language) {
    try {
      return { language, table: (await files[language]()).default };
    } catch (e) {
      if (this.isLoaded || language === 'en') throw e;
      return this.#load('en');
    }
  }

  /** @param {import('./locale.js').Choice} choice @param {Table} table @param {unknown} own */
  #apply(choice, table, own) {
    for (const problem of problemsOf(own, table)) {
      if (!this.#warned.has(problem)) this.#warn(problem);
      this.#warned.add(problem);
    }

    // Frameworks set an equal table with each rendering.
    const usable = usableTexts(own, table);
    const applied = JSON.stringify([choice, usable]);
    if (applied === this.#applied) return;

    this.#applied = applied;
    this.#choice = choice;
    this.#table = table;
    this.#own = new Map(usable);
    this.#rules = rulesOf(choice, this.lang);
    this.revision++;
    this.dispatchEvent(new Event('change'));
  }

  get isLoaded() {
    return this.revision > 0;
  }

  /** The name of the file that is in use. */
  get language() {
    return this.#choice.language;
  }

  /** The full tag that is wanted, for `Intl`. */
  get locale() {
    return this.#choice.locale;
  }

  /**
   * The tag of the texts that are shown, for the attribute `lang`. Where English replaces the wanted language, that is
   * `en`, unless the site supplies texts.
   */
  get lang() {
    return this.#own.size > 0 ? this.locale : fileLocaleOf(this.#choice);
  }

  /** The direction of `lang`. */
  get direction() {
    return this.lang === 'en' ? 'ltr' : this.#choice.direction;
  }

  /** @param {string} key */
  has(key) {
    return Object.hasOwn(this.#table, key);
  }

  /** Until a language is loaded, most texts are empty. After that, an unknown key is its own text. @type {Translate} */
  t = Object.assign((/** @type {string} */ key, params = {}) => this.#text(key, params), {
    list: (/** @type {string[]} */ names) => this.#rules?.lists.format(names) ?? '',
    number: (/** @type {number | string} */ value) => this.#number(value),
  });

  /** Explains an error. */
  errorText = (/** @type {string} */ code, detail = '') =>
    this.has(`error.${code}`) ? this.t(`error.${code}`) : this.t('error.unknown', { code: detail || code });

  /** @param {string} key @param {Params} params */
  #text(key, params) {
    const rules = this.#rules;
    if (!rules) return this.has(key) ? String(BUILT_IN[key]) : '';
    if (!this.has(key)) return key;

    const own = this.#own.get(key);
    const form = formOf(own ?? this.#table[key], params, own === undefined ? rules.filePlurals : rules.ownPlurals);
    const values = Object.entries(params).map(([name, value]) => {
      if (typeof value === 'number') return [name, this.#number(value)];
      if (name === 'n') return [name, this.#isolated(this.#number(value))];
      return [name, STORED.test(key) ? value : this.#isolated(value)];
    });
    const wording = form.replace(WRITTEN_NUMBER, (digits) => this.#number(digits));
    return fillIn(this.language, wording, Object.fromEntries(values));
  }

  /** @param {number | string} value @returns {string} */
  #number(value) {
    if (typeof value === 'string') return value.replace(/\d/gu, (digit) => this.#number(Number(digit)));
    return this.#rules?.numbers.format(value) ?? String(value);
  }

  /** Gives a parameter a direction of its own where it could reorder the sentence around it. @param {string} value */
  #isolated(value) {
    return value && (this.direction === 'rtl' || hasRightToLeft(value))
      ? `${ISOLATES[directionOf(value)]}${value}\u2069`
      : value;
  }
}

/** The tag of the texts in the chosen file. @param {import('./locale.js').Choice} choice */
const fileLocaleOf = ({ language, locale }) => (language === 'en' && !/^en\b/u.test(locale) ? 'en' : locale);

/**
 * The rules for plurals, lists and numbers. If the wanted language has no file, the English texts keep English plurals,
 * while the site's own texts follow the wanted locale.
 *
 * @param {import('./locale.js').Choice} choice
 * @param {string} lang
 */
function rulesOf(choice, lang) {
  return {
    filePlurals: new Intl.PluralRules(fileLocaleOf(choice)),
    ownPlurals: new Intl.PluralRules(choice.locale),
    lists: new Intl.ListFormat(lang),
    numbers: new Intl.NumberFormat(choice.locale),
  };
}
