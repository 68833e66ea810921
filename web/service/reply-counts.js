/**
 * The numbers of replies to the messages of the open conversation.
 *
 * A thread that ends with the newest message has all replies to its messages, so they are counted there. Only for an
 * older part of the history, the node is asked. While it gives no answer, the loaded replies count.
 */

import { isTemporary } from '../base/errors.js';
import { listen } from '../base/events.js';
import { keyOf, parseKey } from '../model/conversation.js';
import { pauseFor } from '../model/outdated.js';
import { rootOf } from '../model/replies.js';
import { countReplies } from '../model/reply-thread.js';
import { throttled } from './throttle.js';

/** Maximum number of ids per request. */
const BATCH = 100;

export class ReplyCounts {
  /** The counts in the open thread. null: it has changed. @type {Map<string, number> | null} */
  #loaded = null;
  /** The node's answers. @type {Map<string, number>} */
  #answered = new Map();
  /** The messages whose answer is up to date, or on its way. @type {Set<string>} */
  #current = new Set();
  /** The messages for the next request. @type {Set<string>} */
  #wanted = new Set();
  #askSoon = throttled(
    // A drawing wants its rows one after the other.
    () => queueMicrotask(() => this.#ask()),
    (key) => pauseFor(this.store.people.group(key)?.total) * (1 + Math.random() / 4),
  );

  /** @param {import('../model/types.js').Client} client @param {import('../model/store.js').Store} store */
  constructor(client, store) {
    this.client = client;
    this.store = store;
    listen(store, 'change', ({ part, key }) => part === 'thread' && key === store.open && this.#threadChanged());

    /** @param {{kind: number, target: string}} place */
    const isOpen = ({ kind, target }) => keyOf(kind, target) === store.open;
    // The page may not have the message that is gone, and so does not know its root.
    const removed = () => this.#outdate([...this.#current].filter((id) => this.#answered.get(id) !== 0));
    for (const name of ['message', 'sent']) listen(client, name, (m) => isOpen(m) && this.#outdate([rootOf(m)]));
    listen(client, 'recall', (recall) => isOpen(recall) && removed());
    listen(client, 'amended', (change) => isOpen(change) && ['hide', 'clear'].includes(change.what) && removed());
    listen(client, 'live', () => this.#outdate([...this.#current]));
  }

  /** The count of a message that is shown. Requests it, if that is needed. @param {string} id */
  show(id) {
    const { store } = this;
    const thread = store.threads.get(store.open);
    this.#loaded ??= countReplies(thread?.items ?? []);
    if (thread?.detached && !this.#current.has(id) && !this.#wanted.has(id)) {
      if (this.#wanted.size === 0) this.#askSoon(store.open);
      this.#wanted.add(id);
    }
    return Math.max(this.#loaded.get(id) ?? 0, this.#answered.get(id) ?? 0);
  }

  #threadChanged() {
    this.#loaded = null;
    if (this.store.threads.get(this.store.open)?.detached) return;

    // The answer to a running request goes to the old map.
    if (this.#current.size || this.#answered.size) this.#answered = new Map();
    this.#current.clear();
    this.#wanted.clear();
  }

  /** @param {string[]} ids */
  #outdate(ids) {
    const outdated = ids.filter((id) => this.#current.delete(id));
    if (outdated.length) this.store.notify('thread');
  }

  #ask() {
    const ids = [...this.#wanted];
    this.#wanted.clear();
    for (const id of ids) this.#current.add(id);
    for (let at = 0; at < ids.length; at += BATCH) this.#askFor(ids.slice(at, at + BATCH));
  }

  /** @param {string[]} ids */
  async #askFor(ids) {
    const answered = this.#answered;
    try {
      const counts = await this.client.replyCounts(parseKey(this.store.open), ids);
      for (const id of ids) answered.set(id, counts[id] ?? 0);
      this.store.notify('thread');
    } catch (e) {
      if (isTemporary(e)) this.#outdate(ids);
    }
  }
}
