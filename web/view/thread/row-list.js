/**
 * The rows of a thread that are in the page. A row keeps its drawer while it is there.
 */

import { markAlbums } from '../../model/albums.js';
import { around } from '../../model/rows.js';
import { arrange } from '../dom.js';
import { heirOf } from '../heir.js';
import { openMenu } from '../menu.js';
import { albumDrawer, albumValues, fitsAlbum } from './albums.js';
import { actionsOf, alone } from './message-menu.js';
import { rowValues, threadRowDrawer } from './row.js';

/**
 * @typedef {import('../../model/rows.js').Row} Row
 * @typedef {import('../menu.js').Action} Action
 * @typedef {import('./types.js').Scene} Scene
 * @typedef {import('./folds.js').Folds} Folds
 * @typedef {Element | {x: number, y: number}} Anchor
 */

/** Elements of all rows in the page: those of about 300 messages. */
const ELEMENTS = 3600;

/** A row with its element, and with the latest state for its listeners. */
export class DrawnRow {
  /** @type {HTMLLIElement | undefined} */
  #li;
  #scene;
  #folds;
  #drawRow;
  #drawAlbum;

  /** @param {Row} row @param {Scene} scene @param {Folds} folds */
  constructor(row, scene, folds) {
    this.row = row;
    this.key = row.key;
    this.ui = scene.ui;
    this.actions = scene.actions;
    this.#scene = scene;
    this.#folds = folds;
    this.#drawRow = threadRowDrawer(this);
    this.#drawAlbum = albumDrawer(this);
  }

  get li() {
    return /** @type {HTMLLIElement} */ (this.#li);
  }

  /** The entries of its menu. */
  get entries() {
    return actionsOf(this.ui, this.row, this.actions);
  }

  /** The message as it is now. */
  item = () => /** @type {import('../../model/rows.js').Bubble} */ (this.row).item;

  /** Shows a hidden message. */
  reveal = () => this.#scene.people.reveal(this.item().id);

  /** Limits the height of an element. @type {(element: Element, fold: import('./folds.js').Fold) => void} */
  fold = (element, fold) => this.#folds.add(element, this.key, fold);

  /** Has no entry for this photo alone. @param {Anchor} anchor */
  openAlbumMenu = (anchor) => this.#showMenu(anchor, this.entries, this.li.closest('.album'));

  /** @param {Anchor} anchor */
  openMenu = (anchor) => {
    const album = this.li.closest('.album');
    if (!album) return this.#showMenu(anchor, this.entries, this.li);

    const ofPhoto = () => actionsOf(this.ui, alone(this.row), this.actions);
    /** @type {Action} */
    const single = {
      label: this.ui.t('message.single'),
      icon: 'image',
      run: () => this.#showMenu(anchor, ofPhoto(), this.li),
    };
    this.#showMenu(anchor, ofPhoto().length ? [...this.entries, single] : [], album);
  };

  /** @param {Anchor} anchor @param {Action[]} entries @param {Element | null} subject */
  #showMenu(anchor, entries, subject) {
    openMenu(this.ui, anchor, entries, this.ui.t('message.actions'), subject ?? undefined);
  }

  /** @param {Row} row @returns {number} the number of its elements */
  draw(row) {
    this.row = row;
    const { li, size } = this.#drawRow(rowValues(row, this.#scene));
    const old = this.#li;
    this.#li = li;
    if (!old || old === li) return size;

    const { focused } = this.ui;
    old.replaceWith(li);
    if (!focused || !old.contains(focused)) return size;

    const successor = li.querySelector(`[data-focus="${CSS.escape(focused.getAttribute('data-focus') ?? '')}"]`);
    (successor instanceof HTMLElement ? successor : li).focus({ preventScroll: true });
    return size;
  }

  /** Draws the album that begins with this row. @param {DrawnRow[]} photos */
  drawAlbum(photos) {
    const album = /** @type {import('../../model/rows.js').Bubble} */ (this.row).album ?? [];
    const elements = photos.map(({ li }) => li);
    return this.#drawAlbum(albumValues(album, this.#scene), elements);
  }
}

export class RowList {
  /** In their order. @type {DrawnRow[]} */
  drawn = [];
  #element;
  #scene;
  #folds;

  /** @param {HTMLElement} element @param {Scene} scene @param {Folds} folds */
  constructor(element, scene, folds) {
    this.#element = element;
    this.#scene = scene;
    this.#folds = folds;
  }

  /** @param {Element | null} li */
  find(li) {
    return this.drawn.find((one) => one.li === li);
  }

  clear() {
    this.#folds.clear();
    this.drawn = [];
    this.#element.replaceChildren();
  }

  /**
   * Draws as many rows around one as the page should have, and removes all others.
   *
   * @param {Row[]} rows
   * @param {number} middle
   * @returns {[number, number]} the index of the first drawn row, and the one after the last
   */
  draw(rows, middle) {
    markAlbums(rows, (row) => fitsAlbum(this.#scene.ui, row));

    const earlier = new Map(this.drawn.map((one) => [one.row.key, one]));
    /** @type {DrawnRow[]} */
    const drawn = new Array(rows.length);
    const range = around(rows.length, middle, ELEMENTS, (i) => {
      drawn[i] = earlier.get(rows[i].key) ?? new DrawnRow(rows[i], this.#scene, this.#folds);
      return drawn[i].draw(rows[i]);
    });
    this.drawn = drawn.slice(...range);
    this.#arrange([...earlier.values()], rows);
    return range;
  }

  /** @param {DrawnRow[]} earlier @param {Row[]} rows also those that are not drawn */
  #arrange(earlier, rows) {
    /** The rows of each child: one, or the photos of an album. @type {Map<unknown, DrawnRow[]>} */
    const children = new Map();
    for (const one of this.drawn) {
      const group = albumOf(one.row) ?? one;
      if (!children.get(group)?.push(one)) children.set(group, [one]);
    }

    const { ui } = this.#scene;
    const { focused } = ui;
    const hadFocus = this.#element.contains(focused);
    const elements = [...children.values()].map((group) =>
      albumOf(group[0].row) ? group[0].drawAlbum(group) : group[0].li,
    );
    arrange(this.#element, elements);

    // An element loses the focus when it is moved or removed.
    if (!hadFocus || this.#element.contains(ui.focused)) return;
    const successor = focused?.isConnected ? /** @type {HTMLElement} */ (focused) : neighbourOf(focused, earlier, rows);
    (successor ?? ui.byId('log', HTMLElement)).focus({ preventScroll: true });
  }
}

/**
 * The message next to one that is gone. A row that the user has only scrolled away from has none.
 * @param {Element | null} focused
 * @param {DrawnRow[]} earlier
 * @param {Row[]} rows
 */
function neighbourOf(focused, earlier, rows) {
  const gone = earlier.find(({ li }) => li.contains(focused));
  if (!gone || rows.some(({ key }) => key === gone.row.key)) return undefined;
  return heirOf(earlier, gone, ({ li }) => li.isConnected && li.matches('.message, .line'))?.li;
}

/** @param {Row} row */
const albumOf = (row) => (row.as === 'bubble' ? row.album : undefined);
