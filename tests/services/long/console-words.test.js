/** The console and the node agree on which spellings are one sensitive word. Otherwise, Undo could remove an older word. */

import assert from 'node:assert/strict';
import { inParts } from '../../../web/console/model/lists.js';
import { keyOf } from '../../../web/console/model/words.js';
import { Site } from '../support/apps.js';

const site = new Site();
const WORDS_PER_CALL = 50;

/** Each character that has a case or a decomposition, or is invisible, with its other forms. */
function spellings() {
  const all = Array.from({ length: 0x110000 }, (_, code) => String.fromCodePoint(code));
  // The syllables of Korean all decompose by one formula.
  const characters = all.filter((one) => !/[\p{Cn}\p{Cs}\p{Cc}\p{Co}각-힣]/u.test(one));
  const forms = characters.map((one) => [one, one.normalize('NFKD'), one.toLowerCase(), one.toUpperCase()]);
  const varying = forms.filter((some) => new Set(some).size > 1 || /[\p{DI}\p{Cf}]/u.test(some[0]));
  return [...new Set(['', 'e\u0323\u0301', 'e\u0301\u0323', ...varying.flat()])].map((form) => `a${form}b`);
}

site.test('the node keeps one word for each key of the console', {}, async (app) => {
  const words = spellings();
  for (const part of inParts(words, WORDS_PER_CALL)) {
    await app.call('sensitiveword/batch/add', { words: part.map((word) => ({ word })) });
  }

  const kept = (await app.operate('words.list')).words.map(({ word }) => keyOf(word));
  assert.deepEqual(kept.sort(), [...new Set(words.map(keyOf))].sort());
});
