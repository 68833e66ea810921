/** The search of the emoji picker. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countryOf, findEmoji } from '../model/emoji.js';

const LIST = [
  ['🚠', 'mountain cableway'],
  ['🐱', 'cat face'],
  ['🐈', 'cat'],
  ['👍', 'thumbs up', '+1'],
  ['🇹🇷', 'flag: Türkiye', '土耳其'],
].map(([emoji, name, ...aliases]) => ({ emoji, name, aliases }));

test('each word of a query begins a word of a name, and the exact name comes first', () => {
  for (const [query, expected] of [
    ['ca', '🚠🐱🐈'],
    ['Cat', '🐈🐱'],
    ['face ca', '🐱'],
    [':+1:', '👍'],
    ['turk', '🇹🇷'],
    ['土耳', '🇹🇷'],
    ['at', ''],
  ]) {
    const found = findEmoji(LIST, query).map(({ emoji }) => emoji);
    assert.equal(found.join(''), expected, query);
  }
});

test('keywords are found, too', () => {
  const joy = { emoji: '😂', name: 'face with tears of joy', aliases: [], keywords: ['laugh', 'Tränen', '笑哭了'] };
  for (const query of ['laugh', 'tran', '笑哭']) assert.deepEqual(findEmoji([...LIST, joy], query), [joy], query);
});

test('a popular emoji comes first, and has everyday words', () => {
  const hearts = ['💌', '❤️'].map((emoji) => ({ emoji, name: '', aliases: [], keywords: ['Herz'] }));
  const found = (query) =>
    findEmoji([...LIST, ...hearts], query)
      .map(({ emoji }) => emoji)
      .join('');
  assert.deepEqual(['herz', 'love', 'like'].map(found), ['❤️💌', '❤️', '👍']);
});

test('Chinese and Japanese are found inside a keyword, in either kana, and by everyday words', () => {
  const list = [
    ['💙', '蓝心', '青いハート'],
    ['❤️', '红心', '赤いハート'],
    ['🐈', 'ネコ'],
    ['👍', 'サムズアップ'],
  ].map(([emoji, ...keywords]) => ({ emoji, name: '', aliases: [], keywords }));
  for (const [query, expected] of [
    ['心', '❤️💙'],
    ['ハート', '❤️💙'],
    ['ねこ', '🐈'],
    ['爱心', '❤️'],
    ['いいね', '👍'],
  ]) {
    const found = findEmoji(list, query).map(({ emoji }) => emoji);
    assert.equal(found.join(''), expected, query);
  }
});

test('a flag names its country', () => {
  assert.deepEqual(['🇹🇷', '🏁'].map(countryOf), ['TR', '']);
});
