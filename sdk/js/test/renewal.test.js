/** Whose token it is, and how a session goes on with a new one. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setImmediate as nextTask } from 'node:timers/promises';
import { until } from '../../../tests/support/wait.js';
import { appOf, isJwt, ownerOf } from '../token.js';
import { QUICK, client, text } from '../../../tests/support/sdk-client.js';
import { FakeServer } from './support/fake-server/index.js';
import { jwt, sign } from '../../../tests/support/signing.js';
import { SessionHarness, transmitted } from './support/session-harness.js';

const APP = { key: 'shop', secret: 'secret' };
const EXPIRED = { t: 'kick', code: 'token_expired', msg: 'it has expired' };

/** A token in the format of `user/getToken`. */
const issued = (app, user) =>
  Buffer.concat([
    Buffer.from([1, ...Array(16).fill(0), Buffer.byteLength(app)]),
    Buffer.from(app + user),
    Buffer.alloc(32),
  ]).toString('base64url');

describe('the owner of a token', () => {
  test('is the same for a JWT and for a token of the server API', () => {
    for (const user of ['ann', '小红 100%', '"sub":7']) {
      assert.equal(ownerOf(jwt(APP, user)), ownerOf(issued('shop', user)));
      assert.notEqual(ownerOf(jwt(APP, user)), ownerOf(jwt(APP, 'bo')));
    }
    assert.equal(appOf(jwt(APP, 'ann')), 'shop');
  });

  test('is read from the JSON of any library', () => {
    const owner = (sub) => ownerOf(sign(`{"iss":"shop","aud":["other","hongyan"],"sub": ${sub}}`));
    assert.equal(owner('"\\u5c0f\\u7ea2"'), ownerOf(issued('shop', '小红')));
    assert.equal(owner('9007199254740993'), ownerOf(issued('shop', '9007199254740993')));
  });

  test('is unknown for the JWT of another service, and for a broken one', () => {
    const others = [sign({ iss: 'shop', sub: 'ann' }), sign({ iss: 'shop', aud: 'web', sub: 'ann' }), sign('null')];
    for (const token of [...others, 'a.b.c', '.'])
      assert.deepEqual([ownerOf(token), appOf(token), isJwt(token)], ['', '', false], token);
  });
});

describe('connect with another token', () => {
  /** A client that has connected with `first`, and whose message waits for the network. */
  async function offline(t, first) {
    const server = await FakeServer.start();
    const line = { isUp: true };
    // The fake service takes `token-USER`, and ignores what follows a dot.
    const ann = client(server, {
      transports: ['poll'],
      fetch: (...request) => (line.isUp ? fetch(...request) : Promise.reject(new TypeError('offline'))),
    });
    t.after(() => ann.disconnect().then(() => server.stop()));
    await ann.connect(first);
    await ann.joinRoom('show');
    line.isUp = false;
    const sent = ann.send(text('on my way')).catch((error) => error.code);
    await nextTask();

    const connect = (token) => {
      const welcome = ann.connect(token);
      line.isUp = true;
      return welcome;
    };
    return { server, ann, sent, connect };
  }

  const readable = (user, serial) => `token-${user}.${jwt(APP, user, { serial }).split('.')[1]}`;

  test('of the same user keeps the device, messages, requests and rooms', async (t) => {
    const { server, ann, sent, connect } = await offline(t, readable('ann', 1));
    const history = ann.history(1, 'cy');
    const welcomes = await Promise.all([connect(readable('ann', 2)), connect(readable('ann', 3))]);
    assert.deepEqual([(await sent).from, (await history).messages, welcomes[0]], ['ann', [], welcomes[1]]);

    const bo = client(server);
    await bo.connect('token-bo');
    await bo.joinRoom('show');
    await bo.send(text('still there?', 'show', { kind: 4 }));
    await bo.disconnect();
    await until(() => ann.texts().includes('still there?'), 'the message of the room arrives');
    assert.equal(ann.states().includes('closed'), false);
  });

  test('whose user only the server knows keeps the messages', async (t) => {
    const { sent, connect } = await offline(t, 'token-ann');
    await connect('token-ann.new');
    assert.equal((await sent).from, 'ann');
  });

  test('of another user sends nothing as that user', async (t) => {
    for (const [first, second] of [
      [readable('ann'), readable('cy')],
      ['token-ann', 'token-cy'],
    ]) {
      const { sent, connect } = await offline(t, first);
      await connect(second);
      assert.equal(await sent, 'closed');
    }
  });
});

describe('a session with getToken', () => {
  const calls = (harness) => harness.effects.filter((effect) => effect.do === 'getToken').length;

  const connected = () => SessionHarness.connected({ getToken: true });

  /** Passes a token, and returns the `hello` with it. */
  function supply(harness, token) {
    harness.input('token', { token });
    return transmitted(harness.opened(), 'hello')[0];
  }

  test('keeps its cursor, rooms, requests and messages', () => {
    const harness = connected();
    const [join] = transmitted(harness.input('request', { key: 1, frame: { t: 'room_join', target: 'show' } }));
    harness.frames({ t: 'ok', r: join.r, messages: [], attributes: [] });
    harness.input('request', { key: 2, frame: { t: 'history', kind: 4, target: 'show' } });
    const [first] = transmitted(harness.send('before', { kind: 4, target: 'show' }));

    harness.frames(EXPIRED);
    harness.send('meanwhile');
    assert.deepEqual([calls(harness), harness.state], [1, 'connecting']);
    const { token, cursor } = supply(harness, 'new');
    assert.deepEqual([token, cursor], ['new', 'C0']);

    const [again, meanwhile, ...early] = transmitted(harness.welcome());
    assert.deepEqual([again.t, meanwhile.content.content, early], ['room_join', 'meanwhile', []]);
    const [history, repeated] = transmitted(harness.frames({ t: 'ok', r: again.r, messages: [], attributes: [] }));
    assert.deepEqual([history.t, repeated.id, repeated.again], ['history', first.id, true]);
    assert.deepEqual([harness.state, harness.events('kick'), harness.events('renewed')], ['connected', [], [{}]]);
  });

  test('tries five JWTs with growing pauses, which outlast the time after a revocation, and then ends', () => {
    const harness = connected();
    const [began, times] = [harness.now, []];
    harness.frames(EXPIRED);
    while (harness.state !== 'closed') {
      times.push(harness.now - began);
      supply(harness, jwt(APP, 'ann'));
      harness.frames({ ...EXPIRED, t: 'err' });
      if (harness.state === 'waiting') harness.pass(harness.session.deadline() - harness.now);
    }
    assert.deepEqual([times, calls(harness)], [[0, 1000, 3000, 7000, 15_000], 5]);
    assert.equal(harness.events('kick')[0].code, 'token_expired');
  });

  test('outlasts a back end that gets the new secret some seconds after a rotation', () => {
    const harness = connected();
    const began = harness.now;
    harness.frames({ t: 'kick', code: 'bad_token' });
    while (harness.now - began < 6000) {
      assert.notEqual(harness.state, 'closed');
      supply(harness, jwt(APP, 'ann'));
      harness.frames({ t: 'err', code: 'bad_token' });
      harness.pass(harness.session.deadline() - harness.now);
    }

    supply(harness, jwt({ ...APP, secret: 'new' }, 'ann'));
    harness.welcome();
    assert.deepEqual([harness.state, calls(harness), harness.events('kick')], ['connected', 4, []]);
  });

  test('asks for no token after a ban', () => {
    const harness = connected();
    harness.frames({ t: 'kick', code: 'banned' });
    assert.deepEqual([harness.state, calls(harness)], ['closed', 0]);
  });

  test('tries only one token of the server API', () => {
    const harness = connected();
    harness.frames(EXPIRED);
    supply(harness, issued('shop', 'ann'));
    harness.frames({ ...EXPIRED, t: 'err' });
    assert.deepEqual([harness.state, calls(harness)], ['closed', 1]);
  });

  test('pauses if a token expires as soon as its session has begun', () => {
    const harness = connected();
    harness.frames(EXPIRED);
    supply(harness, jwt(APP, 'ann'));
    harness.welcome({}, EXPIRED);
    harness.pass(999);
    assert.equal(calls(harness), 1);
    harness.pass(1);
    assert.equal(calls(harness), 2);
  });

  test('asks again after a failure or without an answer, and ends if there is no token', () => {
    const harness = connected();
    harness.frames(EXPIRED);
    const [{ state, error }] = harness.input('token', { failure: 'HTTP 502' });
    assert.deepEqual([state, error.code, calls(harness)], ['waiting', 'token_failed', 1]);
    harness.pass(2000);
    assert.equal(calls(harness), 2);
    harness.pass(25_000);
    assert.equal(calls(harness), 3);

    harness.input('token', { token: null });
    assert.deepEqual([harness.state, harness.events('kick')[0].message], ['closed', 'it has expired']);
  });

  test('sends nothing as another user', () => {
    const harness = connected();
    harness.frames(EXPIRED);
    harness.send('of ann');
    supply(harness, jwt(APP, 'bo'));
    assert.deepEqual(transmitted(harness.welcome({ user: 'bo' }, { t: 'cursor', n: 0, cursor: 'B0' })), []);
    assert.deepEqual([harness.state, harness.session.user, harness.settled('of ann')], ['closed', 'ann', undefined]);
  });

  test('ignores a token that comes after disconnect', () => {
    const harness = connected();
    harness.frames(EXPIRED);
    harness.input('disconnect');
    assert.deepEqual(harness.input('token', { token: 'new' }), []);
  });

  test('replaces an expired token in connect and after a kick, also if the callback throws', async (t) => {
    const server = await FakeServer.start();
    const answers = [() => 'token-ann', () => Promise.reject(new Error('offline')), async () => 'token-ann'];
    const ann = client(server, { getToken: () => answers.shift()(), times: { ...QUICK, renewalDelay: 10 } });
    t.after(() => ann.disconnect().then(() => server.stop()));

    assert.equal((await ann.connect('expired')).user, 'ann');
    for (const session of server.service.sessions) session.kick('token_expired', 4401);
    await until(() => ann.state !== 'connected', 'the session has ended');
    await ann.send(text('later'));
    assert.deepEqual([answers, ann.states().includes('closed')], [[], false]);
  });
});
