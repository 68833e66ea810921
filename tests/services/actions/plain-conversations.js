/** The rows for the conversations of the plain calls, which need a `PublicStage`. `effects.js` describes their fields. */

import { because } from './differences.js';
import { api, command, operation, plainCall } from './steps.js';

const BO = { groupId: 'club', userId: 'bo' };
const TOLD = { group_changed: 'bo cy' };
const CLEARS_HISTORY = because('api.md', 'the members lose it with its history', {
  frames: { ...TOLD, 'amend clear': 'bo cy', read: 'bo cy' },
});

/** Creates the group with ann and these users, or adds them. */
function put(...users) {
  const members = Object.fromEntries(['ann', ...users].map((user) => [user, 'write']));
  return plainCall('conversations/put', { id: 'club', title: 'Club', members });
}

const updateBo = (role) => plainCall('conversations/update', { id: 'club', members: { bo: role } });
const operators = (verb) => [
  operation(`groups.${verb}`, { group: 'club', users: ['bo'] }),
  command(`group ${verb}`, '--group club --user bo'),
];

export const PLAIN_CONVERSATIONS = [
  {
    action: 'add a member (conversation)',
    given: [put('cy')],
    ways: [put('bo'), updateBo('write'), api('group/join', BO), ...operators('add')],
    // In a public app, cy learns bo's name only through the group.
    effects: { members: 'ann bo cy', userNames: 'bo', writing: 'ok', frames: TOLD },
    audit: 'groups.add users=bo group=club',
  },
  {
    action: 'remove a member (conversation)',
    given: [put('bo', 'cy')],
    ways: [updateBo(null), api('group/quit', BO), ...operators('remove')],
    effects: { members: 'ann cy', writing: 'not_member', frames: TOLD },
    audit: 'groups.remove users=bo group=club',
  },
  {
    action: 'dismiss a group (conversation)',
    given: [put('bo', 'cy')],
    ways: [
      plainCall('conversations/remove', { id: 'club' }).but(CLEARS_HISTORY),
      api('group/dismiss', BO),
      operation('groups.dismiss', { group: 'club' }),
    ],
    effects: { members: '', name: '', writing: 'not_member', frames: TOLD },
    audit: 'groups.dismiss group=club',
  },
];
