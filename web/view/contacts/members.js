/**
 * The dialogs about the members of a hosted group: creating it, inviting people, and listing all.
 *
 * `hosted.after` waits for a change, and then loads the group again.
 */

import { keyOf, KIND } from '../../model/conversation.js';
import { matching } from '../../model/mentions.js';
import { joinNames } from '../../model/notices.js';
import { dialog } from '../dialogs.js';
import { h } from '../dom.js';
import { attempt, field, personContent, personValues, searchField, whileOpen } from './controls.js';
import { searchPeople } from './find.js';
import { PagedList } from './paged-list.js';
import { pickPeople } from './picker.js';

/** @typedef {import('../../chat/contacts.js').Contacts} Contacts */
/** @typedef {import('../../../sdk/js/host/types.js').Member} Member */
/** @typedef {import('../../../sdk/js/host/types.js').Admission} Admission */
/** @typedef {import('./picker.js').Person} Person */

export const NAME_LENGTH = 64;
/** Users per invitation. */
const BATCH = 100;
/** Members per request during a search, which the page does itself. */
const SEARCH_PAGE = 500;
/**
 * The permissions of a new group, as in WeChat.
 * @type {Partial<import('../../../sdk/js/host/types.js').GroupPermissions>}
 */
const PERMISSIONS = { join: 'open', invite: 'members', remove: 'managers', edit: 'managers' };
const REASONS = { full: 'invite.full', not_found: 'card.unknown' };

/** The people whom the user can invite: friends, and others unless the app forbids that. @param {Contacts} contacts */
async function invitable(contacts) {
  const { sdk, store } = contacts;
  const { t } = contacts.ui;
  const friendsOnly = sdk.contacts.settings?.friends_only;
  /** @param {'list' | 'directory'} name @returns {import('./picker.js').Source['load']} */
  const paged = (name) => (text, after) =>
    sdk.contacts[name]({ text, after }).then(({ users, next }) => ({ items: users, next }));
  const friends = { label: t('book.friends'), load: paged('list'), empty: t('book.empty') };
  if (friendsOnly) return { sources: [friends] };

  const recent = () =>
    store
      .list()
      .filter((c) => c.kind === KIND.private)
      .map((c) => store.people.own(c.target));
  const others = contacts.hasDirectory
    ? { label: t('book.directory'), load: paged('directory'), empty: t('list.nothing'), byName: true }
    : {
        label: t('book.others'),
        load: async (/** @type {string} */ text) => ({ items: text ? await searchPeople(contacts, text) : recent() }),
        empty: t('find.hint'),
      };

  const { total } = await sdk.contacts.list({ limit: 1 });
  // A user without friends begins at the second list.
  return { sources: [friends, others], first: total ? 0 : 1 };
}

/**
 * Invites users, and says who has not joined yet.
 * @param {Contacts} contacts
 * @param {string} target
 * @param {string[]} users
 * @param {Record<string, Admission>} [earlier] the states of users who were invited when the group was created
 */
async function inviteAll({ ui, sdk }, target, users, earlier = {}) {
  const states = Object.values(earlier);
  for (let at = 0; at < users.length; at += BATCH)
    states.push(...Object.values(await sdk.hosted.invite(target, users.slice(at, at + BATCH))));
  const waiting = ['approval', 'consent'].find((state) => states.some((actual) => actual === state));
  if (waiting) ui.toast(ui.t(`invite.${waiting}`));
}

/** @param {Contacts} contacts */
export function newGroup(contacts) {
  const { ui, sdk, page, hosted } = contacts;
  const { people } = contacts.store;
  const { t } = ui;
  const input = h('input', {
    type: 'text',
    maxlength: NAME_LENGTH,
    autocomplete: 'off',
    placeholder: t('group.name.hint'),
  });

  /** All members see the name, so it must not use remarks, which are private. @param {Person[]} chosen */
  function defaultName(chosen) {
    const members = [people.own(people.me.id), ...chosen.map((person) => people.withSupplied(person))];
    const names = members.map(({ id, name }) => name || id);
    return [...joinNames(names, t)].slice(0, NAME_LENGTH).join('');
  }

  /** @param {Person[]} chosen */
  async function create(chosen) {
    const typedName = input.value.trim();
    if (!chosen.length && !typedName) return t('group.choose.or.name');

    const name = typedName || defaultName(chosen);
    const users = chosen.map(({ id }) => id);
    const { target, states } = await sdk.hosted.create(name, {
      users: users.slice(0, BATCH),
      permissions: PERMISSIONS,
    });
    const key = keyOf(KIND.group, target);
    people.setGroup(key, { name, member: true });

    // The group exists now, so an error must not lead to a second one.
    await attempt(ui, hosted.after(target, inviteAll(contacts, target, users.slice(BATCH), states)), REASONS);
    return () => contacts.enter(key);
  }

  page.navigation.whenLoaded(invitable(contacts), (lists) =>
    pickPeople(contacts, {
      ...lists,
      title: t('group.new'),
      before: field(t('group.name'), input),
      button: (n) => (n ? t('group.create.n', { n }) : t('group.create')),
      reasons: REASONS,
      done: create,
    }),
  );
}

/** @param {Contacts} contacts @param {string} target */
export function inviteMembers(contacts, target) {
  const { page, hosted } = contacts;
  const { t } = contacts.ui;
  const { people } = contacts.store;
  const key = keyOf(KIND.group, target);
  const known = page.groups.loadManyMembers(key).then(() => new Set(people.group(key)?.users));

  page.navigation.whenLoaded(Promise.all([invitable(contacts), known]), ([lists, members]) =>
    pickPeople(contacts, {
      ...lists,
      title: t('group.add'),
      isMember: (id) => members.has(id),
      button: (n) => (n ? t('group.add.n', { n }) : t('group.add')),
      reasons: REASONS,
      async done(chosen) {
        if (!chosen.length) return t('group.choose');
        const users = chosen.map(({ id }) => id);
        return hosted.after(target, inviteAll(contacts, target, users));
      },
    }),
  );
}

/**
 * The members of a group, a page at a time.
 * @param {Contacts} contacts
 * @param {string} target
 * @returns {(text: string, after?: string) => Promise<{items: Member[], next?: string}>}
 */
export function memberPages({ sdk, page, hosted, store: { people } }, target) {
  const key = keyOf(KIND.group, target);
  return async (text, after) => {
    const { members, next } = await sdk.hosted.members(target, { after, limit: text ? SEARCH_PAGE : undefined });
    hosted.takeMembers(key, members);
    await page.names.supplyFor(members.map(({ id }) => id));
    const names = (/** @type {Member} */ { id }) =>
      [people.remark(id), people.nickname(id, key), people.own(id).name].map((name) => ({ id, name }));
    return { items: members.filter((member) => !text || matching(names(member), text).length > 0), next };
  };
}

/** @param {import('../../model/people.js').People} people @param {Member} member */
export function memberValues(people, member) {
  const { id, role } = member;
  return { id, role, isMe: id === people.me.id, person: personValues(people, member) };
}

/** @param {import('../ui.js').Ui} ui @param {ReturnType<typeof memberValues>} values @param {(user: string) => void} choose */
export function memberRow(ui, { id, role, isMe, person }, choose) {
  return h(
    'button',
    { type: 'button', class: 'person', 'data-focus': id, onclick: () => choose(id) },
    personContent(ui, person),
    isMe && h('span', { class: 'hint' }, ui.t('search.me')),
    role !== 'member' && h('span', { class: 'tag' }, ui.t(`role.${role}`)),
  );
}

/**
 * Lists all members.
 *
 * @param {Contacts} contacts
 * @param {string} target
 * @param {{title: string, others?: boolean, choose(user: string): void}} options `others`: without the user
 */
export function listMembers(contacts, target, { title, others, choose }) {
  const { ui, store } = contacts;
  const { people } = store;
  const pages = memberPages(contacts, target);

  let text = '';
  /** @type {PagedList<Member>} */
  const list = new PagedList(ui, {
    label: ui.t('group.members'),
    load: (after) =>
      pages(text, after).then(({ items, next }) => ({
        items: items.filter(({ id }) => !others || id !== people.me.id),
        next,
      })),
    row: (member) => memberRow(ui, memberValues(people, member), choose),
    end: (n) => !n && ui.t('list.nothing'),
  });
  const search = searchField(
    ui.t('list.search'),
    (query) => {
      text = query;
      list.restart();
    },
    list,
  );
  const opened = dialog(ui, 'picker-dialog', title, h('div', { class: 'picker' }, search.element, list.element));

  const current = () => people.group(keyOf(KIND.group, target))?.hosted;
  let shown = current();
  whileOpen(opened, store, 'change', () => {
    if (shown === current()) return;
    shown = current();
    if (shown) list.reload();
    else opened.close();
  });

  list.restart();
  search.input.focus({ preventScroll: true });
  return opened;
}
