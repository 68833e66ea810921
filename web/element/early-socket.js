/**
 * Opens the first WebSocket of a session before the SDK asks for it. The two round trips of that then pass while the
 * token, the device name and the code of the chat are on their way.
 */

import { socketUrl } from '../../sdk/js/host/link.js';

/** An unused socket is closed after this time, ms. By default, the node waits longer for `hello`. */
const LIFETIME = 5000;

export class EarlySocket {
  /** @type {WebSocket | undefined} */
  #socket;
  #address = '';
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /** The SDK's option `WebSocket`: a constructor that returns the early socket if it can. */
  get WebSocket() {
    const take = (/** @type {string} */ address) => this.#take(address);
    return function (/** @type {string} */ address) {
      return take(address) ?? new WebSocket(address);
    };
  }

  /** Only the first call has an effect. @param {string} url of the node */
  open(url) {
    if (this.#address) return;
    this.#address = socketUrl(url);
    try {
      this.#socket = new WebSocket(this.#address);
      this.#timer = setTimeout(() => this.close(), LIFETIME);
    } catch {
      // The SDK gets the same error, and turns to long polling.
    }
  }

  /** Closes the socket, unless the SDK has taken it. */
  close() {
    this.#release()?.close(1000);
  }

  /** @param {string} address it is another one if the SDK knows a nearer node */
  #take(address) {
    if (address !== this.#address) this.close();
    const socket = this.#release();
    if (!socket || socket.readyState > WebSocket.OPEN) return undefined;

    // The SDK sets its handlers after this call, and has missed the event.
    if (socket.readyState === WebSocket.OPEN) queueMicrotask(() => socket.onopen?.(new Event('open')));
    return socket;
  }

  #release() {
    const socket = this.#socket;
    this.#socket = undefined;
    clearTimeout(this.#timer);
    return socket;
  }
}
