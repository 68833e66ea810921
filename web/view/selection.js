/**
 * The bar of a selection, and the clicks and keys that select messages. Meanwhile, these do nothing else in a message.
 */

import { itemsOf } from '../model/albums.js';
import style from '../styles/selection.css';
import { focusIn, h, icon, iconButton, setText } from './dom.js';
import { drawer } from './draw.js';
import { adoptSheet } from './sheets.js';

/**
 * @typedef {import('../model/types.js').Item} Item
 * @typedef {{items: Item[], li: HTMLElement}} Unit a message or an album. `li` is its first row
 * @typedef {{isOffered: boolean, isReady: boolean}} Offer
 * @typedef {{count: number, forward: Offer, copy: Offer, remove: Offer}} Values
 *
 * @typedef {object} SelectionActions
 * @property {() => readonly {row: import('../model/rows.js').Row, li: HTMLElement}[]} rows those in the page
 * @property {(items: Item[]) => boolean} toggle
 * @property {(items: Item[]) => boolean} extendTo returns false if that would be too many
 * @property {() => void} forward
 * @property {() => void} copy
 * @property {() => void} remove
 * @property {() => void} close
 */

const BUTTONS = /** @type {const} */ ([
  { name: 'forward', symbol: 'forward' },
  { name: 'copy', symbol: 'copy' },
  { name: 'remove', symbol: 'trash' },
]);

/** The element of a message, or of its album. @param {HTMLElement} li */
const outerOf = (li) => li.closest('.album') ?? li;

export class SelectionView {
  #count = h('span', { class: 'selection-count', role: 'status' });
  #ui;
  #actions;
  #log;
  #bar;
  #close;
  #buttons;

  /** @param {import('./ui.js').Ui} ui @param {SelectionActions} actions */
  constructor(ui, actions) {
    this.#ui = ui;
    this.#actions = actions;
    this.#log = ui.byId('log', HTMLElement);
    this.#close = iconButton('close', '', actions.close);
    this.#buttons = BUTTONS.map(({ name, symbol }) => {
      const label = h('span');
      const button = h(
        'button',
        { type: 'button', class: 'selection-action', onclick: actions[name] },
        icon(symbol),
        label,
      );
      return { name, label, button };
    });
    const buttons = this.#buttons.map(({ button }) => button);
    this.#bar = h('div', { class: 'selection-bar', role: 'group', hidden: true }, this.#close, this.#count, buttons);
    /** null: the user selects nothing. */
    this.draw = drawer(ui, (/** @type {Values | null} */ values) => this.#draw(values));

    adoptSheet(ui, style);
    ui.byId('composer', HTMLElement).after(this.#bar);
    this.#listen();
  }

  /** @param {Values | null} values */
  #draw(values) {
    const { t, focused } = this.#ui;
    const hadFocus = this.#bar.contains(focused);
    this.#bar.hidden = !values;
    this.#bar.parentElement?.classList.toggle('selecting', values !== null);
    if (!values) {
      // Screen readers tell only a change, and the next selection can begin with the same count.
      setText(this.#count, '');
      if (hadFocus) this.#log.focus({ preventScroll: true });
      return;
    }

    this.#bar.ariaLabel = t('message.actions');
    this.#close.ariaLabel = this.#close.title = t('cancel');
    setText(this.#count, t('message.selected', { n: values.count }));
    for (const { name, label, button } of this.#buttons) {
      setText(label, t(`message.${name}`));
      button.hidden = !values[name].isOffered;
      button.disabled = !values[name].isReady;
    }
  }

  /** @param {Item} item */
  focus(item) {
    this.#units.find(({ items }) => items.includes(item))?.li.focus({ preventScroll: true });
  }

  /** @returns {Unit[]} */
  get #units() {
    /** @type {Map<Element, Unit>} */
    const units = new Map();
    for (const { row, li } of this.#actions.rows()) {
      if (row.as === 'bubble' && !units.has(outerOf(li))) units.set(outerOf(li), { items: itemsOf(row), li });
    }
    return [...units.values()];
  }

  /** The target can be a node of the application, so only the path tells the message. @param {Event} e */
  #unitAt(e) {
    const path = e.composedPath();
    return this.#units.find(({ li }) => path.includes(outerOf(li)));
  }

  #listen() {
    /** @type {<Name extends keyof HTMLElementEventMap>(id: string, name: Name, handle: (e: HTMLElementEventMap[Name]) => unknown) => void} */
    const capture = (id, name, handle) =>
      this.#ui.byId(id, HTMLElement).addEventListener(name, (e) => void (this.#bar.hidden || handle(e)), true);

    capture('rows', 'click', (e) => this.#clicked(e));
    capture('conversation', 'keydown', (e) => this.#keydown(e));
    // These would open a menu, or begin a reply.
    for (const name of /** @type {const} */ (['pointerdown', 'dblclick', 'contextmenu']))
      capture('rows', name, (e) => e.stopPropagation());
  }

  /** @param {MouseEvent} e */
  #clicked(e) {
    const unit = this.#unitAt(e);
    if (!unit) return;

    e.preventDefault();
    e.stopPropagation();
    unit.li.focus({ preventScroll: true });
    if (e.shiftKey) this.#actions.extendTo(unit.items);
    else this.#actions.toggle(unit.items);
  }

  /** @param {KeyboardEvent} e */
  #keydown(e) {
    const unit = this.#unitAt(e);
    const step = { ArrowUp: -1, ArrowDown: 1 }[e.key];
    const opensMenu = e.key === 'ContextMenu' || (e.key === 'F10' && e.shiftKey);

    if (e.key === 'Escape') this.#actions.close();
    else if (!unit) return;
    else if (e.key === ' ' || e.key === 'Enter') this.#actions.toggle(unit.items);
    else if (step) this.#move(unit, step, e.shiftKey);
    else if (opensMenu)
      this.#buttons.find(({ button }) => !button.hidden && !button.disabled)?.button.focus({ preventScroll: true });
    else return;
    e.preventDefault();
    e.stopPropagation();
  }

  /** @param {Unit} from @param {number} step @param {boolean} isExtending */
  #move(from, step, isExtending) {
    const units = this.#units;
    const next = units[units.findIndex(({ li }) => li === from.li) + step];
    if (next && (!isExtending || this.#actions.extendTo(next.items))) focusIn(next.li, this.#log);
  }
}
