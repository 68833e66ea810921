/**
 * The dialog that selects many people with checkboxes, from lists that the server pages and searches.
 */

import { fill, h, icon, setText } from '../dom.js';
import { formDialog, personContent, personValues, searchField, segments } from './controls.js';
import { PagedList } from './paged-list.js';

/** @typedef {import('../../model/types.js').Person & {remark?: string, nickname?: string, letter?: string}} Person */

/**
 * @typedef {object} Source
 * @property {string} label
 * @property {(text: string, after?: string) => Promise<{items: Person[], next?: string}>} load
 * @property {string} empty shown if there is nobody before a search
 * @property {boolean} [byName] it is sorted by the users' own names
 */

/**
 * @param {import('../../chat/contacts.js').Contacts} contacts
 * @param {object} options
 * @param {string} options.title
 * @param {Source[]} options.sources
 * @param {number} [options.first] the index of the source that is shown first
 * @param {HTMLElement} [options.before] shown above the list
 * @param {Person[]} [options.chosen] at the beginning
 * @param {(id: string) => boolean} [options.isMember] members are shown as selected, and cannot be changed
 * @param {(n: number) => string} options.button
 * @param {import('./controls.js').Reasons} [options.reasons]
 * @param {(people: Person[]) => Promise<(() => unknown) | string | void>} options.done as `submit` of a form
 */
export function pickPeople(
  { ui, page, store: { people } },
  { title, sources, first = 0, before, isMember, button, reasons, done, ...options },
) {
  const { t } = ui;
  const chosen = new Map(options.chosen?.map((person) => [person.id, person]));
  const chips = h('ul', { class: 'chips', 'aria-label': t('group.chosen') });
  let source = sources[first];
  let text = '';

  /** @type {PagedList<Person>} */
  const list = new PagedList(ui, {
    label: t('new.people'),
    async load(after) {
      const { items, next } = await source.load(text, after);
      await page.names.supplyFor(items.map(({ id }) => id));
      return { items: items.filter(({ id }) => id !== people.me.id), next };
    },
    heading: ({ letter = '' }) => (text ? '' : letter),
    row: personRow,
    end: (n) => !n && (text ? t('new.unknown', { text }) : source.empty),
  });
  const search = searchField(
    t('book.search'),
    (query) => {
      text = query;
      list.restart();
    },
    list,
  );
  const showSource = (/** @type {number} */ index) => {
    source = sources[index];
    list.restart();
  };
  const labels = sources.map(({ label }) => label);
  const choice = sources.length > 1 && segments(labels, first, showSource);

  const form = formDialog(ui, {
    title,
    reasons,
    name: 'picker-dialog',
    fields: [before, h('div', { class: 'picker' }, choice, search.element, chips, list.element)],
    button: button(chosen.size),
    submit: () => done([...chosen.values()]),
  });
  drawChips();
  list.restart();
  search.input.focus({ preventScroll: true });

  /** @param {Person} person */
  function personRow(person) {
    const props = {
      type: 'button',
      class: 'person',
      role: 'checkbox',
      'data-focus': person.id,
      'aria-checked': String(chosen.has(person.id) || isMember?.(person.id) === true),
      'aria-disabled': isMember?.(person.id) && 'true',
      onclick() {
        if (!isMember?.(person.id)) choose(person);
      },
    };
    const tick = h('span', { class: 'tick', 'aria-hidden': 'true' }, icon('check'));
    return h('button', props, tick, personContent(ui, personValues(people, person, source.byName)));
  }

  /** Selects a person, or ends the selection. @param {Person} person */
  function choose(person) {
    if (chosen.has(person.id)) chosen.delete(person.id);
    else chosen.set(person.id, person);

    list.element
      .querySelector(`.person[data-focus="${CSS.escape(person.id)}"]`)
      ?.setAttribute('aria-checked', String(chosen.has(person.id)));
    if (chips.contains(ui.focused)) search.input.focus({ preventScroll: true });
    setText(form.button, button(chosen.size));
    drawChips();
    chips.scrollTop = chips.scrollHeight;
  }

  function drawChips() {
    fill(chips, [...chosen.values()].map(chip));
  }

  /** Shows a selected person. A click ends the selection. @param {Person} person */
  function chip(person) {
    const own = people.withSupplied({ ...person, name: person.name || person.id });
    const name = people.remark(person.id) || person.nickname || own.name;
    const remove = h(
      'button',
      { type: 'button', class: 'chip', onclick: () => choose(person) },
      ui.avatar({ ...own, name }, { size: 'small' }),
      h('span', { 'aria-hidden': 'true' }, name),
      h('span', { class: 'sr-only' }, t('group.unchoose', { name })),
      icon('close'),
    );
    return h('li', {}, remove);
  }
}
