/** The message classes of RongIMLib 2.x: fields and encoding of message contents. Pages can register their own classes. */

import { isolated } from './callbacks.js';

export class MessageTag {
  /** @param {boolean} isCounted @param {boolean} isPersited spelled like this in 2.x */
  constructor(isCounted, isPersited) {
    this.isCounted = Boolean(isCounted);
    this.isPersited = Boolean(isPersited);
  }

  /** 1 for stored messages, plus 2 for counted ones. */
  getMessageTag() {
    return (this.isPersited ? 1 : 0) + (this.isCounted ? 2 : 0);
  }

  /** As in the original, only 2 differs from 3. @param {any} status a result of `getMessageTag` */
  static getTagByStatus(status) {
    return new MessageTag(true, Number(status) !== 2);
  }
}

const STORED_COUNTED = new MessageTag(true, true);
const STORED = new MessageTag(false, true);
const NEITHER = new MessageTag(false, false);

/**
 * Class name → object name, flags, the parameters of `obtain` (null: the class has no `obtain`), and whether
 * `obtain` sets `extra` to an empty string.
 *
 * @type {Record<string, [string, MessageTag, string[] | null, boolean?]>}
 */
const CLASSES = {
  TextMessage: ['RC:TxtMsg', STORED_COUNTED, ['content'], true],
  ImageMessage: ['RC:ImgMsg', STORED_COUNTED, ['content', 'imageUri'], true],
  VoiceMessage: ['RC:VcMsg', STORED_COUNTED, ['content', 'duration'], true],
  HQVoiceMessage: ['RC:HQVCMsg', STORED_COUNTED, null],
  RichContentMessage: ['RC:ImgTextMsg', STORED_COUNTED, ['title', 'content', 'imageUri', 'url'], true],
  LocationMessage: ['RC:LBSMsg', STORED_COUNTED, ['latitude', 'longitude', 'poi', 'content'], true],
  FileMessage: ['RC:FileMsg', STORED_COUNTED, null],
  GIFMessage: ['RC:GIFMsg', STORED_COUNTED, null],
  SightMessage: ['RC:SightMsg', STORED_COUNTED, null],
  ReferenceMessage: ['RC:ReferenceMsg', STORED_COUNTED, null],
  RCCombineMessage: ['RC:CombineMsg', STORED_COUNTED, ['remoteUrl', 'nameList', 'summaryList']],
  InformationNotificationMessage: ['RC:InfoNtf', STORED, ['message'], true],
  ContactNotificationMessage: ['RC:ContactNtf', STORED, ['operation', 'sourceUserId', 'targetUserId', 'message'], true],
  ProfileNotificationMessage: ['RC:ProfileNtf', STORED, ['operation', 'data'], true],
  CommandNotificationMessage: ['RC:CmdNtf', STORED, ['name', 'data'], true],
  DiscussionNotificationMessage: ['RC:DizNtf', STORED, null],
  GroupNotificationMessage: ['RC:GrpNtf', STORED, null],
  RecallCommandMessage: ['RC:RcCmd', STORED, null],
  CommandMessage: ['RC:CmdMsg', NEITHER, ['data'], true],
  TypingStatusMessage: ['RC:TypSts', NEITHER, ['typingContentType', 'data']],
  ReadReceiptMessage: ['RC:ReadNtf', NEITHER, ['messageUId', 'lastMessageSendTime', 'type']],
  ReadReceiptRequestMessage: ['RC:RRReqMsg', NEITHER, null],
  ReadReceiptResponseMessage: ['RC:RRRspMsg', NEITHER, null],
  GroupReadReceiptResponseMessage: ['RC:RRMsg', NEITHER, null],
  SyncReadStatusMessage: ['RC:SRSMsg', NEITHER, null],
  ChrmKVNotificationMessage: ['RC:chrmKVNotiMsg', NEITHER, null],
  ExpansionCommandMessage: ['RC:MsgExMsg', NEITHER, null],
  LogCommandMessage: ['RC:LogCmdMsg', NEITHER, null],
  PublicServiceRichContentMessage: ['RC:PSImgTxtMsg', STORED_COUNTED, null],
  PublicServiceMultiRichContentMessage: ['RC:PSMultiImgTxtMsg', STORED_COUNTED, null],
  PublicServiceCommandMessage: ['RC:PSCmd', NEITHER, null],
  JrmfRedPacketMessage: ['RCJrmf:RpMsg', STORED_COUNTED, null],
  JrmfRedPacketOpenedMessage: ['RCJrmf:RpOpendMsg', STORED_COUNTED, null],
  HandShakeMessage: ['RC:CsHs', NEITHER, []],
  HandShakeResponseMessage: ['RC:CsHsR', NEITHER, []],
  ChangeModeMessage: ['RC:CSCha', NEITHER, []],
  ChangeModeResponseMessage: ['RC:CsChaR', NEITHER, []],
  SuspendMessage: ['RC:CsSp', NEITHER, []],
  TerminateMessage: ['RC:CsEnd', NEITHER, []],
  EvaluateMessage: ['RC:CsEva', NEITHER, []],
  CustomerStatusUpdateMessage: ['RC:CsUpdate', NEITHER, []],
  CustomerContact: ['RC:CsContact', NEITHER, null],
  InviteMessage: ['RC:VCInvite', NEITHER, null],
  RingingMessage: ['RC:VCRinging', NEITHER, null],
  AcceptMessage: ['RC:VCAccept', NEITHER, null],
  HungupMessage: ['RC:VCHangup', NEITHER, null],
  MediaModifyMessage: ['RC:VCModifyMedia', NEITHER, null],
  MemberModifyMessage: ['RC:VCModifyMem', NEITHER, null],
  SummaryMessage: ['RC:VCSummary', NEITHER, null],
};

/**
 * Copies the fields of `source` that belong to the content of a message.
 *
 * @param {any} source
 * @returns {any}
 */
export function contentFields(source) {
  /** @type {any} */
  const fields = {};
  if (typeof source !== 'object' || source === null) return fields;
  for (const [name, value] of Object.entries(source)) {
    if (name !== 'messageName' && name !== '__proto__' && typeof value !== 'function') fields[name] = value;
  }
  return fields;
}

/** Pages use this in the `encode` of their own message classes. */
export const ModelUtil = { modelClone: contentFields, modleCreate: (/** @type {any} */ _fields, /** @type {string} */ name) => messageClass(name) };

/**
 * @param {any} content an object of a message class, which can be the page's own
 * @returns {any} what is sent
 */
export function encodeContent(content) {
  const text = typeof content.encode === 'function' ? content.encode() : undefined;
  if (typeof text !== 'string') return contentFields(content);
  try {
    const fields = JSON.parse(text);
    return typeof fields === 'object' && fields !== null ? fields : text;
  } catch {
    return text;
  }
}

/**
 * Creates a function and not a class, because pages that were compiled to ES5 call it from their subclasses.
 *
 * @param {string} name class name
 * @returns {any} a class whose objects have the fields of the content and `messageName`
 */
function messageClass(name) {
  /** @this {any} @param {any} [fields] */
  function Class(fields) {
    Object.assign(this, contentFields(fields), { messageName: name });
  }
  /** The content as JSON, without `messageName`. @this {any} */
  function encode() {
    return JSON.stringify(contentFields(this));
  }
  Object.defineProperty(Class.prototype, 'encode', { value: encode, writable: true, configurable: true });
  return Object.assign(Class, { messageName: name });
}

/** Classes without an object name. */
export const baseClasses = Object.fromEntries(
  ['MessageContent', 'NotificationMessage', 'StatusMessage', 'CustomerStatusMessage', 'IsTypingStatusMessage'].map((name) => [name, messageClass(name)]),
);

/** @type {Record<string, any>} class name → class */
export const messageClasses = {};
/** @type {Map<string, string>} object name → class name */
const classNames = new Map();
/** @type {Record<string, {objectName: string, msgTag: MessageTag}>} */
export const MessageParams = {};
/** @type {Record<string, string>} class name → class name, for `switch (message.messageType)` */
export const MessageType = { UnknownMessage: 'UnknownMessage', HandshakeMessage: 'HandshakeMessage' };
/** @type {Record<string, any>} classes that the page has registered */
export const RegisterMessage = {};

for (const [name, [objectName, msgTag, parameters, extra]] of Object.entries(CLASSES)) {
  const Class = messageClass(name);
  if (parameters) {
    Class.obtain = (/** @type {any[]} */ ...values) => {
      /** @type {any} */
      const fields = {};
      parameters.forEach((parameter, i) => (fields[parameter] = values[i]));
      if (extra) fields.extra = '';
      return new Class(fields);
    };
  }
  messageClasses[name] = Class;
  classNames.set(objectName, name);
  MessageParams[name] = { objectName, msgTag };
  MessageType[name] = name;
}
messageClasses.FileMessage.obtain = (/** @type {any} */ file) => new messageClasses.FileMessage({ extra: '', ...file });

/**
 * @param {string} name class name, and the `messageType` of these messages
 * @param {string} objectName such as `app:card`
 * @param {any} tag a MessageTag, or `{isCounted, isPersited}`
 * @returns {any} the class
 */
export function registerMessageClass(name, objectName, tag) {
  const Class = messageClass(name);
  RegisterMessage[name] = Class;
  classNames.set(objectName, name);
  MessageType[name] = name;
  MessageParams[name] = { objectName, msgTag: new MessageTag(tag?.isCounted ?? true, tag?.isPersited ?? true) };
  return Class;
}

/** A message whose class is not registered, or cannot decode it. `message` is `{content, objectName}`. */
export const UnknownMessage = messageClass('UnknownMessage');

/**
 * @param {string} objectName
 * @param {any} content object, array or string
 * @returns {{messageType: string, content: any}}
 */
export function decodeContent(objectName, content) {
  const messageType = classNames.get(objectName);
  // The constructor can be the page's own, and throw.
  const decoded = messageType && isolated(() => ({ messageType, content: construct(messageType, content) }));
  return decoded || unknownContent(objectName, content);
}

/** @param {string} objectName @param {any} content @returns {{messageType: string, content: any}} */
export function unknownContent(objectName, content) {
  return { messageType: 'UnknownMessage', content: new UnknownMessage({ message: { content, objectName } }) };
}

/** @param {string} messageType @param {any} content @returns {any} an object of this class */
function construct(messageType, content) {
  const Class = RegisterMessage[messageType] ?? messageClasses[messageType];
  const fields = typeof content === 'object' && content !== null ? { ...content } : { content };
  if (messageType === 'CommandMessage' && typeof fields.data === 'string') {
    try {
      fields.data = JSON.parse(fields.data);
    } catch {
      // not JSON: remains a string
    }
  }
  return new Class(fields);
}
