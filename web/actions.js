/**
 * What users can do with conversations: start them, change their settings, leave them. Opens the dialogs and calls the
 * services.
 */

import { isFailure } from './base/errors.js';
import { fullName } from './format.js';
import { keyOf, KIND, parseKey } from './model/conversation.js';
import { hasCard, hasInfo } from './model/details.js';
import { EVERYBODY, matching } from './model/mentions.js';
import { canWrite } from './model/permission.js';
import { parts } from './parts.js';
import { explainOutside } from './chat/rooms.js';
import { confirm } from './view/dialogs.js';
import { siteActions } from './view/menu.js';

/** @typedef {import('./model/types.js').Conversation} Conversation */

/**
 * @typedef {import('./chat/assembly.js').Needs<'ui' | 'sdk' | 'host' | 'store' | 'views' | 'chat' | 'names' |
 *   'groups' | 'rooms' | 'search' | 'memory' | 'uploads' | 'unconfirmed' | 'navigation' | 'contacts' | 'features'>}
 *   Needs
 */

/** Users whose names are requested for the list of reactions. Further ones are listed with their ids. */
const NAMED_REACTORS = 1000;
/** Members whose names are requested again when the dialog of their group opens. */
const RENEWED_MEMBERS = 300;

export class Actions {
  /** @type {import('./view/search.js').SearchView | undefined} */
  #searchView;

  /** @param {Needs} page */
  constructor(page) {
    this.page = page;
    this.ui = page.ui;
    this.store = page.store;
    this.chat = page.chat;
    this.names = page.names;
    this.groups = page.groups;
    this.rooms = page.rooms;
    this.search = page.search;
  }

  /** Loads the dialogs, and opens one. @param {(dialogs: Awaited<ReturnType<typeof parts.dialogs>>) => unknown} open */
  withDialogs(open) {
    return this.page.navigation.whenLoaded(parts.dialogs(), open);
  }

  /** Loads the dialogs about contacts, and opens one. @param {(views: import('./chat/contacts.js').Views, contacts: import('./chat/contacts.js').Contacts) => unknown} open */
  #contactsDialog(open) {
    return this.page.contacts.use((contacts) => contacts.open((views) => open(views, contacts)));
  }

  async loadSearch() {
    const { SearchView } = await parts.search();
    return (this.#searchView ??= new SearchView(this.page));
  }

  /** Opens the dialog of the search. @param {{text?: string, key?: string}} start */
  searchMessages(start) {
    this.page.navigation.whenLoaded(this.loadSearch(), (view) => view.open(start));
  }

  /** Shows a user's card. @param {string} user @param {string} [key] the conversation in which the user appears */
  card(user, key) {
    this.page.contacts.use((contacts) => contacts.card(user, key));
  }

  /**
   * The user has clicked the picture or the name of a person. The application can handle that instead of the chat.
   *
   * @param {string} user
   * @param {string} key the conversation in which the person appears
   * @param {() => unknown} [otherwise] what the chat does; default: it shows the card, if there are cards
   */
  person(user, key, otherwise = () => this.page.contacts.isOffered && this.card(user, key)) {
    if (!this.ui.site.personClicked?.(user, key)) otherwise();
  }

  /** Opens the dialog for a friend request. @param {string} user */
  befriend(user) {
    this.#contactsDialog((views, contacts) => views.askFriend(contacts, user));
  }

  // ---- starting conversations ----

  /** Where the dialogs find people. @returns {import('./view/people-picker.js').PeopleSource} */
  get #source() {
    const { everybody } = this.page.host;
    return {
      suggest: async () => {
        const { people } = this.store;
        if (!everybody) {
          const chats = this.store.list().filter((c) => c.kind === KIND.private && !people.isNotes(c));
          return chats.map((c) => ({ ...people.person(c.target), online: people.isOnline(c.target) }));
        }
        const users = await everybody();
        people.add(users);
        return users.filter((p) => p.id !== people.me.id).sort((a, b) => Number(b.online) - Number(a.online) || a.name.localeCompare(b.name));
      },
      find: (text) => this.search.find(text),
      hint: () => this.ui.t(everybody ? 'new.nobody' : this.search.idsOnly || this.store.rights.forbids('lookup') ? 'new.search.id' : 'new.search'),
      idsOnly: () => this.search.idsOnly,
      incomplete: () => this.search.incomplete,
      friends: async () => (this.page.sdk.contacts.settings?.friends_only ? this.page.contacts.loaded?.friends.ids() : undefined),
    };
  }

  /** The conversations to which the user can forward a message: recent ones, groups, and users that the search finds. */
  get receivers() {
    const { store } = this;
    const notes = { key: keyOf(KIND.private, store.people.me.id) };
    const keys = () => [...store.list().filter((c) => canWrite(store, c)), ...store.people.groups(), notes].map((c) => c.key);
    const choices = (/** @type {string[]} */ all) => this.#choices(all.filter((key) => store.rights.mayWrite(parseKey(key))));
    return {
      ...this.#source,
      suggest: async () => choices(keys()),
      find: async (/** @type {string} */ text) => {
        const known = matching(this.#choices(keys()), text).map((c) => c.id);
        // The known conversations need no connection.
        const nobody = (/** @type {unknown} */ e) => (isFailure(e) && !known.length ? Promise.reject(e) : []);
        const users = this.ui.has('new-chat') ? await this.search.find(text).catch(nobody) : [];
        return choices([...known, ...users.map((p) => keyOf(KIND.private, p.id))]);
      },
    };
  }

  /** Conversations in the form that the dialogs list. @param {string[]} keys */
  #choices(keys) {
    return [...new Set(keys)].map((key) => {
      const peer = this.store.people.peer(parseKey(key));
      return { ...peer, name: fullName(peer), id: key, peer };
    });
  }

  #myGroups() {
    const { people } = this.store;
    const loaded = this.names.loadGroups().then(() => {
      if (this.names.groupsFailure && !people.groupKeys().length) throw this.names.groupsFailure;
    });
    const all = () => loaded.then(() => this.#choices(people.groups().map((g) => g.key).filter((key) => !people.isPair(parseKey(key)))));
    const source = { suggest: all, find: async (/** @type {string} */ text) => matching(await all(), text), hint: () => this.ui.t('new.groups.none') };
    return { ...this.#source, ...source, incomplete: () => false };
  }

  listGroups() {
    this.withDialogs((dialogs) => dialogs.myGroups(this.ui, this.#myGroups(), (key) => this.start(key)));
  }

  create() {
    const { ui, page, store: { people, rights } } = this;
    const mayWrite = (/** @type {string} */ target) => rights.mayWrite({ kind: KIND.private, target });
    const mayJoin = page.contacts.isOffered && rights.mayJoinGroups;
    const isHosted = mayJoin && page.sdk.contacts.settings?.create_groups;
    this.withDialogs((dialogs) => dialogs.newChat(ui, rights.mayFindPeople ? this.#source : null, {
      write: (user) => this.write(user),
      mayWrite,
      notes: mayWrite(people.me.id) ? () => this.write(people.me.id) : undefined,
      group: !isHosted && !rights.mayDiscuss ? undefined : () => {
        if (isHosted) return this.#contactsDialog((views, contacts) => views.newGroup(contacts));
        return dialogs.newGroup(ui, this.#source, people, async (name, users) => {
          const key = await this.groups.create(name, users);
          return () => page.navigation.open(key, 'field');
        });
      },
      groups: () => dialogs.myGroups(ui, this.#myGroups(), (key) => this.start(key)),
      link: mayJoin ? () => this.#contactsDialog((views, contacts) => views.pasteLink(contacts)) : undefined,
      room: !rights.mayEnterRooms ? undefined : () => dialogs.joinRoom(ui, rights, {
        join: async (name) => {
          const key = await this.rooms.join(name);
          return () => page.navigation.open(key, 'field');
        },
        whyOutside: (name, cause) => explainOutside(page, name, cause)?.text,
      }),
    }));
  }

  /** Opens the chat with a user. @param {string} user */
  write(user) {
    this.start(keyOf(KIND.private, user));
  }

  /** Opens a conversation, and adds it to the list. @param {string} key */
  start(key) {
    if (!this.conversation(key).last) this.store.touch(key, Date.now());
    this.page.navigation.open(key, 'field');
  }

  /** Creates the conversation in the store if it is not there. @param {string} key */
  conversation(key) {
    const { kind, target } = parseKey(key);
    return this.store.conversation(kind, target);
  }

  // ---- groups ----

  /** Members of the open group whom a message can mention. */
  mentionable() {
    const { people, open, conversations, rights } = this.store;
    const c = conversations.get(open);
    if (!c || !people.showsMembers(c)) return [];
    const writers = this.store.thread(open).items.map((i) => i.from).reverse();
    const ids = new Set([...writers, ...(people.group(open)?.users ?? [])]);
    ids.delete(people.me.id);
    const members = [...ids].map((id) => ({ ...people.own(id), name: people.publicName(id, open), alias: people.remark(id) }));
    if (!rights.mayMentionAll(people.group(open))) return members;
    return [{ id: EVERYBODY, name: this.ui.t('mention.all'), portrait: '', symbol: /** @type {const} */ ('people') }, ...members];
  }

  /** Shows who has read a message. @param {import('./model/types.js').Item} item */
  readers(item) {
    const key = keyOf(item.kind, item.target);
    const { people } = this.store;
    const load = async () => {
      await Promise.all([this.chat.marks.loadReaders(item), this.groups.loadMembers(key)]);
      await this.groups.loadManyMembers(key);
      await this.names.load(item.readers?.users ?? []);
    };
    this.page.navigation.whenLoaded(Promise.all([parts.dialogs(), load()]), ([{ showReaders }]) => {
      const readers = item.readers ?? { users: [], total: 0 };
      const others = (people.group(key)?.users ?? []).filter((id) => id !== people.me.id && !readers.users.includes(id));
      showReaders(this.ui, people, readers, others);
    });
  }

  /** Shows who has reacted to a message. @param {import('./model/types.js').Item} item */
  reactors({ reactions = [] }) {
    const named = this.names.load(reactions.flatMap(({ users }) => users).slice(0, NAMED_REACTORS));
    this.page.navigation.whenLoaded(Promise.all([parts.dialogs(), named]), ([{ showReactors }]) => showReactors(this.ui, this.store.people, reactions));
  }

  /** Shows the members and settings of a group or chatroom. @param {string} key */
  info(key) {
    const c = this.store.conversations.get(key);
    if (!c || !hasInfo(this.store, c)) return;
    const { page } = this;
    this.names.renewUsers(this.store.people.group(key)?.users.slice(0, RENEWED_MEMBERS) ?? []);
    if (c.kind !== KIND.group || !page.sdk.contacts.settings) return this.#plainInfo(c);
    const hosted = (/** @type {import('./chat/contacts.js').Contacts} */ contacts) => Promise.resolve(this.store.people.group(key)?.hosted ?? contacts.hosted.get(key));
    page.contacts.use((contacts) => page.navigation.whenLoaded(hosted(contacts), (group) => (group ? contacts.open((views) => views.showPanel(contacts, key)) : this.#plainInfo(c))));
  }

  /** The dialog of a conversation without an owner. @param {Conversation} c */
  #plainInfo(c) {
    const { ui, groups, rooms } = this;
    const { key } = c;
    this.withDialogs(({ GroupInfo, addMembers }) => new GroupInfo(ui, this.store, c, {
      load: (options) => (c.kind === KIND.room ? rooms.loadMembers(c.target).then((users) => this.names.load(users)) : groups.loadMembers(key, options)),
      rename: (name) => groups.change(key, { name }),
      setOpen: (open) => groups.change(key, { open }),
      setSettings: (settings) => this.chat.settings.setSettings(key, settings),
      add: () => addMembers(ui, this.#source, new Set(this.store.people.group(key)?.users), (users) => groups.add(key, users)),
      remove: (user) => groups.remove(key, user),
      leave: () => this.#leave(c),
      write: this.page.store.only || !ui.has('new-chat') ? null : (user) => this.write(user),
      card: this.page.contacts.isOffered ? (user) => this.card(user) : null,
      person: (user, otherwise) => this.person(user, key, otherwise),
      penalties: (offender) => this.page.features.menuEntries('member', { place: c, ...offender }),
      listPenalties: (after) => this.page.sdk.moderation.penalties(c, { after }),
    }));
  }

  // ---- settings ----

  /** The menu of a conversation. @param {string} key @returns {import('./view/menu.js').Action[]} */
  options(key) {
    const { ui, store, chat } = this;
    const { only } = store;
    const { t } = ui;
    const c = store.conversations.get(key);
    if (!c || !ui.has('options')) return [];
    const partner = store.people.partner(c);
    const actions = siteActions(ui.site.conversationActions(key));
    const person = partner || store.people.formerPartner(c);
    const reports = person ? this.page.features.menuEntries('person', person) : [];
    const isAbsent = store.people.isProposed(key) || store.isRemoved(c) || store.people.isUnavailable(c);
    if (isAbsent) return [...actions, ...(this.page.views.settings?.alertActions() ?? []), ...reports];
    if (hasInfo(store, c)) actions.push({ label: t(c.kind === KIND.room ? 'room.info' : 'group.info'), icon: 'info', run: () => this.info(key) });
    if (hasCard(store, c) && this.page.contacts.isOffered) actions.push({ label: t('card'), icon: 'person', run: () => this.card(partner) });
    if (this.search.hasMessages && ui.has('search')) actions.push({ label: t('search.title'), icon: 'search', run: () => this.searchMessages({ key }) });
    actions.push({ label: t('gallery.title'), icon: 'image', run: () => this.#gallery(c) });
    if (only) actions.push(...(this.page.views.settings?.alertActions() ?? []));
    actions.push(...this.page.features.menuEntries('conversation', c));
    if (c.kind === KIND.room) return only ? actions : [...actions, { label: t('room.leave'), icon: 'logout', danger: true, run: () => this.#leave(c) }];
    if (!only && c.last && !c.isUnlisted && !c.unread && !c.isMarkedUnread) actions.push({ label: t('list.mark'), icon: 'chat', run: () => this.#change(this.#markUnread(key)) });
    if (!only) actions.push({ label: t(c.pinned ? 'setting.unpin' : 'setting.pin'), icon: 'pushpin', run: () => this.#change(chat.settings.setSettings(key, { pinned: !c.pinned })) });
    actions.push({ label: t(c.dnd ? 'setting.unmute' : 'setting.mute'), icon: c.dnd ? 'bell' : 'mute', run: () => this.#change(chat.settings.setSettings(key, { dnd: !c.dnd })) });
    if (hasCard(store, c) && store.rights.mayBlock) {
      const blocked = store.people.blocked.has(partner);
      const label = blocked ? t('thread.unblock') : t('thread.block', { name: store.people.name(partner) });
      actions.push({ label, icon: 'block', danger: !blocked, run: () => this.block(partner, !blocked) });
    }
    actions.push(...reports);
    if (!only) actions.push({ label: t('list.remove'), icon: 'trash', danger: true, run: () => this.hide(key) });
    if (!store.rights.mayWrite(c)) return actions;
    if (c.kind === KIND.discussion && !store.people.isFormer(c)) actions.push({ label: t('group.leave'), icon: 'logout', danger: true, run: () => this.#leave(c) });
    if (store.people.group(key)?.isHosted) actions.push({ label: t('group.leave'), icon: 'logout', danger: true, run: () => this.#leaveHosted(key) });
    return actions;
  }

  /** Reports the error of a change. Until the node has confirmed it, the page warns before it is left. @param {Promise<unknown>} request */
  #change(request) {
    return this.ui.attempt(this.page.unconfirmed.add(request));
  }

  /** The open conversation closes, because the user wants to come back to it. @param {string} key */
  async #markUnread(key) {
    await this.chat.settings.markUnread(key);
    if (this.store.open === key) this.page.navigation.close();
  }

  /** @param {string} key */
  #leaveHosted(key) {
    this.#contactsDialog((views, contacts) => this.page.navigation.whenLoaded(contacts.hosted.get(key), (group) => group && views.leaveGroup(contacts, group)));
  }

  /** @param {Conversation} c */
  #gallery(c) {
    this.page.navigation.whenLoaded(parts.pictures(), ({ Gallery }) => new Gallery(this.ui, async (types, before) => {
      const page = await this.search.ofTypes(c, types, before);
      await this.names.load(page.messages.map((m) => m.from));
      return page;
    }, this.store.people));
  }

  /** Leaves a group or chatroom. @param {Conversation} c */
  async #leave(c) {
    const { t } = this.ui;
    const { name } = this.store.people.peer(c);
    const isRoom = c.kind === KIND.room;
    const { uploads } = this.page;
    const question = [!isRoom && t('group.leave.confirm', { name }), uploads.unsent(c.key).length && t('files.unsent')].filter(Boolean).join(' ');
    if (question && !(await confirm(this.ui, question, t(isRoom ? 'room.leave' : 'group.leave')))) return;
    await this.#discard(c.key, () => (isRoom ? this.rooms.leave(c.target) : this.groups.leave(c.key)));
  }

  /** The user has left a hosted group. @param {string} key */
  left(key) {
    return this.#discard(key, () => this.groups.left(key));
  }

  /** Drops what the user has not sent to a conversation, and closes it. @param {string} key @param {() => Promise<unknown>} remove removes it from the list */
  async #discard(key, remove) {
    const { page, store } = this;
    page.uploads.discard(key);
    const wasOpen = store.open === key;
    page.memory.setDraft(key, '');
    await this.#change(remove());
    if (wasOpen && !store.open && !page.navigation.close()) page.navigation.open(this.conversation(key).key);
  }

  /** @param {string} key */
  async hide(key) {
    const c = this.store.conversations.get(key);
    if (!c) return;
    if (c.kind === KIND.room) return this.#leave(c);
    const { t } = this.ui;
    const hasFailed = this.page.uploads.unsent(key).some(({ state }) => state === 'failed');
    if (hasFailed && !(await confirm(this.ui, t('files.unsent'), t('list.remove')))) return;

    const wasOpen = this.store.open === key;
    this.page.memory.setDraft(key, '');
    this.page.uploads.discardFailed(key);
    await this.#change(this.chat.settings.removeConversation(key).then(() => this.ui.toast(this.ui.t('list.removed'))));
    if (wasOpen && !this.store.open) this.page.navigation.close();
  }

  /** @param {string} user @param {boolean} blocked */
  async block(user, blocked) {
    const { t } = this.ui;
    const name = this.store.people.name(user);
    if (blocked && !(await confirm(this.ui, t('thread.block.confirm', { name }), t('thread.block', { name })))) return;
    await this.#change(this.chat.settings.setBlocked(user, blocked));
  }
}
