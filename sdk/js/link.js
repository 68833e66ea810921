/**
 * A *link* is a session without the methods of client.js. The chat connects with it while the rest of its code is being
 * loaded. A *client*, which has those methods, can attach later, and then gets the link's events.
 *
 * The *driver* (driver.js) runs the session: its sockets, timer and storage.
 */

import { Driver } from './driver.js';
import { HongyanError } from './errors.js';
import { Emitter } from './events.js';
import { checkDefaultUrl, defaultUrl, refuseMissingUrl } from './home.js';

export const VERSION = '0.7.0';

/**
 * @typedef {object} Options
 * @property {string} [url] `http(s)://host[:port][/path]` of a node; default: the node that served this module
 * @property {() => string | null | Promise<string | null>} [getToken] returns a new token when the server answers
 *   `token_expired` or `bad_token`; null: there is none
 * @property {'nearest' | 'home'} [node] `nearest` (default): move to the nearest node of the service; `home`: stay at
 *   `url`
 * @property {string[]} [transports] `ws` and `poll`, tried in this order
 * @property {string} [device] device name, 1 to 64 bytes; default: a separate one for each tab
 * @property {import('./storage.js').StorageLike} [storage] default: `localStorage`, or memory if it is not available
 * @property {number} [window] unacknowledged entries after which the server pauses, 1 to 1024; default: 256
 * @property {boolean} [delivered] receive `delivered` receipts; default: true
 * @property {boolean} [keepPush] for a page that shows only some conversations: what it receives still causes push
 *   notifications
 * @property {number} [sendTimeout] ms after which an unanswered send is rejected; 0 (default): never
 * @property {boolean} [waitOnLimits] has no effect: a client always waits for limits that end soon
 * @property {boolean} [reconnect] default: true; false: one attempt with each transport, then `closed`
 * @property {any} [WebSocket] default: the global one
 * @property {typeof fetch} [fetch] default: the global one
 * @property {EventTarget & {visibilityState: string}} [lifecycle] replaces `document` and the event `online`; for the
 *   adapters in `platforms/`
 * @property {any} [times] values that replace those of timing.js; for tests
 * @property {() => number} [random] 0 to 1; for tests
 * @property {boolean} [secure] use only https nodes; default: true if the page or `url` uses https
 */

/** The option `url` with its default, and without a slash at its end. @param {string} [url] */
export function nodeUrl(url) {
  // The bundles for other platforms have no `import.meta.url`, so they leave out the code for the default.
  const address = url ?? (import.meta.url ? defaultUrl(import.meta.url) : refuseMissingUrl());
  return address.replace(/\/+$/, '');
}

/** Ends the attempts to connect if the default address turns out to be no node. @param {Link} link */
function watchDefaultUrl(link) {
  link.addEventListener('state', async ({ detail }) => {
    if (detail.state !== 'waiting' || link.driver.session.user !== null) return;
    const error = await checkDefaultUrl(link.url, link.options.fetch ?? fetch);
    if (error) link.driver.fail(error);
  });
}

/** Checks the options that say where and how to connect, and adds their defaults. @param {Options} options */
function routeOf(options) {
  const url = nodeUrl(options.url);
  if (!/^https?:\/\//.test(url))
    throw new TypeError(
      `url is ${JSON.stringify(url)}, but must begin with http:// or https://, such as "https://im.example.com"`,
    );

  const transports = options.transports ?? ['ws', 'poll'];
  if (transports.length === 0 || transports.some((name) => name !== 'ws' && name !== 'poll'))
    throw new TypeError(`transports is ${JSON.stringify(transports)}, but must be a list of "ws" and "poll"`);

  const { node = 'nearest' } = options;
  if (node !== 'nearest' && node !== 'home')
    throw new TypeError(`node is ${JSON.stringify(node)}, but must be "nearest" or "home"`);
  return { url, node, transports };
}

export class Link extends Emitter {
  /** The first client, from `attach`. @type {{target: EventTarget, welcomed: () => void} | null} */
  #client = null;
  /** Further clients of the same session. @type {EventTarget[]} */
  #others = [];
  /**
   * The events that `attach` replays, because a late client cannot learn them otherwise: failed messages of earlier
   * pages, the newest text of each open stream, and `live`. By message id, or by the name `live`.
   * @type {Map<unknown, [string, unknown]>}
   */
  #kept = new Map();

  /** @param {Options} [options] */
  constructor(options = {}) {
    super();
    const route = routeOf(options);
    this.url = route.url;
    this.options = options;
    this.driver = new Driver({ ...options, ...route, sdk: `hongyan-js/${VERSION}` }, (name, detail) =>
      this.#emit(name, detail),
    );

    this.addEventListener('renewed', () => this.#client?.welcomed());
    if (import.meta.url && (options.url === undefined || options.url === null)) watchDefaultUrl(this);
  }

  /** @param {string} token */
  connect(token) {
    if (typeof token !== 'string' || token === '')
      return Promise.reject(new HongyanError('bad_token', 'the token is empty: request one from the server API'));
    const welcome = this.driver.connect(token);
    welcome.then(
      () => this.#client?.welcomed(),
      () => {},
    );
    return welcome;
  }

  /**
   * Emits all events at a client, too. If the link has begun without it, the client learns its state after the current
   * task's code.
   *
   * @param {EventTarget} target
   * @param {() => void} welcomed is called after each successful `connect`, and with each new token
   */
  attach(target, welcomed) {
    this.#client = { target, welcomed };
    if (this.driver.state === 'idle') return;
    const isWelcomed = this.driver.session.user !== null;
    queueMicrotask(() => {
      target.dispatchEvent(new CustomEvent('state', { detail: { state: this.driver.state } }));
      for (const [name, detail] of this.#kept.values()) target.dispatchEvent(new CustomEvent(name, { detail }));
      this.#kept.clear();
      if (isWelcomed) welcomed();
    });
  }

  /** The client that was attached, if any. */
  get client() {
    return this.#client?.target;
  }

  /** Emits all future events at a further client. @param {EventTarget} target */
  share(target) {
    this.#others.push(target);
  }

  /** @param {string} name @param {any} detail */
  #emit(name, detail) {
    // Until a client attaches, collect the events that it will need.
    if (!this.#client && (name === 'unsent' || name === 'stream')) this.#kept.set(detail.id ?? detail, [name, detail]);
    if (!this.#client && name === 'live') this.#kept.set(name, [name, detail]);
    // A change of the state outdates `live`, and a finished message outdates the text of its stream.
    if (name === 'state') this.#kept.delete('live');
    if (name === 'message') this.#kept.delete(detail.id);

    for (const target of [this.#client?.target, ...this.#others, this])
      target?.dispatchEvent(new CustomEvent(name, { detail }));
  }
}
