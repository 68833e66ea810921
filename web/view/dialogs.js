/**
 * Modal dialogs. They are `dialog` elements, so Escape closes them and the focus stays inside.
 */

import { h, iconButton } from './dom.js';
import { t } from '../language.js';

/**
 * Opens a dialog with a title and a close button.
 *
 * @param {string} name CSS class
 * @param {string} title
 * @param {...import('./dom.js').Child} children
 */
export function dialog(name, title, ...children) {
  const el = h('dialog', { class: `dialog ${name}`, 'aria-label': title, onclose: () => el.remove() },
    h('div', { class: 'dialog-head' }, h('h2', {}, title), iconButton('close', t('close'), () => el.close())),
    ...children);
  el.addEventListener('click', (e) => {
    if (e.target === el) el.close(); // the backdrop
  });
  document.body.append(el);
  el.showModal();
  return el;
}

/**
 * Asks a question.
 *
 * @param {string} question
 * @param {string} yes
 * @returns {Promise<boolean>}
 */
export function confirm(question, yes) {
  return new Promise((resolve) => {
    const no = h('button', { type: 'button', class: 'button', onclick: () => el.close() }, t('cancel'));
    const sure = h('button', { type: 'button', class: 'button danger', onclick: () => { answer = true; el.close(); } }, yes);
    let answer = false;
    const el = h('dialog', { class: 'dialog question', 'aria-label': question, onclose: () => { el.remove(); resolve(answer); } },
      h('p', {}, question), h('div', { class: 'dialog-actions' }, no, sure));
    document.body.append(el);
    el.showModal();
    no.focus();
  });
}

/** Another window has taken over the session. @param {() => void} use */
export const replacedDialog = (use) => blocking(t('kick.replaced.title'), t('kick.replaced.text'), t('kick.replaced.use'), use);

/** The session has ended, but the login is still valid. @param {string} why @param {() => void} retry */
export const endedDialog = (why, retry) => blocking(t('error.closed'), why, t('retry'), retry);

/** A dialog that only its button closes. @param {string} title @param {string} text @param {string} button @param {() => void} action */
function blocking(title, text, button, action) {
  const el = h('dialog', { class: 'dialog question', 'aria-label': title, oncancel: (/** @type {Event} */ e) => e.preventDefault() },
    h('h2', {}, title), h('p', {}, text),
    h('div', { class: 'dialog-actions' }, h('button', { type: 'button', class: 'button primary', onclick: () => { el.close(); el.remove(); action(); } }, button)));
  document.body.append(el);
  el.showModal();
}
