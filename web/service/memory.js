/**
 * What survives a reload: drafts and what they reply to, the open conversation, and a snapshot for a start without a network.
 *
 * Drafts and snapshot are in the storage of the login, and end with it. The open conversation belongs to the tab.
 */

import { KIND, parseKey } from '../model/conversation.js';
import { restoreSnapshot, takeSnapshot } from '../model/snapshot.js';
import { session } from '../storage.js';
import { savedLogin, scoped, storageOf } from './login.js';

const OPEN = 'hongyan.open';
const DRAFTS = 'hongyan.drafts';
const REPLIES = 'hongyan.replies';
const SNAPSHOT = 'hongyan.snapshot';
/** The snapshot is saved this long after a change, and when the page is hidden, ms. */
const DELAY = 5000;

export class Memory {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #keepsSnapshot = true;

  /** @param {import('../model/store.js').Store} store @param {import('./login.js').Login} account */
  constructor(store, account) {
    this.store = store;
    this.account = account;
    this.storage = storageOf(account);
  }

  /** Removes what was stored with this login. @param {import('./login.js').Login} account */
  static forget(account) {
    session.removeItem(OPEN);
    for (const key of [DRAFTS, REPLIES, SNAPSHOT]) storageOf(account).removeItem(scoped(key));
  }

  /** Removes the snapshot, and saves no further one. The drafts stay. */
  dropSnapshot() {
    this.#keepsSnapshot = false;
    this.storage.removeItem(scoped(SNAPSHOT));
  }

  /** Fills the store with the last state. @returns {boolean} false: there is none */
  restoreSnapshot() {
    const snapshot = this.storage.getJson(scoped(SNAPSHOT));
    return Boolean(this.account.user) && snapshot?.me?.id === this.account.user && restoreSnapshot(this.store, snapshot);
  }

  restoreDrafts() {
    for (const [key, draft] of Object.entries(this.#drafts())) if (this.#create(key)) this.store.setDraft(key, String(draft));
  }

  /** Restores the drafts, and saves changes from then on. @returns {string} key of the conversation that was open, or '' */
  start() {
    this.restoreDrafts();
    this.store.addEventListener('change', () => (this.#timer ??= setTimeout(() => this.#save(), DELAY)));
    addEventListener('pagehide', () => this.#save());
    document.addEventListener('visibilitychange', () => document.hidden && this.#save());
    const open = session.getItem(OPEN) ?? '';
    this.#create(open);
    return open;
  }

  /** @param {string} key '': none */
  setOpen(key) {
    session.setItem(OPEN, key);
  }

  /** Tabs share the drafts, so only this one is replaced. @param {string} key @param {string} draft */
  setDraft(key, draft) {
    this.store.setDraft(key, draft);
    if (!this.#isLoggedIn()) return;
    const drafts = { ...this.#drafts(), [key]: draft || undefined };
    this.storage.setItem(scoped(DRAFTS), JSON.stringify({ user: this.store.people.me.id, drafts }));
  }

  /** The message to which the draft of a conversation replies. @param {string} key @returns {import('../view/composer.js').Subject | null} */
  reply(key) {
    const reply = this.#drafts(REPLIES)[key];
    return reply?.fields ? reply : null;
  }

  /** @param {string} key @param {import('../view/composer.js').Subject | null} reply */
  setReply(key, reply) {
    if (!this.#isLoggedIn() || !(reply ?? this.reply(key))) return;
    const drafts = { ...this.#drafts(REPLIES), [key]: reply ?? undefined };
    this.storage.setItem(scoped(REPLIES), JSON.stringify({ user: this.store.people.me.id, drafts }));
  }

  /** @returns {Record<string, any>} by conversation */
  #drafts(name = DRAFTS) {
    const stored = this.storage.getJson(scoped(name));
    return (stored?.user === this.store.people.me.id && stored.drafts) || {};
  }

  /** A conversation without messages is not in the server's list. Chatrooms exist only while the user is in them. @param {string} key */
  #create(key) {
    const { kind, target } = parseKey(key);
    return this.store.conversations.get(key) ?? (kind > 0 && kind !== KIND.room && this.store.conversation(kind, target));
  }

  /** False after a logout, also in another tab. */
  #isLoggedIn() {
    return savedLogin()?.token === this.account.token;
  }

  #save() {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#keepsSnapshot && this.#isLoggedIn()) this.storage.setItem(scoped(SNAPSHOT), JSON.stringify(takeSnapshot(this.store)));
  }
}
