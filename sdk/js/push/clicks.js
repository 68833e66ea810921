/** Turns clicks on notifications of Web Push (push-worker.js) into the client's event `notificationclick`. */

import { pushSupported } from './web.js';

/** Names the conversation in the address of a window that a notification has opened. */
const OPEN_PARAMETER = 'hongyan_open';

export class PushClicks {
  #client;

  /** @param {EventTarget & {user: string | null}} client */
  constructor(client) {
    this.#client = client;
    client.addEventListener('state', (event) => {
      if (!pushSupported()) return;
      const { state } = /** @type {CustomEvent} */ (event).detail;
      if (state === 'closed') navigator.serviceWorker.removeEventListener('message', this.#clicked);
      else navigator.serviceWorker.addEventListener('message', this.#clicked);
    });
  }

  /** If a notification has opened this window, its address names the conversation. */
  emitClickInAddress() {
    if (!pushSupported()) return;

    const address = new URL(location.href);
    const [, kind, target] = /^(\d+):(.+)$/s.exec(address.searchParams.get(OPEN_PARAMETER) ?? '') ?? [];
    if (!target) return;
    address.searchParams.delete(OPEN_PARAMETER);
    history.replaceState(history.state, '', address);
    setTimeout(() => this.#emitClick({ kind: Number(kind), target })); // after the page's code that waits for `connect`
  }

  /** The service worker asks each tab whether a notification is for its user. @param {any} event */
  #clicked = ({ data: message, ports }) => {
    if (message?.type !== 'hongyan:notificationclick' || message.user !== this.#client.user) return;
    ports[0]?.postMessage(true);
    this.#emitClick({ kind: message.kind, target: message.target, data: message.data });
  };

  /** @param {{kind?: number, target?: string, data?: string}} detail */
  #emitClick(detail) {
    this.#client.dispatchEvent(new CustomEvent('notificationclick', { detail }));
  }
}
