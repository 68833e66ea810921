/**
 * The rows of a thread: dates, the divider above new messages, notices, and bubbles with their place in a block. Pure.
 */

import { daysAgo } from '../format.js';
import { areRecalledTogether } from './albums.js';
import { describe, isNotice } from './content.js';
import { hasMembers, progress } from './conversation.js';

/** @typedef {import('./types.js').Item} Item */

/**
 * `first` and `last`: place in a block of messages from one user. `newest`: the newest message of the user in a group,
 * below which its readers are displayed. `original`: the message that a reply quotes, if the thread has it.
 * `isHidden`: the line stands for a message of a blocked user. `album`: all photos of its album (albums.js).
 *
 * @typedef {{key: string, as: 'day', time: number}
 *   | {key: string, as: 'divider'}
 *   | {key: string, as: 'line', item: Item, what: import('./content.js').Description, isHidden?: boolean}
 *   | {key: string, as: 'bubble', item: Item, what: import('./content.js').Description,
 *      first: boolean, last: boolean, newest: boolean, original?: Item, album?: Bubble[], progress: '' | import('./conversation.js').Progress}} Row
 *
 * @typedef {Extract<Row, {as: 'bubble'}>} Bubble
 */

/** Messages of one user with a shorter distance form a block, ms. */
const TOGETHER = 3 * 60_000;

/**
 * @param {import('./types.js').Thread} thread
 * @param {import('./types.js').Conversation | undefined} conversation
 * @param {(item: Item) => boolean} [hides]
 * @returns {Row[]}
 */
export function rowsOf(thread, conversation, hides) {
  /** @type {Row[]} */
  const rows = [];
  /** @type {Bubble | null} */
  let previous = null; // of the same block, possibly
  /** @type {Bubble | null} */
  let newest = null;
  let day = NaN;
  const byId = new Map(thread.items.map((item) => [item.id, item]));
  for (const item of thread.items) {
    if (Number.isNaN(day) || daysAgo(item.time, day) !== 0) {
      previous = null;
      rows.push({ key: `day:${new Date(item.time).toDateString()}:${item.id || item.local}`, as: 'day', time: item.time });
    }
    day = item.time;
    if (item.id && item.id === thread.divider) {
      previous = null;
      rows.push({ key: 'divider', as: 'divider' });
    }
    const what = describe(item);
    const key = `m:${item.local ?? item.id}`;
    const isHidden = hides?.(item);
    if (isHidden || isNotice(item, what)) {
      previous = null;
      // The line of an album's last photo stands for all of them.
      const above = rows.at(-1);
      if (above?.as === 'line' && areRecalledTogether(above.item, item)) rows.pop();
      rows.push({ key, as: 'line', item, what, ...(isHidden && { isHidden }) });
      continue;
    }
    /** @type {boolean} */
    const joins = previous !== null && previous.item.from === item.from && item.time - previous.item.time < TOGETHER;
    if (joins && previous) previous.last = false;
    previous = {
      key, as: 'bubble', item, what, first: !joins, last: true, newest: false,
      progress: item.mine ? progress(conversation, item) : '',
    };
    if (what.quote?.id) previous.original = byId.get(what.quote.id);
    if (item.mine && item.state === 'sent' && hasMembers(item)) newest = previous;
    rows.push(previous);
  }
  if (newest) newest.newest = true;
  return rows;
}

/**
 * The range around a row that fits into a budget. It grows in both directions; its last row can exceed the budget.
 *
 * @param {number} length number of rows
 * @param {number} middle index of the row
 * @param {number} budget
 * @param {(index: number) => number} cost is called once for each row of the range
 * @returns {[number, number]} the first index, and the one after the last
 */
export function around(length, middle, budget, cost) {
  let [from, to] = [Math.max(0, middle), Math.max(0, middle)];
  for (let left = budget; left > 0 && to - from < length;) {
    const down = to < length && (from === 0 || to - middle <= middle - from);
    left -= cost(down ? to++ : --from);
  }
  return [from, to];
}
