/** A node without the login by name, and people who follow its invitations. */

import { after, before } from 'node:test';
import { Machine } from '../../services/support/machine.js';
import { launch } from './browser.js';
import { DESK, Person } from './person.js';

const APP = '[[apps]]\nkey = "test"\nsecret = "not-a-secret-but-a-test"\nprofile = { name = true, portrait = true }';

/** Starts `Person.browser` before the tests of a file, and ends it afterwards. */
export function useBrowser() {
  before(async () => {
    Person.browser = await launch(['--ignore-certificate-errors']);
  });
  after(() => Person.browser.close());
}

export async function start(t, lines = '') {
  const machine = await Machine.create(t);
  machine.configure(`files.reserve = 16\n${lines}`, APP);
  await machine.start();
  t.after(() => Promise.all(Person.browser.contexts().map((context) => context.close())));
  return machine;
}

export function follow(link, device = DESK) {
  Person.server = { origin: link };
  return Person.arrive('invited', { serviceWorkers: 'allow', ...device });
}

export async function accept(link, device) {
  const person = await follow(link, device);
  await person.page.locator('#login-accept:focus').waitFor();
  await person.page.keyboard.press('Enter');
  await person.page.locator('#chat').waitFor();
  return person;
}
