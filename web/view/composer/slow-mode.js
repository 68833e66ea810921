/**
 * The line above the text field that shows the slow mode of a chatroom, and counts down until the user can write again.
 */

import { slowWait } from '../../model/permission.js';
import { setText } from '../dom.js';
import { drawer } from '../draw.js';

/** The buttons that send something. */
const BUTTONS = ['send', 'photo', 'attach', 'record'];

/** `2 min 5 s`. @param {import('../ui.js').Ui} ui @param {number} seconds */
function timeText({ t }, seconds) {
  const minutes = seconds >= 60 && t('slow.minutes', { n: Math.floor(seconds / 60) });
  return [minutes, seconds % 60 && t('slow.seconds', { n: seconds % 60 })].filter(Boolean).join(' ');
}

/** @param {import('../ui.js').Ui} ui @param {{text: string, isWaiting: boolean}} values */
function drawLine({ byId }, { text, isWaiting }) {
  const line = byId('slow', HTMLElement);
  setText(line, text);
  line.hidden = !text;
  for (const id of BUTTONS) byId(id, HTMLButtonElement).disabled = isWaiting;
}

export class SlowMode {
  #draw;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /** @param {import('../ui.js').Ui} ui @param {import('../../model/store.js').Store} store */
  constructor(ui, store) {
    this.ui = ui;
    this.store = store;
    this.#draw = drawer(ui, (/** @type {Parameters<typeof drawLine>[1]} */ values) => drawLine(ui, values));
    ui.signal.addEventListener('abort', () => clearTimeout(this.#timer));
  }

  /** How long the user has to wait in the open conversation, ms. */
  get wait() {
    return slowWait(this.store, this.store.conversations.get(this.store.open));
  }

  /** What the line says; '' without a slow mode. */
  get text() {
    const { wait, store, ui } = this;
    const seconds = store.conversations.get(store.open)?.slowMode;
    if (wait) return ui.t('slow.wait', { time: timeText(ui, Math.ceil(wait / 1000)) });
    return seconds ? ui.t('slow.on', { time: timeText(ui, seconds) }) : '';
  }

  draw() {
    const { wait, text } = this;
    this.#draw({ text, isWaiting: wait > 0 });

    clearTimeout(this.#timer);
    if (wait) this.#timer = setTimeout(() => this.draw(), wait % 1000 || 1000);
  }
}
