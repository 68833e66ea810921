/** A scope holds in every way of connecting, at every node. rights.test.js has what each right allows. */

import assert from 'node:assert/strict';
import { open } from '../support/frame-client.js';
import { needs } from '../support/needs.js';
import { until } from '../support/wait.js';
import { CONTACTS, PUBLIC, SEARCH, Site, group, room } from './support/apps.js';
import { send } from './support/console.js';
import { numbered } from './support/contacts.js';
import { post } from './support/devices.js';
import { PNG, request } from './support/files.js';
import { ANY_RATE, tally } from './support/policy.js';
import { STATUS, vendorUpload } from './support/rights/topics.js';
import { newId, say, to } from './support/wire.js';

const site = new Site({ count: 2, settings: SEARCH });
const [SHOW, STAFF] = [room('show'), room('staff')];
const VIEWER = { rooms: { show: 'read' } };

/**
 * Begins a session with long polling. Returns a function that makes a request through a node, and returns its outcome.
 */
async function poll(node, token, from) {
  const exchange = async (at, path, frame) =>
    (await send(`${at.url}/v1/poll${path}`, { body: JSON.stringify(frame), from })).body;
  let { sid, seq } = await exchange(node, '', { t: 'hello', v: 1, token, device: newId() });
  let r = 0;

  return async (frame, at = node) => {
    await exchange(at, `/${sid}`, { ...frame, r: (r += 1) });
    const answer = await until(async () => {
      const page = await exchange(at, `/${sid}/next?seq=${seq}`);
      seq = page.seq;
      return page.frames.find((received) => received.r === r);
    }, `the answer to ${frame.t}`);
    return answer.code ?? 'ok';
  };
}

site.test(
  'a device that resumes has the scope of its new token, and misses nothing of its mailbox',
  {},
  async (app) => {
    const resume = async (at, token, cursor) => {
      const session = await open(at.node.url, { token, device: 'laptop', cursor });
      await session.next(({ t }) => t === 'live');
      const outcome = (await session.ask(say(to('bo'), 'hi'))).code ?? 'ok';
      session.close();

      const received = session.frames.filter(({ m }) => m?.from === 'bo').map(({ m }) => m.content.content);
      const latest = session.frames.findLast(({ t }) => t === 'cursor').cursor;
      return [{ resumed: session.first.resumed, outcome, received }, latest];
    };
    const full = await app.token('ann');
    const [, first] = await resume(app, full);
    await app.publish('bo', to('ann'), 'private');
    await site.settled();

    const [narrow, second] = await resume(app.west, await app.sign('ann', { scope: VIEWER }), first);
    assert.deepEqual(narrow, { resumed: true, outcome: 'out_of_scope', received: [] });
    assert.equal(second, first);

    const [wide] = await resume(app, full, second);
    assert.deepEqual(wide, { resumed: true, outcome: 'ok', received: ['private'] });

    // The same holds for a device whose first token is narrow.
    const [, initial] = await resume(app, await app.sign('ann', { scope: VIEWER }));
    const [widened] = await resume(app, full, initial);
    assert.deepEqual(widened.received, ['private']);
  },
);

site.test(
  'a token for a room learns nothing of the chats of its user, unlike one with `private: []`',
  {},
  async (app) => {
    const [ann, bo, host] = await app.users('ann', 'bo', 'host');
    await host.enter('show');
    const hello = { amendments: true, streams: true, group_changes: true, permissions: true };
    const connect = async (scope) => app.connectWith(await app.sign('ann', { scope }), hello);
    const [viewer, reader] = [await connect(VIEWER), await connect({ ...VIEWER, private: [] })];
    await viewer.enter('show');

    await app.createGroup('club', ['ann', 'bo']);
    await bo.say(group('club'), 'for members');
    await bo.ok({ t: 'react', ...(await bo.say(to('ann'), 'for Ann')), emoji: '👍' });
    await bo.ok(say(to('ann'), '', { type: 'RC:TypSts' }));
    await bo.ok({ ...say(to('ann'), ''), t: 'piece', seq: 1, text: 'Hel' });
    await ann.ok({ t: 'setting', ...to('bo'), dnd: true });

    const types = ['msg', 'amend', 'piece', 'setting', 'group_changed', 'permission_changed'];
    for (const type of types) await until(() => reader.frames.some(({ t }) => t === type), type);
    await host.say(SHOW, 'for all');
    await viewer.next(({ m }) => m?.content.content === 'for all');

    const aboutChats = viewer.frames.filter(({ t, m }) => types.includes(t) && m?.from !== 'host');
    assert.deepEqual(aboutChats, []);
    assert.deepEqual([await viewer.names(['bo']), await reader.names(['bo'])], [[], ['BO']]);
  },
);

site.test('a scope holds for polls that another node forwards', {}, async (app) => {
  await app.createRoom('show');
  const ask = await poll(app.node, await app.sign('viewer', { scope: VIEWER }));

  for (const node of site.nodes) {
    assert.equal(await ask({ t: 'room_join', target: 'show' }, node), 'ok');
    assert.equal(await ask(say(SHOW, 'hi'), node), 'out_of_scope');
  }
});

site.test('a scope holds for uploads at another node, and for upload tokens', {}, async (app) => {
  const [viewer, uploader] = [
    await app.sign('ann', { scope: VIEWER }),
    await app.sign('ann', { scope: { uploads: true } }),
  ];
  const begun = await request(app.node, uploader, 'POST', '/v1/uploads', { name: 'a.png', size: PNG.length });
  await app.sendParts(begun, PNG);
  await site.settled();

  for (const node of site.nodes) {
    assert.equal((await request(node, viewer, 'POST', `/v1/uploads/${begun.id}/finish`)).code, 'out_of_scope');
    assert.equal((await vendorUpload(node, viewer, 'a', PNG)).status, 401);
  }
  assert.equal((await request(app.west.node, uploader, 'POST', `/v1/uploads/${begun.id}/finish`)).status, 200);

  // An upload token has no scope, so it must open nothing else.
  const { token } = await request(app.node, uploader, 'POST', '/v1/uploads/token');
  assert.equal((await vendorUpload(app.west.node, token, 'a', PNG)).status, 200);
  assert.equal(await app.admission(token), 'bad_token');
  assert.equal((await request(app.node, token, 'GET', '/v1/files')).code, 'bad_token');
  assert.equal((await post(app.node, 'devices/list', { token })).code, 'token_invalid');
});

site.test('a wider token never widens another session of the user', {}, async (app) => {
  for (const id of ['show', 'staff']) await app.createRoom(id);
  const narrow = await app.scoped('ann', VIEWER);
  const wide = await app.scoped('ann', { all: true, rooms: { show: 'moderate' } });
  for (const id of ['show', 'staff']) await wide.enter(id);
  await wide.say(to('bo'), 'hi');
  await narrow.enter('show');

  const forbidden = [
    say(SHOW, 'hi'),
    say(to('bo'), 'hi'),
    { t: 'ban', ...SHOW, user: 'bo' },
    { t: 'history', ...STAFF },
    { t: 'room_info', target: 'staff' },
  ];
  assert.deepEqual(tally(await narrow.outcomes(...forbidden)), { out_of_scope: forbidden.length });

  // Neither does the back end, when it puts the user into a room.
  await app.call('chatroom/join', { userId: 'ann', chatroomId: 'staff' });
  for (const where of [STAFF, SHOW]) await app.publish('bo', where, where.target);
  await wide.next(({ m }) => m?.to === 'staff');
  await narrow.next(({ m }) => m?.to === 'show');
  assert.deepEqual(
    narrow.frames.filter(({ m }) => m?.to === 'staff'),
    [],
  );
});

site.test("a room's own entry in a scope takes precedence over `*`", {}, async (app) => {
  const ann = await app.scoped('ann', { rooms: { '*': 'write', 'show': 'read' } });
  await app.createRoom('show');
  for (const id of ['show', 'staff']) await ann.enter(id);

  assert.deepEqual(await ann.outcomes(say(SHOW, 'hi'), say(STAFF, 'hi')), ['out_of_scope', 'ok']);
});

site.test('a restricted room admits only tokens that name it, and puts others out', {}, async (app) => {
  const [eve, vendor] = [await app.west.connect('eve'), await app.west.vendor('eve')];
  const [anyRoom, named] = [
    await app.west.scoped('cy', { rooms: { '*': 'write' } }),
    await app.west.scoped('ann', { rooms: { staff: 'write' } }),
  ];
  for (const user of [eve, anyRoom, named]) await user.enter('staff');
  await app.createRoom('staff', { needsToken: true });
  await site.settled();
  assert.equal((await app.call('chatroom/get', { chatroomId: 'staff' })).needsToken, true);

  const secret = await named.say(STAFF, 'secret');
  const reads = [
    { t: 'room_join', target: 'staff' },
    { t: 'history', ...STAFF },
    { t: 'search', ...STAFF, text: 'secret' },
  ];
  for (const outsider of [eve, anyRoom]) {
    await outsider.next(({ t, end }) => t === 'room' && end);
    assert.deepEqual(tally(await outsider.outcomes(...reads)), { out_of_scope: 3 });
    assert.deepEqual(tally(await outsider.outcomes(say(STAFF, 'hi'), { t: 'react', ...secret, emoji: '👍' })), {
      not_member: 2,
    });
    assert.doesNotMatch(JSON.stringify(outsider.frames), /secret/);
  }
  assert.equal((await vendor.query('joinChrm', 'staff', {})).status, STATUS.notAllowed);
  assert.equal((await vendor.query('qryCHMsg', 'staff', { 1: 'staff' })).status, STATUS.notAllowed);

  await app.createRoom('staff', { needsToken: false });
  await site.settled();
  assert.equal((await eve.enter('staff')).messages.length, 1);
});

site.test('a room stays restricted after chatroom/destroy', {}, async (app) => {
  const eve = await app.connect('eve');
  const join = { t: 'room_join', target: 'staff' };
  await app.createRoom('staff', { needsToken: true, slowMode: 10 });
  await app.call('chatroom/destroy', { chatroomId: 'staff' });
  await site.settled();
  assert.deepEqual(tally(await eve.outcomes(join)), { out_of_scope: 1 });

  await app.createRoom('staff');
  const { needsToken, slowMode } = await app.call('chatroom/get', { chatroomId: 'staff' });
  assert.deepEqual({ needsToken, slowMode }, { needsToken: true, slowMode: 0 });

  await app.createRoom('staff', { needsToken: false });
  await site.settled();
  await eve.enter('staff');
});

site.test('a viewer reaches no other room and no other user through a side door', CONTACTS, async (app) => {
  const [host, boss] = await app.users('host', 'boss');
  await host.enter('show');
  await boss.enter('staff');
  const greeting = await host.say(SHOW, 'public words');
  await boss.say(STAFF, 'secret words');
  await site.settled();

  const viewer = await app.scoped('viewer', VIEWER);
  await viewer.enter('show');
  const doors = [
    { t: 'room_join', target: 'staff' },
    { t: 'history', ...STAFF },
    { t: 'search', ...STAFF, text: 'words' },
    { t: 'conversation', ...STAFF },
    { t: 'search', text: 'words' },
    { t: 'watch', users: ['boss'] },
    { t: 'users', ids: ['boss'], new_chat: true },
    { t: 'card', user: 'boss' },
    { t: 'react', ...greeting, emoji: '👍' },
    { ...say(SHOW, ''), t: 'piece', seq: 1, text: 'Hel' },
    say(SHOW, '', { type: 'RC:TypSts' }),
    say(to('boss'), '', { type: 'RC:TypSts' }),
    say(group('club'), '', { type: 'RC:RRRspMsg', to: ['boss'] }),
  ];
  assert.deepEqual(
    await viewer.outcomes(...doors),
    doors.map(() => 'out_of_scope'),
  );

  assert.equal((await viewer.ok({ t: 'search', text: 'words', ...SHOW })).messages.length, 1);
  assert.deepEqual(await viewer.names(['boss', 'host']), ['HOST']);
});

site.test('a session that may write to one user sees no other presence or name', {}, async (app) => {
  await app.users('boss', 'support');
  const customer = await app.scoped('customer', { private: ['support'] });

  assert.deepEqual(await customer.names(['support'], { new_chat: true }), ['SUPPORT']);
  assert.deepEqual(await customer.names(['boss']), []);
  assert.deepEqual((await customer.ok({ t: 'watch', users: ['boss'] })).online, []);
});

const GUEST = { guest: true, private: true, uploads: true };
const FEW_CHATS = { ...PUBLIC, ...ANY_RATE, 'rules.new_chats': 1 };

site.test(
  'the guests at an address share the limits of five users, in each app',
  [FEW_CHATS, FEW_CHATS],
  async (app, other) => {
    const write = async (user) => (await user).outcome(say(to(`to-${newId()}`), 'hi'));
    const outcomes = [];
    for (const id of numbered('guest', 7)) outcomes.push(await write(app.scoped(id, GUEST)));
    assert.deepEqual(tally(outcomes), { ok: 5, policy_new_chats: 2 });

    assert.equal(await write(app.scoped('member', { private: true })), 'ok');
    assert.equal(await write(other.scoped('guest', GUEST)), 'ok');
  },
);

site.test(
  'guests at another address have limits of their own',
  FEW_CHATS,
  async (app) => {
    const write = async (from) => {
      const ask = await poll(app.node, await app.sign(newId(), { scope: GUEST }), from);
      return ask(say(to(`to-${newId()}`), 'hi'));
    };
    for (let count = 0; count < 5; count += 1) assert.equal(await write('127.0.0.2'), 'ok');

    assert.deepEqual([await write('127.0.0.2'), await write('127.0.0.3')], ['policy_new_chats', 'ok']);
  },
  { skip: needs('linux') },
);

site.test('guests share the limit of uploads, and get no upload token', { 'rules.daily_uploads': 1 }, async (app) => {
  const announce = async (id) => {
    const token = await app.sign(id, { scope: GUEST });
    return (await request(app.node, token, 'POST', '/v1/uploads', { name: 'a.png', size: 1_000_000 })).code ?? 'ok';
  };
  const outcomes = [];
  for (const id of numbered('guest', 7)) outcomes.push(await announce(id));
  assert.deepEqual(tally(outcomes), { ok: 5, policy_daily_uploads: 2 });

  const token = await app.sign('guest', { scope: GUEST });
  assert.equal((await request(app.node, token, 'POST', '/v1/uploads/token')).code, 'out_of_scope');
});
