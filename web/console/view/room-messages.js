/**
 * The messages of a chatroom. Their contents are loaded on request, because the audit log records each.
 */

import { fill, h } from '../../view/dom.js';
import { t } from '../language.js';
import { contentBlock, excerpt, pushTexts } from '../parts/content.js';
import { button } from '../parts/form.js';
import { actions, badge, card, code, hint, time } from '../parts/layout.js';
import { pagedTable } from '../parts/pages.js';
import { roomPenaltyButtons, runningPenalties, withPenalties } from '../parts/penalties.js';
import { userLink } from '../parts/people.js';
import { keyOf, recallButton } from './messages.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').Message} Message */
/**
 * For each listed message whose content is hidden, the function that shows it.
 * @typedef {Set<() => Promise<unknown>>} Hidden
 */

/** Rows in a page. Further cards follow it. */
const PAGE = 10;

/** @param {View} view @param {string} room @param {(id: string) => {id: string, name: string}} personOf */
export async function messagesCard(view, room, personOf) {
  /** @type {Hidden} */
  const hidden = new Set();
  /** @param {unknown} after */
  async function load(after) {
    const { messages, next } = await view.call('rooms.messages', { room, after, limit: PAGE });
    return { rows: await withPenalties(view, messages, ({ from }) => ({ user: from, room })), next };
  }
  /** @param {Message & {ends: import('../types.js').Ends}} message */
  function cells(message) {
    const sender = { ...personOf(message.from), ...message.ends };
    const trace = h('a', { class: 'link', href: view.href('message', keyOf(message)) }, t('messages.trace'));
    return [
      time(message.at),
      [userLink(view, sender.id, sender.name), runningPenalties(message.ends)],
      contentCell(view, message, hidden),
      actions(trace, recallButton(view, message, { isInRow: true }), roomPenaltyButtons(view, room, sender)),
    ];
  }
  const list = await pagedTable(load, {
    columns: [t('column.time'), t('column.sender'), t('message.content'), ''],
    cells,
    empty: t('room.messages.empty'),
  });

  async function showAll() {
    for (const show of hidden) {
      if (view.signal.aborted) return;
      await show();
    }
  }
  const offer = hidden.size > 0 && [hint(t('room.messages.text')), actions(button(t('room.messages.show'), showAll))];
  return card(t('nav.messages'), offer, list);
}

/** @param {View} view @param {Message} message @param {Hidden} hidden */
function contentCell(view, message, hidden) {
  if (message.isRecalled) return badge('warn', t('message.recalled'));
  if (!view.may('messages.content')) return code(message.class);

  async function show() {
    hidden.delete(show);
    const shown = await view.call('messages.content', keyOf(message));
    const content = excerpt(contentBlock(message.class, shown.content), pushTexts(shown));
    fill(cell, content);
    return content;
  }
  const showAndFocus = async () => (await show()).focus({ preventScroll: true });
  const cell = h('div', {}, button(t('message.show'), showAndFocus, { class: 'link' }));
  hidden.add(show);
  return cell;
}
