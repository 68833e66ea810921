/**
 * Plays a stream, and notices its sound and its pictures after decoding.
 *
 * Without a sound card, Firefox runs no AudioContext. So the sound is read from the statistics of the stream's track.
 */

import { seen } from './spies.js';

/** Samples are between -1 and 1. The root mean square of silence and of comfort noise stays below this. */
const AUDIBLE = 0.01;
/** Chromium repeats its statistics for 50 ms. */
const SHORTEST_INTERVAL_MS = 55;
const LOOK_EVERY_MS = 250;

/** A shorter pause does not interrupt a sound, ms. */
const SILENCE = 400;

const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** If the connection closes meanwhile, a browser refuses the statistics, or never answers. The result is null then. */
function statsOf(connection, track) {
  const { promise, resolve } = Promise.withResolvers();
  const timer = setInterval(() => connection.signalingState === 'closed' && resolve(null), LOOK_EVERY_MS);
  connection.getStats(track).then(resolve, () => resolve(null));
  return promise.finally(() => clearInterval(timer));
}

/** The energy and the seconds of all sound that a received track has played. */
async function playedBy(track) {
  const receives = (connection) => connection.getReceivers().some((receiver) => receiver.track === track);
  const connection = seen.connections.find(receives);
  const stats = connection && (await statsOf(connection, track));

  const inbound = [...(stats?.values() ?? [])].find(({ type }) => type === 'inbound-rtp');
  return { energy: inbound?.totalAudioEnergy ?? 0, seconds: inbound?.totalSamplesDuration ?? 0 };
}

export class Senses {
  /** How often it has heard sound, and how often it has seen the picture change. */
  sounds = 0;
  pictures = 0;
  /** The times at which sound has begun after a silence, ms since 1970. */
  onsets = [];

  #currentStream;
  #intervalMs;
  #looking;
  #isStopped = false;
  #heardAt = 0;
  #picture = '';
  #video = document.body.appendChild(document.createElement('video'));
  #canvas = new OffscreenCanvas(16, 12).getContext('2d', { willReadFrequently: true });

  /** @param {() => MediaStream | null} currentStream @param {number} [intervalMs] how often it listens */
  constructor(currentStream, intervalMs = SHORTEST_INTERVAL_MS) {
    this.#intervalMs = intervalMs;
    this.#currentStream = currentStream;
    this.#video.autoplay = true;
    // Painting would cost more than decoding.
    this.#video.hidden = true;
    this.#listen();
    this.#looking = setInterval(() => this.#look(), LOOK_EVERY_MS);
  }

  stop() {
    this.#isStopped = true;
    clearInterval(this.#looking);
    this.#video.srcObject = null;
  }

  get isSilent() {
    return Date.now() - this.#heardAt > SILENCE;
  }

  async #listen() {
    let before = { energy: 0, seconds: 0 };
    for (;;) {
      await pause(this.#intervalMs);
      if (this.#isStopped) return;

      const stream = this.#currentStream();
      if (this.#video.srcObject !== stream) this.#video.srcObject = stream;

      const now = await playedBy(stream?.getAudioTracks()[0]);
      const level = Math.sqrt((now.energy - before.energy) / (now.seconds - before.seconds));
      if (now.seconds > before.seconds && level > AUDIBLE) this.#hear();
      before = now;
    }
  }

  #hear() {
    if (this.isSilent) this.onsets.push(Date.now());
    this.#heardAt = Date.now();
    this.sounds += 1;
  }

  #look() {
    if (!this.#video.videoWidth) return;

    const { width, height } = this.#canvas.canvas;
    this.#canvas.drawImage(this.#video, 0, 0, width, height);
    const picture = this.#canvas.getImageData(0, 0, width, height).data.join();
    if (picture !== this.#picture) this.pictures += 1;
    this.#picture = picture;
  }
}
