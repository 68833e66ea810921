// @ts-check
/**
 * A device: the SDK's session and WebSocket transport, with a driver that stores nothing and shares one timer with all other devices.
 *
 * The session decides when and where to reconnect, keeps the cursor, repeats unanswered sends and drops duplicates. Two things differ from
 * a browser: there is no fallback to polling, and a measurement of the nodes makes no requests and finds them equally near.
 */

import { Session } from '../../../sdk/js/session.js';
import { WsTransport } from '../../../sdk/js/transports.js';
import { now } from './clock.js';
import { Socket } from './socket.js';

/** The resolution of the timer, ms. */
export const TICK = 10;

/** The round trip to each node, ms. */
const RTT = 1;

/**
 * @typedef {import('../../../sdk/js/session.js').Input} Input
 * @typedef {import('../../../sdk/js/session.js').Effect} Effect
 *
 * @typedef {object} Observer
 * @property {(client: Client, effect: Effect) => void} effect gets the effects `open`, `state`, `event`, `settleSend` and `settleRequest`
 * @property {(client: Client, retry: () => void) => void} due the client's retry delay has passed. The observer calls `retry`, at once or later
 * @property {(client: Client, frames: any[]) => void} frames gets all frames of the server, before the session does
 */

/** Runs actions at their time, rounded up to a tick. */
export class Timers {
  /** @type {Map<number, (() => void)[]>} */
  #slots = new Map();
  #next = Math.floor(now() / TICK);

  /** @param {number} time @param {() => void} action */
  at(time, action) {
    const slot = Math.max(Math.ceil(time / TICK), this.#next);
    const actions = this.#slots.get(slot);
    if (actions) actions.push(action);
    else this.#slots.set(slot, [action]);
  }

  /** Runs the actions that are due. @param {number} time */
  advance(time) {
    while (this.#next * TICK <= time) {
      const actions = this.#slots.get(this.#next) ?? [];
      this.#slots.delete(this.#next);
      this.#next += 1;
      for (const action of actions) action();
    }
  }
}

export class Client {
  /** @type {Map<number, WsTransport>} */
  #transports = new Map();
  /** @type {Input[]} */
  #inputs = [];
  #isRunning = false;
  #hasConnected = false;
  /** The earliest timer that is set. */
  #wakeAt = Infinity;
  #timers;
  #observer;
  #url;

  /** @param {number} user @param {string} url of the first node @param {Timers} timers @param {Observer} observer */
  constructor(user, url, timers, observer) {
    this.user = user;
    this.session = new Session({ url, transports: ['ws'] });
    this.#url = url;
    this.#timers = timers;
    this.#observer = observer;
  }

  /** Connects like a device that has measured the nodes a moment ago. @param {string} token @param {string[]} urls of all nodes */
  connect(token, urls) {
    const time = Math.floor(now());
    const nodes = { url: this.#url, at: time, measured: time, nodes: urls.map((url) => ({ url, rtt: RTT })) };
    this.run({ type: 'connect', token, device: 'phone', nodes });
  }

  /** @param {Input} input */
  run(input) {
    this.#inputs.push(input);
    if (this.#isRunning) return;
    this.#isRunning = true;
    for (let next = this.#inputs.shift(); next; next = this.#inputs.shift()) {
      for (const effect of this.session.handle(Math.floor(now()), next)) this.#execute(effect);
    }
    this.#isRunning = false;
    this.#schedule();
  }

  /** Timers are never cancelled. One that has become too early only sets the next one. */
  #schedule() {
    const deadline = this.session.deadline();
    if (deadline >= this.#wakeAt) return;
    this.#wakeAt = deadline;
    this.#timers.at(deadline, () => {
      if (this.#wakeAt !== deadline) return;
      if (this.session.phase === 'waiting' && this.session.deadline() <= now())
        this.#observer.due(this, () => this.#wake());
      else this.#wake();
    });
  }

  #wake() {
    this.#wakeAt = Infinity;
    if (this.session.deadline() <= now()) this.run({ type: 'tick' });
    else this.#schedule();
  }

  /** @param {Effect} effect */
  #execute(effect) {
    switch (effect.do) {
      case 'open':
        // The report assumes that each client starts on its assigned node, so connect only to that node at first.
        if (this.#hasConnected || effect.url === this.#url) this.#open(effect.conn, effect.url);
        return this.#observer.effect(this, effect);
      case 'close':
        this.#transports.get(effect.conn)?.close();
        return void this.#transports.delete(effect.conn);
      case 'transmit':
        return this.#transports
          .get(effect.conn)
          ?.send(JSON.stringify(effect.frames.length === 1 ? effect.frames[0] : effect.frames));
      case 'restore':
        return this.run({ type: 'restored', cursor: null, sends: [] });
      case 'measure':
        return this.run({
          type: 'measured',
          nodes: effect.list?.map((/** @type {object} */ node) => ({ ...node, rtt: RTT })) ?? null,
        });
      case 'state':
      case 'event':
      case 'settleSend':
      case 'settleRequest':
        return this.#observer.effect(this, effect);
      default:
    }
  }

  /** @param {number} conn @param {string} url */
  #open(conn, url) {
    /** @type {import('../../../sdk/js/transports.js').Listener} */
    const listener = {
      opened: () => this.run({ type: 'opened', conn }),
      progress: () => this.run({ type: 'progress', conn }),
      closed: (code, error) => this.run({ type: 'closed', conn, code, error }),
      frames: (frames) => {
        this.#hasConnected ||= frames.some(({ t }) => t === 'welcome');
        this.#observer.frames(this, frames);
        this.run({ type: 'frames', conn, frames });
      },
    };
    this.#transports.set(conn, new WsTransport(url, listener, { WebSocket: Socket }));
  }
}
