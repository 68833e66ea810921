/**
 * What the rows of conversations, of search results and the tabs share.
 */

import { countText } from '../../model/conversation.js';
import { h } from '../dom.js';

/** @typedef {import('../dom.js').Props} Props */

/** A further part of a name, only for screen readers. @param {string} text */
export const spoken = (text) => h('span', { class: 'sr-only' }, `, ${text}`);

/** @param {string} shown @param {string} text replaces it for screen readers @param {Props} [props] */
export function badge(shown, text, props) {
  const sign = shown && h('span', { 'aria-hidden': 'true' }, shown);
  return h('span', { class: 'badge', part: 'badge', ...props }, sign, spoken(text));
}

/** @param {import('../../language/language.js').Translate} t @param {number} n @param {string} text */
export const countBadge = (t, n, text) => n > 0 && badge(t.number(countText(n)), text);

/** The button that fills a row. @param {Props} props @param {Element} avatar @param {...import('../dom.js').Child} lines */
export function rowButton(props, avatar, ...lines) {
  const words = h('span', { class: 'chat-text' }, ...lines);
  return h('button', { type: 'button', class: 'chat-open', tabindex: -1, ...props }, avatar, words);
}
