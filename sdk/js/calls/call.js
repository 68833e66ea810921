/** A call as the application sees it. docs/sdk-calls.md describes it. */

import { check } from '../arguments.js';
import { HongyanError } from '../errors.js';
import { Capture } from './capture.js';
import { Peers, streamOf } from './peers.js';

/** @typedef {import('./machine.js').View} View */

/**
 * What the driver does with a call.
 *
 * @typedef {object} Controls
 * @property {Call} call
 * @property {(view: View) => void} show
 * @property {(effect: import('./machine-connection.js').PeerEffect & {seat: string}) => void} execute
 * @property {(wish: {video: boolean}) => Promise<void>} consent opens the microphone, and then tells the machine
 * @property {(user: string) => void} setPeer
 *
 * @typedef {object} Host what a call needs of the driver
 * @property {import('./driver.js').Platform} platform
 * @property {(input: import('./machine.js').CallInput) => void} report ignores the inputs of a call that has ended
 * @property {() => string} newId
 * @property {(frame: import('./machine-requests.js').Frame) => Promise<unknown>} request
 * @property {(controls: Controls) => void} attach is called by the constructor
 */

/** The conversation kind of private chats. */
const PRIVATE = 1;

/** Emits `change` after any of its properties has changed. */
export class Call extends EventTarget {
  #host;
  #view;
  #capture;
  #peers;
  /** @type {string | null} */
  #otherMember = null;
  /** @type {number | null} */
  #connectedAt = null;
  /** @type {import('./peers.js').Participant[]} */
  #participants = [];
  /** @type {Record<'own' | 'screen' | 'local' | 'remote', MediaStream | null>} */
  #streams = { own: null, screen: null, local: null, remote: null };

  /** Applications get calls from `Calls`. @param {Host} host @param {View} view */
  constructor(host, view) {
    super();
    this.#host = host;
    this.#view = view;
    this.#capture = new Capture(host.platform, () => this.#captureChanged());
    this.#peers = new Peers({
      platform: host.platform,
      tracks: () => this.#capture.tracks,
      report: host.report,
      changed: () => this.#changed(),
    });
    host.attach({
      call: this,
      show: (next) => this.#show(next),
      execute: (effect) => this.#peers.execute(effect),
      consent: (wish) => this.#consent(wish),
      setPeer: (user) => {
        this.#otherMember = user;
        this.#changed();
      },
    });
  }

  /** The id of the record. Null until the node has stored it. It changes if both users have dialled. */
  get id() {
    return this.record?.id ?? null;
  }

  /** The record as this device has first got it. The device that dials gets no event `message` for it. */
  get record() {
    return this.#view.record;
  }

  get kind() {
    return this.#view.kind;
  }

  get target() {
    return this.#view.target;
  }

  /**
   * The other user. In a group call, it is the user who rang this one, or the caller if nobody did. It is null in a
   * group call that this user started. For an outgoing call for two in a group, it is null until the group is loaded.
   */
  get peer() {
    return this.#view.caller ?? (this.kind === PRIVATE ? this.target : this.#otherMember);
  }

  get isOutgoing() {
    return this.#view.caller === null;
  }

  /** Whether it was dialled as a video call. */
  get isVideo() {
    return this.#view.isVideo;
  }

  get isGroup() {
    return this.#view.isGroup;
  }

  /** The seat of this device, or null while it has none. */
  get seat() {
    return this.#view.seat;
  }

  /** The users whom a group call rings, and who have not reacted. */
  get ringing() {
    return this.#view.ringing;
  }

  /** The others in the call, oldest first. */
  get participants() {
    return this.#participants;
  }

  get state() {
    return this.#view.state;
  }

  /** Why it has ended, or null. */
  get reason() {
    return this.#view.reason;
  }

  /** The cause of the reason `refused`, and of `failed` if this device knows it. */
  get error() {
    return this.#view.error;
  }

  /** When the state first became `connected`, ms by the local clock. */
  get connectedAt() {
    return this.#connectedAt;
  }

  /** The own sound and camera. Each stream is a new object whenever its tracks change. */
  get stream() {
    return this.#streams.own;
  }

  /** The own screen while it is shared. */
  get screenStream() {
    return this.#streams.screen;
  }

  /** Like `stream`. In a call for two, a shared screen takes the place of the camera. */
  get localStream() {
    return this.#streams.local;
  }

  /** What the other device of a call for two sends. A shared screen takes the place of the camera. */
  get remoteStream() {
    return this.#streams.remote;
  }

  /** Whether the user speaks. */
  get isSpeaking() {
    return this.microphone && this.#peers.isSpeaking;
  }

  get microphone() {
    return this.#capture.switches.microphone;
  }

  get camera() {
    return this.#capture.switches.camera;
  }

  get screen() {
    return this.#capture.media.screen;
  }

  /** What the other side of a call for two has turned on. */
  get remote() {
    return this.#view.remote;
  }

  /** The microphones, cameras and speakers to choose from. */
  get devices() {
    return this.#capture.devices;
  }

  /** The id of the chosen device of each kind. An empty one follows the system. */
  get chosen() {
    return this.#capture.chosen;
  }

  /** Why microphone or camera do not work, or null for each. */
  get lost() {
    return this.#capture.lost;
  }

  /** False in a group call without video, which has too many seats for cameras. */
  get canUseCamera() {
    return this.isVideo || !this.isGroup;
  }

  get canSwitchCamera() {
    return this.camera && this.devices.cameras.length > 1;
  }

  get canShareScreen() {
    return this.#capture.canShareScreen;
  }

  /** Answers a ringing call. If it rejects, the call keeps ringing. @param {{video?: boolean}} [options] */
  async accept({ video = false } = {}) {
    if (this.state === 'ringing') await this.#consent({ video });
  }

  /** Declines a ringing call, on all devices of the user. */
  async decline() {
    if (this.state === 'ringing') this.#host.report({ type: 'hangUp' });
  }

  /** Ends a call for two, or leaves a group call. It ends here at once, and the node is told as soon as possible. */
  async hangUp() {
    this.#host.report({ type: 'hangUp' });
  }

  /** Rings further members of the group into this call. @param {string[]} users */
  async ring(users) {
    check({ users });
    const { kind, target, id, seat } = this;
    if (!this.isGroup || id === null || seat === null) {
      throw new HongyanError('not_allowed', 'only a device with a seat in a group call rings others');
    }
    await this.#host.request({ t: 'call_ring', kind, target, id, seat, ring: [...users] });
  }

  /** Removes a participant from a group call, for good. Only a moderator may. @param {string} seat */
  async remove(seat) {
    const { kind, target, id } = this;
    if (!this.isGroup || id === null) throw new HongyanError('not_allowed', 'only a group call has seats to remove');
    await this.#host.request({ t: 'call_remove', kind, target, id, seat });
  }

  /** @param {boolean} on */
  async setMicrophone(on) {
    if (on) this.#checkConsent();
    await this.#capture.setMicrophone(on);
  }

  /** @param {boolean} on false releases the camera */
  async setCamera(on) {
    if (on) this.#checkConsent();
    if (on && !this.canUseCamera) throw new HongyanError('not_allowed', 'this group call was started without video');
    await this.#capture.setCamera(on);
  }

  async switchCamera() {
    await this.#capture.switchCamera();
  }

  /** @param {'microphone' | 'camera' | 'speaker'} kind @param {string} id one of `devices`, or empty */
  async choose(kind, id) {
    await this.#capture.choose(kind, id);
  }

  /** Call it in the handler of a click. @param {boolean} on */
  async shareScreen(on) {
    if (on) this.#checkConsent();
    if (on && !this.canShareScreen) throw new HongyanError('not_supported', 'this browser cannot share its screen');
    await this.#capture.shareScreen(on);
  }

  #checkConsent() {
    if (this.state === 'ringing') throw new HongyanError('not_allowed', 'accept the call first');
  }

  /** @param {{video: boolean}} wish */
  async #consent({ video }) {
    await this.#capture.open({ video: video && this.canUseCamera });
    this.#host.report({ type: 'consent', cid: this.#host.newId() });
  }

  /** @param {View} view */
  #show(view) {
    this.#view = view;
    if (view.state === 'connected') this.#connectedAt ??= Date.now();
    if (view.state === 'ended') this.#capture.close();
    this.#peers.show(view.pairs);
    this.#changed();
  }

  #captureChanged() {
    if (this.state === 'ended') return;
    this.#peers.tracksChanged();
    this.#host.report({ type: 'media', media: this.#capture.media });
    this.#changed();
  }

  #changed() {
    const participants = this.#peers.participants(this.#participants);
    this.#participants = participants.map((each) => ({ ...each, user: each.user ?? this.peer }));
    this.#updateStreams();
    this.dispatchEvent(new Event('change'));
  }

  #updateStreams() {
    const { platform } = this.#host;
    const previous = this.#streams;
    const { audio, video, screen } = this.#capture.tracks;

    const other = this.isGroup ? undefined : this.#participants[0];
    const remoteSound = other?.stream?.getAudioTracks()[0];
    const remotePicture = (other?.screenStream ?? other?.stream)?.getVideoTracks()[0];
    this.#streams = {
      own: streamOf(platform, [audio, video], previous.own),
      screen: streamOf(platform, [screen], previous.screen),
      local: streamOf(platform, [audio, this.isGroup ? video : (screen ?? video)], previous.local),
      remote: streamOf(platform, [remoteSound, remotePicture], previous.remote),
    };
  }
}
