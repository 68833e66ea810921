/**
 * The menu of a message. That of an album is about all its photos, and what needs one message takes the first.
 */

import { otherReactions, pollOf } from '../../../sdk/js/host/polls.js';
import { answerOf } from '../../../sdk/js/host/content.js';
import { itemsOf } from '../../model/albums.js';
import { classOf } from '../../model/classes.js';
import { describe } from '../../model/content.js';
import { KIND } from '../../model/conversation.js';
import { hasLongFraction, hasRoundedNumber } from '../../model/fields.js';
import { textOf } from '../../model/replies.js';
import { copyText } from '../clipboard.js';
import { h, icon } from '../dom.js';
import { siteActions } from '../menu.js';
import { linkOf } from './bodies.js';

/**
 * @typedef {import('../ui.js').Ui} Ui
 * @typedef {import('../menu.js').Action} Action
 * @typedef {import('../../model/rows.js').Row} Row
 * @typedef {import('../../model/types.js').Item} Item
 * @typedef {import('./types.js').MessageActions} MessageActions
 */

const REACTIONS = ['👍', '❤️', '😂', '😮', '😢', '🙏'];

/**
 * Whether a message has failed because its receiver is not a friend.
 * @param {Item} item
 * @param {MessageActions} actions
 */
export const needsFriend = (item, actions) =>
  item.error === 'not_friends' && item.kind === KIND.private && actions.hasCards();

/** Whether the node has stored a message, with all its text. @param {Item} item */
const isComplete = (item) => item.state === 'sent' && !item.unfinished;

/** Whether the chat can send the content of a message again. @param {Item} item */
const canRepeat = (item) =>
  describe(item).as !== 'unknown' && !classOf(item)?.isRecord && !hasRoundedNumber(item.content);

/** @param {Ui} ui @param {Item} item */
export const isForwardable = (ui, item) =>
  isComplete(item) && !item.recalled && canRepeat(item) && !ui.links.isGone(linkOf(describe(item)));

/** @param {Ui} ui @param {{kind: number}} place a message, or the conversation of messages */
export const isRemovable = (ui, place) => place.kind !== KIND.room && ui.has('delete');

/** A photo as if it were in no album. @param {Row} row @returns {Row} */
export const alone = (row) => (row.as === 'bubble' && row.album ? { ...row, album: undefined } : row);

/** @param {Ui} ui @param {Row} row @param {MessageActions} actions */
export const actionsOf = (ui, row, actions) => [...entries(ui, row, actions)];

/** Each drawing asks this, so it stops at the first entry. @param {Ui} ui @param {Row} row @param {MessageActions} actions */
export function hasActions(ui, row, actions) {
  const canCopy = row.as === 'bubble' && row.what.as === 'text';
  return canCopy || !entries(ui, alone(row), actions).next().done;
}

/** @param {Ui} ui @param {Row} row @param {MessageActions} actions @returns {Generator<Action>} */
function* entries(ui, row, actions) {
  // Any client can send a notice, so others can report and delete it.
  if (row.as === 'line' && row.item.state === 'sent') yield* actions.menuEntries([row.item]);
  if (row.as !== 'bubble') return;

  const { item, what } = row.album?.[0] ?? row;
  const items = itemsOf(row);
  /** @type {(key: string, symbol: Action['icon'], run: (item: Item) => void, danger?: boolean) => Action} */
  const entry = (key, symbol, run, danger = false) => ({
    label: ui.t(key),
    icon: symbol,
    danger,
    run: () => run(item),
  });

  const delivered = items.filter(isComplete);
  const isSent = delivered.length === items.length;
  const uploading = items.filter(({ upload }) => upload);
  const isKnown = what.as !== 'unknown';
  const hasAudience = !(item.to_users?.length && actions.rights().forbids('directed'));
  const canQuote = isSent && hasAudience && (isKnown || ui.renderers?.draws(item));
  if (canQuote && actions.canWrite() && ui.has('reply')) yield entry('message.reply', 'reply', actions.reply);
  if (what.as === 'text') yield entry('message.copy', 'copy', () => copyText(ui, textOf(item) ?? ''));

  const isRecord = isKnown && classOf(item)?.isRecord;
  const isChangeable = (/** @type {Item} */ one) => one.mine && !one.locked && actions.canChange(one);
  const canChange = !isRecord && delivered.length > 0 && delivered.every(isChangeable);
  const recall = canChange && ui.has('recall') && entry('message.recall', 'undo', () => actions.recall(items), true);

  if (row.progress === 'failed') {
    if (needsFriend(item, actions)) yield entry('friend.ask', 'invite', actions.befriend);
    yield entry('retry', 'retry', actions.retry);
    yield entry('message.delete', 'trash', actions.drop, true);
  } else if (recall && !isSent) yield recall;
  else if (uploading.length) yield entry('cancel', 'close', () => uploading.forEach(actions.drop));
  if (!isSent) return;

  const canForward = items.some((one) => isForwardable(ui, one)) && actions.canForward();
  if (canForward) yield entry('message.forward', 'forward', () => actions.forward(items));

  const isInRoom = item.kind === KIND.room;
  const canAmend = !isInRoom && actions.canWrite();
  const canEdit =
    canAmend && canChange && item.origin !== 'server' && canRepeat(item) && !hasLongFraction(item.content);
  if (what.as === 'text' && canEdit && !answerOf(item) && !pollOf(item) && ui.has('edit'))
    yield entry('message.edit', 'compose', actions.edit);

  const isInGroup = actions.isInGroup(item);
  if (!item.mine && (isInGroup || isInRoom) && actions.hasCards()) yield entry('card', 'person', actions.card);
  if (item.mine && isInGroup) yield entry('readers.show', 'eye', () => actions.readers(items[items.length - 1]));
  if (otherReactions(item).length && ui.has('reactions')) yield entry('reactions.show', 'smile', actions.reactors);
  if (recall) yield recall;
  if (isRemovable(ui, item)) yield entry('message.remove', 'trash', () => actions.remove(items), true);

  // The application knows no albums.
  yield* siteActions(ui.site.messageActions(row.item));
  yield* actions.menuEntries(items);
  if (!canAmend || !ui.has('reactions')) return;
  yield* REACTIONS.map((emoji) => ({ label: emoji, run: () => actions.react(item, emoji) }));
}

/** The button that opens the menu. @param {import('./types.js').RowContext} context */
export function menuButton({ ui, openMenu }) {
  const label = ui.t('message.actions');
  const props = { type: 'button', class: 'icon-button message-more', tabindex: -1, 'aria-label': label, title: label };
  const button = h('button', { ...props, 'aria-haspopup': 'menu', onclick: () => openMenu(button) }, icon('more'));
  return button;
}
