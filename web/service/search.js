/**
 * Finds users by name. If the server does not allow it, by their full id.
 */

import { firstBytes, fitsId, ID_BYTES } from '../format.js';
import { matching } from '../model/mentions.js';
import { code } from './chat.js';

/** Maximum number of results. */
const LIMIT = 30;
/** If there are results, the search ends after this many pages, so that the user does not wait for them. */
const PAGES = 3;
/** The server does not allow the search, or does not support it yet. */
const UNAVAILABLE = new Set(['not_allowed', 'not_supported', 'bad_frame']);

export class Search {
  /** Whether the server finds users only by their full id. */
  idsOnly = false;
  /** Whether the last search has left out users who match, or may match. */
  incomplete = false;
  /** Number of the newest search. Earlier ones stop. */
  #turn = 0;

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   */
  constructor(client, store) {
    this.client = client;
    this.store = store;
  }

  /** Users other than the current one: first those that the page knows. @param {string} text */
  async find(text) {
    const { people } = this.store;
    const query = text.trim();
    const turn = ++this.#turn;
    if (!query) return [];
    const known = matching(people.others(), query);
    const { found, more } = await this.#ask(query, turn);
    people.add(found);
    const ids = new Set([...known, ...found].map((p) => p.id));
    ids.delete(people.me.id);
    if (turn === this.#turn) this.incomplete = more || ids.size > LIMIT;
    return [...ids].slice(0, LIMIT).map((id) => people.person(id));
  }

  /** @param {string} query @param {number} turn @returns {Promise<{found: import('../model/types.js').Person[], more: boolean}>} */
  async #ask(query, turn) {
    if (!this.idsOnly) {
      try {
        const found = [];
        for (let pages = 1, after; ; pages++) {
          const { users, more, next } = await this.client.searchUsers(firstBytes(query, ID_BYTES), { limit: LIMIT, after });
          found.push(...(fitsId(query) ? users : matching(users, query)));
          if (!more || turn !== this.#turn || found.length >= LIMIT || (found.length > 0 && pages >= PAGES)) return { found, more };
          after = next;
        }
      } catch (e) {
        if (!UNAVAILABLE.has(code(e))) throw e;
        this.idsOnly = true;
      }
    }
    return { found: fitsId(query) ? [...(await this.client.users([query])).values()] : [], more: false };
  }
}
