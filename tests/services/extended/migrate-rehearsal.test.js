/** `hongyan migrate` examines a table, and corrects the roles, friends and tokens of an earlier import. */

import assert from 'node:assert/strict';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { until } from '../../support/wait.js';
import { startWithRelay } from '../support/contacts.js';
import { succeeds } from '../support/features.js';
import { DAY, UNKNOWN_USERS, file, inGroup, line, migrate } from '../support/migrate.js';
import { COMPLETE, NOW, members, rehearsal, texts, token } from '../support/rehearsal.js';

describe('a rehearsal of hongyan migrate', { concurrency: 3 }, () => {
  test('a table that would give access to the wrong person is refused, and so is each doubt until it is allowed', async (t) => {
    const { run, verify } = await rehearsal(t);
    const rounded = ['userId,name', 'ann,Ann', '1234567890123450000,Bo', '1234567890123450000,Cy'];
    assert.match((await run('users', rounded, [], 1)).text, /--trust-ids\n.*:4: .* has "Cy", unlike in .*:3\n/);
    await verify('users', ['userId', 'ann'], /^missing/);
    await run('users', rounded, ['--trust-ids', '--allow', 'rounded-ids']);
    await run('users', ['userId', 'bo']);

    const marked = ['groupId,userId,isDeleted', 'club,ann,0', 'club,bo,1'];
    for (const flags of [[], ['--where', 'isDeleted!=true']])
      assert.match((await run('groups', marked, flags, 1)).text, /"isDeleted" marks rows as deleted.*\n.*:3: "1"/);
    assert.deepEqual((await run('groups', marked, ['--deleted', 'skip'])).counts, {
      imported: 1,
      'left out: marked as deleted': 1,
    });

    const doubtful = ['groupId,userId,groupName,joinTime,status', 'g, 7,???,1985-01-01,pending'];
    const options = ['--timezone', 'UTC', '--where', 'status!=left'];
    const DOUBTS = {
      'inactive-rows': 'pending or inactive',
      'unknown-users': 'unknown or removed',
      'early-times': 'before the year 2000',
      'damaged-text': 'wrong encoding',
      'trimmed-ids': 'spaces or quotes',
    };
    const refused = await run('groups', doubtful, options, 1);
    const allowed = await run('groups', doubtful, [
      ...options,
      ...Object.keys(DOUBTS).map((name) => `--allow=${name}`),
    ]);
    for (const doubt of Object.values(DOUBTS)) {
      assert.match(refused.text, new RegExp(`^error: .*${doubt}`, 'm'));
      assert.match(allowed.text, new RegExp(`^warning: .*${doubt}`, 'm'));
    }
    const shown = (await run('users', ['id,token', `007,${token('x')}`], ['--dry-run', '--column', 'userId=id'])).text;
    assert.match(shown, /:2: read as userId "007", name "", portraitUri "", token \*\*\* \(22 characters\)\n/);
  });

  test('roles, friends and profiles follow later tables, except for changes that were made here', async (t) => {
    const { node, api, backend, connect, run, verify } = await rehearsal(t);
    const [, bo] = await connect('ann bo cy di');
    await run('groups', [...members('ann', 'bo', 'cy'), 'other,ann,Other']);
    const owners = ['groupId,owner,managers', 'club,ann,bo'];
    const trial = [owners[0], 'club,ann,"bo,cy"', 'other,ann,'];
    await run('owners', trial);
    assert.match((await run('owners', owners)).text, /"cy" is still a manager/);
    assert.equal((await run('owners', owners, COMPLETE)).counts.withdrawn, 2);
    await verify('owners', trial, /"cy" is not a manager/, /^missing/);
    await run('owners', trial);
    await verify('owners', trial);
    await backend.call('group/quit', { groupId: 'club', userId: 'ann' });
    await bo.ok('hosted_managers', { target: 'club', users: ['cy'], on: false });
    await backend.call('group/join', { groupId: 'club', userId: 'ann' });
    assert.match((await run('owners', trial)).text, /stays different.*the owner is "bo"/);
    assert.deepEqual(await api.roles('club'), { ann: 'member', bo: 'owner', cy: 'member' });

    const friends = ['bo', 'cy', 'di'].map((targetId) => ({
      userId: 'ann',
      targetId,
      friendExtProfile: { tag: 'work' },
    }));
    await run('friends', friends);
    await backend.call('friend/profile/set', { userId: 'ann', targetId: 'cy', friendExtProfile: '{"tag":"home"}' });
    await run('friends', friends.slice(0, 1), COMPLETE);
    await verify('friends', friends, /"home", not "work"/, /^missing.*"di"/);
    await run('friends', friends);
    await verify('friends', friends, /"home", not "work"/);

    const set = (profile) => backend.call('user/profile/set', { userId: 'ann', userProfile: JSON.stringify(profile) });
    const userProfile = { email: 'ann@example.org', birthday: '1990', location: 'Rome' };
    await set({ location: 'Oslo' });
    await run('profiles', [{ userId: 'ann', userProfile }]);
    await set({ birthday: '' });
    await run('profiles', [
      { userId: 'ann', userProfile },
      '{"userId":"ann","userExtProfile":{"team":20261226123456789012345}}',
    ]);
    await verify(
      'profiles',
      [{ userId: 'ann', userProfile, userExtProfile: { team: '20261226123456789012345' } }],
      /"ann": birthday is "", not "1990"; location is "Oslo", not "Rome"$/,
    );
    await run('profiles', [{ userId: 'only', userProfile }], UNKNOWN_USERS);
    assert.match(await succeeds(node, 'user', 'export', '--app', 'test', '--user', 'only'), /Rome/);
  });

  test('a withdrawal reaches former members and owners, and later removals hold', async (t) => {
    const { api, backend, connect, run, verify } = await rehearsal(t);
    const [, bo, cy] = await connect('ann bo cy di');
    const [trial, owners] = [members('ann', 'bo', 'cy', 'di'), ['groupId,owner', 'club,ann']];
    const friends = ['userId,targetId', 'ann,bo', 'ann,di'];
    await run('groups', trial);
    await run('owners', owners);
    await run('friends', friends);
    await run('messages', [line('old', NOW - DAY, inGroup('club'))]);
    await backend.call('group/quit', { groupId: 'club', userId: 'cy' });
    assert.deepEqual(await texts(cy), ['old']);
    await run('groups', members('bo'), COMPLETE);
    await run('friends', friends.slice(0, 2), COMPLETE);
    assert.deepEqual(await texts(cy), []);
    await bo.ok('hosted_set', { target: 'club', set: { announcement: 'mine' } });
    await backend.call('group/sync', { userId: 'di', 'group[other]': 'Other' });
    await backend.call('friend/clean', { userId: 'di' });
    await run('groups', trial);
    await run('owners', owners);
    await run('friends', friends);
    assert.deepEqual(await api.roles('club'), { ann: 'owner', bo: 'member' });
    await verify('friends', friends, /"di".*has ended/);
  });

  test('a device whose token is moved does not go on as the previous user', async (t) => {
    const { backend, run } = await rehearsal(t);
    await run('users', ['userId,token', `ann,${token('bo')}`]);
    const device = await backend.connect('', token('bo'));
    assert.equal(device.user, 'ann');
    await run('users', ['userId,token', `bo,${token('bo')}`], ['--move-tokens']);
    await until(() => device.user === 'bo');
  });

  test('an old table does not give a withdrawn member a new group with the same id', async (t) => {
    const { backend, connect, run } = await rehearsal(t);
    await run('users', ['userId', 'ann', 'bo']);
    await run('groups', members('ann', 'bo'));
    await run('groups', members('ann'), COMPLETE);
    await backend.call('group/dismiss', { groupId: 'club', userId: 'ann' });
    await backend.call('group/create', { groupId: 'club', userId: 'cy', groupName: 'Other' });
    await backend.call('message/group/publish', {
      fromUserId: 'cy',
      toGroupId: 'club',
      objectName: 'RC:TxtMsg',
      content: '{"content":"secret"}',
    });
    await backend.call('group/quit', { groupId: 'club', userId: 'bo' });
    await run('groups', members('ann', 'bo'));
    const [bo] = await connect('bo');
    assert.deepEqual(await texts(bo), []);
  });

  test('a complete table waits for a node that may know of changes', async (t) => {
    const {
      nodes: [east, west],
      links,
    } = await startWithRelay(t);
    await migrate(east, 'users', file(east, ['userId', 'ann', 'bo']));
    await migrate(east, 'groups', file(east, members('ann', 'bo')));
    await until(async () => (await west.backend.call('group/user/query', { groupId: 'club' })).users.length === 2);
    links.setCut(east, true);
    await west.backend.call('group/join', { groupId: 'club', userId: 'bo' });
    const running = east.command('migrate', 'groups', '--app', 'test', file(east, members('ann')), ...COMPLETE);
    let said = '';
    running.child.stderr.on('data', (chunk) => (said += chunk));
    await until(() => said.includes('Waiting up to') || running.child.exitCode !== null, 'the command waits');

    links.setCut(east, false);
    const { code, text } = await running;
    assert.equal(code, 0, text);
    assert.match(text, /Waiting up to .* one is not linked/);
    assert.doesNotMatch(text, /^ +\d+ withdrawn$/m);
    assert.equal((await east.backend.call('group/user/query', { groupId: 'club' })).users.length, 2);
  });

  test('tokens move from a trial app, and rejected rows are imported again', async (t) => {
    const { node, run, verify } = await rehearsal(t);
    const users = ['userId,name,token', `007,=1+1,${token('ann')}`];
    await succeeds(node, 'migrate', 'users', '--app', 'other', file(node, users));
    const rejected = `${file(node, [])}.csv`;
    assert.match((await run('users', users, ['--rejected', rejected], 1)).text, /of the app other. --move-tokens/);
    assert.equal(statSync(rejected).mode & 0o777, 0o600);
    assert.match(readFileSync(rejected, 'utf8'), /,"'007","'=1\+1",/);
    await run('users', users, ['--rejected', rejected], 2);
    await run('users', [...users, `bo,,${token('ann')}`], ['--move-tokens'], 1);
    await migrate(node, 'users', [rejected, '--move-tokens']);
    await verify('users', users);

    const log = `${rejected}.log`;
    await run('messages', [line('hi', NOW - DAY, { appId: 'wrong' })], ['--rejected', log], 1);
    writeFileSync(log, readFileSync(log, 'utf8').replaceAll('wrong', 'test'));
    await migrate(node, 'messages', log);
    await verify('messages', [line('hi', NOW - DAY)]);
  });

  test('an old id finds its message only for those who see it, and an export keeps long numbers', async (t) => {
    const { node, connect, run } = await rehearsal(t);
    const [ann, bo] = await connect('ann bo');
    await run('groups', ['groupId,userId,joinTime', 'club,ann,', `club,bo,${NOW}`]);
    await run('messages', [
      line('A-1', NOW - DAY, { ...inGroup('club'), content: '{"order":\n20261226123456789012345}' }),
    ]);
    const found = async (device, id) =>
      (await device.ok('imported', { kind: 3, target: 'club', old_id: id })).messages.length;
    assert.deepEqual([await found(ann, 'A-1'), await found(ann, 'A-2'), await found(bo, 'A-1')], [1, 0, 0]);
    assert.match(
      await succeeds(node, 'user', 'export', '--app', 'test', '--user', 'ann'),
      /\{"order":20261226123456789012345\}/,
    );
  });
});
