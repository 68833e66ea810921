/**
 * Keeps what the page shows of hosted groups up to date: their settings, the nicknames in view, and the pins of the open one.
 *
 * The server only hints that a group has changed. One request runs at a time, and the open conversation comes first.
 */

import { code } from '../errors.js';
import { isId } from '../format.js';
import { usersIn } from '../model/content.js';
import { keyOf, KIND, parseKey } from '../model/conversation.js';

/** @typedef {import('../../sdk/js/hosted.js').HostedGroup} HostedGroup */

/** Groups whose pictures and remarks are loaded before they are opened, from the top of the list. */
const LISTED = 100;
/** Users per request. */
const BATCH = 100;
/** The group is not hosted, or the user is not a member. */
const UNAVAILABLE = new Set(['not_found', 'not_member', 'not_allowed', 'not_supported']);
/** Pause after any other error, ms. */
const RETRY = 3000;

/**
 * What is loaded of a group since its last change.
 *
 * @typedef {{settings?: Promise<HostedGroup | null>, pins: boolean, nicknames: Set<string>}} Loaded
 */

export class HostedGroups {
  /** @type {Map<string, Loaded>} by conversation key */
  #loaded = new Map();
  #isRunning = false;
  #isStopped = false;

  /**
   * @param {import('../../sdk/js/hosted.js').Hosted} api
   * @param {import('../model/store.js').Store} store
   * @param {import('./names.js').Names} names
   */
  constructor(api, store, names) {
    this.api = api;
    this.store = store;
    this.names = names;
    store.addEventListener('change', () => this.#run());
  }

  stop() {
    this.#isStopped = true;
  }

  /** A group has changed. @param {string} [target] default: any group can have changed */
  outdate(target) {
    if (target === undefined) this.#loaded.clear();
    else {
      const key = keyOf(KIND.group, target);
      this.#loaded.delete(key);
      if (!this.store.people.group(key)?.member) this.names.loadGroups();
    }
    this.#run();
  }

  /** A message was recalled, edited or deleted. @param {{kind: number, target: string, id: string, what?: string}} change */
  messageChanged({ kind, target, id, what }) {
    const key = keyOf(kind, target);
    const pins = this.store.people.group(key)?.hosted?.pins ?? [];
    if (!pins.some((pin) => pin.id === id || what === 'clear')) return;
    this.#state(key).pins = false;
    this.#run();
  }

  /** The current settings of a group. @param {string} key @returns {Promise<HostedGroup | null>} null: it is not hosted, or the user is not a member */
  get(key) {
    const state = this.#state(key);
    return (state.settings ??= this.#loadSettings(key).catch((e) => {
      state.settings = undefined;
      throw e;
    }));
  }

  /** Waits for a change of the user, and then for the group as it is afterwards. @template T @param {string} target @param {Promise<T>} change */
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

  /** @param {string} key */
  #state(key) {
    const state = this.#loaded.get(key) ?? { pins: false, nicknames: new Set() };
    this.#loaded.set(key, state);
    return state;
  }

  async #run() {
    if (this.#isRunning) return;
    this.#isRunning = true;
    await null; // the changes of one task lead to one search for work
    for (let step = this.#next(); step; step = this.#next()) await step.catch(() => new Promise((resolve) => setTimeout(resolve, RETRY)));
    this.#isRunning = false;
  }

  /** Starts the most urgent request. @returns {Promise<unknown> | undefined} */
  #next() {
    const { store } = this;
    if (this.#isStopped) return undefined;
    const keys = [store.open, ...store.list().map((c) => c.key), ...store.people.groupKeys()];
    for (const key of [...new Set(keys)].filter((one) => parseKey(one).kind === KIND.group).slice(0, LISTED)) {
      const state = this.#state(key);
      if (!state.settings) return this.get(key);
      if (!store.people.group(key)?.hosted) continue;
      if (key === store.open && !state.pins) return this.#loadPins(key, state);
      const users = this.#inView(key).filter((id) => !state.nicknames.has(id));
      if (users.length) return this.#loadNicknames(key, state, users.slice(0, BATCH));
    }
    return undefined;
  }

  /** The users whose names the page shows for this group. @param {string} key */
  #inView(key) {
    const { conversations, threads, open, people } = this.store;
    const last = conversations.get(key)?.last;
    const users = last ? usersIn(last) : [];
    if (key === open) {
      const { users: members = [], pinned = [] } = people.group(key) ?? {};
      users.push(people.me.id, ...[...(threads.get(key)?.items ?? []), ...pinned].flatMap(usersIn), ...members.slice(0, BATCH));
    }
    return [...new Set(users)].filter(isId);
  }

  /** @param {string} key */
  async #loadSettings(key) {
    const { people } = this.store;
    const found = await this.api.get(parseKey(key).target).catch((e) => (UNAVAILABLE.has(code(e)) ? null : Promise.reject(e)));
    const old = people.group(key);
    if (found?.member) {
      const { name, portrait, remark, total } = found;
      people.setGroup(key, { hosted: found, name, portrait, remark, member: true, ...(old?.total && { total }) });
      return found;
    }
    if (old?.hosted) this.names.loadGroups(); // the user is probably no longer a member
    if (old?.hosted || old?.portrait || old?.remark) people.setGroup(key, { hosted: null, pinned: [], portrait: '', remark: '' });
    return null;
  }

  /** @param {string} key @param {Loaded} state */
  async #loadPins(key, state) {
    const { people } = this.store;
    state.pins = true;
    try {
      const messages = people.group(key)?.hosted?.pins.length ? await this.api.pins(parseKey(key).target) : [];
      const pinned = /** @type {import('../model/types.js').Message[]} */ (messages).filter((m) => !m.recalled);
      people.setGroup(key, { pinned });
      this.names.load(pinned.flatMap(usersIn));
    } catch (e) {
      if (UNAVAILABLE.has(code(e))) return;
      state.pins = false;
      throw e;
    }
  }

  /** @param {string} key @param {Loaded} state @param {string[]} users */
  async #loadNicknames(key, state, users) {
    const { members } = await this.api.members(parseKey(key).target, { users, limit: BATCH })
      .catch((e) => (UNAVAILABLE.has(code(e)) || code(e) === 'bad_frame' ? { members: [] } : Promise.reject(e)));
    for (const id of users) state.nicknames.add(id);
    const found = new Map(members.map(({ id, nickname }) => [id, nickname]));
    this.store.people.setNicknames(key, users.map((id) => ({ id, nickname: found.get(id) ?? '' })));
  }
}
