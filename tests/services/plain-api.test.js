/** What all plain calls have in common, and the calls for users and chatrooms. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { Backend } from '../../sdk/js/server/index.js';
import { callPlain } from '../support/server-api.js';
import { proofHeaders, signedHeaders } from '../support/signing.js';
import { until } from '../support/wait.js';
import { Site, room } from './support/apps.js';
import { say } from './support/wire.js';

// With this sub-path, the node cannot tell by `/api` alone whether a proxy has removed it.
const site = new Site({ settings: { 'mesh.public_url': 'http://localhost/api', 'files.reserve': 16 } });

const ANN = { id: 'ann', name: null, picture: null, banned: false, bannedUntil: null };
const PUT = { route: '/api/users/put', body: '{"id":"ann"}' };
const MINUTE = 60_000;

const plain = (app, name, fields) => callPlain(app.node, name, fields, { app });

/** Sends a request as it is given. Returns its answer, with the HTTP `status`. */
async function post(app, { route, body }, headers) {
  const response = await fetch(app.node.url + route, { method: 'POST', headers, body });
  return { status: response.status, ...(await response.json()) };
}

function assertUnauthorized({ status, error, message }, reason) {
  assert.deepEqual([status, error], [401, 'unauthorized']);
  assert.match(message, reason);
}

site.test('a proof works once, for one request, until its end', [{}, {}], async (app, twin) => {
  const headers = proofHeaders(app, PUT);
  assertUnauthorized(await post(app, { ...PUT, route: '/api/users/ban' }, headers), /is wrong/);
  assertUnauthorized(await post(app, { ...PUT, route: `${PUT.route}?a=b` }, headers), /is wrong/);
  assertUnauthorized(await post(app, PUT, { ...headers, 'App-Key': twin.key }), /is wrong/);
  assert.deepEqual(await post(app, PUT, headers), { status: 200, ...ANN });
  assertUnauthorized(await post(app, PUT, headers), /used before/);

  assertUnauthorized(await post(app, { ...PUT, body: '{"id":"bo"}' }, proofHeaders(app, PUT)), /another body/);
  await app.backend.refused('user/info', { userId: 'bo' }, /not registered/);

  const now = Date.now();
  const validFor = (from, to) =>
    post(app, PUT, proofHeaders(app, { ...PUT, time: now + from * MINUTE, until: now + to * MINUTE }));
  assertUnauthorized(await validFor(0, 6), /more than 5 minutes/);
  assertUnauthorized(await validFor(2, 3), /in the future/);
  const expired = await validFor(-2, -1);
  assertUnauthorized(expired, /has expired/);
  assert.ok(expired.nodeTime >= now && expired.nodeTime <= Date.now());
  assert.equal((await validFor(-1, 3)).status, 200);
});

site.test('a call does not begin if its body arrives after the end of its proof', {}, async (app) => {
  const end = Date.now() + 300;
  const late = request(app.node.url + PUT.route, {
    method: 'POST',
    headers: proofHeaders(app, { ...PUT, until: end }),
  });
  late.flushHeaders();
  const response = once(late, 'response');
  await until(() => Date.now() > end, 'the end of the proof');
  late.end(PUT.body);

  assert.match((await json((await response)[0])).message, /has expired/);
  await app.backend.refused('user/info', { userId: 'ann' }, /not registered/);
});

site.test('a user who restricts a call cannot be missing by accident', {}, async (app) => {
  const backend = new Backend({ url: app.node.url, key: app.key, secret: app.secret });
  await assert.rejects(backend.conversations.list({ user: null }), { kind: 'invalid', reason: 'user cannot be null.' });
  await assert.rejects(backend.messages.list({ room: 'a', from: null }), { reason: 'from cannot be null.' });
  await assert.rejects(backend.conversations.list({ user: undefined }), /user cannot be undefined/);
  await assert.rejects(backend.messages.delete({ room: 'a', id: 'b', from: undefined }), /from cannot be undefined/);
  assert.deepEqual(await backend.conversations.list({ after: null, limit: undefined }), {
    conversations: [],
    next: null,
  });
});

site.test("RongCloud's calls accept the proof, and plain calls nothing else", {}, async (app) => {
  const call = { route: '/user/getToken.json', body: 'userId=ann&name=Ann' };
  const headers = proofHeaders(app, call);
  assert.equal((await post(app, call, headers)).code, 200);
  assert.equal((await post(app, call, headers)).code, 1004);

  assertUnauthorized(await post(app, PUT, signedHeaders(app)), /Hongyan-Proof is missing/);
  assertUnauthorized(await post(app, PUT, { 'App-Key': app.key, 'Hongyan-Proof': await app.sign('ann') }), /is not/);
  assert.equal(await app.admission(headers['Hongyan-Proof']), 'bad_token');
});

site.test('a replaced secret makes proofs while it is valid', {}, async (app) => {
  const { secret } = await app.operate('apps.rotate', { overlap: 3600 });
  assert.deepEqual(await plain(app, 'users/put', { id: 'ann' }), ANN);
  assert.deepEqual(await callPlain(app.node, 'users/put', { id: 'ann' }, { app: { key: app.key, secret } }), ANN);
});

site.test('a file that differs from its proof is not stored', {}, async (app) => {
  const route = '/file/upload.json';
  const form = '--b\r\nContent-Disposition: form-data; name="file"; filename="a.txt"\r\n\r\nA note\r\n--b--\r\n';
  const uploads = [
    { body: 'A note', type: 'text/plain' },
    // The form ends long before the body.
    { body: form + ' '.repeat(2 << 20), type: 'multipart/form-data; boundary=b' },
  ];

  for (const { body, type } of uploads) {
    const headers = { ...proofHeaders(app, { route, body }), 'Content-Type': type };
    const { status, errorMessage } = await post(app, { route, body: body.replace('note', 'fake') }, headers);
    assert.deepEqual([status, errorMessage], [401, 'the proof was made for another body.']);
  }
  assert.deepEqual((await app.call('file/query')).files, []);

  for (const { body, type } of uploads) {
    const headers = { ...proofHeaders(app, { route, body }), 'Content-Type': type };
    assert.equal((await post(app, { route, body }, headers)).size, 6);
  }
});

site.test("the manual's script makes a call", {}, async (app) => {
  const [, script] = readFileSync(new URL('../../docs/api.md', import.meta.url), 'utf8').match(/```sh\n(url=.*?)```/s);
  const env = { PATH: process.env.PATH, HY_URL: app.node.url, HY_KEY: app.key, HY_SECRET: app.secret };
  const { stdout } = await promisify(execFile)('sh', ['-ec', script], { env });
  assert.deepEqual(JSON.parse(stdout), { ...ANN, name: 'Ann' });
});

site.test('each call is found whether a proxy removes the sub-path or not', {}, async (app) => {
  const { paths } = await (await fetch(`${app.node.url}/docs/openapi.json`)).json();
  const routes = Object.keys(paths).filter((route) => route.startsWith('/api/'));
  assert.ok(routes.includes(PUT.route));
  for (const route of routes) assertUnauthorized(await post(app, { route }, {}), /is missing/);

  assert.equal((await post(app, { ...PUT, route: `/api${PUT.route}` }, proofHeaders(app, PUT))).status, 200);
});

site.test('an error has a status, a kind and a message that names the field', {}, async (app) => {
  for (const [name, fields, status, error, message] of [
    ['users/put', { id: 'ann', nam: 'Ann' }, 400, 'invalid', /"nam" is not a field of this call. Did you mean name\?/],
    ['users/put', { name: 'Ann' }, 400, 'invalid', /^id is required/],
    ['users/put', { id: 'ann', name: 7 }, 400, 'invalid', /^name must be a string/],
    ['users/put', { id: 'ann', name: 'x'.repeat(129) }, 413, 'too_large', /^name is 129 characters/],
    ['users/unread', { id: 'ann', after: 'x' }, 400, 'invalid', /^after is not/],
    ['users/put.json', { id: 'ann' }, 404, 'not_found', /no such call/],
  ]) {
    await assert.rejects(plain(app, name, fields), { status, error, message });
  }

  const twice = { ...PUT, body: '{"id":"ann","id":"bo"}' };
  assert.match((await post(app, twice, proofHeaders(app, twice))).message, /"id" is given twice/);
  await app.backend.refused('user/info', { userId: 'ann' }, /not registered/);

  const metrics = await (await fetch(`${app.node.admin}/metrics`)).text();
  assert.match(metrics, /^hongyan_api_errors_total\{code="too_large"\} 1$/m);
  assert.match(metrics, /^hongyan_api_requests_total\{method="api\/users\/put"\}/m);
});

site.test('users/put changes what it names, and leaves tokens and sessions alone', {}, async (app) => {
  const ann = await app.connect('ann');
  const picture = 'https://example.com/ann.png';
  assert.deepEqual(await plain(app, 'users/put', { id: 'ann', picture }), { ...ANN, name: 'ANN', picture });
  assert.deepEqual(await plain(app, 'users/put', { id: 'ann', name: 'Ann', picture: null }), { ...ANN, name: 'Ann' });
  assert.deepEqual(await ann.names(['ann']), ['Ann']);
  assert.equal(await app.admission(ann.token), 'welcome');

  assert.deepEqual(await plain(app, 'users/put', { id: 7, name: 'Seven' }), { ...ANN, id: '7', name: 'Seven' });
  assert.equal((await app.call('user/info', { userId: '7' })).userName, 'Seven');

  await app.operate('users.remove', { user: 'ann' });
  await assert.rejects(plain(app, 'users/put', { id: 'ann' }), { status: 409, message: /^id was removed/ });
});

site.test('a ban replaces the previous one, as its answer says', {}, async (app) => {
  const token = await app.sign('ann');
  assert.deepEqual(await plain(app, 'users/ban', { id: 'ann' }), { ...ANN, banned: true });

  await assert.rejects(plain(app, 'users/ban', { id: 'ann', until: Date.now() - MINUTE }), /in the past/);
  await assert.rejects(plain(app, 'users/ban', { id: 'ann', until: 2_000_000_000 }), /looks like seconds/);
  assert.equal(await app.admission(token), 'banned');

  const until = Date.now() + 60 * MINUTE;
  assert.deepEqual(await plain(app, 'users/ban', { id: 'ann', until }), { ...ANN, banned: true, bannedUntil: until });
  const { users } = await app.call('user/block/query');
  assert.equal(Date.parse(`${users[0].blockEndTime}+08:00`), until - (until % 1000));

  assert.deepEqual(await plain(app, 'users/unban', { id: 'ann' }), ANN);
  assert.equal(await app.admission(token), 'welcome');
});

site.test('users/unread lists conversations and private chats', {}, async (app) => {
  await app.register('ann', 'tom');
  await app.createGroup('lesson', ['ann', 'tom']);
  await app.publish('tom', { kind: 3, target: 'lesson' }, 'Tomorrow?');
  await app.publish('tom', { kind: 1, target: 'ann' }, 'At four?');
  await app.call('conversation/notification/set', {
    conversationType: 1,
    requestId: 'ann',
    targetId: 'tom',
    isMuted: 1,
  });

  assert.deepEqual(await plain(app, 'users/unread', { id: 'ann', after: null }), {
    total: 1,
    conversations: [
      { with: 'tom', unread: 1, muted: true },
      { conversation: 'lesson', unread: 1, muted: false },
    ],
    next: null,
  });
});

site.test('a room keeps its settings until it is removed', {}, async (app) => {
  const put = (fields) => plain(app, 'rooms/put', { id: 'live', ...fields });
  const keptOpen = async () => (await app.call('chatroom/keepalive/query')).chatroomIds;
  const ann = await app.connect('ann');
  const write = () => ann.outcome(say(room('live'), 'Hello'));

  assert.deepEqual(await put({ readOnly: true }), { id: 'live', slowMode: 0, readOnly: true });
  assert.deepEqual(await put({ slowMode: 600 }), { id: 'live', slowMode: 600, readOnly: true });
  assert.deepEqual(await keptOpen(), ['live']);
  await ann.enter('live');
  assert.equal(await write(), 'muted');

  assert.deepEqual(await put({ readOnly: null }), { id: 'live', slowMode: 600, readOnly: false });
  assert.deepEqual([await write(), await write()], ['ok', 'slow_mode']);

  assert.deepEqual(await plain(app, 'rooms/remove', { id: 'live' }), {});
  assert.deepEqual(await plain(app, 'rooms/remove', { id: 'live' }), {});
  assert.deepEqual(await keptOpen(), []);
  assert.deepEqual(await put(), { id: 'live', slowMode: 0, readOnly: false });
});

site.test("the console's form makes a plain call", {}, async (app) => {
  const parameters = Object.entries({ id: 'null', slowMode: '10', readOnly: 'true' });
  const { status, body } = await app.operate('api.call', { path: 'api/rooms/put', parameters });
  assert.deepEqual([status, JSON.parse(body)], [200, { id: 'null', slowMode: 10, readOnly: true }]);
});
