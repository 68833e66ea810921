/**
 * Links, logins and providers of the console, the limits of an app's administrator, and the token of the admin routes.
 */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { needs } from '../support/needs.js';
import { binary } from '../support/node-process.js';
import { passes, until } from '../support/wait.js';
import {
  Caller,
  Endpoint,
  OPERATOR,
  Provider,
  Site,
  adminToken,
  administrator,
  admission,
  post,
  send,
} from './support/console.js';
import { Machine } from './support/machine.js';

const CLIENT_SECRET = 'secret-of-the-console';
const RULES = ['all email=ann@example.com', 'app:test groups=Support', 'read email=*@example.com'];

const get = (url) => send(url, { method: 'GET' });

describe('in a cluster', () => {
  const site = new Site();
  const [provider, allowed, forbidden] = [new Provider(), new Endpoint(), new Endpoint()];
  /** The links and tokens that must not be in a log. */
  const secrets = [CLIENT_SECRET];
  let east, west, root, visitor;

  before(async () => {
    await Promise.all([provider, allowed, forbidden].map((server) => server.start()));
    [east, west] = await site.open({
      'log.filter': 'debug',
      'console.allow_hosts': `127.0.0.1:${allowed.port}`,
      'console.oidc_issuer': provider.issuer,
      'console.oidc_client_id': 'console',
      'console.oidc_client_secret': CLIENT_SECRET,
      'console.oidc_allow': RULES.join(','),
    });
    root = await administrator(east);
    visitor = new Caller(east.admin);
    secrets.push(root.token, adminToken(east));
  });

  after(async () => {
    await site.close();
    for (const server of [provider, allowed, forbidden]) server.stop();
  });

  async function newLink(fields) {
    const created = await root.call('logins.link', { name: 'guest', role: 'read', ...fields });
    secrets.push(created.link);
    return created;
  }

  const begin = () => visitor.call('sign-in.begin', { redirectUri: `${east.admin}/console/` });
  const account = (email, more) => ({ sub: email.split('@')[0], email, email_verified: true, ...more });

  test('the public address has no console without console.public', async () => {
    for (const path of ['console', 'console/', 'console/index.html', 'console/console.js'])
      assert.equal((await get(`${east.url}/${path}`)).status, 404, path);
    const { link } = await newLink();
    for (const [name, fields] of [
      ['session', {}],
      ['sign-in.options', {}],
      ['sign-in.link', { link }],
    ]) {
      assert.ok([404, 405].includes((await root.at(east.url).try(name, fields)).status), name);
    }
    assert.equal((await root.call('session')).consoleAddress, null);
    assert.match((await get(`${east.admin}/console/`)).text, /<!doctype html>/i);
    await visitor.useLink(link);
  });

  test('the command prints a link with the role that it names', async () => {
    const { url, login } = await east.commands.json('console', '--app', 'test', '--name', '安 Ann', '--expires', '2h');
    const [page, link] = url.split('#link=');
    secrets.push(link);
    assert.equal(page, `${east.admin}/console/`);
    const { id, created, expires, ...rest } = login;
    assert.deepEqual(rest, { name: '安 Ann', role: 'app', app: 'test', via: 'link', by: OPERATOR, isLink: true });
    assert.equal(expires - created, 7_200_000);
    assert.deepEqual(
      (await west.commands.rows('console', 'list')).find((one) => one.id === id),
      login,
    );
    const session = (await (await visitor.useLink(link)).call('session')).login;
    assert.deepEqual([session.name, session.role, session.app, session.isLink], ['安 Ann', 'app', 'test', false]);
    assert.equal(session.expires - session.created, 12 * 3_600_000);
    assert.ok(!(await root.call('logins.list')).logins.some((one) => one.id === id));

    assert.equal(await east.commands.fails(/7 days/, 'console', '--expires', '8d'), 2);
    assert.equal(await east.commands.fails(/role/, 'console', '--role', 'read', '--app', 'test'), 2);
    await east.commands.fails(/unknown app/, 'console', '--app', 'none');
  });

  test('a link works once, also when ten requests race over two nodes', async () => {
    for (let round = 0; round < 5; round += 1) {
      const { link } = await newLink({ name: `racer ${round}` });
      const use = (_, index) => new Caller([east, west][index % 2].admin).try('sign-in.link', { link });
      const responses = await Promise.all(Array.from({ length: 10 }, use));
      assert.deepEqual(responses.map(({ body }) => body.code ?? 'token').sort(), [
        ...Array(9).fill('link_invalid'),
        'token',
      ]);
      secrets.push(responses.find(({ status }) => status === 200).body.token);
      assert.equal((await root.call('logins.list')).logins.filter(({ name }) => name === `racer ${round}`).length, 1);
    }
  });

  test('a link expires, and can be revoked', async () => {
    const [brief, revoked] = [await newLink({ expires: 1 }), await newLink()];
    await west.commands.run('console', 'revoke', revoked.login.id);
    await until(() => Date.now() > brief.login.expires + 1, 'the link has expired');
    for (const node of [east, west]) {
      for (const { link } of [brief, revoked])
        await visitor.at(node.admin).refused('sign-in.link', { link }, 'link_invalid');
    }
    await root.refused('logins.revoke', { id: brief.login.id }, 'not_found');
  });

  test('the first rule that matches gives the role of a sign-in with OpenID Connect', async () => {
    assert.deepEqual(await visitor.call('sign-in.options'), { provider: true });
    for (const [claims, role, app] of [
      [account('ann@example.com', { groups: ['Support'] }), 'all', null],
      [account('bo@example.com', { groups: ['Sales', 'Support'] }), 'app', 'test'],
      [account('cy@example.com'), 'read', null],
    ]) {
      const callback = provider.authorize(await begin(), claims);
      const { token } = await visitor.at(west.admin).call('sign-in.finish', callback);
      secrets.push(token, callback.flow, callback.code);
      const { login } = await until(() => new Caller(east.admin, token).call('session'));
      assert.deepEqual([login.name, login.role, login.app, login.via], [claims.email, role, app, 'provider']);
      await visitor.refused('sign-in.finish', callback, 'sign_in_expired');
    }
    for (const claims of [
      account('ann@example.org'),
      account('ann@example.com', { email_verified: false }),
      { sub: 'ann@example.com' },
    ]) {
      await visitor.refused('sign-in.finish', provider.authorize(await begin(), claims), 'not_admitted');
    }
    const ann = account('ann@example.com');
    await visitor.refused(
      'sign-in.finish',
      { ...provider.authorize(await begin(), ann), flow: (await begin()).flow },
      'sign_in_expired',
    );
    await visitor.refused(
      'sign-in.finish',
      provider.authorize(await begin(), { ...ann, aud: 'chat' }),
      'provider_failed',
    );
  });

  test('without UserInfo, a sign-in fails if an earlier rule could have selected another role', async (t) => {
    provider.isUserInfoDown = true;
    t.after(() => (provider.isUserInfoDown = false));
    await visitor.refused(
      'sign-in.finish',
      provider.authorize(await begin(), account('bo@example.com')),
      'provider_failed',
    );
    const replaceable = account('cy@example.com', { groups: [] });
    await visitor.refused('sign-in.finish', provider.authorize(await begin(), replaceable), 'provider_failed');
    await visitor.call('sign-in.finish', provider.authorize(await begin(), account('ann@example.com')));
  });

  test('a sign-in fails if the provider only refers to the claim of an earlier rule', async () => {
    const finish = async (email, claim) =>
      provider.authorize(await begin(), account(email, { _claim_names: { [claim]: 'source' } }));
    await visitor.refused('sign-in.finish', await finish('bo@example.com', 'groups'), 'provider_failed');
    await visitor.call('sign-in.finish', await finish('bo@example.com', 'address'));
    await visitor.call('sign-in.finish', await finish('ann@example.com', 'groups'));
  });

  test('the sign-ins of one address do not occupy the places of others', { skip: needs('linux') }, async () => {
    const wrong = { ...provider.authorize(await begin(), account('eve@example.com')), code: 'held' };
    const release = provider.hold('held');
    const options = { headers: { 'content-type': 'application/json' }, body: JSON.stringify(wrong), from: '127.0.0.2' };
    const flood = Array.from({ length: 260 }, () => send(`${east.admin}/console/api/sign-in.finish`, options));
    await until(() => provider.held >= 32);
    await visitor.call('sign-in.finish', provider.authorize(await begin(), account('ann@example.com')));
    assert.equal(provider.held, 32);
    release();
    for (const { body } of await Promise.all(flood)) assert.equal(body.code, 'sign_in_expired');
  });

  test('the sign-in of an app does not open the console, nor that of the console the app', async () => {
    // Even with the same provider, client and secret.
    const settings = {
      'oidc.issuer': provider.issuer,
      'oidc.client_id': 'console',
      'oidc.client_secret': CLIENT_SECRET,
      'oidc.allow': ['*'],
    };
    await root.call('apps.set', { settings });
    const ann = account('ann@example.com');
    const ofUser = provider.authorize(
      await post(east, 'sign-in/begin', { app: 'test', redirect_uri: `${east.admin}/console/` }),
      ann,
    );
    await visitor.refused('sign-in.finish', ofUser, 'sign_in_expired');
    const ofAdministrator = provider.authorize(await begin(), ann);
    const crossed = await post(east, 'sign-in/finish', ofAdministrator);
    assert.deepEqual([crossed.token, typeof crossed.code], [undefined, 'string']);

    const user = await post(east, 'sign-in/finish', ofUser);
    const login = await visitor.call('sign-in.finish', ofAdministrator);
    assert.deepEqual([await admission(east, user.token), await admission(east, login.token)], ['welcome', 'bad_token']);
    await new Caller(east.admin, user.token).refused('session', {}, 'unauthorized');
  });

  const signIn = async (claims) => {
    const { token } = await visitor.call('sign-in.finish', provider.authorize(await begin(), claims));
    return new Caller(east.admin, token);
  };

  test('revoking a login ends the links and logins that are derived from it, but signing out does not', async () => {
    const [ann, sibling] = [await signIn(account('ann@example.com')), await root.admit({ name: 'Di', role: 'all' })];
    for (const leaving of [ann, await root.admit({ name: 'Bo', role: 'all' })]) {
      const child = await leaving.admit({ name: 'child', role: 'all' });
      const grandchild = await child.admit({ name: 'grandchild', role: 'all' });
      const { link } = await leaving.call('logins.link', { name: 'spare', role: 'all' });
      await child.call('sign-out');
      await grandchild.call('session');

      await root.call('logins.revoke', { id: (await leaving.call('session')).login.id });

      for (const login of [leaving, grandchild]) await login.refused('session', {}, 'unauthorized');
      await visitor.refused('sign-in.link', { link }, 'link_invalid');
    }
    for (const login of [root, sibling]) await login.call('session');
  });

  test('a node refuses the logins of a rule that it has lost', async () => {
    const [ann, cy] = [await signIn(account('ann@example.com')), await signIn(account('cy@example.com'))];
    await until(passes(() => ann.at(west.admin).call('session')));

    site.configure({ 'console.oidc_allow': RULES.slice(1).join(',') });
    await site.restart(west);

    await ann.at(west.admin).refused('session', {}, 'unauthorized');
    for (const login of [cy, root]) await login.at(west.admin).call('session');
    await ann.call('session');
  });

  test('the role app cannot change what an operator decides', async () => {
    const manager = await root.admit({ name: 'manager', role: 'app', app: 'test' });
    const { settings } = await manager.call('apps.show');
    const reserved = settings.filter(({ name }) => /^(oidc\..*|disabled|webhooks\.guarded)$/.test(name));
    assert.deepEqual(
      settings.filter(({ isEditable }) => !isEditable),
      reserved,
    );
    for (const { name, default: value } of reserved) {
      for (const given of [value, null])
        await manager.refused('apps.set', { settings: { name: 'Changed', [name]: given } }, 'forbidden');
    }
    for (const nested of [
      { oidc: { allow: ['*'] } },
      { webhooks: { guarded: [] } },
      { secret: 'a-secret-of-my-choice' },
      { key: 'other' },
    ]) {
      await manager.refused('apps.set', { settings: nested }, 'invalid');
    }
    assert.deepEqual((await manager.call('apps.show')).settings, settings);
  });

  test('the webhooks of the role app pass the address guard when they are set, and in each request', async () => {
    const manager = await root.admit({ name: 'manager', role: 'app', app: 'test' });
    const hooks = ['messages', 'presence', 'rooms', 'before_send'];
    for (const hook of hooks) {
      for (const host of ['http://127.0.0.1', 'https://127.0.0.1', 'https://localhost']) {
        const settings = { [`webhooks.${hook}`]: `${host}:${forbidden.port}/${hook}` };
        assert.match(await manager.refused('apps.set', { settings }, 'address_refused'), /console\.allow_hosts/);
      }
    }
    const shown = await manager.call('apps.set', {
      settings: { ...allowed.settings(...hooks), 'webhooks.server_messages': true },
    });
    assert.deepEqual(shown.settings.find(({ name }) => name === 'webhooks.guarded').value.sort(), [...hooks].sort());
    for (const webhook of hooks) assert.equal((await manager.call('webhooks.test', { webhook })).error, null);
    assert.deepEqual(
      allowed.requests.map(({ hook }) => hook),
      hooks,
    );

    site.configure({ 'console.allow_hosts': '' });
    for (const node of [east, west]) await site.restart(node);
    for (const webhook of hooks)
      assert.match((await manager.call('webhooks.test', { webhook })).error, /public|private|https|allowed/);
    await east.backend.send('ann', 'bo', 'guarded');
    const errorAt = async (node) =>
      (await manager.at(node.admin).call('apps.show')).webhooks.find(({ webhook }) => webhook === 'messages')?.error;
    await until(
      passes(async () => assert.match(`${await errorAt(east)} ${await errorAt(west)}`, /public|private|https|allowed/)),
    );
    assert.deepEqual([allowed.requests.length, forbidden.requests.length], [hooks.length, 0]);

    await root.call('apps.set', { settings: forbidden.settings('presence') });
    assert.equal(
      (await manager.call('webhooks.test', { webhook: 'presence' })).error,
      null,
      'the URL of an operator is not guarded',
    );
    await manager.refused(
      'apps.set',
      { settings: { 'webhooks.headers': { 'X-Original-URL': '/admin' } } },
      'address_refused',
    );
  });

  test('a login works on every node until it is revoked, ended or expired, also across a restart', async () => {
    const admit = (name) => root.admit({ name, role: 'read' });
    const [kept, revoked, missed, left] = [
      await admit('kept'),
      await admit('revoked'),
      await admit('missed'),
      await admit('left'),
    ];
    const { link } = await newLink();
    await visitor.useLink(link);
    secrets.push(kept.token, revoked.token);
    const idOf = async (login) => (await until(() => login.at(west.admin).call('session'))).login.id;
    const missedId = await idOf(missed);
    await root.at(west.admin).call('logins.revoke', { id: await idOf(revoked) });
    await left.call('sign-out');
    await west.kill();
    await root.call('logins.revoke', { id: missedId });
    site.configure({ 'console.login_time': 1 });
    await west.start();
    await site.linked();
    const brief = await visitor.at(west.admin).useLink((await newLink()).link);
    for (const node of [east, west]) {
      await kept.at(node.admin).call('session');
      for (const login of [revoked, missed, left]) await login.at(node.admin).refused('session', {}, 'unauthorized');
      await visitor.at(node.admin).refused('sign-in.link', { link }, 'link_invalid');
      await until(passes(() => brief.at(node.admin).refused('session', {}, 'unauthorized')));
    }
    await west.commands.run('console', 'revoke', '--all');
    assert.deepEqual(await west.commands.rows('console', 'list'), []);
    await until(passes(() => root.refused('session', {}, 'unauthorized')));
  });

  test('no link or token is in a log', async () => {
    const logs = east.output + west.output + (await east.commands.run('audit', '--json'));
    assert.deepEqual(
      secrets.filter((secret) => logs.includes(secret)),
      [],
    );
    assert.doesNotMatch(logs, /#link=/);
  });
});

describe('on one machine', () => {
  /** Starts a node with these lines in its configuration. */
  async function start(t, lines) {
    const machine = await Machine.create(t);
    machine.configure(lines);
    await machine.start();
    machine.adminUrl = `http://127.0.0.1:${machine.admin}`;
    await until(passes(() => machine.succeeds('console')));
    return machine;
  }

  test('the console works below the sub-path of the public address', async (t) => {
    const machine = await start(t, 'console.public = true\nmesh.public_url = "https://example.com/a/im"');
    const [page, link] = (await machine.succeeds('console')).split('#link=');
    assert.equal(page, 'https://example.com/a/im/console/');
    const base = `${machine.url}/a/im`;
    assert.equal(new URL((await get(`${base}/console`)).headers.location, `${base}/console`).href, `${base}/console/`);
    for (const path of ['', 'console.js', 'console.css'])
      assert.equal((await get(`${base}/console/${path}`)).status, 200, path);
    const { token } = await new Caller(base).useLink(link);
    const session = await new Caller(base, token, { origin: 'https://example.com' }).call('session');
    assert.deepEqual(
      [session.address, session.consoleAddress, session.isAddressConfigured],
      ['https://example.com/a/im', page, true],
    );
    await new Caller(base, token, { origin: 'https://example.com:8443' }).refused('session', {}, 'forbidden');
    await new Caller(base).refused('session', {}, 'unauthorized');
    assert.deepEqual(await new Caller(base).call('sign-in.options'), { provider: false });

    await machine.stop();
    await machine.start('--set', 'console.public=false');
    assert.equal((await get(`${base}/console/`)).status, 404);
    assert.ok([404, 405].includes((await new Caller(base, token).try('session')).status));
  });

  test('each route that changes something needs the token, and the commands find it', async (t) => {
    const machine = await start(t, '');
    const id = '01ARZ3NDEKTSV4RRFFQ69G5FAV';
    const copy = machine.path('copy');
    const routes = [
      `backup?directory=${copy}`,
      'forget?nodes=lost',
      'drain',
      'push/test?app=test&user=ann',
      ...['retry', 'discard'].map((verb) => `webhooks/${verb}?app=test&id=${id}`),
    ];
    for (const route of routes) {
      for (const headers of [{}, { 'hongyan-admin-token': 'f'.repeat(64) }, { 'hongyan-admin-token': '' }]) {
        assert.equal((await send(`${machine.adminUrl}/${route}`, { headers })).status, 403, route);
      }
    }
    assert.equal(existsSync(copy), false);
    for (const route of ['healthz', 'readyz', 'metrics', 'status', 'webhooks'])
      assert.equal((await get(`${machine.adminUrl}/${route}`)).status, 200, route);

    await machine.succeeds('backup', copy);
    assert.equal(existsSync(copy), true);
    for (const [words, answer] of [
      [['forget', 'lost'], /no cluster|lost/],
      [['push', 'test', '--user', 'ann'], /regist/],
      [['webhooks', 'retry', '--app', 'test', id], /set aside/],
      [['webhooks', 'discard', '--app', 'test', id], /set aside/],
    ]) {
      const { text } = await machine.run(...words);
      assert.match(text, answer);
      assert.doesNotMatch(text, /403|needs access/);
    }

    // Without a configuration, the command learns the data directory from the node.
    await promisify(execFile)(binary, ['drain', '--admin-listen', `127.0.0.1:${machine.admin}`]);
    assert.equal(await machine.ended, 0);
  });
});
