/**
 * Loads the messages of conversations: the newest ones, older and newer pages, and those around one message.
 */

import { code } from '../base/errors.js';
import { listen } from '../base/events.js';
import { isId } from '../format.js';
import { isShown } from '../model/content.js';
import { HISTORY_PAGE, keyOf, KIND, parseKey } from '../model/conversation.js';
import { correctionsOf, storedIds } from '../model/corrections.js';
import { isMessageId } from '../model/replies.js';
import { MAX_PAGE, newest } from '../model/requests.js';
import { hasAllUnread, oldestId } from '../model/thread.js';

/** @typedef {import('../model/types.js').Message} Message */

/** A conversation opens with at most this many messages, even if its first unread one is older. */
const MAX_OPENED = 3000;
/** Precedes the ids of all messages. */
const FIRST_ID = '0'.repeat(26);
/** A thread that is being loaded is checked after this time, ms. */
const PATIENCE = 500;

/**
 * Whether a history is refused, and so counts as empty: that of a former member, or a chat of a token that reads only
 * chatrooms.
 * @param {string} key @param {unknown} e
 */
const isUnreadable = (key, e) =>
  code(e) === 'not_member' || (code(e) === 'out_of_scope' && parseKey(key).kind !== KIND.room);

export class History {
  /** Key → number of the newest call of `#loadNewest`. Earlier ones stop. @type {Map<string, number>} */
  #loads = new Map();
  #loadingNewer = false;
  /** Number of the newest call of `reach`. */
  #reaches = 0;

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {import('./list.js').List} list
   */
  constructor(client, store, list) {
    this.client = client;
    this.store = store;
    this.list = list;
    listen(client, 'gap', (gap) => this.reloadThread(keyOf(gap.kind, gap.target)));
    listen(client, 'room', (room) => room.missed && this.reloadThread(keyOf(KIND.room, room.target)));
    listen(client, 'reset', () => this.reload());
    listen(client, 'state', ({ state }) => state === 'connected' && this.#reconnected());
  }

  /** @param {string} key */
  open(key) {
    const c = this.store.conversations.get(key);
    if (!c || this.store.open === key) return;
    const t = this.store.thread(key);
    if (t.loaded && !hasAllUnread(t, c)) this.store.forgetThread(key);
    this.store.setOpen(key);
    if (t.loaded && c.unread) this.store.placeDivider(key);
    else if (!t.loaded && t.loading !== 'busy') this.#loadNewest(key);
  }

  /** Replaces the messages of a conversation, because some are missing or outdated. @param {string} key */
  reloadThread(key) {
    const loadAgain = this.#keepPlace();
    this.#loads.set(key, (this.#loads.get(key) ?? 0) + 1);
    this.store.forgetThread(key);
    this.store.outdate('conversation', key);
    if (key !== this.store.open) return;
    this.list.awaitCount(this.list.loadOne(key));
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

    const requested = storedIds(t);
    const turn = this.#loads.get(key);
    /** @type {import('../model/corrections.js').Amendment[]} */
    const amendments = [];
    const answered = new AbortController();
    listen(this.client, 'amended', (amendment) => amendments.push(amendment), answered.signal);
    const page = await this.backTo(key, isRoom ? oldestId(t) : undefined)
      .catch((e) => (isUnreadable(key, e) ? { messages: [], more: false } : Promise.reject(e)))
      .finally(() => answered.abort());
    if (this.#loads.get(key) !== turn || store.threads.get(key) !== t || !t.loaded || t.detached) return;
    if (/** @type {string} */ (t.loading) === 'busy') return store.outdate('thread', key, PATIENCE);

    const { changed, missing, hasHole, more } = correctionsOf(t, requested, amendments, page);
    if (hasHole) return this.reloadThread(key);
    for (const m of page.messages) if (m.delete && changed.has(m.id)) store.deleteMessage(key, m.id);
    if (changed.size) store.amend(key, (m) => (changed.has(m.id) ? (changed.get(m.id) ?? null) : m));
    if (missing.length || more !== t.more) store.addHistory(key, missing, more);
    if (changed.size || missing.length) store.outdate('conversation', key);
  }

  /** The newest messages as one page. @param {string} key @param {string} [oldest] id that the page has to reach */
  async backTo(key, oldest) {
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

  /** Replaces all that the server has sent. */
  reload() {
    if (!this.store.people.me.id) return; // the first session loads everything
    const loadAgain = this.#keepPlace();
    this.store.forget();
    this.list.refresh().catch(() => {});
    if (this.store.open) loadAgain();
  }

  #reconnected() {
    const key = this.store.open;
    const t = key && this.store.threads.get(key);
    if (t && !t.loaded && t.loading !== 'busy') this.#loadNewest(key);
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
    const limit = held ? MAX_PAGE : newest(c.unread).limit;
    try {
      for (let before, loaded = 0; ;) {
        this.store.setLoading(key, 'busy');
        /** @type {{messages: Message[], more: boolean}} */
        const { messages, more } = await this.client.history(c.kind, c.target, before ? { before, limit } : { limit });
        if (this.list.counted) await this.list.counted;
        if (this.#loads.get(key) !== turn) return;
        loaded += messages.length;
        before = messages[0]?.id;
        this.store.addHistory(key, messages, more);
        const hasHeld = !held || !more || before <= held;
        if (!before || loaded >= MAX_OPENED || (hasHeld && hasAllUnread(t, c)))
          return this.store.addHistory(key, [], more, true);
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
      const { messages, more } = await this.client.history(c.kind, c.target, {
        before,
        limit: t.items.length > 5 * HISTORY_PAGE ? MAX_PAGE : HISTORY_PAGE,
      });
      if (this.#loads.get(key) === turn && t.loaded) this.store.addHistory(key, messages, more);
    } catch {
      this.store.setLoading(key, 'failed');
    }
  }

  /** The id of a message of the open conversation. An imported quote has that of the other service. @param {string} id */
  async currentId(id) {
    if (isMessageId(id) || !isId(id)) return id;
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
    if (!c || !isMessageId(id)) return 'gone';
    const { key, kind, target } = c;
    const t = store.thread(key);
    if (t.loaded && t.items.some((i) => i.id === id)) return 'found';
    const turn = ++this.#reaches;
    const older = await client.history(kind, target, { before: id, limit: HISTORY_PAGE });
    const newer = await client.history(kind, target, {
      after: older.messages.at(-1)?.id ?? FIRST_ID,
      limit: 2 * HISTORY_PAGE,
    });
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
}
