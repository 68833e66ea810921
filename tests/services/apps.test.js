import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { Cluster } from '../support/cluster.js';
import { binary } from '../support/node-process.js';
import { text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { Backend } from './support/backend.js';
import { withPlainBlocks } from './support/tables.js';

const cluster = new Cluster(binary, ['east', 'west']);
const backends = [];
let east, west;

before(async () => {
  await cluster.start();
  [east, west] = cluster.nodes.values();
});

after(async () => {
  await Promise.all(backends.map((one) => one.close()));
  await cluster.stop();
});

async function app(node, ...words) {
  const { code, out, err } = await node.command('app', ...words);
  assert.equal(code, 0, err);
  return out;
}

const secretIn = (output) => /App secret +(\S+)/.exec(output)[1];

function backend(node, key, secret) {
  backends.push(new Backend(node, `${key}:${secret}`));
  return backends.at(-1);
}

const code = async (one) => (await one.try('user/checkOnline', { userId: 'ann' })).code;
const problems = async (node) =>
  (await (await fetch(`${node.admin}/status`)).json()).problems.filter((line) => line.includes(' app '));

function file(name, content) {
  writeFileSync(join(cluster.directory, name), content);
  return join(cluster.directory, name);
}

test('an app is created, changed and disabled at any node', async () => {
  const secret = secretIn(await app(east, 'create', '--key', 'shop', '--name', 'Shop', '--show-secret'));
  const shop = backend(west, 'shop', secret);
  await until(async () => (await code(shop)) === 200);
  const ann = await shop.connect('ann');
  assert.match((await west.command('app', 'create', '--key', 'shop')).err, /already exists/);
  await shop.connect('bo', (await west.command('token', '--app', 'shop', '--user', 'bo')).out.trim());

  await app(west, 'update', 'shop', '--name', '商店');
  await until(async () => /^shop +enabled +商店$/m.test(await app(east, 'list')));
  await app(west, 'update', 'shop', '--file', file('shop.toml', '[[apps]]\nkey = "shop"\nname = "From a file"\n'));
  assert.match(await app(west, 'list', '--show-secret'), new RegExp(`^shop +enabled +${secret} +From a file$`, 'm'));
  await until(async () => (await app(east, 'list')).includes('From a file'));
  await ann.send(text('still connected'));

  await app(east, 'disable', 'shop');
  await until(() => ann.state === 'closed');
  assert.equal(await code(shop), 1006);
  await app(west, 'enable', 'shop');
  await west.kill();
  await west.start();
  assert.equal(await code(shop), 200);
  assert.deepEqual(await problems(west), []);
});

test('the settings of an app apply on all nodes', async (t) => {
  const server = createServer((request, response) => response.end('{"pass":0}')).listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const mail = backend(west, 'mail', secretIn(await app(west, 'create', '--key', 'mail', '--show-secret')));
  const ann = await mail.connect('ann');
  await until(async () => (await app(east, 'list')).includes('mail'));
  const settings = `[[apps]]\nkey = "mail"\nwebhooks.before_send = "http://127.0.0.1:${server.address().port}/"\n`;
  await app(east, 'update', 'mail', '--file', file('mail.toml', settings));
  await until(() =>
    ann.send(text('hi')).then(
      () => false,
      (error) => error.code === 'not_allowed',
    ),
  );
});

test('the old secret and its tokens are valid during the overlap only', async () => {
  const old = backend(west, 'blog', secretIn(await app(west, 'create', '--key', 'blog', '--show-secret')));
  const token = await old.token('ann');
  const early = await old.connect('ann', token);
  await until(async () => (await app(east, 'list')).includes('blog'));
  const middle = backend(west, 'blog', secretIn(await app(east, 'rotate', 'blog', '--overlap', '1h', '--show-secret')));
  await until(async () => (await code(middle)) === 200);
  assert.equal(await code(old), 200);
  await old.connect('ann', token);
  await early.send(text('hi'));

  const secret = randomBytes(12).toString('hex');
  assert.ok(
    !(await app(west, 'rotate', 'blog', '--overlap', '3s', '--secret-file', file('secret', `${secret}\n`))).includes(
      secret,
    ),
  );
  const current = backend(west, 'blog', secret);
  const late = await current.connect('bo');
  await until(() => early.state === 'closed');
  assert.deepEqual([await code(old), await code(middle), await code(current)], [1004, 1004, 200]);
  await assert.rejects(old.connect('ann', token), { code: 'bad_token' });
  await late.send(text('hi', 'ann'));
  assert.equal(late.states().filter((state) => state === 'connected').length, 1);

  await until(async () => (await code(backend(east, 'blog', secret))) === 200);
  await app(east, 'rotate', 'blog', '--overlap', '0');
  await until(() => late.state === 'closed');
  assert.ok(!east.output.includes(secret) && !west.output.includes(secret));
});

test('a change at a node that has missed a rotation and a disable does not undo them', async () => {
  const leaked = secretIn(await app(east, 'create', '--key', 'wiki', '--show-secret'));
  await until(async () => (await code(backend(west, 'wiki', leaked))) === 200);
  await west.kill();
  const secret = secretIn(await app(east, 'rotate', 'wiki', '--overlap', '0', '--show-secret'));
  await app(east, 'disable', 'wiki');
  await east.kill();
  await west.start();
  await app(west, 'update', 'wiki', '--name', 'Renamed');
  await east.start();
  for (const node of [east, west]) {
    await until(async () =>
      new RegExp(`^wiki +disabled +${secret} +Renamed$`, 'm').test(await app(node, 'list', '--show-secret')),
    );
  }
  await cluster.linked();
  await app(west, 'enable', 'wiki');
  assert.deepEqual([await code(backend(west, 'wiki', leaked)), await code(backend(west, 'wiki', secret))], [1004, 200]);
});

test('status reports configured apps that differ, until one is shared', async () => {
  const secret = secretIn(await app(east, 'create', '--key', 'game', '--local', '--show-secret'));
  for (const node of [east, west]) {
    await until(async () => /^the app game is configured on east, but not on west\./.test(await problems(node)));
  }
  assert.match((await west.command('app', 'create', '--key', 'game')).err, /already exists/);
  const own = secretIn(await app(west, 'create', '--key', 'game', '--local', '--show-secret'));
  await until(async () => /^the app game has different secrets on west and east\./.test(await problems(west)));
  const { out } = await west.command('status');
  assert.match(out, /hongyan app share game/);
  assert.ok(!out.includes(secret) && !out.includes(own));

  await app(east, 'share', 'game');
  await until(async () => (await code(backend(west, 'game', secret))) === 200);
  assert.equal(await code(backend(west, 'game', own)), 1004);
  await until(async () => [...(await problems(east)), ...(await problems(west))].length === 0);
  await app(west, 'unshare', 'game');
  assert.equal(await code(backend(west, 'game', own)), 200);
  await app(west, 'share', 'game');
});

test('changes need access to the data directory of a running node', async () => {
  const body = new URLSearchParams({ key: 'shop', change: '"unshare"' });
  for (const headers of [{}, { 'hongyan-admin-token': '' }, { 'hongyan-admin-token': '0'.repeat(32) }]) {
    assert.equal((await fetch(`${east.admin}/apps`, { method: 'POST', headers, body })).status, 403);
  }
  assert.equal(statSync(join(east.data, 'admin.json')).mode & 0o777, 0o600);
  const copy = { data: join(cluster.directory, 'copy'), admin: east.admin, command: east.command };
  mkdirSync(copy.data);
  cpSync(join(east.data, 'admin.json'), join(copy.data, 'admin.json'));
  for (const [node, words, message] of [
    [copy, ['disable', 'shop'], /no node .* is running in the data directory/],
    [east, ['disable', 'nothing'], /no app with this key/],
    [east, ['rotate', 'shop', '--secret-file', file('short', 'short')], /secret must be 8 to 128/],
    [east, ['rotate', 'shop', '--overlap', 'soon'], /whole number/],
    [east, ['update', 'shop', '--name', 'x'.repeat(65)], /name must be at most 64/],
    [
      east,
      ['update', 'shop', '--file', file('other.toml', '[[apps]]\nkey = "other"\n')],
      /no \[\[apps\]\] with this key/,
    ],
  ]) {
    const result = await node.command('app', ...words);
    assert.notEqual(result.code, 0);
    assert.match(result.err, message);
  }
});

test('with a key file, the store has no secrets, and a node without the key is reported', async () => {
  const key = ['--set', `store.key_file=${file('key', randomBytes(32).toString('hex'))}`];
  await east.kill();
  await east.start(...key);
  await cluster.linked();
  const secret = secretIn(await app(east, 'create', '--key', 'bank', '--show-secret'));
  for (const node of [east, west])
    await until(async () => /^west cannot decrypt the app bank\./.test(await problems(node)));
  const files = readdirSync(west.data, { recursive: true })
    .map((name) => join(west.data, name))
    .filter((path) => statSync(path).isFile());
  const stored = Buffer.concat(files.map((path) => withPlainBlocks(readFileSync(path))));
  assert.deepEqual([stored.includes('{"encrypted":'), stored.includes(secret)], [true, false]);
  assert.equal(await code(backend(west, 'bank', secret)), 1001);
  await west.kill();
  await west.start(...key);
  assert.equal(await code(backend(west, 'bank', secret)), 200);
});
