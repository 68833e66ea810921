/**
 * The chatrooms that the user has joined. They are conversations of this tab only, and end when the user leaves.
 */

import { code } from '../base/errors.js';
import { listen } from '../base/events.js';
import { keyOf, KIND, parseKey } from '../model/conversation.js';
import { RoomBans } from './room-bans.js';
import { ROOMS } from './stored.js';

/** Messages that are loaded when the user joins. */
const COUNT = 30;
/** Maximum number of members in the list. */
const MEMBERS = 200;

export class Rooms extends EventTarget {
  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {Pick<Storage, 'getItem' | 'setItem'>} storage
   */
  constructor(client, store, storage) {
    super();
    this.client = client;
    this.store = store;
    this.storage = storage;
    this.bans = new RoomBans(client, store);
    listen(client, 'room', ({ target, end }) => {
      if (end) this.#ended(target, end);
    });
  }

  /** Joins the rooms in which the user was before the page was reloaded. A ban only postpones that. */
  async restore() {
    for (const target of this.#stored()) {
      await this.join(target, { create: false }).catch((e) => code(e) !== 'banned' && this.#store(target, false));
    }
  }

  /**
   * @param {string} target
   * @param {{create?: boolean, remember?: boolean}} [options] whether to create a room that does not exist, and to join it again after a reload
   * @returns {Promise<string>} key of the conversation
   */
  async join(target, { create = true, remember = true } = {}) {
    const { messages, total, more, slow_mode: slowMode = 0 } = await this.#enter(target, { count: COUNT, create });
    this.bans.forget(target);
    const { key } = this.store.conversation(KIND.room, target);
    this.store.people.setGroup(key, { total, member: true });
    this.store.setSlowMode(key, slowMode);
    this.store.addHistory(key, messages, more === true || messages.length === COUNT, true);
    this.store.touch(key, Date.now());
    if (remember) this.#store(target, true);
    return key;
  }

  /** After a refusal because of a ban, `bans` has its end. @param {string} target @param {{count: number, create: boolean}} options */
  async #enter(target, options) {
    try {
      return await this.client.joinRoom(target, options);
    } catch (e) {
      if (code(e) === 'banned') await this.bans.follow(target);
      throw e;
    }
  }

  /** @param {string} target */
  async leave(target) {
    this.bans.forget(target);
    await this.client.leaveRoom(target);
    this.#store(target, false);
    this.store.removeConversation(keyOf(KIND.room, target));
  }

  /** Leaves all rooms before the session ends. The server would otherwise count the user for another 30 s. */
  stop() {
    this.bans.stop();
    for (const { kind, target } of this.store.conversations.values())
      if (kind === KIND.room) this.client.leaveRoom(target).catch(() => {});
  }

  /** Updates the number of members. @param {string} key */
  async count(key) {
    if (key !== this.store.open) return;
    const { total } = await this.client.roomInfo(parseKey(key).target, { limit: 0 });
    this.store.people.setGroup(key, { total });
  }

  /** Loads the members who have joined last. @param {string} target @returns {Promise<string[]>} */
  async loadMembers(target) {
    const { total, members } = await this.client.roomInfo(target, { limit: MEMBERS, newest: true });
    const users = members.map((m) => m.user);
    this.store.people.addVisitors(members);
    this.store.people.setGroup(keyOf(KIND.room, target), { total, users });
    return users;
  }

  /** Takes a banned user off the list of members. @param {string} target @param {string} user */
  dropMember(target, user) {
    const key = keyOf(KIND.room, target);
    const { users = [], total = 0 } = this.store.people.group(key) ?? {};
    if (users.includes(user)) this.store.people.setGroup(key, { users: users.filter((id) => id !== user), total: total - 1 });
  }

  /** The server has closed the room or removed the user. @param {string} target @param {string} reason */
  async #ended(target, reason) {
    this.store.removeConversation(keyOf(KIND.room, target));
    if (reason === 'banned') await this.bans.follow(target);
    else this.#store(target, false);

    // The server also sends `closed` to those who have to leave a room that has become restricted.
    const isRestricted = reason === 'closed' && (await this.client.history(KIND.room, target, { limit: 1 }).then(() => false, (e) => code(e) === 'out_of_scope'));
    if (this.store.conversations.has(keyOf(KIND.room, target))) return; // the user has joined again meanwhile
    this.dispatchEvent(new CustomEvent('end', { detail: { target, reason: isRestricted ? 'out_of_scope' : reason } }));
  }

  /** @returns {string[]} */
  #stored() {
    try {
      const rooms = JSON.parse(this.storage.getItem(ROOMS) ?? '[]');
      return Array.isArray(rooms) ? rooms.filter((room) => typeof room === 'string') : [];
    } catch {
      return [];
    }
  }

  /** @param {string} target @param {boolean} joined */
  #store(target, joined) {
    const others = this.#stored().filter((room) => room !== target);
    this.storage.setItem(ROOMS, JSON.stringify(joined ? [...others, target] : others));
  }
}
