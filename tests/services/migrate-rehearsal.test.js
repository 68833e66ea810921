/** `hongyan migrate` examines a table, verifies its result, and corrects an earlier import. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { promisify } from 'node:util';
import { needs } from '../support/needs.js';
import { until } from '../support/wait.js';
import { start, startWithRelay } from './support/contacts.js';
import { succeeds } from './support/features.js';
import { DAY, file, inGroup, line, migrate } from './support/migrate.js';
import { postgres } from './support/postgres.js';
import { BINARY } from './support/webhooks.js';

const NOW = Date.now();
const token = (id) => `old-token-0123456789-${id}`;
const COMPLETE = ['--complete', '--yes'];
const members = (...ids) => ['groupId,userId,groupName', ...ids.map((id) => `club,${id},Club`)];

async function rehearsal(t, options) {
  const all = await start(t, options);
  const { node } = all;
  const run = (kind, lines, flags = [], code = 0) => migrate(node, kind, [file(node, lines), ...flags], code);
  /** Expects exactly these differences, each as a pattern for its kind and text. */
  async function verify(kind, lines, ...expected) {
    const { text } = await run(kind, lines, ['--verify', '--json'], expected.length ? 1 : 0);
    const { differences } = JSON.parse(text.slice(text.indexOf('{"differences"'), text.lastIndexOf('}') + 1));
    assert.equal(differences.length, expected.length, text);
    differences.forEach((found, at) => assert.match(`${found.kind}: ${found.text}`, expected[at]));
  }
  return { ...all, run, verify };
}

const texts = async (device) =>
  (await device.ok('history', { kind: 3, target: 'club' })).messages.map(({ content }) => content.content);

describe('a rehearsal of hongyan migrate', { concurrency: 3 }, () => {
  test('a table that would give access to the wrong person is refused, and other doubts are warnings', async (t) => {
    const { run, verify } = await rehearsal(t);
    const rounded = ['userId,name', 'ann,Ann', '1234567890123450000,Bo', '1234567890123450000,Cy'];
    assert.match((await run('users', rounded, [], 1)).text, /--trust-ids\n.*:4: .* has "Cy", unlike in .*:3\n/);
    await verify('users', ['userId', 'ann'], /^missing/);
    await run('users', rounded, ['--trust-ids']);

    const marked = ['groupId,userId,isDeleted', 'club,ann,0', 'club,bo,1'];
    for (const flags of [[], ['--where', 'isDeleted!=true']])
      assert.match((await run('groups', marked, flags, 1)).text, /"isDeleted" marks rows as deleted.*\n.*:3: "1"/);
    assert.deepEqual((await run('groups', marked, ['--deleted', 'skip'])).counts, {
      imported: 1,
      'left out: marked as deleted': 1,
    });

    const { text } = await run('groups', ['groupId,userId,groupName,joinTime,status', 'g, 7,???,1985-01-01,pending']);
    for (const doubt of [
      'pending or inactive',
      'unknown or removed',
      'before the year 2000',
      'wrong encoding',
      'spaces or quotes',
    ])
      assert.match(text, new RegExp(`^warning: .*${doubt}`, 'm'));
    const shown = (await run('users', ['id,token', `007,${token('x')}`], ['--dry-run', '--column', 'userId=id'])).text;
    assert.match(shown, /:2: read as userId "007", name "", portraitUri "", token \*\*\* \(22 characters\)\n/);
  });

  test('--verify finds a planted difference of each kind, and writes nothing', async (t) => {
    const { node, backend, run, verify } = await rehearsal(t);
    const recall = line('r', NOW - DAY + 9, {
      classname: 'RC:RcCmd',
      content: { MessageUId: 'wrong', SentTime: `${NOW - DAY}` },
    });
    const tables = {
      users: ['userId,name,token', ...['ann', 'bo', 'cy'].map((id) => `${id},${id},${token(id)}`)],
      groups: members('ann', 'bo', 'cy'),
      profiles: ['ann', 'bo'].map((userId) => ({ userId, userProfile: { location: 'Oslo' } })),
      friends: ['userId,targetId,remarkName', 'ann,bo,Bobo', 'cy,ann,'],
      owners: ['groupId,owner,managers', 'club,ann,bo'],
      messages: [line('hi', NOW - DAY), line('all', NOW - DAY, inGroup('club')), line('wrong', NOW - DAY), recall],
    };
    for (const [kind, lines] of Object.entries(tables)) {
      const before = (await node.status()).items;
      assert.equal(
        (await run(kind, lines, ['--verify'], 1)).counts.missing,
        lines.length - (typeof lines[0] === 'string'),
      );
      if (kind === 'messages') assert.equal((await node.status()).items, before);
      await run(kind, lines);
      await verify(kind, lines);
    }
    await backend.call('user/token/expire', { userId: 'bo', time: Date.now() });
    await verify(
      'users',
      ['userId,name,token', `ann,Anna,${token('cy')}`, `bo,,${token('bo')}`],
      /^different.*name is "ann", not "Anna"; the token logs in as "cy"/,
      /revoked/,
      /^extra: the user "cy"/,
    );
    await backend.call('group/quit', { userId: 'cy', groupId: 'club' });
    await verify(
      'groups',
      ['groupId,userId,joinTime', `club,ann,${NOW}`, 'club,cy,'],
      /from before joinTime/,
      /^missing.*"cy".*have left/,
      /^extra.*"bo"/,
    );
    await verify(
      'profiles',
      [{ userId: 'ann', userProfile: { location: 'Rome' } }],
      /"Oslo", not "Rome"/,
      /^extra.*"bo"/,
    );
    await verify('friends', ['userId,targetId,remarkName', 'ann,bo,B'], /"Bobo", not "B"/, /^extra.*"ann" and "cy"/);
    await verify(
      'owners',
      [{ groupId: 'club', owner: 'cy', permissions: { joinPerm: 3 } }],
      /owner is "ann", not "cy"; joinPerm/,
      /^extra: the manager "bo"/,
    );
    const unseen = line('unseen', NOW - DAY, inGroup('empty'));
    await run('messages', [unseen]);
    const [hi, all, wrong] = tables.messages;
    await verify(
      'messages',
      [{ ...hi, content: { content: 'ho' } }, { ...all, groupUserIds: ['bo'] }, unseen, wrong],
      /another content/,
      /all members see it/,
      /no member of the group "empty" sees it/,
      /recall .* not in the input/,
    );
  });

  for (const store of ['files', 'PostgreSQL']) {
    const skip = store === 'PostgreSQL' && needs('postgres');
    test(
      `with ${store}, a complete table withdraws members until a later import, and what was done here stays`,
      { skip },
      async (t) => {
        const settings = store === 'files' ? {} : { 'store.url': await postgres(t) };
        const { api, backend, connect, run, verify } = await rehearsal(t, { settings });
        const [ann, bo] = await connect('ann bo cy di ed');
        const trial = members('ann', 'bo', 'cy', 'di', 'ed');
        await run('groups', trial);
        await run('owners', ['groupId,owner,managers', 'club,ann,bo']);
        await run('messages', [line('old', NOW - DAY, inGroup('club'))]);
        await backend.call('group/join', { groupId: 'club', userId: 'cy' });
        await backend.call('entrust/group/manager/add', { groupId: 'club', userIds: 'di' });

        assert.match((await run('groups', members('ann'), ['--complete'], 1)).text, /2 would be withdrawn.*--yes/);
        assert.match((await run('groups', members(), COMPLETE, 1)).text, /is empty/);
        assert.match((await run('groups', members('ann', ''), COMPLETE, 1)).text, /failed rows/);
        assert.deepEqual(await texts(bo), ['old']);
        assert.equal((await run('groups', members('ann'), COMPLETE)).counts.withdrawn, 2);
        await verify('groups', members('ann'));
        await ann.say('club', 'new');
        assert.deepEqual(await texts(bo), []);
        assert.deepEqual(await api.roles('club'), { ann: 'owner', cy: 'member', di: 'manager' });

        await backend.call('group/quit', { groupId: 'club', userId: 'ed' });
        await run('groups', trial);
        assert.deepEqual(await texts(bo), ['old', 'new']);
        assert.deepEqual(await api.roles('club'), { ann: 'owner', bo: 'member', cy: 'member', di: 'manager' });
        await run('groups', ['groupId,userId,joinTime', 'club,ann,', `club,bo,${NOW - 2 * DAY}`]);
        await run('groups', ['groupId,userId,joinTime', 'club,ann,', `club,bo,${NOW - 1000}`], COMPLETE);
        assert.deepEqual(await texts(bo), ['new']);
      },
    );
  }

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
    await run('profiles', [{ userId: 'only', userProfile }]);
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

test('commands name the likely mistake: a missing --config, or a table for an unknown app', async (t) => {
  const { node } = await start(t);
  const { text } = await node.command('check', '--set', `push.per_app=${file(node, ['[tset]', '[test]'])}`);
  assert.deepEqual(text.match(/push.per_app has the table \S+/g), ['push.per_app has the table [tset],']);
  const invite = promisify(execFile)(BINARY, ['invite', '--user', 'ann'], { cwd: node.group.directory, env: {} });
  await assert.rejects(invite, /no apps found.*--config/);
});
