/**
 * Context menus. A chat has one open at a time.
 */

import { forward } from './direction.js';
import { focusIn, h, icon } from './dom.js';
import { rememberFocus } from './heir.js';

/** @typedef {import('./ui.js').Ui} Ui */

/**
 * @typedef {object} Action
 * @property {string} label
 * @property {Parameters<typeof icon>[0]} [icon] without one, the label is an emoji in a row above the other actions
 * @property {boolean} [danger]
 * @property {() => void} run
 */

/** The application's own entries of a menu. @param {{label: string, run(): void}[]} entries @returns {Action[]} */
export const siteActions = (entries) => entries.map(({ label, run }) => ({ label, run, icon: 'next' }));

/**
 * Opens a menu. The arrow keys select an action, Enter runs it. Escape, Tab and a click elsewhere close the menu.
 *
 * @param {Ui} ui
 * @param {Element | {x: number, y: number}} anchor
 * @param {Action[]} actions
 * @param {string} label
 * @param {Element} [subject] is highlighted meanwhile
 */
export function openMenu(ui, anchor, actions, label, subject) {
  ui.closeMenu?.();
  if (!actions.length) return;
  const returnFocus = rememberFocus(ui);
  const opener = anchor instanceof Element && anchor.ariaHasPopup ? anchor : null;
  const closed = new AbortController();
  const buttons = actions.map((a) => h('button', {
    type: 'button', role: 'menuitem', tabindex: -1, class: a.danger ? 'danger' : '',
    onclick: () => { close(true); a.run(); },
  }, a.icon && icon(a.icon), a.label));
  const rows = buttons.filter((_, i) => actions[i].icon);
  const emoji = buttons.filter((_, i) => !actions[i].icon);
  const items = [...rows, ...emoji];
  const menu = h('div', { class: 'menu', part: 'menu', role: 'menu', 'aria-label': label },
    rows, emoji.length > 0 && h('div', { class: 'menu-emoji', role: 'group' }, emoji));

  /** @param {boolean} [giveBack] whether the focus returns to where it was */
  function close(giveBack = false) {
    menu.remove();
    subject?.classList.remove('has-menu');
    closed.abort();
    ui.signal.removeEventListener('abort', leave);
    opener?.setAttribute('aria-expanded', 'false');
    if (ui.closeMenu === leave) ui.closeMenu = null;
    ui.dispatchEvent(new Event('menu'));
    if (giveBack) returnFocus();
  }
  const leave = () => close();
  /** @param {Event} e */
  const outside = (e) => { if (!e.composedPath().includes(menu)) close(); };

  menu.addEventListener('keydown', (e) => {
    const at = items.indexOf(/** @type {any} */ (ui.focused));
    const step = { ArrowDown: at + 1, ArrowUp: at - 1, ArrowRight: at + forward(menu), ArrowLeft: at - forward(menu), Home: 0, End: -1 }[e.key];
    if (step !== undefined) focusIn(items.at(step % items.length), menu);
    else if (e.key === 'Escape' || e.key === 'Tab') close(true);
    else return;
    e.preventDefault();
    e.stopPropagation();
  });
  menu.addEventListener('contextmenu', (e) => e.preventDefault());

  // Screen readers reach only what is within a landmark.
  [...ui.frame.querySelectorAll('#side, #thread')].findLast((pane) => pane.clientWidth > 0)?.append(menu);
  place(menu, ui.frame.getBoundingClientRect(), anchor instanceof Element ? anchor.getBoundingClientRect() : new DOMRect(anchor.x, anchor.y, 0, 0));
  opener?.setAttribute('aria-expanded', 'true');
  subject?.classList.add('has-menu');
  ui.closeMenu = leave;
  ui.dispatchEvent(new Event('menu'));
  const { signal } = closed;
  ui.signal.addEventListener('abort', leave);
  addEventListener('pointerdown', outside, { capture: true, signal });
  // The menu takes the focus, so the keyboard of a phone goes away, and the window can become taller.
  const [width, height] = [innerWidth, innerHeight];
  addEventListener('resize', () => { if (innerWidth !== width || innerHeight < height) close(); }, { signal });
  items[0].focus({ preventScroll: true });
  // Not `scroll`, which a new message causes, too.
  addEventListener('wheel', outside, { passive: true, signal });
}

/**
 * Places the menu below the anchor, or above it if there is no space. It extends in the direction of writing if it can.
 *
 * @param {HTMLElement} menu
 * @param {DOMRect} box of the chat
 * @param {DOMRect} at
 */
function place(menu, box, at) {
  // The menu is at the origin of its containing block now.
  const { left: x, top: y, width, height } = menu.getBoundingClientRect();
  const below = at.bottom + 4 + height <= Math.min(box.bottom, innerHeight) - 8;
  const extendsRight = forward(menu) > 0 ? at.left + width <= box.right - 8 : at.right - width < box.left + 8;
  const left = extendsRight ? at.left : at.right - width;
  const top = below ? at.bottom + 4 : at.top - height - 4;
  const shift = Math.max(box.left + 8, Math.min(left, box.right - width - 8)) - x;
  menu.style.insetInlineStart = `${shift * forward(menu)}px`;
  menu.style.top = `${Math.min(Math.max(Math.max(box.top, 0) + 8, top), box.bottom - height - 8) - y}px`;
}

/** Duration of a long press, ms. */
const LONG = 450;
/** A finger that has moved further makes no long press, px. */
const MAX_DRIFT = 10;

const hasSelection = () => String(getSelection()) !== '';

/**
 * Calls `open` after a right click or a long press on `el`. Some phones emit no `contextmenu` event after a long press.
 *
 * @param {HTMLElement} el
 * @param {(at: {x: number, y: number}) => void} open
 */
export function pressed(el, open) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let done = false; // the menu is open, and the following events of this press are ignored
  // The start of the last press. iOS 16 has no `movementX`, and before Safari 18.2, `contextmenu` has no `pointerType`.
  let start = { x: 0, y: 0, pointerType: '' };
  let hadSelection = false;
  const stop = () => clearTimeout(timer);
  el.addEventListener('pointerdown', (e) => {
    start = { x: e.clientX, y: e.clientY, pointerType: e.pointerType };
    done = false;
    stop();
    if (e.pointerType !== 'touch') return;
    timer = setTimeout(() => {
      done = true;
      open({ x: e.clientX, y: e.clientY });
    }, LONG);
  });
  el.addEventListener('mousedown', () => (hadSelection = hasSelection()));
  for (const name of /** @type {const} */ (['pointerup', 'pointercancel', 'pointerleave'])) el.addEventListener(name, stop);
  el.addEventListener('pointermove', (e) => {
    if (Math.hypot(e.clientX - start.x, e.clientY - start.y) > MAX_DRIFT) stop();
  });
  el.addEventListener('click', (e) => {
    if (!done) return;
    done = false;
    e.preventDefault();
    e.stopPropagation();
  }, true);
  el.addEventListener('contextmenu', (e) => {
    stop();
    const target = /** @type {Element} */ (e.target);
    const pointerType = e.pointerType ?? start.pointerType;
    if (pointerType === 'mouse') {
      // Links, fields and selected text have the menu of the browser.
      if (target.closest('a, input, textarea') || (hadSelection && hasSelection())) return;
      // On macOS, the click itself has selected a word.
      if (hasSelection()) getSelection()?.removeAllRanges();
    }
    e.preventDefault();
    if (!done) open({ x: e.clientX, y: e.clientY });
    done = pointerType === 'touch';
  });
}
