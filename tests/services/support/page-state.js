/** A chat page without a browser: its services with the real SDK, and what its views would show. */

import { Hongyan } from '../../../sdk/js/hongyan.js';
import { memoryStorage } from '../../../sdk/js/storage.js';
import { announcesChange, hasMembers, parseKey } from '../../../web/model/conversation.js';
import { Store } from '../../../web/model/store.js';
import { logIn, servicesOf } from '../../../web/test/support/services.js';
import { QUICK } from '../../support/sdk-client.js';
import { TestWebSocket } from '../../support/websocket.js';

/** A client whose network a test can take away. */
export function deviceOf(node, device, storage = memoryStorage()) {
  let socket;
  let isCut = false;
  class Line extends TestWebSocket {
    opened() {
      socket = this;
      if (isCut) this.terminate();
    }
  }
  const client = new Hongyan({ url: node.url, WebSocket: Line, device, storage, times: QUICK, transports: ['ws'] });
  client.cut = (cut) => {
    isCut = cut;
    if (cut) socket.terminate();
  };
  return client;
}

/** Loads a page as web/chat/assembly.js does. It makes no pauses between requests. `open` is the key of a conversation. */
export async function loadPage(client, token, open = '') {
  const page = servicesOf(client, new Store(), { pace: 0 });
  await logIn(page.chat, token);
  await Promise.all([page.names.loadGroups(), page.profile.load()]);
  if (open) openIn(page, open);

  page.close = () => {
    page.stop();
    return client.disconnect();
  };
  return page;
}

export function openIn({ store, chat }, key) {
  const { kind, target } = parseKey(key);
  chat.open(store.conversation(kind, target).key);
}

function messageView(m, people) {
  if (!m || m.delete) return null;
  const reactions = (m.reactions ?? []).map(({ emoji, users }) => `${emoji} ${users.toSorted()}`).sort();
  const body = m.recalled ? 'recalled' : { content: m.content, isEdited: Boolean(m.edited), reactions };
  return { id: m.id, from: people.name(m.from), body };
}

function rowView(c, { people }) {
  const { key, unread, mention, dnd, pinned } = c;
  const isFormer = people.isFormer(c);
  // An open page keeps the name of a former group, which the node no longer tells.
  const { name, about } = isFormer ? {} : people.peer(c);
  const partner = people.partner(c);
  const isRead = !hasMembers(c) && c.last?.mine && c.last.id <= c.peerRead;
  const last = messageView(c.last, people);
  const [subject, isOnline] = [people.subject(key), people.isOnline(partner)];
  return { key, name, about, subject, partner, isOnline, isFormer, unread, mention, dnd, pinned, isRead, last };
}

/**
 * What the user sees, as plain data. The thread has the newest `messages`, because a page keeps more than a reload
 * loads.
 */
export function viewOf({ store }, messages) {
  const { people, open } = store;
  const c = store.conversations.get(open);
  const group = c && !people.isFormer(c) && people.group(open);
  const hasEnded = (one) => people.isFormer(one) && one.last && announcesChange(one.last);
  const thread = store.threads.get(open);
  return {
    me: people.me,
    unread: store.unread,
    blocked: [...people.blocked].sort(),
    groups: people.groupKeys().sort(),
    // Two rows do not depend on the node's list: that of the open conversation, and that with the notice of a
    // membership's end.
    list: store
      .list()
      .filter((one) => (one.last && !one.isUnlisted) || !(one === c || hasEnded(one)))
      .map((one) => rowView(one, store)),
    members: group ? { total: group.total, users: group.users } : null,
    thread: thread && {
      loaded: thread.loaded,
      items: thread.items.slice(-messages).map((m) => messageView(m, people)),
    },
  };
}
