/** The connection of the page: selects the node, reports the connection status, and runs operations of the engine. */

import { backoff } from '../backoff.js';
import { Client } from '../api/client.js';
import { Link } from '../link.js';
import { memoryStorage } from '../storage.js';
import { homeUrl, nodeUrls, originInstead } from './addresses.js';
import { call, isolated, listeners, notify } from './callbacks.js';
import { ConnectionState, ConnectionStatus } from './enumerations.js';
import { ErrorCode, errorNumber } from './error-codes.js';
import { RESPONSE_TIMEOUT, paced, withTimeout } from './requests.js';

/** @typedef {import('./callbacks.js').Callbacks} Callbacks */
/** @typedef {import('./error-codes.js').Codes} Codes */

/** `connect` waits at most this long for `prepare`, ms. */
const PREPARE_TIMEOUT = 2000;

/** Before the n-th new round through a list of nodes, the client waits a random time of up to `RETRY_DELAY` · 2ⁿ⁻¹, ms. */
const RETRY_DELAY = 500;
const MAX_RETRY_DELAY = 20_000;

const NAVI_HINT = "no node responds. Unless the script is loaded from a node, name one: RongIMClient.init(appKey, null, { navi: 'https://im.example.com' })";

/** Codes of the engine after which `onTokenIncorrect` is called. */
const TOKEN_CODES = new Set(['bad_token', 'token_expired']);

class Connection {
  userId = '';
  status = ConnectionStatus.DISCONNECTED;
  /** The page has received all messages that it had missed. */
  live = false;

  /** Loads what the page can read as soon as `connect` has succeeded. @type {() => Promise<void>} */
  prepare = async () => {};

  /** Event → handlers. @type {Record<string, ((detail: any) => void)[]>} */
  #handlers = {
    state: [(detail) => this.#stateChanged(detail)],
    live: [() => (this.live = true)],
  };

  /** @type {any} */
  #options = {};
  /** @type {string[]} */
  #nodes = [];
  #node = 0; // index into #nodes
  #failures = 0; // of nodes, since `connect`
  /** @type {any} instance of `Client` */
  #engine = null;
  #engineKey = '';
  /** @type {Promise<any> | null} resolves to the engine after its `connect` was called; null: disconnected */
  #opening = null;
  /** @type {Promise<any> | null} resolves when the session of `#opening` has begun for the first time */
  #begun = null;
  #token = '';
  /** @type {Callbacks} the last ones with `onTokenIncorrect`, which is also called later in the session */
  #callbacks = null;
  /** @type {Callbacks[]} of all calls of `connect` that wait for `onSuccess` */
  #waiting = [];
  #everConnected = false;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #connectTimer;
  /** @type {object | null} identifies the running call of `prepare` */
  #preparing = null;
  /** The user to whom the data of other modules belongs. */
  #owner = '';
  /** @type {Set<Promise<any>>} running calls of `change` */
  #changes = new Set();

  /** Pages call `init` again without options, and the original keeps the first ones. @param {any} options of `RongIMClient.init` */
  configure(options) {
    this.#options = { ...this.#options, ...options };
    const nodes = nodeUrls(options);
    if (nodes.length === 0) return;
    this.#nodes = nodes;
    this.#node = 0;
  }

  /** @param {string} name of an event of the engine, or `prepared`: `connect` has succeeded @param {(detail: any) => any} handler */
  on(name, handler) {
    (this.#handlers[name] ??= []).push(handler);
  }

  /** @param {string} name @param {any} [detail] */
  #emit(name, detail) {
    for (const handle of this.#handlers[name] ?? []) isolated(() => handle(detail));
  }

  /** @param {() => any} handler is called after `logout`, and when another user connects */
  onUserChange(handler) {
    this.on('user', handler);
  }

  /** Creates a map that is cleared when the user changes. @returns {Map<any, any>} */
  userMap() {
    const map = new Map();
    this.onUserChange(() => map.clear());
    return map;
  }

  /** @param {string} token @param {Callbacks} callbacks */
  connect(token, callbacks) {
    if (typeof token !== 'string' || token === '') {
      queueMicrotask(() => call(callbacks, 'onTokenIncorrect'));
      return;
    }
    if (token !== this.#token) {
      this.#token = token; // first, because listeners call `reconnect` when they are disconnected
      if (this.#opening) this.disconnect();
      this.userId = '';
      this.#callbacks = null;
    }
    if (callbacks?.onTokenIncorrect) this.#callbacks = callbacks;
    this.#waiting.push(callbacks);
    if (this.#opening) {
      if (this.status === ConnectionStatus.CONNECTED) queueMicrotask(() => this.status === ConnectionStatus.CONNECTED && this.#connected());
      return; // connecting: the engine retries until it succeeds
    }
    this.#everConnected = false;
    this.#failures = 0;
    clearTimeout(this.#connectTimer);
    this.#connectTimer = setTimeout(() => {
      for (const waiting of [...this.#waiting]) call(waiting, 'onError', ErrorCode.TIMEOUT);
    }, RESPONSE_TIMEOUT);
    this.#open();
  }

  /** Connects to the current node. @param {number} [delay] ms */
  #open(delay = 0) {
    const waiting = delay > 0 ? new Promise((resolve) => void setTimeout(resolve, delay)) : Promise.resolve();
    const opening = waiting.then(() => {
      if (this.#opening !== opening) throw { code: 'closed' };
      const engine = this.#currentEngine();
      this.#begun = engine.connect(this.#token);
      this.#begun?.catch(() => {}); // `state` events report the error
      return engine;
    });
    this.#opening = opening;
    this.live = false;
    // Later, so that a listener which the page sets after `connect` receives it.
    if (listeners.onChanged) this.#setStatus(ConnectionStatus.CONNECTING);
    else {
      this.status = ConnectionStatus.CONNECTING;
      queueMicrotask(() => this.#opening === opening && notify('onChanged', ConnectionStatus.CONNECTING));
    }
    opening.catch((error) => {
      if (this.#opening !== opening || error?.code === 'closed') return;
      this.#opening = null;
      console.warn(`RongIMLib: ${NAVI_HINT} (${error?.message})`);
      this.#fail(ConnectionStatus.NETWORK_UNAVAILABLE, ErrorCode.RC_NET_UNAVAILABLE);
    });
  }

  /** The options of an engine for the current node. */
  #engineOptions() {
    const { isPolling, connectionType } = this.#options;
    const polling = Boolean(/** @type {any} */ (globalThis).WEB_XHR_POLLING || isPolling) || connectionType === 'comet';
    return { url: this.#nodes[this.#node] ?? homeUrl, transports: polling ? ['poll'] : ['ws', 'poll'], sendTimeout: RESPONSE_TIMEOUT };
  }

  /** Creates the engine for the current node and options, unless it exists. @returns {any} */
  #currentEngine() {
    const options = this.#engineOptions();
    const key = JSON.stringify(options);
    if (this.#engine && key === this.#engineKey) return this.#engine;
    this.#engine?.disconnect();
    const engine = new Client(new Link(options));
    this.#engine = engine;
    this.#engineKey = key;
    for (const name of Object.keys(this.#handlers)) {
      engine.addEventListener(name, (/** @type {any} */ event) => {
        if (this.#engine === engine) this.#emit(name, event.detail);
      });
    }
    return engine;
  }

  /** @param {{state: string, error?: any}} detail */
  #stateChanged({ state, error }) {
    this.#prepared();
    if (state === 'connecting' && this.#opening) this.#setStatus(ConnectionStatus.CONNECTING);
    if (state === 'connected') {
      this.live = false;
      this.#setUser(this.#engine.user);
      clearTimeout(this.#connectTimer);
      if (this.#everConnected) return this.#connected();
      this.#everConnected = true;
      void this.#prepare();
    }
    if (state === 'waiting' && this.#opening) {
      if (!this.#everConnected && this.#nodes.length > 1) return this.#nextNode();
      if (!this.#everConnected && this.#failures++ === 0) void this.#checkAddress();
      this.#setStatus(ConnectionStatus.NETWORK_UNAVAILABLE);
    }
    if (state === 'closed' && error) this.#ended(error);
  }

  /** The session has begun, but the page has not been told. Messages wait meanwhile. */
  get isPreparing() {
    return this.#preparing !== null;
  }

  async #prepare() {
    const preparing = (this.#preparing = {});
    // The engine does not repeat the waiting messages for the next page.
    globalThis.addEventListener?.('pagehide', this.#prepared);
    await withTimeout(this.prepare(), PREPARE_TIMEOUT).catch(() => {}); // calls then ask the server
    if (this.#preparing === preparing) this.#prepared();
  }

  #prepared = () => {
    if (!this.#preparing) return;
    this.#preparing = null;
    globalThis.removeEventListener?.('pagehide', this.#prepared);
    if (this.#opening) this.#connected();
    this.#emit('prepared');
  };

  /** The only node has not responded. */
  async #checkAddress() {
    if (this.#nodes.length === 0) console.warn(`RongIMLib: ${NAVI_HINT}`);
    const opening = this.#opening;
    const origin = await originInstead(this.#nodes[0] ?? homeUrl);
    if (!origin || this.#opening !== opening || this.#everConnected) return;
    this.#nodes = [origin];
    this.#open();
  }

  /** Connects to the next node of the list, because the current one has not responded. Waits after each round through the list. */
  #nextNode() {
    this.#engine.disconnect(); // otherwise, it would retry
    this.#node = (this.#node + 1) % this.#nodes.length;
    this.#failures += 1;
    const rounds = this.#failures / this.#nodes.length;
    this.#open(Number.isInteger(rounds) ? Math.random() * backoff(rounds - 1, RETRY_DELAY, MAX_RETRY_DELAY) : 0);
  }

  /** @param {string} userId */
  #setUser(userId) {
    if (this.#owner !== '' && this.#owner !== userId) this.#emit('user');
    this.userId = this.#owner = userId;
  }

  #connected() {
    this.#setStatus(ConnectionStatus.CONNECTED);
    if (this.status !== ConnectionStatus.CONNECTED) return; // a listener has disconnected
    for (const callbacks of this.#waiting.splice(0)) call(callbacks, 'onSuccess', this.userId);
  }

  /** The engine has ended the session and does not reconnect. @param {any} error */
  #ended(error) {
    this.#opening = null;
    if (TOKEN_CODES.has(error.code)) {
      // If the first attempt fails, listeners are not called: pages that reconnect on DISCONNECTED would never stop.
      const notified = new Set([...this.#waiting.splice(0), this.#callbacks]);
      clearTimeout(this.#connectTimer);
      if (this.#everConnected) this.#setStatus(ConnectionStatus.DISCONNECTED);
      else this.status = ConnectionStatus.DISCONNECTED;
      for (const callbacks of notified) call(callbacks, 'onTokenIncorrect');
      return;
    }
    if (error.code === 'banned') return this.#fail(ConnectionStatus.BLOCKED, ConnectionState.BLOCK);
    if (error.code === 'replaced') return this.#fail(ConnectionStatus.KICKED_OFFLINE_BY_OTHER_CLIENT, ErrorCode.RC_DISCONN_KICK);
    if (error.code === 'unsupported_version') return this.#fail(ConnectionStatus.DISCONNECTED, ConnectionState.UNACCEPTABLE_PROTOCOL_VERSION);
    this.#fail(ConnectionStatus.DISCONNECTED, errorNumber(error));
  }

  /** @param {number} status @param {number} code for `onError` of all waiting calls */
  #fail(status, code) {
    clearTimeout(this.#connectTimer);
    const waiting = this.#waiting.splice(0); // first, because a listener can connect again
    this.#setStatus(status);
    for (const callbacks of waiting) call(callbacks, 'onError', code);
  }

  /** @param {number} status */
  #setStatus(status) {
    if (status === this.status) return;
    this.status = status;
    notify('onChanged', status);
  }

  /** @param {Callbacks} [callbacks] */
  reconnect(callbacks) {
    this.connect(this.#token, callbacks);
  }

  /** @param {{forgetUser?: boolean}} [options] */
  disconnect({ forgetUser = false } = {}) {
    this.#opening = null;
    this.#waiting = [];
    clearTimeout(this.#connectTimer);
    this.#prepared();
    if (forgetUser && this.#engine?.pushEnabled) void this.#engine.disablePush();
    this.#engine?.disconnect();
    if (forgetUser) this.#setUser('');
    this.#setStatus(ConnectionStatus.DISCONNECTED);
  }

  /** `ws` or `poll` */
  get transport() {
    return this.#engine?.transport;
  }

  /** Local time minus server time, ms. */
  get deltaTime() {
    return -(this.#engine?.clockOffset ?? 0);
  }

  /** The server's time, ms. */
  serverTime() {
    return Date.now() - this.deltaTime;
  }

  /** @returns {Promise<any>} the engine; rejects if the page is disconnected */
  engine() {
    return this.#opening ?? Promise.reject({ code: 'closed' });
  }

  /** Before the session has begun, the user maps can be those of the previous user. @returns {Promise<any>} the engine, for requests */
  session() {
    const opening = this.engine();
    const isCurrent = () => this.#opening === opening;
    return withTimeout(opening.then(async (engine) => {
      await this.#begun;
      return paced(engine, isCurrent);
    }));
  }

  /**
   * Runs an operation of the engine and calls `onSuccess` or `onError`.
   *
   * @param {Callbacks} callbacks
   * @param {(engine: any) => Promise<any>} operation an array in the result contains the arguments of `onSuccess`
   * @param {number} [kind] conversation kind, for the error code
   * @param {Codes} [codes] error codes that differ for this operation
   */
  run(callbacks, operation, kind, codes) {
    return report(this.session().then(operation), callbacks, kind, codes);
  }

  /**
   * Like `run`, for a change of conversations. The original makes these in memory, so pages read the result without waiting.
   *
   * @param {Callbacks} callbacks
   * @param {(engine: any) => Promise<any>} operation
   * @param {number} [kind]
   */
  change(callbacks, operation, kind) {
    const result = this.run(callbacks, operation, kind);
    /** @type {Promise<any>} */
    const done = result.catch(() => {}).then(() => this.#changes.delete(done));
    this.#changes.add(done);
    return result;
  }

  /** Waits for the earlier calls of `change`. */
  changesDone() {
    return Promise.all(this.#changes);
  }

  /**
   * Like `run`. If the page is not connected, the operation gets a short session of its own.
   *
   * @param {string} token
   * @param {Callbacks} callbacks
   * @param {(engine: any) => Promise<any>} operation
   */
  runAs(token, callbacks, operation) {
    if (this.#opening) return this.run(callbacks, operation);
    const visit = async () => {
      const engine = new Client(new Link({ ...this.#engineOptions(), node: 'home', storage: memoryStorage(), window: 1, reconnect: false }));
      return withTimeout(engine.connect(token).then(() => operation(engine))).finally(() => engine.disconnect());
    };
    return report(visit(), callbacks);
  }
}

/** There is one connection per page. */
export const connection = new Connection();

/** Calls `onSuccess` or `onError`. @param {Promise<any>} result @param {Callbacks} callbacks @param {number} [kind] @param {Codes} [codes] */
function report(result, callbacks, kind, codes) {
  result.then(
    (value) => call(callbacks, 'onSuccess', ...(Array.isArray(value) ? value : [value])),
    (error) => call(callbacks, 'onError', errorNumber(error, kind, codes)),
  );
  return result;
}
