/** Registrations, and what the answers of a Web Push service do to them. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { statusOf } from '../support/admin.js';
import { Device } from '../support/frame-client.js';
import { runCommand } from '../support/node-process.js';
import { environment } from '../support/real-node.js';
import { call } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { PushService, absent, expectOutcome, register, say, startNodes } from './support/push.js';

let cluster, node, service;

before(async () => {
  service = await PushService.start();
  cluster = await startNodes(['one'], { delay: '0.1' });
  node = cluster.nodes.get('one');
});

after(async () => {
  service.stop();
  await cluster.stop();
});

async function hongyan(...words) {
  const { code, text } = await runCommand([...words, '--admin-listen', new URL(node.admin).host], environment);
  return { code, output: text };
}

test('invalid registrations are refused with the name of their field', async () => {
  const device = await Device.connect(node, 'ann');
  const subscription = service.subscribe();
  const { port } = new URL(service.url);
  for (const [more, start] of [
    [{ service: 'pigeon' }, 'service'],
    [{ endpoint: '' }, 'endpoint'],
    [{ endpoint: `${subscription.endpoint}\r\nX: y` }, 'endpoint'],
    [{ endpoint: subscription.endpoint + 'x'.repeat(2048) }, 'endpoint'],
    [{ endpoint: `http://localhost:${port}/a` }, 'endpoint'],
    [{ endpoint: `https://localhost:${port}/a` }, 'endpoint'],
    [{ endpoint: `https://[::ffff:127.0.0.1]:${port}/a` }, 'endpoint'],
    [{ endpoint: `http://ann@127.0.0.1:${port}/a` }, 'endpoint'],
    [{ endpoint: `ftp://127.0.0.1:${port}/a` }, 'endpoint'],
    [{ p256dh: Buffer.alloc(65, 4).toString('base64url') }, 'p256dh'],
    [{ auth: 'AAAA' }, 'auth'],
    [{ key: subscription.frame().p256dh }, 'key'],
    [{ url: 'x'.repeat(513) }, 'url'],
  ]) {
    const { code, msg } = await device.ask(subscription.frame(more));
    assert.ok(code === 'bad_frame' && msg.startsWith(start), `${JSON.stringify(more)}: ${code} ${msg}`);
  }
  assert.equal((await device.ask({ t: 'push_register', service: 'apns', token: 'ab' })).code, 'not_supported');
  device.close();
});

/** A name for loopback other than `localhost`, which is refused without being resolved. */
const alias = [...readFileSync('/etc/hosts', 'utf8').matchAll(/^(?:127\.0\.0\.1|::1)\s+([^#\n]+)/gm)]
  .flatMap(([, names]) => names.trim().split(/\s+/))
  .find((name) => name !== 'localhost');

test(
  'a name that resolves to loopback is not contacted',
  { skip: !alias && '/etc/hosts has no other name for loopback' },
  async () => {
    await absent(node, service, 'bo', { endpoint: `https://${alias}:${new URL(service.url).port}/a` });
    const refused = await hongyan('push', 'test', '--user', 'bo');
    assert.equal(refused.code, 1);
    assert.match(refused.output, /does not have a public address/);
  },
);

test('a redirect is not followed', async () => {
  const cy = await absent(node, service, 'cy');
  cy.answers = [[307, { location: `${service.url}/elsewhere` }]];
  await expectOutcome(node, 'failed', () => say(node, 'ann', 'cy', 'hello'));
  assert.deepEqual([cy.requests.length, service.strays], [1, 0]);
});

test('a registration needs no request number, and repeating it writes nothing', async () => {
  const [device, subscription] = [await Device.connect(node, 'di'), service.subscribe()];
  device.send(subscription.frame({ auth: subscription.auth.toString('base64') }));
  await until(() => device.frames.some(({ t }) => t === 'ok'));
  const { items } = await statusOf(node);
  await device.ok(subscription.frame({ key: (await device.ok({ t: 'push_key' })).key }));
  // The reader can store its position in between.
  assert.ok((await statusOf(node)).items <= items + 1);
  device.close();
});

test('a registration ends with its removal, another user, a newer one, or revoked tokens', async () => {
  const shared = await absent(node, service, 'ed');
  await register(node, 'fay', shared.frame());
  await expectOutcome(node, 'unregistered', () => say(node, 'ann', 'ed', 'for ed'));
  await say(node, 'ann', 'fay', 'for fay');
  assert.equal((await shared.next()).body, 'for fay');
  await register(node, 'fay', { t: 'push_unregister', endpoint: shared.endpoint });
  await expectOutcome(node, 'unregistered', () => say(node, 'ann', 'fay', 'logged out'));
  await expectOutcome(node, 'unregistered', () => say(node, 'ann', 'ed', 'still not for ed'));
  await register(node, 'fay', shared.frame());
  const newer = await absent(node, service, 'fay');
  await say(node, 'ann', 'fay', 'newer');
  assert.equal((await newer.next()).body, 'newer');
  await call(node, 'user/token/expire', { userId: 'fay', time: Date.now() });
  await expectOutcome(node, 'unregistered', () => say(node, 'ann', 'fay', 'revoked'));
  assert.equal(shared.requests.length + newer.requests.length, 0);
});

test('a user has at most 20 registrations', async () => {
  for (let n = 0; n < 20; n += 1) await absent(node, service, 'gil', {}, { device: `device-${n}` });
  const device = await Device.connect(node, 'gil');
  assert.equal((await device.ask(service.subscribe().frame())).code, 'full');
  await device.ok({ t: 'push_unregister', all: true });
  await device.ok(service.subscribe().frame());
  device.close();
});

test('a dead registration is removed, and its device is told', async () => {
  const hal = await absent(node, service, 'hal');
  hal.answers = [[410]];
  await expectOutcome(node, 'gone', () => say(node, 'ann', 'hal', 'one'));
  await expectOutcome(node, 'unregistered', () => say(node, 'ann', 'hal', 'two'));
  const device = await Device.connect(node, 'hal');
  await until(() => device.frames.some(({ t }) => t === 'push_ended'));
  assert.deepEqual(
    device.frames.find(({ t }) => t === 'push_ended'),
    { t: 'push_ended', service: 'webpush', endpoint: hal.endpoint },
  );
  await device.ok({ t: 'push_unregister', endpoint: hal.endpoint });
  device.close();
  const later = await Device.connect(node, 'hal');
  await later.ok({ t: 'unread' });
  later.close();
  assert.deepEqual([hal.requests.length, later.frames.filter(({ t }) => t === 'push_ended')], [1, []]);
});

test('a retry is not sent after the message was recalled', async () => {
  const max = await absent(node, service, 'max');
  max.answers = [[503]];
  const answer = max.hold();
  await expectOutcome(node, 'recalled', async () => {
    const [{ messageUID, sentTime }] = (await say(node, 'ann', 'max', 'oops')).messageUIDs;
    await max.next();
    await call(node, 'message/recall', {
      fromUserId: 'ann',
      targetId: 'max',
      conversationType: 1,
      messageUID,
      sentTime,
    });
    answer();
  });
  assert.equal(max.requests.length, 0);
});

test('a retry is not sent after a ban, or to a device that has turned previews off', async () => {
  const changes = {
    banned: () => call(node, 'user/block', { userId: 'retry-banned', minute: 60 }),
    unregistered: (device, tab) => tab.ok(device.frame({ preview: false })),
  };
  for (const [outcome, change] of Object.entries(changes)) {
    const device = await absent(node, service, `retry-${outcome}`);
    const tab = await Device.connect(node, `retry-${outcome}`);
    await tab.ok({ t: 'visibility', visible: false });
    device.answers = [[503]];
    const answer = device.hold();
    await expectOutcome(node, outcome, async () => {
      await say(node, 'ann', `retry-${outcome}`, 'private');
      await device.next();
      await change(device, tab);
      answer();
    });
    tab.close();
    assert.equal(device.requests.length, 0);
  }
});

// One after the other: a service that hangs delays each batch of messages by up to a second.
describe('failures', () => {
  test('a retry waits for Retry-After, and shows the newest message', async () => {
    const ida = await absent(node, service, 'ida');
    ida.answers = [[429, { 'retry-after': '3' }], [500]];
    await say(node, 'ann', 'ida', 'one');
    const first = await ida.next();
    await say(node, 'ann', 'ida', 'two');
    const [second, third] = [await ida.next(), await ida.next()];
    assert.ok(second.received - first.received >= 2990);
    assert.equal(third.body, 'two');
  });

  test('a service that hangs does not hold back others', async () => {
    const slow = await PushService.start();
    const [jo, kim] = [await absent(node, slow, 'jo'), await absent(node, service, 'kim')];
    jo.answers = Array(500).fill('hang');
    await Promise.all(Array.from({ length: 150 }, (_, n) => say(node, `sender-${n}`, 'jo', 'hello')));
    await until(async () => jo.requests.length > 0 && (await statusOf(node)).push.waiting > 100);
    await say(node, 'ann', 'kim', 'hello');
    await kim.next();
    assert.ok((await statusOf(node)).push.waiting > 100);
    slow.stop();
  });
});

test('operators see answers and failures, but no endpoint', async () => {
  const lee = await absent(node, service, 'lee');
  assert.deepEqual(await hongyan('push', 'test', '--user', 'lee'), {
    code: 0,
    output: 'webpush on phone: 201 Created\n',
  });
  assert.equal((await lee.next()).body, 'This is a test notification.');
  assert.match((await hongyan('push', 'test', '--user', 'nobody')).output, /nobody has no push registration/);
  for (const user of ['x1', 'x2', 'x3']) {
    (await absent(node, service, user)).answers = [[403]];
    assert.match((await hongyan('push', 'test', '--user', user)).output, /403 Forbidden/);
  }
  const { output } = await hongyan('status');
  assert.match(output, /Push through webpush: \d+ of \d+ requests have failed/);
  assert.match(output, /push notifications through webpush fail/);
  assert.doesNotMatch(output + node.output, /\/push\/[0-9a-f]{24}/);
});
