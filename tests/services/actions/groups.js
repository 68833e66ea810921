/** The rows for groups, their roles and their texts. `effects.js` describes their fields. */

import { BACK_END, IMPORT, OLDER_CALL, because } from './differences.js';
import { GROUP, REMOVE_BO, all, api, command, create, frame, hosted, imported, operation, say } from './steps.js';

const HOSTED = create.hosted('bo', 'cy');
const ORDINARY = create.ordinary('bo', 'cy');
const HINTED = { 'changed group': 'bo cy' };
const TOLD = { group_changed: 'bo cy' };
const NEW_ROLE = { ...HINTED, 'changed requests': 'bo' };
const ONLY_BO = { 'changed group': 'bo' };
const DISMISSED = { members: '', name: '', writing: 'not_member', frames: TOLD };
const TRANSFER = 'groups.transfer user=bo group=club';

const entrust = (path, fields) => api(`entrust/group/${path}`, { groupId: 'club', ...fields }).but(...BACK_END);
const older = (path, fields) => api(`group/${path}`, { groupId: 'club', ...fields }).but(...OLDER_CALL);
const operatorDismissals = all(
  [operation('groups.dismiss', { group: 'club' }), command('group dismiss', '--group club')],
  ...BACK_END,
);
const dismissals = [older('dismiss', { userId: 'ann' }), ...operatorDismissals];
const DISMISSES_DISCUSSION = because('console.md', '**Dismiss the discussion**', {
  ...DISMISSED,
  owner: '',
  isRefused: undefined,
});
const operatorTransfers = all(
  [operation('groups.transfer', { group: 'club', user: 'bo' }), command('group transfer', '--group club --user bo')],
  ...BACK_END,
);
const transfers = [
  hosted('ann', 'transfer', { user: 'bo' }),
  entrust('transfer/owner', { newOwner: 'bo' }),
  ...operatorTransfers,
];
const importOwner = imported('owners', { groupId: 'club', owner: 'bo' }).but(...IMPORT);
const managers = (on) => [
  hosted('ann', 'managers', { users: ['bo'], on }),
  entrust(on ? 'manager/add' : 'manager/remove', { userIds: 'bo' }),
  operation('groups.managers', { group: 'club', users: ['bo'], on }).but(...BACK_END),
];
const follows = (on) => [
  hosted('bo', 'follow', { users: ['cy'], on }),
  entrust(on ? 'member/follow' : 'member/unfollow', { userId: 'bo', followUserIds: 'cy' }),
];
const readFollowed = async (scene) => ({
  followed: `${(await scene.run(frame('bo', 'hosted', GROUP))).group.followed}`,
});

export const GROUPS = [
  {
    action: 'create a group (ordinary)',
    ways: [
      frame('cy', 'group_add', { ...GROUP, users: ['cy'], name: 'Club' }),
      older('create', { userId: 'cy', groupName: 'Club' }),
      older('join', { userId: 'cy', groupName: 'Club' }),
      api('group/sync', { userId: 'cy', group: { club: 'Club' } }),
      operation('groups.add', { group: 'club', users: ['cy'], name: 'Club' }),
      command('group add', '--group club --user cy --name Club'),
      imported('groups', { groupId: 'club', userId: 'cy', groupName: 'Club' }),
    ],
    effects: { members: 'cy', name: 'Club', frames: { group_changed: 'cy' } },
    audit: 'groups.add users=cy group=club',
  },
  {
    action: 'create a group (hosted)',
    ways: [
      frame('cy', 'hosted_create', { id: 'NEW_ID', name: 'Club' }),
      entrust('create', { name: 'Club', owner: 'cy' }).but(
        because('contacts.md', 'the id is enough', { findsGroup: true }),
      ),
    ],
    effects: {
      members: 'cy',
      name: 'Club',
      owner: 'cy',
      messages: ['cy: Create Club'],
      ownHistory: [],
      events: ['group.created cy by cy'],
      frames: { group_changed: 'cy', 'changed group': 'cy' },
    },
  },
  {
    action: 'rename a group (ordinary)',
    given: ORDINARY,
    ways: [older('refresh', { groupName: 'Choir' })],
    effects: { name: 'Choir', frames: TOLD },
  },
  {
    action: 'rename a group (hosted)',
    given: HOSTED,
    ways: [
      hosted('ann', 'set', { set: { name: 'Choir' } }),
      entrust('profile/update', { name: 'Choir' }),
      older('refresh', { groupName: 'Choir' }),
    ],
    effects: {
      name: 'Choir',
      messages: ['ann: Rename Choir'],
      events: ['group.changed by ann'],
      frames: { ...TOLD, ...HINTED },
    },
  },
  {
    action: 'rename a group (discussion)',
    kind: 2,
    given: create.discussion('bo', 'cy'),
    ways: [frame('ann', 'group_set', { kind: 2, target: 'club', name: 'Choir' })],
    effects: { name: 'Choir', messages: ['ann: Renamed Choir'], frames: TOLD },
  },
  {
    action: 'write an announcement',
    given: HOSTED,
    ways: [
      hosted('ann', 'set', { set: { announcement: 'Friday' } }),
      entrust('profile/update', { groupProfile: { announcement: 'Friday' } }),
    ],
    effects: { texts: 'Friday', messages: ['ann: Bulletin Friday'], events: ['group.changed by ann'], frames: HINTED },
  },
  {
    action: 'clear the introduction',
    given: [...HOSTED, hosted('ann', 'set', { set: { introduction: 'Books' } })],
    ways: [
      hosted('ann', 'set', { set: { introduction: '' } }),
      entrust('profile/update', { groupProfile: { introduction: '' } }),
      operation('groups.clear-texts', { group: 'club' }).but(...BACK_END),
    ],
    effects: { texts: '', events: ['group.changed by ann'], frames: HINTED },
    audit: 'groups.clear-texts group=club',
  },
  {
    action: 'dismiss a group (ordinary)',
    given: [...ORDINARY, say('ann', GROUP, 'stays')],
    ways: dismissals,
    effects: { ...DISMISSED, unread: 0 },
    audit: 'groups.dismiss group=club',
  },
  {
    action: 'dismiss a group (hosted)',
    given: HOSTED,
    ways: [hosted('ann', 'dismiss'), entrust('dismiss'), ...dismissals],
    effects: {
      ...DISMISSED,
      owner: '',
      findsGroup: false,
      messages: ['ann: Dismiss'],
      events: ['group.dismissed by ann'],
      frames: { ...TOLD, ...HINTED },
    },
    audit: 'groups.dismiss group=club',
  },
  {
    action: 'dismiss a group (discussion)',
    kind: 2,
    given: create.discussion('bo', 'cy'),
    ways: [
      hosted('ann', 'dismiss'),
      entrust('dismiss'),
      older('dismiss', { userId: 'ann' }),
      ...all(operatorDismissals, DISMISSES_DISCUSSION),
    ],
    effects: { isRefused: true },
    audit: 'groups.dismiss group=club',
  },
  {
    action: 'give a group an owner',
    given: ORDINARY,
    ways: [...operatorTransfers, importOwner],
    effects: { owner: 'bo', findsGroup: true, events: ['group.created bo'], frames: HINTED },
    audit: TRANSFER,
  },
  {
    action: 'give a group an owner and a name',
    given: ORDINARY,
    ways: [entrust('import', { owner: 'bo', name: 'Choir' })],
    effects: {
      owner: 'bo',
      name: 'Choir',
      findsGroup: true,
      events: ['group.created bo'],
      frames: { ...TOLD, ...HINTED },
    },
  },
  {
    action: 'give a group a removed user as its owner',
    given: [...ORDINARY, REMOVE_BO],
    ways: [entrust('import', { owner: 'bo', name: 'Choir' }), ...operatorTransfers, importOwner],
    effects: { isRefused: true },
    audit: TRANSFER,
  },
  {
    action: 'transfer a group',
    given: HOSTED,
    ways: transfers,
    effects: { owner: 'bo', messages: ['ann: Transfer bo'], events: ['group.transferred bo by ann'], frames: NEW_ROLE },
    audit: TRANSFER,
  },
  {
    action: 'transfer a group to a removed user',
    given: [...HOSTED, REMOVE_BO],
    ways: transfers,
    effects: { isRefused: true },
    audit: TRANSFER,
  },
  {
    action: 'appoint a manager',
    given: HOSTED,
    ways: managers(true),
    effects: {
      managers: 'bo',
      messages: ['ann: SetManager bo'],
      events: ['group.managers_added bo by ann'],
      frames: NEW_ROLE,
    },
    audit: 'groups.managers users=bo group=club on=true',
  },
  {
    action: 'appoint a removed user as a manager',
    given: [...ORDINARY, imported('owners', { groupId: 'club', owner: 'ann' }), REMOVE_BO],
    ways: [...managers(true), imported('owners', { groupId: 'club', owner: 'ann', managers: 'bo' })],
    effects: { isRefused: true },
    audit: 'groups.managers users=bo group=club on=true',
  },
  {
    action: 'demote a manager',
    given: [...HOSTED, managers(true)[0]],
    ways: managers(false),
    effects: {
      managers: '',
      messages: ['ann: RemoveManager bo'],
      events: ['group.managers_removed bo by ann'],
      frames: NEW_ROLE,
    },
    audit: 'groups.managers users=bo group=club on=false',
  },
  {
    action: 'set a nickname',
    given: [imported('groups', { groupId: 'club', userId: 'bo' }), entrust('import', { owner: 'cy', name: 'Club' })],
    ways: [
      hosted('bo', 'member_set', { set: { nickname: 'Bobby' } }),
      entrust('member/set', { userId: 'bo', nickname: 'Bobby' }),
      imported('groups', { groupId: 'club', userId: 'bo', nickname: 'Bobby' }).but(...IMPORT),
    ],
    effects: { nicknames: 'Bobby', events: ['group.member_changed bo by bo'], frames: HINTED },
  },
  {
    action: 'set a remark for a group',
    given: HOSTED,
    ways: [
      hosted('bo', 'remark', { text: 'Mine' }),
      entrust('remarkname/set', { userId: 'bo', remarkName: 'Mine' }),
      older('remarks/set', { userId: 'bo', remark: 'Mine' }),
    ],
    effects: { remark: 'Mine', frames: { ...ONLY_BO, group_changed: 'bo' } },
  },
  {
    action: 'remove the remark for a group',
    given: [...HOSTED, hosted('bo', 'remark', { text: 'Mine' })],
    ways: [
      hosted('bo', 'remark', { text: '' }),
      entrust('remarkname/delete', { userId: 'bo' }),
      older('remarks/del', { userId: 'bo' }),
    ],
    effects: { remark: '', frames: { ...ONLY_BO, group_changed: 'bo' } },
  },
  {
    action: 'follow a member',
    given: HOSTED,
    read: readFollowed,
    ways: follows(true),
    effects: { followed: 'cy', frames: ONLY_BO },
  },
  {
    action: 'stop following a member',
    given: [...HOSTED, follows(true)[0]],
    read: readFollowed,
    ways: follows(false),
    effects: { followed: '', frames: ONLY_BO },
  },
];
