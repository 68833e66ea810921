/** The error class of the SDK, and the errors after which it does not reconnect. */

/**
 * Codes after which the SDK does not reconnect. The server would refuse the session again, or, with
 * `replaced`, two tabs would end each other's sessions in an endless loop.
 */
export const FINAL_CODES = new Set(['replaced', 'bad_token', 'token_expired', 'banned', 'unsupported_version']);

/** WebSocket close codes that correspond to final errors. Used if the `err` or `kick` frame was lost. */
export const CLOSE_CODES = new Map([
  [4401, 'bad_token'],
  [4403, 'banned'],
  [4406, 'unsupported_version'],
  [4409, 'replaced'],
]);

/**
 * The error of all rejected promises. Check `code`; `message` explains the error to developers.
 *
 * `code` comes from the server (see the table in docs/protocol.md), or is one of
 * - `timeout`: no response within `sendTimeout`;
 * - `closed`: the client is not connected, or `disconnect` was called;
 * - `network`: the connection was lost and the SDK does not repeat the operation;
 * - `dropped`: a chatroom has discarded the message, which is in the error's `discarded`;
 * - `withdrawn`: `withdraw` was called. The error has the message's `cid` if a server may have received it;
 * - `token_failed`: the option `getToken` has failed, and is called again;
 * - `no_url`: the option `url` is missing, and the SDK was not loaded from a node;
 * - `storage_full`: there is no connection, and no room to store the message until there is one.
 */
export class HongyanError extends Error {
  /**
   * @param {string} code
   * @param {string} [message]
   * @param {number} [retryAfter] milliseconds to wait before the next attempt
   */
  constructor(code, message, retryAfter) {
    super(message || code);
    this.name = 'HongyanError';
    this.code = code;
    this.retryAfter = retryAfter;
    /** The back end's words for the user, if `before_send` has refused the message. @type {string | undefined} */
    this.reason = undefined;
  }

  /** A page can have several copies of this class, such as those of hongyan.js and calls.js. @param {any} value */
  static [Symbol.hasInstance](value) {
    return value instanceof Error && value.name === 'HongyanError';
  }

  /**
   * @param {any} frame an `err` or `kick` frame
   * @returns {HongyanError}
   */
  static fromFrame(frame) {
    const code = typeof frame.code === 'string' ? frame.code : 'internal';
    const text = typeof frame.msg === 'string' ? frame.msg : '';
    const error = new HongyanError(code, text, typeof frame.retry_after === 'number' ? frame.retry_after : undefined);
    if (typeof frame.reason === 'string') error.reason = frame.reason;
    return error;
  }
}
