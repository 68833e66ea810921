/** Group calls. Times are those of the simulated world, in which a round trip takes 100 ms. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HongyanError } from '../errors.js';
import { toMessage } from '../message.js';
import { World, assertTalking, assertTogether } from './support/calls/world.js';

const NAMES = ['ann', 'bo', 'cy', 'di', 'ed', 'flo', 'gus', 'hal', 'ida'];

const statuses = (...devices) => devices.map(({ status }) => status);

/** Ann has started a call in a group of `members`, and the first `seated` of them are in it. */
async function lesson({ seated = 1, members = seated + 1, video = false, ring = [] }) {
  const world = new World();
  const devices = NAMES.slice(0, members).map((user) => world.device(`${user}-desk`));
  devices[0].dialGroup(ring, video);
  await world.pass(500);
  for (const device of devices.slice(1, seated)) {
    device.join(video);
    await world.pass(1);
  }
  await world.pass(1500);
  assertTogether(...devices.slice(0, seated));
  return { world, devices, ...Object.fromEntries(devices.map((device) => [device.user, device])) };
}

/** Lets the world run until a method is done. Returns its result or its error. */
async function done(world, promise) {
  const result = promise.catch((error) => error);
  await world.pass(1500);
  return result;
}

test('only the chosen members ring, the others can join, and the call outlasts its caller', async () => {
  const { world, ann, bo, cy, di } = await lesson({ members: 4, ring: ['bo', 'cy'] });
  assert.deepEqual(statuses(ann, bo, cy, di), ['dialing', 'ringing', 'ringing', 'idle']);
  assert.deepEqual(
    [ann.call.ringing, bo.call.peer, bo.call.isGroup, world.connections],
    [['bo', 'cy'], 'ann', true, []],
  );

  bo.accept();
  cy.call.decline();
  await world.pass(1);
  assert.equal(await done(world, di.join()), di.call);
  assertTogether(ann, bo, di);
  assert.deepEqual([ann.call.ringing, cy.status], [[], 'declined']);

  ann.call.hangUp();
  await done(world, cy.join());
  assertTogether(bo, cy, di);
  assert.deepEqual([ann.status, ann.call.participants, ann.running], ['hangup', [], []]);
  assert.equal(cy.call.participants.map(({ user }) => user).join(), 'bo,di');

  for (const device of [bo, cy, di]) device.call.hangUp();
  await world.pass(500);
  assert.equal((await done(world, ann.join())).code, 'call_over');
});

test('members are rung into a running call, also its caller, and again after they have declined or missed it', async () => {
  const { world, ann, bo, cy, di } = await lesson({ seated: 2, members: 4 });
  await world.pass(200_000);
  ann.call.hangUp();
  await world.pass(500);

  await done(world, bo.call.ring(['ann', 'cy', 'di']));
  assert.deepEqual(statuses(ann, cy, di), ['ringing', 'ringing', 'ringing']);
  assert.deepEqual([bo.call.ringing, ann.call.peer, ann.call.isOutgoing], [['ann', 'cy', 'di'], 'bo', false]);
  assert.equal((await done(world, cy.call.ring(['di']))).code, 'not_allowed');

  cy.call.decline();
  await done(world, ann.accept());
  assertTogether(ann, bo);
  assert.deepEqual(bo.call.ringing, ['di']);
  await world.pass(60_000);
  assert.deepEqual([bo.call.ringing, ...statuses(cy, di)], [[], 'declined', 'no_answer']);

  await done(world, ann.call.ring(['cy', 'di']));
  assert.deepEqual([...statuses(cy, di), cy.call.peer], ['ringing', 'ringing', 'ann']);
  di.calls.declineFrom('ann');
  await done(world, cy.accept());
  assertTogether(ann, bo, cy);
  assert.deepEqual([di.status, bo.call.ringing], ['declined', []]);
});

test('a group call rings only where the interface asks for it, and stops when the user or the call is gone', async () => {
  const world = new World();
  const [ann, bo, phone, old, cy] = ['ann-desk', 'bo-desk', 'bo-phone', 'bo-old', 'cy-desk'].map((name) =>
    world.device(name),
  );
  old.calls.ringsForGroups = false;
  ann.dialGroup(['bo', 'cy']);
  await world.pass(500);
  assert.equal(await done(world, bo.join()), bo.history[0]);
  assert.deepEqual(statuses(bo, phone, old, cy), ['connected', 'elsewhere', 'idle', 'ringing']);

  ann.call.hangUp();
  bo.call.hangUp();
  await world.pass(500);
  assert.deepEqual([cy.status, cy.call.error], ['cancelled', null]);
});

test('a group call and a call for two do not disturb each other', async () => {
  const { world, ann, bo, cy, di } = await lesson({ seated: 2, members: 4 });
  cy.dial('ann');
  await world.pass(1000);
  assert.equal(cy.status, 'busy');

  cy.dial('di');
  await world.pass(1000);
  await done(world, di.accept());
  bo.call.hangUp();
  await done(world, bo.dialGroup(['ann', 'cy']));
  assertTalking(cy, di);
  assert.deepEqual([cy.history.length, ann.history.length], [2, 1]);
});

test('a node without group calls gets no request for one', async () => {
  const ann = new World().device('ann-desk');
  delete ann.link.session.calls.seats;
  assert.equal((await ann.dialGroup([])).code, 'not_supported');
  assert.equal((await ann.dialGroup('bo')).code, 'bad_frame');
  await assert.rejects(ann.calls.join({ kind: 1, target: 'bo', id: 'x', call: {} }), { code: 'bad_frame' });
  assert.deepEqual(ann.link.sent, []);
});

test('the eighth person connects to seven as fast as to one, and the ninth learns that the call is full', async () => {
  const { world, devices, hal, ida } = await lesson({ seated: 7, members: 9 });
  hal.join();
  await world.pass(900);
  assertTogether(...devices.slice(0, 8));
  assert.deepEqual([hal.sent('call_relay').length, hal.sent('call_join').length], [1, 1]);

  assert.equal((await done(world, ida.join())).code, 'full');
  assert.deepEqual([ida.status, ida.running], ['full', []]);
});

test('all pairs of a device share its budget of signals', async () => {
  const { world, devices, ann } = await lesson({ seated: 8 });
  for (let times = 0; times < 41; times += 1) {
    ann.call.setMicrophone(!ann.call.microphone);
    await world.pass(50);
  }
  await world.pass(1000);
  assert.equal(world.groupNode.limitedSignals, 0);
  for (const other of devices.slice(1, 8)) assert.equal(other.participant(ann).microphone, false);
});

/** The node answers the signals for which `applies(device, frame)` holds with `error`. */
function refuseSignals({ groupNode }, error, applies) {
  const pass = groupNode.call_signal.bind(groupNode);
  groupNode.call_signal = (device, call, frame) => {
    if (applies(device, frame)) throw error;
    return pass(device, call, frame);
  };
}

test('a pair that is over its limit does not delay the others', async () => {
  const { world, ann, bo, cy } = await lesson({ seated: 3 });
  const { seat } = ann.participant(bo);
  const error = Object.assign(new HongyanError('rate_limited'), { retryAfter: 2000 });
  refuseSignals(world, error, (_, { to }) => to === seat);

  for (const microphone of [false, true]) {
    ann.call.setMicrophone(microphone);
    await world.pass(300);
    assert.equal(cy.participant(ann).microphone, microphone);
  }
});

test('a user who may no longer take part frees the seat at the next signal', async () => {
  for (const code of ['muted', 'not_member', 'not_allowed']) {
    const { world, ann, bo, cy } = await lesson({ seated: 3 });
    refuseSignals(world, new HongyanError(code), (device) => device === cy);
    await world.pass(5000);
    assert.deepEqual([cy.status, world.groupNode.occupiedSeats().length], ['refused', 2], code);
    assertTogether(ann, bo);
  }
});

test('if two nodes give away the last seat, the earlier one counts', async () => {
  const { world, ann, bo, cy, di, ed } = await lesson({ seated: 3, members: 5, video: true });
  world.groupNode.lag = 2000;
  di.side = 1;
  di.join();
  await world.pass(100);
  await done(world, ed.join());
  assert.equal(ed.status, 'connected');

  await world.pass(3000);
  assert.equal(ed.status, 'full');
  assertTogether(ann, bo, cy, di);
});

test('a removed user leaves at once, and cannot join again', async () => {
  const { world, ann, bo, cy } = await lesson({ seated: 3 });
  // The refusal of a signal comes before the record says why.
  cy.link.entryDelay = 10_000;
  await done(world, ann.call.remove(ann.participant(cy).seat));
  assertTogether(ann, bo);
  await world.pass(4000);
  assert.deepEqual([cy.status, cy.running], ['removed', []]);
  assert.equal((await done(world, cy.join())).code, 'not_allowed');
});

test('a block closes one pair, and nothing else', async () => {
  const { world, ann, bo, cy } = await lesson({ seated: 3 });
  world.groupNode.blocked = ['bo', 'cy'];
  await world.pass(5000);
  assert.deepEqual(
    [bo.participant(cy).state, bo.participant(cy).stream, bo.connectionTo(cy)],
    ['unreachable', null, undefined],
  );

  // Without an open pair, they still keep their seats.
  ann.call.hangUp();
  await world.pass(70_000);
  assert.equal(world.groupNode.occupiedSeats().length, 2);
});

test('a pair that cannot connect is tried on, and does not end the call', async () => {
  const { world, ann, bo, cy } = await lesson({ seated: 3 });
  bo.cannotReach = cy;
  await world.pass(10_000);
  assert.deepEqual([bo.status, bo.participant(cy).state], ['connected', 'reconnecting']);
  await world.pass(50_000);
  assert.deepEqual([bo.status, bo.participant(cy).state], ['connected', 'unreachable']);

  bo.cannotReach = null;
  await world.pass(1000);
  assertTogether(ann, bo, cy);
});

test("an offer that the browser refuses closes only its sender's pair", async () => {
  const { world, ann, bo, cy } = await lesson({ seated: 3 });
  const [from, to] = [ann.call.seat, cy.call.seat];
  const first = cy.sent('call_signal').findLast((frame) => frame.to === from).data.ack;
  const data = { ack: 0, first, items: [{ type: 'offer', round: 2, sdp: '' }] };
  cy.link.emit('call_signal', { id: cy.call.id, from, to, data });
  await world.pass(1000);
  assert.deepEqual(
    [cy.status, cy.participant(ann).state, cy.participant(bo).state],
    ['connected', 'unreachable', 'connected'],
  );
});

test('each restart uses credentials that were requested for it', async () => {
  const { world, ann, bo, cy } = await lesson({ seated: 3 });
  const issued = (device) => device.connections.map(({ configuration }) => configuration.iceServers[0].username);
  const before = issued(bo);
  bo.changeAddress();
  await world.pass(8000);
  assertTogether(ann, bo, cy);
  assert.ok(issued(bo).every((name) => !before.includes(name)));
});

test('a pause in one pair causes no restart, but a device that hears nobody restarts all its pairs at once', async () => {
  const { world, ann, bo, cy } = await lesson({ seated: 3 });
  const rounds = (device) => device.connections.map(({ local }) => local.round);
  await world.pass(5000);

  bo.cannotReach = cy;
  await world.pass(3000);
  bo.cannotReach = undefined;
  await world.pass(1000);
  assertTogether(ann, bo, cy);
  assert.deepEqual(rounds(bo), [1, 1]);

  // Bo answers the offers of Ann, and makes those for Cy.
  bo.changeAddress();
  await world.pass(4500);
  assertTogether(ann, bo, cy);
  assert.deepEqual(
    [rounds(bo), rounds(ann)],
    [
      [2, 2],
      [2, 1],
    ],
  );
});

test('a closed tab, a reload, and a hang-up before the node has answered each leave the seat', async () => {
  const { world, ann, bo, cy, di, ed } = await lesson({ seated: 4 });
  bo.browser.dispatchEvent(new Event('pagehide'));
  assert.equal(bo.sent('call_end').length, 1);

  cy.crash();
  cy.load();
  cy.calls.ringsForGroups = false;
  cy.calls.notice(toMessage(world.groupNode.newest(cy), 'cy'));

  ed.join();
  await world.pass(30);
  ed.call.hangUp();
  await world.pass(1000);
  assert.equal(ed.sent('call_join').length, 1);
  assertTogether(ann, di);
});

test('a user moves to another device, and a device can leave and join again at once', async () => {
  const { world, ann, bo, cy } = await lesson({ seated: 3 });
  const phone = world.device('bo-phone');
  cy.call.setMicrophone(false);
  cy.call.hangUp();
  cy.join();
  await done(world, phone.join());
  assert.equal(bo.status, 'elsewhere');
  assertTogether(ann, phone, cy);
});

test('a late refusal for an earlier seat does not end the new one', async () => {
  const { world, ann, bo } = await lesson({ seated: 2 });
  const refuseHangUps = (code) => {
    world.groupNode.call_end = () => {
      throw new HongyanError(code);
    };
  };
  refuseHangUps('not_found');
  bo.call.hangUp();
  await done(world, bo.join());
  refuseHangUps('call_over');
  await world.pass(5000);
  assertTogether(ann, bo);
});

test('a call whose record is gone ends within seconds', async () => {
  const { world, ann, bo } = await lesson({ seated: 2 });
  const refuse = () => {
    throw new HongyanError('call_over');
  };
  Object.assign(world.groupNode, { call_signal: refuse, call_relay: refuse, call_get: refuse });
  await world.pass(7000);
  assert.deepEqual(statuses(ann, bo), ['cancelled', 'cancelled']);
});

test('a device that has been cut off for too long has lost its seat', async () => {
  const { world, ann, bo, cy } = await lesson({ seated: 3 });
  cy.link.lose(100_000);
  await world.pass(70_000);
  assertTogether(ann, bo);
  assert.deepEqual([cy.status, cy.call.error.code], ['failed', 'no_connection']);
});

test('a device stays alone for five minutes', async () => {
  const { world, ann, bo } = await lesson({ seated: 2 });
  bo.call.hangUp();
  await world.pass(299_000);
  assert.deepEqual([ann.status, world.groupNode.isRunning()], ['connected', true]);
  await world.pass(2000);
  assert.deepEqual([ann.status, world.groupNode.isRunning()], ['alone', false]);
});

test('a screen goes beside the face without a new offer, and pictures shrink as people join', async () => {
  const { world, ann, bo, cy, di } = await lesson({ seated: 2, members: 4, video: true });
  Object.assign(ann.call.stream.getVideoTracks()[0].settings, { width: 1280, height: 720 });
  const connection = ann.connectionTo(bo);
  const camera = () => connection.getTransceivers()[1].sender.encodings[0];
  assert.deepEqual(camera(), {});

  await done(world, ann.call.shareScreen(true));
  await done(world, cy.join());
  assert.deepEqual(camera(), { scaleResolutionDownBy: 2, maxFramerate: 24, maxBitrate: 600_000 });
  await done(world, di.join());
  assert.deepEqual(camera(), { scaleResolutionDownBy: 3, maxFramerate: 20, maxBitrate: 350_000 });

  for (const other of [bo, cy, di]) {
    assert.equal(other.connectionTo(ann).arriving('video'), ann.call.stream.getVideoTracks()[0]);
    assert.equal(other.connectionTo(ann).arriving('screen'), ann.call.screenStream.getVideoTracks()[0]);
    const { stream, screenStream } = other.participant(ann);
    assert.deepEqual([stream.getTracks().length, screenStream.getTracks().length], [2, 1]);
  }

  const { stream } = bo.participant(ann);
  cy.call.hangUp();
  await done(world, di.call.hangUp());
  assert.deepEqual(camera(), { scaleResolutionDownBy: 1, maxFramerate: undefined, maxBitrate: undefined });
  assert.equal(connection.local.round, 1);
  assert.equal(bo.participant(ann).stream, stream);
});

test('no camera starts in a group call without video', async () => {
  const { world, bo } = await lesson({});
  await done(world, bo.join(true));
  assert.deepEqual([bo.status, bo.call.canUseCamera, bo.running.length], ['connected', false, 1]);
  await assert.rejects(bo.call.setCamera(true), { code: 'not_allowed' });
});

test('all see who speaks, until that person mutes or is cut off', async () => {
  const { world, ann, bo, cy } = await lesson({ seated: 3 });
  let marks = '';
  ann.call.addEventListener(
    'change',
    () =>
      (marks = ann.call.participants
        .filter((each) => each.isSpeaking)
        .map(({ user }) => user)
        .join()),
  );
  bo.loudness = cy.loudness = 0.3;
  await world.pass(1000);
  assert.deepEqual([marks, ann.call.isSpeaking, bo.call.isSpeaking], ['bo,cy', false, true]);

  bo.call.setMicrophone(false);
  await world.pass(200);
  assert.deepEqual([marks, bo.call.isSpeaking], ['cy', false]);
  ann.cannotReach = cy;
  await world.pass(2000);
  assert.equal(marks, '');
});
