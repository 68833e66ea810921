/**
 * The panel of one call: where its screen (screen.js) is, and in which size.
 *
 * - `card` lies over the chat while it rings. It does not take the focus, or a user who is typing would answer.
 * - `full` stands beside a wide chat, and is a dialog that covers a narrow one. Escape shrinks it.
 * - `bar` is a row above the chat.
 *
 * While the chat is out of sight, the screen is in a corner of the site (corner.js). The user can also let it float
 * above other pages (floating.js).
 */

import { errorKey } from '../../model/call-endings.js';
import { titleKey } from '../../model/calls.js';
import { Dialog } from '../dialogs.js';
import { h } from '../dom.js';
import { Corner, isInSight } from './corner.js';
import { DeviceChoice } from './devices.js';
import { Floating } from './floating.js';
import { CallScreen } from './screen.js';

/** @typedef {import('./index.js').Call} Call */
/** @typedef {import('./controls.js').Control} Control */
/** @typedef {'chat' | 'side' | 'dialog' | 'corner' | 'window'} Place */

/**
 * @typedef {object} Values
 * @property {import('./screen.js').Cast} cast
 * @property {boolean} isSilent it rings in a muted chat
 * @property {number} unread the count of the open conversation
 */

/** The duration is drawn this often, ms. So is the place chosen, because no event tells that a site hides the chat. */
const TICK = 250;
/** From this width of the frame, the screen and the chat fit side by side, px. */
const SIDE_BY_SIDE = 720;

/** A double click on a button of the panel must not hit what takes its place. @param {MouseEvent} e */
function ignoreSecondClick(e) {
  if (e.detail < 2) return;
  e.preventDefault();
  e.stopPropagation();
}

/** The element that has the focus in a document, also within shadow roots. @param {Document} page */
function focusedIn(page) {
  let element = page.activeElement;
  while (element?.shadowRoot?.activeElement) element = element.shadowRoot.activeElement;
  return /** @type {HTMLElement | null} */ (element);
}

export class Panel {
  #ui;
  #call;
  #screen;
  #element;
  #devices;
  #floating;
  #invite;
  /** @type {Place | null} */
  #place = null;
  /** Whether the user wants the size `full`. A call that moves to the corner must not cover the site unasked. */
  #isExpanded = { inChat: false, inCorner: false };
  /** Whether the call has had something to see. */
  #isVisual = false;
  /** @type {Dialog | null} */
  #dialog = null;
  /** @type {Corner | null} */
  #corner = null;
  /** As last drawn. null: nothing is shown. @type {Values | null} */
  #values = null;
  #timer = setInterval(() => this.#tick(), TICK);

  /** @param {import('../ui.js').Ui} ui @param {Call} call @param {import('./controls.js').Handlers} handlers */
  constructor(ui, call, handlers) {
    const changed = () => this.#redraw();
    this.#ui = ui;
    this.#call = call;
    this.#invite = handlers.invite;
    this.#screen = new CallScreen(ui, call, handlers);
    this.#element = this.#screen.element;
    this.#devices = new DeviceChoice(ui, call, this.#element, { changed, report: handlers.report });
    this.#floating = new Floating(ui, this.#element, changed);
    this.#element.addEventListener('keydown', (e) => this.#keydown(e));
  }

  /** Of the frame that has the screen now. Toasts and questions about the call belong there. */
  get ui() {
    return this.#floating.ui ?? this.#corner?.ui ?? this.#ui;
  }

  get coversChat() {
    return this.#place === 'dialog';
  }

  get hasFocus() {
    return (this.#dialog?.element ?? this.#element).contains(this.#ui.focused);
  }

  /** The user has dialled or accepted. The focus goes to the first button, which only shrinks the panel again. */
  expand() {
    this.#isExpanded.inChat = true;
    this.#isExpanded.inCorner = this.#isVisual && this.#rightPlace() === 'corner';
    this.#redraw();
    this.#focus();
  }

  remove() {
    const { frame, signal } = this.#ui;
    const hadFocus = !this.#dialog && this.hasFocus;
    this.#values = null;
    clearInterval(this.#timer);
    this.#screen.stop();
    this.#floating.stop();
    this.#element.remove();
    this.#leavePlace();
    frame.removeAttribute('data-wants-room');

    if (hadFocus) frame.focus({ preventScroll: true });
    frame.addEventListener('click', ignoreSecondClick, { capture: true, once: true, signal });
  }

  /** @param {Values} values */
  draw(values) {
    this.#values = values;
    this.#redraw();
  }

  #tick() {
    this.#screen.drawTime();
    this.#corner?.raise();
    if (this.#rightPlace() !== this.#place) this.#redraw();
  }

  #redraw() {
    if (!this.#values) return;
    const { isVideo, isGroup, camera, screen, remote, lost } = this.#call;
    this.#isVisual ||= isVideo || isGroup || camera || screen || remote.camera || remote.screen;
    // A floating element grows, so that picture and chat fit side by side.
    const wantsRoom = this.#isVisual && this.#isExpanded.inChat && !this.#floating.ui;
    this.#ui.frame.toggleAttribute('data-wants-room', wantsRoom);

    const restoreFocus = this.#moveTo(this.#rightPlace());
    const size = this.#size;
    const note = lost.microphone ? this.#ui.t(errorKey(lost.microphone)) : '';
    this.#element.toggleAttribute('data-above-dialogs', size === 'card' || this.#place === 'side');
    this.#devices.draw(size === 'full');
    this.#screen.draw({ size, cast: this.#values.cast, controls: this.#controls(), note });
    this.#floating.draw();
    restoreFocus?.();
  }

  /** @returns {Place} */
  #rightPlace() {
    if (this.#floating.ui) return 'window';

    const { inChat: isExpanded } = this.#isExpanded;
    if (!this.#values?.isSilent && !isInSight(this.#ui, isExpanded ? 'middle' : 'top')) return 'corner';
    if (!isExpanded) return 'chat';
    return this.#ui.frame.clientWidth >= SIDE_BY_SIDE ? 'side' : 'dialog';
  }

  get #size() {
    const isSmall = this.#place === 'chat' || (this.#place === 'corner' && !this.#isExpanded.inCorner);
    if (!isSmall) return 'full';
    return this.#call.state === 'ringing' ? 'card' : 'bar';
  }

  /** Moves the screen. Returns a function that gives the focus back, which a move or a dialog takes. @param {Place} place */
  #moveTo(place) {
    if (place === this.#place) return null;
    const focused = focusedIn(this.#element.isConnected ? this.#element.ownerDocument : document);

    this.#leavePlace();
    this.#place = place;
    if (place === 'corner') this.#corner = new Corner(this.#ui);
    if (place === 'dialog') this.#openDialog();
    else this.ui.frame.prepend(this.#element);
    return () => focused?.focus({ preventScroll: true });
  }

  #leavePlace() {
    const dialog = this.#dialog;
    this.#corner?.remove();
    this.#corner = this.#dialog = null;
    dialog?.close();
  }

  #openDialog() {
    const label = this.#ui.t(titleKey(this.#call));
    const dialog = new Dialog(this.#ui, h('dialog', { class: 'call-dialog', 'aria-label': label }, this.#element));
    this.#dialog = dialog;
    // Escape, the back button and the host close it, too.
    dialog.addEventListener('close', () => {
      if (this.#dialog !== dialog) return;
      this.#isExpanded.inChat = false;
      this.#redraw();
    });
  }

  /** @param {boolean} isExpanded */
  #resize(isExpanded) {
    this.#isExpanded[this.#place === 'corner' ? 'inCorner' : 'inChat'] = isExpanded;
    this.#redraw();
    this.#focus();
  }

  #focus() {
    /** @type {HTMLElement | null} */ (this.#element.querySelector('.call-resize'))?.focus({ preventScroll: true });
  }

  /** @param {KeyboardEvent} e */
  #keydown(e) {
    const canShrink = this.#size === 'full' && (this.#place === 'side' || this.#place === 'corner');
    if (e.key !== 'Escape' || e.defaultPrevented || !canShrink) return;
    e.preventDefault();
    this.#resize(false);
  }

  /** @returns {Control[]} */
  #controls() {
    const isFull = this.#size === 'full';
    const resize = {
      name: 'resize',
      label: isFull ? 'call.shrink' : 'call.expand',
      symbol: /** @type {Control['symbol']} */ (isFull ? 'shrink' : 'expand'),
      isShown: this.#call.state !== 'ringing' && this.#place !== 'window',
      unread: this.coversChat ? this.#values?.unread : 0,
      run: () => this.#resize(!isFull),
    };
    const invite = {
      name: 'invite',
      label: 'call.invite',
      symbol: /** @type {const} */ ('invite'),
      // The window above other pages has no room for a list.
      isShown: isFull && this.#call.isGroup && this.#call.seat !== null && this.#place !== 'window',
      run: this.#invite,
    };
    return [resize, invite, this.#floating.control(isFull), this.#devices.control(isFull)];
  }
}
