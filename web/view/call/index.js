/**
 * The calls of one chat: connects the SDK's `Calls` with the panel, the ring tone and the host. It is loaded with its
 * style on first use.
 */

import { Calls } from '../../../sdk/js/calls.js';
import devicesStyle from '../../styles/call-devices.css';
import placeStyle from '../../styles/call-place.css';
import style from '../../styles/call.css';
import { code, retryAfterOf } from '../../base/errors.js';
import { listen } from '../../base/events.js';
import { endingKey, errorKey, lostCameraKey } from '../../model/call-endings.js';
import { decliners } from '../../model/call-members.js';
import { titleKey } from '../../model/calls.js';
import { keyOf } from '../../model/conversation.js';
import { stopPlayer } from '../media/players.js';
import { adoptSheet } from '../sheets.js';
import { toastInSight } from './corner.js';
import { PHONE } from './icons.js';
import { Panel } from './panel.js';
import { chooseWhomToRing } from './ring-dialog.js';
import { Rivals } from './rivals.js';
import { playTone } from './tone.js';
import { keepScreenOn } from './wake-lock.js';

/** @typedef {import('../../../sdk/js/calls.js').Call} Call */

/**
 * @typedef {object} Shown a call with its panel
 * @property {Call} call
 * @property {Panel} panel
 * @property {string} state as last drawn
 * @property {boolean} hasRecord
 * @property {boolean} [isAccepting] it still rings, while the browser opens the devices
 * @property {AbortController} removal aborts when the panel is removed
 */

/** After these endings, the panel disappears and the record says the rest. A toast would cover the record. */
const EVIDENT = ['call.ended', 'call.cancelled', 'call.missed'];

/**
 * @typedef {import('../../chat/assembly.js').Needs<'ui' | 'sdk' | 'client' | 'host' | 'store' | 'views' | 'chat' |
 *   'names' | 'alerts' | 'visibility' | 'navigation' | 'groups'>} Needs
 */

export class CallView {
  #page;
  #calling;
  #calls;
  #rivals;
  /** The last call of another conversation than the only one. @type {{call: Call, isLoading: boolean} | undefined} */
  #foreign;
  /** @type {Shown | null} */
  #shown = null;
  /** Ends the tone. @type {AbortController | null} */
  #tone = null;
  /** The errors that were shown. One error can both change a call and reject a request. @type {WeakSet<object>} */
  #reported = new WeakSet();
  /** The blocked users at the last drawing. */
  #blocked;

  /**
   * @param {Needs} page
   * @param {{ringsIn(conversation: {kind: number, target: string}): boolean}} calling
   */
  constructor(page, calling) {
    this.#calling = calling;
    this.#page = page;
    this.#blocked = new Set(page.store.people.blocked);
    adoptSheet(page.ui, `${style}\n${placeStyle}\n${devicesStyle}`);
    this.#rivals = new Rivals(page, { shown: () => this.#shown, giveWay: () => this.#remove() });
    this.#calls = new Calls(page.sdk);
    this.#calls.ringsForGroups = true;
    this.#calls.ringsFor = (record) => calling.ringsIn(record);
    this.#calls.addEventListener('call', (e) => this.#began(e.detail));
    listen(page.client, 'amended', (amendment) => this.#tellRefusals(amendment));
    // The site's own code shares the session, and may have loaded the SDK's calls first.
    const { current } = this.#calls;
    if (current && calling.ringsIn(current)) this.#began(current);
  }

  /** Whether the user has dialled or accepted a call that has not ended. */
  get isInCall() {
    return this.#shown !== null && this.#shown.state !== 'ringing';
  }

  /** Whether this device is in the call of a record. @param {string} id */
  isIn(id) {
    return this.isInCall && this.#shown?.call.id === id;
  }

  get coversChat() {
    return this.#shown?.panel.coversChat === true;
  }

  /** @param {import('../../../sdk/js/host/types.js').Message} record */
  notice(record) {
    this.#calls.notice(record);
  }

  /** Begins a group call. @param {{kind: number, target: string, video: boolean}} wanted */
  chooseAndStart(wanted) {
    const { ui } = this.#page;
    if (this.#calls.current) return ui.toast(ui.t('call.error.in_call'));

    const call = { key: keyOf(wanted.kind, wanted.target), isVideo: wanted.video, max: this.#seats(wanted.video) - 1 };
    chooseWhomToRing(ui, this.#page, call, (ring) => this.start({ ...wanted, ring }));
  }

  /** Rings further members into the user's group call. */
  #invite() {
    if (!this.#shown) return;
    const { call, panel, removal } = this.#shown;
    const { kind, target, isVideo, participants, ringing } = call;
    const max = this.#seats(isVideo) - 1 - participants.length;
    if (max <= 0) return panel.ui.toast(panel.ui.t('call.full'));

    const present = [...participants.map(({ user }) => user ?? ''), ...ringing];
    const ring = (/** @type {string[]} */ users) => call.ring(users).catch((e) => this.#report(e));
    const dialog = chooseWhomToRing(panel.ui, this.#page, { key: keyOf(kind, target), isVideo, max, present }, ring);
    removal.signal.addEventListener('abort', () => dialog.close());
  }

  /** The number of seats in a group call. @param {boolean} isVideo */
  #seats(isVideo) {
    return this.#page.sdk.callSettings?.seats?.[isVideo ? 'video' : 'voice'] ?? 1;
  }

  /** @param {import('../../../sdk/js/host/types.js').Message} record of a running group call */
  async join(record) {
    const video = record.call?.video === true;
    try {
      await this.#calls.join(record, { video });
    } catch (e) {
      this.#report(e);
      this.#page.chat.permissions.refused(keyOf(record.kind, record.target), e);
    }
  }

  /** @param {{kind: number, target: string, video: boolean, ring?: string[]}} wanted */
  async start(wanted) {
    const { language } = this.#page.ui.texts;
    try {
      await this.#calls.start({ ...wanted, language });
    } catch (e) {
      this.#report(e);
      this.#page.chat.permissions.refused(keyOf(wanted.kind, wanted.target), e);
    }
  }

  /** @param {boolean} wantsVideo */
  async #accept(wantsVideo) {
    const shown = this.#shown;
    if (!shown) return;

    shown.isAccepting = true;
    try {
      await shown.call.accept({ video: wantsVideo });
    } finally {
      shown.isAccepting = false;
    }
  }

  stop() {
    this.#calls.close();
    this.#remove();
  }

  /** Follows the chat's current names, texts and settings. */
  draw() {
    this.#declineNewlyBlocked();
    const { current } = this.#calls;
    if (current?.state === 'ringing') this.#reviewRinging(current);
    this.#drawPanel();
  }

  /** @param {Call} call */
  #began(call) {
    if (call.state !== 'ringing') return this.#show(call);

    // A group call can ring again.
    if (this.#rivals.endedId === call.id) this.#rivals.endedId = null;
    // A call that rings unseen can still be joined. A microphone is never on without a panel.
    call.addEventListener('change', () => {
      if (this.#shown?.call !== call && call.state !== 'ringing' && call.state !== 'ended') this.#show(call);
    });
    this.#reviewRinging(call);
  }

  /** While a call rings, the site can change, hide or remove each of its elements. @param {Call} call */
  #reviewRinging(call) {
    if (this.#shown?.isAccepting) return; // without its panel, the call would begin unseen
    if (!this.#calling.ringsIn(call)) this.#remove();
    else if (!this.#shown && !this.#awaitsConversation(call) && this.#rivals.claim(call)) this.#show(call);
  }

  /** A chat with one conversation does not know whether another one is muted, and so loads it first. @param {Call} call */
  #awaitsConversation(call) {
    const { store, chat } = this.#page;
    const key = keyOf(call.kind, call.target);
    if (!store.only || store.only === key) return false;
    if (this.#foreign?.call === call) return this.#foreign.isLoading;

    const foreign = { call, isLoading: true };
    const loaded = () => {
      foreign.isLoading = false;
      store.notify('thread');
    };
    this.#foreign = foreign;
    chat.list.loadOne(key).then(loaded, loaded);
    return true;
  }

  /** The node lets no blocked user dial. So only a new block can meet a call that rings. */
  #declineNewlyBlocked() {
    const before = this.#blocked;
    this.#blocked = new Set(this.#page.store.people.blocked);
    for (const user of this.#blocked) if (!before.has(user)) this.#calls.declineFrom(user);
  }

  /** Whether a call rings in a muted chat. It then shows its panel, and nothing else. @param {Call} call */
  #isSilent({ state, kind, target }) {
    return state === 'ringing' && this.#page.store.conversations.get(keyOf(kind, target))?.dnd === true;
  }

  #drawPanel() {
    if (!this.#shown) return;
    const { call, panel } = this.#shown;
    const { conversations, open } = this.#page.store;
    const unread = conversations.get(open)?.unread ?? 0;
    panel.draw({ cast: this.#castOf(call), isSilent: this.#isSilent(call), unread });
    this.#updateTone(call);
  }

  /** @param {Call} call @returns {import('./screen.js').Cast} */
  #castOf(call) {
    const { people, rights } = this.#page.store;
    const key = keyOf(call.kind, call.target);
    if (call.isGroup) this.#page.names.load([...call.participants.map(({ user }) => user ?? ''), ...call.ringing]);
    return {
      peer: people.peer(call),
      me: people.me.id,
      person: (user) => people.person(user, key),
      mayRemove: (user) => rights.moderates(call, people.group(key), user),
    };
  }

  /** @param {Call} call */
  #show(call) {
    const page = this.#page;
    this.#remove();
    page.ui.toast(''); // it may be about the previous call

    const panel = new Panel(page.ui, call, {
      accept: (wantsVideo) => this.#accept(wantsVideo),
      invite: () => this.#invite(),
      report: (e) => this.#report(e),
    });
    const removal = new AbortController();
    this.#shown = { call, panel, state: '', hasRecord: false, removal };
    call.addEventListener('change', () => this.#changed(call), { signal: removal.signal });

    if (!this.#isSilent(call) && !page.host.isHidden?.()) page.host.reveal();
    this.#changed(call);
  }

  /** @param {Call} call */
  #changed(call) {
    const shown = this.#shown;
    if (shown?.call !== call) return;

    // As with any own message, no event brings the record of a call that this device has dialled.
    if (call.record?.mine && call.isOutgoing && !shown.hasRecord) this.#page.store.addMessage(call.record, true);
    shown.hasRecord = call.record !== null;
    if (call.state === 'ended') return this.#end(call);

    const old = shown.state;
    shown.state = call.state;
    this.#drawPanel();
    if (call.lost.camera) this.#report(call.lost.camera, lostCameraKey(call.lost.camera));
    if (call.state === old) return;

    if (call.state === 'ringing') this.#alert(call);
    else if (old === '' || old === 'ringing') this.#enter(shown);
    this.#tellHost(call, call.state);
    this.#page.store.notify('thread'); // it offers no call that the user is in
  }

  /** Says why the tile of a rung member disappears. @param {{id: string, expansion?: Record<string, unknown>}} amendment */
  #tellRefusals({ id, expansion }) {
    if (!this.#shown || !this.isIn(id)) return;
    const { call, panel } = this.#shown;
    const { ui, store } = this.#page;
    for (const user of decliners(expansion)) {
      const name = store.people.name(user, keyOf(call.kind, call.target));
      panel.ui.toast(`\u2068${name}\u2069: ${ui.t('call.declined')}`);
    }
  }

  /** Tells a user who does not see the panel of an incoming call. @param {Call} call */
  async #alert(call) {
    const { ui, store, names, alerts, visibility, host } = this.#page;
    await names.load([call.peer ?? '']);
    if (this.#shown?.call !== call || call.state !== 'ringing' || this.#isSilent(call)) return;

    const { kind, target } = call;
    const id = call.id ?? '';
    const { name } = store.people.peer(call);
    const title = ui.t(titleKey(call));
    const caller = call.isGroup ? store.people.name(call.peer ?? '', keyOf(kind, target)) : name;
    this.#shown.panel.ui.announce(`${title}: ${ui.t('call.incoming', { name: caller })}`);
    if (ui.has('notifications') && !visibility.hasFocus)
      alerts.notify(
        { key: keyOf(kind, target), kind, target, last: { id }, isGroupCall: call.isGroup },
        name,
        title,
        host.reveal,
      );
  }

  /** The user has dialled or accepted. Shows the call, with its conversation behind it. @param {Shown} shown */
  #enter({ call, panel, removal }) {
    const page = this.#page;
    const { key } = page.store.conversation(call.kind, call.target);
    stopPlayer(page.ui);
    page.views.composer?.interruptRecording();
    keepScreenOn(removal.signal);

    if (key !== page.store.open && !page.store.only && page.ui.dialogs.length === 0) page.navigation.open(key, 'none');
    panel.expand();
  }

  /** @param {Call} call */
  #end(call) {
    const { ui, store, alerts } = this.#page;
    const { composer } = this.#page.views;
    const hadFocus = this.#shown?.panel.hasFocus;
    this.#rivals.endedId = call.id;
    this.#remove();
    // On a touch screen, the focus would open the keyboard.
    if (hadFocus && ui.dialogs.length === 0 && matchMedia('(pointer: fine)').matches) composer?.focus();

    const hasDeclined = call.reason === 'declined' && !call.isOutgoing;

    // The user has hung up before the node's answer, so there may be a record that this device has not got.
    if (!call.record && !call.error) {
      store.outdate('conversation', keyOf(call.kind, call.target));
      store.outdate('thread', keyOf(call.kind, call.target));
    }

    const key = endingKey(call);
    if (key !== 'call.missed') alerts.withdraw((_, id) => id === call.id);
    if (call.error) this.#report(call.error);
    else if (hasDeclined || EVIDENT.includes(key)) ui.announce(ui.t(key));
    else toastInSight(ui, ui.t(key));
  }

  #remove() {
    if (!this.#shown) return;
    const { call, panel, removal } = this.#shown;
    this.#shown = null;
    removal.abort();
    this.#stopTone();
    panel.remove();
    this.#tellHost(call, 'ended');
    this.#page.store.notify('thread');
  }

  /** @param {Call} call @param {Call['state']} state */
  #tellHost({ kind, target, isVideo }, state) {
    const activity = state === 'ended' ? undefined : { icon: PHONE, label: 'call.expand' };
    this.#page.host.callChanged({ state, video: isVideo, key: keyOf(kind, target) }, activity);
  }

  /** @param {Call} call */
  #updateTone(call) {
    const { ui, alerts, visibility } = this.#page;
    const isDialing = call.state === 'dialing' && (!call.isGroup || call.ringing.length > 0);
    const isDue = isDialing || (call.state === 'ringing' && !this.#isSilent(call));
    // An app in the background has push notifications instead.
    const isAllowed = ui.has('sound') && !alerts.muted && visibility.override !== false;
    if (!isDue || !isAllowed) return this.#stopTone();
    if (this.#tone) return;

    this.#tone = new AbortController();
    playTone(call.state === 'dialing' ? 'outgoing' : 'incoming', call.id ?? '', this.#tone.signal);
  }

  #stopTone() {
    this.#tone?.abort();
    this.#tone = null;
  }

  /** @param {unknown} e @param {string} [key] of its text */
  #report(e, key = errorKey(e)) {
    const { ui } = this.#page;
    // The user has hung up, or the chat has ended, while the browser was asking for a device.
    if (code(e) === 'closed' || this.#reported.has(Object(e))) return;
    this.#reported.add(Object(e));

    const wait = retryAfterOf(e);
    const text = key ? ui.withEnd(ui.t(key), 'error.until', wait && ui.now() + wait) : ui.explain(e);
    if (this.#shown) this.#shown.panel.ui.toast(text);
    else toastInSight(ui, text);
  }
}
