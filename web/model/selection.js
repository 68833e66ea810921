/**
 * Which messages of a thread the user has selected. Pure.
 *
 * A selection holds ids. So a message that is recalled, deleted or hidden meanwhile leaves it, because it is no longer
 * among the *candidates*: the messages that can be selected, in the order of their thread.
 */

import { isHidden } from './blocked.js';
import { isOmitted } from './classes.js';
import { isNotice } from './content.js';

/** @typedef {import('./types.js').Item} Item */

/** Each message is a request of its own, for each conversation to which it is forwarded. */
export const MAX_SELECTED = 100;

/** @param {Item} item @param {import('./people.js').People} people */
export const isSelectable = (item, people) =>
  item.state === 'sent' &&
  !item.unfinished &&
  !item.recalled &&
  !isNotice(item) &&
  !isOmitted(item) &&
  !isHidden(item, people);

export class Selection {
  /** @type {Set<string>} */
  #ids = new Set();
  /** A range begins at the messages that were toggled last, and is added to the ids of that moment. */
  #start = { items: /** @type {Item[]} */ ([]), ids: this.#ids };
  #candidates;

  /** @param {() => Item[]} candidates */
  constructor(candidates) {
    this.#candidates = candidates;
  }

  get items() {
    return this.#candidates().filter(({ id }) => this.#ids.has(id));
  }

  /** @param {Item[]} items a message, or the photos of an album */
  stateOf(items) {
    const count = items.filter(({ id }) => this.#ids.has(id)).length;
    if (count === 0) return 'off';
    return count === items.length ? 'on' : 'mixed';
  }

  /** @param {Item[]} items @returns {boolean} false: that would be too many, so nothing has changed */
  toggle(items) {
    const ids = new Set(this.#ids);
    const isOn = this.stateOf(items) === 'on';
    for (const { id } of items) {
      if (isOn) ids.delete(id);
      else ids.add(id);
    }
    if (!this.#take(ids)) return false;

    this.#start = { items, ids };
    return true;
  }

  /** Selects the range up to these messages, instead of the previous range. @param {Item[]} items @returns {boolean} as `toggle` */
  extendTo(items) {
    const ends = new Set([...this.#start.items, ...items].map(({ id }) => id));
    const ids = this.#candidates().map(({ id }) => id);
    const from = ids.findIndex((id) => ends.has(id));
    const to = ids.findLastIndex((id) => ends.has(id));
    return this.#take(new Set([...this.#start.ids, ...ids.slice(from, to + 1)]));
  }

  /** @param {Set<string>} ids */
  #take(ids) {
    if (this.#candidates().filter(({ id }) => ids.has(id)).length > MAX_SELECTED) return false;
    this.#ids = ids;
    return true;
  }
}
