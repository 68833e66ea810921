/** The chat page in an app without contacts. Otherwise, it creates hosted groups instead of discussions. */

import { useChatPage } from './chat-page.js';
import { DESK, Person, PHONE } from './person.js';

export function useDiscussions() {
  useChatPage([], (server) => server.command('app', 'set', server.key, 'contacts.enabled=false'));
}

/** Logs users in, the second one on a phone. @param {...string} names */
export const login = (...names) => Promise.all(names.map((name, i) => Person.login(name, i === 1 ? PHONE : DESK)));

/** Creates a group. @param {Person} admin @param {string} name @param {...string} members */
export async function createGroup({ page }, name, ...members) {
  await page.locator('#new').click();
  await page.getByRole('button', { name: 'New group' }).click();
  const dialog = page.getByRole('dialog', { name: 'New group' });
  if (name) await dialog.getByLabel('Group name').fill(name);
  for (const member of members) await dialog.getByRole('checkbox', { name: member }).click();
  await dialog.getByRole('button', { name: `Create (${members.length})` }).click();
  await page.locator('#conversation').waitFor();
}
