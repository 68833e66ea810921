/**
 * Tries every request and route with an empty scope, with each right, and under the policy. The tables are in
 * support/rights/.
 */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { until } from '../support/wait.js';
import { PUBLIC, SEARCH, Site, group } from './support/apps.js';
import { post } from './support/devices.js';
import { PNG, request } from './support/files.js';
import { NEED_SESSION, UNANSWERED, requests } from './support/rights/requests.js';
import { OTHER_ROUTES, SESSION_ROUTES, routes } from './support/rights/routes.js';
import { SESSIONS, SETTINGS, meets, prepareChats, prepareDevices, prepareUploads } from './support/rights/sessions.js';
import { clientRoutes, frameTypes, vendorTopics } from './support/rights/source.js';
import { isPublished, topics, vendorUpload } from './support/rights/topics.js';
import { say } from './support/wire.js';

const site = new Site({ settings: { ...SEARCH, 'groups.user_search': true } });

/** Enough to list the rows of the tables. */
const NO_CHATS = { own: { private: {}, group: {}, room: {} }, others: { private: {}, group: {}, room: {} } };
const OUTSIDE_ROOM = ['not_member', 'policy_open_rooms'];
const sorted = (list) => [...new Set(list)].sort();

test('every request of the native protocol has a row', () => {
  const rows = requests({ ...NO_CHATS, subscription: { frame: () => ({ t: 'push_register' }) } });
  assert.deepEqual(sorted([...rows.map(([, { t }]) => t), ...UNANSWERED]), sorted(frameTypes()));
});

test("every request of RongCloud's protocol has a row", () => {
  const message = { id: '' };
  const messages = { private: message, group: message, room: message };
  assert.deepEqual(sorted(topics({ own: messages, others: messages }).map(([topic]) => topic)), sorted(vendorTopics()));
});

test('every route for clients has a row', () => {
  // The source names a method only for the routes of files.
  const rows = routes({}).map(([, route]) => route.replace(/^POST (?!\/v1\/uploads)/, ''));
  assert.deepEqual(sorted([...rows, ...SESSION_ROUTES, ...Object.values(OTHER_ROUTES).flat()]), sorted(clientRoutes()));
});

/** Returns the rows whose answers differ from the table. */
async function tryRequests(ann, { has, isPublic }, chats) {
  const wrong = [];
  for (const [needs, frame, { answer = 'ok', policy = answer } = {}] of requests(chats)) {
    const allowed = isPublic ? policy : answer;
    const expected = meets(has, needs) ? allowed : 'out_of_scope';
    const { code = 'ok', msg } = await ann.ask(frame);
    if (code !== expected) wrong.push(`${JSON.stringify(frame)}: ${code} instead of ${expected}. ${msg ?? ''}`);
  }
  return wrong;
}

/** Like `tryRequests`, with a single request for each row. */
async function trySingleRequests(app, token, { has, isPublic }, chats) {
  const wrong = [];
  for (const [needs, frame, { answer = 'ok', policy = answer } = {}] of requests(chats)) {
    const { code = 'ok', msg } = await app.single(token, frame);

    let isRight = code === (isPublic ? policy : answer);
    if (NEED_SESSION.includes(frame.t)) isRight = code === 'not_supported';
    else if (!meets(has, needs)) isRight = code === 'out_of_scope';
    // The table has the answers for a session that is in the room.
    else if (frame.target === 'show') isRight ||= OUTSIDE_ROOM.includes(code);
    if (!isRight) wrong.push(`${JSON.stringify(frame)}: ${code}. ${msg ?? ''}`);
  }
  return wrong;
}

async function tryRoutes(app, { has }, things) {
  const wrong = [];
  for (const [needs, route, { id, query = '', body, answer = 'ok', otherwise = 'out_of_scope' } = {}] of routes(
    things,
  )) {
    const expected = meets(has, needs) ? answer : otherwise;
    const [method, path] = route.replace('{id}', id).split(' ');
    const response = await request(app.node, things.token, method, path + query, body);
    const code = response.status === 200 ? 'ok' : response.code;
    if (code !== expected) wrong.push(`${route}: ${code} instead of ${expected}`);
  }
  return wrong;
}

/** Long polling has the same rights as a WebSocket, and the frames without an answer need none. */
async function tryPolling(app, { has }, token) {
  const { sid, seq } = await post(app.node, 'poll', { t: 'hello', v: 1, token, device: 'poll' });
  const sent = [
    { t: 'ack', n: 0 },
    { ...say(group('old'), 'hi'), r: 1 },
  ];

  let page = await post(app.node, `poll/${sid}/exchange?seq=${seq}`, sent);
  const frames = [...page.frames];
  while (!frames.some(({ r }) => r === 1)) {
    page = await post(app.node, `poll/${sid}/next?seq=${page.seq}`);
    frames.push(...page.frames);
  }
  const errors = frames.filter(({ t }) => t === 'err').map(({ code }) => code);
  assert.deepEqual(errors, has.includes('groups') ? [] : ['out_of_scope']);

  await post(app.node, `poll/${sid}`, { t: 'bye' });
  await until(async () => (await post(app.node, `poll/${sid}`, { t: 'ping' })).code === 'session_gone', 'it has ended');
}

/** RongCloud's protocol takes no token with a scope, with either transport. */
async function tryVendor(app, { scope }, token) {
  const BAD_TOKEN = 4;
  const vendor = await app.vendor('ann', token);
  assert.equal(vendor.status, scope ? BAD_TOKEN : 0);
  await vendor.close();
  if (scope) {
    const polled = await fetch(`${app.node.url}/websocket?token=${token}&sdkVer=5.38.0`);
    assert.equal((await polled.json()).status, BAD_TOKEN);
  }
}

/** The chats are made before the policy, which forbids some of them. */
const applyPolicy = (app) => app.operate('apps.set', { settings: PUBLIC });

for (const session of SESSIONS) {
  site.test(`every request and route with ${session.name}`, SETTINGS, async (app) => {
    const chats = await prepareChats(app);
    const uploads = await prepareUploads(app, chats.token);
    const { signedIn, code } = await prepareDevices(app);
    if (session.isPublic) await applyPolicy(app);

    const token = session.signsIn ? signedIn : await app.sign('ann', { scope: session.scope });
    await tryPolling(app, session, token);
    await tryVendor(app, session, token);

    const ann = await app.connectWith(token);
    const wrongRequests = await tryRequests(ann, session, { ...chats, subscription: site.service.subscribe() });
    const wrongRoutes = await tryRoutes(app, session, { token, code, ...uploads });

    assert.deepEqual([...wrongRequests, ...wrongRoutes], []);
    assert.equal(await app.admission(token), 'token_expired');
  });
}

function testSingleRequests(session) {
  site.test(`every single request with ${session.name}`, SETTINGS, async (app) => {
    const chats = { ...(await prepareChats(app)), subscription: site.service.subscribe() };
    const token = session.signsIn
      ? (await prepareDevices(app)).signedIn
      : await app.sign('ann', { scope: session.scope });
    if (session.isPublic) await applyPolicy(app);

    assert.deepEqual(await trySingleRequests(app, token, session, chats), []);
  });
}

describe('single requests', { concurrency: true }, () => SESSIONS.forEach(testSingleRequests));

for (const isPublic of [false, true]) {
  site.test(
    `every request of RongCloud's protocol, ${isPublic ? 'under' : 'without'} the policy`,
    SETTINGS,
    async (app) => {
      const chats = await prepareChats(app);
      if (isPublic) await applyPolicy(app);
      const { token } = await request(app.node, chats.token, 'POST', '/v1/uploads/token');
      assert.equal((await vendorUpload(app.node, token, 'photo', PNG)).status, 200);

      const ann = await app.vendor('ann');
      ann.pulls = false;
      const wrong = [];
      for (const [topic, target, payload, { answer = 0, policy = answer } = {}] of topics(chats)) {
        const expected = isPublic ? policy : answer;
        const { status } = await until(ann[isPublished(topic) ? 'publish' : 'query'](topic, target, payload), topic);
        if (status !== expected) wrong.push(`${topic} ${target}: ${status} instead of ${expected}`);
      }
      assert.deepEqual(wrong, []);
    },
  );
}
