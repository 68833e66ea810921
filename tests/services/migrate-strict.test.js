/** `hongyan migrate` asks instead of guessing. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { succeeds } from './support/features.js';
import { DAY, UNKNOWN_USERS, file, line } from './support/migrate.js';
import { COMPLETE, NOW, members, rehearsal, token } from './support/rehearsal.js';

/** The options that a dry run proposes. */
const proposed = (text) => [...text.matchAll(/^ {2}(--\w+) (\S+)/gm)].flatMap(([, option, value]) => [option, value]);

describe('hongyan migrate', { concurrency: 3 }, () => {
  test('a column that nothing reads is an error until an option decides about it', async (t) => {
    const { run, verify } = await rehearsal(t);
    await run('users', ['userId', 'ann', 'bo', 'cy']);
    const ENDINGS = [
      ['removed_from_group', '0', '1'],
      ['ended_at', '', '2024-01-31'],
      ['in_group', '1', '0'],
      ['role', 'member', 'kicked'],
    ];
    for (const [column, current, ended] of ENDINGS) {
      const table = [`groupId,userId,${column}`, `club,ann,${current}`, `club,bo,${current}`, `club,cy,${ended}`];
      assert.match((await run('groups', table, [], 1)).text, /no option decides[^]*Nothing was changed/);

      const { text } = await run('groups', table, ['--dry-run'], 1);
      const options = proposed(text);
      assert.ok(text.includes(` or --ignore ${column} `), text);
      assert.deepEqual(options, ['--where', `${column}=${current}`]);
      await run('groups', table, options);
      await verify('groups', ['groupId,userId', 'club,ann', 'club,bo']);
    }

    const noted = ['userId,note', 'ann,hi'];
    assert.match((await run('users', noted, [], 1)).text, /columns: "note".* --ignore COLUMN/);
    assert.doesNotMatch((await run('users', noted, ['--ignore', 'note'])).text, /warning/);
    await run('users', noted, ['--strict', '--ignore', 'note']);
  });

  test('--deleted decides about a well-known mark, and about no other column', async (t) => {
    const { run, verify } = await rehearsal(t);
    await run('users', ['userId', 'ann', 'bo', 'cy']);
    const SKIP = ['--deleted', 'skip'];
    const ended = ['groupId,userId,isDeleted,ended_at', 'club,cy,0,2024-01-31'];
    assert.match((await run('groups', ended, SKIP, 1)).text, /these columns: "ended_at"\./);

    // Bo has joined again.
    const table = ['groupId,userId,joinTime,quit_time', 'club,ann,,', `club,bo,${NOW},${NOW - DAY}`, `club,cy,,${NOW}`];
    assert.match((await run('groups', table, SKIP, 1)).text, /--allow inactive-rows/);
    await run('groups', table, [...SKIP, '--allow', 'inactive-rows']);
    await verify('groups', ['groupId,userId,joinTime', 'club,ann,', `club,bo,${NOW}`]);
    assert.equal((await run('groups', table, ['--deleted', 'import', '--allow', 'inactive-rows'])).counts.imported, 1);
  });

  test('a time without a zone needs --timezone', async (t) => {
    const { run, verify } = await rehearsal(t);
    await run('users', ['userId', 'ann', 'bo']);
    const TABLES = {
      groups: ['groupId,userId,joinTime', 'club,ann,2024-01-31 08:00:00Z', 'club,bo,2024-01-31 08:00:00'],
      friends: ['userId,targetId,time', 'ann,bo,2024-01-31'],
      owners: ['groupId,owner,createTime', 'club,ann,2024/1/31 8:00'],
    };
    for (const [kind, table] of Object.entries(TABLES))
      assert.match((await run(kind, table, [], 1)).text, /without a zone.*--timezone[^]*Nothing was changed/, kind);

    const joined = ['groupId,userId,joinTime', ...['ann', 'bo'].map((id) => `club,${id},${Date.UTC(2024, 0, 31, 8)}`)];
    await verify('groups', joined, /^missing/, /^missing/);
    await run('groups', TABLES.groups, ['--timezone', 'UTC']);
    await verify('groups', joined);

    const log = ['one', 'two'].map((id) => line(id, undefined, { dateTime: '2024-01-31 08:00:00' }));
    const { text, counts } = await run('messages', log, [], 1);
    assert.match(text, /:1: dateTime has no zone. Add --timezone/);
    assert.deepEqual(counts, { imported: 0, failed: 1 });
    await run('messages', log, ['--timezone', '-5']);
    await verify('messages', [line('one', Date.UTC(2024, 0, 31, 13)), line('two', Date.UTC(2024, 0, 31, 13))]);
  });

  test('a dry run proposes similar columns, and --verify names what it has not compared', async (t) => {
    const { run } = await rehearsal(t);
    const table = ['userId,name,rong_token', `ann,Ann,${token('ann')}`];
    const { text } = await run('users', table, ['--dry-run'], 1);
    assert.deepEqual(proposed(text), ['--column', 'token=rong_token']);
    assert.ok(!text.includes(token('ann')), text);

    const ignoring = ['--ignore', 'rong_token'];
    await run('users', table, ignoring);
    assert.match((await run('users', table, [...ignoring, '--verify'])).text, /Not compared.*token in 1/);
    const groups = await run('groups', ['groupId,userId,join_date', 'club,ann,2024-01-31'], ['--dry-run'], 1);
    assert.deepEqual(proposed(groups.text), ['--column', 'joinTime=join_date']);
  });

  test('a row with shifted cells keeps the whole table from being imported', async (t) => {
    const { run, verify } = await rehearsal(t);
    const header = 'userId|name|portraitUri|token';
    const shifted = [header, 'ann|Ann | Sales|https://example.com/pictures/ann.png|', 'bo|Bo||'];
    assert.match((await run('users', shifted, [], 1)).text, /has 5 cells[^]*Nothing was changed/);
    await verify('users', ['userId', 'bo'], /^missing/);

    const url = [header, 'cy|Cy||https://example.com/pictures/cy.png'];
    assert.match((await run('users', url, [], 1)).text, /token is a URL/);
    const compact = ['groupId,userId,joinTime', 'club,bo,202401310800'];
    assert.match((await run('groups', compact, UNKNOWN_USERS, 1)).text, /:2: joinTime is "202401310800"/);
  });

  test('a doubt is an error until it is allowed', async (t) => {
    const { run } = await rehearsal(t);
    const table = ['userId,name', 'ann,???'];
    assert.match((await run('users', table, [], 1)).text, /--allow damaged-text[^]*Nothing was changed/);
    assert.equal((await run('users', table, ['--allow', 'damaged-text'])).counts.imported, 1);
  });

  test('the import names a user who stays although the table now leaves them out', async (t) => {
    const { run } = await rehearsal(t);
    const table = (deleted) => ['userId,name,isDeleted', 'ann,Ann,0', `bo,Bo,${deleted}`];
    await run('users', table(0), ['--deleted', 'skip']);
    for (const options of [
      ['--deleted', 'skip'],
      ['--where', 'isDeleted=0'],
    ])
      assert.match((await run('users', table(1), options)).text, /1 were imported earlier, and stay[^]*"bo"/);
  });

  test('a file of rejected rows is not a complete table', async (t) => {
    const { node, run, verify } = await rehearsal(t);
    const rejected = join(node.group.directory, 'rejected.csv');
    await run('users', ['userId', 'ann', 'bo']);
    const future = NOW + 9 * DAY;
    const table = ['groupId,userId,joinTime', 'club,ann,', `club,bo,${future}`];
    await run('groups', table, ['--rejected', rejected], 1);

    const mended = [readFileSync(rejected, 'utf8').replaceAll(`${future}`, `${NOW}`)];
    assert.match((await run('groups', mended, COMPLETE, 1)).text, /not a complete table/);
    await run('groups', mended);
    await verify('groups', ['groupId,userId,joinTime', 'club,ann,', `club,bo,${NOW}`]);
  });

  test('a value that was cleared since the trial is listed, and then removed', async (t) => {
    const { api, run } = await rehearsal(t);
    const TABLES = {
      users: [
        [
          { userId: 'ann', name: 'Ann', portraitUri: 'https://example.com/a.png' },
          { userId: 'bo', name: 'Bo' },
        ],
        [{ userId: 'ann', name: '', portraitUri: null }, { userId: 'bo' }, { userId: 'bo', name: 'Bo' }],
        'name, portraitUri',
      ],
      groups: [
        ['groupId,userId,groupName,nickname', 'club,ann,Club,Annie', 'club,bo,Club,'],
        ['groupId,userId,groupName,nickname', 'club,ann,,', 'club,bo,Club,'],
        'nickname',
      ],
      profiles: [
        [{ userId: 'ann', userProfile: { uniqueId: 'annie1', location: 'Oslo' }, userExtProfile: { team: 'A' } }],
        [{ userId: 'ann', userProfile: { location: 'Oslo' }, userExtProfile: '' }],
        'uniqueId, userExtProfile.team',
      ],
      friends: [
        [{ userId: 'ann', targetId: 'bo', remarkName: 'B', friendExtProfile: { tag: 'x' } }],
        ['userId,targetId,remarkName,friendExtProfile', 'ann,bo,,'],
        'remarkName, friendExtProfile.tag',
      ],
      owners: [
        [{ groupId: 'club', owner: 'ann', groupProfile: { announcement: 'Hi' }, permissions: { joinPerm: 1 } }],
        [{ groupId: 'club', owner: 'ann', groupProfile: {}, permissions: { removePerm: 0 } }],
        'groupProfile.announcement, permissions.join',
      ],
    };
    for (const [kind, [trial, final, cleared]] of Object.entries(TABLES)) {
      await run(kind, trial);
      const { text } = await run(kind, final, ['--verify'], 1);
      assert.deepEqual(
        [...text.matchAll(/an earlier import has set: (.*)/g)].map(([, names]) => names),
        [cleared],
      );

      await run(kind, final);
      await run(kind, final, ['--verify']);
      assert.doesNotMatch((await run(kind, final)).text, /[1-9] imported/, kind);
    }

    const [group] = (await api.call('entrust/group/profile/query', { groupIds: 'club' })).profiles;
    assert.deepEqual([group.name, group.permissions.joinPerm, group.groupProfile.announcement], ['Club', 0, undefined]);
    assert.equal((await api.call('user/info', { userId: 'ann' })).userName, '');
  });

  test('a missing direction of a friendship loses its remark if the table is complete', async (t) => {
    const { node, run } = await rehearsal(t);
    await run('users', ['userId', 'ann', 'bo']);
    const [header, ofAnn, ofBo] = ['userId,targetId,remarkName', 'ann,bo,B', 'bo,ann,A'];
    await run('friends', [header, ofAnn, ofBo]);

    await run('friends', [header, ofBo], [...COMPLETE, file(node, ['userId,targetId', 'ann,bo'])]);
    await run('friends', [header, ofBo]);
    assert.match((await run('friends', [header, ofBo], ['--verify'], 1)).text, /the friend's remarkName/);
    await run('friends', [header, ofBo], COMPLETE);
    await run('friends', [header, ofBo], ['--verify']);
  });

  test('an absent column and a value that was set here stay', async (t) => {
    const { api, node, run } = await rehearsal(t);
    await run('users', ['userId,name', 'ann,Ann', 'bo,Bo']);
    await api.call('user/refresh', { userId: 'bo', name: 'Robert' });

    await run('users', ['userId', 'ann'], [file(node, ['userId,name', 'bo,'])]);
    await run('profiles', [{ userId: 'ann', userProfile: { name: null } }]);
    await run('users', ['userId,name', 'ann,Ann', 'bo,Robert'], ['--verify']);
  });

  test('a group gets its owner although a manager was erased', async (t) => {
    const { node, run, verify } = await rehearsal(t);
    await run('users', ['userId', 'ann', 'bo', 'cy']);
    await run('groups', members('ann', 'bo', 'cy'));
    await succeeds(node, 'user', 'erase', '--app', 'test', '--user', 'cy', '--yes');

    const owners = [{ groupId: 'club', owner: 'ann', managers: ['bo', 'cy'] }];
    assert.match((await run('owners', owners, UNKNOWN_USERS)).text, /"cy"/);
    await verify('owners', ['groupId,owner,managers', 'club,ann,bo']);
  });
});
