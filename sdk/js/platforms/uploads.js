/**
 * The two ways to upload a file without a `Blob`.
 *
 * If a platform can read a range of a file, files.js sends it in parts, and continues after errors. Otherwise the
 * platform sends the file itself, as a form in one request (docs/files.md).
 */

import { HongyanError } from '../errors.js';
import { TIMEOUT, abortable, refusal } from '../api/files.js';
import { AbortController, URLSearchParams } from './globals.js';
import { awaitReply, isSuccess } from './requests.js';

/**
 * @typedef {import('../api/files.js').UploadedFile} UploadedFile
 * @typedef {import('./event-target.js').Signal} Signal
 * @typedef {Omit<import('../api/files.js').UploadOptions, 'signal'> & {signal?: Signal}} UploadOptions
 *
 * @typedef {{url: string, token: string, path: string, name: string, progress: (loaded: number,
 *   total: number) => void}} Form its fields are `token` and `file`. `progress`: bytes of the request
 * @typedef {(form: Form, outcome: import('./requests.js').Outcome) => {abort(): void}} SendForm
 */

/** The server's limit for the name in a link, characters. It checks that only when the file is downloaded. */
const MAX_NAME = 255;

/** The part of `Blob` that files.js uses. */
export class ByteRange {
  #read;
  #offset;

  /**
   * @param {(offset: number, size: number) => Promise<ArrayBuffer>} read
   * @param {number} size
   * @param {number} [offset]
   */
  constructor(read, size, offset = 0) {
    this.#read = read;
    this.#offset = offset;
    this.size = size;
  }

  /** @param {number} start @param {number} end */
  slice(start, end) {
    return new ByteRange(this.#read, end - start, this.#offset + start);
  }

  arrayBuffer() {
    return this.#read(this.#offset, this.size);
  }
}

/**
 * Runs an upload with a controller that follows the caller's signal. React Native's own signal has neither `reason` nor
 * `throwIfAborted`.
 *
 * @template T
 * @param {Signal | undefined} signal
 * @param {(controller: InstanceType<typeof AbortController>) => Promise<T>} upload
 * @returns {Promise<T>}
 */
export async function withController(signal, upload) {
  const controller = new AbortController();
  const abort = () => controller.abort(signal?.reason);
  if (signal?.aborted) abort();
  signal?.addEventListener('abort', abort);
  try {
    return await upload(controller);
  } finally {
    signal?.removeEventListener('abort', abort);
  }
}

/**
 * Gets an upload token, lets the platform send the form, and looks up the stored file by the key in the reply.
 * @param {Pick<import('../api/client.js').Client, 'url' | 'node' | 'uploadToken' | 'fileWithKey'>} client
 * @param {SendForm} send
 * @param {string} path
 * @param {UploadOptions & {name: string}} options
 * @param {InstanceType<typeof AbortController>} controller cancels the upload
 * @returns {Promise<UploadedFile>}
 */
export async function uploadAsForm(client, send, path, { name, onProgress, timeout = TIMEOUT }, controller) {
  if (Array.from(name).length > MAX_NAME)
    throw new HongyanError('bad_request', `the name has more than ${MAX_NAME} characters`);
  const query = String(new URLSearchParams({ name }));
  const signal = /** @type {any} */ (controller.signal);
  const { token } = await abortable(client.uploadToken(), signal);
  const url = `${client.node?.url || client.url}/`;

  const stalled = () =>
    controller.abort(new HongyanError('network', `the upload has made no progress for ${timeout} ms`));
  let timer = setTimeout(stalled, timeout);
  const progress = (/** @type {number} */ loaded, /** @type {number} */ total) => {
    clearTimeout(timer);
    timer = setTimeout(stalled, timeout);
    onProgress?.({ loaded, total });
  };

  const form = { url, token, path, name, progress };
  const reply = await awaitReply(url, (outcome) => send(form, outcome), signal).finally(() => clearTimeout(timer));

  const file = await client.fileWithKey(keyIn(reply));
  // No platform can put every name into a form, so the link carries it.
  return file.name === name ? file : { ...file, name, url: `${file.url}?${query}` };
}

/** @param {import('./requests.js').Reply} reply to a form @returns {string} */
function keyIn({ status, text }) {
  try {
    const { key } = JSON.parse(text);
    if (isSuccess(status) && typeof key === 'string') return key;
  } catch {
    // It comes from a proxy.
  }
  throw refusal(status, text);
}
