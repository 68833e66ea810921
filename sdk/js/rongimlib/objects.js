/** The objects that pages receive from RongIMLib 2.x. */

import { MessageDirection, ReceivedStatus, SentStatus, enumerations } from './enumerations.js';

export class Message {
  /** @param {any} fields */
  constructor(fields = {}) {
    /** @type {any} an object of a message class */
    this.content = undefined;
    this.conversationType = 0;
    this.targetId = '';
    this.senderUserId = '';
    this.messageDirection = MessageDirection.SEND;
    this.messageType = '';
    this.objectName = '';
    /** @type {any} valid in this page only */
    this.messageId = '';
    this.messageUId = '';
    this.sentTime = 0;
    this.receivedTime = 0;
    this.receivedStatus = ReceivedStatus.UNREAD;
    this.sentStatus = SentStatus.SENDING;
    this.extra = '';
    this.offLineMessage = false;
    this.hasReceivedByOtherClient = false;
    /** @type {Record<string, number> | undefined} message id → number of users who have sent a read receipt for it */
    this.receiptResponse = undefined;
    Object.assign(this, fields);
  }
}

export class Conversation {
  /** @param {any} fields */
  constructor(fields = {}) {
    this.conversationType = 0;
    this.targetId = '';
    this.conversationTitle = '';
    /** @type {any} */
    this.latestMessage = null;
    this.latestMessageId = '';
    this.objectName = '';
    this.unreadMessageCount = 0;
    this.sentTime = 0;
    this.receivedTime = 0;
    this.receivedStatus = ReceivedStatus.UNREAD;
    this.sentStatus = 0;
    this.senderUserId = '';
    this.senderUserName = '';
    this.senderPortraitUri = '';
    this.isTop = false;
    this.draft = '';
    this.notificationStatus = enumerations.ConversationNotificationStatus.NOTIFY;
    /** @type {any} */
    this.mentionedMsg = null;
    Object.assign(this, fields);
  }
}

export class Discussion {
  /** @param {string} [creatorId] @param {string} [id] @param {string[]} [memberIdList] @param {string} [name] @param {number} [isOpen] a DiscussionInviteStatus, so 0 if it is open */
  constructor(creatorId, id, memberIdList, name, isOpen) {
    this.creatorId = creatorId;
    this.id = id;
    this.memberIdList = memberIdList;
    this.name = name;
    this.isOpen = isOpen;
  }
}

export class Group {
  /** @param {string} id @param {string} name @param {string} [portraitUri] */
  constructor(id, name, portraitUri) {
    this.id = id;
    this.name = name;
    this.portraitUri = portraitUri;
  }
}

export class UserInfo {
  /** @param {string} id @param {string} name @param {string} portraitUri */
  constructor(id, name, portraitUri) {
    this.id = id;
    this.name = name;
    this.portraitUri = portraitUri;
  }
}

export class MentionedInfo {
  /** @param {number} [type] @param {string[]} [userIdList] @param {string} [mentionedContent] */
  constructor(type, userIdList, mentionedContent) {
    this.type = type;
    this.userIdList = userIdList;
    this.mentionedContent = mentionedContent;
  }
}

/** Class name → the fields that its constructor takes. This API does not use these classes, but pages create objects of them. */
const RECORDS = {
  ChannelInfo: ['Id', 'Key'],
  CustomServiceConfig: ['isBlack', 'companyName', 'companyUrl'],
  CustomServiceSession: ['uid', 'cid', 'pid', 'isQuited', 'type', 'adminHelloWord', 'adminOfflineWord'],
  DeleteMessage: ['msgId', 'msgDataTime', 'direct'],
  PublicServiceMenuItem: ['id', 'name', 'type', 'sunMenuItems', 'url'],
  PublicServiceProfile: ['conversationType', 'introduction', 'menu', 'name', 'portraitUri', 'publicServiceId', 'hasFollowed', 'isGlobal'],
  Room: ['id', 'user', 'mode', 'broadcastType', 'type'],
  User: ['id', 'token'],
  UserStatus: ['platform', 'online', 'status'],
  // For the second argument of `init`.
  ServerDataProvider: [],
  WebSQLDataProvider: [],
};

export const records = Object.fromEntries(Object.entries(RECORDS).map(([name, fields]) => [name, class {
  /** @param {...any} values */
  constructor(...values) {
    Object.assign(this, Object.fromEntries(fields.map((field, i) => [field, values[i]])));
  }
}]));
