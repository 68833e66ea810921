/**
 * A list that loads its next page when the user scrolls to its end.
 *
 * Rows that are buttons with the class `person` share one tab stop. The arrow keys move the focus between them.
 */

import { fill, focusIn, h, refill } from '../dom.js';
import { explain } from './controls.js';

/**
 * @template T
 * @typedef {object} ListOptions
 * @property {string} label
 * @property {(after?: string) => Promise<{items: T[], next?: string}>} load
 * @property {(item: T) => import('../dom.js').Child} row its controls have a `data-focus`
 * @property {(item: T) => string} [heading] shown once above consecutive items that have the same heading
 * @property {(count: number) => import('../dom.js').Child} end shown below the last page
 * @property {HTMLElement} [before] scrolls with the list
 */

/** The next page is loaded this far before the end, px. */
const LOAD_DISTANCE = 600;

/** @template {{id: string}} T */
export class PagedList {
  /** @type {T[]} */
  items = [];
  /** Where the next page begins; undefined after the last page. @type {string | undefined} */
  #next;
  /** Number of the newest load. Earlier ones have no effect. */
  #turn = 0;
  /** It stays true after an error, so that scrolling does not repeat the request. The retry button does. */
  #isLoading = false;
  /** The newest `restart`. @type {Promise<void> | undefined} */
  #started;
  #status = h('div', { class: 'paged-status', role: 'status' });
  #list;

  /** @param {import('../ui.js').Ui} ui @param {ListOptions<T>} options */
  constructor(ui, options) {
    this.ui = ui;
    this.options = options;
    this.#list = h('ul', {
      'aria-label': options.label,
      onkeydown: (/** @type {KeyboardEvent} */ e) => this.#onKeyDown(e),
      onfocusin: () => this.#placeTabStop(),
    });
    this.element = h('div', { class: 'paged' }, options.before, this.#list, this.#status);
    this.element.addEventListener('scroll', () => this.#loadIfNearEnd(), { passive: true });
  }

  /** Shows the first page of another list. */
  restart() {
    this.#started = this.#load(0, () => (this.element.scrollTop = 0));
    return this.#started;
  }

  /** Loads the rows again, and keeps the position. */
  reload() {
    return this.#load(this.items.length);
  }

  /** Draws the same rows again. */
  render() {
    const { scrollTop } = this.element;
    refill(this.ui, this.#list, this.#rows(0));
    this.element.scrollTop = scrollTop;
    this.#placeTabStop();
  }

  focus() {
    focusIn(this.#buttons()[0], this.element);
  }

  /** Waits for the first page, and clicks its row if the list has no other. */
  async pickSingle() {
    const turn = this.#turn;
    await this.#started;
    const isSingle = turn === this.#turn && !this.#isLoading && !this.#next && this.items.length === 1;
    if (isSingle && this.element.isConnected) this.#buttons()[0]?.click();
  }

  /**
   * Replaces the rows.
   * @param {number} count pages are loaded until there are this many items, or the list ends
   * @param {() => void} [shown] is called when the new rows are drawn
   * @returns {Promise<void>}
   */
  #load(count, shown) {
    return this.#request(
      () => this.#load(count, shown),
      async (isCurrent) => {
        /** @type {T[]} */
        const items = [];
        let next;
        do {
          const page = await this.options.load(next);
          if (!isCurrent()) return;
          items.push(...page.items);
          next = page.next;
        } while (next && items.length < count);
        this.items = [...new Map(items.map((item) => [item.id, item])).values()];
        this.#next = next;
        this.render();
        shown?.();
      },
    );
  }

  /** @returns {Promise<void>} */
  #loadMore() {
    return this.#request(
      () => this.#loadMore(),
      async (isCurrent) => {
        const { items, next } = await this.options.load(this.#next);
        if (!isCurrent()) return;
        const from = this.items.length;
        const known = new Set(this.items.map(({ id }) => id));
        this.items.push(...items.filter(({ id }) => !known.has(id)));
        this.#next = next;
        this.#list.append(...this.#rows(from));
        this.#placeTabStop();
      },
    );
  }

  /**
   * Runs `work`, and shows its state below the list: a spinner, an error with a button for `retry`, or what follows the
   * rows. `isCurrent` turns false when a later request begins.
   *
   * @param {() => unknown} retry
   * @param {(isCurrent: () => boolean) => Promise<void>} work
   * @returns {Promise<void>}
   */
  async #request(retry, work) {
    const { ui } = this;
    const turn = ++this.#turn;
    const isCurrent = () => turn === this.#turn;
    this.#isLoading = true;
    if (!this.#status.hasChildNodes()) fill(this.#status, h('span', { class: 'spinner', 'aria-hidden': 'true' }));

    try {
      await work(isCurrent);
    } catch (e) {
      if (!isCurrent()) return;
      const retryButton = h('button', { type: 'button', class: 'link', onclick: retry }, ui.t('retry'));
      refill(ui, this.#status, h('span', { class: 'error' }, explain(ui, e)), ' ', retryButton);
      return;
    }
    if (!isCurrent()) return;

    this.#isLoading = false;
    refill(ui, this.#status, this.#next ? this.#moreButton() : this.options.end(this.items.length));
    this.#loadIfNearEnd();
  }

  #moreButton() {
    const onclick = () => {
      if (!this.#isLoading) this.#loadMore();
    };
    return h('button', { type: 'button', class: 'link', 'data-focus': 'more', onclick }, this.ui.t('more'));
  }

  /** A hidden list is skipped: it has no height, so it would always seem near its end, and load all pages. */
  #loadIfNearEnd() {
    const { scrollHeight, scrollTop, clientHeight } = this.element;
    if (this.#next && !this.#isLoading && clientHeight > 0 && scrollHeight - scrollTop - clientHeight < LOAD_DISTANCE)
      this.#loadMore();
  }

  /** @param {number} from index of the first item */
  #rows(from) {
    const { row, heading = () => '' } = this.options;
    return this.items.slice(from).flatMap((item, i) => {
      const previous = this.items[from + i - 1];
      const title = heading(item);
      const li = h('li', {}, row(item));
      return title && (!previous || heading(previous) !== title) ? [h('li', { class: 'letter' }, title), li] : [li];
    });
  }

  /** @returns {HTMLElement[]} */
  #buttons() {
    return [.../** @type {NodeListOf<HTMLElement>} */ (this.#list.querySelectorAll(':scope > li > button.person'))];
  }

  #placeTabStop() {
    const buttons = this.#buttons();
    const stop = buttons.find((button) => button === this.ui.focused) ?? buttons[0];
    for (const button of buttons) {
      const isStop = button === stop;
      const wasStop = button.tabIndex === 0;
      if (isStop !== wasStop) button.tabIndex = isStop ? 0 : -1;
    }
  }

  /** @param {KeyboardEvent} e */
  #onKeyDown(e) {
    const buttons = this.#buttons();
    const at = buttons.indexOf(/** @type {any} */ (this.ui.focused));
    const next = {
      ArrowDown: Math.min(at + 1, buttons.length - 1),
      ArrowUp: Math.max(at - 1, 0),
      Home: 0,
      End: buttons.length - 1,
    }[e.key];
    if (at < 0 || next === undefined) return;
    focusIn(buttons[next], this.element);
    e.preventDefault();
  }
}
