/**
 * Why a call has failed: the node's `error`, or one of two kinds that the package adds. `no_answer`: no node has
 * answered. `old_node`: the node is older than the package. Later versions can add kinds.
 *
 * @typedef {'invalid' | 'unauthorized' | 'not_allowed' | 'not_found' | 'conflict' | 'too_large' | 'rate_limited'
 *   | 'unavailable' | 'internal' | 'no_answer' | 'old_node'} ErrorKind
 */

/** A call has failed. */
export class CallError extends Error {
  name = 'CallError';

  /**
   * @param {string} path
   * @param {number} code
   * @param {string} reason
   * @param {{kind?: ErrorKind | null, cause?: unknown}} [options]
   */
  constructor(path, code, reason, options = {}) {
    super(`${path} failed with code ${code}: ${reason}`, options);
    /**
     * The HTTP status, or RongCloud's code after `call`. It is 0 if no node has answered. After 0, 500, 503 and 1000,
     * the call may have had an effect.
     */
    this.code = code;
    /** `null` if the node has refused a `call`, because RongCloud's errors have only a code. */
    this.kind = options.kind ?? null;
    /** The node's message, or why there is no answer. */
    this.reason = reason;
  }
}
