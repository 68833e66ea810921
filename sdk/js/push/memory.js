/**
 * Remembers the push *registration* of this browser or app, and ends it. It needs no session, and is small because the
 * element's closed button loads it.
 *
 * A browser can end Web Push by itself. Only a node can end a *native* registration: one with APNs, FCM or a gateway.
 * Until a node has confirmed that, the registration is remembered as a *leftover*. The SDK tries again to end it
 * (retry.js), also at the next start.
 */

import { browserStorage, memoryStorage } from '../storage/browser-storage.js';
import { HongyanError } from '../errors.js';
import { parseStoredNodes } from '../nodes.js';
import { Retry } from '../retry.js';
import { singleRequest } from '../single-request.js';
import { Store } from '../storage.js';
import { TIMING } from '../timing.js';

/** How long the end of Web Push waits for the node and the browser, ms. */
const WEB_WAIT = 2000;

/** The requests that are ending leftovers, of all stores. @type {Set<{token: string, answer: Promise<unknown>}>} */
const endings = new Set();

/**
 * @typedef {{user: string, app?: string, preview?: boolean, language?: string}} RegistrationBase
 *   `app`: its key, if known
 * @typedef {RegistrationBase & {service?: undefined, scope: string, endpoint?: string, url: string}} WebRegistration
 *   `scope`: of the service worker
 * @typedef {RegistrationBase & {service: string, token: string, sandbox?: boolean, appId?: string, node?: string}}
 *   NativeRegistration `token`: of the device at its service; `node`: the URL at which it was last registered
 * @typedef {WebRegistration | NativeRegistration} Registration
 * @typedef {{current: Registration | null, leftovers: NativeRegistration[]}} Remembered
 * @typedef {{url: string} & Pick<import('../link.js').Options, 'storage' | 'lifecycle'>} StoreOptions as passed to the
 *   client
 * @typedef {{token: string} | {endpoint?: string}} Address of a registration
 * @typedef {(address: Address, app?: string, nodes?: string[]) => Promise<unknown>} Unregister asks a node to end a
 *   registration. `nodes`: the URLs to try, in this order
 */

/**
 * Ends what this browser or app has registered. Rejects if a native registration could not be ended yet.
 *
 * @param {StoreOptions & {token?: string | null, fetch?: typeof fetch}} options `token` is needed only if the
 *   registration was made with an imported token, which names no app
 * @returns {Promise<void>}
 */
export async function endPush(options) {
  await new RegistrationStore(options).end(unregisterOverHttp(options));
}

/**
 * @param {StoreOptions} options
 * @returns {string | null} the user whose registration is remembered, or is still to be ended
 */
export function pushUser(options) {
  return new RegistrationStore(options).user;
}

/** @param {import('../single-request.js').SingleRequestOptions} options @returns {Unregister} */
export function unregisterOverHttp({ url, token, fetch }) {
  return async (address, app, nodes = [url]) => {
    const frame = { t: 'push_unregister', ...address, app: app || undefined };
    let failure;
    for (const node of nodes) {
      try {
        return await singleRequest({ url: node, token: app ? null : token, fetch }, frame);
      } catch (error) {
        failure ??= error;
      }
    }
    throw failure;
  };
}

export class RegistrationStore {
  #storage;
  #key;
  #options;
  #retry;

  /** @param {StoreOptions} options */
  constructor(options) {
    const { url, storage } = options;
    this.#options = options;
    this.#retry = new Retry(options.lifecycle);
    this.#storage = storage ?? browserStorage('localStorage') ?? memoryStorage();
    this.#key = `hongyan:push:${new URL(url).host}`;
  }

  get user() {
    const { current, leftovers } = this.read();
    return (current ?? leftovers[0])?.user ?? null;
  }

  /** @returns {Remembered} */
  read() {
    try {
      const { leftovers = [], ...current } = JSON.parse(this.#storage.getItem(this.#key) ?? '{}');
      return { current: typeof current.user === 'string' ? current : null, leftovers: leftovers.filter(isNative) };
    } catch {
      return { current: null, leftovers: [] };
    }
  }

  /** @param {Remembered} remembered */
  write({ current, leftovers }) {
    if (current || leftovers.length > 0) this.#storage.setItem(this.#key, JSON.stringify({ ...current, leftovers }));
    else this.#storage.removeItem(this.#key);
  }

  /** Sets the current registration. A native one that it replaces becomes a leftover. @param {Registration | null} next */
  replace(next) {
    const { current, leftovers } = this.read();
    const replaced = isNative(current) ? [...leftovers, current] : leftovers;
    this.write({ current: next, leftovers: replaced.filter((leftover) => !hasSameAddress(leftover, next)) });
  }

  /** @param {NativeRegistration} leftover */
  addLeftover(leftover) {
    const { current, leftovers } = this.read();
    this.write({ current, leftovers: [...leftovers.filter((other) => !hasSameAddress(other, leftover)), leftover] });
  }

  /** Ends the current registration and the leftovers. @param {Unregister} unregister */
  async end(unregister) {
    const { current } = this.read();
    if (current) this.replace(null);

    if (current && !isNative(current)) await endWebPush(current, unregister);
    await this.endLeftovers(unregister);
  }

  /** If that fails, it rejects, and tries again later. @param {Unregister} unregister */
  endLeftovers(unregister) {
    const end = (/** @type {NativeRegistration} */ leftover) => this.#endLeftover(leftover, unregister);
    return this.#retry.run(() => Promise.all(this.read().leftovers.map(end)));
  }

  /** @param {NativeRegistration} leftover @param {Unregister} unregister */
  async #endLeftover(leftover, unregister) {
    const { url } = this.#options;
    const { token, app, node = url } = leftover;
    // The registration's node is first, because the others may not know of it yet.
    const nodes = new Set([node, url, ...rememberedNodes(this.#storage, url)]);
    const ending = { token, answer: unregister({ token }, app, [...nodes]) };
    endings.add(ending);
    await ending.answer.finally(() => endings.delete(ending));

    const { current, leftovers } = this.read();
    this.write({ current, leftovers: leftovers.filter((other) => !hasSameAddress(other, leftover)) });
  }
}

/** The URLs of the service's nodes. @param {import('../storage.js').StorageLike} storage @param {string} home `url` */
function rememberedNodes(storage, home) {
  const limits = { home, secure: home.startsWith('https:'), now: Date.now(), maxAge: TIMING.nodesMaxAge };
  return parseStoredNodes(new Store(storage, home).nodes(), limits)?.nodes.map(({ url }) => url) ?? [];
}

/** The pending answers to the requests that are ending a device's registration. @param {string} token of the device */
export function endingsOf(token) {
  return [...endings].filter((ending) => ending.token === token).map(({ answer }) => answer);
}

/** @param {Registration | null} registration @returns {registration is NativeRegistration} */
export function isNative(registration) {
  return typeof registration?.service === 'string';
}

/**
 * An imported token does not name its app, so an unknown app matches all.
 * @param {RegistrationBase} registration
 * @param {string} app
 */
export function isOfApp(registration, app) {
  return !registration.app || !app || registration.app === app;
}

/** Whether a node takes both for the same device. @param {NativeRegistration} one @param {Registration | null} other */
export function hasSameAddress(one, other) {
  return isNative(other) && one.token === other.token && isOfApp(one, other.app ?? '');
}

/**
 * Ends the browser's subscription and its registration at the node. Either is enough, so failures are ignored.
 * @param {WebRegistration} registration
 * @param {Unregister} unregister
 */
async function endWebPush({ endpoint, scope, app }, unregister) {
  const unsubscribe = async () => {
    const worker = await navigator.serviceWorker.getRegistration(scope);
    await (await worker?.pushManager.getSubscription())?.unsubscribe();
  };
  const steps = [
    unregister({ endpoint }, app),
    unsubscribe(),
    closeNotifications(scope),
    globalThis.navigator?.clearAppBadge?.(),
  ];
  await withTimeout(WEB_WAIT, Promise.allSettled(steps)).catch(() => {});
}

/** @param {string} scope of the service worker @param {string} [tag] default: all of Hongyan's notifications */
export async function closeNotifications(scope, tag) {
  const registration = await navigator.serviceWorker.getRegistration(scope);
  for (const notification of (await registration?.getNotifications({ tag })) ?? [])
    if (notification.data?.hongyan) notification.close();
}

/**
 * Rejects with `timeout` unless a promise settles in time.
 * @template T
 * @param {number} ms
 * @param {Promise<T>} promise
 * @returns {Promise<T>}
 */
export function withTimeout(ms, promise) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => reject(new HongyanError('timeout', `the node has not answered within ${ms} ms`)),
      ms,
    );
    promise.then(resolve, reject).then(() => clearTimeout(timer));
  });
}
