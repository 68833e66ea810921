/**
 * The address book: the user's friends by letter, and the ways to requests, groups and all users.
 */

import { dialog } from '../dialogs.js';
import { fill, h, refill } from '../dom.js';
import { drawer } from '../draw.js';
import { countBadge } from '../list/pieces.js';
import { entry, personContent, personValues, searchField, whileOpen } from './controls.js';
import { findPeople } from './find.js';
import { PagedList } from './paged-list.js';
import { showRequests } from './requests.js';

/** @typedef {import('../../chat/contacts.js').Contacts} Contacts */
/** @typedef {import('../../../sdk/js/host/types.js').Contact & {friend?: boolean}} Contact */

/**
 * A search field and the list of the friends or of all users. A row opens the user's card.
 *
 * @param {Contacts} contacts
 * @param {'list' | 'directory'} source
 * @param {HTMLElement} [before] hidden during a search
 */
function peopleList(contacts, source, before) {
  const { ui, sdk, page } = contacts;
  const { people } = contacts.store;
  const { t } = ui;
  const isFriends = source === 'list';
  let text = '';

  /** @type {PagedList<Contact>} */
  const list = new PagedList(ui, {
    label: t(isFriends ? 'book.friends' : 'book.directory'),
    before,
    async load(after) {
      const { users, next } = await sdk.contacts[source]({ text, after });
      await page.names.supplyFor(users.map(({ id }) => id));
      return { items: /** @type {Contact[]} */ (users), next };
    },
    heading: ({ letter }) => (text ? '' : letter),
    row: (user) =>
      h(
        'button',
        { type: 'button', class: 'person', 'data-focus': user.id, onclick: () => contacts.card(user.id) },
        personContent(ui, personValues(people, user, !isFriends)),
        user.friend && h('span', { class: 'tag' }, t('card.friend')),
      ),
    end(n) {
      if (!text && !isFriends) return t('book.total.users', { n });
      if (!text) return n ? t('book.total', { n }) : t('book.empty');

      const further =
        isFriends &&
        h('button', { type: 'button', class: 'link', onclick: () => findPeople(contacts, text) }, t('book.further'));
      return [h('p', {}, n ? t('book.found', { n }) : t('list.nothing')), further];
    },
  });

  const search = searchField(
    t('book.search'),
    (query) => {
      text = query;
      if (before) before.hidden = text !== '';
      list.restart();
    },
    list,
  );
  return { list, search };
}

/** @param {Contacts} contacts */
function showDirectory(contacts) {
  const { ui, friends } = contacts;
  const { list, search } = peopleList(contacts, 'directory');
  const opened = dialog(
    ui,
    'picker-dialog',
    ui.t('book.directory'),
    h('div', { class: 'picker' }, search.element, list.element),
  );
  whileOpen(opened, friends, 'friends', () => list.reload());
  list.restart();
  search.input.focus({ preventScroll: true });
}

export class Book {
  #entries = h('div', { class: 'book-entries' });
  /** @type {PagedList<Contact> | undefined} */
  #list;
  #drawList;
  #drawEntries;

  /** @param {Contacts} contacts @param {HTMLElement} pane */
  constructor(contacts, pane) {
    this.contacts = contacts;
    this.pane = pane;
    this.#drawList = drawer(contacts.ui, () => this.#fillPane());
    this.#drawEntries = drawer(contacts.ui, this.#fillEntries.bind(this));
    contacts.friends.addEventListener('friends', () => {
      if (!pane.hidden) this.#list?.reload();
    });
  }

  /** The user has selected the tab. The list is loaded again, because no event tells when a friend changes a name. */
  shown() {
    const earlier = this.#list;
    this.draw();
    if (this.#list === earlier) this.#list?.restart();
  }

  draw() {
    if (this.pane.hidden) return;
    const { friends, hasDirectory } = this.contacts;
    this.#drawEntries({ waiting: friends.waiting, hasDirectory });
    this.#drawList(null);
  }

  #fillPane() {
    this.#entries.hidden = false;
    const { list, search } = peopleList(this.contacts, 'list', this.#entries);
    this.#list = list;
    fill(this.pane, search.element, list.element);
    list.restart();
  }

  /** @param {{waiting: number, hasDirectory: boolean}} values */
  #fillEntries({ waiting, hasDirectory }) {
    const { contacts } = this;
    const { ui, page } = contacts;
    const { t } = ui;
    refill(
      ui,
      this.#entries,
      entry(
        'bell',
        t('requests.title'),
        () => showRequests(contacts),
        countBadge(t, waiting, t('contacts.waiting', { n: waiting })),
      ),
      entry('invite', t('friend.find'), () => findPeople(contacts)),
      entry('people', t('new.groups'), () => page.actions.listGroups()),
      hasDirectory && entry('list', t('book.directory'), () => showDirectory(contacts)),
    );
  }
}
