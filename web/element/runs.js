/**
 * The life of the sessions in a `<hongyan-chat>`: begins a *run* (run.js) when there is a token, and ends it when the
 * user leaves. Another user or `url` begins a new run, so asynchronous steps check that theirs is still the current one.
 *
 * A *failure* is why there is no session. The *owner* is the element, and the *page* is the site that embeds it.
 */

import { nodeUrl } from '../../sdk/js/host/link.js';
import { identityOf } from '../../sdk/js/host/values.js';
import { isSupported } from '../base/browsers.js';
import { Visibility } from '../base/visibility.js';
import { DeviceUser } from './device/device-user.js';
import { Offline } from './device/offline.js';
import { PushSetting } from './device/push.js';
import { Run } from './run.js';
import { Session } from './session.js';
import { warn } from './warn.js';

/**
 * @typedef {import('./session.js').Failure} Failure
 * @typedef {import('./types.js').State} State
 *
 * @typedef {object} Owner
 * @property {() => string | undefined} url the attribute
 * @property {() => boolean} keepsPush whether messages that the session receives still cause push notifications
 * @property {(run: Run) => void} began it has not connected yet
 * @property {(run: Run, user: string) => void} ready it has connected for the first time
 * @property {(run: Run) => void} resumed it has connected again, or the user wants its chatrooms to be tried again
 * @property {(state: State) => void} stateChanged
 * @property {(failure: Failure) => void} failed
 * @property {(e: unknown) => void} pushFailed
 * @property {(run: Run, message: import('./types.js').Message) => void} missed it has arrived while there was no chat
 * @property {() => void} draw
 * @property {() => void} updateSoon has the element call `update` after the current task's code
 */

/** The failures in which no node has said anything about the user. */
const UNREACHED = ['network', 'token_failed'];

export class Runs {
  visibility = new Visibility();
  push = new PushSetting();
  deviceUser = new DeviceUser({
    url: () => this.#url,
    push: this.push,
    lifecycle: this.visibility,
    pushFailed: (e) => this.#owner.pushFailed(e),
    left: (departure) => this.#userLeft(departure),
  });

  /** @type {Run | null} */
  current = null;
  /** @type {State} */
  state = 'idle';
  /** @type {Failure | null} */
  failure = null;
  /** True from a logout, also in another element, until the page sets a token or `getToken`. */
  isLoggedOut = false;
  /** Whether the page has set `token` or `getToken`, if only to null. */
  knowsLogin = false;

  /** @type {string | null} */
  #token = null;
  /** @type {import('./types.js').GetToken | null} */
  #getToken = null;
  /** The identity of a user who has left in another element, until the next token; '': there is none. */
  #departed = '';
  #owner;

  /** @param {Owner} owner */
  constructor(owner) {
    this.#owner = owner;
  }

  // ---- what the page sets ----

  get token() {
    return this.#token;
  }

  /** @param {string | null} value */
  setToken(value) {
    this.knowsLogin = true;
    // Setting null is never skipped as unchanged: with `getToken`, there can be a session that it has to end.
    if (value === this.#token && value !== null) return;

    this.#token = value;
    if (value) this.#allowLogin();
    const session = this.current?.session;
    if (!value) this.#dropToken();
    else if (!session?.accepts(value)) this.#leave(value);
    else if (value !== session.token) session.connect(value);
    this.#owner.updateSoon();
  }

  get getToken() {
    return this.#getToken;
  }

  /** @param {import('./types.js').GetToken | null} callback */
  setGetToken(callback) {
    const isFirst = !this.#getToken;
    this.knowsLogin = true;
    this.#getToken = callback;

    if (callback) this.#allowLogin();

    const lacksToken = this.state === 'failed' || this.current?.session.token === '';
    if (!callback && !this.#token && !isFirst) this.end();
    else if (callback && isFirst && lacksToken) this.retry();
    this.#owner.updateSoon();
  }

  /** @param {import('./types.js').Push | null} push null ends the notifications */
  setPush(push) {
    const old = this.push.value;
    this.push.value = push;
    if (old && !this.push.value)
      this.deviceUser.endPush(this.#token ?? '', this.current).catch((e) => this.#owner.pushFailed(e));
    this.#owner.updateSoon();
  }

  /** Rejects if a native registration could not be ended. */
  async logout() {
    const run = this.current;
    const token = this.#token ?? '';
    this.#endLogin();
    await this.deviceUser.logout(token, run);
  }

  // ---- beginning and ending ----

  /**
   * Begins or ends the run, as the element's attributes and its place demand.
   * @param {{isConnected: boolean}} element
   * @param {() => boolean} lacksId whether an attribute such as `with` is empty
   */
  update(element, lacksId) {
    // A chat cannot change where it stores its state, so another `offlineUser` ends the run.
    const run = this.current;
    if (run && run.offlineUser !== this.deviceUser.offlineUser) this.end();
    if (element.isConnected) this.deviceUser.update(this.#token ?? '', run);
    if (element.isConnected && this.#url) this.push.update(this.#url, this.visibility);

    // An empty id probably comes from a variable of a template. Falling back to the list of all conversations could
    // show what the page should not, so this is a failure.
    const isInvalid = lacksId();
    if (!element.isConnected || (isInvalid && this.current)) this.end();

    // The page's listeners can remove the element at any of these steps.
    if (element.isConnected && isInvalid)
      this.#changed('failed', { code: 'no_conversation', message: 'the id of the conversation is empty' });
    else if (element.isConnected && !this.current) this.#begin(this.#token ?? '');
  }

  /** The address of the node; '': the attribute `url` is missing or wrong, which `#begin` reports. */
  get #url() {
    try {
      const url = nodeUrl(this.#owner.url());
      return new URL(url).host ? url : '';
    } catch {
      return '';
    }
  }

  /**
   * Begins a run, or reports why it cannot.
   * @param {string} token '': asks the application
   */
  #begin(token) {
    if (!isSupported()) return this.#changed('failed', { code: 'old_browser', message: 'this browser is too old' });
    if (this.isLoggedOut) return this.end();

    const offline = this.#url ? new Offline(this.#url) : null;
    if (token) this.deviceUser.tokenReceived(token);
    const record = offline?.usableBy(this.deviceUser.offlineUser);
    const stored = !token || record?.identity === identityOf(token) ? record : null;
    const canConnect = Boolean(token || this.#getToken);
    if (!canConnect && !stored) {
      if (this.#token === null) return this.end();
      return this.#changed('failed', { code: 'no_token', message: 'the token is empty' });
    }

    try {
      this.current = this.#newRun();
      this.failure = null;
      const { session } = this.current;
      session.link.keepPush(this.#owner.keepsPush());
      if (stored) session.expect((this.current.account = stored));
      if (canConnect) session.connect(token);
      else this.#changed('waiting', null);
    } catch (e) {
      const message = `The attribute url needs the address of a node: ${e instanceof Error ? e.message : e}`;
      this.#changed('failed', { code: 'no_url', message });
    }
  }

  /** Throws if the attribute `url` is missing or wrong. */
  #newRun() {
    const session = new Session(
      this.#owner.url(),
      {
        getToken: () => this.#getToken,
        connected: (who) => this.#connected(run, who),
        refused: () => {
          run.offline.refuse(identityOf(session.token));
          this.#owner.draw();
        },
        revoked: () => {
          run.chat?.page.chat.history.reload(); // the user may have been erased
          run.keepOffline();
        },
        received: (token) => this.#tokenReturned(token),
        replaced: (token) => {
          this.#leave(token);
          this.#begin(token);
        },
        changed: (state, failure) => this.#changed(state, failure),
      },
      this.visibility,
    );
    /** @type {Run} */
    const run = new Run(session, this.deviceUser.offlineUser, {
      recounted: () => this.#owner.draw(),
      missed: (message) => this.#owner.missed(run, message),
    });

    this.#owner.began(run);
    return run;
  }

  /** Ends the session. A stored chat that only waits for a token has none, and goes on. */
  #dropToken() {
    const onlyWaits = this.current?.session.token === '' && !this.#getToken;
    if (!onlyWaits) this.end();
  }

  /**
   * Ends the run because another user comes.
   * @param {string} next the token of the next user
   */
  #leave(next) {
    const run = this.current;
    this.end();
    if (run) this.deviceUser.tokenReceived(next, run);
  }

  /**
   * Handles a logout or a change of user in another element. See rule D in departure.js.
   * @param {import('./device/device-user.js').Departure} departure
   */
  #userLeft({ account, isLogout }) {
    const run = this.current;
    // With another `offlineUser`, the next update ends the run anyway, and begins that of the next user.
    if (!run || run.offlineUser !== this.deviceUser.offlineUser) return;

    if (isLogout) this.#endLogin();
    else if (run.identity === account.identity) {
      this.#token = null;
      this.#departed = account.identity;
      this.end();
      this.#owner.updateSoon();
    }
  }

  /** `getToken` has returned a token. @param {string} token */
  #tokenReturned(token) {
    const hasLeft = identityOf(token) === this.#departed;
    this.#departed = '';
    if (hasLeft) this.#endLogin();
    else this.deviceUser.tokenReceived(token);
  }

  #allowLogin() {
    this.isLoggedOut = false;
    this.#departed = '';
  }

  /** Ends the run, and begins no other until the page sets a token or `getToken`. */
  #endLogin() {
    this.#token = null;
    this.isLoggedOut = this.knowsLogin = true;
    this.end();
  }

  /** Ends the run, if there is one, and returns to the state `idle`. */
  end() {
    const run = this.current;
    this.current = this.failure = null;
    run?.end();
    this.#changed('idle', null);
  }

  // ---- the state ----

  /** @param {Run} run @param {import('./run.js').Who} who */
  #connected(run, who) {
    if (run.who) return this.#owner.resumed(run);
    const account = run.setUser(who);
    this.deviceUser.tokenAccepted(run.session.token, account);
    run.keepOffline();
    if (run.offlineUser !== null && run.offlineUser !== who.user)
      warn('bad_value', 'offlineUser is not the user of the token, so nothing is stored');
    this.#owner.ready(run, who.user);
  }

  /**
   * Sets the state of the session, and tells the owner of what is new.
   * @param {State} state
   * @param {Failure | null} failure stays until there is a session or another failure
   */
  #changed(state, failure) {
    const isNew = failure && failure.code !== this.failure?.code;
    const old = this.state;
    this.state = state;
    this.failure = state === 'connected' ? null : (failure ?? this.failure);
    if (this.hasFailed) this.current?.chat?.hide();

    this.#owner.draw();
    if (state !== old) this.#owner.stateChanged(state);
    if (isNew) this.#owner.failed(failure);
  }

  /** Clears the failure and the fault, and repeats the step that has failed: connecting, or entering the chatrooms. */
  retry() {
    const run = this.current;
    const isConnected = this.state !== 'failed' && run?.session.token !== '';
    this.failure = null;
    if (run) run.fault = null;
    if (run && isConnected) this.#owner.resumed(run);
    else run?.session.connect(run.session.token);
    this.#owner.updateSoon();
  }

  /** Whether the chat works with what the device has stored, because neither a token nor a node is at hand. */
  get isOffline() {
    const isPassing = !this.failure || UNREACHED.includes(this.failure.code);
    return isPassing && this.state !== 'connected' && this.current?.hasStoredChat === true;
  }

  /** Whether the session has failed, and the chat cannot be used without it. */
  get hasFailed() {
    return this.state === 'failed' && !this.isOffline;
  }
}
