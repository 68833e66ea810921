/**
 * Shows the photos and videos of a conversation in full size, with zoom, previous and next, and saving.
 */

import { directionOf } from '../../language/direction.js';
import { Dialog } from '../dialogs.js';
import { forward } from '../direction.js';
import { fill, h, icon, iconButton } from '../dom.js';
import { outLink } from '../links.js';
import { pictureSource } from '../media.js';

/** @typedef {import('../ui.js').Ui} Ui */
/**
 * @typedef {Extract<import('../../model/content.js').Description, {as: 'image' | 'video'}>} Picture
 * @typedef {Picture & {id: string, isRecalled?: boolean}} Shown `id`: of its message
 */

/** Factor of one step, and the largest zoom in relation to the photo's own pixels. */
const ZOOM_STEP = 1.5;
const MAX_ZOOM = 4;
/** The factor that returns to the smallest zoom, at which the photo fits into the viewer. */
const ZOOM_TO_FIT = 0;
/** A longer horizontal swipe shows the next photo, px. */
const SWIPE = 60;

/**
 * Marks the pictures whose messages are recalled while a dialog is open.
 * @param {Dialog} dialog
 * @param {Shown[]} list
 * @param {(id: string) => void} recalled is then called with the id of the message
 */
export function followRecalls(dialog, list, recalled) {
  const listener = (/** @type {Event} */ e) => {
    const id = /** @type {CustomEvent} */ (e).detail;
    for (const shown of list) if (shown.id === id) shown.isRecalled = true;
    recalled(id);
  };
  dialog.ui.addEventListener('recall', listener);
  dialog.addEventListener('close', () => dialog.ui.removeEventListener('recall', listener));
}

export class Viewer {
  #stage = h('div', { class: 'viewer-stage' });
  #count = h('span', { class: 'viewer-count', role: 'status' });
  #save;
  #zoomButtons;
  #previous;
  #next;
  /** `scale` 1 fits the photo into the viewer. `x` and `y` move its centre, px. */
  #view = { scale: 1, x: 0, y: 0 };
  /** Fingers and the pressed mouse. @type {Map<number, {x: number, y: number}>} */
  #pointers = new Map();
  /** Horizontal and total distance of the current gesture, px. `x` is NaN after a pinch, so that it is no swipe. */
  #moved = { x: 0, all: 0 };

  /** Opens the viewer. @param {Ui} ui @param {Shown[]} list @param {number} index */
  constructor(ui, list, index) {
    const { t } = ui;
    this.ui = ui;
    this.list = list;
    this.index = index;

    this.#save = outLink(
      '',
      { class: 'icon-button', 'aria-label': t('viewer.save'), title: t('viewer.save') },
      icon('save'),
    );
    this.#zoomButtons = [
      iconButton('minus', t('viewer.out'), () => this.#zoom(1 / ZOOM_STEP)),
      iconButton('plus', t('viewer.in'), () => this.#zoom(ZOOM_STEP)),
    ];
    this.#previous = iconButton('back', t('viewer.previous'), () => this.#step(-1), {
      class: 'icon-button viewer-previous',
    });
    this.#next = iconButton('next', t('viewer.next'), () => this.#step(1), { class: 'icon-button viewer-next' });
    const close = iconButton('close', t('close'), () => this.dialog.close());

    const props = {
      class: 'viewer',
      tabindex: -1,
      'aria-label': t('viewer.title'),
      onkeydown: (/** @type {KeyboardEvent} */ e) => this.#onKeyDown(e),
    };
    const bar = h('div', { class: 'viewer-bar' }, this.#count, this.#zoomButtons, this.#save, close);
    this.dialog = new Dialog(ui, h('dialog', props, this.#stage, this.#previous, this.#next, bar));
    // Tab goes on to the first control. From the last one, it would leave the chat.
    this.dialog.element.focus({ preventScroll: true });
    followRecalls(this.dialog, list, (id) => id === list[this.index].id && this.#show());
    this.#listen();
    this.#show();
  }

  #show() {
    const { links } = this.ui;
    const what = this.list[this.index];
    const thumbnail = pictureSource(what.data);
    const focused = this.ui.focused;

    this.#view = { scale: 1, x: 0, y: 0 };
    if (what.isRecalled) this.#showGone();
    else fill(this.#stage, what.as === 'video' ? this.#video(what.url, thumbnail) : this.#photo(what.url, thumbnail));
    if (what.caption && !what.isRecalled)
      this.#stage.append(h('p', { class: 'viewer-caption', dir: directionOf(what.caption) }, what.caption));
    fill(this.#count, this.list.length > 1 && this.ui.t.number(`${this.index + 1} / ${this.list.length}`));

    Object.assign(this.#save, {
      href: what.url ? links.downloadUrl(what.url, 'name' in what ? what.name : '') : thumbnail,
      download: what.url ? '' : 'photo',
    });
    this.#save.hidden = what.isRecalled === true;
    for (const button of this.#zoomButtons) button.hidden = what.as === 'video';
    this.#previous.hidden = this.index === 0;
    this.#next.hidden = this.index === this.list.length - 1;
    // Not to another button, which one Enter too many would press.
    if (focused instanceof HTMLElement && (focused.hidden || !focused.isConnected))
      this.dialog.element.focus({ preventScroll: true });
  }

  /**
   * The thumbnail is the background of the original until that is loaded.
   * @param {string} url
   * @param {string} thumbnail
   */
  #photo(url, thumbnail) {
    const { t, links } = this.ui;
    const img = h('img', {
      src: url ? links.fileUrl(url) : thumbnail,
      alt: t('image.alt'),
      referrerpolicy: 'no-referrer',
      draggable: 'false',
    });
    if (url && thumbnail) this.#stage.style.backgroundImage = `url("${thumbnail}")`;
    else this.#stage.style.removeProperty('background-image');

    img.onload = () => {
      if (img.isConnected) this.#stage.style.removeProperty('background-image');
    };
    img.onerror = async () => {
      img.onerror = null;
      await links.check(url);
      if (!img.isConnected) return;
      if (links.isGone(url)) return this.#showGone();
      if (thumbnail) img.src = thumbnail;
      img.after(h('p', { class: 'viewer-note', role: 'alert' }, t('viewer.gone')));
    };
    return img;
  }

  /** A file that was deleted loses its thumbnail, too. */
  #showGone() {
    this.#stage.style.removeProperty('background-image');
    fill(this.#stage, h('p', { class: 'viewer-note', role: 'alert' }, this.ui.t('file.gone')));
  }

  /** @param {string} url @param {string} thumbnail */
  #video(url, thumbnail) {
    const { t, links } = this.ui;
    this.#stage.style.removeProperty('background-image');
    const onerror = async () => {
      await links.check(url);
      if (video.isConnected && links.isGone(url)) this.#showGone();
      else video.after(h('p', { class: 'viewer-note', role: 'alert' }, t('viewer.unplayable')));
    };
    const video = h('video', {
      src: links.fileUrl(url),
      poster: thumbnail || null,
      controls: true,
      autoplay: true,
      playsinline: true,
      onerror,
    });
    return video;
  }

  /** @param {number} by */
  #step(by) {
    if (!this.list[this.index + by]) return;
    this.index += by;
    this.#show();
  }

  /** Shows the neighbour on one side of the screen. @param {number} side 1: right; -1: left */
  #stepAcross(side) {
    this.#step(side * forward(this.#stage));
  }

  /**
   * Zooms around the point `at`, which keeps its place.
   * @param {number} factor
   * @param {{x: number, y: number}} [at] in the window; default: the centre of the viewer
   */
  #zoom(factor, at) {
    const img = this.#stage.querySelector('img');
    if (!img?.naturalWidth) return;
    const view = this.#view;
    const scale = Math.max(1, Math.min(view.scale * factor, (MAX_ZOOM * img.naturalWidth) / img.offsetWidth));
    const grown = scale / view.scale - 1;
    view.scale = scale;

    const box = this.#stage.getBoundingClientRect();
    const centre = { x: box.x + box.width / 2, y: box.y + box.height / 2 };
    // Scaling moves the point away from the photo's centre by `grown` times its distance. Panning takes that back.
    const { x, y } = at ?? centre;
    this.#pan((view.x + centre.x - x) * grown, (view.y + centre.y - y) * grown);
  }

  /** Moves the photo, at most until its edge is in view. @param {number} dx @param {number} dy */
  #pan(dx, dy) {
    const img = this.#stage.querySelector('img');
    if (!img) return;
    const view = this.#view;
    // `excess` is how much larger the photo is than the viewer. Half of it is on each side.
    const within = (/** @type {number} */ value, /** @type {number} */ excess) =>
      Math.sign(value) * Math.min(Math.abs(value), Math.max(0, excess / 2));
    view.x = within(view.x + dx, img.offsetWidth * view.scale - this.#stage.clientWidth);
    view.y = within(view.y + dy, img.offsetHeight * view.scale - this.#stage.clientHeight);
    img.style.transform = `translate(${view.x}px, ${view.y}px) scale(${view.scale})`;
    img.classList.toggle('zoomed', view.scale > 1);
  }

  #listen() {
    const stage = this.#stage;
    stage.addEventListener(
      'wheel',
      (e) => {
        e.preventDefault();
        this.#zoom(ZOOM_STEP ** Math.max(-1, Math.min(1, -e.deltaY / 100)), e);
      },
      { passive: false },
    );
    stage.addEventListener('dblclick', (e) => this.#zoom(this.#view.scale > 1 ? ZOOM_TO_FIT : ZOOM_STEP ** 2, e));

    stage.addEventListener('pointerdown', (e) => {
      if (!this.#pointers.size) this.#moved = { x: 0, all: 0 };
      if (e.target instanceof HTMLVideoElement || e.button !== 0) return;
      /** @type {Element} */ (e.target).setPointerCapture(e.pointerId);
      this.#pointers.set(e.pointerId, { x: e.x, y: e.y });
    });
    stage.addEventListener('pointermove', (e) => this.#drag(e));
    stage.addEventListener('pointercancel', (e) => this.#pointers.delete(e.pointerId));
    stage.addEventListener('pointerup', (e) => {
      const ended = this.#pointers.delete(e.pointerId) && !this.#pointers.size;
      if (ended && this.#view.scale === 1 && Math.abs(this.#moved.x) > SWIPE)
        this.#stepAcross(-Math.sign(this.#moved.x));
    });
    stage.addEventListener('click', (e) => {
      // A click beside the photo closes the viewer, unless it ends a drag.
      if (e.target === stage && this.#moved.all < SWIPE / 4) this.dialog.close();
    });
  }

  /** One pointer moves the photo, two zoom it. @param {PointerEvent} e */
  #drag({ pointerId, x, y }) {
    const before = this.#pointers.get(pointerId);
    if (!before) return;
    this.#pointers.set(pointerId, { x, y });
    this.#moved.all += Math.hypot(x - before.x, y - before.y);

    const other = [...this.#pointers].find(([id]) => id !== pointerId)?.[1];
    if (other) {
      this.#moved.x = NaN; // a pinch is not a swipe
      const distance = Math.hypot(x - other.x, y - other.y);
      const previousDistance = Math.hypot(before.x - other.x, before.y - other.y) || 1;
      this.#zoom(distance / previousDistance, other);
    } else {
      this.#moved.x += x - before.x;
      this.#pan(x - before.x, y - before.y);
    }
  }

  /** The arrow keys move a zoomed photo, and otherwise select another one. @param {KeyboardEvent} e */
  #onKeyDown(e) {
    if (e.target instanceof HTMLVideoElement || e.ctrlKey || e.metaKey || e.altKey) return;
    const direction = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] }[e.key];
    const factor = { '+': ZOOM_STEP, '=': ZOOM_STEP, '-': 1 / ZOOM_STEP, 0: ZOOM_TO_FIT }[e.key];
    if (factor !== undefined) this.#zoom(factor);
    else if (!direction) return;
    else if (this.#view.scale > 1) this.#pan(-direction[0] * SWIPE, -direction[1] * SWIPE);
    else if (direction[0]) this.#stepAcross(direction[0]);
    e.preventDefault();
  }
}
