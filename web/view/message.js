/**
 * The elements of one row of a thread, and the actions of a message.
 */

import { bytes, clock, dayLabel, fullTime } from '../format.js';
import { recordOf } from '../model/calls.js';
import { preview, reactors, usersIn } from '../model/content.js';
import { keyOf, KIND } from '../model/conversation.js';
import { hasLongFraction, hasRoundedNumber } from '../model/fields.js';
import { audienceSize, isReadByAll } from '../model/readers.js';
import { textOf } from '../model/replies.js';
import { bubbleBody, quoteTexts, quoteThumbnail } from './bubble.js';
import { copyText } from './clipboard.js';
import { fill, h, icon, setText } from './dom.js';
import { pressed, siteActions } from './menu.js';
import { drawReactions, OFFERED } from './thread/reactions.js';
import { partOf, senderFace, senderName, showsSender } from './thread/sender.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/rows.js').Row} Row */
/** @typedef {import('../model/rows.js').Bubble} Bubble */
/** @typedef {import('../model/types.js').Item} Item */
/** @typedef {import('../model/people.js').People} People */

/**
 * @typedef {import('./bubble.js').BubbleActions & OwnActions} MessageActions
 *
 * @typedef {object} OwnActions
 * @property {() => boolean} canWrite whether the user can write in the open conversation
 * @property {() => import('../model/rights.js').Rights} rights
 * @property {(item: Item) => boolean} canChange whether the user can still edit or recall an own message
 * @property {(item: Item) => import('./menu.js').Action[]} moderation reports a message, and what moderators do with it
 * @property {(item: Item) => void} reply
 * @property {(item: Item) => void} forward
 * @property {(item: Item) => void} edit
 * @property {(item: Item, emoji: string) => void} react adds or removes a reaction
 * @property {(item: Item) => void} remove deletes a message for this user
 * @property {(item: Item) => void} recall
 * @property {(item: Item) => string | undefined} waiting the user's change of a message that the node has not confirmed yet
 * @property {(item: Item) => void} retry
 * @property {(item: Item) => void} drop deletes a message that was not sent
 * @property {(text: string) => void} again edits the text of a recalled message
 * @property {(item: Item) => void} readers shows who has read a message
 * @property {(item: Item) => void} reactors shows who has reacted to a message
 * @property {(item: Item) => boolean} isInGroup whether its conversation is shown as a group
 * @property {() => boolean} canForward
 * @property {() => boolean} hasCards
 * @property {(item: Item) => void} card shows the card of the sender
 * @property {(item: Item) => void} befriend sends a friend request to the receiver
 * @property {(item: Item) => 'pin' | 'unpin' | ''} pinning what the user can do with the pin of a message
 * @property {(item: Item) => void} pin pins or unpins a message
 */

/** Refusals whose cause can end while the message is shown. The notice below the messages names the cause as long as it lasts. */
const RESTRICTIONS = new Set(['banned', 'muted', 'not_member']);

/**
 * Identifies what `createRow` draws. If it changes, the row has to be created again.
 *
 * @param {Ui} ui
 * @param {Row} row
 * @param {People} people
 * @param {MessageActions} actions
 */
export function signature(ui, row, people, actions) {
  const { t, links } = ui;
  if (row.as === 'day') return dayText(ui, row.time);
  if (row.as === 'divider') return 'divider';
  if (row.as === 'line') return `${row.what.as} ${row.isHidden} ${preview(row.item, t, people)} ${Boolean(row.item.again)} ${actionsOf(ui, row, actions).length}`;
  // The server can deliver another content than the page has sent. Base64 is compared by its length.
  const { what, item } = row;
  const quote = quoteTexts(ui, row, people);
  const content = JSON.stringify({ ...what, quote, thumbnail: quoteThumbnail(ui, row, people).length, data: 'data' in what && what.data.length });
  const version = `${item.edited} ${content} ${Boolean(item.upload)} ${item.unfinished} ${item.to_users?.length} ${ui.renderers?.version(item)}`;
  const link = 'url' in what && `${links.fileUrl(what.url)} ${links.isGone(what.url)}`; // changes with the node
  const names = usersIn(item).flatMap((id) => [people.name(id, keyOf(item.kind, item.target)), ...people.publicNames(id)]);
  const call = what.as === 'call' && JSON.stringify([recordOf(item, ui.now()), actions.canCall()]);
  return `${version} ${call} ${link} ${Boolean(row.album)} ${showsSender(ui, item, people)} ${ui.site.isCompact} ${ui.site.hasPersonButtons} ${people.partner(item)} ${people.person(item.from).portrait} ${names.join()}`;
}

/**
 * @param {Ui} ui
 * @param {Row} row
 * @param {People} people
 * @param {MessageActions} actions
 * @returns {HTMLLIElement}
 */
export function createRow(ui, row, people, actions) {
  const { t } = ui;
  if (row.as === 'day') return h('li', { class: 'day' }, h('span', {}, dayText(ui, row.time)));
  if (row.as === 'divider') return h('li', { class: 'divider' }, h('span', {}, t('thread.new')));
  if (row.as === 'line' && row.isHidden) {
    return h('li', { class: 'line line-hidden', tabindex: -1 }, h('span', {}, t('hidden')),
      h('button', { type: 'button', class: 'link', onclick: () => people.reveal(row.item.id) }, t('hidden.show')), moreButton(ui));
  }
  if (row.as === 'line') {
    const text = row.item.again?.content;
    // Any client can send a notice, so others can report and delete it.
    return h('li', { class: 'line', tabindex: -1 }, h('span', {}, preview(row.item, t, people)),
      typeof text === 'string' && h('button', { type: 'button', class: 'link', onclick: () => actions.again(text) }, t('message.again')),
      actionsOf(ui, row, actions).length > 0 && moreButton(ui));
  }
  const { item } = row;
  const person = people.person(item.from, keyOf(item.kind, item.target));
  const { body, kind } = bubbleBody(ui, row, people, actions);
  // The album around a photo has the sender and the CSS parts.
  const withName = !row.album && showsSender(ui, item, people);
  const part = (/** @type {string} */ name) => !row.album && partOf(name, item);
  const li = h('li', { class: `message ${item.mine ? 'mine' : 'theirs'}${row.album ? ' tile' : ''}`, part: part('message'), tabindex: -1 },
    withName && senderFace(ui, person, actions),
    h('div', { class: 'message-main' },
      h('div', { class: `bubble bubble-${kind}`, part: part('bubble') },
        h('span', { class: 'sr-only' }, `${item.mine ? t('you') : person.name}: `),
        withName && senderName(ui, person),
        body, h('span', { class: 'meta' })),
      moreButton(ui),
      h('div', { class: 'message-note' })));
  updateBubble(ui, li, row, people, actions);
  return li;
}

/** @param {Ui} ui */
function moreButton({ t }) {
  return h('button', {
    type: 'button', class: 'icon-button message-more', tabindex: -1,
    'aria-label': t('message.actions'), title: t('message.actions'), 'aria-haspopup': 'menu',
  }, icon('more'));
}

/** Identifies what `updateBubble` draws. @param {Row} row @param {People} people @param {MessageActions} actions */
export function stateOf(row, people, actions) {
  if (row.as !== 'bubble') return '';
  const { item, first, last, newest, progress } = row;
  const readers = newest && item.readers && [item.readers, audienceSize(item, people), isReadByAll(item, people)];
  return JSON.stringify([first, last, newest, progress, item.error, item.reason, item.retryAt, item.isDelayed, actions.waiting(item), item.time, readers, item.upload, item.unfinished, item.reactions, reactors(item).map((id) => people.name(id))]);
}

/** Updates what can change in a bubble: its place in the block, time, progress, reactions and readers. @param {Ui} ui @param {HTMLLIElement} li @param {Bubble} row @param {People} people @param {MessageActions} actions */
export function updateBubble(ui, li, row, people, actions) {
  const { t, texts } = ui;
  const { item, progress } = row;
  li.classList.toggle('first', row.first);
  li.classList.toggle('last', row.last);
  li.classList.toggle('failed', progress === 'failed');
  li.classList.toggle('unfinished', item.unfinished === true);
  li.classList.toggle('no-actions', !actionsOf(ui, row, actions).length);
  fill(/** @type {Element} */ (li.querySelector('.meta')),
    item.edited ? t('message.edited') : item.content?.interrupted === true && t('message.interrupted'),
    h('time', { datetime: new Date(item.time).toISOString(), title: fullTime(item.time, texts.locale) }, clock(item.time, texts.locale)),
    progress && progressIcon(ui, progress));
  const note = /** @type {Element} */ (li.querySelector('.message-note'));
  let reactions = li.querySelector('.reactions');
  if (item.reactions?.length && !reactions && ui.has('reactions')) {
    const place = h('div', { class: 'reactions' });
    pressed(place, () => actions.reactors(item));
    note.before((reactions = place));
  }
  const showAll = () => actions.reactors(item);
  if (reactions) drawReactions(ui, reactions, item, people, { toggle: (emoji) => (actions.canWrite() ? actions.react(item, emoji) : showAll()), showAll });
  if (progress === 'failed') {
    fill(note, h('span', { role: 'alert', dir: 'auto' }, failureText(ui, item)), ' ',
      needsFriend(item, actions) && [h('button', { type: 'button', class: 'link', onclick: () => actions.befriend(item) }, t('friend.ask')), ' '],
      h('button', { type: 'button', class: 'link', onclick: () => actions.retry(item) }, t('retry')));
  } else if (item.upload) {
    drawUpload(ui, note, item.upload, () => actions.drop(item));
  } else if (progress === 'sending' && item.isDelayed) {
    fill(note, h('span', { class: 'delayed' }, t('progress.delayed')));
  } else if (actions.waiting(item)) {
    fill(note, h('span', { class: 'delayed', role: 'status' }, t(`waiting.${actions.waiting(item)}`)));
  } else if (row.newest && item.readers?.total && !people.partner(item)) {
    fill(note, h('button', { type: 'button', class: 'readers', tabindex: -1, onclick: () => actions.readers(item) }, readersText(ui, item, people)));
  } else fill(note);
}

/** Why a message was not sent. @param {Ui} ui @param {Item} item */
function failureText(ui, { reason, error = 'unknown', retryAt }) {
  if (reason) return reason;
  return RESTRICTIONS.has(error) ? ui.t('progress.refused') : ui.withEnd(ui.errorText(error), 'error.until', retryAt);
}

/** Whether a message has failed because its receiver is not a friend. @param {Item} item @param {MessageActions} actions */
const needsFriend = (item, actions) => item.error === 'not_friends' && item.kind === KIND.private && actions.hasCards();

/** Keeps the button, so that a click on it is not lost. @param {Ui} ui @param {Element} note @param {{loaded: number, total: number}} upload @param {() => void} cancel */
function drawUpload(ui, note, { loaded, total }, cancel) {
  const { t } = ui;
  if (!note.querySelector('.upload')) {
    fill(note, h('div', { class: 'upload' }, h('progress', { 'aria-label': t('files.progress') }), h('span'),
      h('button', { type: 'button', class: 'link', onclick: cancel }, t('cancel'))));
  }
  Object.assign(/** @type {Element} */ (note.querySelector('progress')), { hidden: !total, max: total, value: loaded });
  setText(/** @type {Element} */ (note.querySelector('span')), total ? `${bytes(loaded, ui.texts.locale)} / ${bytes(total, ui.texts.locale)}` : t('progress.sending'));
}

/** @param {Ui} ui @param {Item} item @param {People} people */
function readersText({ t }, item, people) {
  const n = item.readers?.users.length;
  if (!n) return t('readers.none');
  return isReadByAll(item, people) ? t('readers.all') : t('readers.some', { n, total: audienceSize(item, people) });
}

/** @param {Ui} ui @param {Row} row @param {MessageActions} actions @returns {import('./menu.js').Action[]} */
export function actionsOf(ui, row, actions) {
  const { t } = ui;
  if (row.as === 'line' && row.item.state === 'sent') return actions.moderation(row.item);
  if (row.as !== 'bubble') return [];
  const { item, what } = row;
  const rights = actions.rights();
  /** @type {import('./menu.js').Action[]} */
  const list = [];
  const add = (/** @type {string} */ key, /** @type {import('./menu.js').Action['icon']} */ symbol, /** @type {(item: Item) => void} */ run, danger = false) =>
    list.push({ label: t(key), icon: symbol, danger, run: () => run(item) });
  const isComplete = item.state === 'sent' && !item.unfinished;
  const isKnown = what.as !== 'unknown' || ui.renderers?.draws(item);
  const hasAudience = !(item.to_users?.length && rights.forbids('directed'));
  if (isComplete && isKnown && hasAudience && actions.canWrite() && ui.has('reply')) add('message.reply', 'reply', actions.reply);
  if (what.as === 'text') add('message.copy', 'copy', () => copyText(ui, textOf(item) ?? ''));
  if (row.progress === 'failed') {
    if (needsFriend(item, actions)) add('friend.ask', 'invite', actions.befriend);
    add('retry', 'retry', actions.retry);
    add('message.delete', 'trash', actions.drop, true);
  } else if (item.upload) add('cancel', 'close', actions.drop);
  if (!isComplete) return list;
  const canAmend = item.kind !== KIND.room && actions.canWrite();
  const canRepeat = what.as !== 'call' && !hasRoundedNumber(item.content);
  if (what.as !== 'unknown' && canRepeat && !('url' in what && ui.links.isGone(what.url)) && actions.canForward()) add('message.forward', 'forward', actions.forward);
  const canChange = item.mine && !item.locked && what.as !== 'call' && actions.canChange(item);
  const canEdit = canAmend && canChange && item.origin !== 'server' && canRepeat && !hasLongFraction(item.content);
  if (what.as === 'text' && canEdit && ui.has('edit')) add('message.edit', 'compose', actions.edit);
  const pinning = actions.pinning(item);
  if (pinning) add(`message.${pinning}`, 'pushpin', actions.pin);
  if (!item.mine && (actions.isInGroup(item) || item.kind === KIND.room) && actions.hasCards()) add('card', 'person', actions.card);
  if (item.mine && actions.isInGroup(item)) add('readers.show', 'eye', actions.readers);
  if (item.reactions?.length && ui.has('reactions')) add('reactions.show', 'smile', actions.reactors);
  if (canChange && ui.has('recall')) add('message.recall', 'undo', actions.recall, true);
  if (item.kind !== KIND.room && ui.has('delete')) add('message.remove', 'trash', actions.remove, true);
  list.push(...siteActions(ui.site.messageActions(item)), ...actions.moderation(item));
  if (canAmend && ui.has('reactions')) list.push(...OFFERED.map((emoji) => ({ label: emoji, run: () => actions.react(item, emoji) })));
  return list;
}

/** @param {Ui} ui @param {number} time */
const dayText = (ui, time) => dayLabel(time, Date.now(), ui.texts.locale, { today: ui.t('today'), yesterday: ui.t('yesterday') });

/** The mark that shows how far a message of the user has got. @param {Ui} ui @param {import('../model/conversation.js').Progress} value */
export function progressIcon(ui, value) {
  const { t } = ui;
  const name = /** @type {const} */ ({ sending: 'clock', failed: 'alert', sent: 'check', delivered: 'checks', read: 'checks' })[value];
  const label = t(`progress.${value}`);
  return h('span', { class: `progress progress-${value}`, role: 'img', 'aria-label': label, title: label }, icon(name));
}
