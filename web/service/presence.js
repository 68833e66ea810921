/**
 * Subscribes to the online status of the users in the open conversation and in the newest ones.
 */

import { listen } from '../base/events.js';
import { hasMembers } from '../model/conversation.js';

/** Maximum number of users in a subscription. */
const MAX_USERS = 200;
/** Changes of the list within this time lead to one request, ms. */
const DELAY = 50;

export class Presence {
  #subscribed = '';
  /** The subscribed users who have written. Under the rule `lookup`, the server reveals nothing before that. @type {Set<string>} */
  #writers = new Set();
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   */
  constructor(client, store) {
    this.client = client;
    this.store = store;
    listen(client, 'presence', ({ user, online }) => {
      store.people.presence(user, online);
      if (!online) for (const key of [...store.typing.keys()]) store.setTyping(key, null, user);
    });
    listen(client, 'state', ({ state }) => {
      if (state === 'connected') this.#later();
    });
    // Presence begins and ends with the right to write, and the node does not resume a subscription by itself.
    listen(client, 'permission_changed', (place) => {
      if (place.target !== undefined && !store.people.partner(place)) return;
      this.#subscribed = '';
      this.#later();
    });
    listen(store, 'change', ({ part }) => {
      if (part !== 'thread') this.#later();
    });
  }

  #later() {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#subscribe();
    }, DELAY);
  }

  async #subscribe() {
    const { people } = this.store;
    const chats = this.store.list().filter((c) => people.partner(c));
    const open = chats.findIndex((c) => c.key === this.store.open);
    if (open >= MAX_USERS) chats[MAX_USERS - 1] = chats[open];
    const users = [...new Set(chats.slice(0, MAX_USERS).map((c) => people.partner(c)))];
    const hasWritten = (/** @type {import('../model/types.js').Conversation} */ c) => hasMembers(c) || c.last?.mine === false || this.#writers.has(c.target);
    if (this.store.rights.forbids('lookup')) this.#writers = new Set(chats.slice(0, MAX_USERS).filter(hasWritten).map((c) => people.partner(c)));
    const key = [...users, ...this.#writers].sort().join('\n');
    if (key === this.#subscribed || !this.store.rights.mayWatch || this.client.state !== 'connected') return;
    this.#subscribed = key;
    try {
      this.store.people.setOnline(await this.client.watch(users));
    } catch {
      this.#subscribed = ''; // requested again with the next change
    }
  }

  stop() {
    clearTimeout(this.#timer);
  }
}
