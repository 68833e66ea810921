/**
 * Draws the text of a message: Markdown, or code in backticks; links and mentions in both.
 *
 * The elements come from a fixed list, texts become text nodes, and the only attribute that a sender chooses is an http
 * or https address.
 */

import { parsePlain, plainText } from '../model/inline.js';
import { parseMarkdown } from '../model/markdown.js';
import { EVERYBODY, findMentions, mentionedUsers } from '../model/mentions.js';
import { LANGUAGES } from '../texts/words.js';
import { hasRightToLeft } from '../language/wording.js';
import { h } from './dom.js';
import { outLink } from './links.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/inline.js').Part} Part */
/** @typedef {(text: string) => import('./dom.js').Simple[]} DrawText */

/** @typedef {{id: string, name: string, isMe: boolean}} Mention a name that is highlighted */

/**
 * @param {string} text
 * @param {{markdown?: boolean, growing?: boolean, mentions?: Mention[]}} [options]
 */
export function formatted(text, { markdown, growing, mentions = [] } = {}) {
  const parts = markdown ? parseMarkdown(text, growing) : parsePlain(text);
  const drawText = withMentions(mentions);
  const classes = ['text', markdown && 'markdown', hasRightToLeft(text) && 'bidi'];
  return h(
    'div',
    { class: classes.filter(Boolean).join(' '), dir: 'auto' },
    parts.flatMap((part) => draw(part, drawText)),
  );
}

/** @param {Part} part @param {DrawText} drawText @returns {import('./dom.js').Simple[]} */
function draw(part, drawText) {
  if (typeof part === 'string') return drawText(part);
  const { tag, href = '', start, value, align, level } = part;
  const isLiteral = tag === 'code' || tag === 'pre' || tag === 'a';
  const children = part.children.flatMap((child) => draw(child, isLiteral ? (text) => [text] : drawText));
  switch (tag) {
    case 'a':
      return [outLink(href, {}, children), hostOf(part)];
    // The headings of a message are not those of the page.
    case 'heading':
      return [h('p', { class: `heading heading-${level}` }, h('strong', {}, children))];
    // What scrolls takes the focus, so that it can be scrolled with the keyboard.
    case 'pre':
      return [h('pre', { tabindex: 0, dir: 'ltr' }, h('code', {}, children))];
    case 'table':
      return [h('div', { class: 'table', tabindex: 0 }, h('table', {}, children))];
    case 'th':
    case 'td':
      return [h(children.length ? tag : 'td', { class: `align-${align ?? 'start'}` }, children)];
    default:
      return [h(tag, { start, value }, children)];
  }
}

/** The host to which a link leads, unless its text begins with exactly that. @param {Exclude<Part, string>} link */
function hostOf(link) {
  const { host } = new URL(link.href ?? '');
  const shown = /^(?:https?:\/\/)?([^/?#]*)/iu.exec(plainText(link))?.[1].toLowerCase();
  return shown !== host && h('span', { class: 'link-host' }, ' (', h('bdi', {}, host), ')');
}

/**
 * The names that a text can have for these users.
 * @param {Ui} ui
 * @param {string[]} users
 * @param {import('../model/people.js').People} people
 */
export function mentionable(ui, users, people) {
  const everybody = [ui.t('mention.all'), ...Object.values(LANGUAGES).map(({ everyone }) => everyone)];
  return users.flatMap((id) => (id === EVERYBODY ? everybody : people.publicNames(id)).map((name) => ({ id, name })));
}

/** @param {Ui} ui @param {string[]} users @param {import('../model/people.js').People} people @returns {Mention[]} */
export function mentionValues(ui, users, people) {
  if (!users.length) return [];
  return mentionable(ui, users, people).map((one) => ({ ...one, isMe: [people.me.id, EVERYBODY].includes(one.id) }));
}

/**
 * The attribute `dir` for the line of a message. A mention at its beginning does not decide it, because a name can be
 * in another script.
 *
 * @param {Ui} ui
 * @param {import('../model/types.js').Message} message
 * @param {string} line
 * @param {import('../model/people.js').People} people
 */
export function directionOf(ui, message, line, people) {
  let start = 0;
  for (const { from, to } of findMentions(line, mentionable(ui, mentionedUsers(message.content), people))) {
    if (line.slice(start, from).trim() === '') start = to;
  }
  const letter = start > 0 && /\p{L}/u.exec(line.slice(start))?.[0];
  if (!letter) return 'auto';
  return hasRightToLeft(letter) ? 'rtl' : 'ltr';
}

/**
 * Returns a function that highlights the mentions in a text.
 * @param {Mention[]} named
 * @returns {DrawText}
 */
function withMentions(named) {
  return (text) => {
    /** @type {(Node | string)[]} */
    const parts = [];
    let end = 0;
    for (const { from, to, id } of findMentions(text, named)) {
      const mine = named.some((one) => one.id === id && one.isMe);
      parts.push(
        text.slice(end, from),
        h('span', { class: mine ? 'mention mention-me' : 'mention' }, text.slice(from, to)),
      );
      end = to;
    }
    return [...parts, text.slice(end)];
  };
}
