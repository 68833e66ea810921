/** The daily limit on the requests of a user. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { numbered, start } from '../support/contacts.js';

test('the requests of a sender in a day are limited, on all devices and after a restart', async (t) => {
  const { node, backend, connect } = await start(t);
  const users = numbered('user', 500);
  await backend.register(users);
  const [ann, bo] = await connect('ann bo cy');
  for (let first = 0; first < users.length; first += 10)
    await Promise.all(users.slice(first, first + 10).map((user) => ann.ok('friend_add', { user })));
  await ann.refused('friend_add', { user: 'cy' }, 'full');
  await bo.ok('friend_add', { user: 'cy' });
  await node.stop();
  await node.start();
  const [again] = await connect('ann');
  await again.refused('friend_add', { user: 'cy' }, 'full');
  assert.equal((await again.requests({ sent: true })).length, 50);
  assert.deepEqual(
    (await again.pages('requests', 'requests', { sent: true, limit: 100 }))
      .flat()
      .map(({ user }) => user)
      .sort(),
    users,
  );
});
