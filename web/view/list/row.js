/**
 * The row of a conversation in the list.
 */

import { fullName, fullTime, listTime } from '../../format.js';
import { directionOf, withDirection } from '../../language/direction.js';
import { isNotice } from '../../model/content.js';
import { countText, KIND, progress } from '../../model/conversation.js';
import { MAX_UNREAD } from '../../model/store.js';
import { fill, h, icon, iconButton } from '../dom.js';
import { drawer } from '../draw.js';
import { mentionsIn } from '../mentions.js';
import { pressed } from '../menu.js';
import { listQuote, markedPreview } from '../preview.js';
import { progressIcon } from '../progress.js';
import { typingText } from '../typing.js';
import { badge, rowButton, spoken } from './pieces.js';

/**
 * @typedef {import('../ui.js').Ui} Ui
 * @typedef {ReturnType<typeof rowValues>} Values
 * @typedef {{open(key: string): void, menu(key: string, anchor: Element | {x: number, y: number}): void}} RowActions
 */

const DRAFT_LENGTH = 100;

/** @param {Ui} ui @param {import('../../model/store.js').Store} store @param {import('../../model/types.js').Conversation} c */
export function rowValues(ui, store, c) {
  const { t, texts } = ui;
  const { people } = store;
  const { message, failed } = store.latest(c.key);
  const written = message && !isNotice(message) ? message : null;
  const partner = people.partner(c);
  const hasSender =
    written && !written.mine && written.from !== partner && (people.showsMembers(c) || c.kind === KIND.room);
  const sender = hasSender ? t('list.from', { name: people.name(written.from, c.key), text: '' }) : '';
  const words = message ? markedPreview(ui, message, people) : '';
  const quote = message ? listQuote(ui, message, people) : '';
  const text = quote ? quote + sender + words : words;
  const ownProgress = written?.mine ? progress(c, written) : null;
  const time = message?.time ?? c.touched;
  const isOpen = c.key === store.open;
  return {
    key: c.key,
    peer: people.peer(c),
    isOpen,
    isOnline: people.isOnline(partner),
    isBlocked: people.blocked.has(partner),
    isMuted: c.dnd,
    isPinned: c.pinned,
    isMarked: c.isMarkedUnread && !c.unread,
    isMentioned: c.mention !== '' && c.unread > 0,
    hasOptions: ui.has('options'),
    unread: c.unread,
    hasMoreUnread: c.partial && c.unread < MAX_UNREAD,
    typing: typingText(ui, store, c),
    draft: isOpen ? '' : c.draft.trim().slice(0, DRAFT_LENGTH),
    sender: quote ? '' : sender,
    text,
    direction: directionOf(text, message ? mentionsIn(ui, message, text, people) : []),
    progress: failed ? /** @type {const} */ ('failed') : ownProgress,
    time: time ? listTime(time, Date.now(), texts.locale, { yesterday: t('yesterday') }) : '',
    at: time,
    zone: new Date(time).getTimezoneOffset(), // in which `at` is shown
  };
}

/** The element stays while its content changes, so that a long press goes on. @param {Ui} ui @param {RowActions} actions */
export function newRow(ui, actions) {
  const li = h('li', { class: 'chat-item' });
  pressed(li, (at) => actions.menu(li.dataset.key ?? '', at));
  return drawer(ui, (/** @type {Values} */ values) => {
    const hadFocus = li.contains(ui.focused);
    const button = openButton(ui, values, actions);
    li.dataset.key = values.key;
    fill(li, button, values.hasOptions && optionsButton(ui, values, actions));
    if (hadFocus) button.focus({ preventScroll: true });
    return li;
  });
}

/** @param {Parameters<typeof icon>[0]} symbol @param {string} text */
const sign = (symbol, text) => h('span', { class: 'chat-sign', title: text }, icon(symbol), spoken(text));

/** @param {Ui} ui @param {Values} values @param {RowActions} actions */
function openButton(ui, values, actions) {
  const { t } = ui;
  const { key, peer, isOpen, isOnline } = values;
  const top = h(
    'span',
    { class: 'chat-top' },
    h('span', { class: 'chat-name' }, withDirection(peer.name)),
    isOnline && spoken(t('online')),
    values.isBlocked && sign('block', t('blocked')),
    values.isMuted && sign('mute', t('muted')),
    h('time', { class: 'chat-time', title: values.at ? fullTime(values.at, ui.texts.locale) : '' }, values.time),
  );
  const about = peer.about && h('span', { class: 'chat-about' }, withDirection(peer.about));
  const pin = values.isPinned && sign('pushpin', t('pinned'));
  const bottom = h('span', { class: 'chat-bottom' }, line(ui, values), pin, badges(ui, values));
  const props = {
    part: isOpen ? 'list-item selected' : 'list-item',
    'data-focus': key,
    'aria-current': isOpen && 'true',
    onclick: () => actions.open(key),
  };
  return rowButton(props, ui.avatar(peer, { online: isOnline }), top, about, bottom);
}

/** @param {Ui} ui @param {Values} values @param {RowActions} actions */
function optionsButton({ t }, { key, peer }, actions) {
  const open = (/** @type {Event} */ e) => actions.menu(key, /** @type {Element} */ (e.currentTarget));
  const props = { tabindex: -1, class: 'icon-button chat-more', 'aria-haspopup': 'menu' };
  return iconButton('more', t('list.options', { name: fullName(peer) }), open, props);
}

/** @param {Ui} ui @param {Values} values */
function line(ui, { typing, draft, progress, sender, direction, text }) {
  if (typing) return h('span', { class: 'chat-line typing' }, h('span', {}, typing));

  const before = draft
    ? h('span', { class: 'draft' }, `${ui.t('list.draft')} `)
    : [progress && progressIcon(ui, progress), sender && h('span', { class: 'chat-sender' }, sender)];
  return h(
    'span',
    { class: 'chat-line' },
    before,
    h('bdi', { dir: draft ? directionOf(draft) : direction }, draft || text),
  );
}

/** @param {Ui} ui @param {Values} values */
function badges({ t }, { isMentioned, isMarked, isMuted, unread, hasMoreUnread }) {
  const mention = t('list.mention');
  const marked = t('list.marked');
  const count = t.number(hasMoreUnread ? `${unread}+` : countText(unread));
  return [
    isMentioned && badge('@', mention, { title: mention }),
    isMarked && badge('', marked, { class: 'badge marked', title: marked }),
    unread > 0 && badge(count, t('unread', { n: countText(unread) }), { class: isMuted ? 'badge quiet' : 'badge' }),
  ];
}
