/** Rights, refusals by a policy or a scope, slow mode, and the frames of moderators. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorNumber } from '../rongimlib/error-codes.js';
import { client } from '../../../tests/support/sdk-client.js';
import { FakeServer } from './support/fake-server/index.js';
import { SessionHarness, texts, transmitted } from './support/session-harness.js';

const PUBLIC = { public: true, reports: true, forbidden: ['lookup'] };

const connected = (fields) => SessionHarness.connected({}, fields);

const inShow = (id, more) => ({ id, kind: 4, from: 'eve', to: 'show', type: 'RC:TxtMsg', at: 1, content: {}, ...more });

/** Answers the `room_join` among these effects. */
function admit(harness, effects, fields) {
  const [{ r }] = transmitted(effects, 'room_join');
  return harness.frames({ t: 'ok', r, messages: [], attributes: [], ...fields });
}

const join = (harness) => harness.input('request', { key: 1, frame: { t: 'room_join', target: 'show' } });

test('the event `rights` reports each change, but not a later expiry', () => {
  const harness = connected();
  for (const rights of [{ ...PUBLIC, expires: 1 }, { ...PUBLIC, expires: 2 }, undefined, undefined]) {
    harness.lose();
    harness.reconnect({ rights });
    assert.deepEqual(harness.session.rights, rights ?? null);
  }
  assert.deepEqual(harness.events('rights'), [{ rights: { ...PUBLIC, expires: 1 } }, { rights: null }]);
});

for (const code of ['out_of_scope', 'policy_new_chats', 'slow_mode']) {
  test(`${code} fails a message that has waited, with its wait, and the next one leaves at once`, () => {
    const harness = connected();
    harness.lose();
    harness.send('refused', { waitOnLimits: code !== 'slow_mode' });
    harness.send('next', { target: 'cy' });
    const [refused, next] = transmitted(harness.reconnect(), 'send');

    const effects = harness.frames(
      { t: 'err', r: refused.r, code, retry_after: 9000 },
      { t: 'err', r: next.r, code: 'out_of_order' },
    );
    const { error } = harness.settled('refused');
    assert.deepEqual([error.code, error.retryAfter, texts(transmitted(effects, 'send'))], [code, 9000, ['next']]);
  });
}

test('a withdrawn message never leaves again, and has a cid only if a server may have it', () => {
  const harness = connected();
  const keys = ['refused', 'unanswered', 'kept'];
  const [refused, unanswered, kept] = keys.flatMap((key) => transmitted(harness.send(key), 'send'));
  harness.input('withdraw', { key: 'unanswered' });
  harness.frames(
    { t: 'err', r: refused.r, code: 'slow_mode', retry_after: 9000 },
    { t: 'err', r: kept.r, code: 'out_of_order' },
  );
  harness.send('waiting');
  for (const key of ['refused', 'waiting']) harness.input('withdraw', { key });

  const errors = ['refused', 'unanswered', 'waiting'].map((key) => harness.settled(key).error);
  assert.deepEqual(new Set(errors.map(({ code }) => code)), new Set(['withdrawn']));
  assert.deepEqual(
    errors.map(({ cid }) => cid),
    [undefined, unanswered.id, undefined],
  );
  harness.lose();
  assert.deepEqual(texts(transmitted(harness.reconnect(), 'send')), ['kept']);
});

test('a refusal has the reason of the back end, and never takes the text of the node for one', () => {
  const harness = connected();
  for (const [key, more] of Object.entries({ hook: { reason: 'Wait 8 seconds' }, node: {} })) {
    const [{ r }] = transmitted(harness.send(key), 'send');
    harness.frames({ t: 'err', r, code: 'not_allowed', msg: 'refused', ...more });
    assert.equal(harness.settled(key).error.reason, more.reason);
  }
});

test('a message that waits for the rate of a policy arrives, although its id gets too old again and again', () => {
  // Over polling, the ids stay longer. waiting.test.js has that case.
  const harness = SessionHarness.connected({ transports: ['ws'] });
  const reconnect = () => {
    const lost = harness.conn;
    while (harness.conn === lost) harness.pass(100);
    harness.opened();
    return harness.welcome();
  };
  harness.lose();
  harness.send('slow');
  let [frame] = transmitted(reconnect(), 'send');
  const refuse = (fields) => harness.frames({ t: 'err', r: frame.r, time: harness.now, ...fields });

  [frame] = transmitted(refuse({ code: 'bad_time' }), 'send');
  const refused = frame.id;
  refuse({ code: 'rate_limited', retry_after: 4000 });
  [frame] = transmitted(harness.pass(4000), 'send');
  assert.deepEqual([frame.id > refused, frame.again], [true, undefined]);

  // This attempt may have been stored, so it keeps its id until the server refuses that.
  const doubtful = frame.id;
  harness.lose();
  [frame] = transmitted(reconnect(), 'send');
  assert.deepEqual([frame.id, frame.again], [doubtful, true]);
  [frame] = transmitted(refuse({ code: 'bad_time' }), 'send');
  assert.deepEqual([frame.id > doubtful, harness.settled('slow')], [true, undefined]);
});

test('the slow mode is reported when it changes, also between two sessions', () => {
  const harness = connected();
  admit(harness, join(harness), { slow_mode: 5 });
  harness.frames({ t: 'room', target: 'show', slow_mode: 10 });
  for (const fields of [{ slow_mode: 10 }, {}]) {
    harness.lose();
    admit(harness, harness.reconnect(), fields);
  }
  assert.deepEqual(harness.events('room'), [
    { target: 'show', slow_mode: 10 },
    { target: 'show', slow_mode: 0 },
  ]);
});

test('what a moderator has deleted between two sessions is reported once', () => {
  const harness = connected();
  const recalled = (id) => inShow(id, { recalled: true, admin: true });
  admit(harness, join(harness), { messages: [recalled('M1'), inShow('M2'), inShow('M3')] });
  harness.frames({ t: 'recall', kind: 4, target: 'show', id: 'M2', by: 'eve' });
  for (let sessions = 0; sessions < 2; sessions += 1) {
    harness.lose();
    admit(harness, harness.reconnect(), { messages: ['M1', 'M2', 'M3', 'M4'].map(recalled) });
  }
  assert.deepEqual(harness.events('recall').slice(1), [{ kind: 4, target: 'show', id: 'M3', by: 'eve', admin: true }]);
  assert.deepEqual(
    harness.events('message').map(({ id, recalled: is }) => [id, is]),
    [['M4', true]],
  );
});

test('the deletion of a notice between two sessions is reported once', () => {
  const harness = connected();
  const deleted = (id) => inShow(id, { recalled: true, delete: true });
  admit(harness, join(harness), { messages: [deleted('M1'), inShow('M2'), inShow('M3')] });
  harness.frames({ t: 'recall', kind: 4, target: 'show', id: 'M2', by: 'eve', delete: true });
  harness.frames({ t: 'recall', kind: 4, target: 'show', id: 'M3', by: 'eve' });
  for (let sessions = 0; sessions < 2; sessions += 1) {
    harness.lose();
    admit(harness, harness.reconnect(), { messages: ['M1', 'M2', 'M3'].map(deleted) });
  }
  assert.deepEqual(harness.events('recall').slice(2), [{ kind: 4, target: 'show', id: 'M3', by: 'eve', delete: true }]);
});

test('names are requested only when the session is in its rooms again', () => {
  const harness = connected();
  admit(harness, join(harness));
  harness.lose();
  harness.input('request', { key: 2, frame: { t: 'users', ids: ['eve'] } });
  const effects = harness.reconnect();
  assert.deepEqual(
    [transmitted(effects, 'users').length, transmitted(admit(harness, effects), 'users').length],
    [0, 1],
  );
});

test('the methods of moderators and reporters send their frames, and refuse invalid durations', async (t) => {
  const server = await FakeServer.start();
  const ann = client(server);
  t.after(() => ann.disconnect().then(() => server.stop()));
  await ann.connect('token-ann');
  const [session] = server.service.sessions;
  const { moderation } = ann;
  const room = { kind: 4, target: 'show' };
  const message = { ...room, id: 'M1' };

  for (const [call, expected] of [
    [() => moderation.delete({ ...message, from: 'eve' }), { t: 'delete', ...message }],
    [() => moderation.removeReaction(message, '👍'), { t: 'reaction_remove', ...message, emoji: '👍' }],
    [() => moderation.mute(message, 'eve', 0), { t: 'mute', ...room, user: 'eve', seconds: 0 }],
    [() => moderation.ban(room, 'eve'), { t: 'ban', ...room, user: 'eve' }],
    [() => moderation.penalties(room, { after: 'bo' }), { t: 'penalties', ...room, after: 'bo' }],
    [() => moderation.setSlowMode('show', 10), { t: 'slow_mode', ...room, seconds: 10 }],
    [() => ann.report(message, { reason: 'spam' }), { t: 'report', ...message, reason: 'spam' }],
    [() => ann.users(['bo'], { newChat: true }), { t: 'users', ids: ['bo'], new_chat: true }],
  ]) {
    let got;
    session[`on_${expected.t}`] = (frame) => session.answer((got = frame), { users: [] });
    await call();
    assert.deepEqual(got, { ...expected, r: got.r });
  }

  // JSON has null for NaN, which would mean a penalty without an end.
  for (const seconds of [NaN, null, -1, 1.5, '600'])
    await assert.rejects(moderation.ban(room, 'eve', seconds), { code: 'bad_frame' });
  await assert.rejects(moderation.setSlowMode('show'), { code: 'bad_frame' });
});

test('RongIMLib reports the closest code of the original', () => {
  const numbers = {
    out_of_scope: 20406,
    policy_new_chats: 20406,
    policy_of_a_later_release: 20406,
    slow_mode: 20604,
    check_failed: 30014,
    policy_create_rooms: 23410,
    policy_open_rooms: 23406,
    policy_recall_time: 25101,
  };
  for (const [code, number] of Object.entries(numbers)) assert.equal(errorNumber({ code }, 4), number, code);
});
