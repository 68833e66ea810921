/**
 * The search for emoji, and those that the picker offers without the node's list. Pure.
 */

import { fold } from './fold.js';

/**
 * An entry of the list that the node serves (crates/assets/src/emoji.rs).
 *
 * @typedef {object} Emoji
 * @property {string} emoji
 * @property {string} group its heading is the text `emoji.GROUP`
 * @property {string} name in English, or ''
 * @property {string[]} aliases such as `+1` and `tada`
 * @property {string[]} [keywords] such as `laugh`, in English and in the user's language
 * @property {string} version of the standard that has added it
 */

/** Ranges of code points, by group. All current systems draw their emoji. */
const BASIC = {
  faces: [0x1f600, 0x1f644],
  hands: [0x1f446, 0x1f487],
  nature: [0x1f400, 0x1f43e],
  food: [0x1f345, 0x1f37f],
  things: [0x1f380, 0x1f3ca],
  signs: [0x1f493, 0x1f4af],
};
/** The emoji that people use most, with everyday words that their keywords lack. @type {Record<string, string>} */
const POPULAR = {
  '😂': 'lol haha funny 哈哈 笑哭 爆笑 ㅋㅋ',
  '❤️': 'love 爱心 愛心 喜欢 喜歡 好き 사랑',
  '👍': 'like yes ok good 点赞 按讚 好的 いいね 了解 좋아요',
  '👎': 'dislike no bad 差评 差評 だめ 싫어요',
  '😊': 'happy 开心 開心 うれしい 嬉しい 행복',
  '🙂': 'happy',
  '😢': '难过 難過 かなしい 悲しい ㅠㅠ',
  '😮': 'wow surprised 惊讶 驚訝 びっくり 놀람',
  '🙏': 'thank you 谢谢 謝謝 ありがとう お願い 감사',
  '👋': 'hello hi bye 你好 再见 再見 こんにちは バイバイ 안녕',
  '🎉': 'congrats congratulations 恭喜 おめでとう 축하',
};
/** The letter A of the pairs of letters that form flags. */
const FLAG_A = 0x1f1e6;
/** From a hiragana to its katakana, in code points. */
const KANA_DISTANCE = 0x60;
/** Chinese and Japanese have no spaces, so a word can begin anywhere in a keyword. */
const UNSPACED = /^[\p{Script=Han}\p{Script=Katakana}]/u;

/** Some emoji without names, for a node that has no list or cannot be reached. @returns {Emoji[]} */
export function basicEmoji() {
  return Object.entries(BASIC).flatMap(([group, [first, last]]) =>
    [...Array(last - first + 1).keys()]
      .map((i) => String.fromCodePoint(first + i))
      .filter((emoji) => /\p{Emoji_Presentation}/u.test(emoji))
      .map((emoji) => ({ emoji, group, name: '', aliases: [], version: '' })),
  );
}

/** The code of the country whose flag this is, such as `DE`, or ''. @param {string} emoji */
export function countryOf(emoji) {
  if (!/^\p{Regional_Indicator}{2}$/u.test(emoji)) return '';
  return [...emoji].map((letter) => String.fromCharCode((letter.codePointAt(0) ?? 0) - FLAG_A + 65)).join('');
}

/** Japanese is typed in hiragana, but many keywords are in katakana. @param {string} text */
const inKatakana = (text) =>
  text.replace(/[ぁ-ゖ]/gu, (kana) => String.fromCharCode(kana.charCodeAt(0) + KANA_DISTANCE));

/** @param {string} text */
const wordsOf = (text) => inKatakana(fold(text)).match(/[^\s_:,]+/gu) ?? [];

/** @param {string} word @param {string} start */
const hasStart = (word, start) => (UNSPACED.test(start) ? word.includes(start) : word.startsWith(start));

/**
 * The emoji in whose names or keywords each word of the query begins a word. Those with exactly that name come first,
 * then those with whole words. Among equals, popular emoji come first.
 *
 * @param {Emoji[]} list
 * @param {string} query
 */
export function findEmoji(list, query) {
  const wanted = wordsOf(query);
  return list
    .map((entry) => ({ entry, rank: rankOf(entry, wanted) }))
    .filter(({ rank }) => rank > 0)
    .sort((a, b) => b.rank - a.rank || Number(b.entry.emoji in POPULAR) - Number(a.entry.emoji in POPULAR))
    .map(({ entry }) => entry);
}

/**
 * 3: it has exactly this name; 2: it has all these words; 1: it has words that begin with them; 0: it does not match.
 * @param {Emoji} entry
 * @param {string[]} wanted
 */
function rankOf({ emoji, name, aliases, keywords = [] }, wanted) {
  const names = [name, ...aliases].map(wordsOf);
  const words = [...names.flat(), ...[...keywords, POPULAR[emoji] ?? ''].flatMap(wordsOf)];
  if (names.some((nameWords) => nameWords.join() === wanted.join())) return 3;
  if (wanted.every((word) => words.includes(word))) return 2;
  return wanted.every((start) => words.some((word) => hasStart(word, start))) ? 1 : 0;
}
