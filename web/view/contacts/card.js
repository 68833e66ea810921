/**
 * The card of a user: names, profile, and what the reader can do with this user, also as a member of a hosted group.
 *
 * The *reader* is the signed-in user, and `user` is the one on the card. A *nickname* is the user's name in one group.
 */

import { code } from '../../base/errors.js';
import { keyOf, KIND } from '../../model/conversation.js';
import { canRemove, canRename, roleOf } from '../../model/roles.js';
import { confirm, dialog } from '../dialogs.js';
import { h, icon, setText } from '../dom.js';
import {
  attempt,
  dangerRow,
  editText,
  explain,
  field,
  formDialog,
  refill,
  row,
  rows,
  toggle,
  whileOpen,
} from './controls.js';
import { transferTo } from './group-admin.js';
import { editCard } from './own-card.js';

/** @typedef {import('../../chat/contacts.js').Contacts} Contacts */
/** @typedef {import('../../../sdk/js/api/contacts.js').Card} Card */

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
  /** What the dialog shows, as JSON. */
  #shown = '';

  /** @param {Contacts} contacts @param {string} user @param {string} key */
  constructor(contacts, user, key) {
    const { ui, store, friends } = contacts;
    this.contacts = contacts;
    this.ui = ui;
    this.people = store.people;
    this.user = user;
    this.key = key;
    this.isMe = user === store.people.me.id;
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
    const { ui, people, user, key } = this;
    const own = people.own(user);
    const nickname = people.nickname(user, key);
    const shown = JSON.stringify([
      own,
      nickname,
      this.#card,
      this.#isAsked,
      this.#isMember,
      this.#group,
      people.blocked.has(user),
    ]);
    if (shown === this.#shown) return;
    this.#shown = shown;

    refill(
      ui,
      this.#body,
      this.#head(own, nickname),
      this.#details(),
      this.isMe ? this.#ownButtons() : this.#contactButtons(),
      this.#inGroup(nickname),
      this.#dangerRows(),
    );
  }

  /** @param {import('../../model/types.js').Person} own @param {string} nickname */
  #head(own, nickname) {
    const { t, avatar } = this.ui;
    const { remark = this.people.remark(this.user), profile } = this.#card ?? {};
    const name = remark || own.name;
    const role = this.#group && this.#isMember ? roleOf(this.#group, this.user) : 'member';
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
        line('card.handle', profile?.handle),
        line('card.id', own.id),
      ),
    );
  }

  #details() {
    const { ui, user } = this;
    const { sdk, friends } = this.contacts;
    const { t } = ui;
    if (!this.#card) return null;

    const { friend, remark, profile } = this.#card;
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
    if (!this.#card || !contacts.store.rights.grants('profile')) return null;
    const edit = () => editCard(contacts, () => this.#load());
    return h('div', { class: 'card-buttons' }, cardButton('compose', ui.t('card.own'), edit));
  }

  #contactButtons() {
    const { contacts, ui, user } = this;
    const { rights } = contacts.store;
    const card = this.#card;

    const needsFriend = contacts.sdk.contacts.settings?.friends_only === true && !card?.friend;
    const mayWrite = rights.mayWrite({ kind: KIND.private, target: user });
    const canWrite = !contacts.page.only && ui.has('new-chat') && !needsFriend && mayWrite;
    const isStranger = card !== null && !card.friend && rights.grants('contacts');

    const write = () => contacts.enter(keyOf(KIND.private, user));
    return h(
      'div',
      { class: 'card-buttons' },
      canWrite && cardButton('chat', ui.t('card.write'), write, { isPrimary: true }),
      isStranger && this.#friendRequest({ isPrimary: !canWrite }),
    );
  }

  /** The button for a friend request, or the reason why there is none. @param {{isPrimary: boolean}} style */
  #friendRequest(style) {
    const { t } = this.ui;
    const obstacle = this.#isAsked ? t('friend.waiting') : this.#card?.adding === 'nobody' && t('friend.closed');
    if (obstacle) return h('p', { class: 'hint' }, obstacle);
    return cardButton('invite', t('friend.add'), () => askFriend(this.contacts, this.user), style);
  }

  /** What the reader can do with the user as a member of the hosted group. @param {string} nickname */
  #inGroup(nickname) {
    const { contacts, ui, user, people } = this;
    const { sdk, hosted } = contacts;
    const { t } = ui;
    const group = this.#group;
    if (!group || !this.#isMember || this.isMe || !ui.has('options')) return null;

    const { target } = group;
    const name = people.name(user, this.key);
    const change = (/** @type {Promise<unknown>} */ action, /** @type {Record<string, string>} */ reasons = {}) =>
      attempt(ui, hosted.after(target, action), reasons);
    const rename = () =>
      editText(ui, { title: t('card.nickname'), value: nickname, max: NAME_LENGTH }, async (text) => {
        await hosted.after(target, sdk.hosted.setMember(target, { nickname: text }, { user }));
        await this.#load();
      });
    const remove = async () => {
      if (!(await confirm(ui, t('group.remove.confirm', { name }), t('group.remove.yes')))) return;
      if (await change(sdk.hosted.remove(target, [user]))) this.dialog.close();
    };

    const isOwner = group.role === 'owner';
    const place = { kind: KIND.group, target };
    const penalties = contacts.page.actions.penalties({ place, user, banned: () => this.dialog.close() });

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
      ...penalties.map(({ label, run }) => dangerRow(label, run)),
      canRemove(group, user) && dangerRow(t('member.remove'), remove),
    );
    return h('section', {}, h('h3', {}, t('card.group', { name: group.remark || group.name })), settings);
  }

  /** Blocks or reports the user, or ends the friendship. */
  #dangerRows() {
    const { ui, user, people } = this;
    const { sdk, friends, page } = this.contacts;
    const { t } = ui;
    if (this.isMe) return null;

    const isBlocked = people.blocked.has(user);
    const remove = async () => {
      if (!(await confirm(ui, t('friend.remove.confirm', { name: people.name(user) }), t('friend.remove')))) return;
      if (await attempt(ui, sdk.contacts.remove([user]))) friends.friendsChanged();
    };
    const block = async () => {
      await page.actions.block(user, !isBlocked);
      friends.requestsChanged(); // the server leaves out the requests of blocked users
    };

    return rows(
      ui.has('options') && dangerRow(t(isBlocked ? 'thread.unblock' : 'card.block'), block),
      ...page.actions.reports(user).map(({ label, run }) => dangerRow(label, run)),
      this.#card?.friend && page.store.rights.grants('contacts') && dangerRow(t('friend.remove'), remove),
    );
  }
}
