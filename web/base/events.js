/**
 * Calls a function with the `detail` of each event of a name.
 *
 * @param {{addEventListener(name: any, listener: (e: any) => void, options?: AddEventListenerOptions): void}} target
 * @param {string} name
 * @param {(detail: any) => unknown} handle
 * @param {AbortSignal} [signal]
 */
export function listen(target, name, handle, signal) {
  target.addEventListener(name, (e) => void handle(e.detail), { signal });
}
