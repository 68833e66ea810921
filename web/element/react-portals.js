/**
 * The places for the React elements that renderers return. The chat gets an empty node for each, and the `Chat` that
 * shows the element fills it (react-renderers.js). They belong to the element, whose messages outlast a `Chat`.
 */

/**
 * @typedef {import('./types.js').Message} Message
 * @typedef {import('./types.js').Renderer} Renderer
 * @typedef {Omit<Renderer, 'render'> & {render(message: Message): Node | import('react').ReactElement | string | null}}
 *   ReactRenderer
 * @typedef {{key: string, node: HTMLElement, message: Message}} Portal
 */

/** @param {unknown} value @returns {value is import('react').ReactElement} */
export const isReactElement = (value) => '$$typeof' in Object(value);

export class Portals {
  /** Is replaced at each change. @type {Portal[]} */
  #all = [];
  #count = 0;
  /** @type {Set<() => void>} */
  #listeners = new Set();

  getSnapshot = () => this.#all;

  /** @param {() => void} listener */
  subscribe = (listener) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  /**
   * The renderers as the element takes them.
   * @param {Record<string, ReactRenderer>} renderers
   * @returns {Record<string, Renderer>}
   */
  adapt(renderers) {
    return Object.fromEntries(Object.entries(renderers).map(([type, renderer]) => [type, this.#adapted(renderer)]));
  }

  /** @param {ReactRenderer} renderer @returns {Renderer} */
  #adapted(renderer) {
    return {
      preview: (message) => renderer.preview?.(message) ?? '',
      render: (message) => {
        const result = renderer.render?.(message);
        if (!isReactElement(result)) return result;

        const node = document.createElement('div');
        this.#replace([...this.#all, { key: String(++this.#count), node, message }]);
        return node;
      },
      removed: (node, message) => {
        const rest = this.#all.filter((portal) => portal.node !== node);
        if (rest.length < this.#all.length) this.#replace(rest);
        else renderer.removed?.(node, message);
      },
    };
  }

  /** @param {Portal[]} all */
  #replace(all) {
    this.#all = all;
    for (const listener of this.#listeners) listener();
  }
}
