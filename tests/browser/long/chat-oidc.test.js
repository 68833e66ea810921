/** Sign-in with OpenID Connect: refusals, codes, keys, settings, and `hongyan check`. */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { open } from '../../support/frame-client.js';
import { until } from '../../support/wait.js';
import { inspect } from '../support/chat-page.js';
import { it } from '../support/it.js';
import {
  begin,
  configure,
  east,
  member,
  post,
  provider,
  run,
  useProvider,
  viaProvider,
  west,
} from '../support/oidc.js';
import { Person, PHONE } from '../support/person.js';

useProvider();

/** Returns the welcome of the new token, or the code of the refusal. */
async function signIn(account, claims = provider.accounts[account]) {
  provider.accounts[account] = claims;
  const { url, flow, ...refusal } = await begin();
  assert.ok(url, JSON.stringify(refusal));
  const { token, code } = await post(east, 'finish', { flow, ...(await provider.authorize(url, account)) });
  if (!token) return code;
  const { first, close } = await open(east.url, { token });
  close();
  return first;
}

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
    await provider.newKey();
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
