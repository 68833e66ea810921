/**
 * Lets the application draw the messages of its own classes.
 *
 * Its nodes are children of the element, and a slot shows each in its bubble. The application's style sheets therefore
 * apply to them.
 */

import { cardOf } from '../../sdk/js/host/content.js';
import { classOf } from '../model/classes.js';
import { h } from '../view/dom.js';

/** @typedef {import('../model/types.js').Message} Message */

/** Begins the name of each slot. */
const SLOT = 'hongyan-message-';

export class Renderers {
  /** @type {Record<string, import('./types.js').Renderer>} */
  #table = {};
  /** The children of the element, by their slots. @type {Map<HTMLSlotElement, {child: HTMLElement, removed(): void}>} */
  #children = new Map();
  #count = 0;

  /** @param {Element} element @param {HTMLElement} frame @param {AbortSignal} signal */
  constructor(element, frame, signal) {
    this.element = element;

    // A child ends with the bubble that shows it.
    const observer = new MutationObserver(() => this.#remove((slot) => !frame.contains(slot)));
    observer.observe(frame, { childList: true, subtree: true });

    // A copy of an element has the children of the original.
    for (const child of element.querySelectorAll(`:scope > [slot^="${SLOT}"]`)) child.remove();

    // Libraries that update a page from new HTML remove the children, so put them back.
    const keeper = new MutationObserver(() => {
      const removed = [...this.#children.values()].filter(({ child }) => child.parentNode !== element);
      element.append(...removed.map(({ child }) => child));
    });
    keeper.observe(element, { childList: true });

    signal.addEventListener('abort', () => {
      observer.disconnect();
      keeper.disconnect();
      this.#remove(() => true);
    });
  }

  /** @param {Record<string, import('./types.js').Renderer>} table by class */
  use(table) {
    this.#table = table;
  }

  /** @param {(slot: HTMLSlotElement) => boolean} isGone */
  #remove(isGone) {
    for (const [slot, { child, removed }] of this.#children) {
      if (!isGone(slot)) continue;
      this.#children.delete(slot);
      child.remove();
      try {
        removed();
      } catch (error) {
        console.error(error);
      }
    }
  }

  /** @param {Message} m */
  draws(m) {
    return !m.recalled && !classOf(m)?.hasState && !cardOf(m) && Object.hasOwn(this.#table, m.type);
  }

  /** What a renderer can show of a message, as a value; '' if it has none. @param {Message & {expansion?: object}} m */
  input(m) {
    return this.draws(m) ? JSON.stringify([m.id, m.content, m.expansion, m.edited, m.unfinished]) : '';
  }

  /** @param {Message} m @returns {HTMLElement | null} */
  draw(m) {
    const node = this.#call('render', m);
    if (!node) return null;

    this.#count += 1;
    const name = `${SLOT}${this.#count}`;
    const slot = h('slot', { name });
    const child = h('div', { slot: name }, node);
    // The table and the message can change before the node is removed.
    const renderer = this.#table[m.type];
    const message = /** @type {import('./types.js').Message} */ ({ ...m });
    this.#children.set(slot, { child, removed: () => renderer.removed?.(node, message) });
    this.element.append(child);
    return slot;
  }

  /** @param {Message} m */
  preview(m) {
    const line = this.#call('preview', m);
    return typeof line === 'string' ? line : '';
  }

  /**
   * Calls a function of the message's renderer. Other users choose the content, so an exception is logged, and affects
   * only this message.
   * @param {'render' | 'preview'} name
   * @param {Message} m
   */
  #call(name, m) {
    try {
      const result = this.draws(m) ? this.#table[m.type][name]?.(/** @type {any} */ ({ ...m })) : null;
      if (result instanceof Promise)
        throw new TypeError(`${name} of ${m.type} has returned a promise. It cannot be async`);
      return result;
    } catch (error) {
      console.error(error);
      return null;
    }
  }
}
