/** How a table declares a feature. */

/** @typedef {import('../scene.js').Scene} Scene */

/**
 * @typedef {object} Options
 * @property {(scene: Scene) => unknown} [setUp] runs once, before all calls. Its result goes to `prepare`, if there is
 *   one, and otherwise to `request`
 * @property {(scene: Scene, shared: any) => unknown} [prepare] runs before each call. Its result goes to `request`
 * @property {string | number} [page] the field of the answer that has to be a full page
 * @property {number} [pageSize] default: `PAGE`
 * @property {(answer: any) => unknown} [check] whether the answer shows that the node has done the work
 * @property {string} [user] who makes the request. Default: a busy user
 * @property {import('../clients.js').Interface[]} [via] the interfaces that have it. Default: all of its table
 * @property {number} [calls] the number of calls in a round
 * @property {boolean} [once] whether it is called only once, without a warm-up
 * @property {number} [lag] how long the node can wait before it begins the background work of a call, ms
 * @property {number} [preparationLag] how long it can wait after `setUp` and `prepare`, ms
 */

/**
 * The request for the interface, or a function that returns it.
 * @typedef {((scene: Scene, prepared: any) => unknown) | string | unknown[] | Record<string, unknown>} Request
 */
/** @typedef {Options & { name: string, request: Request, writes: boolean, lag: number, preparationLag: number }} Feature */

/** The readers of the log follow a write within 100 ms. */
const WRITE_LAG = 110;

/** A node begins to delete the messages of an erased user after 3 s. */
export const ERASURE = { once: true, lag: 4000 };
/** A node looks for late members and messages 2 s after a dismissal or a deletion. */
export const LATE_CHECK = { once: true, lag: 2500 };

/** @param {string} name @param {Request} request @param {Options} [options] @returns {Feature} */
export function read(name, request, options = {}) {
  const preparationLag = options.setUp || options.prepare ? WRITE_LAG : 0;
  return { name, request, writes: false, lag: 0, preparationLag, ...options };
}

/** @param {string} name @param {Request} request @param {Options} [options] @returns {Feature} */
export function write(name, request, options = {}) {
  return { name, request, writes: true, lag: WRITE_LAG, preparationLag: WRITE_LAG, ...options };
}
