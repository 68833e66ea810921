/** The deletion of a user's recent messages covers those that its node does not have yet. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { levelReached, settled } from '../support/admin.js';
import { group, room } from './support/apps.js';
import { becomes, startWithRelay } from './support/contacts.js';
import { messages, say } from './support/wire.js';

const PLACES = [room('show'), group('club')];

test('a ban and a removal delete what a node that was cut off has accepted until then, also after a restart', async (t) => {
  const { nodes, connect, setCut } = await startWithRelay(t, { contacts: null });
  const [east, west] = nodes;
  await levelReached(...nodes);
  const [eve, bo] = await connect('eve bo', east);
  await east.backend.call('group/create', { groupId: 'club', groupName: 'Club', userId: ['eve', 'bo'] });
  await east.backend.call('chatroom/create_new', { chatroomId: 'show' });
  for (const user of [eve, bo]) await user.ok('room_join', { target: 'show' });
  const write = (user, text) => Promise.all(PLACES.map((place) => user.ok('send', say(place, text))));
  await settled(east, west);

  await setCut(true);
  await write(eve, 'spam');
  await write(bo, 'hello');
  const deleting = { userId: 'eve', deleteMessages: true };
  const answers = [
    await west.backend.call('chatroom/user/block/add', { chatroomId: 'show', minute: 60, ...deleting }),
    await west.backend.call('group/quit', { groupId: 'club', ...deleting }),
  ];
  for (const { deletedMessages } of answers) assert.equal(deletedMessages, 0);
  await write(eve, 'after the ban');
  await west.stop();
  await west.start();
  await setCut(false);

  for (const node of nodes) {
    const [reader] = await connect('bo', node);
    await reader.ok('room_join', { target: 'show' });
    for (const place of PLACES) {
      const texts = async () => (await messages(reader.device, place)).flatMap(({ content }) => content?.content ?? []);
      await becomes(async () => (await texts()).sort(), ['after the ban', 'hello']);
    }
  }
  await settled(east, west);
});
