/**
 * Folds tall messages where many people write, so that one message cannot push all others off the screen.
 *
 * bubble.css limits the height of a bubble, whatever makes it tall. This module adds a button that unfolds it, if the
 * limit cuts something off.
 */

import { hasMembers, KIND } from '../../model/conversation.js';
import { h } from '../dom.js';

/** A bubble is not folded for less than this, px. */
const TOLERANCE = 2;

/** @typedef {'' | 'group' | 'live'} Fold the limit of a bubble's height. `live`: the lower one of chatrooms */

/**
 * The streamed answer of a bot is meant to be seen whole.
 *
 * @param {import('../../model/types.js').Item} item
 * @param {import('./types.js').Scene} scene
 * @returns {Fold}
 */
export function foldOf(item, { ui, people }) {
  // Chatrooms have no streams, but any sender can claim one.
  if (item.kind === KIND.room) return 'live';
  if (item.streamed || item.unfinished) return '';
  if (ui.site.isCompact) return 'live';
  return hasMembers(item) && !people.partner(item) ? 'group' : '';
}

export class Folds {
  /** Keys of the rows that the user has unfolded. @type {Set<string>} */
  #unfolded = new Set();
  /** The key of the row of each bubble. @type {WeakMap<Element, string>} */
  #keys = new WeakMap();
  #observer = new ResizeObserver((entries) => {
    // A size must not change while the browser reports sizes.
    requestAnimationFrame(() => entries.forEach(({ target }) => this.#measure(target)));
  });
  #keepPlace;

  /** @param {import('../ui.js').Ui} ui @param {() => void} keepPlace is called before a message grows */
  constructor(ui, keepPlace) {
    this.ui = ui;
    this.#keepPlace = keepPlace;
    ui.signal.addEventListener('abort', () => this.#observer.disconnect());
  }

  /** Another conversation is shown. */
  clear() {
    this.#unfolded.clear();
    this.#observer.disconnect();
  }

  /** Limits the height of a new bubble. @param {Element} bubble @param {string} key of its row @param {Fold} fold */
  add(bubble, key, fold) {
    if (!fold || this.#unfolded.has(key)) return;

    bubble.classList.add('limited');
    bubble.classList.toggle('limited-live', fold === 'live');
    // The keyboard and the browser's search can scroll to what is cut off. That unfolds the bubble.
    bubble.addEventListener('scroll', () => {
      if (bubble.scrollTop > 0) this.#unfold(bubble);
    });
    this.#keys.set(bubble, key);
    this.#observer.observe(bubble);
  }

  /**
   * Adds or removes the button. It covers the end of the bubble, so that it changes no height.
   * @param {Element} bubble
   */
  #measure(bubble) {
    if (!bubble.isConnected) return this.#observer.unobserve(bubble);

    const button = bubble.querySelector('.unfold');
    // Large emoji and tall letters can also reach beyond a bubble that is below its limit.
    const isAtLimit = bubble.clientHeight + TOLERANCE >= parseFloat(getComputedStyle(bubble).maxHeight);
    if (!isAtLimit || bubble.scrollHeight <= bubble.clientHeight + TOLERANCE) return button?.remove();
    if (button) return;

    const onclick = () => this.#unfold(bubble);
    bubble.classList.add('foldable');
    bubble.prepend(h('button', { type: 'button', class: 'link unfold', onclick }, this.ui.t('more')));
  }

  /** @param {Element} bubble */
  #unfold(bubble) {
    const button = bubble.querySelector('.unfold');
    if (button === this.ui.focused) bubble.closest('li')?.focus({ preventScroll: true });
    this.#keepPlace();
    this.#unfolded.add(this.#keys.get(bubble) ?? '');
    this.#observer.unobserve(bubble);
    bubble.classList.remove('limited', 'limited-live');
    button?.remove();
  }
}
