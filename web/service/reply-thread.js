/**
 * One message of the open conversation and its replies, as a thread that stays up to date.
 *
 * Where the conversation's thread is loaded, its messages are used, also those that are not sent yet. The others are
 * requested from the node, newest first, and follow its events.
 */

import { applyAmendment } from '../../sdk/js/host/values.js';
import { listen } from '../base/events.js';
import { isShown, reactors, usersIn } from '../model/content.js';
import { HISTORY_PAGE, keyOf, parseKey } from '../model/conversation.js';
import { eraseQuotes, rootOf } from '../model/replies.js';
import { covers, loadedFrom } from '../model/reply-thread.js';
import { MAX_PAGE } from '../model/requests.js';
import { emptyThread, nextSeq, sortThread } from '../model/thread.js';

/** @typedef {import('../model/types.js').Item} Item */
/** @typedef {import('../model/types.js').Message} Message */
/** @typedef {(items: Item[]) => Item[]} Change applying one twice does no harm */

/** Follows the ids of all messages. */
const END = '~';

/** @param {Message[]} messages @returns {Change} */
const adding = (messages) => (items) => {
  const known = new Set(items.map(({ id }) => id));
  const added = messages.filter((m) => isShown(m) && !known.has(m.id));
  return [...items, ...added.map((m) => /** @type {Item} */ ({ ...m, state: 'sent', seq: nextSeq() }))];
};

/** @param {{id: string, admin?: boolean, delete?: boolean}} recall @returns {Change} */
const recalling =
  ({ id, admin, delete: isDeleted }) =>
  (items) => {
    eraseQuotes(items, [id]);
    if (isDeleted) return items.filter((item) => item.id !== id);
    return items.map((item) => (item.id === id ? { ...item, recalled: true, admin, content: {} } : item));
  };

/** @param {import('../../sdk/js/host/types.js').Amendment} amendment @returns {Change} */
const amending = (amendment) => (items) =>
  items.flatMap((item) => /** @type {any} */ (applyAmendment)(item, amendment) ?? []);

export class ReplyThread {
  /** What is shown: the root once all replies are loaded, and the replies. */
  thread;
  /** The stored messages that are known. @type {Item[]} */
  #stored = [];
  /** The id from which all replies are known. '': from the first one. */
  #from = END;
  /** The changes since the running request began, which its answer may lack. @type {Change[] | null} */
  #missed = null;
  /** The replies that the node has listed. An imported one names its root by another id. @type {Set<string>} */
  #listed = new Set();
  #wasLoaded = false;
  #needs;

  /**
   * @param {import('../chat/assembly.js').Needs<'client' | 'store' | 'names'>} needs
   * @param {string} root
   * @param {AbortSignal} signal
   */
  constructor(needs, root, signal) {
    const { client, store } = needs;
    const key = store.open;
    this.#needs = needs;
    this.root = root;
    this.thread = { ...emptyThread(key), loaded: true };

    /** @type {(name: string, changeOf: (detail: any) => Change | false) => void} */
    const follow = (name, changeOf) =>
      listen(client, name, (e) => keyOf(e.kind, e.target) === key && this.#apply(changeOf(e)), signal);
    for (const name of ['message', 'sent']) follow(name, (m) => rootOf(m) === root && adding([m]));
    follow('recall', recalling);
    follow('amended', amending);
    listen(client, 'live', () => this.#isWithinConversation || this.#reload(), signal);
    listen(store, 'change', (change) => change.key === key && change.part === 'thread' && this.#merge(), signal);

    this.#merge();
    this.loadOlder();
  }

  /** A known message, also if it is not shown yet. @param {string} id */
  find(id) {
    return this.#stored.find((item) => item.id === id);
  }

  /** Whether a message is known to be recalled or removed. @param {string} id */
  isGone(id) {
    const item = this.find(id);
    return item ? item.recalled === true : !this.thread.more || id >= this.#from;
  }

  /** Loads the replies before the oldest one. */
  loadOlder() {
    if (this.thread.more && this.thread.loading !== 'busy') this.#load(this.#from === END ? undefined : this.#from);
  }

  get #conversation() {
    return this.#needs.store.threads.get(this.thread.key);
  }

  get #isWithinConversation() {
    return covers(this.#conversation, this.root) && !this.#conversation?.detached;
  }

  /** @param {Change | false} change */
  #apply(change) {
    if (!change) return;
    this.#missed?.push(change);
    this.#stored = change(this.#stored);
    this.#changed();
  }

  #changed() {
    const { store, names } = this.#needs;
    // The store asks for the names in its own thread, at a pace that suits a busy chatroom.
    const outside = this.#stored.filter(({ id }) => !covers(this.#conversation, id));
    names.load(outside.flatMap((item) => [...usersIn(item), ...reactors(item)]));
    store.notify('thread');
  }

  /** Takes over what the conversation's thread has. */
  #merge() {
    const { thread, root } = this;
    const conversation = this.#conversation;
    /** @param {Item} item */
    const belongs = (item) =>
      item.id === root || rootOf(item) === root || (this.#listed.has(item.id) && !item.recalled);
    const shared = conversation?.items.filter(belongs) ?? [];
    const ids = new Set(shared.map(({ id }) => id));
    const others = this.#stored.filter((item) => belongs(item) && !ids.has(item.id) && !covers(conversation, item.id));
    const all = [...others, ...shared];
    this.#stored = all.filter((item) => item.state === 'sent' && !item.unfinished);

    const from = conversation?.detached ? undefined : loadedFrom(conversation);
    if (from !== undefined && from < this.#from) this.#from = from;
    thread.more = this.#from > root;
    if (!thread.more && thread.loading === 'failed') thread.loading = '';
    // Older replies would leave a gap. They are better than nothing if the node does not fill it.
    const showsAll = !thread.more || (thread.loading === 'failed' && this.#from === END);
    thread.items = all.filter(({ id }) => showsAll || !id || id >= this.#from);
    sortThread(thread);
    thread.divider = (thread.items[0]?.id === root && thread.items[1]?.id) || '';

    // The store forgets a thread when messages are missing or outdated.
    const isForgotten = this.#wasLoaded && conversation?.loaded === false;
    this.#wasLoaded = conversation?.loaded === true;
    if (isForgotten) this.#reload();
  }

  #reload() {
    this.#load(undefined, this.#from);
  }

  /**
   * @param {string | undefined} before undefined: the newest replies, which replace all known ones
   * @param {string} [backTo] the id that they have to reach
   */
  async #load(before, backTo = END) {
    const missed = (this.#missed = /** @type {Change[]} */ ([]));
    this.thread.loading = 'busy';
    this.#needs.store.notify('thread');
    const page = await this.#request(before, backTo).catch(() => null);
    if (missed !== this.#missed) return; // a later request has begun

    this.#missed = null;
    this.thread.loading = page ? '' : 'failed';
    if (page) {
      for (const { id } of page.messages) this.#listed.add(id);
      const changes = [adding(page.root ? [page.root, ...page.messages] : page.messages), ...missed];
      this.#stored = changes.reduce((items, change) => change(items), before ? this.#stored : []);
      this.#from = page.more ? page.messages[0].id : '';
    }
    this.#changed();
  }

  /** @param {string | undefined} before @param {string} backTo */
  async #request(before, backTo) {
    const { client } = this.#needs;
    const place = parseKey(this.thread.key);
    let page = await client.replies(place, this.root, { before, limit: HISTORY_PAGE });
    while (page.more && page.messages[0].id > backTo) {
      const older = await client.replies(place, this.root, { before: page.messages[0].id, limit: MAX_PAGE });
      page = { ...older, messages: [...older.messages, ...page.messages] };
    }
    return page;
  }
}
