/**
 * The bar that stands in for a call's panel while the user cannot reach its button to hang up: the chat is hidden,
 * closed, covered or scrolled away.
 *
 * The page can hide any ancestor of the chat, so the bar is a child of the page's body, in the top layer. The chat's
 * style sheets do not apply there.
 */

import { h, setText } from '../dom.js';

/** `all` keeps the page's rules out. Each declaration is set through the CSSOM, which a page's policy allows. */
const BAR_STYLE = `all: initial; position: fixed; z-index: 2147483647; inset: max(8px, env(safe-area-inset-top)) 0 auto;
  display: flex; align-items: center; gap: 12px; box-sizing: border-box; width: fit-content; max-width: calc(100vw - 16px);
  margin-inline: auto; padding: 6px; padding-inline-start: 16px; border: 1px solid #4d585f; border-radius: 27px;
  background: #283137; color: #fff; font: 15px/1.35 system-ui, sans-serif; pointer-events: auto; visibility: visible`;
const WORDS_STYLE = 'all: unset; overflow: hidden; text-overflow: ellipsis; white-space: nowrap';
const BUTTON_STYLE = `all: unset; flex: none; padding: 10px 16px; border-radius: 20px; background: #d5372f; cursor: pointer;
  outline: revert`;

/** @template {HTMLElement} E @param {E} element @param {string} style */
function styled(element, style) {
  element.style.cssText = style;
  return element;
}

export class PageBar {
  #words = styled(h('span', { dir: 'auto' }), WORDS_STYLE);
  #button;
  #element;

  /** @param {() => unknown} hangUp */
  constructor(hangUp) {
    this.#button = styled(h('button', { type: 'button', onclick: hangUp }), BUTTON_STYLE);
    const props = { class: 'hongyan-call-bar', popover: 'manual' };
    this.#element = styled(h('section', props, this.#words, this.#button), BAR_STYLE);
  }

  /**
   * Shows the bar, unless the user can reach the panel's own button.
   * @param {HTMLElement} ownButton
   * @param {{title: string, hangUp: string, language: string}} texts
   */
  draw(ownButton, { title, hangUp, language }) {
    if (this.#isReachable(ownButton)) return this.remove();

    setText(this.#words, title);
    setText(this.#button, hangUp);
    Object.assign(this.#element, { ariaLabel: title, lang: language });

    // Outside a modal dialog, the button would take no clicks.
    const parent = [...document.querySelectorAll('dialog:modal')].at(-1) ?? document.body;
    if (this.#element.parentNode === parent) return;
    parent.append(this.#element);
    this.#element.showPopover?.();
  }

  remove() {
    this.#element.remove();
  }

  /** Whether a button is drawn on the screen, takes clicks, and lies below nothing of the page. @param {HTMLElement} button */
  #isReachable(button) {
    if (!button.isConnected || button.checkVisibility?.({ opacityProperty: true }) === false) return false;

    const root = /** @type {Document | ShadowRoot} */ (button.getRootNode());
    const { x, y, width, height } = button.getBoundingClientRect();
    const stack = root.elementsFromPoint(x + width / 2, y + height / 2).filter((hit) => !this.#element.contains(hit));
    return stack.includes(button) && root.contains(stack[0]);
  }
}
