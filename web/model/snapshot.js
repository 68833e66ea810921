/**
 * A small copy of the store, which the page shows until the server has answered. Pure.
 *
 * Restored messages are marked as `cached`. The store drops them when it gets the same part from the server.
 */

import { classOf } from './classes.js';
import { isShown, usersIn } from './content.js';
import { hasMembers, KIND } from './conversation.js';
import { abridged, beginning, objectOf } from './fields.js';
import { nextSeq } from './thread.js';

/** @typedef {import('./store.js').Store} Store */
/** @typedef {import('./types.js').Message} Message */

/** Snapshots of another format are ignored. So are those without `hasAudiences`, which hide who may see a message. */
const FORMAT = 1;
const MAX_CONVERSATIONS = 100;
/** Messages per conversation. */
export const MAX_MESSAGES = 30;
/** Characters of all messages in threads, and of the content of a conversation's last message. */
const THREADS_SIZE = 400_000;
const LAST_SIZE = 1000;
/** Characters of all names and addresses of pictures. */
const PEOPLE_SIZE = 200_000;
/**
 * Spread over a message, this drops the fields that a snapshot does not need. Some can be as large as their sender
 * likes.
 */
const UNUSED = {
  expansion: undefined,
  push: undefined,
  options: undefined,
  local: undefined,
  again: undefined,
  readers: undefined,
};

/** @template {Message} M @param {M} m */
const withoutUnused = (m) => ({ ...m, ...UNUSED, expansion: classOf(m)?.hasState && m.expansion });

/**
 * Copies the top of the list without chatrooms, the newest messages of these conversations, and the names of the users
 * in them. The conversations share `THREADS_SIZE`, in the order of the list.
 *
 * @param {Store} store
 */
export function takeSnapshot(store) {
  const { people } = store;
  const listed = store
    .list()
    .filter((c) => c.last && c.kind !== KIND.room)
    .slice(0, MAX_CONVERSATIONS);
  const users = new Set([
    ...listed.map((c) => (hasMembers(c) ? people.partner(c) : c.target)).filter(Boolean),
    ...listed.flatMap((c) => people.group(c.key)?.writers ?? []),
    ...listed.flatMap((c) => (c.last ? usersIn(c.last) : [])),
  ]);

  let left = THREADS_SIZE;
  /** The newest messages of a conversation that still fit. Adds the users in them to `users`. @param {string} key */
  function takeMessages(key) {
    const thread = store.threads.get(key);
    // A detached thread shows an older part of the history.
    if (!thread || thread.detached) return [];

    const newest = thread.items.filter((item) => item.state === 'sent' && !item.unfinished).slice(-MAX_MESSAGES);
    const messages = [];
    for (const item of newest.reverse()) {
      const message = withoutUnused(item);
      const size = sizeOf(message);
      if (size > left) break;
      left -= size;
      messages.unshift(message);
      for (const user of usersIn(item)) users.add(user);
    }
    return messages;
  }

  const conversations = listed.map((c) => {
    const messages = takeMessages(c.key);
    const { name, portrait, remark, subject, peer, role, writers } = people.group(c.key) ?? {};
    return {
      ...c,
      draft: '',
      restriction: undefined,
      pins: undefined,
      mayPin: undefined,
      last: c.last && shortened(c.last),
      messages,
      name,
      portrait,
      remark,
      peer,
      role,
      writers,
      // The subject is what a group is about, such as an article. The list shows only its title.
      subject: subject && { title: subject.title },
    };
  });

  const remarks = [...users]
    .filter((id) => people.remark(id))
    .map((id) => /** @type {[string, string]} */ ([id, people.remark(id)]));
  const blocked = [...users].filter((id) => people.blocked.has(id));
  return {
    format: FORMAT,
    hasAudiences: true,
    me: people.me,
    people: named(users, people),
    remarks,
    blocked,
    conversations,
  };
}

/** Characters of JSON; Infinity if the value is nested too deeply to be stored. @param {unknown} value */
function sizeOf(value) {
  try {
    return JSON.stringify(value).length;
  } catch {
    return Infinity;
  }
}

/**
 * The first users that fit, of those with a name or a picture.
 * @param {Set<string>} users
 * @param {Store['people']} people
 */
function named(users, people) {
  let left = PEOPLE_SIZE;
  const all = [...users].map((id) => people.own(id)).filter(({ id, name, portrait }) => name !== id || portrait);
  return all.filter((person) => (left -= sizeOf(person)) >= 0);
}

/** The last message of a conversation, reduced to what the list shows. @param {Message} m */
function shortened(m) {
  // One receiver is enough to mark a message for some members.
  const last = { ...withoutUnused(m), reactions: undefined, to_users: m.to_users?.slice(0, 1) };
  if (sizeOf(m.content ?? null) <= LAST_SIZE) return last;
  const { content, name, title, duration, format, caption } =
    typeof m.content === 'string' ? objectOf({ content: m.content }) : objectOf(m.content);
  return {
    ...last,
    content: abridged(
      { content: typeof content === 'string' ? beginning(content, 200) : '', name, title, duration, format, caption },
      LAST_SIZE,
    ),
  };
}

/**
 * @param {Store} store an empty one
 * @param {ReturnType<typeof takeSnapshot> | null} snapshot
 * @returns {boolean} whether the snapshot was usable
 */
export function restoreSnapshot(store, snapshot) {
  if (snapshot?.format !== FORMAT || !snapshot.hasAudiences) return false;
  store.people.me = snapshot.me;
  store.people.remember(snapshot.people);
  store.people.setRemarks(new Map(snapshot.remarks));
  store.people.setBlocks(snapshot.blocked ?? []);

  for (const { messages, name, portrait, remark, subject, peer, role, writers, last, ...c } of snapshot.conversations) {
    Object.assign(store.conversation(c.kind, c.target), c, { last: last && { ...last, cached: true } });
    store.thread(c.key).items = messages.map((m) => ({ ...m, cached: true, seq: nextSeq() }));
    if (name || peer || role) store.people.setGroup(c.key, { name, portrait, remark, subject, peer, role, writers });
  }
  return true;
}

/**
 * Replaces the restored messages of a conversation, if it still has any. The new ones count as `cached`, too, because
 * nothing keeps a closed conversation complete.
 * @param {Store} store
 * @param {string} key
 * @param {Message[]} messages from the server, oldest first
 */
export function replaceCached(store, key, messages) {
  const thread = store.thread(key);
  if (!thread.items.some((item) => item.cached)) return;

  const others = thread.items.filter((item) => !item.cached);
  const added = messages.filter((m) => isShown(m) && !others.some((item) => item.id === m.id));
  thread.items = [
    ...added.map((m) => ({ ...m, state: /** @type {const} */ ('sent'), cached: true, seq: nextSeq() })),
    ...others,
  ];
  store.setLoading(key, thread.loading); // tells the views
}
