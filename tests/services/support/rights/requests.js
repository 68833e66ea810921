/**
 * What each request of the native protocol needs.
 *
 * A row has the rights that the request needs, its frame, and its answer where that is not `ok`. A session without
 * these rights gets `out_of_scope`. The rows run in their order, as the user ann of `prepareChats`.
 *
 * | field | |
 * | --- | --- |
 * | `answer` | the error code for a session with the rights |
 * | `policy` | what that session gets instead under `policy = "public"` |
 */

import { group, room } from '../apps.js';
import { newId, say, to } from '../wire.js';

const NOTHING = '';
const MAILBOX = 'mailbox';
const PEOPLE = 'mailbox | contacts';
const ANY_CHAT = 'private:bo | groups | contacts';
/** Any right to write also allows blocks and reports. */
const PROTECTION = `${ANY_CHAT} | write`;
const REPORT_IN_CHAT = 'private:bo | groups | mailbox + contacts | mailbox + write';

const [BO, DI, CLUB, SHOW] = [to('bo'), to('di'), group('club'), room('show')];
const TYPING = { type: 'RC:TypSts' };
const MENTION_ALL = { mentioned: true, content: { content: '@all', mentionedInfo: { type: 1 } } };
const NO_CALL = { answer: 'not_allowed' };
const piece = (where) => ({ ...say(where, ''), t: 'piece', seq: 1, text: 'Hel' });

/** Frames that have no answer. The test sends them itself. */
export const UNANSWERED = ['ack', 'bye'];

/** The frames that a single request refuses. */
export const NEED_SESSION = [
  ...['hello', 'ping', 'visibility', 'watch', 'piece'],
  ...['room_join', 'room_leave', 'room_info', 'room_set'],
  ...['call', 'call_get', 'call_answer', 'call_refuse', 'call_select', 'call_join'],
  ...['call_ring', 'call_end', 'call_relay', 'call_signal'],
];

// prettier-ignore
export const requests = ({ own, others, discussion, request, cursor, subscription }) => [
  // The session.
  [NOTHING,             { t: 'hello' }, { answer: 'bad_frame' }],
  [NOTHING,             { t: 'ping' }],
  [NOTHING,             { t: 'visibility', visible: true }],

  // A room from outside.
  ['read',              { t: 'history', ...SHOW }, { policy: 'policy_open_rooms' }],
  ['read',              { t: 'history', ...SHOW, before: Date.now() * 1000 }, { policy: 'policy_open_rooms' }],
  ['read',              { t: 'replies', ...SHOW, id: own.room.id }, { policy: 'policy_open_rooms' }],
  ['read',              { t: 'reply_counts', ...SHOW, ids: [own.room.id] }, { policy: 'policy_open_rooms' }],
  ['read',              { t: 'pinned_messages', ...SHOW }, { policy: 'policy_open_rooms' }],
  ['read',              { t: 'imported', ...SHOW, old_id: 'A' }, { policy: 'policy_open_rooms' }],
  ['read',              { t: 'search', ...SHOW, text: 'hello' }, { policy: 'policy_open_rooms' }],
  ['read',              { t: 'conversation', ...SHOW }, { policy: 'policy_open_rooms' }],
  ['read',              { t: 'room_info', target: 'show' }, { answer: 'not_member' }],

  // The same room from inside.
  ['read',              { t: 'room_join', target: 'show' }],
  ['read',              { t: 'room_info', target: 'show' }],
  ['read',              { t: 'history', ...SHOW }],
  ['read',              { t: 'search', ...SHOW, text: 'hello' }],
  ['write',             { t: 'room_set', target: 'show', key: 'mic', value: 'ann' }, { policy: 'policy_room_attributes' }],
  ['write',             say(SHOW, 'hi')],
  ['write',             say(SHOW, '', TYPING)],
  ['write',             piece(SHOW), { answer: 'not_allowed', policy: 'policy_streams' }],
  ['write',             { t: 'edit', ...own.room, content: { content: 'edited' } }],
  ['write',             { t: 'react', ...others.room, emoji: '👍' }],
  ['write',             { t: 'expand', ...own.room, expansion: { a: 'b' } }],
  ['write',             { t: 'recall', ...own.room }],
  ['write',             { t: 'report', ...others.room }],
  ['moderate',          { t: 'reaction_remove', ...others.room, emoji: '👍' }],
  ['moderate',          { t: 'pin_message', ...others.room }],
  ['moderate',          { t: 'delete', ...others.room }],
  ['moderate',          { t: 'mute', ...SHOW, user: 'bo', seconds: 60 }],
  ['moderate',          { t: 'ban', ...SHOW, user: 'bo', seconds: 60 }],
  ['moderate',          { t: 'penalties', ...SHOW }],
  ['moderate',          { t: 'slow_mode', ...SHOW, seconds: 10 }],
  ['read',              { t: 'hide', ...others.room }],
  [NOTHING,             { t: 'room_leave', target: 'show' }],

  // The user's own mailbox.
  [MAILBOX,             { t: 'conversations' }],
  [MAILBOX,             { t: 'conversation', ...BO }],
  [MAILBOX,             { t: 'unread' }],
  [MAILBOX,             { t: 'history', ...BO }],
  [MAILBOX,             { t: 'history', ...CLUB }],
  [MAILBOX,             { t: 'replies', ...own.group }],
  [MAILBOX,             { t: 'reply_counts', ...CLUB, ids: [own.group.id] }],
  [MAILBOX,             { t: 'imported', ...BO, old_id: 'A' }],
  [MAILBOX,             { t: 'search', text: 'hello' }],
  [MAILBOX,             { t: 'groups' }],
  [MAILBOX,             { t: 'members', ...CLUB }],
  [MAILBOX,             { t: 'readers', ...own.group }],

  // Private chats.
  ['private',           { t: 'users', ids: ['di'], new_chat: true }],
  ['private',           say(DI, 'hi')],
  ['private',           say(DI, '', TYPING)],
  ['private:bo',        say(BO, 'hi')],
  ['private:bo',        piece(BO), { policy: 'policy_streams' }],
  ['private:bo',        { t: 'edit', ...own.private, content: { content: 'edited' } }],
  ['private:bo',        { t: 'link_preview', ...BO, url: 'no link' }, { answer: 'not_supported' }],
  ['private:bo',        { t: 'react', ...others.private, emoji: '👍' }],
  ['private:bo',        { t: 'expand', ...own.private, expansion: { a: 'b' } }],
  ['private:bo',        { t: 'expand', ...others.private, expansion: { a: 'b' } }, { policy: 'policy_expansions' }],
  ['private:bo',        { t: 'pin_message', ...others.private }],
  [MAILBOX,             { t: 'pinned_messages', ...BO }],
  ['private:bo',        { t: 'recall', ...own.private }],
  [REPORT_IN_CHAT,      { t: 'report', ...others.private }],
  [MAILBOX,             { t: 'read', ...others.private, upto: cursor }],
  [MAILBOX,             { t: 'setting', ...BO, dnd: true }],
  [MAILBOX,             { t: 'mark_unread', ...BO }],
  [NOTHING,             { t: 'permission', ...BO }],
  [PROTECTION,          { t: 'report_user', user: 'bo' }],
  [MAILBOX,             { t: 'hide', ...others.private }],
  [MAILBOX,             { t: 'clear', ...BO }],
  [MAILBOX,             { t: 'remove', ...BO, upto: cursor }],

  // Calls. The steps name a message that is no record.
  ['calls + private:bo', { t: 'call', ...BO, id: newId() }],
  ['calls + private',   { t: 'call', ...DI, id: newId() }],
  ['calls + groups',    { t: 'call', ...CLUB, id: newId() }, NO_CALL],
  ['calls + groups',    { t: 'call', ...CLUB, id: newId(), ring: ['bo'] }],
  ['calls + groups',    { t: 'call_join', ...others.group, seat: newId() }, NO_CALL],
  ['calls + groups',    { t: 'call_ring', ...others.group, seat: newId(), ring: ['bo'] }, NO_CALL],
  ['groups',            { t: 'call_remove', ...others.group, seat: newId() }, NO_CALL],
  ['calls',             { t: 'call_get', ...others.private }, NO_CALL],
  ['calls',             { t: 'call_answer', ...others.private }, NO_CALL],
  ['calls',             { t: 'call_refuse', ...others.private, reason: 'busy' }, NO_CALL],
  ['calls',             { t: 'call_select', ...others.private, device: 'web' }, NO_CALL],
  ['calls',             { t: 'call_end', ...others.private, reason: 'hangup' }, NO_CALL],
  ['calls',             { t: 'call_relay', ...others.private }, NO_CALL],
  ['calls',             { t: 'call_signal', ...others.private, data: {} }, NO_CALL],

  // Messages in groups.
  ['groups',            say(CLUB, 'hi')],
  ['groups',            say(CLUB, '', MENTION_ALL)],
  ['groups',            say(CLUB, 'psst', { to: ['bo'] }), { policy: 'policy_directed' }],
  ['groups',            piece(CLUB), { policy: 'policy_streams' }],
  ['groups',            { t: 'edit', ...own.group, content: { content: 'edited' } }],
  ['groups',            { t: 'react', ...others.group, emoji: '👍' }],
  ['groups',            { t: 'recall', ...own.group }],
  [MAILBOX,             { t: 'read', ...others.group, upto: cursor }],
  [MAILBOX,             { t: 'setting', ...CLUB, pinned: true }],
  [REPORT_IN_CHAT,      { t: 'report', ...others.group }],

  // Discussions.
  ['contacts + groups', { t: 'group_create', name: 'Party', users: ['bo'] }, { policy: 'policy_discussions' }],
  ['contacts + groups', { t: 'group_add', ...discussion, users: ['di'] }, { policy: 'policy_discussions' }],
  ['groups',            say(discussion, 'hi')],
  ['groups',            { t: 'group_set', ...discussion, name: 'Rome' }],
  ['groups',            { t: 'group_remove', ...discussion, users: ['cy'] }],

  // Hosted groups.
  [MAILBOX,             { t: 'hosted_groups' }],
  [MAILBOX,             { t: 'hosted_members', target: 'club' }],
  [MAILBOX,             { t: 'hosted_pins', target: 'club' }],
  ['contacts + groups', { t: 'hosted_create', id: newId(), name: 'New', users: ['bo'] }],
  ['contacts + groups', { t: 'hosted_join', target: 'open' }],
  ['contacts + groups', { t: 'hosted_invite', target: 'club', users: ['di'] }],
  ['contacts + groups', { t: 'hosted_link', target: 'club' }],
  ['groups',            { t: 'hosted', target: 'club' }],
  ['groups',            { t: 'hosted_set', target: 'club', set: { name: 'Books' } }],
  ['groups',            { t: 'hosted_member_set', target: 'club', set: { nickname: 'Annie' } }],
  ['groups',            { t: 'hosted_remark', target: 'club', text: 'Mondays' }],
  ['groups',            { t: 'hosted_follow', target: 'club', users: ['bo'], on: true }],
  ['groups',            { t: 'hosted_pin', ...others.group, on: true }],
  ['groups',            { t: 'pin_message', ...others.group, on: false }],
  ['groups',            { t: 'hosted_managers', target: 'club', users: ['bo'], on: true }],
  ['groups',            { t: 'reaction_remove', ...others.group, emoji: '👍' }, { answer: 'not_allowed', policy: 'ok' }],
  ['groups',            { t: 'delete', ...others.group }, { answer: 'not_allowed', policy: 'ok' }],
  ['groups',            { t: 'mute', ...CLUB, user: 'cy' }, { answer: 'not_allowed', policy: 'ok' }],
  ['groups',            { t: 'penalties', ...CLUB }, { answer: 'not_allowed', policy: 'ok' }],
  ['groups',            { t: 'hosted_remove', target: 'club', users: ['cy'] }],
  ['groups',            { t: 'ban', ...CLUB, user: 'cy' }, { answer: 'not_allowed', policy: 'ok' }],
  ['groups',            { t: 'hosted_transfer', target: 'club', user: 'bo' }],
  ['groups',            { t: 'hosted_leave', target: 'club' }],
  ['groups',            { t: 'hosted_dismiss', target: 'old' }],

  // Other people. `users` and `watch` leave out the strangers of a session that may not look them up.
  [NOTHING,             { t: 'users', ids: ['bo'] }],
  [PEOPLE,              { t: 'card', user: 'bo' }],
  [PEOPLE,              { t: 'contacts' }],
  [PEOPLE,              { t: 'friend_remarks' }],
  [PEOPLE,              { t: 'requests' }],
  [NOTHING,             { t: 'blocks' }],
  [NOTHING,             { t: 'blocked', user: 'bo' }],
  [ANY_CHAT,            { t: 'watch', users: ['bo'] }],
  ['contacts',          { t: 'card', user: 'nobody' }, { answer: 'not_found', policy: 'policy_lookup' }],
  ['contacts',          { t: 'card', handle: 'nobody' }, { answer: 'not_found' }],
  ['contacts',          { t: 'find', text: 'bo' }, { policy: 'policy_lookup' }],
  ['contacts',          { t: 'directory' }, { policy: 'policy_lookup' }],
  ['contacts',          { t: 'friend_add', user: 'di' }],
  ['contacts',          { t: 'request_answer', request, accept: true }],
  ['contacts',          { t: 'friend_set', user: 'bo', set: { remark: 'Bobo' } }],
  ['contacts',          { t: 'friend_remove', users: ['bo'] }],
  [PROTECTION,          { t: 'block', user: 'bo' }],
  [PROTECTION,          { t: 'unblock', user: 'bo' }],

  // The user's account.
  [NOTHING,             { t: 'profile' }],
  ['profile',           { t: 'profile_set', name: 'Anna' }],
  ['profile',           { t: 'card_set', set: { location: 'Rome' } }],
  ['push',              { t: 'push_key' }],
  ['push',              subscription.frame()],
  ['push',              { t: 'push_unregister', device: 'phone' }],
  [NOTHING,             { t: 'push_unregister', endpoint: subscription.endpoint }],
];
