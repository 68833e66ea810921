/**
 * Writes the props of a React component to `<hongyan-chat>`. React 18 cannot set properties and listeners of a custom
 * element.
 */

import { Portals } from './react-portals.js';
import { dashed, PROPERTIES } from './values.js';

/**
 * @typedef {import('./element.js').HongyanChat} HongyanChat
 * @typedef {import('./types.js').Attributes} Attributes
 * @typedef {import('./types.js').Events} Events
 * @typedef {Pick<Attributes, 'url' | 'disable'> & Partial<Pick<HongyanChat, 'token' | 'getToken'
 *   | 'getUsers' | 'push' | 'visible' | 'offlineUser'>>} LoginProps
 * @typedef {Record<string, import('./react-portals.js').ReactRenderer>} Renderers
 * @typedef {Partial<Omit<import('./types.js').Properties, 'renderers'> & {renderers: Renderers}>} Properties
 * @typedef {{[K in keyof Events as `on${Capitalize<K>}`]?: (event: CustomEvent<Events[K]>) => void}} Listeners
 * @typedef {{chatTitle?: string, chatPicture?: string, roomTitle?: string, joinUrl?: string}} CamelCased
 * @typedef {import('react').CSSProperties & {[variable: `--${string}`]: string | number | undefined}} Style
 * @typedef {{id?: string, className?: string, style?: Style, hidden?: boolean}} Common
 * @typedef {Omit<Attributes, 'token'> & CamelCased & Common & Properties & Listeners} ElementProps
 */

/** Only null ends these. If they are left out, as when a `Chat` is unmounted, they keep their values. */
const LASTING = ['push', 'offlineUser'];

/** The names whose values differ. @param {Record<string, unknown>} old @param {Record<string, unknown>} next */
const changes = (old, next) => Object.keys({ ...old, ...next }).filter((name) => old[name] !== next[name]);

export class PropWriter {
  /** @type {Record<string, any>} */
  #props = {};
  /** The props for which the element has a listener. @type {Set<string>} */
  #listeners = new Set();
  portals = new Portals();
  element = /** @type {HongyanChat} */ (document.createElement('hongyan-chat'));

  /**
   * Sets only what has changed, because each `null` for `token` ends the session.
   * @param {Record<string, any>} props
   */
  write(props) {
    const old = this.#props;
    this.#props = props;

    for (const name of changes(old, props)) {
      if (LASTING.includes(name) && props[name] === undefined) continue;
      if (name === 'renderers') this.element.renderers = this.portals.adapt(props[name] ?? {});
      else if (Object.hasOwn(PROPERTIES, name)) Reflect.set(this.element, name, props[name] ?? null);
      else if (/^on[A-Z]/u.test(name)) this.#listen(name);
      else if (name === 'style') this.#writeStyle(old.style ?? {}, props.style ?? {});
      else this.#writeAttribute(name === 'className' ? 'class' : dashed(name), props[name] ?? false);
    }
  }

  /** @param {string} name such as `onUnread` */
  #listen(name) {
    if (this.#listeners.has(name)) return;
    this.#listeners.add(name);
    this.element.addEventListener(name.slice(2).toLowerCase(), (event) => this.#props[name]?.(event));
  }

  /** @param {string} name @param {unknown} value */
  #writeAttribute(name, value) {
    if (value === false) this.element.removeAttribute(name);
    else this.element.setAttribute(name, value === true ? '' : String(value));
  }

  /** @param {Record<string, any>} old @param {Record<string, any>} next */
  #writeStyle(old, next) {
    for (const name of changes(old, next)) {
      const property = name.startsWith('--') ? name : dashed(name);
      const value = next[name] ?? '';
      // As in React, a number is in pixels unless the property takes plain numbers.
      const isLength = typeof value === 'number' && !CSS.supports(property, String(value));
      this.element.style.setProperty(property, isLength ? `${value}px` : value);
    }
  }
}
