/** The SDK's native push registrations and single requests, with a real node and a gateway on loopback. */

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, before, describe, test } from 'node:test';
import { endPush, pushUser, readNotification, singleRequest } from '../../sdk/js/hongyan.js';
import { RegistrationStore } from '../../sdk/js/push/memory.js';
import { memoryStorage, Store } from '../../sdk/js/storage.js';
import { settled } from '../support/admin.js';
import { binary } from '../support/node-process.js';
import { RealNode } from '../support/real-node.js';
import { client } from '../support/sdk-client.js';
import { KEY, SECRET, call } from '../support/server-api.js';
import { jwt } from '../support/signing.js';
import { until } from '../support/wait.js';
import { TestWebSocket } from '../support/websocket.js';
import { say } from './support/push.js';

const SHOP = { key: 'shop', secret: 'not-a-secret-but-long-enough-to-sign-tokens' };

const noNetwork = () => Promise.reject(new TypeError('fetch failed'));
const badGateway = async () => new Response('', { status: 502 });

describe('native push in the SDK', { concurrency: true }, () => {
  /** What the gateway has received. */
  const notifications = [];
  /** The device tokens that the gateway rejects. */
  const dead = new Set();
  let node;

  const gateway = createServer(async (request, response) => {
    const body = JSON.parse(Buffer.concat(await request.toArray()));
    const [{ pushkey }] = body.notification.devices;
    notifications.push({ pushkey, body });
    response.end(JSON.stringify({ rejected: dead.has(pushkey) ? [pushkey] : [] }));
  });

  before(async () => {
    await once(gateway.listen(0, '127.0.0.1'), 'listening');
    node = new RealNode(binary, {
      HONGYAN_APPS: `${KEY}:${SECRET},${SHOP.key}:${SHOP.secret}`,
      HONGYAN_PUSH_GATEWAY_URL: `http://127.0.0.1:${gateway.address().port}`,
      HONGYAN_PUSH_DELAY: '0',
    });
    await node.start();
  });

  after(async () => {
    await node.remove();
    gateway.close();
  });

  /** A phone with its storage and its device token. `start` starts its app. */
  function newPhone(t) {
    const storage = memoryStorage();
    const push = { service: 'gateway', token: randomUUID(), appId: 'com.example.chat' };
    const place = { url: node.url, storage };

    function start(options) {
      const app = client(node, { storage, keepPush: true, ...options });
      t.after(() => app.disconnect());
      return app;
    }

    async function registered(token, options) {
      const app = start(options);
      app.connect(token);
      assert.equal(await app.enablePush(push), true);
      return app;
    }

    return { push, place, start, registered };
  }

  async function newUser() {
    const id = `u${randomUUID().slice(0, 8)}`;
    return { id, token: (await call(node, 'user/getToken', { userId: id, name: id })).token };
  }

  const shopToken = (id, claims) => jwt(SHOP, id, claims);

  /** The device tokens that get a notification of a new message to a user. `app`: `SHOP`, or the default app. */
  async function notified(id, app) {
    const token = app === SHOP ? shopToken(randomUUID()) : (await newUser()).token;
    const sender = client(node);
    await sender.connect(token);

    const message = await sender.send({ kind: 1, target: id, type: 'RC:TxtMsg', content: { content: 'hi' } });
    await sender.disconnect();
    await settled(node);
    return notifications.filter(({ body }) => body.notification.event_id === message.id).map(({ pushkey }) => pushkey);
  }

  const isForgotten = (phone) => until(() => pushUser(phone.place) === null, 'nothing is remembered');

  test('a closed app is notified until it logs out after a restart', async (t) => {
    const [phone, ann] = [newPhone(t), await newUser()];
    await (await phone.registered(ann.token)).disconnect();

    assert.deepEqual(await notified(ann.id), [phone.push.token]);
    const { user, kind, unread } = readNotification(
      notifications.find(({ pushkey }) => pushkey === phone.push.token).body,
    );
    assert.deepEqual({ user, kind, unread }, { user: ann.id, kind: 1, unread: 1 });
    assert.equal(pushUser(phone.place), ann.id);

    const app = phone.start({ fetch: noNetwork });
    await app.connect(ann.token);
    assert.equal(app.pushEnabled, true);
    await app.logout();

    assert.equal(pushUser(phone.place), null);
    assert.deepEqual(await notified(ann.id), []);
  });

  test('a logout needs no session', async (t) => {
    const [phone, ann] = [newPhone(t), await newUser()];
    const app = await phone.registered(ann.token);
    await app.disconnect();
    await app.logout();

    assert.deepEqual(await notified(ann.id), []);
  });

  test('a logout leaves the session of a later `connect` alone', async (t) => {
    const [phone, ann, bo] = [newPhone(t), await newUser(), await newUser()];
    const app = await phone.registered(ann.token);
    await Promise.all([app.logout(), app.connect(bo.token)]);

    assert.deepEqual([app.state, app.user], ['connected', bo.id]);
    assert.deepEqual(await notified(ann.id), []);
  });

  test("a logout tries the registration's node, then `url`, then the remembered nodes", async (t) => {
    const [phone, ann] = [newPhone(t), await newUser()];
    await (await phone.registered(ann.token)).disconnect();

    // The mock leads `other` to the node. The key of the registration has only the host of `url`.
    const [url, other] = [`${node.url}/home`, `${node.url}/other`];
    const nodes = [{ node: 'other', url: other }];
    new Store(phone.place.storage, url).setNodes({ url, at: Date.now(), nodes });
    const tried = [];
    const onlyOther = (address, request) => {
      tried.push(address.replace('/v1/request', ''));
      return address.startsWith(other) ? fetch(`${node.url}/v1/request`, request) : noNetwork();
    };
    await endPush({ ...phone.place, url, fetch: onlyOther });

    assert.deepEqual(tried, [node.url, url, other]);
    assert.deepEqual(await notified(ann.id), []);
  });

  test('`endPush` works with an expired token', async (t) => {
    const phone = newPhone(t);
    await (await phone.registered(shopToken('bo'))).disconnect();
    assert.deepEqual(await notified('bo', SHOP), [phone.push.token]);

    const now = Math.floor(Date.now() / 1000);
    await endPush({ ...phone.place, token: shopToken('bo', { iat: now - 7200, exp: now - 3600 }) });

    assert.deepEqual(await notified('bo', SHOP), []);
  });

  for (const [cause, fetch] of Object.entries({ network: noNetwork, proxy: badGateway })) {
    test(`a logout that fails at the ${cause} is completed by the next connect`, async (t) => {
      const [phone, ann] = [newPhone(t), await newUser()];
      const app = await phone.registered(ann.token, { fetch });
      await app.disconnect();

      await assert.rejects(app.logout(), { code: 'network' });
      assert.equal(app.pushEnabled, false);
      assert.equal(pushUser(phone.place), ann.id);

      await phone.start().connect(ann.token);
      await isForgotten(phone);
      assert.deepEqual(await notified(ann.id), []);
    });
  }

  for (const occasion of ['online', 'visibilitychange', 'start']) {
    test(`a failed logout is completed without a token at the next ${occasion}`, async (t) => {
      const [phone, ann, lifecycle] = [newPhone(t), await newUser(), new EventTarget()];
      await (await phone.registered(ann.token)).disconnect();
      let send = noNetwork;
      const app = phone.start({ lifecycle, fetch: (...args) => send(...args) });
      await assert.rejects(app.logout(), { code: 'network' });

      send = fetch;
      if (occasion === 'start') phone.start();
      else lifecycle.dispatchEvent(new Event(occasion));

      await isForgotten(phone);
      assert.deepEqual(await notified(ann.id), []);
    });
  }

  test('a slow end does not end the next registration of the device', async (t) => {
    const [phone, ann] = [newPhone(t), await newUser()];
    await (await phone.registered(ann.token)).disconnect();
    let open;
    const gate = new Promise((resolve) => (open = resolve));
    const ending = endPush({ ...phone.place, fetch: (...args) => gate.then(() => fetch(...args)) });

    const app = phone.start();
    await app.connect(ann.token);
    await isForgotten(phone);
    const enabling = app.enablePush(phone.push);
    await until(() => app.pushEnabled, 'the registration has begun');
    await app.unread();
    open();

    await Promise.all([ending, enabling]);
    assert.deepEqual(await notified(ann.id), [phone.push.token]);
  });

  test('a registration that reaches the node after its end is ended again', async (t) => {
    const [phone, ann] = [newPhone(t), await newUser()];
    let release;
    class SlowSocket extends TestWebSocket {
      send(data) {
        if (data.includes('push_register')) release = () => super.send(data);
        else super.send(data);
      }
    }
    const enabling = phone.registered(ann.token, { WebSocket: SlowSocket });
    await until(() => release, 'the registration is under way');

    await endPush({ ...phone.place, token: ann.token });
    release();

    await assert.rejects(enabling, { code: 'closed' });
    assert.deepEqual(await notified(ann.id), []);
  });

  test('a logout ends a registration that is under way', async (t) => {
    const [phone, ann] = [newPhone(t), await newUser()];
    const app = phone.start();
    await app.connect(ann.token);

    const enabling = assert.rejects(app.enablePush(phone.push), { code: 'closed' });
    await new Promise(process.nextTick); // the request leaves, and no answer can arrive
    assert.equal(pushUser(phone.place), ann.id);
    await app.logout();

    await enabling;
    assert.equal(pushUser(phone.place), null);
    assert.deepEqual(await notified(ann.id), []);
  });

  test('`disablePush` cancels a registration that waits for the session', async (t) => {
    const [phone, ann] = [newPhone(t), await newUser()];
    const app = phone.start();
    app.connect(ann.token);
    const enabling = app.enablePush(phone.push);
    await app.disablePush();

    await assert.rejects(enabling, { code: 'closed' });
    assert.deepEqual(await notified(ann.id), []);
  });

  test('the connect of another user ends it, also without the right `push`', async (t) => {
    const phone = newPhone(t);
    await (await phone.registered(shopToken('cy'))).disconnect();

    await phone.start().connect(shopToken('di', { scope: {} }));
    await isForgotten(phone);

    assert.deepEqual(await notified('cy', SHOP), []);
  });

  test('the connect of a user with the same id in another app ends it', async (t) => {
    const [phone, ann] = [newPhone(t), await newUser()];
    await (await phone.registered(ann.token)).disconnect();

    await phone.start().connect(shopToken(ann.id));
    await isForgotten(phone);

    assert.deepEqual(await notified(ann.id), []);
    assert.deepEqual(await notified(ann.id, SHOP), []);
  });

  test('a new device token replaces the old one, and a refused one changes nothing', async (t) => {
    const [phone, ann] = [newPhone(t), await newUser()];
    await (await phone.registered(ann.token)).disconnect();
    const app = phone.start({ device: 'another name' });
    await app.connect(ann.token);

    await app.enablePush({ ...phone.push, token: 'new' });
    const remembered = new RegistrationStore(phone.place).read();
    await assert.rejects(app.enablePush({ service: 'gateway', token: 'lacks-app-id' }), /app_id/);
    await assert.rejects(app.enablePush({ service: 'expo', token: 'x' }), /service is "expo"/);
    await assert.rejects(app.enablePush({ service: 'fcm', token: { data: 'x' } }), /token must be/);
    assert.deepEqual(new RegistrationStore(phone.place).read(), remembered);
    assert.deepEqual(await notified(ann.id), ['new']);

    await app.logout();
    assert.deepEqual(await notified(ann.id), []);
  });

  test('a renewed token keeps it, and one with a narrower scope ends it', async (t) => {
    const phone = newPhone(t);
    const scopes = [{ private: [], push: true }, {}];
    const getToken = () => shopToken('ed', { scope: scopes.shift() });
    const app = await phone.registered(shopToken('ed', { scope: { all: true } }), { getToken });

    await app.renewToken();
    assert.deepEqual(await notified('ed', SHOP), [phone.push.token]);

    await app.renewToken();
    await isForgotten(phone);
    assert.deepEqual(await notified('ed', SHOP), []);
  });

  test('a device token that its service has given up is forgotten', async (t) => {
    const [phone, ann] = [newPhone(t), await newUser()];
    await (await phone.registered(ann.token)).disconnect();
    dead.add(phone.push.token);
    assert.deepEqual(await notified(ann.id), [phone.push.token]);

    const app = phone.start();
    const ended = once(app, 'push_ended');
    await app.connect(ann.token);

    assert.equal((await ended)[0].detail.token, phone.push.token);
    await isForgotten(phone);
    assert.deepEqual(await notified(ann.id), []);
  });

  test('a single request resolves with the answer, and rejects with the error', async () => {
    const ann = await newUser();
    const options = { url: `${node.url}/`, token: ann.token };
    await say(node, 'bo', ann.id, 'hi');

    assert.equal((await singleRequest(options, { t: 'unread' })).unread, 1);
    await assert.rejects(singleRequest(options, { t: 'ping' }), { name: 'HongyanError', code: 'not_supported' });
    await assert.rejects(singleRequest({ ...options, token: 'x' }, { t: 'unread' }), { code: 'bad_token' });
    await assert.rejects(singleRequest(options, 'unread'), { code: 'bad_frame' });
    await assert.rejects(singleRequest({ token: ann.token }, { t: 'unread' }), { code: 'no_url' });
  });
});
