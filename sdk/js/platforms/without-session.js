/** The functions of the SDK that need no client, with the requests and the storage of a platform. */

import { endPush, pushUser } from '../push/memory.js';
import { singleRequest } from '../single-request.js';
import { isBrowser } from './globals.js';
import { toFetch } from './requests.js';

/** @typedef {import('../push/memory.js').StoreOptions} StoreOptions */

/** @param {() => import('./client.js').Adapters} getAdapters */
export function functionsWithoutSession(getAdapters) {
  /** @param {any} options */
  function adapt(options) {
    if (isBrowser) return options;

    const { request, storage, lifecycle } = getAdapters();
    return { ...options, storage: options?.storage ?? storage, fetch: toFetch(request), lifecycle };
  }

  return {
    /** @param {{url: string, token: string}} options @param {{t: string} & Record<string, unknown>} frame */
    singleRequest: (options, frame) => singleRequest(adapt(options), frame),
    /** @param {StoreOptions & {token?: string | null}} options */
    endPush: (options) => endPush(adapt(options)),
    /** @param {StoreOptions} options */
    pushUser: (options) => pushUser(adapt(options)),
  };
}
