/** The operations of the console. */

import { HOSTED, LARGE, PAGE, PARTNER, ROOM } from '../fill.js';
import { ERASURE, read, write } from './feature.js';

/** @typedef {import('../scene.js').Scene} Scene */

const NEW_USER = { prepare: (/** @type {Scene} */ s) => s.newUser() };
const FEW = { calls: 3 };
const FOUND = { ...FEW, check: (/** @type {any} */ a) => a.messages.length > 0 };

/** @param {Scene} s @returns {Promise<object>} the fields that name a new message of the large group */
async function newMessage(s) {
  const { messageUID } = await s.publish('group', { fromUserId: s.me, toGroupId: LARGE });
  return { id: messageUID, kind: 'group', from: s.me, to: LARGE };
}

/** Reports a page of messages. @param {Scene} s */
async function addReports(s) {
  const reporter = await s.newUser();
  for (let n = 0; n < PAGE; n++) {
    const target = s.stranger();
    const { messageUID } = await s.publish('private', { fromUserId: target, toUserId: reporter });
    await s.ask({ t: 'report', kind: 1, target, id: messageUID, reason: 'spam' }, reporter);
  }
}

// prettier-ignore
export const OPERATIONS = [
  read('session', ['session']),
  read('overview', ['overview']),
  read('history', ['history', { hours: 24 }]),
  read('apps.show', ['apps.show']),
  read('usage.get', ['usage.get', { month: new Date().toISOString().slice(0, 7) }]),
  read('users.list', ['users.list', { limit: PAGE }], { page: 'users' }),
  read('users.list: by name', ['users.list', { text: 'Name', limit: PAGE }], { ...FEW, page: 'users' }),
  read('users.list: without a match', ['users.list', { text: 'nobody at all' }], FEW),
  read('users.list: removed', ['users.list', { state: 'removed' }], FEW),
  read('users.show', (s) => ['users.show', { user: s.me }], FEW),
  read('users.friends', (s) => ['users.friends', { user: s.me, limit: PAGE }], { page: 'users' }),
  read('users.export', (s) => ['users.export', { user: s.me }], FEW),
  read('groups.list', ['groups.list', { limit: PAGE }], { page: 'groups' }),
  read('groups.list: of a user', (s) => ['groups.list', { user: s.me, limit: PAGE }], { ...FEW, page: 'groups' }),
  read('groups.list: without a match', ['groups.list', { text: 'nothing at all' }], FEW),
  read('groups.show', ['groups.show', { group: LARGE, limit: PAGE }], { page: 'members' }),
  read('groups.show: hosted', ['groups.show', { group: HOSTED, limit: PAGE }], { page: 'members' }),
  read('rooms.list', ['rooms.list', { limit: PAGE }], { page: 'rooms' }),
  read('rooms.show', ['rooms.show', { room: ROOM }]),
  read('rooms.messages', ['rooms.messages', { room: ROOM, limit: PAGE }], { page: 'messages' }),
  read('reports.list', ['reports.list', { limit: PAGE }], { page: 'cases', setUp: addReports }),
  read('messages.find: by sender', (s) => ['messages.find', { from: s.site.users[0] }], FOUND),
  read('messages.find: by sender and receiver', (s) => ['messages.find', { from: PARTNER, to: s.me }], FOUND),
  read('messages.find: by sender in the large group', (s) => ['messages.find', { from: s.me, to: LARGE }], { ...FOUND, setUp: newMessage }),
  read('messages.why', (_, message) => ['messages.why', message], { ...FEW, setUp: newMessage }),
  read('messages.content', (_, message) => ['messages.content', message], { setUp: newMessage }),
  read('audit.list', ['audit.list', { limit: 5 }], { page: 'entries', pageSize: 5 }),
  read('audit.list: without a match', ['audit.list', { text: 'nothing at all' }], FEW),
  read('words.list', ['words.list']),

  write('users.invite', (s) => ['users.invite', { users: [{ id: s.unique() }], url: s.site.node.url }], FEW),
  write('users.ban', (_, user) => ['users.ban', { user }], NEW_USER),
  write('users.sign-out', (_, user) => ['users.sign-out', { user }], { ...NEW_USER, ...FEW }),
  write('users.remove', (_, user) => ['users.remove', { user }], { ...NEW_USER, ...FEW }),
  write('users.erase', (_, user) => ['users.erase', { user }], { ...ERASURE, prepare: (s) => s.newWriter(100) }),
  write('groups.add', (_, user) => ['groups.add', { group: LARGE, users: [user] }], { ...NEW_USER, ...FEW }),
  write('groups.remove', (_, user) => ['groups.remove', { group: LARGE, users: [user] }], { ...FEW, prepare: (s) => s.newMember(LARGE) }),
  write('groups.mute', (_, user) => ['groups.mute', { group: LARGE, user, seconds: 60 }], { ...FEW, prepare: (s) => s.newMember(LARGE) }),
  write('rooms.ban', (_, user) => ['rooms.ban', { room: ROOM, user, seconds: 60 }], NEW_USER),
  write('messages.recall', (_, message) => ['messages.recall', message], { prepare: newMessage }),
  write('messages.send', (s) => ['messages.send', { from: PARTNER, to: [s.me], text: s.text() }]),
];
