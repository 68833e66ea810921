/**
 * The emoji picker, with its search.
 *
 * Opened with the mouse, it focuses its search. A click on an emoji returns the focus to the text field (composer/focus.js).
 * With the keyboard, the arrow keys select an emoji, and Escape closes. What the user types goes to the search.
 */

import style from '../styles/emoji.css';
import { basicEmoji, findEmoji } from '../model/emoji.js';
import { forward } from './direction.js';
import { fill, focusIn, h, isComposing } from './dom.js';
import { loadEmoji } from './composer/emoji-list.js';
import { typesCharacter } from './composer/focus.js';
import { adoptSheet } from './sheets.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/emoji.js').Emoji} Emoji */

const RECENT = 'hongyan.emoji';
const RECENT_MOST = 16;

export class EmojiPicker {
  /** The node's list. null: it is not loaded. @type {Emoji[] | null} */
  #list = null;
  /** The language of its keywords. */
  #language = '';
  /** Aborts when the picker closes. @type {AbortController | null} */
  #opened = null;
  #search = h('input', { type: 'search', dir: 'auto', autocomplete: 'off', autocapitalize: 'off' });
  #results = h('div', { class: 'emoji-results' });
  #tabs = h('div', { class: 'emoji-tabs' });
  #panel = h('div', { class: 'emoji', role: 'dialog' }, this.#search, this.#results, this.#tabs);
  #ui;
  #button;
  #choose;

  /** @param {Ui} ui @param {HTMLElement} button opens the picker @param {(emoji: string) => void} choose */
  constructor(ui, button, choose) {
    this.#ui = ui;
    this.#button = button;
    this.#choose = choose;
    adoptSheet(ui, style);
    this.#search.addEventListener('input', () => this.#draw());
    this.#search.addEventListener('keydown', (e) => this.#searchKey(e));
    this.#results.addEventListener('click', (e) => e.target instanceof HTMLButtonElement && this.#take(e.target));
    this.#results.addEventListener('keydown', (e) => this.#arrowKey(e));
    this.#panel.addEventListener('keydown', (e) => this.#escape(e));
    ui.signal.addEventListener('abort', () => this.close());
  }

  get isOpen() {
    return this.#opened !== null;
  }

  /** @param {boolean} withMouse */
  async open(withMouse) {
    const { t, byId } = this.#ui;
    this.#opened = new AbortController();
    const { signal } = this.#opened;
    this.#panel.ariaLabel = t('emoji.title');
    Object.assign(this.#search, { value: '', placeholder: t('emoji.search'), ariaLabel: t('emoji.search'), hidden: false });
    fill(this.#results, h('span', { class: 'spinner', 'aria-hidden': 'true' }));
    byId('emoji-place', HTMLElement).append(this.#panel);
    this.#button.ariaExpanded = 'true';
    if (withMouse) this.#search.focus({ preventScroll: true });
    addEventListener('pointerdown', (e) => this.#pressed(e), { capture: true, signal });
    for (const element of [this.#panel, this.#button]) element.addEventListener('keydown', (e) => this.#typed(e), { signal });

    // Without the list, there is no search. The next opening asks again.
    if (this.#language !== this.#ui.texts.language) this.#list = null;
    this.#language = this.#ui.texts.language;
    this.#list ??= await loadEmoji(this.#ui).catch(() => null);
    if (signal.aborted) return;
    if (!this.#list && this.#ui.focused === this.#search) byId('input', HTMLElement).focus({ preventScroll: true });
    if (!this.#list) Object.assign(this.#search, { value: '', hidden: true });
    this.#draw();
    if (this.#ui.focused === this.#button) this.#focus(this.#buttons()[0]);
  }

  close() {
    this.#opened?.abort();
    this.#opened = null;
    if (this.#panel.contains(this.#ui.focused)) this.#button.focus({ preventScroll: true });
    this.#panel.remove();
    this.#button.ariaExpanded = 'false';
  }

  /** A press elsewhere closes the picker. One on its button does so with the click. @param {Event} e */
  #pressed(e) {
    const path = e.composedPath();
    if (!path.includes(this.#panel) && !path.includes(this.#button)) this.close();
  }

  // ---- drawing ----

  #draw() {
    const list = this.#list ?? basicEmoji();
    const query = this.#search.value.trim();
    if (query) this.#drawFound(findEmoji(list, query));
    else this.#drawGroups(list);
    this.#results.scrollTop = 0;
    this.#buttons()[0]?.setAttribute('tabindex', '0');
  }

  /** @param {Emoji[]} found */
  #drawFound(found) {
    fill(this.#results, found.length ? grid(found) : h('p', { class: 'hint', role: 'status' }, this.#ui.t('emoji.none')));
    fill(this.#tabs);
  }

  /** @param {Emoji[]} list */
  #drawGroups(list) {
    const recent = this.#recent().map((emoji) => ({ emoji, group: 'recent', name: '' }));
    const all = [...recent, ...list];
    fill(this.#results);
    fill(this.#tabs);
    for (const group of new Set(all.map((one) => one.group))) {
      const members = all.filter((one) => one.group === group);
      const title = this.#ui.t(`emoji.${group}`);
      const section = h('section', {}, h('h3', {}, title), grid(members));
      const onclick = () => this.#showGroup(section);
      const symbol = group === 'recent' ? '🕘' : members[0].emoji;
      this.#results.append(section);
      this.#tabs.append(h('button', { type: 'button', title, 'aria-label': title, onclick }, symbol));
    }
  }

  /** @param {HTMLElement} section */
  #showGroup(section) {
    this.#results.scrollTop = section.offsetTop;
    if (this.#tabs.contains(this.#ui.focused)) this.#focus(section.querySelector('button'));
  }

  // ---- choosing ----

  /** @returns {string[]} */
  #recent() {
    const list = this.#ui.preferences.getJson(RECENT);
    return Array.isArray(list) ? list.filter((one) => typeof one === 'string').slice(0, RECENT_MOST) : [];
  }

  /** @param {HTMLButtonElement} button */
  #take(button) {
    const emoji = button.textContent ?? '';
    const recent = [emoji, ...this.#recent().filter((one) => one !== emoji)].slice(0, RECENT_MOST);
    this.#ui.preferences.setItem(RECENT, JSON.stringify(recent));
    this.#choose(emoji);
  }

  // ---- keyboard ----

  #buttons() {
    return [...this.#results.querySelectorAll('button')];
  }

  /** The Tab key stops at the emoji that had the focus last. @param {HTMLButtonElement | null | undefined} button */
  #focus(button) {
    if (!button) return;
    this.#results.querySelector('[tabindex="0"]')?.setAttribute('tabindex', '-1');
    button.tabIndex = 0;
    focusIn(button, this.#results);
  }

  /** The browser puts the character where the focus is after this event. @param {KeyboardEvent} e */
  #typed(e) {
    if (!typesCharacter(e) || this.#search.hidden) return;
    this.#search.focus({ preventScroll: true });
    e.stopPropagation();
  }

  /** @param {KeyboardEvent} e */
  #escape(e) {
    if (e.key !== 'Escape' || isComposing(e)) return;
    e.preventDefault();
    e.stopPropagation();
    const next = e.target === this.#search ? this.#ui.byId('input', HTMLElement) : this.#button;
    this.close();
    next.focus({ preventScroll: true });
  }

  /** Enter takes the first result, and returns to the text. @param {KeyboardEvent} e */
  #searchKey(e) {
    if (isComposing(e) || (e.key !== 'Enter' && e.key !== 'ArrowDown')) return;
    e.preventDefault();
    const [first] = this.#buttons();
    if (e.key === 'ArrowDown') return this.#focus(first);
    if (!first || !this.#search.value.trim()) return;

    this.#take(first);
    this.#ui.byId('input', HTMLElement).focus({ preventScroll: true });
    this.close();
  }

  /** @param {KeyboardEvent} e */
  #arrowKey(e) {
    if (!e.key.startsWith('Arrow')) return;
    e.preventDefault();
    const buttons = this.#buttons();
    const at = buttons.indexOf(/** @type {HTMLButtonElement} */ (e.target));
    if (at < 0) return;

    if (e.key === 'ArrowRight') this.#focus(buttons[at + forward(this.#panel)]);
    else if (e.key === 'ArrowLeft') this.#focus(buttons[at - forward(this.#panel)]);
    else if (e.key === 'ArrowDown') this.#focus(inNextRow(buttons[at], buttons.slice(at)));
    else {
      const above = inNextRow(buttons[at], buttons.slice(0, at).reverse());
      if (above) this.#focus(above);
      else this.#search.focus({ preventScroll: true });
    }
  }
}

/** @param {{emoji: string, name: string}[]} list */
function grid(list) {
  const buttons = list.map(({ emoji, name }) => h('button', { type: 'button', tabindex: -1, title: name || null }, emoji));
  return h('div', { class: 'emoji-grid' }, buttons);
}

/** The nearest button of the first other row. @param {HTMLButtonElement} from @param {HTMLButtonElement[]} buttons in the direction of the move */
function inNextRow(from, buttons) {
  const top = buttons.find((one) => one.offsetTop !== from.offsetTop)?.offsetTop;
  const distance = (/** @type {HTMLElement} */ one) => Math.abs(one.offsetLeft - from.offsetLeft);
  return buttons.filter((one) => one.offsetTop === top).sort((a, b) => distance(a) - distance(b))[0];
}
