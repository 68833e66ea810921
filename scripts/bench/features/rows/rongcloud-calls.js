/** RongCloud's calls of the server API. */

import { SIGNED_HTTP, ownSteps } from '../clients.js';
import { HOSTED, LARGE, OWNER, PAGE, PARTNER, PHOTOGRAPHER, ROOM, inParallel, textFields } from '../fill.js';
import { ERASURE, LATE_CHECK, read, write } from './feature.js';

/** @typedef {import('../scene.js').Scene} Scene */

const DAY_MS = 86_400_000;
const SPAMMERS = 50;

/** For a call that takes seconds. The packages do not change its work. */
const SLOW = { via: [SIGNED_HTTP] };
const NEW_USER = { prepare: (/** @type {Scene} */ s) => s.newUser() };
const GROUP_MESSAGE = {
  prepare: (/** @type {Scene} */ s) => s.publish('group', { fromUserId: s.me, toGroupId: LARGE }),
};

/** @param {Scene} s @param {object} to */
const text = (s, to) => ({ fromUserId: s.me, ...to, ...textFields(s.site) });

/** The fields that ask for the newest page of a history. @param {Scene} s @param {string} targetId */
function newestPage(s, targetId) {
  return { userId: s.me, targetId, startTime: Date.now(), endTime: Date.now() - DAY_MS, pageSize: PAGE };
}

/** @param {Scene} s @returns {Promise<string[]>} old members of the large group, each with a new message */
async function spammers(s) {
  const userId = s.site.users.slice(s.site.size, s.site.size + SPAMMERS);
  await inParallel(SPAMMERS, (n) => s.publish('group', { fromUserId: userId[n], toGroupId: LARGE }));
  return userId;
}

/** @param {Scene} s @returns {Promise<string>} */
async function newGroup(s) {
  const groupId = s.unique();
  await s.site.api('group/create', { groupId, groupName: 'New', userId: [s.me, PARTNER] });
  return groupId;
}

/** @param {Scene} s @param {string} userId @returns {Promise<unknown[]>} the messages of all pages */
async function exportMessages({ site }, userId) {
  const messages = [];
  let page = await site.api('user/export', { userId });
  while (page.pageToken) {
    page = await site.api('user/export', { userId, pageToken: page.pageToken });
    messages.push(...page.items);
  }
  return messages;
}

// prettier-ignore
export const RONGCLOUD_CALLS = [
  read('user/info', (s) => ['user/info', { userId: s.me }]),
  read('user/checkOnline', (s) => ['user/checkOnline', { userId: s.me }]),
  read('user/query', ['user/query', { pageSize: PAGE }], { page: 'users', calls: 3 }),
  read('user/profile/query', ['user/profile/query', { size: PAGE }], { page: 'userList', calls: 3 }),
  read('user/block/query', ['user/block/query', { size: PAGE }], { calls: 3 }),
  read('user/unread/query', (s) => ['user/unread/query', { userId: s.me }], { calls: 2 }),
  read('user/export: the account of a user with many groups', (s) => ['user/export', { userId: s.me }], { calls: 2 }),
  read('user/export: all pages of a user with 100 messages', exportMessages, { via: [ownSteps(SIGNED_HTTP.name)], setUp: (s) => s.newWriter(100), check: (a) => a.length === 100, calls: 2 }),
  read('user/group/query: all groups', (s) => ['user/group/query', { userId: s.me }], { calls: 2 }),
  read('friend/get', (s) => ['friend/get', { userId: s.me, size: PAGE }], { page: 'friendList' }),
  read('group/user/query: all members', ['group/user/query', { groupId: LARGE }], { calls: 2 }),
  read('entrust/group/query', ['entrust/group/query', { size: PAGE }], { page: 'groups', calls: 3 }),
  read('entrust/joined/group/query', (s) => ['entrust/joined/group/query', { userId: s.me, size: PAGE }], { page: 'groups', calls: 3 }),
  read('entrust/group/member/query', ['entrust/group/member/query', { groupId: HOSTED, size: PAGE }], { page: 'members', calls: 3 }),
  read('entrust/group/profile/query', ['entrust/group/profile/query', { groupIds: [HOSTED] }]),
  read('chatroom/get', ['chatroom/get', { chatroomId: ROOM }]),
  read('file/query', ['file/query', { userId: PHOTOGRAPHER, size: PAGE }], { page: 'files' }),
  read('v3/message/private/query', (s) => ['v3/message/private/query', newestPage(s, PARTNER)], { page: 'data' }),
  read('v3/message/group/query', (s) => ['v3/message/group/query', newestPage(s, LARGE)], { page: 'data' }),
  read('message/get', (s) => ['message/get', { userId: s.me, conversationType: 3, targetId: LARGE, messageUID: s.site.root }]),

  write('user/getToken', (s) => ['user/getToken', { userId: s.unique(), name: 'Ann' }]),
  write('user/refresh', (s) => ['user/refresh', { userId: s.me, name: s.unique() }]),
  write('user/block', (_, userId) => ['user/block', { userId, minute: 60 }], NEW_USER),
  write('user/blacklist/add', (s) => ['user/blacklist/add', { userId: s.me, blackUserId: s.unique() }]),
  write('user/deactivate', (_, userId) => ['user/deactivate', { userId }], { ...NEW_USER, ...ERASURE, ...SLOW }),
  write('user/erase: a user who has written nothing', (_, userId) => ['user/erase', { userId }], { ...NEW_USER, ...ERASURE, ...SLOW }),
  write('user/erase: a user with 100 messages', (_, userId) => ['user/erase', { userId }], { ...ERASURE, ...SLOW, prepare: (s) => s.newWriter(100) }),
  write('friend/add', (s, targetId) => ['friend/add', { userId: s.me, targetId, optType: 2 }], { ...NEW_USER, calls: 3 }),
  write('sensitiveword/add', (s) => ['sensitiveword/add', { word: `${s.unique()}word`, replaceWord: '*' }], { calls: 3 }),
  write('group/create', (s) => ['group/create', { groupId: s.unique(), groupName: 'New', userId: [s.me, PARTNER] }], { calls: 3 }),
  write('group/join', (s) => ['group/join', { groupId: LARGE, userId: s.unique() }], { calls: 3 }),
  write('group/quit', (_, userId) => ['group/quit', { groupId: LARGE, userId }], { prepare: (s) => s.newMember(LARGE), calls: 3 }),
  write('group/quit: 50 members with deleteMessages', (_, userId) => ['group/quit', { groupId: LARGE, userId, deleteMessages: 1 }], { ...LATE_CHECK, ...SLOW, prepare: spammers, check: (a) => a.deletedMessages >= SPAMMERS }),
  write('group/dismiss', (s, groupId) => ['group/dismiss', { groupId, userId: s.me }], { ...LATE_CHECK, ...SLOW, prepare: newGroup }),
  write('group/user/gag/add', (s) => ['group/user/gag/add', { groupId: LARGE, userId: s.unique(), minute: 60 }]),
  write('entrust/group/create', (s) => ['entrust/group/create', { groupId: s.unique(), name: 'New', owner: OWNER }], { calls: 3 }),
  write('chatroom/entry/set', (s) => ['chatroom/entry/set', { chatroomId: ROOM, userId: s.me, key: 'topic', value: s.unique() }]),
  write('conversation/top/set', (s) => ['conversation/top/set', { userId: s.me, conversationType: 1, targetId: s.stranger(), setTop: true }], { calls: 3 }),
  write('message/private/publish', (s) => ['message/private/publish', text(s, { toUserId: PARTNER })]),
  write('message/system/publish: 100 receivers', (s) => ['message/system/publish', text(s, { toUserId: s.site.users.slice(0, 100) })], { calls: 1 }),
  write('message/group/publish', (s) => ['message/group/publish', text(s, { toGroupId: LARGE })]),
  write('message/chatroom/publish', (s) => ['message/chatroom/publish', text(s, { toChatroomId: ROOM })]),
  write('message/recall', (s, { messageUID, sentTime }) => ['message/recall', { fromUserId: s.me, conversationType: 3, targetId: LARGE, messageUID, sentTime }], GROUP_MESSAGE),
  write('message/expansion/set', (s, { messageUID }) => ['message/expansion/set', { userId: s.me, conversationType: 3, targetId: LARGE, msgUID: messageUID, extraKeyVal: { a: 'b' } }], GROUP_MESSAGE),
];
