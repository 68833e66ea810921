/** Session: sends and requests to the server. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { smallestUlid, ulidTime } from '../ulid.js';
import { SessionHarness, entry, texts, transmitted } from './support/session-harness.js';

const ids = (messages) => messages.map((message) => message.id);

describe('sends', () => {
  test('wait for the connection and are sent in order', () => {
    const harness = new SessionHarness();
    harness.input('connect', { token: 'T', device: 'web-1' });
    harness.send('c1');
    harness.send('c2');
    harness.opened();
    harness.welcome({}, { t: 'cursor', n: 0, cursor: 'C0' });
    assert.deepEqual(texts(transmitted(harness.restored(), 'send')), ['c1', 'c2']);
  });

  test('without a response are sent again with the same ids, in order', () => {
    const harness = new SessionHarness();
    harness.connect();
    const first = ['c1', 'c2', 'c3'].flatMap((key) => transmitted(harness.send(key), 'send'));
    harness.lose();
    harness.send('c4');
    const again = transmitted(harness.reconnect(), 'send');
    assert.deepEqual(texts(again), ['c1', 'c2', 'c3', 'c4']);
    assert.deepEqual(again.map((frame) => frame.again), [true, true, true, undefined]);
    assert.deepEqual(again.slice(0, 3).map((frame) => frame.id), first.map((frame) => frame.id));
    assert.equal(new Set(again.map((frame) => frame.r)).size, 4);
  });

  test('whose response was lost are settled once, by their entry', () => {
    const harness = new SessionHarness();
    harness.connect();
    harness.send('c1');
    harness.lose();
    const [{ r, id }] = transmitted(harness.reconnect(), 'send');
    harness.push('C1', entry(1, { id: 'S110', from: 'ann', to: 'bo', cid: id }), { t: 'ok', r, id: 'S110', at: 110, dup: true });
    assert.equal(harness.effects.filter((effect) => effect.do === 'settleSend').length, 1);
    assert.equal(harness.settled('c1').message.id, 'S110');
    assert.deepEqual(harness.events('message'), []);
  });

  test('at most 128 are in flight', () => {
    const harness = new SessionHarness();
    harness.connect();
    let sent = [];
    for (let i = 0; i < 200; i += 1) sent = sent.concat(transmitted(harness.send(`c${i}`), 'send'));
    assert.equal(sent.length, 128);
    const more = transmitted(harness.frames(...sent.slice(0, 10).map(({ r }, i) => ({ t: 'ok', r, id: `S${i}`, at: i }))), 'send');
    assert.deepEqual(texts(more), Array.from({ length: 10 }, (_, i) => `c${128 + i}`));
  });

  test('that have timed out do not count as in flight', () => {
    const harness = new SessionHarness({ sendTimeout: 1000 });
    harness.connect();
    for (let i = 0; i < 128; i += 1) harness.send(`old${i}`);
    harness.pass(1000);
    assert.equal(transmitted(harness.send('new'), 'send').length, 1);
  });

  test('to a busy node are repeated after `retry_after`, in the same order', () => {
    const harness = new SessionHarness();
    harness.connect();
    const [one] = transmitted(harness.send('c1'), 'send');
    const [two] = transmitted(harness.send('c2'), 'send');
    harness.frames({ t: 'err', r: one.r, code: 'busy', retry_after: 700 }, { t: 'err', r: two.r, code: 'busy', retry_after: 700 });
    assert.deepEqual(transmitted(harness.pass(699), 'send'), []);
    const again = transmitted(harness.pass(1), 'send');
    assert.deepEqual(texts(again), ['c1', 'c2']);
    assert.deepEqual(again.map(({ id }) => id), [one.id, two.id], 'with the same ids');
  });

  test('that do not wait for limits are rejected, unless they had to wait for a connection', () => {
    const harness = new SessionHarness();
    harness.connect();
    const [fast] = transmitted(harness.send('fast', { waitOnLimits: false }), 'send');
    harness.frames({ t: 'err', r: fast.r, code: 'rate_limited', retry_after: 700 });
    assert.equal(harness.settled('fast').error.code, 'rate_limited');
    assert.equal(harness.settled('fast').error.retryAfter, 700);
    harness.lose();
    harness.send('late', { waitOnLimits: false });
    const [late] = transmitted(harness.reconnect(), 'send');
    harness.frames({ t: 'err', r: late.r, code: 'rate_limited', retry_after: 700 });
    assert.equal(harness.settled('late'), undefined);
    assert.deepEqual(texts(transmitted(harness.pass(700), 'send')), ['late']);
  });

  test('that have queued up while the server was busy are repeated if they are rate limited', () => {
    const harness = new SessionHarness();
    const refuse = (code, effects) =>
      harness.frames(...transmitted(effects, 'send').map(({ r }) => ({ t: 'err', r, code, retry_after: 700 })));
    harness.connect();
    refuse('busy', harness.send('c1', { waitOnLimits: false }));
    harness.send('c2', { waitOnLimits: false });
    refuse('rate_limited', harness.pass(700));
    assert.deepEqual(texts(transmitted(harness.pass(700), 'send')), ['c1', 'c2']);
    refuse('rate_limited', harness.send('c3', { waitOnLimits: false }));
    assert.equal(harness.settled('c3').error.code, 'rate_limited');
  });

  test('are rejected if the receiver has blocked the sender', () => {
    const harness = new SessionHarness();
    harness.connect();
    const [{ r }] = transmitted(harness.send('c1'), 'send');
    harness.frames({ t: 'err', r, code: 'blocked', msg: 'bo has blocked you' });
    assert.equal(harness.settled('c1').error.code, 'blocked');
    harness.lose();
    assert.deepEqual(transmitted(harness.reconnect(), 'send'), []);
  });

  test('that are too large are rejected without being sent', () => {
    const harness = new SessionHarness();
    harness.connect({ limits: { content: 10, frame: 1000 } });
    assert.deepEqual(transmitted(harness.send('c1', { content: '鸿雁鸿雁' }), 'send'), []);
    assert.equal(harness.settled('c1').error.code, 'too_large');
  });

  test('that time out are rejected, and reported as `sent` if they arrive later', () => {
    const harness = new SessionHarness({ sendTimeout: 5000 });
    harness.connect();
    const [{ id }] = transmitted(harness.send('c1'), 'send');
    harness.pass(5000);
    assert.equal(harness.settled('c1').error.code, 'timeout');
    harness.lose();
    assert.deepEqual(transmitted(harness.reconnect(), 'send'), [], 'the message is not sent again');
    harness.push('C1', entry(1, { id: 'S110', from: 'ann', to: 'bo', cid: id }));
    assert.deepEqual(ids(harness.events('sent')), ['S110']);
    assert.deepEqual(harness.events('message'), []);
  });

  test('of status messages are not repeated', () => {
    const harness = new SessionHarness();
    harness.connect();
    harness.send('typing', { type: 'RC:TypSts' });
    assert.deepEqual(harness.session.outbox.unsent(), []);
    harness.lose();
    assert.equal(harness.settled('typing').error.code, 'network');
    harness.send('typing2', { type: 'RC:TypSts' });
    assert.equal(harness.settled('typing2').error.code, 'network');
  });

  test('of an earlier page are sent first, with their ids', () => {
    const harness = new SessionHarness();
    harness.input('connect', { token: 'T', device: 'web-1' });
    harness.send('new');
    harness.opened();
    harness.welcome({}, { t: 'cursor', n: 0, cursor: 'C0' });
    const frame = (text, more) => ({ t: 'send', kind: 1, target: 'bo', type: 'RC:TxtMsg', content: { content: text }, ...more });
    const sends = [{ key: 'a', frame: frame('sent', { id: 'ID' }) }, { key: 'b', frame: frame('waiting') }];
    const frames = transmitted(harness.restored({ sends }), 'send');
    assert.deepEqual(texts(frames), ['sent', 'waiting', 'new']);
    assert.deepEqual(frames.map(({ again }) => again), [true, undefined, undefined]);
    assert.equal(frames[0].id, 'ID');
  });

  test('are stored with their ids before they are transmitted', () => {
    const harness = new SessionHarness();
    harness.connect();
    const effects = harness.send('c1');
    assert.deepEqual(effects.map((effect) => effect.do), ['storeUnsent', 'storeUnsent', 'transmit']);
    assert.deepEqual(harness.session.outbox.unsent(), [{ key: 'c1', frame: (({ r, ...frame }) => frame)(transmitted(effects)[0]) }]);
  });

  test('requests without a response are repeated', () => {
    const harness = new SessionHarness();
    harness.connect();
    harness.input('request', { key: 1, frame: { t: 'unread' } });
    harness.lose();
    const [again] = transmitted(harness.reconnect(), 'unread');
    harness.frames({ t: 'ok', r: again.r, unread: 3 });
    assert.equal(harness.effects.find((effect) => effect.do === 'settleRequest').ok.unread, 3);
  });

  test('`read` and `remove` contain the cursor of the moment when the page called them', () => {
    const harness = new SessionHarness();
    harness.connect();
    harness.push('C1', entry(1));
    const [read] = transmitted(harness.input('request', { key: 1, frame: { t: 'read', kind: 1, target: 'bo', id: 'M1' } }), 'read');
    assert.deepEqual(read, { t: 'read', r: read.r, kind: 1, target: 'bo', id: 'M1', upto: 'C1' });
    harness.push('C2', entry(2));
    harness.lose();
    assert.equal(transmitted(harness.reconnect(), 'read')[0].upto, 'C1', 'a repeated request has the same cursor');
  });

  test('requests of a new device wait for its first cursor', () => {
    const harness = new SessionHarness();
    harness.input('connect', { token: 'T', device: 'web-1' });
    harness.opened();
    harness.welcome({ resumed: false, why: 'new_device' });
    harness.restored();
    assert.deepEqual(transmitted(harness.input('request', { key: 1, frame: { t: 'remove', kind: 1, target: 'bo' } })), []);
    assert.equal(transmitted(harness.push('C1', entry(1)), 'remove')[0].upto, 'C1');
  });
});

describe('calls between `connect` as another user and the `welcome`', () => {
  /** Ann is connected and receives C1, then bo connects. */
  const changeUser = (end = (harness) => harness.input('disconnect')) => {
    const harness = new SessionHarness();
    harness.connect();
    harness.push('C1', entry(1));
    end(harness);
    harness.input('connect', { token: 'T2', device: 'web-1' });
    return harness;
  };
  const welcome = (harness) => {
    harness.opened();
    harness.welcome({ user: 'bo' });
    harness.restored({ cursor: 'B5' });
    harness.opened();
    return harness.welcome({ user: 'bo' });
  };

  test('`read` and `remove` contain the cursor of the new user', () => {
    const harness = changeUser();
    harness.input('request', { key: 1, frame: { t: 'read', kind: 1, target: 'cy', id: 'M1' } });
    harness.input('request', { key: 2, frame: { t: 'remove', kind: 1, target: 'di' } });
    assert.deepEqual(transmitted(welcome(harness)).map(({ t, upto }) => [t, upto]), [['read', 'B5'], ['remove', 'B5']]);
  });

  test('`watch` is repeated after a reconnect', () => {
    const harness = changeUser();
    harness.input('request', { key: 1, frame: { t: 'watch', users: ['cy'] } });
    const [{ r }] = transmitted(welcome(harness), 'watch');
    harness.frames({ t: 'ok', r, online: [] });
    harness.lose();
    assert.deepEqual(transmitted(harness.reconnect({ user: 'bo' }), 'watch').map(({ users }) => users), [['cy']]);
  });

  test('messages are sent by the new user, and those of the previous one are not', () => {
    const harness = changeUser((one) => {
      one.send('from ann');
      one.frames({ t: 'kick', code: 'token_expired' });
    });
    harness.send('from bo');
    assert.deepEqual(harness.session.outbox.unsent().map(({ key }) => key), ['from ann'], 'the storage of ann contains only her messages');
    assert.deepEqual(texts(transmitted(welcome(harness), 'send')), ['from bo']);
    assert.equal(harness.settled('from ann').error.code, 'closed');
    assert.equal(harness.settled('from bo'), undefined);
    assert.deepEqual(harness.session.outbox.unsent().map(({ key }) => key), ['from bo']);
  });
});

describe('message ids', () => {
  const timeOf = (effects) => ulidTime(transmitted(effects, 'send')[0].id);

  test("contain the server's time", () => {
    const harness = new SessionHarness();
    harness.connect({ time: 1_000_000 });
    harness.pass(5);
    assert.equal(timeOf(harness.send('c1')), 1_000_005);
  });

  test('are later than all messages sent and received, except those that are far ahead', () => {
    const harness = new SessionHarness();
    harness.connect({ time: 1_000_000 });
    assert.deepEqual(['c1', 'c2', 'c3'].map((key) => timeOf(harness.send(key))), [1_000_000, 1_000_001, 1_000_002]);
    harness.push('C1', entry(1, { id: smallestUlid(1_020_000) }));
    assert.equal(timeOf(harness.send('c4')), 1_020_001);
    const [{ r }] = transmitted(harness.input('request', { key: 1, frame: { t: 'history' } }));
    harness.frames({ t: 'ok', r, messages: [entry(1, { id: smallestUlid(1_025_000) }).m], more: false });
    assert.equal(timeOf(harness.send('c5')), 1_025_001);
    harness.push('C2', entry(2, { id: smallestUlid(1_030_001) }));
    assert.equal(timeOf(harness.send('c6')), 1_025_002);
  });

  test('are replaced if the server refuses their time, and the clock is corrected', () => {
    const harness = new SessionHarness();
    harness.connect({ time: 1_000_000 });
    const frames = ['c1', 'c2'].flatMap((key) => transmitted(harness.send(key), 'send'));
    const refuse = (sends) => harness.frames(...sends.map(({ r }) => ({ t: 'err', r, code: 'bad_time', msg: '', time: 500_000 })));
    const again = transmitted(refuse(frames), 'send');
    assert.deepEqual(texts(again), ['c1', 'c2']);
    assert.deepEqual(again.map(({ id, again: flag }) => [ulidTime(id), flag]), [[500_000, undefined], [500_001, undefined]]);
    assert.equal(harness.settled('c1'), undefined);
    assert.equal(timeOf(harness.send('c3')), 500_002);
    refuse(again);
    assert.equal(harness.settled('c1').error.code, 'bad_time', 'the second refusal is final');
  });
});
