/** The direction in which a user's text runs. Pure. */

import { hasRightToLeft } from './wording.js';

const WORD = /\p{L}[\p{L}\p{M}]*/gu;
/** Mentions, addresses and code, whose script says nothing about the sentence around them. */
const FOREIGN = /[@＠]\S+|(?:https?:\/\/|www\.)\S+|\x60[^\x60\n]+\x60/gu;

/** @param {string} word */
const directionOfWord = (word) => (hasRightToLeft(word) ? 'rtl' : 'ltr');

/** The direction of most words, or else of the first. `undefined` without words. @param {string} text */
function ofMostWords(text) {
  const directions = text.replace(FOREIGN, ' ').match(WORD)?.map(directionOfWord) ?? [];
  const lead = directions.reduce((sum, one) => sum + (one === 'rtl' ? 1 : -1), 0);
  if (lead === 0) return directions.at(0);
  return lead > 0 ? 'rtl' : 'ltr';
}

/**
 * The attribute `dir` for a text: the direction of most of its words.
 *
 * It is `auto` if the first letter of each line leads to the same result. Lines can then differ in their direction.
 *
 * @param {string} text
 * @param {{from: number, to: number}[]} [mentions] their names do not count, even if they have several words
 * @returns {'ltr' | 'rtl' | 'auto'}
 */
export function directionOf(text, mentions = []) {
  if (!hasRightToLeft(text)) return 'auto';

  let words = text;
  for (const { from, to } of mentions) words = words.slice(0, from) + ' '.repeat(to - from) + words.slice(to);

  const lines = text.split('\n');
  const beginsOtherwise = words.split('\n').some((line, i) => {
    const direction = ofMostWords(line);
    return direction && direction !== directionOfWord(/\p{L}/u.exec(lines[i])?.[0] ?? '');
  });
  return (beginsOtherwise && ofMostWords(words)) || 'auto';
}

/** A text for a place without `dir`, such as a notification. An invisible mark sets its direction. @param {string} text */
export const withDirection = (text) => ({ ltr: '\u200e', rtl: '\u200f', auto: '' })[directionOf(text)] + text;
