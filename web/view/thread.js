/**
 * The messages of the open conversation: renders their rows, keeps the scroll position, and handles the keyboard.
 *
 * Only the rows around the visible ones are in the page. The view follows the newest message, but never scrolls past an unread
 * message that has not been on the screen.
 */

import { isHidden } from '../model/blocked.js';
import { isOmitted } from '../model/classes.js';
import { countText } from '../model/conversation.js';
import { rowsOf } from '../model/rows.js';
import { dividerOf, newestId } from '../model/thread.js';
import { Anchor } from './thread/anchor.js';
import { fill, focusIn, h, icon } from './dom.js';
import { drawer } from './draw.js';
import { Folds } from './thread/folds.js';
import { replyGestures } from './thread/gestures.js';
import { drawLogHead, logHeadValues } from './thread/log-head.js';
import { isVeryTall } from './media.js';
import { RowList } from './thread/row-list.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/rows.js').Row} Row */

/** Distance to the end that counts as the end, px. */
const NEAR = 48;
/** Distance to the beginning at which older messages are loaded, px. */
const EARLY = 400;
/** Room for the divider above the first unread message, px. */
const DIVIDER = 64;
/** Messages before and after the visible ones that are considered. */
const REACH = 500;
/** The part of the log's height by which Page Up and Page Down scroll. */
const PAGE = 0.875;

/** @param {Row} row */
const itemOf = (row) => ('item' in row ? row.item : undefined);
/** Runs an action of a row's menu, by its icon. @param {{entries: import('./menu.js').Action[]} | undefined} row @param {string} symbol */
const runAction = (row, symbol) => row?.entries.find((action) => action.icon === symbol)?.run();
/** Changes with the messages of a thread. @param {import('../model/types.js').Thread} [thread] */
const versionOf = (thread) => thread?.loaded && `${thread.key} ${thread.items.length} ${newestId(thread)} ${thread.items.some((i) => i.unfinished)}`;

/**
 * @typedef {object} ScrollActions
 * @property {() => void} older loads older messages
 * @property {() => void} newer loads the next messages below an older part of the history
 * @property {() => void} newest replaces such a part with the newest messages
 * @property {() => void} atEnd the end may have come into view
 * @property {() => string} greeting precedes the first message
 * @property {() => boolean} isWatched whether the user can see the messages arrive
 *
 * @typedef {ScrollActions & import('./thread/types.js').MessageActions} ThreadActions
 */

export class ThreadView {
  #key = '';
  /** The drawn messages, in their order. @type {import('./thread/anchor.js').Message[]} */
  #messages = [];
  /** `versionOf` the drawn thread. @type {ReturnType<typeof versionOf>} */
  #version;
  #anchor;
  #list;
  #drawHead;
  #labelPill;
  /** Whether the thread has messages above and below those in the page. */
  #above = false;
  #below = false;
  /** Id of the newest message that has been on the screen, or that the user has skipped. */
  #passed = '';
  /** Id of the first unread message after that, or ''. */
  #unseen = '';
  /**
   * The place and the height of the view when the user last saw a streamed message that was not finished.
   *
   * @type {{place: import('./thread/anchor.js').Place | null, height: number} | null}
   */
  #beforeGrowth = null;
  /** Whether the log had a height, and its thread was loaded, at the last change. */
  #isPlaced = false;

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
    this.rows = byId('rows', HTMLElement);
    this.pill = byId('pill', HTMLButtonElement);
    this.#anchor = new Anchor(this.log, () => this.#messages);
    const scene = { ui, people: store.people, actions };
    this.#list = new RowList(this.rows, scene, new Folds(ui, () => this.#anchor.hold()));
    this.#drawHead = drawer(ui, (/** @type {ReturnType<typeof logHeadValues>} */ values) => drawLogHead(ui, values, actions));
    this.#labelPill = drawer(ui, (/** @type {string} */ text) => {
      this.pill.classList.toggle('counted', text !== '');
      fill(this.pill, text ? h('span', {}, text) : h('span', { class: 'sr-only' }, ui.t('thread.down')), icon('down'));
    });
    this.log.addEventListener('scroll', () => this.#scrolled(), { passive: true });
    // A growing message would otherwise end the scrolling before it has begun.
    this.log.addEventListener('wheel', (e) => e.deltaY < 0 && !e.ctrlKey && this.isFollowing && this.log.scrollTop > 0 && this.#anchor.hold(), { passive: true });
    this.rows.addEventListener('load', ({ target }) => {
      if (!(target instanceof HTMLImageElement)) return;
      // A file keeps the shape of the thumbnail that it replaces.
      if (!target.style.aspectRatio) target.classList.toggle('tall', isVeryTall(target.naturalWidth, target.naturalHeight));
      if (!this.#awaitsPictures) this.#resized();
    }, true);
    // Other targets are nodes of the application.
    this.log.addEventListener('keydown', (e) => this.log.contains(/** @type {Node} */ (e.target)) && this.#keydown(e));
    replyGestures(this.rows, (li) => runAction(this.#list.find(li), 'reply'));
    this.pill.addEventListener('click', () => {
      this.log.focus({ preventScroll: true });
      this.toEnd();
    });
    const observer = new ResizeObserver(() => this.#resized());
    observer.observe(this.rows);
    observer.observe(this.log);
    ui.signal.addEventListener('abort', () => observer.disconnect());
  }

  /** Whether the view follows the newest message. */
  get isFollowing() {
    return !this.#anchor.place;
  }

  /** The rows in the page, in their order. @returns {readonly {row: Row, li: HTMLElement}[]} */
  get drawnRows() {
    return this.#list.drawn;
  }

  /** The id of the message at which the view stays otherwise. */
  get heldId() {
    return this.#anchor.place?.id ?? null;
  }

  /** Whether the user sees the newest message that is drawn. */
  get isAtEnd() {
    return this.isFollowing && this.#isPlaced;
  }

  /** Whether the user sees the newest message of the store, and the view has skipped no unread one by itself. */
  get hasShownAll() {
    return this.isAtEnd && this.#version === versionOf(this.store.threads.get(this.store.open)) && !this.#awaitsPictures;
  }

  /** Whether a thumbnail still lacks its height, so that it is not known what fits on the screen. */
  get #awaitsPictures() {
    return [...this.rows.querySelectorAll('img')].some((img) => !img.complete && img.matches('[src^="data:"]'));
  }

  /** Browsers forget the position when an element is moved. */
  restorePosition() {
    this.#anchor.restore();
  }

  render() {
    const key = this.store.open;
    const thread = this.store.threads.get(key);
    const conversation = this.store.conversations.get(key);
    this.#track();
    if (key !== this.#key) {
      this.#key = key;
      this.#list.clear();
      this.#messages = [];
      this.#anchor.place = this.#beforeGrowth = null;
      this.#passed = this.#unseen = '';
      this.#isPlaced = this.#above = this.#below = false;
    }
    this.#version = versionOf(thread);
    if (!thread || !conversation) return;

    // The messages were replaced by newer ones.
    const held = this.heldId;
    if (held && thread.loaded && thread.more && thread.items[0]?.id > held) this.#anchor.place = null;

    const unread = thread.loaded && dividerOf(thread, conversation);
    const shown = thread.items.filter((item) => !isOmitted(item));
    this.#unseen = (unread && shown.find(({ id, mine }) => !mine && id >= unread && id > this.#passed)?.id) || '';
    // The newest messages arrive first. If they were shown, the view would then jump back to the first unread one.
    const isOpening = !thread.loaded && thread.loading !== 'failed';
    const items = isOpening ? shown.filter(({ cached, state }) => cached || state !== 'sent') : shown;
    this.#reconcile({ ...thread, items }, conversation, this.heldId ?? this.#unseen);
    this.#drawHead(logHeadValues(this.store, conversation, thread, this.actions.greeting()));
    this.#settle();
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
    // A recalled photo can lack a row of its own. The next one then stands for it.
    const middleRow = found < 0 ? rows.length - 1 : rows.findIndex((row) => 'item' in row && row.item.id >= id);
    const [from, to] = this.#list.draw(rows, middleRow);
    this.#above = from > 0 || items[0] !== thread.items[0];
    this.#below = to < rows.length || items.at(-1) !== thread.items.at(-1);
    this.#messages = this.#list.drawn.flatMap(({ row, li }) => ('item' in row ? [{ key: row.key, id: row.item.id, li }] : []));
  }

  /** Edits the user's newest text. */
  editLast() {
    if (this.#below) return;
    const own = this.#list.drawn.filter(({ row }) => row.as === 'bubble' && row.item.mine && row.what.as === 'text');
    // A message that is being sent has no id, and is the newest.
    const order = (/** @type {{row: Row}} */ { row }) => itemOf(row)?.id || '~';
    runAction(own.sort((a, b) => (order(a) < order(b) ? -1 : 1)).at(-1), 'compose');
  }

  // ---- scrolling ----

  /** Scrolls to a message of the thread, and highlights it. @param {string} id */
  show(id) {
    this.#track();
    this.#pass(id);
    const place = (this.#anchor.place = { key: '', id, offset: 0 });
    this.render();
    const li = this.#messages.find((one) => one.id === id)?.li;
    if (!li) return;
    this.#anchor.place = { ...place, offset: Math.max(0, this.log.clientHeight - li.offsetHeight) / 2 };
    this.#settle();
    this.actions.atEnd();
    li.focus({ preventScroll: true });
    // A photo of an album covers its background.
    const highlight = li.matches('.tile') ? { opacity: [0.3, 1] } : { backgroundColor: ['rgb(39 106 126 / 35%)', 'transparent'] };
    li.animate(highlight, { duration: 1800, easing: 'ease-in' });
  }

  /** The user has chosen to skip to the newest message. The next drawing shows it. */
  follow() {
    this.#anchor.track();
    this.#anchor.place = this.#beforeGrowth = null;
    this.#pass(this.store.conversations.get(this.#key)?.last?.id);
  }

  toEnd() {
    this.follow();
    if (this.store.threads.get(this.#key)?.detached) return this.actions.newest();
    this.render();
    this.actions.atEnd();
  }

  /** @param {string} [id] */
  #pass(id = '') {
    if (id > this.#passed) this.#passed = id;
  }

  /** The id of the newest drawn message. */
  get #newest() {
    return this.#messages.findLast(({ id }) => id)?.id;
  }

  /** Whether the last row in the page is the newest message. */
  get #hasEnd() {
    return !this.#below && !this.store.threads.get(this.#key)?.detached;
  }

  /** Takes over what the user has scrolled. Small steps upwards leave the end, too: a growing message would pull the reader back. */
  #track() {
    const moved = this.#anchor.track();
    if (moved <= 0 || this.#anchor.rest >= NEAR || !this.#hasEnd) return;
    this.#anchor.place = null;
    this.#pass(this.#newest);
  }

  /** Restores the position after the rows or their sizes have changed. */
  #settle() {
    const anchor = this.#anchor;
    this.#isPlaced = this.log.clientHeight > 0 && Boolean(this.#version);
    if (this.#isPlaced) this.#stopInStream();
    const stops = this.#isPlaced && this.isFollowing && this.#unseen > this.#passed;
    if (stops) anchor.place = { key: '', id: this.#unseen, offset: DIVIDER };
    anchor.restore();

    if (this.#isPlaced && this.#hasEnd && anchor.rest < 2) anchor.place = null;
    if (stops && !this.isFollowing) this.store.placeDivider(this.#key);
    if (this.hasShownAll && this.actions.isWatched()) {
      this.#pass(this.#newest);
      this.#beforeGrowth = this.rows.querySelector('.unfinished') && { place: anchor.choose(), height: this.log.clientHeight };
    }
    this.#drawPill();
    this.#loadMore();
  }

  /** Stays in a streamed message if more than a screen has been added since the user saw it. */
  #stopInStream() {
    const anchor = this.#anchor;
    if (this.isFollowing && this.#beforeGrowth) {
      anchor.place = this.#beforeGrowth.place;
      anchor.restore();
      // The earlier height counts, because a keyboard that has opened since hides only what the user has seen.
      if (anchor.rest < this.#beforeGrowth.height) anchor.place = null;
    }
    if (!this.isFollowing) this.#beforeGrowth = null;
  }

  #resized() {
    this.#track();
    this.#settle();
    if (this.isAtEnd) this.actions.atEnd();
  }

  #scrolled() {
    this.#track();
    if ((this.#above && this.log.scrollTop < EARLY) || (this.#below && this.#anchor.rest < EARLY)) this.render();
    this.#drawPill();
    this.#loadMore();
    if (this.isAtEnd) this.actions.atEnd();
  }

  /** Loads the messages that the user is about to reach. A hidden log has no height, and would load the whole history. */
  #loadMore() {
    const thread = this.store.threads.get(this.#key);
    if (!thread || !this.#isPlaced) return;
    if (thread.detached && !this.#below && this.#anchor.rest < EARLY) this.actions.newer();
    if (thread.more && !thread.loading && !this.#above && this.log.scrollTop < EARLY) this.actions.older();
  }

  #drawPill() {
    const unread = this.store.conversations.get(this.#key)?.unread;
    this.pill.hidden = this.isFollowing;
    if (!this.isFollowing) this.#labelPill(unread ? this.ui.t('thread.pill', { n: countText(unread) }) : '');
  }

  // ---- keyboard ----

  /** @param {HTMLElement[]} rows */
  #onScreen(rows) {
    const view = this.log.getBoundingClientRect();
    return rows.filter((li) => {
      const { top, bottom } = li.getBoundingClientRect();
      return top < view.bottom && bottom > view.top;
    });
  }

  /** The arrow keys select messages; Enter and the menu key open the actions of the selected one. @param {KeyboardEvent} e */
  #keydown(e) {
    const stops = /** @type {HTMLElement[]} */ ([...this.rows.querySelectorAll('.message, .line')]);
    const current = /** @type {HTMLElement | null} */ (this.ui.focused?.closest('.message, .line') ?? null);
    const at = current ? stops.indexOf(current) : -1;
    const page = { PageUp: -PAGE, PageDown: PAGE }[e.key];
    // A slider, or a table that scrolls, needs Home and the page keys itself.
    const isOnRow = this.ui.focused?.matches('.message, .line, .message-check');
    if (e.key === 'ArrowUp') focusIn(current ? stops[Math.max(0, at - 1)] : this.#onScreen(stops).at(-1), this.log);
    else if (e.key === 'ArrowDown' && current) focusIn(stops[Math.min(stops.length - 1, at + 1)], this.log);
    else if (e.key === 'ArrowDown') {
      const shown = this.#onScreen(stops);
      focusIn(shown.find((li) => li.closest('.divider + *')) ?? shown[0], this.log);
    } else if (e.key === 'Home' && isOnRow) focusIn(stops[0], this.log);
    else if (page && isOnRow) {
      this.log.scrollTop += page * this.log.clientHeight;
      this.#onScreen(stops).at(page < 0 ? 0 : -1)?.focus({ preventScroll: true });
    } else if (e.key === 'End') {
      this.toEnd();
      this.#messages.at(-1)?.li.focus({ preventScroll: true });
    } else if ((e.key === 'Enter' && this.ui.focused === current) || e.key === 'ContextMenu' || (e.key === 'F10' && e.shiftKey)) {
      const found = this.#list.find(current);
      if (!found) return;
      const inner = current?.querySelector('.bubble a, .bubble button:not(.quote, .person-link, .poll-option, .poll-voters)');
      if (e.key === 'Enter' && inner instanceof HTMLElement) inner.click();
      else found.openMenu(/** @type {Element} */ (current?.querySelector('.bubble') ?? current));
    } else return;
    e.preventDefault();
  }
}
