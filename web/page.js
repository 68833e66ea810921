/**
 * The page after the login: connects the services with the views, and renders what has changed.
 */

import { Actions, explain } from './actions.js';
import { countText, distinctId } from './format.js';
import { t } from './language.js';
import { messageActions } from './message-actions.js';
import { searchView } from './message-search.js';
import { preview } from './model/content.js';
import { keyOf, KIND } from './model/conversation.js';
import { Store } from './model/store.js';
import { Alerts } from './service/alerts.js';
import { Changes } from './service/changes.js';
import { Chat, code } from './service/chat.js';
import { Connection, ping } from './service/connection.js';
import { Groups } from './service/groups.js';
import { home } from './service/login.js';
import { Memory } from './service/memory.js';
import { Names } from './service/names.js';
import { Presence } from './service/presence.js';
import { Profile } from './service/profile.js';
import { Refresher } from './service/refresher.js';
import { Rooms, STORED as ROOMS } from './service/rooms.js';
import { Search } from './service/search.js';
import { Uploads } from './service/uploads.js';
import { session } from './storage.js';
import { Banner } from './view/banner.js';
import { Composer } from './view/composer.js';
import { replacedDialog } from './view/dialogs.js';
import { announce, avatar, byId, fill, setText, toast } from './view/dom.js';
import { drawHeader } from './view/header.js';
import { useClient } from './view/links.js';
import { ListView } from './view/list.js';
import { openMenu } from './view/menu.js';
import { player } from './view/player.js';
import { SettingsView } from './view/settings.js';
import { ThreadView } from './view/thread.js';

/** Pause after a failed request for the conversations, ms. */
const RETRY = 3000;

const narrow = matchMedia('(max-width: 719px)');

export class Page {
  store = new Store();
  root = byId('chat', HTMLElement);
  #queued = false;
  #stopped = false;
  /** The conversation to open as soon as the page has it: that of a notification, or the last one. */
  #wanted = '';
  /** Parts of the store that have changed since the last rendering. @type {Set<string>} */
  #stale = new Set();

  /**
   * @param {import('./model/types.js').Client} client
   * @param {import('./service/login.js').Login} account
   * @param {object} owner
   * @param {(user: string) => void} owner.accepted the server has accepted the token
   * @param {() => void} owner.logout
   * @param {(code: string) => void} owner.ended the server has ended the session
   */
  constructor(client, account, owner) {
    const { store } = this;
    this.client = client;
    this.account = account;
    this.owner = owner;
    this.chat = new Chat(client, store, () => this.#attention());
    this.changes = new Changes(client, store);
    this.names = new Names(client, store);
    this.groups = new Groups(client, store, this.names);
    this.rooms = new Rooms(client, store, session);
    this.memory = new Memory(store, account);
    this.connection = new Connection(client, () => ping(client.node?.url ?? ''));
    this.uploads = new Uploads(client, store, this.chat, this.connection);
    this.alerts = new Alerts(client);
    this.presence = new Presence(client, store);
    this.profile = new Profile(client, store);
    this.search = new Search(client, store);
    this.actions = new Actions(this);
    this.refresher = new Refresher({ ...this, visible: () => this.#attention() !== 'away' });
    client.addEventListener('unsent', (e) => this.#unsent(/** @type {CustomEvent} */ (e).detail));
    client.addEventListener('notificationclick', (e) => {
      const { kind, target } = /** @type {CustomEvent} */ (e).detail;
      if (target) this.#wanted = store.conversation(kind, target).key;
      this.#openWanted();
    });
    useClient(client, home());
  }

  /**
   * Logs in and shows the page. If there is a snapshot, it shows that at once. Rejects if the server refuses the token.
   *
   * @param {() => void} shown is called when the page is visible
   */
  async start(shown) {
    const connected = this.chat.connect(this.account.token);
    const early = this.memory.restoreSnapshot();
    if (early) this.#show(shown);
    await connected;
    this.owner.accepted(this.store.people.me.id);
    this.names.loadGroups();
    this.profile.load();
    await this.#load(early);
    await this.rooms.restore();
    if (early) this.memory.restoreDrafts(); // those of chatrooms
    else this.#show(shown);
    this.#openWanted();
    this.renderAll();
    this.alerts.renew();
    this.settings?.ask();
  }

  /** @param {boolean} patient whether to try again after an error */
  async #load(patient) {
    for (;;) {
      try {
        return await this.chat.refresh();
      } catch (e) {
        if (!patient || this.client.state === 'closed') throw e;
        await new Promise((resolve) => setTimeout(resolve, RETRY));
      }
    }
  }

  /** @param {() => void} shown */
  #show(shown) {
    this.#createViews();
    this.#listen();
    this.refresher.start();
    const last = this.memory.start();
    this.#wanted ||= last;
    this.root.hidden = false;
    shown();
    this.renderAll();
    this.#openWanted();
  }

  #openWanted() {
    if (this.list && this.store.conversations.has(this.#wanted)) this.open(this.#wanted);
  }

  /** Forgets what the next page would restore. @param {import('./service/login.js').Login} account */
  static forget(account) {
    session.removeItem(ROOMS);
    Memory.forget(account);
  }

  /** The server refuses the user for now. Removes the stored messages. Drafts, unsent messages and notifications stay. */
  suspend() {
    this.#stopServices();
    this.memory.dropSnapshot();
  }

  #stopServices() {
    this.#stopped = true;
    this.refresher.stop();
    this.presence.stop();
    this.changes.stop();
  }

  /** @param {{logout?: boolean}} [options] `logout`: also end the notifications */
  async stop({ logout = false } = {}) {
    this.#stopServices();
    if (logout) navigator.clearAppBadge?.().catch(() => {});
    if (logout) await this.client.disablePush(); // also if the page has not been connected
    await this.chat.stop();
  }

  /** Sends a message to the open conversation, and scrolls to it. @param {string} type @param {object} content */
  send(type, content) {
    if (this.thread) this.thread.stuck = true;
    this.chat.send(type, content);
  }

  #createViews() {
    const { store, chat, actions } = this;
    this.banner = new Banner(this.connection);
    this.list = new ListView({ list: byId('list', HTMLElement), search: byId('search', HTMLInputElement) }, store, {
      open: (key) => this.open(key, true),
      start: (key) => actions.start(key),
      remove: (key) => actions.hide(key),
      options: (key) => actions.options(key),
      create: () => actions.create(),
      find: (text) => this.search.find(text),
      incomplete: () => this.search.incomplete,
      hasMessages: () => this.search.hasMessages,
      messages: async (text) => (await searchView(this)).first(text),
      allMessages: (text) => this.searchMessages({ text }),
      more: () => actions.attempt(chat.loadConversations(store.nextConversations)),
      write: (user) => actions.write(user),
    });
    this.thread = new ThreadView(store, {
      older: () => chat.loadOlder(),
      newer: () => chat.loadNewer(),
      newest: () => chat.leavePast(),
      atEnd: () => this.#read(),
      ...messageActions(this),
    });
    this.settings = new SettingsView(this.alerts, explain, this.profile);
    this.composer = new Composer({
      send: (type, content) => this.send(type, content),
      attach: (key, files) => {
        if (this.thread) this.thread.stuck = true;
        for (const file of files) this.uploads.send(key, file);
      },
      record: (key, recording) => {
        if (this.thread) this.thread.stuck = true;
        this.uploads.sendRecording(key, recording);
      },
      typing: (what) => chat.sendTyping(what),
      draft: (key, draft) => this.memory.setDraft(key, draft),
      members: () => actions.mentionable(),
      loadMembers: () => this.groups.loadManyMembers(store.open).catch(() => {}),
      leave: () => this.close(),
      editLast: () => this.thread?.editLast(),
      reply: (key) => this.memory.reply(key),
      keepReply: (key, reply) => this.memory.setReply(key, reply),
    });
  }

  #listen() {
    const { store, client, chat, connection, actions } = this;
    store.addEventListener('change', (e) => this.#later(/** @type {CustomEvent} */ (e).detail));
    client.addEventListener('kick', (e) => this.#kicked(code(/** @type {CustomEvent} */ (e).detail)));
    connection.addEventListener('change', () => store.people.setAway(connection.lost));
    connection.addEventListener('change', () => this.#later({ part: 'thread', key: store.open })); // links to files name the node
    this.search.watch((id) => this.list?.outdate(id));
    chat.addEventListener('slow', () => connection.check());
    addEventListener('beforeunload', (e) => this.uploads.busy && !this.#stopped && e.preventDefault());
    addEventListener('offline', () => connection.check());
    chat.addEventListener('arrived', (e) => {
      const { message } = /** @type {CustomEvent} */ (e).detail;
      // The name of a new sender is being requested.
      setTimeout(() => this.#announce(message), store.people.knows(message.from) ? 0 : 500);
    });
    this.rooms.addEventListener('end', (e) => {
      const { target, reason } = /** @type {CustomEvent} */ (e).detail;
      toast(t(reason === 'closed' || reason === 'banned' ? `room.${reason}` : 'room.ended', { name: target }));
      if (!store.open && this.root.dataset.screen === 'thread') this.#leaveThread();
    });
    byId('new', HTMLElement).addEventListener('click', () => actions.create());
    byId('logout', HTMLElement).addEventListener('click', () => this.owner.logout());
    byId('back', HTMLElement).addEventListener('click', () => this.close());
    byId('options', HTMLElement).addEventListener('click', (e) => openMenu(/** @type {Element} */ (e.currentTarget), actions.options(store.open), t('thread.options')));
    addEventListener('focus', () => this.#read());
    addEventListener('focus', () => this.profile.load());
    this.profile.addEventListener('change', () => this.renderAll());
    addEventListener('blur', () => this.#away());
    document.addEventListener('visibilitychange', () => (document.hidden ? this.#away() : this.#read()));
    addEventListener('popstate', () => {
      if (narrow.matches && this.root.dataset.screen === 'thread') this.#leaveThread();
    });
    narrow.addEventListener('change', () => this.renderAll());
    document.addEventListener('keydown', (e) => {
      if (e.key === 'Escape' && !e.defaultPrevented && !document.querySelector('dialog[open]') && byId('log', HTMLElement).contains(document.activeElement)) this.composer?.focus();
    });
    setInterval(() => this.#later({ part: 'people', key: '' }), 60_000); // dates change at midnight
  }

  // ---- reading ----

  /** @returns {import('./service/chat.js').Attention} */
  #attention() {
    if (document.visibilityState !== 'visible' || !this.thread?.stuck || (narrow.matches && this.root.dataset.screen !== 'thread')) return 'away';
    return document.hasFocus() ? 'reading' : 'visible';
  }

  #read() {
    const c = this.store.conversations.get(this.store.open);
    if (!c || this.#attention() !== 'reading') return;
    // Messages that have arrived in the visible window need no divider, unless the user has to scroll up to them.
    if (c.unread && !this.thread?.shows(c.unread)) this.store.placeDivider(c.key);
    this.chat.markRead();
  }

  /** The user has read the messages below the divider. */
  #away() {
    const c = this.store.conversations.get(this.store.open);
    if (c && !c.unread) this.store.clearDivider(c.key);
  }

  /** Announces a message with a sound, and to screen readers. @param {import('./model/types.js').Message} m */
  #announce(m) {
    const { people, conversations } = this.store;
    const c = conversations.get(keyOf(m.kind, m.target));
    if (!c || (c.dnd && c.mention !== m.id)) return;
    if (c.key !== this.store.open || this.#attention() !== 'reading') this.alerts.sound();
    const group = m.kind === KIND.private || m.kind === KIND.system ? '' : people.peer(c).name;
    announce(t(group ? 'arrived.group' : 'arrived', { name: people.name(m.from), group, text: preview(m, t, people) }));
  }

  /** A message of an earlier page has failed. @param {{kind: number, target: string, error: Error}} message */
  async #unsent({ kind, target, error }) {
    if (kind === KIND.private) await this.names.load([target]);
    toast(t('unsent', { name: this.store.people.peer({ kind, target }).name, why: explain(error) }));
  }

  // ---- rendering ----

  /** Renders all changes of the next milliseconds at once. @param {{part: string, key: string}} change */
  #later({ part, key }) {
    if (part !== 'thread' || key === this.store.open) this.#stale.add(part);
    if (this.#queued || !this.#stale.size) return;
    this.#queued = true;
    setTimeout(() => {
      this.#queued = false;
      const stale = this.#stale;
      this.#stale = new Set();
      this.#draw(stale);
    }, 10);
  }

  /** @param {Set<string>} stale */
  #draw(stale) {
    const { store, actions } = this;
    if (stale.has('list') || stale.has('people')) this.list?.render();
    if (stale.has('thread') || stale.has('people')) {
      this.thread?.render();
      drawHeader(store, { info: () => actions.info(store.open), unblock: (user) => actions.block(user, false) });
      const c = store.conversations.get(store.open);
      if (c) this.composer?.open(c.key, store.people.peer(c).name, c.draft);
    }
    this.#drawLandmarks();
    const n = store.unread;
    const title = n ? `(${countText(n)}) ${t('app')}` : t('app');
    if (document.title !== title) {
      document.title = title;
      navigator.setAppBadge?.(n).catch(() => {}); // on the icon of the installed page
    }
    this.#read();
  }

  /** A narrow window shows one pane. That one is the main part, and has the top heading. */
  #drawLandmarks() {
    byId('side', HTMLElement).role = narrow.matches ? 'main' : 'navigation';
    byId('peer-name', HTMLElement).ariaLevel = narrow.matches ? '1' : null;
  }

  /** Renders everything, in the current language. */
  renderAll() {
    if (!this.list) return;
    this.list.reset();
    this.thread?.reset();
    this.banner?.render();
    const { me } = this.store.people;
    this.store.people.unnamed = t('group');
    fill(byId('me-avatar', HTMLElement), avatar(me, { size: 'small' }));
    setText(byId('me-name', HTMLElement), me.name);
    setText(byId('me-id', HTMLElement), distinctId(me));
    this.#draw(new Set(['thread']));
  }

  // ---- opening and closing ----

  /** @param {string} key @param {boolean} [write] move the focus to the text field @param {boolean} [searching] keep the results in the list */
  open(key, write = false, searching = false) {
    const c = this.store.conversations.get(key);
    if (!c) return;
    player().stop();
    if (!searching) this.list?.clearSearch();
    this.chat.openConversation(key);
    this.#wanted = '';
    this.memory.setOpen(key);
    if (narrow.matches && this.root.dataset.screen !== 'thread') history.pushState({ screen: 'thread' }, '');
    this.root.dataset.screen = 'thread';
    this.#draw(new Set(['list', 'thread']));
    if (write && !narrow.matches && c.kind !== KIND.system) this.composer?.focus();
    else if (narrow.matches) byId('log', HTMLElement).focus({ preventScroll: true });
  }

  /** Opens the dialog of the search. @param {{text?: string, key?: string}} start */
  searchMessages(start) {
    this.actions.attempt(searchView(this).then((view) => view.open(start)));
  }

  /** Opens the conversation of a message at its place. @param {import('./model/types.js').Message} m */
  openAt(m) {
    const { key } = this.store.conversation(m.kind, m.target);
    this.open(key, false, true);
    this.show(m.id, t('search.gone'));
  }

  /** Scrolls to a message of the open conversation. @param {string} id @param {string} gone shown if there is none */
  show(id, gone) {
    this.actions.attempt(this.chat.reach(id).then((result) => {
      if (result === 'found') this.thread?.show(id);
      else if (result === 'gone') toast(gone);
    }));
  }

  /** Returns to the list. */
  close() {
    if (narrow.matches && history.state?.screen === 'thread') history.back();
    else this.#leaveThread();
  }

  #leaveThread() {
    const key = this.store.open;
    this.composer?.discardRecording();
    this.root.dataset.screen = 'list';
    this.memory.setOpen('');
    player().stop();
    this.store.setOpen('');
    this.#draw(new Set(['list', 'thread']));
    this.list?.focus(key);
  }

  /** The server has ended the session. @param {string} why */
  #kicked(why) {
    if (why !== 'replaced') return this.owner.ended(why);
    replacedDialog(async () => {
      try {
        await this.client.connect(this.account.token);
        await this.rooms.restore();
      } catch (e) {
        this.#kicked(code(e));
      }
    });
  }
}
