/**
 * The two panes of a chat, the list and the conversation. Each is a part. A host loads those of its first screen before
 * it creates the chat, and the chat loads the other one later.
 */

import { parts } from '../parts.js';

/**
 * @typedef {'list' | 'conversation'} PaneName
 * @typedef {import('./list-pane.js').Needs & import('./conversation-pane.js').Needs} Needs
 * @typedef {(changed: import('./drawing.js').Changed) => void} Draw
 * @typedef {Map<PaneName, (needs: Needs) => Draw>} PaneCode
 */

const LOADERS = {
  list: async () => (await parts.list()).listPane,
  conversation: async () => (await parts.conversation()).conversationPane,
};
/** Pause after a failed load, ms. */
const RETRY = 3000;

/** @param {PaneName[]} names @returns {Promise<PaneCode>} */
export async function loadPanes(names) {
  const code = await Promise.all(names.map((name) => LOADERS[name]()));
  return new Map(names.map((name, i) => [name, code[i]]));
}

export class Panes {
  /** The panes that exist. @type {Map<PaneName, Draw>} */
  #draws = new Map();
  /** For the panes that are on their way. @type {Map<PaneName, Promise<void>>} */
  #arrivals = new Map();
  /** The panes for which the user waits, and has not been told of a failure. @type {Set<PaneName>} */
  #awaited = new Set();
  #isStopped = false;
  #needs;
  #first;

  /** @param {Needs & import('./assembly.js').Needs<'drawing'>} needs @param {PaneCode} first */
  constructor(needs, first) {
    this.#needs = needs;
    this.#first = first;
  }

  /** Creates the panes that the host has loaded. The layout is in the document. */
  start() {
    for (const [name, create] of this.#first) this.#draws.set(name, create(this.#needs));
  }

  /** @param {PaneName} name */
  has(name) {
    return this.#draws.has(name);
  }

  /** @param {PaneName} name @param {import('./drawing.js').Changed} changed */
  draw(name, changed) {
    this.#draws.get(name)?.(changed);
  }

  /**
   * Loads a pane in the background, until that succeeds.
   * @param {PaneName} name
   * @returns {Promise<void>} resolves when it is drawn, or the chat has stopped
   */
  async prepare(name) {
    if (this.has(name)) return;
    if (!this.#arrivals.has(name)) this.#arrivals.set(name, this.#load(name));
    await this.#arrivals.get(name);
  }

  /** Like `prepare`, for a pane that the user waits for. The next failure is reported. @param {PaneName} name */
  need(name) {
    this.#awaited.add(name);
    return this.prepare(name);
  }

  /** @param {PaneName} name */
  async #load(name) {
    const { ui, store, drawing } = this.#needs;
    while (!this.#isStopped) {
      const create = await LOADERS[name]().catch(() => null);
      if (this.#isStopped) return;
      if (create) {
        this.#draws.set(name, create(this.#needs));
        store.notify();
        drawing.flush();
        return;
      }

      if (this.#awaited.delete(name)) ui.toast(ui.t('shell.load_failed'));
      await new Promise((resolve) => setTimeout(resolve, RETRY));
    }
  }

  stop() {
    this.#isStopped = true;
  }
}
