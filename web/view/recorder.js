/**
 * Records a voice message, and converts it to AMR.
 */

import { toBase64 } from './sniff.js';
import { samplesOf, toAmr } from './media/codec.js';

/** @typedef {import('./ui.js').Ui} Ui */

/** Formats in order of preference. Browsers can decode what they can record. */
const TYPES = ['audio/webm;codecs=opus', 'audio/ogg;codecs=opus', 'audio/mp4', 'audio/webm'];
/** The longest voice message that phones record and show. */
const MAX_SECONDS = 60;
const MIN_SECONDS = 0.6;
/** The recorder returns its data in parts of this duration, ms. */
const SLICE = 200;

/** @param {number} seconds */
const wholeSeconds = (seconds) => Math.max(1, Math.min(MAX_SECONDS, Math.round(seconds)));

/** @param {Blob} blob of a `Recording` */
const samplesIn = async (blob) => samplesOf(new Uint8Array(await blob.arrayBuffer()));

/** Explains why there is no recording. */
export class RecordError extends Error {
  /** @param {'denied' | 'missing' | 'insecure' | 'unsupported' | 'failed' | 'short'} code */
  constructor(code) {
    super(code);
    this.code = code;
  }
}

/** Emits `progress` while recording, and `full` when it has stopped at the maximum length. */
export class Recorder extends EventTarget {
  /** @type {MediaRecorder | null} */
  #recorder = null;
  /** @type {MediaStream | null} */
  #stream = null;
  /** @type {Blob[]} */
  #parts = [];
  /** Resolves when the recorder has returned its last part. @type {Promise<unknown> | undefined} */
  #stopped;
  #began = 0;
  #ended = 0;

  /** @param {Ui} ui */
  constructor(ui) {
    super();
    this.ui = ui;
  }

  /** @throws {RecordError} */
  async start() {
    if (!navigator.mediaDevices?.getUserMedia) throw new RecordError(isSecureContext ? 'unsupported' : 'insecure');
    const type = globalThis.MediaRecorder && TYPES.find((t) => MediaRecorder.isTypeSupported(t));
    if (!type) throw new RecordError('unsupported');
    try {
      this.#stream = await navigator.mediaDevices.getUserMedia({ audio: { channelCount: 1, echoCancellation: true, noiseSuppression: true } });
    } catch (e) {
      const name = e instanceof DOMException ? e.name : '';
      throw new RecordError(name === 'NotFoundError' ? 'missing' : name === 'NotAllowedError' ? 'denied' : 'failed');
    }
    try {
      this.#recorder = new MediaRecorder(this.#stream, { mimeType: type });
      this.#recorder.addEventListener('dataavailable', (e) => this.#take(e.data));
      this.#stopped = new Promise((resolve) => this.#recorder?.addEventListener('stop', resolve));
      this.#recorder.start(SLICE);
    } catch {
      this.cancel();
      throw new RecordError('failed');
    }
    this.#began = performance.now();
  }

  /** @param {Blob} data */
  #take(data) {
    if (!data.size) return;
    this.#parts.push(data);
    this.dispatchEvent(new Event('progress'));
    if (this.seconds >= MAX_SECONDS - SLICE / 1000 && this.#recorder?.state === 'recording') {
      this.#halt();
      this.dispatchEvent(new Event('full'));
    }
  }

  /** Length in relation to the maximum, 0 to 1. */
  get fullness() {
    return this.seconds / MAX_SECONDS;
  }

  get seconds() {
    return this.#began ? ((this.#ended || performance.now()) - this.#began) / 1000 : 0;
  }

  #halt() {
    this.#ended ||= performance.now();
    if (this.#recorder?.state === 'recording') this.#recorder.stop();
    this.#stream?.getTracks().forEach((track) => track.stop());
  }

  /**
   * Ends the recording without waiting, so that no later message overtakes it. `cancel` has no effect afterwards.
   *
   * @returns {import('../service/uploads.js').Recording}
   * @throws {RecordError} `short`: there is nothing to send
   */
  finish() {
    if (!this.#recorder || !this.#stopped) throw new RecordError('failed');
    this.#halt();
    if (this.seconds < MIN_SECONDS) throw new RecordError('short');
    const whole = this.#stopped.then(() => new Blob(this.#parts));
    return { duration: wholeSeconds(this.seconds), blob: new Blob(this.#parts), whole };
  }

  /**
   * Ends the recording without waiting for its last part, because a chat that ends can store only what it has now.
   *
   * @returns {import('../service/uploads.js').Recording | null} null: there is nothing to keep
   */
  interrupt() {
    this.#halt();
    return this.#isShort ? null : { duration: wholeSeconds(this.seconds), blob: new Blob(this.#parts), isInterrupted: true };
  }

  get #isShort() {
    return this.seconds < MIN_SECONDS || !this.#parts.length;
  }

  cancel() {
    this.#halt();
    this.#recorder = null;
  }
}

/**
 * Lets a node convert a recording.
 *
 * @param {Ui} ui
 * @param {Blob} blob of a `Recording`
 * @param {number} taken bytes of the message's other fields
 * @param {AbortSignal} signal
 * @returns {Promise<string>} AMR in base64
 */
export async function encode(ui, blob, taken, signal) {
  return toBase64(await toAmr(ui, await samplesIn(blob), taken, signal));
}
