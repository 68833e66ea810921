/**
 * Keeps the session connected to a node.
 *
 * Reconnects when the connection fails, and moves the session to another node if the current one shuts
 * down (`move`) or a nearer one is available. To move, it opens the new connection first; the old one
 * carries the session until the new `welcome` arrives. The service then ends the old session itself,
 * because a device has only one. Messages that arrive over both connections are recognised by their
 * ids, and unanswered sends are repeated.
 *
 * If the connection is silent while the user waits, a second one to the same node, the *probe*, takes over in the same way. It is
 * cancelled if the first one answers before the probe is open.
 *
 * Components: race.js connects to several nodes in parallel, node-selector.js selects the nodes,
 * transport-selector.js the transports and retry delays, and keepalive.js detects dead connections.
 *
 * Phases: idle → connecting → open; waiting between two rounds of attempts; closed.
 *
 * Pure: time and randomness are arguments.
 */

import { CLOSE_CODES, FINAL_CODES, HongyanError } from './errors.js';
import { Keepalive } from './keepalive.js';
import { NodeSelector } from './node-selector.js';
import { parseNodeUrl } from './nodes.js';
import { Race } from './race.js';
import { TransportSelector } from './transport-selector.js';

/** A stored address may now belong to another service, so these errors of a stored node are not final. */
const OTHER_SERVICE_CODES = new Set(['bad_token', 'unsupported_version']);

/** Upper limit of `after` in a `move` frame, ms. */
const MAX_MOVE_AFTER = 3_600_000;

/**
 * @typedef {import('./nodes.js').NodeInfo} NodeInfo
 *
 * @typedef {object} Listener implemented by the session
 * @property {(effect: {do: string, [field: string]: any}) => void} effect adds an effect
 * @property {(conn: number) => void} sendHello a connection is open
 * @property {(now: number, helloAt: number, welcome: any) => void} welcomed
 * @property {() => void} disconnected the connection of the session is closed
 * @property {() => boolean} busy returns whether sends or requests are in flight
 * @property {() => number} unanswered returns their size in bytes
 * @property {(now: number, error: HongyanError) => number | null} refused the server has refused or ended the session. Returns the pause before a new token, or null
 * @property {() => boolean} needsToken returns whether the next attempt needs a new token
 * @property {(error: HongyanError) => void} ended the session has ended and the client does not reconnect
 */

export class ConnectionManager {
  /** @type {'idle' | 'connecting' | 'open' | 'waiting' | 'closed'} */
  phase = 'idle';

  /** The connection that carries the session; 0: none. */
  conn = 0;

  #listener;
  #times;
  #reconnect;
  /** The name of the transport that carries the session. */
  transport = '';
  #transports;
  #race;
  #selector;
  #keepalive;
  /** @type {NodeInfo | null} of `conn` */
  #node = null;
  #sessionBegun = false; // on `conn`
  #answered = false; // a request or `ping` on `conn`
  #moving = false; // the node shuts down, and the client is connecting to others
  #probing = false; // the running attempt is a probe
  #probed = false; // `conn` was a probe
  #networkChanged = false; // since the last frames on `conn`
  /** @type {string | null} `url` of the last `move` frame */
  #moveUrl = null;
  /** @type {NodeInfo | null} a nearer node, to which the session moves when it is idle */
  #target = null;
  /** @type {HongyanError | null} from a node other than the configured one: see `OTHER_SERVICE_CODES` */
  #refusal = null;
  #reportedNode = ''; // in the last `node` event
  #lastActivity = 0;

  // Deadlines, ms. Infinity: none.
  #retryAt = Infinity;
  #tokenDeadline = Infinity; // for the answer to the effect `getToken`
  #moveAt = Infinity;
  #upgradeAt = Infinity;
  #targetDeadline = Infinity; // the session moves to `#target` even if it is not idle
  #reportConnectingAt = Infinity;

  /**
   * @param {{url: string, transports: string[], node: 'nearest' | 'home', secure: boolean, reconnect: boolean, random: () => number}} options
   * @param {typeof import('./timing.js').TIMING} times
   * @param {Listener} listener
   */
  constructor({ url, transports, node, secure, reconnect, random }, times, listener) {
    this.#listener = listener;
    this.#times = times;
    this.#reconnect = reconnect;
    this.#transports = new TransportSelector({ transports, random, times });
    this.#race = new Race(this.#transports, times, listener.effect);
    this.#selector = new NodeSelector({ url, node, secure, random, times });
    this.#keepalive = new Keepalive(times, listener.unanswered);
  }

  /** The node of the current or last session. */
  get node() {
    if (!this.#selector.current) return null;
    const { name, region, url, rtt } = this.#selector.current;
    return { name, region, url, rtt };
  }

  deadline() {
    const { phase } = this;
    let time = Math.min(this.#retryAt, this.#tokenDeadline, this.#reportConnectingAt, this.#keepalive.deadline(), this.#moveAt, this.#upgradeAt, this.#race.deadline());
    if (this.#canChangeNode) time = Math.min(time, this.#target ? this.#targetAt : this.#selector.measureAt);
    return phase === 'idle' || phase === 'closed' ? Infinity : time;
  }

  /** Whether this connection is open or being opened, but has not received a `welcome`. @param {number} conn */
  isPending(conn) {
    return this.#race.has(conn);
  }

  // ── Connecting ──────────────────────────────────────────────────────────────

  /** @param {number} now @param {any} storedNodes record of the last `storeNodes` effect */
  connect(now, storedNodes) {
    this.#transports.reset();
    this.#selector.reset(now, storedNodes);
    this.#reportedNode = '';
    this.#retry(now);
  }

  /** Opens a new connection to the same node. @param {number} now */
  reopen(now) {
    this.#open(now, this.#node);
  }

  /** @param {number} now @param {NodeInfo | null} [first] */
  #retry(now, first) {
    this.#report('connecting');
    this.#open(now, first);
  }

  /** @param {number} now @param {NodeInfo | null} [first] is tried before all others */
  #open(now, first = null) {
    this.#closeAll(now);
    this.phase = 'connecting';
    this.#refusal = null;
    if (this.#listener.needsToken()) {
      this.#tokenDeadline = now + this.#times.tokenTimeout;
      return this.#listener.effect({ do: 'getToken' });
    }
    const candidates = this.#selector.candidates();
    this.#race.start(now, first ? [first, ...candidates.filter(({ url }) => url !== first.url)] : candidates, this.#reconnect);
  }

  /** Handles an input of a pending connection. @param {number} now @param {{type: string, [field: string]: any}} input */
  pendingInput(now, { type, conn, frames, code, error }) {
    if (type === 'opened' && this.#race.opened(now, conn)) this.#listener.sendHello(conn);
    if (type === 'progress') this.#race.progress(now, conn);
    if (type === 'closed') this.closed(now, conn, code, error);
    if (type !== 'frames') return;
    const frame = frames.find((/** @type {any} */ one) => ['welcome', 'err', 'kick'].includes(one?.t));
    if (frame?.t === 'welcome') this.#welcomed(now, conn, frame);
    else if (frame) this.refused(now, conn, HongyanError.fromFrame(frame));
  }

  /**
   * The server has refused or ended the session.
   *
   * @param {number} now
   * @param {number} conn
   * @param {HongyanError} error
   */
  refused(now, conn, error) {
    const final = FINAL_CODES.has(error.code);
    // The newer session can come from an earlier `hello` of this client instead of another tab.
    const own = error.code === 'replaced' && this.#race.explainsReplaced(now, conn);
    if (conn === this.conn) {
      return final && !own ? this.#end(now, error) : this.lost(now, error);
    }
    const retryAfter = error.retryAfter ?? 0;
    if (!final || own || this.phase === 'open') return this.#attemptFailed(now, conn, error, retryAfter);
    if (!OTHER_SERVICE_CODES.has(error.code) || this.#race.node(conn)?.url === this.#selector.home.url) return this.#end(now, error);
    this.#refusal = error; // reported unless the configured node accepts the session
    this.#attemptFailed(now, conn, error, retryAfter);
  }

  /** Ends the session, unless a new token can help. @param {number} now @param {HongyanError} error */
  #end(now, error) {
    const pause = this.#listener.refused(now, error);
    if (pause === null) return this.#listener.ended(error);
    if (pause === 0) return this.#retry(now);
    this.#closeAll(now);
    this.#wait(now + pause, now, error);
  }

  /** Whether the effect `getToken` waits for its answer. */
  get awaitsToken() {
    return this.#tokenDeadline !== Infinity;
  }

  /** The application has not returned a token. It is asked again later. @param {number} now @param {string} why */
  tokenFailed(now, why) {
    this.#closeAll(now);
    const error = new HongyanError('token_failed', `getToken has failed: ${why}`);
    if (!this.#reconnect) return this.#listener.ended(error);
    this.#wait(now + this.#times.renewalDelay + this.#transports.nextDelay(), now, error);
  }

  /** A connection has failed before its `welcome`. @param {number} now @param {number} conn @param {HongyanError} error @param {number | null} retryAfter see `Race.failed` */
  #attemptFailed(now, conn, error, retryAfter) {
    if (this.#probing) return this.#endProbe(now); // the first connection may only be slow
    const node = this.#race.node(conn);
    if (this.#race.failed(now, conn, retryAfter)) return;
    const notBefore = this.#race.notBefore;
    this.#race.stop(now);
    if (this.phase === 'open') {
      if (node) this.#selector.unreachable(now, node.url);
      if (!this.#moving) return;
      this.#moving = false;
      // The current connection works until the node closes it.
      this.#moveAt = Math.max(now + this.#transports.nextDelay(), notBefore);
    } else if (this.#refusal) this.#end(now, this.#refusal);
    else if (!this.#reconnect) this.#listener.ended(error);
    else this.#wait(Math.max(now + this.#transports.nextDelay(), notBefore), now, error);
  }

  /** @param {number} now @param {number} conn @param {any} frame */
  #welcomed(now, conn, frame) {
    const { node, helloAt } = this.#race.won(now, conn);
    this.#probed = this.#probing;
    this.#closeCurrent();
    this.conn = conn;
    this.transport = this.#transports.transport(this.#transports.first);
    this.#node = node;
    this.phase = 'open';
    this.#listener.effect({ do: 'use', conn });
    this.#listener.welcomed(now, helloAt, frame);
  }

  /** The session has begun on the new connection. @param {number} now @param {any} welcome */
  begun(now, welcome) {
    this.#sessionBegun = true;
    this.#answered = false;
    this.#keepalive.start(now, welcome.ping);
    this.#lastActivity = now;
    this.#transports.welcomed(now);
    if (this.#transports.canUpgrade) this.#upgradeAt = now + this.#times.upgradeDelay;
    if (this.#node) this.#selector.welcomed(now, this.#node, welcome);
    this.#nodeChanged(now);
  }

  // ── Disconnecting ───────────────────────────────────────────────────────────

  /** The transport reports that a connection is closed. @param {number} now @param {number} conn @param {number} [code] @param {string} [text] */
  closed(now, conn, code, text) {
    const final = CLOSE_CODES.get(code ?? 0);
    const error = new HongyanError(final ?? 'network', text || (final ? '' : 'the connection was lost'));
    if (final) this.refused(now, conn, error);
    else if (conn === this.conn) this.lost(now, error);
    else this.#attemptFailed(now, conn, error, null);
  }

  /** The session has lost its connection. Closes it and schedules the next attempt. @param {number} now @param {string | HongyanError} reason */
  lost(now, reason) {
    const error = typeof reason === 'string' ? new HongyanError('network', reason) : reason;
    if (this.#moveAt !== Infinity) this.#selector.moved(now, this.#moveUrl);
    if (this.#sessionBegun) this.#transports.lost(now, this.#keepalive.isDead(now) && !this.#answered);
    this.#cancelProbe(now);
    if (this.#race.running) {
      // The session is already moving. The service can end the old session before the new
      // `welcome` arrives. All other nodes are now candidates as well.
      this.#closeCurrent();
      this.phase = 'connecting';
      this.#reportConnectingAt = now + this.#times.moveGrace;
      this.#race.add(this.#selector.candidates(), this.#reconnect);
      return;
    }
    this.#closeAll(now);
    if (!this.#reconnect) return this.#listener.ended(error);
    this.#wait(now + Math.max(this.#transports.nextDelay(), error.retryAfter ?? 0), now, error);
  }

  /** @param {number} at @param {number} now @param {HongyanError} error */
  #wait(at, now, error) {
    this.phase = 'waiting';
    this.#retryAt = at;
    this.#report('waiting', { retryIn: Math.round(at - now), error });
  }

  /** Closes all connections. The client does not reconnect. @param {number} now @param {boolean} bye send `bye` first */
  close(now, bye) {
    this.#closeAll(now, bye);
    this.phase = 'closed';
  }

  /** The page is frozen. Closes all connections until `wake` or `reopen`. @param {number} now */
  suspend(now) {
    if (this.phase === 'idle' || this.phase === 'closed') return;
    this.#closeAll(now, true);
    this.phase = 'waiting';
    this.#report('connecting');
  }

  /** @param {number} now @param {boolean} [bye] */
  #closeAll(now, bye = false) {
    this.#race.stop(now);
    this.#closeCurrent(bye);
    this.#retryAt = this.#tokenDeadline = Infinity;
  }

  /** Closes the connection of the session, if there is one. */
  #closeCurrent(bye = false) {
    if (this.conn !== 0) this.#listener.effect({ do: 'close', conn: this.conn, bye });
    this.conn = 0;
    this.#sessionBegun = this.#moving = this.#probing = this.#networkChanged = false;
    this.#keepalive.stop();
    this.#moveAt = this.#upgradeAt = this.#targetDeadline = this.#reportConnectingAt = Infinity;
    this.#moveUrl = this.#target = null;
    this.#listener.disconnected();
  }

  // ── Connected ───────────────────────────────────────────────────────────────

  /** @param {number} now @param {any[]} frames */
  transmit(now, frames) {
    this.#keepalive.sent(now, frames.some((frame) => frame.r !== undefined));
    this.#lastActivity = now;
    this.#listener.effect({ do: 'transmit', conn: this.conn, frames });
  }

  /** The session has processed frames of its connection. @param {number} now @param {any[]} frames */
  received(now, frames) {
    this.#answered ||= frames.some((frame) => frame?.t === 'pong' || frame?.r !== undefined);
    this.#keepalive.received(now);
    this.#networkChanged = false;
    this.#cancelProbe(now);
    this.#lastActivity = now;
  }

  /** A large message is under way on the connection of the session. @param {number} now */
  progress(now) {
    if (this.#sessionBegun) this.#keepalive.progress(now);
    this.#cancelProbe(now);
    this.#lastActivity = now;
    // A new connection would begin the transfer again.
    if (this.#upgradeAt !== Infinity) this.#upgradeAt = Math.max(this.#upgradeAt, now + this.#times.pongTimeout);
  }

  /**
   * The network is back, or the page is visible again.
   *
   * @param {number} now
   * @param {boolean} networkChanged the device may be on another network
   */
  wake(now, networkChanged) {
    if (networkChanged) {
      this.#selector.networkChanged(now);
      this.#target = null;
      if (this.#selector.nearest) this.#listener.effect({ do: 'storeNodes', record: null });
      this.#networkChanged = true;
      this.#cancelProbe(now);
    }
    // Attempts that have begun in the previous network would only time out.
    const isStuck = networkChanged && this.phase === 'connecting' && this.#race.running && !this.#race.hasSentHello;
    if (this.phase === 'waiting' || isStuck) return this.#retry(now);
    if (!this.#sessionBegun) return;
    if (!this.#keepalive.testing) this.#sendPing(now); // tests the connection
    this.#keepalive.awaited(now, networkChanged);
  }

  /** Opens a second connection, because the first one is silent. @param {number} now */
  #probe(now) {
    if (!this.#node || !this.#reconnect || this.#race.running) return;
    // Polling sends its `hello` at once, which would end a slow session.
    const isPolling = this.#transports.transport(this.#transports.first) === 'poll';
    // Some proxies pass only the beginning of a connection. The timeout then leads to another transport.
    const wasUseless = this.#probed && !this.#answered;
    if ((isPolling || wasUseless) && !this.#networkChanged) return;
    this.#race.start(now, [this.#node], false);
    this.#probing = true;
  }

  /** Ends the probe, unless its `hello` is already replacing the session. @param {number} now */
  #cancelProbe(now) {
    if (this.#probing && !this.#race.hasSentHello) this.#endProbe(now);
  }

  /** @param {number} now */
  #endProbe(now) {
    this.#probing = false;
    this.#race.stop(now);
  }

  /** @param {number} now */
  #sendPing(now) {
    this.#keepalive.pinged(now);
    this.transmit(now, [{ t: 'ping' }]);
  }

  /** @param {number} now */
  tick(now) {
    if (now >= this.#retryAt) return this.#retry(now);
    if (now >= this.#tokenDeadline) return this.tokenFailed(now, 'it has not returned in time');
    if (now >= this.#reportConnectingAt) {
      this.#reportConnectingAt = Infinity;
      this.#report('connecting');
    }
    if (this.#race.running) {
      for (const conn of this.#race.tick(now)) this.#attemptFailed(now, conn, new HongyanError('network', 'the server did not respond in time'), null);
    }
    if (!this.#sessionBegun) return;
    if (now >= this.#moveAt) return this.#leaveNode(now);
    if (this.#keepalive.isDead(now)) return this.lost(now, 'the server did not respond to a ping');
    if (now >= this.#upgradeAt) {
      this.#transports.upgrade();
      return this.#retry(now, this.#node);
    }
    if (this.#keepalive.isPingDue(now)) this.#sendPing(now);
    if (this.#keepalive.takeProbe(now)) this.#probe(now);
    if (!this.#canChangeNode) return;
    if (this.#target && now >= this.#targetAt) this.#moveTo(now, this.#target);
    else if (!this.#target && now >= this.#selector.measureAt) this.#listener.effect({ do: 'measure', ...this.#selector.startMeasurement(now) });
  }

  // ── Moving to another node ──────────────────────────────────────────────────

  /** The server has sent `move` because the node shuts down. @param {number} now @param {any} frame */
  move(now, { after, url }) {
    this.#moveAt = now + (after >= 0 ? Math.min(after, MAX_MOVE_AFTER) : 0);
    this.#moveUrl = parseNodeUrl(url, this.#selector.secure);
  }

  /** Connects to other nodes, because the current one shuts down. @param {number} now */
  #leaveNode(now) {
    this.#selector.moved(now, this.#moveUrl);
    this.#moveAt = Infinity;
    const others = this.#selector.candidates().filter(({ url }) => url !== this.#node?.url);
    if (others.length === 0) return this.lost(now, 'the node is shutting down');
    this.#moving = true;
    this.#probing = false;
    this.#race.start(now, others, false);
  }

  /** The nodes have been measured. @param {number} now @param {NodeInfo[] | null} nodes @param {boolean} unlisted see `NodeSelector.measured` */
  measured(now, nodes, unlisted) {
    const target = this.#selector.measured(now, nodes, unlisted);
    if (!this.#sessionBegun) return;
    this.#nodeChanged(now);
    this.#target = target;
    this.#lastActivity = now;
    this.#targetDeadline = now + this.#times.maxMoveDelay;
  }

  /** Whether the client can measure the nodes and move to a nearer one. */
  get #canChangeNode() {
    return this.#sessionBegun && !this.#race.running && this.#moveAt === Infinity && this.#selector.canMeasure;
  }

  /** When the session moves to `#target`. */
  get #targetAt() {
    return Math.min(this.#lastActivity + this.#times.idleBeforeMove, this.#targetDeadline);
  }

  /** Moves to a nearer node, or waits while sends or requests are in flight. @param {number} now @param {NodeInfo} target */
  #moveTo(now, target) {
    if (now < this.#targetDeadline && this.#listener.busy()) {
      this.#lastActivity = now;
      return;
    }
    this.#target = null;
    this.#selector.movingTo(target);
    this.#race.start(now, [target], false);
  }

  /** Stores the nodes, and notifies the page if the node of the session or its region has changed. @param {number} now */
  #nodeChanged(now) {
    const { node } = this;
    const reported = JSON.stringify([node?.name, node?.region, node?.url]);
    if (reported !== this.#reportedNode) this.#listener.effect({ do: 'event', name: 'node', detail: node });
    this.#reportedNode = reported;
    if (this.#selector.nearest) this.#listener.effect({ do: 'storeNodes', record: this.#selector.record(now) });
  }

  /** @param {string} state @param {{retryIn?: number, error?: HongyanError}} [more] */
  #report(state, more) {
    this.#listener.effect({ do: 'state', state, ...more });
  }
}
