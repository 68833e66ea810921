/** `POST /v1/request`. rights.test.js tries every request with each right. */

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { until } from '../support/wait.js';
import { PUBLIC, Site, group, seconds } from './support/apps.js';
import { post } from './support/devices.js';
import { say, to } from './support/wire.js';

const PAGE = 'https://shop.example';
const site = new Site({ settings: { 'origins': PAGE, 'limits.frames_per_second': 500 } });
const BADGE = { t: 'unread', muted: false };

async function refusal(app, token, frame) {
  const { status, code } = await app.single(token, frame);
  return `${status} ${code}`;
}

site.test('the badge is that of notifications, and read without upto clears it', {}, async (app) => {
  const token = await app.token('ann');
  const subscription = site.service.subscribe();
  await app.single(token, subscription.frame());
  await app.single(token, { t: 'setting', ...to('cy'), dnd: true });
  await app.publish('cy', to('ann'), 'muted');
  await app.publish('bo', to('ann'), 'hello');

  assert.equal((await subscription.next()).badge, 1);
  const { t, r, unread } = await app.single(token, { ...BADGE, r: 7 });
  assert.deepEqual({ t, r, unread }, { t: 'ok', r: 7, unread: 1 });

  assert.equal(await refusal(app, token, { t: 'read', ...to('bo'), upto: '' }), '400 bad_frame');
  assert.equal((await app.single(token, { t: 'read', ...to('bo') })).status, 200);
  assert.equal((await app.single(token, BADGE)).unread, 0);

  await app.publish('bo', to('ann'), 'later');
  assert.equal((await app.single(token, BADGE)).unread, 1);
});

site.test('a repeated reply is one message, which the devices of both users get', {}, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  const reply = say(to('bo'), 'on my way');
  const first = await app.single(ann.token, reply);
  const second = await app.single(ann.token, reply);

  assert.deepEqual([second.id, second.dup], [first.id, true]);
  for (const user of [ann, bo]) await user.next(({ m }) => m?.id === first.id);
  assert.equal((await bo.messages(to('ann'))).length, 1);
});

site.test('only a member writes to a group, and a device that connects meanwhile gets all groups', {}, async (app) => {
  const token = await app.token('ann');
  const groups = ['club', 'choir', 'left', 'dismissed', 'other'];
  for (const id of groups) await app.createGroup(id, id === 'other' ? ['bo'] : ['ann', 'bo']);
  await app.call('group/quit', { groupId: 'left', userId: 'ann' });
  await app.call('group/dismiss', { groupId: 'dismissed', userId: 'bo' });
  await app.createGroup('dismissed', ['bo']);
  const write = async (id) => (await app.single(token, say(group(id), 'hello'))).code ?? 'ok';
  const expected = ['ok', 'ok', 'not_member', 'not_member', 'not_member'];

  for (const [index, id] of groups.entries()) assert.equal(await write(id), expected[index], id);

  const [ann, ...outcomes] = await Promise.all([app.connectWith(token), ...groups.map(write)]);
  assert.deepEqual(outcomes, expected);
  for (const id of ['club', 'choir']) {
    await app.publish('bo', group(id), `news of the ${id}`);
    await ann.next(({ m }) => m?.content.content === `news of the ${id}`);
  }
});

site.test('a single request replaces no session, and leaves presence as it is', {}, async (app) => {
  const token = await app.token('ann');
  const bo = await app.connect('bo');
  await bo.ok({ t: 'watch', users: ['ann'] });
  const presence = () => bo.frames.filter(({ t }) => t === 'presence').map(({ online }) => online);

  await app.single(token, BADGE);
  await bo.ok({ t: 'watch', users: ['ann'] });
  assert.deepEqual(presence(), []);

  const phone = await app.connectWith(token, { device: 'phone' });
  await app.single(token, site.service.subscribe().frame({ device: 'phone' }));
  await phone.ok({ t: 'ping' });
  phone.device.close();
  await until(() => presence().length === 2, 'ann has come and gone');
  assert.deepEqual(presence(), [true, false]);
});

site.test('registrations without a device replace no others', {}, async (app) => {
  const token = await app.token('ann');
  const subscriptions = [site.service.subscribe(), site.service.subscribe()];
  for (const subscription of subscriptions) await app.single(token, subscription.frame());
  assert.equal(await refusal(app, token, { t: 'push_unregister' }), '400 bad_frame');

  await app.publish('bo', to('ann'), 'hello');
  for (const subscription of subscriptions) assert.equal((await subscription.next()).body, 'hello');
});

site.test('sensitive words and before_send apply', [{}, { hooks: ['before_send'] }], async (app, checked) => {
  await app.call('sensitiveword/add', { word: 'darn', replaceWord: '***' });
  const token = await app.token('ann');
  const isReplaced = async () => (await app.single(token, say(to('bo'), 'darn'))).content?.content === '***';
  await until(isReplaced, 'the answer has the changed text');

  await checked.single(await checked.token('ann'), say(to('bo'), 'is this fine?'));
  assert.match(JSON.stringify(site.receiver.requests), /is this fine/);
});

site.test('a token that hello refuses makes no request', {}, async (app) => {
  const [signedOut, banned] = [await app.sign('ann'), await app.sign('bo')];
  await post(app.node, 'sign-out', { token: signedOut });
  await app.call('user/block', { userId: 'bo', minute: 60 });
  const expired = await app.sign('cy', { iat: seconds() - 20, exp: seconds() - 10 });

  assert.equal(await refusal(app, 'nonsense', BADGE), '401 bad_token');
  assert.equal(await refusal(app, signedOut, BADGE), '401 token_expired');
  assert.equal(await refusal(app, banned, BADGE), '403 banned');
  assert.equal(await refusal(app, expired, BADGE), '401 token_expired');
  assert.equal(await refusal(app, expired, { t: 'push_unregister', all: true }), '401 token_expired');
});

site.test(
  'single requests and sessions share their limits',
  { ...PUBLIC, 'rules.sends_per_minute': 2 },
  async (app) => {
    const [ann] = await app.users('ann', 'bo');
    await ann.say(to('bo'), 'one');
    assert.equal((await app.single(ann.token, say(to('bo'), 'two'))).status, 200);
    assert.equal(await refusal(app, ann.token, say(to('bo'), 'three')), '429 rate_limited');

    const burst = await Promise.all(Array.from({ length: 200 }, () => refusal(app, ann.token, { t: 'blocks' })));
    assert.ok(burst.includes('429 rate_limited'));
  },
);

site.test('a bad request gets an error that names it', {}, async (app) => {
  const token = await app.token('ann');
  const error = async (frame) => (await app.single(token, frame)).msg;

  assert.equal(await error([BADGE, BADGE]), 'the body must be one frame');
  assert.equal(await error({ t: 'room_join', target: 'show' }), 'room_join needs a session');
  assert.match(await error(say(to('bo'), 'hi', { id: randomUUID() })), /^id is not a ULID \(26 characters/);
  assert.equal(await refusal(app, token, { ...BADGE, filler: 'x'.repeat(270_000) }), '413 too_large');
});

site.test('only allowed pages can make single requests', {}, async (app) => {
  const authorization = `Bearer ${await app.token('ann')}`;
  const from = (origin, options) =>
    fetch(`${app.node.url}/v1/request`, { headers: { origin, authorization }, ...options });
  const badge = { method: 'POST', body: JSON.stringify(BADGE) };

  const preflight = await from(PAGE, { method: 'OPTIONS' });
  assert.match(preflight.headers.get('access-control-allow-headers'), /authorization/);
  assert.equal((await from(PAGE, badge)).headers.get('access-control-allow-origin'), PAGE);
  assert.equal((await (await from('https://other.example', badge)).json()).code, 'origin_not_allowed');
});

site.test('a disabled app refuses single requests, and a sign-out that would not last', {}, async (app) => {
  const token = await app.token('ann');
  await app.operate('apps.set', { settings: { disabled: true } });
  await until(async () => (await refusal(app, token, BADGE)) === '401 bad_token', 'the request is refused');
  assert.equal((await post(app.node, 'sign-out', { token })).code, 'not_allowed');
});

// This test ends the node, so it is the last one.
site.test('a draining node refuses single requests', {}, async (app) => {
  // The drain lasts while this session is open.
  const { token } = await app.connect('ann');
  const drained = app.node.command('drain');
  await until(async () => (await refusal(app, token, BADGE)) === '503 busy', 'the request is refused');
  assert.match((await app.single(token, BADGE)).msg, /shutting down/);

  app.disconnect();
  await drained;
});
