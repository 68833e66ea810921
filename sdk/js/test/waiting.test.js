/** Sends and requests are repeated after a refusal that ends soon. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Files } from '../api/files.js';
import { ulidTime } from '../ulid.js';
import { SessionHarness, texts, transmitted } from './support/session-harness.js';

const ROOM = { kind: 4, target: 'live' };
const TYPING = { type: 'RC:TypSts' };

const { connected } = SessionHarness;

const sends = (effects) => transmitted(effects, 'send');
const sendAll = (harness, keys, more) => keys.flatMap((key) => sends(harness.send(key, more)));
const ids = (frames) => frames.map(({ id }) => id);
const accepted = ({ r, id }) => ({ t: 'ok', r, id, at: 1 });
const refused = ({ r }, code = 'rate_limited', pause = 1000) => ({ t: 'err', r, code, retry_after: pause });
const overtaking = ({ r }) => ({ t: 'err', r, code: 'out_of_order' });

/**
 * Answers the sends as a node that accepts one each second, until none is left. Returns all attempts and the accepted
 * ones.
 */
function acceptSlowly(harness, first) {
  const attempts = [];
  const stored = [];
  for (let batch = first; batch.length > 0; batch = sends(harness.pass(1000))) {
    attempts.push(...batch);
    stored.push(batch[0]);
    harness.frames(...batch.slice(1).map((frame) => refused(frame)), accepted(batch[0]), { t: 'pong' });
  }
  return { attempts, stored };
}

describe('sends that wait for a limit', () => {
  test('arrive in order and with fresh ids, without a timeout, and with few attempts', () => {
    const harness = connected({ sendTimeout: 3000 });
    const keys = Array.from({ length: 100 }, (_, i) => `c${i}`);
    const start = harness.now;
    const { attempts, stored } = acceptSlowly(harness, sendAll(harness, keys));

    assert.deepEqual(texts(stored), keys);
    assert.deepEqual(
      stored.map(({ id }) => Math.floor((ulidTime(id) - start) / 1000)),
      keys.map((_, second) => second),
    );
    assert.ok(attempts.length <= 3 * keys.length, `${attempts.length} attempts`);
    assert.ok(keys.every((key) => harness.settled(key).message));
  });

  test('are announced, also if they are made during the pause', () => {
    const harness = connected();
    harness.frames(...sendAll(harness, ['c1', 'c2']).map((frame) => refused(frame)));
    harness.pass(400);
    harness.send('c3');
    assert.deepEqual(harness.events('delayed'), [
      { code: 'rate_limited', retryIn: 1000 },
      { code: 'rate_limited', retryIn: 600 },
    ]);
  });

  test('are stored without their refused ids, so that the next page keeps their order', () => {
    const harness = connected();
    const [first] = sendAll(harness, ['c1', 'c2']);
    harness.frames(refused(first));
    assert.deepEqual(
      harness.session.outbox.unsent().map(({ frame }) => frame.id),
      [undefined, undefined],
    );
  });

  test('keep an id that a node may have stored', () => {
    const harness = connected();
    const [{ id }] = sendAll(harness, ['c1']);
    harness.lose();
    harness.frames(refused(sends(harness.reconnect())[0]));
    const [again] = sends(harness.pass(1000));
    assert.deepEqual([again.id, again.again], [id, true]);
  });

  test('keep their ids over polling, where a repeated POST can store what the first one has refused', () => {
    const harness = connected({ transports: ['poll'] });
    const first = sendAll(harness, ['c1', 'c2']);
    harness.frames(refused(first[0]), overtaking(first[1]));
    const second = sends(harness.pass(1000));
    assert.deepEqual(ids(second), ids(first));

    // An id that is too old is refused at each attempt. Its replacement stays, until it is too old itself.
    const tooOld = (frames) => sends(harness.frames(refused(frames[0], 'bad_time'), overtaking(frames[1])));
    const renewed = tooOld(second);
    assert.ok(ids(renewed).every((id) => !ids(first).includes(id)));
    harness.frames(...renewed.map((frame) => refused(frame)));
    const repeated = sends(harness.pass(1000));
    assert.deepEqual(ids(repeated), ids(renewed));
    assert.deepEqual(texts(tooOld(repeated)), ['c1', 'c2']);
  });

  test('in slow mode hold back only their chatroom', () => {
    const harness = connected();
    const [first, second] = sendAll(harness, ['room1', 'room2'], ROOM);
    const [other] = sendAll(harness, ['private']);
    const next = sends(harness.frames(refused(first, 'slow_mode', 5000), overtaking(second), overtaking(other)));
    assert.deepEqual(texts(next), ['private']);
    assert.deepEqual(harness.events('delayed'), [{ code: 'slow_mode', retryIn: 5000, ...ROOM }]);

    harness.frames(accepted(next[0]));
    assert.deepEqual(sends(harness.pass(4999)), []);
    assert.deepEqual(texts(sends(harness.pass(1))), ['room1', 'room2']);
  });

  test('reject at once after a daily limit or a long pause', () => {
    for (const [code, pause] of [
      ['policy_daily_writes', 1000],
      ['policy_new_chats', 3_600_000],
      ['slow_mode', 3_600_000],
    ]) {
      const harness = connected();
      harness.frames(refused(sendAll(harness, ['c1'])[0], code, pause));
      const { error } = harness.settled('c1');
      assert.deepEqual([error.code, error.retryAfter], [code, pause]);
    }
  });

  test('reject only if the send itself asks for it, and the node does not see that option', () => {
    for (const waitOnLimits of [undefined, true, false]) {
      const harness = connected({ waitOnLimits: false });
      const [frame] = sendAll(harness, ['c1'], { waitOnLimits });
      assert.ok(!('waitOnLimits' in frame));
      harness.frames(refused(frame));
      assert.equal(harness.settled('c1')?.error.code, waitOnLimits === false ? 'rate_limited' : undefined);
    }
  });

  test('make typing and sends that do not wait fail at once', () => {
    const harness = connected();
    harness.frames(refused(sendAll(harness, ['c1'])[0]));
    harness.pass(400);
    harness.send('typing', TYPING);
    harness.send('impatient', { waitOnLimits: false });
    for (const { error } of [harness.settled('typing'), harness.settled('impatient')])
      assert.deepEqual([error.code, error.retryAfter], ['rate_limited', 600]);
  });
});

test('a refused typing indicator is not repeated, and does not affect the next message', () => {
  for (const code of ['rate_limited', 'busy']) {
    const harness = connected();
    const [typing] = sendAll(harness, ['typing'], TYPING);
    const [message] = sendAll(harness, ['c1']);
    assert.equal(message.follows, undefined);
    harness.frames(refused(typing, code));
    assert.equal(harness.settled('typing').error.code, code);
    assert.deepEqual(texts(sendAll(harness, ['c2'])), ['c2']);
  }
});

test('when a message gets a new id after `bad_time`, so do those behind it', () => {
  const harness = connected();
  const [first, second] = sendAll(harness, ['c1', 'c2']);
  const again = sends(
    harness.frames({ t: 'err', r: first.r, code: 'bad_time', time: harness.now }, overtaking(second)),
  );
  assert.deepEqual(texts(again), ['c1', 'c2']);
  assert.ok(again[0].id < again[1].id);
});

describe('requests that wait for a limit', () => {
  const request = (harness, key, frame) => transmitted(harness.input('request', { key, frame }));
  const settled = (harness) => harness.effects.filter((effect) => effect.do === 'settleRequest');

  test('keep their order, and do not hold back those of other types', () => {
    const harness = connected();
    const [block] = request(harness, 1, { t: 'block', user: 'bo' });
    assert.deepEqual(request(harness, 2, { t: 'unblock', user: 'bo' }), []);
    assert.deepEqual(transmitted(harness.frames(refused(block))), []);
    assert.equal(request(harness, 3, { t: 'unread' }).length, 1);

    const [again, ...others] = transmitted(harness.pass(1000));
    assert.deepEqual([again.t, others], ['block', []]);
    assert.equal(transmitted(harness.frames({ t: 'ok', r: again.r }))[0].t, 'unblock');
    assert.equal(settled(harness)[0].error, undefined);
  });

  test('leave in the order of their calls if they concern one conversation', () => {
    const harness = connected();
    const [first] = request(harness, 1, { t: 'room_set', target: 'live', key: 'a' });
    assert.deepEqual(request(harness, 2, { t: 'room_set', target: 'live', key: 'b' }), []);
    assert.deepEqual(request(harness, 3, { t: 'room_leave', target: 'live' }), []);
    const next = transmitted(harness.frames({ t: 'ok', r: first.r }));
    assert.deepEqual(
      next.map(({ t }) => t),
      ['room_set', 'room_leave'],
    );
  });

  test('are rejected after a long pause', () => {
    const harness = connected();
    harness.frames(refused(request(harness, 1, { t: 'block', user: 'bo' })[0], 'rate_limited', 3_600_000));
    assert.equal(settled(harness)[0].error.code, 'rate_limited');
  });
});

describe('an upload', () => {
  /**
   * Uploads to a node that refuses the first attempt. Returns the code of the error or `ok`, and the bodies of the
   * attempts.
   */
  async function upload(refusal) {
    const begun = [];
    const fetch = async (url, { body }) => {
      if (url.endsWith('/finish')) return Response.json({ url: 'link' });
      if (begun.push(JSON.parse(body)) === 1) return Response.json(refusal, { status: 403 });
      return Response.json({ id: '1', received: 5, parts: [] });
    };
    const files = new Files({ node: () => 'http://node', token: () => 'T', user: () => 'ann', fetch });
    const error = await files.upload(new Blob(['%PDF-'])).then(
      () => null,
      (caught) => caught,
    );
    return { error, begun };
  }

  test('names its first bytes, and waits for a short pause', async () => {
    const { error, begun } = await upload({ code: 'policy_daily_uploads', retry_after: 1 });
    assert.equal(error, null);
    assert.deepEqual(
      begun.map(({ head }) => atob(head)),
      ['%PDF-', '%PDF-'],
    );
  });

  test('rejects with `retryAfter` after a long pause', async () => {
    const { error } = await upload({ code: 'policy_daily_uploads', retry_after: 3_600_000 });
    assert.deepEqual([error.code, error.retryAfter], ['policy_daily_uploads', 3_600_000]);
  });
});
