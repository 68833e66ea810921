/**
 * When a message is recalled or removed, takes its quote out of the replies that have not been sent: drafts, failed
 * messages, and those that wait for an upload. `referMsgUid` is the id of the quoted message.
 */

import { smallestUlid, ulidTime } from '../../sdk/js/host/values.js';
import { listen } from '../base/events.js';
import { keyOf, parseKey } from '../model/conversation.js';
import { isGone, withoutQuote } from '../model/replies.js';

/** @param {import('./assembly.js').Needs<'client' | 'store' | 'ui' | 'memory' | 'views'>} page */
export function withdrawQuotes(page) {
  const { client, store, ui } = page;

  /** @param {string} key @param {(id: string) => boolean} isWithdrawn */
  function check(key, isWithdrawn) {
    for (const item of store.threads.get(key)?.items ?? []) {
      const isWaiting = item.state === 'failed' || (item.state === 'sending' && item.upload);
      const quoted = isWaiting && item.content?.referMsgUid;
      if (quoted && isWithdrawn(quoted)) store.changeUnsent(key, item, { ...withoutQuote(item), isQuoteGone: true });
    }
    const id = page.memory.quoted(key);
    if (!id || !isWithdrawn(id)) return;
    page.memory.dropQuote(key);
    page.views.composer?.replyChanged(key);
  }

  /** The quote of a draft about which the node was last asked. */
  let asked = '';

  /** A draft can be older than this page, and its original older than the loaded messages. @param {string} key */
  async function checkOldOriginal(key) {
    const id = page.memory.quoted(key);
    const thread = store.threads.get(key);
    if (!id || id === asked || key !== store.open || !thread?.loaded) return;
    if (thread.items.some((item) => item.id === id)) return;

    asked = id;
    const { kind, target } = parseKey(key);
    const { messages } = await client.history(kind, target, { after: smallestUlid(ulidTime(id)) });
    check(key, (quoted) => messages.some((m) => m.id === quoted && m.recalled));
  }

  listen(store, 'change', ({ part, key }) => {
    if (part !== 'thread') return;
    check(key, (id) => isGone(store.threads.get(key), id));
    checkOldOriginal(key).catch(() => {}); // the node still takes the quote out of the sent reply
  });
  // The page may not have loaded the message.
  const recalled = (/** @type {{kind: number, target: string, id: string}} */ recall) => {
    check(keyOf(recall.kind, recall.target), (id) => id === recall.id);
  };
  listen(client, 'recall', recalled, ui.signal);
}
