/**
 * The dialogs with the announcement and the pinned messages of a hosted group.
 */

import { fullTime } from '../../format.js';
import { KIND } from '../../model/conversation.js';
import { dialog } from '../dialogs.js';
import { h, iconButton } from '../dom.js';
import { formatted } from '../formatted.js';
import { markedPreview } from '../preview.js';
import { editText, refill, whileOpen } from './controls.js';

/** @typedef {import('../../contacts.js').Contacts} Contacts */
/** @typedef {import('../../../sdk/js/hosted.js').HostedGroup} HostedGroup */

const ANNOUNCEMENT_LENGTH = 1024;

/**
 * Opens a dialog that follows the changes of a group. It closes when the user is no longer a member.
 *
 * @param {Contacts} contacts
 * @param {string} key
 * @param {{name: string, title: string, depends(group: HostedGroup): unknown, draw(group: HostedGroup): import('../dom.js').Child[]}} view
 *   `name`: CSS class; `depends` returns all that `draw` shows
 */
export function groupDialog({ ui, store, hosted }, key, { name, title, depends, draw }) {
  const body = h('div', { class: 'info' });
  const opened = dialog(ui, name, title, body);
  let shown = '';
  function update() {
    const group = store.people.group(key)?.hosted;
    if (!group) return opened.close();
    const sign = JSON.stringify(depends(group));
    if (sign !== shown) refill(ui, body, ...draw(group));
    shown = sign;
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
  const {
    ui,
    page,
    store: { people },
  } = contacts;
  const { t, texts } = ui;
  const author = (/** @type {HostedGroup} */ { announcement_by: by }) => by && people.name(by, key);
  page.names.load([people.group(key)?.hosted?.announcement_by ?? '']);
  groupDialog(contacts, key, {
    name: 'announcement-dialog',
    title: t('announcement'),
    depends: (group) => [group.announcement, group.announcement_at, group.can.edit, author(group)],
    draw: (group) => [
      h(
        'p',
        { class: 'hint' },
        group.announcement
          ? [author(group), fullTime(group.announcement_at, texts.locale)].filter(Boolean).join(' · ')
          : t('announcement.none'),
      ),
      formatted(ui, group.announcement, { mentioned: [] }, people),
      group.can.edit &&
        ui.has('options') &&
        h(
          'div',
          { class: 'dialog-actions' },
          h(
            'button',
            { type: 'button', class: 'button', 'data-focus': 'edit', onclick: () => editAnnouncement(contacts, group) },
            t('message.edit'),
          ),
        ),
    ],
  });
}

/** @param {Contacts} contacts @param {string} key */
export function showPins(contacts, key) {
  const {
    ui,
    page,
    store: { people },
  } = contacts;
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
    page.show(id, t('search.gone'));
  };
  groupDialog(contacts, key, {
    name: 'pins-dialog',
    title: t('pins.title'),
    depends: (group) => [group.can.edit, unseen(), pins().map(({ m, person, text }) => [m.id, person, text])],
    draw: (group) => [
      !group.pins.length && h('p', { class: 'hint' }, t('pins.none')),
      h(
        'ul',
        { class: 'people' },
        pins().map(({ m, person, text }) =>
          h(
            'li',
            { class: 'member' },
            h(
              'button',
              { type: 'button', class: 'person', 'data-focus': m.id, onclick: () => jump(m.id) },
              ui.avatar(person),
              h(
                'span',
                { class: 'person-text' },
                h('span', { class: 'person-name' }, person.name),
                h('span', { class: 'request-text', dir: 'auto' }, text),
              ),
            ),
            group.can.edit && iconButton('close', t('pins.remove', { text }), () => contacts.pin(m, false)),
          ),
        ),
        unseen().map((id) =>
          h(
            'li',
            { class: 'member' },
            h('p', { class: 'pin-unseen' }, t('pins.unseen')),
            group.can.edit &&
              iconButton('close', t('pins.remove', { text: t('pins.unseen') }), () =>
                contacts.pin({ kind: KIND.group, target: group.target, id }, false),
              ),
          ),
        ),
      ),
    ],
  });
}
