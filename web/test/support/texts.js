/** The texts of a language, loaded. */

import { Texts } from '../../language/language.js';

/** @param {string} tag @param {unknown} [own] */
export async function textsIn(tag, own) {
  const texts = new Texts();
  await texts.use([tag], own);
  return texts;
}

export const english = await textsIn('en-GB');
export const chinese = await textsIn('zh');
