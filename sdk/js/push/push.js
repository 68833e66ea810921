/**
 * Keeps the push *registration* of this browser or app at the node in step with a client's sessions. memory.js
 * remembers the registration, so that a later start renews it, and the login of another user ends it.
 *
 * Invariant: a native registration (APNs, FCM or a gateway) that a node may have is remembered: as the current one, or
 * as a *leftover* that is still to be ended.
 */

import { HongyanError } from '../errors.js';
import { PushClicks } from './clicks.js';
import {
  RegistrationStore,
  closeNotifications,
  endingsOf,
  hasSameAddress,
  isNative,
  isOfApp,
  unregisterOverHttp,
  withTimeout,
} from './memory.js';
import { isPermitted, serviceWorkerOf, startWorker, subscribe } from './web.js';
import { appOf } from '../token.js';

const NATIVE_SERVICES = ['apns', 'fcm', 'gateway'];

/** How long an end waits for the session, ms. */
const SESSION_WAIT = 2000;

const disabledError = () => new HongyanError('closed', 'push was disabled meanwhile');

/**
 * @typedef {object} PushOptions
 * @property {'apns' | 'fcm' | 'gateway'} [service] of a native app; default: Web Push
 * @property {string} [token] native: the device's token at that service
 * @property {boolean} [sandbox] APNs: the app is a development build
 * @property {string} [appId] native: the app's package name. A gateway needs it
 * @property {ServiceWorkerRegistration | string} [serviceWorker] Web Push: a registration or the URL of a script that
 *   imports `sdk/push-worker.js`; default: that script itself, if the page has the origin of the node
 * @property {string} [url] Web Push: the page that a click opens; default: this one, without query and fragment
 * @property {boolean} [preview] false: notifications show neither names nor text
 * @property {string} [language] of texts such as `[Image]`; default: that of the browser, or English
 *
 * @typedef {import('./memory.js').Registration} Registration
 * @typedef {EventTarget & {user: string | null, state: string, rights: import('../events.js').Rights | null}} Client
 */

export class PushRegistration {
  #client;
  #request;
  #link;
  #store;
  #clicks;
  /** Changes run one after the other. @type {Promise<unknown>} */
  #last = Promise.resolve();
  /** Counts the calls of `disable`. Each cancels the changes that have begun before it. */
  #disabled = 0;
  /** The user's token before a `disconnect`. */
  #lastToken = '';
  #hasRegistered = false;

  /**
   * @param {Client} client
   * @param {(frame: any) => Promise<any>} request
   * @param {import('../link.js').Link} link
   */
  constructor(client, request, link) {
    this.#client = client;
    this.#request = request;
    this.#link = link;
    this.#store = new RegistrationStore({ ...link.options, url: link.url });
    this.#clicks = new PushClicks(client);
    client.addEventListener('push_ended', (event) => this.#ended(/** @type {CustomEvent} */ (event).detail));
    client.addEventListener('state', () => (this.#lastToken = this.#token));
    this.#store.endLeftovers(this.#unregister).catch(() => {}); // it tries again
  }

  get enabled() {
    const current = this.#current;
    return current !== null && this.#isOwn(current) && (isNative(current) || isPermitted());
  }

  /** Whether `disable` may have something to end. */
  get isRemembered() {
    return this.#store.user !== null;
  }

  /** @param {PushOptions} options @returns {Promise<boolean>} */
  enable(options) {
    const isWebPush = options.service === undefined && options.token === undefined;
    return isWebPush ? this.#enableWeb(options) : this.#enableNative(options);
  }

  /** Rejects if a native registration could not be ended. */
  async disable() {
    this.#disabled += 1;
    const current = this.#current;
    if (current && this.#client.user !== null && !this.#isOwn(current)) return;

    const earlierChanges = this.#last;
    const ending = this.#store.end(this.#unregister);
    this.#inTurn(() => ending).catch(() => {});
    await ending;

    // A native registration that was under way can reach the node after its end. `#registerNative` ends it again.
    if (!isNative(current)) return;
    await withTimeout(SESSION_WAIT, earlierChanges);
    await this.#store.endLeftovers(this.#unregister);
  }

  /** A call of `connect` has succeeded, or the session has a new token. */
  connected() {
    this.#lastToken = this.#token;
    this.#inTurn(() => this.#renew()).catch(() => {}); // the next `connect` tries again
    this.#clicks.emitClickInAddress();
  }

  /** Closes the browser's notification of a conversation. @param {number} kind @param {string} target */
  close(kind, target) {
    const current = this.#current;
    if (current && !isNative(current) && this.enabled)
      closeNotifications(current.scope, `${kind}:${target}`).catch(() => {});
  }

  get #current() {
    return this.#store.read().current;
  }

  get #token() {
    return this.#link.driver.token ?? this.#lastToken;
  }

  get #owner() {
    return { user: /** @type {string} */ (this.#client.user), app: appOf(this.#token) };
  }

  /** @param {{user: string, app?: string}} registration */
  #isOwn(registration) {
    const { user, app } = this.#owner;
    return registration.user === user && isOfApp(registration, app);
  }

  /**
   * Also uses a session of the registration's app, which works where the page may not use HTTP. It is tried first if it
   * is at the first of the nodes.
   * @type {import('./memory.js').Unregister}
   */
  #unregister = (address, app, nodes) => {
    const { url, options, driver } = this.#link;
    const unregister = unregisterOverHttp({ url, token: this.#token, fetch: options.fetch });
    const overHttp = () => unregister(address, app, nodes);
    const hasSession = driver.state === 'connected' && (!app || app === this.#owner.app);
    if (!hasSession) return overHttp();

    const inSession = () => withTimeout(SESSION_WAIT, this.#request({ t: 'push_unregister', ...address }));
    return nodes && nodes[0] !== driver.session.node?.url ? overHttp().catch(inSession) : inSession().catch(overHttp);
  };

  /**
   * Runs a change after all earlier ones have settled.
   * @template T
   * @param {() => Promise<T>} change
   * @returns {Promise<T>}
   */
  #inTurn(change) {
    const result = this.#last.then(change);
    this.#last = result.catch(() => {});
    return result;
  }

  /** @param {number} disabled the value of `#disabled` when a change began @param {{user: string}} owner at that time */
  #checkStillWanted(disabled, owner) {
    if (disabled !== this.#disabled) throw disabledError();
    if (!this.#isOwn(owner)) throw new HongyanError('closed', 'another user has connected');
  }

  /** @param {PushOptions} options */
  async #enableWeb({ serviceWorker, url = '', preview, language }) {
    const script = serviceWorkerOf(serviceWorker, this.#link.url);

    // First, because browsers ask only during a click.
    if ((await Notification.requestPermission()) !== 'granted') return false;

    const disabled = this.#disabled;
    const page = new URL(url || location.pathname, location.href).href;
    const settings = { url: page, preview, language: language ?? navigator.language };
    await this.#inTurn(async () => this.#registerWeb(await startWorker(script), settings, { disabled }));
    return true;
  }

  /** @param {PushOptions} options */
  async #enableNative({ service = /** @type {any} */ (null), token, sandbox, appId, preview, language }) {
    if (!NATIVE_SERVICES.includes(service))
      throw new TypeError(`service is ${JSON.stringify(service)}, but must be "apns", "fcm" or "gateway"`);
    if (typeof token !== 'string' || token === '')
      throw new TypeError(`token must be the device's token for ${service}, as a string`);

    // Only a session says who the user is. Like each request, this one waits for a session.
    const disabled = this.#disabled;
    if (this.#client.state !== 'connected') await this.#request({ t: 'push_key' });

    const owner = this.#owner;
    const settings = { sandbox, appId, preview, language: language ?? globalThis.navigator?.language };
    await this.#inTurn(() => {
      this.#checkStillWanted(disabled, owner);
      return this.#registerNative({ ...owner, service, token, ...settings });
    });
    return true;
  }

  /**
   * Registers again what is remembered, or ends it if it must not go on.
   * @param {string} [dead] an endpoint of Web Push that its service has given up
   */
  async #renew(dead) {
    const disabled = this.#disabled;
    const current = this.#current;
    if (!current) return this.#store.endLeftovers(this.#unregister);

    if (!this.enabled || this.#hasLostRight(current)) return this.#store.end(this.#unregister);
    if (isNative(current)) return this.#registerNative(current);

    const worker = await navigator.serviceWorker.getRegistration(current.scope);
    return worker ? this.#registerWeb(worker, current, { disabled, dead }) : this.#store.end(this.#unregister);
  }

  /**
   * All pages of a site share Web Push. A page whose token never had the right leaves the registration to the others.
   * @param {Registration} current
   */
  #hasLostRight(current) {
    return this.#client.rights?.scope?.push === false && (isNative(current) || this.#hasRegistered);
  }

  /**
   * Subscribes in the browser, replaces the endpoint at the node, and remembers the result.
   * @param {ServiceWorkerRegistration} worker
   * @param {{url: string, preview?: boolean, language?: string}} settings
   * @param {{disabled: number, dead?: string}} change see `#checkStillWanted` and `#renew`
   */
  async #registerWeb({ pushManager, scope }, { url, preview, language }, { disabled, dead }) {
    const { key } = await this.#request({ t: 'push_key' });
    const owner = this.#owner;
    const { endpoint, keys } = (await subscribe(pushManager, key, dead)).toJSON();

    const earlier = this.#current;
    if (earlier && !isNative(earlier) && earlier.endpoint !== endpoint)
      await this.#request({ t: 'push_unregister', endpoint: earlier.endpoint });

    this.#checkStillWanted(disabled, owner);
    const subscription = { endpoint, p256dh: keys?.p256dh, auth: keys?.auth, key };
    await this.#request({ t: 'push_register', service: 'webpush', ...subscription, url, preview, language });
    this.#hasRegistered = true;
    this.#store.replace({ ...owner, scope, endpoint, url, preview, language });

    if (disabled !== this.#disabled) await this.#store.end(this.#unregister);
  }

  /** @param {import('./memory.js').NativeRegistration} registration */
  async #registerNative(registration) {
    const { service, token, sandbox, appId, preview, language } = registration;
    registration.node = this.#link.driver.session.node?.url;

    // Remembered first, because the app can be killed before the answer.
    const before = this.#store.read();
    this.#store.replace(registration);

    // An earlier end must not reach the node after this registration.
    const endings = endingsOf(token);
    if (endings.length > 0) await Promise.allSettled(endings);

    /** @type {HongyanError | null} */
    const failure = await this.#request({
      t: 'push_register',
      service,
      token,
      sandbox,
      app_id: appId,
      preview,
      language,
    })
      .then(() => null)
      .catch((error) => error);
    const isRefused = failure !== null && failure.code !== 'closed';
    const wasEnded = !hasSameAddress(registration, this.#current);

    if (isRefused) {
      if (!wasEnded) this.#store.write(before);
      throw failure;
    }

    this.#hasRegistered = true;
    if (wasEnded) this.#store.addLeftover(registration);
    if (failure) throw failure;

    await this.#store.endLeftovers(this.#unregister).catch(() => {}); // it tries again
    if (wasEnded) throw disabledError();
  }

  /**
   * A push service has given up an address. A browser subscribes again. An app has to ask its system for a new token.
   * @param {{endpoint?: string, token?: string}} ended
   */
  #ended({ endpoint, token }) {
    this.#inTurn(async () => {
      const current = this.#current;
      if (!current || !this.enabled) return;

      if (isNative(current) && current.token === token) await this.#store.end(this.#unregister);
      if (!isNative(current) && current.endpoint === endpoint) await this.#renew(endpoint);
    }).catch(() => {});
  }
}
