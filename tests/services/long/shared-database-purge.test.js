/** Purges of a PostgreSQL database. Each waits a minute, until the other nodes have read the erasure. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { settled } from '../../support/admin.js';
import { needs } from '../../support/needs.js';
import { text } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';
import { history } from '../support/backend.js';
import { marksInDump, run } from '../support/database.js';
import { marksBelow, start, succeeds } from '../support/features.js';
import { postgres } from '../support/postgres.js';

describe('a purge of a database', { skip: needs('postgres'), concurrency: true }, () => {
  test('leaves nothing of an erased user in a dump, nor in the tables after VACUUM FULL', async (t) => {
    let database;
    const { nodes, users } = await start(t, {
      count: 2,
      settings: async () => ({ 'store.url': (database = await postgres(t)) }),
    });
    const [east, west] = nodes;
    const [ann, bo] = [await users.connect(east, 'ann'), await users.connect(west, 'bo')];
    const sql = (command) => run('psql', '-XAtc', command, database);

    await ann.edit(await ann.send(text('MARK-private', 'bo', { push: { text: 'MARK-push' } })), {
      content: 'MARK-edit',
    });
    await ann.upload(new Blob(['MARK-file']), { name: 'MARK-filename' });
    await east.backend.call('user/refresh', { userId: 'ann', name: 'MARK-name' });
    await east.backend.call('user/tag/set', { userId: 'ann', tags: ['MARK-tag'] });
    await bo.recall(await bo.send(text('MARK-recalled', 'eve')));
    await bo.send(text('MARK-kept', 'ann'));
    await settled(east, west);
    assert.ok((await marksInDump(database)).includes('name'));

    await succeeds(west, 'user', 'erase', '--user', 'ann', '--app', 'test', '--yes');
    await settled(east, west);
    await succeeds(east, 'purge');
    assert.deepEqual(await marksInDump(database), ['kept']);

    for (const command of ['vacuum full', 'checkpoint']) await sql(command);
    // PostgreSQL compresses rows, which can put a byte into a mark.
    const inTables = marksBelow(join((await sql('show data_directory')).trim(), 'base'));
    assert.deepEqual(
      inTables.filter((mark) => /private|push|edit|file|name|tag|recalled/.test(mark)),
      [],
    );
    assert.deepEqual([inTables.includes('kept'), marksBelow(east.data), marksBelow(west.data)], [true, [], []]);

    await east.backend.send('bot', 'bo', 'both go on');
    await until(() => bo.texts().includes('both go on'));
    assert.deepEqual([await history(bo, 1, 'ann'), east.running, west.running], [['MARK-kept'], true, true]);
  });

  test('removes erased names if it begins at a node without the database', async (t) => {
    const { east, west } = await start(t, { count: 2 });
    const database = await postgres(t);
    await west.stop();
    west.group = { ...west.group, settings: { ...west.group.settings, 'store.url': database } };
    await west.start();
    await east.backend.call('user/getToken', { userId: 'ann', name: 'MARK-name' });
    await until(async () => (await marksInDump(database)).includes('name'));
    await east.backend.call('user/erase', { userId: 'ann' });
    await succeeds(east, 'purge');
    assert.deepEqual(await marksInDump(database), []);
  });
});
