/** Export, erasure, purge and `hongyan why`, with three real nodes. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { job, levelReached } from '../support/admin.js';
import { Cluster } from '../support/cluster.js';
import { binary } from '../support/node-process.js';
import { RealNode } from '../support/real-node.js';
import { text } from '../support/sdk-client.js';
import { createGroup, publishText } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { marksBelow as marks } from './support/features.js';
import { Users } from './support/users.js';

const cluster = new Cluster(binary, ['east', 'west', 'south']);
const users = new Users();
let east;
let west;
let south;

before(async () => {
  await cluster.start();
  [east, west, south] = cluster.nodes.values();
  await levelReached(east, west, south);
});
after(async () => {
  await users.disconnect();
  await cluster.stop();
});

const history = async (client, kind, target) => (await client.history(kind, target)).messages;
const texts = async (...values) => (await history(...values)).map((message) => message.content.content);

test('a user is exported, then erased from three nodes, one of which was down', async () => {
  await createGroup(east, 'g', 'g', ['ann', 'bo']);
  const [ann, bo] = [await users.connect(east, 'ann'), await users.connect(west, 'bo')];
  const token = await east.token('ann');
  await east.api('group/remarks/set', { userId: 'ann', groupId: 'g', remark: 'MARK-remark.' });
  await publishText(east, 'system', 'shop', 'ann', 'MARK-system.');
  await ann.edit(await ann.send(text('MARK-private.', 'bo', { push: { text: 'MARK-push.', data: 'MARK-payload.' } })), {
    content: 'MARK-edit.',
  });
  await ann.send({ ...text('MARK-group.', 'g'), kind: 3, to: ['bo'] });
  await ann.joinRoom('room');
  await ann.send({ ...text('MARK-room.', 'room'), kind: 4 });
  await ann.setRoomAttribute('room', 'key', 'MARK-attribute.');
  await east.api('chatroom/entry/set', { chatroomId: 'room', userId: 'bo', key: 'other', value: 'of bo' });
  const { url } = await ann.upload(new Blob(['MARK-file.']), { name: 'MARK-filename.txt' });
  await bo.recall(await bo.send(text('MARK-recalled.', 'cy')));
  await bo.send(text('MARK-kept.', 'ann'));
  await ann.react(await until(() => ann.events('message').find(({ from }) => from === 'bo')), 'MARK-reaction.');

  const phone = await users.connect(south, 'ann', 'phone');
  await until(async () => (await history(phone, 1, 'bo')).at(-1)?.reactions);
  await east.api('user/refresh', {
    userId: 'ann',
    name: 'MARK-name.',
    portraitUri: 'https://example.com/MARK-portrait.png',
  });
  const exported = (await east.command('user', 'export', '--user', 'ann')).out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  await Promise.all([east.drain(), west.drain()]);
  // Only south has this message.
  await phone.send(text('MARK-unreplicated.', 'bo'));
  await phone.disconnect();
  await south.kill();
  await Promise.all([east.start(), west.start()]);

  assert.deepEqual(
    exported.map(({ type }) => type),
    ['account', 'file', 'message', 'message', 'edit', 'message', 'message', 'message', 'reaction'],
  );
  assert.deepEqual(
    [exported[0].name, exported[0].groups.length, exported[1].name],
    ['MARK-name.', 1, 'MARK-filename.txt'],
  );
  assert.deepEqual(
    exported[0].chatroomAttributes.map(({ chatroomId, key, value }) => [chatroomId, key, value]),
    [['room', 'key', 'MARK-attribute.']],
  );
  assert.deepEqual([exported[3].pushData, exported[5].toUserIds], ['MARK-payload.', ['bo']]);
  assert.equal(await (await fetch(url)).text(), 'MARK-file.');
  const paged = [];
  for (let pageToken = ''; pageToken !== undefined;) {
    const page = await east.api('user/export', { userId: 'ann', pageToken });
    paged.push(...page.items);
    pageToken = page.pageToken;
  }
  assert.deepEqual(paged, exported);
  assert.equal(marks(join(cluster.directory, 'south')).includes('unreplicated'), true);

  await until(() => ann.state === 'connected');
  assert.equal((await east.command('user', 'erase', '--user', 'ann')).code, 2);
  assert.equal((await east.command('user', 'erase', '--user', 'ann', '--yes')).code, 0);
  await until(() => ann.state === 'closed');
  await assert.rejects(ann.connect(token), { code: 'token_expired' });
  await until(async () => (await texts(bo, 3, 'g')).length === 0);
  assert.deepEqual(
    (await history(bo, 1, 'ann')).map(({ content, reactions }) => [content.content, reactions]),
    [['MARK-kept.', undefined]],
  );
  await until(async () => (await bo.members(3, 'g')).total === 1);
  assert.equal((await fetch(url)).status, 410);
  const partial = await east.command('purge');
  assert.equal(partial.code, 1);
  assert.match(partial.err, /east: purged[^]*west: purged[^]*not linked/);

  await south.start();
  await cluster.linked();
  await (await users.connect(south, 'di')).send(text('after the old ones', 'bo'));
  await until(() => bo.texts().includes('after the old ones'));
  assert.ok(!bo.texts().includes('MARK-unreplicated.'));
  const purged = await west.command('purge');
  assert.equal(purged.code, 0, purged.err);
  assert.equal((await south.command('backup', join(cluster.directory, 'backup'))).code, 0);
  for (const name of ['east', 'west', 'south', 'backup'])
    assert.deepEqual(marks(join(cluster.directory, name)), ['kept'], name);

  await south.kill();
  await south.start();
  const again = await users.connect(south, 'ann', 'new');
  assert.deepEqual(
    [again.texts(), await texts(again, 1, 'bo'), (await again.conversations()).conversations],
    [[], [], []],
  );
  await again.send(text('a new user', 'bo'));
  await until(async () => (await texts(bo, 1, 'ann')).join() === 'MARK-kept.,a new user');
});

test('expired messages leave the files by themselves', async () => {
  const second = 1 / 86_400;
  const node = new RealNode(binary, {
    HONGYAN_RETENTION_MESSAGES: `${2 * second}`,
    HONGYAN_RETENTION_PURGE: `${4 * second}`,
  });
  await node.start();
  try {
    const purge = job(node, 'purge');
    await purge.hold();
    const ann = await users.connect(node, 'ann');
    await ann.send(text('MARK-expired.'));
    await ann.disconnect();
    assert.deepEqual(marks(node.directory), ['expired']);
    await purge.release();
    await until(() => marks(node.directory).length === 0);
    await node.kill();
    await node.start();
    await (await users.connect(node, 'ann')).send(text('the store opens'));
  } finally {
    await node.remove();
  }
});

test('why names nodes, devices, read state and refusals, but no content', async () => {
  await createGroup(east, 'w', 'w', ['eve', 'fay']);
  const [eve, fay] = [await users.connect(east, 'eve', 'laptop'), await users.connect(west, 'fay', 'tablet')];
  const sent = await eve.send(text('secret words', 'fay'));
  await until(() => fay.texts().length === 1);
  const why = async (...words) => (await south.command('why', ...words)).out;
  const report = await until(async () => /south has it/.test(await why(sent.id)) && why(sent.id));
  for (const line of [
    /from eve to the user fay/,
    /accepted by east at/,
    /west has it/,
    /fay has not read it/,
    /owner: west/,
    /device on west: tablet/,
    /webhook: /,
  ])
    assert.match(report, line);
  assert.doesNotMatch(report, /secret/);
  await fay.read(1, 'eve', sent.id);
  await until(async () => /fay has read it/.test(await why(sent.id)));
  const inGroup = await eve.send({ ...text('hi', 'w'), kind: 3 });
  await until(async () => /gil does not get it: was not a member/.test(await why(inGroup.id, '--user', 'gil')));
  for (let n = 0; n < 3; n += 1)
    await assert.rejects(eve.send({ ...text('secret', 'other'), kind: 3 }), { code: 'not_member' });
  assert.match(await why('--user', 'eve'), /refused on east: .* 3×: not_member: the user is not a member of other/);
  assert.match(await why('01KBK3YZP8W2Q5T7M9RXA4C6EH'), /east does not have it[^]*A broadcast has another id/);
  assert.match((await south.command('why', 'nonsense')).err, /is not a ULID.* no imported message/);
  assert.equal((await fetch(`${south.admin}/commands/why`, { method: 'POST', body: 'user=eve' })).status, 403);

  await west.kill();
  await until(async () => /does not answer/.test(await why(sent.id)));
  assert.match(await why(inGroup.id), /west does not answer/);
  assert.match(await why('--user', 'gil'), /no device is connected on the nodes that answer/);
  assert.match(await why('01KBK3YZP8W2Q5T7M9RXA4C6EH'), /A node that does not answer may have it/);
  assert.match((await south.command('why', '--from', 'hal')).err, /unknown user "hal".* may know the user: west/);
  await west.start();
});
