/**
 * The dialogs with the announcement of a hosted group.
 *
 * The announcement of a hosted group is a text for all members.
 */

import { fullTime } from '../../format.js';
import { dialog } from '../dialogs.js';
import { h, refill } from '../dom.js';
import { drawer } from '../draw.js';
import { formatted } from '../formatted.js';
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
