/**
 * Invitations, sign-outs and profiles on two nodes whose link can be cut. tests/browser/chat-invitation.test.js has the
 * page.
 */

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { levelReached } from '../support/admin.js';
import { open } from '../support/frame-client.js';
import { binary, runCommand } from '../support/node-process.js';
import { environment } from '../support/real-node.js';
import { Regions } from '../support/regions.js';
import { until } from '../support/wait.js';
import { Backend } from './support/backend.js';
import { accept, post } from './support/devices.js';
import { PNG, variables } from './support/files.js';
import { Machine } from './support/machine.js';

const cluster = new Regions(binary);
cluster.settings = variables({ 'files.retention': (4 / 86_400).toFixed(6), 'log.filter': 'debug' });
let east, west, backend;

before(async () => {
  await cluster.start();
  [east, west] = cluster.nodes.values();
  backend = new Backend(east);
  await levelReached(east, west);
});

after(async () => {
  await backend.close();
  await cluster.stop();
});

const run = (...words) => runCommand([...words, '--data', east.data, '--listen', new URL(east.url).host], environment);

async function invite(user, ...more) {
  const { code, out, err } = await run('invite', '--user', user, ...more);
  assert.equal(code, 0, err);
  return out.trim().split('#invite=')[1];
}

async function hello(node, token) {
  const { first, close } = await open(node.url, { token });
  close();
  return first;
}

test('an invitation is read any number of times, and used once among all nodes', async () => {
  const { out } = await run('invite', '--user', 'ann', '--name', '安 & Ann', '--url', 'https://Example.com/im/');
  const [, invitation] = /^https:\/\/example.com\/im\/#invite=([\w-]+)$/.exec(out.trim());
  for (const node of [east, west])
    await until(async () => (await post(node, 'sign-in/invitation', { invitation })).name === '安 & Ann', 'the name');
  assert.equal((await hello(east, invitation)).code, 'bad_token');

  const keys = Array.from({ length: 20 }, () => randomUUID());
  const answers = await Promise.all(keys.map((key, i) => accept([east, west][i % 2], invitation, key)));
  assert.equal(answers.filter(({ code }) => code === 'invitation_used').length, 19);
  const winner = answers.findIndex(({ token }) => token);
  const { token } = answers[winner];
  assert.equal((await hello(west, token)).name, '安 & Ann');
  for (const node of [east, west])
    assert.equal((await accept(node, invitation, keys[winner])).token, token, 'a lost response is repeated');
  assert.equal((await accept(east, token)).code, 'invitation_invalid');
  for (const secret of [invitation, token]) assert.ok(!(east.output + west.output).includes(secret));
});

test('a sign-out ends the sessions of one token on all nodes, also after a restart', async () => {
  const [invitation, key] = [await invite('bo'), randomUUID()];
  const [{ token }, other] = [await accept(east, invitation, key), await accept(west, await invite('bo'))];
  const [session, second] = [
    await open(west.url, { token }),
    await open(west.url, { token: other.token, device: 'other' }),
  ];
  const files = async (one) =>
    (await fetch(`${west.url}/v1/files`, { headers: { authorization: `Bearer ${one}` } })).status;
  assert.equal(await files(token), 200);
  assert.deepEqual(await post(east, 'sign-out', { token }), {});
  assert.equal((await session.next(({ t }) => t === 'kick')).code, 'token_expired');
  assert.equal((await second.ask({ t: 'profile' })).name, 'bo');
  second.close();
  assert.deepEqual([await files(token), await files(other.token)], [401, 200]);
  assert.equal((await accept(east, invitation, key)).code, 'invitation_used');
  await west.kill();
  await west.start();
  for (const node of [east, west])
    assert.deepEqual(
      [(await hello(node, token)).code, (await hello(node, other.token)).t],
      ['token_expired', 'welcome'],
    );
  await cluster.linked();
});

test('invitations expire, and end with a ban, a deactivation or an erasure', async () => {
  const brief = await invite('cy', '--expires', '1s');
  await until(
    async () => (await post(east, 'sign-in/invitation', { invitation: brief })).code === 'invitation_expired',
    'the expiry',
  );
  assert.equal((await accept(west, brief)).code, 'invitation_expired');
  const invitation = await invite('cy');
  await backend.call('user/block', { userId: 'cy', minute: 5 });
  assert.equal((await accept(east, invitation)).code, 'banned');
  await backend.call('user/unblock', { userId: 'cy' });
  assert.equal((await accept(east, invitation)).userId, 'cy', 'the refusal has not used it');

  const [di, ed] = [await invite('di'), await invite('ed')];
  await backend.call('user/deactivate', { userId: 'di' });
  await backend.call('user/delusers', { userId: 'ed' });
  assert.deepEqual(
    [(await accept(east, di)).code, (await accept(east, ed)).code],
    ['deactivated', 'invitation_invalid'],
  );
  assert.match((await run('invite', '--user', 'di')).err, /is deactivated/);
  assert.equal((await accept(east, await invite('ed'))).userId, 'ed');
});

test('bad arguments and requests are explained', async () => {
  for (const [flag, value] of [
    ['--expires', '91d'],
    ['--expires', '0'],
    ['--url', 'example.com'],
    ['--name', '雁'.repeat(43)],
    ['--name', ' '],
    ['--app', 'none'],
  ]) {
    const { code, out, err } = await run('invite', '--user', 'fay', flag, value);
    assert.deepEqual([code, out, err.includes(flag)], [2, '', true], err);
  }
  const invitation = await invite('fay');
  for (const text of ['', '雁', invitation.slice(0, -3), 'A'.repeat(5000)])
    assert.equal((await accept(east, text)).code, 'invitation_invalid');
  for (const body of [null, { invitation: 1 }, { invitation }])
    assert.equal((await post(east, 'sign-in/accept', body)).code, 'bad_request');
  assert.equal((await post(east, 'sign-in/begin', { app: 'test', redirect_uri: east.url })).code, 'not_configured');
  assert.equal((await post(east, 'sign-in/finish', { flow: 'x', state: 'y', code: 'z' })).code, 'sign_in_expired');
  assert.deepEqual(await post(east, 'sign-out', { token: 'x' }), {});
});

test('users change name and picture where the app allows it, and the picture does not expire', async () => {
  const [gus, hal] = [await backend.connect('gus'), await backend.connect('hal')];
  assert.deepEqual(await gus.profile(), { name: 'gus', portrait: '', editable: [] });
  for (const change of [{ name: 'Gus' }, { portrait: '' }])
    await assert.rejects(gus.setProfile(change), { code: 'not_allowed' });
  const file = join(cluster.directory, 'app.toml');
  writeFileSync(file, '[[apps]]\nkey = "test"\nprofile = { name = true, portrait = true }\n');
  assert.equal((await run('app', 'update', 'test', '--file', file)).code, 0);

  const upload = async (one, bytes = PNG) => (await one.upload(new Blob([bytes]), { name: 'face.png' })).url;
  const portrait = await upload(gus);
  const changed = await gus.setProfile({
    name: ' 古斯 ',
    portrait: portrait.replace(east.url, 'https://elsewhere.example'),
  });
  assert.deepEqual(changed, { name: '古斯', portrait, editable: ['name', 'portrait'] });
  assert.deepEqual((await hal.users(['gus'])).get('gus'), { id: 'gus', name: '古斯', portrait });
  const later = await upload(hal);
  for (const link of [later, 'https://elsewhere.example/face.png', await upload(gus, '<svg/>')])
    await assert.rejects(gus.setProfile({ portrait: link }), { code: 'bad_frame' });
  await assert.rejects(gus.setProfile({ portrait: await upload(gus, Buffer.concat([PNG, Buffer.alloc(2 << 20)])) }), {
    code: 'too_large',
  });
  for (const name of ['', 'a\nb', '雁'.repeat(43)])
    await assert.rejects(gus.setProfile({ name }), { code: 'bad_frame' });
  await backend.call('sensitiveword/add', { word: 'admin' });
  await assert.rejects(gus.setProfile({ name: 'The admin' }), { code: 'sensitive_word' });

  const status = async (url) => (await fetch(url, { method: 'HEAD' })).status;
  await until(async () => (await status(later)) === 410, 'a later file has expired');
  assert.deepEqual([await status(portrait), await status(portrait.replace(east.url, west.url))], [200, 200]);
  assert.deepEqual(await gus.setProfile({ portrait: '' }), { ...changed, portrait: '' });
  assert.equal(await status(portrait), 410);
});

test('while the link is cut, an invitation works once on each side', async () => {
  const invitation = await invite('ivy');
  cluster.isCut = true;
  const answers = await Promise.all([east, west].map((node) => accept(node, invitation)));
  assert.deepEqual(
    answers.map(({ userId }) => userId),
    ['ivy', 'ivy'],
  );
  for (const node of [east, west]) assert.equal((await accept(node, invitation)).code, 'invitation_used');
});

test('check names the wrong settings of a provider, and never the secret', async (t) => {
  const machine = await Machine.create(t);
  const valid = { issuer: `"${machine.url}"`, client_id: '"chat"', client_secret: '"73519846"', allow: '["*"]' };
  for (const [change, expected] of [
    [{ issuer: '"ftp://127.0.0.1"' }, /apps.oidc.issuer.*must be a URL/],
    [{ issuer: `"${machine.url}/.well-known/openid-configuration"` }, /without \/.well-known\//],
    [{ client_id: '""' }, /apps.oidc.client_id/],
    [{ client_secret: '73519846' }, /client_secret must be a string/],
    [{ client_secrte: '"73519846"' }, /did you mean client_secret/],
    [{ allow: '[]' }, /apps.oidc.allow.*who may sign in/],
    [{ allow: '["email=*example.com"]' }, /apps.oidc.allow/],
    [{ scopes: '"profile email"' }, /apps.oidc.scopes.*must be a list of single words/],
    [{}, /sign-in of the app test: .*cannot connect/],
  ]) {
    const lines = Object.entries({ ...valid, ...change })
      .map(([key, value]) => `${key} = ${value}`)
      .join('\n');
    machine.configure('', `[[apps]]\nkey = "test"\nsecret = "not-a-secret-but-a-test"\n[apps.oidc]\n${lines}`);
    const { code, text } = await machine.run('check');
    assert.match(text, expected);
    assert.ok(code > 0 && !text.includes('73519846'), text);
  }
});
