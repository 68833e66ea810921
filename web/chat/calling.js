/**
 * What a chat has of calls before the first one: the buttons, and records that change with time. The rest is the part
 * `view/call/`, which is loaded when the user dials or an invitation arrives.
 */

import { isInvitation, recordOf } from '../model/calls.js';
import { keyOf } from '../model/conversation.js';
import { canWrite } from '../model/permission.js';
import { parts } from '../parts.js';
import { setAlarm } from '../service/alarm.js';
import { CAMERA, PHONE } from '../view/call/icons.js';
import { button } from '../view/layout.js';
import { player } from '../view/media/player.js';
import { callRecord } from '../view/thread/call-record.js';

/** @typedef {import('../model/types.js').Message} Message */

/**
 * @typedef {import('./assembly.js').Needs<'sdk' | 'client' | 'ui' | 'store' | 'host'> & import('../view/call/index.js').Needs} Needs
 */

/** While a record says that it rings, it is drawn again this often, ms. No event tells that its time is over. */
const REDRAW = 1000;

export class Calling {
  /** The loaded part. @type {import('../view/call/index.js').CallView | undefined} */
  view;
  /** @type {HTMLElement[]} */
  #buttons = [];
  classes = { call: callRecord({ canCall: () => this.canCall, call: (video) => this.dial(video) }) };
  #isStopped = false;
  #cancelAlarm = () => {};

  /** @param {Needs} page */
  constructor(page) {
    this.page = page;
  }

  get #isOffered() {
    return Boolean(this.page.sdk.callSettings) && this.page.ui.has('calls') && !this.#isStopped;
  }

  /** Whether the user can call the other user of the open conversation. */
  get canCall() {
    const { store } = this.page;
    const c = store.conversations.get(store.open);
    if (!c || !this.#isOffered) return false;

    const partner = store.people.partner(c);
    return partner !== '' && !store.people.isNotes(c) && !store.people.blocked.has(partner) && canWrite(store, c);
  }

  /** Whether this chat rings for the calls of a conversation. @param {{kind: number, target: string}} conversation */
  ringsIn({ kind, target }) {
    const { host } = this.page;
    const { only, people } = this.page.store;
    if (people.group(keyOf(kind, target))?.role === 'read') return false;
    return this.#isOffered && host.canRing?.() !== false && (!only || only === keyOf(kind, target));
  }

  /** A call for which this chat rings has its own tone and notification. @param {Message} m */
  announces(m) {
    return this.ringsIn(m) && isInvitation(m, this.page.store.now());
  }

  /** Rings if a record is an invitation. @param {import('../../sdk/js/host/types.js').Message} record */
  notice(record) {
    if (this.announces(record)) this.#withView((view) => view.notice(record));
  }

  /** Calls the other user of the open conversation. @param {boolean} video */
  dial(video) {
    const { store } = this.page;
    const c = store.conversations.get(store.open);
    if (c) this.#withView((view) => view.start({ kind: c.kind, target: c.target, video }));
  }

  /** @param {(view: import('../view/call/index.js').CallView) => unknown} use */
  #withView(use) {
    const { page } = this;
    const loading = parts.call().then(({ CallView }) => {
      if (!this.#isStopped) use((this.view ??= new CallView(page, this, () => player(page.ui).stop())));
    });
    page.ui.attempt(loading);
  }

  start() {
    const { ui, client, store } = this.page;
    const props = (/** @type {boolean} */ video) => ({
      class: 'icon-button head-action',
      hidden: true,
      onclick: () => this.dial(video),
    });
    this.#buttons = [
      button('call-voice', PHONE, 'call.voice', props(false)),
      button('call-video', CAMERA, 'call.video', props(true)),
    ];
    ui.byId('options', HTMLElement).before(...this.#buttons);
    client.addEventListener('live', () => store.notify('thread')); // each session says whether the user may call
  }

  coversChat() {
    return this.view?.coversChat === true;
  }

  isBusy() {
    return this.view?.isInCall === true;
  }

  draw() {
    const { store } = this.page;
    for (const el of this.#buttons) el.hidden = !this.canCall;
    this.view?.draw();

    const now = store.now();
    const rings = (/** @type {Message | null} */ m) => m?.call && recordOf(m, now)?.outcome === 'ringing';
    const lasts = [...store.conversations.values()].map(({ last }) => last);
    const ringing = [...(store.threads.get(store.open)?.items ?? []), ...lasts].filter(rings);
    // The element may have been hidden when the record arrived, or its token may have lacked calls.
    for (const record of ringing) this.notice(/** @type {any} */ (record));

    this.#cancelAlarm();
    if (ringing.length > 0 && !this.#isStopped)
      this.#cancelAlarm = setAlarm(store, now + REDRAW, () => store.notify('people'));
  }

  /** Ends the call, and releases the devices. */
  stop() {
    this.#isStopped = true;
    this.#cancelAlarm();
    this.view?.stop();
  }
}
