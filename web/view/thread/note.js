/**
 * The note below a bubble: why the message has failed, its upload, what it waits for, why a part is hidden, or who has read it.
 */

import { answerOf } from '../../../sdk/js/host/content.js';
import { bytes } from '../../format.js';
import { audienceSize, isReadByAll } from '../../model/readers.js';
import { fill, h, setText } from '../dom.js';
import { drawer } from '../draw.js';
import { needsFriend } from './message-menu.js';

/**
 * @typedef {import('../ui.js').Ui} Ui
 * @typedef {import('../../model/types.js').Item} Item
 * @typedef {import('./types.js').RowContext} RowContext
 * @typedef {{as: 'failed' | 'upload' | 'delayed' | 'waiting' | 'masked' | 'readers', text: string, needsFriend?: boolean}} Note
 */

/** Refusals whose cause can end while the message is shown. The notice below the messages names it until then. */
const RESTRICTIONS = new Set(['banned', 'muted', 'not_member']);

/** @param {Ui} ui @param {Item} item */
function failureText(ui, item) {
  const { reason, error = 'unknown', retryAt } = item;
  if (reason) return reason;
  if (error === 'bad_frame' && answerOf(item)) return ui.t('answer.unfit');
  return RESTRICTIONS.has(error) ? ui.t('progress.refused') : ui.withEnd(ui.errorText(error), 'error.until', retryAt);
}

/** @param {Ui} ui @param {Item} item @param {import('../../model/people.js').People} people */
function readersText({ t }, item, people) {
  const n = item.readers?.users.length;
  if (!n) return t('readers.none');
  return isReadByAll(item, people) ? t('readers.all') : t('readers.some', { n, total: audienceSize(item, people) });
}

/** @param {import('../../model/rows.js').Bubble} row @param {import('./types.js').Scene} scene @returns {Note | null} */
export function noteValues({ item, progress, newest }, { ui, people, actions }) {
  if (progress === 'failed')
    return { as: 'failed', text: failureText(ui, item), needsFriend: needsFriend(item, actions) };
  if (item.upload) return { as: 'upload', text: '' };
  if (progress === 'sending' && item.isDelayed) return { as: 'delayed', text: ui.t('progress.delayed') };

  const change = actions.waiting(item);
  if (change) return { as: 'waiting', text: ui.t(`waiting.${change}`) };
  if (item.masked && !item.recalled) {
    const reasons = item.masked.map((kind) => ui.errorText(`contains_${kind}`));
    return { as: 'masked', text: [ui.t('progress.masked'), ...reasons].join(' ') };
  }

  const hasReaders = newest && item.readers?.total && !people.partner(item);
  return hasReaders ? { as: 'readers', text: readersText(ui, item, people) } : null;
}

/** @param {Note} note @param {RowContext} context @returns {import('../dom.js').Child[]} */
function drawNote(note, { ui: { t }, actions, item }) {
  /** @param {string} key @param {(item: Item) => void} run */
  const link = (key, run) => h('button', { type: 'button', class: 'link', onclick: () => run(item()) }, t(key));

  switch (note.as) {
    case 'failed':
      return [
        h('span', { role: 'alert', dir: 'auto' }, note.text),
        ' ',
        note.needsFriend && [link('friend.ask', actions.befriend), ' '],
        link('retry', actions.retry),
      ];
    case 'upload': {
      const bar = h('progress', { 'aria-label': t('files.progress') });
      return [h('div', { class: 'upload' }, bar, h('span'), link('cancel', actions.drop))];
    }
    case 'delayed':
    case 'waiting':
    case 'masked':
      return [h('span', { class: 'delayed', role: note.as !== 'delayed' && 'status' }, note.text)];
    case 'readers': {
      const onclick = () => actions.readers(item());
      return [h('button', { type: 'button', class: 'readers', tabindex: -1, onclick }, note.text)];
    }
  }
}

/**
 * The progress of an upload changes in place, so that a click on its button is not lost.
 *
 * @param {Element} place
 * @param {RowContext} context
 * @returns {(note: Note | null, upload: Item['upload']) => void}
 */
export function noteDrawer(place, context) {
  const { ui } = context;
  const draw = drawer(ui, (/** @type {Note | null} */ note) => fill(place, ...(note ? drawNote(note, context) : [])));
  return (note, upload) => {
    draw(note);
    const bar = upload && place.querySelector('progress');
    if (!bar?.nextElementSibling || !upload) return;

    const { loaded, total } = upload;
    const amounts = `${bytes(loaded, ui.texts.locale)} / ${bytes(total, ui.texts.locale)}`;
    Object.assign(bar, { hidden: !total, max: total, value: loaded });
    setText(bar.nextElementSibling, total ? amounts : ui.t('progress.sending'));
  };
}
