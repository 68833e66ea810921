/**
 * Chooses a language and fills in the parameters of a text. It imports no texts, because the chat and the console have their own.
 */

/** @typedef {'en' | 'zh'} Language */

/**
 * @param {Language} lang
 * @param {string} text with parameters as in i18n.js
 * @param {Record<string, string | number>} params
 */
export function fillIn(lang, text, params) {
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
