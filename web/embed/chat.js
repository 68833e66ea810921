/**
 * Applies the host's values and calls to the element, and reports the element's events. messages.js has checked them.
 *
 * The *login* is the moment when the element first has a user: a token, `getToken`, or the stored chat of
 * `offlineUser`. An app that starts from a notification calls earlier, so such calls wait.
 */

import { ADDRESS_NAMES } from '../element/address.js';
import { ATTRIBUTES, dashed } from '../element/values.js';
import { errorOf } from './bridge.js';
import { addressNamesIn, FUNCTIONS, JSON_PROPERTIES, SIDES } from './messages.js';

/**
 * @typedef {Pick<import('./bridge.js').Bridge, 'emit' | 'ask'>} Host
 * @typedef {{id: string | number, label: string}} Entry
 */

const EVENTS = ['ready', 'unread', 'message', 'conversation', 'state', 'navigation', 'call', 'error'];
/** The methods that need no login. */
const IMMEDIATE = ['back', 'logout'];
/** A call waits this long for the login, ms. */
const LOGIN_WAIT = 60_000;

export class EmbeddedChat {
  #element;
  #host;
  #callsMayWait = true;
  /** Ends the wait of each early call, with an error if there will be no login. @type {Set<(error?: Error) => void>} */
  #early = new Set();

  /** @param {import('../element/element.js').HongyanChat} element @param {Host} host */
  constructor(element, host) {
    this.#element = element;
    this.#host = host;
    for (const name of EVENTS)
      element.addEventListener(name, (event) => host.emit(name, /** @type {CustomEvent} */ (event).detail));
    element.addEventListener('conversation', ({ detail }) => {
      element.classList.toggle('in-conversation', addressNamesIn(detail).length > 0);
    });
    // A host can omit `offlineUser`. The setter deletes the stored chats, even if the value is unchanged.
    element.addEventListener('ready', () => {
      if (element.offlineUser === null) element.offlineUser = null;
    });
    element.addEventListener('state', ({ detail: { state } }) => {
      if (state === 'connecting' || state === 'waiting') this.#endWaits();
    });
  }

  /** Applies values in a fixed order. @param {Record<string, any>} values */
  set(values) {
    const has = (/** @type {string} */ key) => Object.hasOwn(values, key);

    // A conversation replaces the previous one, also one of another kind.
    if (addressNamesIn(values).length > 0) for (const name of ADDRESS_NAMES) this.#setAttribute(name, values[name]);
    for (const key of Object.keys(ATTRIBUTES).filter(has)) this.#setAttribute(key, values[key]);
    this.#declareLanguage();
    if (has('functions')) this.#setFunctions(values.functions ?? []);
    for (const key of JSON_PROPERTIES.filter(has)) Reflect.set(this.#element, key, values[key]);

    if (has('accent')) this.#element.style.setProperty('--hongyan-accent', values.accent);
    if (has('insets')) this.#setInsets(values.insets);
    if (has('actions')) this.#setActions(values.actions ?? {});
    if (has('handlesPerson')) this.#setHandlesPerson(values.handlesPerson);

    // Before the first values, the element would show the wrong theme, and that nobody is logged in.
    if (!this.#element.isConnected) document.body.append(this.#element);
  }

  /** @param {string} method @param {any[]} args */
  async call(method, args) {
    if (method === 'logout') this.#endWaits(errorOf('closed', 'the host has logged out'));
    if (this.#callsMayWait && !IMMEDIATE.includes(method)) await this.#waitForLogin();
    return Reflect.get(this.#element, method).apply(this.#element, args);
  }

  /** @returns {Promise<void>} */
  #waitForLogin() {
    return new Promise((resolve, reject) => {
      const end = (/** @type {Error | undefined} */ error) => {
        clearTimeout(timer);
        this.#early.delete(end);
        if (error) reject(error);
        else resolve();
      };
      const timer = setTimeout(end, LOGIN_WAIT, errorOf('no_token', 'the host has set no token'));
      this.#early.add(end);
    });
  }

  /** From now on no call waits, because it could reach the session of the next user. @param {Error} [error] */
  #endWaits(error) {
    this.#callsMayWait = false;
    for (const end of this.#early) end(error);
  }

  /** @param {string} key @param {string | null | undefined} value */
  #setAttribute(key, value) {
    if (value === undefined || value === null) this.#element.removeAttribute(dashed(key));
    else this.#element.setAttribute(dashed(key), value);
  }

  /** Gives the document a language. An empty `lang` keeps the element from inheriting it, so it follows the device. */
  #declareLanguage() {
    if (!this.#element.hasAttribute('lang')) this.#element.lang = '';
    document.documentElement.lang = this.#element.lang || navigator.language;
  }

  /** @param {string[]} names of the functions that the host answers */
  #setFunctions(names) {
    for (const name of FUNCTIONS) {
      const ask = (/** @type {unknown[]} */ ...args) => this.#host.ask(name, args);
      Reflect.set(this.#element, name, names.includes(name) ? ask : null);
    }
  }

  /** @param {Record<string, number | null> | null} insets null: those that the WebView reports */
  #setInsets(insets) {
    for (const side of SIDES) this.#element.style.setProperty(`--inset-${side}`, insets && `${insets[side] ?? 0}px`);
  }

  /** @param {{message?: Entry[], conversation?: Entry[], composer?: Entry[]}} menus */
  #setActions(menus) {
    const chosen = (/** @type {object} */ detail) => this.#host.emit('action', detail);
    const aboutConversation = (/** @type {Entry} */ { id, label }) => ({
      label,
      run: (/** @type {object} */ conversation) => chosen({ id, conversation }),
    });
    this.#element.actions = {
      message: (menus.message ?? []).map(({ id, label }) => ({
        label,
        run: (message, conversation) => chosen({ id, conversation, message }),
      })),
      conversation: (menus.conversation ?? []).map(aboutConversation),
      composer: (menus.composer ?? []).map(aboutConversation),
    };
  }

  /** A listener makes names look like buttons, so there is one only on request. @param {boolean | null} isWanted */
  #setHandlesPerson(isWanted) {
    if (isWanted) this.#element.addEventListener('person', this.#personClicked);
    else this.#element.removeEventListener('person', this.#personClicked);
  }

  #personClicked = (/** @type {CustomEvent} */ event) => {
    event.preventDefault();
    this.#host.emit('person', event.detail);
  };
}
