/**
 * The elements of the panel of replies. It has the log and the text field of a conversation once more, with ids of its
 * own, so that the same views can draw into them.
 */

import { overlay } from '../base/overlay.js';
import style from '../styles/replies.css';
import { h, isComposing, setText } from './dom.js';
import { drawer } from './draw.js';
import { button, composer, logPlace } from './layout.js';
import { adoptSheet } from './sheets.js';

/** @typedef {import('./ui.js').Ui} Ui */

/**
 * @typedef {object} Values
 * @property {string} about the root in one line
 * @property {string} label of the text field
 * @property {boolean} isDirected only some members get a reply to the root
 * @property {boolean} mayReply
 */

/** Precedes each id within the panel. */
const PREFIX = 'replies-';

/** @param {() => void} close */
function layout(close) {
  const head = h(
    'div',
    { class: 'thread-head' },
    button('back', 'back', 'close', { class: 'icon-button replies-back', onclick: close }),
    h(
      'div',
      { class: 'peer' },
      h(
        'div',
        { class: 'peer-text' },
        h('h2', { id: 'title', 'data-t': 'replies.title' }),
        h('p', { id: 'about', class: 'peer-status' }),
      ),
    ),
    button('close', 'close', 'close', { class: 'icon-button replies-close', onclick: close }),
  );
  const notice = h('p', { id: 'notice', class: 'notice', hidden: true });
  const form = composer();
  form.querySelector('#subject')?.after(h('p', { id: 'audience', class: 'slow', hidden: true }));
  form.querySelector('#input')?.setAttribute('data-t-placeholder', 'replies.write');

  const inner = h('div', { id: 'conversation', class: 'conversation' }, head, logPlace(), notice, form);
  inner.querySelector('#log')?.setAttribute('aria-labelledby', 'title');
  const panel = h('div', { id: 'thread', class: 'replies', role: 'group', 'aria-labelledby': 'title' }, inner);

  for (const el of [panel, ...panel.querySelectorAll('*')]) {
    for (const name of ['id', 'aria-labelledby', 'aria-describedby']) {
      const ids = el.getAttribute(name)?.split(' ');
      if (ids) el.setAttribute(name, ids.map((id) => PREFIX + id).join(' '));
    }
  }
  return panel;
}

/**
 * Adds the panel to the chat, until `signal` aborts. The `ui` of the result finds the panel's elements by the ids of the
 * conversation's.
 *
 * @param {Ui} chatUi
 * @param {AbortSignal} signal
 * @param {() => void} close
 */
export function repliesView(chatUi, signal, close) {
  const ui = overlay(chatUi, { signal, byId: (id, type) => chatUi.byId(PREFIX + id, type) });
  const element = layout(close);
  adoptSheet(ui, style);
  chatUi.byId('conversation', HTMLElement).after(element);
  signal.addEventListener('abort', () => element.remove());

  ui.applyTexts();
  for (const el of element.querySelectorAll('[data-feature]'))
    el.toggleAttribute('hidden', !ui.has(/** @type {import('./ui.js').Feature} */ (el.getAttribute('data-feature'))));

  element.addEventListener('keydown', (e) => {
    if (e.key !== 'Escape' || e.defaultPrevented || isComposing(e)) return;
    e.preventDefault();
    close();
  });
  // The conversation's field takes the files that are dropped anywhere in the pane.
  for (const name of ['dragenter', 'dragleave', 'dragover', 'drop'])
    element.addEventListener(name, (e) => e.stopPropagation());

  const draw = drawer(ui, (/** @type {Values} */ { about, label, isDirected, mayReply }) => {
    setText(ui.byId('about', HTMLElement), about);
    setText(Object.assign(ui.byId('audience', HTMLElement), { hidden: !isDirected }), label);
    element.classList.toggle('without-field', !mayReply);
  });

  return {
    ui,
    element,
    /** Whether it is shown instead of the conversation. The style sheet decides that. */
    isCovering: () => chatUi.byId('conversation', HTMLElement).clientWidth === 0,
    /** @param {Values} values */
    draw(values) {
      draw(values);
      ui.byId('input', HTMLElement).ariaLabel = values.label;
      // A narrow page has no other heading.
      ui.byId('title', HTMLElement).ariaLevel = ui.isPage && ui.narrow ? '1' : null;
    },
  };
}
