/** Sends and recalls messages. */

import { toAddress, toId, toIds, toText } from './arguments.js';
import { call } from './callbacks.js';
import { connection } from './connection.js';
import { listChanged } from './conversation-events.js';
import { ConversationType, SentStatus, isGroup } from './enumerations.js';
import { ErrorCode, errorNumber } from './error-codes.js';
import { MessageParams, RegisterMessage, contentFields, decodeContent, encodeContent, messageClasses } from './message-classes.js';
import { cids, findMessage, rememberCid, sentTimeOf, toRecallMessage } from './messages.js';
import { Message } from './objects.js';

/** @typedef {import('./callbacks.js').Callbacks} Callbacks */

/** Numbers the sent messages. Pages compute the `messageId` of the next one from it. */
export const MessageIdHandler = {
  messageId: 0,
  init() {},
  messageIdPlus: () => (MessageIdHandler.messageId += 1),
  getMessageId: () => MessageIdHandler.messageId,
  clearMessageId() {
    MessageIdHandler.messageId = 0;
  },
};

/** The arguments with which `sendLocalMessage` repeats a message. @type {WeakMap<Message, {mentioned?: boolean, pushText?: string, appData?: string, isStatusMessage?: boolean}>} */
const sentWith = new WeakMap();

export const sendingMethods = {
  /**
   * @param {number} conversationType
   * @param {string} targetId
   * @param {any} content an object of a message class
   * @param {Callbacks} [callbacks] `onBefore(messageId)`, `onSuccess(message)`, `onError(code, message)`
   * @param {boolean} [mentioned]
   * @param {string} [pushText]
   * @param {string} [appData]
   * @param {any} [_methodType]
   * @param {any} [options] `userIds`: the only receivers within a group or discussion; since 2.9: `isStatusMessage`
   */
  sendMessage(conversationType, targetId, content, callbacks, mentioned, pushText, appData, _methodType, options) {
    const name = content?.messageName;
    const parameters = MessageParams[name];
    const { kind, target } = toAddress(conversationType, targetId);
    const message = new Message({
      content,
      conversationType: kind,
      targetId: target,
      senderUserId: connection.userId,
      messageType: name ?? '',
      objectName: parameters?.objectName ?? '',
      messageId: MessageIdHandler.messageIdPlus(),
      sentTime: connection.serverTime(),
    });
    if (name === 'RecallCommandMessage') return sendingMethods.sendRecallMessage({ senderUserId: connection.userId, ...contentFields(content) }, callbacks);
    call(callbacks, 'onBefore', message.messageId);
    const fail = (/** @type {number} */ code) => {
      message.sentStatus = SentStatus.FAILED;
      call(callbacks, 'onError', code, message);
    };
    const receivers = toIds(options?.userIds);
    // A field, so that copies of the message have the receivers, too.
    if (receivers.length > 0) Object.assign(message, { directedUserIds: [...receivers] });
    sentWith.set(message, { mentioned, pushText, appData, isStatusMessage: options?.isStatusMessage });
    if (!parameters || (receivers.length > 0 && kind === ConversationType.CHATROOM)) {
      queueMicrotask(() => fail(parameters ? ErrorCode.NOT_SUPPORT : ErrorCode.BIZ_ERROR_INVALID_PARAMETER));
      return message;
    }
    /** @type {any} */
    const send = { kind, target, type: parameters.objectName, content: encodeContent(content), waitOnLimits: false };
    const mentionedInfo = send.content.mentionedInfo;
    if (mentioned && mentionedInfo?.type) send.content.mentionedInfo = toMentionedInfo(mentionedInfo);
    if (isGroup(kind)) {
      // Like 2.x, sends receipts only to the users who have requested them.
      const to = name === 'ReadReceiptResponseMessage' && receivers.length === 0 ? Object.keys(content.receiptMessageDic ?? {}) : receivers;
      if (to.length > 0) send.to = to;
    }
    const { isCounted, isPersited } = parameters.msgTag;
    if (!isCounted || RegisterMessage[name]) send.counted = isCounted;
    if (!isPersited || RegisterMessage[name]) send.stored = isPersited;
    if (name === 'TypingStatusMessage' || options?.isStatusMessage) send.status = true;
    if (mentioned) send.mentioned = true;
    if (pushText || appData) send.push = { text: toText(pushText || undefined), data: toText(appData || undefined) };
    let json = '';
    connection.engine().then((engine) => {
      json = JSON.stringify(send.content);
      // As at RongCloud, a message that a chatroom has discarded counts as sent.
      return engine.send(send).catch((/** @type {any} */ error) => error.discarded ?? Promise.reject(error));
    }).then(
      (sent) => {
        rememberCid(sent);
        Object.assign(message, { messageUId: sent.id, sentTime: sentTimeOf(sent), senderUserId: sent.from, sentStatus: SentStatus.SENT });
        // The server has replaced a word, or the back end has rewritten the content.
        if (JSON.stringify(sent.content) !== json) Object.assign(message, decodeContent(sent.type, sent.content));
        if (sent.dropped) {
          Object.assign(message, { dropped: true });
          console.warn(`RongIMLib: nobody receives a message, because the chatroom ${target} is at its limit (groups.room_rate)`);
        }
        if (kind !== ConversationType.CHATROOM && isPersited) listChanged();
        call(callbacks, 'onSuccess', message);
      },
      (error) => fail(errorNumber(error, kind)),
    );
    return message;
  },

  /** Sends a message again, to the same receivers. @param {any} message @param {Callbacks} [callbacks] */
  sendLocalMessage(message, callbacks) {
    const { conversationType, targetId, content, directedUserIds } = message ?? {};
    const { mentioned, pushText, appData, isStatusMessage } = sentWith.get(message) ?? {};
    const options = { userIds: directedUserIds, isStatusMessage };
    return sendingMethods.sendMessage(conversationType, targetId, content, callbacks, mentioned, pushText, appData, undefined, options);
  },

  /** @param {number} conversationType @param {string} targetId @param {string} text @param {Callbacks} [callbacks] */
  sendTextMessage(conversationType, targetId, text, callbacks) {
    return sendingMethods.sendMessage(conversationType, targetId, messageClasses.TextMessage.obtain(text), callbacks);
  },

  /**
   * @param {number} conversationType
   * @param {string} targetId
   * @param {string} name class name or object name of the message that the user is typing
   * @param {Callbacks} [callbacks]
   */
  sendTypingStatusMessage(conversationType, targetId, name, callbacks) {
    const typingContentType = MessageParams[name]?.objectName ?? name;
    return sendingMethods.sendMessage(conversationType, targetId, messageClasses.TypingStatusMessage.obtain(typingContentType, ''), callbacks);
  },

  /**
   * @param {any} message needs `conversationType`, `targetId` and `messageUId`
   * @param {Callbacks} [callbacks] `onSuccess(message)` receives the `RecallCommandMessage`
   */
  sendRecallMessage(message, callbacks) {
    const { messageUId, senderUserId } = message ?? {};
    const { kind, target } = toAddress(message?.conversationType, message?.targetId);
    const extra = toText(message?.extra);
    if (!messageUId || !target || (toId(senderUserId) || connection.userId) !== connection.userId) {
      queueMicrotask(() => call(callbacks, 'onError', ErrorCode.RECALL_MESSAGE));
      return;
    }
    const operation = async (/** @type {any} */ engine) => {
      const cid = cids.get(messageUId) ?? (await findMessage(engine, kind, target, messageUId))?.cid;
      if (!cid) throw { code: 'not_found' };
      await engine.recall({ kind, target, cid }, { extra });
      listChanged();
      return toRecallMessage({ kind, target, id: messageUId, by: connection.userId, extra });
    };
    connection.run({
      onSuccess: (/** @type {any} */ sent) => call(callbacks, 'onSuccess', sent),
      onError: (/** @type {number} */ code) => call(callbacks, 'onError', code === ErrorCode.UNKNOWN ? ErrorCode.RECALL_MESSAGE : code),
    }, operation, kind, { not_allowed: ErrorCode.RECALL_MESSAGE, not_found: ErrorCode.RECALL_MESSAGE });
  },
};

/** The server needs the type as a number, and the ids as strings. @param {any} info the page's `mentionedInfo` */
function toMentionedInfo(info) {
  return { ...info, type: Number(toId(info.type)), ...(info.userIdList && { userIdList: toIds(info.userIdList) }) };
}
