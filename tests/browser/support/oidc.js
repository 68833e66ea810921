/** Two nodes whose app lets people sign in with a real OpenID Connect provider. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { levelReached } from '../../support/admin.js';
import { Cluster } from '../../support/cluster.js';
import { runCommand } from '../../support/node-process.js';
import { environment } from '../../support/real-node.js';
import { until } from '../../support/wait.js';
import { launch } from './browser.js';
import { Person } from './person.js';
import { IdentityProvider } from './provider.js';
import { binary } from './server.js';

const cluster = new Cluster(binary, ['east', 'west']);
cluster.settings = { HONGYAN_LOG: 'debug', HONGYAN_GROUPS_SAMPLE: 'false' };
export let east, west, provider;
let versions = 0;

/** Starts the nodes, the provider and a browser for the tests of a file. */
export function useProvider() {
  before(async () => {
    await cluster.start();
    [east, west] = cluster.nodes.values();
    // With this name, the nodes do not offer their login by name.
    Person.server = { origin: `http://chat.localhost:${east.port}` };
    provider = await IdentityProvider.start([`${Person.server.origin}/`, `${east.url}/`]);
    provider.accounts.ann = member('Ann', { picture: `${east.url}/icon-192.png` });
    Person.browser = await launch();
    await levelReached(east);
  });

  after(async () => {
    await Person.browser?.close();
    await provider?.down();
    await cluster.stop();
  });
}

export async function run(...words) {
  const flags = ['--data', east.data, '--listen', '127.0.0.1:0', '--admin-listen', 'off'];
  const { code, text } = await runCommand([...words, ...flags], environment);
  return { failed: code !== 0, text };
}

/** Replaces the app's settings on both nodes. */
export async function configure(changes = {}, profile = '{}') {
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

export const post = async (node, path, body) =>
  (await fetch(`${node.url}/v1/sign-in/${path}`, { method: 'POST', body: JSON.stringify(body) })).json();
export const begin = () => post(east, 'begin', { app: 'test', redirect_uri: `${east.url}/` });
export const member = (name, more) => ({ name, email: `${name}@Example.com`, email_verified: true, ...more });

/** Clicks the page's button, and answers the provider's form. */
export async function viaProvider(page, account, button = 'Continue') {
  await page.locator('#login-providers button').press('Enter');
  await page.getByLabel('Account').fill(account);
  await page.getByRole('button', { name: button }).press('Enter');
}
