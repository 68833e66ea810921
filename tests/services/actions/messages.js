/** The rows for sending and changing messages. `effects.js` describes their fields. */

import { inGroup, line } from '../support/migrate.js';
import { because } from './differences.js';
import {
  DISCUSSION,
  GROUP,
  MUTE_BO,
  MUTE_GROUP,
  PRIVATE,
  after,
  api,
  create,
  frame,
  imported,
  operation,
  plainCall,
  publish,
  query,
  say,
} from './steps.js';

const CLUB = create.ordinary('bo', 'cy');
/** Its members also see imported messages. */
const IMPORTED_CLUB = [imported('groups', ...['ann', 'bo', 'cy'].map((userId) => ({ groupId: 'club', userId })))];
const ROOM = { kind: 4, target: 'club' };
const HELLO = JSON.stringify({ content: 'hello' });
const TEXT = { fromUserId: 'bo', objectName: 'RC:TxtMsg', content: HELLO, isIncludeSender: 1 };
const SYSTEM_TEXT = { ...TEXT, fromUserId: 'ann', isIncludeSender: 0 };
const TEMPLATE = { toUserId: ['cy'], content: '{"content":"{word}"}', values: [{ '{word}': 'hello' }] };
/** A text that is stored and counted. */
const UP = { 1: 3, 2: 'RC:TxtMsg', 3: HELLO };
const SENT = { messages: ['bo: hello'], unread: 1 };
const REFUSED = { isRefused: true };

const QUIET = because('moving-data.md', 'Devices do not receive them', {
  delivered: [],
  posted: [],
  unread: undefined,
});
const IGNORES_MUTES = because('server-api.md', 'The server API ignores mutes', { ...SENT, isRefused: undefined });
const importHello = (fields) =>
  imported('messages', line('hello', 'TIME', { fromUserId: 'bo', targetId: 'cy', msgUID: 'old.bo', ...fields })).but(
    QUIET,
  );

const toCy = [say('bo', PRIVATE, 'hello'), publish('ppMsgP', 'cy', UP)];
const toClub = [say('bo', GROUP, 'hello'), publish('pgMsgP', 'club', UP)];
const publishToCy = (more) => api('message/private/publish', { ...TEXT, toUserId: 'cy', ...more });
const publishToClub = (more) => api('message/group/publish', { ...TEXT, toGroupId: 'club', ...more });
const sendToCy = plainCall('messages/send', { to: 'cy', from: 'bo', text: 'hello' });
const sendToClub = plainCall('messages/send', { conversation: 'club', from: 'bo', text: 'hello' });
const YES = { buttons: [{ id: 'yes', label: 'Yes' }] };
const sendCard = plainCall('messages/send', { to: 'cy', from: 'bo', text: 'hello', card: YES });
const CARD = { to: 'cy', from: 'bo', id: 'MESSAGE' };
const STREAM = { fromUserId: 'bo', messageUID: 'MESSAGE', seq: 1 };

/** The rows for changes of a message that bo has sent. */
function changes(type, where) {
  const { kind, target } = where;
  const sent = [...(kind === 3 ? CLUB : []), say('bo', where, 'hello')];
  const message = { ...where, id: 'MESSAGE' };
  const conversation = { conversationType: kind, targetId: target };
  const plainMessage = { [kind === 3 ? 'conversation' : 'to']: target, from: 'bo', id: 'MESSAGE' };
  const expansion = { ...conversation, msgUID: 'MESSAGE', userId: 'bo' };
  const vendorExpansion = (change) =>
    publish(kind === 3 ? 'pgMsgP' : 'ppMsgP', target, {
      2: 'RC:MsgExMsg',
      3: JSON.stringify({ mid: 'MESSAGE', ...change }),
    });
  const expansions = [
    frame('bo', 'expand', { ...message, expansion: { paid: 'yes' } }),
    vendorExpansion({ put: { paid: 'yes' } }),
  ];
  const recalls = [
    frame('bo', 'recall', { ...where, cid: 'CID' }),
    publish('recallMsg', target, { 2: 'RC:RcCmd', 3: JSON.stringify({ ...conversation, messageUId: 'MESSAGE' }) }),
  ];
  const edit = frame('bo', 'edit', { ...message, content: { content: 'bye' } });
  const modify = (more) =>
    api(`message/${type}/modify`, {
      fromUserId: 'bo',
      [kind === 3 ? 'groupId' : 'targetId']: target,
      msgUID: 'MESSAGE',
      content: { content: 'bye' },
      ...more,
    });
  const replaced = (old, now) => ({
    history: [`+bo: ${now}`, `-bo: ${old}`],
    ownHistory: [`+bo: ${now}`, `-bo: ${old}`],
  });
  const rows = [
    {
      action: 'recall a message',
      ways: [
        ...recalls,
        api('message/recall', { ...conversation, fromUserId: 'bo', messageUID: 'MESSAGE', sentTime: 'TIME' }),
        plainCall('messages/delete', plainMessage),
        operation('messages.recall', { id: 'MESSAGE', kind: type, from: 'bo', to: target }).but(
          because('protocol.md', 'an administrator recalled', {
            frames: { 'recall by an administrator': 'bo cy' },
          }),
        ),
      ],
      effects: { ...replaced('hello', '(recalled)'), unread: 0, frames: { recall: 'bo cy' } },
      audit: `messages.recall from=bo to=${target} id=MESSAGE`,
    },
    {
      action: 'edit a message',
      ways: [edit, modify(), plainCall('messages/edit', { ...plainMessage, text: 'bye' })],
      effects: { ...replaced('hello', 'bye'), frames: { 'amend edit': 'bo cy' } },
    },
    {
      action: 'set an expansion',
      ways: [...expansions, api('message/expansion/set', { ...expansion, extraKeyVal: '{"paid":"yes"}' })],
      effects: { ...replaced('hello', 'hello paid yes'), frames: { 'amend expand': 'bo cy' } },
    },
    {
      action: 'remove an expansion',
      given: [...sent, expansions[0]],
      ways: [
        frame('bo', 'expand', { ...message, expansion: { paid: null } }),
        vendorExpansion({ del: ['paid'] }),
        api('message/expansion/delete', { ...expansion, extraKey: '["paid"]' }),
      ],
      effects: { ...replaced('hello paid yes', 'hello'), frames: { 'amend expand': 'bo cy' } },
    },
    {
      action: 'change a locked message',
      given: [...sent, modify({ locked: 1 })],
      ways: [...recalls, ...expansions, edit],
      effects: REFUSED,
    },
    {
      action: 'change a message while muted or blocked',
      given: [...sent, kind === 3 ? MUTE_BO : frame('cy', 'block', { user: 'bo' })],
      ways: [...expansions, edit],
      effects: REFUSED,
    },
    {
      action: 'delete a message for oneself',
      ways: [frame('bo', 'hide', message), query('delMsg', target, { 1: kind, 2: target, 3: { 1: 'MESSAGE' } })],
      effects: { ownHistory: ['-bo: hello'], frames: { 'amend hide': 'bo' } },
    },
  ];
  return rows.map((row) => ({ kind, given: sent, ...row, action: `${row.action} (${type})` }));
}

const PIN = { id: 'MESSAGE', on: true };
const IN_PRIVATE = { from: 'bo', to: 'cy', id: 'MESSAGE' };
const PINS_TOLD = { pins_changed: 'bo cy' };

async function readPins(scene) {
  const { messages } = await scene.run(frame('cy', 'pinned_messages', { kind: 1, target: 'bo' }));
  return { pins: messages.length };
}

export const MESSAGES = [
  {
    action: 'pin a message',
    kind: 1,
    given: [say('bo', PRIVATE, 'hello')],
    ways: [frame('bo', 'pin_message', { ...PRIVATE, ...PIN }), plainCall('pins/add', IN_PRIVATE)],
    read: readPins,
    effects: { pins: 1, frames: PINS_TOLD },
  },
  {
    action: 'unpin a message',
    kind: 1,
    given: [say('bo', PRIVATE, 'hello'), plainCall('pins/add', IN_PRIVATE)],
    ways: [frame('bo', 'pin_message', { ...PRIVATE, ...PIN, on: false }), plainCall('pins/remove', IN_PRIVATE)],
    read: readPins,
    effects: { pins: 0, frames: PINS_TOLD },
  },
  {
    action: 'pin a message without the permission',
    given: [...create.hosted('bo', 'cy'), say('bo', GROUP, 'hello')],
    ways: [frame('bo', 'pin_message', { ...GROUP, ...PIN }), frame('bo', 'hosted_pin', { ...GROUP, ...PIN })],
    effects: REFUSED,
  },
  ...changes('private', PRIVATE),
  ...changes('group', GROUP),
  {
    action: 'send a message (private)',
    kind: 1,
    ways: [
      ...toCy,
      publishToCy(),
      sendToCy,
      api('message/publish', { ...TEXT, toUserId: 'cy' }),
      api('message/private/publish_template', { ...TEXT, ...TEMPLATE }),
      importHello(),
    ],
    effects: SENT,
  },
  {
    action: 'stream a message',
    kind: 1,
    ways: [
      after(
        [frame('bo', 'piece', { ...PRIVATE, id: 'NEW_ID', type: 'RC:TxtMsg', content: {}, seq: 1, text: 'hel' })],
        say('bo', PRIVATE, 'hello', { id: 'CID', again: true }),
      ),
      after(
        [
          api('message/stream/open', { ...TEXT, content: { content: '' }, conversationType: 1, targetId: 'cy' }),
          api('message/stream/append', { ...STREAM, text: 'hello' }),
        ],
        api('message/stream/finish', STREAM),
      ),
    ],
    effects: SENT,
  },
  {
    action: 'close a card',
    kind: 1,
    given: [sendCard],
    ways: [plainCall('cards/close', CARD), plainCall('messages/edit', { ...CARD, card: { ...YES, closed: true } })],
    effects: {
      history: ['+bo: hello', '-bo: hello\n\n[Yes]'],
      ownHistory: ['+bo: hello', '-bo: hello\n\n[Yes]'],
      frames: { 'amend edit': 'bo cy' },
    },
  },
  {
    action: 'send a message (group)',
    given: IMPORTED_CLUB,
    ways: [...toClub, publishToClub(), sendToClub, importHello(inGroup('club'))],
    effects: SENT,
  },
  {
    action: 'send a message to other members than cy',
    given: IMPORTED_CLUB,
    ways: [
      say('bo', GROUP, 'hello', { to: ['ann'] }),
      publish('pgMsgP', 'club', { ...UP, 6: 'ann' }),
      publishToClub({ toUserId: 'ann' }),
      importHello({ ...inGroup('club'), groupUserIds: ['ann'] }),
    ],
    effects: { ownHistory: ['+bo: hello'], posted: ['bo: hello'] },
  },
  {
    action: 'send a message (discussion)',
    kind: 2,
    given: create.discussion('bo', 'cy'),
    ways: [say('bo', DISCUSSION, 'hello'), api('message/discussion/publish', { ...TEXT, toDiscussionId: 'club' })],
    effects: SENT,
  },
  {
    action: 'send a message (chatroom)',
    kind: 4,
    ways: [
      after([frame('bo', 'room_join', ROOM)], say('bo', ROOM, 'hello')),
      after([query('joinChrm', 'club', {})], publish('chatMsg', 'club', UP)),
      api('message/chatroom/publish', { ...TEXT, toChatroomId: 'club' }),
      after(
        [plainCall('rooms/put', { id: 'club' })],
        plainCall('messages/send', { room: 'club', from: 'bo', text: 'hello' }),
      ),
    ],
    effects: { messages: ['bo: hello'] },
  },
  {
    action: 'send a message (system)',
    kind: 6,
    ways: [
      api('message/system/publish', { ...SYSTEM_TEXT, toUserId: 'cy' }),
      api('message/system/publish_template', { ...SYSTEM_TEXT, ...TEMPLATE }),
      operation('messages.send', { from: 'ann', to: ['cy'], text: 'hello' }),
      importHello({ fromUserId: 'ann', targetType: 6 }),
    ],
    effects: { messages: ['ann: hello'], ownHistory: [], unread: 1 },
    audit: 'messages.send from=ann to=cy',
  },
  {
    action: 'send a system message as a client',
    kind: 6,
    ways: [say('bo', { kind: 6, target: 'cy' }, 'hello'), publish('pbMsgP', 'cy', UP)],
    effects: REFUSED,
  },
  {
    action: 'send a status message (private)',
    kind: 1,
    ways: [
      say('bo', PRIVATE, 'hello', { status: true }),
      publish('ppMsgS', 'cy', UP),
      api('statusmessage/private/publish', { ...TEXT, toUserId: 'cy' }),
    ],
    effects: { delivered: ['bo: hello'] },
  },
  {
    action: 'send a status message (group)',
    given: CLUB,
    ways: [
      say('bo', GROUP, 'hello', { status: true }),
      publish('pgMsgS', 'club', UP),
      api('statusmessage/group/publish', { ...TEXT, toGroupId: 'club' }),
    ],
    effects: { delivered: ['bo: hello'] },
  },
  {
    action: 'send a message while muted (private)',
    kind: 1,
    given: [api('user/chat/fb/set', { userId: 'bo', state: 1, type: 'PERSON' })],
    ways: [...toCy, sendToCy, publishToCy().but(IGNORES_MUTES)],
    effects: REFUSED,
  },
  {
    action: 'send a message while blocked',
    kind: 1,
    given: [frame('cy', 'block', { user: 'bo' })],
    ways: [
      ...toCy,
      sendToCy,
      publishToCy().but(
        because('server-api.md', 'unless the call has `verifyBlacklist=1`', { ...SENT, isRefused: undefined }),
      ),
    ],
    effects: REFUSED,
  },
  ...Object.entries({
    member: MUTE_BO,
    group: MUTE_GROUP,
    'all groups': api('group/user/gag/add', { userId: 'bo', minute: 60 }),
  }).map(([scope, mute]) => ({
    action: `send a message while muted (${scope})`,
    given: [...CLUB, mute],
    ways: [...toClub, publishToClub().but(IGNORES_MUTES), ...(scope === 'group' ? [] : [sendToClub])],
    effects: REFUSED,
  })),
];

/** A broadcast reaches the users of all scenes, so these rows run while there are few. */
export const BROADCASTS = [
  {
    action: 'send a broadcast',
    kind: 6,
    ways: [
      api('message/broadcast', SYSTEM_TEXT),
      api('push', {
        platform: ['ios', 'android'],
        fromuserid: 'ann',
        audience: { is_to_all: true },
        message: { objectName: 'RC:TxtMsg', content: HELLO },
        notification: { alert: 'hello' },
      }),
      operation('messages.broadcast', { from: 'ann', text: 'hello' }),
    ],
    until: ({ scene }) => scene.own(scene.stage.receiver.events('messages')).length >= 3,
    effects: { messages: ['ann: hello'], posted: Array(3).fill('ann: hello'), unread: 1 },
    audit: 'messages.broadcast from=ann',
  },
];
