/**
 * The header of the open conversation with its subject, and with the members who only read along.
 */

import { withDirection } from '../language/direction.js';
import { KIND } from '../model/conversation.js';
import { hasCard, hasInfo } from '../model/details.js';
import { fill, h, setText } from './dom.js';
import { drawer } from './draw.js';
import { drawSubject, subjectValues } from './thread/subject.js';
import { typingText } from './typing.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/store.js').Store} Store */
/** @typedef {import('../model/types.js').Conversation} Conversation */

/**
 * @typedef {object} HeaderActions
 * @property {() => void} info shows the members of the open conversation
 * @property {() => boolean} hasCards
 * @property {() => void} card shows the card of the other user
 * @property {(otherwise?: () => void) => void} person reports a click on the other user to the application
 */

/** More readers than this are counted, not named. */
const MAX_NAMED_READERS = 3;

/** Returns the function that draws it. @param {Ui} ui @param {Store} store @param {HeaderActions} actions */
export function headerView(ui, store, actions) {
  const { byId } = ui;
  const onclick = () => {
    const c = store.conversations.get(store.open);
    if (c) clickOf(ui, store, c, actions)?.();
  };
  const title = drawer(ui, (/** @type {ReturnType<typeof titleValues>} */ values) => drawTitle(ui, values, onclick));
  const status = drawer(ui, (/** @type {Parameters<typeof drawStatus>[1]} */ values) => drawStatus(ui, values));
  const subject = drawer(ui, (/** @type {ReturnType<typeof subjectValues>} */ values) => drawSubject(ui, values));
  const reading = drawer(ui, (/** @type {string} */ text) => drawReading(ui, text));

  return () => {
    const c = store.conversations.get(store.open);
    byId('nothing', HTMLElement).hidden = Boolean(c);
    byId('conversation', HTMLElement).hidden = !c;
    if (!c) return;

    const values = titleValues(ui, store, c, actions);
    title(values);
    status({ text: statusText(ui, store, c), isTyping: store.typing.has(c.key), online: values.online });
    subject(subjectValues(ui, store.people.subject(c.key), ui.has('header') ? values.peer.name : ''));
    reading(readingText(ui, store, c));
  };
}

/** @param {Ui} ui @param {Store} store @param {Conversation} c @param {HeaderActions} actions */
function titleValues(ui, store, c, actions) {
  const { people } = store;
  const isButton = Boolean(clickOf(ui, store, c, actions));
  const isPerson = !people.showsMembers(c) || hasCard(store, c);
  return {
    peer: people.peer(c),
    online: people.isOnline(people.partner(c)),
    button: isButton && (c.kind === KIND.room ? 'room.info' : isPerson ? 'card' : 'group.info'),
    person: !isButton && hasCard(store, c) && people.partner(c),
  };
}

/** @param {Ui} ui @param {ReturnType<typeof titleValues>} values @param {() => void} onclick */
function drawTitle({ t, avatar, byId }, { peer, online, button, person }, onclick) {
  const { dataset } = byId('peer', HTMLElement);
  if (person) dataset.person = person;
  else delete dataset.person;
  fill(byId('peer-avatar', HTMLElement), avatar(peer, { online }));
  fill(byId('peer-name', HTMLElement), button ? h('button', { type: 'button', class: 'peer-info', title: t(button), onclick }, withDirection(peer.name)) : withDirection(peer.name));
  byId('log', HTMLElement).setAttribute('aria-label', t('thread.label', { name: peer.name }));
}

/** @param {Ui} ui @param {{text: string, isTyping: boolean, online: boolean}} values */
function drawStatus({ byId }, { text, isTyping, online }) {
  const status = byId('peer-status', HTMLElement);
  status.classList.toggle('typing', isTyping);
  status.classList.toggle('on', online);
  setText(status, text);
}

/** Which other members only read along, or ''. @param {Ui} ui @param {Store} store @param {Conversation} c */
function readingText({ t }, { people }, c) {
  const group = people.group(c.key);
  if (!group?.member || !group.readerCount) return '';

  const n = group.readerCount - Number(group.role === 'read');
  const loaded = group.users.filter((id) => group.roles?.[id] === 'read' && id !== people.me.id);
  if (loaded.length < n || n > MAX_NAMED_READERS) return t('group.reading.count', { n });
  return loaded.length ? t('group.reading', { names: t.list(loaded.map((id) => people.name(id))) }) : '';
}

/** @param {Ui} ui @param {string} text */
function drawReading({ byId }, text) {
  const line = byId('reading', HTMLElement);
  line.hidden = !text;
  setText(line, text);
}

/** What a click on the name does, if anything. @param {Ui} ui @param {Store} store @param {Conversation} c @param {HeaderActions} actions */
function clickOf(ui, store, c, { info, hasCards, card, person }) {
  const members = hasInfo(store, c) && !store.people.hasTitle(c.key) ? info : undefined;
  if (!hasCard(store, c)) return members;

  const open = members ?? (hasCards() ? card : undefined);
  return open || ui.site.hasPersonButtons ? () => person(open) : undefined;
}

/** @param {Ui} ui @param {Store} store @param {Conversation} c */
function statusText(ui, store, c) {
  const { t } = ui;
  const { people, rights } = store;
  const partner = people.partner(c);
  if (people.isNotes(c)) return t('notes.status');
  if (store.typing.has(c.key)) return typingText(ui, store, c);
  if (people.isProposed(c.key)) return '';
  // The server reports strangers as offline.
  const isUnknown = people.away || rights.forbids('lookup');
  if (partner) return people.isOnline(partner) ? t('online') : isUnknown ? '' : t('offline');
  if (c.kind === KIND.system) return t('system');
  if (people.isPair(c) || people.isUnavailable(c) || people.hasTitle(c.key)) return '';
  const group = people.isFormer(c) ? undefined : people.group(c.key);
  return group?.total ? totalText(ui, c.kind, group) : t('group');
}

/** The number of members. @param {Ui} ui @param {number} kind @param {import('../model/types.js').Group} group */
export function totalText(ui, kind, { total, capped }) {
  const { t } = ui;
  return t(kind === KIND.room ? 'room.total' : capped ? 'group.total.capped' : 'group.total', { n: total });
}
