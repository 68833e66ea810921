/**
 * The bar that reports a lost connection.
 */

import { setText } from './dom.js';

/** @typedef {import('./ui.js').Ui} Ui */

export class Banner {
  /** The store does not tell of the countdown. @type {ReturnType<typeof setTimeout> | undefined} */
  #ticker;

  /** @param {Ui} ui @param {import('../service/connection.js').Connection} connection */
  constructor(ui, connection) {
    this.ui = ui;
    this.connection = connection;
    ui.signal.addEventListener('abort', () => clearTimeout(this.#ticker));
  }

  render() {
    const text = this.#text();
    this.#fill(text);
    clearTimeout(this.#ticker);
    if (text && !this.ui.signal.aborted) this.#ticker = setTimeout(() => this.render(), 500);
  }

  /** @param {string} text */
  #fill(text) {
    const { t, byId, announce } = this.ui;
    const banner = byId('banner', HTMLElement);
    const wasHidden = banner.hidden;
    banner.toggleAttribute('hidden', !text);
    setText(byId('banner-text', HTMLElement), text);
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
