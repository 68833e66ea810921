/**
 * The *shell*: what `<hongyan-chat>` shows around the chat and in its place: the floating button, and why there is no
 * chat.
 */

import { countText } from '../model/conversation.js';
import style from './shell.css';

/** @typedef {{icon: string[], label: string}} Activity goes on in a closed chat, so its button shows it. `label`: a key */

/**
 * @typedef {object} View
 * @property {import('../language/language.js').Texts} texts
 * @property {'light' | 'dark'} theme
 * @property {boolean} isFloating
 * @property {boolean} isFullScreen a floating chat is open on a phone
 * @property {boolean} isExpanded
 * @property {number} unread
 * @property {Activity} [activity]
 * @property {string} notice key of the text that replaces the chat; '': none
 * @property {string} [reason] is shown instead of the text of the notice
 * @property {boolean} [canRetry]
 */

const BUBBLE =
  'M12 4c-4.7 0-8.5 3.2-8.5 7.2 0 2.1 1 3.9 2.7 5.2L5.5 20l3.9-1.9c.8.2 1.7.3 2.6.3 4.7 0 8.5-3.2 8.5-7.2S16.7 4 12 4z';
const CLOSE = 'M6 6l12 12M18 6L6 18';
const SVG = 'http://www.w3.org/2000/svg';
/** With Ctrl or ⌘, these keys edit a text. */
const EDITING = /^(?:[acvxyz]|Arrow\w+|Home|End|Backspace|Delete|Enter)$/iu;

/** @template {keyof HTMLElementTagNameMap} K @param {K} tag @param {string} name its class @param {...Node} children */
function create(tag, name, ...children) {
  const el = Object.assign(document.createElement(tag), { className: name });
  el.append(...children);
  return el;
}

/**
 * Adds a constructed style sheet. Unlike a `style` element, it needs no permission of the Content Security Policy.
 * @param {ShadowRoot} root
 * @param {string} css
 */
export function addStyle(root, css) {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(css);
  root.adoptedStyleSheets = [...root.adoptedStyleSheets, sheet];
}

/**
 * Whether a key press has to be hidden from the page. The page sees the element as the target, not the text field in
 * its shadow root, and would take typing for its own shortcuts.
 * @param {KeyboardEvent} e
 */
function isOwnKey(e) {
  const [target] = e.composedPath();
  const isTyping = target instanceof Element && target.matches('input, textarea, select');
  const isCommand = (e.ctrlKey || e.metaKey) && !e.altKey && !EDITING.test(e.key);
  const isPress = (e.key === 'Enter' || e.key === ' ') && target instanceof Element && target.matches('button, a');
  const isPageKey = isCommand || /^(?:Escape|Tab|F\d+)$/u.test(e.key);
  return e.defaultPrevented || e.isComposing || isPress || (isTyping && !isPageKey);
}

export class Shell {
  #message = create('p', 'shell-message');
  #retry = create('button', 'shell-retry');
  #notice = create('div', 'shell-notice', this.#message, this.#retry);
  /** Takes the frame of the chat. */
  place = create('div', 'shell-place');
  panel = create('div', 'shell-panel', this.place, this.#notice);
  #path = document.createElementNS(SVG, 'path');
  #count = create('span', 'shell-count');
  #button = create('button', 'shell-button', document.createElementNS(SVG, 'svg'), this.#count);
  /** The parent of all that the element shows. */
  /** Is visible unless the page hides the element. A floating element has no box of its own to ask. */
  probe = create('div', 'shell-probe');
  box = create('div', 'shell', this.#button, this.panel);
  /** Lets the back button of a phone close the chat. @type {{destroy(): void} | null} */
  #closeWatcher = null;

  /**
   * @param {ShadowRoot} root
   * @param {{toggle(): void, retry(): void, prepare(): void}} actions `prepare`: the user is about to open the chat
   */
  constructor(root, actions) {
    if ('adoptedStyleSheets' in root) addStyle(root, style);
    this.#button.firstElementChild?.setAttribute('viewBox', '0 0 24 24');
    this.#button.firstElementChild?.append(this.#path);
    this.#button.setAttribute('part', 'button');
    this.panel.setAttribute('part', 'panel');
    this.panel.setAttribute('role', 'region');
    this.#message.setAttribute('role', 'status');

    this.#button.addEventListener('click', actions.toggle);
    this.#button.addEventListener('pointerenter', actions.prepare);
    this.#retry.addEventListener('click', actions.retry);
    root.append(this.box, this.probe);
    this.root = root;
    this.toggle = actions.toggle;

    // On the element, because the chat's own listeners on the root have to come first.
    for (const name of ['keydown', 'keypress', 'keyup'])
      root.host.addEventListener(name, (e) => this.#key(/** @type {KeyboardEvent} */ (e)));
    // A site's dialog would pull the focus back from a chat that floats above it.
    root.host.addEventListener('focusin', (e) => {
      if (!this.#button.hidden) e.stopPropagation();
    });
    // Libraries for smooth scrolling would cancel these, and scroll the page instead.
    for (const name of ['wheel', 'touchmove'])
      this.panel.addEventListener(name, (e) => e.stopPropagation(), { passive: true });
  }

  /** @param {KeyboardEvent} e */
  #key(e) {
    const isFreeEscape = e.type === 'keydown' && e.key === 'Escape' && !e.defaultPrevented && !e.isComposing;
    if (isFreeEscape && this.#button.ariaExpanded === 'true') {
      e.preventDefault();
      this.toggle();
    }
    if (isOwnKey(e)) e.stopPropagation();
  }

  /** @param {View} view */
  draw(view) {
    const { texts, theme, isFloating, isFullScreen, isExpanded } = view;
    const { host, activeElement } = this.root;
    const hadFocus = this.panel.contains(activeElement);

    Object.assign(this.box, { lang: texts.lang, dir: texts.direction });
    this.box.dataset.theme = theme;
    this.box.classList.toggle('shell-floating', isFloating);
    this.box.classList.toggle('shell-full', isFullScreen);
    this.panel.hidden = isFloating && !isExpanded;
    this.panel.setAttribute('aria-label', host.getAttribute('label') || texts.t('shell.chat'));
    this.#drawNotice(view);
    this.#drawButton(view);
    this.#watchBackButton(view);

    if (hadFocus && this.panel.hidden) this.#button.focus({ preventScroll: true });
  }

  /** @param {View} view */
  #drawNotice({ texts, notice, reason, canRetry }) {
    this.place.hidden = notice !== '';
    this.#notice.hidden = notice === '';
    const key = texts.has(`shell.${notice}`) ? `shell.${notice}` : 'shell.unknown';
    const message = reason ?? (notice && texts.t(key, { code: notice }));
    if (this.#message.textContent !== message) this.#message.textContent = message;
    Object.assign(this.#retry, { hidden: !canRetry, textContent: texts.t('shell.retry') });
  }

  /** @param {View} view */
  #drawButton({ texts, isFloating, isFullScreen, isExpanded, unread, activity }) {
    const hidden = isExpanded ? undefined : activity;
    const chatName = unread && texts.isLoaded ? texts.t('shell.unread', { n: unread }) : texts.t('shell.chat');
    const name = hidden ? texts.t(hidden.label) : chatName;
    const closedPath = activity?.icon.join('') ?? BUBBLE;
    this.#button.hidden = !isFloating;
    this.#button.classList.toggle('shell-active', Boolean(hidden));
    this.#button.setAttribute('aria-expanded', String(isFloating && isExpanded));
    this.#button.setAttribute('aria-label', isFullScreen ? texts.t('shell.close') : name);
    this.#path.setAttribute('d', isExpanded ? CLOSE : closedPath);
    Object.assign(this.#count, { hidden: !unread || isExpanded, textContent: texts.t.number(countText(unread)) });
  }

  /** The back button closes a chat that covers the page, as it closes a built-in dialog. @param {View} view */
  #watchBackButton({ isFullScreen }) {
    const CloseWatcher = Reflect.get(globalThis, 'CloseWatcher');
    if (!CloseWatcher || isFullScreen === Boolean(this.#closeWatcher)) return;

    this.#closeWatcher?.destroy();
    this.#closeWatcher = isFullScreen ? Object.assign(new CloseWatcher(), { onclose: this.toggle }) : null;
  }
}
