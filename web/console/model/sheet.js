/**
 * Splits a pasted table into cells, and guesses its title row and what its columns mean. A guess can be wrong in any
 * language, so the page shows it and lets the administrator correct it.
 */

/** @typedef {{line: number, written: string}} Line `line` counts from 1 */

/**
 * @typedef {object} Layout Columns count from 0, and -1 means none.
 * @property {number} line of the title row, or 0 if there is none
 * @property {number} id without a title row, -1 means that each line has a form of its own
 * @property {number} name the whole name, or the first name
 * @property {number} last the last name
 */

/** The lines after its first that a cell in quotes can have. */
const MAX_CELL_LINES = 20;
/** The rows by which the meaning of a column is guessed. */
const SAMPLE_ROWS = 20;
/** Titles that can also be the id of a person. */
const AMBIGUOUS_TITLE = /^(?:user|login|account)$/iu;
/** The titles of a spreadsheet's columns. */
const ID_TITLE =
  /^(?:id|user|user[ _]?name|login|account|(?:user|login|account|employee|staff|member)[ _-]?(?:id|no\.?|number)|账号|帐号|用户名|工号|编号|(?:用户|员工|成员|人员) ?(?:id|编号|工号|账号))$/iu;
export const MAIL_TITLE = /^(?:(?:work )?(?:e-?)?mail(?:[ _-]ad+resse?)?|(?:电子|企业|员工|工作)?邮箱(?:地址)?)$/iu;
const NAME_TITLE =
  /^(?:(?:(?:full|display|employee|staff|member)[ _]?)?name|(?:用户|员工|成员|人员)?姓名|名字|名称|昵称)$/iu;
const FIRST_NAME_TITLE = /^(?:(?:first|given)[ _]?name|vorname|名)$/iu;
const LAST_NAME_TITLE = /^(?:(?:last|family|sur)[ _]?name|nachname|姓|姓氏)$/iu;
export const MAIL = /^[^\s@<>]+@[^\s@<>]+$/u;
/** Most ids have a digit or are mail addresses. Titles and names do not. */
const LIKE_ID = /[\p{Nd}@]/u;

/** @type {Layout} */
const NO_TABLE = { line: 0, id: -1, name: -1, last: -1 };

/** Tabs separate the cells of a line if it has any, otherwise commas and semicolons. @param {string} line */
const separatorsOf = (line) => (line.includes('\t') ? '\t' : ',，;；、');

/** @param {string} line @param {string} [separators] */
export function cellsOf(line, separators = separatorsOf(line)) {
  const cell = new RegExp(`(?:^|[${separators}])( *"(?:[^"]|"")*"[^${separators}]*|[^${separators}]*)`, 'gu');
  // The space keeps an empty first cell from matching no characters.
  return [...` ${line}`.matchAll(cell)].map(([, text]) => unquote(text));
}

/** @param {string} text */
export function unquote(text) {
  const quoted = /^"(.*)"$/su.exec(text.trim());
  return (quoted ? quoted[1].replaceAll('""', '"') : text).trim();
}

/** @param {string} text */
const hasOddQuotes = (text) => text.split('"').length % 2 === 0;

/**
 * The lines that have a cell, and their numbers. A spreadsheet puts a cell with line breaks in quotes, so such lines are
 * joined.
 *
 * @param {string} text
 */
export function recordsOf(text) {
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
 * The separators of the rows below a title row. A comma in a name does not split it if the titles have semicolons.
 * @param {string} titleRow
 */
export const separatorsBelow = (titleRow) =>
  [...separatorsOf(titleRow)].filter((separator) => titleRow.includes(separator)).join('') || undefined;

/** Templates mark required columns with a star. @param {string} line */
export const titlesOf = (line) =>
  cellsOf(line).map((cell) =>
    cell
      .replace(/^\*|[*:：]$/gu, '')
      .replace(/\s+/gu, ' ')
      .trim(),
  );

/** The columns that have well-known titles. @param {string[]} titles */
function knownColumns(titles) {
  const find = (/** @type {RegExp} */ title) => titles.findIndex((cell) => title.test(cell));
  const id = find(ID_TITLE) >= 0 ? find(ID_TITLE) : find(MAIL_TITLE);
  if (find(NAME_TITLE) >= 0) return { id, name: find(NAME_TITLE), last: -1 };
  return { id, name: find(FIRST_NAME_TITLE), last: find(LAST_NAME_TITLE) };
}

/**
 * Whether a line has two well-known titles, only that of an id, or that of a mail address. Or it begins with that of a
 * name.
 *
 * @param {string} line
 */
function hasKnownTitles(line) {
  const titles = titlesOf(line);
  if (titles.some((cell) => MAIL.test(cell))) return false;

  const { id, name, last } = knownColumns(titles);
  if (id < 0) return [name, last].includes(0) && titles.length > 1;
  return (
    Math.max(name, last) >= 0 || titles.some((cell) => MAIL_TITLE.test(cell)) || titles.filter(Boolean).length === 1
  );
}

/** Whether a line within a table begins another one. @param {string} line */
export const beginsTable = (line) => hasKnownTitles(line) && !AMBIGUOUS_TITLE.test(line.trim());

/** The filled cells of each column below a title row. @param {Line[]} records @param {number} index of that row */
function columnsBelow(records, index) {
  const { written } = records[index];
  const separators = separatorsBelow(written);
  const rows = records.slice(index + 1, index + 1 + SAMPLE_ROWS).map((row) => cellsOf(row.written, separators));
  const tableRows = rows.filter((cells) => cells.filter(Boolean).length > 1);
  return cellsOf(written).map((_, n) => tableRows.map((cells) => cells[n]).filter(Boolean));
}

/** @param {string[]} cells of a column */
const areLikeIds = (cells) => cells.filter((cell) => LIKE_ID.test(cell)).length > cells.length / 2;

/** @param {string[]} cells of a column */
const areRowNumbers = (cells) => cells.every((cell, n) => cell === String(n + 1));

/**
 * A title row that names the column of the ids. Below the first line, it could be a person, so the next line has to fit it.
 * @param {Line[]} records
 */
function knownTitleRow(records) {
  return records.findIndex(({ written }, n) => {
    const titles = titlesOf(written);
    const { id } = knownColumns(titles);
    if (id < 0 || !hasKnownTitles(written)) return false;

    const next = records[n + 1]?.written;
    const fitsNext = next !== undefined && (!MAIL_TITLE.test(titles[id]) || next.includes('@'));
    return n === 0 || (fitsNext && beginsTable(written));
  });
}

/** The first row of a spreadsheet, if it has no ids but the rows below it do. @param {Line[]} records */
function likelyTitleRow(records) {
  const index = records.findIndex(({ written }) => cellsOf(written).filter(Boolean).length > 1);
  if (index < 0) return -1;

  const { written } = records[index];
  const isOfSheet = /[\t;]/u.test(written) || cellsOf(written).length > 2;
  return isOfSheet && !LIKE_ID.test(written) && columnsBelow(records, index).some(areLikeIds) ? index : -1;
}

/**
 * Guesses the columns below a title row: by their titles, or else by their cells.
 * @param {Line[]} records
 * @param {number} index of the title row, or -1
 * @returns {Layout}
 */
export function layoutBelow(records, index) {
  if (index < 0) return NO_TABLE;
  const { line, written } = records[index];
  const known = knownColumns(titlesOf(written));
  const columns = columnsBelow(records, index);
  const others = [...columns.keys()].filter((n) => columns[n].length > 0 && !Object.values(known).includes(n));

  const ids = others.filter((n) => areLikeIds(columns[n]));
  const id = known.id >= 0 ? known.id : (ids.find((n) => !areRowNumbers(columns[n])) ?? ids[0] ?? -1);
  const hasName = Math.max(known.name, known.last) >= 0;
  // Beside a well-known title of ids, an unknown one is more likely a department than a name.
  const name = hasName || known.id >= 0 ? known.name : (others.find((n) => !ids.includes(n)) ?? -1);
  return { line, id, name, last: known.last };
}

/** @param {Line[]} records */
export function guessLayout(records) {
  const candidates = [
    knownTitleRow(records),
    likelyTitleRow(records),
    records.findIndex(({ written }) => hasKnownTitles(written) && knownColumns(titlesOf(written)).id < 0),
  ];
  return layoutBelow(records, candidates.find((index) => index >= 0) ?? -1);
}
