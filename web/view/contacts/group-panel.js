/**
 * The dialog with the members and the settings of a hosted group.
 *
 * `hosted.after` waits for a change, and then loads the group again.
 */

import { withDirection } from '../../language/direction.js';
import { keyOf, KIND } from '../../model/conversation.js';
import { confirm } from '../dialogs.js';
import { h } from '../dom.js';
import { square } from '../profile.js';
import { attempt, dangerRow, editText, entry, row, rows, toggle } from './controls.js';
import { chooseOwner, dismissGroup, editManagers, editPermissions } from './group-admin.js';
import { editAnnouncement, groupDialog, showAnnouncement } from './group-texts.js';
import { showLink } from './join.js';
import { inviteMembers, listMembers, memberRow, memberValues, NAME_LENGTH } from './members.js';

/** @typedef {import('../../chat/contacts.js').Contacts} Contacts */
/** @typedef {import('../../../sdk/js/host/types.js').HostedGroup} HostedGroup */
/** @typedef {ReturnType<GroupPanel['values']>} Values */

/** Members that the dialog shows itself. */
const SHOWN_MEMBERS = 3;
const INTRODUCTION_LENGTH = 512;

/**
 * Asks, and leaves a group. The owner first chooses a successor, or dismisses a group without other members.
 * @param {Contacts} contacts
 * @param {HostedGroup} group
 */
export async function leaveGroup(contacts, group) {
  const { ui, sdk, page, hosted } = contacts;
  const { target, name, remark, role, total } = group;
  const left = () => page.actions.left(keyOf(KIND.group, target));
  if (role === 'owner') return total > 1 ? chooseOwner(contacts, group, left) : dismissGroup(contacts, group);

  const hasFiles = page.uploads.unsent(keyOf(KIND.group, target)).length > 0;
  const question = [ui.t('group.leave.confirm', { name: remark || name }), hasFiles && ui.t('files.unsent')]
    .filter(Boolean)
    .join(' ');
  if (!(await confirm(ui, question, ui.t('group.leave')))) return;
  if (await attempt(ui, hosted.after(target, sdk.hosted.leave(target)))) await left();
}

/** @param {Contacts} contacts @param {string} key */
export const showPanel = (contacts, key) => new GroupPanel(contacts, key);

class GroupPanel {
  /** @type {import('../../../sdk/js/host/types.js').Member[]} */
  #members = [];
  /**
   * The state of the group for which `#members` was last requested. A new state is another object.
   * @type {HostedGroup | undefined}
   */
  #requested;
  /** The input for the group's picture. It is not drawn again, because the user can be choosing a file. */
  #file = h('input', { type: 'file', accept: 'image/*', hidden: true, onchange: () => this.#upload() });
  #view;

  /** @param {Contacts} contacts @param {string} key */
  constructor(contacts, key) {
    const { ui } = contacts;
    this.contacts = contacts;
    this.ui = ui;
    this.key = key;
    this.#view = groupDialog(contacts, key, {
      name: 'info-dialog group-panel',
      title: ui.t('group.info'),
      values: (group) => {
        this.#loadMembers(group);
        return this.values(group);
      },
      draw: (values) => [
        this.#head(values),
        this.#people(values),
        this.#texts(values),
        values.hasOptions && this.#settings(values),
      ],
    });
    this.#view.opened.element.append(this.#file);
  }

  /** @param {HostedGroup} group */
  values(group) {
    const { ui } = this;
    const { people, conversations } = this.contacts.store;
    const { dnd = false, pinned = false } = conversations.get(this.key) ?? {};
    return {
      group,
      dnd,
      pinned,
      peer: people.peer({ kind: KIND.group, target: group.target }),
      members: this.#members.map((member) => memberValues(people, member)),
      hasOptions: ui.has('options'),
      hasFiles: ui.has('files'),
      canEdit: group.can.edit && ui.has('options'),
    };
  }

  /** @param {HostedGroup} group */
  async #loadMembers(group) {
    if (group === this.#requested) return;
    this.#requested = group;
    const { sdk, page } = this.contacts;
    // After an error, the list of all members offers another attempt.
    const answer = await sdk.hosted.members(group.target, { limit: SHOWN_MEMBERS }).catch(() => null);
    await page.names.supplyFor(answer?.members.map(({ id }) => id) ?? []);
    if (!answer || group !== this.#requested) return;
    this.#members = answer.members;
    this.#view.update();
  }

  /** @param {HostedGroup} group @param {import('../../../sdk/js/host/types.js').GroupChanges} changes */
  #set({ target }, changes) {
    const { sdk, hosted } = this.contacts;
    return hosted.after(target, sdk.hosted.set(target, changes));
  }

  async #upload() {
    const { ui } = this;
    const { page } = this.contacts;
    const [file] = this.#file.files ?? [];
    const group = this.#requested;
    this.#file.value = '';
    if (!file || !group) return;

    const picture = await square(file).catch(() => ui.toast(ui.t('profile.unreadable')));
    if (!picture) return;
    const saving = page.uploads.put(picture, { name: 'group.jpg' }).then((portrait) => this.#set(group, { portrait }));
    await attempt(ui, saving);
  }

  /** @param {Values} values */
  #head({ group, peer, canEdit, hasFiles }) {
    const { ui } = this;
    const { t } = ui;
    const link = (/** @type {string} */ key, /** @type {() => void} */ onclick) =>
      h('button', { type: 'button', class: 'link', 'data-focus': key, onclick }, t(key));
    const pictureButtons =
      canEdit &&
      hasFiles &&
      h(
        'div',
        { class: 'profile-picture' },
        link('group.picture', () => this.#file.click()),
        group.portrait && link('profile.remove', () => attempt(ui, this.#set(group, { portrait: '' }))),
      );

    return h(
      'div',
      { class: 'info-head' },
      ui.avatar(peer, { size: 'large' }),
      h('div', { class: 'info-name' }, h('h3', { dir: 'auto' }, withDirection(peer.name))),
      h('p', { class: 'hint' }, t('group.total', { n: group.total })),
      pictureButtons,
    );
  }

  /** @param {Values} values */
  #people({ group, members }) {
    const { target, total, can } = group;
    const { contacts, ui, key } = this;
    const { t } = ui;
    const choose = (/** @type {string} */ user) =>
      contacts.page.actions.person(user, key, () => contacts.card(user, key));
    const listAll = () => listMembers(contacts, target, { title: t('group.members'), choose });
    return h(
      'section',
      { class: 'panel-members' },
      can.invite && entry('invite', t('group.add'), () => inviteMembers(contacts, target)),
      h(
        'ul',
        { class: 'people', 'aria-label': t('group.members') },
        members.map((member) => h('li', {}, memberRow(ui, member, choose))),
      ),
      total > members.length && rows(row(t('members.all'), t.number(total), listAll)),
    );
  }

  /** @param {Values} values */
  #texts({ group, canEdit }) {
    const { contacts, ui, key } = this;
    const { t } = ui;
    const { name, introduction, announcement, can } = group;

    const rename = () =>
      editText(ui, { title: t('group.name'), value: name, max: NAME_LENGTH, required: true }, (text) =>
        this.#set(group, { name: text }),
      );
    const editIntroduction = () =>
      editText(
        ui,
        {
          title: t('introduction'),
          value: introduction,
          max: INTRODUCTION_LENGTH,
          lines: 5,
          hint: t('introduction.hint'),
        },
        (text) => this.#set(group, { introduction: text }),
      );
    const openAnnouncement = announcement
      ? () => showAnnouncement(contacts, key)
      : canEdit && (() => editAnnouncement(contacts, group));

    return rows(
      row(t('group.name'), name, canEdit && rename),
      row(t('announcement'), announcement || t('unset'), openAnnouncement),
      (introduction || canEdit) && row(t('introduction'), introduction || t('unset'), canEdit && editIntroduction),
      can.invite && row(t('link.title'), '', () => showLink(contacts, group)),
    );
  }

  /** @param {Values} values */
  #settings({ group, dnd, pinned }) {
    const { contacts, ui, key } = this;
    const { sdk, page, hosted } = contacts;
    const { t } = ui;
    const { target, remark, nickname, managers } = group;
    const isOwner = group.role === 'owner';

    const editRemark = () =>
      editText(ui, { title: t('card.remark'), value: remark, max: NAME_LENGTH, hint: t('remark.hint') }, (text) =>
        hosted.after(target, sdk.hosted.setRemark(target, text)),
      );
    const editNickname = () =>
      editText(ui, { title: t('nickname.own'), value: nickname, max: NAME_LENGTH, hint: t('nickname.hint') }, (text) =>
        hosted.after(target, sdk.hosted.setMember(target, { nickname: text })),
      );

    const personal = rows(
      row(t('card.remark'), remark || t('unset'), editRemark),
      row(t('nickname.own'), nickname || t('unset'), editNickname),
      toggle(t('setting.mute'), dnd, (on) => attempt(ui, page.chat.settings.setSettings(key, { dnd: on }))),
      toggle(t('setting.pin'), pinned, (on) => attempt(ui, page.chat.settings.setSettings(key, { pinned: on }))),
    );
    const management =
      isOwner &&
      rows(
        row(t('permissions'), '', () => editPermissions(contacts, group)),
        row(t('managers'), managers.length ? t.number(managers.length) : '', () => editManagers(contacts, group)),
        group.total > 1 && row(t('transfer'), '', () => chooseOwner(contacts, group)),
      );
    const leaving = rows(
      (!isOwner || group.total > 1) && dangerRow(t('group.leave'), () => leaveGroup(contacts, group)),
      isOwner && dangerRow(t('dismiss'), () => dismissGroup(contacts, group)),
    );
    return [personal, management, leaving];
  }
}
