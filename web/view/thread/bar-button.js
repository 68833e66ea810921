/**
 * The button that fills a bar above the messages.
 */

import { directionOf } from '../../language/direction.js';
import { h, icon } from '../dom.js';

/** @param {Parameters<typeof icon>[0]} symbol @param {string} title @param {string} text @param {() => void} onclick */
export function barButton(symbol, title, text, onclick) {
  const words = [h('strong', {}, title), ' ', h('span', { dir: directionOf(text) }, text)];
  return h('button', { type: 'button', class: 'bar-text', 'data-focus': 'bar', onclick }, icon(symbol), words);
}
