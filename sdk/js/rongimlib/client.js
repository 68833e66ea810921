/** The class RongIMClient. Its methods for messages, conversations, groups and chatrooms are in separate modules. */

import { toId, toIds } from './arguments.js';
import { blacklistMethods } from './blacklist.js';
import { call, listeners } from './callbacks.js';
import { chatroomMethods } from './chatrooms.js';
import { connection } from './connection.js';
import { conversationWatchers } from './conversation-events.js';
import { conversationMethods } from './conversations.js';
import { ConnectionState, enumerations } from './enumerations.js';
import { ErrorCode } from './error-codes.js';
import { discussionMethods, groupMethods } from './groups.js';
import { historyMethods } from './history.js';
import { localDatabaseMethods } from './local-database.js';
import { clearLocal } from './local-values.js';
import { MessageParams, MessageTag, MessageType, RegisterMessage, registerMessageClass } from './message-classes.js';
import { UserInfo } from './objects.js';
import { receiptMethods } from './receipts.js';
import { deliverUnheard, filtered } from './receiving.js';
import { sendingMethods } from './sending.js';
import { unreadMethods } from './unread.js';
import { fileMethods } from './files.js';
import { unsupportedListeners, unsupportedMethods } from './unsupported.js';

/** @typedef {import('./callbacks.js').Callbacks} Callbacks */

/** @type {RongIMClient | null} */
let instance = null;
let currentAppKey = '';

const VERSION = '2.9.2';

export class RongIMClient {
  static MessageType = MessageType;
  static MessageParams = MessageParams;
  static RegisterMessage = RegisterMessage;
  static schemeType = enumerations.ConnectionChannel.HTTP; // has no effect: the address of the node contains the scheme
  static HttpProtocol = { http: 'http://', https: 'https://' };
  static WsProtocol = { ws: 'ws://', wss: 'wss://' };
  static Conversation = conversationWatchers;
  static sdkver = VERSION;

  /**
   * @param {string} appKey
   * @param {any} [_dataAccessProvider] has no effect
   * @param {any} [options] `navi`: address of a node, or a list of addresses; `isPolling` or `connectionType: 'comet'`:
   *   do not use WebSockets
   * @param {(error: null, client: RongIMClient) => void} [callback]
   */
  static init(appKey, _dataAccessProvider, options, callback) {
    instance ??= new RongIMClient();
    currentAppKey = appKey;
    connection.configure(options ?? {});
    if (typeof callback === 'function') callback(null, instance);
    return instance;
  }

  /** @param {any} config @param {(error: any, client?: RongIMClient, userId?: string) => void} [callback] */
  static initApp({ appkey, appKey, token, dataAccessProvider, opts } = {}, callback) {
    const client = RongIMClient.init(appkey ?? appKey, dataAccessProvider, opts);
    if (token === undefined) return callback?.(null, client);
    connection.connect(token, {
      onSuccess: (/** @type {string} */ userId) => callback?.(null, client, userId),
      onTokenIncorrect: () => callback?.(ConnectionState.TOKEN_INCORRECT),
      onError: (/** @type {number} */ code) => callback?.(code),
    });
  }

  /** @returns {RongIMClient} */
  static getInstance() {
    if (!instance) throw new Error('RongIMClient is not initialized: call RongIMClient.init(appKey) first');
    return instance;
  }

  /** @param {any} listener `{onChanged(status)}`; replaces the previous one */
  static setConnectionStatusListener(listener) {
    listeners.onChanged = listener;
  }

  /** @param {any} listener `{onReceived(message, left, hasMore)}`; replaces the previous one */
  static setOnReceiveMessageListener(listener) {
    listeners.onReceived = listener;
    queueMicrotask(deliverUnheard);
  }

  /** @param {any} listener `{onChanged([{conversationType, targetId, isTop, notificationStatus}])}`; replaces the previous one */
  static setConversationStatusListener(listener) {
    listeners.onConversationStatus = listener;
  }

  /** @param {any} listener `{onChanged([{conversationType, targetId, list: [{userId, messageType, timestamp}]}])}`; replaces the previous one */
  static setTypingStatusListener(listener) {
    listeners.onTyping = listener;
  }

  /** @param {(status: number) => void} watcher */
  static statusWatch(watcher) {
    listeners.watchers.push({ onChanged: watcher });
  }

  /** @param {(message: any) => void} watcher */
  static messageWatch(watcher) {
    listeners.watchers.push({ onReceived: watcher });
    queueMicrotask(deliverUnheard);
  }

  /**
   * @param {string} token
   * @param {Callbacks} [callbacks] `onSuccess(userId)`, `onTokenIncorrect()`, `onError(code)`
   * @returns {Promise<void>} resolves after the first callback, as in 2.9.2
   */
  static connect(token, callbacks) {
    RongIMClient.getInstance();
    return new Promise((resolve) => {
      const forward = (/** @type {string} */ name) => (/** @type {any[]} */ ...values) => resolve(call(callbacks, name, ...values));
      connection.connect(token, { onSuccess: forward('onSuccess'), onTokenIncorrect: forward('onTokenIncorrect'), onError: forward('onError') });
    });
  }

  /** @param {Callbacks} [callbacks] */
  static reconnect(callbacks) {
    RongIMClient.getInstance().reconnect(callbacks);
  }

  /**
   * @param {string} name class name, and the `messageType` of these messages
   * @param {string} objectName such as `app:card`
   * @param {any} tag a MessageTag, or `{isCounted, isPersited}`
   * @param {any} [_fields] has no effect: messages contain all fields
   */
  static registerMessageType(name, objectName, tag, _fields) {
    return registerMessageClass(name, objectName, tag);
  }

  /** @param {string} objectName @returns {string} the class name, or `objectName` if there is no class */
  static getMessageObjectName(objectName) {
    return Object.keys(MessageParams).find((name) => MessageParams[name].objectName === objectName) ?? objectName;
  }

  /** Has no effect: the address of the node contains the scheme. @param {string} _protocol */
  static setProtocol(_protocol) {}

  static getProtocol() {
    const name = typeof location !== 'undefined' && location.protocol === 'http:' ? 'http' : 'https';
    return { protocol: RongIMClient.HttpProtocol[name], wsScheme: RongIMClient.WsProtocol[name === 'http' ? 'ws' : 'wss'] };
  }

  /** @param {any} details */
  static logger(details) {
    RongIMClient.showError(details);
  }

  /** @param {any} details */
  static showError(details) {
    console.error(JSON.stringify(details));
  }

  /** @param {Record<string, {name: string, flag?: number}>} [types] class name → object name, and 1 (stored) plus 2 (counted) */
  registerMessageTypes(types) {
    for (const [name, type] of Object.entries(types ?? {})) registerMessageClass(name, type.name, MessageTag.getTagByStatus(type.flag));
  }

  /** @param {string[]} names class names of the messages that the page does not want from chatrooms */
  setFilterMessages(names) {
    filtered.clear();
    for (const name of toIds(names)) filtered.add(name);
  }

  /** @param {Callbacks} [callbacks] */
  reconnect(callbacks) {
    connection.reconnect(callbacks);
  }

  disconnect() {
    connection.disconnect();
    return Promise.resolve();
  }

  /** An addition of Hongyan: Web Push until `logout`. @param {any} [options] as in the SDK @returns {Promise<boolean>} */
  enablePush(options) {
    return connection.engine().then((engine) => engine.enablePush(options));
  }

  /** Disconnects, and forgets the user and the drafts. */
  logout() {
    clearLocal('draft');
    connection.disconnect({ forgetUser: true });
    return Promise.resolve();
  }

  /** Removes the drafts and the requests for read receipts. @param {() => void} [callback] */
  clearLocalStorage(callback) {
    clearLocal();
    if (typeof callback === 'function') callback();
  }

  /** @param {string} userId @param {Callbacks} callbacks `onSuccess(userInfo)` */
  getUserInfo(userId, callbacks) {
    loadUser(() => toId(userId), callbacks);
  }

  /** @param {Callbacks} callbacks `onSuccess(userInfo)` */
  getCurrentUserInfo(callbacks) {
    loadUser(() => connection.userId, callbacks);
  }

  getStorageProvider() {
    return 'ServerDataProvider';
  }

  getCurrentUserId() {
    return connection.userId;
  }

  getCurrentConnectionStatus() {
    return connection.status;
  }

  /** 0: polling, 1: WebSocket. */
  getConnectionChannel() {
    return connection.transport === 'ws' ? 1 : 0;
  }

  /** Local time minus server time, ms. */
  getDeltaTime() {
    return connection.deltaTime;
  }

  getNavi() {
    return {};
  }

  getSDKInfo() {
    return { version: VERSION };
  }

  getAppInfo() {
    return { appKey: currentAppKey };
  }
}

/** @param {() => string} idOf is called when the session has begun @param {Callbacks} callbacks */
function loadUser(idOf, callbacks) {
  connection.run(callbacks, async (engine) => {
    const [user] = (await engine.users([idOf()])).values();
    if (!user) throw { code: 'not_found' };
    return new UserInfo(user.id, user.name, user.portrait);
  }, undefined, { not_found: ErrorCode.GET_USERINFO_ERROR });
}

Object.assign(RongIMClient, unsupportedListeners);
Object.assign(
  RongIMClient.prototype,
  sendingMethods,
  historyMethods,
  receiptMethods,
  conversationMethods,
  unreadMethods,
  discussionMethods,
  groupMethods,
  chatroomMethods,
  blacklistMethods,
  fileMethods,
  localDatabaseMethods,
  unsupportedMethods,
);
