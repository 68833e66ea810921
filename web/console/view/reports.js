/**
 * The messages that users have reported, and what an administrator can do about each. A case has all reports
 * about one message.
 */

import { h } from '../../view/dom.js';
import { t } from '../language.js';
import { contentBlock, excerpt, pushTexts } from '../parts/content.js';
import { operation } from '../parts/dialog.js';
import { button } from '../parts/form.js';
import { actions, card, heading, hint, time } from '../parts/layout.js';
import { pagedTable } from '../parts/pages.js';
import {
  groupMuteButton,
  offeringDeletion,
  roomPenaltyButtons,
  runningPenalties,
  withPenalties,
} from '../parts/penalties.js';
import { fullName, userLink } from '../parts/people.js';
import { messageFiles } from '../parts/reported-file.js';
import { reportersCell } from '../parts/reporters.js';
import { isToUser, keyOf, kindOf, recallButton, receiverLink } from './messages.js';
import { contextButton } from './report-context.js';
import { reportedPeopleCard } from './reported-people.js';
import { banOptions } from './user.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').Case} Case */
/** @typedef {Case & {ends: import('../types.js').Ends}} Row */

/** @param {View} view */
export async function reportsView(view) {
  /** @param {unknown} after */
  async function load(after) {
    const { cases, next } = await view.call('reports.list', { after });
    return { rows: await withPenalties(view, cases, offenderOf), next };
  }
  const list = await pagedTable(load, {
    columns: [t('column.sender'), t('message.content'), t('reports.by'), ''],
    cells: (reportCase) => [
      origin(view, reportCase),
      copyCell(view, reportCase),
      reportersCell(view, reportCase),
      caseButtons(view, reportCase),
    ],
    empty: t('reports.empty'),
  });
  list.classList.add('cases');
  const people = await reportedPeopleCard(view);
  return [
    heading(t('nav.reports'), button(t('refresh'), view.refresh, { name: 'refresh' })),
    people,
    card(people && t('reports.messages'), hint(t('reports.text')), list),
  ];
}

/** @param {Case} reportCase @returns {import('../types.js').Offender} */
function offenderOf({ message }) {
  const user = message.from;
  if (isToUser(message)) return { user };
  return message.kind === 'chatroom' ? { user, room: message.to } : { user, group: message.to };
}

/**
 * Who has sent the message, where and when.
 * @param {View} view
 * @param {Row} reportCase
 */
function origin(view, { message, ends }) {
  return h(
    'div',
    {},
    userLink(view, message.from, message.name),
    h('p', { class: 'detail' }, kindOf(message, receiverLink(view, message, message.toName))),
    h('p', { class: 'detail' }, time(message.at)),
    runningPenalties(ends),
  );
}

/** The message as it was sent, its edits and its files. @param {View} view @param {Case} reportCase */
function copyCell(view, { id, message, copy, files }) {
  const edits = copy.edits.map(({ time: at, content, isShortened }) =>
    h(
      'div',
      {},
      hint(t('reports.edited'), t('space'), time(at)),
      contentBlock(message.class, content),
      isShortened && hint(t('reports.shortened')),
    ),
  );
  return h(
    'div',
    {},
    excerpt(contentBlock(message.class, copy.content), pushTexts(copy), edits),
    messageFiles(view, id, message.class, files),
  );
}

/** The penalties that the conversation of the message has. @param {View} view @param {Row} row */
function penaltyButtons(view, { message, ends }) {
  const sender = { id: message.from, name: message.name };
  if (isToUser(message)) return [];
  if (message.kind === 'chatroom') return roomPenaltyButtons(view, message.to, sender);

  const removal = offeringDeletion({
    // A sender who has left can still be kept from returning, and their messages can be deleted.
    key: ends.isOutside ? 'reports.keep-out' : 'reports.remove',
    target: fullName(sender),
    request: () => ({ group: message.to, users: [sender.id] }),
    isDanger: true,
    isInRow: true,
  });
  return [groupMuteButton(view, message.to, sender), operation(view, 'groups.remove', removal)];
}

/**
 * The sender has recalled the message, but can keep its files online with another one. An administrator's recall ends
 * them.
 *
 * @param {View} view
 * @param {Case} reportCase
 */
function endFilesButton(view, { message, files, isModerated }) {
  if (!files?.length || isModerated) return null;
  const options = { key: 'reports.end-files', target: message.id, isDanger: true, isInRow: true };
  return operation(view, 'messages.recall', { ...options, request: () => keyOf(message) });
}

/** @param {View} view @param {Row} reportCase */
function caseButtons(view, reportCase) {
  const { id, message } = reportCase;
  const sender = { id: message.from, name: message.name };
  return actions(
    view.may('reports.context') && contextButton(view, reportCase),
    recallButton(view, message, { isInRow: true }) ?? endFilesButton(view, reportCase),
    penaltyButtons(view, reportCase),
    operation(view, 'users.ban', { key: 'reports.ban', ...banOptions(sender), isInRow: true }),
    h('a', { class: 'link', href: view.href('message', keyOf(message)) }, t('messages.trace')),
    operation(view, 'reports.close', { target: fullName(sender), request: () => ({ id }), isInRow: true }),
  );
}
