/**
 * The list of conversations, with its search field.
 */

import { fullName } from '../../format.js';
import { arrange, h, icon, isComposing } from '../dom.js';
import { drawer, rowDrawer } from '../draw.js';
import { heirOf } from '../heir.js';
import { openMenu } from '../menu.js';
import { keyAt, ListKeys } from './keys.js';
import { Results } from './results.js';
import { newRow, rowValues } from './row.js';

/**
 * @typedef {object} ListActions
 * @property {(key: string) => void} open
 * @property {(key: string) => void} remove
 * @property {(key: string) => import('../menu.js').Action[]} options
 * @property {() => void} create starts a new chat
 * @property {(text: string) => void} allMessages opens the search for messages
 * @property {() => void} more loads older conversations
 */

/** Conversations that are drawn until the user asks for more. That is more than are loaded at a time. */
const ROWS = 1250;

export class ListView {
  #limit = ROWS;
  #results;
  #keys;
  #drawRows;
  #drawMore;
  #drawEmpty;
  #drawSearchAll;

  /**
   * @param {import('../ui.js').Ui} ui
   * @param {{list: HTMLElement, search: HTMLInputElement}} elements
   * @param {import('../../model/store.js').Store} store
   * @param {ListActions & import('./results.js').SearchActions} actions
   */
  constructor(ui, { list, search }, store, actions) {
    this.ui = ui;
    this.list = list;
    this.search = search;
    this.store = store;
    this.actions = actions;

    const rowActions = { open: actions.open, remove: actions.remove, menu: this.#openMenu.bind(this) };
    this.#results = new Results(
      ui,
      store,
      actions,
      () => this.render(),
      () => this.#announceCount(),
    );
    this.#keys = new ListKeys(ui, list, rowActions);
    this.#drawRows = rowDrawer(() => newRow(ui, rowActions));
    this.#drawMore = drawer(ui, () => this.#moreRow());
    this.#drawEmpty = drawer(ui, this.#emptyRow.bind(this));
    this.#drawSearchAll = drawer(ui, () => this.#searchAllRow());
    this.#listenToSearch();
  }

  #listenToSearch() {
    const { search } = this;
    const typed = () => this.#results.searchFor(search.value);
    // The letters that an input method shows are not the user's text.
    search.addEventListener('input', (e) => /** @type {InputEvent} */ (e).isComposing || typed());
    search.addEventListener('compositionend', typed);
    search.addEventListener('keydown', (e) => {
      if (isComposing(e)) return;
      if (e.key === 'Escape' && search.value) {
        this.clearSearch();
        e.preventDefault();
      } else if (e.key === 'ArrowDown') {
        this.focus();
        e.preventDefault();
      } else if (e.key === 'Enter' && this.#results.query) this.#keys.buttons[0]?.click();
    });
  }

  #announceCount() {
    const n = this.list.querySelectorAll('li:not(.search-all) > .chat-open').length;
    this.ui.announce(this.ui.t('book.found', { n }));
  }

  clearSearch() {
    this.search.value = '';
    this.#results.searchFor('');
  }

  /** Searches again if this message is among the results. @param {string} id '': any */
  outdate(id) {
    this.#results.outdate(id);
  }

  /** @param {string} [key] */
  focus(key) {
    this.#keys.focus(key);
  }

  render() {
    const { ui, store, list } = this;
    const isSearching = this.#results.query !== '';
    const listed = store.list().filter((c) => !isSearching || this.#results.matches(c));
    const focused = keyAt(ui.focused);

    const rows = this.#drawRows(listed.slice(0, this.#limit).map((c) => rowValues(ui, store, c)));
    if (store.nextConversations || listed.length > this.#limit) rows.push(this.#drawMore(null));
    rows.push(...this.#results.rows(listed));
    if (!rows.length)
      rows.push(this.#drawEmpty({ isSearching, isSettled: this.#results.isSettled, canCreate: ui.has('new-chat') }));
    if (isSearching && this.actions.hasMessages()) rows.push(this.#drawSearchAll(null));

    const hadFocus = focused !== '' && list.contains(ui.focused);
    const earlier = hadFocus ? this.#keys.buttons.map(keyAt) : [];
    arrange(list, rows);
    this.#keys.placeTabStop();
    if (!hadFocus || list.contains(ui.focused)) return;

    const remaining = new Set(this.#keys.buttons.map(keyAt));
    if (remaining.size) this.focus(heirOf(earlier, focused, (key) => remaining.has(key)));
    else this.search.focus({ preventScroll: true });
  }

  #moreRow() {
    const onclick = () => {
      this.#limit += ROWS;
      if (this.store.nextConversations) this.actions.more();
      this.render();
    };
    return h('li', { class: 'list-more' }, h('button', { type: 'button', class: 'link', onclick }, this.ui.t('more')));
  }

  #searchAllRow() {
    const onclick = () => this.actions.allMessages(this.#results.query);
    const props = { type: 'button', class: 'chat-open', tabindex: -1, onclick };
    const button = h('button', props, icon('search'), this.ui.t('search.all'));
    return h('li', { class: 'hit search-all', 'data-key': 'search' }, button);
  }

  /** @param {{isSearching: boolean, isSettled: boolean, canCreate: boolean}} values */
  #emptyRow({ isSearching, isSettled, canCreate }) {
    const { t } = this.ui;
    if (isSearching) return h('li', { class: 'list-empty' }, h('p', {}, t(isSettled ? 'list.nothing' : 'search.busy')));

    const title = h('p', { class: 'list-empty-title' }, t('list.empty.title'));
    const button = h(
      'button',
      { type: 'button', class: 'button', onclick: () => this.actions.create() },
      t('list.new'),
    );
    const offer = canCreate && [h('p', {}, t('list.empty.text')), button];
    return h('li', { class: 'list-empty' }, h('slot', { name: 'empty' }, title, offer));
  }

  /** @param {string} key @param {Element | {x: number, y: number}} anchor */
  #openMenu(key, anchor) {
    const { ui, store } = this;
    const c = store.conversations.get(key);
    if (c)
      openMenu(ui, anchor, this.actions.options(key), ui.t('list.options', { name: fullName(store.people.peer(c)) }));
  }
}
