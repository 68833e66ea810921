/**
 * The pairs of a call (machine-pair.js): one for each other seat. They share the relay's credentials, and the user's
 * budget of signals at the node.
 *
 * Pure: time is an argument, and effects go to the listener.
 */

import { HEARTBEAT } from './machine-channel.js';
import { Pair, SOUND_ONLY } from './machine-pair.js';

/**
 * @typedef {import('../errors.js').HongyanError} HongyanError
 * @typedef {{from?: string, to?: string, data: unknown}} Arrival a signal. In a call for two, it names no seats
 *
 * @typedef {{type: 'produced', seat: string, item: {type: string}}
 *   | {type: 'path', seat: string, path: import('./machine-connection.js').Path}
 *   | {type: 'peerClosed', seat: string}
 *   | {type: 'peerFailed', seat: string, error: HongyanError}} PeerInput what peer.js reports
 */

/** Signals leave at this distance on average, ms, and this many at once. That is within the limits of all nodes. */
const SIGNAL_DISTANCE = 60;
const SIGNAL_BURST = 80;

/** The pause after a signal that has failed for now, ms. */
const SIGNAL_PAUSE = 250;

/** The most signals that wait for their pair. A sender repeats the others. */
const MAX_EARLY_SIGNALS = 32;

export class Party {
  /** Those of the other seats, oldest first. @type {Pair[]} */
  pairs = [];
  /** Whether any pair has ever connected. */
  hasConnected = false;

  #listener;
  /** The own seat, as signals name it. Undefined in a call for two. @type {string | undefined} */
  #seat;
  /** @type {Map<string, Pair>} also those whose seat is gone */
  #everyPair = new Map();
  /** Signals that have overtaken the record. @type {Arrival[]} */
  #early = [];
  #local = SOUND_ONLY;
  /** When the budget allows the next signal. */
  #budgetAt = 0;
  /** When a seat without an open pair gives the node its next sign of life. */
  #signOfLifeAt = 0;

  /** @param {Omit<import('./machine-pair.js').Listener, 'hearsAnybody'>} listener */
  constructor(listener) {
    const hearsAnybody = () => this.#open.some(({ connection }) => connection.path === 'flowing');
    this.#listener = { ...listener, hearsAnybody };
  }

  /** Whether there has ever been another seat. */
  get hadCompany() {
    return this.#everyPair.size > 0;
  }

  /** @returns {'connecting' | 'connected' | 'reconnecting'} `connected` also if nobody else is there */
  get state() {
    if (this.pairs.some(({ state }) => state === 'connected')) return 'connected';
    if (!this.hasConnected && this.pairs.length > 0) return 'connecting';
    return this.#open.some(({ connection }) => connection.hasConnected) ? 'reconnecting' : 'connected';
  }

  get #open() {
    return this.pairs.filter(({ isClosed }) => !isClosed);
  }

  /**
   * Opens a pair for each new seat, and closes those of seats that are gone.
   *
   * @param {number} now
   * @param {string | undefined} seat the own one
   * @param {import('./machine-pair.js').Other[]} others
   */
  setSeats(now, seat, others) {
    this.#seat = seat;
    const previous = this.pairs;
    this.pairs = others.map((other) => this.#everyPair.get(other.seat) ?? this.#addPair(now, other));
    for (const pair of previous) if (!this.pairs.includes(pair)) pair.close();
    for (const signal of this.#early.splice(0)) this.signalArrived(now, signal);
  }

  /** @param {number} now @param {import('./machine-pair.js').Other} other */
  #addPair(now, other) {
    const pair = new Pair(now, other, this.#local, this.#listener);
    this.#everyPair.set(other.seat, pair);
    return pair;
  }

  /** @param {unknown} seat undefined: the other one of a call for two */
  #pairOf(seat) {
    return seat === undefined && !this.#seat ? this.pairs[0] : this.#everyPair.get(String(seat));
  }

  /** @param {number} now */
  advance(now) {
    for (const pair of this.#open) {
      pair.advance(now);
      this.hasConnected ||= pair.connection.hasConnected;
    }
  }

  /** @param {number} now @param {Arrival} signal */
  signalArrived(now, signal) {
    // A signal can also be for an earlier seat of this device.
    const pair = signal.to === this.#seat ? this.#pairOf(signal.from) : undefined;
    if (pair) pair.channel.receive(now, signal.data);
    else this.#early = [...this.#early, signal].slice(-MAX_EARLY_SIGNALS);
  }

  /** Returns the fields of the signals that are due. The pairs take turns. @param {number} now */
  takeSignals(now) {
    /** @type {{to?: string, data?: unknown}[]} */
    const signals = [];
    const turns = this.#open.sort((a, b) => a.signalledAt - b.signalledAt);
    for (let pair = turns.shift(); pair; pair = turns.shift()) {
      const [data] = pair.channel.take(now, now >= this.#budgetAt ? 1 : 0);
      if (!data) continue;

      signals.push(this.#seat ? { to: pair.seat, data } : { data });
      this.#budgetAt = Math.max(this.#budgetAt, now - SIGNAL_BURST * SIGNAL_DISTANCE) + SIGNAL_DISTANCE;
      pair.signalledAt = now;
      turns.push(pair);
    }

    if (this.#open.length === 0 && now >= this.#signOfLifeAt) signals.push({});
    if (signals.length > 0) this.#signOfLifeAt = now + HEARTBEAT;
    return signals;
  }

  /** The node has answered a signal. @param {number} now @param {unknown} to @param {HongyanError} [error] */
  signalAnswered(now, to, error) {
    // Only this pair pauses, because the node also limits the bytes of each pair.
    const pause = error ? (error.retryAfter ?? SIGNAL_PAUSE) : 0;
    const pair = this.#pairOf(to);
    pair?.channel.answered(now, pause);
    if (error?.code === 'blocked') pair?.close(error);
  }

  /** @param {number} now @param {any} ok the answer to `call_relay` */
  relayArrived(now, ok) {
    for (const { connection } of this.#open) connection.relayArrived(now, ok);
  }

  /** @param {import('./machine-pair.js').Media} media */
  mediaChanged(media) {
    if (JSON.stringify(media) === JSON.stringify(this.#local)) return;

    this.#local = media;
    for (const pair of this.#open) pair.mediaChanged(media);
  }

  /** @param {number} now @param {PeerInput} input */
  peerReported(now, input) {
    const pair = this.#open.find(({ seat }) => seat === input.seat);
    switch (input.type) {
      case 'produced':
        return pair?.connection.produced(now, input.item);
      case 'path':
        return pair?.connection.pathChanged(now, input.path);
      case 'peerClosed':
        return pair?.peerClosed(now);
      case 'peerFailed':
        return pair?.close(input.error);
    }
  }

  /** The device has a new session, or may be on another network. @param {number} now */
  networkChanged(now) {
    this.#signOfLifeAt = now;
    for (const { channel, connection } of this.#open) {
      channel.resume(now);
      connection.networkChanged(now);
    }
  }

  /** When `advance` has something to do, or in a live session `takeSignals`. @param {boolean} isLive */
  deadline(isLive) {
    const open = this.#open;
    const deadlines = open.map((pair) => pair.deadline());
    if (isLive) deadlines.push(...open.map(({ channel }) => channel.deadline(this.#budgetAt)));
    if (isLive && open.length === 0) deadlines.push(this.#signOfLifeAt);
    return Math.min(...deadlines);
  }
}
