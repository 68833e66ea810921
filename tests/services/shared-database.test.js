/** Files, the server API and erasure, with two nodes that share a PostgreSQL database. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { needs } from '../support/needs.js';
import { text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { history } from './support/backend.js';
import { marksInDump, run } from './support/database.js';
import { start, succeeds } from './support/features.js';
import { MIB, apiUpload, assertContent, at, download } from './support/files.js';
import { postgres } from './support/postgres.js';
import { absent } from './support/push.js';

test('two nodes share a database', { skip: needs('postgres') }, async (t) => {
  let database;
  const { east, west, service, users } = await start(t, {
    count: 2,
    settings: async () => ({ 'store.url': (database = await postgres(t)) }),
  });
  const [one, other] = [east.backend, west.backend];
  const [ann, bo] = [await users.connect(east, 'ann'), await users.connect(west, 'bo')];
  const dumped = () => marksInDump(database);
  /** Waits until a call at the other node has this field. */
  const sees = (path, fields, name, value) =>
    until(async () => JSON.stringify((await other.call(path, fields))[name]) === JSON.stringify(value));

  await t.test('a file survives the node that has taken it', async () => {
    const bytes = randomBytes(2 * MIB + 1);
    const [file, own] = [
      await ann.upload(new Blob([bytes])),
      await apiUpload(east, { name: 'own' }, 'of the back end'),
    ];
    await east.stop();
    await assertContent(at(west, file.url), bytes);
    await other.call('file/delete', { url: own.url });
    await east.start();
    assert.equal((await download(own.url)).status, 410);
    await until(() => ann.state === 'connected');
  });

  await t.test('what one node changes has its effect on the other', async () => {
    await one.call('sensitiveword/add', { word: 'darn', replaceWord: '***' });
    await one.call('user/whitelist/add', { userId: 'cy', whiteUserId: 'ann' });
    await one.call('user/tag/set', { userId: 'di', tags: ['vip'] });
    await sees('user/tags/get', { userIds: 'di' }, 'result', { di: ['vip'] });
    await until(async () => (await other.call('sensitiveword/list', { type: 2 })).words.length === 1);
    await assert.rejects(bo.send(text('hi', 'cy')), { code: 'blocked' });
    await bo.send(text('darn', 'ann'));
    await until(() => ann.texts().includes('***'));
    const subscription = await absent(east, service, 'di');
    await sees('user/query', {}, 'total', 3);
    await until(async () => /webpush/.test(await succeeds(west, 'why', '--user', 'di', '--app', 'test')));
    await other.call('push', { platform: ['web'], audience: { tag: ['vip'] }, notification: { alert: 'for some' } });
    assert.equal((await subscription.next()).body, 'for some');
    await one.call('message/broadcast', {
      fromUserId: 'shop',
      objectName: 'RC:TxtMsg',
      content: { content: 'for all' },
    });
    assert.equal((await subscription.next()).body, 'for all');
    await until(() => bo.texts().includes('for all'));
  });

  await t.test('a message is streamed, changed, queried and cleared through both', async () => {
    const stream = { fromUserId: 'bot', conversationType: 1, targetId: 'bo' };
    const { messageUID } = await one.call('message/stream/open', {
      ...stream,
      objectName: 'RC:TxtMsg',
      content: { content: 'a' },
    });
    await other.call('message/stream/append', { ...stream, messageUID, seq: 1, text: 'b' });
    await one.call('message/stream/finish', { ...stream, messageUID, seq: 1 });
    await until(() => bo.texts().includes('ab'));
    await other.call('message/private/modify', { ...stream, msgUID: messageUID, content: { content: 'edited' } });
    await one.send('bot', 'bo', 'expanded', { expansion: 1, extraContent: { key: 'value' } });
    const period = { userId: 'bo', targetId: 'bot', startTime: 0, endTime: Date.now() + 60_000 };
    const found = await until(
      async () => await other.call('v3/message/private/query', period).then(({ data }) => data[1]?.expansion && data),
    );
    assert.deepEqual(
      found.map(({ content }) => JSON.parse(content).content),
      ['edited', 'expanded'],
    );
    const date = new Date(found[1].msgTime + 8 * 3_600_000).toISOString().slice(0, 13).replace(/\D/g, '');
    assert.equal(
      (await download((await other.call('message/history', { date })).url)).bytes.toString('latin1', 0, 2),
      'PK',
    );
    await one.call('conversation/message/history/clean', { conversationType: 1, fromUserId: 'bo', targetId: 'bot' });
    await until(async () => (await history(bo, 1, 'bot')).length === 0);
  });

  await t.test('an erasure removes the messages from the database', async () => {
    await ann.edit(await ann.send(text('MARK-private', 'bo', { push: { text: 'MARK-push' } })), {
      content: 'MARK-edit',
    });
    const { url } = await ann.upload(new Blob(['MARK-file']), { name: 'MARK-filename' });
    await one.call('user/refresh', { userId: 'ann', name: 'MARK-name' });
    await one.call('user/tag/set', { userId: 'ann', tags: ['MARK-tag'] });
    await bo.recall(await bo.send(text('MARK-recalled', 'eve')));
    await bo.send(text('MARK-kept', 'ann'));
    await sees('user/tags/get', { userIds: 'ann' }, 'result', { ann: ['MARK-tag'] });
    assert.match(
      await succeeds(west, 'user', 'export', '--user', 'ann', '--app', 'test'),
      /MARK-name[^]*MARK-filename[^]*MARK-private/,
    );
    await succeeds(west, 'user', 'erase', '--user', 'ann', '--app', 'test', '--yes');
    await until(async () => (await download(url)).status === 410);
    await until(async () => (await dumped()).every((mark) => ['kept', 'name', 'filename', 'tag'].includes(mark)));
    assert.ok((await dumped()).includes('kept'));
  });
});

test(
  'a node whose database was restored begins a new epoch, although no linked node has its lost items',
  { skip: needs('postgres') },
  async (t) => {
    let database;
    const { nodes, node } = await start(t, {
      count: 2,
      settings: async () => ({ 'store.url': (database = await postgres(t)) }),
    });
    /** Each epoch of the node makes this file longer. */
    const written = () => readFileSync(join(node.data, 'written'), 'utf8');
    const startAll = () => Promise.all(nodes.map((one) => one.start()));
    await node.publish('ann', 'bo', 'kept');
    await Promise.all(nodes.map((one) => one.stop()));
    await run('psql', '-Xc', 'create database copy template postgres', database);
    await startAll();
    await node.publish('ann', 'bo', 'lost');
    await node.stop('SIGTERM');
    await nodes[1].stop();
    const before = written();
    node.group.settings['store.url'] = database.replace(/postgres$/, 'copy');
    await startAll();
    await node.publish('ann', 'bo', 'new');
    await until(() => written().length > before.length);
  },
);
