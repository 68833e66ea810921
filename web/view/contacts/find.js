/**
 * The dialog that finds people who are not friends yet: by handle, by id, and by name where the server allows that.
 */

import { dialog } from '../dialogs.js';
import { h } from '../dom.js';
import { personContent, personValues, searchField } from './controls.js';
import { PagedList } from './paged-list.js';

/** @typedef {import('../../chat/contacts.js').Contacts} Contacts */
/** @typedef {import('../../model/types.js').Person} Person */

/** The users with their own names. @param {Contacts} contacts @param {string} text @returns {Promise<Person[]>} */
export async function searchPeople({ page, store: { people } }, text) {
  return (await page.search.find(text)).map(({ id }) => people.own(id));
}

/** @param {Contacts} contacts @param {string} [first] the text to search for */
export function findPeople(contacts, first = '') {
  const { ui, page } = contacts;
  const { people } = contacts.store;
  const { t } = ui;
  let text = first;

  /** @type {PagedList<Person>} */
  const list = new PagedList(ui, {
    label: t('new.people'),
    load: async () => ({ items: text ? await searchPeople(contacts, text) : [] }),
    row: (user) =>
      h(
        'button',
        { type: 'button', class: 'person', 'data-focus': user.id, onclick: () => contacts.card(user.id) },
        personContent(ui, personValues(people, user)),
      ),
    end(n) {
      if (!text) return t('find.hint');
      if (!n) return t('new.unknown', { text });
      return page.search.incomplete ? t('new.more') : t('book.found', { n });
    },
  });

  const search = searchField(
    t('find.label'),
    (query) => {
      text = query;
      list.restart();
    },
    list,
    first,
  );

  dialog(ui, 'picker-dialog', t('friend.find'), h('div', { class: 'picker' }, search.element, list.element));
  search.input.focus({ preventScroll: true });
  list.restart();
}
