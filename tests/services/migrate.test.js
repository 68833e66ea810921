/** `hongyan migrate` with real nodes: what is imported, and what it must not disturb. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { describe, test } from 'node:test';
import { ulidTime } from '../../sdk/js/ulid.js';
import { needs } from '../support/needs.js';
import { text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { history } from './support/backend.js';
import { marksBelow, start, succeeds, vendorClient } from './support/features.js';
import { DAY, UNKNOWN_USERS, file, inGroup, line, migrate } from './support/migrate.js';
import { postgres } from './support/postgres.js';
import { absent } from './support/push.js';
const NOW = Date.now();
const oldToken = () => `+/${randomBytes(48).toString('base64')}@nav.example.com;nav.example.net`;
const listed = async (one) =>
  (await one.conversations()).conversations.map(({ target, unread, last }) => [target, unread, last?.content.content]);
const recall = (messageUId, sentTime) =>
  line('recall', sentTime + 9, { classname: 'RC:RcCmd', content: { messageUId, sentTime } });

async function isAdmitted(node, token) {
  const response = await fetch(`${node.url}/v1/uploads/token`, {
    method: 'POST',
    headers: { Authorization: `Bearer ${token}` },
  });
  const connected = await node.backend.connect('', token).then(
    () => true,
    () => false,
  );
  assert.equal(response.ok, connected);
  return connected;
}

describe('hongyan migrate', { concurrency: 3 }, () => {
  for (const store of ['files', 'PostgreSQL']) {
    const skip = store === 'PostgreSQL' && needs('postgres');
    test(
      `with ${store}, imported messages are in histories, lists and searches of all nodes, and nowhere else`,
      { skip },
      async (t) => {
        const settings = async () => (store === 'files' ? {} : { 'store.url': await postgres(t) });
        const { east, west, users, receiver, service } = await start(t, { count: 2, hooks: ['messages'], settings });
        const [ann, bo] = [await users.connect(east, 'ann'), await users.connect(west, 'bo')];
        const [away, vendor] = [
          await users.connect(west, 'bo', 'away'),
          await vendorClient(west, await west.token('bo')),
        ];
        const subscription = await absent(east, service, 'cy');
        await away.disconnect();
        const live = await ann.send(text('live'));
        await until(() => bo.texts().length === 1);
        const lines = [
          ...['first', 'second', 'third'].map((words) => line(words, NOW - 400 * DAY)),
          line('MARK-recalled', NOW - DAY),
          line('undelivered', NOW - DAY, { isForbidden: 'true' }),
          line('after the live one', Math.max(Date.now(), ulidTime(live.id)) + 1),
          line('for cy', NOW - DAY, { targetId: 'cy' }),
          line('notice', NOW - 2 * DAY, { fromUserId: 'shop', targetType: 6 }),
          line('early', NOW - 9 * DAY, inGroup('club')),
          line('late', NOW - 4 * DAY, inGroup('club')),
          line('not for bo', NOW - 3 * DAY, { ...inGroup('club'), groupUserIds: ['cy'] }),
        ];
        const members = file(east, [
          'groupId,userId,groupName,joinTime',
          'club,ann,Club,',
          `club,bo,Club,${NOW - 5 * DAY}`,
        ]);
        await migrate(east, 'groups', members);
        const dry = await migrate(east, 'messages', [file(east, lines), '--dry-run']);
        assert.deepEqual(dry.counts, { 'would be imported': 10, 'left out: not delivered': 1 });
        assert.deepEqual(await history(ann, 1, 'bo'), ['live']);
        await migrate(east, 'messages', file(east, lines));
        await migrate(west, 'messages', file(west, [recall('MARK-recalled', NOW - DAY)]));
        assert.deepEqual((await migrate(west, 'messages', file(west, lines))).counts, {
          imported: 0,
          'already there': 10,
          'left out: not delivered': 1,
        });

        const expected = ['first', 'second', 'third', '(recalled)', 'live', 'after the live one'];
        for (const [one, other] of [
          [ann, 'bo'],
          [bo, 'ann'],
        ])
          assert.deepEqual(await history(one, 1, other), expected);
        assert.deepEqual(
          [await history(ann, 3, 'club'), await history(bo, 3, 'club')],
          [['early', 'late', 'not for bo'], ['late']],
        );
        assert.deepEqual(await listed(bo), [
          ['ann', 1, 'after the live one'],
          ['shop', 0, 'notice'],
          ['club', 0, 'late'],
        ]);
        const {
          messages: [found],
        } = await bo.searchMessages({ text: 'second' });
        assert.equal(Math.floor(found.at / 1000), NOW - 400 * DAY);
        // Old messages have their read ticks, but the live one has none.
        const late = (await ann.history(3, 'club')).messages[1];
        assert.deepEqual((await ann.readers(3, 'club', late.id)).users, ['bo']);
        const { messages } = await ann.history(1, 'bo');
        assert.equal((await ann.conversations()).conversations[0].peer_read, messages[3].id);

        await away.connect(await west.token('bo'));
        const fresh = await users.connect(east, 'bo', 'fresh');
        const end = await ann.send(text('end'));
        await ann.send(text('end', 'cy'));
        for (const one of [bo, away, fresh, vendor]) {
          await until(() => one.texts().includes('end'));
          assert.deepEqual(one.texts(), ['live', 'end']);
        }
        assert.deepEqual([(await subscription.next()).body, subscription.requests], ['end', []]);
        await until(() => receiver.texts().length >= 3);
        const receipts = ann
          .events('receipt')
          .filter(({ what, id }) => what !== 'delivered' || ![live.id, end.id].includes(id));
        assert.deepEqual([receiver.texts().sort(), receipts, bo.events('recall')], [['end', 'end', 'live'], [], []]);
        await vendor.close();
        if (store !== 'files') return;
        await succeeds(east, 'purge');
        assert.deepEqual([marksBelow(east.data), marksBelow(west.data)], [[], []]);
      },
    );
  }

  test('users and back ends treat imported messages like others, also by their old ids', async (t) => {
    const { node, backend, users } = await start(t);
    const [ann, bo] = [await users.connect(node, 'ann'), await users.connect(node, 'bo')];
    const lines = ['A-1', 'A-2', 'A-3', 'A-4'].map((id, n) => line(id, NOW - 30 * DAY + n));
    await migrate(node, 'messages', file(node, lines));
    const names = { fromUserId: 'ann', userId: 'ann', targetId: 'bo', conversationType: 1, sentTime: 1 };
    await backend.call('message/recall', { ...names, messageUID: 'A-1' });
    await backend.refused(
      'message/recall',
      { ...names, fromUserId: 'bo', targetId: 'ann', messageUID: 'A-2' },
      /not a message of fromUserId/,
    );
    await backend.call('message/expansion/set', { ...names, msgUID: 'A-2', extraKeyVal: '{"state":"paid"}' });
    assert.equal((await backend.call('message/expansion/query', { msgUID: 'A-2' })).extraContent.state.v, 'paid');
    await backend.call('message/private/modify', { ...names, msgUID: 'A-2', content: { content: 'edited' } });
    const { messages } = await ann.history(1, 'bo');
    await assert.rejects(bo.recall({ ...messages[2], target: 'ann' }), { code: 'not_found' });
    await ann.recall(messages[2]);
    await until(() => bo.events('recall').length === 2);
    await migrate(node, 'messages', file(node, lines));
    assert.deepEqual(await history(bo, 1, 'ann'), ['(recalled)', 'edited', '(recalled)', 'A-4']);
    assert.match(await succeeds(node, 'why', 'A-4'), /sent through another service/);

    const toAll = ['di', 'ed', 'fay'].map((targetId, n) => line('to all', NOW - DAY + n, { targetId }));
    await migrate(node, 'messages', file(node, toAll));
    await backend.call('message/recall', { ...names, targetId: 'di', messageUID: 'to all' });
    await backend.call('message/recall', { ...names, targetId: 'ed', messageUID: 'not imported yet' });
    await backend.call('message/recall', { ...names, fromUserId: 'ed', targetId: 'ann', messageUID: 'not his own' });
    const last = ['not imported yet', 'not his own'].map((id) => line(id, NOW - 2 * DAY, { targetId: 'ed' }));
    await migrate(node, 'messages', file(node, [...last, ...toAll]));
    assert.deepEqual(
      [await history(ann, 1, 'di'), await history(ann, 1, 'ed')],
      [['(recalled)'], ['(recalled)', 'not his own', 'to all']],
    );

    await migrate(node, 'messages', file(node, [line('from cy', NOW - DAY, { fromUserId: 'cy' })]));
    await bo.removeConversation(1, 'cy');
    assert.deepEqual(await listed(bo), [['ann', 0, 'A-4']]);
    await backend.send('cy', 'bo', 'live');
    await migrate(node, 'messages', file(node, [line('later', Date.now() + 1, { fromUserId: 'cy' })]));
    assert.deepEqual((await listed(bo))[0], ['cy', 1, 'later']);
  });

  test('a later import adds the time of a join', async (t) => {
    const { node, users } = await start(t);
    await migrate(
      node,
      'messages',
      file(
        node,
        [9, 6, 3].map((days) => line(`${days}`, NOW - days * DAY, inGroup('club'))),
      ),
    );
    const bo = await users.connect(node, 'bo');
    const add = (fields) => migrate(node, 'groups', file(node, [{ groupId: 'club', userId: 'bo', ...fields }]));
    await add({});
    assert.deepEqual(await history(bo, 3, 'club'), ['9', '6', '3']);
    for (const [days, expected] of [
      [4, ['3']],
      [null, ['3']],
      [7, ['6', '3']],
      [1, ['6', '3']],
    ]) {
      await add({ joinTime: days && NOW - days * DAY });
      assert.deepEqual(await history(bo, 3, 'club'), expected);
    }
    const cy = await users.connect(node, 'cy');
    await migrate(node, 'groups', file(node, ['groupId,userId,joinTime', `club,cy,${NOW - 4 * DAY}`, 'club,cy,']));
    assert.deepEqual(await history(cy, 3, 'club'), ['3']);
    await node.backend.call('message/group/publish', {
      fromUserId: 'ann',
      toGroupId: 'club',
      objectName: 'RC:TxtMsg',
      content: { content: 'new' },
    });
    await until(() => bo.texts().includes('new'));
  });

  test('dismissals during an import hold, and so does the recall of an erased administrator', async (t) => {
    const { node, backend, users } = await start(t);
    const ids = Array.from({ length: 300 }, (_, n) => `g${n}`);
    await backend.token('bo');
    let isRunning = true;
    const running = migrate(
      node,
      'groups',
      file(node, ['groupId,userId', ...ids.toReversed().map((id) => `${id},bo`), 'club,bo']),
    ).finally(() => (isRunning = false));
    const dismissed = [];
    for (const groupId of ids) {
      await backend.call('group/dismiss', { userId: 'ann', groupId });
      dismissed.push(groupId);
      if (!isRunning) break;
    }
    await running;
    for (const groupId of dismissed)
      assert.deepEqual((await backend.call('group/user/query', { groupId })).users, [], groupId);

    await backend.token('admin');
    await backend.call('user/erase', { userId: 'admin' });
    const lines = [
      { ...recall('secret', NOW - DAY), ...inGroup('club'), fromUserId: 'admin' },
      ...['secret', 'kept'].map((id) => line(id, NOW - DAY, inGroup('club'))),
    ];
    await migrate(node, 'messages', file(node, lines));
    assert.deepEqual(await history(await users.connect(node, 'bo'), 3, 'club'), ['kept']);
  });

  test('two nodes import overlapping logs and their recalls at once', async (t) => {
    const { nodes, users } = await start(t, { count: 2 });
    const lines = Array.from({ length: 90 }, (_, n) => line(`${n}`, NOW - DAY + n));
    const recalls = lines.slice(0, 30).map(({ msgUID, timestamp }) => recall(msgUID, timestamp));
    await Promise.all(
      [lines, [...recalls, ...lines.slice(3)]].map((log, at) => migrate(nodes[at], 'messages', file(nodes[at], log))),
    );
    const expected = lines.map(({ msgUID }, n) => (n < 30 ? '(recalled)' : msgUID));
    for (const node of nodes) {
      const { messages } = await (await users.connect(node, 'bo', node.name)).history(1, 'ann', { limit: 100 });
      assert.deepEqual(
        messages.map(({ recalled, content }) => (recalled ? '(recalled)' : content.content)),
        expected,
      );
      assert.equal(
        (await succeeds(node, 'user', 'export', '--app', 'test', '--user', 'bo')).match(/"type":"message"/g).length,
        90,
      );
    }
  });

  test('old tokens work until they end like ours, and nothing that was removed returns', async (t) => {
    const { node, backend } = await start(t);
    const tokens = Object.fromEntries(['ann', 'bo', 'cy', 'di'].map((id) => [id, oldToken()]));
    const second = `MARK-${oldToken()}`;
    const table = file(node, [
      'userId,name,token',
      ...Object.entries(tokens).map(([id, token]) => `${id},Old ${id},${token}`),
      `ann,Old ann,${second}`,
    ]);
    const members = file(node, [
      'groupId,userId,groupName',
      'club,ann,Old',
      'club,bo,Old',
      'club,cy,Old',
      'gone,ann,Old',
    ]);
    const messages = file(node, [line('by ann', NOW - DAY), line('by cy', NOW - DAY, { fromUserId: 'cy' })]);
    const all = async () => [
      await migrate(node, 'users', table),
      await migrate(node, 'groups', [members, ...UNKNOWN_USERS]),
      await migrate(node, 'messages', messages),
    ];
    const admitted = () => Promise.all([second, ...Object.values(tokens)].map((token) => isAdmitted(node, token)));
    assert.equal(await isAdmitted(node, tokens.ann), false);
    await all();
    assert.deepEqual([await admitted(), await isAdmitted(node, oldToken())], [Array(5).fill(true), false]);
    assert.equal((await backend.call('user/info', { userId: 'di' })).userName, 'Old di');
    assert.deepEqual(marksBelow(node.data), []);
    assert.match(
      (await migrate(node, 'users', file(node, [{ userId: 'ed', token: second }]), 1)).text,
      /:1: token already belongs to another user/,
    );
    const trial = file(node, [{ userId: 'ed', token: oldToken() }]);
    assert.equal((await node.command('migrate', 'users', '--app', 'other', trial)).code, 0);
    assert.equal((await node.command('app', 'disable', 'other')).code, 0);
    assert.match(
      (await migrate(node, 'users', trial, 1)).text,
      /:1: token already belongs to another user, of the app other/,
    );

    await fetch(`${node.url}/v1/sign-out`, { method: 'POST', body: JSON.stringify({ token: second }) });
    await backend.call('user/token/expire', { userId: 'bo', time: Date.now() });
    await backend.call('user/erase', { userId: 'cy' });
    await backend.call('user/refresh', { userId: 'di', name: 'New di' });
    await backend.call('group/quit', { userId: 'bo', groupId: 'club' });
    await backend.call('group/refresh', { groupId: 'club', groupName: 'New' });
    await backend.call('group/dismiss', { userId: 'ann', groupId: 'gone' });
    assert.deepEqual(
      (await all()).map(({ counts }) => counts),
      [
        { imported: 0, 'already there': 4, 'left out: of erased users': 1 },
        {
          imported: 0,
          'already there': 1,
          'left out: of erased users': 1,
          'left out: who have left the group': 1,
          'left out: of dismissed groups': 1,
        },
        { imported: 0, 'already there': 1, 'left out: of erased users': 1 },
      ],
    );
    assert.deepEqual(await admitted(), [false, true, false, false, true]);
    assert.equal((await backend.call('user/info', { userId: 'di' })).userName, 'New di');
    assert.deepEqual((await backend.call('user/group/query', { userId: 'ann' })).groups, [{ id: 'club', name: 'New' }]);

    await succeeds(node, 'app', 'rotate', 'test', '--overlap', '1h');
    assert.equal(await isAdmitted(node, tokens.di), true);
    await succeeds(node, 'app', 'rotate', 'test', '--overlap', '0s');
    await migrate(node, 'users', table);
    assert.deepEqual(await admitted(), Array(5).fill(false));
  });

  test('bad lines are reported and stop nothing, and expired messages are counted', async (t) => {
    const { node, users } = await start(t, { settings: () => ({ 'retention.messages': 30 }) });
    const path = file(node, [
      line('expired', NOW - 31 * DAY),
      '{"cut',
      line('x'.repeat(200_000), NOW - DAY, { msgUID: 'large' }),
      line('kept', NOW - 29 * DAY),
    ]);
    for (const [flags, imported] of [
      [['--dry-run'], 'would be imported'],
      [[], 'imported'],
    ]) {
      const { text, counts } = await migrate(node, 'messages', [`${path}-missing`, path, ...flags], 1);
      assert.deepEqual(counts, { [imported]: 1, 'left out: older than retention.messages': 1, failed: 3 });
      for (const problem of [
        '-missing: No such file',
        ':2: the line is not a JSON object',
        ':3: content is 200014 bytes',
      ])
        assert.ok(text.includes(path + problem), text);
    }
    assert.deepEqual(await history(await users.connect(node, 'bo'), 1, 'ann'), ['kept']);
    assert.match((await migrate(node, 'messages', [path, '--rate', '5'], 2)).text, /--from/);
    await node.stop();
    assert.equal((await node.command('migrate', 'users', '--app', 'test', path)).code, 1);
  });
});
