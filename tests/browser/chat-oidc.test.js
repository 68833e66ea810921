/** Sign-in with OpenID Connect: a real provider, and two nodes. */

import assert from 'node:assert/strict';
import { inspect, storageAfterRestart } from './support/chat-page.js';
import { it } from './support/it.js';
import { configure, post, useProvider, viaProvider, west } from './support/oidc.js';
import { DESK, Person } from './support/person.js';

useProvider();

it('a person signs in although another node gets the callback, stays signed in, and is asked again after a logout', async () => {
  await configure();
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
