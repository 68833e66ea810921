/**
 * Finds messages, and users by name. If the server does not allow that, it finds users by their full id.
 */

import { code, isFailure } from '../base/errors.js';
import { isOmitted } from '../model/classes.js';
import { firstBytes, fitsId, ID_BYTES } from '../format.js';
import { matching } from '../model/mentions.js';

/** @typedef {import('../model/types.js').Message} Message */

/** Maximum number of results. */
const LIMIT = 30;
/** If there are results, the search ends after this many pages, so that the user does not wait for them. */
const PAGES = 3;
/** The server does not allow the search, or does not support it yet. */
const UNAVAILABLE = new Set(['not_allowed', 'not_supported', 'bad_frame']);
/** The server accepts texts of up to this many bytes. */
const TEXT_BYTES = 1024;
/** Without the server's index, one step reads the history until it has found `LIMIT` messages, or has read this many pages. */
const HISTORY_PAGES = 20;

export class Search {
  /** Whether the server searches messages, as far as the page knows. */
  hasMessages = true;
  /** Whether the server finds users only by their full id. */
  idsOnly = false;
  /** Whether the last search has left out users who match, or may match. */
  incomplete = false;
  /** Finds the user's friends, also by remark and pinyin. @type {(text: string, limit: number) => Promise<import('../model/types.js').Person[]>} */
  friends = async () => [];
  /** Finds the user who has this handle. @type {(handle: string) => Promise<import('../model/types.js').Person[]>} */
  byHandle = async () => [];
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

  /** A page of messages, newest first. @param {import('../model/types.js').MessageQuery} query */
  async messages(query) {
    try {
      const page = await this.client.searchMessages({ ...query, text: query.text && firstBytes(query.text, TEXT_BYTES) });
      return { ...page, messages: page.messages.filter((m) => !isOmitted(m)) };
    } catch (e) {
      if (code(e) === 'not_supported') this.hasMessages = false;
      throw e;
    }
  }

  /**
   * Reports what makes results outdated.
   *
   * @param {(id: string) => void} changed gets the id of a message that was recalled, edited or deleted; '': a history was cleared
   * @returns {() => void} ends the reports
   */
  watch(changed) {
    const listener = (/** @type {Event} */ e) => {
      const { what, id } = /** @type {CustomEvent} */ (e).detail;
      if (e.type === 'recall' || what === 'edit' || what === 'hide') changed(id);
      else if (what === 'clear') changed('');
    };
    for (const name of ['recall', 'amended']) this.client.addEventListener(name, listener);
    return () => ['recall', 'amended'].forEach((name) => this.client.removeEventListener(name, listener));
  }

  /**
   * The next messages of some classes in a conversation, newest first. Reads the history if the server's index cannot tell.
   *
   * @param {{kind: number, target: string}} conversation
   * @param {string[]} types
   * @param {string} [before] `next` of the previous page
   * @returns {Promise<{messages: Message[], next?: string}>} can be empty although there is a next page
   */
  async ofTypes({ kind, target }, types, before) {
    if (this.hasMessages) {
      const page = await this.messages({ kind, target, types, before, limit: LIMIT }).catch((e) => (UNAVAILABLE.has(code(e)) ? null : Promise.reject(e)));
      if (page && !page.indexing) return { messages: page.messages, next: page.more ? page.messages.at(-1)?.id : undefined };
    }
    const messages = [];
    let next = before;
    for (let pages = 0; pages < HISTORY_PAGES && messages.length < LIMIT && (next || pages === 0); pages++) {
      const page = await this.client.history(kind, target, { before: next, limit: 100 });
      next = page.more ? page.messages[0]?.id : undefined;
      messages.push(...page.messages.filter((m) => types.includes(m.type)).reverse());
    }
    return { messages, next };
  }

  /** Users other than the current one: first the one with this handle, then those that the page knows. @param {string} text */
  async find(text) {
    const { people } = this.store;
    const query = text.trim();
    const turn = ++this.#turn;
    if (!query) return [];
    const known = matching(people.others(), query);
    /** @type {unknown} */
    let failure;
    const nobody = (/** @type {unknown} */ e) => {
      if (isFailure(e)) failure = e;
      return [];
    };
    const [{ found, more }, friends, exact] = await Promise.all([
      this.#ask(query, turn), this.friends(query, LIMIT).catch(nobody), this.byHandle(query).catch(nobody),
    ]);
    people.add([...exact, ...friends, ...found]);
    const ids = new Set([...exact, ...known, ...friends, ...found].map((p) => p.id));
    ids.delete(people.me.id);
    if (failure && !ids.size) throw failure;
    if (turn === this.#turn) this.incomplete = more || ids.size > LIMIT;
    return [...ids].slice(0, LIMIT).map((id) => people.person(id));
  }

  /** @param {string} query @param {number} turn @returns {Promise<{found: import('../model/types.js').Person[], more: boolean}>} */
  async #ask(query, turn) {
    if (!this.idsOnly && !this.store.rights.forbids('lookup')) {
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
