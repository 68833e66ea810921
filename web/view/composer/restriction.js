/**
 * The notice that replaces the text field with the reason and the end of a restriction, or says that the other user is
 * blocked.
 *
 * A restriction is whatever keeps the user from writing, such as a mute (model/permission.js).
 */

import { KIND } from '../../model/conversation.js';
import { canWrite, restrictionOf } from '../../model/permission.js';
import { fill, h } from '../dom.js';
import { drawer } from '../draw.js';

/** @typedef {import('../ui.js').Ui} Ui */
/** @typedef {import('../../model/store.js').Store} Store */
/** @typedef {import('../../model/types.js').Conversation} Conversation */

/**
 * @typedef {object} NoticeActions
 * @property {(user: string) => void} unblock
 * @property {() => boolean} hasFriends
 * @property {(user: string) => void} befriend sends a friend request
 *
 * @typedef {{text: string, user: string, reason: string, hasButton: boolean}} Notice
 */

/** The key of the text for each reason. */
const TEXTS = new Map([
  ['banned', 'thread.banned'],
  ['muted', 'thread.muted'],
  ['not_friends', 'thread.friends'],
  ['not_member', 'error.not_member'],
  ['out_of_scope', 'thread.watching'],
  ['policy_daily_writes', 'error.policy_daily_writes'],
  ['policy_new_chats', 'error.policy_new_chats'],
  ['read_only', 'thread.closed'],
  ['reader', 'thread.reader'],
]);

/** @param {Store} store @param {Conversation} c @param {string} reason */
function textKey({ people }, c, reason) {
  if (c.kind === KIND.system) return 'thread.readonly';
  if (reason === 'not_member' && people.formerPartner(c)) return 'thread.ended';
  if (reason === 'not_member' && people.isUnavailable(c)) return 'thread.unavailable';
  if (reason === 'not_member' && c.last) return 'group.former';
  return TEXTS.get(reason) ?? 'thread.restricted';
}

/** @param {Ui} ui @param {Store} store @param {Conversation} c @param {NoticeActions} actions @returns {Notice | null} */
function noticeValues(ui, store, c, actions) {
  const { t } = ui;
  const { people, rights } = store;
  const user = people.partner(c);
  if (people.blocked.has(user)) {
    const text = t('thread.blocked', { name: people.peer(c).name });
    return { text, user, reason: 'blocking', hasButton: rights.mayBlock };
  }

  const restriction = restrictionOf(store, c);
  if (!restriction || canWrite(store, c)) return null;

  const { reason, until } = restriction;
  const text = ui.withEnd(t(textKey(store, c, reason)), 'thread.until', until);
  return { text, user, reason, hasButton: reason === 'not_friends' && actions.hasFriends() };
}

/** @param {Ui} ui @param {Notice} notice @param {NoticeActions} actions */
function contentOf({ t }, { text, user, reason, hasButton }, { unblock, befriend }) {
  /** @param {string} key @param {(user: string) => void} action */
  const link = (key, action) =>
    hasButton ? [' ', h('button', { type: 'button', class: 'link', onclick: () => action(user) }, t(key))] : [];

  if (reason === 'blocking') return [h('span', {}, text), ...link('thread.unblock', unblock)];
  // The application can replace this notice, for example with a link to its login.
  if (reason === 'out_of_scope') return [h('slot', { name: 'read-only' }, text)];
  return [text, ...link('friend.ask', befriend)];
}

/**
 * Returns the function that shows the text field, the notice, or both. A hidden field keeps its draft.
 * @param {Ui} ui
 * @param {Store} store
 * @param {NoticeActions} actions
 */
export function restrictionView(ui, store, actions) {
  const { byId } = ui;
  const draw = drawer(ui, (/** @type {{hasField: boolean, notice: Notice | null}} */ { hasField, notice }) => {
    const composer = byId('composer', HTMLElement);
    if (!hasField && composer.contains(ui.focused)) byId('log', HTMLElement).focus({ preventScroll: true });
    composer.hidden = !hasField;

    const place = byId('notice', HTMLElement);
    place.hidden = !notice;
    fill(place, notice && contentOf(ui, notice, actions));
  });

  return () => {
    const c = store.conversations.get(store.open);
    if (c) draw({ hasField: canWrite(store, c), notice: noticeValues(ui, store, c, actions) });
  };
}
