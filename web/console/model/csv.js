/**
 * Writes CSV for spreadsheets.
 */

/** Without it, Excel does not read the file as UTF-8. */
const BYTE_ORDER_MARK = '\ufeff';
/** A spreadsheet would run such a cell as a formula. Some skip spaces, or accept the full-width signs. */
const FORMULA = /^(?:[\t\r\n]|\s*[=+\-@＝＋－＠])/u;

/** @param {string} text */
function cell(text) {
  const literal = FORMULA.test(text) ? `'${text}` : text;
  return `"${literal.replaceAll('"', '""')}"`;
}

/** @param {string[][]} rows */
export const toCsv = (rows) => BYTE_ORDER_MARK + rows.map((row) => `${row.map(cell).join(',')}\r\n`).join('');
