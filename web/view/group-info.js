/**
 * The dialog with the members and settings of a group, discussion or chatroom.
 */

import { withDirection } from '../language/direction.js';
import { distinctId, fullName } from '../format.js';
import { KIND } from '../model/conversation.js';
import { confirm, dialog } from './dialogs.js';
import { fill, h, icon, iconButton, isComposing, refill } from './dom.js';
import { drawer } from './draw.js';
import { totalText } from './header.js';
import { penaltyText } from './penalty.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/types.js').Group} Group */
/** @typedef {ReturnType<GroupInfo['values']>} Values */

/**
 * @typedef {object} GroupActions The promises reject if the server refuses the change.
 * @property {(options?: {next?: boolean}) => Promise<unknown>} load loads the first members, or the next ones
 * @property {(name: string) => Promise<unknown>} rename
 * @property {(open: boolean) => Promise<unknown>} setOpen
 * @property {(settings: {dnd?: boolean, pinned?: boolean}) => Promise<unknown>} setSettings
 * @property {() => void} add opens the dialog that adds members
 * @property {(user: string) => Promise<unknown>} remove
 * @property {() => void} leave
 * @property {((user: string) => void) | null} write opens the chat with a member
 * @property {((user: string) => void) | null} card shows the card of a member instead
 * @property {(user: string, otherwise?: () => void) => void} person reports a click on a member to the application
 * @property {(member: Omit<import('./moderation.js').Offender, 'place'>) => import('./menu.js').Action[]} penalties what
 *   a moderator can do against a member
 * @property {(after?: string) => Promise<{users: import('./moderation.js').Penalties[], next?: string}>} listPenalties
 */

/** The key of the text that marks a member with each role. */
const ROLE_TAGS = new Map([['read', 'group.reader'], ['moderate', 'group.moderator']]);

export class GroupInfo {
  #body = h('div', { class: 'info' });
  #error = h('p', { class: 'error', role: 'alert' });
  #draw;
  /** When the mute of each muted member ends, ms. Only a moderator knows it. @type {Map<string, number>} */
  #mutes = new Map();

  /**
   * Opens the dialog. It closes when the user leaves the conversation, or is removed from it.
   *
   * @param {Ui} ui
   * @param {import('../model/store.js').Store} store
   * @param {import('../model/types.js').Conversation} conversation
   * @param {GroupActions} actions
   */
  constructor(ui, store, conversation, actions) {
    const { t } = ui;
    this.ui = ui;
    this.store = store;
    this.conversation = conversation;
    this.actions = actions;
    this.isRoom = conversation.kind === KIND.room;
    this.#draw = drawer(ui, (/** @type {Values} */ values) => this.#fill(values));
    this.dialog = dialog(ui, 'info-dialog', t(this.isRoom ? 'room.info' : 'group.info'), this.#error, this.#body);
    const draw = () => (store.conversations.has(conversation.key) && !store.people.isFormer(conversation) ? this.#update() : this.dialog.close());
    const update = () => ui.clicks.after(draw);
    store.addEventListener('change', update);
    this.dialog.addEventListener('close', () => store.removeEventListener('change', update));
    this.#update();
    this.#attempt(actions.load().then(() => this.#loadMutes()));
  }

  async #loadMutes() {
    if (this.store.people.group(this.conversation.key)?.role !== 'moderate') return;

    const mutes = new Map();
    let after;
    do {
      const { users, next } = await this.actions.listPenalties(after);
      for (const { id, muted } of users) if (muted) mutes.set(id, muted);
      after = next;
    } while (after);
    this.#mutes = mutes;
    this.#update();
  }

  /** @param {string} user */
  #penalties(user) {
    const muteChanged = () => void this.#attempt(this.#loadMutes());
    return this.actions.penalties({ user, isMuted: this.#mutes.has(user), muteChanged });
  }

  /** Shows the error if the action fails. @param {Promise<unknown>} action @returns {Promise<boolean>} whether it has succeeded */
  async #attempt(action) {
    fill(this.#error);
    try {
      await action;
      return true;
    } catch (e) {
      fill(this.#error, this.ui.explain(e));
      return false;
    }
  }

  /** Closes the dialog first, because the browser then moves the focus back. @param {() => void} action */
  #closeAnd(action) {
    this.dialog.close();
    action();
  }

  #update() {
    const group = this.store.people.group(this.conversation.key);
    const isRenaming = this.#body.querySelector('.rename') !== null;
    if (group && !isRenaming) this.#draw(this.values(group));
  }

  /** @param {Group} group */
  values(group) {
    const { ui, conversation, actions } = this;
    const { people, rights } = this.store;
    const { users, total, more, admin, open } = group;
    const isAdmin = admin === people.me.id;
    const canChange = conversation.kind === KIND.discussion && rights.mayWrite(conversation);
    const members = users.toSorted((a, b) => Number(b === admin) - Number(a === admin)).map((id) => ({
      person: people.person(id),
      isMe: id === people.me.id,
      tag: id === admin ? 'group.admin' : ROLE_TAGS.get(group.roles?.[id] ?? ''),
      isButton: Boolean(actions.card ?? actions.write) || ui.site.hasPersonButtons,
      canRemove: canChange && isAdmin,
      mutedUntil: this.#mutes.get(id),
      penalties: this.#penalties(id).map(({ label }) => label),
    }));
    return {
      peer: people.peer(conversation),
      count: total ? totalText(ui, conversation.kind, group) : '',
      dnd: conversation.dnd,
      pinned: conversation.pinned,
      hasOptions: ui.has('options'),
      canAdd: canChange && rights.mayDiscuss && (isAdmin || open),
      canChange, isAdmin, open, members, total, more,
    };
  }

  /** @param {Values} values */
  #fill(values) {
    const { t } = this.ui;
    refill(this.ui, this.#body, this.#head(values), this.#settings(values), this.#members(values), values.canChange && values.hasOptions && h('button', {
      type: 'button', class: 'leave', 'data-focus': 'leave', onclick: () => this.#closeAnd(this.actions.leave),
    }, icon('logout'), t('group.leave')));
  }

  /** @param {Values} values */
  #head({ peer, canChange, count }) {
    const { t, avatar } = this.ui;
    const title = h('div', { class: 'info-name' }, h('h3', {}, withDirection(fullName(peer))),
      canChange && iconButton('compose', t('group.rename'), () => this.#rename(title, peer.name), { 'data-focus': 'rename' }));
    return h('div', { class: 'info-head' }, avatar(peer, { size: 'large' }), title,
      h('p', { class: 'hint' }, count));
  }

  /** Replaces the name with a form. @param {HTMLElement} title @param {string} name */
  #rename(title, name) {
    const { t } = this.ui;
    const input = h('input', { type: 'text', value: name, maxlength: 60, 'aria-label': t('group.name') });
    const heading = [...title.children];
    const end = () => {
      fill(title, heading);
      this.#update();
      /** @type {HTMLElement | null} */ (this.#body.querySelector('[data-focus="rename"]'))?.focus();
    };
    fill(title, h('form', {
      class: 'rename',
      onsubmit: (/** @type {Event} */ e) => {
        e.preventDefault();
        const text = input.value.trim();
        end();
        if (text && text !== name) this.#attempt(this.actions.rename(text));
      },
      onkeydown: (/** @type {KeyboardEvent} */ e) => {
        if (e.key !== 'Escape' || isComposing(e)) return;
        e.preventDefault(); // the dialog stays open
        end();
      },
    }, input, h('button', { class: 'button primary' }, t('save'))));
    input.select();
  }

  /** @param {Values} values */
  #settings({ hasOptions, isAdmin, open, dnd, pinned }) {
    const { t } = this.ui;
    if (this.isRoom || !hasOptions) return null;
    /** @param {string} name @param {string} label @param {boolean} on @param {(on: boolean) => Promise<unknown>} set */
    const toggle = (name, label, on, set) => h('label', { class: 'switch' }, h('span', {}, label), h('input', {
      type: 'checkbox', role: 'switch', checked: on, 'data-focus': name,
      onchange: async (/** @type {{target: HTMLInputElement}} */ { target }) => {
        if (!(await this.#attempt(set(target.checked)))) target.checked = on;
      },
    }));
    const { actions } = this;
    return h('div', { class: 'switches' },
      toggle('dnd', t('setting.mute'), dnd, (on) => actions.setSettings({ dnd: on })),
      toggle('pinned', t('setting.pin'), pinned, (on) => actions.setSettings({ pinned: on })),
      isAdmin && toggle('open', t('group.open'), open, (on) => actions.setOpen(on)));
  }

  /** @param {Values} values */
  #members({ members, total, more, canAdd }) {
    const { t } = this.ui;
    return h('section', {},
      h('h3', {}, t('group.members')),
      canAdd && h('button', { type: 'button', class: 'start', 'data-focus': 'add', onclick: this.actions.add }, icon('invite'), t('group.add')),
      this.isRoom && members.length > 0 && members.length < total && h('p', { class: 'hint' }, t('room.newest', { n: members.length })),
      h('ul', { class: 'people' }, members.map((member) => this.#member(member))),
      more && h('button', { type: 'button', class: 'link', 'data-focus': 'more', onclick: () => this.#attempt(this.actions.load({ next: true })) }, t('more')));
  }

  /** @param {Values['members'][number]} member */
  #member({ person, isMe, tag, isButton, canRemove, mutedUntil, penalties }) {
    const { t, avatar } = this.ui;
    const { id } = person;
    const content = [
      avatar(person),
      h('span', { class: 'person-text' },
        h('span', { class: 'person-name' }, person.name, isMe && ` (${t('you')})`),
        h('span', { class: 'person-id' }, distinctId(person)),
        mutedUntil !== undefined && h('span', { class: 'hint' }, penaltyText(this.ui, 'mute', mutedUntil))),
      tag && h('span', { class: 'tag' }, t(tag)),
    ];
    const { write, card } = this.actions;
    const open = card ? () => card(id) : write && (() => this.#closeAnd(() => write(id)));
    const onclick = () => this.actions.person(id, open ?? undefined);
    const penalise = (/** @type {string} */ label) => this.#penalties(id).find((entry) => entry.label === label)?.run();
    if (isMe) return h('li', { class: 'member' }, h('span', { class: 'person' }, content));
    return h('li', { class: 'member' },
      isButton ? h('button', { type: 'button', class: 'person', 'data-focus': `user ${id}`, onclick }, content)
        : h('span', { class: 'person', onclick }, content),
      penalties.map((label, i) =>
        h('button', { type: 'button', class: 'link', 'aria-label': `${label} ${person.name}`, 'data-focus': `penalty ${i} ${id}`, onclick: () => penalise(label) }, label)),
      canRemove && iconButton('close', t('group.remove', { name: person.name }), async () => {
        if (await confirm(this.ui, t('group.remove.confirm', { name: person.name }), t('group.remove.yes'))) this.#attempt(this.actions.remove(id));
      }));
  }
}
