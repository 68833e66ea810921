/** The rows for joining, leaving and mutes. `effects.js` describes their fields. */

import { BACK_END, IMPORT, OLDER_CALL, because } from './differences.js';
import { MAX_MEMBERS } from './stage.js';
import {
  DISCUSSION,
  GROUP,
  MUTE_BO,
  MUTE_GROUP,
  all,
  api,
  command,
  create,
  frame,
  hosted,
  imported,
  operation,
} from './steps.js';

const BO = { groupId: 'club', userId: 'bo' };
const BO_IN_LIST = { groupId: 'club', userIds: 'bo' };
const TOLD = { group_changed: 'bo cy' };
const TOLD_HOSTED = { ...TOLD, 'changed group': 'bo cy' };
const JOINED = { members: 'ann bo cy', writing: 'ok', frames: TOLD };
const LEFT = { members: 'ann cy', writing: 'not_member', frames: TOLD };
const ADDITION = 'groups.add users=bo group=club';
const REMOVAL = 'groups.remove users=bo group=club';

const operators = (verb, user = 'bo') => [
  operation(`groups.${verb}`, { group: 'club', users: [user] }),
  command(`group ${verb}`, `--group club --user ${user}`),
];
const olderJoins = [
  api('group/join', BO),
  api('group/create', { ...BO, groupName: 'Other' }),
  api('group/sync', { userId: 'bo', group: { club: 'Other' } }),
];
const olderRemoval = (userId) => api('group/quit', { groupId: 'club', userId });
const joinOneself = frame('bo', 'group_add', { ...GROUP, users: ['bo'] });
const leaveOneself = frame('bo', 'group_remove', { ...GROUP, users: ['bo'] });
const importBo = imported('groups', BO);

const additions = {
  ordinary: [joinOneself, ...olderJoins, ...operators('add'), importBo],
  hosted: [
    hosted('ann', 'invite', { users: ['bo'] }),
    ...all([api('entrust/group/join', BO_IN_LIST), ...operators('add')], ...BACK_END),
    ...all(olderJoins, ...OLDER_CALL),
  ],
  discussion: [frame('ann', 'group_add', { ...DISCUSSION, users: ['bo'] }), api('group/join', BO), ...operators('add')],
};

/** Bo has all that a member can lose. */
const EQUIPPED = [
  ...create.hosted('bo', 'cy'),
  hosted('ann', 'managers', { users: ['bo'], on: true }),
  hosted('bo', 'member_set', { set: { nickname: 'Bobby' } }),
  hosted('bo', 'follow', { users: ['cy'], on: true }),
  api('group/user/ban/whitelist/add', BO),
  MUTE_BO,
];
const STRIPPED = { ...LEFT, managers: '', nicknames: '', isExempt: false, follows: 0, frames: TOLD_HOSTED };
const ENDS_MUTE = because('contacts.md', 'A removal through the server API clears it', { isMuted: false });
const KEEPS_EXEMPTION = because('contacts.md', 'keep the mute, the exemption and the followed members', {
  isExempt: undefined,
  follows: undefined,
});

async function readMute(scene) {
  return { isMuted: (await scene.run(api('group/user/gag/list', { groupId: 'club' }))).users.length > 0 };
}

async function readLists(scene) {
  return {
    ...(await readMute(scene)),
    isExempt: (await scene.run(api('group/user/ban/whitelist/query', { groupId: 'club' }))).userIds.length > 0,
    follows: (await scene.run(api('entrust/group/member/followed/get', BO))).members.length,
  };
}

/** The rows that are the same for each type of group. */
function common(type) {
  const kind = type === 'discussion' ? 2 : 3;
  const group = create[type]('bo', 'cy');
  const fillers = Array.from({ length: MAX_MEMBERS - 2 }, (_, n) => `di.${n}`);
  const rows = [
    {
      action: 'add a member to a full group',
      given: [...create[type]('cy'), api('group/join', { groupId: 'club', userId: fillers })],
      ways: [...additions[type], ...(type === 'hosted' ? [hosted('bo', 'join', { link: 'LINK' }), importBo] : [])],
      effects: { isRefused: true },
      audit: ADDITION,
    },
    {
      action: 'mute a member',
      given: group,
      ways: [MUTE_BO, operation('groups.mute', { group: 'club', user: 'bo', seconds: 3600 })],
      effects: { writing: 'muted', frames: TOLD },
      audit: 'groups.mute user=bo group=club seconds=3600',
    },
    {
      action: 'unmute a member',
      given: [...group, MUTE_BO],
      ways: [api('group/user/gag/rollback', BO), operation('groups.unmute', { group: 'club', user: 'bo' })],
      effects: { writing: 'ok', frames: TOLD },
      audit: 'groups.unmute user=bo group=club',
    },
    {
      action: 'mute a group',
      given: group,
      ways: [MUTE_GROUP, operation('groups.mute', { group: 'club' })],
      effects: { writing: 'muted', frames: TOLD },
      audit: 'groups.mute group=club',
    },
    {
      action: 'unmute a group',
      given: [...group, MUTE_GROUP],
      ways: [api('group/ban/rollback', { groupId: 'club' }), operation('groups.unmute', { group: 'club' })],
      effects: { writing: 'ok', frames: TOLD },
      audit: 'groups.unmute group=club',
    },
  ];
  return rows.map((row) => ({ ...row, kind, action: `${row.action} (${type})` }));
}

export const MEMBERS = [
  ...Object.keys(create).flatMap(common),
  {
    action: 'add a member (ordinary)',
    given: create.ordinary('cy'),
    ways: [...additions.ordinary, operation('api.call', { path: 'group/join', json: JSON.stringify(BO) })],
    effects: JOINED,
    audit: {
      'groups.add': ADDITION,
      'group add': ADDITION,
      'api.call': 'api.call path=group/join groupId=club userId=bo',
    },
  },
  {
    action: 'add a member (hosted)',
    given: create.hosted('cy'),
    ways: [
      ...additions.hosted,
      importBo.but(
        ...IMPORT,
        because('moving-data.md', "a member sees the group's whole history", {
          ownHistory: ['+ann: Add cy', '+ann: Create Club'],
        }),
      ),
    ],
    effects: { ...JOINED, frames: TOLD_HOSTED, messages: ['ann: Add bo'], events: ['group.joined bo by ann'] },
    audit: ADDITION,
  },
  {
    action: 'add a member (discussion)',
    kind: 2,
    given: create.discussion('cy'),
    ways: [
      additions.discussion[0],
      // No member has made the change, so the notice is from the new one.
      ...all(
        additions.discussion.slice(1),
        because('server-api.md', 'with a notice in the discussion', { messages: ['bo: Joined bo'] }),
      ),
    ],
    effects: { ...JOINED, messages: ['ann: Joined bo'] },
    audit: ADDITION,
  },
  {
    action: 'join a group that has the id of a discussion',
    given: create.discussion('cy'),
    ways: [
      joinOneself,
      ...olderJoins.slice(1),
      api('entrust/group/create', { groupId: 'club', name: 'Other', owner: 'bo' }),
      importBo,
    ],
    effects: { isRefused: true },
  },
  {
    action: 'admit an invited user (hosted)',
    given: [
      api('entrust/group/create', {
        groupId: 'club',
        name: 'Club',
        owner: 'ann',
        userIds: 'cy',
        permissions: { joinPerm: 1, invitePerm: 1 },
      }),
      hosted('ann', 'invite', { users: ['bo'] }),
      frame('bo', 'requests'),
    ],
    ways: [
      hosted('bo', 'join'),
      joinOneself,
      frame('bo', 'request_answer', { request: 'REQUEST', accept: true }),
      ...additions.hosted.slice(1),
      importBo.but(...IMPORT),
    ],
    effects: {
      ...JOINED,
      requests: 'invitation accepted',
      frames: { ...TOLD_HOSTED, 'changed requests': 'bo' },
      messages: ['bo: Join'],
      events: ['group.joined bo by bo'],
    },
    audit: ADDITION,
  },
  {
    action: 'join while muted (hosted)',
    given: [
      api('entrust/group/create', { groupId: 'club', name: 'Club', owner: 'cy', permissions: { joinPerm: 1 } }),
      MUTE_BO,
    ],
    ways: [hosted('bo', 'join'), joinOneself],
    effects: { isRefused: true },
  },
  {
    action: 'remove a muted member (ordinary)',
    given: [...create.ordinary('bo', 'cy'), MUTE_BO],
    read: readMute,
    ways: [leaveOneself, olderRemoval('bo'), api('group/sync', { userId: 'bo' }), ...operators('remove')],
    effects: LEFT,
    audit: REMOVAL,
  },
  {
    action: 'remove a muted member (discussion)',
    kind: 2,
    given: [...create.discussion('bo', 'cy'), MUTE_BO],
    read: readMute,
    ways: [
      frame('bo', 'group_remove', { ...DISCUSSION, users: ['bo'] }),
      frame('ann', 'group_remove', { ...DISCUSSION, users: ['bo'] }).but(
        because('protocol.md', 'from the user who made', { messages: ['ann: Removed bo'] }),
      ),
      api('group/quit', BO),
      ...operators('remove'),
    ],
    effects: { ...LEFT, messages: ['bo: Left bo'] },
    audit: REMOVAL,
  },
  {
    action: 'remove a muted manager (hosted)',
    given: EQUIPPED,
    read: readLists,
    ways: [
      hosted('ann', 'remove', { users: ['bo'] }),
      api('entrust/group/member/kick', BO_IN_LIST).but(...BACK_END, ENDS_MUTE),
      api('entrust/group/member/kick/all', { userId: 'bo' }).but(...BACK_END, ENDS_MUTE),
      ...all(operators('remove'), ...BACK_END),
      olderRemoval('bo').but(...OLDER_CALL, KEEPS_EXEMPTION),
    ],
    effects: { ...STRIPPED, findsGroup: false, messages: ['ann: Kicked bo'], events: ['group.removed bo by ann'] },
    audit: REMOVAL,
  },
  {
    action: 'leave as a muted manager (hosted)',
    given: EQUIPPED,
    read: readLists,
    ways: [hosted('bo', 'leave'), leaveOneself, api('entrust/group/quit', BO_IN_LIST).but(...BACK_END, ENDS_MUTE)],
    effects: { ...STRIPPED, messages: ['bo: Quit'], events: ['group.left bo by bo'] },
  },
  {
    action: 'leave as the owner (hosted)',
    given: [...create.hosted('bo', 'cy'), hosted('ann', 'transfer', { user: 'bo' })],
    ways: [hosted('bo', 'leave'), leaveOneself, api('entrust/group/quit', BO_IN_LIST)],
    effects: { isRefused: true },
  },
  {
    action: 'take the owner out (hosted)',
    given: [...create.hosted('bo', 'cy'), hosted('ann', 'set', { set: { permissions: { join: 'owner' } } })],
    ways: [...operators('remove', 'ann'), olderRemoval('ann').but(...OLDER_CALL)],
    effects: {
      members: 'bo cy',
      owner: 'bo',
      frames: { ...TOLD_HOSTED, 'changed requests': 'bo' },
      events: ['group.removed ann'],
    },
    audit: 'groups.remove users=ann group=club',
  },
  {
    action: 'withdraw an invitation (hosted)',
    given: [
      ...create.hosted('cy'),
      hosted('ann', 'set', { set: { permissions: { consent: true } } }),
      hosted('ann', 'invite', { users: ['bo'] }),
      frame('bo', 'requests'),
    ],
    ways: [
      hosted('ann', 'remove', { users: ['bo'] }),
      frame('ann', 'request_answer', { request: 'REQUEST', accept: false }),
      api('entrust/group/member/kick', BO_IN_LIST),
      api('group/quit', BO),
    ],
    effects: { requests: 'invitation expired', frames: { 'changed requests': 'bo' } },
  },
];
