/**
 * What a card adds to its text: the picture, the quick replies, and the *panel* with form, buttons and status.
 */

import { h, icon } from '../dom.js';
import { outLink } from '../links.js';
import { onFirstClick } from '../thread/gestures.js';
import { drawForm } from './form.js';

/**
 * @typedef {import('../../model/types.js').Item} Item
 * @typedef {import('../thread/types.js').RowContext} RowContext
 *
 * @typedef {import('../../model/cards.js').Card['buttons'][number]
 *   & {isChosen?: boolean, isOff?: boolean, isWaiting?: boolean}} Button `isWaiting`: it is off for a moment, and keeps
 *   the focus
 * @typedef {{as: 'closed' | 'others' | 'sent', text: string, mayReopen?: boolean}} Status
 * @typedef {{buttons: Button[], form?: import('./form.js').Form, status?: Status}} Panel
 *
 * @typedef {object} CardActions
 * @property {(card: Item, choice: {button: string} | {values: Record<string, string>}) => void} answer
 * @property {(card: Item) => import('./form.js').Draft} draft outlives the elements of the form
 * @property {(card: Item) => void} reopen shows a form again that the user has sent
 */

const LOCK = [
  'M7 10.5h10a1 1 0 0 1 1 1V19a1 1 0 0 1-1 1H7a1 1 0 0 1-1-1v-7.5a1 1 0 0 1 1-1z',
  'M8.5 10.5V8a3.5 3.5 0 0 1 7 0v2.5',
];
/** @type {Record<Status['as'], Parameters<typeof icon>[0]>} */
const SYMBOLS = { closed: LOCK, others: 'person', sent: 'check' };

/** The back end has chosen its host, so it is loaded without a click. @param {string} src */
export function drawPicture(src) {
  const img = h('img', { class: 'answer-picture', src, alt: '', loading: 'lazy', referrerpolicy: 'no-referrer' });
  img.addEventListener('error', () => (img.hidden = true));
  return img;
}

/** @param {Button} button @param {RowContext} context @param {CardActions} actions */
function drawButton({ id, label, style, link, isChosen, isOff, isWaiting }, { item }, actions) {
  const words = h('bdi', {}, label);
  if (link) {
    const props = { class: 'button', title: new URL(link).host, 'data-focus': `link-${link}` };
    return outLink(link, props, words, icon('link'));
  }

  const props = {
    type: 'button',
    class: style === 'primary' || style === 'danger' ? `button ${style}` : 'button',
    disabled: isOff,
    'aria-disabled': isWaiting && 'true',
    'aria-current': isChosen && 'true',
    'data-focus': `button-${id}`,
    onclick: onFirstClick(() => actions.answer(item(), { button: id })),
  };
  return h('button', props, isChosen && icon('check'), words);
}

/** @param {Status} status @param {RowContext} context @param {CardActions} actions */
function drawStatus({ as, text, mayReopen }, { ui, item }, actions) {
  // It shares its `data-focus` with the form's button, which it replaces.
  const props = { type: 'button', class: 'link', 'data-focus': 'submit' };
  const onclick = onFirstClick(() => actions.reopen(item()));
  return h(
    'p',
    { class: `answer-status answer-${as}` },
    icon(SYMBOLS[as]),
    h('bdi', {}, text),
    mayReopen && h('button', { ...props, onclick }, ui.t('message.edit')),
  );
}

/** @param {Panel} panel @param {RowContext} context @param {CardActions} actions */
export function drawPanel({ buttons, form, status }, context, actions) {
  const { ui, item } = context;
  const drawn = buttons.map((button) => drawButton(button, context, actions));
  return h(
    'div',
    { class: 'answer-panel' },
    form && drawForm(ui, form, actions.draft(item()), (values) => actions.answer(item(), { values })),
    drawn.length > 0 && h('div', { class: 'answer-buttons' }, drawn),
    status && drawStatus(status, context, actions),
  );
}

/** @param {Button[]} replies @param {RowContext} context @param {CardActions} actions */
export function drawQuickReplies(replies, context, actions) {
  const drawn = replies.map((reply) => drawButton(reply, context, actions));
  return h('div', { class: 'quick-replies' }, drawn);
}
