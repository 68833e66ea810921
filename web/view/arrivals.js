/**
 * Tells the user of a new message: with a sound, to screen readers, and with a notification if the tab is in the
 * background.
 */

import { listen } from '../base/events.js';
import { fullName } from '../format.js';
import { KIND } from '../model/conversation.js';
import { markedPreview } from './preview.js';

/**
 * @typedef {import('../chat/assembly.js').Needs<'ui' | 'host' | 'store' | 'chat' | 'alerts' | 'reading' |
 *   'navigation' | 'contacts' | 'features'>} Needs
 */

/** How long the name of a new sender is awaited, ms. */
const NAME_WAIT = 500;
/** A notification waits this long, because the user may be reading in another tab, ms. */
const READ_WAIT = 800;
/** How long the recall of a message is watched for, ms. It outlasts the announcement. */
const RECALL_WAIT = 30_000;

/** @param {Needs} page */
export function announceArrivals(page) {
  listen(page.chat.receiving, 'arrived', ({ message, key }) => {
    // A block stops only private messages. Those in groups arrive silently.
    if (page.store.people.blocked.has(message.from)) return;
    if (page.store.only && key !== page.store.only) return;
    if (page.features.all.some((feature) => feature.announces?.(message))) return;

    const delay = page.store.people.knows(message.from) ? 0 : NAME_WAIT;
    setTimeout(announce, delay, page, message, key, recallOf(page.ui, message.id));
  });
}

/** A signal that aborts when a message is recalled. @param {EventTarget} ui @param {string} id */
function recallOf(ui, id) {
  const recall = new AbortController();
  const listener = (/** @type {Event} */ e) => /** @type {CustomEvent} */ (e).detail === id && recall.abort();
  ui.addEventListener('recall', listener);
  setTimeout(() => ui.removeEventListener('recall', listener), RECALL_WAIT);
  return recall.signal;
}

/**
 * @param {Needs} page
 * @param {import('../model/types.js').Message} m
 * @param {string} key
 * @param {AbortSignal} recalled
 */
async function announce(page, m, key, recalled) {
  const { ui, store, alerts } = page;
  const c = store.conversations.get(key);
  // A muted conversation (`dnd`) still announces a mention of the user, and messages of members whom the user follows.
  const isMuted = c?.dnd && c.mention !== m.id && !(await page.contacts.loaded?.hosted.follows(key, m.from));
  if (!c || isMuted || recalled.aborted || ui.signal.aborted) return;

  if (ui.has('sound') && (key !== store.open || page.reading.attention() !== 'reading')) alerts.sound();

  const { name, about } = store.people.peer(c);
  // The text names the sender anyway. So a chat with one other party adds only what it is about, if anything.
  const group = m.kind === KIND.system || store.people.partner(c) ? about : name;
  ui.announce(
    ui.t(group ? 'arrived.group' : 'arrived', {
      name: store.people.name(m.from, key),
      group: group ?? '',
      text: markedPreview(ui, m, store.people),
    }),
    recalled,
  );

  if (ui.has('notifications') && !document.hasFocus()) setTimeout(() => notify(page, c), READ_WAIT);
}

/**
 * Shows the newest message of a conversation, unless that was read meanwhile.
 * @param {Needs} page
 * @param {import('../model/types.js').Conversation} c
 */
function notify(page, c) {
  const { ui } = page;
  const { people } = page.store;
  const m = c.last;
  if (!m || m.mine || m.recalled || people.blocked.has(m.from)) return;
  if (!c.unread || document.hasFocus() || ui.signal.aborted) return;

  const text = markedPreview(ui, m, people);
  const peer = people.peer(c);
  const body = m.from === peer.id ? text : ui.t('list.from', { name: people.name(m.from, c.key), text });
  page.alerts.notify(c, fullName(peer), body, () => {
    page.host.reveal();
    page.ui.closeAll();
    page.navigation.open(c.key, 'field');
    page.navigation.showNotified();
  });
}
