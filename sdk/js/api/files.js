/**
 * Uploads in parts, and the other requests about files (docs/files.md). They use HTTP beside the session.
 *
 * The server says which parts are missing and where to send them: to a node, or to a bucket. An *attempt* asks for the
 * missing parts and sends them. `upload` makes attempts until the file is complete. After a failure, `#recover` decides
 * whether to try again, to begin anew, or to give up.
 */

import { backoff } from '../backoff.js';
import { HongyanError } from '../errors.js';
import { hasShortPause, pauseAfter } from '../waiting.js';

/**
 * @typedef {{url: string, name: string, size: number, type: string}} UploadedFile
 * @typedef {{offset: number, size: number, url: string}} Part
 * @typedef {{id: string, received: number, parts: Part[]}} Progress
 *
 * @typedef {object} UploadOptions
 * @property {string} [name] for downloads; default: the name of a `File`
 * @property {(progress: {loaded: number, total: number}) => void} [onProgress] in bytes; `loaded` never falls
 * @property {AbortSignal} [signal] cancels the upload and deletes its parts
 * @property {number} [timeout] ms of errors without progress after which the upload fails; default: 120,000
 *
 * @typedef {object} Access
 * @property {string} home the address that the page has given
 * @property {() => string} node the address of the current node
 * @property {() => string | undefined} token undefined: the client is not connected
 * @property {() => string | null} user
 * @property {typeof fetch} [fetch]
 */

const LINK = /\/v1\/files\/[0-9a-f]{32}(\?[^#]*)?$/;
/**
 * Parts in flight, over all uploads of a client. Browsers open six connections to a host, and polling needs two of
 * them.
 */
const PARALLEL = 3;
/** The first request has this many bytes of the file, so that the server can refuse its type before the upload. */
const HEAD_BYTES = 4096;
/** The default of the option `timeout`. Like all times in this file, it is in ms. */
export const TIMEOUT = 120_000;
const REQUEST_TIMEOUT = 100_000;
/** A part fails after this time without progress. `put` adds time for bytes whose progress it cannot see. */
const STALLED = 45_000;
/** Timeout if the server answers, but its bucket or disk does not work. */
const UNAVAILABLE_TIMEOUT = 15_000;
/** After this time without the node that has the parts, the upload begins again at another one. */
const NODE_TIMEOUT = 20_000;
const MIN_PAUSE = 200;
const MAX_PAUSE = 5_000;
/** How often an upload begins again after the server has lost it. */
const MAX_RESTARTS = 2;

/** Errors after which an upload goes on. */
const TEMPORARY = new Set([
  'network',
  'busy',
  'rate_limited',
  'unavailable',
  'node_unreachable',
  'incomplete',
  'link_expired',
  'wrong_length',
]);
/** Errors after which the next `upload` of the same blob continues. */
const RESUMABLE = new Set([...TEMPORARY, 'closed', 'token_expired', 'bad_token', 'disk_full']);

/** The state of one call of `Files.upload`. */
class Upload {
  /** The server's id; undefined: the upload has to begin. @type {string | undefined} */
  id;
  /** Bytes that the server has. */
  received = 0;
  restarts = 0;
  /** Whether the last attempt has failed. */
  hasFailed = false;
  /** When the first error after the last progress has occurred. Infinity: there was no such error. */
  failingSince = Infinity;
  /** The pauses since the last progress. */
  pauses = 0;
  /** The highest `loaded` that `onProgress` has got. -1 lets the first report of 0 bytes pass. */
  #shown = -1;
  #onProgress;

  /** @param {Blob} blob @param {UploadOptions & {name: string, timeout: number}} options */
  constructor(blob, { name, onProgress, signal, timeout }) {
    this.blob = blob;
    this.name = name;
    this.signal = signal;
    this.timeout = timeout;
    this.#onProgress = onProgress;
  }

  /** Shows the progress to the page. @param {number} loaded bytes that were sent */
  report(loaded) {
    if (loaded <= this.#shown) return;
    this.#shown = loaded;
    const onProgress = this.#onProgress;
    onProgress?.({ loaded, total: this.blob.size });
  }

  /**
   * Notes how much the server has. Progress resets the timeout and the pause.
   * @param {number} received bytes that have arrived
   */
  advance(received) {
    if (received > this.received) {
      this.received = received;
      this.failingSince = Infinity;
      this.pauses = 0;
    }
  }

  restart() {
    this.id = undefined;
    this.received = 0;
    this.failingSince = Infinity;
    this.restarts += 1;
  }

  /**
   * Whether the parts that were sent are out of reach. An unreachable node gets at most half of the timeout, which
   * leaves time to begin again at another one.
   * @param {string} code
   * @param {number} waited since `failingSince`
   */
  isLost(code, waited) {
    if (code === 'node_unreachable') return waited > Math.min(NODE_TIMEOUT, this.timeout / 2);
    return code === 'not_found' || code === 'gone';
  }

  /**
   * How long the upload goes on while a temporary error lasts. With `unavailable`, an upload that has not begun fails
   * at once.
   * @param {string} code
   */
  patienceWith(code) {
    if (code !== 'unavailable') return this.timeout;
    return Math.min(this.timeout, this.id ? UNAVAILABLE_TIMEOUT : 0);
  }
}

export class Files {
  #access;
  /** @type {WeakMap<Blob, {id: string, name: string}>} uploads that have failed */
  #interrupted = new WeakMap();
  /** Parts in flight. */
  #running = 0;
  /** The workers of `#sendParts` that wait until fewer than `PARALLEL` parts are in flight. @type {(() => void)[]} */
  #waiting = [];

  /** @param {Access} access */
  constructor(access) {
    this.#access = access;
  }

  /** @param {Blob} blob @param {UploadOptions} [options] @returns {Promise<UploadedFile>} */
  async upload(blob, { name = /** @type {File} */ (blob)?.name ?? '', onProgress, signal, timeout = TIMEOUT } = {}) {
    if (typeof blob?.slice !== 'function' || typeof blob.size !== 'number') {
      throw new TypeError('upload needs a Blob or a File. Wrap other data: new Blob([data])');
    }
    if (typeof name !== 'string') throw new TypeError('name must be a string');

    const upload = new Upload(blob, { name, onProgress, signal, timeout });
    const previous = this.#interrupted.get(blob);
    this.#interrupted.delete(blob);
    if (previous?.name === name) upload.id = previous.id;

    const user = this.#access.user();
    for (;;) {
      try {
        signal?.throwIfAborted();
        if (user !== null && user !== this.#access.user())
          throw new HongyanError('closed', 'the client has connected as another user');

        const file = await this.#attempt(upload);
        if (file) return file;
      } catch (error) {
        await this.#recover(upload, error);
      }
    }
  }

  /**
   * Asks the server which parts are missing, and sends those that it names.
   * @param {Upload} upload
   * @returns {Promise<UploadedFile | null>} null: further parts are missing
   */
  async #attempt(upload) {
    const { blob, name, signal } = upload;
    /** @type {Progress} */
    const progress = upload.id
      ? await this.#request('GET', `/v1/uploads/${upload.id}`, { signal })
      : await this.#begin(name, blob, signal);
    upload.id = progress.id;
    upload.advance(progress.received);
    upload.report(progress.received);

    await this.#sendParts(upload, progress);
    upload.hasFailed = false;

    const received = progress.parts.reduce((sum, part) => sum + part.size, progress.received);
    if (received < blob.size) return null;
    return this.#file(await this.#request('POST', `/v1/uploads/${upload.id}/finish`, { signal }));
  }

  /**
   * Prepares the next attempt after an error, or rejects if there is none.
   * @param {Upload} upload
   * @param {any} caught
   */
  async #recover(upload, caught) {
    const { id, blob, name, signal } = upload;
    const error = signal?.aborted ? signal.reason : caught;
    const code = signal?.aborted ? '' : error?.code;
    // A limit of the server that ends soon: wait for it, without counting a failure.
    if (code && hasShortPause(error)) {
      await sleep(pauseAfter(error), signal);
      return;
    }

    upload.hasFailed = true;
    upload.failingSince = Math.min(upload.failingSince, performance.now());
    const waited = performance.now() - upload.failingSince;

    // The parts are lost: begin again.
    if (id && upload.isLost(code, waited) && upload.restarts < MAX_RESTARTS) {
      this.#discard(id);
      upload.restart();
      return;
    }
    // A temporary error: try again after a growing pause.
    if (TEMPORARY.has(code) && waited < upload.patienceWith(code)) {
      await sleep(backoff(upload.pauses++, MIN_PAUSE, MAX_PAUSE) * (0.5 + Math.random()), signal);
      return;
    }

    // Give up. The parts stay on the server only if a later call can continue with them.
    if (id && RESUMABLE.has(code)) this.#interrupted.set(blob, { id, name });
    else if (id) this.#discard(id);
    throw error;
  }

  /**
   * Creates the upload on the server. `signal` does not abort this request, because only its response has the id with
   * which a cancelled upload can be deleted.
   * @param {string} name
   * @param {Blob} blob
   * @param {AbortSignal} [signal]
   */
  async #begin(name, blob, signal) {
    const head = await headOf(blob);
    signal?.throwIfAborted();

    const begun = this.#request('POST', '/v1/uploads', {
      // With the flag `u`, the pattern matches only lone surrogates, which UTF-8 cannot encode.
      body: { name: name.replace(/[\ud800-\udfff]/gu, '\ufffd'), size: blob.size, head },
    });
    return abortable(begun, signal).catch((error) => {
      begun.then(
        ({ id }) => this.#discard(id),
        () => {},
      );
      throw error;
    });
  }

  /** Deletes an upload on the server. If this request fails, the upload expires there. @param {string} id */
  #discard(id) {
    this.#request('DELETE', `/v1/uploads/${id}`).catch(() => {});
  }

  /**
   * Sends the missing parts. A few workers take them from a queue. Before each part, a worker waits for a *turn*: one
   * of the `PARALLEL` places that all uploads of this client share.
   *
   * After a failure, the parts in flight can finish, but no others begin.
   *
   * @param {Upload} upload
   * @param {Progress} progress
   */
  async #sendParts(upload, { parts, received }) {
    const { signal } = upload;
    /** @type {Map<Part, number>} the bytes that were sent of each part in flight */
    const sent = new Map();
    const show = () => upload.report([...sent.values()].reduce((sum, bytes) => sum + bytes, received));

    const send = async (/** @type {Part} */ part) => {
      try {
        await this.#putPart(upload, part, (loaded) => {
          sent.set(part, Math.min(loaded, part.size));
          show();
        });
      } finally {
        sent.delete(part);
      }
      received += part.size;
      upload.advance(received);
      show();
    };

    const queue = [...parts];
    /** @type {unknown[]} */
    const errors = [];
    const work = async () => {
      while (queue.length > 0 && errors.length === 0) {
        if (this.#running < PARALLEL) this.#running += 1;
        else await new Promise((resolve) => void this.#waiting.push(() => resolve(undefined)));

        const part = errors.length === 0 && !signal?.aborted ? queue.shift() : undefined;
        if (part) await send(part).catch((error) => errors.push(error));
        this.#passTurn();
        if (!part) return;
      }
    };

    // On a line that keeps breaking, one part at a time has the best chance to arrive.
    const workers = parts.slice(0, upload.hasFailed ? 1 : PARALLEL).map(work);
    await abortable(Promise.all(workers), signal);
    if (errors.length > 0) throw errors[0];
  }

  /** Hands the turn of a finished part to a waiting worker, or frees it. */
  #passTurn() {
    const next = this.#waiting.shift();
    if (next) next();
    else this.#running -= 1;
  }

  /** @param {Upload} upload @param {Part} part @param {(loaded: number) => void} onProgress */
  async #putPart({ blob, signal }, part, onProgress) {
    const url = part.url.startsWith('/') ? this.#access.node() + part.url : part.url;
    const bytes = blob.slice(part.offset, part.offset + part.size);
    try {
      await put(url, bytes, this.#access.fetch, signal, onProgress);
    } catch (error) {
      // A file that was changed or deleted looks like a network error. Reading it throws the real one.
      await bytes.slice(0, 1).arrayBuffer();
      throw error;
    }
  }

  /**
   * The link to the same file at the current node. Other URLs do not change.
   * @param {string} url
   * @returns {string}
   */
  atNode(url) {
    const path = LINK.exec(url)?.[0];
    return path ? this.#access.node() + path : url;
  }

  /** @param {string} url @returns {Promise<void>} */
  async delete(url) {
    const path = LINK.exec(url)?.[0];
    if (!path) throw new HongyanError('not_found', 'this is not the link to an uploaded file');
    await this.#request('DELETE', path);
  }

  /**
   * @param {{after?: string, limit?: number}} options
   * @returns {Promise<{files: (UploadedFile & {at: number})[], next?: string}>}
   */
  async list({ after, limit = 100 }) {
    const query = new URLSearchParams({ limit: `${limit}`, ...(after && { after }) });
    const { files, next } = await this.#request('GET', `/v1/files?${query}`);
    return {
      files: files.map((/** @type {any} */ file) => ({ ...this.#file(file), at: file.at })),
      ...(next && { next }),
    };
  }

  /** @returns {Promise<{token: string, expires: number, host: string}>} `host`: the address for uploads */
  async token() {
    return { ...(await this.#request('POST', '/v1/uploads/token')), host: this.#access.home };
  }

  /** @param {string} key @returns {Promise<UploadedFile>} */
  async withKey(key) {
    return this.#file(await this.#request('GET', `/v1/uploads?${new URLSearchParams({ key })}`));
  }

  /** @param {any} file as the server describes it @returns {UploadedFile} */
  #file({ url, path, name, size, type }) {
    return { url: path ? this.#access.home + path : url, name, size, type };
  }

  /**
   * @param {string} method
   * @param {string} path
   * @param {{body?: object, signal?: AbortSignal}} [options]
   * @returns {Promise<any>}
   */
  async #request(method, path, { body, signal } = {}) {
    const token = this.#access.token();
    if (!token) throw new HongyanError('closed', 'the client is not connected: call connect first');
    if (!/^[!-~]+$/.test(token)) throw new HongyanError('bad_token', 'the token is malformed');

    const headers = { authorization: `Bearer ${token}`, ...(body && { 'content-type': 'application/json' }) };
    const init = { method, headers, body: body && JSON.stringify(body) };
    const text = await exchange(this.#access.fetch, this.#access.node() + path, init, REQUEST_TIMEOUT, signal);
    try {
      return JSON.parse(text);
    } catch {
      throw new HongyanError('network', 'the response does not come from the server');
    }
  }
}

/** The first bytes of a file, in base64. @param {Blob} blob */
async function headOf(blob) {
  if (blob.size === 0) return ''; // mini programs cannot read an empty range
  const bytes = await blob.slice(0, Math.min(blob.size, HEAD_BYTES)).arrayBuffer();
  return btoa(String.fromCharCode(...new Uint8Array(bytes)));
}

/**
 * The error for a failed response, which comes from a node (JSON), a bucket (XML) or a proxy.
 * @param {number} status
 * @param {string} text the body
 * @returns {HongyanError}
 */
export function refusal(status, text) {
  try {
    const body = JSON.parse(text);
    if (typeof body.code === 'string') return HongyanError.fromFrame(body);
  } catch {
    // It comes from a bucket or a proxy.
  }
  const code = /<Code>(\w+)</.exec(text)?.[1];
  if (code === 'NoSuchUpload') return new HongyanError('not_found', 'the bucket has lost the upload');
  if (code) return new HongyanError('unavailable', `the bucket has refused a part: ${code}`);
  if (status === 413) return new HongyanError('too_large', 'a proxy has refused the size of a part');
  if (status === 404 || status === 405) return new HongyanError('not_allowed', 'this server has no uploads');
  return new HongyanError('network', `the response has the status ${status}`);
}

/**
 * @param {typeof fetch | undefined} customFetch
 * @param {string} url
 * @param {RequestInit} init
 * @param {number} timeout
 * @param {AbortSignal} [signal]
 * @returns {Promise<string>} the body of a successful response
 */
async function exchange(customFetch, url, init, timeout, signal) {
  const controller = new AbortController();
  const abort = () => controller.abort();
  const timer = setTimeout(abort, timeout);
  signal?.addEventListener('abort', abort);
  try {
    const response = await (customFetch ?? fetch)(url, { ...init, signal: controller.signal });
    const text = await response.text();
    if (response.ok) return text;
    throw refusal(response.status, text);
  } catch (error) {
    throw error instanceof HongyanError ? error : unreachable(url);
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', abort);
  }
}

/** @param {string} url */
function unreachable(url) {
  return new HongyanError(
    'network',
    `the connection to ${new URL(url).host} has failed, or it does not allow this page (CORS)`,
  );
}

/**
 * Sends a part. Only XMLHttpRequest reports the progress of a request.
 *
 * @param {string} url
 * @param {Blob} body
 * @param {typeof fetch | undefined} customFetch
 * @param {AbortSignal | undefined} signal
 * @param {(loaded: number) => void} onProgress
 * @returns {Promise<unknown>}
 */
function put(url, body, customFetch, signal, onProgress) {
  if (customFetch || typeof XMLHttpRequest === 'undefined') {
    return body.arrayBuffer().then((bytes) => {
      signal?.throwIfAborted();
      // `fetch` reports no progress, so the timeout allows for the whole part at 4 bytes per ms.
      return exchange(customFetch, url, { method: 'PUT', body: bytes }, STALLED + body.size / 4, signal);
    });
  }
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    const abort = () => request.abort();
    let timer = setTimeout(abort, STALLED);
    request.upload.onprogress = ({ loaded }) => {
      clearTimeout(timer);
      // Progress counts what the system has buffered, so on a slow line the response comes long after the last report.
      // The timeout then allows for the whole part at 16 bytes per ms.
      timer = setTimeout(abort, loaded < body.size ? STALLED : STALLED + body.size / 16);
      onProgress(loaded);
    };
    request.onloadend = () => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
      if (request.status >= 200 && request.status < 300) resolve(undefined);
      else reject(request.status === 0 ? unreachable(url) : refusal(request.status, request.responseText));
    };
    signal?.addEventListener('abort', abort);
    request.open('PUT', url);
    request.send(body);
  });
}

/** @template T @param {Promise<T>} promise @param {AbortSignal} [signal] @returns {Promise<T>} */
export function abortable(promise, signal) {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal?.reason);
    if (signal?.aborted) abort();
    signal?.addEventListener('abort', abort);
    promise.then(resolve, reject).finally(() => signal?.removeEventListener('abort', abort));
  });
}

/** Ends early if `signal` aborts. @param {number} ms @param {AbortSignal} [signal] @returns {Promise<unknown>} */
function sleep(ms, signal) {
  return abortable(new Promise((resolve) => void setTimeout(resolve, ms)), signal).catch(() => {});
}
