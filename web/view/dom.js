/**
 * Creates elements. Texts always become text nodes, so messages cannot contain HTML.
 */

import { drawings } from './icons.js';
import { hue, initials, webAddress } from '../format.js';
import { t } from '../language.js';

/**
 * @typedef {Node | string | null | undefined | false | ''} Simple
 * @typedef {Simple | Simple[]} Child
 * @typedef {Record<string, any>} Props attributes, and listeners such as `onclick`. `true` is an empty attribute; `false`,
 *   `null` and `undefined` are omitted
 */

/**
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {Props} [props]
 * @param {...Child} children
 * @returns {HTMLElementTagNameMap[K]}
 */
export function h(tag, props = {}, ...children) {
  const el = document.createElement(tag);
  for (const [name, value] of Object.entries(props)) {
    if (value === false || value === null || value === undefined) continue;
    if (name.startsWith('on')) el.addEventListener(name.slice(2), value);
    else el.setAttribute(name, value === true ? '' : String(value));
  }
  append(el, children);
  return el;
}

/** @param {Element} el @param {Child[]} children */
function append(el, children) {
  for (const child of children.flat()) if (child) el.append(child);
}

/** Replaces the children of `el`. @param {Element} el @param {...Child} children */
export function fill(el, ...children) {
  el.replaceChildren();
  append(el, children);
}

/** Changes the text only if it differs, so that screen readers do not repeat it. @param {Element} el @param {string} text */
export function setText(el, text) {
  if (el.textContent !== text) el.textContent = text;
}

/**
 * Returns an element of index.html. Throws if it is missing or of another type.
 *
 * @template {HTMLElement} T
 * @param {string} id
 * @param {new () => T} type
 * @returns {T}
 */
export function byId(id, type) {
  const el = document.getElementById(id);
  if (!(el instanceof type)) throw new Error(`#${id} is missing in index.html`);
  return el;
}

const SVG = 'http://www.w3.org/2000/svg';

/** An element of a drawing. @param {string} tag @param {Record<string, string>} attributes @param {...Element} children */
export function svg(tag, attributes, ...children) {
  const el = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) el.setAttribute(name, value);
  el.append(...children);
  return el;
}

/** @param {keyof typeof drawings} name */
export function icon(name) {
  return svg('svg', { viewBox: '0 0 24 24', class: `icon icon-${name}`, 'aria-hidden': 'true' }, ...drawings[name].map((d) => svg('path', { d })));
}

/** Whether the key belongs to an input method. Safari reports its last key only with the code 229. @param {KeyboardEvent} e */
export const isComposing = (e) => e.isComposing || e.keyCode === 229;

/**
 * A button with an icon and an accessible name.
 *
 * @param {keyof typeof drawings} name
 * @param {string} label
 * @param {(e: MouseEvent) => void} onclick
 * @param {Props} [props]
 */
export function iconButton(name, label, onclick, props = {}) {
  return h('button', { type: 'button', class: 'icon-button', 'aria-label': label, title: label, onclick, ...props }, icon(name));
}

/** @type {(url: string) => string} */
let pictureUrl = (url) => url;

/** @param {typeof pictureUrl} locate returns the address from which a picture is loaded */
export function locatePictures(locate) {
  pictureUrl = locate;
}

/**
 * The picture of a user or a group, or its initials or symbol.
 *
 * @param {{id: string, name: string, portrait: string, symbol?: keyof typeof drawings}} person
 * @param {{online?: boolean, size?: 'small' | 'large'}} [options]
 */
export function avatar(person, { online = false, size } = {}) {
  const face = person.symbol ? icon(person.symbol) : initials(person.name);
  const el = h('span', { class: `avatar hue-${hue(person.id)}${size ? ` avatar-${size}` : ''}`, 'aria-hidden': 'true' },
    h('span', { class: 'avatar-letters' }, face), online && h('span', { class: 'dot' }));
  const src = webAddress(person.portrait);
  if (src) {
    const img = h('img', { src: pictureUrl(src), alt: '', referrerpolicy: 'no-referrer', onerror: () => img.remove() });
    el.prepend(img);
  }
  return el;
}

/** Inserts the texts and icons that index.html names in `data-…` attributes. @param {ParentNode} [root] */
export function applyTexts(root = document) {
  for (const el of root.querySelectorAll('[data-t]')) setText(el, t(el.getAttribute('data-t') ?? ''));
  for (const el of root.querySelectorAll('[data-t-label]')) {
    const text = t(el.getAttribute('data-t-label') ?? '');
    el.setAttribute('aria-label', text);
    if (el.matches('button')) el.setAttribute('title', text);
  }
  for (const el of root.querySelectorAll('[data-t-placeholder]')) el.setAttribute('placeholder', t(el.getAttribute('data-t-placeholder') ?? ''));
  for (const el of root.querySelectorAll('[data-icon]')) {
    if (!el.querySelector('.icon')) el.prepend(icon(/** @type {any} */ (el.getAttribute('data-icon'))));
  }
}

/** Announces a text to screen readers. @param {string} text */
export function announce(text) {
  const region = byId('announce', HTMLElement);
  region.append(h('p', {}, text));
  while (region.childElementCount > 5) region.firstElementChild?.remove();
}

/** @type {ReturnType<typeof setTimeout> | undefined} */
let toastTimer;

/** Shows a notice for a few seconds. Screen readers read it. @param {string} text */
export function toast(text) {
  const el = byId('toast', HTMLElement);
  setText(el, text);
  el.classList.add('shown');
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => {
    el.classList.remove('shown');
    el.textContent = '';
  }, 2500 + text.length * 60);
}
