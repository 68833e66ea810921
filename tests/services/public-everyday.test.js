/** The public policy does not stop people who mean well, and moderators can undo the work of those who do not. */

import assert from 'node:assert/strict';
import { until } from '../support/wait.js';
import { CONTACTS, PUBLIC, Site, group, room } from './support/apps.js';
import { numbered } from './support/contacts.js';
import { ANY_RATE, tally } from './support/policy.js';
import { newId, say, to } from './support/wire.js';

const site = new Site({ settings: { 'limits.sends_per_second': 0 } });
const SHOW = room('show');
const typing = (where) => say(where, '', { type: 'RC:TypSts', content: { typingContentType: 'RC:TxtMsg' } });
const atOnce = async (user, frames) => tally(await Promise.all(frames.map((frame) => user.outcome(frame))));
const texts = async (user, where) => (await user.messages(where)).map(({ content }) => content.content);

site.test(
  'looking at strangers and typing use up no new chats, and have a limit of their own',
  { ...PUBLIC, 'rules.new_chats': 2 },
  async (app) => {
    const sellers = numbered('seller', 21);
    await app.register(...sellers);
    const ann = await app.connect('ann');

    assert.equal((await ann.names(sellers.slice(0, 15), { new_chat: true })).length, 15);
    assert.deepEqual(
      await atOnce(
        ann,
        sellers.slice(15, 20).map((id) => typing(to(id))),
      ),
      { ok: 5 },
    );
    const beyond = [{ t: 'users', ids: [sellers[20]], new_chat: true }, typing(to(sellers[20]))];
    assert.deepEqual(await atOnce(ann, beyond), { policy_new_chats: 2 });

    const questions = [20, 0, 1].map((index) => say(to(sellers[index]), 'Is it still for sale?'));
    assert.deepEqual(await ann.outcomes(...questions), ['ok', 'ok', 'policy_new_chats']);
  },
);

site.test('typing indicators are dropped first, and cost no message', PUBLIC, async (app) => {
  const ann = await app.connect('ann');
  const indicators = await atOnce(
    ann,
    Array.from({ length: 100 }, () => typing(to('bo'))),
  );
  assert.ok(indicators.rate_limited > 0, JSON.stringify(indicators));
  assert.deepEqual(
    await atOnce(
      ann,
      numbered('text', 30).map((text) => say(to('bo'), text)),
    ),
    { ok: 30 },
  );
});

site.test('a message that has to be repeated is charged once, and is not overtaken', PUBLIC, async (app) => {
  const ann = await app.connect('ann');
  const stored = say(to('bo'), 'first');
  await ann.ok(stored);

  const waited = () => say(to('bo'), 'written offline', { id: newId(Date.now() - 120_000), again: true });
  for (let round = 0; round < 12; round += 1) {
    const refusal = ann.ask(waited());
    const next = ann.outcome(say(to('bo'), 'later', { follows: ann.device.requests }));
    assert.deepEqual([(await refusal).code, await next], ['bad_time', 'out_of_order']);
    assert.equal((await ann.ok({ ...stored, again: true })).dup, true);
  }
  assert.deepEqual(
    await atOnce(
      ann,
      numbered('text', 29).map((text) => say(to('bo'), text)),
    ),
    { ok: 29 },
  );
});

site.test(
  'at the limit of new chats, a user can answer a friend request',
  { ...PUBLIC, ...CONTACTS, 'rules.new_chats': 2 },
  async (app) => {
    const [ann, bo] = await app.users('ann', 'bo');
    await app.register('cy', 'di', 'ed');

    // Waiting would not help, so the refusal names no time.
    const invitation = await ann.ask({ t: 'hosted_create', id: newId(), name: 'Club', users: ['cy', 'di', 'ed'] });
    assert.deepEqual([invitation.code, invitation.retry_after], ['policy_new_chats', undefined]);

    const greetings = ['cy', 'di', 'bo'].map((id) => say(to(id), 'hello'));
    assert.deepEqual(await ann.outcomes(...greetings), ['ok', 'ok', 'policy_new_chats']);
    await bo.ok({ t: 'friend_add', user: 'ann' });
    assert.equal(await ann.outcome(say(to('bo'), 'Do I know you?')), 'ok');
  },
);

site.test('a token marks as read what it can read, and sends no receipt where it cannot write', PUBLIC, async (app) => {
  const shop = await app.connect('shop');
  const { id } = await shop.say(to('ann'), 'Your order has shipped');
  const ann = await app.scoped('ann', { groups: true });

  await ann.ok({ t: 'read', ...to('shop'), upto: ann.device.cursor, id });
  assert.equal((await ann.ok({ t: 'unread' })).unread, 0);
  assert.equal((await shop.ok({ t: 'conversation', ...to('ann') })).conversation.peer_read, undefined);
});

site.test(
  'the viewers at one address share a limit on what they store',
  { ...PUBLIC, 'rules.daily_writes': 1 },
  async (app) => {
    // A read mark is charged for the size of its cursor.
    const entry = (index) => Buffer.concat([Buffer.from(index.toString(16).padStart(8, '0')), Buffer.alloc(14, 1)]);
    const upto = Buffer.concat(Array.from({ length: 990 }, (_, index) => entry(index))).toString('base64url');
    const marks = Array.from({ length: 30 }, () => ({ t: 'read', ...to('nobody'), upto }));

    const outcomes = [];
    for (const id of numbered('viewer', 8)) {
      const viewer = await app.scoped(id, { private: [], rooms: { show: 'read' } });
      outcomes.push(Object.keys(await atOnce(viewer, marks)).join());
    }
    assert.deepEqual([outcomes[0], outcomes.at(-1)], ['ok', 'policy_daily_writes']);
  },
);

site.test(
  'presence ends with the right to write',
  { ...PUBLIC, ...CONTACTS, 'contacts.friends_only': true },
  async (app) => {
    const [ann, eve] = await app.users('ann', 'eve');
    const online = async (user) => (await user.ok({ t: 'watch', users: ['ann'] })).online;
    await app.call('friend/add', { userId: 'ann', targetId: 'eve', optType: 2 });
    await ann.say(to('eve'), 'hello');
    assert.deepEqual(await online(eve), ['ann']);

    await app.call('friend/delete', { userId: 'ann', targetIds: 'eve' });
    await eve.next(({ t, online: isOnline }) => t === 'presence' && !isOnline);
    assert.deepEqual(await online(eve), []);
    assert.deepEqual(await eve.names(['ann']), ['ANN']);
  },
);

site.test('presence ends when a scope or a white list omits the partner', PUBLIC, async (app) => {
  const [ann, eve] = await app.users('ann', 'eve');
  const online = async (user) => (await user.ok({ t: 'watch', users: ['ann'] })).online;
  await ann.say(to('eve'), 'hello');
  assert.deepEqual(await online(await app.scoped('eve', { private: ['ann'] })), ['ann']);
  assert.deepEqual(await online(await app.scoped('eve', { private: ['bo'] })), []);

  assert.deepEqual(await online(eve), ['ann']);
  await app.call('user/whitesetting/set', { userId: 'ann', whiteSetting: 1 });
  await eve.next(({ t, online: isOnline }) => t === 'presence' && !isOnline);
});

site.test(
  'a token without groups can decline an invitation, but not accept it',
  { ...PUBLIC, ...CONTACTS },
  async (app) => {
    const ann = await app.connect('ann');
    const bo = await app.scoped('bo', { contacts: true });
    await ann.ok({ t: 'hosted_create', id: newId(), name: 'Club', users: ['bo'] });

    const [{ id: request }] = (await bo.ok({ t: 'requests' })).requests;
    const answers = [true, false].map((accept) => ({ t: 'request_answer', request, accept }));
    assert.deepEqual(await bo.outcomes(...answers), ['out_of_scope', 'ok']);
  },
);

site.test('a join that is refused creates no chatroom', {}, async (app) => {
  const ann = await app.connect('ann');
  for (const id of numbered('room', 48)) await ann.enter(id);

  const further = numbered('further', 8);
  const outcomes = await Promise.all(further.map((target) => ann.outcome({ t: 'room_join', target })));
  assert.deepEqual(tally(outcomes), { ok: 2, full: 6 });
  const { chatRooms } = await app.call('chatroom/query', { chatroomId: further });
  assert.equal(chatRooms.length, 2);
});

site.test('restricting a room again keeps those whom the back end has put in', PUBLIC, async (app) => {
  await app.createRoom('show', { needsToken: true });
  const bo = await app.connect('bo');
  await app.call('chatroom/join', { chatroomId: 'show', userId: 'bo' });

  await app.createRoom('show', { needsToken: true, slowMode: 0 });
  assert.equal(await bo.outcome(say(SHOW, 'still here')), 'ok');
  assert.equal((await bo.ok({ t: 'permission', ...SHOW })).write, true);
});

site.test('a moderator gets the names of those whom the list of a room shows', PUBLIC, async (app) => {
  await app.createRoom('show');
  const [silent, other] = await app.users('silent', 'other');
  const moderator = await app.scoped('mod', { rooms: { show: 'moderate' } });
  for (const user of [silent, other, moderator]) await user.enter('show');

  for (const user of [other, moderator]) await user.ok({ t: 'room_info', target: 'show' });
  assert.deepEqual(await moderator.names(['silent']), ['SILENT']);
  assert.deepEqual(await other.names(['silent']), []);
});

site.test("a moderator's ban also deletes the user's recent messages", PUBLIC, async (app) => {
  await app.createRoom('show');
  const [eve, bo] = await app.users('eve', 'bo');
  const moderator = await app.scoped('mod', { rooms: { show: 'moderate' } });
  for (const user of [eve, bo]) await user.enter('show');
  for (const [user, text] of [
    [eve, 'spam'],
    [bo, 'hello'],
    [eve, 'more spam'],
  ])
    await user.say(SHOW, text);
  await eve.say(to('bo'), 'private');

  const ban = { t: 'ban', ...SHOW, user: 'eve', delete_messages: true };
  assert.equal(await moderator.outcome({ ...ban, seconds: 0 }), 'bad_frame');
  const { deleted, more } = await moderator.ok(ban);
  assert.deepEqual([deleted, more], [2, false]);

  await until(() => bo.frames.filter((frame) => frame.t === 'recall' && frame.admin).length === 2, 'both recalls');
  assert.doesNotMatch(JSON.stringify(await bo.messages(SHOW)), /spam/);
  assert.ok((await texts(bo, SHOW)).includes('hello'));
  assert.deepEqual(await texts(bo, to('eve')), ['private']);
});

site.test(
  'the back end deletes 500 messages with a removal, and is told that there are more',
  { ...CONTACTS, ...ANY_RATE },
  async (app) => {
    const [eve, bo] = await app.users('eve', 'bo');
    await app.createGroup('club', ['eve', 'bo']);
    await app.createHosted('hosted', 'bo', ['eve']);
    await app.createRoom('show');
    await eve.enter('show');
    for (const where of [group('hosted'), SHOW]) await eve.say(where, 'spam');
    for (let round = 0; round < 6; round += 1) {
      await atOnce(
        eve,
        numbered('spam', 85).map((text) => say(group('club'), text)),
      );
    }

    const remove = async (path, fields) => {
      const { deletedMessages, hasMoreMessages } = await app.call(path, { ...fields, deleteMessages: true });
      return [deletedMessages, hasMoreMessages];
    };
    assert.deepEqual(await remove('group/quit', { groupId: 'club', userId: 'eve' }), [500, true]);
    assert.deepEqual(await remove('group/quit', { groupId: 'club', userId: 'eve' }), [10, false]);
    assert.deepEqual(await remove('entrust/group/member/kick', { groupId: 'hosted', userIds: 'eve' }), [1, false]);
    assert.deepEqual(await remove('chatroom/user/block/add', { chatroomId: 'show', userId: 'eve', minute: 1 }), [
      1,
      false,
    ]);
    assert.doesNotMatch(JSON.stringify(await bo.messages(group('club'))), /spam/);
  },
);
