/**
 * What only the owner of a hosted group does: permissions, managers, transfer and dismissal.
 *
 * `hosted.after` waits for a change, and then loads the group again.
 */

import { keyOf, KIND } from '../../model/conversation.js';
import { confirm } from '../dialogs.js';
import { h } from '../dom.js';
import { attempt, field, formDialog, select } from './controls.js';
import { listMembers, memberPages } from './members.js';
import { pickPeople } from './picker.js';

/** @typedef {import('../../chat/contacts.js').Contacts} Contacts */
/** @typedef {import('../../../sdk/js/host/types.js').HostedGroup} HostedGroup */

const MAX_MANAGERS = 10;
const RANKS = ['members', 'managers', 'owner'];
/** The values of each permission, the most open one first. */
const CHOICES = {
  join: ['open', 'managers', 'owner', 'closed'],
  invite: RANKS,
  consent: ['false', 'true'],
  remove: RANKS,
  edit: RANKS,
  member_edit: ['managers', 'owner', 'self'],
};

/** @param {Contacts} contacts @param {HostedGroup} group */
export function editPermissions({ ui, sdk, hosted }, { target, permissions }) {
  const { t } = ui;
  const controls = Object.entries(CHOICES).map(([name, values]) => {
    const before = String(Reflect.get(permissions, name));
    const prefix = name === 'join' || name === 'consent' ? `permission.${name}` : 'rank';
    /** @type {[string, string][]} */
    const options = values.map((value) => [value, t(`${prefix}.${value}`)]);
    return { name, before, control: select(before, options) };
  });

  formDialog(ui, {
    title: t('permissions'),
    fields: controls.map(({ name, control }) => field(t(`permission.${name}`), control)),
    button: t('save'),
    async submit() {
      const changed = controls.filter(({ before, control }) => control.value !== before);
      const changes = changed.map(({ name, control: { value } }) => [
        name,
        name === 'consent' ? value === 'true' : value,
      ]);
      if (changes.length)
        await hosted.after(target, sdk.hosted.set(target, { permissions: Object.fromEntries(changes) }));
    },
  });
}

/** @param {Contacts} contacts @param {HostedGroup} group */
export function editManagers(contacts, { target, managers }) {
  const { sdk, page, hosted } = contacts;
  const { t } = contacts.ui;
  const { people } = contacts.store;
  /** @param {string[]} wanted */
  async function change(wanted) {
    const removed = managers.filter((id) => !wanted.includes(id));
    const added = wanted.filter((id) => !managers.includes(id));
    if (removed.length) await sdk.hosted.setManagers(target, removed, false);
    if (added.length) await sdk.hosted.setManagers(target, added);
  }

  page.navigation.whenLoaded(page.names.load(managers), () =>
    pickPeople(contacts, {
      title: t('managers'),
      before: h('p', { class: 'hint picker-hint' }, t('managers.full')),
      sources: [{ label: t('group.members'), load: memberPages(contacts, target), empty: t('list.nothing') }],
      chosen: managers.map((id) => ({ ...people.own(id), nickname: people.nickname(id, keyOf(KIND.group, target)) })),
      button: () => t('save'),
      reasons: { full: 'managers.full' },
      done: async (chosen) =>
        chosen.length > MAX_MANAGERS ? t('managers.full') : hosted.after(target, change(chosen.map(({ id }) => id))),
    }),
  );
}

/**
 * Asks, and then makes a member the owner.
 *
 * @param {Contacts} contacts
 * @param {HostedGroup} group
 * @param {string} user
 * @param {{leave?: boolean}} [options]
 * @returns {Promise<boolean>} whether the group was transferred
 */
export async function transferTo({ ui, sdk, hosted, store: { people } }, { target }, user, { leave } = {}) {
  const name = people.name(user, keyOf(KIND.group, target));
  const isSure = await confirm(
    ui,
    ui.t(leave ? 'transfer.leave.confirm' : 'transfer.confirm', { name }),
    ui.t(leave ? 'group.leave' : 'transfer.yes'),
  );
  return isSure && attempt(ui, hosted.after(target, sdk.hosted.transfer(target, user, { leave })));
}

/**
 * Lets the owner choose a successor.
 * @param {Contacts} contacts
 * @param {HostedGroup} group
 * @param {() => void} [left] if given, the owner also leaves
 */
export function chooseOwner(contacts, group, left) {
  const opened = listMembers(contacts, group.target, {
    title: contacts.ui.t('transfer.choose'),
    others: true,
    async choose(user) {
      if (!(await transferTo(contacts, group, user, { leave: left !== undefined }))) return;
      opened.close();
      left?.();
    },
  });
}

/** @param {Contacts} contacts @param {HostedGroup} group */
export async function dismissGroup({ ui, sdk, hosted }, { target, name }) {
  if (await confirm(ui, ui.t('dismiss.confirm', { name }), ui.t('dismiss')))
    await attempt(ui, hosted.after(target, sdk.hosted.dismiss(target)));
}
