/**
 * Negotiates the media connection of a pair, and restarts it when its path fails.
 *
 * A *round* is one offer with its answer and their candidates. One side is the *offerer*, and makes an offer only after
 * the answer to the previous one. Each round after the first is an ICE restart. The *answerer* asks for one with the item
 * `restart`. Both sides get a new *relay configuration* from the node for each round, because its credentials expire, and
 * a relay can have restarted or be gone.
 *
 * Pure: time is an argument, and effects go to the listener.
 */

/**
 * @typedef {'down' | 'stalled' | 'flowing'} Path `stalled`: the browser reports a connection, but no sound arrives.
 *   Browsers need five seconds or more to call that `down`
 * @typedef {{iceServers: RTCIceServer[], iceTransportPolicy: RTCIceTransportPolicy}} Relay
 *
 * @typedef {{do: 'offer', round: number, relay: Relay, hasScreenSection: boolean}
 *   | {do: 'answer', round: number, relay: Relay, sdp: string}
 *   | {do: 'acceptAnswer', sdp: string}
 *   | {do: 'addCandidate', candidate: RTCIceCandidateInit}} PeerEffect what peer.js has to do
 *
 * @typedef {object} Listener
 * @property {(effect: PeerEffect | {do: 'testSession'}) => void} effect
 * @property {(item: object) => void} send to the other side
 * @property {(now: number) => void} requestRelay `relayArrived` follows
 * @property {() => boolean} needsScreenSection
 * @property {() => boolean} hearsAnybody whether sound arrives in any pair of this device
 */

/**
 * The time that a round gets to connect, ms. It grows by as much with each round that fails, up to `MAX_ROUND_TIME`.
 */
const ROUND_TIME = 4000;
const MAX_ROUND_TIME = 12_000;

/** A stall gets only this many restarts, because the other side may just send no sound. */
const MAX_STALLED_ROUNDS = 3;

/** The connection has failed after this time without a path, ms. */
const MAX_DOWN_TIME = 45_000;

/** A relay configuration that was fetched ahead of an offer is used for this time, ms. */
const RELAY_MAX_AGE = 5000;

/** Further candidates of the other side in one round are ignored. Browsers have a few for each network. */
const MAX_CANDIDATES = 100;

export class Connection {
  /** @type {Path} */
  path = 'down';
  hasConnected = false;
  /** It has had no path for a long time. The restarts go on. */
  hasFailed = false;

  #isOfferer;
  #listener;
  #round = 0;
  /**
   * What the current round waits for. The offerer goes through `relay`, `answer` and `nothing`. The answerer goes through
   * `offer`, `answer` (its own, from the browser) and `nothing`.
   * @type {'relay' | 'offer' | 'answer' | 'nothing'}
   */
  #awaits = 'nothing';
  /** @type {{relay: Relay, at: number} | null} the answerer's configuration for the next offer */
  #fetched = null;
  /** Whether an offer has had the section for screens. */
  #hasScreenSection = false;
  #candidates = 0;
  #failedRounds = 0;
  /** The rounds that have ended during the present stall. */
  #stalledRounds = 0;
  #restartNotBefore = 0;
  #failAt;

  /** @param {number} now @param {'offerer' | 'answerer'} role @param {Listener} listener */
  constructor(now, role, listener) {
    this.#isOfferer = role === 'offerer';
    this.#listener = listener;
    this.#failAt = now + MAX_DOWN_TIME;
    this.#beginRound(now);
  }

  /** @param {number} now */
  #beginRound(now) {
    this.#awaits = this.#isOfferer ? 'relay' : 'offer';
    this.#listener.requestRelay(now);
  }

  /** @param {number} now */
  #endRound(now) {
    this.#awaits = 'nothing';
    if (this.path === 'stalled') this.#stalledRounds += 1;
    this.#failedRounds += 1; // until sound flows
    this.#restartNotBefore = now + Math.min(ROUND_TIME * this.#failedRounds, MAX_ROUND_TIME);
  }

  /** @param {number} now @param {{ice_servers: RTCIceServer[], relay_only: boolean}} ok the answer to `call_relay` */
  relayArrived(now, ok) {
    /** @type {Relay} */
    const relay = { iceServers: ok.ice_servers, iceTransportPolicy: ok.relay_only ? 'relay' : 'all' };
    // The answer can be meant for another pair.
    if (this.#awaits === 'offer') this.#fetched = { relay, at: now };
    if (this.#awaits !== 'relay') return;

    this.#nextRound();
    this.#hasScreenSection ||= this.#listener.needsScreenSection();
    this.#listener.effect({ do: 'offer', round: this.#round, relay, hasScreenSection: this.#hasScreenSection });
  }

  #nextRound() {
    this.#round += 1;
    this.#candidates = 0;
    this.#awaits = 'answer';
  }

  /** The browser has made an offer, an answer or a candidate. @param {number} now @param {{type: string}} item */
  produced(now, item) {
    this.#listener.send(item);
    if (item.type === 'answer') this.#endRound(now);
  }

  /**
   * Processes an item of the other side. Ignores one that is unknown, invalid or out of turn.
   *
   * @param {number} now
   * @param {any} item
   * @returns {boolean} false: it has to wait
   */
  receive(now, item) {
    const { type, round, sdp } = item ?? {};
    if (type === 'offer' && !this.#isOfferer && round === this.#round + 1 && typeof sdp === 'string') {
      return this.#answer(now, sdp);
    }
    if (round !== this.#round || round === 0) return true;

    if (type === 'candidate') this.#addCandidate(item);
    if (!this.#isOfferer) return true;

    if (type === 'restart' && this.#awaits === 'nothing') this.#beginRound(now);
    if (type === 'answer' && this.#awaits === 'answer' && typeof sdp === 'string') {
      this.#listener.effect({ do: 'acceptAnswer', sdp });
      this.#endRound(now);
    }
    return true;
  }

  /** @param {number} now @param {string} sdp of an offer @returns {boolean} false: the offer has to wait */
  #answer(now, sdp) {
    if (this.#awaits === 'answer') return false;

    const fetched = this.#fetched;
    this.#fetched = null;
    if (!fetched || now - fetched.at > RELAY_MAX_AGE) {
      this.#beginRound(now);
      return false;
    }

    this.#nextRound();
    this.#listener.effect({ do: 'answer', round: this.#round, relay: fetched.relay, sdp });
    return true;
  }

  /** @param {{candidate: unknown, mid: unknown}} item */
  #addCandidate({ candidate, mid }) {
    if (typeof candidate !== 'string' || typeof mid !== 'string' || this.#candidates >= MAX_CANDIDATES) return;
    this.#candidates += 1;
    this.#listener.effect({ do: 'addCandidate', candidate: { candidate, sdpMid: mid } });
  }

  /** @param {number} now @param {Path} path */
  pathChanged(now, path) {
    // What has broken the path has probably broken the session, too, and the restart needs the session.
    if (this.path === 'flowing' && this.#awaits === 'nothing') this.#listener.effect({ do: 'testSession' });

    this.path = path;
    this.hasConnected ||= path !== 'down';
    this.hasFailed &&= path === 'down';
    this.#failAt = path === 'down' ? Math.min(this.#failAt, now + MAX_DOWN_TIME) : Infinity;
    if (path === 'flowing') {
      this.#failedRounds = 0;
      this.#stalledRounds = 0;
    }
  }

  /** The device may be on another network, so a failing path is worth a restart at once. @param {number} now */
  networkChanged(now) {
    this.#restartNotBefore = now;
    this.#stalledRounds = 0;
  }

  /** @param {number} now */
  advance(now) {
    this.hasFailed ||= now >= this.#failAt;
    if (now < this.#restartAt) return;

    if (!this.#isOfferer) this.#listener.send({ type: 'restart', round: this.#round });
    this.#beginRound(now);
  }

  deadline() {
    return Math.min(this.#restartAt, this.hasFailed ? Infinity : this.#failAt);
  }

  /**
   * A device that hears somebody else has a network. So the other side has lost its own, and begins the restart. Or one
   * of the two is overloaded, which a restart would make worse.
   */
  get #restartsForStall() {
    return this.path === 'stalled' && this.#stalledRounds < MAX_STALLED_ROUNDS && !this.#listener.hearsAnybody();
  }

  get #restartAt() {
    if (this.#awaits !== 'nothing') return Infinity;

    if (this.path === 'down' || this.#restartsForStall) return this.#restartNotBefore;
    return this.#isOfferer && !this.#hasScreenSection && this.#listener.needsScreenSection() ? 0 : Infinity;
  }
}
