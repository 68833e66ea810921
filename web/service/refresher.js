/**
 * Loads what the server does not push: the members of a group, the readers of the user's newest message there, and the number of
 * people in a chatroom. Only for the open conversation. The last two are loaded while the user looks at it.
 */

import { code } from '../errors.js';
import { hasMembers, KIND } from '../model/conversation.js';

/** ms */
const INTERVAL = 15_000;
/** Servers combine the read marks of some seconds. After a message, the readers are therefore requested twice, at this distance, ms. */
const AGAIN = 3000;

export class Refresher {
  /** Conversations without readers, because they have too many members. @type {Set<string>} */
  #large = new Set();
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #timer;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #again;
  /** The open conversation, and whether its messages are loaded. */
  #state = '';

  /**
   * @param {object} services
   * @param {import('../model/store.js').Store} services.store
   * @param {import('./chat.js').Chat} services.chat
   * @param {import('./groups.js').Groups} services.groups
   * @param {import('./rooms.js').Rooms} services.rooms
   * @param {() => boolean} services.visible whether the user sees the open conversation
   */
  constructor({ store, chat, groups, rooms, visible }) {
    this.store = store;
    this.chat = chat;
    this.groups = groups;
    this.rooms = rooms;
    this.visible = visible;
  }

  start() {
    this.#timer = setInterval(() => this.refresh(), INTERVAL);
    // The sender of a message has read the earlier ones.
    this.chat.addEventListener('arrived', (e) => {
      if (/** @type {CustomEvent} */ (e).detail.key === this.store.open) this.#twice();
    });
    this.chat.addEventListener('sent', () => this.#twice());
    this.store.addEventListener('change', () => {
      const c = this.store.conversations.get(this.store.open);
      const state = c ? `${c.key} ${this.store.thread(c.key).loaded}` : '';
      if (this.#state === state) return;
      this.#state = state;
      this.refresh();
    });
  }

  #twice() {
    this.refresh();
    clearTimeout(this.#again);
    this.#again = setTimeout(() => this.refresh(), AGAIN);
  }

  async refresh() {
    const c = this.store.conversations.get(this.store.open);
    if (!c) return;
    try {
      if (hasMembers(c) && !this.store.people.isFormer(c) && !this.store.people.group(c.key)?.total) await this.groups.loadMembers(c.key);
      if (!this.visible()) return;
      if (c.kind === KIND.room) await this.rooms.count(c.target);
      else if (hasMembers(c) && !this.#large.has(c.key)) await this.#readers(c.key);
    } catch (e) {
      if (code(e) === 'not_supported' || code(e) === 'bad_frame') this.#large.add(c.key);
    }
  }

  /** @param {string} key */
  async #readers(key) {
    const item = this.store.threads.get(key)?.items.findLast((i) => i.mine && i.state === 'sent' && !i.recalled);
    if (!item || (item.readers && item.readers.users.length >= item.readers.total)) return;
    await this.chat.loadReaders(item);
  }

  stop() {
    clearInterval(this.#timer);
    clearTimeout(this.#again);
  }
}
