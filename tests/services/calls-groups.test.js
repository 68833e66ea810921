/** Group calls with raw frames, at two nodes: who gets a seat, who reaches whom, and how a call ends. */

import assert from 'node:assert/strict';
import { client as sdkClient } from '../support/sdk-client.js';
import { callPlain } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { Site, group, room } from './support/apps.js';
import { CALLS, RawCall, TURN, device, invitation, signals } from './support/calls.js';
import { newId, say, to } from './support/wire.js';

const site = new Site({ count: 2, settings: TURN });
const LESSON = group('lesson');

const plain = (app, name, fields) => callPlain(app.node, name, fields, { app });

/** A group call. It remembers the seat of each device. */
class GroupCall extends RawCall {
  seats = new Map([[this.caller, this.id]]);

  static async dial(caller, ring, more) {
    const { record } = await RawCall.dial(site, caller, LESSON, { ring, video: true, ...more });
    return new GroupCall(site, caller, LESSON, record);
  }

  frame(user, step, more) {
    const seat = step === 'join' ? newId() : this.seats.get(user);
    return { t: `call_${step}`, ...this.address(user), seat, ...(step === 'end' && { reason: 'hangup' }), ...more };
  }

  async join(...users) {
    for (const user of users) this.seats.set(user, (await this.take(user, 'join')).seat);
  }

  /** Returns `ok` or the code of the error. */
  signal(from, receiver) {
    return from.outcome(this.frame(from, 'signal', { to: this.seats.get(receiver), data: { from: from.id } }));
  }

  remove(moderator, user) {
    return moderator.outcome(this.frame(moderator, 'remove', { seat: this.seats.get(user) }));
  }

  async keys(user = this.caller) {
    return (await user.ok(this.frame(user, 'get'))).message.expansion ?? {};
  }
}

/** Creates the lesson, and connects a device of each member. They alternate between the nodes. */
async function lesson(app, roles = {}) {
  const members = { ann: 'write', bo: 'write', cy: 'write', di: 'write', ed: 'write', ...roles };
  const ids = Object.keys(members);
  await app.register(...ids);
  await put(app, members);
  return Promise.all(ids.map((id, index) => device(index % 2 ? app.west : app, id, 'web')));
}

async function put(app, members) {
  await plain(app, 'conversations/put', { id: 'lesson', title: 'Fractions', members });
  await site.settled();
}

site.test('members come and go, signals reach only the named seat, and the last one ends it', CALLS, async (app) => {
  const [ann, bo, cy, di, ed] = await lesson(app);
  const bosPhone = await device(app, 'bo', 'phone');
  const call = await GroupCall.dial(ann, ['bo']);
  const { m } = await cy.next(({ t }) => t === 'msg');
  assert.deepEqual(m.group_call, { video: true, device: 'web', ring: ['bo'] });
  assert.deepEqual([m.call, m.content], [undefined, { content: '📹 Group video call' }]);

  const join = call.frame(bo, 'join');
  const { seat, message } = await bo.ok(join);
  assert.partialDeepStrictEqual(JSON.parse(message.expansion[`seat:${seat}`]), { user: 'bo', device: 'web' });
  assert.deepEqual((await bo.ok(join)).message, message, 'a repeated join changes nothing');
  call.seats.set(bo, seat);
  await call.join(cy, di);
  assert.equal(await ed.outcome(call.frame(ed, 'join')), 'full');

  const position = await site.position();
  assert.deepEqual([await call.signal(ann, bo), ...(await call.outcomes(cy, 'signal', 'relay'))], ['ok', 'ok', 'ok']);
  const signal = { t: 'call_signal', id: call.id, from: call.id, to: seat, data: { from: 'ann' } };
  assert.deepEqual(await bo.next(({ t }) => t === 'call_signal'), signal);
  assert.deepEqual((await Promise.all([ann, bosPhone, cy, di, ed].map(signals))).flat(), []);
  assert.equal(await site.position(), position, 'signals and signs of life are not stored');

  // Neither another user nor another device can use a seat.
  for (const other of [ed, bosPhone]) {
    call.seats.set(other, seat);
    assert.deepEqual(await call.outcomes(other, 'signal', 'relay', 'end'), Array(3).fill('not_allowed'));
  }
  await call.join(bosPhone);
  assert.deepEqual([await call.signal(bo, ann), await call.signal(ann, bo)], ['call_over', 'blocked']);

  await call.take(ann, 'end');
  await call.join(ed);
  assert.equal(await call.signal(ed, bosPhone), 'ok');
  for (const user of [bosPhone, cy, di]) await call.take(user, 'end');
  assert.equal((await call.keys()).end, undefined);
  await call.take(ed, 'end');
  assert.equal((await call.keys()).end, 'hangup');
  assert.deepEqual(await call.outcomes(ed, 'end', 'signal', 'relay', 'join'), ['ok', ...Array(3).fill('call_over')]);
});

site.test('each node lists the group calls among the messages, for those who see them', CALLS, async (app) => {
  const [ann, bo, cy] = await lesson(app);
  const page = (more) => ({ t: 'history', ...LESSON, group_calls: true, ...more });
  const ids = async (user, more) => (await user.ok(page(more))).messages.map(({ id }) => id);
  const ended = await GroupCall.dial(ann, []);
  await ended.take(ann, 'end');
  const call = await GroupCall.dial(ann, []);
  await call.join(bo);
  await cy.ok(say(LESSON, 'later'));
  await site.settled();

  for (const user of [bo, cy]) {
    const { messages, next } = await user.ok(page({ limit: 1 }));
    assert.partialDeepStrictEqual(messages, [{ id: call.id, expansion: await call.keys() }]);
    assert.deepEqual(await ids(user, { before: next }), [ended.id]);
  }

  const client = sdkClient(app.west.node);
  try {
    await client.connect(await app.token('di'));
    const running = await (await client.calls()).running(LESSON);
    assert.partialDeepStrictEqual(running, [{ id: call.id, call: { ring: [] }, expansion: await call.keys() }]);
    assert.equal(running.length, 1);
  } finally {
    client.disconnect();
  }

  await app.register('flo');
  const flo = await device(app.west, 'flo', 'web');
  assert.equal(await flo.outcome(page()), 'not_member');
  await app.call('group/join', { groupId: 'lesson', groupName: 'Fractions', userId: 'flo' });
  for (const open of [0, 1]) {
    await app.call('group/history/set', { groupId: 'lesson', open });
    await site.settled();
    assert.deepEqual(await ids(flo), open ? [ended.id, call.id] : []);
  }

  await plain(app, 'messages/delete', { conversation: 'lesson', id: ended.id });
  await site.settled();
  assert.deepEqual(await ids(bo), [call.id]);
});

site.test('only members who write are rung or join, and invalid fields are named', CALLS, async (app) => {
  const [ann, bo, cy, di, , mum] = await lesson(app, { mum: 'read' });
  const stranger = await device(app, 'zoe', 'web');
  await ann.enter('show');
  const dial = (ring, where = LESSON) => invitation(where, { ring, video: true });
  const refused = [dial(['mum']), dial(['zoe']), dial([], to('bo')), dial([], room('show'))];
  assert.deepEqual(await ann.outcomes(...refused), Array(4).fill('not_allowed'));
  assert.deepEqual([await mum.outcome(dial([])), await stranger.outcome(dial([]))], ['not_allowed', 'not_member']);

  await cy.ok({ t: 'block', user: 'ann' });
  await app.call('group/user/gag/add', { groupId: 'lesson', userId: 'di', minute: 5 });
  await site.settled();
  const call = await GroupCall.dial(ann, ['bo', 'cy', 'di']);
  assert.deepEqual(call.record.group_call.ring, ['bo']);
  assert.deepEqual(await call.outcomes(mum, 'get', 'join'), ['ok', 'not_allowed']);
  assert.deepEqual(await call.outcomes(di, 'join'), ['muted']);
  assert.deepEqual(await call.outcomes(stranger, 'get', 'join'), ['not_found', 'not_found']);
  assert.deepEqual(await call.outcomes(bo, 'answer'), ['not_allowed']);
  assert.equal(await ann.outcome(call.frame(ann, 'end', { seat: newId() })), 'not_found');
  assert.equal(await ann.outcome(call.frame(ann, 'signal', { to: newId(), data: {} })), 'not_found');

  for (const [field, frame] of [
    ['ring', dial(['bo', 'cy', 'di', 'ed'])],
    ['ring', dial(['bo', 'bo'])],
    ['ring', dial(['ann'])],
    ['ring', dial([''])],
    ['ring', dial('bo')],
    ['seat', call.frame(ann, 'join', { seat: 'first' })],
    ['seat', call.frame(ann, 'relay', { seat: undefined })],
    ['data', call.frame(ann, 'signal', { to: newId() })],
    ['to', call.frame(ann, 'signal', { to: call.id, data: {} })],
  ]) {
    const { code, msg } = await ann.ask(frame);
    assert.equal(code, 'bad_frame', msg);
    assert.match(msg, new RegExp(`\\b${field}\\b`));
  }
});

site.test('a seat rings further members, again after each reaction, and within the limits', CALLS, async (app) => {
  const [ann, bo, cy, di, ed] = await lesson(app);
  const call = await GroupCall.dial(ann, []);
  const ring = (user, ...users) => user.outcome(call.frame(user, 'ring', { ring: users }));
  const rung = async () => Object.keys(await call.keys()).flatMap((key) => /^ring:\d+:(.+)/.exec(key)?.[1] ?? []);
  const unread = async (user) => (await user.ok({ t: 'conversation', ...LESSON })).conversation.unread;
  await call.join(bo);
  assert.equal(await unread(cy), 0);

  const { message } = await bo.ok(call.frame(bo, 'ring', { ring: ['ann', 'cy'] }));
  const { expansion } = await cy.next((frame) => frame.t === 'amend' && /"ring:/.test(JSON.stringify(frame)));
  assert.deepEqual(Object.values(expansion), [call.seats.get(bo)]);
  assert.partialDeepStrictEqual(message.expansion, expansion);
  assert.equal(await unread(cy), 1);
  assert.equal(await ring(ann, 'cy'), 'ok');
  assert.deepEqual(await rung(), ['cy'], 'neither ann, who is in the call, nor cy, who is being rung');

  await call.take(cy, 'refuse', { reason: 'declined' });
  assert.equal(await unread(cy), 0);
  for (let count = 0; count < 5; count++) {
    assert.equal(await ring(ann, 'cy'), 'ok');
    await call.take(cy, 'refuse', { reason: 'declined' });
  }
  assert.equal(await ring(ann, 'cy'), 'rate_limited');

  await di.ok({ t: 'block', user: 'ann' });
  await put(app, { ann: 'write', bo: 'write', cy: 'write', di: 'write', ed: 'read' });
  await app.call('group/history/set', { groupId: 'lesson', open: 0 });
  await app.call('group/join', { groupId: 'lesson', userId: 'flo' });
  await site.settled();
  assert.equal(await ring(ann, 'di'), 'ok');
  assert.deepEqual(await rung(), Array(6).fill('cy'), 'di has blocked ann');
  assert.equal(await ring(bo, 'cy', 'di', 'ed'), 'full');
  for (const user of ['ed', 'flo', 'nobody']) assert.equal(await ring(bo, user), 'not_allowed', user);
  call.seats.set(di, call.id);
  assert.deepEqual(
    [await ring(di, 'cy'), await ring(ed, 'cy'), await ring(bo, 'bo')],
    ['not_allowed', 'bad_frame', 'bad_frame'],
  );

  await app.call('user/erase', { userId: 'cy' });
  await until(async () => !/:cy\b/.test(Object.keys(await call.keys()).join()));
});

site.test('a rung user who declines can still join, and unanswered calls are limited', CALLS, async (app) => {
  const [ann, bo, cy] = await lesson(app);
  const call = await GroupCall.dial(ann, ['bo']);
  await call.take(bo, 'refuse', { reason: 'busy' });
  assert.deepEqual(await call.keys(), {});
  await call.take(bo, 'refuse', { reason: 'declined' });
  assert.deepEqual(await call.keys(), { [`refusal:${Math.floor(call.record.at / 1000)}:bo`]: 'declined' });
  assert.equal(await cy.outcome(call.frame(cy, 'refuse', { reason: 'declined' })), 'not_allowed');

  const dial = (...ring) => invitation(LESSON, { ring });
  const outcomes = await ann.outcomes(...Array.from({ length: 20 }, () => dial('bo')));
  assert.ok(outcomes.includes('rate_limited'));
  assert.equal(await ann.outcome(dial('cy')), 'ok');

  await call.join(bo);
  assert.equal(await call.signal(ann, bo), 'ok');
  assert.equal(await ann.outcome(dial('bo')), 'ok', 'the two have talked');
});

/** What happens to bo, and the error of his signal to ann. He has no session after a ban. */
const OBSTACLES = [
  ['a block', 'blocked', (app, bo) => bo.ok({ t: 'block', user: 'ann' })],
  ['a mute', 'muted', (app) => app.call('group/user/gag/add', { groupId: 'lesson', userId: 'bo', minute: 5 })],
  ['a removal from the group', 'not_member', (app) => app.call('group/quit', { groupId: 'lesson', userId: 'bo' })],
  ['a ban', null, (app) => app.call('user/block', { userId: 'bo', minute: 5 })],
];

for (const [name, code, arise] of OBSTACLES) {
  site.test(`${name} parts two seats, and the others go on`, CALLS, async (app) => {
    const [ann, bo, cy] = await lesson(app);
    const call = await GroupCall.dial(ann, []);
    await call.join(bo, cy);

    await arise(app, bo);
    await site.settled();
    assert.deepEqual([await call.signal(ann, bo), await call.signal(ann, cy)], ['blocked', 'ok']);
    if (!code) return;
    assert.equal(await call.signal(bo, ann), code);
    assert.equal(await call.signal(bo, cy), code === 'blocked' ? 'ok' : code);
    assert.deepEqual(await call.outcomes(bo, 'get', 'end'), [code === 'not_member' ? code : 'ok', 'ok']);
  });
}

site.test('a moderator removes a user for good, and ends the call by deleting its record', CALLS, async (app) => {
  const [ann, bo, cy, di] = await lesson(app, { cy: 'moderate', di: 'moderate' });
  const call = await GroupCall.dial(ann, []);
  await call.join(bo, di);

  assert.deepEqual([await call.remove(ann, bo), await call.remove(cy, di)], ['not_allowed', 'not_allowed']);
  assert.equal(await cy.outcome(call.frame(cy, 'remove', { seat: newId() })), 'not_found');
  assert.deepEqual([await call.remove(cy, bo), await call.remove(cy, bo)], ['ok', 'ok']);
  await site.settled();
  assert.match((await call.keys())[`removed:${call.seats.get(bo)}`], /^\d{13}$/);
  assert.deepEqual(await call.outcomes(bo, 'signal', 'join', 'end'), ['call_over', 'not_allowed', 'ok']);
  assert.deepEqual([await call.signal(ann, bo), await call.signal(ann, di)], ['blocked', 'ok']);

  await cy.ok({ t: 'delete', ...call.address(cy) });
  assert.deepEqual(await call.outcomes(ann, 'signal', 'join', 'end'), ['call_over', 'call_over', 'ok']);
});

site.test('a new member joins through the open history, and learns of later seats', CALLS, async (app) => {
  const [ann, bo] = await lesson(app);
  const call = await GroupCall.dial(ann, []);
  const late = await device(app, 'zoe', 'web');
  await app.call('group/history/set', { groupId: 'lesson', open: 1 });
  await app.call('group/join', { groupId: 'lesson', groupName: 'Fractions', userId: 'zoe' });
  await site.settled();

  await call.join(late, bo);
  await late.next(({ expansion }) => expansion?.[`seat:${call.seats.get(bo)}`]);
  assert.equal(await call.signal(bo, late), 'ok');
});

site.test('the record of another user no longer names an erased one', CALLS, async (app) => {
  const [ann, bo] = await lesson(app);
  const call = await GroupCall.dial(ann, ['bo', 'cy']);
  await call.take(bo, 'refuse', { reason: 'declined' });
  await call.join(bo);
  const copies = async () => [(await ann.ok(call.frame(ann, 'get'))).message, (await ann.messages(LESSON))[0]];
  const namesOfBo = (record) => JSON.stringify([record.group_call, record.expansion]).match(/\bbo\b/g) ?? [];
  assert.deepEqual(
    (await copies()).map((record) => namesOfBo(record).length),
    [3, 3],
  );

  await app.call('user/erase', { userId: 'bo' });
  await site.settled();
  for (const record of await copies()) assert.deepEqual([namesOfBo(record), record.group_call.ring], [[], ['cy']]);
});

site.test('the eighth voice connects to seven others at once', CALLS, async (app) => {
  const [ann, ...others] = await lesson(app, { fay: 'write', gus: 'write', hal: 'write', ivy: 'write' });
  const call = await GroupCall.dial(ann, [], { video: false });
  const ninth = others.pop();
  await call.join(...others);
  assert.deepEqual(await call.outcomes(ninth, 'join'), ['full']);

  const connect = (other) => [
    ann.outcome(call.frame(ann, 'relay')),
    ...Array.from({ length: 30 }, () => call.signal(ann, other)),
  ];
  assert.deepEqual(new Set(await Promise.all(others.flatMap(connect))), new Set(['ok']));
});
