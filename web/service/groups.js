/**
 * Groups and discussions: their members, and what the user changes.
 */

import { hasMembers, KIND } from '../model/conversation.js';

/** Members per request. */
const PAGE = 300;
/** The most members that the server returns at once. */
const MAX_PAGE = 1000;
/** Members that are loaded for mentions and for the list of readers: those of the largest discussion. */
const MOST = 3000;

/** Emits `replaced` with the key of a group if the page has messages of an earlier group with its id. */
export class Groups extends EventTarget {
  /** @type {Map<string, Promise<void>>} running calls of `loadManyMembers`, by key */
  #loading = new Map();

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {import('./names.js').Names} names
   */
  constructor(client, store, names) {
    super();
    this.client = client;
    this.store = store;
    this.names = names;
  }

  /** Loads again as many members as the page has. @param {string} key */
  reloadMembers(key) {
    const loaded = this.store.people.group(key)?.users.length ?? 0;
    const pages = Math.max(1, Math.ceil(loaded / PAGE));
    return this.loadMembers(key, { limit: Math.min(MAX_PAGE, pages * PAGE) });
  }

  /**
   * Creates a discussion.
   *
   * @param {string} name
   * @param {string[]} users
   * @returns {Promise<string>} key of the conversation
   */
  async create(name, users) {
    const { target } = await this.client.createGroup(name, users);
    const { key } = this.store.conversation(KIND.discussion, target);
    this.store.people.setGroup(key, { name, member: true });
    this.store.touch(key, Date.now());
    return key;
  }

  /**
   * Loads the number of members, the settings, and the first members or the next ones.
   *
   * @param {string} key
   * @param {{next?: boolean, limit?: number}} [options]
   */
  async loadMembers(key, { next = false, limit = PAGE } = {}) {
    const c = this.#conversation(key);
    const known = (next && this.store.people.group(key)?.users) || [];
    const { users, more, ...info } = await this.client.members(c.kind, c.target, { after: known.at(-1), limit });
    const { total, total_capped: capped, name, admin, open, readers: readerCount = 0, reused = 0 } = info;
    const roles = { ...(next && this.store.people.group(key)?.roles), ...info.roles };
    const isEarlier = this.store.threads.get(key)?.items.some((item) => item.state === 'sent' && item.time < reused);
    if (isEarlier) this.dispatchEvent(new CustomEvent('replaced', { detail: key }));
    const all = [...known, ...users];
    this.store.people.setGroup(key, { users: all, more, total: total ?? all.length, capped: capped === true, admin, open, roles, readerCount }, { ...info, name: name || undefined });
    await this.names.load(users);
  }

  /** Loads the members that are missing, up to `MOST`. @param {string} key */
  loadManyMembers(key) {
    const load = async () => {
      const incomplete = (group = this.store.people.group(key)) => group?.more && group.users.length < MOST;
      if (!this.store.people.group(key)?.total) await this.loadMembers(key);
      while (incomplete()) await this.loadMembers(key, { next: true });
    };
    const loading = this.#loading.get(key) ?? load().finally(() => this.#loading.delete(key));
    this.#loading.set(key, loading);
    return loading;
  }

  /** @param {string} key @param {string[]} users */
  async add(key, users) {
    const c = this.#conversation(key);
    await this.client.addMembers(c.kind, c.target, users);
    await this.loadMembers(key);
  }

  /** @param {string} key @param {string} user */
  async remove(key, user) {
    const c = this.#conversation(key);
    await this.client.removeMembers(c.kind, c.target, [user]);
    await this.loadMembers(key);
  }

  /** Leaves the group and removes it from the list. @param {string} key */
  async leave(key) {
    const c = this.#conversation(key);
    await this.client.leaveGroup(c.kind, c.target);
    await this.left(key);
  }

  /** Removes a group from the list after the user has left it. @param {string} key */
  async left(key) {
    const c = this.#conversation(key);
    this.store.people.setGroup(key, { member: false });
    await this.client.removeConversation(c.kind, c.target).catch(() => {});
    this.store.removeConversation(key);
  }

  /** @param {string} key @param {{name?: string, open?: boolean}} changes */
  async change(key, changes) {
    const c = this.#conversation(key);
    await this.client.setGroup(c.kind, c.target, changes);
    this.store.people.setGroup(key, changes);
  }

  /** @param {string} key */
  #conversation(key) {
    const c = this.store.conversations.get(key);
    if (!c || !hasMembers(c)) throw new Error(`${key} is not a group`);
    return c;
  }
}
