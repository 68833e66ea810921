/**
 * The dialogs with the users who have read a message, or have reacted to it.
 */

import { dialog } from './dialogs.js';
import { h } from './dom.js';
import { personLink } from './person-link.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/people.js').People} People */

/** @param {Ui} ui @param {People} people @param {import('./dom.js').Child} title @param {string[]} users */
export function section(ui, people, title, users) {
  const row = (/** @type {string} */ id) => h('li', {}, personLink(ui, id, 'person', ui.avatar(people.person(id)), h('span', { class: 'person-name' }, people.name(id))));
  return users.length ? [h('h3', {}, title), h('ul', { class: 'people' }, users.map(row))] : [];
}

/**
 * @param {Ui} ui
 * @param {People} people
 * @param {import('../model/types.js').Readers} readers
 * @param {string[]} others members who have not read it, as far as they are loaded
 */
export function showReaders(ui, people, { users, total }, others) {
  const { t } = ui;
  dialog(ui, 'info-dialog', t('readers.title'),
    section(ui, people, t('readers.read', { n: users.length }), users),
    section(ui, people, t('readers.unread', { n: total - users.length }), others));
}

/** @param {Ui} ui @param {People} people @param {{emoji: string, users: string[]}[]} reactions */
export function showReactors(ui, people, reactions) {
  dialog(ui, 'info-dialog reactors', ui.t('reactions.title'), ...reactions.map(({ emoji, users }) => section(ui, people, `${emoji} ${ui.t.number(users.length)}`, users)));
}
