/** `hongyan migrate` asks instead of guessing. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { succeeds } from './support/features.js';
import { file } from './support/migrate.js';
import { COMPLETE, members, rehearsal, token } from './support/rehearsal.js';

const STRICT = '--strict';

/** The options that a dry run proposes. */
const proposed = (text) => [...text.matchAll(/^ {2}(--\w+) (\S+)/gm)].flatMap(([, option, value]) => [option, value]);

describe('hongyan migrate', { concurrency: 3 }, () => {
  test('a column that nothing reads is a warning, and with --strict an error', async (t) => {
    const { run, verify } = await rehearsal(t);
    const ENDINGS = [
      ['removed_from_group', '0', '1'],
      ['ended_at', '', '2024-01-31'],
      ['in_group', '1', '0'],
      ['role', 'member', 'kicked'],
    ];
    for (const [column, current, ended] of ENDINGS) {
      const table = [`groupId,userId,${column}`, `club,ann,${current}`, `club,bo,${current}`, `club,cy,${ended}`];
      assert.match((await run('groups', table, [STRICT], 1)).text, /no option decides[^]*Nothing was changed/);

      const { text } = await run('groups', table, [STRICT, '--dry-run'], 1);
      const options = proposed(text);
      assert.ok(text.includes(` or --ignore ${column} `), text);
      assert.deepEqual(options, ['--where', `${column}=${current}`]);
      await run('groups', table, [STRICT, ...options, '--allow', 'unknown-users']);
      await verify('groups', ['groupId,userId', 'club,ann', 'club,bo']);
    }

    const noted = ['userId,note', 'ann,hi'];
    assert.match((await run('users', noted)).text, /warning: these columns are ignored: "note"/);
    assert.doesNotMatch((await run('users', noted, [STRICT, '--ignore', 'note'])).text, /warning/);
  });

  test('a dry run proposes similar columns, and --verify names what it has not compared', async (t) => {
    const { run } = await rehearsal(t);
    const table = ['userId,name,rong_token', `ann,Ann,${token('ann')}`];
    const { text } = await run('users', table, ['--dry-run']);
    assert.deepEqual(proposed(text), ['--column', 'token=rong_token']);
    assert.ok(!text.includes(token('ann')), text);

    await run('users', table);
    assert.match((await run('users', table, ['--verify'])).text, /Not compared.*token in 1/);
    const groups = await run('groups', ['groupId,userId,join_date', 'club,ann,2024-01-31'], ['--dry-run']);
    assert.deepEqual(proposed(groups.text), ['--column', 'joinTime=join_date']);
  });

  test('a row with shifted cells fails, and with --strict the whole table does', async (t) => {
    const { run } = await rehearsal(t);
    const header = 'userId|name|portraitUri|token';
    const shifted = [header, 'ann|Ann | Sales|https://example.com/pictures/ann.png|', 'bo|Bo||'];
    assert.match((await run('users', shifted, [STRICT], 1)).text, /has 5 cells[^]*Nothing was changed/);
    assert.deepEqual((await run('users', shifted, [], 1)).counts, { imported: 1, failed: 1 });

    const url = [header, 'cy|Cy||https://example.com/pictures/cy.png'];
    assert.match((await run('users', url, [], 1)).text, /token is a URL/);
    const compact = ['groupId,userId,joinTime', 'club,bo,202401310800'];
    assert.deepEqual((await run('groups', compact, [], 1)).counts.failed, 1);
  });

  test('with --strict, a doubt is an error until it is allowed', async (t) => {
    const { run } = await rehearsal(t);
    const table = ['userId,name', 'ann,???'];
    assert.match((await run('users', table, [STRICT], 1)).text, /--allow damaged-text[^]*Nothing was changed/);
    assert.equal((await run('users', table, [STRICT, '--allow', 'damaged-text'])).counts.imported, 1);
  });

  test('the import names a user who stays although the table now leaves them out', async (t) => {
    const { run } = await rehearsal(t);
    const table = (deleted) => ['userId,name,isDeleted', 'ann,Ann,0', `bo,Bo,${deleted}`];
    await run('users', table(0));
    for (const options of [
      ['--deleted', 'skip'],
      [STRICT, '--where', 'isDeleted=0'],
    ])
      assert.match((await run('users', table(1), options)).text, /1 were imported earlier, and stay[^]*"bo"/);
  });

  test('a file of rejected rows is not a complete table', async (t) => {
    const { node, run, verify } = await rehearsal(t);
    const rejected = join(node.group.directory, 'rejected.csv');
    const table = ['groupId,userId,joinTime', 'club,ann,', 'club,bo,yesterday'];
    await run('groups', table, ['--rejected', rejected], 1);

    const mended = [readFileSync(rejected, 'utf8').replaceAll('yesterday', '')];
    assert.match((await run('groups', mended, COMPLETE, 1)).text, /not a complete table/);
    await run('groups', mended);
    await verify('groups', ['groupId,userId', 'club,ann', 'club,bo']);
  });

  test('with --strict, a value that was cleared since the trial is listed, and then removed', async (t) => {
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
      await run(kind, trial, [STRICT]);
      for (const options of [[], ['--verify']]) {
        const kept = `an earlier import has set: ${cleared}. --strict removes that`;
        assert.ok((await run(kind, final, options)).text.includes(kept), `${kind} ${options}`);
      }
      const { text } = await run(kind, final, [STRICT, '--verify'], 1);
      assert.deepEqual(
        [...text.matchAll(/an earlier import has set: (.*)/g)].map(([, names]) => names),
        [cleared],
      );

      await run(kind, final, [STRICT]);
      await run(kind, final, [STRICT, '--verify']);
      assert.doesNotMatch((await run(kind, final, [STRICT])).text, /[1-9] imported/, kind);
    }

    const [group] = (await api.call('entrust/group/profile/query', { groupIds: 'club' })).profiles;
    assert.deepEqual([group.name, group.permissions.joinPerm, group.groupProfile.announcement], ['Club', 0, undefined]);
    assert.equal((await api.call('user/info', { userId: 'ann' })).userName, '');
  });

  test('with --strict, a missing direction of a friendship loses its remark if the table is complete', async (t) => {
    const { node, run } = await rehearsal(t);
    await run('users', ['userId', 'ann', 'bo']);
    const [header, ofAnn, ofBo] = ['userId,targetId,remarkName', 'ann,bo,B', 'bo,ann,A'];
    await run('friends', [header, ofAnn, ofBo], [STRICT]);

    await run('friends', [header, ofBo], [STRICT, ...COMPLETE, file(node, ['userId,targetId', 'ann,bo'])]);
    await run('friends', [header, ofBo], [STRICT]);
    assert.match((await run('friends', [header, ofBo], [STRICT, '--verify'], 1)).text, /the friend's remarkName/);
    await run('friends', [header, ofBo], [STRICT, ...COMPLETE]);
    await run('friends', [header, ofBo], [STRICT, '--verify']);
  });

  test('with --strict, an absent column and a value that was set here stay', async (t) => {
    const { api, node, run } = await rehearsal(t);
    await run('users', ['userId,name', 'ann,Ann', 'bo,Bo'], [STRICT]);
    await api.call('user/refresh', { userId: 'bo', name: 'Robert' });

    await run('users', ['userId', 'ann'], [STRICT, file(node, ['userId,name', 'bo,'])]);
    await run('profiles', [{ userId: 'ann', userProfile: { name: null } }], [STRICT]);
    await run('users', ['userId,name', 'ann,Ann', 'bo,Robert'], [STRICT, '--verify']);
  });

  test('a group gets its owner although a manager was erased', async (t) => {
    const { node, run, verify } = await rehearsal(t);
    await run('users', ['userId', 'ann', 'bo', 'cy']);
    await run('groups', members('ann', 'bo', 'cy'));
    await succeeds(node, 'user', 'erase', '--app', 'test', '--user', 'cy', '--yes');

    const owners = [{ groupId: 'club', owner: 'ann', managers: ['bo', 'cy'] }];
    assert.match((await run('owners', owners)).text, /"cy"/);
    await verify('owners', ['groupId,owner,managers', 'club,ann,bo']);
  });
});
