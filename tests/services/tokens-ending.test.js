/**
 * What ends a JWT: its `exp`, a logout, a ban, an erasure and a new secret. The tests wait for the clock, so they run
 * at the same time.
 */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { until } from '../support/wait.js';
import { Site, room, seconds } from './support/apps.js';
import { post } from './support/devices.js';
import { PNG, request } from './support/files.js';
import { vendorUpload } from './support/rights/topics.js';
import { to } from './support/wire.js';

const site = new Site();
const VIEWER = { rooms: { show: 'read' } };
/** Seconds for which a short token is valid: enough to connect with it on a busy machine. */
const SHORT = 10;

/** Expects that `hello` fails with this code, and a route with this status. */
async function assertRefused(app, token, code, status = 401) {
  assert.equal(await app.admission(token), code);
  assert.equal((await request(app.node, token, 'GET', '/v1/files')).status, status);
}

/** Waits until the back end can sign in this user again, which a revocation prevents for a few seconds. */
async function signedInAgain(app, user) {
  await until(async () => (await app.admission(await app.sign(user))) === 'welcome', 'a new token works');
  // The revocation can still cover another token of the same second.
  const last = seconds();
  await until(() => seconds() > last, 'the next second');
}

/** The texts of the notifications that a message to `user` causes. */
async function notified(app, user, subscription) {
  await app.publish('shop', to(user), 'news');
  await site.settled();
  return subscription.requests.splice(0).map((sent) => subscription.open(sent).body);
}

describe('the end of a JWT', { concurrency: true }, () => {
  site.test(
    "at exp, the session of each JWT ends with its upload tokens, and so does a guest's registration",
    {},
    async (app) => {
      const scope = { private: [], push: true, uploads: true };
      const early = await request(app.node, await app.sign('ann', { scope }), 'POST', '/v1/uploads/token');
      assert.equal((await vendorUpload(app.node, early.token, 'early', PNG)).status, 200);

      const exp = seconds() + SHORT;
      const short = (user, claims) => app.sign(user, { exp, ...claims });
      const [scoped, full, subscription, lasting, upload, fullUpload] = await Promise.all([
        short('ann', { scope }).then((token) => app.connectWith(token)),
        short('bo').then((token) => app.connectWith(token)),
        short('cy', { scope: { ...scope, guest: true } }).then((token) => app.subscribe(token)),
        short('di', { scope }).then((token) => app.subscribe(token)),
        short('ann', { scope }).then((token) => request(app.node, token, 'POST', '/v1/uploads/token')),
        short('bo').then((token) => request(app.node, token, 'POST', '/v1/uploads/token')),
      ]);
      assert.deepEqual([upload.expires, fullUpload.expires], [exp * 1000, exp * 1000]);

      assert.equal(await scoped.kicked(), 'token_expired');
      assert.equal(await full.kicked(), 'token_expired');
      await until(() => seconds() >= exp, 'the time has passed for this process, too');
      await assertRefused(app, scoped.token, 'token_expired');
      assert.equal((await vendorUpload(app.node, upload.token, 'late', PNG)).status, 401);
      assert.deepEqual(await notified(app, 'cy', subscription), []);
      assert.deepEqual(await notified(app, 'di', lasting), ['news']);

      await (await app.connectWith(await app.sign('bo'))).say(to('ann'), 'back again');
      const renewed = await app.scoped('ann', scope);
      assert.equal((await renewed.messages(to('bo'))).length, 1);
    },
  );

  site.test('a logout ends one token, and a login in the same second works', {}, async (app) => {
    const times = { iat: seconds(), exp: seconds() + 600 };
    const sign = () => app.sign('ann', { ...times, scope: { private: [], push: true } });
    const [laptop, phone] = [await app.connectWith(await sign()), await app.connectWith(await sign())];
    const subscription = site.service.subscribe();
    await laptop.ok(subscription.frame());

    assert.deepEqual(await post(app.node, 'sign-out', { token: laptop.token }), {});
    assert.equal(await laptop.kicked(), 'token_expired');
    await assertRefused(app, laptop.token, 'token_expired');
    assert.equal(await app.admission(await sign()), 'welcome');
    await phone.ok({ t: 'ping' });

    phone.device.close();
    assert.deepEqual(await notified(app, 'ann', subscription), []);
  });

  site.test('a revocation covers a token from a clock that is ahead, and later tokens work', {}, async (app) => {
    const tokens = [await app.sign('ann'), await app.sign('ann', { iat: seconds() + 4, scope: VIEWER })];
    for (const token of tokens) assert.equal(await app.admission(token), 'welcome');

    await app.operate('users.sign-out', { user: 'ann' });
    assert.equal(await app.admission(await app.token('ann')), 'welcome');
    await signedInAgain(app, 'ann');
    for (const token of tokens) await assertRefused(app, token, 'token_expired');
  });

  site.test('a revocation ends the session of a JWT, but not that of user/getToken', {}, async (app) => {
    const ordinary = await app.connect('ann');
    const signed = await app.connectWith(await app.sign('ann'));
    await app.call('user/token/expire', { userId: 'ann', time: Date.now() + 1 });

    assert.equal(await signed.kicked(), 'token_expired');
    await ordinary.ok({ t: 'ping' });
  });

  site.test('a ban ends the session of a viewer who was never registered', {}, async (app) => {
    const viewer = await app.scoped('viewer', VIEWER);
    await app.call('user/block', { userId: 'viewer', minute: 60 });

    assert.equal(await viewer.kicked(), 'banned');
    await assertRefused(app, await app.sign('viewer'), 'banned', 403);

    await app.call('user/unblock', { userId: 'viewer' });
    assert.equal(await app.admission(viewer.token), 'welcome');
  });

  site.test('no JWT lets a removed user in', {}, async (app) => {
    const ann = await app.connectWith(await app.sign('ann'));
    await app.operate('users.remove', { user: 'ann' });

    await ann.kicked();

    // For a few seconds, the revocation that comes with the removal refuses new tokens, too.
    let answer;
    const isNoLongerRevoked = async () => (answer = await app.admission(await app.sign('ann'))) !== 'token_expired';
    await until(isNoLongerRevoked, 'the revocation no longer applies');
    assert.equal(answer, 'banned');
  });

  site.test('after an erasure, an old token does not bring back the user or the name', {}, async (app) => {
    const ann = await app.connectWith(await app.sign('ann', { name: 'Ann Smith' }));
    const viewer = await app.scoped('viewer', VIEWER, { name: 'Vic Smith' });
    for (const userId of ['ann', 'viewer']) await app.call('user/erase', { userId });

    for (const erased of [ann, viewer]) {
      await erased.kicked();
      await assertRefused(app, erased.token, 'token_expired');
    }
    assert.deepEqual(await (await app.connect('bo')).names(['ann', 'viewer']), []);

    await signedInAgain(app, 'ann');
    assert.equal(await app.admission(ann.token), 'token_expired');
    assert.equal((await app.hello(await app.sign('ann'))).name, '');
  });

  site.test('a new secret ends the tokens of the old one after the overlap', {}, async (app) => {
    const viewer = await app.scoped('viewer', VIEWER);
    const { secret } = await app.operate('apps.rotate', { overlap: 3600 });
    assert.equal(await app.admission(viewer.token), 'welcome');
    assert.equal(await app.admission(await app.sign('viewer', {}, { secret })), 'welcome');

    await app.operate('apps.rotate', { overlap: 0 });
    assert.equal(await viewer.kicked(), 'bad_token');
    await assertRefused(app, viewer.token, 'bad_token');
  });

  site.test('the session of a moderator ends when its token is revoked', {}, async (app) => {
    await app.createRoom('show');
    await app.register('mo');
    const moderator = await app.scoped('mo', { rooms: { show: 'moderate' } });
    const ban = { t: 'ban', ...room('show'), user: 'eve' };
    await moderator.ok(ban);

    await app.call('user/token/expire', { userId: 'mo', time: Date.now() });
    assert.equal(await moderator.kicked(), 'token_expired');
  });
});
