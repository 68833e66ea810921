/**
 * Lets the site create a proposed group before the user's first message, and waits until the user's node knows the
 * membership. The node that the site's back end calls can be ahead of it.
 *
 * A group is *proposed* if the site that embeds the chat names it, but the user is no member yet.
 */

import { code } from '../base/errors.js';
import { parseKey } from '../model/conversation.js';

/** The pauses between the requests for the membership, ms. After the last one, the message fails with `not_member`. */
const PAUSES = [100, 200, 400, 800, 1500, 3000, 4000];

/**
 * @param {import('../model/types.js').Client} client
 * @param {import('../model/store.js').Store} store
 * @param {string} key
 * @returns {Promise<void> | undefined} what a message to this conversation has to wait for. Messages share it, and so
 *   keep their order
 */
export function admit(client, store, key) {
  const { people } = store;
  const prepare = people.isProposed(key) && people.proposal?.prepare;
  if (prepare && !people.joining.has(key)) {
    const joining = join(client, store, key, prepare).finally(() => people.joining.delete(key));
    people.joining.set(key, joining);
  }
  return people.joining.get(key);
}

/**
 * @param {import('../model/types.js').Client} client
 * @param {import('../model/store.js').Store} store
 * @param {string} key
 * @param {() => unknown} prepare
 */
async function join(client, store, key, prepare) {
  await waitForConnection(client);
  await prepare();
  await waitForMembership(client, store, key);

  store.people.setGroup(key, { member: true });
  store.setRestriction(key, undefined);
  for (const part of /** @type {const} */ (['members', 'thread', 'permission'])) store.outdate(part, key);
  store.outdate('groups');
}

/**
 * @param {import('../model/types.js').Client} client
 * @param {import('../model/store.js').Store} store
 * @param {string} key
 */
async function waitForMembership(client, store, key) {
  const { kind, target } = parseKey(key);
  for (let attempt = 0; ; attempt++) {
    try {
      await client.members(kind, target, { limit: 1 });
      return;
    } catch (e) {
      if (code(e) !== 'not_member') throw e;
      if (attempt === PAUSES.length) {
        store.people.proposal?.onNotAdmitted?.(target);
        throw e;
      }
      await new Promise((resolve) => setTimeout(resolve, PAUSES[attempt]));
    }
  }
}

/**
 * Waits while the client tries to connect, because the site is then out of reach, too.
 * @param {import('../model/types.js').Client} client
 */
async function waitForConnection(client) {
  while (client.state === 'connecting' || client.state === 'waiting')
    await new Promise((resolve) => client.addEventListener('state', resolve, { once: true }));

  // Another user may have logged in to the site.
  if (client.state !== 'connected') throw Object.assign(new Error('the session has ended'), { code: 'closed' });
}
