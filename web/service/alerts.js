/**
 * Tells the user of new messages: with a sound while the page is open, and with push notifications otherwise.
 */

import { texts } from '../language.js';
import { local } from '../storage.js';
import { scoped } from './login.js';

const MUTED = 'hongyan.muted';
/** Time of the last sound of any tab. */
const SOUNDED = 'hongyan.sounded';
/** The user's answer to the question about notifications: `yes` or `no`. */
const ANSWER = 'hongyan.notifications';
/** Shortest time between two sounds, ms. */
const PAUSE = 1500;
/** The notes of the sound: Hz, and start in seconds. */
const NOTES = [[880, 0], [1175, 0.09]];

/** Registers the service worker. Browsers allow that with https and on localhost. @returns {Promise<ServiceWorkerRegistration | null>} */
export async function registerWorker() {
  try {
    return await navigator.serviceWorker.register('sw.js');
  } catch {
    return null;
  }
}

export class Alerts {
  /** @type {AudioContext | undefined} */
  #audio;

  /** @param {import('../model/types.js').Client} client */
  constructor(client) {
    this.client = client;
    texts.addEventListener('change', () => this.renew());
  }

  get muted() {
    return local.getItem(MUTED) === 'true';
  }

  set muted(muted) {
    local.setItem(MUTED, String(muted));
  }

  /** Browsers play nothing before the user has used the page. */
  sound() {
    if (this.muted || navigator.userActivation?.hasBeenActive === false || Math.abs(Date.now() - Number(local.getItem(SOUNDED))) < PAUSE) return;
    local.setItem(SOUNDED, String(Date.now()));
    const audio = (this.#audio ??= new AudioContext());
    for (const [frequency, delay] of NOTES) {
      const start = audio.currentTime + delay;
      const [tone, volume] = [new OscillatorNode(audio, { frequency }), new GainNode(audio)];
      volume.gain.setValueAtTime(0.12, start).exponentialRampToValueAtTime(0.001, start + 0.25);
      tone.connect(volume).connect(audio.destination);
      tone.start(start);
      tone.stop(start + 0.25);
    }
  }

  get canNotify() {
    return isSecureContext && ['PushManager', 'Notification'].every((name) => name in window) && 'serviceWorker' in navigator;
  }

  /** Whether the page should offer notifications. It does so until the user has answered. */
  get shouldAsk() {
    return this.canNotify && Notification.permission !== 'denied' && !this.client.pushEnabled && local.getItem(this.#answerKey) === null;
  }

  get #answerKey() {
    return `${scoped(ANSWER)} ${this.client.user}`;
  }

  /** Call it after a click, because the browser may ask for permission. @returns {Promise<boolean>} false: the permission was not granted */
  async enable() {
    local.setItem(this.#answerKey, 'no');
    const enabled = await this.#register();
    if (enabled) local.setItem(this.#answerKey, 'yes');
    return enabled;
  }

  async disable() {
    local.setItem(this.#answerKey, 'no');
    if (this.client.pushEnabled) await this.client.disablePush();
  }

  /** Registers again for a user who has agreed before: after a new login, or for another language. */
  renew() {
    if (this.canNotify && Notification.permission === 'granted' && local.getItem(this.#answerKey) === 'yes') this.#register().catch(() => {});
  }

  #register() {
    return this.client.enablePush({ serviceWorker: 'sw.js', language: texts.locale });
  }
}
