/**
 * The messages that users have reported, and what an administrator can do about each.
 */

import { h } from '../../view/dom.js';
import { t } from '../language.js';
import { contentBlock, excerpt, folded, pushTexts, written } from '../parts/content.js';
import { operation } from '../parts/dialog.js';
import { button } from '../parts/form.js';
import { actions, card, heading, hint, time } from '../parts/layout.js';
import { pagedTable } from '../parts/pages.js';
import { groupMuteButton, roomPenaltyButtons } from '../parts/penalties.js';
import { fullName, userLink } from '../parts/people.js';
import { isToUser, keyOf, kindOf, recallButton, receiverLink } from './messages.js';
import { banOptions } from './user.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').Case} Case */

/** Reports of a message that are visible at once. */
const UNFOLDED = 3;

/** @param {View} view */
export async function reportsView(view) {
  /** @param {unknown} after */
  async function load(after) {
    const { cases, next } = await view.call('reports.list', { after });
    return { rows: cases, next };
  }
  const list = await pagedTable(load, {
    columns: [t('column.sender'), t('message.content'), t('reports.by'), ''],
    cells: (one) => [origin(view, one), copyCell(one), reportsCell(view, one), caseButtons(view, one)],
    empty: t('reports.empty'),
  });
  list.classList.add('cases');
  return [
    heading(t('nav.reports'), button(t('refresh'), view.refresh, { name: 'refresh' })),
    card('', hint(t('reports.text')), list),
  ];
}

/** Who has sent the message, where and when. @param {View} view @param {Case} one */
function origin(view, { message }) {
  return h(
    'div',
    {},
    userLink(view, message.from, message.name),
    h('p', { class: 'detail' }, kindOf(message, receiverLink(view, message, message.toName))),
    h('p', { class: 'detail' }, time(message.at)),
  );
}

/** The message as it was sent, and its edits. @param {Case} one */
function copyCell({ message, copy }) {
  const edits = copy.edits.map(({ time: at, content, isShortened }) =>
    h(
      'div',
      {},
      hint(t('reports.edited'), t('space'), time(at)),
      contentBlock(message.class, content),
      isShortened && hint(t('reports.shortened')),
    ),
  );
  return excerpt(contentBlock(message.class, copy.content), pushTexts(copy), edits);
}

/** @param {View} view @param {Case} one */
function reportsCell(view, { reports, total }) {
  const items = reports.map(({ by, name, reason, at }) =>
    h('div', { class: 'report' }, userLink(view, by, name), written(reason), hint(time(at))),
  );
  const older = items.splice(UNFOLDED);
  const cut = total > reports.length && hint(t('reports.newest', { n: reports.length }));
  return h('div', {}, items, older.length > 0 && folded(t('reports.more', { n: total - UNFOLDED }), older, cut));
}

/** The penalties that the conversation of the message has. @param {View} view @param {Case['message']} message */
function penaltyButtons(view, message) {
  const sender = { id: message.from, name: message.name };
  if (isToUser(message)) return [];
  if (message.kind === 'chatroom') return roomPenaltyButtons(view, message.to, sender);
  return [
    groupMuteButton(view, message.to, sender),
    operation(view, 'groups.remove', {
      key: 'reports.remove',
      target: fullName(sender),
      request: () => ({ group: message.to, users: [sender.id] }),
      isDanger: true,
      isInRow: true,
    }),
  ];
}

/** @param {View} view @param {Case} one */
function caseButtons(view, { id, message }) {
  const sender = { id: message.from, name: message.name };
  return actions(
    recallButton(view, message, true),
    penaltyButtons(view, message),
    operation(view, 'users.ban', { key: 'reports.ban', ...banOptions(sender), isInRow: true }),
    h('a', { class: 'link', href: view.href('message', keyOf(message)) }, t('messages.trace')),
    operation(view, 'reports.close', { target: fullName(sender), request: () => ({ id }), isInRow: true }),
  );
}
