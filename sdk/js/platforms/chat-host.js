/**
 * The logic of the chat for React Native, without React. A *host* is an app that shows the page `/embed` in a WebView.
 *
 * `ChatHost` turns props into messages to the page, and the page's messages into calls of props. It decides which
 * addresses the WebView may load, and replaces a WebView whose page has failed.
 */

import { backoff } from '../backoff.js';
import { HongyanError } from '../errors.js';
import { BRIDGE_VERSION, ChatBridge } from './chat-bridge.js';

/** The props that the page can call. */
const FUNCTIONS = ['getToken', 'getUsers', 'getTranslation', 'getTranscript', 'prepare'];
/** Other schemes, such as `intent:` and `file:`, would let a link in a message control the phone. */
const OPENABLE = /^(https?|mailto|tel):/i;
const FIRST_RETRY_MS = 1000;
const LONGEST_RETRY_MS = 30_000;
/** A page whose scripts have not arrived causes no error in the WebView. It only stays silent. */
const LOAD_TIMEOUT_MS = 30_000;

/**
 * @typedef {object} Shell what the host needs of its platform
 * @property {(hasFailed: boolean) => void} replaceWebView shows a new WebView, or none if the page has failed
 * @property {(url: string) => Promise<unknown>} openOutside opens an address in another app
 */

/** Writes a node's addresses as a WebView reports them. React Native's `URL` does not do that. @param {string} url */
function addressesOf(url) {
  const parts = /^(https?:\/\/[\w.:[\]-]+)((?:\/[\w.~%-]+)*)\/?$/i.exec(url);
  if (!parts) throw new TypeError('url must be the address of a node, such as https://im.example.com');

  const [, server, path] = parts;
  const origin = server.toLowerCase().replace(/^(https:.*):443$|^(http:.*):80$/, '$1$2');
  return { origin, pageUrl: `${origin}${path}/embed` };
}

/** @param {string} text @returns {any} null if the text is not JSON */
function parse(text) {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

export class ChatHost {
  #origin;
  #shell;
  /** @type {Record<string, any>} */
  #props = {};
  /** The current WebView. It is null as soon as its page has failed. @type {{postMessage(text: string): void} | null} */
  #webView = null;
  /** Null while no page listens. @type {ChatBridge | null} */
  #bridge = null;
  /** Calls that wait for the page. @type {{resolve(bridge: ChatBridge): void, reject(error: Error): void}[]} */
  #waiting = [];
  /** Replaces the WebView, after a failure or if the page stays silent. @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #retries = 0;
  #hasFailed = false;
  /** Why no page will listen, so that a call must not wait. @type {Error | null} */
  #endReason = null;
  #isLoggedOut = false;
  #canGoBack = false;
  /** The `detail` of the last event `call`, until that voice or video call has ended. @type {object | null} */
  #currentCall = null;
  /** The JSON of the last notification that a page has answered. */
  #openedNotification = 'null';
  /** The JSON of the last notification that the current page has got. */
  #sentNotification = 'null';

  /** @param {string} url of the node @param {Shell} shell */
  constructor(url, shell) {
    const { origin, pageUrl } = addressesOf(url);
    this.#origin = origin;
    this.#shell = shell;
    this.pageUrl = pageUrl;
  }

  /** @param {Record<string, any>} props the page's values, `notification`, functions and listeners */
  update(props) {
    const hasNewToken = Boolean(props.token) && props.token !== this.#props.token;
    const becameVisible = props.visible && !this.#props.visible;
    this.#props = props;

    if (hasNewToken) this.#isLoggedOut = false;
    if (becameVisible && this.#hasFailed) this.reload();
    this.#sendProps();
  }

  /** Calls a method of the page, once it has loaded. @param {string} method @param {unknown[]} args */
  async call(method, ...args) {
    if (this.#endReason) throw this.#endReason;

    /** @type {ChatBridge} */
    const bridge = this.#bridge ?? (await new Promise((resolve, reject) => this.#waiting.push({ resolve, reject })));
    return bridge.call(method, args);
  }

  /** Logs out. Later loads of the page get no token. */
  async logout() {
    // Stay logged out even if the call fails.
    try {
      await this.call('logout');
    } finally {
      this.#isLoggedOut = true;
      this.#sendProps();
    }
  }

  login() {
    this.#isLoggedOut = false;
    this.#sendProps();
  }

  /** Android's back button, which needs an answer at once. @returns {boolean} whether the chat handles it */
  back() {
    if (!this.#canGoBack || !this.#props.visible) return false;

    this.call('back').catch((error) => this.#report(error));
    return true;
  }

  reload() {
    this.#hasFailed = false;
    this.#detach();
    this.#shell.replaceWebView(false);
  }

  /** A new WebView begins to load the page. @param {{postMessage(text: string): void}} webView */
  attach(webView) {
    this.#webView = webView;
    this.#endReason = null;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.onLoadFailed('it has not answered'), LOAD_TIMEOUT_MS);
  }

  /** The WebView is gone. Calls that wait for a page go on waiting. */
  #detach() {
    clearTimeout(this.#timer);
    this.#webView = null;
    this.#closeBridge();
  }

  /** The component is gone. */
  close() {
    this.#detach();
    this.#end(new HongyanError('closed', 'the chat was removed'));
  }

  /** The page could not be loaded, or its process has ended. @param {string} reason */
  onLoadFailed(reason) {
    if (!this.#webView) return;

    this.#detach();
    this.#hasFailed = true;
    this.#timer = setTimeout(() => this.reload(), backoff(this.#retries++, FIRST_RETRY_MS, LONGEST_RETRY_MS));
    this.#shell.replaceWebView(true);

    const error = new HongyanError('load_failed', `${this.pageUrl} is not available: ${reason}`);
    this.#rejectWaiting(error);
    this.#report(error);
  }

  /** Decides about a navigation, and opens other addresses outside. @param {{url: string, isTopFrame?: boolean}} request */
  allowLoad({ url, isTopFrame = true }) {
    if (!isTopFrame) return false;
    if (this.#isPage(url)) return true;

    this.openOutside(url);
    return false;
  }

  /** The WebView shows an address. Android does not wait for `allowLoad` for more than 250 ms. @param {string} url */
  navigated(url) {
    if (!this.#isPage(url)) this.onLoadFailed('the WebView has left it');
  }

  /** @param {string} url */
  openOutside(url) {
    if (OPENABLE.test(url)) this.#shell.openOutside(url).catch((error) => this.#report(error, 'link_failed'));
    else this.#report(new HongyanError('link_failed', 'only http, https, mailto and tel links are opened'));
  }

  /** Takes a message of the WebView. @param {{url: string, data: string}} event */
  receive({ url, data }) {
    // Android reports only the sender's origin. There, `navigated` ensures that the sender is the page.
    const isFromPage = this.#isPage(url) || url === this.#origin;
    if (!this.#webView || !isFromPage) return;

    const message = parse(data);
    if (message?.v !== BRIDGE_VERSION) {
      this.#report(new HongyanError('bad_message', `a message of the page is not JSON with v: ${BRIDGE_VERSION}`));
    } else if (message.type === 'event') {
      this.#onEvent(String(message.name), message.detail);
    } else if (message.type === 'result') {
      this.#bridge?.settle(message);
    } else if (message.type === 'call') {
      this.#bridge?.answer(message.id, () => this.#runFunction(message.method, message.args));
    }
  }

  /** @param {string} name @param {any} detail */
  #onEvent(name, detail) {
    const hasNotStarted = name === 'error' && !this.#bridge;
    if (hasNotStarted && detail.code === 'load_failed') return this.onLoadFailed(detail.message);
    // The page shows the error itself. A reload would hide it.
    if (hasNotStarted && detail.code === 'old_browser') this.#end(new HongyanError(detail.code, detail.message));
    if (name === 'loaded') this.#onLoaded();
    if (name === 'navigation') this.#canGoBack = detail.canGoBack;
    if (name === 'call') this.#currentCall = detail.state === 'ended' ? null : detail;

    if (name === 'unread') this.#emit('badge', detail);
    this.#emit(name, detail);
  }

  /** Calls the listener of an event, or does what is its default. @param {string} name @param {any} detail */
  #emit(name, detail) {
    const listener = this.#props[`on${name.charAt(0).toUpperCase()}${name.slice(1)}`];
    if (listener) listener(detail);
    else if (name === 'link' || name === 'download') this.openOutside(detail.url);
    else if (name === 'error') console.warn(`hongyan: ${detail.code}: ${detail.message}`);
  }

  /** The page listens, for the first time or after it has reloaded itself. */
  #onLoaded() {
    clearTimeout(this.#timer);
    this.#retries = 0;
    this.#closeBridge();

    const bridge = new ChatBridge((text) => this.#webView?.postMessage(text));
    this.#bridge = bridge;
    this.#sendProps();
    for (const { resolve } of this.#waiting.splice(0)) resolve(bridge);
  }

  #sendProps() {
    const data = Object.entries(this.#props).filter(([, value]) => typeof value !== 'function');
    const { notification, ...values } = Object.fromEntries(data);
    const withheld = this.#isLoggedOut ? { token: null, offlineUser: null } : {};
    const abilities = { functions: this.#functions(), handlesPerson: Boolean(this.#props.onPerson) };

    this.#bridge?.set({ ...values, ...withheld, ...abilities }).catch((error) => {
      if (error.code !== 'closed') this.#report(error);
    });
    this.#openNotification(notification ?? null);
  }

  /** Opens each notification once. If the page ends before it has answered, the next page gets it. @param {unknown} payload */
  #openNotification(payload) {
    const bridge = this.#bridge;
    const json = JSON.stringify(payload);
    if (!bridge || payload === null || json === this.#sentNotification) return;

    this.#sentNotification = json;
    bridge
      .call('openNotification', [payload])
      .catch((error) => bridge === this.#bridge && this.#report(error))
      .then(() => {
        if (bridge !== this.#bridge) return;

        this.#openedNotification = json;
        this.#emit('notificationOpened', payload);
      });
  }

  /** The names of the functions that the page may call now. */
  #functions() {
    const given = FUNCTIONS.filter((name) => this.#props[name]);
    return this.#isLoggedOut ? given.filter((name) => name !== 'getToken') : given;
  }

  /** @param {string} name @param {unknown[]} args */
  #runFunction(name, args = []) {
    if (!this.#functions().includes(name)) throw new Error(`the host has no function ${name}`);
    return this.#props[name](...args);
  }

  #closeBridge() {
    this.#bridge?.close(new HongyanError('closed', 'the page has ended before it has answered'));
    this.#bridge = null;
    this.#canGoBack = false;
    this.#sentNotification = this.#openedNotification;

    // A call ends with its page, which can no longer report that. The app may be keeping the screen on.
    if (this.#currentCall) this.#onEvent('call', { ...this.#currentCall, state: 'ended' });
  }

  /** @param {Error} reason why no page will listen */
  #end(reason) {
    clearTimeout(this.#timer);
    this.#endReason = reason;
    this.#rejectWaiting(reason);
  }

  /** @param {Error} error */
  #rejectWaiting(error) {
    for (const { reject } of this.#waiting.splice(0)) reject(error);
  }

  /** @param {string} url */
  #isPage(url) {
    return url.split('#')[0] === this.pageUrl;
  }

  /** @param {any} error @param {string} [code] */
  #report(error, code = error.code) {
    this.#emit('error', { code, message: error.message });
  }
}
