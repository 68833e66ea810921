/** `hongyan migrate` verifies its result, and corrects an earlier import. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { describe, test } from 'node:test';
import { promisify } from 'node:util';
import { needs } from '../support/needs.js';
import { binary } from '../support/node-process.js';
import { start } from './support/contacts.js';
import { DAY, file, inGroup, line } from './support/migrate.js';
import { postgres } from './support/postgres.js';
import { COMPLETE, NOW, members, rehearsal, texts, token } from './support/rehearsal.js';

describe('a rehearsal of hongyan migrate', { concurrency: 3 }, () => {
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
        assert.match((await run('groups', members('ann', ''), COMPLETE, 1)).text, /table is refused/);
        const future = ['groupId,userId,joinTime', 'club,ann,', `club,bo,${NOW + 9 * DAY}`];
        assert.match((await run('groups', future, COMPLETE, 1)).text, /failed rows/);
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
});

test('commands name the likely mistake: a missing --config, or a table for an unknown app', async (t) => {
  const { node } = await start(t);
  const { text } = await node.command('check', '--set', `push.per_app=${file(node, ['[tset]', '[test]'])}`);
  assert.deepEqual(text.match(/push.per_app has the table \S+/g), ['push.per_app has the table [tset],']);
  const invite = promisify(execFile)(binary, ['invite', '--user', 'ann'], { cwd: node.group.directory, env: {} });
  await assert.rejects(invite, /no apps found.*--config/);
});
