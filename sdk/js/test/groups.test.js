/** Groups, discussions, settings of conversations and the search for users. */

import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { until } from '../../../tests/support/wait.js';
import { client, text } from '../../../tests/support/sdk-client.js';
import { FakeServer } from './support/fake-server/index.js';

const DISCUSSION = 2;
const GROUP = 3;

let server;
let open = [];

beforeEach(async () => {
  server = await FakeServer.start();
});

afterEach(async () => {
  for (const one of open) one.disconnect();
  open = [];
  await server.stop();
});

async function connected(user, options) {
  const one = client(server, options);
  open.push(one);
  await one.connect(`token-${user}`);
  return one;
}

/** The notices about changes of discussions: type and extension. */
const notices = (one) => one.log.filter(([name, m]) => name === 'message' && m.type === 'RC:DizNtf').map(([, { content }]) => [content.type, content.extension]);

describe('a discussion', () => {
  test('is managed by its members, and changes are announced', async () => {
    const [ann, bo, cy] = await Promise.all(['ann', 'bo', 'cy'].map((user) => connected(user)));
    const trip = await ann.createGroup('Trip', ['bo']);
    assert.equal(trip.kind, DISCUSSION);
    const { kind, target } = trip;
    await bo.addMembers(kind, target, ['cy', 'di']);
    await bo.setGroup(kind, target, { name: 'Rome' });
    await ann.setGroup(kind, target, { open: false });
    await ann.removeMembers(kind, target, ['di']);
    assert.deepEqual(await cy.members(kind, target), { users: ['ann', 'bo', 'cy'], more: false, total: 3, name: 'Rome', admin: 'ann', open: false });
    assert.deepEqual(await cy.groups(), [{ kind, target, name: 'Rome' }]);
    await bo.send(text('ciao', target, { kind }));
    await until(() => cy.texts().includes('ciao'));
    assert.deepEqual(notices(cy), [[1, 'cy,di'], [3, 'Rome'], [5, '1'], [4, 'di']]);
    await bo.leaveGroup(kind, target);
    assert.deepEqual(await bo.groups(), []);
    assert.deepEqual((await cy.members(kind, target)).users, ['ann', 'cy']);
  });

  test('refuses what only the admin may do, and users who are not members', async () => {
    const [ann, bo, cy] = await Promise.all(['ann', 'bo', 'cy'].map((user) => connected(user)));
    const { kind, target } = await ann.createGroup('Trip', ['bo']);
    await assert.rejects(bo.setGroup(kind, target, { open: false }), { code: 'not_allowed' });
    await assert.rejects(bo.removeMembers(kind, target, ['ann']), { code: 'not_allowed' });
    await ann.setGroup(kind, target, { open: false });
    await assert.rejects(bo.addMembers(kind, target, ['cy']), { code: 'not_allowed' });
    await Promise.all([
      cy.setGroup(kind, target, { name: 'x' }), cy.addMembers(kind, target, ['cy']), cy.leaveGroup(kind, target), cy.members(kind, target),
      cy.send(text('x', target, { kind })),
    ].map((attempt) => assert.rejects(attempt, { code: 'not_member' })));
  });

  test('can be left before the session has begun', async () => {
    const ann = await connected('ann');
    const { kind, target } = await ann.createGroup('Trip', ['bo']);
    await ann.disconnect();
    const connecting = ann.connect('token-bo');
    await ann.leaveGroup(kind, target); // as bo: `ann.user` is still ann at this time
    await connecting;
    assert.deepEqual([...server.service.groups.get(target).members], ['ann']);
  });
});

test('users can join and leave groups themselves if the server allows it', async () => {
  const ann = await connected('ann');
  await assert.rejects(ann.addMembers(GROUP, 'club', ['ann'], { name: 'Book club' }), { code: 'not_allowed' });
  server.service.clientJoin = true;
  await ann.addMembers(GROUP, 'club', ['ann'], { name: 'Book club' });
  assert.deepEqual(await ann.groups(), [{ kind: GROUP, target: 'club', name: 'Book club' }]);
  await ann.leaveGroup(GROUP, 'club');
  assert.deepEqual(await ann.groups(), []);
});

test('a directed message reaches only the users in `to`', async () => {
  server.service.group('club', 'Book club', 'ann', 'bo', 'cy');
  const [ann, bo, cy] = await Promise.all(['ann', 'bo', 'cy'].map((user) => connected(user)));
  const sent = await ann.send(text('for bo', 'club', { kind: GROUP, to: ['bo'] }));
  assert.deepEqual([sent.target, sent.to, sent.to_users], ['club', 'club', ['bo']]);
  await ann.send(text('for all', 'club', { kind: GROUP }));
  await until(() => bo.texts().length === 2 && cy.texts().length > 0);
  assert.deepEqual([bo.texts(), cy.texts()], [['for bo', 'for all'], ['for all']]);
  assert.deepEqual(bo.log.find(([name]) => name === 'message')[1].to_users, ['bo']);
});

test('settings of a conversation apply to all devices, and pinned conversations come first', async () => {
  const [ann, phone] = await Promise.all([connected('ann'), connected('ann', { device: 'phone' })]);
  server.service.deliver('bo', 'ann', { content: 'one' });
  server.service.deliver('cy', 'ann', { content: 'two' });
  await ann.setConversation(1, 'bo', { pinned: true });
  await ann.setConversation(1, 'bo', { dnd: true });
  const changes = () => phone.log.filter(([name]) => name === 'setting').map(([, detail]) => detail);
  await until(() => changes().length === 2);
  assert.deepEqual(changes(), [{ kind: 1, target: 'bo', pinned: true }, { kind: 1, target: 'bo', dnd: true }]);
  const { conversations } = await phone.conversations();
  assert.deepEqual(conversations.map(({ target, dnd, pinned }) => [target, dnd, pinned]), [['bo', true, true], ['cy', undefined, undefined]]);
  await phone.setConversation(1, 'bo', { pinned: false });
  const { dnd, pinned } = await phone.conversation(1, 'bo');
  assert.deepEqual([dnd, pinned], [true, undefined]);
});

test('conversations contain the newest unread message that mentions the user', async () => {
  server.service.group('club', 'Book club', 'ann', 'bo', 'cy');
  const [ann, bo] = await Promise.all([connected('ann'), connected('bo')]);
  const mention = (...userIdList) => ({ kind: GROUP, mentioned: true, content: { content: '@', mentionedInfo: { type: 2, userIdList } } });
  const sent = await bo.send(text('', 'club', mention('ann')));
  await bo.send(text('', 'club', mention('cy')));
  assert.equal((await ann.conversation(GROUP, 'club')).mention, sent.id);
  await ann.read(GROUP, 'club');
  assert.equal((await ann.conversation(GROUP, 'club')).mention, undefined);
});

test('`readers` returns the members who have read a message', async () => {
  server.service.group('club', 'Book club', 'ann', 'bo', 'cy');
  const [ann, bo] = await Promise.all([connected('ann'), connected('bo')]);
  const { id } = await ann.send(text('hi', 'club', { kind: GROUP }));
  assert.deepEqual(await ann.readers(GROUP, 'club', id), { users: [], total: 2 });
  await until(() => bo.texts().length === 1);
  await bo.read(GROUP, 'club');
  assert.deepEqual(await ann.readers(GROUP, 'club', id), { users: ['bo'], total: 2 });
});

test('`findUsers` searches names and ids if the server allows it', async () => {
  const [ann] = await Promise.all(['ann', 'bo', 'bob'].map((user) => connected(user)));
  await assert.rejects(ann.findUsers('bo'), { code: 'not_allowed' });
  server.service.search = true;
  assert.deepEqual(await ann.findUsers('BO'), [{ id: 'bo', name: 'Bo', portrait: '' }, { id: 'bob', name: 'Bob', portrait: '' }]);
  assert.equal((await ann.findUsers('bo', { limit: 1 })).length, 1);
});

test('invalid arguments are named in the error, and nothing is sent', async () => {
  const ann = await connected('ann');
  let sent = 0;
  server.service.refuse = () => void (sent += 1);
  const calls = {
    name: () => ann.createGroup('', ['bo']),
    users: () => ann.createGroup('Trip', 'bo'),
    kind: () => ann.addMembers('d-1', ['bo']),
    target: () => ann.setConversation(1, undefined, { dnd: true }),
    to: () => ann.send(text('x', 'club', { kind: GROUP, to: [] })),
    id: () => ann.readers(GROUP, 'club'),
    text: () => ann.findUsers(''),
    key: () => ann.removeRoomAttribute('live'),
    value: () => ann.setRoomAttribute('live', 'mic'), // without `value`, the server would remove the attribute
  };
  for (const [name, call] of Object.entries(calls)) await assert.rejects(call, { code: 'bad_frame', message: new RegExp(`^${name} is`) });
  assert.equal(sent, 0);
});
