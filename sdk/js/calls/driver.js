/**
 * Connects the machine (machine.js) to the session and to the current `Call`: passes their events in, and executes the
 * effects. Owns the timer. Makes no decisions about calls.
 */

import { toMessage } from '../message.js';
import { Call } from './call.js';
import { Machine } from './machine.js';
import { ringsOf } from './rings.js';

/**
 * @typedef {import('./machine.js').Input} Input
 * @typedef {import('./call.js').Controls} Controls
 * @typedef {typeof globalThis} Platform the browser's globals. Tests replace them
 *
 * @typedef {object} Application
 * @property {(call: Call) => void} began
 * @property {(record: import('../message.js').Message) => boolean} ringsFor
 */

export class CallDriver {
  /** @type {Controls | null} of the current call */
  current = null;
  /** Whether an input is being processed. Further inputs wait. */
  isRunning = false;

  #link;
  #platform;
  #application;
  #machine = new Machine();
  /** @type {{input: Input, call?: Call}[]} `call`: the input is dropped unless this call is the current one */
  #inputs = [];
  /** @type {Controls | null} of the newest call, which may have ended */
  #newest = null;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  /** Is aborted by `close`, which removes all listeners. */
  #lifetime = new AbortController();

  /**
   * @param {import('../link.js').Link} link
   * @param {Platform} platform
   * @param {Application} application
   */
  constructor(link, platform, application) {
    this.#link = link;
    this.#platform = platform;
    this.#application = application;
    this.#listen();

    // The session may have become live before this code was loaded.
    const { driver } = link;
    if (driver.state === 'connected') {
      driver.awaitCursor(true).then(
        () => this.#live(),
        () => {},
      );
    }
  }

  get isClosed() {
    return this.#lifetime.signal.aborted;
  }

  #listen() {
    const link = this.#link;
    const options = { signal: this.#lifetime.signal };
    link.addEventListener('live', () => this.#live(), options);
    link.addEventListener('state', ({ detail }) => this.#stateChanged(detail), options);
    link.addEventListener('message', ({ detail }) => this.notice(detail), options);
    link.addEventListener('amended', ({ detail }) => this.#amended(detail), options);
    link.addEventListener('recall', ({ detail }) => this.run({ ...detail, type: 'recalled' }), options);
    link.addEventListener('call_signal', ({ detail }) => this.run({ ...detail, type: 'signal' }), options);

    this.#platform.addEventListener?.('online', () => this.run({ type: 'networkChanged' }), options);
    // With `capture`, the hang-up leaves before the session's own listener closes the connection.
    this.#platform.addEventListener?.('pagehide', () => this.run({ type: 'leave' }), { ...options, capture: true });
  }

  #live() {
    const { state, device, session } = this.#link.driver;
    if (state === 'connected') this.run({ type: 'live', user: session.user ?? '', device, ring: session.calls?.ring });
  }

  /** @param {import('../events.js').Events['state']} detail */
  #stateChanged({ state, error }) {
    if (state === 'closed') this.run({ type: 'closed', error });
    else if (state !== 'connected') this.run({ type: 'offline' });
  }

  /** @param {{kind: number, target: string, id: string, expansion?: Record<string, string | null>}} amendment */
  #amended({ kind, target, id, expansion }) {
    this.run({ type: 'amended', kind, target, id, expansion });

    // The user is rung into a running call, whose record this device may not know.
    const { session } = this.#link.driver;
    const ring = ringsOf({ id }, expansion).get(session.user ?? '');
    if (!ring || !session.calls || this.#now() >= ring.at + session.calls.ring * 1000) return;
    this.#ask({ t: 'call_get', kind, target, id }).catch(() => {});
  }

  /** Makes a request, and takes note of the record in its answer. @param {import('./machine-requests.js').Frame} frame */
  async #ask(frame) {
    const { driver } = this.#link;
    const { message } = await driver.request(frame);
    if (message) this.notice(toMessage(message, driver.session.user ?? ''));
  }

  /** @param {import('../message.js').Message} message */
  notice(message) {
    if (!message.call) return;

    // A group call that does not ring can still have a seat that an earlier page has left behind.
    const mayRing = (!message.mine || Boolean(message.call.ring)) && this.#application.ringsFor(message);
    if (mayRing || message.mine || message.call.ring) this.run({ type: 'record', message, mayRing });
  }

  /**
   * Begins a call. No call may be current, and no input running. Returns null if the call is already over.
   *
   * @param {Extract<Input, {type: 'dial' | 'join'}>} input
   */
  begin(input) {
    this.#newest = null;
    this.run(input);
    return /** @type {Controls | null} */ (this.#newest);
  }

  close() {
    this.run({ type: 'leave' });
    this.run({ type: 'closed' });
    this.#lifetime.abort();
  }

  /**
   * Processes inputs one after the other. The application's listeners can add inputs while effects are executed.
   *
   * @param {Input} input
   * @param {Call} [call] the call that the input concerns
   */
  run(input, call) {
    if (this.isClosed) return;
    this.#inputs.push({ input, call });
    if (this.isRunning) return;

    this.isRunning = true;
    try {
      for (let next = this.#inputs.shift(); next; next = this.#inputs.shift()) {
        if (next.call && next.call !== this.current?.call) continue;
        for (const effect of this.#machine.handle(this.#now(), next.input)) this.#execute(effect);
      }
    } finally {
      this.isRunning = false;
    }
    this.#schedule();
  }

  /** The server's time, ms. Setting the system's clock does not change it. */
  #now() {
    return this.#platform.Date.now() + this.#link.driver.clockOffset;
  }

  #schedule() {
    this.#platform.clearTimeout(this.#timer);
    const deadline = this.#machine.deadline();
    if (deadline === Infinity) return;
    this.#timer = this.#platform.setTimeout(() => this.run({ type: 'tick' }), Math.max(1, deadline - this.#now()));
  }

  /** @param {import('./machine.js').Effect} effect */
  #execute(effect) {
    switch (effect.do) {
      case 'request':
        return this.#request(effect.frame);
      case 'show':
        return this.#show(effect.view);
      case 'testSession':
        return this.#link.driver.suspectNetwork();
      default:
        return this.current?.execute(effect);
    }
  }

  /** @param {import('./machine-requests.js').Frame} frame */
  #request(frame) {
    const { driver } = this.#link;
    const user = driver.session.user ?? '';
    driver.request({ ...frame, waitOnLimits: false }).then(
      (ok) => this.run({ type: 'response', frame, ok: { ...ok, message: ok.message && toMessage(ok.message, user) } }),
      (error) => this.run({ type: 'response', frame, error }),
    );
  }

  /** @param {import('./machine.js').View} view */
  #show(view) {
    const { current } = this;
    if (view.state === 'ended') this.current = null;
    if (current) return current.show(view);
    if (view.state === 'ended') return;

    /** @type {import('./call.js').Host} */
    const host = {
      platform: this.#platform,
      report: (input) => this.run(input, call),
      newId: () => this.#link.driver.newId(),
      request: (frame) => this.#ask(frame),
      attach: (controls) => (this.current = this.#newest = controls),
    };
    const call = new Call(host, view);
    this.#application.began(call);
  }
}
