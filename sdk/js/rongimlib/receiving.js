/** Passes received messages to the message listeners. */

import { call, listeners, notify } from './callbacks.js';
import { connection } from './connection.js';
import { ConversationType } from './enumerations.js';
import { MessageParams } from './message-classes.js';
import { toMessage, toRecallMessage } from './messages.js';
import { addReceiptRequest, countReaders } from './receipts.js';
import './unread-counts.js'; // its handlers run first, so that listeners see the new counts

/** Messages that are kept until the page sets a listener. */
const MAX_UNHEARD = 1000;

/** Chatroom that the page is joining → messages that have arrived since. @type {Map<string, any[]>} */
export const joining = new Map();

/** Class names of the messages that the page does not want from chatrooms. @type {Set<string>} */
export const filtered = new Set();

/** Messages that wait for `connect` to succeed or for a listener. They are converted later, when their classes are registered. @type {(() => any)[]} */
const unheard = [];
let hasWarned = false;

/** @param {any} m message of the engine */
export function received(m) {
  if (m.type === 'RC:SRSMsg' && !m.mine) return; // concerns only the other devices of its sender
  if (m.kind === ConversationType.CHATROOM && [...filtered].some((name) => MessageParams[name]?.objectName === m.type)) return;
  if (m.type === 'RC:RRReqMsg' && !m.mine) addReceiptRequest(m);
  if (m.type === 'RC:TypSts' && !m.mine) {
    const list = [{ userId: m.from, messageType: m.content?.typingContentType, timestamp: m.time }];
    call(listeners.onTyping, 'onChanged', [{ conversationType: m.kind, targetId: m.target, list }]);
  }
  const offLineMessage = !connection.live && m.status !== true;
  deliver(() => {
    const message = toMessage(m, offLineMessage);
    if (m.type === 'RC:RRRspMsg') message.receiptResponse = countReaders(m);
    return message;
  });
}

/** @param {() => any} convert returns the message */
function deliver(convert) {
  unheard.push(convert);
  deliverUnheard();
  if (unheard.length <= MAX_UNHEARD || connection.isPreparing) return;
  unheard.splice(0, unheard.length - MAX_UNHEARD);
  if (!hasWarned) console.warn(`RongIMLib: only the last ${MAX_UNHEARD} messages are kept until the page calls setOnReceiveMessageListener`);
  hasWarned = true;
}

export function deliverUnheard() {
  if (connection.isPreparing || !(listeners.onReceived || listeners.watchers.some((one) => one.onReceived))) return;
  for (let convert = unheard.shift(); convert; convert = unheard.shift()) notify('onReceived', convert(), 0, false);
}

connection.onUserChange(() => (unheard.length = 0));
connection.on('prepared', deliverUnheard);
connection.on('message', (m) => {
  const later = m.kind === ConversationType.CHATROOM ? joining.get(m.target) : undefined;
  if (later) later.push(m);
  else received(m);
});
connection.on('sent', received);
connection.on('recall', ({ extra = '', ...recall }) => {
  const offLineMessage = !connection.live;
  deliver(() => toRecallMessage({ ...recall, extra }, offLineMessage));
});
// 2.x has no callbacks for these.
connection.on('gap', ({ target, missed }) => console.warn(`RongIMLib: ${missed} older messages of the group ${target} are not delivered; getHistoryMessages returns them`));
connection.on('room', ({ target, end, missed }) => {
  if (end) console.warn(`RongIMLib: the user is no longer in the chatroom ${target}: ${end}`);
  if (missed) console.warn(`RongIMLib: older messages of the chatroom ${target} are not delivered; getChatRoomHistoryMessages returns them`);
});
