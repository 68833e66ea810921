/**
 * The bar that reports a lost connection.
 */

import { setText } from './dom.js';

/** @typedef {import('./ui.js').Ui} Ui */

export class Banner {
  #element;
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #ticker;

  /** @param {Ui} ui @param {import('../service/connection.js').Connection} connection */
  constructor(ui, connection) {
    this.ui = ui;
    this.connection = connection;
    this.#element = ui.byId('banner', HTMLElement);
    ui.signal.addEventListener('abort', () => clearInterval(this.#ticker));
  }

  render() {
    const { t, byId, announce } = this.ui;
    const text = this.#text();
    const wasHidden = this.#element.hidden;
    this.#element.hidden = !text;
    setText(byId('banner-text', HTMLElement), text);
    clearInterval(this.#ticker);
    if (text && !this.ui.signal.aborted) this.#ticker = setInterval(() => setText(byId('banner-text', HTMLElement), this.#text()), 500);
    // Announced once, not with every second of the countdown.
    if (text && wasHidden) announce(text);
    else if (!text && !wasHidden) announce(t('state.back'));
  }

  #text() {
    const { t } = this.ui;
    const { lost, state, retryAt } = this.connection;
    if (!lost) return '';
    if (state === 'closed') return t('error.closed');
    if (state === 'connected' || !navigator.onLine) return t('state.offline');
    if (state === 'waiting') return t('state.waiting', { n: Math.max(1, Math.ceil((retryAt - performance.now()) / 1000)) });
    return t('state.connecting');
  }
}
