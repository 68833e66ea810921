/**
 * The host's end of the bridge of `/embed` (docs/embed.md): it sends the values that have changed, and matches
 * calls with their results. One `ChatBridge` lasts for one load of the page.
 */

import { HongyanError } from '../errors.js';

export const BRIDGE_VERSION = 1;

/** Reads a function's result as the element does. It may be the `Response` of `fetch`. @param {any} result */
async function readResult(result) {
  const isResponse = typeof result?.text === 'function';
  if (!isResponse) return result;
  if (!result.ok) throw new Error(`the response has the status ${result.status}`);

  const text = await result.text();
  return /^\s*["[{]/.test(text) ? JSON.parse(text) : text;
}

/** Ids are not used again, so a late result of one page answers no call to the next. */
let lastId = 0;

export class ChatBridge {
  #post;
  #isClosed = false;
  /** The JSON of each value that was sent. @type {Record<string, string>} */
  #sent = {};
  /** Calls without a result, by id. @type {Map<number, {resolve(value: any): void, reject(error: Error): void}>} */
  #calls = new Map();

  /** @param {(text: string) => void} post passes a message to the page */
  constructor(post) {
    this.#post = post;
  }

  /**
   * Sends only the changes, because a repeated `token` or `with` would undo what has happened since.
   * It rejects if one is bad. The page has then applied the others.
   *
   * @param {Record<string, unknown>} values all values. One that is missing now is reset
   */
  async set(values) {
    const json = (/** @type {unknown} */ value) => JSON.stringify(value ?? null);
    const allNames = Object.keys({ ...this.#sent, ...values });
    const changed = allNames.filter((name) => json(values[name]) !== (this.#sent[name] ?? 'null'));
    if (changed.length === 0) return;

    for (const name of changed) this.#sent[name] = json(values[name]);
    const changes = Object.fromEntries(changed.map((name) => [name, values[name] ?? null]));
    await this.#request({ type: 'set', values: changes });
  }

  /** Calls a method of the page. @param {string} method @param {unknown[]} args */
  call(method, args) {
    return this.#request({ type: 'call', method, args });
  }

  /** Takes the page's result of a call. @param {{id: number, value?: unknown, error?: any}} result */
  settle({ id, value, error }) {
    const call = this.#calls.get(id);
    this.#calls.delete(id);

    if (error) call?.reject(new HongyanError(error.code, error.message));
    else call?.resolve(value);
  }

  /** Answers a call of the page. @param {unknown} id @param {() => unknown} run the host's function */
  async answer(id, run) {
    try {
      this.#send({ type: 'result', id, value: (await readResult(await run())) ?? null });
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      this.#send({ type: 'result', id, error: { code: 'failed', message } });
    }
  }

  /** The page is gone. Late answers to its calls are dropped. @param {Error} reason */
  close(reason) {
    this.#isClosed = true;
    for (const call of this.#calls.values()) call.reject(reason);
    this.#calls.clear();
  }

  /** @param {object} message @returns {Promise<any>} its result */
  #request(message) {
    return new Promise((resolve, reject) => {
      if (this.#isClosed) throw new HongyanError('closed', 'the page has ended');

      const id = ++lastId;
      this.#send({ ...message, id });
      this.#calls.set(id, { resolve, reject });
    });
  }

  /** @param {object} message */
  #send(message) {
    if (!this.#isClosed) this.#post(JSON.stringify({ v: BRIDGE_VERSION, ...message }));
  }
}
