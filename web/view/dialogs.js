/**
 * Dialogs. They cover the chat, which is inert meanwhile. `showModal` would cover and block the whole document.
 */

import { h, iconButton, isComposing } from './dom.js';
import { rememberFocus } from './heir.js';

/** @typedef {import('./ui.js').Ui} Ui */

/** Emits `close`, after the focus has returned to where it was. */
export class Dialog extends EventTarget {
  returnValue = '';
  /** The user has entered something, so a click beside the dialog does not close it. */
  hasInput = false;
  #returnFocus;
  #veil;

  /**
   * Opens a dialog.
   *
   * @param {Ui} ui
   * @param {HTMLDialogElement} element
   * @param {{blocking?: boolean}} [options] `blocking`: neither Escape nor a click beside it closes it
   */
  constructor(ui, element, { blocking = false } = {}) {
    super();
    this.ui = ui;
    this.element = element;
    this.blocking = blocking;
    ui.closeMenu?.();
    this.#returnFocus = rememberFocus(ui);
    this.#veil = h('div', { class: 'veil', tabindex: -1 }, element);
    // A selection that begins in the dialog and ends beside it also causes a click.
    let isBeside = false;
    this.#veil.addEventListener('pointerdown', (e) => (isBeside = e.target === this.#veil));
    this.#veil.addEventListener('click', (e) => isBeside && e.target === this.#veil && !blocking && !this.hasInput && this.close());
    element.open = true;
    element.part.add('dialog');
    if (ui.isPage) element.ariaModal = 'true';
    ui.frame.append(this.#veil);
    ui.dialogs.push(this);
    this.#update();
    /** @type {HTMLElement | null} */ (element.querySelector('[autofocus]') ?? element.querySelector('button'))?.focus({ preventScroll: true });
  }

  get open() {
    return this.element.open;
  }

  /** @param {string} [value] becomes `returnValue` */
  close(value = '') {
    if (!this.open) return;
    const { ui } = this;
    this.returnValue = value;
    this.element.open = false;
    this.#veil.remove();
    ui.dialogs = ui.dialogs.filter((one) => one !== this);
    this.#update();
    this.#returnFocus();
    this.dispatchEvent(new Event('close'));
  }

  /** The topmost dialog gets all keys of the chat. @param {KeyboardEvent} e */
  keydown(e) {
    if (e.key !== 'Escape' || e.defaultPrevented || isComposing(e)) return;
    e.preventDefault();
    if (!this.blocking) this.close();
  }

  #update() {
    const { frame, dialogs } = this.ui;
    const top = dialogs.at(-1)?.element;
    for (const child of frame.querySelectorAll(':scope > :not(#toast, #announce, [data-above-dialogs])')) child.toggleAttribute('inert', top !== undefined && !child.contains(top));
    this.ui.layoutChanged();
  }
}

/**
 * Opens a dialog with a title and a close button.
 *
 * @param {Ui} ui
 * @param {string} name CSS class
 * @param {string} title
 * @param {...import('./dom.js').Child} children
 */
export function dialog(ui, name, title, ...children) {
  const head = h('div', { class: 'dialog-head' }, h('h2', {}, title), iconButton('close', ui.t('close'), () => opened.close()));
  /** @type {Dialog} */
  const opened = new Dialog(ui, h('dialog', { class: `dialog ${name}`, 'aria-label': title }, head, ...children));
  return opened;
}

/**
 * Asks a question.
 *
 * @param {Ui} ui
 * @param {string} question
 * @param {string} yes
 * @returns {Promise<boolean>}
 */
export function confirm(ui, question, yes) {
  const no = h('button', { type: 'button', class: 'button', onclick: () => opened.close() }, ui.t('cancel'));
  const sure = h('button', { type: 'button', class: 'button danger', onclick: () => opened.close('yes') }, yes);
  /** @type {Dialog} */
  const opened = new Dialog(ui, h('dialog', { class: 'dialog question', 'aria-label': question }, h('p', {}, question), h('div', { class: 'dialog-actions' }, no, sure)));
  return new Promise((resolve) => opened.addEventListener('close', () => resolve(opened.returnValue === 'yes')));
}

/** Another window has taken over the session. @param {Ui} ui @param {() => void} use */
export const replacedDialog = (ui, use) => blocking(ui, ui.t('kick.replaced.title'), ui.t('kick.replaced.text'), ui.t('kick.replaced.use'), use);

/** The session has ended, but the login is still valid. @param {Ui} ui @param {string} why @param {() => void} retry */
export const endedDialog = (ui, why, retry) => blocking(ui, ui.t('error.closed'), why, ui.t('retry'), retry);

/** A dialog that only its button closes. @param {Ui} ui @param {string} title @param {string} text @param {string} label @param {() => void} action */
function blocking(ui, title, text, label, action) {
  const button = h('button', { type: 'button', class: 'button primary', onclick: () => opened.close() }, label);
  const element = h('dialog', { class: 'dialog question', 'aria-label': title }, h('h2', {}, title), h('p', {}, text), h('div', { class: 'dialog-actions' }, button));
  /** @type {Dialog} */
  const opened = new Dialog(ui, element, { blocking: true });
  opened.addEventListener('close', action);
}
