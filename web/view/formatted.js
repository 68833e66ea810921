/**
 * Draws the text of a message: Markdown, or code in backticks; links and mentions in both.
 *
 * The elements come from a fixed list, texts become text nodes, and the only attribute that a sender chooses is an http
 * or https address.
 */

import { directionOf } from '../language/direction.js';
import { parsePlain, plainText } from '../model/inline.js';
import { parseMarkdown } from '../model/markdown.js';
import { findMentions } from '../model/mentions.js';
import { hasRightToLeft } from '../language/wording.js';
import { h } from './dom.js';
import { outLink } from './links.js';

/** @typedef {import('../model/inline.js').Part} Part */
/** @typedef {import('./mentions.js').Mention} Mention */
/** @typedef {{mentions: Mention[], left: number}} Highlights the names, and how many more of them are highlighted */

/** Further mentions in a message stay text. Thousands of them would freeze the page. */
const MAX_HIGHLIGHTS = 100;

/**
 * @param {string} text
 * @param {{markdown?: boolean, growing?: boolean, mentions?: Mention[]}} [options]
 */
export function formatted(text, { markdown, growing, mentions = [] } = {}) {
  const parts = markdown ? parseMarkdown(text, growing) : parsePlain(text);
  const classes = ['text', markdown && 'markdown', hasRightToLeft(text) && 'bidi'];
  const highlights = { mentions, left: MAX_HIGHLIGHTS };
  return h(
    'div',
    { class: classes.filter(Boolean).join(' '), dir: direction(text, mentions) },
    parts.flatMap((part) => draw(part, highlights)),
  );
}

/** @param {Part} part @param {Highlights} highlights @returns {import('./dom.js').Simple[]} */
function draw(part, highlights) {
  if (typeof part === 'string') return withMentions(part, highlights);
  const { tag, href = '', start, value, align, level } = part;
  const isLiteral = tag === 'code' || tag === 'pre' || tag === 'a';
  const children = part.children.flatMap((child) => draw(child, isLiteral ? { mentions: [], left: 0 } : highlights));
  const dir = ['p', 'heading', 'th', 'td'].includes(tag) && ownDirection(plainText(part), highlights.mentions);
  switch (tag) {
    case 'a':
      return [outLink(href, {}, children), hostOf(part)];
    // The headings of a message are not those of the page.
    case 'heading':
      return [h('p', { class: `heading heading-${level}`, dir }, h('strong', {}, children))];
    // What scrolls takes the focus, so that it can be scrolled with the keyboard.
    case 'pre':
      return [h('pre', { tabindex: 0, dir: 'ltr' }, h('code', {}, children))];
    case 'table':
      return [h('div', { class: 'table', tabindex: 0 }, h('table', {}, children))];
    case 'th':
    case 'td':
      return [h(children.length ? tag : 'td', { class: `align-${align ?? 'start'}`, dir }, children)];
    default:
      return [h(tag, { start, value, dir }, children)];
  }
}

/** @param {string} text @param {Mention[]} mentions */
function direction(text, mentions) {
  return hasRightToLeft(text) ? directionOf(text, findMentions(text, mentions, MAX_HIGHLIGHTS)) : 'auto';
}

/** The attribute `dir` of a block, unless its first letter has that direction. @param {string} text @param {Mention[]} mentions */
function ownDirection(text, mentions) {
  const dir = direction(text, mentions);
  return dir !== 'auto' && dir;
}

/** The host to which a link leads, unless its text begins with exactly that. @param {Exclude<Part, string>} link */
function hostOf(link) {
  const { host } = new URL(link.href ?? '');
  const shown = /^(?:https?:\/\/)?([^/?#]*)/iu.exec(plainText(link))?.[1].toLowerCase();
  return shown !== host && h('span', { class: 'link-host' }, ' (', h('bdi', {}, host), ')');
}

/** Highlights the mentions in a text. @param {string} text @param {Highlights} highlights */
function withMentions(text, highlights) {
  const found = findMentions(text, highlights.mentions, highlights.left);
  highlights.left -= found.length;

  /** @type {(Node | string)[]} */
  const parts = [];
  let end = 0;
  for (const { from, to, id } of found) {
    const isMe = highlights.mentions.some((one) => one.id === id && one.isMe);
    parts.push(
      text.slice(end, from),
      h('span', { class: isMe ? 'mention mention-me' : 'mention' }, text.slice(from, to)),
    );
    end = to;
  }
  return [...parts, text.slice(end)];
}
