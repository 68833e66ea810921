/**
 * Looks for a text in all that bo can request, after it was removed or while it is not meant for bo. Each test takes
 * the stage.
 */

import assert from 'node:assert/strict';
import { until } from '../../support/wait.js';
import { DISCUSSION, GROUP, api, create, frame, hosted, operation, query, say } from './steps.js';

const SECRET = 'xyzzy';
const KICK = hosted('ann', 'remove', { users: ['bo'] });
const PIN = hosted('ann', 'pin', { id: 'MESSAGE', on: true });
/** Bo has joined by an invitation, which stays in the list of requests. */
const INVITED = [
  ...create.hosted('cy'),
  hosted('ann', 'set', { set: { permissions: { consent: true } } }),
  hosted('ann', 'invite', { users: ['bo'] }),
  hosted('bo', 'join', { link: 'LINK' }),
];

function reads(where) {
  const lists = ['conversations', 'groups', 'hosted_groups', 'requests', 'contacts'];
  const ofGroup = ['history', 'conversation', 'members', 'hosted', 'hosted_members', 'hosted_pins', 'pinned_messages'];
  const period = { startTime: Date.now() + 60_000, endTime: Date.now() - 3_600_000, includeStart: true };
  return [
    ...lists.map((t) => frame('bo', t)),
    ...ofGroup.map((t) => frame('bo', t, { ...where, link: 'LINK' })),
    frame('bo', 'search', { ...where, text: SECRET }),
    frame('bo', 'users', { ids: ['ann'] }),
    frame('bo', 'card', { user: 'ann' }),
    query('qryGMsg', 'club', { 1: 'club', 3: 20 }),
    query('qryMsg', 'club', { 1: 'club', 2: where.kind, 3: { 2: 'MESSAGE' } }),
    query('qryRelationR', 'bo', { 1: 1, 2: 20 }),
    api('v3/message/group/query', { userId: 'bo', targetId: 'club', ...period }),
    api('user/export', { userId: 'bo' }),
  ];
}

/** The requests whose answers contain the text. `catch-up` stands for the entries of a new device. */
async function places(scene, where = GROUP) {
  const answers = {};
  for (const step of reads(where)) answers[step.name] = await scene.try(step);
  const device = await scene.connect('bo');
  answers['catch-up'] = device.frames;
  device.close();
  return Object.keys(answers).filter((name) => JSON.stringify(answers[name]).includes(SECRET));
}

/** Shows that the test can see the text in these places. */
async function assertShown(scene, expected, where) {
  if (expected.includes('search')) {
    const search = frame('bo', 'search', { text: SECRET });
    await until(async () => (await scene.run(search)).messages.length > 0);
  }
  const found = await places(scene, where);
  assert.deepEqual(
    expected.filter((name) => !found.includes(name)),
    [],
  );
}

function removal(given, shown, ...steps) {
  return async (stage) => {
    const scene = await stage.scene(...INVITED, ...given);
    await assertShown(scene, shown);
    await scene.run(...steps);
    assert.deepEqual(await places(scene), []);
  };
}

/** Bo sees what `later` writes as a member, but not after `leave`. */
function formerMember(where, given, leave, later, shown) {
  return async (stage) => {
    const old = say('ann', where, 'hello');
    const amendments = [
      frame('ann', 'edit', { ...where, id: 'MESSAGE', content: { content: SECRET } }),
      frame('ann', 'expand', { ...where, id: 'MESSAGE', expansion: { key: SECRET } }),
      frame('ann', 'react', { ...where, id: 'MESSAGE', emoji: SECRET }),
    ];
    const writes = [...amendments, say('ann', where, SECRET), ...later];
    const former = await stage.scene(...given, old, leave, ...writes);
    await assertShown(
      await stage.scene(...given, old, ...writes),
      ['history', 'search', 'groups', 'members', ...shown],
      where,
    );
    assert.deepEqual(await places(former, where), []);
  };
}

const QUIT = api('group/quit', { groupId: 'club', userId: 'bo' });
const MESSAGE = [say('ann', GROUP, SECRET), PIN];
const OF_MESSAGE = [
  'history',
  'search',
  'hosted_pins',
  'pinned_messages',
  'qryGMsg',
  'qryMsg',
  'v3/message/group/query',
  'catch-up',
];
const announce = (announcement) => hosted('ann', 'set', { set: { announcement } });
const TEXTS = [
  hosted('ann', 'set', {
    set: { name: SECRET, introduction: SECRET, announcement: SECRET, attributes: { topic: SECRET } },
  }),
  hosted('ann', 'member_set', { set: { nickname: SECRET } }),
];
const OF_TEXTS = ['hosted', 'hosted_groups', 'hosted_members', 'requests', 'user/export'];
const CLEAR = operation('groups.clear-texts', { group: 'club' });

export const COPIES = {
  'Clear texts leaves no copy of an announcement': removal(
    [announce(`${SECRET} 1`), announce(`${SECRET} 2`)],
    ['hosted', 'history', 'conversations', 'qryRelationR'],
    CLEAR,
  ),
  'Clear texts leaves no copy if the author is removed and the reader has left': removal(
    [announce(SECRET), KICK, operation('users.remove', { user: 'ann' })],
    ['history'],
    CLEAR,
  ),
  'a recall leaves no copy': removal(MESSAGE, OF_MESSAGE, frame('ann', 'recall', { ...GROUP, cid: 'CID' })),
  'a recall leaves no copy for a former member': removal(
    MESSAGE,
    OF_MESSAGE,
    KICK,
    frame('ann', 'recall', { ...GROUP, cid: 'CID' }),
  ),
  'an edit leaves no copy': removal(
    MESSAGE,
    OF_MESSAGE,
    frame('ann', 'edit', { ...GROUP, id: 'MESSAGE', content: { content: 'bye' } }),
  ),
  'a deletion for oneself leaves no copy': removal(
    MESSAGE,
    OF_MESSAGE,
    frame('bo', 'hide', { ...GROUP, id: 'MESSAGE' }),
  ),
  'an erasure leaves no copy of a text or name': removal(
    [
      ...MESSAGE,
      ...TEXTS,
      frame('ann', 'profile_set', { name: SECRET }),
      frame('ann', 'friend_add', { user: 'bo', text: SECRET }),
      frame('bo', 'friend_add', { user: 'ann' }),
    ],
    [...OF_MESSAGE, ...OF_TEXTS, 'users', 'card', 'contacts'],
    api('user/erase', { userId: 'ann' }),
  ),

  'a former member reads nothing new (ordinary)': formerMember(
    GROUP,
    create.ordinary('bo'),
    QUIT,
    [api('group/refresh', { groupId: 'club', groupName: SECRET })],
    [],
  ),
  'a former member reads nothing new (discussion)': formerMember(
    DISCUSSION,
    create.discussion('bo'),
    QUIT,
    [frame('ann', 'group_set', { ...DISCUSSION, name: SECRET })],
    [],
  ),
  'a former member reads nothing new (hosted)': formerMember(
    GROUP,
    INVITED,
    KICK,
    [PIN, ...TEXTS],
    [...OF_MESSAGE, ...OF_TEXTS],
  ),

  async 'a former member reads nothing of a new group with the same id'(stage) {
    const again = [
      hosted('ann', 'dismiss'),
      api('group/create', { groupId: 'club', groupName: SECRET, userId: 'ann' }),
    ];
    assert.deepEqual(await places(await stage.scene(...INVITED, ...again, say('ann', GROUP, SECRET))), []);
  },

  async 'a member learns nothing of a message for others'(stage) {
    const scene = await stage.scene(...INVITED, say('ann', GROUP, SECRET, { to: ['cy'] }));
    assert.equal((await scene.try(PIN)).code, 'not_allowed');
    assert.deepEqual(await places(scene), []);
    for (const t of ['react', 'expand', 'edit', 'readers']) {
      const fields = { ...GROUP, emoji: '👍', expansion: { key: 'value' }, content: {} };
      const outcome = async (id) => `${t}: ${(await scene.try(frame('bo', t, { ...fields, id }))).code}`;
      assert.equal(await outcome('MESSAGE'), await outcome('NEW_ID'));
    }
  },

  async 'a former manager can neither change a group nor see who is still in it'(stage) {
    const permissions = { invite: 'members', remove: 'members', edit: 'members' };
    const scene = await stage.scene(
      ...INVITED,
      hosted('ann', 'set', { set: { permissions } }),
      hosted('ann', 'managers', { users: ['bo'], on: true }),
      say('bo', GROUP, 'hello'),
      KICK,
    );
    const message = { ...GROUP, id: 'MESSAGE' };
    const requests = [
      frame('bo', 'edit', { ...message, content: {} }),
      frame('bo', 'react', { ...message, emoji: '👍' }),
      frame('bo', 'expand', { ...message, expansion: { key: 'value' } }),
      frame('bo', 'piece', { ...GROUP, id: 'NEW_ID', type: 'RC:TxtMsg', content: {}, seq: 1, text: 'hello' }),
      frame('bo', 'readers', message),
      query('qryMsgRead', 'club', { 1: 'MESSAGE' }),
      frame('bo', 'members', GROUP),
      frame('bo', 'group_add', { ...GROUP, users: ['bo'] }),
      ...['members', 'pins', 'link', 'dismiss'].map((verb) => hosted('bo', verb)),
      ...['invite', 'remove', 'managers', 'follow'].map((verb) => hosted('bo', verb, { users: ['cy'], on: true })),
      hosted('bo', 'join', { link: 'LINK' }),
      hosted('bo', 'set', { set: { name: 'Mine' } }),
      hosted('bo', 'member_set', { set: { nickname: 'Bobby' } }),
      hosted('bo', 'remark', { text: 'Mine' }),
      hosted('bo', 'transfer', { user: 'cy' }),
      hosted('bo', 'pin', { id: 'MESSAGE', on: true }),
      say('bo', GROUP, 'hello'),
    ];
    const granted = [];
    for (const step of requests) {
      const { isDone, answer } = await step.call(scene);
      assert.notEqual(answer.code, 'bad_frame', step.name);
      if (isDone) granted.push(step.name);
    }
    assert.deepEqual(granted, []);
  },
};
