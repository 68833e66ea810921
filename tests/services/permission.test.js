/**
 * The answer to `permission`, and the frame that tells a client to ask again. Changes are made at one node, and seen at
 * the other.
 */

import assert from 'node:assert/strict';
import { until } from '../support/wait.js';
import { CONTACTS, PUBLIC, Site, group, room } from './support/apps.js';
import { say, to } from './support/wire.js';

const site = new Site({ count: 2 });
const [CLUB, SHOW] = [group('club'), room('show')];
const ALLOWED = { read: true, write: true };
const refused = (reason, read = true) => ({ read, write: false, reason });

const connect = async (app, id, scope) => {
  const token = scope ? await app.sign(id, { scope }) : await app.token(id);
  await site.settled();
  return app.west.connectWith(token, { permissions: true });
};

/** The answer, with its end in whole minutes from now. */
async function permission(user, where) {
  const { read, write, reason, until: end } = await user.ok({ t: 'permission', ...where });
  const minutes = Math.round((end - Date.now()) / 60_000);
  return { read, write, ...(reason && { reason }), ...(end && { minutes }) };
}

/** Makes a change, and returns the permission once the user has been told to ask. */
async function after(user, where, change) {
  await site.settled();
  const known = user.frames.length;
  await change();

  const isNews = ({ t, target = where.target }) => t === 'permission_changed' && target === where.target;
  await until(() => user.frames.slice(known).some(isNews), 'the frame permission_changed');
  await site.settled();
  return permission(user, where);
}

site.test('in a chatroom, it names mutes, slow mode and bans with their ends', PUBLIC, async (app) => {
  await app.createRoom('show');
  const eve = await connect(app, 'eve');
  await eve.enter('show');
  const change = (path, fields) =>
    after(eve, SHOW, () => app.call(`chatroom/${path}`, { chatroomId: 'show', ...fields }));
  const penalty = (minute) => ({ userId: 'eve', minute });

  assert.deepEqual(await permission(eve, SHOW), ALLOWED);
  await eve.say(SHOW, 'hello');
  assert.deepEqual(await change('user/gag/add', penalty(10)), { ...refused('muted'), minutes: 10 });
  assert.equal(await eve.outcome(say(SHOW, 'hello')), 'muted');

  // Of two restrictions, the one that lasts longer says when she can write.
  const everywhere = () => app.call('chatroom/user/ban/add', penalty(30));
  assert.deepEqual(await after(eve, SHOW, everywhere), { ...refused('muted'), minutes: 30 });
  assert.deepEqual(await change('ban/add'), refused('read_only'));
  await app.call('chatroom/user/ban/remove', { userId: 'eve' });
  await app.call('chatroom/user/gag/rollback', { chatroomId: 'show', userId: 'eve' });
  assert.deepEqual(await change('ban/rollback'), ALLOWED);

  await change('settings/set', { slowMode: 120 });
  await eve.say(SHOW, 'slowly');
  assert.deepEqual(await permission(await connect(app, 'eve'), SHOW), { ...refused('slow_mode'), minutes: 2 });
  assert.deepEqual(await change('user/block/add', penalty(60)), { ...refused('banned', false), minutes: 60 });
});

site.test('in a group, it follows memberships and mutes', {}, async (app) => {
  const eve = await connect(app, 'eve');
  const change = (path, fields) =>
    after(eve, CLUB, () => app.call(`group/${path}`, { groupId: 'club', userId: 'eve', ...fields }));

  assert.deepEqual(await permission(eve, CLUB), refused('not_member'));
  assert.deepEqual(await change('create', { groupName: 'Club' }), ALLOWED);
  assert.deepEqual(await change('ban/add'), refused('read_only'));
  assert.deepEqual(await change('user/ban/whitelist/add'), ALLOWED);
  assert.deepEqual(await change('user/gag/add', { minute: 0 }), refused('muted'));
  assert.deepEqual(await change('quit'), refused('not_member'));
});

site.test(
  'it follows friendship, and reveals no block',
  { ...CONTACTS, 'contacts.friends_only': true },
  async (app) => {
    await app.register('bo');
    const eve = await connect(app, 'eve');
    const befriend = () => app.call('friend/add', { userId: 'bo', targetId: 'eve', optType: 2 });

    assert.deepEqual(await permission(eve, to('bo')), refused('not_friends'));
    assert.deepEqual(await after(eve, to('bo'), befriend), ALLOWED);

    await app.call('user/blacklist/add', { userId: 'bo', blackUserId: 'eve' });
    await site.settled();
    assert.deepEqual(await permission(eve, to('bo')), ALLOWED);
    assert.equal(await eve.outcome(say(to('bo'), 'hello')), 'blocked');
    assert.deepEqual(await permission(eve, to('bo', 6)), refused('read_only'));
  },
);

site.test('it names the scope and the daily limits', { ...PUBLIC, 'rules.new_chats': 1 }, async (app) => {
  await app.createRoom('show');
  await app.createRoom('backstage', { needsToken: true });
  const viewer = await connect(app, 'viewer', { rooms: { '*': 'read' } });
  assert.deepEqual(await permission(viewer, SHOW), refused('out_of_scope'));
  assert.deepEqual(await permission(viewer, to('bo')), refused('out_of_scope', false));
  assert.deepEqual(await permission(viewer, room('backstage')), refused('out_of_scope', false));
  assert.deepEqual(await permission(viewer, room('missing')), refused('not_member', false));

  const eve = await connect(app, 'eve');
  assert.deepEqual(await permission(eve, to('bo')), ALLOWED);
  await eve.say(to('cy'), 'hello');
  assert.deepEqual(await permission(eve, to('bo')), { ...refused('policy_new_chats'), minutes: 24 * 60 });
  assert.deepEqual(await permission(eve, to('cy')), ALLOWED);
});

site.test('a chat is marked as unread on all devices, until the next read mark', {}, async (app) => {
  const [bo, phone] = await app.users('bo', 'ann');
  const { id } = await bo.say(to('ann'), 'hello');
  const message = await phone.next(({ t }) => t === 'msg');
  await phone.next(({ t }, index) => t === 'cursor' && index > phone.frames.indexOf(message));
  const read = (user) => user.ok({ t: 'read', ...to('bo'), upto: user.device.cursor, id });
  const listed = async (user) => (await user.ok({ t: 'conversation', ...to('bo') })).conversation;
  const marks = (user) => user.frames.filter(({ t }) => t === 'setting').map((frame) => frame.marked_unread);
  await read(phone);

  // The phone repeats a read mark that it has made before. The laptop connects after the chat was marked.
  for (const reader of [() => phone, () => connect(app, 'ann')]) {
    await phone.ok({ t: 'mark_unread', ...to('bo') });
    const { unread, marked_unread: isMarked } = await listed(phone);
    assert.deepEqual([unread, isMarked], [0, true]);

    await read(await reader());
    await site.settled();
    assert.equal((await listed(phone)).marked_unread, undefined);
  }

  await until(() => marks(phone).length === 4, 'the phone is told of each change');
  assert.deepEqual(marks(phone), [true, false, true, false]);
  assert.equal((await bo.ok({ t: 'conversation', ...to('ann') })).conversation.peer_read, id);
});

site.test('the back end opens a chat of two, makes it read-only, and removes it', PUBLIC, async (app) => {
  const PAIR = group('match-7');
  const call = (path, fields) => app.call(`group/${path}`, { groupId: 'match-7', userId: ['ann', 'bo'], ...fields });
  await app.register('ann', 'bo');
  const bo = await app.scoped('bo', { groups: true });
  const ann = await connect(app, 'ann', { groups: true });
  const isOnline = async () => (await ann.ok({ t: 'watch', users: ['bo'] })).online.includes('bo');
  const offline = () => ann.frames.filter(({ t, online }) => t === 'presence' && !online).length;

  assert.deepEqual(await after(ann, PAIR, () => call('prepare')), ALLOWED);
  assert.deepEqual((await ann.ok({ t: 'groups' })).groups, [{ ...PAIR, name: '', peer: 'bo' }]);
  await bo.say(PAIR, 'hello');
  await ann.ok({ t: 'setting', ...PAIR, pinned: true });
  await until(isOnline, 'bo is online');

  assert.deepEqual(await after(ann, PAIR, () => call('ban/add')), refused('read_only'));
  await until(() => offline() === 1, 'presence ends');
  assert.equal(await isOnline(), false);
  assert.equal((await ann.messages(PAIR)).length, 1);

  await after(ann, PAIR, () => call('ban/rollback'));
  assert.equal(await isOnline(), true);
  assert.deepEqual(await after(ann, PAIR, () => call('dismiss', { removeConversation: true })), refused('not_member'));
  await until(() => offline() === 2, 'presence ends');
  for (const user of [ann, bo]) {
    await user.next(({ t, removed }) => t === 'read' && removed);
    assert.deepEqual(await user.messages(PAIR), []);
  }

  // They can match again, with the same id and an empty chat.
  await after(ann, PAIR, () => call('prepare'));
  await ann.say(PAIR, 'hello again');
  const { conversations } = await ann.ok({ t: 'conversations' });
  assert.deepEqual(
    conversations.map(({ pinned, last }) => [pinned, last.content.content]),
    [[undefined, 'hello again']],
  );
  assert.equal((await ann.messages(PAIR)).length, 1);
});
