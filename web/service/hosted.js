/**
 * Keeps what the page shows of hosted groups up to date: the pictures and remarks of all, the nicknames in view, and
 * the settings of those that are open, as a conversation or in a dialog.
 *
 * `target` is the id of a group.
 *
 * The server sends only a hint that a group has changed, without the change. This service then forgets what it has
 * loaded of that group, and `#run` requests what is missing: one request at a time, in the order of `#next`.
 */

import { code } from '../base/errors.js';
import { isId } from '../format.js';
import { keyOf, KIND, parseKey } from '../model/conversation.js';
import { pauseFor } from '../model/outdated.js';
import { NOT_HOSTED } from '../model/roles.js';
import { throttled } from './throttle.js';

/** @typedef {import('../../sdk/js/host/types.js').HostedGroup} HostedGroup */

/** Conversations at the top of the list whose previews have nicknames. */
const LISTED = 30;
/** Groups per request: the most that the server allows. */
const LIST_PAGE = 500;
/** A group that is not open is loaded again at most this often, however many hints arrive, ms. */
const BACKGROUND = 1500;
/** Users per request. */
const BATCH = 100;
/** The group is not hosted, or the user is not a member. */
const UNAVAILABLE = new Set(['not_found', 'not_member', 'not_allowed', 'not_supported', 'out_of_scope']);
/** Pause after any other error, ms. */
const RETRY = 3000;

/** Whether repeating a request is of no use. @param {unknown} e */
const isFinal = (e) => UNAVAILABLE.has(code(e)) || code(e) === 'bad_frame';

/**
 * What is loaded of a group since its last change. `nicknames`: the users whose nicknames are loaded.
 *
 * @typedef {{settings?: Promise<HostedGroup | null>, nicknames: Set<string>}} Loaded
 */

export class HostedGroups {
  /** @type {Map<string, Loaded>} by conversation key */
  #loaded = new Map();
  /**
   * Keys of the changed groups whose names, pictures and remarks are not loaded again yet. '': any group.
   * @type {Set<string>}
   */
  #changed = new Set();
  /** The groups that dialogs show. @type {Set<{key: string}>} */
  #watched = new Set();
  /** Outdates a group after a hint. Further hints are combined during a pause that depends on the size of the group. */
  #hinted = throttled(
    (key) => this.outdate(parseKey(key).target),
    (key) => {
      const pause = pauseFor(this.store.people.group(key)?.hosted?.total);
      return this.#openKeys().includes(key) ? pause : Math.max(pause, BACKGROUND);
    },
  );
  #isRunning = false;
  #isStopped = false;

  /**
   * @param {import('../../sdk/js/host/types.js').Hosted} api
   * @param {import('../model/store.js').Store} store
   * @param {import('./names.js').Names} names
   * @param {typeof import('../model/content.js').usersIn} usersIn
   */
  constructor(api, store, names, usersIn) {
    this.usersIn = usersIn;
    this.api = api;
    this.store = store;
    this.names = names;
    store.addEventListener('change', () => this.#run());
  }

  stop() {
    this.#isStopped = true;
  }

  /** The server hints that a group has changed. @param {string} target */
  hint(target) {
    this.#hinted(keyOf(KIND.group, target));
  }

  /**
   * Keeps the settings of a group up to date, also if its conversation is not open.
   * @param {string} key
   * @returns {() => void} ends that
   */
  watch(key) {
    const watcher = { key };
    this.#watched.add(watcher);
    this.#run();
    return () => this.#watched.delete(watcher);
  }

  /** A group has changed. @param {string} [target] default: any group can have changed */
  outdate(target) {
    const key = target === undefined ? '' : keyOf(KIND.group, target);
    this.#changed.add(key);
    if (key) {
      this.#loaded.delete(key);
      if (!this.store.people.group(key)?.member) this.names.loadGroups();
    } else {
      this.#loaded.clear();
    }
    this.#run();
  }

  /**
   * The current settings of a group.
   * @param {string} key
   * @returns {Promise<HostedGroup | null>} null: it is not hosted, or the user is not a member
   */
  get(key) {
    const state = this.#state(key);
    return (state.settings ??= this.#loadSettings(key).catch((e) => {
      state.settings = undefined;
      throw e;
    }));
  }

  /** Whether the user follows a member of a group. @param {string} key @param {string} user */
  async follows(key, user) {
    if (!this.store.people.group(key)?.isHosted) return false;
    const group = await this.get(key).catch(() => null);
    return group?.followed.includes(user) === true;
  }

  /**
   * Waits for a request with which the user changes a group, and then loads the group again.
   * @template T
   * @param {string} target
   * @param {Promise<T>} change
   */
  async after(target, change) {
    const result = await change;
    this.outdate(target);
    await this.get(keyOf(KIND.group, target)).catch(() => {});
    return result;
  }

  /** @param {string} key @param {{id: string, name: string, portrait: string, nickname: string}[]} members */
  takeMembers(key, members) {
    const { people } = this.store;
    people.add(members.filter(({ id }) => !people.knows(id)));
    people.setNicknames(key, members);
  }

  /** What is loaded of a group. Creates the entry if there is none. @param {string} key */
  #state(key) {
    const state = this.#loaded.get(key) ?? { nicknames: new Set() };
    this.#loaded.set(key, state);
    return state;
  }

  /** Runs requests until all is loaded. */
  async #run() {
    if (this.#isRunning) return;
    this.#isRunning = true;
    await null; // the changes of one task lead to one search for work
    for (let step = this.#next(); step; step = this.#next())
      await step.catch(() => new Promise((resolve) => setTimeout(resolve, RETRY)));
    this.#isRunning = false;
  }

  /**
   * Starts the most urgent request: the settings of open groups, then the list of all groups, then the
   * nicknames in view. Returns undefined if nothing is missing.
   * @returns {Promise<unknown> | undefined}
   */
  #next() {
    const { store } = this;
    if (this.#isStopped) return undefined;
    const open = this.#openKeys();
    for (const key of open) {
      if (!this.#state(key).settings) return this.get(key);
    }
    if (this.#changed.size) return this.#loadList();

    const listed = store.list().slice(0, LISTED);
    for (const key of [...open, ...listed.map((c) => c.key)]) {
      if (!store.people.group(key)?.isHosted) continue;
      const state = this.#state(key);
      const users = this.#inView(key).filter((id) => !state.nicknames.has(id));
      if (users.length) return this.#loadNicknames(key, state, users.slice(0, BATCH));
    }
    return undefined;
  }

  /** The groups that are open, as a conversation or in a dialog. */
  #openKeys() {
    const watched = [...this.#watched].map(({ key }) => key);
    return [this.store.open, ...watched].filter((key) => parseKey(key).kind === KIND.group);
  }

  async #loadList() {
    this.#changed.clear();
    /** @type {Map<string, import('../../sdk/js/host/types.js').ListedGroup>} */
    const listed = new Map();
    try {
      let after;
      do {
        const page = await this.api.list({ after, limit: LIST_PAGE });
        for (const group of page.groups) listed.set(keyOf(KIND.group, group.target), group);
        after = page.next;
      } while (after);
    } catch (e) {
      if (isFinal(e)) return;
      this.#changed.add('');
      throw e;
    }
    this.#takeList(listed);
  }

  /** @param {Map<string, import('../../sdk/js/host/types.js').ListedGroup>} listed all hosted groups of the user, by key */
  #takeList(listed) {
    const { people } = this.store;
    for (const [key, { name, portrait, remark }] of listed) {
      const old = people.group(key);
      const isSame = old?.isHosted && old.name === name && old.portrait === portrait && old.remark === remark;
      if (!isSame) people.setGroup(key, { isHosted: true, name, portrait, remark, member: true });
    }

    // An open group can be newer than this list, and has its own request.
    const open = this.#openKeys();
    const gone = people.hostedKeys().filter((key) => !listed.has(key) && !open.includes(key));
    for (const key of gone) {
      this.#loaded.delete(key);
      this.#drop(key);
    }
  }

  /** Removes the hosted data of a group, because it is not hosted or the user is not a member. @param {string} key */
  #drop(key) {
    const { people } = this.store;
    const old = people.group(key);
    if (old?.isHosted) this.names.loadGroups(); // the user is probably no longer a member
    if (old?.isHosted || old?.portrait) people.setGroup(key, NOT_HOSTED);
  }

  /** The users whose names the page shows for this group. @param {string} key */
  #inView(key) {
    const { conversations, threads, open, people } = this.store;
    const last = conversations.get(key)?.last;
    const users = last ? this.usersIn(last) : [];
    if (key === open) {
      const { users: members = [] } = people.group(key) ?? {};
      const messages = [...(threads.get(key)?.items ?? []), ...(conversations.get(key)?.pins ?? [])];
      users.push(people.me.id, ...messages.flatMap(this.usersIn), ...members.slice(0, BATCH));
    }
    return [...new Set(users)].filter(isId);
  }

  /** @param {string} key */
  async #loadSettings(key) {
    const { people, rights } = this.store;
    this.#changed.delete(key);
    if (!rights.grants('groups')) return null;

    const hosted = await this.api.get(parseKey(key).target).catch((e) => {
      if (!UNAVAILABLE.has(code(e))) throw e;
      return null;
    });
    if (!hosted?.member) {
      this.#drop(key);
      return null;
    }

    if (!rights.mayJoinGroups) hosted.can = { ...hosted.can, invite: false, approve: false };
    const { name, portrait, remark, total } = hosted;
    const count = people.group(key)?.total ? { total } : {};
    people.setGroup(key, { isHosted: true, hosted, name, portrait, remark, member: true, ...count });
    return hosted;
  }

  /** @param {string} key @param {Loaded} state @param {string[]} users */
  async #loadNicknames(key, state, users) {
    const { members } = await this.api.members(parseKey(key).target, { users, limit: BATCH }).catch((e) => {
      if (!isFinal(e)) throw e;
      return { members: [] };
    });
    for (const id of users) state.nicknames.add(id);

    const nicknames = new Map(members.map(({ id, nickname }) => [id, nickname]));
    const named = users.map((id) => ({ id, nickname: nicknames.get(id) ?? '' }));
    this.store.people.setNicknames(key, named);
  }
}
