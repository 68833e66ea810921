/** The requests of the client protocol for messages, conversations, chatrooms and calls. */

import { newId, say } from '../../../../tests/services/support/wire.js';
import { POLLING, WEBSOCKET } from '../clients.js';
import { COMMON_WORD, LARGE, OWNER, PAGE, PARTNER, ROOM } from '../fill.js';
import { read, write } from './feature.js';

/** @typedef {import('../scene.js').Scene} Scene */

const PRIVATE = { kind: 1, target: PARTNER };
const SMALL_GROUP = { kind: 3, target: 'group1' };
const LARGE_GROUP = { kind: 3, target: LARGE };
const CHATROOM = { kind: 4, target: ROOM };

const IN_SESSION = { via: [WEBSOCKET, POLLING] };
const MESSAGES = { page: 'messages' };
const IN_ROOM = { ...IN_SESSION, setUp: (/** @type {Scene} */ s) => s.client.call({ t: 'room_join', target: ROOM }) };
const OWN_MESSAGE = { prepare: (/** @type {Scene} */ s) => s.send(LARGE_GROUP) };
const NEW_USER = { prepare: (/** @type {Scene} */ s) => s.newUser() };

/** A private chat with one unread message. */
const NEW_CHAT = {
  async prepare(/** @type {Scene} */ s) {
    const target = s.stranger();
    const { messageUID } = await s.publish('private', { fromUserId: target, toUserId: s.me });
    return { kind: 1, target, id: messageUID };
  },
};

/** A call that rings. */
const CALL = {
  ...IN_SESSION,
  calls: 3,
  async prepare(/** @type {Scene} */ s) {
    const place = { kind: 1, target: await s.newUser() };
    const { message } = await s.client.call({ t: 'call', ...place, id: newId() });
    return { ...place, id: message.id };
  },
};

/** @param {Scene} s @returns {Promise<string>} a user who is registered for notifications */
async function subscriber(s) {
  const user = await s.newUser();
  await s.ask((await s.subscribe()).frame(), user);
  return user;
}

/** @param {Scene} s @returns {Promise<object>} a private chat with a page of pinned messages */
async function chatWithPins(s) {
  const place = { kind: 1, target: await s.newUser() };
  for (let n = 0; n < PAGE; n++) await s.ask({ t: 'pin_message', ...(await s.send(place)), on: true });
  return place;
}

// prettier-ignore
export const MESSAGE_FRAMES = [
  read('ping', { t: 'ping' }, IN_SESSION),
  read('conversations', { t: 'conversations', limit: PAGE }, { page: 'conversations', calls: 3 }),
  read('conversation', { t: 'conversation', ...LARGE_GROUP }, { check: (a) => a.conversation }),
  read('unread: the badge of a user with many groups', { t: 'unread', muted: false }, { check: (a) => a.unread > 0, calls: 2 }),
  read('unread: the same without unread messages', { t: 'unread', muted: false }, { user: OWNER, check: (a) => a.unread === 0, calls: 2 }),
  read('history: private', { t: 'history', ...PRIVATE, limit: PAGE }, MESSAGES),
  read('history: large group', { t: 'history', ...LARGE_GROUP, limit: PAGE }, MESSAGES),
  read('history: with counts of replies', { t: 'history', ...LARGE_GROUP, limit: PAGE, replies: true }, { ...MESSAGES, check: (a) => a.replies }),
  read('history: chatroom', { t: 'history', ...CHATROOM, limit: PAGE }, MESSAGES),
  read('replies', (s) => ({ t: 'replies', ...LARGE_GROUP, id: s.site.root, limit: PAGE }), MESSAGES),
  read('reply_counts', (s) => ({ t: 'reply_counts', ...LARGE_GROUP, ids: [s.site.root] })),
  read('search: a common word', { t: 'search', text: COMMON_WORD, limit: PAGE }, { ...MESSAGES, calls: 3 }),
  read('search: in the large group', { t: 'search', ...LARGE_GROUP, text: COMMON_WORD, limit: PAGE }, { ...MESSAGES, calls: 3 }),
  read('search: without a match', { t: 'search', text: 'nowhere written' }, { check: (a) => !a.more, calls: 3 }),
  read('pinned_messages', (_, place) => ({ t: 'pinned_messages', ...place }), { ...MESSAGES, setUp: chatWithPins }),
  read('readers', (_, message) => ({ t: 'readers', ...message }), { setUp: (s) => s.send(SMALL_GROUP) }),
  read('permission', { t: 'permission', ...LARGE_GROUP }),
  read('room_info', { t: 'room_info', target: ROOM }, IN_ROOM),
  read('call_get', (_, call) => ({ t: 'call_get', ...call }), CALL),

  write('send: private', (s) => say(PRIVATE, s.text())),
  write('send: first to a user', (s, target) => say({ kind: 1, target }, s.text()), NEW_USER),
  write('send: with a notification', (s, target) => say({ kind: 1, target }, s.text()), { prepare: subscriber, calls: 3 }),
  write('send: small group', (s) => say(SMALL_GROUP, s.text())),
  write('send: large group', (s) => say(LARGE_GROUP, s.text())),
  write('send: mention of all', () => say(LARGE_GROUP, '', { mentioned: true, content: { content: '@all', mentionedInfo: { type: 1 } } })),
  write('send: chatroom', (s) => say(CHATROOM, s.text()), IN_ROOM),
  write('send: typing', () => say(PRIVATE, '', { type: 'RC:TypSts' }), { lag: 0 }),
  write('piece', (s, id) => ({ ...say(PRIVATE, ''), t: 'piece', id, seq: s.site.count(id) + 1, text: 'word ' }), { ...IN_SESSION, setUp: () => newId() }),
  write('edit', (s, message) => ({ t: 'edit', ...message, content: { content: s.text() } }), OWN_MESSAGE),
  write('react', (_, message) => ({ t: 'react', ...message, emoji: '👍' }), OWN_MESSAGE),
  write('expand', (_, message) => ({ t: 'expand', ...message, expansion: { a: 'b' } }), OWN_MESSAGE),
  write('recall', (_, message) => ({ t: 'recall', ...message }), OWN_MESSAGE),
  write('pin_message', (_, chat) => ({ t: 'pin_message', ...chat, on: true }), NEW_CHAT),
  write('hide', (_, chat) => ({ t: 'hide', ...chat }), NEW_CHAT),
  write('clear', (_, chat) => ({ t: 'clear', ...chat }), NEW_CHAT),
  write('read', (_, chat) => ({ t: 'read', ...chat }), NEW_CHAT),
  write('remove', (_, chat) => ({ t: 'remove', ...chat }), NEW_CHAT),
  write('mark_unread', (_, chat) => ({ t: 'mark_unread', ...chat }), NEW_CHAT),
  write('setting', (s) => ({ t: 'setting', kind: 1, target: s.stranger(), dnd: true })),
  write('report', (_, chat) => ({ t: 'report', ...chat, reason: 'spam' }), { ...NEW_CHAT, calls: 3 }),

  write('room_join', (_, target) => ({ t: 'room_join', target }), { ...IN_SESSION, calls: 4, prepare: (s) => `room${s.site.count('room') % PAGE}` }),
  write('room_set', (s) => ({ t: 'room_set', target: ROOM, key: 'mic', value: s.unique(), force: true }), IN_ROOM),

  write('call', (_, target) => ({ t: 'call', kind: 1, target, id: newId() }), { ...IN_SESSION, ...NEW_USER, calls: 3 }),
  write('call: large group', () => ({ t: 'call', ...LARGE_GROUP, id: newId(), ring: [] }), { ...IN_SESSION, calls: 2 }),
  write('call_end', (_, call) => ({ t: 'call_end', ...call, reason: 'hangup' }), CALL),
];
