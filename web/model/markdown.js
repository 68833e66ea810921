/**
 * The blocks of Markdown: paragraphs, headings, code, quotes, lists, tables and rules. Pure.
 *
 * It reads what chat programs and language models write, not all of CommonMark: each line break counts, indented text
 * is not code, and HTML stays text.
 *
 * A text is *growing* while it is streamed. Its last block may then be incomplete, and is read as if it were complete.
 */

import { parseInline, plainText } from './inline.js';

/** @typedef {import('./inline.js').Part} Part */

/** Deeper quotes and lists stay text. */
const MAX_DEPTH = 8;

const FENCE = /^([ \t]*)(\x60{3,}(?!.*\x60)|~{3,})/u;
/** The lines around a formula in TeX. */
const FORMULA_ENDS = new Map([
  ['$$', '$$'],
  ['\\[', '\\]'],
]);
const FORMULA_MARKS = [...FORMULA_ENDS, ['\\begin{', '\\end{']];
const MAX_FORMULA_LINES = 30;
const HEADING = /^ {0,3}(#{1,6})(?:[ \t]+|$)/u;
const RULE = /^ {0,3}([-*_])(?: *\1){2,} *$/u;
const UNDERLINE = /^ {0,3}(?:={2,}|-{3,}) *$/u;
/** The marker of a quote. `>5` and `>=` are comparisons instead. */
const QUOTE = /^ {0,3}>(?!=|[-+.$¥€£]?\d) ?/u;
/**
 * The marker of a list item. Group 1 is its indentation, and group 2 its number. A star before another single star, as
 * in a cron line, is no marker.
 */
const ITEM = /^([ \t]*)(?:[-+]|\*(?! \*[ /])|(0|[1-9]\d{0,8})[.)])(?: {1,4}|\t|$)/u;
/** Within a paragraph, `2024.` is a year or an amount that ends a sentence, and begins no list. */
const LARGE_NUMBER = /^\s*\d{3}/u;
const ALIGNMENT = /^:?-+:?$/u;

/** In columns. A tab has four. @param {string} line */
const indentOf = (line) => line.slice(0, line.search(/[^ \t]|$/u)).replaceAll('\t', '    ').length;

/** @param {string} line @param {number} columns */
function unindent(line, columns) {
  let at = 0;
  for (let left = columns; left > 0 && (line[at] === ' ' || line[at] === '\t'); at++) left -= line[at] === ' ' ? 1 : 4;
  return line.slice(at);
}

/**
 * Whether a line has only the characters of the opening fence, and at least as many.
 * @param {string} line
 * @param {string} fence
 */
const closes = (line, fence) => line.trim().startsWith(fence) && !line.trim().replaceAll(fence[0], '');

/** Code, formulas, brackets and absolute values: a bar within them need not separate cells. */
const ENCLOSED = /\x60[^\x60]{1,200}\x60|\$(?!\s)[^$]{1,200}(?<!\s)\$|\([^()]{1,200}\)|(?<= )\|[^\s|]{1,50}\|(?= )/gu;

/**
 * The cells of a table's row: without the outer bars, split at each unescaped bar, and trimmed. `\|` becomes a bar,
 * except in a formula. Line breaks are not trimmed, because `rowOf` hides bars as line breaks.
 *
 * @param {string} line
 */
const cellsOf = (line) =>
  line
    .trim()
    .replace(/^\||(?<!\\)\|$/gu, '')
    .split(/(?<!\\)\|/u)
    .map((cell) =>
      cell
        .replace(/^[^\S\n]+|(?<![^\S\n])[^\S\n]+$/gu, '')
        .replace(/\$[^$]{1,200}\$|\\\|/gu, (part) => (part[0] === '$' ? part : '|')),
    );

/**
 * If a row has too many cells, the bars within `P(A|B)` or code are text.
 * @param {string} line
 * @param {number} columns
 */
function rowOf(line, columns) {
  const cells = cellsOf(line);
  if (cells.length <= columns) return cells;
  // A line has no line break, so one can stand for such a bar.
  const hidden = line.replace(ENCLOSED, (part) => part.replace(/(?<!\\)\|/gu, '\n'));
  return cellsOf(hidden).map((cell) => cell.replaceAll('\n', '|'));
}

/**
 * @param {string} text
 * @param {boolean} [isGrowing] more text will follow
 */
export function parseMarkdown(text, isGrowing = false) {
  return new BlockParser(text.split(/\r\n?|\n/u), isGrowing, 0).parse();
}

/**
 * The plain form of Markdown: a line for each of its lines that has words. `crates/plain` makes the same on the node.
 *
 * @param {string} text
 * @param {boolean} [isGrowing] more text will follow, or has been cut off
 */
export function plainForm(text, isGrowing = false) {
  const lines = parseMarkdown(text, isGrowing).map(wordsIn).join('\n').split('\n');
  return lines
    .map((line) => line.trimEnd())
    .filter(Boolean)
    .join('\n');
}

/** An item loses its bullet. It keeps its number, which can be a year or a rank. @param {Part} part @returns {string} */
function wordsIn(part) {
  if (typeof part === 'string') return part;
  switch (part.tag) {
    case 'ol':
      return part.children
        .map((item) => `${/** @type {{value?: number}} */ (item).value ?? 1}. ${wordsIn(item)}`)
        .join('\n');
    case 'ul':
    case 'li':
    case 'blockquote':
    case 'table':
      return part.children.map(wordsIn).join('\n');
    case 'tr':
      return part.children.map(wordsIn).filter(Boolean).join(' ');
    default:
      return plainText(part);
  }
}

class BlockParser {
  /** The index of the next line to read. */
  #at = 0;

  /** @param {string[]} lines @param {boolean} isGrowing @param {number} depth */
  constructor(lines, isGrowing, depth) {
    this.lines = lines;
    this.isGrowing = isGrowing;
    this.depth = depth;
  }

  parse() {
    /** @type {Part[]} */
    const blocks = [];
    while (this.#at < this.lines.length) {
      if (this.lines[this.#at].trim()) blocks.push((this.#reader() ?? this.#paragraph).call(this));
      else this.#at++;
    }
    return blocks;
  }

  /**
   * The method that reads the block at the next line; null for the text of a paragraph.
   * @returns {(() => Part) | null}
   */
  #reader() {
    const line = this.lines[this.#at];
    const canNest = this.depth < MAX_DEPTH;
    if (FENCE.test(line)) return this.#code;
    if (FORMULA_ENDS.has(line.trim())) return this.#formula;
    if (HEADING.test(line)) return this.#heading;
    if (line.length < 200 && RULE.test(line)) return this.#rule;
    if (canNest && QUOTE.test(line)) return this.#quote;
    if (canNest && ITEM.test(line)) return this.#list;
    return this.#isTable() ? this.#table : null;
  }

  /** Reads lines while they meet a condition. @param {(line: string) => unknown} belongs */
  #take(belongs) {
    const from = this.#at;
    while (this.#at < this.lines.length && belongs(this.lines[this.#at])) this.#at++;
    return this.lines.slice(from, this.#at);
  }

  /** Whether what has been read last can still grow. */
  get #isAtGrowingEnd() {
    return this.isGrowing && this.#at >= this.lines.length;
  }

  /** @param {string[]} lines */
  #nested(lines) {
    return new BlockParser(lines, this.#isAtGrowingEnd, this.depth + 1).parse();
  }

  /** Whether the next line continues a paragraph. @param {string} line */
  #continues(line) {
    return line.trim() !== '' && (!this.#reader() || (ITEM.test(line) && LARGE_NUMBER.test(line)));
  }

  /**
   * If the last line has left a formula open, reads up to the line that closes it, so that a leading `-` or `+` is not
   * taken for a bullet. Reads nothing if an empty line comes first, or the end is too far away.
   */
  #restOfFormula() {
    const last = this.lines[this.#at - 1];
    // A formula is open after an odd number of `$$`, or if its last opening mark follows its last closing one.
    const [, end] =
      FORMULA_MARKS.find(([from, to]) =>
        from === to ? last.split(from).length % 2 === 0 : last.lastIndexOf(from) > last.lastIndexOf(to),
      ) ?? [];
    if (!end) return [];
    const next = this.lines.slice(this.#at, this.#at + MAX_FORMULA_LINES);
    const stop = next.findIndex((line) => !line.trim() || line.includes(end));
    const isClosed = stop >= 0 && next[stop].trim() !== '';
    if (!isClosed) return [];

    this.#at += stop + 1;
    return next.slice(0, stop + 1);
  }

  /** A paragraph, or a heading if it is underlined with `==` or `---`. @returns {Part} */
  #paragraph() {
    const lines = [];
    do lines.push(this.lines[this.#at++], ...this.#restOfFormula());
    while (this.#continues(this.lines[this.#at] ?? '') && !UNDERLINE.test(this.lines[this.#at]));
    const children = parseInline(lines.map((line) => line.trim()).join('\n'), this.#isAtGrowingEnd);
    if (!UNDERLINE.test(this.lines[this.#at] ?? '')) return { tag: 'p', children };
    return { tag: 'heading', level: this.lines[this.#at++].includes('=') ? 1 : 2, children };
  }

  /** @returns {Part} */
  #heading() {
    const line = this.lines[this.#at++];
    const [marks, hashes] = HEADING.exec(line) ?? ['', ''];
    return {
      tag: 'heading',
      level: hashes.length,
      children: parseInline(line.slice(marks.length).trim().replace(/ #+$/u, ''), this.#isAtGrowingEnd),
    };
  }

  /** @returns {Part} */
  #rule() {
    this.#at++;
    return { tag: 'hr', children: [] };
  }

  /** A block of code. Without a closing fence, it takes all remaining lines. @returns {Part} */
  #code() {
    const [, indent, fence] = FENCE.exec(this.lines[this.#at++]) ?? [];
    // A fence that is indented by four more columns is part of the code.
    const lines = this.#take((line) => !closes(line, fence) || indentOf(line) >= indentOf(indent) + 4);
    // The last line of a growing text can be the beginning of the closing fence.
    if (this.#isAtGrowingEnd && fence.startsWith(lines.at(-1)?.trim() ?? ' ')) lines.pop();
    this.#at++;
    return { tag: 'pre', children: [lines.map((line) => unindent(line, indentOf(indent))).join('\n')] };
  }

  /** A formula on lines of its own, which is shown as it was written. An empty line also ends it. @returns {Part} */
  #formula() {
    const first = this.lines[this.#at++].trim();
    const lines = [first, ...this.#take((line) => line.trim() && line.trim() !== FORMULA_ENDS.get(first))];
    return { tag: 'pre', children: [[...lines, this.lines[this.#at++] ?? ''].join('\n').trimEnd()] };
  }

  /** @returns {Part} */
  #quote() {
    return {
      tag: 'blockquote',
      children: this.#nested(this.#take((line) => QUOTE.test(line)).map((line) => line.replace(QUOTE, ''))),
    };
  }

  /** A list. It ends where bullets change to numbers, or numbers to bullets. @returns {Part} */
  #list() {
    const start = ITEM.exec(this.lines[this.#at])?.[2];
    /** @type {Part[]} */
    const children = [];
    while (this.#at < this.lines.length && this.#reader() === this.#list) {
      const first = this.lines[this.#at];
      const [marker, indent, number] = ITEM.exec(first) ?? [''];
      if ((number === undefined) !== (start === undefined)) break;
      this.#at++;
      const text = first.slice(marker.length).replace(/^\[([ x])\] /iu, (_, tick) => (tick === ' ' ? '☐ ' : '☑ '));
      const rest = this.#restOfItem(text, indentOf(indent) + 2);
      children.push({
        tag: 'li',
        // `1. 1. 1.` is shown as 1, 2, 3. Any other number is kept, because it can be a year or a rank.
        value: number === undefined || (number === '1' && start === '1') ? undefined : Number(number),
        children: this.#nested([
          text,
          ...rest.map((line) => unindent(line, indentOf(indent) + marker.length - indent.length)),
        ]),
      });
    }
    return start === undefined ? { tag: 'ul', children } : { tag: 'ol', start: Number(start), children };
  }

  /** The indented lines of an item, and others that continue its text. @param {string} first @param {number} indent */
  #restOfItem(first, indent) {
    let previous = first;
    return this.#take((line) => {
      const isAfterText = /^\s*[^\s|#]/u.test(previous) && !FENCE.test(previous);
      previous = line;
      return !line.trim() || indentOf(line) >= indent || (isAfterText && !this.#reader());
    });
  }

  /** The row of dashes below the titles can be incomplete while it is being written. */
  #isTable() {
    const [titles, dashes = ''] = this.lines.slice(this.#at, this.#at + 2);
    if (!titles.includes('|')) return false;
    if (this.isGrowing && this.#at + 2 >= this.lines.length && titles.startsWith('|') && /^[|: -]*$/u.test(dashes))
      return true;
    return dashes.includes('|') && cellsOf(dashes).every((cell) => ALIGNMENT.test(cell));
  }

  /** @returns {Part} */
  #table() {
    const [titles, dashes = ''] = this.lines.slice(this.#at, this.#at + 2);
    this.#at += 2;
    const aligns = cellsOf(dashes).map(alignmentOf);

    const isRow = (/** @type {string} */ line) =>
      line.includes('|') && ![FENCE, HEADING, QUOTE, ITEM].some((start) => start.test(line));
    const rows = [titles, ...this.#take(isRow)].map((line) => rowOf(line, aligns.length));

    /** @type {(cells: string[], i: number) => Part} */
    const row = (cells, i) => ({
      tag: 'tr',
      children: cells.map((cell, column) => {
        const isLast = i === rows.length - 1 && column === cells.length - 1;
        return {
          tag: i === 0 ? 'th' : 'td',
          align: aligns[column],
          children: parseInline(cell, isLast && this.#isAtGrowingEnd),
        };
      }),
    });
    return { tag: 'table', children: rows.map(row) };
  }
}

/** @param {string} dashes the cell below the title of a column, such as `:-:` */
function alignmentOf(dashes) {
  if (!dashes.endsWith(':')) return 'start';
  return dashes.startsWith(':') ? 'center' : 'end';
}
