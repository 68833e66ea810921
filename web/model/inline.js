/**
 * The formatting within a line: code, links and emphasis. Pure.
 *
 * The parser reads from left to right, and keeps a stack of open marks such as `**` and `[`. Parts are added to the
 * innermost one. A closing mark turns it into an element. A mark that is never closed is *abandoned*: it becomes text.
 *
 * A text is *growing* while it is streamed. Its open emphasis and code then already have their effect.
 *
 * Invariants: the work grows with the length of the text alone; the depth of the result is limited; what is not
 * understood stays text.
 */

import { webAddress } from '../format.js';
import { linkAt, linkParts } from './link-finder.js';
import { emphasisAt, isLiteralBackslash } from './marks.js';

/**
 * A part of a formatted text. `tag` is the name of its element. Only links have `href`; `bare`: the text of the link is
 * its address.
 *
 * @typedef {string | {tag: Tag, children: Part[], href?: string, bare?: boolean, start?: number, value?: number,
 *   align?: string, level?: number}} Part
 * @typedef {'p' | 'heading' | 'pre' | 'blockquote' | 'ul' | 'ol' | 'li' | 'table' | 'tr' | 'th' | 'td' | 'hr' | 'br'
 *   | 'code' | 'em' | 'strong' | 'del' | 'a'} Tag
 */

/**
 * A mark that has not been closed yet, and what has followed it. `isAmbiguous`: it is a single character that could
 * also be a closing mark, so it has no effect until it is closed.
 * @typedef {{mark: string, isAmbiguous: boolean, children: Part[]}} Opening
 */

const BACKTICK = '\x60';
/** Most marks that can be open at once. Further ones stay text. */
const MAX_OPEN = 12;
/** TeX, whose stars, underscores and backslashes are not Markdown. Amounts such as `$5 or $10` are not formulas. */
const FORMULA =
  /\$\$[^$]{1,2000}\$\$|\$ (?=[^$\n]{0,200}[\\^])[^$\n]{1,200} \$|\\begin\{.{1,2000}?\\end\{|\$(?!\s|[\d.,]+\*\*\D)[^$\n\x60]{1,200}(?<!\s|\*\*)\$(?![\dA-Z{])|\\\(.{1,200}?\\\)|\\\[(?![\p{L}\p{N} ,.]{0,200}\\\]).{1,500}?\\\]/suy;
/** @type {Record<string, string>} */
const ENTITIES = { '&lt;': '<', '&gt;': '>', '&amp;': '&', '&quot;': '"', '&#39;': "'", '&nbsp;': '\u00a0' };
/** Whatever can begin or end something other than text. `InlineParser` tells the kinds apart in `#token`. */
const TOKEN =
  /\$\$?|\\begin\{|&(?:lt|gt|amp|quot|#39|nbsp);|\\[!-/:-@[-\x60{-~]|\x60+|\*+|_+|~+|!?\[|\]|<br ?\/?>|<(?=http)|https?:|www\./giu;
/** The target of a link, with two levels of brackets, and a title. */
const TARGET =
  /\( ?(?:<([^<>\n]{0,4000})>|((?:[^\s()<>]|\((?:[^\s()<>]|\([^\s()<>]*\))*\)){0,4000}))(?: "[^"\n]{0,500}"| '[^'\n]{0,500}')? ?\)/uy;
/** The end of a growing text after `]`: nothing, or a target without its closing bracket. */
const UNFINISHED_TARGET = /(?:\([^\s)]{0,4000})?$/uy;
/** The longest match of `UNFINISHED_TARGET`, in UTF-16 code units. */
const MAX_UNFINISHED_TARGET = 8001;

/**
 * Returns a function `(length, from)` that finds the next run of exactly `length` backticks. It forgets the runs before
 * `from`, so `from` must not decrease between calls.
 *
 * @param {string} text
 */
function backtickFinder(text) {
  /** Positions by length, the last one first. @type {Map<number, number[]>} */
  const runs = new Map();
  for (const { 0: run, index } of [...text.matchAll(/\x60+/gu)].reverse()) {
    const positions = runs.get(run.length);
    if (positions) positions.push(index);
    else runs.set(run.length, [index]);
  }
  return (/** @type {number} */ length, /** @type {number} */ from) => {
    const positions = runs.get(length) ?? [];
    while ((positions.at(-1) ?? Infinity) < from) positions.pop();
    return positions.at(-1);
  };
}

/** As in CommonMark, a space at both ends is padding, and is dropped. @param {string} text @returns {Part} */
const code = (text) => ({ tag: 'code', children: [/^ .* $/su.test(text) && text.trim() ? text.slice(1, -1) : text] });

/** @param {{text: string, href?: string}} link @returns {Part} */
const bareLink = ({ text, href }) => (href ? { tag: 'a', href, bare: true, children: [text] } : text);

/** The text without its formatting. @param {Part} part @returns {string} */
export function plainText(part) {
  if (typeof part === 'string') return part;
  return part.tag === 'br' ? '\n' : part.children.map(plainText).join('');
}

/** Links cannot contain links. @param {Part} part @returns {Part} */
function withoutLinks(part) {
  if (typeof part === 'string') return part;
  return part.tag === 'a' ? plainText(part) : { ...part, children: part.children.map(withoutLinks) };
}

/**
 * Parses a text that is not Markdown: it has only code in backticks, and links.
 * @param {string} text
 * @returns {Part[]}
 */
export function parsePlain(text) {
  /** @type {Part[][]} */
  const parts = [];
  const next = backtickFinder(text);
  let end = 0;
  for (const { 0: run, index } of text.matchAll(/\x60+/gu)) {
    const close = index >= end ? next(run.length, index + run.length) : undefined;
    if (close === undefined) continue;
    const inner = text.slice(index + run.length, close);
    const isBlock = inner.includes('\n');
    if (isBlock && run.length < 3) continue;

    // A block includes the line breaks around it.
    const start = isBlock && text[index - 1] === '\n' ? index - 1 : index;
    parts.push(linkParts(text.slice(end, start)).map(bareLink));
    // The word after the backticks names the language.
    parts.push([isBlock ? { tag: 'pre', children: [inner.replace(/^[\w+#-]*\n(?=.)|\n$/gsu, '')] } : code(inner)]);
    end = close + run.length;
    if (isBlock && text[end] === '\n') end++;
  }
  return [...parts.flat(), ...linkParts(text.slice(end)).map(bareLink)];
}

/**
 * Parses a paragraph, a heading or a cell of Markdown.
 *
 * @param {string} text
 * @param {boolean} isGrowing more text will follow, so marks that are open already have their effect
 */
export function parseInline(text, isGrowing) {
  return new InlineParser(text, isGrowing).parse();
}

class InlineParser {
  /** The stack of open marks. Its first entry has no mark, and collects the whole text. @type {Opening[]} */
  #open = [{ mark: '', isAmbiguous: false, children: [] }];
  /** The end of what has been read. */
  #at = 0;

  /** @param {string} text @param {boolean} isGrowing */
  constructor(text, isGrowing) {
    this.text = text;
    this.isGrowing = isGrowing;
    this.nextBackticks = backtickFinder(text);
  }

  parse() {
    const { text } = this;
    const tokens = new RegExp(TOKEN);
    for (let match; (match = tokens.exec(text)); tokens.lastIndex = this.#at) {
      this.#add(text.slice(this.#at, match.index));
      this.#at = match.index + match[0].length;
      this.#token(match[0], match.index);
    }
    this.#add(text.slice(this.#at));
    // The text has ended, and these marks are still open.
    while (this.#open.length > 1) {
      const { mark } = this.#top;
      if (this.isGrowing && !mark.endsWith('[') && !this.#top.isAmbiguous) this.#close(mark.length);
      else this.#abandon();
    }
    return this.#top.children;
  }

  get #top() {
    return this.#open[this.#open.length - 1];
  }

  /** @param {Part} part */
  #add(part) {
    const { children } = this.#top;
    if (typeof part === 'string' && typeof children.at(-1) === 'string') children[children.length - 1] += part;
    else if (part) children.push(part);
  }

  /**
   * Reads what a match of `TOKEN` begins. A formula is kept as it was written.
   * @param {string} token
   * @param {number} from
   */
  #token(token, from) {
    FORMULA.lastIndex = from;
    const formula = FORMULA.exec(this.text)?.[0];
    if (formula) this.#at = from + formula.length;
    if (formula || token[0] === '$' || /^\\b/iu.test(token)) this.#add(formula ?? token);
    else if (token[0] === '&') this.#add(ENTITIES[token] ?? token);
    else if (token[0] === '\\') this.#escape(token, from);
    else if (token[0] === BACKTICK) this.#code(token);
    else if ('*_~'.includes(token[0])) this.#emphasis(token, from);
    else if (token.endsWith('[')) this.#begin(token);
    else if (token === ']') this.#link();
    else if (token.endsWith('>')) this.#add({ tag: 'br', children: [] });
    else this.#bareLink(token, from);
  }

  /** @param {string} token a backslash and the next character @param {number} from */
  #escape(token, from) {
    const isLiteral = isLiteralBackslash(this.text, from);
    this.#add(token[isLiteral ? 0 : 1]);
    if (isLiteral) this.#at = from + 1;
  }

  /** @param {string} run */
  #code(run) {
    const close = this.nextBackticks(run.length, this.#at) ?? (this.isGrowing ? this.text.length : undefined);
    if (close === undefined) return this.#add(run);
    if (close > this.#at) this.#add(code(this.text.slice(this.#at, close)));
    this.#at = close + run.length;
  }

  /** A link without a text, possibly in angle brackets. @param {string} token @param {number} from */
  #bareLink(token, from) {
    const start = token === '<' ? from + 1 : from;
    const link = linkAt(this.text, start, '*_~');
    const end = start + (link?.text.length ?? 0);
    if (!link || (token === '<' && this.text[end] !== '>')) return this.#add(token);
    // Markdown can escape marks within an address, as in `a\_b`.
    const text = link.text.replace(/\\(?=[_*~])/gu, '');
    const unescaped = linkAt(text, 0);
    this.#add(bareLink(unescaped?.text === text ? unescaped : link));
    this.#at = token === '<' ? end + 1 : end;
  }

  /** @param {string} mark @param {{isAmbiguous?: boolean}} [options] see `Opening` */
  #begin(mark, { isAmbiguous = false } = {}) {
    if (this.#open.length <= MAX_OPEN) this.#open.push({ mark, isAmbiguous, children: [] });
    else this.#add(mark);
  }

  /** Turns the innermost open mark into text. */
  #abandon() {
    const { mark, children } = /** @type {Opening} */ (this.#open.pop());
    for (const part of [mark, ...children]) this.#add(part);
  }

  /**
   * After a `]`: makes a link of the innermost `[` if a web address follows in round brackets. While that target is
   * still being streamed (`isPending`), only the text of the link is shown. In all other cases, the brackets stay text.
   */
  #link() {
    const depth = this.#open.findLastIndex(({ mark }) => mark.endsWith('['));
    if (depth < 0) return this.#add(']');

    const match = (/** @type {RegExp} */ pattern) => {
      pattern.lastIndex = this.#at;
      return pattern.exec(this.text);
    };
    const target = match(TARGET);
    const isNearEnd = this.text.length - this.#at <= MAX_UNFINISHED_TARGET;
    const unfinished = this.isGrowing && isNearEnd ? match(UNFINISHED_TARGET) : null;
    const href = webAddress(target?.[1] ?? target?.[2]);
    const isPending = !target && Boolean(unfinished?.[0]);

    while (this.#open.length > depth + 1) this.#abandon();
    if (!href && !isPending) {
      this.#abandon();
      return this.#add(']');
    }

    const { children } = /** @type {Opening} */ (this.#open.pop());
    this.#at += (target ?? unfinished)?.[0].length ?? 0;
    if (isPending) for (const part of children) this.#add(part);
    else
      this.#add(
        children.length ? { tag: 'a', href, children: children.map(withoutLinks) } : bareLink({ text: href, href }),
      );
  }

  /**
   * A run of `*`, `_` or `~` first closes open marks of its kind. Its remaining characters open a mark, or stay text.
   * @param {string} run
   * @param {number} from
   */
  #emphasis(run, from) {
    const { isMark, canOpen, canClose } = emphasisAt(this.text, run, from);
    // A run at the end of a growing text can be half of a mark, so it is dropped. `parse` closes the open marks anyway.
    if (this.isGrowing && isMark && this.#at === this.text.length && !this.#top.isAmbiguous) return;

    let left = run.length;
    while (canClose && left > 0) {
      // Lengths 1 and 2 do not match each other: in `**长*宽**`, the single star closes nothing.
      const fits = (/** @type {Opening} */ { mark }) => mark[0] === run[0] && mark.length + run.length !== 3;
      const depth = this.#open.findLastIndex(fits);
      if (depth < 0) break;
      while (this.#open.length > depth + 1) this.#abandon();
      left -= this.#close(left);
    }
    if (left > 0 && canOpen) this.#begin(run.slice(0, left), { isAmbiguous: canClose && run.length === 1 });
    else this.#add(run.slice(0, left));
  }

  /**
   * Closes the innermost emphasis, or a part of it.
   * @param {number} available characters of the closing mark
   * @returns {number} how many of these characters it has used
   */
  #close(available) {
    const top = this.#top;
    const used = Math.min(2, available, top.mark.length);
    const emphasis = used === 2 ? 'strong' : 'em';
    /** @type {Part} */
    const part = { tag: top.mark[0] === '~' ? 'del' : emphasis, children: top.children };
    top.mark = top.mark.slice(used);
    top.children = [];
    if (!top.mark) this.#open.pop();
    this.#add(part);
    return used;
  }
}
