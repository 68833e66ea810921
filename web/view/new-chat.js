/**
 * Dialogs that start a conversation: with a user, a group, or a chatroom. And those that select members or receivers.
 */

import { directionOf } from '../language/direction.js';
import { code } from '../base/errors.js';
import { fitsId } from '../format.js';
import { joinNames } from '../model/notices.js';
import { dialog } from './dialogs.js';
import { fill, h, icon } from './dom.js';
import { PeoplePicker } from './people-picker.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('./people-picker.js').PeopleSource} PeopleSource */

/**
 * What follows when the dialog is closed. Not earlier, because the browser then moves the focus back.
 *
 * @typedef {(() => void) | void} Then
 */

/** Longest name of a group. */
const NAME_LENGTH = 60;

/**
 * @param {Ui} ui
 * @param {PeopleSource | null} source finds users. If null, the dialog has no search field
 * @param {{write(id: string): void, mayWrite(id: string): boolean, notes?(): void, group?(): void, groups(): void, room?(): void, link?(): void}} actions
 *   `write` opens the chat with a user; `link` joins a hosted group
 */
export function newChat(ui, source, actions) {
  const { t } = ui;
  /** @param {() => void} action */
  const then = (action) => () => {
    el.close();
    action();
  };
  const picker = source && new PeoplePicker(ui, {
    source,
    choose: (person) => then(() => actions.write(person.id))(),
    unknown: (id) => fitsId(id) && actions.mayWrite(id) && h('button', { type: 'button', class: 'link', onclick: then(() => actions.write(id)) }, t('new.anyway')),
  });
  const starts = h('div', { class: 'starts' },
    actions.group && h('button', { type: 'button', class: 'start', onclick: then(actions.group) }, icon('people'), t('new.group')),
    h('button', { type: 'button', class: 'start', onclick: then(actions.groups) }, icon('list'), t('new.groups')),
    actions.link && h('button', { type: 'button', class: 'start', onclick: then(actions.link) }, icon('link'), t('link.join')),
    actions.room && h('button', { type: 'button', class: 'start', onclick: then(actions.room) }, icon('room'), t('new.room')),
    actions.notes && h('button', { type: 'button', class: 'start', onclick: then(actions.notes) }, icon('bookmark'), t('notes')));
  const el = dialog(ui, 'picker-dialog', t('new.title'), picker?.element ?? starts);
  picker?.status.before(starts);
  picker?.input.focus();
}

/**
 * Creates a group of the selected users.
 *
 * @param {Ui} ui
 * @param {PeopleSource} source
 * @param {import('../model/people.js').People} known their own names make the default name of the group
 * @param {(name: string, users: string[]) => Promise<Then>} create
 */
export function newGroup(ui, source, known, create) {
  const { t } = ui;
  const name = h('input', { type: 'text', maxlength: NAME_LENGTH, autocomplete: 'off', placeholder: t('group.name.hint') });
  choosePeople(ui, {
    source,
    title: t('group.new'),
    before: h('label', { class: 'field' }, h('span', {}, t('group.name')), name),
    button: (n) => (n ? t('group.create.n', { n }) : t('group.create')),
    done: (people) => create(name.value.trim() || joinNames([known.me.name, ...people.map((p) => known.own(p.id).name)], t).slice(0, NAME_LENGTH), people.map((p) => p.id)),
  });
}

/**
 * @param {Ui} ui
 * @param {PeopleSource} source
 * @param {Set<string>} members
 * @param {(users: string[]) => Promise<void>} add
 */
export function addMembers(ui, source, members, add) {
  const { t } = ui;
  choosePeople(ui, {
    source,
    title: t('group.add'),
    exclude: members,
    button: (n) => (n ? t('group.add.n', { n }) : t('group.add')),
    done: (people) => add(people.map((p) => p.id)),
  });
}

/**
 * Lists the groups of the user, also those without messages.
 *
 * @param {Ui} ui
 * @param {PeopleSource} source
 * @param {(key: string) => void} open
 */
export function myGroups(ui, source, open) {
  const { t } = ui;
  const picker = new PeoplePicker(ui, { source, label: t('list.search'), choose: ({ id }) => {
    el.close();
    open(id);
  } });
  const el = dialog(ui, 'picker-dialog', t('new.groups'), picker.element);
  picker.input.focus();
}

/**
 * @param {Ui} ui
 * @param {PeopleSource} source of conversations
 * @param {{text: string, warning: string}} about a preview of the messages, and what the user has to know first
 * @param {(keys: string[]) => void} send
 */
export function forwardTo(ui, source, { text, warning }, send) {
  const { t } = ui;
  choosePeople(ui, {
    source,
    title: t('forward.title'),
    before: [h('p', { class: 'quote', dir: directionOf(text) }, text), warning && h('p', { class: 'audience-warning', role: 'alert' }, warning)],
    button: (n) => (n ? t('forward.send.n', { n }) : t('compose.send')),
    done: async (chats) => send(chats.map((chat) => chat.id)),
  });
}

/**
 * Selects several users. The dialog stays open until `done` has succeeded.
 *
 * @param {Ui} ui
 * @param {object} options
 * @param {PeopleSource} options.source
 * @param {string} options.title
 * @param {HTMLElement | import('./dom.js').Simple[]} [options.before]
 * @param {Set<string>} [options.exclude]
 * @param {(n: number) => string} options.button
 * @param {(people: import('../model/types.js').Person[]) => Promise<Then>} options.done
 */
function choosePeople(ui, { source, title, before, exclude, button, done }) {
  const { t } = ui;
  const error = h('p', { class: 'error', role: 'alert' });
  const submit = h('button', { class: 'button primary' }, button(0));
  const picker = new PeoplePicker(ui, {
    source, exclude, several: true,
    change: (chosen) => {
      fill(submit, button(chosen.length));
      fill(error);
    },
  });
  const form = h('form', { class: 'picker-form', onsubmit: async (/** @type {Event} */ e) => {
    e.preventDefault();
    if (!picker.chosen.length) {
      fill(error, t('group.choose'));
      return picker.input.focus();
    }
    submit.disabled = true;
    try {
      const then = await done(picker.chosen);
      if (!el.open) return; // the user has gone elsewhere
      el.close();
      then?.();
    } catch (e2) {
      fill(error, ui.explain(e2));
      submit.disabled = false;
    }
  } }, before, picker.element, error, h('div', { class: 'dialog-actions' }, submit));
  const el = dialog(ui, 'picker-dialog', title, form);
  picker.input.focus();
}

/**
 * @param {Ui} ui
 * @param {import('../model/rights.js').Rights} rights
 * @param {{join(name: string): Promise<Then>, whyOutside(name: string, cause: string): string | undefined}} actions
 */
export function joinRoom(ui, rights, { join, whyOutside }) {
  const { t } = ui;
  const error = h('p', { class: 'error', role: 'alert', id: 'room-error' });
  const input = h('input', { type: 'text', required: true, autocomplete: 'off', 'aria-describedby': 'room-error room-hint' });
  const submit = h('button', { class: 'button primary' }, t('room.join'));
  const form = h('form', { onsubmit: async (/** @type {Event} */ e) => {
    e.preventDefault();
    const name = input.value.trim();
    if (!fitsId(name)) fill(error, t('room.long'));
    if (!name || !fitsId(name)) return input.focus();
    submit.disabled = true;
    try {
      const then = await join(name);
      if (!el.open) return; // the user has gone elsewhere
      el.close();
      then?.();
    } catch (e2) {
      const why = code(e2) === 'closed' ? undefined : whyOutside(name, code(e2)); // `closed`: the connection
      fill(error, why ?? ui.explain(e2));
      submit.disabled = false;
    }
  } },
  h('label', { class: 'field' }, h('span', {}, t('room.name')), input),
  h('p', { class: 'hint', id: 'room-hint' }, t(rights.forbids('create_rooms') ? 'room.hint.existing' : 'room.hint')), error,
  h('div', { class: 'dialog-actions' }, submit));
  const el = dialog(ui, 'room-dialog', t('room.title'), form);
  input.focus();
}
