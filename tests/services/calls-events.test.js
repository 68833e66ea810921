/** What surrounds a call: the events of the back end, its record in the plain API, unread counts and usage. */

import assert from 'node:assert/strict';
import { callPlain } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { Site, group } from './support/apps.js';
import { CALLS, RawCall, TURN, device } from './support/calls.js';
import { SHORT_DELAY, entriesOf } from './support/unread.js';
import { recentUsage } from './support/usage.js';
import { newId, to } from './support/wire.js';

const site = new Site({ settings: TURN });
const CHANGES = { ...CALLS, hooks: ['changes'] };
const LESSON = group('lesson');

const devices = (app, ...ids) => Promise.all(ids.map((id) => device(app, id, 'web')));
const unread = (...users) => Promise.all(users.map(async (user) => (await user.ok({ t: 'unread' })).unread));

async function newEvents() {
  await site.settled();
  return site.receiver.accepted.splice(0).map(({ event }) => event);
}

/** Lets a call last for at least a second. Its length is the input here. */
async function talk() {
  const began = Date.now();
  await until(() => Date.now() > began + 1000, 'a second has passed');
}

site.test('a call that both users end has one event, with its length, also if it broke', CHANGES, async (app) => {
  const [ann, bo] = await devices(app, 'ann', 'bo');
  const call = await RawCall.connect(site, ann, bo);
  await talk();
  assert.deepEqual(await newEvents(), []);

  await Promise.all([bo, ann].map((user) => user.ok(call.frame(user, 'end', { reason: 'failed' }))));
  const [{ event, id, time, message, caller, ...summary }, ...more] = await newEvents();
  assert.deepEqual(more, []);
  assert.deepEqual([event, caller], ['call.ended', 'ann']);
  assert.deepEqual([message.id, message.from, message.to], [call.id, 'ann', 'bo']);
  assert.notEqual(id, call.id);
  assert.ok(time >= message.sentTime + 1000);

  const { seconds } = summary;
  const people = ['ann', 'bo'].map((user) => ({ user, seconds }));
  assert.ok(seconds >= 1);
  assert.deepEqual(summary, { video: false, group: false, outcome: 'finished', seconds, people, missed: [] });

  const { messages } = await callPlain(app.node, 'messages/list', { from: 'bo', to: 'ann' }, { app });
  assert.deepEqual(messages[0].call, summary);
  assert.equal((await recentUsage(app.node, { app })).callMinutes, Math.ceil(seconds / 60));
  assert.deepEqual(await unread(bo), [0]);
});

site.test('only a call that rings or was missed counts as unread', CHANGES, async (app) => {
  const [ann, bo] = await devices(app, 'ann', 'bo');
  const text = await ann.say(to('bo'), 'May I call you?');

  const declined = await RawCall.dial(site, ann, to('bo'));
  assert.deepEqual(await unread(bo), [2]);
  await declined.take(bo, 'refuse');
  assert.deepEqual(await unread(bo), [1]);
  await declined.take(ann, 'end', { reason: 'declined' });

  const missed = await RawCall.dial(site, ann, to('bo'));
  await missed.take(ann, 'end', { reason: 'cancelled' });
  const [listed] = (await bo.ok({ t: 'conversations' })).conversations;
  assert.deepEqual([listed.unread, listed.first_unread], [2, text.id]);
  assert.equal((await callPlain(app.node, 'users/unread', { id: 'bo' }, { app })).total, 2);

  const outcomes = (await newEvents()).map((event) => [event.outcome, event.people, event.missed]);
  assert.deepEqual(outcomes, [
    ['declined', [], []],
    ['cancelled', [], ['bo']],
  ]);
});

site.test('a group call counts for those whom it awaits, and its event names its people', CHANGES, async (app) => {
  const users = await devices(app, 'ann', 'bo', 'cy', 'di', 'ed');
  const [ann, bo, cy] = users;
  await app.createGroup('lesson', ['ann', 'bo', 'cy', 'di', 'ed']);

  const call = await RawCall.dial(site, ann, LESSON, { ring: ['bo', 'cy', 'di'], video: true });
  assert.deepEqual(await unread(...users), [0, 1, 1, 1, 0]);
  const { seat } = await call.take(bo, 'join', { seat: newId() });
  await call.take(cy, 'refuse');
  await call.take(ann, 'end', { seat: call.id });
  assert.deepEqual(await newEvents(), []);

  await call.take(bo, 'end', { seat });
  assert.deepEqual(await unread(...users), [0, 0, 0, 1, 0]);
  const [event, ...more] = await newEvents();
  assert.deepEqual(more, []);
  assert.deepEqual([event.message.conversation, event.caller, event.outcome], ['lesson', 'ann', 'finished']);
  assert.deepEqual([event.video, event.group], [true, true]);
  assert.deepEqual([event.people.map(({ user }) => user), event.missed], [['ann', 'bo'], ['di']]);
  assert.equal((await recentUsage(app.node, { app })).callMinutes, Math.max(1, Math.ceil(event.seconds / 60)));
});

for (const count of [0, 40]) {
  site.test(`a ring makes a call unread again, also below ${count} read messages`, CALLS, async (app) => {
    const users = await devices(app, 'ann', 'bo', 'cy', 'di');
    const [ann, bo, cy, di] = users;
    await app.createGroup('lesson', ['ann', 'bo', 'cy', 'di']);
    const call = await RawCall.dial(site, ann, LESSON, { ring: [] });
    const { seat } = await call.take(bo, 'join', { seat: newId() });
    for (let index = 0; index < count; index++) await bo.say(LESSON, `message ${index}`);
    for (const user of users) await user.ok({ t: 'read', ...LESSON });

    await call.take(ann, 'end', { seat: call.id });
    await call.take(bo, 'ring', { seat, ring: ['ann', 'cy', 'di'] });
    assert.deepEqual(await unread(...users), [1, 0, 1, 1]);

    await call.take(di, 'refuse');
    await bo.say(LESSON, 'Nobody?');
    await call.take(bo, 'end', { seat });
    assert.deepEqual(await unread(...users), [2, 0, 2, 1]);
    assert.equal((await cy.ok({ t: 'conversation', ...LESSON })).conversation.first_unread, call.id);

    await cy.ok({ t: 'read', ...LESSON });
    await callPlain(app.node, 'messages/delete', { conversation: 'lesson', id: call.id }, { app });
    assert.deepEqual(await unread(...users), [1, 0, 0, 1]);
  });
}

const erase = (app, id) => callPlain(app.node, 'users/erase', { id }, { app });
const listedCall = async (app, place) => (await callPlain(app.node, 'messages/list', place, { app })).messages[0].call;
const namesIn = ({ people }) => people.map(({ user }) => user);

site.test('a call stays ended when the user who hung up is erased', CHANGES, async (app) => {
  const [ann, bo] = await devices(app, 'ann', 'bo');
  const call = await RawCall.connect(site, ann, bo);
  await call.take(bo, 'end');
  const [{ seconds }] = await newEvents();

  await erase(app, 'bo');
  assert.deepEqual(await call.state(), { selected: 'web', end: 'hangup' });
  const listed = await listedCall(app, { from: 'ann', to: 'bo' });
  assert.deepEqual([listed.outcome, listed.seconds, namesIn(listed)], ['finished', seconds, ['ann']]);
});

site.test('a group call and its removals outlast the erasure of the user who held it open', CHANGES, async (app) => {
  const [ann, bo, cy, di] = await devices(app, 'ann', 'bo', 'cy', 'di');
  await app.register('ann', 'bo', 'cy', 'di');
  const members = { ann: 'write', bo: 'moderate', cy: 'write', di: 'write' };
  await callPlain(app.node, 'conversations/put', { id: 'lesson', title: 'Fractions', members }, { app });
  const call = await RawCall.dial(site, ann, LESSON, { ring: ['bo'] });
  const join = async (user) => (await call.take(user, 'join', { seat: newId() })).seat;
  const bos = await join(bo);
  await call.take(ann, 'end', { seat: call.id });
  const cys = await join(cy);
  await call.take(bo, 'remove', { seat: await join(di) });
  await call.take(bo, 'end', { seat: bos });

  await erase(app, 'bo');
  await call.take(cy, 'relay', { seat: cys });
  assert.equal(await di.outcome(call.frame(di, 'join', { seat: newId() })), 'not_allowed');
  assert.doesNotMatch(JSON.stringify(await call.state()), /\bbo\b/);

  await newEvents();
  await call.take(cy, 'end', { seat: cys });
  const [event, ...more] = await newEvents();
  assert.deepEqual([event.outcome, namesIn(event), event.missed, more], ['finished', ['ann', 'cy', 'di'], [], []]);
});

for (const [name, lose] of Object.entries({
  'its caller is erased': (app) => erase(app, 'ann'),
  'its group is made anew': async (app) => {
    await app.call('group/dismiss', { groupId: 'lesson', userId: 'ann' });
    await app.createGroup('lesson', ['ann', 'bo']);
  },
})) {
  site.test(`a call is over when ${name}, and hang-ups succeed`, CALLS, async (app) => {
    const [ann, bo] = await devices(app, 'ann', 'bo');
    await app.createGroup('lesson', ['ann', 'bo']);
    const call = await RawCall.dial(site, ann, LESSON, { ring: [] });
    const { seat } = await call.take(bo, 'join', { seat: newId() });

    await lose(app);
    const frames = ['signal', 'relay', 'get', 'end'].map((step) => call.frame(bo, step, { seat, to: call.id }));
    assert.deepEqual(await bo.outcomes(...frames), ['call_over', 'call_over', 'call_over', 'ok']);
  });
}

site.test(
  'the event of `unread` marks a call, and comes only for those who were rung',
  { ...CALLS, 'hooks': ['unread'], 'webhooks.unread_delay': SHORT_DELAY },
  async (app) => {
    const [ann] = await devices(app, 'ann', 'bo', 'cy');
    await app.createGroup('lesson', ['ann', 'bo', 'cy']);
    const reported = () =>
      entriesOf(site.receiver.accepted.splice(0)).map(({ user, unread, message }) => [user, unread, message.call]);

    await RawCall.dial(site, ann, LESSON, { ring: ['bo'], video: true, language: 'de' });
    const call = { video: true, group: true, outcome: 'ringing', seconds: 0, people: [], missed: ['bo'] };
    assert.deepEqual(reported(), [['bo', 1, call]]);

    await ann.say(LESSON, 'Where are you?');
    await site.settled();
    assert.deepEqual(reported(), [['cy', 1, undefined]]);
  },
);

site.test(
  'a later ring has no event of `unread`, and does not use up that of the next message',
  { ...CALLS, 'hooks': ['unread'], 'webhooks.unread_delay': SHORT_DELAY },
  async (app) => {
    const [ann, bo] = await devices(app, 'ann', 'bo', 'cy');
    await app.createGroup('lesson', ['ann', 'bo', 'cy']);
    const reported = () => entriesOf(site.receiver.accepted.splice(0)).map(({ user, unread }) => [user, unread]);

    const call = await RawCall.dial(site, ann, LESSON, { ring: ['bo'] });
    await call.take(bo, 'refuse');
    await bo.ok({ t: 'read', ...LESSON });
    await call.take(ann, 'ring', { seat: call.id, ring: ['bo', 'cy'] });
    assert.deepEqual(reported(), [['bo', 1]]);

    await ann.say(LESSON, 'Where are you?');
    await site.settled();
    assert.deepEqual(reported().sort(), [
      ['bo', 2],
      ['cy', 2],
    ]);
  },
);
