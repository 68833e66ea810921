/**
 * What the moderators of rooms and hosted groups can do, and who else cannot. Moderators and members are at different
 * nodes.
 */

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../support/wait.js';
import { CONTACTS, PUBLIC, Site, group, room, vendorText } from './support/apps.js';
import { STATUS } from './support/rights/topics.js';
import { newId, say, to } from './support/wire.js';

const site = new Site({ count: 2 });
const [SHOW, STAFF, CLUB] = [room('show'), room('staff'), group('club')];
const HOSTED = { ...PUBLIC, ...CONTACTS };
const TYPING = { type: 'RC:TypSts' };
const OPEN = { joinPerm: 1 };

/** The room `show`, with its moderator at the first node, and eve and bo at the second. */
async function liveRoom(app, settings) {
  await app.createRoom('show', settings);
  await site.settled();
  const moderator = await app.scoped('mo', { rooms: { show: 'moderate' } });
  const [eve, bo] = await app.west.users('eve', 'bo');
  for (const user of [moderator, eve, bo]) await user.enter('show');
  return { moderator, eve, bo };
}

/** The open group `club`, with its owner and a manager at the first node, and eve and bo at the second. */
async function hostedGroup(app) {
  const [owner, manager] = await app.users('owner', 'manager', 'deputy');
  const [eve, bo] = await app.west.users('eve', 'bo');
  await site.settled();
  await app.createHosted('club', 'owner', ['manager', 'deputy', 'eve', 'bo'], OPEN);
  await app.call('entrust/group/manager/add', { groupId: 'club', userIds: ['manager', 'deputy'] });
  await site.settled();
  return { moderator: manager, owner, eve, bo };
}

/** Returns the result of an action once both nodes know of it. */
async function everywhere(action) {
  const result = await action;
  await site.settled();
  return result;
}

/** Each action of a moderator against a message and its sender. */
const actions = ({ kind, target, id }, user) => [
  { t: 'reaction_remove', kind, target, id, emoji: '💩' },
  { t: 'delete', kind, target, id },
  { t: 'mute', kind, target, user },
  { t: 'ban', kind, target, user },
  { t: 'penalties', kind, target },
];

async function assertOutcome(user, frames, code) {
  assert.deepEqual(
    await user.outcomes(...frames),
    frames.map(() => code),
  );
}

const PLACES = [
  { name: 'a room', where: SHOW, settings: {}, prepare: liveRoom },
  { name: 'a hosted group', where: CLUB, settings: HOSTED, prepare: hostedGroup },
];

for (const { name, where, settings, prepare } of PLACES) {
  const shown = async (user, { id }) => (await user.messages(where)).find((message) => message.id === id);

  site.test(
    `the moderator of ${name} deletes a message of any age`,
    { ...settings, 'rules.recall_time': 0 },
    async (app) => {
      const { moderator, eve, bo } = await prepare(app);
      const abuse = await everywhere(eve.say(where, 'abuse'));
      await moderator.ok({ t: 'delete', ...abuse });

      const { id, admin } = await bo.next(({ t }) => t === 'recall');
      assert.deepEqual([id, admin], [abuse.id, true]);
      await site.settled();
      const stored = await shown(bo, abuse);
      assert.deepEqual([stored.recalled, stored.admin, stored.content], [true, true, {}]);
      await moderator.ok({ t: 'delete', ...abuse });
    },
  );

  site.test(
    `the moderator of ${name} deletes neither a locked message nor one of another conversation`,
    settings,
    async (app) => {
      const { moderator, eve } = await prepare(app);
      const locked = { ...where, id: await app.publish('bo', where, 'rules', { locked: 1 }) };
      const elsewhere = await everywhere(eve.say(to('mo'), 'private'));

      assert.equal(await moderator.outcome({ t: 'delete', ...locked }), 'not_allowed');
      assert.equal(await moderator.outcome({ t: 'delete', ...where, id: elsewhere.id }), 'not_found');
      assert.equal((await shown(eve, locked)).content.content, 'rules');
    },
  );

  site.test(`the moderator of ${name} removes a reaction of all users, also of a muted one`, settings, async (app) => {
    const { moderator, eve, bo } = await prepare(app);
    const message = await bo.say(where, 'hello');
    for (const [user, emoji] of [
      [eve, '💩'],
      [bo, '💩'],
      [bo, '👍'],
    ])
      await user.ok({ t: 'react', ...message, emoji });
    await everywhere(moderator.ok({ t: 'mute', ...where, user: 'eve' }));

    await everywhere(moderator.ok({ t: 'reaction_remove', ...message, emoji: '💩' }));
    assert.deepEqual((await shown(bo, message)).reactions, [{ emoji: '👍', users: ['bo'] }]);
  });

  site.test(`the moderator of ${name} mutes a user, lists the penalty, and lifts it`, settings, async (app) => {
    const { moderator, eve, bo } = await prepare(app);
    const message = await eve.say(where, 'abuse');
    const penalties = async () => (await moderator.ok({ t: 'penalties', ...where })).users;
    const began = Date.now();
    await everywhere(moderator.ok({ t: 'mute', ...where, user: 'eve', seconds: 3600 }));

    const edit = { t: 'edit', ...message, content: { content: 'more' } };
    await assertOutcome(eve, [say(where, 'more'), edit, { t: 'react', ...message, emoji: '💩' }], 'muted');
    await bo.say(where, 'thanks');
    const [{ muted, ...others }] = await penalties();
    assert.deepEqual(others, { id: 'eve', name: 'EVE', banned: null });
    assert.ok(muted >= began + 3_600_000 && muted <= Date.now() + 3_601_000, `the mute ends at ${muted}`);

    await everywhere(moderator.ok({ t: 'mute', ...where, user: 'eve', seconds: 0 }));
    await eve.say(where, 'sorry');
    assert.deepEqual(await penalties(), []);
  });
}

site.test('a ban puts a user out of a room, until it is lifted', {}, async (app) => {
  const { moderator, eve } = await liveRoom(app);
  await everywhere(moderator.ok({ t: 'ban', ...SHOW, user: 'eve' }));

  assert.equal((await eve.next(({ t }) => t === 'room')).end, 'banned');
  assert.equal(await eve.outcome({ t: 'room_join', target: 'show' }), 'banned');
  assert.equal(await eve.outcome({ t: 'history', ...SHOW }), 'not_member');
  const { users } = await app.call('chatroom/user/block/list', { chatroomId: 'show' });
  assert.deepEqual(
    users.map(({ userId }) => userId),
    ['eve'],
  );

  await everywhere(moderator.ok({ t: 'ban', ...SHOW, user: 'eve', seconds: 0 }));
  await eve.enter('show');
});

site.test('the list of a room has the name of a visitor at each node, until it is stored', PUBLIC, async (app) => {
  const { moderator } = await liveRoom(app);
  const guest = await app.west.scoped('gus', { guest: true, rooms: { show: 'write' } }, { name: 'Gus' });
  const neighbour = await app.west.scoped('max', { rooms: { show: 'moderate' } });
  for (const user of [guest, neighbour]) await user.enter('show');
  const namesFor = async (user) =>
    (await user.ok({ t: 'room_info', target: 'show' })).members.flatMap(({ name }) => name ?? []);

  for (const user of [moderator, neighbour]) await until(async () => (await namesFor(user)).join() === 'Gus');
  const { members } = await app.operate('rooms.show', { room: 'show' });
  assert.equal(members.find(({ id }) => id === 'gus').name, 'Gus');

  await everywhere(guest.say(SHOW, 'hello'));
  assert.deepEqual([await namesFor(moderator), await moderator.names(['gus'])], [[], ['Gus']]);
});

site.test(
  "a room's list gives no name to those who may not look up strangers",
  { ...PUBLIC, 'rules.allow': ['open_rooms'] },
  async (app) => {
    const { bo } = await liveRoom(app);
    await (await app.west.scoped('gus', { rooms: { show: 'read' } }, { name: 'Gus' })).enter('show');
    const { members } = await bo.ok({ t: 'room_info', target: 'show' });
    assert.deepEqual(Object.keys(members.find(({ user }) => user === 'gus')), ['user', 'at']);
  },
);

site.test('only a token that says so moderates a room', PUBLIC, async (app) => {
  const { moderator, eve, bo } = await liveRoom(app);
  const abuse = await everywhere(eve.say(SHOW, 'abuse'));
  const all = [...actions(abuse, 'eve'), { t: 'slow_mode', ...SHOW, seconds: 10 }];

  await assertOutcome(bo, all, 'out_of_scope');
  await assertOutcome(await app.scoped('cy', { all: true, rooms: { staff: 'moderate' } }), all, 'out_of_scope');
  assert.equal(await moderator.outcome({ t: 'ban', ...SHOW, user: 'mo' }), 'not_allowed');

  await app.call('chatroom/user/block/add', { chatroomId: 'show', userId: 'mo', minute: 60 });
  await assertOutcome(moderator, all, 'not_member');
  assert.equal((await bo.messages(SHOW))[0].content.content, 'abuse');
  await eve.say(SHOW, 'more');
});

site.test('a ban removes a member from an open group, until it is lifted', HOSTED, async (app) => {
  const { moderator, eve } = await hostedGroup(app);
  const join = { t: 'hosted_join', target: 'club' };
  await everywhere(moderator.ok({ t: 'ban', ...CLUB, user: 'eve' }));

  assert.deepEqual(await eve.outcomes(say(CLUB, 'more'), join), ['not_member', 'not_allowed']);
  const [{ id, banned }] = (await moderator.ok({ t: 'penalties', ...CLUB })).users;
  assert.deepEqual([id, new Date(banned).getUTCFullYear()], ['eve', 9999]);

  await moderator.ok({ t: 'ban', ...CLUB, user: 'eve', seconds: 0 });
  await app.call('entrust/group/profile/update', {
    groupId: 'club',
    permissions: JSON.stringify({ memInvitePerm: 1 }),
  });
  await everywhere(moderator.ok({ t: 'hosted_invite', target: 'club', users: ['eve'] }));
  await eve.ok({ t: 'request_answer', request: (await eve.ok({ t: 'requests' })).requests[0].id, accept: true });
  await eve.say(CLUB, 'sorry');
});

site.test('after a ban, a user can join an open group again, but not after a removal', HOSTED, async (app) => {
  const { moderator, owner, eve } = await hostedGroup(app);
  const join = { t: 'hosted_join', target: 'club' };
  await moderator.ok({ t: 'ban', ...CLUB, user: 'eve' });
  await everywhere(moderator.ok({ t: 'ban', ...CLUB, user: 'eve', seconds: 0 }));
  await everywhere(eve.ok(join));

  await everywhere(moderator.ok({ t: 'ban', ...CLUB, user: 'eve', seconds: 1 }));
  await until(async () => (await eve.outcome(join)) === 'ok', 'the ban has ended');
  await site.settled();

  await everywhere(owner.ok({ t: 'hosted_remove', target: 'club', users: ['eve'] }));
  assert.equal(await eve.outcome(join), 'not_allowed');
});

site.test("after a ban, the group's link works again", HOSTED, async (app) => {
  const [owner, eve] = await app.users('owner', 'eve');
  const { target } = await owner.ok({
    t: 'hosted_create',
    id: newId(),
    name: 'Club',
    set: { permissions: { join: 'open' } },
  });
  const join = { t: 'hosted_join', target, link: (await owner.ok({ t: 'hosted_link', target })).link };
  await eve.ok(join);

  await owner.ok({ t: 'ban', ...group(target), user: 'eve' });
  assert.equal(await eve.outcome(join), 'not_allowed');
  await owner.ok({ t: 'ban', ...group(target), user: 'eve', seconds: 0 });
  await eve.ok(join);
});

site.test("`group/sync` does not undo a moderator's ban", HOSTED, async (app) => {
  const { moderator, eve } = await hostedGroup(app);
  await moderator.ok({ t: 'ban', ...CLUB, user: 'eve' });
  await everywhere(app.call('group/sync', { 'userId': 'eve', 'group[club]': 'Club', 'group[other]': 'Other' }));
  assert.deepEqual(await eve.outcomes(say(CLUB, 'back'), say(group('other'), 'hello')), ['not_member', 'ok']);
});

site.test('`chatroom/settings/set` refuses a call without a setting', {}, async (app) => {
  await app.backend.refused('chatroom/settings/set', { chatroomId: 'show', needToken: true }, /needsToken is required/);
});

site.test('leaving a group first escapes no ban, and a member cannot invite a banned user', HOSTED, async (app) => {
  const { owner, eve, bo } = await hostedGroup(app);
  await owner.ok({ t: 'hosted_set', target: 'club', set: { permissions: { invite: 'members' } } });
  await everywhere(eve.ok({ t: 'hosted_leave', target: 'club' }));
  await everywhere(owner.ok({ t: 'ban', ...CLUB, user: 'eve' }));

  assert.equal(await eve.outcome({ t: 'hosted_join', target: 'club' }), 'not_allowed');
  assert.equal(await bo.outcome({ t: 'hosted_invite', target: 'club', users: ['eve'] }), 'not_allowed');
});

site.test('only the owner and the managers moderate a group, and only those below them', HOSTED, async (app) => {
  const { moderator, owner, eve, bo } = await hostedGroup(app);
  const [abuse, rules] = await everywhere(Promise.all([eve.say(CLUB, 'abuse'), owner.say(CLUB, 'rules')]));

  await assertOutcome(bo, actions(abuse, 'eve'), 'not_allowed');
  await assertOutcome(
    await app.scoped('mo', { all: true, rooms: { club: 'moderate' } }),
    actions(abuse, 'eve'),
    'not_member',
  );

  const against = (user) => ['mute', 'ban'].map((t) => ({ t, ...CLUB, user }));
  await assertOutcome(moderator, [{ t: 'delete', ...rules }, ...against('owner'), ...against('deputy')], 'not_allowed');
  await assertOutcome(owner, [{ t: 'slow_mode', ...CLUB, seconds: 10 }], 'bad_frame');

  await owner.ok({ t: 'ban', ...CLUB, user: 'manager' });
  await assertOutcome(moderator, actions(abuse, 'eve'), 'not_member');
  await owner.ok({ t: 'delete', ...abuse });
});

site.test("an owner does not lift the back end's mute", HOSTED, async (app) => {
  const { owner, eve } = await hostedGroup(app);
  await everywhere(app.call('group/user/gag/add', { groupId: 'club', userId: 'eve', minute: 60 }));

  await assertOutcome(
    owner,
    [0, 1].map((seconds) => ({ t: 'mute', ...CLUB, user: 'eve', seconds })),
    'not_allowed',
  );
  assert.equal(await eve.outcome(say(CLUB, 'more')), 'muted');
});

site.test('nobody moderates a private chat, or a group of the back end', HOSTED, async (app) => {
  const [ann, eve] = await app.users('ann', 'eve');
  await app.createGroup('club', ['ann', 'eve']);
  const { id } = await eve.say(to('ann'), 'abuse');

  await assertOutcome(ann, actions({ ...to('eve'), id }, 'eve'), 'not_allowed');
  await assertOutcome(ann, actions(await eve.say(CLUB, 'abuse'), 'eve'), 'not_found');
});

site.test('in slow mode, a user waits between two messages, and learns for how long', {}, async (app) => {
  const { moderator, eve, bo } = await liveRoom(app);
  await everywhere(moderator.ok({ t: 'slow_mode', ...SHOW, seconds: 3600 }));
  assert.deepEqual(await eve.next(({ t }) => t === 'room'), { t: 'room', target: 'show', slow_mode: 3600 });
  assert.equal((await app.call('chatroom/get', { chatroomId: 'show' })).slowMode, 3600);

  const began = Date.now();
  const first = say(SHOW, 'first');
  await eve.ok(first);
  const { code, retry_after: wait } = await eve.ask(say(SHOW, 'second'));
  assert.equal(code, 'slow_mode');
  assert.ok(wait <= 3_600_000 && wait >= 3_599_000 - (Date.now() - began), `retry_after is ${wait}`);
  assert.equal((await eve.ok({ ...first, again: true })).dup, true);
  await eve.ok(say(SHOW, '', TYPING));
  await assertOutcome(
    eve,
    [say(SHOW, 'unstored', { stored: false }), say(SHOW, 'status', { status: true })],
    'slow_mode',
  );

  await bo.say(SHOW, 'first');
  const bot = await app.scoped('bot', { bot: true, rooms: { show: 'write' } });
  await bot.enter('show');
  for (const text of ['first', 'second']) {
    for (const exempt of [moderator, bot]) await exempt.say(SHOW, text);
    await app.publish('eve', SHOW, text);
  }

  await everywhere(moderator.ok({ t: 'slow_mode', ...SHOW, seconds: 0 }));
  await eve.say(SHOW, 'second');
  assert.equal(await moderator.outcome({ t: 'slow_mode', ...SHOW, seconds: 3601 }), 'bad_frame');
});

site.test('entering again does not reset the slow mode: on no device, in no protocol, at no node', {}, async (app) => {
  const { eve } = await liveRoom(app, { slowMode: 3600 });
  const enterAndWrite = async (user) => [(await user.enter('show')).slow_mode, await user.outcome(say(SHOW, 'second'))];
  await everywhere(eve.say(SHOW, 'first'));

  await eve.ok({ t: 'room_leave', target: 'show' });
  assert.deepEqual(await enterAndWrite(eve), [3600, 'slow_mode']);
  assert.deepEqual(await enterAndWrite(await app.west.connect('eve')), [3600, 'slow_mode']);

  const vendor = await app.west.vendor('eve');
  await vendor.query('joinChrm', 'show', {});
  assert.equal((await vendor.publish('chatMsg', 'show', vendorText('second'))).status, STATUS.tooFast);

  assert.deepEqual(await enterAndWrite(await app.connect('eve')), [3600, 'slow_mode']);
});

site.test('a resend does not count as a second message in slow mode', {}, async (app) => {
  const { eve } = await liveRoom(app, { slowMode: 1 });
  const first = say(SHOW, 'first');
  await eve.ok(first);

  await sleep(1050);
  assert.equal((await eve.ok({ ...first, again: true })).dup, true);
  await eve.say(SHOW, 'second');
});

site.test(
  'a report at one node reaches the back end once, and the console of the other node',
  { ...PUBLIC, hooks: ['reports'] },
  async (app) => {
    const { moderator, eve, bo } = await liveRoom(app);
    const abuse = await eve.say(SHOW, 'abuse');
    await everywhere(bo.ok({ t: 'report', ...abuse }));
    await everywhere(moderator.ok({ t: 'delete', ...abuse }));

    const [{ id, copy, message }] = (await app.operate('reports.list')).cases;
    assert.deepEqual([copy.content, message.isRecalled], ['{"content":"abuse"}', true]);
    assert.deepEqual(
      site.receiver.events('reports').map(({ caseId }) => caseId),
      [id],
    );

    await everywhere(app.operate('reports.close', { id }));
    assert.deepEqual((await app.west.operate('reports.list')).cases, []);
  },
);

site.test('`*` does not moderate a restricted room', {}, async (app) => {
  const [anyRoom, named] = [
    await app.scoped('cy', { rooms: { '*': 'moderate' } }),
    await app.scoped('mo', { rooms: { staff: 'moderate' } }),
  ];
  await app.createRoom('staff', { needsToken: true });
  const id = await app.publish('ann', STAFF, 'secret');
  const all = [...actions({ ...STAFF, id }, 'ann'), { t: 'slow_mode', ...STAFF, seconds: 10 }];

  await assertOutcome(anyRoom, all, 'out_of_scope');
  await assertOutcome(named, all, 'ok');
});
