/**
 * Converts between AMR, the format of `RC:VcMsg`, and what browsers play and record. The codec of AMR runs on a node.
 */

import { convert, hasSound } from '../../../sdk/js/host/content.js';
import { FILE_LIMIT } from '../media.js';
import { audioType } from '../sniff.js';

/** @typedef {import('../ui.js').Ui} Ui */

/** Samples per second, and per frame, of narrow-band AMR. */
export const AMR_RATE = 8000;
const AMR_FRAME = 160;
/** Bit rates in bit/s, each with the bytes of a frame, best first. The last one fits 70 s into a message. */
const AMR_MODES = [
  [12_200, 32],
  [10_200, 27],
  [7950, 21],
];

/** The bars of a waveform. Nodes measure as many. */
export const BARS = 36;

/**
 * The last request for a waveform. Each waits for the previous one, so that connections stay free for the session and
 * the player.
 *
 * @type {Promise<unknown>}
 */
let measuring = Promise.resolve();

/**
 * @param {Uint8Array<ArrayBuffer>} file in a format of the browser
 * @returns {Promise<Float32Array>} one channel at `AMR_RATE`
 */
export async function samplesOf(file) {
  const buffer = await new OfflineAudioContext(1, 1, AMR_RATE).decodeAudioData(file.slice().buffer);
  return buffer.getChannelData(0);
}

/**
 * The root mean square of equal parts of a sound, from 0 to 1.
 *
 * @param {Ui} ui
 * @param {Uint8Array<ArrayBuffer>} file AMR, or a format of the browser
 * @param {() => Promise<unknown>} needed resolves when the result is needed. A node is not asked earlier
 * @returns {Promise<number[]>}
 */
export async function loudness(ui, file, needed) {
  const { links } = ui;
  if (audioType(file) === 'audio/amr') {
    await needed();
    const levels = measuring.then(async () => (await convert(links.ownNodes(), 'levels', file)).json());
    measuring = levels.catch(() => {});
    return (await levels).map((/** @type {number} */ level) => level / 0x8000);
  }
  const samples = await samplesOf(file);
  return new Array(BARS).fill(0).map((_, i) => {
    const part = samples.subarray(
      Math.floor((i * samples.length) / BARS),
      Math.floor(((i + 1) * samples.length) / BARS),
    );
    return Math.sqrt(part.reduce((sum, sample) => sum + sample * sample, 0) / (part.length || 1));
  });
}

/**
 * Converts a recording, with the best quality that fits into a message.
 *
 * @param {Ui} ui
 * @param {Float32Array} samples at `AMR_RATE`
 * @param {number} taken bytes of the message's other fields
 * @param {AbortSignal} signal
 */
export async function toAmr(ui, samples, taken, signal) {
  const { links } = ui;
  const mode = AMR_MODES.find(([, size]) => (samples.length / AMR_FRAME + 1) * size <= FILE_LIMIT - taken);
  if (!mode) throw Object.assign(new Error('the recording is too long'), { code: 'too_large' });
  const pcm = Int16Array.from(samples, (sample) => Math.max(-1, Math.min(1, sample)) * 0x7fff);
  const response = await convert(links.ownNodes(), `encode?bitrate=${mode[0]}`, pcm, signal);
  return new Uint8Array(await response.arrayBuffer());
}

/** A file that browsers can play. @param {Ui} ui @param {Uint8Array<ArrayBuffer>} file */
export async function playable(ui, file) {
  const { links } = ui;
  const type = audioType(file);
  if (type !== 'audio/amr') return new Blob([file], { type });
  const wav = await (await convert(links.ownNodes(), 'decode', file)).arrayBuffer();
  if (!hasSound(wav)) throw new Error('the clip contains no sound');
  return new Blob([wav], { type: 'audio/wav' });
}
