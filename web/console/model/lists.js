/**
 * Reads lists of ids or words that people type or paste.
 */

/**
 * @typedef {object} Entry a word or an id of a list
 * @property {number} line from 1
 * @property {string} text
 * @property {'syntax' | 'split' | 'fragment' | 'title' | 'long' | 'control' | 'symbols' | 'id'} [problem]
 *   why it cannot be used
 */

/** In characters. It also applies to a replacement. */
export const MAX_WORD_LENGTH = 32;
const MAX_ID_BYTES = 64;
const SEPARATORS = ',，;；、\t';
const QUOTES = '"\'\x60＂“”„‘’«»「」『』';
/** A bullet or a number before an entry, the brackets of an array, and invisible characters at the ends of a line. */
const DECORATION = new RegExp(
  String.raw`^(?:[-*•]|\d+[.)]) +|^\[(?=\s*(?:[${QUOTES}]|\]?$))|\](?<=(?:^\[?|[${QUOTES}][\s,]*)\])[,;]?$|^\p{Cf}+|\p{Cf}+$`,
  'gu',
);
/** What is left of a JSON object, or of quotes or brackets without their partner. */
const SYNTAX = /^["“「]|["”」]$|":|^[[{][^\]}]*$|^[^[{]*[\]}]$|[[{]$/u;
/** Such as the parts of `1,000`, or a column with a category. As a word, it would match most messages. */
const FRAGMENT = /^(?:\d{1,3}|[a-z])$/iu;
/** Such as a heading of an alphabetical list. */
const SINGLE_LETTER = /^\*?\p{LC}\*?$/u;
const WORD_TITLE = /^(?:(?:(?:sensitive|banned|blocked|bad) |key)?words?|敏感词|违禁词|屏蔽词|关键词)$/iu;

/** The lines that are not empty. @param {string} text */
export const linesOf = (text) =>
  text
    .split(/[\r\n]+/u)
    .map((line) => line.trim())
    .filter(Boolean);

/** Splits a list into requests. @template T @param {T[]} items @param {number} size */
export function inParts(items, size) {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, n) => items.slice(n * size, (n + 1) * size));
}

/** @param {string} id */
export const isValidId = (id) =>
  id !== '' && new TextEncoder().encode(id).length <= MAX_ID_BYTES && !/\p{Cc}/u.test(id);

/** Resolves the escapes of JSON and CSV. @param {string} text @returns {string} */
function unescaped(text) {
  try {
    return JSON.parse(`"${text}"`);
  } catch {
    return text.replaceAll('""', '"');
  }
}

/**
 * Reads a list with one or several entries on each line, or a JSON array. An entry in quotes can contain separators.
 *
 * @param {string} list
 * @param {string} separators
 * @param {(text: string, place: {isQuoted: boolean, isAlone: boolean, isFirst: boolean}) => Entry['problem']} problemOf
 *   `isAlone`: it has a line of its own
 */
function entriesOf(list, separators, problemOf) {
  // A quote closes an entry only before a separator, the end of the line, or the next quoted entry.
  const inQuotes = `[${QUOTES}](.*?)[${QUOTES}](?=\\s*(?:[${separators}]|$)|\\s+[${QUOTES}])`;
  const pattern = new RegExp(`${inQuotes}|[^\\s${separators}][^${separators}]*`, 'gu');
  /** @type {Map<string, Entry>} */
  const entries = new Map();
  for (const [n, line] of list.split(/\r\n|[\r\n\u2028]/u).entries()) {
    const cells = [...line.trim().replace(DECORATION, '').matchAll(pattern)];
    for (const [cell, quoted] of cells) {
      const text = (quoted === undefined ? cell : unescaped(quoted)).trim();
      if (text === '' || entries.has(text)) continue;

      const isSyntax = quoted === undefined ? SYNTAX.test(text) : quoted.includes('":');
      const place = { isQuoted: quoted !== undefined, isAlone: cells.length === 1, isFirst: entries.size === 0 };
      const problem = isSyntax ? 'syntax' : problemOf(text, place);
      entries.set(text, { line: n + 1, text, problem });
    }
  }
  return [...entries.values()];
}

/** A bar is no separator here, because ids such as `auth0|42` have one. @param {string} list */
export const parseIds = (list) => entriesOf(list, SEPARATORS, (id) => (isValidId(id) ? undefined : 'id'));

/**
 * Applies the rules of `NewWord` in crates/features/words/src/api.rs, to the whole list. The node checks one request at
 * a time, when earlier parts of the list are already saved.
 *
 * @param {string} list
 * @param {{ maySplit?: boolean }} [options] `maySplit` allows several words on a line. Without it, they get the problem
 *   `split`: a line with a comma can be one phrase, whose parts would match too much
 */
export function parseWords(list, { maySplit = false } = {}) {
  return entriesOf(list, `${SEPARATORS}|｜`, (word, { isQuoted, isAlone, isFirst }) => {
    if ([...word].length > MAX_WORD_LENGTH) return 'long';
    if (/[\p{Cc}\p{Cs}\ufffd]/u.test(word)) return 'control';
    if (!/(?!\p{DI})[\p{Alphabetic}\p{N}]/u.test(word.normalize('NFKD'))) return 'symbols';
    if (isQuoted) return undefined;
    if (isFirst && WORD_TITLE.test(word)) return 'title';
    if (SINGLE_LETTER.test(word)) return 'fragment';
    if (isAlone) return undefined;
    if (!maySplit) return 'split';
    return FRAGMENT.test(word) ? 'fragment' : undefined;
  });
}
