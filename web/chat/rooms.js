/**
 * Tells the user why a chatroom has ended, and enters it again after a ban. `target` is the id of a chatroom.
 * `page.store.only` is the key of the one conversation to which an embedded chat is limited, or ''.
 */

import { listen } from '../base/events.js';
import { keyOf, KIND, parseKey } from '../model/conversation.js';

/** @typedef {import('./assembly.js').Needs<'ui' | 'host' | 'store' | 'rooms' | 'memory' | 'navigation'>} Needs */

/** @param {Needs} page @param {string} target */
const nameOf = ({ store }, target) => store.people.peer({ kind: KIND.room, target }).name;

/**
 * Why the user is outside a chatroom, and until when, if that is known.
 *
 * @param {Needs} page
 * @param {string} target
 * @param {string} cause the `code` of `Rights.whyOutside`
 */
export function explainOutside(page, target, cause) {
  const { ui, store, rooms } = page;
  const why = store.rights.whyOutside(target, cause);
  if (!why) return undefined;

  const end = cause === 'banned' ? rooms.bans.endOf(target) : undefined;
  return { text: ui.withEnd(ui.t(why.key, { name: nameOf(page, target) }), 'thread.until', end), isFinal: why.isFinal };
}

/** @param {Needs} page @param {string} target @param {string} reason */
function ended(page, target, reason) {
  const { ui } = page;
  ui.toast(explainOutside(page, target, reason)?.text ?? ui.t('room.ended', { name: nameOf(page, target) }));
  if (page.store.only === keyOf(KIND.room, target)) page.host.roomEnded?.(reason);
  else if (!page.store.open) page.navigation.close();
}

/**
 * In a list, the chatroom returns without replacing the open conversation.
 * @param {Needs} page
 * @param {string} target
 */
async function enterAgain(page, target) {
  const { ui } = page;
  if (page.store.only === keyOf(KIND.room, target)) page.host.roomAdmits?.();
  else if (!page.store.only) await page.rooms.join(target, { create: false });
  ui.toast(ui.t('room.unbanned', { name: nameOf(page, target) }));
}

/** @param {Needs} page */
export function followRooms(page) {
  const { rooms } = page;
  listen(rooms, 'end', ({ target, reason }) => ended(page, target, reason));
  listen(rooms.bans, 'changed', (target) => ended(page, target, 'banned'));
  // The user has not asked for this attempt, so its failure needs no notice.
  listen(rooms.bans, 'lifted', (target) => enterAgain(page, target).catch(() => {}));
}

/**
 * Leaves the chatroom that was the only conversation. Only members can write there, so the messages that wait for it
 * are sent first.
 *
 * @param {Needs} page
 * @param {string} key
 */
export function leaveWhenSent(page, key) {
  const { store, rooms, ui } = page;

  function check() {
    const isWanted = key === page.store.only;
    const isSending = store.threads.get(key)?.items.some(({ state }) => state === 'sending');
    if (isSending && !isWanted) return;

    store.removeEventListener('change', check);
    if (isWanted) return;
    rooms.leave(parseKey(key).target).catch(() => {});
  }

  store.addEventListener('change', check, { signal: ui.signal });
  check();
}
