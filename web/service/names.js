/**
 * Requests the names of the users and groups that the page shows.
 */

import { isFailure } from '../base/errors.js';
import { isId } from '../format.js';
import { describe, reactors, usersIn } from '../model/content.js';
import { hasMembers, keyOf, KIND } from '../model/conversation.js';
import { pauseFor } from '../model/outdated.js';
import { throttled } from './throttle.js';

/** Maximum number of users per request. */
const BATCH = 100;
/** The names in view are requested again after this time, because users can change them or be erased, ms. */
const FRESH = 14_000;
/** Conversations at the top of the list that count as in view. */
const LISTED = 30;
/** The names of so many former senders in chatrooms are kept. */
const MAX_PASSERS_BY = 1000;
/** In a chatroom with more people, the names of new senders are requested together, after a pause. */
const CROWD = 250;
/** How long a list waits for the names of the application, ms. */
const SUPPLY_WAIT = 1000;

/** @typedef {(ids: string[]) => unknown} Supply returns a list of users, or a promise of one */

/** The name that the server's notice gives to a group, or ''. @param {import('../model/types.js').Message} m */
function groupNameIn(m) {
  const notice = m.type === 'RC:GrpNtf' && describe(m);
  return notice && notice.as === 'change' && !notice.sender && (notice.what === 'created' || notice.what === 'renamed') ? notice.name : '';
}

/** Emits `erased` when a user has ceased to exist. */
export class Names extends EventTarget {
  /** Why the last request for the groups has failed. @type {unknown} */
  groupsFailure;
  /** @type {Set<string>} ids of the users that were requested */
  #requested = new Set();
  /** @type {Set<string>} keys of the groups that were requested */
  #requestedGroups = new Set();
  /** The requests for the names of former groups, by key. @type {Map<string, Promise<void>>} */
  #formerNames = new Map();
  /** When each user was last requested. @type {Map<string, number>} */
  #asked = new Map();
  /** `reused` of each user, or 0. It changes if the user is erased and the id is registered again. @type {Map<string, number>} */
  #reused = new Map();
  /** Ids for which the application was asked. @type {Set<string>} */
  #supplied = new Set();
  /** The application's answers that are awaited. @type {Set<Promise<void>>} */
  #supplying = new Set();
  /** The users who were requested only for their messages in chatrooms. @type {Set<string>} */
  #passersBy = new Set();
  /** The user for whose name `#introduce` was last called, or ''. */
  #introduced = '';
  /** The users whom the messages of chatrooms name. @type {Set<string>} */
  #inRooms = new Set();
  #loadCrowd = throttled(() => this.#loadPassersBy(this.#inRooms), (key) => pauseFor(this.store.people.group(key)?.total) * (1 + Math.random() / 4));
  #queued = false;
  /** @type {Promise<void> | undefined} */
  #loadingGroups;
  #groupsChanged = false;

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {Supply} [supply] asks the application for names and pictures
   */
  constructor(client, store, supply) {
    super();
    this.supply = supply;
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
    const inRooms = new Set();
    let newGroup = false;
    let crowded = '';
    for (const c of store.conversations.values()) {
      users.add(c.kind === KIND.system ? c.target : store.people.partner(c));
      for (const user of store.people.group(c.key)?.writers ?? []) users.add(user);
      if (c.kind === KIND.room && (store.people.group(c.key)?.total ?? 0) > CROWD) crowded = c.key;
      if (c.last) for (const user of usersIn(c.last)) (c.kind === KIND.room ? inRooms : users).add(user);
      if (hasMembers(c) && !this.#requestedGroups.has(c.key)) {
        this.#requestedGroups.add(c.key);
        newGroup = true;
      }
    }
    for (const item of store.threads.get(store.open)?.items ?? []) {
      for (const user of [...usersIn(item), ...reactors(item)]) (item.kind === KIND.room ? inRooms : users).add(user);
    }
    if (newGroup) this.loadGroups();
    if (!this.#loadingGroups) this.#nameFormerGroups();
    this.load(users);
    this.#inRooms = inRooms;
    if (!crowded) this.#loadPassersBy(inRooms);
    else if (this.#unknown(inRooms).length) this.#loadCrowd(crowded);
    this.#introduce();
    if (store.conversations.get(store.open)?.kind !== KIND.room) this.#renew();
  }

  /** Whether the server may leave out this user's name, although the user exists: the two have not written to each other. @param {string} id */
  #isStranger(id) {
    const { conversations, rights, people } = this.store;
    return rights.forbids('lookup') && id !== people.me.id && conversations.get(keyOf(KIND.private, id))?.last === null;
  }

  /** Requests the name of a stranger whose chat is open. Such requests have a daily limit, so the application is asked first. */
  async #introduce() {
    const { conversations, open, people, rights } = this.store;
    const c = conversations.get(open);
    const id = c?.kind === KIND.private && this.#isStranger(c.target) && rights.mayWrite(c) ? c.target : '';
    if (id === this.#introduced) return;
    this.#introduced = id;
    if (!isId(id)) return;
    await this.supplyFor([id]);
    if (people.own(id).name !== id) return;
    // If this is refused, the chat shows the id.
    const found = await this.client.users([id], { newChat: true }).catch(() => null);
    if (found) people.add(found.values());
  }

  /** A chatroom can have any number of senders, so those whose messages are gone are forgotten. @param {Set<string>} shown */
  #loadPassersBy(shown) {
    const unknown = this.#unknown(shown);
    for (const id of unknown) if (!this.store.people.knows(id)) this.#passersBy.add(id);
    this.#loadAll(unknown);
    if (this.#passersBy.size <= shown.size + MAX_PASSERS_BY) return;
    for (const id of [...this.#passersBy].filter((one) => !shown.has(one))) {
      for (const table of [this.#passersBy, this.#requested, this.#asked, this.#reused, this.#supplied]) table.delete(id);
      this.store.people.forget(id);
    }
  }

  /** Loads the names that the page lacks of groups which the user has left. @param {{kind: number, target: string}[]} conversations */
  async loadFormer(conversations) {
    const { people } = this.store;
    await this.#loadingGroups;
    const requests = conversations.map(({ kind, target }) => {
      const key = keyOf(kind, target);
      if (!people.isFormer({ key, kind }) || people.group(key)?.name) return undefined;
      if (!this.#formerNames.has(key)) this.#formerNames.set(key, this.#loadFormer(key, kind, target));
      return this.#formerNames.get(key);
    });
    await Promise.all(requests);
  }

  /** @param {string} key @param {number} kind @param {string} target */
  async #loadFormer(key, kind, target) {
    const { people } = this.store;
    try {
      const name = await this.client.formerName(kind, target);
      if (name && people.isFormer({ key, kind })) people.setGroup(key, { name, member: false });
    } catch (e) {
      if (isFailure(e)) this.#formerNames.delete(key); // requested again with the next change
    }
  }

  /** The server has no name for a group that was renamed or dismissed after the user had left. Its notices can have one. */
  #nameFormerGroups() {
    const { conversations, threads, people } = this.store;
    for (const c of conversations.values()) {
      const group = people.group(c.key);
      if (!c.last || group?.name || !people.isFormer(c)) continue;
      if (!this.#formerNames.has(c.key)) this.loadFormer([c]);
      if (c.kind !== KIND.group) continue;
      const names = [...(threads.get(c.key)?.items ?? []), c.last].map(groupNameIn);
      const lastName = names.findLast(Boolean) ?? group?.lastName ?? '';
      if (lastName !== group?.lastName) people.setGroup(c.key, { lastName, member: false });
    }
  }

  /** Any name may have changed. Those in view are requested now, and the others when they come into view. */
  outdate() {
    this.#asked.clear();
    return this.#renew();
  }

  /** Requests the names in the open conversation and at the top of the list again, if they are old. */
  #renew() {
    const { conversations, threads, open, people } = this.store;
    const c = conversations.get(open);
    const senders = threads.get(open)?.items.slice(LISTED - BATCH).map((item) => item.from) ?? [];
    const listed = this.store.list().slice(0, LISTED).filter(({ kind }) => kind !== KIND.room);
    const peers = [...listed, ...(c ? [c] : [])].flatMap((one) => [people.partner(one), one.last?.from ?? '']);
    return this.renewUsers(new Set([...senders, ...peers]));
  }

  /** Requests the names of these users again, if they are old. @param {Iterable<string>} users */
  renewUsers(users) {
    const { people } = this.store;
    const stale = [...users].filter((id) => id !== people.me.id && isId(id) && Date.now() - (this.#asked.get(id) ?? -Infinity) > FRESH);
    return this.#loadAll(stale);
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
        this.groupsFailure = undefined;
      }
    } catch (e) {
      this.groupsFailure = e;
      this.#requestedGroups.clear();
    } finally {
      this.#loadingGroups = undefined;
    }
  }

  /** Loads the names and pictures of these users, unless they are known. @param {Iterable<string>} users */
  async load(users) {
    const ids = [...users];
    for (const id of ids) this.#passersBy.delete(id);
    await this.#loadAll(this.#unknown(ids));
  }

  /** @param {Iterable<string>} users */
  #unknown(users) {
    return [...users].filter((id) => (this.supply || !this.store.people.knows(id)) && !this.#requested.has(id) && isId(id));
  }

  /** @param {string[]} users */
  async #loadAll(users) {
    const batches = [];
    for (let i = 0; i < users.length; i += BATCH) batches.push(this.#loadBatch(users.slice(i, i + BATCH)));
    await Promise.all(batches);
  }

  /** Requests all names again. */
  reload() {
    const users = [...this.#requested];
    this.#requested.clear();
    this.#supplied.clear();
    this.load(users);
  }

  /** Gets the application's names for users whom a list of the server names, too. Waits for them only briefly. @param {string[]} users */
  async supplyFor(users) {
    if (!this.supply) return;
    const batches = [];
    for (let i = 0; i < users.length; i += BATCH) batches.push(this.#supply(users.slice(i, i + BATCH)));
    await Promise.race([Promise.all([...batches, ...this.#supplying]), new Promise((resolve) => setTimeout(resolve, SUPPLY_WAIT))]);
  }

  /** Asks the application once for each user. Until it answers, the names of the node are shown. @param {string[]} users */
  async #supply(users) {
    const ids = users.filter((id) => !this.#supplied.has(id));
    if (!this.supply || !ids.length) return;
    for (const id of ids) this.#supplied.add(id);
    try {
      const people = [.../** @type {Iterable<any>} */ (await this.supply(ids))];
      if (people.length) this.store.people.supply(people.map(({ id, name, portrait }) => ({ id: String(id), name: String(name ?? ''), portrait: String(portrait ?? '') })));
    } catch (error) {
      console.error(error);
      setTimeout(() => ids.forEach((id) => this.#supplied.delete(id)), FRESH);
    }
  }

  /** @param {string[]} users */
  async #loadBatch(users) {
    for (const id of users) this.#requested.add(id);
    for (const id of users) this.#asked.set(id, Date.now());
    const supplying = this.#supply(users).finally(() => this.#supplying.delete(supplying));
    this.#supplying.add(supplying);
    try {
      const found = await this.client.users(users);
      const { people } = this.store;
      people.add(found.values());
      const gone = users.filter((id) => !found.has(id) && !this.#isStranger(id) && people.remove(id));
      const replaced = [...found.values()].filter(({ id, reused = 0 }) => reused !== (this.#reused.get(id) ?? reused));
      for (const { id, reused = 0 } of found.values()) this.#reused.set(id, reused);
      if (gone.length || replaced.length) this.dispatchEvent(new Event('erased'));
    } catch {
      for (const id of users) this.#requested.delete(id); // requested again with the next change
    }
  }
}
