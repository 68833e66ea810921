/** The transport of the typed methods. It passes their fields on unchanged, because the node validates them. */

import { CallError } from './call-error.js';
import { NO_ANSWER, fileRequest, jsonRequest, notFromNode, post } from './request.js';
import { rememberRevocation } from './token.js';

const SUCCESS = 200;
/** The node has refused the call for now. */
const BUSY_CODES = [429, 503];
const TEMPORARY_CODES = [NO_ANSWER, ...BUSY_CODES];
/** The shortest pause before each repeat. A random part of up to half as much spreads the repeats of many callers. */
const PAUSES_MS = [500, 1000];
/** Without these fields, a call applies to all users. */
const RESTRICTING_FIELDS = ['user', 'from'];

/** JSON would turn a `Map` into `{}`, and `NaN` into the `null` that removes a field. */
function keepMeaning(/** @type {string} */ name, /** @type {unknown} */ value) {
  if (typeof value === 'number' && !Number.isFinite(value)) throw new TypeError(`${name} cannot be ${value}.`);
  return value instanceof Map ? Object.fromEntries(value) : value;
}

/** JSON would omit a field that is `undefined`, such as the id of a visitor who is not signed in. */
function checkRestrictions(/** @type {object} */ fields) {
  for (const [name, value] of Object.entries(fields)) {
    if (value === undefined && RESTRICTING_FIELDS.includes(name)) throw new TypeError(`${name} cannot be undefined.`);
  }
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
    checkRestrictions(fields);
    const request = jsonRequest(path, `/api/${path}`, JSON.stringify(fields, keepMeaning));
    return isRepeatable ? this.#attemptWithRepeats(request, TEMPORARY_CODES) : this.#attempt(request);
  }

  /**
   * Makes a call that revokes the tokens of a user, and keeps the next token from being refused too.
   *
   * @param {string} path
   * @param {import('./types.js').Id} id
   */
  async revoke(path, id) {
    const { tokensFrom } = await this.send(path, { id });
    rememberRevocation(this.#app, id, tokensFrom);
  }

  /** @param {string} path @param {object} fields @param {Uint8Array} bytes @returns {Promise<any>} */
  async upload(path, fields, bytes) {
    if (!(bytes instanceof Uint8Array)) throw new TypeError(`${path} needs the bytes of a file.`);
    // An upload without an answer may have stored the file.
    return this.#attemptWithRepeats(fileRequest(path, `/api/${path}`, fields, bytes), BUSY_CODES);
  }

  /** @param {import('./request.js').Request} request @param {number[]} codes of the failures to repeat */
  async #attemptWithRepeats(request, codes) {
    for (const pause of PAUSES_MS) {
      try {
        return await this.#attempt(request);
      } catch (error) {
        if (!(error instanceof CallError && codes.includes(error.code))) throw error;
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
    if (answer?.code === 404 && answer.errorMessage) {
      const reason = 'the node is older than this package. Upgrade all nodes to 0.7 or later.';
      throw new CallError(path, status, reason, { kind: 'old_node' });
    }
    throw notFromNode(path, status);
  }
}
