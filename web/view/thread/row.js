/**
 * One row of a thread: a date, the divider, a notice or a bubble.
 */

import { dayLabel } from '../../format.js';
import { preview } from '../../model/content.js';
import { h } from '../dom.js';
import { drawer } from '../draw.js';
import { pressed } from '../menu.js';
import { bubbleValues, drawBubble } from './bubble.js';
import { hasActions, menuButton } from './message-menu.js';

/**
 * @typedef {import('../../model/rows.js').Row} Row
 * @typedef {import('./types.js').Scene} Scene
 * @typedef {import('./types.js').RowContext} RowContext
 * @typedef {import('./bubble.js').Values} BubbleValues
 * @typedef {{as: 'line', text: string, isHidden?: boolean, again?: string, hasMenu: boolean}} Line
 * @typedef {{as: 'day' | 'divider', text: string} | Line | BubbleValues['frame']} Frame
 * @typedef {{frame: Frame, live?: BubbleValues['live']}} Values
 */

/** @param {Row} row @param {Scene} scene @returns {Values} */
export function rowValues(row, scene) {
  const { t, texts } = scene.ui;
  switch (row.as) {
    case 'day': {
      const words = { today: t('today'), yesterday: t('yesterday') };
      return { frame: { as: 'day', text: dayLabel(row.time, Date.now(), texts.locale, words) } };
    }
    case 'divider':
      return { frame: { as: 'divider', text: t(scene.actions.root ? 'replies.title' : 'thread.new') } };
    case 'line':
      return { frame: lineValues(row, scene) };
    case 'bubble':
      return bubbleValues(row, scene);
  }
}

/** @param {Extract<Row, {as: 'line'}>} row @param {Scene} scene @returns {Line} */
function lineValues(row, { ui, people, actions }) {
  if (row.isHidden) return { as: 'line', text: ui.t('hidden'), isHidden: true, hasMenu: true };

  const recalled = row.item.again?.content;
  return {
    as: 'line',
    text: preview(row.item, ui.t, people),
    again: typeof recalled === 'string' && actions.canWrite() ? recalled : undefined,
    hasMenu: hasActions(ui, row, actions),
  };
}

/** @param {Line} line @param {RowContext} context */
function drawLine({ text, isHidden, again, hasMenu }, context) {
  const { ui, actions } = context;
  /** @param {string} key @param {() => void} onclick */
  const link = (key, onclick) => h('button', { type: 'button', class: 'link', onclick }, ui.t(key));

  const li = h(
    'li',
    { class: isHidden ? 'line line-hidden' : 'line', tabindex: -1 },
    h('span', {}, text),
    isHidden && link('hidden.show', context.reveal),
    again !== undefined && link('message.again', () => actions.again(again)),
    hasMenu && menuButton(context),
  );
  if (hasMenu) pressed(li, context.openMenu);
  return li;
}

/**
 * @param {Frame} frame
 * @param {RowContext} context
 * @returns {{li: HTMLLIElement, update?: (live: BubbleValues['live']) => void}}
 */
function drawFrame(frame, context) {
  if (frame.as === 'bubble') return drawBubble(frame, context);
  if (frame.as === 'line') return { li: drawLine(frame, context) };
  return { li: h('li', { class: frame.as }, h('span', {}, frame.text)) };
}

/**
 * The drawer of one row. It returns the row's element, and the number of elements in the row.
 * @param {RowContext} context
 */
export function threadRowDrawer(context) {
  const { ui } = context;
  const frameOf = drawer(ui, (/** @type {Frame} */ frame) => drawFrame(frame, context));
  return drawer(ui, (/** @type {Values} */ { frame, live }) => {
    const { li, update } = frameOf(frame);
    if (live) update?.(live);
    return { li, size: 1 + li.querySelectorAll('*').length };
  });
}
