/**
 * Connects to several nodes until one of them sends a `welcome`.
 *
 * Works like "happy eyeballs" (RFC 8305): the nodes are tried in the given order. The next node is
 * tried when a node fails, or when there is no progress for `attemptDelay`. With
 * each node, the transports are tried one after the other. After the first `welcome`, all other
 * connections are closed.
 *
 * A `hello` that was sent cannot be cancelled. If its server processes it late, it ends the device's
 * newer session with `replaced`. `explainsReplaced` returns whether that may have happened. Otherwise,
 * another client uses the same device name.
 *
 * Nodes that have failed are tried again after a delay while other attempts are still in progress.
 *
 * Pure: time is an argument; connections are opened and closed through effects.
 */

/**
 * @typedef {import('./nodes.js').NodeInfo} NodeInfo
 *
 * @typedef {object} Attempt
 * @property {number} conn id of the connection
 * @property {NodeInfo} node
 * @property {number} transport index of the transport
 * @property {number} tried number of transports tried with this node
 * @property {number} deadline for the next step: connection open, or `welcome`
 * @property {number} helloAt when `hello` was sent, ms; 0: the connection is not open yet
 */

/** Round trips until a connection is open: TCP, TLS, upgrade, and one in reserve. */
const ROUND_TRIPS_TO_OPEN = 4;

export class Race {
  #transports;
  #times;
  #effect;
  /** @type {Map<number, Attempt>} by connection */
  #attempts = new Map();
  /** @type {NodeInfo[]} not tried yet */
  #queue = [];
  /** @type {NodeInfo[]} failed in this round */
  #failed = [];
  #repeat = false; // failed nodes are tried again while other attempts are in progress
  #nextAt = Infinity;
  #repeatAt = Infinity;
  /** @type {number[]} for each abandoned `hello`, until when a server may still process it, ms */
  #abandoned = [];
  #lastConn = 0;

  /** Earliest time of the next round of attempts, from `retry_after`, ms. */
  notBefore = 0;

  /**
   * @param {import('./transport-selector.js').TransportSelector} transports
   * @param {typeof import('./timing.js').TIMING} times
   * @param {(effect: {do: string, [field: string]: any}) => void} effect
   */
  constructor(transports, times, effect) {
    this.#transports = transports;
    this.#times = times;
    this.#effect = effect;
  }

  get running() {
    return this.#attempts.size > 0;
  }

  /** Whether an attempt has sent its `hello`, which cannot be cancelled. */
  get hasSentHello() {
    return [...this.#attempts.values()].some(({ helloAt }) => helloAt > 0);
  }

  /** @param {number} conn */
  has(conn) {
    return this.#attempts.has(conn);
  }

  /** @param {number} conn */
  node(conn) {
    return this.#attempts.get(conn)?.node;
  }

  deadline() {
    let time = Infinity;
    for (const { deadline } of this.#attempts.values()) time = Math.min(time, deadline);
    if (this.#queue.length > 0) time = Math.min(time, this.#nextAt);
    return Math.min(time, this.#repeatAt);
  }

  /**
   * @param {number} now
   * @param {NodeInfo[]} nodes in the order in which they are tried
   * @param {boolean} repeat try failed nodes again while other attempts are in progress
   */
  start(now, nodes, repeat) {
    this.stop(now);
    this.#queue = [...nodes];
    this.#repeat = repeat;
    this.#tryNext(now);
  }

  /**
   * Replaces the nodes that are tried after the current attempts.
   *
   * @param {NodeInfo[]} nodes
   * @param {boolean} repeat see `start`
   */
  add(nodes, repeat) {
    const running = new Set([...this.#attempts.values()].map(({ node }) => node.url));
    this.#queue = nodes.filter(({ url }) => !running.has(url));
    this.#failed = [];
    this.#repeat = repeat;
  }

  /**
   * A connection is open, so `hello` can be sent.
   *
   * @param {number} now
   * @param {number} conn
   * @returns {boolean} false: it was already open
   */
  opened(now, conn) {
    const attempt = this.#attempts.get(conn);
    if (!attempt || attempt.helloAt > 0) return false;
    attempt.helloAt = now;
    attempt.deadline = now + this.#times.welcomeTimeout;
    this.#nextAt = Math.max(this.#nextAt, now + this.#times.attemptDelay);
    return true;
  }

  /** A part of the message with the `welcome` has arrived. @param {number} now @param {number} conn */
  progress(now, conn) {
    const attempt = this.#attempts.get(conn);
    if (!attempt) return;
    attempt.deadline = now + this.#times.welcomeTimeout;
    // Another `hello` would end this session.
    this.#nextAt = Math.max(this.#nextAt, now + this.#times.responseTimeout);
    if (this.#repeatAt !== Infinity) this.#repeatAt = Math.max(this.#repeatAt, this.#nextAt);
  }

  /**
   * An attempt has failed.
   *
   * @param {number} now
   * @param {number} conn
   * @param {number | null} retryAfter null: the server has not responded. Otherwise the server has refused
   *   the session, so the transport works, and the node is not tried again for this many ms
   * @returns {boolean} false: no other attempt is in progress
   */
  failed(now, conn, retryAfter) {
    const attempt = this.#attempts.get(conn);
    if (!attempt) return this.running;
    this.#close(now, attempt, retryAfter === null);
    if (retryAfter !== null) {
      this.#transports.responded(attempt.transport);
      this.notBefore = Math.max(this.notBefore, now + retryAfter);
    } else if (attempt.tried < this.#transports.count) {
      this.#open(now, attempt.node, (attempt.transport + 1) % this.#transports.count, attempt.tried + 1);
      return true;
    }
    this.#failed.push(attempt.node);
    this.#tryNext(now);
    this.#scheduleRepeat(now);
    return this.running;
  }

  /**
   * @param {number} now
   * @returns {number[]} connections that have timed out. The caller calls `failed` for each
   */
  tick(now) {
    if (now >= this.#repeatAt) {
      this.#queue.push(...this.#failed.splice(0));
      this.#repeatAt = Infinity;
      this.#nextAt = now;
    }
    if (now >= this.#nextAt) this.#tryNext(now);
    this.#scheduleRepeat(now);
    return [...this.#attempts.values()].filter(({ deadline }) => now >= deadline).map(({ conn }) => conn);
  }

  /** The connection has received a `welcome`. Closes all others. @param {number} now @param {number} conn @returns {Attempt} */
  won(now, conn) {
    const winner = /** @type {Attempt} */ (this.#attempts.get(conn));
    this.#attempts.delete(conn);
    this.#transports.responded(winner.transport);
    this.stop(now);
    return winner;
  }

  /** Closes all connections. @param {number} now */
  stop(now) {
    for (const attempt of this.#attempts.values()) this.#close(now, attempt, true);
    this.#queue = [];
    this.#failed = [];
    this.#nextAt = this.#repeatAt = Infinity;
    this.notBefore = 0;
  }

  /**
   * The server has ended the session of `conn` because of a newer one.
   *
   * @param {number} now
   * @param {number} conn
   * @returns {boolean} whether an earlier `hello` of this client can be the reason. Each `hello` counts once
   */
  explainsReplaced(now, conn) {
    for (const attempt of this.#attempts.values()) if (attempt.conn !== conn && attempt.helloAt > 0) return true;
    this.#abandoned = this.#abandoned.filter((until) => now < until);
    return this.#abandoned.shift() !== undefined;
  }

  /** Schedules another attempt with the failed nodes when all nodes have been tried. @param {number} now */
  #scheduleRepeat(now) {
    if (!this.#repeat || this.#repeatAt !== Infinity || !this.running || this.#queue.length > 0 || this.#failed.length === 0) return;
    this.#repeatAt = Math.max(now + this.#transports.nextDelay(), this.notBefore);
  }

  /** @param {number} now */
  #tryNext(now) {
    const node = this.#queue.shift();
    if (!node) return;
    const { attemptDelay, maxAttemptDelay } = this.#times;
    this.#nextAt = now + Math.max(attemptDelay, Math.min(maxAttemptDelay, ROUND_TRIPS_TO_OPEN * (node.rtt ?? 0)));
    this.#open(now, node, this.#transports.first, 1);
  }

  /** @param {number} now @param {NodeInfo} node @param {number} index of the transport @param {number} tried */
  #open(now, node, index, tried) {
    this.#lastConn += 1;
    const conn = this.#lastConn;
    const transport = this.#transports.transport(index);
    const deadline = now + (transport === 'ws' ? this.#times.openTimeout : this.#times.welcomeTimeout);
    this.#attempts.set(conn, { conn, node, transport: index, tried, deadline, helloAt: 0 });
    this.#effect({ do: 'open', conn, transport, url: node.url });
  }

  /** @param {number} now @param {Attempt} attempt @param {boolean} unanswered the server has not answered a `hello` that was sent */
  #close(now, attempt, unanswered) {
    this.#attempts.delete(attempt.conn);
    if (unanswered && attempt.helloAt > 0) this.#abandoned = [...this.#abandoned.filter((until) => now < until), now + this.#times.abandonedHello];
    this.#effect({ do: 'close', conn: attempt.conn });
  }
}
