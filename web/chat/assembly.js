/**
 * The chat after the login, in the page and in the element: connects the services with the views, and renders what has changed.
 */

import { Client } from '../../sdk/js/api/client.js';
import { Actions } from '../actions.js';
import { Calling } from './calling.js';
import { distinctId } from '../format.js';
import { messageActions } from './message-actions.js';
import { usersIn } from '../model/content.js';
import { keyOf, KIND, parseKey } from '../model/conversation.js';
import { Rights } from '../model/rights.js';
import { Store } from '../model/store.js';
import { parts } from '../parts.js';
import { withdrawQuotes } from './quotes.js';
import { Reading } from './reading.js';
import { followRooms, leaveWhenSent } from './rooms.js';
import { Alerts } from '../service/alerts.js';
import { Changes } from '../service/changes.js';
import { Chat } from '../service/chat.js';
import { Connection, ping } from '../service/connection.js';
import { Groups } from '../service/groups.js';
import { Memory } from '../service/memory.js';
import { Names } from '../service/names.js';
import { Presence } from '../service/presence.js';
import { Profile } from '../service/profile.js';
import { Rooms } from '../service/rooms.js';
import { Search } from '../service/search.js';
import { shareDrafts } from '../service/shared-drafts.js';
import { Sync } from '../service/sync.js';
import { Unconfirmed } from '../service/unconfirmed.js';
import { Uploads } from '../service/uploads.js';
import { announceArrivals } from '../view/arrivals.js';
import { Banner } from '../view/banner.js';
import { Composer } from '../view/composer.js';
import { fill, setText } from '../view/dom.js';
import { drawHeader } from '../view/header.js';
import { layout } from '../view/layout.js';
import { ListView } from '../view/list.js';
import { openMenu } from '../view/menu.js';
import { followPersonLinks } from '../view/person-link.js';
import { player } from '../view/media/player.js';
import { markedPreview, thumbnailOf } from '../view/preview.js';
import { drawRestriction } from '../view/composer/restriction.js';
import { SettingsView } from '../view/settings.js';
import { SlowMode } from '../view/composer/slow-mode.js';
import { ThreadView } from '../view/thread.js';
import { Visibility } from '../base/visibility.js';

/**
 * What differs between the page and the element. Window title, history and login belong to the host.
 *
 * @typedef {object} Host
 * @property {Promise<{user: string, name: string, portrait: string}>} connected rejects if the server refuses the token
 * @property {string} [user] whose snapshot is shown until then
 * @property {{take: (frame: any) => Promise<any> | undefined, drop: () => void}} [prefetch] answers that the host has requested in advance
 * @property {import('../service/stored.js').Keeping} keeping
 * @property {import('../service/alerts.js').Notifying} notifying
 * @property {string} logo its address, or ''
 * @property {Visibility} [visibility] default: that of the document
 * @property {() => boolean} isVisible whether the chat is on the screen, if its tab is
 * @property {() => boolean} [canRing] whether the user could answer a call here; default: true
 * @property {() => void} reveal the user has clicked a notification, or a call begins
 * @property {(call: {state: import('../element/types.js').CallState, video: boolean, key: string}) => void} callChanged
 * @property {(unread: number | null, open: string) => void} drawn gets the unread messages, if they are known, and the key of the open conversation
 * @property {(() => Promise<(import('../model/types.js').Person & {online: boolean})[]>) | undefined} [everybody] lists all users
 * @property {import('../service/names.js').Supply} [supply]
 * @property {() => Promise<boolean>} [renew] connects with a new token, if there is one
 * @property {() => Promise<boolean>} [renewToken] continues the session with a newer token, if there is one
 * @property {(reason: string) => void} [roomEnded] the user is no longer in the chatroom that is the only conversation
 * @property {() => void} [roomAdmits] the user's ban from that chatroom is over
 * @property {() => void} [showDevices]
 * @property {() => string} [joinPage] the address to which links to groups lead; default: the node's chat page
 */

/** Pause after a failed request for the conversations, ms. */
const RETRY = 3000;

export class Page {
  store = new Store();
  reading = new Reading(this);
  calling = new Calling(this);
  #queued = false;
  #stopped = false;
  /** How often a conversation was opened or closed. What opens one after a wait gives way to a later choice. */
  moves = 0;
  /** Running calls of `#load`. */
  #loads = 0;
  /** The conversation to open as soon as the page has it: that of a notification, or the last one. */
  #wanted = '';
  /** Parts of the store that have changed since the last rendering. @type {Set<string>} */
  #stale = new Set();
  /** @type {import('../view/search.js').SearchView | undefined} */
  #searchView;
  /** Loaded only if the app has contacts. @type {import('./contacts.js').Contacts | undefined} */
  contacts;
  /** What the last session has said about contacts, as JSON. */
  #contactSettings = '';

  /**
   * @param {import('../view/ui.js').Ui} ui
   * @param {import('../../sdk/js/link.js').Link} link
   * @param {Host} host
   */
  constructor(ui, link, host) {
    const { store } = this;
    this.sdk = new Client(link, { prefetched: (frame) => host.prefetch?.take(frame) });
    const client = /** @type {import('../model/types.js').Client} */ (/** @type {unknown} */ (this.sdk));
    this.ui = ui;
    this.client = client;
    this.host = host;
    this.visibility = host.visibility ?? new Visibility().followDocument(ui.signal);
    this.root = layout(ui.isPage, host.logo);
    this.chat = new Chat(client, store, () => this.reading.attention(), host.renewToken);
    this.changes = new Changes(client, store);
    this.names = new Names(client, store, host.supply);
    this.groups = new Groups(client, store, this.names);
    this.rooms = new Rooms(client, store, host.keeping.tab);
    this.unconfirmed = new Unconfirmed(this.chat, store, host.keeping.tab);
    this.memory = new Memory(store, host.keeping);
    this.connection = new Connection(client, () => ping(client.node?.url || client.url));
    this.uploads = new Uploads(client, store, this.chat, this.connection, host.renew);
    this.alerts = new Alerts(client, ui, host.notifying, this.visibility);
    this.presence = new Presence(client, store);
    this.profile = new Profile(client, store, this.uploads);
    this.search = new Search(client, store);
    this.actions = new Actions(this);
    this.sync = new Sync(this, { showsChat: () => !this.visibility.isHidden && host.isVisible(), showsThread: () => this.reading.isInView() });
    client.addEventListener('unsent', (e) => this.#unsent(/** @type {CustomEvent} */ (e).detail));
    client.addEventListener('recall', (e) => {
      const { id } = /** @type {CustomEvent} */ (e).detail;
      if (player(ui).key === `m:${id}`) player(ui).stop();
      ui.dispatchEvent(new CustomEvent('recall', { detail: id }));
    });
    client.addEventListener('notificationclick', (e) => {
      const { kind, target } = /** @type {CustomEvent} */ (e).detail;
      if (target) this.#wanted = store.conversation(kind, target).key;
      this.#openWanted();
    });
    client.addEventListener('rights', () => {
      this.#takeRights();
      this.renderAll();
    });
    this.#takeRights();
    ui.links.client = client;
    ui.now = store.now = () => Date.now() + client.clockOffset;
  }

  #takeRights() {
    this.store.rights = new Rights(this.sdk.rights);
    this.store.people.hidesBlocked = this.store.rights.isPublic;
    this.ui.withheld = this.store.rights.withheld;
  }

  /** Whether the app has contacts, and the session has a use for them or for hosted groups. */
  get #needsContacts() {
    const { rights } = this.store;
    return this.sdk.contacts.settings !== null && (rights.grants('contacts') || rights.grants('groups'));
  }

  /** Key of the only conversation that is shown; '': the list is shown, too. */
  get only() {
    return this.chat.only;
  }

  /** Whether the chat offers cards, friends and new hosted groups. */
  get hasContacts() {
    return this.sdk.contacts.settings !== null && this.ui.has('contacts');
  }

  /** @param {(contacts: import('./contacts.js').Contacts) => unknown} use is called when their code is loaded */
  withContacts(use) {
    return this.ui.attempt(this.#loadContacts().then(use));
  }

  async #loadContacts() {
    const { Contacts } = await parts.contacts();
    return (this.contacts ??= new Contacts(this, { usersIn, markedPreview }));
  }

  /** Each session says whether the app has contacts. After an error, the next session or the first use loads them. */
  #followSettings() {
    const settings = JSON.stringify(this.sdk.contacts.settings);
    if (this.#stopped) return;
    if (this.#needsContacts) this.#loadContacts().catch(() => {});
    else this.store.people.forgetHosted();
    if (this.#contactSettings && settings !== this.#contactSettings) this.renderAll();
    this.#contactSettings = settings;
  }

  /**
   * Shows the chat when the client is connected. If there is a snapshot, it shows that at once. Rejects if the server refuses the token.
   *
   * @param {() => void} shown is called when the chat is visible
   */
  async start(shown) {
    if (this.memory.restoreSnapshot(this.host.user)) this.#show(shown);
    this.chat.welcome(await this.host.connected);
    const loaded = this.#load();
    // The element shows its list first, and `#followSettings` then loads the contacts.
    if (this.#needsContacts && this.ui.isPage) parts.contacts().catch(() => {}); // while the list is being loaded
    if (this.only && !this.list) this.#show(shown);
    if (parseKey(this.only).kind !== KIND.room) this.names.loadGroups();
    this.profile.load();
    if (this.host.supply) this.names.load([this.store.people.me.id]);
    await loaded;
    this.host.prefetch?.drop(); // what the user does from now on causes no event
    if (!this.only) await this.rooms.restore();
    if (this.#stopped) return;
    if (this.list) this.memory.restoreDrafts(); // those of chatrooms
    else this.#show(shown);
    this.#openWanted();
    this.renderAll();
    this.#followSettings();
    this.sdk.addEventListener('live', () => this.#followSettings());
    this.alerts.renew();
    this.settings?.ask();
  }

  /** After an error, a page that shows nothing yet reports it. Otherwise, it tries again. */
  async #load() {
    while (!this.#stopped) {
      this.#loads++;
      try {
        return await this.chat.refresh().finally(() => {
          this.#loads--;
          this.#later({ part: 'list', key: '' });
        });
      } catch (e) {
        if (this.ui.isPage && (!this.list || this.client.state === 'closed')) throw e;
        await new Promise((resolve) => setTimeout(resolve, RETRY));
      }
    }
  }

  /** @param {() => void} shown */
  #show(shown) {
    this.ui.frame.prepend(this.root);
    this.#createViews();
    this.#listen();
    this.sync.start();
    const last = this.memory.start();
    this.#wanted ||= last;
    shown();
    this.ui.measure();
    this.renderAll();
    this.#openWanted();
    this.client.pending().then((messages) => messages.forEach((message) => this.chat.follow(message)));
    this.ui.attempt(this.unconfirmed.resume());
    this.uploads.resume(this.host.keeping, () => this.ui.byId('attach', HTMLElement).click());
  }

  #openWanted() {
    if (this.only && parseKey(this.only).kind !== KIND.room) this.#wanted = this.actions.conversation(this.only).key;
    const isAllowed = !this.only || this.#wanted === this.only;
    if (this.list && isAllowed && this.#wanted !== this.store.open && this.store.conversations.has(this.#wanted)) this.open(this.#wanted, 'none');
  }

  /** Shows one conversation without the list, or the list again. @param {string} key '': the list */
  showOnly(key) {
    if (key === this.only) return;
    const old = this.only;
    this.chat.only = key;
    if (!this.list) return;
    if (parseKey(old).kind === KIND.room) leaveWhenSent(this, old);
    else this.memory.keepUnsent(old);
    this.ui.closeAll();
    this.#leaveThread();
    if (this.#wanted === old) this.#wanted = '';
    this.#load();
    this.#openWanted();
    this.renderAll();
  }

  /** The server refuses the user for now. Removes the stored messages. Drafts, unsent messages and notifications stay. */
  suspend() {
    this.stop();
    this.memory.dropSnapshot();
  }

  /** Ends the timers and uploads. The session belongs to the host. */
  stop() {
    this.#stopped = true;
    this.memory.keepUnsent();
    this.memory.stop();
    this.calling.stop();
    for (const service of [this.sync, this.presence, this.changes, this.uploads, this.chat, this.rooms, this.contacts?.hosted]) service?.stop();
    this.alerts.withdraw(() => true);
  }

  /** Sends a message to the open conversation, and scrolls to it. @param {string} type @param {object} content @param {import('../../sdk/js/message.js').SendOptions} [options] */
  send(type, content, options) {
    this.thread?.follow();
    this.chat.send(type, content, this.store.open, options);
  }

  #createViews() {
    const { ui, store, chat, actions } = this;
    const { byId } = ui;
    this.banner = new Banner(ui, this.connection);
    this.list = new ListView(ui, { list: byId('list', HTMLElement), search: byId('search', HTMLInputElement) }, store, {
      open: (key) => this.open(key, 'field'),
      start: (key) => actions.start(key),
      remove: (key) => actions.hide(key),
      options: (key) => actions.options(key),
      create: () => actions.create(),
      find: (text) => this.search.find(text),
      incomplete: () => this.search.incomplete,
      hasMessages: () => this.search.hasMessages && store.rights.hasMailbox,
      messages: async (text) => (await this.#loadSearch()).first(text),
      allMessages: (text) => this.searchMessages({ text }),
      more: () => ui.attempt(chat.loadConversations(store.nextConversations)),
      write: (user) => actions.write(user),
      hasCards: () => this.hasContacts,
      card: (user) => actions.card(user),
    });
    this.thread = new ThreadView(ui, store, {
      older: () => chat.loadOlder(),
      newer: () => chat.loadNewer(),
      newest: () => chat.leavePast(),
      atEnd: () => this.reading.read(),
      isWatched: () => this.reading.showsArrivals() && !chat.isCatchingUp,
      greeting: () => (this.only || store.people.subject(store.open) ? ui.site.greeting : ''),
      ...messageActions(this),
    });
    store.heldId = () => this.thread?.heldId ?? null;
    this.settings = new SettingsView(ui, this.alerts, this.profile, this.host.showDevices, () => actions.ownCard());
    const slowMode = (this.slowMode = new SlowMode(ui, store));
    this.composer = new Composer(ui, {
      send: (type, content, options) => this.send(type, content, options),
      attach: (key, files, fields, options) => {
        this.thread?.follow();
        files.forEach((file, i) => this.uploads.send(key, file, i === 0 ? fields : {}, options));
      },
      record: (key, recording, fields, options) => {
        this.thread?.follow();
        this.uploads.sendRecording(key, recording, fields, options);
      },
      typing: (what) => chat.sendTyping(what),
      obstacle: () => (slowMode.wait ? slowMode.text : ''),
      draft: (key, draft, mentions) => this.memory.setDraft(key, draft, mentions),
      mentions: (key, draft) => this.memory.mentions(key, draft),
      members: () => actions.mentionable(),
      loadMembers: () => this.groups.loadManyMembers(store.open).catch(() => {}),
      leave: () => this.close(),
      editLast: () => this.thread?.editLast(),
      reply: (key) => this.memory.reply(key),
      keepReply: (key, reply) => this.memory.setReply(key, reply),
      thumbnail: (key, id) => {
        const item = store.threads.get(key)?.items.find((one) => id && one.id === id);
        return item ? thumbnailOf(ui, item, store.people) : '';
      },
    });
  }

  #listen() {
    const { ui, store, chat, connection, actions } = this;
    const { t, byId, signal } = ui;
    store.addEventListener('change', (e) => this.#later(/** @type {CustomEvent} */ (e).detail));
    connection.addEventListener('change', () => store.people.setAway(connection.lost));
    connection.addEventListener('change', () => this.#later({ part: 'thread', key: store.open })); // links to files name the node
    this.search.watch((id) => this.list?.outdate(id));
    chat.addEventListener('slow', () => connection.check());
    shareDrafts(this.memory, {
      owner: `${this.client.url} ${store.people.me.id}`,
      onRemoteChange: (key) => this.composer?.draftChanged(key, store.conversations.get(key)?.draft ?? ''),
      signal,
    });
    withdrawQuotes(this);
    announceArrivals(this);
    followRooms(this);
    followPersonLinks(ui, (user) => actions.person(user, store.open));
    this.unconfirmed.addEventListener('change', () => this.redraw());
    byId('new', HTMLElement).addEventListener('click', () => actions.create());
    byId('call-voice', HTMLElement).addEventListener('click', () => this.calling.start(false));
    byId('call-video', HTMLElement).addEventListener('click', () => this.calling.start(true));
    this.client.addEventListener('live', () => this.redraw()); // each session says whether the user may call
    byId('back', HTMLElement).addEventListener('click', () => this.close());
    byId('options', HTMLElement).addEventListener('click', (e) => openMenu(ui, /** @type {Element} */ (e.currentTarget), actions.options(store.open), t('thread.options')));
    byId('log', HTMLElement).addEventListener('keydown', (e) => {
      if (e.key !== 'Escape') return;
      e.preventDefault();
      this.composer?.focus();
    });
    // The user is about to need these, and would otherwise type before the dialog is there.
    for (const [id, part] of Object.entries({ new: parts.dialogs, settings: parts.dialogs, emoji: parts.emoji, record: parts.recorder })) {
      for (const name of ['pointerenter', 'focus']) byId(id, HTMLElement).addEventListener(name, () => part().catch(() => {}));
    }
    this.profile.addEventListener('change', () => this.renderAll());
    ui.addEventListener('layout', () => this.#later({ part: 'list', key: '' }));
    ui.links.addEventListener('gone', () => this.redraw());
    ui.texts.addEventListener('change', () => this.renderAll());
    this.reading.listen(signal);
    this.#listenToWindow(signal);
  }

  /** Whether leaving the page would lose something, or delay it until the user comes back. */
  get #hasUnfinished() {
    if (this.uploads.busy || !this.unconfirmed.isEmpty || this.calling.view?.isInCall) return true;

    const isOffline = this.connection.lost || this.client.state !== 'connected';
    const items = [...this.store.threads.values()].flatMap((thread) => thread.items);
    return items.some(({ state, upload, isDelayed }) => state === 'sending' && !upload && (isDelayed || isOffline));
  }

  /** @param {AbortSignal} signal */
  #listenToWindow(signal) {
    addEventListener('beforeunload', (e) => this.#hasUnfinished && !this.#stopped && e.preventDefault(), { signal });
    addEventListener('pagehide', () => this.#keep(), { signal });
    // A hidden app can be killed without `pagehide`.
    this.visibility.addEventListener('visibilitychange', () => this.visibility.isHidden && this.memory.saveSnapshot(), { signal });
    addEventListener('offline', () => this.connection.check(), { signal });
    this.visibility.addEventListener('focus', () => this.sync.focused(), { signal });
    const timer = setInterval(() => this.#later({ part: 'people', key: '' }), 60_000); // dates change at midnight
    signal.addEventListener('abort', () => clearInterval(timer));
  }

  /** Stores what the end of the page would lose. */
  #keep() {
    this.memory.keepUnsent();
    this.memory.saveSnapshot();
  }

  /** A message of an earlier page has failed. @param {{kind: number, target: string, type: string, content?: unknown, error: Error}} message */
  async #unsent({ kind, target, type, content, error, ...options }) {
    const { t, toast, explain } = this.ui;
    await this.host.connected.catch(() => {}); // the thread needs the user, whom `start` sets
    if (content !== undefined) this.chat.follow({ ...options, kind, target, type, content, result: Promise.reject(error) });
    await (kind === KIND.private ? this.names.load([target]) : this.names.loadGroups());
    toast(t('unsent', { name: this.store.people.peer({ kind, target }).name, why: explain(error) }));
  }

  // ---- rendering ----

  /** Renders all changes of the next milliseconds at once. @param {{part: string, key: string}} change */
  #later({ part, key }) {
    if (part !== 'thread' || key === this.store.open) this.#stale.add(part);
    if (this.#queued || !this.#stale.size) return;
    this.#queued = true;
    const draw = () => {
      this.#queued = false;
      const stale = this.#stale;
      this.#stale = new Set();
      this.#draw(stale);
    };
    setTimeout(() => this.ui.clicks.after(draw), 10);
  }

  /** @param {Set<string>} stale */
  #draw(stale) {
    const { ui, store, actions, only } = this;
    if (!this.list || !this.root.isConnected) return;
    this.root.classList.toggle('compact', ui.site.isCompact);
    store.people.face = { key: only, name: ui.site.title, portrait: ui.site.picture };
    if (stale.has('people')) this.#drawMe();
    this.#dropRemovedDrafts();
    this.contacts?.draw();
    if (stale.has('thread') || stale.has('people')) {
      const partner = () => store.people.partner(parseKey(store.open));
      drawHeader(ui, store, {
        info: () => actions.info(store.open),
        card: this.hasContacts ? () => actions.card(partner()) : null,
        person: (otherwise) => actions.person(partner(), store.open, otherwise),
      });
      const c = store.conversations.get(store.open);
      const befriend = this.hasContacts ? (/** @type {string} */ user) => actions.befriend(user) : null;
      if (c) drawRestriction(ui, store, c, { unblock: (user) => actions.block(user, false), befriend });
      if (this.composer?.form.hidden) this.composer.discardRecording();
      this.composer?.open(c?.key ?? '', c ? store.people.peer(c).name : '', c?.draft ?? '');
      this.slowMode?.draw();
      this.thread?.render();
    }
    this.calling.draw(() => this.#later({ part: 'people', key: '' }));
    if (ui.isPage) this.#drawLandmarks();
    this.reading.read(); // before the list, whose count of a message that is read at once would flash
    if (!only && (stale.has('list') || stale.has('people'))) this.list.render();
    this.alerts.withdraw((key, id) => {
      const { unread, last } = store.conversations.get(key) ?? {};
      return !unread || !last || last.id < id || (last.id === id && last.recalled === true);
    });
    const unread = only ? store.conversations.get(only)?.unread ?? 0 : store.unread;
    this.host.drawn(this.#loads && !ui.isPage ? null : unread, store.open);
  }

  /** A draft would bring a chat that the back end has removed back into the list, after a reload. */
  #dropRemovedDrafts() {
    for (const c of this.store.conversations.values()) if (c.draft && this.store.isRemoved(c)) this.memory.setDraft(c.key, '');
  }

  /** A narrow window shows one pane. That one is the main part, and has the top heading. */
  #drawLandmarks() {
    const { byId, narrow } = this.ui;
    byId('side', HTMLElement).role = narrow ? 'main' : 'navigation';
    byId('peer-name', HTMLElement).ariaLevel = narrow ? '1' : null;
  }

  #drawMe() {
    const { byId, avatar } = this.ui;
    const me = this.store.people.person(this.store.people.me.id);
    const place = byId('me-avatar', HTMLElement);
    if (place.dataset.sign === JSON.stringify(me)) return;
    place.dataset.sign = JSON.stringify(me);
    fill(place, avatar(me, { size: 'small' }));
    setText(byId('me-name', HTMLElement), me.name);
    setText(byId('me-id', HTMLElement), distinctId(me));
  }

  /** Renders again after a change of `ui.site`. Rows that are the same stay. */
  redraw() {
    this.#later({ part: 'thread', key: this.store.open });
  }

  /** Renders everything, in the current language and with the current functions. */
  renderAll() {
    const { ui, store: { people } } = this;
    if (!this.list || !this.root.isConnected) return;
    people.unnamed = ui.t('group');
    people.former = ui.t('group.former.name');
    people.unavailable = ui.t('thread.unavailable.name');
    people.notes = ui.t('notes');
    ui.applyTexts();
    this.root.classList.toggle('single', this.only !== '');
    for (const el of this.root.querySelectorAll('[data-feature]')) el.toggleAttribute('hidden', !ui.has(/** @type {any} */ (el.getAttribute('data-feature'))));
    setText(ui.byId('nothing-text', HTMLElement), this.only ? '' : ui.t(ui.has('new-chat') ? 'thread.none.text' : 'thread.none.select'));
    this.list.reset();
    this.thread?.reset();
    this.contacts?.reset();
    this.banner?.render();
    this.composer?.resize();
    this.#drawMe();
    this.#draw(new Set(['thread']));
  }

  // ---- opening and closing ----

  /**
   * @param {string} key
   * @param {'field' | 'log' | 'none'} [focus] where the focus goes. `log`: only if the list disappears, like `field` in a narrow chat
   * @param {boolean} [searching] keep the results in the list
   */
  open(key, focus = 'log', searching = false) {
    const { ui } = this;
    const c = this.store.conversations.get(key);
    if (!c) return;
    this.moves++;
    if (c.kind === KIND.room) this.memory.restoreDrafts(key);
    player(ui).stop();
    if (!searching) this.list?.clearSearch();
    this.contacts?.showChats();
    // An element with one conversation opens it again with each session, which is not the user's choice.
    if (!this.only || key !== this.store.open) this.chat.permissions.opened(key);
    this.chat.openConversation(key);
    this.#wanted = '';
    if (!this.only) this.memory.setOpen(key);
    this.root.dataset.screen = 'thread';
    this.#draw(new Set(['list', 'thread']));
    ui.layoutChanged();
    if (focus === 'field' && !ui.narrow && c.kind !== KIND.system) this.composer?.focus();
    else if (ui.narrow && focus !== 'none') ui.byId('log', HTMLElement).focus({ preventScroll: true });
  }

  async #loadSearch() {
    const { SearchView } = await parts.search();
    return (this.#searchView ??= new SearchView(this));
  }

  /** Opens the dialog of the search. @param {{text?: string, key?: string}} start */
  searchMessages(start) {
    this.whenLoaded(this.#loadSearch(), (view) => view.open(start));
  }

  /**
   * Opens a dialog when what it needs is loaded, unless the user has typed, or gone to another conversation or dialog, meanwhile.
   *
   * @template T
   * @param {Promise<T>} loading
   * @param {(loaded: T) => unknown} open
   */
  whenLoaded(loading, open) {
    const { moves, ui, store } = this;
    const depth = ui.dialogs.length;
    const c = store.conversations.get(store.open);
    const draft = c?.draft;
    return ui.attempt(loading.then((loaded) => moves === this.moves && c?.draft === draft && ui.dialogs.length <= depth && open(loaded)));
  }

  /** Opens the conversation of a message at its place. @param {import('../model/types.js').Message} m */
  openAt(m) {
    this.open(this.actions.conversation(keyOf(m.kind, m.target)).key, 'log', true);
    this.show(m.id, this.ui.t('search.gone'));
  }

  /** Scrolls to a message of the open conversation. @param {string} id @param {string} gone shown if there is none */
  show(id, gone) {
    this.ui.attempt(this.chat.currentId(id).then(async (current) => {
      const result = await this.chat.reach(current);
      if (result === 'found') this.thread?.show(current);
      else if (result === 'gone') this.ui.toast(gone);
    }));
  }

  /** Returns to the list. @returns {boolean} false: there is none */
  close() {
    if (this.only) return false;
    const key = this.store.open;
    const hadFocus = this.ui.isPage || this.ui.focused !== null;
    this.contacts?.showChats();
    this.#leaveThread();
    if (hadFocus) this.list?.focus(key);
    return true;
  }

  #leaveThread() {
    this.moves++;
    this.composer?.discardRecording();
    this.root.dataset.screen = 'list';
    this.memory.setOpen('');
    player(this.ui).stop();
    this.store.setOpen('');
    this.#draw(new Set(['list', 'thread']));
    this.ui.layoutChanged();
  }
}
