/** The enumerations of RongIMLib 2.x, without the error codes. */

/**
 * Creates an enumeration like those of TypeScript, which maps names to numbers and numbers to names.
 *
 * @param {Record<string, number>} values
 * @returns {any}
 */
export function enumeration(values) {
  /** @type {any} */
  const result = {};
  for (const [name, value] of Object.entries(values)) {
    result[name] = value;
    result[value] = name;
  }
  return result;
}

export const enumerations = {
  ConversationType: enumeration({
    NONE: 0, PRIVATE: 1, DISCUSSION: 2, GROUP: 3, CHATROOM: 4, CUSTOMER_SERVICE: 5, SYSTEM: 6,
    APP_PUBLIC_SERVICE: 7, PUBLIC_SERVICE: 8, RTC_ROOM: 12,
  }),
  // In 2.0.6, NETWORK_UNAVAILABLE is -1, but listeners receive 3. In later builds, both are 3.
  ConnectionStatus: enumeration({
    CONNECTED: 0, CONNECTING: 1, DISCONNECTED: 2, NETWORK_UNAVAILABLE: 3, CONNECTION_CLOSED: 4,
    KICKED_OFFLINE_BY_OTHER_CLIENT: 6, WEBSOCKET_UNAVAILABLE: 7, WEBSOCKET_ERROR: 8, BLOCKED: 9,
    DOMAIN_INCORRECT: 12, DISCONNECT_BY_SERVER: 13, REDIRECT: 14, APPKEY_IS_FAKE: 20, REQUEST_NAVI: 201,
    RESPONSE_NAVI: 202, RESPONSE_NAVI_ERROR: 203, RESPONSE_NAVI_TIMEOUT: 204, ULTRALIMIT: 1101,
  }),
  ConnectionState: enumeration({
    ACCEPTED: 0, UNACCEPTABLE_PROTOCOL_VERSION: 1, IDENTIFIER_REJECTED: 2, SERVER_UNAVAILABLE: 3,
    TOKEN_INCORRECT: 4, NOT_AUTHORIZED: 5, REDIRECT: 6, PACKAGE_ERROR: 7, APP_BLOCK_OR_DELETE: 8, BLOCK: 9,
    TOKEN_EXPIRE: 10, DEVICE_ERROR: 11, HOSTNAME_ERROR: 12, HASOHTERSAMECLIENTONLINE: 13,
  }),
  SentStatus: enumeration({ SENDING: 10, FAILED: 20, SENT: 30, RECEIVED: 40, READ: 50, DESTROYED: 60 }),
  ReceivedStatus: enumeration({ UNREAD: 0, READ: 1, LISTENED: 2, DOWNLOADED: 4, RETRIEVED: 8 }),
  ReadStatus: enumeration({ UNREAD: 0, READ: 1, LISTENED: 2, DOWNLOADED: 4, RETRIEVED: 8 }),
  MessageDirection: enumeration({ SEND: 1, RECEIVE: 2 }),
  ConnectionChannel: enumeration({ XHR_POLLING: 0, WEBSOCKET: 1, HTTP: 0, HTTPS: 1 }),
  MentionedType: enumeration({ ALL: 1, PART: 2 }),
  BlacklistStatus: enumeration({ IN_BLACK_LIST: 0, NOT_IN_BLACK_LIST: 1 }),
  DiscussionInviteStatus: enumeration({ OPENED: 0, CLOSED: 1 }),
  ConversationNotificationStatus: enumeration({ DO_NOT_DISTURB: 0, NOTIFY: 1 }),
  NotificationStatus: enumeration({ OPEN: 1, CLOSE: 2 }),
  GetChatRoomType: enumeration({ NONE: 0, SQQUENCE: 1, REVERSE: 2 }),
  ChatroomEntityOpt: enumeration({ UPDATE: 1, DELETE: 2 }),
  FileType: enumeration({ IMAGE: 1, AUDIO: 2, VIDEO: 3, FILE: 4, SIGHT: 5, COMBINE_HTML: 6 }),
  UploadMethod: enumeration({ QINIU: 1, ALI: 2, AWS: 3, STC: 4 }),
  MediaType: enumeration({ IMAGE: 1, AUDIO: 2, VIDEO: 3, FILE: 100 }),
  MethodType: enumeration({ CUSTOMER_SERVICE: 1, RECALL: 2 }),
  CustomerType: enumeration({ ONLY_ROBOT: 1, ONLY_HUMAN: 2, ROBOT_FIRST: 3, HUMAN_FIRST: 4 }),
  SearchType: enumeration({ EXACT: 0, FUZZY: 1 }),
  VoIPMediaType: enumeration({ MEDIA_AUDIO: 1, MEDIA_VEDIO: 2, MEDIA_VIDEO: 2 }),
  RTCAPIType: enumeration({ ROOM: 1, PERSON: 2 }),
  RealTimeLocationStatus: enumeration({
    RC_REAL_TIME_LOCATION_STATUS_IDLE: 0, RC_REAL_TIME_LOCATION_STATUS_INCOMING: 1, RC_REAL_TIME_LOCATION_STATUS_OUTGOING: 2,
    RC_REAL_TIME_LOCATION_STATUS_CONNECTED: 3,
  }),
  RealTimeLocationErrorCode: enumeration({
    RC_REAL_TIME_LOCATION_NOT_INIT: -1, RC_REAL_TIME_LOCATION_SUCCESS: 0, RC_REAL_TIME_LOCATION_GPS_DISABLED: 1,
    RC_REAL_TIME_LOCATION_CONVERSATION_NOT_SUPPORT: 2, RC_REAL_TIME_LOCATION_IS_ON_GOING: 3, RC_REAL_TIME_LOCATION_EXCEED_MAX_PARTICIPANT: 4,
    RC_REAL_TIME_LOCATION_JOIN_FAILURE: 5, RC_REAL_TIME_LOCATION_START_FAILURE: 6, RC_REAL_TIME_LOCATION_NETWORK_UNAVAILABLE: 7,
  }),
  ChatroomEntityLimit: { KEY: 128, VALUE: 4096 },
};

export const { ConversationType, ConnectionStatus, ConnectionState, SentStatus, ReceivedStatus, MessageDirection } = enumerations;

/** @param {number} type a ConversationType */
export function isGroup(type) {
  return type === ConversationType.GROUP || type === ConversationType.DISCUSSION;
}
