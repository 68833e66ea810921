/**
 * Decides when the chat is drawn. Only the store's `change` causes a drawing. What is shown but not in the store, such
 * as the language, calls `store.notify`.
 */

import { listen } from '../base/events.js';
import { rememberFocus } from '../view/heir.js';

/** @typedef {Set<import('../model/store.js').Part>} Changed the parts of the store that have changed since the last drawing */

/** The changes of this time are drawn at once, ms. */
const GATHER = 10;
/** Dates change at midnight, ms. */
const CLOCK = 60_000;

export class Drawing {
  /** @type {Changed} */
  #changed = new Set();
  #isQueued = false;
  /** @type {(changed: Changed) => void} */
  #draw = () => {};

  /** @param {import('./assembly.js').Needs<'ui' | 'store' | 'root'>} needs */
  constructor({ ui, store, root }) {
    this.ui = ui;
    this.store = store;
    this.root = root;
  }

  /** @param {(changed: Changed) => void} draw */
  start(draw) {
    const { ui, store } = this;
    this.#draw = draw;
    listen(store, 'change', ({ part, key }) => {
      if (part !== 'thread' || key === store.open) this.#queue(part);
    });

    ui.addEventListener('layout', () => store.notify('list'));
    ui.links.addEventListener('gone', () => store.notify('thread'));
    ui.texts.addEventListener('change', () => store.notify());
    const clock = setInterval(() => store.notify('people'), CLOCK);
    ui.signal.addEventListener('abort', () => clearInterval(clock));
  }

  /** @param {import('../model/store.js').Part} part */
  #queue(part) {
    this.#changed.add(part);
    if (this.#isQueued) return;

    this.#isQueued = true;
    const draw = () => {
      this.#isQueued = false;
      this.flush();
    };
    setTimeout(() => this.ui.clicks.after(draw), GATHER);
  }

  /** Draws the changes that wait, for a caller that needs their elements now. */
  flush() {
    const changed = this.#changed;
    this.#changed = new Set();
    if (changed.has('all')) changed.add('people');
    if (changed.has('people')) changed.add('list').add('thread');
    if (changed.size === 0 || !this.root.isConnected) return;

    const { focused } = this.ui;
    const returnFocus = rememberFocus(this.ui);
    this.#draw(changed);
    const { activeElement, body } = this.root.ownerDocument;
    if (focused && !focused.isConnected && activeElement === body) returnFocus();
  }
}
