/**
 * Keeps what the user has written but not sent, across tabs and pages, and warns before the page loses any of it.
 */

import { code } from '../base/errors.js';
import { listen } from '../base/events.js';
import { keyOf, KIND } from '../model/conversation.js';
import { shareDrafts } from '../service/shared-drafts.js';
import { returnEdit } from './edits.js';

/**
 * @param {import('./assembly.js').Needs<'ui' | 'host' | 'client' | 'store' | 'views' | 'visibility' | 'chat' | 'memory'
 *   | 'uploads' | 'unconfirmed' | 'connection' | 'names' | 'actions'>} needs
 * @returns {import('./features.js').Feature}
 */
export function unsent(needs) {
  const { ui, host, client, store, views, visibility, chat, memory, uploads, unconfirmed, connection, names } = needs;
  const { signal } = ui;

  // A message of an earlier page has failed.
  listen(client, 'unsent', async ({ kind, target, type, content, error, ...options }) => {
    await host.connected.catch(() => {}); // the thread needs the user
    if (content !== undefined)
      chat.sending.follow({ ...options, kind, target, type, content, result: Promise.reject(error) });
    await (kind === KIND.private ? names.load([target]) : names.loadGroups());
    ui.toast(ui.t('unsent', { name: store.people.peer({ kind, target }).name, why: ui.explain(error) }));
  });

  listen(unconfirmed, 'refused', ({ request, error }) => {
    const { change, message } = request;
    ui.toast(change === 'react' && code(error) === 'full' ? ui.t('reactions.full') : ui.explain(error));
    if (change === 'edit' || change === 'react') chat.permissions.refused(keyOf(message.kind, message.target), error);
    if (change === 'edit') returnEdit(needs, message, request.typed);
  });

  return {
    start() {
      shareDrafts(memory, {
        owner: `${client.url} ${store.people.me.id}`,
        onRemoteChange: (key) => views.composer?.draftChanged(key, store.conversations.get(key)?.draft ?? ''),
        signal,
      });
      addEventListener('pagehide', () => memory.saveSnapshot(), { signal });
      // A hidden app can be killed without `pagehide`.
      listen(visibility, 'visibilitychange', () => visibility.isHidden && memory.saveSnapshot(), signal);
    },

    // A draft would bring a chat that the back end has removed back into the list, after a reload.
    draw() {
      for (const c of store.conversations.values()) if (c.draft && store.isRemoved(c)) memory.setDraft(c.key, '');
    },

    stop: () => views.composer?.interruptRecording(),

    isBusy() {
      if (uploads.busy || !unconfirmed.isEmpty || views.composer?.isBusy) return true;

      const isOffline = connection.lost || client.state !== 'connected';
      const items = [...store.threads.values()].flatMap((thread) => thread.items);
      return items.some(({ state, upload, isDelayed }) => state === 'sending' && !upload && (isDelayed || isOffline));
    },
  };
}
