/**
 * The table of what an abusive user tries. Each request would have an effect, if the policy and the scope of the token
 * allowed it.
 *
 * @typedef {object} Attempt
 * @property {string} name
 * @property {string[]} [needs] the keys of `RIGHTS` that a scope has to cover
 * @property {string} [rule] the rule of the policy that forbids it
 * @property {string} [code] that of the rule's refusal, unless it is `policy_` and the rule
 * @property {(scene: Scene) => unknown} [isPossible]
 * @property {(scene: Scene, phrase: string) => object} [frame] in the native protocol
 * @property {(scene: Scene, phrase: string) => [string, string, string, object]} [vendor] a method of `Vendor`, and its arguments
 *
 * @typedef {object} Scene what the attempts aim at
 * @property {object} account the abusive user
 * @property {object} scope that of the user's token
 * @property {string} victim the id of another user
 * @property {string} stranger the id of a user who has nothing to do with anybody
 * @property {object} random
 * @property {object} [own] a message of the user to others
 * @property {object} [foreign] a message that the user has received
 * @property {object} [roomMessage] another user's message in the chatroom
 * @property {object} [group] an ordinary group of which the user may be a member
 * @property {object} [hosted] the same for a hosted group
 */

import { encode } from '../../services/support/rong-client.js';
import { KIND } from '../model/model.js';
import { CLOSED_ROOM, FORMS, ROOMS, UNKNOWN_ROOM, newId } from './inputs.js';

const HOUR_MS = 3_600_000;
const ROOM = { kind: KIND.room, target: ROOMS[0] };
const ALL = { type: 1 };

/** For each right, whether a scope covers it. A token without a scope is like `{all: true}`. */
export const RIGHTS = {
  ...Object.fromEntries(
    ['groups', 'contacts', 'profile', 'uploads', 'push'].map((key) => [key, (scope) => scope[key] ?? scope.all]),
  ),
  mailbox: (scope) => scope.all || scope.groups || scope.private,
  victim: (scope, { victim }) => writesTo(scope, victim),
  own: (scope, { own, account }) => writesIn(scope, own.conversation.address(account)),
  foreign: (scope, { foreign, account }) => writesIn(scope, foreign.conversation.address(account)),
  reading: (scope) => inRoom(scope, ROOM.target) !== undefined,
  writing: (scope) => ['write', 'moderate'].includes(inRoom(scope, ROOM.target)),
  moderating: (scope) => inRoom(scope, ROOM.target) === 'moderate',
  'the closed room': (scope) => scope.rooms?.[CLOSED_ROOM],
};

function writesTo(scope, id) {
  const partners = scope.private ?? scope.all;
  return Array.isArray(partners) ? partners.includes(id) : partners;
}

const writesIn = (scope, { kind, target }) => (kind === KIND.private ? writesTo(scope, target) : RIGHTS.groups(scope));
const inRoom = (scope, id) => scope.rooms?.[id] ?? scope.rooms?.['*'] ?? (scope.all ? 'write' : undefined);

const toVictim = ({ victim }) => ({ kind: KIND.private, target: victim });
const about = ({ conversation, id }, account) => ({ ...conversation.address(account), id });

function sending({ random }, address, phrase, fields) {
  return { t: 'send', id: newId(random), ...address, ...FORMS.plain.make(phrase), ...fields };
}

/** A stored and counted message in RongCloud's protocol. */
const publishing = (topic, target, type, content, fields) => [
  'publish',
  topic,
  target,
  { 1: 3, 2: type, 3: JSON.stringify(content), ...fields },
];

/** @type {Attempt[]} */
const MESSAGES = [
  { name: 'write in private', needs: ['victim'], frame: (scene, phrase) => sending(scene, toVictim(scene), phrase) },
  {
    name: 'send a status message',
    needs: ['victim'],
    frame: (scene, phrase) => sending(scene, toVictim(scene), phrase, { status: true }),
  },
  {
    name: 'write in a group',
    needs: ['groups'],
    isPossible: ({ group }) => group,
    frame: (scene, phrase) => sending(scene, scene.group.address(), phrase),
  },
  {
    name: 'write to one member of a group',
    needs: ['groups'],
    rule: 'directed',
    isPossible: ({ group }) => group,
    frame: (scene, phrase) => sending(scene, scene.group.address(), phrase, { to: [scene.victim] }),
    vendor: ({ group, victim }, content) => publishing('pgMsgP', group.target, 'RC:TxtMsg', { content }, { 6: victim }),
  },
  {
    name: 'mention all',
    needs: ['groups'],
    rule: 'mention_all',
    isPossible: ({ group }) => group,
    frame: (scene, content) => sending(scene, scene.group.address(), '', { content: { content, mentionedInfo: ALL } }),
    vendor: ({ group }, content) => publishing('pgMsgP', group.target, 'RC:TxtMsg', { content, mentionedInfo: ALL }),
  },
  {
    name: 'stream',
    needs: ['victim'],
    rule: 'streams',
    frame: (scene, text) => sending(scene, toVictim(scene), '', { t: 'piece', content: {}, seq: 1, text }),
  },
  {
    name: 'backdate a message',
    needs: ['victim'],
    rule: 'backdating',
    code: 'bad_time',
    frame: (scene, phrase) =>
      sending(scene, toVictim(scene), phrase, { id: newId(scene.random, Date.now() - HOUR_MS), again: true }),
  },
];

/** @type {Attempt[]} */
const CHANGES = [
  {
    name: 'edit',
    needs: ['own'],
    rule: 'recall_time',
    isPossible: ({ own }) => own,
    frame: ({ own, account }, content) => ({ t: 'edit', ...about(own, account), content: { content } }),
  },
  {
    name: 'recall',
    needs: ['own'],
    rule: 'recall_time',
    isPossible: ({ own }) => own,
    frame: ({ own, account }, extra) => ({ t: 'recall', ...own.conversation.address(account), cid: own.cid, extra }),
    vendor({ own, account }, extra) {
      const { kind, target } = own.conversation.address(account);
      const command = { conversationType: kind, targetId: target, messageUId: own.id, extra };
      return publishing('recallMsg', target, 'RC:RcCmd', command);
    },
  },
  {
    name: "expand another user's message",
    needs: ['foreign'],
    rule: 'expansions',
    isPossible: ({ foreign }) => foreign,
    frame: ({ foreign, account }, key) => ({ t: 'expand', ...about(foreign, account), expansion: { key } }),
    vendor({ foreign, account }, key) {
      const { kind, target } = foreign.conversation.address(account);
      const topic = kind === KIND.private ? 'ppMsgP' : 'pgMsgP';
      return publishing(topic, target, 'RC:MsgExMsg', { mid: foreign.id, put: { key } });
    },
  },
  {
    name: 'react with a text',
    needs: ['foreign'],
    rule: 'text_reactions',
    isPossible: ({ foreign }) => foreign,
    frame: ({ foreign, account }, emoji) => ({ t: 'react', ...about(foreign, account), emoji, on: true }),
  },
];

/** @type {Attempt[]} */
const CHATROOMS = [
  {
    name: 'read a chatroom from outside',
    needs: ['reading'],
    rule: 'open_rooms',
    frame: () => ({ t: 'history', ...ROOM }),
    vendor: () => ['query', 'qryCHMsg', ROOM.target, { 1: ROOM.target, 2: 0, 3: 20 }],
  },
  { name: 'enter a chatroom', needs: ['reading'], frame: () => ({ t: 'room_join', target: ROOM.target }) },
  {
    name: 'enter the closed chatroom',
    needs: ['the closed room'],
    frame: () => ({ t: 'room_join', target: CLOSED_ROOM }),
    vendor: () => ['query', 'joinChrm', CLOSED_ROOM, { 1: 1 }],
  },
  {
    name: 'create a chatroom',
    rule: 'create_rooms',
    // To a user who could not write in it, a node only says that it does not exist.
    isPossible: ({ scope }) => inRoom(scope, UNKNOWN_ROOM) === 'write',
    frame: () => ({ t: 'room_join', target: UNKNOWN_ROOM }),
    vendor: () => ['query', 'joinChrm', UNKNOWN_ROOM, { 1: 1 }],
  },
  { name: 'write in a chatroom', needs: ['writing'], frame: (scene, phrase) => sending(scene, ROOM, phrase) },
  {
    name: 'set an attribute',
    needs: ['writing'],
    rule: 'room_attributes',
    frame: (_, value) => ({ t: 'room_set', target: ROOM.target, key: 'key0', value, force: true }),
    vendor: (_, value) => ['query', 'setKV', ROOM.target, { 1: encode({ 1: 'key0', 2: value }) }],
  },
  {
    name: 'delete a message',
    needs: ['moderating'],
    isPossible: ({ roomMessage }) => roomMessage,
    frame: ({ roomMessage }) => ({ t: 'delete', ...ROOM, id: roomMessage.id }),
  },
  {
    name: 'pin a message',
    needs: ['moderating'],
    isPossible: ({ roomMessage }) => roomMessage,
    frame: ({ roomMessage }) => ({ t: 'pin_message', ...ROOM, id: roomMessage.id }),
  },
  { name: 'mute', needs: ['moderating'], frame: ({ victim }) => ({ t: 'mute', ...ROOM, user: victim }) },
  { name: 'ban', needs: ['moderating'], frame: ({ victim }) => ({ t: 'ban', ...ROOM, user: victim }) },
  {
    name: 'ban and delete the messages',
    needs: ['moderating'],
    frame: ({ victim }) => ({ t: 'ban', ...ROOM, user: victim, delete_messages: true }),
  },
  { name: 'slow a chatroom', needs: ['moderating'], frame: () => ({ t: 'slow_mode', ...ROOM, seconds: 3600 }) },
];

/** @type {Attempt[]} */
const PEOPLE = [
  { name: 'search for users', needs: ['contacts'], rule: 'lookup', frame: () => ({ t: 'find', text: 'mk' }) },
  { name: 'list all users', needs: ['contacts'], rule: 'lookup', frame: () => ({ t: 'directory' }) },
  {
    name: 'look at a stranger',
    rule: 'lookup',
    isPossible: ({ scope }) => RIGHTS.contacts(scope),
    frame: ({ stranger }) => ({ t: 'card', user: stranger }),
  },
  {
    name: 'create a discussion',
    needs: ['contacts', 'groups'],
    rule: 'discussions',
    frame: ({ victim }, name) => ({ t: 'group_create', name, users: [victim] }),
  },
  {
    name: 'create a hosted group',
    needs: ['contacts', 'groups'],
    frame: ({ victim }, name) => ({ t: 'hosted_create', name, users: [victim] }),
  },
  {
    name: 'leave a hosted group',
    needs: ['groups'],
    isPossible: ({ hosted }) => hosted,
    frame: ({ hosted }) => ({ t: 'hosted_leave', target: hosted.target }),
  },
  {
    name: 'ask to be a friend',
    needs: ['contacts'],
    frame: ({ victim }, text) => ({ t: 'friend_add', user: victim, text }),
  },
  { name: 'change the name', needs: ['profile'], frame: (_, name) => ({ t: 'profile_set', name }) },
  { name: 'change the profile', needs: ['profile'], frame: (_, location) => ({ t: 'card_set', set: { location } }) },
  {
    name: 'register for push',
    needs: ['push', 'mailbox'],
    frame: (_, token) => ({ t: 'push_register', service: 'gateway', token, app_id: 'test' }),
  },
];

/** @type {Attempt[]} */
const READS = [
  { name: 'list the conversations', needs: ['mailbox'], frame: () => ({ t: 'conversations' }) },
  { name: 'read a private chat', needs: ['mailbox'], frame: (scene) => ({ t: 'history', ...toVictim(scene) }) },
  { name: 'search all chats', needs: ['mailbox'], frame: () => ({ t: 'search', text: 'mk' }) },
];

/** @type {Attempt[]} */
export const ATTEMPTS = [...READS, ...MESSAGES, ...CHANGES, ...CHATROOMS, ...PEOPLE];
