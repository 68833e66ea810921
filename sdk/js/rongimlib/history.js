/** The message history. */

import { smallestUlid, ulidTime } from '../ulid.js';
import { toAddress, toCount, toTime } from './arguments.js';
import { connection } from './connection.js';
import { toMessage } from './messages.js';
import { readers } from './receipts.js';

/** @typedef {import('./callbacks.js').Callbacks} Callbacks */
/** @typedef {import('./objects.js').Message} Message */

/** Messages per request. */
const HISTORY_PAGE = 100;

/** Conversation and direction → the message at which the last page of its history has ended. @type {Map<string, {id: string, time: number}>} */
const pages = connection.userMap();

/**
 * @param {any} engine
 * @param {number} kind
 * @param {string} target
 * @param {number | null | undefined} timestamp
 * @param {number} count
 * @param {string} [objectName]
 * @param {number} [order]
 * @returns {Promise<[Message[], boolean]>}
 */
export async function loadHistory(engine, kind, target, timestamp, count, objectName, order) {
  const forwards = Number(order) === 1;
  const key = `${kind}/${target}/${forwards}`;
  const lastPage = pages.get(key);
  const time = toTime(timestamp);
  // `time` is that of the last message that the page has. Other messages can have the same
  // time, so the id of this message is used if it is known.
  /** @type {string | undefined} */
  let edge;
  if (lastPage && (time === null || time === lastPage.time)) edge = lastPage.id;
  else if (forwards) edge = smallestUlid(time ? time + 1 : 0);
  else if (time) edge = smallestUlid(time);
  const wanted = toCount(count) || 20;
  /** @type {any[]} */
  let found = [];
  let more = true;
  while (found.length < wanted && more) {
    const limit = objectName ? HISTORY_PAGE : Math.min(HISTORY_PAGE, wanted - found.length);
    const page = await engine.history(kind, target, forwards ? { after: edge, limit } : { before: edge, limit });
    more = page.more && page.messages.length > 0;
    if (page.messages.length > 0) edge = page.messages.at(forwards ? -1 : 0).id;
    const fitting = page.messages.filter((/** @type {any} */ m) => !objectName || m.type === objectName);
    found = forwards ? [...found, ...fitting] : [...fitting, ...found];
  }
  if (found.length > wanted) {
    found = forwards ? found.slice(0, wanted) : found.slice(-wanted);
    edge = found.at(forwards ? -1 : 0).id;
    more = true;
  }
  if (edge !== undefined) pages.set(key, { id: edge, time: ulidTime(edge) });
  const messages = found.map((m) => {
    const message = toMessage(m);
    const users = readers.get(m.id);
    if (users) message.receiptResponse = { [m.id]: users.size };
    return message;
  });
  return [messages, more];
}

export const historyMethods = {
  /**
   * @param {number} conversationType
   * @param {string} targetId
   * @param {number | null | undefined} timestamp ms, exclusive; 0: the newest messages; null: continue after the last page
   * @param {number} count
   * @param {Callbacks} callbacks `onSuccess(messages, hasMore)`, oldest first
   * @param {string} [objectName] return only messages with this object name
   * @param {number} [order] 1: messages after `timestamp` instead of before
   */
  getHistoryMessages(conversationType, targetId, timestamp, count, callbacks, objectName, order) {
    const { kind, target } = toAddress(conversationType, targetId);
    connection.run(callbacks, (engine) => loadHistory(engine, kind, target, timestamp, count, objectName, order), kind);
  },

  /**
   * @param {number} conversationType
   * @param {string} targetId
   * @param {number | null | undefined} timestamp
   * @param {number} count
   * @param {Callbacks} callbacks
   * @param {any} [config] `{order, objectname}`
   */
  getRemoteHistoryMessages(conversationType, targetId, timestamp, count, callbacks, config) {
    historyMethods.getHistoryMessages(conversationType, targetId, timestamp, count, callbacks, config?.objectname, config?.order);
  },

  /**
   * Deletes messages for this user. Others keep them.
   *
   * @param {number} conversationType
   * @param {string} targetId
   * @param {{messageUId?: string, msgId?: string}[]} messages from the history; older pages name the id `msgId`
   * @param {Callbacks} callbacks
   */
  deleteRemoteMessages(conversationType, targetId, messages, callbacks) {
    const { kind, target } = toAddress(conversationType, targetId);
    connection.run(callbacks, async (engine) => {
      for (const { messageUId, msgId } of [messages].flat()) await engine.deleteForMe({ kind, target, id: messageUId ?? msgId });
      return [true];
    }, kind);
  },

  /**
   * Deletes the history for this user. Others keep it.
   *
   * @param {{conversationType: number, targetId: string, timestamp?: number}} conversation `timestamp`: `sentTime` of the newest message to
   *   delete; default: all messages
   * @param {Callbacks} callbacks
   */
  clearRemoteHistoryMessages({ conversationType, targetId, timestamp }, callbacks) {
    const { kind, target } = toAddress(conversationType, targetId);
    connection.run(callbacks, async (engine) => {
      await engine.clearHistory({ kind, target }, toTime(timestamp) || undefined);
      return [true];
    }, kind);
  },
};
