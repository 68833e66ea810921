/**
 * Groups and discussions: members, names, and what their members or the back end change.
 */

import { hasMembers, keyOf, KIND, parseKey } from '../model/conversation.js';
import { pauseAfterHint, pauseFor, throttled } from './throttle.js';

/** Members per request. */
const PAGE = 300;
/** The most members that the server returns at once. */
const MAX_PAGE = 1000;
/** Members that are loaded for mentions and for the list of readers: those of the largest discussion. */
const MOST = 3000;
/** Pause between the hints that count for the groups of which the page has only the names, ms. */
const LIST_PAUSE = 10_000;

/** Emits `replaced` with the key of a group if the page has messages of an earlier group with its id. */
export class Groups extends EventTarget {
  /** @type {Map<string, Promise<void>>} running calls of `loadManyMembers`, by key */
  #loading = new Map();
  /** A group has changed. Loads again what the page has of it. */
  outdate = throttled((key) => this.#reload(key), (key) => pauseFor(this.store.people.group(key)?.total));
  #hintMembers = throttled(this.outdate, (key) => pauseAfterHint(this.store.people.group(key)?.total));
  #hintList = throttled(() => this.names.loadGroups(), () => LIST_PAUSE);
  /** Keys of the groups whose members were loaded in an earlier session. @type {Set<string>} */
  #stale = new Set();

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
    client.addEventListener('message', (e) => this.#announced(/** @type {CustomEvent} */ (e).detail));
    client.addEventListener('group_changed', (e) => this.#hinted(/** @type {CustomEvent} */ (e).detail));
    client.addEventListener('live', () => this.#caughtUp());
    store.addEventListener('change', () => {
      if (this.#stale.delete(store.open)) this.outdate(store.open);
    });
  }

  /** @param {{kind: number, target: string}} group it has changed */
  #hinted({ kind, target }) {
    const key = keyOf(kind, target);
    if (this.#needsMembers(key)) this.#hintMembers(key);
    else this.#hintList(''); // one request has the names of all groups
  }

  /** The server does not store its hints, so any group can have changed between two sessions. */
  #caughtUp() {
    const { conversations, open } = this.store;
    this.#stale = new Set([...conversations.keys()].filter((key) => key !== open && this.#needsMembers(key)));
    this.#reload(open);
  }

  /** Whether it is a group that is open, or whose members the page has loaded. @param {string} key */
  #needsMembers(key) {
    return hasMembers(parseKey(key)) && (key === this.store.open || Boolean(this.store.people.group(key)?.total));
  }

  /** A message can announce a change of a group. @param {import('../model/types.js').Message} m */
  #announced(m) {
    const key = keyOf(m.kind, m.target);
    // The server API adds members without a notice. Any message of a former group is a sign of that.
    if (m.type !== 'RC:DizNtf' && m.type !== 'RC:GrpNtf' && !this.store.people.isFormer({ key, kind: m.kind })) return;
    this.outdate(key);
  }

  /** @param {string} key */
  #reload(key) {
    this.names.loadGroups(); // the name, and whether the user is still a member
    if (!this.#needsMembers(key)) return;
    const loaded = this.store.people.group(key)?.users.length ?? 0;
    const pages = Math.max(1, Math.ceil(loaded / PAGE));
    this.loadMembers(key, { limit: Math.min(MAX_PAGE, pages * PAGE) }).catch(() => {});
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
    const { total, total_capped: capped, name, admin, open, reused = 0 } = info;
    const isEarlier = this.store.threads.get(key)?.items.some((item) => item.state === 'sent' && item.time < reused);
    if (isEarlier) this.dispatchEvent(new CustomEvent('replaced', { detail: key }));
    const all = [...known, ...users];
    this.store.people.setGroup(key, { users: all, more, total: total ?? all.length, capped: capped === true, name: name || undefined, admin, open, member: true });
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
