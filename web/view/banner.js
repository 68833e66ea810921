/**
 * The bar that reports a lost connection.
 */

import { setText } from './dom.js';
import { drawer } from './draw.js';

/** @typedef {import('./ui.js').Ui} Ui */

export class Banner {
  #draw;
  /** The store does not tell of the countdown. @type {ReturnType<typeof setTimeout> | undefined} */
  #ticker;

  /** @param {Ui} ui @param {import('../service/connection.js').Connection} connection */
  constructor(ui, connection) {
    this.ui = ui;
    this.connection = connection;
    this.#draw = drawer(ui, (/** @type {string} */ text) => this.#fill(text));
    ui.signal.addEventListener('abort', () => clearTimeout(this.#ticker));
  }

  render() {
    const text = this.#text();
    this.#draw(text);
    clearTimeout(this.#ticker);
    if (text && !this.ui.signal.aborted) this.#ticker = setTimeout(() => this.render(), 500);
  }

  /** @param {string} text */
  #fill(text) {
    const { t, byId, announce } = this.ui;
    const banner = byId('banner', HTMLElement);
    const wasHidden = banner.hidden;
    banner.hidden = !text;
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
