/** The requests of the client protocol for users, contacts, groups and notifications. */

import { newId } from '../../../../tests/services/support/wire.js';
import { POLLING, WEBSOCKET } from '../clients.js';
import { HOSTED, LARGE, OWNER, PAGE, PARTNER, inParallel, times } from '../fill.js';
import { read, write } from './feature.js';

/** @typedef {import('../scene.js').Scene} Scene */

const BLOCKED_USERS = 15;

const USERS = { page: 'users' };
const NEW_USER = { prepare: (/** @type {Scene} */ s) => s.newUser() };
const NEW_MEMBER = { prepare: (/** @type {Scene} */ s) => s.newMember(HOSTED) };

/** @param {Scene} s */
const someUsers = (s) => s.site.users.slice(0, PAGE);

/** @param {Scene} s @returns {Promise<string>} */
async function newFriend(s) {
  const targetId = await s.newUser();
  await s.site.api('friend/add', { userId: s.me, targetId, optType: 2 });
  return targetId;
}

/** Lets a new user ask for friendship. @param {Scene} s */
async function addRequest(s) {
  await s.site.api('friend/add', { userId: await s.newUser(), targetId: s.me, optType: 1 });
}

/** @param {Scene} s @returns {Promise<string>} the id of a new request */
async function newRequest(s) {
  await addRequest(s);
  return (await s.ask({ t: 'requests', limit: 1 })).requests[0].id;
}

/** @param {Scene} s @returns {Promise<object>} */
async function newDiscussion(s) {
  const { target } = await s.ask({ t: 'group_create', id: newId(), name: 'Trip', users: [PARTNER] });
  return { kind: 2, target };
}

/** The next request of a user who blocks the same users, unblocks them, and so on. @param {Scene} s */
function nextBlock(s) {
  const count = s.site.count('block');
  const t = Math.floor(count / BLOCKED_USERS) % 2 === 0 ? 'block' : 'unblock';
  return { t, user: s.site.users[count % BLOCKED_USERS] };
}

/** Makes 1.2 times as many such requests as the size. @param {Scene} s */
async function blockOften(s) {
  for (let count = 0; count < 1.2 * s.site.size; count += BLOCKED_USERS)
    await Promise.all(times(BLOCKED_USERS, () => s.client.call(nextBlock(s))));
}

// prettier-ignore
export const PEOPLE_FRAMES = [
  read('profile: a cheap request of a user with many groups', { t: 'profile' }),
  read('users', (s) => ({ t: 'users', ids: someUsers(s) }), USERS),
  read('watch', (s) => ({ t: 'watch', users: someUsers(s) }), { via: [WEBSOCKET, POLLING] }),
  read('find', { t: 'find', text: 'name', limit: PAGE }, USERS),
  read('find: without a match', { t: 'find', text: 'nobody at all' }, { calls: 3 }),
  read('card', (s) => ({ t: 'card', user: s.site.users[0] })),
  read('contacts', { t: 'contacts', limit: PAGE }, USERS),
  read('directory', { t: 'directory', limit: PAGE }, USERS),
  read('directory: without a match', { t: 'directory', text: 'nobody at all' }, { calls: 3 }),
  read('friend_remarks', { t: 'friend_remarks' }),
  read('requests', { t: 'requests', limit: PAGE }, { page: 'requests', setUp: (s) => inParallel(PAGE, () => addRequest(s)) }),
  read('blocks', { t: 'blocks' }),
  read('groups', { t: 'groups', limit: PAGE }, { page: 'groups' }),
  read('members', { t: 'members', kind: 3, target: LARGE, limit: PAGE }, USERS),
  read('hosted', { t: 'hosted', target: HOSTED }),
  read('hosted_groups', { t: 'hosted_groups', limit: PAGE }, { page: 'groups' }),
  read('hosted_members', { t: 'hosted_members', target: HOSTED, limit: PAGE }, { page: 'members' }),

  write('profile_set', (s) => ({ t: 'profile_set', name: s.unique() })),
  write('card_set', (s) => ({ t: 'card_set', set: { location: s.unique() } })),
  write('block', (s) => ({ t: 'block', user: s.stranger() }), { user: 'cautious' }),
  write('block and unblock: the same 15 users, after many such requests', nextBlock, { via: [WEBSOCKET], user: 'undecided', setUp: blockOften, calls: 2 * BLOCKED_USERS }),
  write('friend_add', (_, user) => ({ t: 'friend_add', user }), NEW_USER),
  write('request_answer', (_, request) => ({ t: 'request_answer', request, accept: true }), { prepare: newRequest, calls: 3 }),
  write('friend_set', (s) => ({ t: 'friend_set', user: s.site.users[0], set: { remark: s.unique() } })),
  write('friend_remove', (_, user) => ({ t: 'friend_remove', users: [user] }), { prepare: newFriend }),
  write('push_register', (_, subscription) => subscription.frame(), { user: 'subscriber', prepare: (s) => s.subscribe(), calls: 2 }),

  write('group_create', () => ({ t: 'group_create', id: newId(), name: 'Trip', users: [PARTNER] }), { calls: 3 }),
  write('group_add', (s, discussion) => ({ t: 'group_add', ...discussion, users: [s.stranger()] }), { setUp: newDiscussion }),
  write('hosted_create', () => ({ t: 'hosted_create', id: newId(), name: 'Club', users: [PARTNER] }), { calls: 3 }),
  write('hosted_invite', (_, user) => ({ t: 'hosted_invite', target: HOSTED, users: [user] }), { ...NEW_USER, user: OWNER, calls: 3 }),
  write('hosted_remove', (_, user) => ({ t: 'hosted_remove', target: HOSTED, users: [user] }), { ...NEW_MEMBER, user: OWNER, calls: 3 }),
  write('hosted_set', (s) => ({ t: 'hosted_set', target: HOSTED, set: { announcement: s.text() } }), { user: OWNER, calls: 3 }),
  write('hosted_member_set', (s) => ({ t: 'hosted_member_set', target: HOSTED, set: { nickname: s.unique() } })),
];
