/** Methods that the server does not support. They call `onError`. */

import { call, isCallbacks } from './callbacks.js';
import { ErrorCode } from './error-codes.js';

/** Code for `onError`, methods. @type {[number, string[]][]} */
const UNSUPPORTED = [
  [ErrorCode.MSG_DEL_ERROR, ['deleteMessages', 'clearMessages']],
  [ErrorCode.CLEAR_HIS_ERROR, ['clearHistoryMessages']],
  [ErrorCode.VOIP_NOT_AVALIABLE, ['startCall', 'joinCall', 'hungupCall', 'changeMediaType', 'getAgoraDynamicKey']],
  [ErrorCode.NOT_SUPPORT, [
    'updateMessageExpansion', 'removeMessageExpansionForKey', 'setUserStatus', 'getUserStatus', 'setUserStatusListener',
    'startCustomService', 'stopCustomeService', 'switchToHumanMode', 'evaluateRebotCustomService', 'evaluateHumanCustomService',
    'createTag', 'removeTag', 'updateTag', 'getTagList', 'addTagForConversations', 'removeTagForConversations',
    'removeTagsForConversation', 'getConversationListByTag', 'getUnreadCountByTag', 'setConversationStatusInTag', 'getTagsForConversation',
    'getRemotePublicServiceList', 'getPublicServiceList', 'getPublicServiceProfile', 'searchPublicService',
    'searchPublicServiceByType', 'subscribePublicService', 'unsubscribePublicService',
    'removeMessageAllExpansion', 'subscribeUserStatus', 'setOnReceiveStatusListener', 'sendCustMessage', 'sendStatusMessage',
    'getPullSetting', 'setOfflineMessageDuration', 'getNotificationQuietHours', 'setNotificationQuietHours', 'removeNotificationQuietHours',
    'addRealTimeLocationListener', 'getRealTimeLocation', 'getRealTimeLocationCurrentState', 'getRealTimeLocationParticipants',
    'joinRealTimeLocation', 'quitRealTimeLocation', 'startRealTimeLocation', 'updateRealTimeLocationStatus',
    'joinRTCRoom', 'quitRTCRoom', 'RTCPing', 'getRTCToken', 'setRTCState', 'getRTCUserInfoList', 'getRTCUserList', 'setRTCUserInfo',
    'removeRTCUserInfo', 'getRTCRoomInfo', 'setRTCRoomInfo', 'removeRTCRoomInfo', 'setRTCData', 'getRTCData', 'removeRTCData',
    'setRTCUserData', 'getRTCUserData', 'removeRTCUserData', 'setRTCRoomData', 'getRTCRoomData', 'removeRTCRoomData', 'setRTCOutData',
    'getRTCOutData', 'setRTCUserTotalRes', 'install', 'callExtra', 'getChannel', 'deleteChannels',
  ]],
];

/** Static methods that set listeners for events which never occur. */
export const unsupportedListeners = Object.fromEntries(
  ['setMessageExpansionListener', 'setTagListener', 'setConversationTagListener', 'messageSignalWatch', 'watch'].map((name) => [name, () => {}]),
);

/** @type {Record<string, (...values: any[]) => void>} */
export const unsupportedMethods = {};

for (const [code, names] of UNSUPPORTED) {
  for (const name of names) {
    unsupportedMethods[name] = (...values) => {
      const callbacks = values.find(isCallbacks);
      if (callbacks) queueMicrotask(() => call(callbacks, 'onError', code));
      else console.warn(`RongIMClient.${name} is not supported by this server and has no effect`);
    };
  }
}
