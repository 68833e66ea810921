/** The transport of the typed methods. It passes their fields on unchanged, because the node validates them. */

import { CallError } from './call-error.js';
import { NO_ANSWER, fileRequest, jsonRequest, notFromNode, oldNode, post } from './request.js';

const SUCCESS = 200;
const TEMPORARY_CODES = [NO_ANSWER, 429, 503];
/** The shortest pause before each repeat. A random part of up to half as much spreads the repeats of many callers. */
const PAUSES_MS = [500, 1000];

/** JSON would turn a `Map` into `{}`, and `NaN` into the `null` that removes a field. */
function keepMeaning(/** @type {string} */ name, /** @type {unknown} */ value) {
  if (typeof value === 'number' && !Number.isFinite(value)) throw new TypeError(`${name} cannot be ${value}.`);
  return value instanceof Map ? Object.fromEntries(value) : value;
}

export class PlainApi {
  #app;

  /** @param {import('./backend.js').App} app */
  constructor(app) {
    this.#app = app;
  }

  /**
   * @param {string} path such as `users/put`
   * @param {object} fields
   * @param {{isRepeatable?: boolean}} [options]
   * @returns {Promise<any>}
   */
  async send(path, fields, { isRepeatable = true } = {}) {
    const request = jsonRequest(path, `/api/${path}`, JSON.stringify(fields, keepMeaning));
    return isRepeatable ? this.#attemptWithRepeats(request) : this.#attempt(request);
  }

  /** @param {string} path @param {object} fields @param {Uint8Array} bytes @returns {Promise<any>} */
  async upload(path, fields, bytes) {
    if (!(bytes instanceof Uint8Array)) throw new TypeError(`${path} needs the bytes of a file.`);
    return this.#attemptWithRepeats(fileRequest(path, `/api/${path}`, fields, bytes));
  }

  /** @param {import('./request.js').Request} request */
  async #attemptWithRepeats(request) {
    for (const pause of PAUSES_MS) {
      try {
        return await this.#attempt(request);
      } catch (error) {
        if (!(error instanceof CallError && TEMPORARY_CODES.includes(error.code))) throw error;
      }
      await new Promise((resolve) => setTimeout(resolve, pause * (1 + Math.random() / 2)));
    }
    return this.#attempt(request);
  }

  /** @param {import('./request.js').Request} request */
  async #attempt(request) {
    const { path } = request;
    const { status, answer } = await post(this.#app, request);

    if (answer && status === SUCCESS) return answer;
    if (typeof answer?.error === 'string' && typeof answer.message === 'string') {
      const kind = /** @type {import('./call-error.js').ErrorKind} */ (answer.error);
      throw new CallError(path, status, answer.message, { kind });
    }
    // A node before 0.7 answers in RongCloud's format that it has no such call.
    if (answer?.code === 404 && answer.errorMessage) throw oldNode(path, status);
    throw notFromNode(path, status);
  }
}
