/**
 * A small copy of the store, which the page shows until the server has answered. Pure.
 *
 * Restored messages are marked as `cached`. The store drops them when it gets the same part from the server.
 */

import { usersIn } from './content.js';
import { hasMembers, KIND } from './conversation.js';
import { nextSeq } from './thread.js';

/** @typedef {import('./store.js').Store} Store */
/** @typedef {import('./types.js').Message} Message */

/** Snapshots of another format are ignored. */
const FORMAT = 1;
const CONVERSATIONS = 100;
/** Messages per conversation. */
const MESSAGES = 30;
/** Characters of all messages in threads, and of the content of a conversation's last message. */
const THREADS_SIZE = 400_000;
const LAST_SIZE = 1000;

/** @param {Store} store */
export function takeSnapshot(store) {
  const { people } = store;
  const listed = store.list().filter((c) => c.last && c.kind !== KIND.room).slice(0, CONVERSATIONS);
  const users = new Set(listed.flatMap((c) => [...(hasMembers(c) ? [] : [c.target]), ...(c.last ? usersIn(c.last) : [])]));
  let left = THREADS_SIZE;
  const conversations = listed.map((c) => {
    const messages = [];
    const thread = store.threads.get(c.key);
    for (const item of (thread && !thread.detached ? thread.items : []).filter((i) => i.state === 'sent' && !i.unfinished).slice(-MESSAGES).reverse()) {
      const message = { ...item, local: undefined, again: undefined, readers: undefined };
      const size = JSON.stringify(message).length;
      if (size > left) break;
      left -= size;
      messages.unshift(message);
      for (const user of usersIn(item)) users.add(user);
    }
    return { ...c, draft: '', last: c.last && shortened(c.last), messages, name: people.group(c.key)?.name };
  });
  return { format: FORMAT, me: people.me, people: [...users].map((id) => people.person(id)), conversations };
}

/** With as much content as the list shows. @param {Message} m */
function shortened(m) {
  if (JSON.stringify(m.content ?? null).length <= LAST_SIZE) return m;
  const { content, name, title, duration } = m.content;
  return { ...m, content: { content: typeof content === 'string' ? content.slice(0, 200) : '', name, title, duration } };
}

/**
 * @param {Store} store an empty one
 * @param {ReturnType<typeof takeSnapshot> | null} snapshot
 * @returns {boolean} whether the snapshot was usable
 */
export function restoreSnapshot(store, snapshot) {
  if (snapshot?.format !== FORMAT) return false;
  store.people.me = snapshot.me;
  store.people.remember(snapshot.people);
  for (const { messages, name, last, ...c } of snapshot.conversations) {
    Object.assign(store.conversation(c.kind, c.target), c, { last: last && { ...last, cached: true } });
    store.thread(c.key).items = messages.map((m) => ({ ...m, cached: true, seq: nextSeq() }));
    if (name) store.people.setGroup(c.key, { name });
  }
  return true;
}
