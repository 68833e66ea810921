/** HTTP/2 has the same functions and limits as HTTP/1.1. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:http2';
import { get } from 'node:https';
import { describe, test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { KEEP_ALIVE } from '../support/node-process.js';
import { until } from '../support/wait.js';
import { Machine } from './support/machine.js';

async function started(t, lines = '', { hello = KEEP_ALIVE, idle = 2 * KEEP_ALIVE } = {}) {
  const machine = await Machine.create(t);
  machine.certificate('own');
  const timeouts = `sessions.hello_timeout = ${hello}\nsessions.idle_timeout = ${idle}\nsessions.poll_timeout = ${KEEP_ALIVE}`;
  machine.configure(`${lines}\n${timeouts}\ntls = { certificate = "own.pem", key = "own.key" }`);
  await machine.start();
  machine.tls = { host: '127.0.0.1', port: machine.port, ca: machine.read('own.pem') };
  machine.http2 = (options) => {
    const session = connect(`https://127.0.0.1:${machine.port}`, { ca: machine.tls.ca, ...options }).on(
      'error',
      () => {},
    );
    t.after(() => session.destroy());
    return session;
  };
  return machine;
}

async function request(session, path, body, more = {}) {
  const stream = session.request({ ':path': path, ':method': body === undefined ? 'GET' : 'POST', ...more }).end(body);
  const [headers] = await once(stream, 'response');
  const content = Buffer.concat(await stream.toArray());
  return { status: headers[':status'], headers, content, json: () => JSON.parse(content) };
}

/** Opens a polling session, and reads what it has. Returns the path of a poll that waits `wait` seconds. */
async function polling(session, token, wait = KEEP_ALIVE) {
  let { sid, seq, frames } = (
    await request(session, '/v1/poll', JSON.stringify({ t: 'hello', v: 1, token, device: 'one' }))
  ).json();
  while (!frames.some((frame) => frame.t === 'live'))
    ({ seq, frames } = (await request(session, `/v1/poll/${sid}?seq=${seq}`)).json());
  return { send: `/v1/poll/${sid}`, poll: `/v1/poll/${sid}?seq=${seq}&wait=${wait}` };
}

const waiting = (machine, count) =>
  until(async () => (await machine.metric('hongyan_polls_waiting')) === count, `${count} polls wait`);
const connections = (machine, count) =>
  until(async () => (await machine.metric('hongyan_connections')) === count, `${count} connections`);

test('files and polling share one connection, and a WebSocket uses HTTP/1.1', async (t) => {
  const machine = await started(t, 'origins = ["https://other.example"]');
  const session = machine.http2();
  const { send, poll } = await polling(session, await machine.token('ann'));
  const answer = request(session, poll);
  const files = await Promise.all(Array.from({ length: 150 }, () => request(session, '/sdk/RongIMLib.js')));
  const [old] = await once(get({ ...machine.tls, path: '/sdk/RongIMLib.js', agent: false }), 'response');
  const expected = Buffer.concat(await old.toArray());
  assert.ok(
    expected.length > 100_000 &&
      files.every(
        ({ content, headers }) => content.equals(expected) && headers['content-length'] === `${expected.length}`,
      ),
  );
  const origin = `https://127.0.0.1:${machine.port}`;
  assert.equal(
    (await request(session, send, '{"t":"unread","r":7}', { origin })).headers['access-control-allow-origin'],
    origin,
  );
  assert.equal((await answer).json().frames[0].r, 7);
  await connections(machine, 1);

  assert.equal(session.remoteSettings.enableConnectProtocol, false);
  const headers = {
    origin,
    connection: 'upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': 13,
    'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==',
  };
  const [upgraded, socket] = await once(
    get({ ...machine.tls, path: '/v1/ws', headers, ALPNProtocols: ['http/1.1'] }),
    'upgrade',
  );
  socket.destroy();
  assert.equal(upgraded.statusCode, 101);
});

for (const limit of ['connections', 'connections_per_address']) {
  test(`concurrent requests count towards limits.${limit}`, async (t) => {
    const machine = await started(t, `limits.${limit} = 4`);
    const session = machine.http2();
    const paths = [];
    for (const user of ['a', 'b', 'c', 'd']) paths.push((await polling(session, await machine.token(user))).poll);
    await connections(machine, 1);
    const streams = paths.map((path) => session.request({ ':path': path }).on('error', () => {}));
    await waiting(machine, 4);
    const refused = await request(session, '/v1/ping');
    assert.deepEqual([refused.status, `${refused.content}`.includes(`limits.${limit})`)], [429, true]);
    streams[1].close(8);
    await until(async () => (await request(session, '/v1/ping')).status === 204, 'a cancelled request frees its place');
  });
}

test('incomplete bodies count towards limits.incoming, and complete ones do not', async (t) => {
  const machine = await started(t, 'limits.incoming = 16777216');
  const session = machine.http2();
  const body = Buffer.alloc(250_000, ' ');
  const refusals = () => machine.metric('hongyan_connections_refused_total{limit="incoming"}');
  for (let round = 0; round < 25; round++) await request(session, '/v1/poll', body);
  assert.equal(await refusals(), 0);
  for (let round = 0; round < 25; round++)
    session
      .request({ ':path': '/v1/poll', ':method': 'POST' })
      .on('error', () => {})
      .write(body);
  await until(async () => (await refusals()) > 0, 'a body is refused');
  assert.equal((await request(machine.http2(), '/v1/ping')).status, 204);
});

test('large bodies pass beside one that pauses and a poll whose body is never read', async (t) => {
  const machine = await started(t);
  const session = machine.http2();
  const { poll } = await polling(session, await machine.token('ann'));
  session
    .request({ ':path': poll }, { endStream: false })
    .on('error', () => {})
    .write('unread');
  await waiting(machine, 1);
  const paused = session.request({ ':path': '/v1/poll', ':method': 'POST' });
  paused.write(' ');
  const body = Buffer.alloc(250_000, ' ');
  const answers = await Promise.all(Array.from({ length: 12 }, () => request(session, '/v1/poll', body)));
  assert.deepEqual(
    answers.map(({ status }) => status),
    Array(12).fill(400),
  );
  assert.equal(await machine.metric('hongyan_polls_waiting'), 1);
  const [headers] = await once(paused.end(), 'response');
  assert.equal(headers[':status'], 400);
});

describe('timeouts', { concurrency: true }, () => {
  /** Seconds: enough for a handshake and a request on a busy machine. */
  const SHORT = 3;

  test('silent, idle and stalled connections are closed', async (t) => {
    const machine = await started(t, 'sessions.ping_interval = 1', { hello: SHORT, idle: SHORT });
    const silent = connectTls({ ...machine.tls, ALPNProtocols: ['h2'] })
      .on('error', () => {})
      .resume();
    const idle = machine.http2();
    const goaway = once(idle, 'goaway');
    await request(idle, '/v1/ping');
    const stalled = machine.http2({ settings: { initialWindowSize: 0 } });
    await once(
      stalled.request({ ':path': '/sdk/RongIMLib.js' }).on('error', () => {}),
      'response',
    );
    await until(goaway, 'the idle connection gets GOAWAY');
    await connections(machine, 0);
    assert.ok(silent.readableEnded || silent.destroyed);
  });

  test('a waiting poll is not closed', async (t) => {
    const patient = await started(t, '', { hello: SHORT });
    // The command can take longer than a silent connection lasts.
    const token = await patient.token('ann');
    const session = patient.http2();
    const { poll } = await polling(session, token, SHORT + 2);
    assert.deepEqual((await request(session, poll)).json().frames, []);
  });

  test('a drain answers the polls of an HTTP/2 connection', async (t) => {
    const machine = await started(t, 'sessions.drain_timeout = 2');
    const session = machine.http2();
    const answer = request(session, (await polling(session, await machine.token('ann'))).poll);
    await waiting(machine, 1);
    await machine.stop();
    assert.match((await answer).json().frames[0].t, /^(move|kick)$/);
  });
});
