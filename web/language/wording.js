/**
 * Chooses the form of a text and fills in its parameters. Pure. It imports no texts, because the chat and the console
 * have their own.
 */

/**
 * @typedef {Record<string, string | number>} Params `n` chooses a plural form. `form: 'you'` says that `who` is the
 *   reader
 */

/**
 * Whether a text has letters that are written from the right, or a character that changes the direction.
 * @param {string} text
 */
export const hasRightToLeft = (text) =>
  /[\u0590-\u08ff\u200f\u202a-\u202e\u2067\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u.test(
    text,
  );

/** @param {string | undefined} character */
const isChinese = (character) => /[\p{Script=Han}\u3000-\u303f\uff00-\uffef]/u.test(character ?? '');

/**
 * @param {import('../texts/index.js').Text} text
 * @param {Params} params
 * @param {Intl.PluralRules} plurals of the language in which the text is written
 */
export function formOf(text, { n, form }, plurals) {
  if (typeof text === 'string') return text;
  if (form === 'you' && text.you !== undefined) return text.you;

  // A count can be a text such as `999+`.
  return text[plurals.select(Number.parseFloat(String(n)))] ?? text.other;
}

/**
 * Replaces each `{name}`. Chinese texts have spaces around their parameters, which stay only next to other scripts.
 *
 * @param {string} language
 * @param {string} text
 * @param {Params} params
 */
export function fillIn(language, text, params) {
  return text.replace(/( ?)\{(\w+)\}( ?)/gu, (_, before, name, after) => {
    const value = String(params[name] ?? '');
    if (!language.startsWith('zh')) return before + value + after;
    return (isChinese(value.at(0)) ? '' : before) + value + (isChinese(value.at(-1)) ? '' : after);
  });
}
