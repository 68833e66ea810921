/** Replaces `EventTarget`, `CustomEvent` and `AbortController`. Events do not bubble and cannot be cancelled. */

/**
 * @typedef {object} Signal the part of `AbortSignal` that all platforms have
 * @property {boolean} aborted
 * @property {unknown} [reason]
 * @property {(type: 'abort', listener: () => void) => void} addEventListener
 * @property {(type: 'abort', listener: () => void) => void} removeEventListener
 *
 * @typedef {((event: any) => void) | {handleEvent(event: any): void}} Listener
 * @typedef {{once?: boolean, signal?: Signal}} ListenerOptions
 */

export class SimpleEvent {
  /** @type {unknown} */
  target = null;

  /** @param {string} type @param {{detail?: unknown}} [init] */
  constructor(type, init) {
    this.type = type;
    this.detail = init?.detail ?? null;
  }
}

export class SimpleEventTarget {
  /** Vue makes no proxy of an object with a tag. A proxy lacks the private fields. */
  get [Symbol.toStringTag]() {
    return 'EventTarget';
  }

  /** For each type, its listeners and whether they are called only once. @type {Map<string, Map<Listener, boolean>>} */
  #listeners = new Map();

  /** @param {string} type @param {Listener | null} listener @param {ListenerOptions} [options] */
  addEventListener(type, listener, options) {
    const listeners = this.#listeners.get(type) ?? new Map();
    if (!listener || listeners.has(listener) || options?.signal?.aborted) return;
    this.#listeners.set(type, listeners.set(listener, Boolean(options?.once)));
    options?.signal?.addEventListener('abort', () => listeners.delete(listener));
  }

  /** @param {string} type @param {Listener} listener */
  removeEventListener(type, listener) {
    this.#listeners.get(type)?.delete(listener);
  }

  /** @param {SimpleEvent} event */
  dispatchEvent(event) {
    const listeners = this.#listeners.get(event.type) ?? new Map();
    event.target = this;
    for (const [listener, once] of Array.from(listeners)) {
      if (!listeners.has(listener)) continue;
      if (once) listeners.delete(listener);
      try {
        if (typeof listener === 'function') listener.call(this, event);
        else listener.handleEvent(event);
      } catch (error) {
        console.error(error); // an uncaught error would end a React Native app
      }
    }
    return true;
  }
}

class SimpleAbortSignal extends SimpleEventTarget {
  aborted = false;
  /** @type {unknown} */
  reason = undefined;

  throwIfAborted() {
    if (this.aborted) throw this.reason;
  }
}

export class SimpleAbortController {
  signal = new SimpleAbortSignal();

  /** @param {unknown} [reason] default: an error with the name `AbortError` */
  abort(reason = Object.assign(new Error('the operation was aborted'), { name: 'AbortError' })) {
    if (this.signal.aborted) return;
    this.signal.aborted = true;
    this.signal.reason = reason;
    this.signal.dispatchEvent(new SimpleEvent('abort'));
  }
}
