/**
 * The dialogs with the announcement and the pinned messages of a hosted group.
 *
 * The announcement of a hosted group is a text for all members.
 */

import { fullTime } from '../../format.js';
import { KIND } from '../../model/conversation.js';
import { dialog } from '../dialogs.js';
import { h, iconButton } from '../dom.js';
import { formatted } from '../formatted.js';
import { markedPreview } from '../preview.js';
import { editText, refill, whileOpen } from './controls.js';

/** @typedef {import('../../chat/contacts.js').Contacts} Contacts */
/** @typedef {import('../../../sdk/js/host/types.js').HostedGroup} HostedGroup */

const ANNOUNCEMENT_LENGTH = 1024;

/**
 * Opens a dialog that follows the changes of a group. It closes when the user is no longer a member.
 *
 * @param {Contacts} contacts
 * @param {string} key
 * @param {object} view
 * @param {string} view.name CSS class
 * @param {string} view.title
 * @param {(group: HostedGroup) => unknown} view.depends returns all that `draw` shows
 * @param {(group: HostedGroup) => import('../dom.js').Child[]} view.draw
 */
export function groupDialog({ ui, store, hosted }, key, { name, title, depends, draw }) {
  const body = h('div', { class: 'info' });
  const opened = dialog(ui, name, title, body);

  let shown = '';
  function update() {
    const group = store.people.group(key)?.hosted;
    if (!group) return opened.close();
    const renderKey = JSON.stringify(depends(group));
    if (renderKey !== shown) refill(ui, body, ...draw(group));
    shown = renderKey;
  }

  opened.addEventListener('close', hosted.watch(key));
  whileOpen(opened, store, 'change', update);
  update();
  return { opened, update };
}

/** @param {Contacts} contacts @param {HostedGroup} group */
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

  /** @param {HostedGroup} group */
  function editButton(group) {
    const onclick = () => editAnnouncement(contacts, group);
    return h('button', { type: 'button', class: 'button', 'data-focus': 'edit', onclick }, t('message.edit'));
  }

  groupDialog(contacts, key, {
    name: 'announcement-dialog',
    title: t('announcement'),
    depends: (group) => [group.announcement, group.announcement_at, group.can.edit, author(group)],
    draw: (group) => [
      h('p', { class: 'hint' }, origin(group)),
      formatted(group.announcement),
      group.can.edit && ui.has('options') && h('div', { class: 'dialog-actions' }, editButton(group)),
    ],
  });
}

/** @param {Contacts} contacts @param {string} key */
export function showPins(contacts, key) {
  const { ui, page } = contacts;
  const { people } = contacts.store;
  const { t } = ui;
  const pins = () =>
    (people.group(key)?.pinned ?? []).map((m) => ({
      m,
      person: people.person(m.from, key),
      text: markedPreview(ui, m, people),
    }));
  const unseen = () => people.group(key)?.unseenPins ?? [];
  const jump = (/** @type {string} */ id) => {
    ui.closeAll();
    page.navigation.show(id, t('search.gone'));
  };

  /** @param {Parameters<Contacts['pin']>[0]} message @param {string} text */
  const unpinButton = (message, text) =>
    iconButton('close', t('pins.remove', { text }), () => contacts.pin(message, false));

  /** @param {HostedGroup} group @param {ReturnType<typeof pins>[number]} pin */
  function pinRow(group, { m, person, text }) {
    const lines = h(
      'span',
      { class: 'person-text' },
      h('span', { class: 'person-name' }, person.name),
      h('span', { class: 'request-text', dir: 'auto' }, text),
    );
    const onclick = () => jump(m.id);
    const button = h(
      'button',
      { type: 'button', class: 'person', 'data-focus': m.id, onclick },
      ui.avatar(person),
      lines,
    );
    return h('li', { class: 'member' }, button, group.can.edit && unpinButton(m, text));
  }

  /** A pinned message that the user cannot see. @param {HostedGroup} group @param {string} id */
  function unseenRow({ can, target }, id) {
    const text = t('pins.unseen');
    const unpin = can.edit && unpinButton({ kind: KIND.group, target, id }, text);
    return h('li', { class: 'member' }, h('p', { class: 'pin-unseen' }, text), unpin);
  }

  groupDialog(contacts, key, {
    name: 'pins-dialog',
    title: t('pins.title'),
    depends: (group) => [group.can.edit, unseen(), pins().map(({ m, person, text }) => [m.id, person, text])],
    draw(group) {
      const visibleRows = pins().map((pin) => pinRow(group, pin));
      const unseenRows = unseen().map((id) => unseenRow(group, id));
      return [
        !group.pins.length && h('p', { class: 'hint' }, t('pins.none')),
        h('ul', { class: 'people' }, visibleRows, unseenRows),
      ];
    },
  });
}
