/** The rows for what a user does with a whole conversation. `effects.js` describes their fields. */

import { GROUP, PRIVATE, api, create, frame, publish, query, say } from './steps.js';

const BO = { userId: 'bo' };
const WITH_CY = { conversationType: 1, targetId: 'cy' };
const UNREAD = [say('cy', { kind: 1, target: 'bo' }, 'hello')];
const TAG = { 1: 'work', 2: 'Work' };
const TAGGING = { ...BO, tagId: 'work', conversations: [WITH_CY] };
const CREATE_TAG = api('user/conversation/tag/set', { ...BO, tags: [{ tagId: 'work', tagName: 'Work' }] });
const QUIET_HOURS = api('user/blockPushPeriod/set', { ...BO, startTime: '22:00:00', period: 60, level: 1 });

const vendorSetting = (topic, item) => query(topic, 'bo', { 2: { 1: 1, 2: 'cy', 4: item } });

async function readList(scene) {
  const [listed] = (await scene.run(frame('bo', 'conversations'))).conversations;
  return { isListed: Boolean(listed), ownUnread: listed?.unread ?? 0, dnd: listed?.dnd, pinned: listed?.pinned };
}

/** Reads whether the answer to a call contains a text. */
const mentions = (text, path, fields) => async (scene) => ({
  isSet: JSON.stringify(await scene.run(api(path, fields))).includes(text),
});

/** The rows that set something which only the server API and RongCloud's SDKs show, and remove it. */
function setAndRemove(what, { given = [], read, set, remove }) {
  return [
    { action: `set ${what}`, given, read, ways: set, effects: { isSet: true } },
    { action: `remove ${what}`, given: [...given, set[0]], read, ways: remove, effects: { isSet: false } },
  ];
}

function clearing(type, { kind, target }, topic, given) {
  return {
    action: `clear a history (${type})`,
    kind,
    given,
    ways: [
      frame('bo', 'clear', { kind, target }),
      query(topic, target, { 1: target }),
      query('cleanMsgBatch', target, { 1: { 1: target, 3: kind } }),
      api('conversation/message/history/clean', { conversationType: kind, fromUserId: 'bo', targetId: target }),
    ],
    effects: { ownHistory: [kind === 1 ? '-cy: hello' : '-ann: hello'], frames: { 'amend clear': 'bo' } },
  };
}

const LISTED = [
  {
    action: 'mark a conversation as read',
    ways: [
      frame('bo', 'read', { ...PRIVATE, upto: 'CURSOR', id: 'MESSAGE' }),
      publish('sendMsgRead', 'cy', { 1: 'cy', 2: 1, 5: 'MESSAGE' }),
    ],
    effects: { ownUnread: 0, frames: { read: 'bo', 'receipt read': 'cy' } },
  },
  {
    action: 'remove a conversation from the list',
    ways: [
      frame('bo', 'remove', { ...PRIVATE, upto: 'CURSOR' }),
      query('delRelation', 'cy', { 1: 'cy', 2: 1 }),
      query('delRelationBatch', 'bo', { 1: { 1: 'cy', 2: 1 } }),
    ],
    effects: { isListed: false, ownUnread: 0, frames: { read: 'bo' } },
  },
  {
    action: 'pin a conversation',
    ways: [
      frame('bo', 'setting', { ...PRIVATE, pinned: true }),
      vendorSetting('setSeAtt', { 1: 2, 2: '1' }),
      api('conversation/top/set', { ...BO, ...WITH_CY, setTop: true }),
    ],
    effects: { pinned: true, frames: { setting: 'bo' } },
  },
  {
    action: 'turn the notifications of a conversation off',
    ways: [
      frame('bo', 'setting', { ...PRIVATE, dnd: true }),
      vendorSetting('setSeAtt', { 1: 1, 2: '5' }),
      api('conversation/notification/set', { requestId: 'bo', ...WITH_CY, isMuted: 1 }),
    ],
    effects: { dnd: true, frames: { setting: 'bo' } },
  },
];

export const CONVERSATIONS = [
  ...LISTED.map((row) => ({ ...row, kind: 1, given: UNREAD, read: readList })),
  clearing('private', PRIVATE, 'cleanPMsg', UNREAD),
  clearing('group', GROUP, 'cleanGMsg', [...create.ordinary('bo', 'cy'), say('ann', GROUP, 'hello')]),
  clearing('system', { kind: 6, target: 'ann' }, 'cleanSMsg', [
    api('message/system/publish', {
      fromUserId: 'ann',
      toUserId: 'bo',
      objectName: 'RC:TxtMsg',
      content: { content: 'hello' },
    }),
  ]),
  {
    action: 'turn the notifications of all groups off',
    read: mentions('"unpushLevel":5', 'conversation/type/notification/get', { requestId: 'bo', conversationType: 3 }),
    ways: [
      api('conversation/type/notification/set', { requestId: 'bo', conversationType: 3, unpushLevel: 5 }),
      query('setTypeUnpush', 'bo', { 1: 3, 3: 5 }),
    ],
    effects: { isSet: true },
  },
  ...setAndRemove('quiet hours', {
    read: mentions('22:00:00', 'user/blockPushPeriod/get', BO),
    set: [QUIET_HOURS, query('addUnpush', 'bo', { 1: '22:00:00', 2: 60, 3: 1 })],
    remove: [api('user/blockPushPeriod/delete', BO), query('delUnpush', 'bo', {})],
  }),
  ...setAndRemove('a tag', {
    read: mentions('Work', 'user/conversation/tag/get', BO),
    set: [CREATE_TAG, query('addSeTag', 'bo', { 2: TAG })],
    remove: [api('user/conversation/tag/del', { ...BO, tagIds: ['work'] }), query('delSeTag', 'bo', { 2: TAG })],
  }),
  ...setAndRemove('the tag of a conversation', {
    given: [CREATE_TAG],
    read: mentions('"cy"', 'tag/conversation/get', { ...BO, tagId: 'work' }),
    set: [api('tag/conversation/set', TAGGING), vendorSetting('addTag', { 1: 3, 3: TAG })],
    remove: [api('tag/conversation/del', TAGGING), vendorSetting('delTag', { 1: 3, 3: TAG })],
  }),
];
