/**
 * Reads lists that people type or paste.
 *
 * There are two readers. `entriesOf` reads plain lists of ids or words. `parsePeople` reads people with ids and names:
 * by columns if a line has their titles, and otherwise by guessing the form of each line.
 */

/**
 * @typedef {object} Row
 * @property {number} line from 1
 * @property {string} id
 * @property {string} name may be empty
 * @property {'title' | 'above' | 'total' | 'columns' | 'duplicate' | 'invalid'} [skip] the reason why this line is skipped
 */

/**
 * @typedef {object} Entry a word or an id of a list
 * @property {number} line from 1
 * @property {string} text
 * @property {'syntax' | 'split' | 'fragment' | 'title' | 'long' | 'control' | 'symbols' | 'id'} [problem]
 *   why it cannot be used
 */

/** In characters. It also applies to a replacement. */
export const MAX_WORD_LENGTH = 32;
const MAX_ID_BYTES = 64;
const SEPARATORS = ',，;；、\t';
const QUOTES = '"\'\x60＂“”„‘’«»「」『』';
/** A bullet or a number before an entry, the brackets of an array, and invisible characters at the ends of a line. */
const DECORATION = new RegExp(
  String.raw`^(?:[-*•]|\d+[.)]) +|^\[(?=\s*(?:[${QUOTES}]|\]?$))|\](?<=(?:^\[?|[${QUOTES}][\s,]*)\])[,;]?$|^\p{Cf}+|\p{Cf}+$`,
  'gu',
);
/** What is left of a JSON object, or of quotes or brackets without their partner. */
const SYNTAX = /^["“「]|["”」]$|":|^[[{][^\]}]*$|^[^[{]*[\]}]$|[[{]$/u;
/** Such as the parts of `1,000`, or a column with a category. As a word, it would match most messages. */
const FRAGMENT = /^(?:\d{1,3}|[a-z])$/iu;
/** Such as a heading of an alphabetical list. */
const SINGLE_LETTER = /^\*?\p{LC}\*?$/u;
const WORD_TITLE = /^(?:(?:(?:sensitive|banned|blocked|bad) |key)?words?|敏感词|违禁词|屏蔽词|关键词)$/iu;
/** The lines after its first that a cell in quotes can have. */
const MAX_CELL_LINES = 20;
/** Begins the last row of many spreadsheets. */
const TOTAL = /^(?:total|合计|总计)(?:$|[:：]| \d)/iu;
/** Titles that can also be the id of a person. */
const AMBIGUOUS_TITLE = /^(?:user|login|account)$/iu;
/** The titles of a spreadsheet's columns. */
const ID_TITLE =
  /^(?:id|user|user[ _]?name|login|account|(?:user|login|account|employee|staff|member)[ _-]?(?:id|no\.?|number)|账号|帐号|用户名|工号|编号|(?:用户|员工|成员|人员) ?(?:id|编号|工号|账号))$/iu;
const MAIL_TITLE = /^(?:(?:work )?(?:e-?)?mail(?:[ _-]ad+resse?)?|(?:电子|企业|员工|工作)?邮箱(?:地址)?)$/iu;
const NAME_TITLE =
  /^(?:(?:(?:full|display|employee|staff|member)[ _]?)?name|(?:用户|员工|成员|人员)?姓名|名字|名称|昵称)$/iu;
const FIRST_NAME_TITLE = /^(?:(?:first|given)[ _]?name|vorname|名)$/iu;
const LAST_NAME_TITLE = /^(?:(?:last|family|sur)[ _]?name|nachname|姓|姓氏)$/iu;
const MAIL = /^[^\s@<>]+@[^\s@<>]+$/u;
/** Such as `Ann Lee <ann@example.com>`. */
const NAMED_MAIL = /^([^<>]*)<([^\s@<>]+@[^\s@<>]+)>$/u;
/** Such as `zhangsan 张三`. Other spaces can be part of an id. */
const ID_AND_CHINESE_NAME = /^([!-~]+)\s+(\p{Script=Han}.*)$/u;

/** The lines that are not empty. @param {string} text */
export const linesOf = (text) =>
  text
    .split(/[\r\n]+/u)
    .map((line) => line.trim())
    .filter(Boolean);

/** Splits a list into requests. @template T @param {T[]} items @param {number} size */
export function inParts(items, size) {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, n) => items.slice(n * size, (n + 1) * size));
}

/** Tabs separate the cells of a line if it has any, otherwise commas and semicolons. @param {string} line */
const separatorsOf = (line) => (line.includes('\t') ? '\t' : ',，;；、');

/** @param {string} line @param {string} [separators] */
function cellsOf(line, separators = separatorsOf(line)) {
  const cell = new RegExp(`(?:^|[${separators}])( *"(?:[^"]|"")*"[^${separators}]*|[^${separators}]*)`, 'gu');
  // The space keeps an empty first cell from matching no characters.
  return [...` ${line}`.matchAll(cell)].map(([, text]) => unquote(text));
}

/** @param {string} text */
function unquote(text) {
  const quoted = /^"(.*)"$/su.exec(text.trim());
  return (quoted ? quoted[1].replaceAll('""', '"') : text).trim();
}

/**
 * The indexes of the columns that a title row names (-1: missing), or nothing if the line is no title row. Such a row
 * has two known titles, only that of an id, or that of a mail address. Or it begins with that of a name.
 *
 * @param {string} line
 */
function columnsOf(line) {
  // Templates mark required columns with a star.
  const titles = cellsOf(line).map((cell) =>
    cell
      .replace(/^\*|[*:：]$/gu, '')
      .replace(/\s+/gu, ' ')
      .trim(),
  );
  const find = (/** @type {RegExp} */ title) => titles.findIndex((cell) => title.test(cell));
  const mail = find(MAIL_TITLE);
  const id = find(ID_TITLE) >= 0 ? find(ID_TITLE) : mail;
  const name = find(NAME_TITLE);
  const first = find(FIRST_NAME_TITLE);
  const last = find(LAST_NAME_TITLE);

  const isTitle =
    id >= 0
      ? Math.max(name, first, last, mail) >= 0 || titles.filter(Boolean).length === 1
      : [name, first, last].includes(0) && titles.length > 1;
  if (!isTitle || titles.some((cell) => MAIL.test(cell))) return undefined;

  // A comma in a name does not split it if the titles have semicolons.
  const separators = [...separatorsOf(line)].filter((separator) => line.includes(separator)).join('') || undefined;
  return { id, name, first, last, separators, isMail: id === mail };
}

/** @typedef {NonNullable<ReturnType<typeof columnsOf>>} Columns */

/** A Chinese name begins with the family name, and has no space. @param {string} [first] @param {string} [last] */
const joinNames = (first = '', last = '') =>
  /^\p{Script=Han}+$/u.test(last + first) ? last + first : `${first} ${last}`.trim();

/** @param {string} line @param {Columns} columns @returns {Omit<Row, 'line'>} */
function personInColumns(line, { id, name, first, last, separators, isMail }) {
  const cells = cellsOf(line, separators);
  const person = { id: cells[id] ?? '', name: cells[name] || joinNames(cells[first], cells[last]) };
  if (id < 0) return { ...person, skip: 'columns' };
  if (TOTAL.test(cells.find(Boolean) ?? '')) return { ...person, skip: 'total' };
  if (!isMail) return person;

  const address = personIn(plainRecipients(person.id).replace(/^mailto:/iu, '')).id;
  return MAIL.test(address) ? { ...person, id: address } : { ...person, skip: 'invalid' };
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

/** The people in a line of a list without titles. @param {string[]} cells @param {string} line */
function peopleIn(cells, line) {
  const people = cells.filter(Boolean).map(personIn);
  if (people.every(({ id }) => MAIL.test(id))) return people;

  const hasNamedMail = cells.some((cell) => NAMED_MAIL.test(cell));
  const hasSeveralMails = !line.includes('\t') && people.filter(({ id }) => MAIL.test(id)).length > 1;
  if (hasNamedMail || hasSeveralMails) return recipientsIn(line);

  // The line is one person: an id and a name, or a name and an address.
  const [first, second] = cells;
  if (!second) return [personIn(first)];
  return [MAIL.test(second) && !MAIL.test(first) ? { id: second, name: first } : { id: first, name: second }];
}

/** @param {string} id */
const isValidId = (id) => id !== '' && new TextEncoder().encode(id).length <= MAX_ID_BYTES && !/\p{Cc}/u.test(id);

/** Resolves the escapes of JSON and CSV. @param {string} text @returns {string} */
function unescaped(text) {
  try {
    return JSON.parse(`"${text}"`);
  } catch {
    return text.replaceAll('""', '"');
  }
}

/**
 * Reads a list with one or several entries on each line, or a JSON array. An entry in quotes can contain separators.
 *
 * @param {string} list
 * @param {string} separators
 * @param {(text: string, place: {isQuoted: boolean, isAlone: boolean, isFirst: boolean}) => Entry['problem']} problemOf
 *   `isAlone`: it has a line of its own
 */
function entriesOf(list, separators, problemOf) {
  // A quote closes an entry only before a separator, the end of the line, or the next quoted entry.
  const inQuotes = `[${QUOTES}](.*?)[${QUOTES}](?=\\s*(?:[${separators}]|$)|\\s+[${QUOTES}])`;
  const pattern = new RegExp(`${inQuotes}|[^\\s${separators}][^${separators}]*`, 'gu');
  /** @type {Map<string, Entry>} */
  const entries = new Map();
  for (const [n, line] of list.split(/\r\n|[\r\n\u2028]/u).entries()) {
    const cells = [...line.trim().replace(DECORATION, '').matchAll(pattern)];
    for (const [cell, quoted] of cells) {
      const text = (quoted === undefined ? cell : unescaped(quoted)).trim();
      if (text === '' || entries.has(text)) continue;

      const isSyntax = quoted === undefined ? SYNTAX.test(text) : quoted.includes('":');
      const place = { isQuoted: quoted !== undefined, isAlone: cells.length === 1, isFirst: entries.size === 0 };
      const problem = isSyntax ? 'syntax' : problemOf(text, place);
      entries.set(text, { line: n + 1, text, problem });
    }
  }
  return [...entries.values()];
}

/** A bar is no separator here, because ids such as `auth0|42` have one. @param {string} list */
export const parseIds = (list) => entriesOf(list, SEPARATORS, (id) => (isValidId(id) ? undefined : 'id'));

/**
 * Applies the rules of `NewWord` in crates/features/words/src/api.rs, to the whole list. The node checks one request at
 * a time, when earlier parts of the list are already saved.
 *
 * @param {string} list
 * @param {{ maySplit?: boolean }} [options] `maySplit` allows several words on a line. Without it, they get the problem
 *   `split`: a line with a comma can be one phrase, whose parts would match too much
 */
export function parseWords(list, { maySplit = false } = {}) {
  return entriesOf(list, `${SEPARATORS}|｜`, (word, { isQuoted, isAlone, isFirst }) => {
    if ([...word].length > MAX_WORD_LENGTH) return 'long';
    if (/[\p{Cc}\p{Cs}\ufffd]/u.test(word)) return 'control';
    if (!/(?!\p{DI})[\p{Alphabetic}\p{N}]/u.test(word.normalize('NFKD'))) return 'symbols';
    if (isQuoted) return undefined;
    if (isFirst && WORD_TITLE.test(word)) return 'title';
    if (SINGLE_LETTER.test(word)) return 'fragment';
    if (isAlone) return undefined;
    if (!maySplit) return 'split';
    return FRAGMENT.test(word) ? 'fragment' : undefined;
  });
}

/** @param {string} text */
const hasOddQuotes = (text) => text.split('"').length % 2 === 0;

/**
 * The lines that have a cell, and their numbers. A spreadsheet puts a cell with line breaks in quotes, so such lines are
 * joined.
 *
 * @param {string} text
 */
function recordsOf(text) {
  const lines = text.split(/\r\n|[\r\n]/u);
  const records = [];
  for (let n = 0; n < lines.length; n++) {
    const isOpen = hasOddQuotes(lines[n]) && /(?:^|[\t,;])"(?:[^"]|"")*$/u.test(lines[n]);
    const further = isOpen ? lines.slice(n + 1, n + 1 + MAX_CELL_LINES).findIndex(hasOddQuotes) + 1 : 0;
    records.push({ line: n + 1, written: lines.slice(n, n + 1 + further).join(' ') });
    n += further;
  }
  return records.filter(({ written }) => cellsOf(written).some(Boolean));
}

/**
 * The index of the first title row, or -1. Below the first line, it could be a person, so the next line has to fit it.
 * @param {string[]} lines
 */
function firstTitleRow(lines) {
  const hasIds = lines.findIndex((line, n) => {
    const columns = columnsOf(line);
    if (!columns || columns.id < 0) return false;

    const next = lines[n + 1];
    const fitsNext = next !== undefined && (!columns.isMail || next.includes('@'));
    return n === 0 || (fitsNext && !AMBIGUOUS_TITLE.test(line.trim()));
  });
  return hasIds >= 0 ? hasIds : lines.findIndex((line) => columnsOf(line)?.id === -1);
}

/**
 * Reads lines with an id and perhaps a name, rows of a spreadsheet, or the recipients of a mail.
 * @param {string} text
 * @returns {Row[]}
 */
export function parsePeople(text) {
  const records = recordsOf(text);
  const titleRow = firstTitleRow(records.map(({ written }) => written));

  /** @type {Row[]} */
  const rows = [];
  /** @type {Columns | undefined} */
  let columns;
  for (const [n, { line, written }] of records.entries()) {
    // The titles are repeated if several tables are pasted.
    const isRepeated = Boolean(columns) && !AMBIGUOUS_TITLE.test(written.trim());
    const titles = n === titleRow || isRepeated ? columnsOf(written) : undefined;
    columns = titles ?? columns;

    if (n < titleRow) {
      rows.push({ line, id: '', name: cellsOf(written).filter(Boolean).join(' '), skip: 'above' });
    } else if (columns) {
      rows.push({ line, ...personInColumns(written, columns), ...(titles && { skip: 'title' }) });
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
