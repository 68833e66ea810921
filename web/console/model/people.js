/**
 * Reads a pasted list of people: by the columns of its layout, or else by guessing the form of each line. Each row
 * says what of its line was not used.
 */

import { isValidId } from './lists.js';
import {
  beginsTable,
  cellsOf,
  guessLayout,
  layoutBelow,
  MAIL,
  MAIL_TITLE,
  recordsOf,
  separatorsBelow,
  titlesOf,
  unquote,
} from './sheet.js';

/** @typedef {import('./sheet.js').Layout} Layout */
/** @typedef {{column: number, title: string, text: string}} Cell `column` counts from 0, and `title` may be empty */

/**
 * @typedef {object} Row
 * @property {number} line from 1
 * @property {string} id
 * @property {string} name may be empty
 * @property {Cell[]} [omitted] the cells that are neither the id nor the name
 * @property {'title' | 'above' | 'total' | 'columns' | 'mail' | 'duplicate' | 'invalid'} [skip] the reason why this line
 *   is skipped
 */

/** Begins the last row of many spreadsheets. */
const TOTAL = /^(?:total|合计|总计)(?:$|[:：]| \d)/iu;
/** Such as `Ann Lee <ann@example.com>`. */
const NAMED_MAIL = /^([^<>]*)<([^\s@<>]+@[^\s@<>]+)>$/u;
/** Such as `zhangsan 张三`. Other spaces can be part of an id. */
const ID_AND_CHINESE_NAME = /^([!-~]+)\s+(\p{Script=Han}.*)$/u;

/** A Chinese name begins with the family name, and has no space. @param {string} [first] @param {string} [last] */
const joinNames = (first = '', last = '') =>
  /^\p{Script=Han}+$/u.test(last + first) ? last + first : `${first} ${last}`.trim();

/** @param {string[]} cells @param {number[]} used @param {string[]} [titles] @returns {Cell[]} */
const omittedCells = (cells, used, titles = []) =>
  cells.flatMap((text, column) =>
    text && !used.includes(column) ? [{ column, title: titles[column] ?? '', text }] : [],
  );

/** @param {string} line @param {Layout} layout @param {string} titleRow may be empty @returns {Omit<Row, 'line'>} */
function personInColumns(line, { id, name, last }, titleRow) {
  const titles = titlesOf(titleRow);
  const cells = cellsOf(line, separatorsBelow(titleRow));
  const person = {
    id: cells[id] ?? '',
    name: joinNames(cells[name], cells[last]),
    omitted: omittedCells(cells, [id, name, last], titles),
  };
  if (id < 0) return { ...person, skip: 'columns' };
  if (TOTAL.test(cells.find(Boolean) ?? '')) return { ...person, skip: 'total' };
  if (!person.id || !MAIL_TITLE.test(titles[id] ?? '')) return person;

  const recipient = personIn(plainRecipients(person.id).replace(/^mailto:/iu, ''));
  if (!MAIL.test(recipient.id)) return { ...person, skip: 'mail' };
  return { ...person, id: recipient.id, name: person.name || recipient.name };
}

/** Reads `Name <address>`, an id with a Chinese name, or a plain id. @param {string} cell */
function personIn(cell) {
  const mail = NAMED_MAIL.exec(cell);
  if (mail) return { id: mail[2], name: unquote(mail[1]) };
  const [, id = cell, name = ''] = ID_AND_CHINESE_NAME.exec(cell) ?? [];
  return { id: id.replace(/^'(\S+@\S+)'$/u, '$1'), name };
}

/**
 * Brings the forms of mail programs into one: without `To:` and `mailto:`, with angle brackets and separators.
 * @param {string} line
 */
const plainRecipients = (line) =>
  line
    .replace(/^(?:to|cc|bcc|收件人|抄送) ?[:：](?=.*@)|<mailto:[^<>]*>/giu, '')
    .replace(/[(（]([^\s()（）@]+@[^\s()（）@]+)[)）]/gu, '<$1>')
    .replace(/(?<=@[\w.-]+) +(?=[\w.+-]+@)/gu, ';');

/**
 * The recipients of a mail. A name can have a comma, as in `Lee, Ann <ann@example.com>`, so cells are collected as its
 * parts until one has an address. A recipient without an address gets no id.
 *
 * @param {string} line
 */
function recipientsIn(line) {
  const people = [];
  for (const part of line.match(/(?:"[^"]*"|[^;；])+/gu) ?? []) {
    let names = [];
    for (const cell of cellsOf(part).filter(Boolean)) {
      const { id, name } = personIn(cell);
      names.push(MAIL.test(id) ? name : cell);
      if (!MAIL.test(id)) continue;
      people.push({ id, name: names.filter(Boolean).join(', ') });
      names = [];
    }
    if (names.length) people.push({ id: '', name: names.join(', ') });
  }
  return people;
}

/**
 * The people in a line of a list without titles.
 * @param {string[]} cells
 * @param {string} line
 * @returns {Omit<Row, 'line'>[]}
 */
function peopleIn(cells, line) {
  const people = cells.filter(Boolean).map(personIn);
  if (people.every(({ id }) => MAIL.test(id))) return people;

  const hasNamedMail = cells.some((cell) => NAMED_MAIL.test(cell));
  const hasSeveralMails = !line.includes('\t') && people.filter(({ id }) => MAIL.test(id)).length > 1;
  if (hasNamedMail || hasSeveralMails) return recipientsIn(line);

  // The line is one person: an id and a name, or a name and an address.
  const [first, second] = cells;
  const omitted = omittedCells(cells, [0, 1]);
  if (!second) return [{ ...personIn(first), omitted }];
  const [id, name] = MAIL.test(second) && !MAIL.test(first) ? [second, first] : [first, second];
  return [{ id, name, omitted }];
}

/**
 * Reads lines with an id and perhaps a name, rows of a spreadsheet, or the recipients of a mail.
 * @param {string} text
 * @param {Layout} [chosen] replaces the guess
 * @returns {Row[]}
 */
export function parsePeople(text, chosen) {
  const records = recordsOf(text);
  const first = chosen ?? guessLayout(records);
  const firstTitles = records.find(({ line }) => line === first.line)?.written ?? '';

  /** @type {Row[]} */
  const rows = [];
  let layout = first;
  let titleRow = '';
  for (const [n, { line, written }] of records.entries()) {
    const unread = { line, id: '', name: cellsOf(written).filter(Boolean).join(' ') };
    if (line < first.line) {
      rows.push({ ...unread, skip: 'above' });
    } else if (written === firstTitles || (titleRow && beginsTable(written))) {
      // Several tables can be pasted, each with its titles.
      layout = written === firstTitles ? first : layoutBelow(records, n);
      titleRow = written;
      rows.push({ ...unread, skip: 'title' });
    } else if (titleRow || layout.id >= 0) {
      rows.push({ line, ...personInColumns(written, layout, titleRow) });
    } else {
      const plain = plainRecipients(written);
      for (const person of peopleIn(cellsOf(plain), plain)) rows.push({ line, ...person });
    }
  }

  const seen = new Set();
  for (const row of rows.filter(({ skip }) => !skip)) {
    if (!isValidId(row.id)) row.skip = 'invalid';
    else if (seen.has(row.id)) row.skip = 'duplicate';
    else seen.add(row.id);
  }
  return rows;
}

/** The first cell of each column that is left out for somebody who is invited. @param {Row[]} rows */
export function omittedColumns(rows) {
  const cells = rows.flatMap(({ skip, omitted = [] }) => (skip ? [] : omitted));
  /** @type {Map<string, Cell>} */
  const firsts = new Map();
  for (const cell of cells) {
    const key = `${cell.column} ${cell.title}`;
    if (!firsts.has(key)) firsts.set(key, cell);
  }
  return [...firsts.values()];
}
