/**
 * The panel of one call. It has three sizes:
 *
 * - `card` lies over the chat while it rings. It does not take the focus, or a user who is typing would answer.
 * - `full` is a dialog that covers the chat. Escape and the back button shrink it.
 * - `bar` is a row above the chat, which the user can use meanwhile.
 *
 * While the user cannot reach it, page-bar.js shows the call.
 */

import { duration } from '../../format.js';
import { titleKey } from '../../model/calls.js';
import { Dialog } from '../dialogs.js';
import { fill, h, setText } from '../dom.js';
import { drawer } from '../draw.js';
import { ControlButton, controlsOf } from './controls.js';
import { CallMedia } from './media.js';
import { PageBar } from './page-bar.js';

/** @typedef {import('./index.js').Call} Call */
/** @typedef {import('./controls.js').Control} Control */

/** The keys of the texts for the states. The other states name the kind of call. @type {Record<string, string>} */
const STATUS = { dialing: 'call.dialing', connecting: 'state.connecting', reconnecting: 'call.reconnecting' };
/** The duration is drawn this often, ms. So is the page's bar, because no event tells that the page hides the chat. */
const TICK = 250;

/** A double click on a button of the panel must not hit what takes its place. @param {MouseEvent} e */
function ignoreSecondClick(e) {
  if (e.detail < 2) return;
  e.preventDefault();
  e.stopPropagation();
}

export class Panel {
  #ui;
  #call;
  #accept;
  #media = new CallMedia(() => this.#redraw());
  #face = h('span', { class: 'call-face' });
  #name = h('bdi', { class: 'call-name' });
  #status = h('span', { role: 'status' });
  #time = h('span', { class: 'call-time', role: 'timer' });
  #note = h('span', { class: 'call-note', role: 'status' });
  #drawFace;
  #buttons;
  #element;
  /** @type {Dialog | null} */
  #dialog = null;
  /** @type {import('../ui.js').Face} */
  #peer = { id: '', name: '', portrait: '' };
  #pageBar = new PageBar(() => this.#call.hangUp());
  #timer = setInterval(() => {
    this.#drawTime();
    this.#drawPageBar();
  }, TICK);
  #isRemoved = false;

  /** @param {import('../ui.js').Ui} ui @param {Call} call @param {import('./controls.js').Handlers} handlers */
  constructor(ui, call, { accept, report }) {
    this.#ui = ui;
    this.#call = call;
    this.#accept = accept;
    this.#drawFace = drawer(ui, (/** @type {import('../ui.js').Face} */ peer) =>
      fill(this.#face, ui.avatar(peer, { size: 'large' })),
    );
    this.#buttons = this.#controls().map((control) => new ControlButton(ui, control, report));

    const [resize, unblock, ...others] = this.#buttons.map(({ element }) => element);
    const { remote, local, sound } = this.#media;
    const status = h('span', { class: 'call-status' }, this.#status, this.#time);
    const words = h('div', { class: 'call-words' }, this.#name, status, this.#note);
    this.#element = h(
      'section',
      { class: 'call', part: 'call' },
      remote,
      local,
      sound,
      resize,
      h('div', { class: 'call-who' }, this.#face, words),
      unblock,
      h('div', { class: 'call-buttons' }, others),
    );
    ui.frame.prepend(this.#element);
  }

  get isFull() {
    return this.#dialog !== null;
  }

  get hasFocus() {
    return (this.#dialog?.element ?? this.#element).contains(this.#ui.focused);
  }

  /** @returns {Control[]} */
  #controls() {
    const { isFull } = this;
    return [
      {
        name: 'resize',
        label: isFull ? 'call.shrink' : 'call.expand',
        symbol: isFull ? 'shrink' : 'expand',
        isShown: this.#call.state !== 'ringing',
        run: () => (isFull ? this.#dialog?.close() : this.expand()),
      },
      {
        name: 'unblock',
        label: 'sound.on',
        symbol: 'silent',
        isShown: this.#media.isBlocked,
        run: () => this.#redraw(), // within a click, the browser plays
      },
      ...controlsOf(this.#call, this.#accept),
    ];
  }

  /** Covers the chat. The focus goes to the first button, which only shrinks the panel again. */
  expand() {
    if (this.#dialog) return;
    const element = h(
      'dialog',
      { class: 'call-dialog', 'aria-label': this.#ui.t(titleKey(this.#call)) },
      this.#element,
    );
    this.#dialog = new Dialog(this.#ui, element);
    this.#dialog.addEventListener('close', () => {
      this.#dialog = null;
      if (!this.#isRemoved) this.#ui.frame.prepend(this.#element);
      this.#redraw();
    });
    this.#redraw();
  }

  remove() {
    const { frame, signal } = this.#ui;
    const hadFocus = !this.isFull && this.hasFocus;
    this.#isRemoved = true;
    clearInterval(this.#timer);
    this.#media.stop();
    this.#pageBar.remove();
    this.#element.remove();
    this.#dialog?.close();
    if (hadFocus) frame.focus({ preventScroll: true });
    frame.addEventListener('click', ignoreSecondClick, { capture: true, once: true, signal });
  }

  /** @param {import('../ui.js').Face} peer */
  draw(peer) {
    this.#drawFace(peer);
    this.#peer = peer;
    this.#redraw();
  }

  #redraw() {
    if (this.#isRemoved) return;
    const { t } = this.#ui;
    const call = this.#call;
    const smallSize = call.state === 'ringing' ? 'card' : 'bar';
    Object.assign(this.#element.dataset, { state: call.state, size: this.isFull ? 'full' : smallSize });
    this.#element.toggleAttribute('data-above-dialogs', !this.isFull && smallSize === 'card');
    this.#element.setAttribute('aria-label', `${t(titleKey(call))}: ${this.#peer.name}`);

    setText(this.#name, this.#peer.name);
    setText(this.#status, t(STATUS[call.state] ?? titleKey(call)));
    setText(this.#note, call.state === 'connected' && !call.remote.microphone ? t('call.remote.muted') : '');
    this.#drawTime();
    this.#controls().forEach((control, i) => this.#buttons[i].draw(control));
    this.#media.draw(call);
  }

  #drawPageBar() {
    if (this.#call.state === 'ringing') return;
    const { t, texts } = this.#ui;
    const ownButton = /** @type {HTMLElement} */ (this.#element.querySelector('.call-end'));
    const title = this.#element.getAttribute('aria-label') ?? '';
    this.#pageBar.draw(ownButton, { title, hangUp: t('call.end'), language: texts.language });
  }

  #drawTime() {
    const { connectedAt } = this.#call;
    setText(this.#time, connectedAt ? this.#ui.t.number(duration(Math.floor((Date.now() - connectedAt) / 1000))) : '');
  }
}
