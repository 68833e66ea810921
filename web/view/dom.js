/**
 * Creates elements. Texts always become text nodes, so messages cannot contain HTML.
 */

import { drawings } from './icons.js';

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

/**
 * Replaces the children of an element. The focus stays on the control with the same `data-focus`, or in its dialog.
 * @param {import('./ui.js').Ui} ui
 * @param {HTMLElement} el
 * @param {...Child} children
 */
export function refill(ui, el, ...children) {
  const hadFocus = el.contains(ui.focused);
  const name = ui.focused?.getAttribute('data-focus') ?? '';
  fill(el, ...children);
  if (!hadFocus) return;
  const next =
    el.querySelector(`[data-focus="${CSS.escape(name)}"]`) ??
    (el.closest('dialog') ?? el.parentElement)?.querySelector('button');
  /** @type {HTMLElement | null | undefined} */ (next)?.focus({ preventScroll: true });
}

/** Makes these the children of `el`. Those that are in their place are not moved. @param {Element} el @param {Element[]} children */
export function arrange(el, children) {
  const wanted = new Set(children);
  for (const child of [...el.children]) if (!wanted.has(child)) child.remove();

  let at = el.firstElementChild;
  for (const child of children) {
    if (child === at) at = at.nextElementSibling;
    else el.insertBefore(child, at);
  }
}

/** Changes the text only if it differs, so that screen readers do not repeat it. @param {Element} el @param {string} text */
export function setText(el, text) {
  if (el.textContent !== text) el.textContent = text;
}

const SVG = 'http://www.w3.org/2000/svg';

/** An element of a drawing. @param {string} tag @param {Record<string, string>} attributes @param {...Element} children */
export function svg(tag, attributes, ...children) {
  const el = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) el.setAttribute(name, value);
  el.append(...children);
  return el;
}

/** @param {keyof typeof drawings | string[]} symbol the name of a common icon, or the paths of a feature's own */
export function icon(symbol) {
  const isCommon = typeof symbol === 'string';
  const paths = (isCommon ? drawings[symbol] : symbol).map((d) => svg('path', { d }));
  return svg('svg', { viewBox: '0 0 24 24', class: isCommon ? `icon icon-${symbol}` : 'icon', 'aria-hidden': 'true' }, ...paths);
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

/**
 * Moves the focus to an element, and scrolls a list so that it is visible. The browser would also scroll the page around the chat.
 *
 * @param {HTMLElement | null | undefined} el
 * @param {Element} list
 */
export function focusIn(el, list) {
  el?.focus({ preventScroll: true });
  reveal(el, list);
}

/** Scrolls a list, and nothing else, so that an element is visible. @param {Element | null | undefined} el @param {Element} list */
export function reveal(el, list) {
  if (!el) return;
  const inner = el.getBoundingClientRect();
  const outer = list.getBoundingClientRect();
  if (inner.top < outer.top) list.scrollTop -= outer.top - inner.top;
  else if (inner.bottom > outer.bottom) list.scrollTop += Math.min(inner.bottom - outer.bottom, inner.top - outer.top);
}

/**
 * Makes the children of an element equal to those of another. What is equal stays, with its selection and its scroll position.
 * Listeners are not copied.
 *
 * @param {Node} old
 * @param {Node} wanted
 */
export function morph(old, wanted) {
  const children = [...wanted.childNodes];
  children.forEach((child, i) => {
    const own = old.childNodes[i];
    if (!own) old.appendChild(child);
    else if (own instanceof Text && child instanceof Text && child.data.startsWith(own.data)) own.appendData(child.data.slice(own.length));
    else if (own instanceof Element && own.cloneNode().isEqualNode(child.cloneNode())) morph(own, child);
    else own.replaceWith(child);
  });
  while (old.childNodes.length > children.length) old.lastChild?.remove();
}
