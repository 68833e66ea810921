/** A second device in the chat page. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { inspect, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { invited } from './support/logins.js';
import { DESK, Person, PHONE } from './support/person.js';

useChatPage();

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
