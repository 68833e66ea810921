/**
 * The notice that replaces the text field with the reason and the end of a restriction, or says that the other user is
 * blocked.
 *
 * A restriction is whatever keeps the user from writing, such as a mute (model/permission.js).
 */

import { KIND } from '../../model/conversation.js';
import { canWrite, restrictionOf } from '../../model/permission.js';
import { fill, h } from '../dom.js';

/** @typedef {import('../ui.js').Ui} Ui */
/** @typedef {import('../../model/store.js').Store} Store */
/** @typedef {import('../../model/types.js').Conversation} Conversation */

/**
 * @typedef {object} NoticeActions
 * @property {(user: string) => void} unblock
 * @property {((user: string) => void) | null} befriend sends a friend request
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
]);

/** @param {Store} store @param {Conversation} c @param {string} reason */
function textKey({ people }, c, reason) {
  if (c.kind === KIND.system) return 'thread.readonly';
  if (reason === 'not_member' && people.formerPartner(c)) return 'thread.ended';
  if (reason === 'not_member' && people.isUnavailable(c)) return 'thread.unavailable';
  if (reason === 'not_member' && c.last) return 'group.former';
  return TEXTS.get(reason) ?? 'thread.restricted';
}

/** @param {string} label @param {() => void} onclick */
const link = (label, onclick) => [' ', h('button', { type: 'button', class: 'link', onclick }, label)];

/** @param {Ui} ui @param {Store} store @param {Conversation} c @param {NoticeActions} actions */
function contentOf(ui, store, c, { unblock, befriend }) {
  const { t } = ui;
  const { people, rights } = store;
  const partner = people.partner(c);
  if (people.blocked.has(partner)) {
    const text = h('span', {}, t('thread.blocked', { name: people.peer(c).name }));
    return [text, ...(rights.mayBlock ? link(t('thread.unblock'), () => unblock(partner)) : [])];
  }

  const restriction = restrictionOf(store, c);
  if (!restriction || canWrite(store, c)) return [];

  const { reason, until } = restriction;
  const text = ui.withEnd(t(textKey(store, c, reason)), 'thread.until', until);
  // The application can replace this notice, for example with a link to its login.
  if (reason === 'out_of_scope') return [h('slot', { name: 'read-only' }, text)];
  if (reason === 'not_friends' && befriend) return [text, ...link(t('friend.ask'), () => befriend(partner))];
  return [text];
}

/**
 * Shows the text field, the notice, or both. A hidden field keeps its draft.
 * @param {Ui} ui
 * @param {Store} store
 * @param {Conversation} c
 * @param {NoticeActions} actions
 */
export function drawRestriction(ui, store, c, actions) {
  const { byId } = ui;
  const composer = byId('composer', HTMLElement);
  const hasField = canWrite(store, c);
  if (!hasField && composer.contains(ui.focused)) byId('log', HTMLElement).focus({ preventScroll: true });
  composer.hidden = !hasField;

  const notice = byId('notice', HTMLElement);
  const content = contentOf(ui, store, c, actions);
  const renderKey = JSON.stringify([
    c.key,
    content.map((part) => (typeof part === 'string' ? part : part.textContent)),
  ]);
  if (notice.dataset.sign === renderKey) return;
  notice.dataset.sign = renderKey;
  notice.hidden = content.length === 0;
  fill(notice, content);
}
