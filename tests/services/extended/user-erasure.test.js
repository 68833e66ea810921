/** What the features beside chat keep of an erased user. */

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { text } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';
import { marksBelow, start, succeeds, vendorClient } from '../support/features.js';
import { at, download, onDisk } from '../support/files.js';
import { absent, expectOutcome } from '../support/push.js';

describe('an erasure', { concurrency: true }, () => {
  test('ends open streams and sessions, and removes registrations, tags and what waits for a receiver', async (t) => {
    const { node, backend, receiver, service, users } = await start(t, { hooks: ['messages'] });
    const [own, other] = [
      await absent(node, service, 'ann', { url: 'https://chat.example/MARK-url' }),
      await absent(node, service, 'bo'),
    ];
    await backend.call('user/tag/set', { userId: 'ann', tags: ['MARK-tag'] });
    await backend.call('user/remarks/set', { userId: 'ann', remarks: [{ id: 'bo', remark: 'MARK-remark' }] });
    await backend.call('user/conversation/tag/set', { userId: 'ann', tags: [{ tagId: 'a', tagName: 'MARK-label' }] });
    const [ann, vendor] = [await users.connect(node, 'ann'), await vendorClient(node, await node.token('ann'))];
    const streams = [
      { fromUserId: 'ann', conversationType: 1, targetId: 'cy' },
      { fromUserId: 'bot', conversationType: 6, targetId: 'ann' },
    ];
    for (const stream of streams) {
      Object.assign(
        stream,
        await backend.call('message/stream/open', {
          ...stream,
          objectName: 'RC:TxtMsg',
          content: { content: 'MARK-stream' },
        }),
      );
    }
    receiver.answer = () => 503;
    other.answers.push(...Array(9).fill([503, { 'retry-after': '2' }]));
    await ann.send(text('MARK-waiting'));
    await other.next();

    await expectOutcome(node, 'recalled', () => backend.call('user/erase', { userId: 'ann' }));
    await until(() => vendor.closed);
    receiver.answer = () => 200;
    for (const stream of streams)
      await backend.refused('message/stream/finish', { ...stream, seq: 0 }, /the stream has ended/);
    assert.deepEqual((await users.connect(node, 'cy')).events('stream'), []);
    await until(() => receiver.accepted.length === 1);
    assert.deepEqual(
      receiver.events('messages').map(({ content, recalled }) => [content, recalled]),
      [['{}', 'true']],
    );
    assert.match(await succeeds(node, 'why', '--user', 'ann', '--app', 'test'), /push registrations: none/);
    assert.deepEqual(
      [(await backend.call('user/tags/get', { userIds: 'ann' })).result, own.requests],
      [{ ann: [] }, []],
    );
    await succeeds(node, 'purge');
    assert.deepEqual(marksBelow(node.data), []);
  });

  test('removes the events that are set aside, also that of the session which it ends', async (t) => {
    const { node, receiver, users } = await start(t, { hooks: ['presence', 'rooms'] });
    receiver.answer = ({ event }) => (event.userid || event.userIds.length > 0 ? 422 : 200);
    const count = async () => (await succeeds(node, 'webhooks')).match(/^\w{26} /gm)?.length;
    const [gone] = [await users.connect(node, 'MARK-gone'), await users.connect(node, 'MARK-kept')];
    await gone.joinRoom('room');
    await until(async () => (await node.metric('hongyan_webhook_events_set_aside')) === 3);
    await node.backend.call('user/erase', { userId: 'MARK-gone' });
    await until(() => node.output.match(/an event was set aside.*presence/g)?.length >= 3);
    await until(async () => (await count()) === 1);
    receiver.answer = ({ event }) => (event.userid ? 200 : 422);
    await node.command('webhooks', 'retry');
    assert.deepEqual(
      receiver.events('presence').map(({ userid }) => userid),
      ['MARK-kept'],
    );
  });

  test("removes the failed events of the user's messages, but not of those to the user", async (t) => {
    const { node, receiver, users } = await start(t, { hooks: ['messages'] });
    receiver.answer = () => 422;
    const setAside = () => node.metric('hongyan_webhook_events_set_aside');
    await (await users.connect(node, 'gone')).send(text('erased', 'kept'));
    await (await users.connect(node, 'kept')).send(text('stays', 'gone'));
    await until(async () => (await setAside()) === 2);

    await node.backend.call('user/erase', { userId: 'gone' });
    await until(async () => (await setAside()) === 1);
    receiver.answer = () => 200;
    await succeeds(node, 'webhooks', 'retry');
  });

  test('holds for a retry that follows it at once', async (t) => {
    const { node, receiver, users } = await start(t, { hooks: ['presence'] });
    receiver.answer = ({ event }) => (event.userid === 'gone' ? 422 : 200);
    await (await users.connect(node, 'gone')).disconnect();
    await users.connect(node, 'kept');
    await until(async () => (await node.metric('hongyan_webhook_events_set_aside')) === 2);
    receiver.answer = () => 200;
    await node.backend.call('user/erase', { userId: 'gone' });
    await succeeds(node, 'webhooks', 'retry');
    assert.deepEqual(
      receiver.events('presence').map(({ userid }) => userid),
      ['kept'],
    );
  });

  test('covers a file that only an absent node has known', async (t) => {
    const { east, west, users } = await start(t, { count: 2 });
    const ann = await users.connect(west, 'ann');
    await east.stop('SIGTERM');
    const { url } = await ann.upload(new Blob(['MARK-file']), { name: 'MARK-name' });
    await ann.disconnect();
    await west.stop();
    await east.start();
    await east.backend.call('user/erase', { userId: 'ann' });
    await west.start();
    await until(async () => (await download(url)).status === 410 && (await download(at(east, url))).status === 410);
    await until(() => onDisk(east).length + onDisk(west).length === 0);
    const again = await (await users.connect(west, 'ann')).upload(new Blob(['of the new user']));
    await until(async () => (await west.command('purge')).code === 0 && (await east.command('purge')).code === 0);
    assert.deepEqual([marksBelow(east.data), marksBelow(west.data), (await download(again.url)).status], [[], [], 200]);
  });

  test('covers the copy in a report that an absent node has accepted later', async (t) => {
    const { east, west, users } = await start(t, { count: 2, hooks: ['reports'] });
    const [ann, bo] = [await users.connect(west, 'ann'), await users.connect(west, 'bo')];
    await ann.send(text('MARK-reported'));
    await until(() => bo.events('message').length === 1);
    const [message] = bo.events('message');
    await users.disconnect();

    await west.stop('SIGTERM');
    await east.backend.call('user/erase', { userId: 'ann' });
    await east.stop();
    await west.start();
    await (await users.connect(west, 'bo')).report(message);

    await east.start();
    await until(async () => (await east.command('purge')).code === 0);
    assert.deepEqual([marksBelow(east.data), marksBelow(west.data)], [[], []]);
  });

  test('warns of a node that is not linked, and so does an export', async (t) => {
    const { east, west } = await start(t, { count: 2 });
    await east.token('ann');
    const commands = [['export'], ['erase', '--yes']].map((words) => [
      'user',
      ...words,
      '--app',
      'test',
      '--user',
      'ann',
    ]);
    for (const words of commands) assert.doesNotMatch(await succeeds(east, ...words), /Warning/);

    // A node remembers the names that its status has shown.
    await fetch(`${east.admin}/status`);
    await west.stop('SIGTERM');
    await until(async () => /Warning/.test(await succeeds(east, ...commands[0])));
    for (const words of commands) assert.match(await succeeds(east, ...words), /Warning: .* linked.*: west\n/);
  });

  test('leaves no key of an attribute that a restored node brings back', async (t) => {
    const { east, west, directory } = await start(t, { count: 2 });
    const backup = join(directory, 'backup');
    await west.token('ann');
    await west.backend.call('chatroom/entry/set', { chatroomId: 'live', userId: 'ann', key: 'MARK-key', value: 'x' });
    await succeeds(west, 'backup', backup);
    await until(() => marksBelow(east.data).includes('key'));
    await east.backend.call('user/erase', { userId: 'ann' });
    await succeeds(east, 'purge');

    await west.stop();
    rmSync(west.data, { recursive: true });
    await succeeds(west, 'restore', backup);
    await west.start();
    await until(async () => (await east.command('purge')).code === 0);
    assert.deepEqual([marksBelow(east.data), marksBelow(west.data)], [[], []]);
  });
});

test('the command exports more messages than fit into a page', async (t) => {
  const { node } = await start(t);
  const words = Array.from({ length: 30 }, (_, n) => `${n} ${'"雁'.repeat(20_000)}`);
  await node.token('ann');
  for (const content of words) await node.backend.send('ann', 'bo', content);

  const { code, text: output } = await node.command('user', 'export', '--app', 'test', '--user', 'ann');
  assert.equal(code, 0, output.slice(-300));
  const objects = output
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.deepEqual(
    objects.filter(({ type }) => type === 'message').map(({ content }) => content.content),
    words,
  );
});
