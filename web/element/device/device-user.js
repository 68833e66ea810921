/**
 * Tracks who is logged in on this device. After a logout or a change of user, removes that user's data and ends push.
 *
 * The element reports each source of knowledge: `offlineUser`, a token, the answer of a node, and a logout.
 * departure.js has the rules, and decides what follows.
 *
 * Other elements would store the user's data again, so they are told to end that user's run: at once in this tab, and
 * by a storage event in the others. Each tab then clears its own `sessionStorage`.
 */

import { local } from '../../base/storage.js';
import { afterLogout, afterNaming, namedBy } from './departure.js';
import { Offline } from './offline.js';
import { lastUser, rememberUser, removeUser } from './user-data.js';

/**
 * @typedef {import('../account.js').Account} Account
 * @typedef {import('./departure.js').Known} Known
 * @typedef {import('../run.js').Run} Run
 * @typedef {{url: string, account: Account, isLogout: boolean}} Departure a user has left. `url`: of the node
 *
 * @typedef {object} Owner
 * @property {() => string} url of the node; '': there is none
 * @property {import('./push.js').PushSetting} push
 * @property {import('../../base/visibility.js').Visibility} lifecycle
 * @property {(e: unknown) => void} pushFailed a registration could not be ended, and no caller waits for that
 * @property {(departure: Departure) => void} left ends the element's run, if the departure concerns it
 */

/** Names the event of the window, and the key in `localStorage`, that carry a `Departure`. */
const LEFT = 'hongyan.element-left';

export class DeviceUser {
  #owner;
  /** @type {string | null} */
  #offlineUser = null;
  /** Whether the page has set `offlineUser`, and the next `update` has to apply it. */
  #isOfflineUserNew = false;
  /** Whether the element had `push` at the last `update`. */
  #hadPush = false;
  /** The element's own user. @type {Known | null} */
  #own = null;
  /** The browser's last user before the own one, in case `push` is set later. @type {Account | null} */
  #previous = null;

  /** @param {Owner} owner */
  constructor(owner) {
    this.#owner = owner;
  }

  /** The element's property. A new value takes effect with `update`. */
  get offlineUser() {
    return this.#offlineUser;
  }

  set offlineUser(user) {
    // null removes the chat that an earlier page has kept, so it is never skipped as unchanged.
    this.#isOfflineUserNew ||= user === null || user !== this.#offlineUser;
    this.#offlineUser = user;
  }

  /** The element has another node, whose users are others. */
  forget() {
    this.#own = this.#previous = null;
  }

  /** Listens to the other elements of this browser. @param {AbortSignal} signal */
  followOthers(signal) {
    const inThisTab = (/** @type {Event} */ event) => {
      /** @type {Departure} */
      const departure = /** @type {CustomEvent} */ (event).detail;
      if (departure.url === this.#owner.url()) this.#owner.left(departure);
    };
    const inOtherTab = (/** @type {StorageEvent} */ { key, newValue }) => {
      if (key !== LEFT || !newValue) return;
      /** @type {Departure} */
      const departure = JSON.parse(newValue);
      // A tab in the background can hear of it late, when the user has logged in again.
      if (lastUser(departure.url)?.scope !== departure.account.scope) dismissInTab(departure);
    };
    addEventListener(LEFT, inThisTab, { signal });
    addEventListener('storage', inOtherTab, { signal });
  }

  /**
   * Applies `offlineUser` and `push`, if the page has just set them.
   * @param {string} token of the element, or ''
   * @param {Run | null} run the newest one. It has ended if it had another value
   */
  update(token, run) {
    const url = this.#owner.url();
    if (!url) return;

    const hasPush = this.#owner.push.value !== null;
    const [isPushNew, isOfflineUserNew] = [hasPush && !this.#hadPush, this.#isOfflineUserNew];
    this.#hadPush = hasPush;
    this.#isOfflineUserNew = false;

    if (isOfflineUserNew && this.#offlineUser === null) new Offline(url).remove();
    if (isOfflineUserNew && this.#offlineUser !== null) this.#learn({ user: this.#offlineUser }, token, run);
    if (isPushNew && run && !run.hasEnded) this.#learn(run.account ?? namedBy(url, run.session.token), token, null);
  }

  /** The element has got a token. @param {string} token @param {Run | null} [ended] the run that it has ended */
  tokenReceived(token, ended = null) {
    const url = this.#owner.url();
    if (url) this.#learn(namedBy(url, token), token, ended);
  }

  /** A node has accepted a token. @param {string} token @param {Account} account its user */
  tokenAccepted(token, account) {
    const url = this.#owner.url();
    this.#learn(account, token, null);

    const last = lastUser(url);
    if (last?.identity !== account.identity) this.#previous = last;
    rememberUser(url, account);
  }

  /**
   * Rejects if a native registration could not be ended.
   * @param {string} token of the element, or ''
   * @param {Run | null} ended the run that the logout has ended
   */
  async logout(token, ended) {
    const url = this.#owner.url();
    if (!url) return;

    // The page can have named the user since the last update.
    this.#own ??= namedBy(url, token);
    await this.#apply(afterLogout(this.#facts), { isLogout: true, token, ended });
  }

  /**
   * Ends the element's own registration. Rejects if a native one could not be ended.
   * @param {string} token is used if the run has none
   * @param {Run | null} run
   */
  async endPush(token, run) {
    const { push, lifecycle } = this.#owner;
    const url = this.#owner.url();
    if (url && push.isOwn(url))
      await push.end({ url, token: run?.session.token || token, lifecycle }, run?.chat?.page.sdk);
  }

  /** @returns {import('./departure.js').Facts} */
  get #facts() {
    const url = this.#owner.url();
    const others = [lastUser(url), new Offline(url).record, this.#previous];
    return { own: this.#own, others, registered: this.#owner.push.registeredUser(url) };
  }

  /** @param {Known | null} next null: nobody is named @param {string} token @param {Run | null} ended */
  #learn(next, token, ended) {
    if (!next) return;
    const hasOneUser = this.#offlineUser !== null || this.#owner.push.value !== null;
    const outcome = afterNaming(next, this.#facts, hasOneUser);
    if (hasOneUser) this.#previous = null;
    this.#apply(outcome, { isLogout: false, token, ended }).catch(this.#owner.pushFailed);
  }

  /**
   * @param {import('./departure.js').Outcome} outcome
   * @param {{isLogout: boolean, token: string, ended: Run | null}} cause `ended`: the earlier user's run
   */
  async #apply({ removed, endsPush, own }, { isLogout, token, ended }) {
    const url = this.#owner.url();
    this.#own = own;
    const removal = Promise.all(removed.map((account) => dismiss({ url, account, isLogout })));
    try {
      if (endsPush) await this.endPush(token, ended);
    } finally {
      await removal;
    }
  }
}

/** Ends a user's runs and removes their data, in this tab and in the other open ones. @param {Departure} departure */
function dismiss(departure) {
  const removal = dismissInTab(departure);
  local.setItem(LEFT, JSON.stringify(departure));
  local.removeItem(LEFT);
  return removal;
}

/** The runs end first, because a chat stores its state when it ends. @param {Departure} departure */
function dismissInTab(departure) {
  dispatchEvent(new CustomEvent(LEFT, { detail: departure }));
  return removeUser(departure.url, departure.account);
}
