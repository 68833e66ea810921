/** The rows for accounts, profiles, blocks and friends. `effects.js` describes their fields. */

import { IMPORT, NO_OPERATOR, because } from './differences.js';
import {
  DISCUSSION,
  GROUP,
  REMOVE_BO,
  api,
  command,
  create,
  frame,
  hosted,
  imported,
  operation,
  operator,
  plainCall,
  say,
} from './steps.js';

const BO = { userId: 'bo' };
const PAIR = { userId: 'bo', targetId: 'cy' };
const BAN = api('user/block', { ...BO, minute: 60 });
const BEFRIEND = api('friend/add', { ...PAIR, optType: 2 });
const BO_OWNS = [...create.hosted('bo', 'cy'), hosted('ann', 'transfer', { user: 'bo' })];
const BO_IS_ADMIN = [
  ...create.discussion('bo'),
  frame('ann', 'group_add', { ...DISCUSSION, users: ['cy'] }),
  frame('ann', 'group_remove', { ...DISCUSSION, users: ['ann'] }),
];

const isKicked = ({ clients }) => clients.bo.frames.some(({ t }) => t === 'kick');
/** Erased messages are hidden at once, but count as unread until the node has swept its log. */
const isSwept = async ({ scene }) => (await scene.run(frame('cy', 'unread'))).unread === 0;
const readCard = async (scene) => {
  const { card } = await scene.run(frame('bo', 'card', { user: 'bo' }));
  return { location: card.profile.location, adding: card.adding };
};
const blocks = (t, verb) => [
  frame('cy', t, { user: 'bo' }),
  ...['blacklist', 'blocklist'].map((list) => api(`user/${list}/${verb}`, { userId: 'cy', blackUserId: 'bo' })),
];
const friendRequests = [
  frame('cy', 'friend_add', { user: 'bo' }),
  api('friend/add', { userId: 'cy', targetId: 'bo', optType: 1 }).but(NO_OPERATOR),
];
const remarks = (remark) => [
  frame('bo', 'friend_set', { user: 'cy', set: { remark } }),
  api('friend/profile/set', { ...PAIR, remarkName: remark }),
];

export const USERS = [
  {
    action: 'register a user',
    ways: [
      api('user/getToken', { userId: 'di', name: 'Diana' }),
      plainCall('users/put', { id: 'di', name: 'Diana' }),
      operation('users.invite', { users: [{ id: 'di', name: 'Diana' }] }),
      command('invite', '--user di --name Diana'),
      command('token', '--user di --name Diana'),
      imported('users', { userId: 'di', name: 'Diana' }),
    ],
    effects: { userNames: 'bo Diana' },
    audit: { 'users.invite': 'users.invite users=di', invite: 'users.invite user=di', token: 'tokens.create user=di' },
  },
  {
    action: 'rename a user',
    ways: [
      frame('bo', 'profile_set', { name: 'Robert' }),
      api('user/profile/set', { ...BO, userProfile: { name: 'Robert' } }).but(NO_OPERATOR),
      api('user/refresh', { ...BO, name: 'Robert' }).but(NO_OPERATOR),
      api('user/getToken', { ...BO, name: 'Robert' }).but(NO_OPERATOR),
      plainCall('users/put', { id: 'bo', name: 'Robert' }).but(NO_OPERATOR),
    ],
    effects: { userNames: 'Robert', events: ['profile.changed bo by bo'] },
  },
  {
    action: 'change a profile',
    read: readCard,
    ways: [
      frame('bo', 'card_set', { set: { location: 'Rome' } }),
      api('user/profile/set', { ...BO, userProfile: { location: 'Rome' } }).but(NO_OPERATOR),
      imported('profiles', { ...BO, userProfile: '{"location":"Rome"}' }).but(...IMPORT),
    ],
    effects: { location: 'Rome', events: ['profile.changed bo by bo'] },
  },
  {
    action: 'choose who can add a user',
    read: readCard,
    ways: [
      frame('bo', 'card_set', { set: { adding: 'nobody' } }),
      api('friend/permission/set', { userIds: 'bo', permissionType: 3 }),
    ],
    effects: { adding: 'nobody' },
  },
  {
    action: 'ban a user',
    given: BO_OWNS,
    ways: [BAN, plainCall('users/ban', { id: 'bo' }), ...operator('ban')],
    until: isKicked,
    effects: { admission: 'banned', frames: { kick: 'bo' } },
    audit: 'users.ban user=bo',
  },
  {
    action: 'lift a ban',
    given: [BAN],
    ways: [api('user/unblock', BO), plainCall('users/unban', { id: 'bo' }), ...operator('unban')],
    effects: { admission: 'welcome' },
    audit: 'users.unban user=bo',
  },
  {
    action: "reset a user's name and picture",
    given: [api('user/refresh', { ...BO, name: 'Rude' })],
    ways: [plainCall('users/put', { id: 'bo', name: null, picture: null }), ...operator('reset-profile')],
    effects: { userNames: '', events: ['profile.changed bo'] },
    audit: 'users.reset-profile user=bo',
  },
  {
    action: 'sign a user out',
    ways: [plainCall('users/signOut', { id: 'bo' }), ...operator('sign-out')],
    until: isKicked,
    effects: { admission: 'token_expired', frames: { kick: 'bo' } },
    audit: 'users.sign-out user=bo',
  },
  {
    action: 'remove the owner of a group from the app',
    given: BO_OWNS,
    ways: operator('remove'),
    until: isKicked,
    effects: { admission: 'token_expired', owner: 'ann', frames: { kick: 'bo', 'changed group': 'cy' } },
    audit: 'users.remove user=bo',
  },
  {
    action: 'remove the admin of a discussion from the app',
    kind: 2,
    given: BO_IS_ADMIN,
    ways: operator('remove'),
    until: isKicked,
    effects: { admission: 'token_expired', owner: 'cy', frames: { kick: 'bo', group_changed: 'cy' } },
    audit: 'users.remove user=bo',
  },
  {
    action: 'restore a user',
    given: [...BO_OWNS, REMOVE_BO],
    ways: operator('restore'),
    effects: { owner: 'bo', frames: { 'changed group': 'cy' } },
    audit: 'users.restore user=bo',
  },
  {
    action: 'erase a user',
    given: [
      ...BO_OWNS,
      BEFRIEND,
      say('bo', GROUP, 'hello'),
      hosted('bo', 'set', { set: { name: 'Choir', announcement: 'Friday' } }),
    ],
    ways: [
      api('user/erase', BO),
      api('user/delusers', BO),
      plainCall('users/erase', { id: 'bo' }),
      api('user/deactivate', BO).but(
        because('server-api.md', 'The id is refused until `user/reactivate`', { admission: 'banned' }),
      ),
      ...operator('erase', '--yes'),
    ],
    until: isSwept,
    effects: {
      admission: 'token_expired',
      userNames: '',
      members: 'ann cy',
      owner: 'ann',
      name: '',
      texts: '',
      unread: 0,
      history: ['-bo: Bulletin Friday', '-bo: Rename Choir', '-bo: hello'],
      events: ['friend.removed bo cy'],
      frames: { kick: 'bo', group_changed: 'cy', 'changed group': 'cy', 'changed contacts': 'cy' },
    },
    audit: 'users.erase user=bo',
  },
  {
    action: 'reactivate a user',
    given: [api('user/deactivate', BO)],
    ways: [api('user/reactivate', BO), api('user/activate', BO)],
    effects: { admission: 'token_expired' },
  },
  {
    action: 'block a user',
    kind: 1,
    given: [friendRequests[0]],
    ways: blocks('block', 'add'),
    effects: { writing: 'blocked', requests: 'friend expired', frames: { 'changed requests': 'bo cy' } },
  },
  {
    action: 'unblock a user',
    kind: 1,
    given: [frame('cy', 'block', { user: 'bo' })],
    ways: blocks('unblock', 'remove'),
    effects: { writing: 'ok' },
  },
  {
    action: 'ask for a friendship',
    ways: friendRequests,
    effects: {
      requests: 'friend consent',
      events: ['friend.requested cy bo by cy'],
      frames: { 'changed requests': 'bo cy' },
    },
  },
  {
    action: 'ask for a friendship while blocked',
    given: [frame('bo', 'block', { user: 'cy' })],
    ways: friendRequests,
    effects: { isRefused: true },
  },
  {
    action: 'begin a friendship that was asked for',
    given: [friendRequests[0], frame('bo', 'requests')],
    ways: [
      frame('bo', 'request_answer', { request: 'REQUEST', accept: true }),
      api('friend/add', { userId: 'cy', targetId: 'bo', optType: 2 }).but(NO_OPERATOR),
      imported('friends', PAIR).but(...IMPORT),
    ],
    effects: {
      friends: 'cy',
      requests: 'friend accepted',
      events: ['friend.added cy bo by bo'],
      frames: { 'changed requests': 'bo cy', 'changed contacts': 'bo cy' },
    },
  },
  {
    action: 'befriend a removed user',
    given: [REMOVE_BO],
    ways: [friendRequests[0], BEFRIEND, imported('friends', PAIR)],
    effects: { isRefused: true },
  },
  {
    action: 'end a friendship',
    given: [BEFRIEND],
    ways: [
      frame('bo', 'friend_remove', { users: ['cy'] }),
      api('friend/delete', { ...BO, targetIds: 'cy' }).but(NO_OPERATOR),
      api('friend/clean', BO).but(NO_OPERATOR),
    ],
    effects: { friends: '', events: ['friend.removed bo cy by bo'], frames: { 'changed contacts': 'bo cy' } },
  },
  {
    action: 'set a remark for a friend',
    given: [BEFRIEND],
    ways: [
      ...remarks('Dad'),
      api('user/remarks/set', { ...BO, remarks: '[{"id":"cy","remark":"Dad"}]' }),
      imported('friends', { ...PAIR, remarkName: 'Dad' }).but(...IMPORT),
    ],
    effects: { friends: 'cy Dad', frames: { 'changed contacts': 'bo' } },
  },
  {
    action: 'remove the remark for a friend',
    given: [BEFRIEND, remarks('Dad')[0]],
    ways: [...remarks(''), api('user/remarks/del', PAIR)],
    effects: { friends: 'cy', frames: { 'changed contacts': 'bo' } },
  },
];
