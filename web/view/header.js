/**
 * The header of the open conversation with its subject.
 */

import { KIND } from '../model/conversation.js';
import { fill, h, setText } from './dom.js';
import { drawSubject } from './thread/subject.js';
import { typingText } from './typing.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/store.js').Store} Store */
/** @typedef {import('../model/types.js').Conversation} Conversation */

/**
 * @typedef {object} HeaderActions
 * @property {() => void} info shows the members of the open conversation
 * @property {(() => void) | null} card shows the card of the other user
 * @property {(otherwise?: () => void) => void} person reports a click on the other user to the application
 */

/** @param {Ui} ui @param {Store} store @param {HeaderActions} actions */
export function drawHeader(ui, store, actions) {
  const { t, texts, avatar, byId } = ui;
  const c = store.conversations.get(store.open);
  byId('nothing', HTMLElement).hidden = Boolean(c);
  byId('conversation', HTMLElement).hidden = !c;
  if (!c) return;
  const peer = store.people.peer(c);
  const online = store.people.isOnline(store.people.partner(c));
  const head = byId('peer-avatar', HTMLElement);
  const onclick = clickOf(ui, store, c, actions);
  const { dataset } = byId('peer', HTMLElement);
  if (!onclick && hasCard(store, c)) dataset.person = store.people.partner(c);
  else delete dataset.person;
  const sign = JSON.stringify([peer, c.kind, online, Boolean(onclick), texts.revision]);
  if (head.dataset.sign !== sign) {
    head.dataset.sign = sign;
    fill(head, avatar(peer, { online }));
    const title = t(c.kind === KIND.room ? 'room.info' : !store.people.showsMembers(c) || hasCard(store, c) ? 'card' : 'group.info');
    fill(byId('peer-name', HTMLElement), onclick ? h('button', { type: 'button', class: 'peer-info', title, onclick }, peer.name) : peer.name);
  }
  const status = byId('peer-status', HTMLElement);
  status.classList.toggle('typing', store.typing.has(c.key));
  status.classList.toggle('on', online);
  setText(status, statusText(ui, store, c));
  drawSubject(ui, store.people.subject(c.key), ui.has('header') ? peer.name : '');
  byId('log', HTMLElement).setAttribute('aria-label', t('thread.label', { name: peer.name }));
}

/** What a click on the name does, if anything. @param {Ui} ui @param {Store} store @param {Conversation} c @param {HeaderActions} actions */
function clickOf(ui, store, c, { info, card, person }) {
  const members = hasInfo(store, c) && !store.people.hasTitle(c.key) ? info : undefined;
  if (!hasCard(store, c)) return members;

  const open = members ?? card ?? undefined;
  return open || ui.site.hasPersonButtons ? () => person(open) : undefined;
}

/** Whether there is a dialog with members. @param {Store} store @param {Conversation} c */
export function hasInfo({ people, rights }, c) {
  if (c.kind === KIND.room) return rights.mayListPeople(c);
  return people.showsMembers(c) && !people.isFormer(c) && !people.isProposed(c.key);
}

/** Whether it is with one other user. @param {Store} store @param {Conversation} c */
export const hasCard = (store, c) => store.people.partner(c) !== '' && !store.people.isNotes(c);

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
