/** A device adds another one, and lists and signs out devices, on two nodes whose link can be cut. */

import assert from 'node:assert/strict';
import { createHmac, randomUUID } from 'node:crypto';
import { after, before, describe, test } from 'node:test';
import jsQR from 'jsqr';
import { levelReached, settled } from '../support/admin.js';
import { Cluster } from '../support/cluster.js';
import { open } from '../support/frame-client.js';
import { binary } from '../support/node-process.js';
import { Regions } from '../support/regions.js';
import { SECRET } from '../support/server-api.js';
import { isRecent } from '../support/time.js';
import { until } from '../support/wait.js';
import { Backend } from './support/backend.js';
import {
  PAGE,
  accept,
  add,
  confirm,
  grant,
  invite,
  list,
  offer,
  post,
  request,
  run,
  signIn,
  startProvider,
  status,
  useProvider,
} from './support/devices.js';
import { variables } from './support/files.js';
import { PushService, expectOutcome } from './support/push.js';

const expiryOf = (token) => Buffer.from(token, 'base64url').readBigUInt64BE(9);

function isSignedWith(secret, token) {
  const bytes = Buffer.from(token, 'base64url');
  return createHmac('sha256', secret)
    .update('hongyan-token')
    .update(bytes.subarray(0, -32))
    .digest()
    .equals(bytes.subarray(-32));
}

/** The same token with another expiry, in milliseconds. */
function withExpiry(token, time) {
  const signed = Buffer.from(token, 'base64url').subarray(0, -32);
  signed.writeBigUInt64BE(BigInt(time) * 1000n, 9);
  const signature = createHmac('sha256', SECRET).update('hongyan-token').update(signed).digest();
  return Buffer.concat([signed, signature]).toString('base64url');
}

async function hello(node, token) {
  const { first, close } = await open(node.url, { token });
  close();
  return first.code ?? first.t;
}

/** Paints the path with a quiet zone, and reads it with another library than the one that has drawn it. */
function scan({ size, path }) {
  const [SCALE, QUIET] = [4, 4];
  const width = (size + 2 * QUIET) * SCALE;
  const pixels = new Uint32Array(width * width).fill(0xffffffff);
  const rest = path.replaceAll(/M(\d+) (\d+)h(\d+)v1h-\3z/g, (_, x, y, length) => {
    for (let row = 0; row < SCALE; row++) {
      const start = ((Number(y) + QUIET) * SCALE + row) * width + (Number(x) + QUIET) * SCALE;
      pixels.fill(0xff000000, start, start + length * SCALE);
    }
    return '';
  });
  assert.equal(rest, '');
  return jsQR(new Uint8ClampedArray(pixels.buffer), width, width, { inversionAttempts: 'dontInvert' })?.data;
}

describe('two nodes', () => {
  const cluster = new Regions(binary);
  cluster.settings = variables({ 'tokens.lifetime': 1, 'log.filter': 'debug', 'push.allow_hosts': '127.0.0.1' });
  let east, west, backend, provider;

  before(async () => {
    provider = await startProvider();
    await cluster.start();
    [east, west] = cluster.nodes.values();
    backend = new Backend(east);
    await levelReached(east, west);
    await useProvider(east, 'test', provider);
  });

  after(async () => {
    provider.stop();
    await backend.close();
    await cluster.stop();
  });

  test('a code signs in one browser after the confirmation, whichever node gets each step', async () => {
    const [invitation, firstKey] = [await invite(east, 'ann'), randomUUID()];
    const { token } = await accept(east, invitation, firstKey);
    assert.equal((await accept(east, invitation, firstKey)).token, token);
    const { code, link, qr, expires_in: seconds } = await offer(east, token);
    assert.match(code, /^[\w-]+$/);
    assert.deepEqual([link, scan(qr), seconds], [`${PAGE}#device=${code}`, link, 120]);
    assert.deepEqual(await status(west, token, code), { state: 'open', label: '', check: '' });
    assert.equal((await confirm(west, token, code)).code, 'not_allowed');

    const keys = Array.from({ length: 20 }, () => randomUUID());
    const answers = await Promise.all(keys.map((key, i) => request([west, east][i % 2], code, key)));
    assert.equal(answers.filter((answer) => answer.code === 'code_used').length, 19);
    const winner = answers.findIndex(({ state }) => state);
    const [key, { check }] = [keys[winner], answers[winner]];
    assert.match(check, /^\d{4}$/);
    assert.deepEqual(await request(east, code, key), { state: 'waiting', userId: 'ann', name: 'ann', check });
    assert.deepEqual(await status(west, token, code), { state: 'requested', label: 'Safari, iPhone', check });
    assert.equal((await list(east, token)).devices.length, 1);

    for (const node of [west, east]) assert.deepEqual(await confirm(node, token, code), {});
    assert.equal((await request(west, code)).code, 'code_used');
    const granted = await request(west, code, key);
    assert.deepEqual([granted.state, granted.userId, await hello(west, granted.token)], ['granted', 'ann', 'welcome']);
    assert.deepEqual(await request(east, code, key), granted, 'a lost response is repeated');
    assert.equal((await status(east, token, code)).state, 'granted');
    assert.notEqual(granted.token, token);
    assert.ok(expiryOf(token) > 0n);
    assert.equal(expiryOf(granted.token), expiryOf(token));

    await until(async () => (await list(west, granted.token)).devices.length === 2, 'the other node lists both');
    const { devices, can_add: canAdd, more } = await list(west, granted.token);
    assert.deepEqual(
      devices.map(({ label, via, current }) => [label, via, current]),
      [
        ['Safari, iPhone', 'device', true],
        ['Firefox, Windows', 'invitation', false],
      ],
    );
    assert.ok(devices.every(({ created }) => isRecent(created)));
    assert.deepEqual([canAdd, more, (await list(west, token)).can_add], [false, 0, true]);
    assert.equal((await offer(west, granted.token)).code, 'not_allowed');
    for (const secret of [code.slice(8), key, token, granted.token])
      assert.ok(!(east.output + west.output).includes(secret));
  });

  test('only the login that has made an offer sees and decides it, and a refusal is final', async () => {
    const [token, second, stranger] = [await signIn(east, 'bo'), await signIn(east, 'bo'), await signIn(east, 'eve')];
    const [asked, unasked, key] = [(await offer(east, token)).code, (await offer(east, token)).code, randomUUID()];
    await request(west, asked, key);
    for (const other of [second, stranger, await backend.token('bo')]) {
      assert.deepEqual(
        [(await status(west, other, asked)).code, (await confirm(west, other, asked)).code],
        ['not_allowed', 'not_allowed'],
      );
    }
    for (const code of [asked, unasked]) {
      assert.deepEqual(await confirm(west, token, code, false), {});
      assert.equal((await confirm(east, token, code)).code, 'code_refused');
      assert.equal((await request(west, code, key)).code, 'code_refused');
      assert.equal((await status(east, token, code)).state, 'refused');
    }
    assert.deepEqual(
      (await list(east, token)).devices.map(({ via }) => via),
      ['provider', 'provider'],
    );
  });

  test('the token of a back end sees no devices and changes none', async () => {
    const [login, token] = [await signIn(east, 'cy'), await backend.token('cy')];
    const [{ id }] = (await list(east, login)).devices;
    assert.deepEqual(await list(east, token), { devices: [], more: 0, can_add: false });
    assert.equal((await offer(east, token)).code, 'not_allowed');
    assert.equal((await post(east, 'devices/sign-out', { token, id })).code, 'not_allowed');
    assert.equal(
      (await post(east, 'devices/sign-out', { token: await signIn(east, 'eve'), id })).code,
      'device_unknown',
    );
    assert.equal(await hello(east, login), 'welcome');
  });

  test('a sign-out ends the sessions and notifications of one device on all nodes', async (t) => {
    const service = await PushService.start();
    t.after(() => service.stop());
    const token = await signIn(east, 'di');
    const [lost, kept, subscription] = [await add(east, token), await add(east, token), service.subscribe()];
    const session = await open(west.url, { token: lost });
    assert.equal((await session.ask(subscription.frame())).t, 'ok');
    const { id } = (await list(east, lost)).devices.find(({ current }) => current);
    for (const node of [east, west]) assert.deepEqual(await post(node, 'devices/sign-out', { token, id }), {});
    assert.equal((await session.next(({ t: type }) => type === 'kick')).code, 'token_expired');
    await expectOutcome([east, west], 'unregistered', () => backend.send('eve', 'di', 'secret'));
    assert.deepEqual(subscription.requests, []);
    assert.equal((await list(west, lost)).code, 'token_invalid');

    await post(east, 'sign-out', { token });
    assert.equal(await hello(west, kept), 'welcome');
    assert.deepEqual(
      (await list(east, kept)).devices.map(({ current }) => current),
      [true],
    );
  });

  const endings = {
    'signed out': (userId, token) => post(west, 'sign-out', { token }),
    revoked: (userId) => backend.call('user/token/expire', { userId, time: Date.now() }),
    banned: (userId) => backend.call('user/block', { userId, minute: 5 }),
    erased: (userId) => backend.call('user/erase', { userId }),
  };
  for (const [how, end] of Object.entries(endings)) {
    test(`a first login that is ${how} before the token is collected gives none`, async () => {
      const token = await signIn(east, how);
      const collect = await grant(east, token);
      await end(how, token);
      for (const node of [west, east]) assert.equal((await collect(node)).code, 'code_refused');
      assert.equal((await offer(east, token)).code, how === 'banned' ? 'banned' : 'token_invalid');
    });
  }

  test('a device that is signed out before it collects its token gets none', async () => {
    const token = await signIn(east, 'fay');
    const collect = await grant(east, token);
    await post(east, 'devices/sign-out', { token, id: (await list(east, token)).devices[0].id });
    assert.equal((await collect()).code, 'code_refused');
  });

  test('a revocation of the first token also ends a token that was added after its time', async () => {
    const token = await signIn(east, 'gus');
    const time = (await list(east, token)).devices[0].created + 1;
    const added = await add(east, token);
    await backend.call('user/token/expire', { userId: 'gus', time });
    assert.equal(await hello(east, added), 'token_expired');
    const next = await signIn(east, 'gus');
    assert.equal(await hello(east, await add(east, next)), 'welcome');
    assert.deepEqual(
      (await list(east, next)).devices.map(({ via }) => via),
      ['device', 'provider'],
    );
  });

  test('an export has the devices, and an erasure removes them', async () => {
    const added = await add(east, await signIn(east, 'hal'));
    const exported = async () =>
      JSON.parse((await run(east, 'user', 'export', '--user', 'hal')).split('\n')[0]).settings.logins;
    assert.deepEqual(
      Object.values(await exported())
        .map(({ label }) => label)
        .sort(),
      ['Firefox, Windows', 'Safari, iPhone'],
    );
    await backend.call('user/erase', { userId: 'hal' });
    assert.equal(await exported(), undefined);
    assert.equal(await hello(east, added), 'token_expired');
  });

  test('a token that is added during the overlap of two secrets ends with the first', async () => {
    await run(east, 'app', 'create', '--key', 'blog');
    await useProvider(east, 'blog', provider);
    const token = await signIn(east, 'ivy', 'blog');
    const [, secret] = /secret\W+([\w-]{16,})/.exec(
      await run(east, 'app', 'rotate', 'blog', '--overlap', '1h', '--show-secret'),
    );
    const [added, during] = [await add(east, token), await signIn(east, 'ivy', 'blog')];
    assert.deepEqual(
      [isSignedWith(secret, during), isSignedWith(secret, added), await hello(east, added)],
      [true, false, 'welcome'],
    );
    assert.equal((await list(east, during)).devices.length, 3);
    await run(east, 'app', 'rotate', 'blog', '--overlap', '0');
    assert.equal(await hello(east, added), 'bad_token');
    const next = await signIn(east, 'ivy', 'blog');
    assert.deepEqual(
      (await list(east, next)).devices.map(({ current }) => current),
      [true],
    );
  });

  test('the limits refuse codes and added devices, but no sign-in', async () => {
    const token = await signIn(east, 'jo');
    const codes = [];
    for (let i = 0; i < 5; i++) codes.push((await offer(east, token)).code);
    assert.equal((await offer(east, token)).code, 'too_many_codes');
    await confirm(east, token, codes[0], false);
    assert.ok((await offer(east, token)).link);

    await request(east, codes[1]);
    // One at a time, because a sign-in waits only 2 s for those before it.
    for (let i = 0; i < 49; i++) await signIn(east, 'jo');
    await settled(east, west);
    assert.deepEqual(
      [(await offer(east, token)).code, (await confirm(west, token, codes[1])).code],
      ['too_many_devices', 'too_many_devices'],
    );
    const { devices } = await list(east, await signIn(east, 'jo'));
    assert.equal(devices.length, 51);
    for (const { id } of devices.slice(0, 2)) await post(east, 'devices/sign-out', { token, id });
    assert.deepEqual(await confirm(west, token, codes[1]), {});
  });

  test('bad requests are explained, and the longest address fits into a QR code', async () => {
    const token = await signIn(east, 'k'.repeat(64));
    const { code, link, qr } = await offer(east, token, `${PAGE.padEnd(511, 'x')}/`);
    assert.equal(scan(qr), link);
    for (const url of [
      '',
      'https://example.com',
      'ftp://example.com/',
      'https://example.com/#/',
      `${PAGE.padEnd(512, 'x')}/`,
    ]) {
      assert.equal((await offer(east, token, url)).code, 'bad_request', url);
    }
    for (const wrong of [
      '',
      '雁'.repeat(9),
      token,
      code.slice(0, -3),
      `00000001${code.slice(8)}`,
      code.slice(0, 8) + token,
      'A'.repeat(5000),
    ]) {
      assert.equal((await request(west, wrong)).code, 'code_invalid');
    }
    assert.equal((await request(east, code, 'short')).code, 'bad_request');
    for (const wrong of ['', code, code.slice(8)]) assert.equal((await list(east, wrong)).code, 'token_invalid');
    for (const id of ['', 'x'.repeat(5000), '0'.repeat(32)])
      assert.equal((await post(east, 'devices/sign-out', { token, id })).code, 'device_unknown');
    for (const route of ['list', 'sign-out', 'offer', 'request', 'status', 'confirm'])
      assert.equal((await post(east, `devices/${route}`, {})).code, 'bad_request');
    assert.equal((await status(east, token, code)).state, 'open');
  });

  test('a code works only where its node can be reached, and ends with that node', async () => {
    const token = await signIn(east, 'lu');
    await until(async () => (await list(west, token)).can_add, 'the other node knows the login');
    const [{ code }, key] = [await offer(west, token), randomUUID()];
    cluster.isCut = true;
    const [far, added] = await Promise.all([request(east, code), add(east, token)]);
    assert.equal(far.code, 'busy');
    assert.equal(await hello(west, added), 'welcome');
    assert.equal((await request(west, code, key)).state, 'waiting');

    await west.kill();
    cluster.isCut = false;
    await west.start();
    assert.equal((await request(west, code, key)).code, 'code_expired');
    assert.equal((await status(west, token, code)).state, 'expired');
    await until(async () => (await list(west, token)).devices.length === 2, 'both devices are listed');
  });
});

test('a login from a provider ends after 30 days, with its sessions and its added devices', async (t) => {
  const provider = await startProvider();
  const cluster = new Cluster(binary, ['east']);
  t.after(() => Promise.all([provider.stop(), cluster.stop()]));
  await cluster.start();
  const [node] = cluster.nodes.values();
  await levelReached(node);
  await useProvider(node, 'test', provider);

  const token = await signIn(node, 'ann');
  const added = await add(node, token);
  assert.ok(isRecent(Number(expiryOf(token) / 1000n) - 30 * 86_400_000));
  assert.equal(expiryOf(added), expiryOf(token));
  assert.equal(expiryOf((await accept(node, await invite(node, 'bo'))).token), 0n);

  const tokens = [token, added, await run(node, 'token', '--user', 'ann', '--app', 'test')];
  const [first, second, ofBackEnd] = await until(async () => {
    const end = Date.now() + 1500;
    const opening = tokens.map((one, n) => open(node.url, { token: withExpiry(one, end), device: `device-${n}` }));
    const sessions = await Promise.all(opening);
    t.after(() => sessions.forEach(({ close }) => close()));
    return sessions.every((session) => session.first.t === 'welcome') && sessions;
  }, 'the sessions begin before their tokens expire');

  for (const { next } of [first, second])
    assert.equal((await next((frame) => frame.t === 'kick')).code, 'token_expired');
  assert.equal((await ofBackEnd.ask({ t: 'ping' })).t, 'pong');
});
