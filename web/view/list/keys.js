/**
 * The keyboard in the list. Its rows share one tab stop.
 */

import { focusIn } from '../dom.js';

/** @param {Element | null | undefined} element in a row */
export const keyAt = (element) => element?.closest('[data-key]')?.getAttribute('data-key') ?? '';

export class ListKeys {
  /**
   * @param {import('../ui.js').Ui} ui
   * @param {HTMLElement} list
   * @param {{remove(key: string): void, menu(key: string, anchor: Element): void}} actions
   */
  constructor(ui, list, actions) {
    this.ui = ui;
    this.list = list;
    this.actions = actions;
    list.addEventListener('keydown', (e) => this.#onKeyDown(e));
  }

  get buttons() {
    return [.../** @type {NodeListOf<HTMLElement>} */ (this.list.querySelectorAll('button.chat-open'))];
  }

  /** The Tab key stops at the focused row, otherwise at the open conversation or the first row. */
  placeTabStop() {
    const { buttons } = this;
    const { focused } = this.ui;
    const stop =
      buttons.find((b) => b === focused) ?? buttons.find((b) => b.hasAttribute('aria-current')) ?? buttons[0];
    for (const button of buttons) {
      // Even a write of the same value takes time, and a list can have thousands of rows.
      const tabIndex = button === stop ? 0 : -1;
      if (button.tabIndex !== tabIndex) button.tabIndex = tabIndex;
    }
  }

  /** @param {string} [key] default: the row with the tab stop */
  focus(key) {
    const { buttons } = this;
    const wanted = key && buttons.find((button) => keyAt(button) === key);
    focusIn(wanted || buttons.find((button) => button.tabIndex === 0) || buttons[0], this.list);
  }

  /** @param {KeyboardEvent} e */
  #onKeyDown(e) {
    const { buttons, ui, actions } = this;
    const at = buttons.findIndex((button) => button === ui.focused);
    if (at < 0) return;

    const key = keyAt(buttons[at]);
    const last = buttons.length - 1;
    const next = { ArrowDown: Math.min(at + 1, last), ArrowUp: Math.max(at - 1, 0), Home: 0, End: last }[e.key];
    if (next !== undefined) focusIn(buttons[next], this.list);
    else if (e.key === 'Delete' && ui.has('options')) actions.remove(key);
    else if (e.key === 'ContextMenu' || (e.key === 'F10' && e.shiftKey)) actions.menu(key, buttons[at]);
    else return;
    e.preventDefault();
    this.placeTabStop();
  }
}
