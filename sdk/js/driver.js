/**
 * Connects the session (session.js) to the browser: executes its effects, and reports events of
 * the connections to it. Owns the connections, the clock, the timer and the tab's stored state (tab.js). Makes no
 * decisions about messages.
 */

import { HongyanError } from './errors.js';
import { unsentMessage } from './message.js';
import { randomName } from './storage/locks.js';
import { measure } from './measure.js';
import { Session } from './session.js';
import { Tab } from './tab.js';
import { TIMING } from './timing.js';
import { appOf, ownerOf } from './token.js';
import { PollTransport, WsTransport, toTransportMessages } from './transports.js';

export { toTransportMessages };

/**
 * @typedef {import('./message.js').Message} Message
 * @typedef {import('./session.js').Input} Input
 * @typedef {import('./session.js').Effect} Effect
 *
 * @typedef {{user: string, name: string, portrait: string, resumed: boolean, why?: string, contacts?: import('./api/contacts.js').ContactSettings, rights?: import('./events.js').Rights}} Welcome
 * @typedef {{token: string, promise: Promise<Welcome>, resolve: (info: Welcome) => void, reject: (error: Error) => void}} ConnectCall a call of `connect`
 *
 * @typedef {{name: string, transport: import('./transports.js').Transport, out: any[]}} Connection `out`: frames to be sent in the next microtask
 *
 * @typedef {object} DriverOptions see `Options` in link.js
 * @property {string} url
 * @property {string[]} transports
 * @property {'nearest' | 'home'} node
 * @property {string} sdk
 * @property {string} [device]
 * @property {boolean} [keepPush]
 * @property {import('./storage.js').StorageLike} [storage]
 * @property {import('./link.js').Options['getToken']} [getToken]
 * @property {any} [WebSocket]
 * @property {typeof fetch} [fetch]
 * @property {import('./link.js').Options['lifecycle']} [lifecycle]
 * @property {() => number} [random]
 * @property {boolean} [secure]
 * @property {any} [times]
 */

/** The longest delay that `setTimeout` supports. */
const MAX_TIMEOUT = 2 ** 31 - 1;

export class Driver {
  session;
  /** @type {'idle' | 'connecting' | 'connected' | 'waiting' | 'closed'} */
  state = 'idle';
  /** `ws` or `poll`; empty before the first connection. */
  transportName = '';

  #options;
  #keepsPush;
  #emit;
  #tab;
  /** The system's time when `performance.now()` was 0, as long as nobody sets the clock. */
  #origin = Date.now() - performance.now();
  /** The time for which the last timer was set. Browsers round `performance.now()`, so it can be behind. */
  #reached = 0;

  /** @type {Map<number, Connection>} open connections */
  #connections = new Map();

  /** @type {string | undefined} type of the network, if the browser provides it */
  #network;

  /** @type {Input[]} */
  #inputs = [];
  #running = false;
  #claimingDevice = false;
  #claimed = Promise.resolve();
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /** @type {ConnectCall | null} null after `disconnect` */
  #newestConnect = null;
  /** @type {ConnectCall | null} the call that the session has processed last */
  #currentConnect = null;
  /** @type {Map<string, {resolve: (message: Message) => void, reject: (error: Error) => void}>} by the key of the send */
  #sends = new Map();
  /** @type {Map<number, {resolve: (ok: any) => void, reject: (error: Error) => void}>} */
  #requests = new Map();
  #nextKey = 1;
  /** Number of the newest call of `getToken`. */
  #tokenCalls = 0;

  /** @type {string | null} not stored yet; null: nothing to store */
  #cursor = null;
  #unsentChanged = false;

  /** The keys of sends, by the page's objects. @type {WeakMap<object, string>} */
  #sendKeys = new WeakMap();
  /** @type {string | null} the user with whom this device has last used the token, or another one of its owner */
  #expectedUser = null;

  /**
   * @param {DriverOptions} options
   * @param {(name: string, detail: any) => void} emit
   */
  constructor(options, emit) {
    this.#options = options;
    this.#keepsPush = options.keepPush === true;
    this.#emit = emit;
    const secure = options.secure ?? globalThis.location?.protocol === 'https:';
    this.session = new Session({ ...options, secure });
    this.#tab = new Tab(options, () => this.#storeUnsent());
  }

  get device() {
    return this.#tab.device;
  }

  /** The token of the newest `connect`, or the one that has replaced it; undefined after `disconnect`. */
  get token() {
    return this.#newestConnect?.token;
  }

  /** Server time minus the system's time, ms. */
  get clockOffset() {
    return this.session.user === null ? 0 : this.session.clock.offset - this.#drift();
  }

  /** A message id that is later than those of all messages that this client has seen. */
  newId() {
    return this.session.clock.nextId(this.#now(), Math.random);
  }

  /** The time of the session, ms. Setting the system's clock does not change it. */
  #now() {
    return Math.max(this.#reached, Math.round(this.#origin + performance.now()));
  }

  /** The system's time minus that of the session, ms. */
  #drift() {
    const drift = Date.now() - this.#now();
    return Math.abs(drift) > 2 ? drift : 0; // both clocks are rounded
  }

  /**
   * Accepts and stores the sends of a user before there is a token. Call it before the first `connect`, and connect only
   * with tokens of this user and app. The sends also outlast a refused token.
   *
   * @param {{user: string, app: string}} account `app`: see `appOf`
   */
  expect({ user, app }) {
    this.session.awaitedUser = this.#expectedUser = user;
    this.#tab.store.useApp(app);
    // Messages that were written under another device name are older, so they have to precede new ones.
    this.#claimed = this.#claimDevice().then(() => this.#adopt(user, () => this.session.awaitedUser === user));
    this.#stateChanged({ do: 'state', state: 'connecting' });
  }

  /** Ends `expect`, if no session has followed. The sends stay in the storage. Call `disconnect` first. */
  stopExpecting() {
    if (this.session.awaitedUser === null) return;
    this.session.awaitedUser = null;
    if (this.#claimingDevice) void this.#claimed.then(() => this.#tab.release());
    this.#stateChanged({ do: 'state', state: 'closed' });
  }

  /** @param {string} token @returns {Promise<Welcome>} */
  connect(token) {
    const { phase } = this.session;
    const previous = this.#newestConnect;
    let isSameUser = this.session.awaitedUser !== null;
    if (previous && (this.#claimingDevice || (phase !== 'idle' && phase !== 'closed'))) {
      if (previous.token === token) return previous.promise;
      const [owner, previousOwner] = [ownerOf(token), ownerOf(previous.token)];
      const isKnown = owner !== '' && previousOwner !== '';
      isSameUser = isKnown && owner === previousOwner;
      // Only the server knows the user of an imported token. The session then keeps the sends of two users apart.
      if (!isSameUser) this.disconnect(!isKnown && !this.#claimingDevice && this.session.knowsUser);
    }
    /** @type {any} */
    const call = { token };
    call.promise = new Promise((resolve, reject) => Object.assign(call, { resolve, reject }));
    call.promise.catch(() => {}); // prevents an unhandled rejection: `state` events report the error, too
    if (isSameUser && previous) call.promise.then(previous.resolve, previous.reject);
    this.#newestConnect = call;
    this.#storeState(); // with the keys of the previous token
    this.#tab.store.useApp(appOf(token));
    this.#inputs.push({ type: 'connect', token, isSameUser, call });
    if (this.#claimingDevice) return call.promise;
    if (isSameUser) this.#runWithDevice(); // the tab has its name
    else this.#claimed = this.#claimDevice();
    return call.promise;
  }

  /** Asks `getToken`, and goes on with its token. @returns {Promise<boolean>} false: there is no other token of the same user */
  async renew() {
    const previous = this.token;
    const { token } = await this.#callGetToken();
    if (!token || !previous || token === previous || this.token !== previous || this.state === 'closed') return false;
    if (!this.session.knowsUser || namesOtherUser(token, previous)) return false;
    this.#run({ type: 'renew', token });
    return true;
  }

  /** Changes the option `keepPush`. @param {boolean} keepsPush */
  keepPush(keepsPush) {
    if (keepsPush === this.#keepsPush) return;
    this.#keepsPush = keepsPush;
    this.#run(this.#visibility());
  }

  disconnect(keepUnsent = false) {
    this.#newestConnect = null;
    if (keepUnsent) this.#storeState(); // while the tab has its name
    this.#run({ type: 'disconnect', keepUnsent });
  }

  /** The stored sends for which nobody has a promise, each with a new one. */
  async pending() {
    await this.#claimed;
    const user = this.session.user ?? this.#expectedUser;
    const records = user === null ? [] : this.#tab.store.unsentRecords(user, this.device);
    return records.filter(({ key, frame }) => frame && !this.#sends.has(key)).map(({ key, frame }) => {
      /** @type {Promise<Message>} */
      const result = new Promise((resolve, reject) => this.#sends.set(key, { resolve, reject }));
      const message = { ...unsentMessage(frame), result };
      this.#sendKeys.set(message, key);
      return message;
    });
  }

  /** Ends the attempts to connect, unless one has succeeded. @param {HongyanError} error */
  fail(error) {
    this.#run({ type: 'fail', error });
  }

  /** Tests the connection at once, because the device may be on another network. */
  suspectNetwork() {
    this.#run({ type: 'wake', networkChanged: true });
  }

  /** @param {any} frame a `send` frame without `r` @param {object} [message] for `withdraw` @returns {Promise<Message>} */
  send(frame, message = frame) {
    return new Promise((resolve, reject) => {
      const key = randomName('');
      this.#sends.set(key, { resolve, reject });
      this.#sendKeys.set(message, key);
      this.#run({ type: 'send', key, frame });
    });
  }

  /** @param {object} message */
  withdraw(message) {
    const key = this.#sendKeys.get(message);
    if (!key) return;

    // Before the first connection, the sends of an earlier page are only in the storage.
    const user = this.session.user ?? this.#expectedUser;
    const sends = user === null ? [] : this.#tab.unsent.loadOne(user, this.device, key);
    if (sends.length > 0) this.#run({ type: 'adopt', sends });
    this.#run({ type: 'withdraw', key });
  }

  /** @param {any} frame a request without `r` @returns {Promise<any>} the `ok` frame */
  request(frame) {
    return this.#ask({ type: 'request', frame });
  }

  /** @param {boolean} live see `Session.isCovered` @returns {Promise<string>} the first cursor that covers the page's messages */
  async awaitCursor(live) {
    return (await this.#ask({ type: 'awaitCursor', live })).cursor;
  }

  /** @param {Input} input @returns {Promise<any>} */
  #ask(input) {
    return new Promise((resolve, reject) => {
      const key = this.#nextKey;
      this.#nextKey += 1;
      this.#requests.set(key, { resolve, reject });
      this.#run({ ...input, key });
    });
  }

  // ── Inputs and effects ──────────────────────────────────────────────────────

  /**
   * Processes inputs one after the other. Event handlers of the page can add inputs while effects are
   * being executed.
   *
   * @param {Input} [input]
   */
  #run(input) {
    if (input) this.#inputs.push(input);
    if (this.#running || this.#claimingDevice) return;
    this.#running = true;
    try {
      for (let next = this.#inputs.shift(); next; next = this.#inputs.shift()) {
        if (next.type === 'connect') {
          this.#currentConnect = next.call;
          this.#listenToBrowser(true);
        } else if (isAboutConnection(next) && !this.#tab.hasName) {
          this.#inputs.unshift(next);
          return void this.#rename();
        }
        for (const effect of this.session.handle(this.#now(), next)) this.#execute(effect);
      }
    } finally {
      this.#running = false;
    }
    this.#schedule();
  }

  /** @param {Effect} effect */
  #execute(effect) {
    switch (effect.do) {
      case 'open': return this.#open(effect.conn, effect.transport, effect.url);
      case 'close': return this.#close(effect.conn, effect.bye);
      case 'use':
        this.transportName = this.#connections.get(effect.conn)?.name ?? this.transportName;
        return;
      case 'transmit': return this.#transmit(effect.conn, effect.frames);
      case 'state': return this.#stateChanged(effect);
      case 'event': return this.#emit(effect.name, effect.detail);
      case 'settleSend': return this.#settleSend(effect);
      case 'settleRequest': return this.#settleRequest(effect.key, effect.ok, effect.error);
      case 'resolveConnect': return this.#currentConnect?.resolve(effect.info);
      case 'rejectConnect': return this.#currentConnect?.reject(effect.error);
      case 'restore': return this.#restore(effect.user);
      case 'getToken': return void this.#getToken();
      case 'useToken': return this.#useToken(effect.token);
      case 'measure': return void this.#measure(effect);
      case 'storeNodes': return this.#tab.store.setNodes(shiftTimes(effect.record, this.#drift()));
      case 'storeCursor':
        this.#cursor = effect.cursor;
        return this.#scheduleStore();
      case 'storeUnsent': return this.#storeUnsent();
      default: throw new TypeError(`unknown effect ${effect.do}`);
    }
  }

  #schedule() {
    clearTimeout(this.#timer);
    const deadline = this.session.deadline();
    if (deadline === Infinity) return;
    const now = this.#now();
    const delay = Math.min(Math.max(0, deadline - now), MAX_TIMEOUT);
    this.#timer = setTimeout(() => {
      this.#reached = now + delay;
      this.#run({ type: 'tick' });
    }, delay);
  }

  // ── Transport ───────────────────────────────────────────────────────────────

  /** @param {number} conn @param {string} name @param {string} url */
  #open(conn, name, url) {
    if (this.#connections.size === 0) this.transportName = name;
    /** @type {import('./transports.js').Listener} */
    const listener = {
      opened: () => this.#run({ type: 'opened', conn }),
      frames: (frames) => this.#run({ type: 'frames', conn, frames }),
      progress: () => this.#run({ type: 'progress', conn }),
      acknowledge: () => this.#run({ type: 'acknowledge', conn }),
      closed: (code, error) => this.#run({ type: 'closed', conn, code, error }),
    };
    const transport = name === 'ws' ? new WsTransport(url, listener, this.#options) : new PollTransport(url, listener, this.#options);
    this.#connections.set(conn, { name, transport, out: [] });
  }

  /** @param {number} conn */
  #close(conn, bye = false) {
    if (bye) this.#flush(conn);
    this.#connections.get(conn)?.transport.close(bye);
    this.#connections.delete(conn);
  }

  /** @param {number} conn @param {any[]} frames */
  #transmit(conn, frames) {
    const connection = this.#connections.get(conn);
    if (!connection) return;
    if (connection.out.length === 0) queueMicrotask(() => this.#flush(conn));
    connection.out.push(...frames);
  }

  /** Sends the frames of this microtask in as few transport messages as the size limit allows. @param {number} conn */
  #flush(conn) {
    const connection = this.#connections.get(conn);
    if (!connection) return;
    const limit = this.session.limits.frame;
    for (const text of toTransportMessages(connection.out.splice(0), limit)) connection.transport.send(text, limit);
  }

  /** @param {any} effect */
  async #measure(effect) {
    const { fetch = globalThis.fetch, times } = this.#options;
    const result = await measure(effect, { fetch, times: { ...TIMING, ...times } });
    this.#run({ type: 'measured', ...result });
  }

  // ── Events and promises of the page ─────────────────────────────────────────

  async #getToken() {
    const call = (this.#tokenCalls += 1);
    const answer = await this.#callGetToken();
    if (call === this.#tokenCalls) this.#run({ type: 'token', ...answer });
  }

  /** @returns {Promise<{token?: string | null, failure?: string}>} */
  #callGetToken() {
    return Promise.resolve().then(() => this.#options.getToken?.()).then(
      (token) => (!token || typeof token === 'string' ? { token } : { failure: 'it has to return the token as a string' }),
      (error) => ({ failure: String(error?.message ?? error) }),
    );
  }

  /** @param {string} token replaces that of the current `connect` */
  #useToken(token) {
    /** @type {ConnectCall} */ (this.#currentConnect).token = token;
    // A wrong first token may have named no app.
    if (this.session.user === null) this.#tab.store.useApp(appOf(token));
  }

  /** @param {Effect} effect */
  #stateChanged({ state, retryIn, error }) {
    this.state = state;
    if (state === 'closed' && !this.#inputs.some((input) => input.type === 'connect')) {
      this.#listenToBrowser(false);
      if (this.session.awaitedUser === null) this.#tab.release();
    }
    this.#emit('state', { state, retryIn, error });
  }

  /** @param {Effect} effect */
  #settleSend({ key, frame, message, error }) {
    const deferred = this.#sends.get(key);
    this.#sends.delete(key);
    if (deferred) return message ? deferred.resolve(message) : deferred.reject(error);
    // The message is from an earlier page, or its promise has timed out.
    if (message) this.#emit('sent', message);
    else if (error.code !== 'closed') this.#reportUnsent(frame, error);
  }

  /** @param {any} frame @param {HongyanError} error */
  #reportUnsent(frame, error) {
    this.#emit('unsent', { ...unsentMessage(frame), error });
  }

  /** @param {number} key @param {any} ok @param {HongyanError} [error] */
  #settleRequest(key, ok, error) {
    const deferred = this.#requests.get(key);
    this.#requests.delete(key);
    if (error) deferred?.reject(error);
    else deferred?.resolve(ok);
  }

  // ── Device and storage ──────────────────────────────────────────────────────

  /** Selects the device name. Inputs wait until this is done. */
  async #claimDevice() {
    this.#claimingDevice = true;
    const claiming = this.#tab.claim();
    if (claiming) await claiming;
    this.#runWithDevice();
  }

  /** Adds the device name and its stored state to the inputs that wait for them, and processes all inputs. */
  #runWithDevice() {
    const { store, device } = this.#tab;
    for (const input of this.#inputs) {
      if (input.type === 'rename') input.device = device;
      if (input.type !== 'connect') continue;
      const user = (this.#expectedUser = store.userOf(input.token, device) ?? (input.isSameUser ? this.#expectedUser : null));
      Object.assign(input, { device, nodes: shiftTimes(store.nodes(), -this.#drift()), cursor: user === null ? null : this.#tab.cursor(user) });
    }
    this.#claimingDevice = false;
    this.#run();
  }

  /** Another tab has taken the device name, and with it the stored messages. */
  #rename() {
    this.#inputs.unshift(takenOver(this.#tab.unsent.takenOver(true)), { type: 'rename' });
    void this.#claimDevice();
  }

  /** Loads the stored state of this user for the session. @param {string} user */
  #restore(user) {
    const { token } = /** @type {ConnectCall} */ (this.#currentConnect);
    const { store, unsent, device } = this.#tab;
    store.setUser(token, device, user);
    const { sends, lost } = unsent.load(user, device);
    this.#inputs.unshift({ type: 'restored', cursor: this.#tab.cursor(user), receivedIds: store.receivedIds(user, device), sends });
    this.#reportLost(lost);
    void this.#adopt(user, () => this.session.user === user && this.state !== 'closed');
  }

  /** Takes over the unsent messages of closed tabs. @param {string} user @param {() => boolean} isWanted */
  #adopt(user, isWanted) {
    return this.#tab.adopt(user, isWanted, (adopted) => {
      this.#run({ type: 'adopt', sends: adopted.sends });
      this.#storeState();
      this.#reportLost(adopted.lost);
    });
  }

  /** @param {any[]} frames of an earlier page, without their content */
  #reportLost(frames) {
    for (const frame of frames) this.#reportUnsent(frame, storageFull());
  }

  #storeUnsent() {
    if (!this.#unsentChanged) this.#scheduleStore();
    this.#unsentChanged = true;
  }

  #scheduleStore() {
    queueMicrotask(() => this.#storeState());
  }

  #storeState() {
    const { outbox, receivedIds } = this.session;
    const { store, device } = this.#tab;
    const [user, cursor, unsentChanged] = [this.session.user ?? this.#expectedUser, this.#cursor, this.#unsentChanged];
    this.#cursor = null;
    this.#unsentChanged = false;
    if (user === null || !this.#tab.hasName) return;
    // The program can be killed between these writes. An answer is stored before its question counts as received.
    const keys = unsentChanged ? this.#tab.saveUnsent(user, outbox.unsent()) : [];
    store.setReceivedIds(user, device, receivedIds.changes());
    if (cursor !== null) store.setCursor(user, device, cursor);
    // With a connection, the messages leave soon.
    if (keys.length > 0 && this.state !== 'connected') this.#run({ type: 'drop', keys, onlyNew: true, error: storageFull() });
  }

  // ── Events of the browser ───────────────────────────────────────────────────

  get #page() {
    return this.#options.lifecycle ?? (typeof document === 'undefined' ? undefined : document);
  }

  /** Adds or removes the event listeners. @param {boolean} on */
  #listenToBrowser(on) {
    const method = on ? 'addEventListener' : 'removeEventListener';
    globalThis[method]?.('online', this.#online);
    globalThis[method]?.('pagehide', this.#left);
    globalThis[method]?.('pageshow', this.#shown);
    this.#options.lifecycle?.[method]('online', this.#online);
    this.#page?.[method]('visibilitychange', this.#wake);
    if (on) this.#inputs.push(this.#visibility());
    networkInformation()?.[method]?.('change', this.#online);
    this.#network = networkInformation()?.type;
  }

  /** In the back/forward cache, the browser would keep the connection alive, and the user would stay online. */
  #left = (/** @type {any} */ event) => {
    if (event?.persisted) this.#run({ type: 'suspend' });
  };

  /** While a page was in the back/forward cache, other tabs have taken it for closed. One of them may have ended its session. */
  #shown = (/** @type {any} */ event) => {
    if (event?.persisted) {
      this.#inputs.push(takenOver(this.#tab.unsent.takenOver(false)));
      this.#run({ type: 'rename', device: this.device });
    }
    this.#wake();
  };

  /** Reports the page's visibility. If it is visible, the session tests its connection or reconnects. */
  #wake = () => {
    this.#run(this.#visibility());
    if (!this.#isHidden) this.#run({ type: 'wake' });
  };

  get #isHidden() {
    return this.#page?.visibilityState === 'hidden';
  }

  /** @returns {Input} */
  #visibility() {
    return { type: 'visibility', hidden: this.#isHidden || this.#keepsPush };
  }

  /** The device may be on another network. `change` events with new estimates for the same network are ignored. */
  #online = (/** @type {any} */ event) => {
    const network = networkInformation()?.type;
    if (event?.type === 'change' && network === this.#network) return;
    this.#network = network;
    this.suspectNetwork();
  };
}

/** Whether two tokens name different users. Only the server knows the user of an imported token. @param {string} token @param {string} previous */
function namesOtherUser(token, previous) {
  const owners = [ownerOf(token), ownerOf(previous)];
  return !owners.includes('') && owners[0] !== owners[1];
}

/** Whether the input can end or open a connection. @param {Input} input */
function isAboutConnection({ type, frames }) {
  return type === 'frames' ? frames.some((/** @type {any} */ frame) => frame?.t === 'kick') : ['tick', 'wake', 'opened', 'closed'].includes(type);
}

/** The input for sends that another tab has adopted. @param {string[]} keys @returns {Input} */
function takenOver(keys) {
  return { type: 'drop', keys, onlyNew: false, error: new HongyanError('closed', 'another tab has taken over the message and sends it') };
}

function storageFull() {
  return new HongyanError('storage_full', "the message was not sent: there was no connection, and the browser's storage is full");
}

/** Converts a record of nodes between the time of the session and the system's time, which other pages use. @param {any} record @param {number} ms */
function shiftTimes(record, ms) {
  return record && { ...record, at: record.at + ms, measured: record.measured && record.measured + ms };
}

/** @returns {any} `navigator.connection`, which only some browsers have */
function networkInformation() {
  return typeof navigator === 'undefined' ? undefined : /** @type {any} */ (navigator).connection;
}
