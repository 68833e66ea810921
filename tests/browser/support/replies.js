/** What the tests of replies share. */

import { connect, token } from './chat-page.js';
import { Person } from './person.js';

/** The group "Hike" of a user, Bo and Cy. Bo is `other`, and writes. @param {import('node:test').TestContext} t @param {string} user */
export async function groupOf(t, user) {
  const other = await connect(t, `${user}-bo`, 'Bo');
  const target = `hike-${user}`;
  const members = [user, other.user, `${user}-cy`];
  await token(user);
  await Person.server.api('group/create', [
    ['groupId', target],
    ['groupName', 'Hike'],
    ...members.map((id) => ['userId', id]),
  ]);

  const send = (type, content, options) => other.send({ kind: 3, target, type, content, ...options });
  return {
    other,
    target,
    say: (content, options) => send('RC:TxtMsg', { content }, options),
    reply(original, content, options) {
      const { id, from, type } = original;
      const quote = { referMsg: original.content, referMsgUid: id, referMsgUserId: from, objName: type };
      return send('RC:ReferenceMsg', { content, ...quote }, options);
    },
  };
}

/** @param {import('playwright-core').Page} page */
export function panelOf(page) {
  const element = page.locator('.replies');
  const input = element.locator('textarea');
  return {
    element,
    input,
    texts: element.locator('.message .text'),
    message: (text) => element.locator('.message', { has: page.locator('.text', { hasText: text }) }),
    async say(text) {
      await input.fill(text);
      await input.press('Enter');
    },
  };
}
