/**
 * Tables that load their rows page by page. When a view is loaded again, each table shows as many pages as before.
 */

import { fill, h, setText } from '../../view/dom.js';
import { t } from '../language.js';
import { button } from './form.js';
import { errorNote, table, tableRow } from './layout.js';

/** @typedef {import('../types.js').Child} Child */
/** @template Row @typedef {{rows: Row[], next?: unknown}} Page */
/** @template Row @typedef {{columns: string[], cells: (row: Row) => Child[], empty: string}} Layout */

/**
 * The node looks at a bounded number of rows, so a page can be empty. After this many requests, the user decides
 * whether to go on.
 */
const MAX_REQUESTS = 5;
const LOCAL_PAGE = 100;

/** @param {unknown} next */
const isEnd = (next) => next === null || next === undefined;

/** The pages that the administrator has opened in the tables at one address. */
let opened = { address: '', /** @type {Map<string, number>} */ pages: new Map() };

/** The counts of the current address. */
function openedPages() {
  if (opened.address !== location.hash) opened = { address: location.hash, pages: new Map() };
  return opened.pages;
}

/** A table with a line below it that says whether it is complete. @template Row */
class PagedTable {
  /** Where the next page begins. @type {unknown} */
  #next;
  #pages = 0;
  /** Tells the tables of a view apart. */
  #key;
  #opened = openedPages();
  #layout;
  #load;
  #table;
  #count = h('span', { class: 'hint', role: 'status', tabindex: -1 });
  #failure = h('div', { class: 'slot' });
  /** Loads the next page. It says "retry" until a first page has arrived. */
  #more = button(t('retry'), async () => {
    await this.loadMore();
    this.#opened.set(this.#key, this.#pages);
  });

  /** @param {Layout<Row>} layout @param {(after: unknown) => Page<Row> | Promise<Page<Row>>} load */
  constructor(layout, load) {
    this.#layout = layout;
    this.#key = [...layout.columns, layout.empty].join('\n');
    this.#load = load;
    this.#table = table(layout.columns, []);
    this.#table.hidden = true;
    this.element = h(
      'div',
      { class: 'pages' },
      this.#table,
      this.#failure,
      h('div', { class: 'actions' }, this.#count, this.#more),
    );
  }

  /** Whether it had more pages before the view was loaded again. */
  get lacksPages() {
    const wanted = this.#opened.get(this.#key) ?? 0;
    return this.#pages < wanted && !isEnd(this.#next) && !this.#failure.hasChildNodes();
  }

  async loadMore() {
    fill(this.#failure);
    try {
      for (let requests = 0; requests < MAX_REQUESTS; requests++) {
        const page = await this.#load(this.#next);
        this.add(page);
        if (page.rows.length > 0 || isEnd(page.next)) return;
      }
    } catch (error) {
      fill(this.#failure, errorNote(error));
    }
  }

  /** @param {Page<Row>} page */
  add({ rows, next }) {
    const { columns, cells, empty } = this.#layout;
    const body = this.#table.tBodies[0];
    body.append(...rows.map((row) => tableRow(columns, cells(row))));
    const n = body.rows.length;
    this.#next = next;
    this.#pages++;
    this.#table.hidden = n === 0;
    if (isEnd(next)) setText(this.#count, n === 0 ? empty : t('pages.all', { n }));
    else setText(this.#count, n === 0 ? t('pages.none') : t('pages.some', { n }));
    if (isEnd(next) && document.activeElement === this.#more) this.#count.focus({ preventScroll: true });
    setText(this.#more, rows.length > 0 ? t('pages.more') : t('pages.further'));
    this.#more.hidden = isEnd(next);
  }
}

/**
 * A table of rows that the node has. Resolves with its first page.
 * @template Row
 * @param {(after: unknown) => Promise<Page<Row>>} load
 * @param {Layout<Row>} layout
 */
export async function pagedTable(load, layout) {
  const paged = new PagedTable(layout, load);
  do await paged.loadMore();
  while (paged.lacksPages);
  return paged.element;
}

/**
 * A table of rows that the page has.
 * @template Row
 * @param {Row[]} rows
 * @param {Layout<Row>} layout
 * @param {number} [size] of a page
 */
export function localTable(rows, layout, size = LOCAL_PAGE) {
  /** @param {unknown} after */
  function load(after) {
    const start = Number(after ?? 0);
    const end = start + size;
    return { rows: rows.slice(start, end), next: end < rows.length ? end : null };
  }
  const paged = new PagedTable(layout, load);
  let start = 0;
  do {
    paged.add(load(start));
    start += size;
  } while (paged.lacksPages);
  return paged.element;
}

/**
 * The rows of all pages. Throws when the view is left.
 * @template Row
 * @param {(after: unknown) => Promise<Page<Row>>} load
 * @param {AbortSignal} signal
 */
export async function allRows(load, signal) {
  const pages = [];
  let after;
  do {
    signal.throwIfAborted();
    const page = await load(after);
    pages.push(page.rows);
    after = page.next;
  } while (!isEnd(after));
  return pages.flat();
}
