/**
 * Requests the names of the users and groups that the page shows.
 */

import { isId } from '../format.js';
import { reactors, usersIn } from '../model/content.js';
import { hasMembers, KIND } from '../model/conversation.js';

/** Maximum number of users per request. */
const BATCH = 100;
/** The names in the open conversation are requested again after this time, because users can change them, ms. */
const FRESH = 30_000;

export class Names {
  /** @type {Set<string>} ids of the users that were requested */
  #requested = new Set();
  /** @type {Set<string>} keys of the groups that were requested */
  #requestedGroups = new Set();
  /** When each user was last requested. @type {Map<string, number>} */
  #asked = new Map();
  #queued = false;
  /** @type {Promise<void> | undefined} */
  #loadingGroups;
  #groupsChanged = false;

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   */
  constructor(client, store) {
    this.client = client;
    this.store = store;
    store.addEventListener('change', () => {
      if (this.#queued) return;
      this.#queued = true;
      queueMicrotask(() => {
        this.#queued = false;
        this.#request();
      });
    });
  }

  #request() {
    const { store } = this;
    if (!store.people.me.id) return; // not connected yet
    const users = new Set();
    let newGroup = false;
    for (const c of store.conversations.values()) {
      if (c.kind === KIND.private || c.kind === KIND.system) users.add(c.target);
      if (c.last) for (const user of usersIn(c.last)) users.add(user);
      if (hasMembers(c) && !this.#requestedGroups.has(c.key)) {
        this.#requestedGroups.add(c.key);
        newGroup = true;
      }
    }
    for (const item of store.threads.get(store.open)?.items ?? []) for (const user of [...usersIn(item), ...reactors(item)]) users.add(user);
    if (newGroup) this.loadGroups();
    this.load(users);
    this.#renew();
  }

  #renew() {
    const { conversations, threads, open, people } = this.store;
    const c = conversations.get(open);
    const senders = threads.get(open)?.items.slice(-BATCH + 1).map((item) => item.from) ?? [];
    const users = new Set(c?.kind === KIND.private ? [c.target] : senders);
    const stale = [...users].filter((id) => id !== people.me.id && Date.now() - (this.#asked.get(id) ?? 0) > FRESH);
    if (stale.length) this.#loadBatch(stale);
  }

  /** Loads the user's groups and discussions. The list can be long, so calls during a request lead to one more. */
  loadGroups() {
    this.#groupsChanged = true;
    return (this.#loadingGroups ??= this.#loadGroups());
  }

  async #loadGroups() {
    try {
      while (this.#groupsChanged) {
        this.#groupsChanged = false;
        const groups = await this.client.groups();
        // An outdated list would make a new group look like a former one.
        this.store.people.setGroups(groups, !this.#groupsChanged);
      }
    } catch {
      this.#requestedGroups.clear();
    } finally {
      this.#loadingGroups = undefined;
    }
  }

  /** Loads the names and pictures of these users, unless they are known. @param {Iterable<string>} users */
  async load(users) {
    const unknown = [...users].filter((id) => !this.store.people.knows(id) && !this.#requested.has(id) && isId(id));
    const batches = [];
    for (let i = 0; i < unknown.length; i += BATCH) batches.push(this.#loadBatch(unknown.slice(i, i + BATCH)));
    await Promise.all(batches);
  }

  /** @param {string[]} users */
  async #loadBatch(users) {
    for (const id of users) this.#requested.add(id);
    for (const id of users) this.#asked.set(id, Date.now());
    try {
      this.store.people.add((await this.client.users(users)).values());
    } catch {
      for (const id of users) this.#requested.delete(id); // requested again with the next change
    }
  }
}
