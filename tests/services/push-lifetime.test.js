/** How long a registration lasts: `push_exp`, the renewal of tokens, and logouts. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after } from 'node:test';
import { job } from '../support/admin.js';
import { Site, seconds } from './support/apps.js';
import { WITH_CLOCK, asMachine, bootAhead } from './support/clock.js';
import { post } from './support/devices.js';
import { to } from './support/wire.js';

const gateway = createServer((_, response) => response.end('{"rejected":[]}'));
await once(gateway.listen(0, '127.0.0.1'), 'listening');
after(() => gateway.close());

const site = new Site({ settings: { 'push.gateway_url': `http://127.0.0.1:${gateway.address().port}` } });
const HOUR = 3600;
const DAY = 24 * HOUR;

/** A token that expires in an hour, and whose registrations last for a day. */
const sign = (app, user, claims) =>
  app.sign(user, { scope: { private: [], push: true }, push_exp: seconds() + DAY, ...claims });

/** The user's phone connects, makes these requests, and goes offline. */
async function visit(app, token, ...frames) {
  const phone = await app.connectWith(token, { device: 'phone' });
  for (const frame of frames) await phone.ok(frame);
  phone.device.close();
}

/** A user whose phone has registered. */
async function registered(app, id, claims) {
  const token = await sign(app, id, claims);
  const subscription = site.service.subscribe();
  await visit(app, token, subscription.frame());
  return { id, token, subscription };
}

/** The ids of those users to whom a message causes a notification. */
async function notified(app, ...users) {
  for (const { id } of users) await app.publish('shop', to(id), 'news');
  await site.settled();
  return users.filter(({ subscription }) => subscription.requests.splice(0).length > 0).map(({ id }) => id);
}

async function signOut(app, token) {
  assert.deepEqual(await post(app.node, 'sign-out', { token }), {});
}

site.test('push_exp is at most 90 days after iat', {}, async (app) => {
  assert.equal(await app.admission(await sign(app, 'ann', { push_exp: seconds() + 90 * DAY })), 'welcome');
  for (const wrong of [seconds() + 91 * DAY, seconds() - DAY, Date.now(), 'soon']) {
    const { code, msg } = await app.hello(await sign(app, 'ann', { push_exp: wrong }));
    assert.equal(code, 'bad_token');
    assert.match(msg, /push_exp must be/);
  }
});

site.test('a registration survives a new token, and passes to it when it is repeated', {}, async (app) => {
  const ann = await registered(app, 'ann');
  const renewed = await sign(app, 'ann');
  await visit(app, renewed);
  assert.deepEqual(await notified(app, ann), ['ann']);
  await visit(app, renewed, ann.subscription.frame());

  await signOut(app, ann.token);
  assert.deepEqual(await notified(app, ann), ['ann']);
  await signOut(app, renewed);
  assert.deepEqual(await notified(app, ann), []);
});

site.test('a token without the right push ends only the native registrations of its own device', {}, async (app) => {
  await app.call('user/getToken', { userId: 'ann', name: 'Ann' });
  const ann = await registered(app, 'ann');
  await visit(app, ann.token, { t: 'push_register', service: 'gateway', token: 'phone-of-ann', app_id: 'shop' });
  const narrow = await sign(app, 'ann', { scope: {} });
  const services = async () => {
    const { results } = await app.operate('push.test', { user: 'ann' });
    return results.map(({ service }) => service).sort();
  };

  assert.equal(await app.admission(narrow), 'welcome');
  assert.deepEqual(await services(), ['gateway', 'webpush']);
  await visit(app, narrow);
  assert.deepEqual(await services(), ['webpush']);
});

// This test sets the clock of the node, so it is the last one.
site.test(
  'an hour after exp, a user is notified unless something has ended the registration',
  {},
  async (app) => {
    const names = ['stays', 'left-early', 'left', 'unregistered', 'banned', 'revoked', 'erased'];
    const users = await Promise.all([
      ...names.map((id) => registered(app, id)),
      registered(app, 'unscoped', { scope: undefined }),
      registered(app, 'without-claim', { push_exp: undefined }),
      registered(app, 'left-without-claim', { push_exp: undefined }),
      registered(app, 'guest', { push_exp: undefined, scope: { private: [], push: true, guest: true } }),
      registered(app, 'short-claim', { push_exp: seconds() + 1.5 * HOUR }),
    ]);
    const user = (name) => users.find(({ id }) => id === name);
    for (const id of ['left-early', 'left-without-claim']) await signOut(app, user(id).token);

    await bootAhead(asMachine(app.node), 2 * HOUR);
    assert.equal(await app.admission(user('stays').token), 'token_expired');
    // The record of the early logout has to outlast the token.
    await job(app.node, 'logout_expiry').run();
    await app.node.command('purge');
    const lasting = ['stays', 'left', 'unregistered', 'banned', 'revoked', 'erased', 'unscoped', 'without-claim'];
    assert.deepEqual(await notified(app, ...users), lasting);

    for (const id of ['left', 'unscoped', 'without-claim']) await signOut(app, user(id).token);
    const { token, subscription } = user('unregistered');
    assert.equal((await app.single(token, { t: 'push_unregister', endpoint: subscription.endpoint })).status, 200);
    await app.call('user/block', { userId: 'banned', minute: 60 });
    await app.operate('users.sign-out', { user: 'revoked' });
    await app.call('user/erase', { userId: 'erased' });
    assert.deepEqual(await notified(app, ...users), ['stays']);
  },
  WITH_CLOCK,
);
