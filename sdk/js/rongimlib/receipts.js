/**
 * Read receipts in groups and discussions.
 *
 * A sender requests receipts with a ReadReceiptRequestMessage. `sendReceiptResponse` answers all requests of a
 * conversation with a ReadReceiptResponseMessage. 2.9.2 can use `sendReadReceiptMessage` and `getMessageReader` instead.
 */

import { ulidTime } from '../ulid.js';
import { toId, toIds } from './arguments.js';
import { call } from './callbacks.js';
import { connection } from './connection.js';
import { ConversationType } from './enumerations.js';
import { ErrorCode } from './error-codes.js';
import { getLocal, localKey, setLocal } from './local-values.js';
import { messageClasses } from './message-classes.js';
import { sendingMethods } from './sending.js';
import { unreadCounts } from './unread-counts.js';

/** @typedef {import('./callbacks.js').Callbacks} Callbacks */
/** @typedef {import('./objects.js').Message} Message */

/** Number of unanswered requests that are stored per conversation. One message can answer that many. */
const MAX_RECEIPT_REQUESTS = 1000;

/** Number of own messages whose readers are counted. */
const MAX_COUNTED_MESSAGES = 10_000;

/** Message id → users who have sent a read receipt for it, oldest first. @type {Map<string, Set<string>>} */
export const readers = connection.userMap();

/** Stores a request until `sendReceiptResponse` is called. @param {any} m message of the engine */
export function addReceiptRequest({ kind, target, from, content }) {
  if (!ulidTime(content.messageUId)) return;
  const key = localKey('receipts', kind, target);
  const requests = [...receiptRequests(key), [from, content.messageUId]];
  if (requests.length > MAX_RECEIPT_REQUESTS) console.warn(`RongIMLib: sendReceiptResponse answers only the last ${MAX_RECEIPT_REQUESTS} requests in ${target}`);
  setLocal(key, JSON.stringify(requests.slice(-MAX_RECEIPT_REQUESTS)));
}

/** @param {any} m message of the engine @returns {Record<string, number>} message id → number of users who have read it */
export function countReaders({ from, content }) {
  /** @type {Record<string, number>} */
  const counts = {};
  const ids = [content.receiptMessageDic?.[connection.userId]].flat().filter((id) => ulidTime(id));
  for (const id of ids) {
    const users = readers.get(id) ?? new Set();
    readers.set(id, users.add(from));
    counts[id] = users.size;
  }
  for (const id of readers.keys()) {
    if (readers.size <= MAX_COUNTED_MESSAGES) break;
    readers.delete(id);
  }
  return counts;
}

export const receiptMethods = {
  /** @param {number} conversationType @param {string} targetId @param {Callbacks} [callbacks] `onSuccess(message)`; without a message if there were no requests */
  sendReceiptResponse(conversationType, targetId, callbacks) {
    const key = localKey('receipts', conversationType, targetId);
    const requests = receiptRequests(key);
    if (requests.length === 0) {
      queueMicrotask(() => call(callbacks, 'onSuccess'));
      return;
    }
    const senders = [...new Set(requests.map(([sender]) => sender))];
    const receiptMessageDic = Object.fromEntries(senders.map((sender) => [sender, requests.filter(([one]) => one === sender).map(([, id]) => id)]));
    sendingMethods.sendMessage(conversationType, targetId, new messageClasses.ReadReceiptResponseMessage({ receiptMessageDic }), {
      onSuccess: (/** @type {Message} */ message) => {
        const answered = new Set(requests.map(String));
        const left = receiptRequests(key).filter((request) => !answered.has(String(request)));
        setLocal(key, left.length > 0 ? JSON.stringify(left) : null);
        call(callbacks, 'onSuccess', message);
      },
      onError: (/** @type {number} */ code, /** @type {Message} */ message) => call(callbacks, 'onError', code, message),
    });
  },

  /** Marks the group as read. @param {string[]} messageUIds messages that the user has read @param {string} groupId @param {Callbacks} [callbacks] */
  sendReadReceiptMessage(messageUIds, groupId, callbacks) {
    const newest = toIds(messageUIds).sort().at(-1);
    unreadCounts.forget(ConversationType.GROUP, toId(groupId));
    connection.change(callbacks, (engine) => engine.read(ConversationType.GROUP, toId(groupId), newest), ConversationType.GROUP);
  },

  /** @param {string} messageUId @param {string} groupId @param {Callbacks} callbacks `onSuccess({totalMemberCount, list: [{userId, readTime}]})` */
  getMessageReader(messageUId, groupId, callbacks) {
    connection.run(callbacks, async (engine) => {
      const { users, total } = await engine.readers(ConversationType.GROUP, toId(groupId), messageUId);
      return { totalMemberCount: total, list: users.map((/** @type {string} */ userId) => ({ userId, readTime: 0 })) }; // the time is not known
    }, ConversationType.GROUP, { not_supported: ErrorCode.READ_RECEIPT_ERROR });
  },
};

/** @param {string} key of the local value @returns {[string, string][]} unanswered requests for read receipts: sender, message id */
function receiptRequests(key) {
  try {
    return JSON.parse(getLocal(key) ?? '[]').filter(Array.isArray);
  } catch {
    return []; // another script has overwritten it
  }
}
