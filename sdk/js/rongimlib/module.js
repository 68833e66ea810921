/** RongIMLib as an ES module, with a default export and one for each member. It sets the globals, too. */

import RongIMLib from './index.js';

export default RongIMLib;

export const {
  AcceptMessage, BlacklistStatus, Bridge, ChangeModeMessage, ChangeModeResponseMessage, ChannelInfo, ChatroomEntityLimit,
  ChatroomEntityOpt, ChrmKVNotificationMessage, CommandMessage, CommandNotificationMessage, ConnectionChannel, ConnectionState,
  ConnectionStatus, ContactNotificationMessage, Conversation, ConversationNotificationStatus, ConversationType, CustomServiceConfig,
  CustomServiceSession, CustomerContact, CustomerStatusMessage, CustomerStatusUpdateMessage, CustomerType, DeleteMessage, Discussion,
  DiscussionInviteStatus, DiscussionNotificationMessage, ErrorCode, EvaluateMessage, ExpansionCommandMessage, FileMessage, FileType,
  GIFMessage, GetChatRoomType, Group, GroupNotificationMessage, GroupReadReceiptResponseMessage, HQVoiceMessage, HandShakeMessage,
  HandShakeResponseMessage, HungupMessage, ImageMessage, InformationNotificationMessage, InviteMessage, IsTypingStatusMessage,
  JrmfRedPacketMessage, JrmfRedPacketOpenedMessage, LocationMessage, LogCommandMessage, MediaModifyMessage, MediaType,
  MemberModifyMessage, MentionedInfo, MentionedType, Message, MessageContent, MessageDirection, MessageIdHandler, MessageTag, MethodType,
  ModelUtil, NotificationMessage, NotificationStatus, ProfileNotificationMessage, PublicServiceCommandMessage, PublicServiceMenuItem,
  PublicServiceMultiRichContentMessage, PublicServiceProfile, PublicServiceRichContentMessage, RCCombineMessage, RTCAPIType,
  ReadReceiptMessage, ReadReceiptRequestMessage, ReadReceiptResponseMessage, ReadStatus, RealTimeLocationErrorCode,
  RealTimeLocationStatus, RecallCommandMessage, ReceivedStatus, ReferenceMessage, RichContentMessage, RingingMessage, RongIMClient, Room,
  SearchType, SentStatus, ServerDataProvider, SightMessage, StatusMessage, SummaryMessage, SuspendMessage, SyncReadStatusMessage,
  TerminateMessage, TextMessage, TypingStatusMessage, UnknownMessage, UploadMethod, User, UserInfo, UserStatus, VoIPMediaType, VoiceMessage,
  WebSQLDataProvider,
} = RongIMLib;
