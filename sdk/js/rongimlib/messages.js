/** Converts the messages of the engine into those of RongIMLib 2.x. */

import { smallestUlid, ulidTime } from '../ulid.js';
import { connection } from './connection.js';
import { MessageDirection, SentStatus } from './enumerations.js';
import { decodeContent, unknownContent } from './message-classes.js';
import { Message } from './objects.js';

/** Number of own messages whose `cid` is remembered. */
const MAX_CIDS = 5000;

/** Message id → `cid`, oldest first. The server needs it for a recall, but messages of 2.x do not contain it. @type {Map<string, string>} */
export const cids = connection.userMap();

/** @param {any} m message of the engine */
export function rememberCid({ id, cid }) {
  if (!cid) return;
  cids.set(id, cid);
  if (cids.size > MAX_CIDS) {
    const [oldest] = cids.keys();
    cids.delete(oldest);
  }
}

/**
 * The time in the message id, ms. Pages request history by `sentTime`, and the server sorts history by id.
 *
 * @param {any} m message of the engine
 * @returns {number}
 */
export function sentTimeOf(m) {
  return ulidTime(m.id) || m.time;
}

/**
 * Converts a message and remembers its `cid`.
 *
 * @param {any} m message of the engine
 * @param {boolean} [offLineMessage] the message was sent while this page was not connected
 * @returns {Message}
 */
export function toMessage(m, offLineMessage = false) {
  const recalled = m.recalled === true;
  const objectName = recalled ? 'RC:RcCmd' : m.type;
  const sentTime = sentTimeOf(m);
  rememberCid(m);
  const raw = recalled ? { conversationType: m.kind, targetId: m.target, messageUId: m.id, sentTime, ...recallMarks(m) } : m.content;
  // Pages remove the message that a RecallCommandMessage names, so a client cannot send one.
  const isForged = objectName === 'RC:RcCmd' && !recalled && m.origin === 'client';
  const { messageType, content } = isForged ? unknownContent(objectName, raw) : decodeContent(objectName, raw);
  return new Message({
    content,
    conversationType: m.kind,
    targetId: m.target,
    senderUserId: m.from,
    messageDirection: m.mine ? MessageDirection.SEND : MessageDirection.RECEIVE,
    messageType,
    objectName,
    messageId: `${m.kind}_${Math.floor(Math.random() * 1e9)}`,
    messageUId: m.id,
    sentTime,
    receivedTime: Date.now(),
    sentStatus: m.mine ? SentStatus.SENT : SentStatus.RECEIVED,
    extra: typeof content.extra === 'string' ? content.extra : '',
    offLineMessage,
    isStatusMessage: m.status === true,
    ...(m.origin && !recalled && { origin: m.origin }),
    ...(m.to_users?.length && { directedUserIds: [...m.to_users] }),
  });
}

/**
 * Creates the RecallCommandMessage for a recalled message.
 *
 * @param {{kind: number, target: string, id: string, by: string, extra?: string, admin?: boolean, delete?: boolean}} recall
 * @param {boolean} [offLineMessage]
 */
export function toRecallMessage({ kind, target, id, by, extra, ...marks }, offLineMessage) {
  const content = { conversationType: kind, targetId: target, messageUId: id, sentTime: sentTimeOf({ id }), extra, ...recallMarks(marks) };
  const mine = by === connection.userId;
  return toMessage({ id: '', kind, target, from: by, mine, type: 'RC:RcCmd', time: connection.serverTime(), content }, offLineMessage);
}

/** The marks that the back end has given a recall. @param {{admin?: boolean, delete?: boolean}} recall */
function recallMarks(recall) {
  return { ...(recall.admin && { isAdmin: true }), ...(recall.delete && { isDelete: true }) };
}

/** @param {any} engine @param {number} kind @param {string} target @param {string} id @returns {Promise<any>} message of the engine; undefined: there is none */
export async function findMessage(engine, kind, target, id) {
  // Any number of messages can have the time of `id`.
  for (let after = smallestUlid(ulidTime(id) || 0); ;) {
    const { messages, more } = await engine.history(kind, target, { after });
    const found = messages.find((/** @type {any} */ m) => m.id >= id);
    if (found || !more || !ulidTime(id)) return found?.id === id ? found : undefined;
    after = messages.at(-1).id;
  }
}
