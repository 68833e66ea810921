/**
 * The browser's Back button in the chat page. It closes the topmost dialog, and in a narrow window then the
 * conversation.
 *
 * The history has one entry for each *layer* (layers.js), whose state is the
 * number of layers up to it. `#follow` adapts the history to the layers, and `#moved` adapts the layers to the history.
 */

import { layersOf } from '../chat/layers.js';

/** How long a reload waits for a move through the history, ms. */
const PATIENCE = 2500;

export class Back {
  /** Resolves when the history has gone back to where it belongs. @type {Promise<void>} */
  #settled = Promise.resolve();
  /** Resolves `#settled`. It is set while this class moves through the history. @type {(() => void) | null} */
  #arrived = null;
  #isReloading = false;

  /** @param {import('../view/ui.js').Ui} ui @param {() => import('../chat/assembly.js').Page | null} page */
  constructor(ui, page) {
    this.ui = ui;
    this.page = page;
    // One layer often replaces another. Waiting for the next task leaves the history alone in that case.
    ui.addEventListener('layout', () => setTimeout(() => this.#follow()));
    addEventListener('popstate', () => this.#moved());
  }

  /**
   * Reloads a page whose session has ended. Its layers close meanwhile, such as that of a call, and going back for them
   * would cancel the reload.
   */
  async reload() {
    this.#isReloading = true;
    await Promise.race([this.#settled, new Promise((resolve) => setTimeout(resolve, PATIENCE))]);
    location.reload();
  }

  get #layers() {
    return layersOf(this.ui, this.page()).length;
  }

  /** The number of layers that the current entry of the history stands for. */
  get #entries() {
    return Number(history.state?.layers) || 0;
  }

  /** Adds entries, or goes back, until the history has one for each layer. */
  #follow() {
    if (this.#arrived || this.#isReloading) return;
    for (let layers = this.#entries + 1; layers <= this.#layers; layers++) history.pushState({ layers }, '');
    if (this.#entries <= this.#layers) return;
    this.#settled = new Promise((resolve) => (this.#arrived = resolve));
    history.go(this.#layers - this.#entries);
  }

  /** The browser has moved to another entry. */
  #moved() {
    const arrived = this.#arrived;
    this.#arrived = null;
    arrived?.();

    // If the user has moved, and not this class, the layers follow the history.
    const excess = arrived ? 0 : this.#layers - this.#entries;
    for (let closed = 0; closed < excess; closed++) layersOf(this.ui, this.page()).at(-1)?.close();
    this.#follow();
  }
}
