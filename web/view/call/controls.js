/**
 * The buttons of a call's panel.
 */

import { code } from '../../base/errors.js';
import { countText } from '../../model/conversation.js';
import { fill, h, icon, setText } from '../dom.js';
import { drawer } from '../draw.js';
import { drawings } from '../icons.js';
import { CAMERA, PHONE } from './icons.js';

/** @typedef {import('./index.js').Call} Call */

const SLASH = 'M4 4l16 16';
/** Paths as in icons.js. Only the panel needs them. */
export const SYMBOLS = {
  ...drawings,
  phone: PHONE,
  camera: CAMERA,
  micOff: [...drawings.mic, SLASH],
  cameraOff: [...CAMERA, SLASH],
  flip: ['M4.5 11a7.6 7.6 0 0 1 13.6-3.6M18.5 3.5v4h-4', 'M19.5 13a7.6 7.6 0 0 1-13.6 3.6M5.5 20.5v-4h4'],
  screen: [
    'M4.5 4.5h15a1.5 1.5 0 0 1 1.5 1.5v9a1.5 1.5 0 0 1-1.5 1.5h-15A1.5 1.5 0 0 1 3 15V6a1.5 1.5 0 0 1 1.5-1.5z',
    'M8 20h8M12 13.5V8M9.5 10.3L12 7.8l2.5 2.5',
  ],
  shrink: ['M20 4l-6 6M14 5v5h5M4 20l6-6M5 14h5v5'],
  expand: ['M14 10l6-6M15 4h5v5M10 14l-6 6M4 15v5h5'],
};

/**
 * @typedef {object} Control
 * @property {string} name is part of its CSS class
 * @property {string} label the key of its text
 * @property {keyof typeof SYMBOLS | string[]} symbol a name, or paths
 * @property {boolean} isShown
 * @property {boolean} [isPressed] only for a switch
 * @property {number} [unread] the number of unread messages to which it leads
 * @property {() => unknown} run
 */

/**
 * @typedef {object} Handlers what the buttons need of the chat
 * @property {(video: boolean) => Promise<void>} accept
 * @property {() => void} invite lets the user ring further members
 * @property {(e: unknown) => void} report gets the error of a click
 */

/** The user who closes the browser's choice of a screen needs no explanation. @param {unknown} e */
function ignoreCancelling(e) {
  if (code(e) !== 'permission_denied') throw e;
}

/**
 * The buttons for the current state of a call, in their order.
 * @param {Call} call
 * @param {Handlers['accept']} accept
 * @returns {Control[]}
 */
export function controlsOf(call, accept) {
  const isRinging = call.state === 'ringing';
  const isAnswered = !isRinging && (call.isGroup || call.state !== 'dialing');
  return [
    { name: 'decline', label: 'call.decline', symbol: 'phone', isShown: isRinging, run: () => call.decline() },
    {
      name: 'accept-voice',
      label: 'call.accept.voice',
      symbol: 'cameraOff',
      isShown: isRinging && call.isVideo,
      run: () => accept(false),
    },
    {
      name: 'accept',
      label: 'call.accept',
      symbol: call.isVideo ? 'camera' : 'phone',
      isShown: isRinging,
      run: () => accept(call.isVideo),
    },
    {
      name: 'mute',
      label: 'call.mute',
      symbol: call.microphone ? 'mic' : 'micOff',
      isShown: !isRinging,
      isPressed: !call.microphone,
      run: () => call.setMicrophone(!call.microphone),
    },
    {
      name: 'camera',
      label: 'call.camera',
      symbol: call.camera ? 'camera' : 'cameraOff',
      isShown: !isRinging && call.canUseCamera,
      isPressed: call.camera,
      run: () => call.setCamera(!call.camera),
    },
    {
      name: 'switch',
      label: 'call.switch',
      symbol: 'flip',
      isShown: call.camera && call.canSwitchCamera,
      run: () => call.switchCamera(),
    },
    {
      name: 'screen',
      label: 'call.screen',
      symbol: 'screen',
      isShown: isAnswered && call.canShareScreen,
      isPressed: call.screen,
      run: () => call.shareScreen(!call.screen).catch(ignoreCancelling),
    },
    { name: 'end', label: 'call.end', symbol: 'phone', isShown: !isRinging, run: () => call.hangUp() },
  ];
}

/** A round button with a caption. It stays in the panel, so that it keeps the focus. */
export class ControlButton {
  #disc = h('span', { class: 'call-disc' });
  #caption = h('span', { class: 'call-caption' });
  #badge = h('span', { class: 'badge', part: 'badge', 'aria-hidden': 'true' });
  #control;
  #drawSymbol;

  /** @param {import('../ui.js').Ui} ui @param {Control} control @param {Handlers['report']} report */
  constructor(ui, control, report) {
    this.ui = ui;
    this.#drawSymbol = drawer(ui, (/** @type {Control['symbol']} */ symbol) =>
      fill(this.#disc, icon(typeof symbol === 'string' ? SYMBOLS[symbol] : symbol)),
    );
    this.#control = control;
    const onclick = () => Promise.resolve(this.#control.run()).catch(report);
    const props = { type: 'button', class: `call-button call-${control.name}`, onclick };
    this.element = h('button', props, this.#disc, this.#caption);
  }

  /** @param {Control} control */
  draw(control) {
    const { t } = this.ui;
    const { label, symbol, isShown, isPressed, unread = 0 } = control;
    this.#control = control;

    this.#drawSymbol(symbol);
    setText(this.#caption, unread > 0 ? `${t(label)}, ${t('unread', { n: countText(unread) })}` : t(label));
    setText(this.#badge, t.number(countText(unread)));
    if (unread > 0) this.element.append(this.#badge);
    else this.#badge.remove();
    this.element.title = t(label);
    this.element.hidden = !isShown;
    if (isPressed !== undefined) this.element.setAttribute('aria-pressed', String(isPressed));
  }
}
