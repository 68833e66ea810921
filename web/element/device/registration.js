/**
 * Registers the device as the element's property `push` says. The user's switch decides about Web Push
 * (service/alerts.js). A *native* device, which has a token of APNs, FCM or a gateway, is always registered.
 */

import { code } from '../../base/errors.js';

/** @typedef {import('../types.js').Push} Push */

export class Registration {
  /** @type {Push | null} */
  #push = null;
  /** What was last registered, as JSON; '': register again. */
  #applied = '';
  #page;
  #failed;

  /** @param {import('../../chat/assembly.js').Needs<'sdk' | 'ui' | 'alerts'>} page @param {(e: unknown) => void} failed */
  constructor(page, failed) {
    this.#page = page;
    this.#failed = failed;

    const { sdk, ui } = page;
    sdk.addEventListener('live', () => this.#register());
    ui.texts.addEventListener('change', () => this.#register(), { signal: ui.signal });
    // The SDK forgets a native registration if a token lacks the right to it.
    sdk.addEventListener('rights', () => (this.#applied = ''));
  }

  /** A native app has its own settings, so the chat hides its switch. */
  get isNative() {
    return this.#push !== null && 'service' in this.#push;
  }

  /** @param {Push | null} push */
  use(push) {
    this.#push = push;
    const web = push && 'serviceWorker' in push ? push : null;
    const { notifying } = this.#page.alerts;
    Object.assign(notifying, { worker: web?.serviceWorker ?? '', url: web?.url, preview: web?.preview });
    this.#register();
  }

  /** Frameworks pass a new object with each rendering, so only a change leads to a request. */
  #register() {
    const { sdk, ui, alerts } = this.#page;
    const push = this.#push;
    const options = push && { ...push, language: ui.texts.locale };
    const wanted = JSON.stringify(options);
    if (sdk.state !== 'connected' || wanted === this.#applied) return;

    this.#applied = wanted;
    if (!options || sdk.rights?.scope?.push === false) return;
    if (!this.isNative) return alerts.renew();

    sdk.enablePush(options).catch((e) => {
      sdk.addEventListener('state', () => (this.#applied = ''), { once: true }); // the next session tries again
      if (code(e) !== 'closed') this.#failed(e);
    });
  }
}
