/**
 * The elements of one row of a thread, and the actions of a message.
 */

import { clock, dayLabel, fullTime, hue } from '../format.js';
import { errorText, t, texts } from '../language.js';
import { preview, usersIn } from '../model/content.js';
import { hasMembers, KIND } from '../model/conversation.js';
import { bubbleBody } from './bubble.js';
import { avatar, fill, h, icon, toast } from './dom.js';

/** @typedef {import('../model/rows.js').Row} Row */
/** @typedef {import('../model/rows.js').Bubble} Bubble */
/** @typedef {import('../model/types.js').Item} Item */
/** @typedef {import('../model/people.js').People} People */

/**
 * @typedef {object} MessageActions
 * @property {(item: Item) => void} recall
 * @property {(item: Item) => void} retry
 * @property {(item: Item) => void} drop deletes a message that was not sent
 * @property {(text: string) => void} again edits the text of a recalled message
 * @property {(item: Item) => void} readers shows who has read a message
 */

/**
 * Identifies what `createRow` draws. If it changes, the row has to be created again.
 *
 * @param {Row} row
 * @param {People} people
 */
export function signature(row, people) {
  if (row.as === 'day') return dayText(row.time);
  if (row.as === 'divider') return 'divider';
  if (row.as === 'line') return `${row.what.as} ${preview(row.item, t, people)} ${Boolean(row.item.again)}`;
  return `${row.what.as} ${people.person(row.item.from).portrait} ${usersIn(row.item).map((id) => people.name(id)).join()}`;
}

/**
 * @param {Row} row
 * @param {People} people
 * @param {MessageActions} actions
 * @returns {HTMLLIElement}
 */
export function createRow(row, people, actions) {
  if (row.as === 'day') return h('li', { class: 'day' }, h('span', {}, dayText(row.time)));
  if (row.as === 'divider') return h('li', { class: 'divider' }, h('span', {}, t('thread.new')));
  if (row.as === 'line') {
    const text = row.item.again?.content;
    return h('li', { class: 'line', tabindex: -1 }, h('span', {}, preview(row.item, t, people)),
      typeof text === 'string' && h('button', { type: 'button', class: 'link', onclick: () => actions.again(text) }, t('message.again')));
  }
  const { item } = row;
  const person = people.person(item.from);
  const { body, kind } = bubbleBody(row.what, row.key, people);
  const manyPeople = hasMembers(item) || item.kind === KIND.room;
  const withName = manyPeople && !item.mine;
  const li = h('li', { class: `message ${item.mine ? 'mine' : 'theirs'}`, tabindex: -1 },
    withName && h('span', { class: 'message-avatar' }, avatar(person, { size: 'small' })),
    h('div', { class: 'message-main' },
      h('div', { class: `bubble bubble-${kind}` },
        h('span', { class: 'sr-only' }, `${item.mine ? t('you') : person.name}: `),
        withName && h('span', { class: `message-name hue-${hue(item.from)}`, 'aria-hidden': 'true' }, person.name),
        body, h('span', { class: 'meta' })),
      h('button', {
        type: 'button', class: 'icon-button message-more', tabindex: -1,
        'aria-label': t('message.actions'), title: t('message.actions'), 'aria-haspopup': 'menu',
      }, icon('more')),
      h('div', { class: 'message-note' })));
  updateBubble(li, row, actions);
  return li;
}

/** Identifies what `updateBubble` draws. @param {Row} row */
export function stateOf(row) {
  if (row.as !== 'bubble') return '';
  const { item, first, last, newest, progress } = row;
  return JSON.stringify([first, last, newest, progress, item.error, item.time, item.readers]);
}

/** Updates what can change in a bubble: its place in the block, time, progress and readers. @param {HTMLLIElement} li @param {Bubble} row @param {MessageActions} actions */
export function updateBubble(li, row, actions) {
  const { item, progress } = row;
  li.classList.toggle('first', row.first);
  li.classList.toggle('last', row.last);
  li.classList.toggle('failed', progress === 'failed');
  li.classList.toggle('no-actions', !actionsOf(row, actions).length);
  fill(/** @type {Element} */ (li.querySelector('.meta')),
    h('time', { datetime: new Date(item.time).toISOString(), title: fullTime(item.time, texts.locale) }, clock(item.time, texts.locale)),
    progress && progressIcon(progress));
  const note = /** @type {Element} */ (li.querySelector('.message-note'));
  if (progress === 'failed') {
    fill(note, h('span', { role: 'alert' }, errorText(item.error ?? 'unknown')), ' ',
      h('button', { type: 'button', class: 'link', onclick: () => actions.retry(item) }, t('retry')));
  } else if (row.newest && item.readers?.total) {
    fill(note, h('button', { type: 'button', class: 'readers', tabindex: -1, onclick: () => actions.readers(item) }, readersText(item.readers)));
  } else fill(note);
}

/** @param {import('../model/types.js').Readers} readers */
function readersText({ users, total }) {
  if (!users.length) return t('readers.none');
  return users.length >= total ? t('readers.all') : t('readers.some', { n: users.length, total });
}

/** @param {Row} row @param {MessageActions} actions @returns {import('./menu.js').Action[]} */
export function actionsOf(row, actions) {
  if (row.as !== 'bubble') return [];
  const { item, what } = row;
  /** @type {import('./menu.js').Action[]} */
  const list = [];
  if (what.as === 'text') {
    list.push({ label: t('message.copy'), icon: 'copy', run: () => navigator.clipboard?.writeText(what.text + (what.rest ?? '')).then(() => toast(t('message.copied')), () => {}) });
  }
  if (row.progress === 'failed') {
    list.push({ label: t('retry'), icon: 'retry', run: () => actions.retry(item) });
    list.push({ label: t('message.delete'), icon: 'trash', danger: true, run: () => actions.drop(item) });
  } else if (item.mine && item.state === 'sent') {
    if (hasMembers(item)) list.push({ label: t('readers.show'), icon: 'eye', run: () => actions.readers(item) });
    list.push({ label: t('message.recall'), icon: 'undo', danger: true, run: () => actions.recall(item) });
  }
  return list;
}

/** @param {number} time */
const dayText = (time) => dayLabel(time, Date.now(), texts.locale, { today: t('today'), yesterday: t('yesterday') });

/** The mark that shows how far a message of the user has got. @param {import('../model/conversation.js').Progress} value */
export function progressIcon(value) {
  const name = /** @type {const} */ ({ sending: 'clock', failed: 'alert', sent: 'check', delivered: 'checks', read: 'checks' })[value];
  const label = t(`progress.${value}`);
  return h('span', { class: `progress progress-${value}`, role: 'img', 'aria-label': label, title: label }, icon(name));
}
