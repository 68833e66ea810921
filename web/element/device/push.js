/**
 * The property `push` of `<hongyan-chat>`: holds its value, and ends the device's *registration* for notifications.
 *
 * The chat registers (registration.js). Ending needs no chat, so it also works in a closed floating button.
 *
 * A site can also register with the SDK. So the element ends only its *own* registration: it has `push`, or an element
 * has had it on an earlier page. A mark in the browser's storage records that.
 */

import { endPush, pushUser, RegistrationStore, unregisterOverHttp } from '../../../sdk/js/host/push.js';
import { local } from '../../base/storage.js';

/** @typedef {import('../types.js').Push} Push */

const markOf = (/** @type {string} */ url) => `hongyan.element-push ${url}`;

export class PushSetting {
  /** @type {Push | null} */
  value = null;
  /** Resolves when the last `end` is over. A new registration has to wait for that. @type {Promise<unknown>} */
  settled = Promise.resolve();
  /** The token of an `end` that has failed, for the next attempt. Only an imported token is needed again. */
  #retryToken = '';
  /** The node whose unfinished ends have been resumed. */
  #resumedUrl = '';

  /**
   * Marks the registration as the element's own. The first call also resumes an end that has failed on an earlier page.
   * @param {string} url of the node
   * @param {import('../../base/visibility.js').Visibility} lifecycle
   */
  update(url, lifecycle) {
    if (this.value && !local.getItem(markOf(url))) local.setItem(markOf(url), 'own');
    if (url === this.#resumedUrl) return;

    this.#resumedUrl = url;
    new RegistrationStore({ url, lifecycle }).endLeftovers(unregisterOverHttp({ url })).catch(() => {}); // it tries again
  }

  /** @param {string} url of the node */
  isOwn(url) {
    return this.value !== null || local.getItem(markOf(url)) !== null;
  }

  /** The id of the user whose registration is in force, or null. @param {string} url of the node */
  registeredUser(url) {
    return new RegistrationStore({ url }).read().current?.user ?? null;
  }

  /**
   * Whether a closed chat has to be loaded, for one of these reasons:
   * - to register a native device
   * - to renew a registration, and hear the clicks on its notifications
   * @param {string} url of the node
   */
  needsChat(url) {
    return this.value !== null && (pushUser({ url }) !== null || 'service' in this.value);
  }

  /**
   * Ends the registration. Rejects if a native one could not be ended.
   * @param {{url: string, token: string, lifecycle: import('../../base/visibility.js').Visibility}} options as for `endPush`
   * @param {import('../../../sdk/js/host/client.js').Client} [client] of the chat, which may be registering right now
   */
  end(options, client) {
    const usable = options.token || this.#retryToken;
    const ending = client && options.token ? client.disablePush() : endPush({ ...options, token: usable });
    this.settled = ending.then(
      () => {
        this.#retryToken = '';
        if (!this.value) local.removeItem(markOf(options.url));
      },
      () => (this.#retryToken = usable),
    );
    return ending;
  }
}
