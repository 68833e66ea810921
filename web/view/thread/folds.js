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
  reset() {
    this.#unfolded.clear();
    this.#observer.disconnect();
  }

  /**
   * Limits the height of a new row. The streamed answer of a bot and the site's own drawings are meant to be seen
   * whole.
   *
   * @param {HTMLElement} li
   * @param {import('../../model/rows.js').Bubble} row
   * @param {import('../../model/people.js').People} people
   */
  add(li, { key, item }, people) {
    const bubble = li.querySelector('.album-caption, .bubble:not(.bubble-own, .bubble-album)');
    const isRoomLike = item.kind === KIND.room || this.ui.site.isCompact;
    const hasManyWriters = isRoomLike || (hasMembers(item) && !people.partner(item));
    // Chatrooms have no streams, but any sender can claim one.
    const isStreamed = (item.streamed || item.unfinished) && item.kind !== KIND.room;
    if (!bubble || !hasManyWriters || isStreamed || this.#unfolded.has(key)) return;

    bubble.classList.add('limited');
    bubble.classList.toggle('limited-live', isRoomLike);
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
