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

/**
 * @param {string} text
 * @param {{markdown?: boolean, growing?: boolean, mentions?: Mention[]}} [options]
 */
export function formatted(text, { markdown, growing, mentions = [] } = {}) {
  const parts = markdown ? parseMarkdown(text, growing) : parsePlain(text);
  const classes = ['text', markdown && 'markdown', hasRightToLeft(text) && 'bidi'];
  return h(
    'div',
    { class: classes.filter(Boolean).join(' '), dir: directionOf(text, findMentions(text, mentions)) },
    parts.flatMap((part) => draw(part, mentions)),
  );
}

/** @param {Part} part @param {Mention[]} mentions @returns {import('./dom.js').Simple[]} */
function draw(part, mentions) {
  if (typeof part === 'string') return withMentions(part, mentions);
  const { tag, href = '', start, value, align, level } = part;
  const isLiteral = tag === 'code' || tag === 'pre' || tag === 'a';
  const children = part.children.flatMap((child) => draw(child, isLiteral ? [] : mentions));
  const dir = ['p', 'heading', 'th', 'td'].includes(tag) && ownDirection(plainText(part), mentions);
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

/** The attribute `dir` of a block, unless its first letter has that direction. @param {string} text @param {Mention[]} mentions */
function ownDirection(text, mentions) {
  const direction = directionOf(text, findMentions(text, mentions));
  return direction !== 'auto' && direction;
}

/** The host to which a link leads, unless its text begins with exactly that. @param {Exclude<Part, string>} link */
function hostOf(link) {
  const { host } = new URL(link.href ?? '');
  const shown = /^(?:https?:\/\/)?([^/?#]*)/iu.exec(plainText(link))?.[1].toLowerCase();
  return shown !== host && h('span', { class: 'link-host' }, ' (', h('bdi', {}, host), ')');
}

/** Highlights the mentions in a text. @param {string} text @param {Mention[]} named */
function withMentions(text, named) {
  /** @type {(Node | string)[]} */
  const parts = [];
  let end = 0;
  for (const { from, to, id } of findMentions(text, named)) {
    const isMe = named.some((one) => one.id === id && one.isMe);
    parts.push(
      text.slice(end, from),
      h('span', { class: isMe ? 'mention mention-me' : 'mention' }, text.slice(from, to)),
    );
    end = to;
  }
  return [...parts, text.slice(end)];
}
