/**
 * The row that stands for a file: a symbol, its name, and some facts.
 */

import { h, icon } from '../dom.js';
import { outLink } from '../links.js';

/** @typedef {Parameters<typeof icon>[0]} Symbol */

/** @param {Symbol} symbol @param {string} title @param {string[]} facts @param {string} href '': it is not a link */
export function attachment(symbol, title, facts, href) {
  const inner = attachmentParts(symbol, title, facts);
  return href ? outLink(href, { class: 'attachment' }, ...inner) : h('div', { class: 'attachment' }, ...inner);
}

/** @param {Symbol} symbol @param {string} title @param {string[]} facts */
export function attachmentParts(symbol, title, facts) {
  return [
    h('span', { class: 'attachment-icon' }, icon(symbol)),
    h(
      'span',
      { class: 'attachment-text' },
      h('span', { class: 'attachment-name' }, title),
      h('span', { class: 'attachment-facts' }, facts.filter(Boolean).join(' · ')),
    ),
  ];
}
