/**
 * The dialog with the members and settings of a group, discussion or chatroom.
 */

import { distinctId } from '../format.js';
import { KIND } from '../model/conversation.js';
import { confirm, dialog } from './dialogs.js';
import { fill, h, icon, iconButton, isComposing } from './dom.js';
import { totalText } from './header.js';
import { fullName } from './thread/subject.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/types.js').Group} Group */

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
 * @property {(user: string) => import('./menu.js').Action[]} penalties what a moderator can do against a member
 */

export class GroupInfo {
  #body = h('div', { class: 'info' });
  #error = h('p', { class: 'error', role: 'alert' });
  /** What the dialog shows, as JSON. */
  #shown = '';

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
    /** Whether it is a discussion that the user can change. */
    this.isDiscussion = conversation.kind === KIND.discussion && store.rights.mayWrite(conversation);
    this.dialog = dialog(ui, 'info-dialog', t(this.isRoom ? 'room.info' : 'group.info'), this.#error, this.#body);
    const draw = () => (store.conversations.has(conversation.key) && !store.people.isFormer(conversation) ? this.#update() : this.dialog.close());
    const update = () => ui.clicks.after(draw);
    store.addEventListener('change', update);
    this.dialog.addEventListener('close', () => store.removeEventListener('change', update));
    this.#update();
    this.#attempt(actions.load());
  }

  /** Shows the error if the action fails. @param {Promise<unknown>} action */
  async #attempt(action) {
    fill(this.#error);
    try {
      await action;
    } catch (e) {
      fill(this.#error, this.ui.explain(e));
      this.#update(true); // a switch returns to its previous position
    }
  }

  /** Closes the dialog first, because the browser then moves the focus back. @param {() => void} action */
  #closeAnd(action) {
    this.dialog.close();
    action();
  }

  /** @param {boolean} [always] also if nothing has changed */
  #update(always = false) {
    const { t } = this.ui;
    const { store, conversation: { key, dnd, pinned } } = this;
    const group = store.people.group(key);
    if (!group || this.#body.querySelector('.rename')) return; // the user is changing the name
    const shown = JSON.stringify([group, dnd, pinned, group.users.map((id) => store.people.person(id))]);
    if (shown === this.#shown && !always) return;
    this.#shown = shown;
    const focus = this.ui.focused?.getAttribute('data-focus');
    fill(this.#body, this.#head(group), this.#settings(group), this.#members(group), this.isDiscussion && this.ui.has('options') && h('button', {
      type: 'button', class: 'leave', 'data-focus': 'leave', onclick: () => this.#closeAnd(this.actions.leave),
    }, icon('logout'), t('group.leave')));
    const next = focus && this.#body.querySelector(`[data-focus="${CSS.escape(focus)}"]`);
    if (next instanceof HTMLElement) next.focus({ preventScroll: true });
  }

  /** @param {Group} group */
  #head(group) {
    const { t, avatar } = this.ui;
    const peer = this.store.people.peer(this.conversation);
    const title = h('div', { class: 'info-name' }, h('h3', {}, fullName(peer)),
      this.isDiscussion && iconButton('compose', t('group.rename'), () => this.#rename(title, peer.name), { 'data-focus': 'rename' }));
    return h('div', { class: 'info-head' }, avatar(peer, { size: 'large' }), title,
      h('p', { class: 'hint' }, group.total ? totalText(this.ui, this.conversation.kind, group) : ''));
  }

  /** Replaces the name with a form. @param {HTMLElement} title @param {string} name */
  #rename(title, name) {
    const { t } = this.ui;
    const input = h('input', { type: 'text', value: name, maxlength: 60, 'aria-label': t('group.name') });
    const end = () => {
      fill(title);
      this.#update(true);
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

  /** @param {Group} group */
  #settings({ admin, open }) {
    const { t } = this.ui;
    if (this.isRoom || !this.ui.has('options')) return null;
    /** @param {string} name @param {string} label @param {boolean} on @param {(on: boolean) => Promise<unknown>} set */
    const toggle = (name, label, on, set) => h('label', { class: 'switch' }, h('span', {}, label), h('input', {
      type: 'checkbox', role: 'switch', checked: on, 'data-focus': name,
      onchange: (/** @type {Event} */ e) => this.#attempt(set(/** @type {HTMLInputElement} */ (e.target).checked)),
    }));
    const { actions, conversation: { dnd, pinned } } = this;
    return h('div', { class: 'switches' },
      toggle('dnd', t('setting.mute'), dnd, (on) => actions.setSettings({ dnd: on })),
      toggle('pinned', t('setting.pin'), pinned, (on) => actions.setSettings({ pinned: on })),
      admin === this.store.people.me.id && toggle('open', t('group.open'), open, (on) => actions.setOpen(on)));
  }

  /** @param {Group} group */
  #members({ users, total, more, admin, open }) {
    const { t } = this.ui;
    const { rights } = this.store;
    const isAdmin = admin === this.store.people.me.id;
    const sorted = [...users].sort((a, b) => Number(b === admin) - Number(a === admin));
    return h('section', {},
      h('h3', {}, t('group.members')),
      this.isDiscussion && rights.mayDiscuss && (isAdmin || open) && h('button', { type: 'button', class: 'start', 'data-focus': 'add', onclick: this.actions.add }, icon('invite'), t('group.add')),
      this.isRoom && users.length > 0 && users.length < total && h('p', { class: 'hint' }, t('room.newest', { n: users.length })),
      h('ul', { class: 'people' }, ...sorted.map((id) => this.#member(id, admin))),
      more && h('button', { type: 'button', class: 'link', 'data-focus': 'more', onclick: () => this.#attempt(this.actions.load({ next: true })) }, t('more')));
  }

  /** @param {string} id @param {string} admin */
  #member(id, admin) {
    const { t, avatar } = this.ui;
    const { people } = this.store;
    const person = people.person(id);
    const isMe = id === people.me.id;
    const content = [
      avatar(person),
      h('span', { class: 'person-text' },
        h('span', { class: 'person-name' }, person.name, isMe && ` (${t('you')})`),
        h('span', { class: 'person-id' }, distinctId(person))),
      id === admin && h('span', { class: 'tag' }, t('group.admin')),
    ];
    const { write, card } = this.actions;
    const open = card ? () => card(id) : write && (() => this.#closeAnd(() => write(id)));
    const onclick = () => this.actions.person(id, open ?? undefined);
    if (isMe) return h('li', { class: 'member' }, h('span', { class: 'person' }, content));
    return h('li', { class: 'member' },
      open || this.ui.site.hasPersonButtons ? h('button', { type: 'button', class: 'person', 'data-focus': `user ${id}`, onclick }, content)
        : h('span', { class: 'person', onclick }, content),
      this.actions.penalties(id).map(({ label, run }) =>
        h('button', { type: 'button', class: 'link', 'aria-label': `${label} ${person.name}`, 'data-focus': `${label} ${id}`, onclick: run }, label)),
      this.isDiscussion && admin === people.me.id && iconButton('close', t('group.remove', { name: person.name }), async () => {
        if (await confirm(this.ui, t('group.remove.confirm', { name: person.name }), t('group.remove.yes'))) this.#attempt(this.actions.remove(id));
      }));
  }
}
