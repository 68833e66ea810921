/**
 * Connects the SDK with the store: receives, sends and reads messages, and loads conversations and history.
 */

import { sendOptions } from '../../sdk/js/message.js';
import { smallestUlid } from '../../sdk/js/ulid.js';
import { code, reasonOf, retryAfterOf } from '../base/errors.js';
import { isId } from '../format.js';
import { isShown } from '../model/content.js';
import { hasMembers, HISTORY_PAGE, keyOf, KIND, parseKey } from '../model/conversation.js';
import { correctionsOf, versionsOf } from '../model/corrections.js';
import { isReadByAll } from '../model/readers.js';
import { hasAllUnread, oldestId } from '../model/thread.js';
import { admit } from './admission.js';
import { List } from './list.js';
import { Permissions } from './permissions.js';
import { Typing } from './typing.js';

/** @typedef {import('../../sdk/js/message.js').SendOptions} SendOptions */
/** @typedef {import('../model/types.js').Item} Item */
/** @typedef {import('../model/types.js').Message} Message */

/**
 * What the user sees of the open conversation: `reading`: its end, in the focused window; `visible`: its end, but another
 * window has the focus; `away`: something else.
 *
 * @typedef {'reading' | 'visible' | 'away'} Attention
 */

/** The most messages that the server returns at once. */
const MAX_PAGE = 100;
/** A conversation opens with at most this many messages, even if its first unread one is older. */
const MAX_OPENED = 3000;
const MESSAGE_ID = /^[0-7][0-9A-HJKMNP-TV-Z]{25}$/;
/** Precedes the ids of all messages. */
const FIRST_ID = '0'.repeat(26);
/** A thread that is being loaded is checked after this time, ms. */
const PATIENCE = 500;
/** If the server has not stored a message after this time, the connection is checked, ms. */
const SLOW = 3000;
/** The time grows by what the waiting messages need on a slow line, characters per ms (32 kbit/s). */
const SLOW_LINE = 4;

/**
 * Whether a history is refused, and so counts as empty: that of a former member, or a chat of a token that reads only chatrooms.
 * @param {string} key @param {unknown} e
 */
const isUnreadable = (key, e) => code(e) === 'not_member' || (code(e) === 'out_of_scope' && parseKey(key).kind !== KIND.room);

/**
 * Emits `arrived` (`{message, key}`) for new messages from others, `sent` when the server has stored a message, `slow` when it
 * takes long, and `failed` (the item) when a message is not sent.
 */
export class Chat extends EventTarget {
  /** Characters of the messages that are being sent. */
  #uploading = 0;
  /** Conversations that the user has read, but the server does not know it yet: key → message id. @type {Map<string, string>} */
  #unreported = new Map();
  /** @type {Set<string>} keys with a `read` request in flight */
  #reporting = new Set();
  /** Keys of the conversations that are loaded again when the server knows what was read. @type {Set<string>} */
  #postponed = new Set();
  /** Key → number of the newest call of `#loadNewest`. Earlier ones stop. @type {Map<string, number>} */
  #loads = new Map();
  /** Keys of the groups that have too many members for a list of readers. @type {Set<string>} */
  #large = new Set();
  #loadingNewer = false;
  /** Number of the newest call of `reach`. */
  #reaches = 0;
  /** Whether the conversations were loaded once. */
  isStarted = false;
  /** Whether the session still receives what it has missed. */
  isCatchingUp = false;
  /** The requests for unread counts that are missing or too low. A thread is not loaded without its count. @type {Promise<unknown> | undefined} */
  #counted;
  /** Key of the only conversation that is shown; '': all. */
  only = '';
  #sent = 0;
  /** Key of the conversation that was marked as unread while it was open. Only opening it again ends that mark. */
  #marked = '';
  /** Can take over a new message, and then returns the result of `send`. @type {(item: Item) => Promise<unknown> | undefined} */
  intercept = () => undefined;

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {() => Attention} attention
   * @param {() => Promise<boolean>} [renewToken] see `Permissions`
   */
  constructor(client, store, attention, renewToken) {
    super();
    this.client = client;
    this.store = store;
    this.attention = attention;
    this.list = new List(client, store, (key) => this.#unreported.has(key) && Boolean(this.#postponed.add(key)), (key) => this.#keepMarkIfOpen(key));
    this.typing = new Typing(client, store);
    this.permissions = new Permissions(client, store, renewToken);
    const on = (/** @type {string} */ name, /** @type {(detail: any) => void} */ f) =>
      client.addEventListener(name, (e) => f(/** @type {CustomEvent} */ (e).detail));
    on('message', (m) => this.#message(m));
    on('sent', (m) => store.addMessage(m, true));
    on('receipt', (r) => store.receipt(r));
    on('read', (r) => r.removed && store.noteHidden(keyOf(r.kind, r.target)));
    on('gap', (g) => this.reloadThread(keyOf(g.kind, g.target)));
    on('setting', (s) => this.#setting(s));
    on('delayed', (d) => store.delaySending(d.target && keyOf(d.kind, d.target)));
    on('recall', (r) => {
      const key = keyOf(r.kind, r.target);
      if (r.delete) store.deleteMessage(key, r.id);
      else store.recall(key, r.id, r.admin === true);
    });
    on('room', (r) => r.missed && this.reloadThread(keyOf(KIND.room, r.target)));
    on('room', (r) => r.slow_mode !== undefined && this.permissions.setSlowMode(keyOf(KIND.room, r.target), r.slow_mode));
    on('live', () => (this.isCatchingUp = false));
    on('reset', () => this.reload());
    on('state', (s) => {
      this.isCatchingUp = s.state === 'connected';
      if (s.state === 'connected') this.#reconnected();
      else for (const key of [...store.typing.keys()]) store.setTyping(key, null);
    });
  }

  /** Logs in and loads the conversations. @param {string} token */
  async start(token) {
    this.welcome(await this.client.connect(token));
    await this.refresh();
  }

  /** @param {{user: string, name: string, portrait: string}} who is connected */
  welcome(who) {
    this.store.people.me = { id: who.user, name: who.name || who.user, portrait: who.portrait || '' };
  }

  /** Loads the conversations that are shown, and the blocked users. */
  async refresh() {
    const blocks = this.loadBlocks();
    blocks.catch(() => {}); // awaited below, unless the list fails first
    const listed = this.loadList();
    this.#awaitCount(listed);
    await listed;
    this.store.dropCached();
    await blocks;
    this.isStarted = true;
  }

  /** @param {Promise<unknown>} request */
  #awaitCount(request) {
    const counted = Promise.allSettled([this.#counted, request]).then(() => {
      if (this.#counted === counted) this.#counted = undefined;
    });
    this.#counted = counted;
  }

  /** Loads the conversations that are shown. */
  loadList() {
    return this.only ? this.list.loadOne(this.only) : this.list.load();
  }

  async loadBlocks() {
    this.store.people.setBlocks(await this.client.blocks());
  }

  /** Loads older conversations. @param {string} [before] `nextConversations` of the store */
  loadConversations(before) {
    return this.list.load(before);
  }

  /** Replaces the messages of a conversation, because some are missing or outdated. @param {string} key */
  reloadThread(key) {
    const loadAgain = this.#keepPlace();
    this.#loads.set(key, (this.#loads.get(key) ?? 0) + 1);
    this.store.forgetThread(key);
    this.store.outdate('conversation', key);
    if (key !== this.store.open) return;
    this.#awaitCount(this.list.loadOne(key));
    loadAgain();
  }

  /** Returns a function that loads the open thread again, with the message that the user is reading now. */
  #keepPlace() {
    const key = this.store.open;
    const held = this.store.heldId() ?? '';
    if (!held || !this.store.threads.get(key)?.detached) return () => this.#loadNewest(key, held);

    return async () => {
      if ((await this.reach(held).catch(() => 'gone')) === 'gone') this.#loadNewest(key);
    };
  }

  /**
   * Compares a loaded thread with the newest page of the history, and corrects it in place. No entry tells when a membership, a
   * setting or the retention changes which messages the user can read. A chatroom has no entries at all, so its whole thread is compared.
   *
   * @param {string} key
   */
  async checkThread(key) {
    const { store } = this;
    const isRoom = parseKey(key).kind === KIND.room;
    const t = store.threads.get(key);
    if (t?.detached && isRoom) return this.reloadThread(key);
    if (!t || t.detached) return;
    if (t.loading === 'busy') return store.outdate('thread', key, PATIENCE);
    if (!t.loaded) return;

    const versions = versionsOf(t);
    const turn = this.#loads.get(key);
    const page = await this.#historyBackTo(key, isRoom ? oldestId(t) : undefined)
      .catch((e) => (isUnreadable(key, e) ? { messages: [], more: false } : Promise.reject(e)));
    if (this.#loads.get(key) !== turn || store.threads.get(key) !== t || !t.loaded || t.detached) return;
    if (/** @type {string} */ (t.loading) === 'busy') return store.outdate('thread', key, PATIENCE);

    const { changed, missing, hasHole, more } = correctionsOf(t, versions, page);
    if (hasHole) return this.reloadThread(key);
    for (const m of page.messages) if (m.delete && changed.has(m.id)) store.deleteMessage(key, m.id);
    if (changed.size) store.amend(key, (m) => (changed.has(m.id) ? changed.get(m.id) ?? null : m));
    if (missing.length || more !== t.more) store.addHistory(key, missing, more);
    if (changed.size || missing.length) store.outdate('conversation', key);
  }

  /** The newest messages as one page. @param {string} key @param {string} [oldest] id that the page has to reach */
  async #historyBackTo(key, oldest) {
    const { kind, target } = parseKey(key);
    let { messages, more } = await this.client.history(kind, target, { limit: HISTORY_PAGE });
    while (oldest && more && messages[0]?.id > oldest) {
      const older = await this.client.history(kind, target, { before: messages[0].id, limit: MAX_PAGE });
      messages = [...older.messages, ...messages];
      more = older.more;
      if (!older.messages.length) break;
    }
    return { messages, more };
  }

  /** The user's own messages in the history, at least back to a time. @param {string} key @param {number} time by the server's clock, ms */
  async sentSince(key, time) {
    const { messages } = await this.#historyBackTo(key, smallestUlid(time));
    return messages.filter((m) => m.mine);
  }

  /** Replaces all that the server has sent. */
  reload() {
    if (!this.store.people.me.id) return; // `start` loads everything
    const loadAgain = this.#keepPlace();
    this.store.forget();
    this.refresh().catch(() => {});
    if (this.store.open) loadAgain();
  }

  #reconnected() {
    for (const key of this.#unreported.keys()) this.#reportRead(key);
    const key = this.store.open;
    const t = key && this.store.threads.get(key);
    if (t && !t.loaded && t.loading !== 'busy') this.#loadNewest(key);
  }

  /** @param {{kind: number, target: string, dnd?: boolean, pinned?: boolean, marked_unread?: boolean}} setting */
  #setting(setting) {
    const { key, last } = this.store.conversation(setting.kind, setting.target);
    if (setting.marked_unread) this.#keepMarkIfOpen(key);
    if (setting.marked_unread && !last) this.store.outdate('conversation', key);
    this.store.setSettings(key, setting);
  }

  /** @param {string} key of a conversation that has just been marked as unread */
  #keepMarkIfOpen(key) {
    if (key === this.store.open) this.#marked = key;
  }

  /** @param {Message} m */
  #message(m) {
    const key = keyOf(m.kind, m.target);
    if (m.kind === KIND.room && !this.store.conversations.has(key)) return; // the user has left the chatroom
    if (m.status) {
      if (m.type === 'RC:TypSts') this.typing.show(m);
      return;
    }
    // The user has not watched a missed message arrive.
    const attention = key === this.store.open && !this.isCatchingUp ? this.attention() : 'away';
    const c = this.store.conversations.get(key);
    // Only the server knows the settings and the count of a conversation that is not in the list.
    const isUnknown = this.list.isLoaded && (!c?.last || c.isUnlisted) && m.stored !== false && isShown(m);
    const what = this.store.addMessage(m, attention === 'reading');
    if (what === 'late' || isUnknown) this.store.outdate('conversation', key);
    if (attention === 'away' && key === this.store.open) this.store.placeDivider(key);
    if (what === 'new' && this.isStarted) this.dispatchEvent(new CustomEvent('arrived', { detail: { message: m, key } }));
  }

  // ---- opening and reading ----

  /** @param {string} key */
  openConversation(key) {
    const c = this.store.conversations.get(key);
    this.#marked = '';
    if (!c || this.store.open === key) return;
    const t = this.store.thread(key);
    if (t.loaded && !hasAllUnread(t, c)) this.store.forgetThread(key);
    this.store.setOpen(key);
    if (t.loaded && c.unread) this.store.placeDivider(key);
    else if (!t.loaded && t.loading !== 'busy') this.#loadNewest(key);
  }

  /**
   * Loads the newest messages, back to the first unread one.
   *
   * @param {string} key
   * @param {string} [held] id of the message that the user is reading. Loading continues back to it
   */
  async #loadNewest(key, held = '') {
    const c = this.store.conversations.get(key);
    if (!c) return;
    const turn = (this.#loads.get(key) ?? 0) + 1;
    this.#loads.set(key, turn);
    const t = this.store.thread(key);
    const limit = held ? MAX_PAGE : Math.min(MAX_PAGE, Math.max(HISTORY_PAGE, c.unread + 5));
    try {
      for (let before, loaded = 0; ; ) {
        this.store.setLoading(key, 'busy');
        /** @type {{messages: Message[], more: boolean}} */
        const { messages, more } = await this.client.history(c.kind, c.target, before ? { before, limit } : { limit });
        if (this.#counted) await this.#counted;
        if (this.#loads.get(key) !== turn) return;
        loaded += messages.length;
        before = messages[0]?.id;
        this.store.addHistory(key, messages, more);
        const hasHeld = !held || !more || before <= held;
        if (!before || loaded >= MAX_OPENED || (hasHeld && hasAllUnread(t, c))) return this.store.addHistory(key, [], more, true);
        if (key !== this.store.open) return this.store.forgetThread(key);
      }
    } catch (e) {
      if (!isUnreadable(key, e)) return this.store.setLoading(key, 'failed');
      this.store.addHistory(key, [], false, true);
    }
  }

  /** Loads the messages before the oldest one, or the newest page again after an error. */
  async loadOlder() {
    const key = this.store.open;
    const t = this.store.threads.get(key);
    const c = this.store.conversations.get(key);
    if (!t || !c || t.loading === 'busy') return;
    if (!t.loaded) return this.#loadNewest(key);
    const before = oldestId(t);
    if (!t.more || !before) return;
    const turn = this.#loads.get(key);
    this.store.setLoading(key, 'busy');
    try {
      const { messages, more } = await this.client.history(c.kind, c.target, { before, limit: t.items.length > 5 * HISTORY_PAGE ? MAX_PAGE : HISTORY_PAGE });
      if (this.#loads.get(key) === turn && t.loaded) this.store.addHistory(key, messages, more);
    } catch {
      this.store.setLoading(key, 'failed');
    }
  }

  /** The id of a message of the open conversation. An imported quote has that of the other service. @param {string} id */
  async currentId(id) {
    if (MESSAGE_ID.test(id) || !isId(id)) return id;
    const { kind, target } = parseKey(this.store.open);
    const found = await this.client.importedMessage(kind, target, id);
    return found?.id ?? '';
  }

  /**
   * Makes the thread of the open conversation contain a message. If it is not loaded, the messages around it replace the loaded ones.
   *
   * @param {string} id
   * @returns {Promise<'found' | 'gone' | 'left'>} `left`: the user has gone elsewhere meanwhile
   */
  async reach(id) {
    const { store, client } = this;
    const c = store.conversations.get(store.open);
    if (!c || !MESSAGE_ID.test(id)) return 'gone';
    const { key, kind, target } = c;
    const t = store.thread(key);
    if (t.loaded && t.items.some((i) => i.id === id)) return 'found';
    const turn = ++this.#reaches;
    const older = await client.history(kind, target, { before: id, limit: HISTORY_PAGE });
    const newer = await client.history(kind, target, { after: older.messages.at(-1)?.id ?? FIRST_ID, limit: 2 * HISTORY_PAGE });
    if (turn !== this.#reaches || key !== store.open) return 'left';
    if (!newer.messages.some((m) => m.id === id && isShown(m))) return 'gone';
    this.#loads.set(key, (this.#loads.get(key) ?? 0) + 1);
    store.forgetThread(key);
    t.detached = this.#detached(c, newer);
    store.addHistory(key, [...older.messages, ...newer.messages], older.more, true);
    return 'found';
  }

  /**
   * The value of `Thread.detached` after a page of newer messages. One that has arrived during the request is not in the page.
   *
   * @param {import('../model/types.js').Conversation} c
   * @param {{messages: Message[], more: boolean}} page
   */
  #detached(c, { messages, more }) {
    const last = messages.at(-1)?.id;
    return last && (more || (c.last && c.last.id > last)) ? last : undefined;
  }

  /** Loads the next messages below an older part of the history. After an error, the next call tries again. */
  async loadNewer() {
    const { store } = this;
    const c = store.conversations.get(store.open);
    const t = store.threads.get(store.open);
    const after = t?.detached;
    if (!c || !t || !after || this.#loadingNewer) return;
    this.#loadingNewer = true;
    const last = c.last;
    const page = await this.client.history(c.kind, c.target, { after, limit: MAX_PAGE }).catch(() => null);
    this.#loadingNewer = false;
    if (!page || t.detached !== after) return;
    t.detached = page.messages.length === 0 && c.last !== last ? after : this.#detached(c, page);
    const { more, loading } = t;
    store.addHistory(c.key, page.messages, more);
    if (loading) store.setLoading(c.key, loading); // of older messages
  }

  /** Replaces an older part of the history with the newest messages. @param {string} [key] */
  leavePast(key = this.store.open) {
    if (!this.store.threads.get(key)?.detached) return;
    this.store.forgetThread(key);
    this.#loadNewest(key);
  }

  /** Whether reading the open conversation to its end would change it. */
  get hasUnread() {
    const c = this.store.conversations.get(this.store.open);
    return c !== undefined && (c.unread > 0 || (c.isMarkedUnread && c.key !== this.#marked));
  }

  /** The user has read the open conversation to its end. */
  markRead() {
    const key = this.store.open;
    const c = this.store.conversations.get(key);
    const t = this.store.threads.get(key);
    if (!c?.last || !this.hasUnread || !t?.loaded || t.detached) return;
    this.markReadTo(key, c.last.id);
  }

  /** @param {string} key @param {string} id of the conversation's last message */
  markReadTo(key, id) {
    this.store.markRead(key);
    this.#unreported.set(key, id);
    this.#reportRead(key);
  }

  /** Reports to the server what the user has read. Repeated after a reconnect if it fails. @param {string} key */
  async #reportRead(key) {
    const c = this.store.conversations.get(key);
    const id = this.#unreported.get(key);
    if (!c || !id || this.#reporting.has(key)) return;
    this.#reporting.add(key);
    try {
      await this.client.read(c.kind, c.target, id);
    } catch {
      return;
    } finally {
      this.#reporting.delete(key);
    }
    if (this.#unreported.get(key) !== id) return void this.#reportRead(key);
    this.#unreported.delete(key);
    // The server has also marked as read what has arrived during the request.
    if (this.#postponed.delete(key) || c.unread) this.store.outdate('conversation', key);
  }

  // ---- sending ----

  /**
   * Sends a message. The thread shows it at once.
   *
   * @param {string} type
   * @param {any} content
   * @param {string} [key] default: the open conversation
   * @param {SendOptions} [options]
   * @returns {Promise<unknown>} the error, if the message has failed
   */
  async send(type, content, key = this.store.open, options = {}) {
    const item = this.addPending(key, type, content, options);
    if (!item) return { code: 'not_found' };
    return this.intercept(item) ?? this.#deliver(key, item);
  }

  /** Shows a message without sending it. @param {string} key @param {string} type @param {any} content @param {SendOptions} [options] */
  addPending(key, type, content, options = {}) {
    const c = this.store.conversations.get(key);
    if (!c) return null;
    this.leavePast(key);
    this.typing.endPause();
    const mentioned = content?.mentionedInfo ? { mentioned: true } : {};
    const audience = Array.isArray(options.to) ? { to_users: options.to } : {};
    return this.store.addPending({ kind: c.kind, target: c.target, type, content, options: { ...mentioned, ...options }, ...mentioned, ...audience, local: String(++this.#sent), time: Date.now() });
  }

  /**
   * Shows a message that the SDK is already sending.
   *
   * @param {{kind: number, target: string, type: string, content: any, result: Promise<Message>} & SendOptions} message
   */
  follow({ kind, target, type, content, result, ...rest }) {
    const { key } = this.store.conversation(kind, target);
    // Another attempt is the user's, so it waits for limits even if the first one has not.
    const item = this.addPending(key, type, content, sendOptions({ ...rest, waitOnLimits: undefined }));
    if (item) this.#deliver(key, item, result);
  }

  /** Shows a message that another client of this session has sent. @param {Message} m */
  showSent(m) {
    if (!m.status) this.#message(m);
  }

  /** What a message has to wait for, if its group does not exist yet. @param {string} key */
  admit(key) {
    return admit(this.client, this.store, key);
  }

  /** @param {Item} item */
  retry(item) {
    const key = keyOf(item.kind, item.target);
    this.store.setSending(key, item.local ?? '', 'sending');
    return this.#deliver(key, item);
  }

  /**
   * @param {string} key
   * @param {Item} item
   * @param {Promise<Message>} [result] if it has been sent already
   * @returns {Promise<unknown>} the error, if the message has failed
   */
  async #deliver(key, item, result) {
    const { kind, target, type, content, options, local = '' } = item;
    const size = JSON.stringify(content).length;
    this.#uploading += size;
    const slow = setTimeout(() => this.dispatchEvent(new Event('slow')), SLOW + this.#uploading / SLOW_LINE);
    try {
      const admission = !result && this.admit(key);
      if (admission) await admission;
      const sent = await (result ?? this.client.send({ kind, target, type, content, ...options }));
      this.store.setSent(key, local, sent);
      this.permissions.written(key);
      this.dispatchEvent(new Event('sent'));
      return undefined;
    } catch (e) {
      this.fail(item, e);
      return e;
    } finally {
      this.#uploading -= size;
      clearTimeout(slow);
    }
  }

  /** Shows why a message was not sent. @param {Item} item @param {unknown} error */
  fail(item, error) {
    const { kind, target, local = '' } = item;
    const key = keyOf(kind, target);
    const wait = retryAfterOf(error);
    this.store.setSending(key, local, 'failed', code(error), reasonOf(error), wait ? this.store.now() + wait : undefined);
    this.permissions.refused(key, error);
    this.dispatchEvent(new CustomEvent('failed', { detail: item }));
  }

  /** Sends a typing indicator, at most one every few seconds. @param {string} [what] class of the message that the user prepares */
  sendTyping(what = 'RC:TxtMsg') {
    this.typing.send(what);
  }

  /** @param {Item} item */
  async recall(item) {
    await this.client.recall(item);
    this.store.recall(keyOf(item.kind, item.target), item.id);
  }

  // ---- conversations ----

  /** @param {string} user @param {boolean} blocked */
  async setBlocked(user, blocked) {
    await (blocked ? this.client.block(user) : this.client.unblock(user));
    this.store.people.setBlocked(user, blocked);
    this.store.outdate('blocks'); // a request that has begun earlier may still be answered
  }

  /** @param {string} key @param {{dnd?: boolean, pinned?: boolean}} settings */
  async setSettings(key, settings) {
    const c = this.store.conversations.get(key);
    if (!c) return;
    await this.client.setConversation(c.kind, c.target, settings);
    this.store.setSettings(key, settings);
  }

  /** @param {string} key */
  async markUnread(key) {
    const { kind, target } = parseKey(key);
    await this.client.markUnread(kind, target);
    this.#setting({ kind, target, marked_unread: true });
  }

  /** @param {string} key */
  async removeConversation(key) {
    const c = this.store.conversations.get(key);
    if (!c) return;
    if (c.last && c.kind !== KIND.room) await this.client.removeConversation(c.kind, c.target);
    this.store.removeConversation(key);
  }

  /** Loads who has read a message of the user. Large groups do not support this. @param {Item} item */
  async loadReaders(item) {
    if (!hasMembers(item) || !item.id) return;
    const readers = await this.client.readers(item.kind, item.target, item.id);
    this.store.setReaders(keyOf(item.kind, item.target), item.id, readers);
  }

  /** Loads the readers of the user's newest message in a group, until all present members have read it. @param {string} key */
  async loadNewestReaders(key) {
    const item = this.store.threads.get(key)?.items.findLast((i) => i.mine && i.state === 'sent' && !i.recalled);
    if (!item || this.#large.has(key) || isReadByAll(item, this.store.people)) return;
    await this.loadReaders(item).catch((e) => code(e) === 'not_supported' && this.#large.add(key));
  }

  stop() {
    this.typing.stop();
    this.permissions.stop();
  }
}
