/** Sign-in with OpenID Connect: a real provider, and two nodes. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { Cluster } from '../../sdk/js/test/support/cluster.js';
import { environment } from '../../sdk/js/test/support/real-node.js';
import { open } from '../services/support/frames.js';
import { launch } from './support/browser.js';
import { inspect, storageAfterRestart } from './support/chat-page.js';
import { it } from './support/it.js';
import { DESK, Person, PHONE } from './support/person.js';
import { IdentityProvider } from './support/provider.js';
import { binary } from './support/server.js';
import { until } from '../support/wait.js';

const cluster = new Cluster(binary, ['east', 'west']);
cluster.settings = { HONGYAN_LOG: 'debug', HONGYAN_GROUPS_SAMPLE: 'false' };
let east, west, provider;
let versions = 0;

before(async () => {
  await cluster.start();
  [east, west] = cluster.nodes.values();
  // With this name, the nodes do not offer their login by name.
  Person.server = { origin: `http://chat.localhost:${east.port}` };
  provider = await IdentityProvider.start([`${Person.server.origin}/`, `${east.url}/`]);
  Person.browser = await launch();
  await until(async () => (await (await fetch(`${east.admin}/status`)).json()).level >= 2, 'feature level 2');
});

after(async () => {
  await Person.browser?.close();
  await provider?.down();
  await cluster.stop();
});

function run(...words) {
  const flags = ['--data', join(cluster.directory, 'east'), '--listen', '127.0.0.1:0', '--admin-listen', 'off'];
  return new Promise((done) => {
    execFile(binary, [...words, ...flags], { env: environment }, (error, out, err) =>
      done({ failed: Boolean(error), text: out + err }),
    );
  });
}

/** Replaces the app's settings on both nodes. */
async function configure(changes = {}, profile = '{}') {
  const oidc = {
    issuer: provider.issuer,
    client_id: 'chat',
    client_secret: provider.secret,
    label: `Team ${++versions}`,
    allow: ['email=*@example.com'],
    ...changes,
  };
  const lines = Object.entries(oidc).map(([key, value]) => `${key} = ${JSON.stringify(value)}`);
  const file = join(cluster.directory, 'app.toml');
  writeFileSync(file, ['[[apps]]', 'key = "test"', `profile = ${profile}`, '[apps.oidc]', ...lines].join('\n'));
  const { failed, text } = await run('app', 'update', 'test', '--file', file);
  assert.ok(!failed, text);
  await until(
    async () => (await (await fetch(`${west.url}/v1/mode`)).json()).providers[0]?.label === oidc.label,
    'the other node has the settings',
  );
}

const post = async (node, path, body) =>
  (await fetch(`${node.url}/v1/sign-in/${path}`, { method: 'POST', body: JSON.stringify(body) })).json();
const begin = () => post(east, 'begin', { app: 'test', redirect_uri: `${east.url}/` });
const member = (name, more) => ({ name, email: `${name}@Example.com`, email_verified: true, ...more });

/** Returns the welcome of the new token, or the code of the refusal. */
async function signIn(account, claims = provider.accounts[account]) {
  provider.accounts[account] = claims;
  const { url, flow } = await begin();
  const { token, code } = await post(east, 'finish', { flow, ...(await provider.authorize(url, account)) });
  if (!token) return code;
  const { first, close } = await open(east.url, { token });
  close();
  return first;
}

/** Clicks the page's button, and answers the provider's form. */
async function viaProvider(page, account, button = 'Continue') {
  await page.locator('#login-providers button').press('Enter');
  await page.getByLabel('Account').fill(account);
  await page.getByRole('button', { name: button }).press('Enter');
}

it('a person signs in although another node gets the callback, stays signed in, and is asked again after a logout', async () => {
  await configure();
  provider.accounts.ann = member('Ann', { picture: `${east.url}/icon-192.png` });
  const ann = await Person.arrive('Ann', { ...DESK, serviceWorkers: 'block' });
  await ann.page.route('**/v1/sign-in/finish', async (route) => {
    await route.fulfill({ json: await post(west, 'finish', route.request().postDataJSON()) });
  });
  await ann.page.getByRole('button', { name: 'Log in with Team' }).waitFor();
  await inspect(ann, 'provider-desk');
  await viaProvider(ann.page, 'ann');
  await ann.page.locator('#chat').waitFor();
  assert.equal(ann.page.url(), `${Person.server.origin}/`);

  const restarted = await Person.browser.newContext({ storageState: await storageAfterRestart(ann.context) });
  const tab = await restarted.newPage();
  await tab.goto(Person.server.origin);
  await tab.locator('#me-name', { hasText: 'Ann' }).waitFor();
  await tab.locator('#me-avatar img').waitFor();

  await ann.page.locator('#logout').click();
  await tab.getByText('Your login has ended. Please log in again.').waitFor();
  await restarted.close();
  await ann.page.locator('#login-providers button').press('Enter');
  await ann.page.getByLabel('Account').waitFor();
  await ann.page.goBack();
  await ann.page.getByRole('button', { name: 'Use an access token' }).click();
  await inspect(ann, 'provider-and-token-desk');
  await ann.leave();
});

it('the page explains a refusal, a foreign callback and a provider that is down', async () => {
  await configure({ label: '企业微信' });
  provider.accounts.eve = { email: 'eve@elsewhere.example', email_verified: true };
  const eve = await Person.arrive('Eve', { ...PHONE, locale: 'zh-CN', colorScheme: 'dark', serviceWorkers: 'allow' });
  const error = (text) => eve.page.locator('#login-error', { hasText: text }).waitFor();
  await viaProvider(eve.page, '', 'Deny');
  await error('登录已取消');
  await viaProvider(eve.page, 'eve');
  await error('没有访问权限');
  await inspect(eve, 'not-admitted-zh-dark-phone');
  await eve.page.goto(
    `${Person.server.origin}/?${new URLSearchParams(await provider.authorize((await begin()).url, 'ann'))}`,
  );
  await error('其他浏览器');

  await provider.down();
  try {
    await until(async () => (await begin()).code === 'provider_unreachable', 'the node notices');
    await eve.page.locator('#login-providers button').tap();
    await error('无法连接认证服务');
  } finally {
    await provider.up();
  }
  await until(async () => (await begin()).url, 'the provider is back');
  await eve.context.close();
});

it('a code works once, and only with the flow that has asked for it', async () => {
  const [own, other] = [await begin(), await begin()];
  const callback = await provider.authorize(own.url, 'ann');
  const state = new URL(other.url).searchParams.get('state');
  for (const wrong of [{ flow: other.flow }, { flow: other.flow, state }, { iss: east.url }]) {
    assert.equal((await post(west, 'finish', { flow: own.flow, ...callback, ...wrong })).code, 'sign_in_expired');
  }
  assert.equal((await post(west, 'finish', { flow: own.flow, ...callback })).userId, 'ann');
  assert.equal((await post(east, 'finish', { flow: own.flow, ...callback })).code, 'sign_in_expired');
  assert.ok(!(east.output + west.output).includes(callback.code));

  const changed = await begin();
  const url = new URL(changed.url);
  url.searchParams.set('nonce', 'another');
  assert.equal(
    (await post(east, 'finish', { flow: changed.flow, ...(await provider.authorize(url, 'ann')) })).code,
    'provider_failed',
  );
});

it('a new key of the provider is accepted at once', async () => {
  for (let i = 0; i < 2; i++) {
    provider.newKey();
    assert.equal((await signIn('ann')).user, 'ann');
  }
});

it('the settings select who signs in, and the claims for id, name and picture', async () => {
  await configure({ allow: ['email=*@example.com', 'groups=chat', 'realm_access.roles=staff'] });
  for (const claims of [
    {},
    member('x', { email_verified: false }),
    member('x', { email: 'x@notexample.com' }),
    { groups: ['chatter'] },
  ]) {
    assert.equal(await signIn('x', claims), 'not_admitted');
  }
  assert.equal((await signIn('bo', { groups: ['a', 'chat'], preferred_username: 'Bo' })).name, 'Bo');
  assert.equal((await signIn('bo', member('Bo Li'))).name, 'Bo Li');
  const long = await signIn('s'.repeat(200), {
    realm_access: { roles: ['staff'] },
    name: '雁'.repeat(50),
    picture: 'data:,',
  });
  assert.deepEqual(
    [long.user, long.name, long.portrait],
    [createHash('sha256').update('s'.repeat(200)).digest('hex'), `${'雁'.repeat(41)}…`, ''],
  );

  await configure({ user_claim: 'email', register: false }, '{ name = true }');
  assert.equal(await signIn('cy', member('Cy')), 'not_admitted');
  await east.api('user/getToken', { userId: 'cy@example.com', name: 'Own name' });
  const { user, name } = await signIn('cy');
  assert.deepEqual([user, name], ['cy@example.com', 'Own name']);
});

it('banned and deactivated users are refused, and an erased one begins anew', async () => {
  await configure();
  assert.equal((await signIn('di', member('Di'))).t, 'welcome');
  await east.api('user/block', { userId: 'di', minute: '5' });
  assert.equal(await signIn('di'), 'banned');
  await east.api('user/unblock', { userId: 'di' });
  await east.api('user/delusers', { userId: 'di' });
  assert.equal((await signIn('di')).name, 'Di');
  await east.api('user/deactivate', { userId: 'di' });
  assert.equal(await signIn('di'), 'deactivated');
});

it('check tries the provider, and no output has the secret', async () => {
  let all = (await run('app', 'list', '--show-secret')).text;
  for (const [changes, expected] of [
    [{}, /is reachable and does not refuse the client/],
    [{ issuer: `${provider.issuer}/` }, /oidc.issuer must be exactly the provider's/],
    [{ issuer: `${provider.issuer}/realm` }, /no OpenID Connect provider at oidc.issuer/],
    [{ client_secret: `${provider.secret}x` }, /refuses oidc.client_id or oidc.client_secret/],
  ]) {
    await configure(changes);
    const { failed, text } = await run('check');
    assert.match(text, expected);
    assert.equal(failed, Object.keys(changes).length > 0);
    all += text;
  }
  assert.equal(await signIn('ann'), 'provider_failed');
  await until(() => east.output.includes('refuses oidc.client_id'), 'the log says why');
  assert.ok(!(all + east.output + west.output).includes(provider.secret.slice(0, 36)));
});
