/** Calls the callbacks and listeners of the page. */

/** @typedef {any} Callbacks an object with `onSuccess`, `onError` and, for some methods, other functions. All are optional */

/**
 * Calls a callback of the page, if it exists. An exception does not affect this script.
 *
 * @param {any} target callbacks or listener
 * @param {string} name
 * @param {...any} values
 */
export function call(target, name, ...values) {
  if (typeof target?.[name] !== 'function') return;
  isolated(() => target[name](...values));
}

/**
 * Runs code that can throw. An exception is reported as an uncaught error of the page, and the caller continues.
 *
 * @template T
 * @param {() => T} run
 * @returns {T | undefined} undefined after an exception
 */
export function isolated(run) {
  try {
    return run();
  } catch (error) {
    setTimeout(() => {
      throw error;
    });
    return undefined;
  }
}

/** @param {any} value */
export function isCallbacks(value) {
  return typeof value?.onSuccess === 'function' || typeof value?.onError === 'function';
}

/**
 * The listeners of the page. `watchers` contains those of `statusWatch` and `messageWatch`.
 *
 * @type {{onChanged: any, onReceived: any, onConversationStatus: any, onTyping: any, watchers: any[]}}
 */
export const listeners = { onChanged: null, onReceived: null, onConversationStatus: null, onTyping: null, watchers: [] };

/** @param {'onChanged' | 'onReceived'} name @param {...any} values */
export function notify(name, ...values) {
  for (const listener of [listeners[name], ...listeners.watchers]) call(listener, name, ...values);
}
