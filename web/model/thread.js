/**
 * The messages of a conversation, in order and each of them once. Pure.
 */

/** @typedef {import('./types.js').Message} Message */
/** @typedef {import('./types.js').Item} Item */
/** @typedef {import('./types.js').Thread} Thread */

let seq = 0;

/** Orders messages without an id. */
export const nextSeq = () => ++seq;

/** @param {string} key @returns {Thread} */
export function emptyThread(key) {
  return { key, items: [], loaded: false, more: false, loading: '', divider: '' };
}

/**
 * Adds a message, or updates the one with the same id.
 *
 * @param {Thread} thread
 * @param {Message} m
 */
export function putMessage(thread, m) {
  const item = thread.items.find((i) => i.id === m.id);
  if (!item) {
    thread.items.push({ ...m, state: 'sent', seq: nextSeq() });
    return;
  }
  const { recalled } = item; // a page of the history can be older than the recall
  Object.assign(item, m, { state: 'sent', error: undefined, cached: undefined, unfinished: m.unfinished });
  if (recalled) Object.assign(item, { recalled: true, content: {} });
}

/**
 * Sorts by id. Messages that are being sent come last, because they get their ids later. A failed message stays
 * where it was when it failed.
 *
 * @param {Thread} thread
 */
export function sortThread(thread) {
  thread.items.sort((a, b) => {
    const [x, y] = [place(a), place(b)];
    if (x !== y) return x < y ? -1 : 1;
    if (!a.id !== !b.id) return a.id ? -1 : 1;
    return a.seq - b.seq;
  });
}

/** @param {Item} item */
const place = (item) => item.id || (item.state === 'failed' ? item.after ?? '' : '\uffff');

/** Keeps the newest messages, and those that are not sent. @param {Thread} thread @param {number} kept */
export function dropOldest(thread, kept) {
  const excess = thread.items.length - kept;
  if (excess <= 0) return;
  thread.items = thread.items.filter((item, at) => at >= excess || item.state !== 'sent');
  thread.more = true;
  delete thread.oldestHidden;
}

/** The id before which the history continues. A whole page can consist of messages that are not shown. @param {Thread} thread */
export function oldestId({ items, oldestHidden }) {
  const shown = items.find((i) => i.state === 'sent')?.id;
  return shown && !(oldestHidden && oldestHidden < shown) ? shown : oldestHidden;
}

/** The newest id. @param {Thread} thread */
export const newestId = (thread) => thread.items.findLast((i) => i.id)?.id ?? '';

/**
 * The message above which the divider belongs, or ''.
 *
 * @param {Thread} thread
 * @param {import('./types.js').Conversation | undefined} c
 */
export function dividerOf(thread, c) {
  if (!c?.unread) return '';
  const known = c.firstUnread && thread.items.find((i) => i.id >= c.firstUnread && isCounted(i));
  if (known) return known.id;
  return thread.detached ? '' : firstUnread(thread, c.unread);
}

/**
 * Whether the thread reaches back to the first unread message.
 *
 * @param {Thread} thread
 * @param {import('./types.js').Conversation} c
 */
export function hasAllUnread({ items, more }, c) {
  if (!more || !c.unread) return true;
  return c.firstUnread ? items.some((i) => i.id && i.id <= c.firstUnread) : items.filter(isCounted).length >= c.unread;
}

/** @param {Item} m */
const isCounted = (m) => !m.mine && m.id !== '' && m.counted !== false && !m.recalled && !m.unfinished;

/**
 * The first of the newest `unread` messages from others, or ''.
 *
 * @param {Thread} thread
 * @param {number} unread
 */
export function firstUnread(thread, unread) {
  let first = '';
  for (let i = thread.items.length - 1; i >= 0 && unread > 0; i--) {
    const m = thread.items[i];
    if (!isCounted(m)) continue;
    first = m.id;
    unread--;
  }
  return first;
}
