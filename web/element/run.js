/**
 * A *run* is one user's session in a `<hongyan-chat>`, with its chat and all else that ends with that session.
 */

import { identityOf } from '../../sdk/js/host/values.js';
import { accountOf } from './account.js';
import { Offline } from './device/offline.js';
import { Prefetch } from './prefetch.js';
import { UnreadCounter } from './unread.js';

/** @typedef {{user: string, name: string, portrait: string}} Who */

export class Run {
  /** The user, once the session has connected. @type {Who | undefined} */
  who;
  /** Whose chat it shows: known from the device, or from the node. @type {import('./account.js').Account | undefined} */
  account;
  /** Loads and shows the chat. @type {Promise<void> | undefined} */
  loading;
  /** The chat, once it is shown. @type {import('./interface.js').Interface | undefined} */
  chat;
  /** Joins the chatrooms. @type {Promise<unknown> | undefined} */
  entering;
  /** The key of the only conversation when chatrooms were last joined. @type {string | undefined} */
  entered;
  /** Why there is no chat although there is a session. @type {import('./session.js').Failure | null} */
  fault = null;
  /** The code of the error that has caused the fault. */
  faultCause = '';
  /** @type {import('./shell.js').Activity | undefined} */
  activity;
  /** The key of the open conversation; '': none. */
  open = '';
  /** The number of unread messages; null: not known yet. @type {number | null} */
  unread = null;

  #ended = new AbortController();
  /** Aborts when the run ends. */
  signal = this.#ended.signal;
  /** @type {(who: Who) => void} */
  #resolveConnected = () => {};
  /** Resolves with `who`. @type {Promise<Who>} */
  connected = new Promise((resolve) => (this.#resolveConnected = resolve));

  /**
   * @param {import('./session.js').Session} session
   * @param {string | null} offlineUser the value of that property. Another value begins a new run
   * @param {{recounted(): void, missed(message: import('./types.js').Message): void}} listeners of the unread counter
   */
  constructor(session, offlineUser, { recounted, missed }) {
    this.session = session;
    this.offlineUser = offlineUser;
    this.offline = new Offline(session.link.url);
    this.prefetch = new Prefetch(session.link);
    this.counter = new UnreadCounter(session.link, this.signal, {
      counted: (total) => {
        if (total === this.unread) return;
        this.unread = total;
        recounted();
      },
      missed,
      hasChat: () => Boolean(this.loading),
    });
  }

  get hasEnded() {
    return this.signal.aborted;
  }

  /** Whose run it is, also before a node has accepted its token. */
  get identity() {
    return this.account?.identity ?? identityOf(this.session.token);
  }

  /** Whether the device has stored a chat that this run can show without a node. */
  get hasStoredChat() {
    return Boolean(this.offline.usableBy(this.offlineUser) && this.account);
  }

  /** The stored messages of a refused user stay hidden until the node accepts a token. */
  get isWithheld() {
    return !this.who && this.offline.record?.isRefused === true;
  }

  /** Whether the only conversation is a chatroom that has refused the user because of the token's rights. */
  get needsOtherToken() {
    return this.fault?.code === 'room_failed' && ['out_of_scope', 'policy_create_rooms'].includes(this.faultCause);
  }

  /** The session has connected for the first time. Returns the user's account. @param {Who} who */
  setUser(who) {
    this.who = who;
    this.account = accountOf(this.session.link.url, this.session.token, who.user);
    this.#resolveConnected(who);
    return this.account;
  }

  /** Lets the device keep the chat from now on, if the node has accepted the user that `offlineUser` names. */
  keepOffline() {
    if (this.who && this.account?.user === this.offlineUser) this.offline.keep(this.account);
  }

  end() {
    this.#ended.abort();
    this.session.end();
  }
}
