/**
 * A *pair*: this device and one other seat of the call. It has the channel for their signals and their media
 * connection. A call for two has one pair.
 *
 * Invariant: a closed pair never opens again, because the other side could not tell the new channel from the old one.
 *
 * Pure: time is an argument, and effects go to the listener.
 */

import { HongyanError } from '../errors.js';
import { Channel } from './machine-channel.js';
import { Connection } from './machine-connection.js';

/**
 * @typedef {{microphone: boolean, camera: boolean, screen: boolean}} Media what a side sends
 * @typedef {'connecting' | 'connected' | 'reconnecting' | 'unreachable'} PairState
 *
 * @typedef {object} Other the other seat
 * @property {string} seat
 * @property {string | null} user null: the callee of a call for two, whom the record does not name
 * @property {'offerer' | 'answerer'} role of this device
 * @property {boolean} isGroup
 *
 * @typedef {object} Listener
 * @property {(effect: import('./machine.js').Effect) => void} effect
 * @property {(now: number) => void} requestRelay
 * @property {() => boolean} hearsAnybody
 */

/** What a side sends until it says otherwise. @type {Media} */
export const SOUND_ONLY = { microphone: true, camera: false, screen: false };

/** After the other side has closed the connection, the record gets this time to name the reason, ms. */
const REASON_TIME = 500;

export class Pair {
  channel = new Channel();
  connection;
  /** What the other side sends. */
  remote = SOUND_ONLY;
  isClosed = false;
  /** Why it is closed. Null if one side has closed it on purpose. @type {HongyanError | null} */
  error = null;
  /** When its last signal has left. */
  signalledAt = 0;

  #other;
  #local = SOUND_ONLY;
  /** Whether both sides send a screen in a section of its own, and not in place of the camera. */
  #isScreenApart;
  #closeAt = Infinity;

  /** @param {number} now @param {Other} other @param {Media} local @param {Listener} listener */
  constructor(now, other, local, { effect, requestRelay, hearsAnybody }) {
    this.#other = other;
    this.#isScreenApart = other.isGroup;
    this.channel.resume(now);
    this.mediaChanged(local);
    this.connection = new Connection(now, other.role, {
      effect: (each) => effect(each.do === 'testSession' ? each : { ...each, seat: other.seat }),
      send: (item) => this.channel.send(item),
      requestRelay,
      hearsAnybody,
      needsScreenSection: () => this.#needsScreenSection,
    });
  }

  get seat() {
    return this.#other.seat;
  }

  /** @returns {PairState} */
  get state() {
    const { hasFailed, hasConnected, path } = this.connection;
    if (this.isClosed || hasFailed) return 'unreachable';
    if (!hasConnected) return 'connecting';
    return path === 'down' ? 'reconnecting' : 'connected';
  }

  get view() {
    const { seat, state, isClosed, remote } = this;
    return { seat, user: this.#other.user, state, isClosed, isScreenApart: this.#isScreenApart, media: remote };
  }

  /**
   * The first offer of a call for two leaves before the other side has said what it knows, and a client that expects
   * two sections can fail at a third. So such a call gets the section when somebody first shares a screen.
   */
  get #needsScreenSection() {
    return this.#other.isGroup || (this.#isScreenApart && (this.#local.screen || this.remote.screen));
  }

  /** @param {Media} media */
  mediaChanged(media) {
    this.#local = media;
    this.channel.send({ type: 'media', ...media, screen_section: true });
  }

  /** @param {number} now */
  advance(now) {
    if (now >= this.#closeAt) return this.close();

    this.channel.deliver((item) => this.#receive(now, item));
    this.connection.advance(now);
    if (this.channel.isBroken) this.close(new HongyanError('no_connection', 'the other device does not respond'));
  }

  /** @param {number} now @param {any} item @returns {boolean} false: it has to wait */
  #receive(now, item) {
    if (item?.type !== 'media') return this.connection.receive(now, item);

    this.remote = { microphone: item.microphone === true, camera: item.camera === true, screen: item.screen === true };
    this.#isScreenApart ||= item.screen_section === true;
    return true;
  }

  /** The other side has closed the connection. @param {number} now */
  peerClosed(now) {
    this.#closeAt = now + REASON_TIME;
  }

  /** @param {HongyanError | null} [error] */
  close(error = null) {
    this.isClosed = true;
    this.error ??= error;
  }

  /** When `advance` has something to do. */
  deadline() {
    return Math.min(this.connection.deadline(), this.#closeAt);
  }
}
