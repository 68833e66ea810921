/**
 * The card of a user: names, profile, and what the reader can do with this user, also as a member of a hosted group.
 *
 * The *reader* is the signed-in user, and `user` is the one on the card. A *nickname* is the user's name in one group.
 */

import { code } from '../../base/errors.js';
import { keyOf, KIND } from '../../model/conversation.js';
import { canRemove, canRename, roleOf } from '../../model/roles.js';
import { confirm, dialog } from '../dialogs.js';
import { h, icon, refill, setText } from '../dom.js';
import { drawer } from '../draw.js';
import { attempt, dangerRow, editText, explain, field, formDialog, row, rows, toggle, whileOpen } from './controls.js';
import { transferTo } from './group-admin.js';
import { editCard } from './own-card.js';

/** @typedef {import('../../chat/contacts.js').Contacts} Contacts */
/** @typedef {import('../../../sdk/js/host/types.js').Card} Card */
/** @typedef {ReturnType<CardView['values']>} Values */

/** Longest text of a request, and longest remark or nickname. */
const TEXT_LENGTH = 128;
const NAME_LENGTH = 64;

/** Opens the dialog that sends a friend request. @param {Contacts} contacts @param {string} user */
export function askFriend({ ui, sdk, friends, store: { people } }, user) {
  const { t } = ui;
  const greeting = t('friend.greeting', { name: people.own(people.me.id).name });
  const input = h('input', {
    type: 'text',
    maxlength: TEXT_LENGTH,
    autocomplete: 'off',
    dir: 'auto',
    value: [...greeting].slice(0, TEXT_LENGTH).join(''),
  });

  formDialog(ui, {
    title: t('friend.add'),
    fields: [field(t('friend.text', { name: people.name(user) }), input)],
    button: t('compose.send'),
    reasons: { not_allowed: 'friend.closed', not_found: 'card.unknown', full: 'friend.full' },
    async submit() {
      const state = await sdk.contacts.add(user, { text: input.value.trim() });
      if (state === 'accepted') friends.friendsChanged();
      else friends.requestsChanged();
      ui.toast(t(`friend.${state}`, { name: people.name(user) }));
    },
  });
  input.select();
}

/**
 * @param {Contacts} contacts
 * @param {string} user
 * @param {string} key the conversation in which the user appears, or ''
 */
export const showCard = (contacts, user, key) => new CardView(contacts, user, key);

/** @param {Parameters<typeof icon>[0]} symbol @param {string} label @param {() => void} onclick */
function cardButton(symbol, label, onclick, { isPrimary = false } = {}) {
  const props = { type: 'button', class: isPrimary ? 'button primary' : 'button', 'data-focus': symbol, onclick };
  return h('button', props, icon(symbol), label);
}

/** @param {import('../menu.js').Action[]} entries */
const labelsOf = (entries) => entries.map(({ label }) => label);

/** Values have no functions, so a click looks its entry up. @param {string[]} labels @param {() => import('../menu.js').Action[]} entries */
function entryRows(labels, entries) {
  const run = (/** @type {string} */ label) =>
    entries()
      .find((entry) => entry.label === label)
      ?.run();
  return labels.map((label) => dangerRow(label, () => run(label)));
}

class CardView {
  #body = h('div', { class: 'person-card' });
  #error = h('p', { class: 'error', role: 'alert' });
  /** null: not loaded, or the user is not registered. @type {Card | null} */
  #card = null;
  /** Whether the user is a member of `#group`. */
  #isMember = false;
  /** Whether the reader's friend request waits. */
  #isAsked = false;
  /** Number of the newest load. Earlier ones have no effect. */
  #turn = 0;
  #drawer;

  /** @param {Contacts} contacts @param {string} user @param {string} key */
  constructor(contacts, user, key) {
    const { ui, store, friends } = contacts;
    this.contacts = contacts;
    this.ui = ui;
    this.people = store.people;
    this.user = user;
    this.key = key;
    this.isMe = user === store.people.me.id;
    this.#drawer = drawer(ui, (/** @type {Values} */ values) => this.#fill(values));
    this.dialog = dialog(ui, 'card-dialog', ui.t('card'), this.#body, this.#error);

    whileOpen(this.dialog, store, 'change', () => this.#draw());
    for (const name of ['friends', 'requests']) whileOpen(this.dialog, friends, name, () => this.#load());
    this.#draw();
    this.#load();
  }

  /** The hosted group from which the card was opened, if any. */
  get #group() {
    return this.people.group(this.key)?.hosted;
  }

  async #load() {
    const { ui, user } = this;
    const { sdk, hosted, friends, page } = this.contacts;
    const turn = ++this.#turn;
    const target = this.#group?.target;
    const findMember = (/** @type {string} */ group) =>
      sdk.hosted.members(group, { users: [user] }).then(
        (answer) => answer.members,
        () => [],
      );

    try {
      const [card, members, isAsked] = await Promise.all([
        sdk.contacts.card(user).catch((e) => (code(e) === 'not_found' ? null : Promise.reject(e))),
        target ? findMember(target) : [],
        !this.isMe && friends.hasAsked(user).catch(() => false),
        page.names.supplyFor([user]),
      ]);
      if (turn !== this.#turn) return;

      this.#card = card;
      this.#isAsked = isAsked;
      this.#isMember = members.length > 0;
      setText(this.#error, card ? '' : ui.t('card.unknown'));
      hosted.takeMembers(this.key, members);
      if (card) this.people.add([card]);
      this.#draw();
    } catch (e) {
      if (turn === this.#turn) setText(this.#error, explain(ui, e));
    }
  }

  #draw() {
    this.#drawer(this.values());
  }

  values() {
    const { ui, people, user, key } = this;
    const { sdk, page, store } = this.contacts;
    const { rights } = store;
    const card = this.#card;
    const needsFriend = sdk.contacts.settings?.friends_only === true && !card?.friend;
    const mayWrite = rights.mayWrite({ kind: KIND.private, target: user });
    return {
      card,
      own: people.own(user),
      remark: card?.remark ?? people.remark(user),
      nickname: people.nickname(user, key),
      group: this.#isMember ? this.#group : undefined,
      isAsked: this.#isAsked,
      isBlocked: people.blocked.has(user),
      hasOptions: ui.has('options'),
      hasFriends: rights.grants('contacts'),
      canEdit: card !== null && rights.grants('profile'),
      canWrite: !page.store.only && ui.has('new-chat') && !needsFriend && mayWrite,
      penalties: labelsOf(this.#penalties()),
      reports: labelsOf(page.features.menuEntries('person', user)),
    };
  }

  #penalties() {
    if (!this.#group) return [];
    const place = { kind: KIND.group, target: this.#group.target };
    return this.contacts.page.features.menuEntries('member', {
      place,
      user: this.user,
      banned: () => this.dialog.close(),
    });
  }

  /** @param {Values} values */
  #fill(values) {
    refill(
      this.ui,
      this.#body,
      this.#head(values),
      this.#details(values),
      this.isMe ? values.canEdit && this.#ownButtons() : this.#contactButtons(values),
      this.#inGroup(values),
      this.#dangerRows(values),
    );
  }

  /** @param {Values} values */
  #head({ card, own, remark, nickname, group }) {
    const { t, avatar } = this.ui;
    const name = remark || own.name;
    const role = group ? roleOf(group, this.user) : 'member';
    const line = (/** @type {string} */ label, /** @type {string | undefined} */ text) =>
      text && h('p', { class: 'hint' }, t('list.from', { name: t(label), text }));

    return h(
      'div',
      { class: 'card-head' },
      avatar({ ...own, name }, { size: 'large' }),
      h(
        'div',
        {},
        h('h3', {}, h('bdi', {}, name), role !== 'member' && [' ', h('span', { class: 'tag' }, t(`role.${role}`))]),
        line('card.name', remark && own.name),
        line('card.nickname', nickname),
        line('card.handle', card?.profile?.handle),
        line('card.id', own.id),
      ),
    );
  }

  /** @param {Values} values */
  #details({ card }) {
    const { ui, user } = this;
    const { sdk, friends } = this.contacts;
    const { t } = ui;
    if (!card) return null;

    const { friend, remark, profile } = card;
    const editRemark = () =>
      editText(
        ui,
        { title: t('card.remark'), value: remark, max: NAME_LENGTH, hint: t('remark.hint') },
        async (text) => {
          await sdk.contacts.setFriend(user, { remark: text });
          friends.friendsChanged();
        },
      );

    return rows(
      friend && row(t('card.remark'), remark || t('unset'), editRemark),
      (profile?.gender === 1 || profile?.gender === 2) && row(t('card.gender'), t(`card.gender.${profile.gender}`)),
      profile?.location && row(t('card.location'), profile.location),
      profile?.birthday && row(t('card.birthday'), profile.birthday),
      profile?.email && row(t('card.email'), profile.email),
    );
  }

  #ownButtons() {
    const { contacts, ui } = this;
    const edit = () => editCard(contacts, () => this.#load());
    return h('div', { class: 'card-buttons' }, cardButton('compose', ui.t('card.own'), edit));
  }

  /** @param {Values} values */
  #contactButtons(values) {
    const { contacts, ui, user } = this;
    const { card, canWrite, hasFriends } = values;
    const isStranger = card !== null && !card.friend && hasFriends;
    const write = () => contacts.enter(keyOf(KIND.private, user));
    return h(
      'div',
      { class: 'card-buttons' },
      canWrite && cardButton('chat', ui.t('card.write'), write, { isPrimary: true }),
      isStranger && this.#friendRequest(values),
    );
  }

  /** The button for a friend request, or the reason why there is none. @param {Values} values */
  #friendRequest({ card, isAsked, canWrite }) {
    const { t } = this.ui;
    const obstacle = isAsked ? t('friend.waiting') : card?.adding === 'nobody' && t('friend.closed');
    if (obstacle) return h('p', { class: 'hint' }, obstacle);
    return cardButton('invite', t('friend.add'), () => askFriend(this.contacts, this.user), { isPrimary: !canWrite });
  }

  /** What the reader can do with the user as a member of the hosted group. @param {Values} values */
  #inGroup({ group, nickname, hasOptions, penalties }) {
    const { contacts, ui, user, people } = this;
    const { sdk, hosted } = contacts;
    const { t } = ui;
    if (!group || this.isMe || !hasOptions) return null;

    const { target } = group;
    const change = (/** @type {Promise<unknown>} */ action, /** @type {Record<string, string>} */ reasons = {}) =>
      attempt(ui, hosted.after(target, action), reasons);
    const rename = () =>
      editText(ui, { title: t('card.nickname'), value: nickname, max: NAME_LENGTH }, async (text) => {
        await hosted.after(target, sdk.hosted.setMember(target, { nickname: text }, { user }));
        await this.#load();
      });
    const remove = async () => {
      const name = people.name(user, this.key);
      if (!(await confirm(ui, t('group.remove.confirm', { name }), t('group.remove.yes')))) return;
      if (await change(sdk.hosted.remove(target, [user]))) this.dialog.close();
    };

    const isOwner = group.role === 'owner';
    const settings = rows(
      toggle(t('member.follow'), group.followed.includes(user), (on) =>
        change(sdk.hosted.follow(target, [user], on), { full: 'member.follow.full' }),
      ),
      isOwner &&
        toggle(t('role.manager'), group.managers.includes(user), (on) =>
          change(sdk.hosted.setManagers(target, [user], on), { full: 'managers.full' }),
        ),
      canRename(group, user) && row(t('card.nickname'), nickname || t('unset'), rename),
      isOwner && row(t('transfer'), '', () => transferTo(contacts, group, user)),
      ...entryRows(penalties, () => this.#penalties()),
      canRemove(group, user) && dangerRow(t('member.remove'), remove),
    );
    return h('section', {}, h('h3', {}, t('card.group', { name: group.remark || group.name })), settings);
  }

  /** Blocks or reports the user, or ends the friendship. @param {Values} values */
  #dangerRows({ card, isBlocked, hasOptions, hasFriends, reports }) {
    const { ui, user, people } = this;
    const { sdk, friends, page } = this.contacts;
    const { t } = ui;
    if (this.isMe) return null;

    const remove = async () => {
      if (!(await confirm(ui, t('friend.remove.confirm', { name: people.name(user) }), t('friend.remove')))) return;
      if (await attempt(ui, sdk.contacts.remove([user]))) friends.friendsChanged();
    };
    const block = async () => {
      await page.actions.block(user, !isBlocked);
      friends.requestsChanged(); // the server leaves out the requests of blocked users
    };

    return rows(
      hasOptions && dangerRow(t(isBlocked ? 'thread.unblock' : 'card.block'), block),
      ...entryRows(reports, () => page.features.menuEntries('person', user)),
      card?.friend && hasFriends && dangerRow(t('friend.remove'), remove),
    );
  }
}
