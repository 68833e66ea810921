/**
 * The page's end of the bridge: answers the messages of the host, and sends events and calls to it.
 */

import { decode, VERSION } from './messages.js';

/**
 * @typedef {import('./messages.js').Id} Id
 * @typedef {{set(values: Record<string, any>): void, call(method: string, args: any[]): unknown}} Target
 */

/** The host can have this many calls without a result. */
export const MAX_OPEN_CALLS = 100;
/** The page forgets a call of its own after this time, ms. The element has given up by then. */
const RESULT_WAIT = 30_000;

/** @param {string} code @param {string} message */
export const errorOf = (code, message) => Object.assign(new Error(message), { code });

/** The element refuses arguments with a `TypeError`. @param {any} error @returns {import('./messages.js').Failure} */
function failureOf(error) {
  const fallback = error instanceof TypeError ? 'bad_message' : 'failed';
  return { code: typeof error?.code === 'string' ? error.code : fallback, message: String(error?.message ?? '') };
}

export class Bridge {
  #post;
  #target;
  #openCalls = 0;
  /**
   * The page's calls that have no result yet.
   * @type {Map<Id | undefined, (result: {value?: unknown, error?: {message?: string}}) => void>}
   */
  #asked = new Map();
  /** It begins at random, so that a late result for the previous load of the page answers no call of this one. */
  #nextId = Math.floor(Math.random() * 2 ** 30);

  /** @param {(text: string) => void} post sends to the host @param {Target} target does what the host asks for */
  constructor(post, target) {
    this.#post = post;
    this.#target = target;
  }

  /** @param {unknown} data a message of the host */
  receive(data) {
    const message = decode(data);
    switch (message.type) {
      case 'set':
        this.#target.set(message.values);
        if (message.error) this.#refuse({ id: message.id ?? undefined, isResult: false, error: message.error });
        else if ((message.id ?? null) !== null) this.#send('result', { id: message.id, value: null });
        return;
      case 'call':
        return void this.#answer(message);
      case 'result':
        if (this.#asked.has(message.id)) return this.#asked.get(message.id)?.(message);
        return this.emit('error', { code: 'bad_message', message: 'id names no call that waits for a result' });
      case 'bad':
        return this.#refuse(message);
    }
  }

  /** @param {string} name @param {unknown} detail */
  emit(name, detail) {
    this.#send('event', { name, detail });
  }

  /** Calls a function of the host. @param {string} method @param {unknown[]} args @returns {Promise<any>} */
  ask(method, args) {
    const id = this.#nextId++;
    return new Promise((resolve, reject) => {
      const late = { error: { message: 'the host has not answered' } };
      const timer = setTimeout(() => this.#asked.get(id)?.(late), RESULT_WAIT);
      this.#asked.set(id, ({ value, error }) => {
        clearTimeout(timer);
        this.#asked.delete(id);
        if (error) reject(new Error(error.message ?? 'the host has answered with an error'));
        else resolve(value);
      });
      this.#send('call', { id, method, args });
    });
  }

  /** @param {import('./messages.js').Call} call */
  async #answer({ id, method, args }) {
    this.#openCalls += 1;
    try {
      if (this.#openCalls > MAX_OPEN_CALLS)
        throw errorOf('too_many_calls', `${MAX_OPEN_CALLS} calls have no result yet`);
      const value = await this.#target.call(method, args ?? []);
      this.#send('result', { id, value: value ?? null });
    } catch (error) {
      this.#send('result', { id, error: failureOf(error) });
    } finally {
      this.#openCalls -= 1;
    }
  }

  /** @param {Omit<import('./messages.js').Bad, 'type'>} bad */
  #refuse({ id, isResult, error }) {
    // Do not answer a bad result: the host would match the id to one of its own calls.
    if (isResult) this.#asked.get(id)?.({ error });
    if (isResult || id === undefined) this.emit('error', error);
    else this.#send('result', { id, error });
  }

  /** @param {string} type @param {object} fields */
  #send(type, fields) {
    this.#post(JSON.stringify({ v: VERSION, type, ...fields }));
  }
}
