/**
 * Decides what a pasted list does to the sensitive words of an app.
 */

/** @typedef {{word: string, replacement?: string}} Word without a replacement, it blocks a message */

/**
 * @typedef {import('./lists.js').Entry & {effect: Effect, old?: Word}} Step `old` is the word that the app has
 * @typedef {'add' | 'change' | 'same' | 'keep' | 'duplicate' | 'invalid'} Effect `same` and `keep`: the app has the word,
 *   with the same replacement or with another one
 */

const IGNORED = /[\p{DI}\u{fff9}-\u{fffb}]/gu;

/**
 * Spellings with the same key are one word. The preview needs this copy of `normalise` in crates/core/src/text, and
 * tests/services/long/console-words.test.js compares the two.
 * @param {string} word
 */
export function keyOf(word) {
  const parts = [...word.replace(IGNORED, '')].flatMap((character) => [...character.normalize('NFKD')]);
  return parts.map((part) => part.toLowerCase().toUpperCase()).join('');
}

/** @param {Step} step */
export const isSaved = ({ effect }) => effect === 'add' || effect === 'change';

/**
 * @param {import('./lists.js').Entry[]} entries
 * @param {Word[]} listed the words of the app
 * @param {{replacement: string, mayChange: boolean}} options `mayChange` gives listed words the replacement too
 * @returns {Step[]}
 */
export function planWords(entries, listed, { replacement, mayChange }) {
  const oldWords = new Map(listed.map((old) => [keyOf(old.word), old]));
  const seen = new Set();
  return entries.map((entry) => {
    if (entry.problem) return { ...entry, effect: 'invalid' };

    const key = keyOf(entry.text);
    if (seen.has(key)) return { ...entry, effect: 'duplicate' };
    seen.add(key);

    const old = oldWords.get(key);
    if (!old) return { ...entry, effect: 'add' };
    if ((old.replacement ?? '') === replacement) return { ...entry, effect: 'same', old };
    return { ...entry, effect: mayChange ? 'change' : 'keep', old };
  });
}
