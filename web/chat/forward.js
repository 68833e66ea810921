/**
 * Forwards a message to several conversations, and tells the user which of them have not got it.
 */

import { fullName } from '../format.js';
import { parseKey } from '../model/conversation.js';
import { forwarded } from '../model/replies.js';

/**
 * @param {import('./assembly.js').Needs<'ui' | 'store' | 'chat'>} page
 * @param {import('../model/types.js').Item} item
 * @param {string[]} keys of the conversations
 */
export async function forward({ ui, store, chat }, item, keys) {
  const { t, toast, explain } = ui;
  const { type, content } = forwarded(item, store.people.me.id);
  const conversations = keys.map(parseKey).map(({ kind, target }) => store.conversation(kind, target));

  toast(t('forward.busy'));
  const errors = await Promise.all(conversations.map(({ key }) => chat.sending.send(type, content, key)));
  const missed = conversations.filter((_, i) => errors[i]);
  if (!missed.length) return toast(t('forward.done'));

  // Each conversation shows its own reason, so the notice has one only if all agree.
  const reasons = [...new Set(errors.filter(Boolean).map(explain))];
  const names = t.list(missed.map((c) => fullName(store.people.peer(c))));
  toast(t('forward.failed', { names, why: reasons.length === 1 ? reasons[0] : '' }).trim());
}
