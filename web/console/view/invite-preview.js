/**
 * Shows how a pasted list of people is read, and lets the administrator correct its title row and columns.
 */

import { fill, h } from '../../view/dom.js';
import { listOf, t } from '../language.js';
import { omittedColumns, parsePeople } from '../model/people.js';
import { cellsOf, guessLayout, layoutBelow, recordsOf, separatorsBelow } from '../model/sheet.js';
import { choice } from '../parts/form.js';
import { badge, bdi, code, hint, note } from '../parts/layout.js';
import { localTable } from '../parts/pages.js';

/** @typedef {import('../model/people.js').Row} Row */
/** @typedef {import('../model/sheet.js').Layout} Layout */
/** @typedef {import('../model/sheet.js').Line} Line */

/** The first lines, which are offered as the title row. */
const TITLE_CHOICES = 20;

/** @param {{column: number, title: string, text: string}} cell `text` is an example */
const columnLabel = ({ column, title, text }) =>
  t('invite.column', { column: column + 1, cells: [title, text].filter(Boolean).join(' · ') });

/** The lines up to the title row, or else the first. @param {Line[]} records @param {Layout} layout */
const headOf = (records, layout) => JSON.stringify(records.filter(({ line }, n) => n === 0 || line <= layout.line));

export function listPreview() {
  const element = h('div', { class: 'slot' });
  /** It holds until the head of the list changes. @type {{layout: Layout, head: string} | undefined} */
  let correction;

  /** @param {Line[]} records */
  const layoutOf = (records) =>
    correction && correction.head === headOf(records, correction.layout) ? correction.layout : guessLayout(records);

  /** @param {string} text */
  const rowsOf = (text) => parsePeople(text, layoutOf(recordsOf(text)));

  /** @param {string} text */
  function show(text) {
    const records = recordsOf(text);
    /** @param {Layout} layout @param {string} field which keeps the focus */
    function correct(layout, field) {
      correction = { layout, head: headOf(records, layout) };
      show(text);
      /** @type {HTMLElement | null} */ (element.querySelector(`[name="${field}"]`))?.focus();
    }
    fill(
      element,
      records.length > 0 ? [layoutFields(records, layoutOf(records), correct), ...outcome(rowsOf(text))] : null,
    );
  }
  return { element, show, rowsOf };
}

/** @param {Line[]} records @param {Layout} layout @param {(layout: Layout, field: string) => void} correct */
function layoutFields(records, layout, correct) {
  /**
   * @param {keyof Layout} key
   * @param {string[][]} options
   * @param {(value: number) => Layout} layoutWith
   */
  function select(key, options, layoutWith = (value) => ({ ...layout, [key]: value })) {
    const field = `layout-${key}`;
    const onchange = (/** @type {Event} */ { target }) =>
      correct(layoutWith(Number(/** @type {HTMLSelectElement} */ (target).value)), field);
    return choice(t(`invite.layout.${key}`), field, options, { value: String(layout[key]), onchange });
  }

  const lines = records
    .filter(({ line }, n) => n < TITLE_CHOICES || line === layout.line)
    .map(({ line, written }) => [
      String(line),
      t('invite.line', { line, cells: cellsOf(written).filter(Boolean).join(' · ') }),
    ]);
  const withTitleRow = (/** @type {number} */ chosen) =>
    layoutBelow(
      records,
      records.findIndex(({ line }) => line === chosen),
    );

  const columns = columnsOf(records, layout).map((cell) => [String(cell.column), columnLabel(cell)]);
  const none = ['-1', t('invite.layout.none')];
  const hasColumns = layout.line > 0 || layout.id >= 0;
  const fields = [
    select('line', [['0', t('invite.layout.no-title')], ...lines], withTitleRow),
    select('id', [layout.line > 0 ? none : ['-1', t('invite.layout.by-line')], ...columns]),
    hasColumns && select('name', [none, ...columns]),
    hasColumns && select('last', [none, ...columns]),
  ];
  return h('div', { class: 'stack' }, hint(t('invite.layout.help')), h('div', { class: 'columns' }, fields));
}

/** The columns of the table, each with its title and its first value. @param {Line[]} records @param {Layout} layout */
function columnsOf(records, layout) {
  const titleRow = records.find(({ line }) => line === layout.line)?.written ?? '';
  const titles = titleRow ? cellsOf(titleRow) : [];
  const separators = separatorsBelow(titleRow);
  const rows = records.filter(({ line }) => line > layout.line).map(({ written }) => cellsOf(written, separators));
  const length = rows.reduce((widest, cells) => Math.max(widest, cells.length), titles.length);
  return Array.from({ length }, (_, column) => ({
    column,
    title: titles[column] ?? '',
    text: rows.find((cells) => cells[column])?.[column] ?? '',
  }));
}

/** @param {Row[]} rows */
function outcome(rows) {
  const skipped = rows.filter(({ skip }) => skip);
  const ready = rows.filter(({ skip }) => !skip);
  const omitted = omittedColumns(rows).map((cell) => h('p', {}, bdi(columnLabel(cell))));
  return [
    omitted.length > 0 && note('warn', h('strong', {}, t('invite.omitted', { n: omitted.length })), omitted),
    h('h2', {}, t('invite.preview', { n: ready.length, skipped: skipped.length })),
    rowTable([...skipped, ...ready]),
  ];
}

/** @param {Row[]} rows */
export function rowTable(rows) {
  return localTable(rows, {
    columns: [t('column.line'), t('column.user'), t('column.person'), t('invite.left-out'), t('column.state')],
    cells: ({ line, id, name, omitted = [], skip }) => [
      String(line),
      id && code(id),
      name && bdi(name),
      omitted.length > 0 ? bdi(listOf(omitted.map(({ text }) => text))) : '',
      skip ? badge('warn', t(`skip.${skip}`)) : badge('good', t('invite.ready')),
    ],
    empty: '',
  });
}
