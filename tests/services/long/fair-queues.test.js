/**
 * The backlog of one user does not hold up the webhook events and notifications of others. Receivers hold their answers
 * to build it up.
 */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { unlessLong } from '../../support/needs.js';
import { until } from '../../support/wait.js';
import { becomes, numbered, start } from '../support/contacts.js';
import { PushService, absent, say as publish } from '../support/push.js';
import { newId, say, to } from '../support/wire.js';

/** Requests of a webhook at a time. */
const PARALLEL = 64;
/** Requests for one device at a time. */
const PER_DEVICE = 4;
/** Hand-overs of notifications at a time. */
const HANDOVERS = 24;
/** More events than a node keeps whole in memory. */
const MANY = 4_200;
/** Conversations with waiting events that one user can open. */
const SHARE = 50_000;
/** While a backlog lasts, a node records at this interval what it has delivered beyond it. */
const RECORD_MS = 10_000;

/** Holds answers until the test releases them. */
class Gate {
  #held = [];
  #isOpen = false;

  get length() {
    return this.#held.length;
  }

  async wait() {
    if (!this.#isOpen) await new Promise((resolve) => this.#held.push(resolve));
  }

  release(count) {
    for (const resolve of this.#held.splice(0, count)) resolve();
  }

  open() {
    this.#isOpen = true;
    this.release(this.length);
  }
}

const isOfBo = ({ event }) => (event.fromUserId ?? event.userIds[0]) === 'bo';
const labelOf = ({ event, text }) => text?.split(' ')[0] ?? `${event.chatRoomId} ${event.type}`;

/** One request for each event, in the order of their first attempts. */
function distinct(requests) {
  return [...new Map(requests.map((request) => [request.headers['webhook-id'], request])).values()];
}

async function sendAll(person, frames, together = 100) {
  // An id must be recent when it arrives.
  const send = (frame) => person.device.ok({ ...frame, id: frame.id && newId() });
  for (let at = 0; at < frames.length; at += together) await Promise.all(frames.slice(at, at + together).map(send));
}

/** A node whose receiver holds its answers to all events except those of bo. */
async function startHolding(t, hook) {
  const { node, receiver, connect, backend } = await start(t, {
    hooks: [hook],
    settings: { 'search.enabled': false },
  });
  const waiting = async () => (await node.status()).webhooks[0].waiting;
  if (hook === 'rooms') {
    await backend.call('chatroom/create_new', { chatroomId: 'quiet' });
    await until(async () => receiver.accepted.length === 1 && (await waiting()) === 0);
    receiver.requests.length = 0;
  }
  const gate = new Gate();
  receiver.answer = (request) => (isOfBo(request) ? 200 : gate.wait());
  const [ann, bo] = await connect('ann bo');
  const ofAnn = () => distinct(receiver.requests.filter((request) => !isOfBo(request))).map(labelOf);
  const ofBo = () => receiver.requests.filter(isOfBo).map(labelOf);
  return { node, receiver, gate, waiting, ann, bo, ofAnn, ofBo };
}

/** Waits until `count` requests have arrived, and no event waits. */
async function drained(receiver, count, waiting) {
  // The deadline applies to each part, because the rate depends on the machine.
  for (let part = 0; part < count; part += 500) await until(() => receiver.requests.length >= part);
  await until(async () => receiver.requests.length >= count && (await waiting()) === 0);
}

const visit = (target) => [
  { t: 'room_join', target },
  { t: 'room_leave', target },
];

/** What ann sends, and the labels of her events. The types of a room's events are 0: created, 1: joined, 2: left. */
const FLOODS = [
  {
    name: 'short messages in one conversation',
    hook: 'messages',
    frames: () => numbered('', MANY).map((label) => say(to('ann'), label)),
    labels: numbered('', MANY),
  },
  {
    name: '18 MB of large messages in one conversation',
    hook: 'messages',
    frames: () => numbered('', 145).map((label) => say(to('ann'), `${label} ${'x'.repeat(125_000)}`)),
    together: 4,
    labels: numbered('', 145),
  },
  {
    name: 'messages in many conversations',
    hook: 'messages',
    frames: () => [...numbered('a', 150), ...numbered('b', 150)].map((label) => say(to(label.slice(1)), label)),
    labels: [...numbered('a', 150), ...numbered('b', 150)],
    laneOf: (label) => label.slice(1),
  },
  {
    name: 'visits to one chatroom',
    hook: 'rooms',
    frames: () =>
      Array(MANY / 2)
        .fill('busy')
        .flatMap(visit),
    together: 1,
    labels: [
      'busy 0',
      ...Array(MANY / 2)
        .fill(['busy 1', 'busy 2'])
        .flat(),
    ],
  },
  {
    name: 'visits to many new chatrooms',
    hook: 'rooms',
    frames: () => numbered('room', 100).flatMap(visit),
    together: 1,
    labels: numbered('room', 100).flatMap((room) => [`${room} 0`, `${room} 1`, `${room} 2`]),
    laneOf: (label) => label.split(' ')[0],
  },
];

async function passFlood(t, { hook, frames, together, labels, laneOf }) {
  const { receiver, gate, waiting, ann, bo, ofAnn, ofBo } = await startHolding(t, hook);
  await sendAll(ann, frames(), together);
  await until(() => gate.length >= (laneOf ? PARALLEL : 1));
  await bo.device.ok(hook === 'rooms' ? { t: 'room_join', target: 'quiet' } : say(to('cy'), 'hello'));
  if (laneOf) {
    // Ann occupies all requests. Of the next two, one is bo's.
    await becomes(waiting, labels.length + 1);
    gate.release(2);
    await until(() => receiver.requests.length >= PARALLEL + 2);
    assert.equal(ofBo().length, 1, "bo's event has the next turn");
  } else {
    await becomes(() => ofBo().length, 1);
    assert.deepEqual(ofAnn(), labels.slice(0, 1));
  }

  gate.open();
  await drained(receiver, labels.length + 1, waiting);
  // Sorting is stable, so it keeps the order within each lane.
  const byLane = (all) => (laneOf ? all.toSorted((a, b) => laneOf(a).localeCompare(laneOf(b))) : all);
  assert.deepEqual(byLane(ofAnn()), byLane(labels));
}

/** The users cy and di are offline and in `count` groups. The push service of cy holds its answers. */
async function startSlowPush(t, count) {
  const { node, service, backend } = await start(t);
  const slowService = await PushService.start();
  t.after(() => slowService.stop());
  const gate = new Gate();
  const cy = await absent(node, slowService, 'cy');
  cy.held = gate.wait();
  const di = await absent(node, service, 'di');
  const others = { ed: await absent(node, service, 'ed'), fay: await absent(node, service, 'fay') };
  const groups = numbered('group', count);
  await Promise.all(
    groups.map((groupId) => backend.call('group/create', { groupId, groupName: groupId, userId: ['cy', 'di'] })),
  );
  const flood = async (senderIn) => {
    await Promise.all(groups.map((group) => publish(node, senderIn(group), { group }, 'flood')));
    await until(() => cy.requests.length > 0);
  };
  // The node can read bo's first message together with the flood. The second one is certainly behind it.
  const notifyOthers = async (isTooLate = () => false) => {
    for (const [user, { requests }] of Object.entries(others)) {
      const before = requests.length;
      await publish(node, 'bo', user, 'hello');
      await until(() => requests.length > before || isTooLate());
      assert.ok(!isTooLate(), `the notification for ${user} waits behind ${di.requests.length} groups`);
    }
  };
  return { node, gate, cy, di, flood, notifyOthers };
}

/** Returns a function that tells whether two further rounds of held requests have timed out. */
function twoMoreTimeouts({ requests }) {
  const limit = Math.max(requests.length, PER_DEVICE) + 2 * PER_DEVICE;
  return () => requests.length >= limit;
}

const countConversations = (subscription) => new Set(subscription.requests.map(({ headers }) => headers.topic)).size;

describe('fair queues', { concurrency: 2 }, () => {
  describe('the event of another user passes a backlog, which keeps its order', { concurrency: 1 }, () => {
    for (const flood of FLOODS.filter(({ labels }) => labels.length < MANY)) {
      test(flood.name, (t) => passFlood(t, flood));
    }
  });

  test('after a crash, a backlog is complete, and the old events of others are not sent again', async (t) => {
    const { node, receiver, gate, waiting, ann, bo, ofAnn, ofBo } = await startHolding(t, 'messages');
    const notes = numbered('note', 100);
    const old = numbered('old', 30);
    await sendAll(
      ann,
      notes.map((label) => say(to('ann'), label)),
    );
    await sendAll(
      bo,
      old.map((label) => say(to('cy'), label)),
    );
    await becomes(ofBo, old);

    // Passing time is the input: the first delivery after the interval causes the record, which is one more item.
    await sleep(RECORD_MS);
    const late = new Gate();
    receiver.answer = (request) => (request.text === 'late' ? late : gate).wait();
    await sendAll(bo, [say(to('cy'), 'late'), say(to('cy'), 'waiting')]);
    await until(() => late.length > 0);
    const { items } = await node.status();
    late.open();
    await until(async () => (await node.status()).items > items && ofBo().includes('waiting'));
    await bo.device.ok(say(to('cy'), 'newest'));

    await node.stop('SIGKILL');
    receiver.requests.length = 0;
    gate.open();
    await node.start();
    await becomes(ofAnn, notes);
    await becomes(waiting, 0);
    await becomes(ofBo, ['waiting', 'newest']);
  });

  test('events of contacts survive a crash and a shutdown, with their order and ids', async (t) => {
    const { node, receiver, api, backend } = await start(t, { hooks: ['contacts'] });
    const users = numbered('user', 4);
    await backend.register(['ann', ...users]);
    for (const groupId of ['SIGKILL', 'SIGTERM']) {
      const requests = () => receiver.requests.filter(({ event }) => event.groupId === groupId);
      const gate = new Gate();
      receiver.answer = () => gate.wait();
      await api.call('entrust/group/create', { groupId, name: 'Club', owner: 'ann' });
      await until(() => requests().length > 0);
      for (const user of users) await api.call('entrust/group/join', { groupId, userIds: user });
      await node.stop(groupId);
      gate.open();
      await node.start();
      await becomes(() => distinct(requests()).map(({ event }) => `${event.userIds}`), ['ann', ...users]);
      assert.equal(requests()[1].body, requests()[0].body, 'the event without an answer is repeated');
    }
  });

  test('a notification passes those of a user who writes to many groups', async (t) => {
    const count = 200;
    const { gate, cy, di, flood, notifyOthers } = await startSlowPush(t, count);
    await flood(() => 'ann');
    await notifyOthers(twoMoreTimeouts(cy));
    gate.open();
    // The deadline applies to each part, because the rate depends on the machine.
    for (let part = 25; part <= count; part += 25)
      await until(() => [cy, di].every((one) => countConversations(one) >= part));
  });

  test('a notification passes those of another sender that wait for the same device', async (t) => {
    const count = 20;
    const { node, gate, cy, flood, notifyOthers } = await startSlowPush(t, count);
    await flood(() => 'ann');
    await notifyOthers();
    const before = cy.requests.length;
    await publish(node, 'bo', 'cy', 'hello');
    for (let position = before; ; position += 1) {
      assert.ok(position < before + 2 * PER_DEVICE, `${position} of ann's notifications come first`);
      if (cy.open(await until(() => cy.requests[position])).body === 'hello') break;
    }
    gate.open();
    await until(() => countConversations(cy) === count + 1);
  });

  test('others are notified while the push service of a member of many groups hangs', async (t) => {
    const { node, flood, notifyOthers } = await startSlowPush(t, HANDOVERS + 8);
    await flood((group) => `member-of-${group}`);
    await notifyOthers();
    // If the hand-overs waited for the service, the others would have had their turn only after these timeouts.
    assert.ok((await node.metric('hongyan_push_slow_handovers_total')) < HANDOVERS / 2);
  });
});

// These would slow the others down until their held requests time out.
describe('fair queues with thousands of events', { concurrency: 2, skip: unlessLong }, () => {
  test('a user who fills half of the queue has to wait, and others do not', async (t) => {
    const { gate, ann, bo, ofBo } = await startHolding(t, 'messages');
    await sendAll(
      ann,
      numbered('user', SHARE).map((user) => say(to(user), 'flood')),
    );
    const attempt = async () => (await ann.device.ask({ ...say(to('cy'), 'more'), id: newId() })).code;
    await becomes(attempt, 'rate_limited');
    await ann.device.ok({ t: 'block', user: 'eve' });
    await bo.device.ok(say(to('di'), 'hello'));
    await until(() => (gate.release(1), ofBo().length === 1));

    gate.open();
    await becomes(attempt, undefined);
  });

  test('a notification passes the work for the many receivers of another sender', async (t) => {
    const { node, service, backend } = await start(t);
    const members = numbered('member', 200);
    const subscriptions = [];
    for (const user of members) subscriptions.push(await absent(node, service, user));
    const zed = await absent(node, service, 'zed');
    // The flood goes on while bo's message is stored, so it has to be long enough for a busy machine.
    const groups = numbered('group', 16);
    for (const groupId of groups) await backend.call('group/create', { groupId, groupName: groupId, userId: members });
    await Promise.all(groups.map((group) => publish(node, 'ann', { group }, 'flood')));
    await until(() => subscriptions.some(({ requests }) => requests.length > 0));
    await publish(node, 'bo', 'zed', 'hello');

    // Only what waits once bo's message is stored can be passed.
    const ofAnn = () => subscriptions.flatMap(({ requests }) => requests);
    const done = ofAnn().length;
    const waiting = members.length * groups.length - done;
    await until(() => zed.requests.length > 0);
    const earlier = ofAnn().filter(({ at }) => at <= zed.requests[0].at).length - done;
    assert.ok(earlier < waiting / 2, `${earlier} of ann's ${waiting} waiting notifications come first`);
  });

  for (const flood of FLOODS.filter(({ labels }) => labels.length >= MANY)) {
    test(`the event of another user passes ${flood.name}, which keep their order`, (t) => passFlood(t, flood));
  }
});
