/**
 * Tells the page about changes of conversations: `RongIMClient.Conversation.watch` and `setConversationStatusListener`.
 * The changes are events of the *engine*, the client of hongyan.js.
 */

import { CONVERSATION_EVENTS } from '../events.js';
import { call, listeners } from './callbacks.js';
import { connection } from './connection.js';
import { listConversations } from './conversation-list.js';
import { ConversationType, enumerations } from './enumerations.js';

/** Changes within this time cause one reload of the list, ms. */
const RELOAD_DELAY = 200;

/** @type {{onChanged: (list: any[]) => void}[]} */
let watchers = [];
/** @type {'idle' | 'waiting' | 'loading' | 'outdated'} `outdated`: the list has changed while it was being loaded */
let phase = 'idle';

export const conversationWatchers = {
  /** @param {(conversations: any[]) => void} watcher receives the list soon, and after each change */
  watch(watcher) {
    watchers.push({ onChanged: watcher });
    listChanged();
  },

  /** @param {(conversations: any[]) => void} [watcher] default: all */
  unwatch(watcher) {
    watchers = watchers.filter(({ onChanged }) => watcher && onChanged !== watcher);
  },
};

export function listChanged() {
  if (phase === 'loading') phase = 'outdated';
  if (phase !== 'idle' || watchers.length === 0) return;
  phase = 'waiting';
  setTimeout(reloadList, RELOAD_DELAY);
}

async function reloadList() {
  phase = 'loading';
  const list = await connection
    .session()
    .then((engine) => listConversations(engine))
    .catch(() => null); // the event `live` loads it again
  if (list) for (const watcher of watchers) call(watcher, 'onChanged', list);

  const isOutdated = /** @type {string} */ (phase) === 'outdated';
  phase = 'idle';
  if (isOutdated) listChanged();
}

for (const name of [...CONVERSATION_EVENTS, 'live']) {
  connection.on(name, ({ kind, status, stored }) => {
    if (kind !== ConversationType.CHATROOM && !status && stored !== false) listChanged();
  });
}

connection.on('setting', async ({ kind, target, ...changed }) => {
  if (!listeners.onConversationStatus) return;
  // The event lacks the setting that has not changed.
  const known = await connection
    .session()
    .then((engine) => engine.conversation(kind, target))
    .catch(() => null);
  const { dnd, pinned } = { ...known, ...changed };
  const { OPEN, CLOSE } = enumerations.NotificationStatus;
  const status = {
    conversationType: kind,
    targetId: target,
    isTop: pinned === true,
    notificationStatus: dnd ? OPEN : CLOSE,
    updatedTime: connection.serverTime(),
  };
  call(listeners.onConversationStatus, 'onChanged', [status]);
});
