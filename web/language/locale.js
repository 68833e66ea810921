/**
 * Chooses the language and the locale for a list of BCP 47 tags. Pure.
 */

import { files } from '../texts/index.js';

/**
 * @typedef {object} Choice
 * @property {string} language the name of a file in texts/
 * @property {string} locale the full tag, for `Intl`
 * @property {'ltr' | 'rtl'} direction
 */

/** Firefox cannot tell the direction of a locale. */
const RIGHT_TO_LEFT_SCRIPTS = ['Arab', 'Hebr', 'Thaa', 'Syrc', 'Nkoo', 'Adlm', 'Rohg'];

/**
 * The longest valid beginning of a tag. Back ends often write the name of a POSIX locale, such as `zh_CN.UTF-8`.
 *
 * @param {string} tag
 * @returns {Intl.Locale[]} one locale, or none
 */
function parse(tag) {
  const subtags = tag.trim().split(/[^a-z\d]/iu);
  for (; subtags.length > 0; subtags.pop()) {
    try {
      return [new Intl.Locale(subtags.join('-'))];
    } catch {
      // The next attempt lacks the last subtag.
    }
  }
  return [];
}

/** The name of the file for a locale. That file need not exist. @param {Intl.Locale} locale */
function languageOf(locale) {
  const isTraditional = locale.language === 'zh' && locale.maximize().script === 'Hant';
  return isTraditional ? 'zh-Hant' : locale.language;
}

/**
 * The first tag whose language has a file wins. If none has, the texts are English and the locale is that of the first
 * tag.
 *
 * @param {readonly string[]} tags
 * @param {readonly string[]} [browserTags] they supply the region if the winner has none, so `en` has a British clock
 *   in a British browser
 * @returns {Choice}
 */
export function chooseLanguage(tags, browserTags = []) {
  const wanted = tags.flatMap(parse);
  const translated = wanted.find((locale) => Object.hasOwn(files, languageOf(locale)));
  const chosen = translated ?? wanted[0] ?? new Intl.Locale('en');

  const variants = [chosen, ...browserTags.flatMap(parse)].filter(
    (locale) => languageOf(locale) === languageOf(chosen),
  );
  const region = variants.find((locale) => locale.region)?.region;

  return {
    language: translated ? languageOf(translated) : 'en',
    locale: new Intl.Locale(chosen, { region }).toString(),
    direction: RIGHT_TO_LEFT_SCRIPTS.includes(chosen.maximize().script ?? '') ? 'rtl' : 'ltr',
  };
}
