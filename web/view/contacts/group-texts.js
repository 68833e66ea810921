/**
 * The dialogs with the announcement and the pinned messages of a hosted group.
 *
 * The announcement of a hosted group is a text for all members.
 */

import { fullTime } from '../../format.js';
import { directionOf } from '../../language/direction.js';
import { KIND } from '../../model/conversation.js';
import { dialog } from '../dialogs.js';
import { h, iconButton, refill } from '../dom.js';
import { drawer } from '../draw.js';
import { formatted } from '../formatted.js';
import { markedPreview } from '../preview.js';
import { editText, whileOpen } from './controls.js';

/** @typedef {import('../../chat/contacts.js').Contacts} Contacts */
/** @typedef {import('../../../sdk/js/host/types.js').HostedGroup} HostedGroup */

const ANNOUNCEMENT_LENGTH = 1024;

/**
 * Opens a dialog that follows the changes of a group. It closes when the user is no longer a member.
 *
 * @template Values
 * @param {Contacts} contacts
 * @param {string} key
 * @param {object} view
 * @param {string} view.name CSS class
 * @param {string} view.title
 * @param {(group: HostedGroup) => Values} view.values
 * @param {(values: Values) => import('../dom.js').Child[]} view.draw
 */
export function groupDialog({ ui, store, hosted }, key, { name, title, values, draw }) {
  const body = h('div', { class: 'info' });
  const opened = dialog(ui, name, title, body);

  const drawBody = drawer(ui, (/** @type {Values} */ shown) => refill(ui, body, ...draw(shown)));
  function update() {
    const group = store.people.group(key)?.hosted;
    if (group) drawBody(values(group));
    else opened.close();
  }

  opened.addEventListener('close', hosted.watch(key));
  whileOpen(opened, store, 'change', update);
  update();
  return { opened, update };
}

/** @param {Contacts} contacts @param {Pick<HostedGroup, 'target' | 'announcement'>} group */
export function editAnnouncement({ ui, sdk, hosted }, { target, announcement }) {
  const options = {
    title: ui.t('announcement.edit'),
    value: announcement,
    max: ANNOUNCEMENT_LENGTH,
    lines: 8,
    hint: ui.t('announcement.hint'),
  };
  editText(ui, options, (text) => hosted.after(target, sdk.hosted.set(target, { announcement: text })));
}

/** @param {Contacts} contacts @param {string} key */
export function showAnnouncement(contacts, key) {
  const { ui, page } = contacts;
  const { people } = contacts.store;
  const { t, texts } = ui;
  const author = (/** @type {HostedGroup} */ { announcement_by: by }) => by && people.name(by, key);
  page.names.load([people.group(key)?.hosted?.announcement_by ?? '']);

  /** @param {HostedGroup} group */
  function origin(group) {
    if (!group.announcement) return t('announcement.none');
    return [author(group), fullTime(group.announcement_at, texts.locale)].filter(Boolean).join(' · ');
  }

  /** @param {Pick<HostedGroup, 'target' | 'announcement'>} group */
  function editButton(group) {
    const onclick = () => editAnnouncement(contacts, group);
    return h('button', { type: 'button', class: 'button', 'data-focus': 'edit', onclick }, t('message.edit'));
  }

  groupDialog(contacts, key, {
    name: 'announcement-dialog',
    title: t('announcement'),
    values: (group) => ({
      target: group.target,
      announcement: group.announcement,
      origin: origin(group),
      canEdit: group.can.edit && ui.has('options'),
    }),
    draw: (group) => [
      h('p', { class: 'hint' }, group.origin),
      formatted(group.announcement),
      group.canEdit && h('div', { class: 'dialog-actions' }, editButton(group)),
    ],
  });
}

/** @param {Contacts} contacts @param {string} key */
export function showPins(contacts, key) {
  const { ui, page } = contacts;
  const { people } = contacts.store;
  const { t } = ui;
  const valuesOf = (/** @type {HostedGroup} */ { target, can, pins }) => ({
    target,
    canEdit: can.edit,
    isEmpty: pins.length === 0,
    unseen: people.group(key)?.unseenPins ?? [],
    pins: (people.group(key)?.pinned ?? []).map((m) => ({
      id: m.id,
      person: people.person(m.from, key),
      text: markedPreview(ui, m, people),
    })),
  });
  /** @typedef {ReturnType<typeof valuesOf>} Values */
  const jump = (/** @type {string} */ id) => {
    ui.closeAll();
    page.navigation.show(id, t('search.gone'));
  };

  /** @param {Values} values @param {string} id @param {string} text */
  const unpinButton = ({ canEdit, target }, id, text) =>
    canEdit &&
    iconButton('close', t('pins.remove', { text }), () => contacts.pin({ kind: KIND.group, target, id }, false));

  /** @param {Values} values @param {Values['pins'][number]} pin */
  function pinRow(values, { id, person, text }) {
    const lines = h(
      'span',
      { class: 'person-text' },
      h('span', { class: 'person-name' }, person.name),
      h('span', { class: 'request-text', dir: directionOf(text) }, text),
    );
    const onclick = () => jump(id);
    const button = h(
      'button',
      { type: 'button', class: 'person', 'data-focus': id, onclick },
      ui.avatar(person),
      lines,
    );
    return h('li', { class: 'member' }, button, unpinButton(values, id, text));
  }

  /** A pinned message that the user cannot see. @param {Values} values @param {string} id */
  function unseenRow(values, id) {
    const text = t('pins.unseen');
    return h('li', { class: 'member' }, h('p', { class: 'pin-unseen' }, text), unpinButton(values, id, text));
  }

  groupDialog(contacts, key, {
    name: 'pins-dialog',
    title: t('pins.title'),
    values: valuesOf,
    draw(values) {
      const visibleRows = values.pins.map((pin) => pinRow(values, pin));
      const unseenRows = values.unseen.map((id) => unseenRow(values, id));
      return [
        values.isEmpty && h('p', { class: 'hint' }, t('pins.none')),
        h('ul', { class: 'people' }, visibleRows, unseenRows),
      ];
    },
  });
}
