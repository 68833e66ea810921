/**
 * What users can do with conversations: start them, change their settings, leave them. Opens the dialogs and calls the
 * services.
 */

import { errorText, t } from './language.js';
import { hasMembers, keyOf, KIND, parseKey } from './model/conversation.js';
import { EVERYBODY, matching } from './model/mentions.js';
import { code } from './service/chat.js';
import { devUsers } from './service/login.js';
import { confirm } from './view/dialogs.js';
import { toast } from './view/dom.js';
import { Gallery } from './view/gallery.js';
import { GroupInfo } from './view/group-info.js';
import { canWrite, hasInfo } from './view/header.js';
import { addMembers, joinRoom, myGroups, newChat, newGroup } from './view/new-chat.js';
import { showReaders } from './view/readers.js';

/** @typedef {import('./model/types.js').Conversation} Conversation */

/** @param {unknown} e */
export const explain = (e) => errorText(code(e), e instanceof Error ? e.message : '');

export class Actions {
  /** @param {import('./page.js').Page} page with its services */
  constructor(page) {
    this.page = page;
    this.store = page.store;
    this.chat = page.chat;
    this.names = page.names;
    this.groups = page.groups;
    this.rooms = page.rooms;
    this.search = page.search;
  }

  /** Reports the error if the action fails. @param {Promise<unknown>} action */
  attempt(action) {
    return action.catch((e) => toast(explain(e)));
  }

  // ---- starting conversations ----

  /** Where the dialogs find people. @returns {import('./view/people-picker.js').PeopleSource} */
  get #source() {
    return {
      suggest: async () => {
        const { people } = this.store;
        if (!this.page.account.dev) {
          const chats = this.store.list().filter((c) => c.kind === KIND.private);
          return chats.map((c) => ({ ...people.person(c.target), online: people.isOnline(c.target) }));
        }
        const users = await devUsers();
        people.add(users);
        return users.filter((p) => p.id !== people.me.id).sort((a, b) => Number(b.online) - Number(a.online) || a.name.localeCompare(b.name));
      },
      find: (text) => this.search.find(text),
      hint: () => t(this.page.account.dev ? 'new.nobody' : this.search.idsOnly ? 'new.search.id' : 'new.search'),
      idsOnly: () => this.search.idsOnly,
      incomplete: () => this.search.incomplete,
      explain,
    };
  }

  /** The conversations to which the user can forward a message: recent ones, groups, and users that the search finds. */
  get receivers() {
    const { store } = this;
    const keys = () => [...store.list().filter((c) => canWrite(store, c)), ...store.people.groups()].map((c) => c.key);
    return {
      ...this.#source,
      suggest: async () => this.#choices(keys()),
      find: async (/** @type {string} */ text) => {
        const users = await this.search.find(text).catch(() => []); // the known conversations need no connection
        return this.#choices([...matching(this.#choices(keys()), text).map((c) => c.id), ...users.map((p) => keyOf(KIND.private, p.id))]);
      },
    };
  }

  /** Conversations in the form that the dialogs list. @param {string[]} keys */
  #choices(keys) {
    return [...new Set(keys)].map((key) => {
      const peer = this.store.people.peer(parseKey(key));
      return { ...peer, id: key, peer };
    });
  }

  #myGroups() {
    const loaded = this.names.loadGroups();
    const all = () => loaded.then(() => this.#choices(this.store.people.groups().map((g) => g.key)));
    const source = { suggest: all, find: async (/** @type {string} */ text) => matching(await all(), text), hint: () => t('new.groups.none') };
    myGroups({ ...this.#source, ...source, incomplete: () => false }, (key) => this.start(key));
  }

  create() {
    newChat(this.#source, {
      write: (user) => this.write(user),
      group: () => newGroup(this.#source, this.store.people.me.name, async (name, users) => {
        const key = await this.groups.create(name, users);
        return () => this.page.open(key, true);
      }),
      groups: () => this.#myGroups(),
      room: () => joinRoom(async (name) => {
        const key = await this.rooms.join(name);
        return () => this.page.open(key, true);
      }, explain),
    });
  }

  /** Opens the chat with a user. @param {string} user */
  write(user) {
    this.start(keyOf(KIND.private, user));
  }

  /** Opens a conversation, and adds it to the list. @param {string} key */
  start(key) {
    if (!this.conversation(key).last) this.store.touch(key, Date.now());
    this.page.open(key, true);
  }

  /** Creates the conversation in the store if it is not there. @param {string} key */
  conversation(key) {
    const { kind, target } = parseKey(key);
    return this.store.conversation(kind, target);
  }

  // ---- groups ----

  /** Members of the open group whom a message can mention. */
  mentionable() {
    const { people, open, conversations } = this.store;
    const c = conversations.get(open);
    if (!c || !hasMembers(c)) return [];
    const writers = this.store.thread(open).items.map((i) => i.from).reverse();
    const ids = new Set([...writers, ...(people.group(open)?.users ?? [])]);
    ids.delete(people.me.id);
    return [{ id: EVERYBODY, name: t('mention.all'), portrait: '', symbol: /** @type {const} */ ('people') }, ...[...ids].map((id) => people.person(id))];
  }

  /** Shows who has read a message. @param {import('./model/types.js').Item} item */
  async readers(item) {
    const key = keyOf(item.kind, item.target);
    await Promise.all([this.chat.loadReaders(item), this.groups.loadMembers(key)]);
    await this.groups.loadManyMembers(key);
    const { people } = this.store;
    const readers = item.readers ?? { users: [], total: 0 };
    await this.names.load(readers.users);
    const others = (people.group(key)?.users ?? []).filter((id) => id !== people.me.id && !readers.users.includes(id));
    showReaders(people, readers, others);
  }

  /** Shows the members and settings of a group or chatroom. @param {string} key */
  info(key) {
    const c = this.store.conversations.get(key);
    if (!c || !hasInfo(this.store, c)) return;
    const { groups, rooms } = this;
    new GroupInfo(this.store, c, {
      load: (options) => (c.kind === KIND.room ? rooms.loadMembers(c.target).then((users) => this.names.load(users)) : groups.loadMembers(key, options)),
      rename: (name) => groups.change(key, { name }),
      setOpen: (open) => groups.change(key, { open }),
      setSettings: (settings) => this.chat.setSettings(key, settings),
      add: () => addMembers(this.#source, new Set(this.store.people.group(key)?.users), (users) => groups.add(key, users)),
      remove: (user) => groups.remove(key, user),
      leave: () => this.#leave(c),
      write: (user) => this.write(user),
      explain,
    });
  }

  // ---- settings ----

  /** The menu of a conversation. @param {string} key @returns {import('./view/menu.js').Action[]} */
  options(key) {
    const { store, chat } = this;
    const c = store.conversations.get(key);
    if (!c) return [];
    /** @type {import('./view/menu.js').Action[]} */
    const actions = [];
    if (hasInfo(store, c)) actions.push({ label: t(c.kind === KIND.room ? 'room.info' : 'group.info'), icon: 'info', run: () => this.info(key) });
    if (this.search.hasMessages) actions.push({ label: t('search.title'), icon: 'search', run: () => this.page.searchMessages({ key }) });
    actions.push({ label: t('gallery.title'), icon: 'image', run: () => this.#gallery(c) });
    if (c.kind === KIND.room) return [...actions, { label: t('room.leave'), icon: 'logout', danger: true, run: () => this.#leave(c) }];
    actions.push({ label: t(c.pinned ? 'setting.unpin' : 'setting.pin'), icon: 'pushpin', run: () => this.attempt(chat.setSettings(key, { pinned: !c.pinned })) });
    actions.push({ label: t(c.dnd ? 'setting.unmute' : 'setting.mute'), icon: c.dnd ? 'bell' : 'mute', run: () => this.attempt(chat.setSettings(key, { dnd: !c.dnd })) });
    if (c.kind === KIND.private) {
      const blocked = store.people.blocked.has(c.target);
      const label = blocked ? t('thread.unblock') : t('thread.block', { name: store.people.name(c.target) });
      actions.push({ label, icon: 'block', danger: !blocked, run: () => this.block(c.target, !blocked) });
    }
    actions.push({ label: t('list.remove'), icon: 'trash', danger: true, run: () => this.hide(key) });
    if (c.kind === KIND.discussion && !store.people.isFormer(c)) actions.push({ label: t('group.leave'), icon: 'logout', danger: true, run: () => this.#leave(c) });
    return actions;
  }

  /** @param {Conversation} c */
  #gallery(c) {
    new Gallery(async (types, before) => {
      const page = await this.search.ofTypes(c, types, before);
      await this.names.load(page.messages.map((m) => m.from));
      return page;
    }, this.store.people, explain);
  }

  /** Leaves a group or chatroom. @param {Conversation} c */
  async #leave(c) {
    const { name } = this.store.people.peer(c);
    const isRoom = c.kind === KIND.room;
    const { uploads } = this.page;
    const question = [!isRoom && t('group.leave.confirm', { name }), uploads.unsent(c.key).length && t('files.unsent')].filter(Boolean).join(' ');
    if (question && !(await confirm(question, t(isRoom ? 'room.leave' : 'group.leave')))) return;
    for (const item of uploads.unsent(c.key)) uploads.drop(item);
    const wasOpen = this.store.open === c.key;
    this.page.memory.setDraft(c.key, '');
    await this.attempt(isRoom ? this.rooms.leave(c.target) : this.groups.leave(c.key));
    if (wasOpen && !this.store.open) this.page.close();
  }

  /** @param {string} key */
  async hide(key) {
    const c = this.store.conversations.get(key);
    if (!c) return;
    if (c.kind === KIND.room) return this.#leave(c);
    const wasOpen = this.store.open === key;
    this.page.memory.setDraft(key, '');
    await this.attempt(this.chat.removeConversation(key).then(() => toast(t('list.removed'))));
    if (wasOpen && !this.store.open) this.page.close();
  }

  /** @param {string} user @param {boolean} blocked */
  async block(user, blocked) {
    const name = this.store.people.name(user);
    if (blocked && !(await confirm(t('thread.block.confirm', { name }), t('thread.block', { name })))) return;
    await this.attempt(this.chat.setBlocked(user, blocked));
  }
}
