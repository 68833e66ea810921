/**
 * The messages of the open conversation: renders their rows, keeps the scroll position, and handles the keyboard.
 *
 * Only the rows around the visible ones are in the page. The view follows the newest message, but never scrolls past an unread
 * message that has not been on the screen.
 */

import { markAlbums } from '../model/albums.js';
import { isHidden } from '../model/blocked.js';
import { isCrossed } from '../model/calls.js';
import { countText } from '../model/conversation.js';
import { around, rowsOf } from '../model/rows.js';
import { dividerOf, newestId } from '../model/thread.js';
import { Albums } from './thread/albums.js';
import { Anchor } from './thread/anchor.js';
import { arrange, fill, focusIn, h, icon, morph } from './dom.js';
import { Folds } from './thread/folds.js';
import { replyGestures } from './thread/gestures.js';
import { drawLogHead } from './thread/log-head.js';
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
/** Room for the divider above the first unread message, px. */
const DIVIDER = 64;
/** Elements of all rows in the page: those of about 300 messages. */
const ELEMENTS = 3600;
/** Messages before and after the visible ones that are considered. */
const REACH = 500;

/** @param {Row} row */
const itemOf = (row) => ('item' in row ? row.item : undefined);
/** @param {Element} li */
const sizeOf = (li) => 1 + li.querySelectorAll('*').length;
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
 * @typedef {ScrollActions & import('./message.js').MessageActions} ThreadActions
 */

export class ThreadView {
  /** @type {Map<string, Drawn>} */
  #drawn = new Map();
  #key = '';
  /** The drawn messages, in their order. @type {import('./thread/anchor.js').Message[]} */
  #messages = [];
  /** `versionOf` the drawn thread. @type {ReturnType<typeof versionOf>} */
  #version;
  #anchor;
  #folds;
  #albums;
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
    this.#folds = new Folds(ui, () => this.#anchor.hold());
    this.#albums = new Albums(ui, store.people, actions, (li, first) => this.#addAlbum(li, first));
    this.log.addEventListener('scroll', () => this.#scrolled(), { passive: true });
    // A growing message would otherwise end the scrolling before it has begun.
    this.log.addEventListener('wheel', (e) => e.deltaY < 0 && !e.ctrlKey && this.isFollowing && this.log.scrollTop > 0 && this.#anchor.hold(), { passive: true });
    this.rows.addEventListener('load', ({ target }) => {
      if (!(target instanceof HTMLImageElement)) return;
      if (!target.srcset) target.classList.toggle('tall', isVeryTall(target.naturalWidth, target.naturalHeight));
      if (!this.#awaitsPictures) this.#resized();
    }, true);
    // Other targets are nodes of the application.
    this.log.addEventListener('keydown', (e) => this.log.contains(/** @type {Node} */ (e.target)) && this.#keydown(e));
    replyGestures(this.rows, (li) => this.#action([...this.#drawn.values()].find((drawn) => drawn.li === li)?.row, 'reply')?.run());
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

  /** Renders everything again, in another language. */
  reset() {
    for (const drawn of this.#drawn.values()) drawn.sign = '';
    this.render();
  }

  render() {
    const key = this.store.open;
    const thread = this.store.threads.get(key);
    const conversation = this.store.conversations.get(key);
    this.#track();
    if (key !== this.#key) {
      this.#key = key;
      this.#drawn.clear();
      this.#folds.reset();
      this.#arrange([]);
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
    const shown = thread.items.filter((item) => !isCrossed(item));
    this.#unseen = (unread && shown.find(({ id, mine }) => !mine && id >= unread && id > this.#passed)?.id) || '';
    // The newest messages arrive first. If they were shown, the view would then jump back to the first unread one.
    const isOpening = !thread.loaded && thread.loading !== 'failed';
    const items = isOpening ? shown.filter(({ cached, state }) => cached || state !== 'sent') : shown;
    this.#reconcile({ ...thread, items }, conversation, this.heldId ?? this.#unseen);
    drawLogHead(this.ui, this.store, conversation, thread, this.actions);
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
    markAlbums(rows, (row) => this.#albums.canContain(row));
    const [from, to] = around(rows.length, rows.findIndex((row) => itemOf(row) === thread.items[middle]), ELEMENTS, (i) => this.#draw(rows[i]).size);
    const shown = rows.slice(from, to);
    this.#above = from > 0 || items[0] !== thread.items[0];
    this.#below = to < rows.length || items.at(-1) !== thread.items.at(-1);
    const keep = new Set(shown.map((r) => r.key));
    for (const key of this.#drawn.keys()) if (!keep.has(key)) this.#drawn.delete(key);

    const focused = /** @type {HTMLElement | null} */ (this.rows.contains(this.ui.focused) ? this.ui.focused : null);
    this.#arrange(shown.map((row) => /** @type {Drawn} */ (this.#drawn.get(row.key))));
    // An element loses the focus when it is moved or removed.
    if (focused && focused !== this.ui.focused) (focused.isConnected ? focused : this.log).focus({ preventScroll: true });
  }

  /** Puts these rows into the page, and removes all others. @param {Drawn[]} drawn */
  #arrange(drawn) {
    this.#messages = drawn.flatMap(({ row, li }) => ('item' in row ? [{ key: row.key, id: row.item.id, li }] : []));
    arrange(this.rows, this.#albums.group(drawn));
  }

  /** @param {Row} row */
  #draw(row) {
    const { people } = this.store;
    const sign = signature(this.ui, row, people, this.actions);
    const state = stateOf(row, people, this.actions);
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
    if (old?.li.matches('.unfinished') && row.as === 'bubble' && oldText && text && !text.querySelector('button.link')) {
      morph(oldText, text);
      updateBubble(this.ui, old.li, row, people, this.actions);
      return Object.assign(old, { sign, state, row, size: sizeOf(old.li) });
    }
    this.#addMenu(li, row.key);
    if (row.as === 'bubble' && !row.album) this.#folds.add(li, row, people);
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

  /** The caption of an album belongs to its first photo. @param {HTMLElement} li @param {import('../model/rows.js').Bubble} first */
  #addAlbum(li, first) {
    const caption = li.querySelector('.album-caption');
    if (caption instanceof HTMLElement) pressed(caption, (at) => this.#menu(first.key, at));
    this.#folds.add(li, first, this.store.people);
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

  // ---- scrolling ----

  /** Scrolls to a message of the thread, and highlights it. @param {string} id */
  show(id) {
    this.#track();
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
    const { t, texts } = this.ui;
    const c = this.store.conversations.get(this.#key);
    this.pill.hidden = this.isFollowing;
    if (this.isFollowing) return;
    const text = c?.unread ? t('thread.pill', { n: countText(c.unread) }) : '';
    this.pill.classList.toggle('counted', text !== '');
    if (this.pill.dataset.text === `${text} ${texts.revision}`) return;
    this.pill.dataset.text = `${text} ${texts.revision}`;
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
      this.#messages.at(-1)?.li.focus({ preventScroll: true });
    } else if ((e.key === 'Enter' && this.ui.focused === current) || e.key === 'ContextMenu' || (e.key === 'F10' && e.shiftKey)) {
      const found = [...this.#drawn].find(([, d]) => d.li === current);
      if (!found) return;
      const inner = current?.querySelector('.bubble a, .bubble button:not(.quote, .person-link)');
      if (e.key === 'Enter' && inner instanceof HTMLElement) inner.click();
      else this.#menu(found[0], /** @type {Element} */ (current?.querySelector('.bubble') ?? current));
    } else return;
    e.preventDefault();
  }
}
