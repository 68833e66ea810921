/**
 * The messages of the open conversation: renders their rows, keeps the scroll position, and handles the keyboard.
 *
 * Only the rows around the visible ones are in the page.
 */

import { isHidden } from '../model/blocked.js';
import { countText, KIND } from '../model/conversation.js';
import { around, rowsOf } from '../model/rows.js';
import { firstUnread } from '../model/thread.js';
import { fill, focusIn, h, icon, morph } from './dom.js';
import { replyGestures } from './gestures.js';
import { isVeryTall } from './media.js';
import { openMenu, pressed } from './menu.js';
import { actionsOf, createRow, signature, stateOf, updateBubble } from './message.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/rows.js').Row} Row */
/** @typedef {{li: HTMLLIElement, sign: string, state: string, row: Row, size: number}} Drawn */

/** Distance to the end that counts as the end, px. */
const NEAR = 48;
/** Distance to the beginning at which older messages are loaded, px. */
const EARLY = 400;
/** Elements of all rows in the page: those of about 300 messages. */
const ELEMENTS = 3600;
/** Messages before and after the visible ones that are considered. */
const REACH = 500;

/** @param {Row} row */
const itemOf = (row) => ('item' in row ? row.item : undefined);
/** @param {Element} li */
const sizeOf = (li) => 1 + li.querySelectorAll('*').length;

/**
 * @typedef {object} ScrollActions
 * @property {() => void} older loads older messages
 * @property {() => void} newer loads the next messages below an older part of the history
 * @property {() => void} newest replaces such a part with the newest messages
 * @property {() => void} atEnd the user has scrolled to the end
 *
 * @typedef {ScrollActions & import('./message.js').MessageActions} ThreadActions
 */

export class ThreadView {
  /** @type {Map<string, Drawn>} */
  #drawn = new Map();
  #key = '';
  /** Whether the view follows the newest message. */
  stuck = true;
  /** Whether the view has scrolled to the first new message. */
  #placed = false;
  /** Whether the thread has messages above and below those in the page. */
  #above = false;
  #below = false;
  /** The last scroll position, px. */
  #top = 0;
  #isHidden = false;

  /**
   * @param {Ui} ui
   * @param {import('../model/store.js').Store} store
   * @param {ThreadActions} actions
   */
  constructor(ui, store, actions) {
    const { byId } = ui;
    this.ui = ui;
    this.store = store;
    this.actions = actions;
    this.log = byId('log', HTMLElement);
    this.head = byId('log-head', HTMLElement);
    this.rows = byId('rows', HTMLElement);
    this.pill = byId('pill', HTMLButtonElement);
    this.log.addEventListener('scroll', () => this.#scrolled(), { passive: true });
    this.log.addEventListener('wheel', (e) => e.deltaY < 0 && !e.ctrlKey && this.log.scrollTop > 0 && (this.stuck = false), { passive: true });
    this.rows.addEventListener('load', ({ target }) => {
      if (target instanceof HTMLImageElement) target.classList.toggle('tall', isVeryTall(target.naturalWidth, target.naturalHeight));
    }, true);
    // Other targets are nodes of the application.
    this.log.addEventListener('keydown', (e) => this.log.contains(/** @type {Node} */ (e.target)) && this.#keydown(e));
    replyGestures(this.rows, (li) => this.#action([...this.#drawn.values()].find((drawn) => drawn.li === li)?.row, 'reply')?.run());
    this.pill.addEventListener('click', () => {
      this.log.focus({ preventScroll: true }); // first, because it would end the scrolling
      this.toEnd(true);
    });
    // Stays at the end when pictures are loaded or the window changes its size.
    const observer = new ResizeObserver(() => {
      const wasHidden = this.#isHidden;
      this.#isHidden = this.log.clientHeight === 0;
      if (this.#isHidden) return;
      if (this.isAtEnd || (wasHidden && this.#placed)) this.restorePosition();
      if (this.#placed) return;
      this.render(); // it may have been hidden
      actions.atEnd();
    });
    observer.observe(this.rows);
    observer.observe(this.log);
    ui.signal.addEventListener('abort', () => observer.disconnect());
  }

  /** Whether the user sees the newest message. */
  get isAtEnd() {
    return this.stuck && this.#placed;
  }

  /** Scrolls to the first new message, as when a conversation is opened. */
  placeAgain() {
    this.#placed = false;
    this.render();
  }

  /** Browsers forget the position when an element is moved or hidden. */
  restorePosition() {
    if (this.stuck) this.toEnd();
    else this.log.scrollTop = this.#top;
  }

  /** Renders everything again, in another language. */
  reset() {
    for (const drawn of this.#drawn.values()) drawn.sign = '';
    this.render();
  }

  /** @param {string} [target] id of a message that has to be in the page */
  render(target) {
    const key = this.store.open;
    const thread = this.store.threads.get(key);
    const conversation = this.store.conversations.get(key);
    if (key !== this.#key) {
      this.#key = key;
      this.#drawn.clear();
      this.rows.replaceChildren();
      this.stuck = true;
      this.#placed = this.#above = this.#below = false;
    }
    if (!thread || !conversation) return;
    const anchor = this.stuck ? null : this.#anchor();
    const isPlacing = thread.loaded && !this.#placed && this.log.clientHeight > 0;
    this.#reconcile(thread, conversation, target || (isPlacing ? thread.divider : anchor?.id) || '');
    this.#drawHead(thread, conversation);
    const anchored = anchor && this.#drawn.get(anchor.key)?.li;
    if (isPlacing) this.#place(thread.divider);
    else if (this.stuck) this.toEnd();
    else if (anchored) this.#scrollBy(anchored.offsetTop - anchor.top, anchor.scrollTop);
    this.#drawPill();
    // A hidden log has no height, and would load the whole history.
    if (thread.loaded && thread.more && !thread.loading && this.log.clientHeight > 0 && this.log.scrollHeight <= this.log.clientHeight + EARLY) this.actions.older();
  }

  /** Setting the position ends the momentum of a swipe, so it is left if it is right. @param {number} distance @param {number} from */
  #scrollBy(distance, from) {
    if (Math.abs(from + distance - this.log.scrollTop) >= 1) this.log.scrollTop = from + distance;
  }

  /**
   * Draws the rows around a message.
   *
   * @param {import('../model/types.js').Thread} thread
   * @param {import('../model/types.js').Conversation} conversation
   * @param {string} id of the message, or of a removed one; '': the newest
   */
  #reconcile(thread, conversation, id) {
    const found = id ? thread.items.findIndex((item) => item.id >= id) : -1;
    const middle = found < 0 ? thread.items.length - 1 : found;
    const items = thread.items.slice(Math.max(0, middle - REACH), middle + REACH);
    const rows = rowsOf({ ...thread, items }, conversation, (item) => isHidden(item, this.store.people));
    const [from, to] = around(rows.length, rows.findIndex((row) => itemOf(row) === thread.items[middle]), ELEMENTS, (i) => this.#draw(rows[i]).size);
    const shown = rows.slice(from, to);
    this.#above = from > 0 || items[0] !== thread.items[0];
    this.#below = to < rows.length || items.at(-1) !== thread.items.at(-1);
    const keep = new Set(shown.map((r) => r.key));
    for (const [key, { li }] of this.#drawn) {
      if (keep.has(key)) continue;
      if (li.contains(this.ui.focused)) this.log.focus({ preventScroll: true });
      li.remove();
      this.#drawn.delete(key);
    }
    let at = this.rows.firstElementChild;
    for (const { key } of shown) {
      const { li } = /** @type {Drawn} */ (this.#drawn.get(key));
      if (li === at) at = at.nextElementSibling;
      else this.rows.insertBefore(li, at);
    }
  }

  /** @param {Row} row */
  #draw(row) {
    const { people } = this.store;
    const sign = signature(this.ui, row, people, this.actions);
    const state = stateOf(row, people);
    const old = this.#drawn.get(row.key);
    if (old?.sign === sign) {
      old.row = row;
      if (old.state !== state && row.as === 'bubble') {
        old.state = state;
        updateBubble(this.ui, old.li, row, people, this.actions);
        old.size = sizeOf(old.li);
      }
      return old;
    }
    const li = createRow(this.ui, row, people, this.actions);
    const [oldText, text] = [old?.li, li].map((one) => one?.querySelector('.bubble-text > .markdown'));
    // The reader may be selecting, scrolling or clicking in a text that grows. Only a long one has a listener.
    if (old?.li.matches('.unfinished') && row.as === 'bubble' && oldText && text && !text.querySelector('button')) {
      morph(oldText, text);
      updateBubble(this.ui, old.li, row, people, this.actions);
      return Object.assign(old, { sign, state, row, size: sizeOf(old.li) });
    }
    this.#addMenu(li, row.key);
    const focused = old?.li.contains(this.ui.focused);
    old?.li.replaceWith(li);
    const drawn = { li, sign, state, row, size: sizeOf(li) };
    this.#drawn.set(row.key, drawn);
    if (focused) li.focus({ preventScroll: true });
    return drawn;
  }

  // ---- actions ----

  /** @param {HTMLLIElement} li @param {string} key */
  #addMenu(li, key) {
    const more = li.querySelector('.message-more');
    const bubble = li.querySelector('.bubble') ?? (more && li);
    more?.addEventListener('click', () => this.#menu(key, more));
    if (bubble instanceof HTMLElement) pressed(bubble, (at) => this.#menu(key, at));
  }

  /** An action of a message's menu, by its icon. @param {Row | undefined} row @param {string} symbol */
  #action(row, symbol) {
    return row && actionsOf(this.ui, row, this.actions).find((action) => action.icon === symbol);
  }

  /** Edits the user's newest text. */
  editLast() {
    if (this.#below) return;
    const own = [...this.#drawn.values()].map(({ row }) => row).filter((row) => row.as === 'bubble' && row.item.mine && row.what.as === 'text');
    // A message that is being sent has no id, and is the newest.
    const order = (/** @type {Row} */ row) => itemOf(row)?.id || '~';
    this.#action(own.sort((a, b) => (order(a) < order(b) ? -1 : 1)).at(-1), 'compose')?.run();
  }

  /** @param {string} key @param {Element | {x: number, y: number}} anchor */
  #menu(key, anchor) {
    const { t } = this.ui;
    const drawn = this.#drawn.get(key);
    if (drawn) openMenu(this.ui, anchor, actionsOf(this.ui, drawn.row, this.actions), t('message.actions'), drawn.li);
  }

  /** @param {import('../model/types.js').Thread} thread @param {import('../model/types.js').Conversation} c */
  #drawHead(thread, c) {
    const { t, texts, avatar } = this.ui;
    const peer = this.store.people.peer(c);
    const state = thread.loading === 'failed' ? 'failed' : !thread.loaded || thread.loading ? 'loading'
      : thread.items.length ? 'loaded' : 'empty';
    const sign = `${state} ${peer.name} ${texts.lang}`;
    if (this.head.dataset.sign === sign) return;
    this.head.dataset.sign = sign;
    this.head.className = `log-head log-${state}`;
    if (state === 'failed') {
      fill(this.head, h('p', {}, t('thread.failed'), ' ', h('button', { type: 'button', class: 'link', onclick: () => this.actions.older() }, t('retry'))));
    } else if (state === 'loading') fill(this.head, h('span', { class: 'spinner', 'aria-hidden': 'true' }), h('p', { class: 'sr-only' }, t('thread.loading')));
    else if (state === 'empty') {
      const text = this.store.people.isNotes(c) ? t('notes.empty') : c.kind === KIND.private ? t('thread.empty', { name: peer.name }) : t('thread.empty.group');
      fill(this.head, avatar(peer, { size: 'large' }), h('p', {}, text));
    } else fill(this.head);
  }

  // ---- scrolling ----

  /** Whether the newest `n` messages from others are in view. @param {number} n */
  shows(n) {
    const thread = this.store.threads.get(this.#key);
    const id = thread && firstUnread(thread, n);
    return !id || (this.#element(id)?.offsetTop ?? -1) >= this.log.scrollTop;
  }

  /** @param {string} id of a message */
  #element(id) {
    return [...this.#drawn.values()].find(({ row }) => itemOf(row)?.id === id)?.li;
  }

  /** The first visible message, which keeps its position when rows are added or removed above. */
  #anchor() {
    const { scrollTop } = this.log;
    let first = null;
    for (const [key, { li, row }] of this.#drawn) {
      const item = itemOf(row);
      const top = li.offsetTop;
      if (item && top + li.offsetHeight > scrollTop && (!first || top < first.top)) first = { key, id: item.id, top, scrollTop };
    }
    return first;
  }

  /** Scrolls to the end, or to the first new message if it would not be visible there. @param {string} divider */
  #place(divider) {
    this.#isHidden = false;
    this.#placed = true;
    this.log.scrollTop = this.log.scrollHeight;
    const li = divider && this.#drawn.get('divider')?.li;
    this.stuck = !li || li.offsetTop >= this.log.scrollTop;
    if (li && !this.stuck) this.log.scrollTop = li.offsetTop - 24;
  }

  /** Scrolls to a message of the thread, and highlights it. @param {string} id */
  show(id) {
    this.stuck = false;
    this.render(id);
    const li = this.#element(id);
    // `scrollIntoView` would also scroll the elements around the log.
    if (li) this.log.scrollTop = li.offsetTop - Math.max(0, this.log.clientHeight - li.offsetHeight) / 2;
    li?.focus({ preventScroll: true });
    li?.animate({ backgroundColor: ['rgb(39 106 126 / 35%)', 'transparent'] }, { duration: 1800, easing: 'ease-in' });
    this.#scrolled();
  }

  /** @param {boolean} [smooth] */
  toEnd(smooth = false) {
    if (this.store.threads.get(this.#key)?.detached) {
      this.stuck = true;
      return this.actions.newest();
    }
    if (this.#below) {
      this.stuck = true;
      this.render();
      return this.actions.atEnd();
    }
    const calm = matchMedia('(prefers-reduced-motion: reduce)').matches;
    this.log.scrollTo({ top: this.log.scrollHeight, behavior: smooth && !calm && !this.#above ? 'smooth' : 'instant' });
    if (this.stuck) this.#top = this.log.scrollTop;
    else if (!smooth) this.#scrolled();
  }

  #scrolled() {
    const { scrollTop, scrollHeight, clientHeight } = this.log;
    if (!clientHeight || this.#isHidden) return; // Firefox reports a scroll before the observer learns of the size
    const moved = scrollTop - this.#top;
    this.#top = scrollTop;
    const rest = scrollHeight - scrollTop - clientHeight;
    const detached = this.store.threads.get(this.#key)?.detached;
    if (detached && !this.#below && rest < EARLY) this.actions.newer();
    // Small steps upwards leave the end, too. Otherwise, a growing message would pull the reader back after each.
    const isNear = rest < 2 || (rest < NEAR && (moved > 0 || (moved === 0 && this.stuck)));
    const end = isNear && !this.#below && !detached;
    const came = end && !this.stuck;
    this.stuck = end;
    this.#drawPill();
    if (came) this.actions.atEnd();
    if ((this.#above && scrollTop < EARLY) || (this.#below && rest < EARLY)) this.render();
    else if (scrollTop < EARLY && this.#placed) {
      const thread = this.store.threads.get(this.#key);
      if (thread?.more && !thread.loading) this.actions.older();
    }
  }

  #drawPill() {
    const { t, texts } = this.ui;
    const c = this.store.conversations.get(this.#key);
    this.pill.hidden = this.stuck;
    if (this.stuck) return;
    const text = c?.unread ? t('thread.pill', { n: countText(c.unread) }) : '';
    this.pill.classList.toggle('counted', text !== '');
    if (this.pill.dataset.text === text + texts.lang) return;
    this.pill.dataset.text = text + texts.lang;
    fill(this.pill, text ? h('span', {}, text) : h('span', { class: 'sr-only' }, t('thread.down')), icon('down'));
  }

  // ---- keyboard ----

  /** The arrow keys select messages; Enter and the menu key open the actions of the selected one. @param {KeyboardEvent} e */
  #keydown(e) {
    const stops = /** @type {HTMLElement[]} */ ([...this.rows.querySelectorAll('.message, .line')]);
    const current = /** @type {HTMLElement | null} */ (this.ui.focused?.closest('.message, .line') ?? null);
    const at = current ? stops.indexOf(current) : stops.length;
    if (e.key === 'ArrowUp') focusIn(stops[Math.max(0, at - 1)], this.log);
    else if (e.key === 'ArrowDown' && current) focusIn(stops[Math.min(stops.length - 1, at + 1)], this.log);
    else if (e.key === 'End') {
      this.toEnd();
      /** @type {HTMLElement | null} */ (this.rows.lastElementChild)?.focus({ preventScroll: true });
    } else if ((e.key === 'Enter' && this.ui.focused === current) || e.key === 'ContextMenu' || (e.key === 'F10' && e.shiftKey)) {
      const found = [...this.#drawn].find(([, d]) => d.li === current);
      if (!found) return;
      const inner = current?.querySelector('.bubble a, .bubble button:not(.quote)');
      if (e.key === 'Enter' && inner instanceof HTMLElement) inner.click();
      else this.#menu(found[0], /** @type {Element} */ (current?.querySelector('.bubble') ?? current));
    } else return;
    e.preventDefault();
  }
}
