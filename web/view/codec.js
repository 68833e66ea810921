/**
 * Converts between AMR, the format of `RC:VcMsg`, and what browsers play and record. The codecs run in codec-worker.js.
 */

import { FILE_LIMIT } from './media.js';
import { audioType } from './sniff.js';

/** @typedef {{samples: Float32Array, rate: number}} Sound one channel; `rate`: samples per second */

/** Samples per second, and per frame, of narrow-band AMR. */
const AMR_RATE = 8000;
const AMR_FRAME = 160;
/** Bit rates in kbit/s, and the bytes of a frame. The last one fits 70 s into a message. */
const AMR_MODES = [[12.2, 32], [10.2, 27], [7.95, 21]];

/** @type {Worker | undefined} */
let worker;
/** @type {Map<number, {resolve: (output: any) => void, reject: (error: Error) => void}>} */
const waiting = new Map();
let lastId = 0;
/** Whether a job of this worker has failed. */
let failed = false;

/** A worker does not retry an import that has failed, so the next job gets a new one. */
function retire() {
  for (const { reject } of waiting.values()) reject(new Error('cannot load the codecs'));
  waiting.clear();
  worker?.terminate();
  worker = undefined;
  failed = false;
}

/** @param {MessageEvent} event */
function answered({ data: { id, output, error } }) {
  const job = waiting.get(id);
  waiting.delete(id);
  failed ||= Boolean(error);
  if (error) job?.reject(new Error(error));
  else job?.resolve(output);
  if (failed && !waiting.size) retire();
}

/** @param {'decode' | 'encode'} name @param {unknown} input @returns {Promise<any>} */
function run(name, input) {
  worker ??= Object.assign(new Worker(new URL('../codec-worker.js', import.meta.url), { type: 'module' }), { onmessage: answered, onerror: retire });
  worker.postMessage({ id: ++lastId, name, input });
  return new Promise((resolve, reject) => waiting.set(lastId, { resolve, reject }));
}

/** Loads the encoder, so that it is ready when a recording ends. */
export function prepareEncoder() {
  run('encode', { pcm: new Int16Array(0), kbits: AMR_MODES[0][0] }).catch(() => {}); // `toAmr` reports the error
}

/** @param {Uint8Array<ArrayBuffer>} file AMR, or a format of the browser @returns {Promise<Sound>} */
export async function decodeSound(file) {
  if (audioType(file) === 'audio/amr') return run('decode', file);
  const buffer = await new OfflineAudioContext(1, 1, AMR_RATE).decodeAudioData(file.slice().buffer);
  return { samples: buffer.getChannelData(0), rate: buffer.sampleRate };
}

/** @param {Float32Array} samples */
const toPcm = (samples) => Int16Array.from(samples, (sample) => Math.max(-1, Math.min(1, sample)) * 0x7fff);

/**
 * Converts a recording of the browser, with the best quality that fits into a message.
 *
 * @param {Blob} recording
 * @returns {Promise<{amr: Uint8Array, seconds: number} | null>} null: it is too long
 */
export async function toAmr(recording) {
  const { samples } = await decodeSound(new Uint8Array(await recording.arrayBuffer()));
  const mode = AMR_MODES.find(([, size]) => (samples.length / AMR_FRAME + 1) * size <= FILE_LIMIT);
  if (!mode) return null;
  const file = await run('encode', { pcm: toPcm(samples), kbits: mode[0] });
  return { amr: new Uint8Array(await file.arrayBuffer()), seconds: samples.length / AMR_RATE };
}

/** A file that browsers can play. @param {Uint8Array<ArrayBuffer>} file */
export async function playable(file) {
  const type = audioType(file);
  if (type !== 'audio/amr') return new Blob([file], { type });
  const { samples, rate } = await decodeSound(file);
  const size = samples.length * 2;
  const header = new DataView(new TextEncoder().encode('RIFF....WAVEfmt ....................data....').buffer);
  // Two fields of 16 bits each at 20 (PCM, one channel) and at 32 (two bytes per frame, 16 bits per sample).
  for (const [at, value] of [[4, 36 + size], [16, 16], [20, 0x1_0001], [24, rate], [28, rate * 2], [32, 0x10_0002], [40, size]]) header.setUint32(at, value, true);
  return new Blob([header, toPcm(samples)], { type: 'audio/wav' });
}
