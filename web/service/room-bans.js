/**
 * Follows the user's bans from chatrooms until they end. A banned user has no conversation, so service/permissions.js
 * cannot do that.
 */

import { code } from '../base/errors.js';
import { listen } from '../base/events.js';
import { KIND } from '../model/conversation.js';
import { setAlarm } from './alarm.js';

/**
 * The shortest pause before the next request, ms. If the clocks differ, the node can still report a ban whose end has
 * passed here.
 */
const PAUSE = 1000;
/** The pause after a request that has failed, or whose answer contradicts the refusal, ms. */
const RETRY = 5000;

/** @typedef {{until?: number, cancel?: () => void}} Ban `until` is its end by the server's clock */

/** Emits `lifted` when a ban is over, and `changed` when it has another end. Their detail is the id of the chatroom. */
export class RoomBans extends EventTarget {
  /** @type {Map<string, Ban>} by chatroom */
  #bans = new Map();

  /** @param {import('../model/types.js').Client} client @param {import('../model/store.js').Store} store */
  constructor(client, store) {
    super();
    this.client = client;
    this.store = store;
    client.addEventListener('live', () => this.#checkAll());
    listen(client, 'permission_changed', ({ kind, target }) => {
      if (!target) this.#checkAll();
      else if (kind === KIND.room) this.#check(target);
    });
  }

  /** The end of a ban by the server's clock, if it is known. @param {string} room */
  endOf(room) {
    return this.#bans.get(room)?.until;
  }

  /** The node has removed or refused the user. Resolves when the end is known. @param {string} room */
  async follow(room) {
    const ban = this.#bans.get(room) ?? {};
    this.#bans.set(room, ban);
    // `over` contradicts the refusal that has just arrived, so it is not believed until a later request confirms it.
    if ((await this.#ask(room, ban)) === 'over') this.#checkAt(room, ban, this.store.now() + RETRY);
  }

  /** @param {string} room */
  forget(room) {
    this.#bans.get(room)?.cancel?.();
    this.#bans.delete(room);
  }

  stop() {
    for (const room of this.#bans.keys()) this.forget(room);
  }

  #checkAll() {
    for (const room of this.#bans.keys()) this.#check(room);
  }

  /** @param {string} room */
  async #check(room) {
    const ban = this.#bans.get(room);
    if (!ban) return;

    const before = ban.until;
    const state = await this.#ask(room, ban);
    if (state === 'over') {
      this.forget(room);
      this.dispatchEvent(new CustomEvent('lifted', { detail: room }));
    } else if (state === 'banned' && ban.until !== before) {
      this.dispatchEvent(new CustomEvent('changed', { detail: room }));
    }
  }

  /**
   * Asks the node, and sets the time of the next request. Returns `banned`, `over`, or `unknown` if there is no usable
   * answer.
   * @param {string} room
   * @param {Ban} ban
   */
  async #ask(room, ban) {
    // `answer` is the permission, or the code of an error.
    const answer = await this.client.permission(KIND.room, room).catch((e) => code(e));
    if (this.#bans.get(room) !== ban || answer === 'closed') return 'unknown';
    if (typeof answer === 'string') {
      this.#checkAt(room, ban, this.store.now() + RETRY);
      return 'unknown';
    }
    if (answer.reason !== 'banned') return 'over';

    ban.until = answer.until;
    if (ban.until) this.#checkAt(room, ban, Math.max(ban.until, this.store.now() + PAUSE));
    return 'banned';
  }

  /** @param {string} room @param {Ban} ban @param {number} time by the server's clock */
  #checkAt(room, ban, time) {
    ban.cancel?.();
    ban.cancel = setAlarm(this.store, time, () => this.#check(room));
  }
}
