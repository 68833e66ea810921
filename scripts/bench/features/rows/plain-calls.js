/** The plain calls of the server API, by the methods of the packages. */

import { LARGE, PAGE, PARTNER } from '../fill.js';
import { ERASURE, LATE_CHECK, read, write } from './feature.js';

/** @typedef {import('../scene.js').Scene} Scene */

const MAX_MEMBERS_PER_CALL = 1000;

const IN_LARGE = { conversation: LARGE };
const MESSAGES = { page: 'messages' };
const CONVERSATIONS = { page: 'conversations' };
const NEW_USER = { prepare: (/** @type {Scene} */ s) => s.newUser() };

/** @param {Scene} s @param {object} [fields] @returns {Promise<object>} the fields that name the new message */
async function newMessage(s, fields = { text: s.text() }) {
  const { id } = await s.plain('messages/send', { ...IN_LARGE, from: s.me, ...fields });
  return { ...IN_LARGE, id };
}

/** @param {Scene} s */
const newPoll = (s) => newMessage(s, { poll: { question: 'When?', options: ['Monday', 'Friday'] } });
/** @param {Scene} s */
const newCard = (s) => newMessage(s, { text: 'At five?', card: { buttons: [{ id: 'yes', label: 'Yes' }] } });

/** @param {Scene} s @returns {Promise<object>} the fields that name the message of a new private chat */
async function newChat(s) {
  const place = { from: s.me, to: await s.newUser() };
  const { id } = await s.plain('messages/send', { ...place, text: s.text() });
  return { ...place, id };
}

/** @param {Scene} s @returns {Promise<string>} */
async function newConversation(s) {
  const { id } = await s.plain('conversations/put', { id: s.unique(), members: { [s.me]: 'write' } });
  return id;
}

/** @param {Scene} s @returns {Promise<string>} a conversation with as many members as the large group */
async function largeConversation(s) {
  const id = 'town';
  const users = s.site.users.slice(0, 2 * s.site.size);
  while (users.length > 0) {
    const roles = users.splice(0, MAX_MEMBERS_PER_CALL).map((user) => [user, 'write']);
    await s.plain('conversations/put', { id, members: Object.fromEntries(roles) });
  }
  return id;
}

/** @param {Scene} s @returns {Promise<string>} */
const newRoom = async (s) => (await s.plain('rooms/put', { id: s.unique() })).id;

// prettier-ignore
export const PLAIN_CALLS = [
  read('users/unread', (s) => ['users.unread', [s.me]], { check: (a) => a.total > 0, calls: 2 }),
  read('conversations/get: up to 1,000 members', (_, id) => ['conversations.get', [id]], { setUp: largeConversation, calls: 3 }),
  read('conversations/list', ['conversations.list', [], { limit: PAGE }], CONVERSATIONS),
  read('conversations/list: of a user', ['conversations.list', [], { user: PARTNER, limit: PAGE }], CONVERSATIONS),
  read('messages/list', ['messages.list', [], { ...IN_LARGE, limit: PAGE }], MESSAGES),
  read('messages/list: private', (s) => ['messages.list', [], { from: s.me, to: PARTNER, limit: PAGE }], MESSAGES),
  read('messages/list: replies', (s) => ['messages.list', [], { ...IN_LARGE, repliesTo: s.site.root, limit: PAGE }], MESSAGES),
  read('polls/get', (_, poll) => ['polls.get', [], poll], { setUp: newPoll }),
  read('pins/list', ['pins.list', [], IN_LARGE]),
  read('usage/get', ['usage', [], { month: new Date().toISOString().slice(0, 7) }]),

  write('users/put', (s) => ['users.put', [s.unique()], { name: 'Ann' }]),
  write('users/ban', (_, user) => ['users.ban', [user]], NEW_USER),
  write('users/signOut', (_, user) => ['users.signOut', [user]], { ...NEW_USER, calls: 3 }),
  write('users/erase', (_, user) => ['users.erase', [user]], { ...ERASURE, prepare: (s) => s.newWriter(100) }),
  write('conversations/put', (s) => ['conversations.put', [s.unique()], { members: { [s.me]: 'write', [PARTNER]: 'read' }, title: 'Order' }], { calls: 3 }),
  write('conversations/update: one more of many members', (s, id) => ['conversations.update', [id], { members: { [s.unique()]: 'write' } }], { setUp: largeConversation, calls: 3 }),
  write('conversations/remove', (_, id) => ['conversations.remove', [id]], { ...LATE_CHECK, prepare: newConversation }),
  write('messages/send', (s) => ['messages.send', [], { ...IN_LARGE, from: s.me, text: s.text(), key: s.unique() }]),
  write('messages/send: private', (s) => ['messages.send', [], { from: s.me, to: PARTNER, text: s.text() }]),
  write('messages/edit', (s, message) => ['messages.edit', [], { ...message, text: s.text() }], { prepare: (s) => newMessage(s) }),
  write('messages/delete', (_, message) => ['messages.delete', [], message], { prepare: (s) => newMessage(s) }),
  write('cards/close', (_, card) => ['cards.close', [], card], { prepare: newCard }),
  write('pins/add', (_, message) => ['pins.add', [], message], { prepare: newChat, calls: 3 }),
  write('rooms/put', (s) => ['rooms.put', [s.unique()], { slowMode: 10 }], { calls: 3 }),
  write('rooms/remove', (_, id) => ['rooms.remove', [id]], { prepare: newRoom, calls: 3 }),
  write('files/upload', (s) => ['files.upload', [s.text()], { from: s.me, name: 'note.txt' }], { calls: 3 }),
];
