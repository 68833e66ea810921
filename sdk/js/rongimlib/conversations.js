/** The conversation list, and the settings and drafts of conversations. */

import { toAddress, toText, typeFilter } from './arguments.js';
import { call, isCallbacks } from './callbacks.js';
import { connection } from './connection.js';
import { listChanged } from './conversation-events.js';
import { created, forgetNames, listConversations, notificationStatus, toConversations, updated } from './conversation-list.js';
import { enumerations } from './enumerations.js';
import { getLocal, localKey, setLocal } from './local-values.js';
import { Conversation } from './objects.js';
import { markAllAsRead, markAsRead } from './unread.js';

/** @typedef {import('./callbacks.js').Callbacks} Callbacks */

export const conversationMethods = {
  /**
   * @param {Callbacks} callbacks `onSuccess(conversations)`: pinned conversations first, then the newest
   * @param {number[] | null} [types] default: all
   * @param {number} [count] default: all
   */
  getConversationList(callbacks, types, count) {
    connection.run(callbacks, async (engine) => [await listConversations(engine, types, count)]);
  },

  /** @param {Callbacks} callbacks @param {number[] | null} [types] @param {number} [count] */
  getRemoteConversationList(callbacks, types, count) {
    conversationMethods.getConversationList(callbacks, types, count);
  },

  /** @param {number} conversationType @param {string} targetId @param {Callbacks} callbacks `onSuccess(conversation)`; null: there is none */
  getConversation(conversationType, targetId, callbacks) {
    const { kind, target, key } = toAddress(conversationType, targetId);
    connection.run(callbacks, async (engine) => {
      await connection.changesDone();
      const one = await engine.conversation(kind, target);
      if (!one) return created.get(key) ?? null;
      return (await toConversations(engine, [one]))[0];
    }, kind);
  },

  /** Sorts the list in place: pinned conversations first, then the newest. @param {Conversation[]} list */
  sortConversationList(list) {
    return list.sort((a, b) => Number(Boolean(b?.isTop)) - Number(Boolean(a?.isTop)) || (b?.sentTime ?? 0) - (a?.sentTime ?? 0));
  },

  /** @param {number} conversationType @param {string} targetId @param {Callbacks} [callbacks] */
  removeConversation(conversationType, targetId, callbacks) {
    const address = toAddress(conversationType, targetId);
    markAsRead(address, callbacks, async (engine) => {
      await engine.removeConversation(address.kind, address.target);
      for (const local of [created, updated]) local.delete(address.key);
    });
  },

  /** @param {...any} values the callbacks and the ConversationTypes, singly or as a list, in any order. Without types: all */
  clearConversations(...values) {
    const isType = (/** @type {any} */ value) => typeof value === 'number' || typeof value === 'string';
    const fits = typeFilter(values.flat().filter(isType));
    for (const local of [created, updated]) for (const key of local.keys()) if (fits(parseInt(key, 10))) local.delete(key);
    markAllAsRead(fits, values.find(isCallbacks), (engine, { kind, target }) => engine.removeConversation(kind, target));
  },

  /**
   * Creates a conversation in this page. `getConversationList` returns it until the server has a conversation with this target.
   *
   * @param {number} conversationType
   * @param {string} targetId
   * @param {string} [conversationTitle]
   */
  createConversation(conversationType, targetId, conversationTitle = '') {
    const { kind, target, key } = toAddress(conversationType, targetId);
    const conversation = new Conversation({ conversationType: kind, targetId: target, conversationTitle });
    created.set(key, conversation);
    return conversation;
  },

  /** Like `createConversation`, with an object of the page. @param {any} conversation @param {Callbacks} [callbacks] */
  addConversation(conversation, callbacks) {
    const { kind, target, key } = toAddress(conversation.conversationType, conversation.targetId);
    created.set(key, new Conversation({ ...conversation, conversationType: kind, targetId: target }));
    listChanged();
    call(callbacks, 'onSuccess', true);
  },

  /**
   * Changes the title and the sender's name and portrait in this page, and `latestMessage` and `sentStatus` until the next message.
   *
   * @param {any} conversation
   */
  updateConversation(conversation) {
    const { key } = toAddress(conversation.conversationType, conversation.targetId);
    const pick = (/** @type {string[]} */ ...names) => Object.fromEntries(names.filter((name) => conversation[name]).map((name) => [name, conversation[name]]));
    const names = pick('conversationTitle', 'senderUserName', 'senderPortraitUri');
    const latest = { time: conversation.latestMessage?.sentTime || connection.serverTime(), fields: pick('latestMessage', 'sentStatus') };
    updated.set(key, { ...updated.get(key), ...names, latest });
    Object.assign(created.get(key) ?? {}, names, latest.fields);
    return conversation;
  },

  /** Discards what the page has created or updated, and the names. */
  clearCache() {
    for (const local of [created, updated]) local.clear();
    forgetNames();
  },

  /**
   * Pins or unpins a conversation.
   *
   * @param {number} conversationType
   * @param {string} targetId
   * @param {any} isTop false or 0: unpin. In 2.0.6, this parameter contains the callbacks
   * @param {Callbacks} [callbacks]
   */
  setConversationToTop(conversationType, targetId, isTop, callbacks) {
    const given = isCallbacks(isTop) ? isTop : callbacks;
    setConversation(conversationType, targetId, { pinned: Boolean(isTop ?? true) }, true, given);
  },

  /**
   * @param {number} conversationType
   * @param {string} targetId
   * @param {{isTop?: boolean, notificationStatus?: number}} status `notificationStatus`: a NotificationStatus
   * @param {Callbacks} [callbacks]
   */
  setConversationStatus(conversationType, targetId, status, callbacks) {
    const { isTop = null, notificationStatus: notify = null } = status ?? {};
    const dnd = notify === null ? undefined : Number(notify) === enumerations.NotificationStatus.OPEN;
    setConversation(conversationType, targetId, { pinned: isTop === null ? undefined : Boolean(isTop), dnd }, undefined, callbacks);
  },

  /** @param {number} conversationType @param {string} targetId @param {Callbacks} callbacks `onSuccess(status)`: a ConversationNotificationStatus */
  getConversationNotificationStatus(conversationType, targetId, callbacks) {
    const { kind, target } = toAddress(conversationType, targetId);
    connection.run(callbacks, async (engine) => {
      await connection.changesDone();
      return notificationStatus(await engine.conversation(kind, target));
    }, kind);
  },

  /** @param {number} conversationType @param {string} targetId @param {number} status a ConversationNotificationStatus @param {Callbacks} [callbacks] */
  setConversationNotificationStatus(conversationType, targetId, status, callbacks) {
    const dnd = Number(status) === enumerations.ConversationNotificationStatus.DO_NOT_DISTURB;
    setConversation(conversationType, targetId, { dnd }, status, callbacks);
  },

  /** @param {number} conversationType @param {string} targetId @param {string} value @param {Callbacks} [callbacks] */
  saveTextMessageDraft(conversationType, targetId, value, callbacks) {
    setLocal(localKey('draft', conversationType, targetId), toText(value) || null);
    call(callbacks, 'onSuccess', true);
    return true;
  },

  /** @param {number} conversationType @param {string} targetId @param {Callbacks} [callbacks] */
  getTextMessageDraft(conversationType, targetId, callbacks) {
    const value = getLocal(localKey('draft', conversationType, targetId)) ?? '';
    call(callbacks, 'onSuccess', value);
    return value;
  },

  /** @param {number} conversationType @param {string} targetId @param {Callbacks} [callbacks] */
  clearTextMessageDraft(conversationType, targetId, callbacks) {
    return conversationMethods.saveTextMessageDraft(conversationType, targetId, '', callbacks);
  },
};

// As in the original, this adds the conversation to the list of the page, and does not pin it.
Object.defineProperty(Conversation.prototype, 'setTop', {
  value() {
    conversationMethods.addConversation(this);
  },
});

/** @param {number} conversationType @param {string} targetId @param {{dnd?: boolean, pinned?: boolean}} settings @param {any} result for `onSuccess` @param {Callbacks} callbacks */
function setConversation(conversationType, targetId, settings, result, callbacks) {
  const { kind, target, key } = toAddress(conversationType, targetId);
  connection.change(callbacks, async (engine) => {
    await engine.setConversation(kind, target, settings);
    const local = created.get(key);
    if (local && settings.pinned !== undefined) local.isTop = settings.pinned;
    return result;
  }, kind);
}
