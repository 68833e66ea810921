/** Logins to the chat page with a token or an invitation. */

import { DESK, Person } from './person.js';

export async function enter(page, token) {
  await page.getByLabel('Access token').fill(token);
  await page.keyboard.press('Enter');
  await page.locator('#chat').waitFor();
}

export async function logIn(name, device = DESK) {
  const person = await Person.arrive(name, { ...device, serviceWorkers: 'allow' });
  await enter(person.page, await Person.server.token(name));
  return person;
}

/** Accepts an invitation whose link has taken the full stop of its sentence along. */
export async function invited(user, device = DESK) {
  const person = await Person.arrive(user, device);
  await person.page.goto('about:blank');
  await person.page.goto(`${Person.server.command('invite', '--user', user, '--name', user.toUpperCase())}。`);
  await person.page.getByRole('button', { name: 'Accept the invitation' }).click();
  await person.page.locator('#chat').waitFor();
  return person;
}
