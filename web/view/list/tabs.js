/**
 * The two buttons that switch between the chats and the contacts.
 */

import { countText } from '../../model/conversation.js';
import { fill, h, icon, setText } from '../dom.js';
import { drawer } from '../draw.js';
import { countBadge } from './pieces.js';

/** @typedef {'chats' | 'contacts'} Tab */
/**
 * @typedef {{shown: boolean, unread: number, waiting: number}} TabsModel `waiting`: requests that the user can answer
 */

export class Tabs {
  /** The place of the address book. */
  pane = h('div', { id: 'book', class: 'book', hidden: true });
  /** @type {Tab} */
  #current = 'chats';
  /** @type {TabsModel} */
  #model = { shown: false, unread: 0, waiting: 0 };
  #draw;
  #chats;
  #contacts;
  #bar;

  /**
   * @param {import('../ui.js').Ui} ui
   * @param {{contacts(): void, prepare(): void}} actions `contacts` loads the address book and selects it; `prepare`
   *   only loads it
   */
  constructor(ui, { contacts, prepare }) {
    this.ui = ui;
    this.#draw = drawer(ui, (/** @type {TabsModel & {isChats: boolean}} */ values) => this.#fill(values));
    this.#chats = h('button', {
      type: 'button',
      id: 'tab-chats',
      class: 'side-tab',
      onclick: () => this.select('chats'),
    });
    this.#contacts = h('button', {
      type: 'button',
      id: 'tab-contacts',
      class: 'side-tab',
      onclick: contacts,
      onpointerenter: prepare,
      onfocus: prepare,
    });
    this.#bar = h('div', { class: 'side-tabs', hidden: true }, this.#chats, this.#contacts);
    ui.byId('list', HTMLElement).after(this.pane, this.#bar);
  }

  /** @param {Tab} tab */
  select(tab) {
    if (tab === this.#current) return;
    this.#current = tab;
    const side = this.ui.byId('side', HTMLElement);
    const title = /** @type {HTMLElement} */ (side.querySelector('.side-head [data-t]'));
    side.dataset.tab = tab;
    this.pane.hidden = tab !== 'contacts';
    title.dataset.t = tab === 'contacts' ? 'contacts.title' : 'list.title';
    setText(title, this.ui.t(title.dataset.t));
    this.draw(this.#model);
  }

  /** @param {TabsModel} model */
  draw(model) {
    this.#model = model;
    if (!model.shown) this.select('chats');
    const isChats = this.#current === 'chats';
    const unread = isChats ? 0 : model.unread; // the list shows its own numbers
    this.#draw({ ...model, isChats, unread });
  }

  /** @param {TabsModel & {isChats: boolean}} values */
  #fill({ shown, isChats, unread, waiting }) {
    const { t } = this.ui;
    this.#bar.hidden = !shown;
    this.#chats.setAttribute('aria-pressed', String(isChats));
    this.#contacts.setAttribute('aria-pressed', String(!isChats));
    fill(this.#chats, icon('chat'), t('list.title'), countBadge(t, unread, t('unread', { n: countText(unread) })));
    fill(
      this.#contacts,
      icon('people'),
      t('contacts.title'),
      countBadge(t, waiting, t('contacts.waiting', { n: waiting })),
    );
  }
}
