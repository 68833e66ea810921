/**
 * The user's remarks for friends, and the number of requests that wait for the user.
 *
 * Emits `friends` and `requests` when lists of these are outdated.
 */

/** Entries per request: the most that the server allows. */
const FRIENDS_PAGE = 500;
const REMARKS_PAGE = 1000;
const REQUESTS_PAGE = 100;
/** Pages of requests that are counted. */
const COUNTED_PAGES = 5;

/**
 * Returns a function that runs `load`. Calls during a run lead to one more. After an error, the next call tries again.
 *
 * @param {() => Promise<void>} load
 */
function coalesced(load) {
  let isOutdated = false;
  /** @type {Promise<void> | undefined} */
  let running;
  async function run() {
    while (isOutdated) {
      isOutdated = false;
      await load().catch(() => {});
    }
    running = undefined;
  }
  return () => {
    isOutdated = true;
    return (running ??= run());
  };
}

export class Friends extends EventTarget {
  /** Requests that the user can answer. */
  waiting = 0;
  /** @type {Promise<Set<string>> | undefined} */
  #ids;
  #loadRemarks = coalesced(() => this.#remarks());
  #countRequests = coalesced(() => this.#count());

  /**
   * @param {import('../../sdk/js/host/types.js').Contacts} api
   * @param {import('../model/store.js').Store} store
   */
  constructor(api, store) {
    super();
    this.api = api;
    this.store = store;
  }

  /** The ids of all friends. They are loaded on first use after a change. */
  ids() {
    return (this.#ids ??= this.#loadIds().catch((e) => {
      this.#ids = undefined;
      throw e;
    }));
  }

  friendsChanged() {
    this.#ids = undefined;
    this.dispatchEvent(new Event('friends'));
    return this.#loadRemarks();
  }

  requestsChanged() {
    this.dispatchEvent(new Event('requests'));
    return this.#countRequests();
  }

  /** Whether a friend request to this user waits, among the newest requests. @param {string} user */
  async hasAsked(user) {
    const { requests } = await this.api.requests({ sent: true, limit: REQUESTS_PAGE });
    return requests.some(
      (request) => request.kind === 'friend' && request.user === user && request.state === 'consent',
    );
  }

  async #loadIds() {
    /** @type {Set<string>} */
    const ids = new Set();
    let after;
    do {
      const page = await this.api.list({ after, limit: FRIENDS_PAGE });
      for (const { id } of page.users) ids.add(id);
      after = page.next;
    } while (after);
    return ids;
  }

  async #remarks() {
    /** @type {Map<string, string>} */
    const remarks = new Map();
    let after;
    do {
      const page = await this.api.remarks({ after, limit: REMARKS_PAGE });
      for (const { id, remark } of page.users) remarks.set(id, remark);
      after = page.next;
    } while (after);
    this.store.people.setRemarks(remarks);
  }

  async #count() {
    let waiting = 0;
    let after;
    for (let pages = 0; pages < COUNTED_PAGES; pages++) {
      const page = await this.api.requests({ after, limit: REQUESTS_PAGE });
      waiting += page.requests.filter((request) => request.answerable).length;
      after = page.next;
      if (!after) break;
    }

    if (waiting === this.waiting) return;
    this.waiting = waiting;
    this.store.notify('list');
  }
}
