/** The blacklist of the user. */

import { toId } from './arguments.js';
import { call } from './callbacks.js';
import { connection } from './connection.js';

/** @typedef {import('./callbacks.js').Callbacks} Callbacks */

/** `getBlacklistStatus` in 2.x calls `onError` with this code if the user is not in the blacklist. */
const NOT_IN_BLACKLIST = 101;

export const blacklistMethods = {
  /** @param {string} userId @param {Callbacks} [callbacks] */
  addToBlacklist(userId, callbacks) {
    connection.run(callbacks, (engine) => engine.block(toId(userId)));
  },

  /** @param {string} userId @param {Callbacks} [callbacks] */
  removeFromBlacklist(userId, callbacks) {
    connection.run(callbacks, (engine) => engine.unblock(toId(userId)));
  },

  /** @param {Callbacks} callbacks `onSuccess(ids)` */
  getBlacklist(callbacks) {
    connection.run(callbacks, async (engine) => [await engine.blocks()]);
  },

  /** Like 2.x, calls `onSuccess('IN_BLACK_LIST')`, or `onError` if the user is not in the blacklist. @param {string} userId @param {Callbacks} callbacks */
  getBlacklistStatus(userId, callbacks) {
    connection.run({
      onSuccess: (/** @type {boolean} */ blocked) => {
        if (blocked) call(callbacks, 'onSuccess', 'IN_BLACK_LIST');
        else call(callbacks, 'onError', NOT_IN_BLACKLIST);
      },
      onError: (/** @type {number} */ code) => call(callbacks, 'onError', code),
    }, (engine) => engine.isBlocked(toId(userId)));
  },
};
