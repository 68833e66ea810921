/** What the tests of the chat page share: a server and a browser for one file, and checks with axe-core. */

import { readFile } from 'node:fs/promises';
import { after, afterEach, before } from 'node:test';
import { client } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';
import { assertAccessible } from './accessibility.js';
import { launch } from './browser.js';
import { Person } from './person.js';
import { Server } from './server.js';

let isInUse = false;

/**
 * Starts `Person.server` and `Person.browser` before the tests of a file, and ends them afterwards. Files that run in
 * one process share both.
 *
 * @param {string[]} [flags] of `hongyan`
 * @param {(server: Server) => unknown} [prepare] runs after the start
 */
export function useChatPage(flags = [], prepare) {
  if (isInUse) return;
  isInUse = true;

  before(async () => {
    [Person.server, Person.browser] = [await Server.start(flags), await launch()];
    await prepare?.(Person.server);
  });
  afterEach(() => Promise.all(Person.browser.contexts().map((context) => context.close())));
  after(async () => {
    await Person.browser?.close();
    await Person.server?.remove();
  });
}

/** Sends a private message through the server API. */
export function publish(fromUserId, toUserId, objectName, content) {
  return Person.server.api('message/private/publish', {
    fromUserId,
    toUserId,
    objectName,
    content: JSON.stringify(content),
  });
}

/** Sends a private text through the server API. */
export const say = (from, to, content) => publish(from, to, 'RC:TxtMsg', { content });

/** The token of a user whose name is the id with a capital letter. */
export const token = (user) => Person.server.token(user, user[0].toUpperCase() + user.slice(1));

/** The login that a browser has after its restart, without the name of its device, so that both can be connected. */
export async function storageAfterRestart(context) {
  const { cookies, origins } = await context.storageState();
  return {
    cookies,
    origins: origins.map((one) => ({
      ...one,
      localStorage: one.localStorage.filter(({ name }) => name.startsWith('hongyan.login')),
    })),
  };
}

/** Waits until an expression is true. The policy of the page refuses the `eval` of `waitForFunction`. */
export const holds = (page, expression) => until(() => page.evaluate(`Boolean(${expression})`), expression);

/** Runs an action of a message's menu. @param {import('playwright-core').Locator} message @param {string} name */
export async function act(message, name) {
  const item = message.page().getByRole('menuitem', { name, exact: true });
  // The menu of a message has fewer actions until the message is sent.
  await until(async () => {
    await message.locator('.bubble').dispatchEvent('contextmenu', { clientX: 150, clientY: 300 });
    return (await item.count()) > 0;
  }, `the menu has "${name}"`);
  await item.click();
}

/**
 * Calls `shot`, and checks that axe-core finds nothing and that the page fits.
 * @param {Person} person
 * @param {string} name
 */
export async function inspect(person, name) {
  await person.shot(name);
  await assertAccessible(person.page, name);
  await person.fits();
}

/** Clicks a link, and returns the file that the browser saves. */
export async function saved(page, link) {
  const [download] = await Promise.all([page.waitForEvent('download'), link.click()]);
  return { name: download.suggestedFilename(), buffer: await readFile(await download.path()) };
}

/**
 * Connects a user without a page.
 * @param {import('node:test').TestContext} t
 * @param {string} id
 * @param {string} [name]
 */
export async function connect(t, id, name = id[0].toUpperCase() + id.slice(1)) {
  const one = client({ url: Person.server.origin });
  t.after(() => one.disconnect());
  await one.connect(await Person.server.token(id, name));
  return one;
}
