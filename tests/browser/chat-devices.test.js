/** A second device in the chat page, and what an open page learns without a reload. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { inspect, publish, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { DESK, Person, PHONE } from './support/person.js';
import { until } from '../support/wait.js';

useChatPage();

/** Accepts an invitation whose link has taken the full stop of its sentence along. */
async function invited(user, device = DESK) {
  const person = await Person.arrive(user, device);
  await person.page.goto('about:blank');
  await person.page.goto(`${Person.server.command('invite', '--user', user, '--name', user.toUpperCase())}。`);
  await person.page.getByRole('button', { name: 'Accept the invitation' }).click();
  await person.page.locator('#chat').waitFor();
  return person;
}

/** Opens the link of a new code in another browser, until both devices show the number. */
async function offer(first, device) {
  const answer = first.page.waitForResponse('**/v1/devices/offer');
  await first.page.getByRole('button', { name: 'Add a device' }).click();
  const { link } = await (await answer).json();
  await first.page.getByRole('img', { name: 'QR code for the new device' }).waitFor();
  await inspect(first, 'device-code');
  const second = await Person.arrive('the new device', device);
  await second.page.goto('about:blank');
  await second.page.goto(link);
  await second.page.getByRole('button', { name: 'Log in on this device' }).click();
  const numbers = await Promise.all([first, second].map(({ page }) => page.locator('.check:visible').textContent()));
  assert.match(numbers[0], /^\d{4}$/);
  assert.equal(numbers[1], numbers[0]);
  return second;
}

describe('devices in the chat page', () => {
  it('are added after a confirmation on the first one, listed, and logged out', async () => {
    const ann = await invited('ann');
    await ann.page.locator('#settings').click();
    await ann.page.getByRole('menuitem', { name: 'Devices' }).click();
    const stranger = await offer(ann, DESK);
    await ann.page.getByRole('button', { name: 'Refuse' }).click();
    await stranger.page.getByText('The login was cancelled on the other device.').waitFor();

    const phone = await offer(ann, PHONE);
    await inspect(ann, 'device-request');
    await inspect(phone, 'device-waiting-phone');
    await ann.page.getByRole('button', { name: 'Allow' }).click();
    await phone.page.locator('#me-name', { hasText: 'ANN' }).waitFor();
    assert.equal(new URL(phone.page.url()).hash, '');
    await ann.page.getByRole('button', { name: 'Done' }).click();
    await ann.page.getByText('From another device').waitFor();
    await inspect(ann, 'devices');

    await ann.page
      .getByRole('dialog')
      .getByRole('button', { name: /^Log out ./ })
      .click();
    await ann.page.locator('.question').getByRole('button', { name: 'Log out' }).click();
    await phone.page.getByText('Your login has ended. Add this device again').waitFor();
    await ann.page.getByText('From another device').waitFor({ state: 'detached' });
    await ann.leave();
  });
});

describe('an open chat page', () => {
  it('still shows a text that waits for the network after a reload, and sends it once', async () => {
    const bo = await invited('bo', { ...DESK, serviceWorkers: 'allow' });
    await publish('cy', 'bo', 'RC:TxtMsg', { content: 'hello' });
    await bo.open('cy');
    await bo.message('hello').waitFor();
    await bo.page.evaluate('navigator.serviceWorker.ready');
    await Person.server.kill();
    await bo.say('written offline');
    await bo.page.reload();
    await bo.marked('written offline', 'Sending');
    await Person.server.up();
    await bo.page.evaluate("dispatchEvent(new Event('online'))");
    await bo.marked('written offline', 'Sent');
    assert.deepEqual(await bo.texts(), ['hello', 'written offline']);
  });

  it('shows a new name, and drops an erased user', async () => {
    await Promise.all([Person.server.token('ed', 'Ed'), Person.server.token('flo', 'Flo')]);
    const di = await Person.arrive('Di', DESK);
    await di.page.clock.install();
    await di.page.reload();
    await di.enter();
    await Promise.all(['ed', 'flo'].map((from) => publish(from, 'di', 'RC:TxtMsg', { content: `from ${from}` })));
    await di.item('Flo').waitFor();
    await di.item('Ed').waitFor();
    await Person.server.api('user/refresh', { userId: 'ed', name: 'Edward' });
    await Person.server.api('user/deactivate', { userId: 'flo' });
    await di.page.clock.fastForward(15_000);
    await di.item('Edward').waitFor();
    await di.page.getByText('from flo').waitFor({ state: 'detached' });
    await di.leave();
  });

  it('notifies from the background without Web Push, until the chat is read', async () => {
    const gus = await Person.arrive('Gus', { ...DESK, permissions: ['notifications'], serviceWorkers: 'allow' });
    const { page } = gus;
    await gus.context.addInitScript(() => {
      delete window.PushManager;
      window.shown = new Set();
      window.Notification = class extends Notification {
        constructor(...parameters) {
          window.shown.add(super(...parameters));
        }

        close() {
          window.shown.delete(this);
        }
      };
    });
    await page.reload();
    await gus.enter();
    await page.locator('#ask').getByRole('button', { name: 'Turn on' }).click();
    await page.getByText('Notifications are on while this page is open.').waitFor();
    await page.evaluate('document.hasFocus = () => false');
    await publish('hal', 'gus', 'RC:TxtMsg', { content: 'Are you there?' });
    const shown = () => page.evaluate('[...shown].map(({ title, body }) => `${title}: ${body}`).join()');
    assert.equal(await until(shown, 'a notification'), 'hal: Are you there?');
    await page.evaluate('delete document.hasFocus; [...shown][0].onclick()');
    await gus.message('Are you there?').waitFor();
    await until(async () => (await page.title()) === 'Hongyan' && !(await shown()), 'the chat is read');
    await gus.leave();
  });

  it('tells a browser that is too old', async () => {
    const ida = await Person.arrive('Ida', { ...DESK, serviceWorkers: 'block' });
    assert.equal(await ida.page.getByText('This browser is too old').isVisible(), false);
    // An old browser does not know the unit.
    await ida.page.route(/\/(page\.css|app\.js)$/, async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, body: (await response.text()).replace('(width: 1lh)', '(width: 1unknown)') });
    });
    await ida.page.reload();
    await ida.page.getByText('This browser is too old').waitFor();
    assert.equal(await ida.page.locator('#login').isVisible(), false);
  });
});
