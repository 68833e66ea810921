/** Whatever a node accepts, it can deliver and list. The writer pays for a large item, not its readers. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { open } from '../../support/frame-client.js';
import { needs } from '../../support/needs.js';
import { KEY } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { start, succeeds, vendorClient } from '../support/features.js';
import { device, messages, newId, refused, say, to } from '../support/wire.js';

/** Gives a message 300 keys whose values need six bytes of JSON per character: 7.4 MB in all. */
async function fill(one, id, where) {
  for (let first = 0; first < 300; first += 10) {
    const expansion = Object.fromEntries(
      Array.from({ length: 10 }, (_, n) => [`k${first + n}`, '\u0001'.repeat(4_096)]),
    );
    await one.ok({ t: 'expand', id, expansion, ...where });
  }
}

/** A parser that obeys this key reads its string as JSON, and so gets around its limit on the depth. */
const RAW = '$serde_json::private::RawValue';

/** The JSON text of an object that has one level, and 121 more for each round in the eyes of such a parser. */
function reparsed(rounds) {
  const inner = `${'['.repeat(120)}${rounds > 1 ? reparsed(rounds - 1) : 0}${']'.repeat(120)}`;
  return `{"${RAW}":"${inner.replaceAll('\\', '\\u005c').replaceAll('"', '\\u0022')}"}`;
}

const keys = (message) => Object.keys(message.expansion ?? {}).length;

describe('a small request', { concurrency: true }, () => {
  const bulks = {
    content: { content: { extra: 'x'.repeat(120_000) } },
    receivers: { to: ['bo', ...Array.from({ length: 990 }, (_, n) => `${n}`.padStart(64, 'x'))] },
    notification: { push: { text: '\u0001'.repeat(4_096), data: '\u0001'.repeat(4_096) } },
  };
  for (const [name, bulk] of Object.entries(bulks)) {
    test(`that repeats a stream with large ${name} counts for the bytes of its writer`, async (t) => {
      const { node } = await start(t, { settings: () => ({ 'limits.bytes_per_second': 200_000 }) });
      await node.backend.call('group/create', { userId: ['ann', 'bo'], groupId: 'club', groupName: 'Club' });
      const ann = await device(t, node, 'ann');
      const piece = {
        t: 'piece',
        id: newId(),
        type: 'RC:TxtMsg',
        content: {},
        text: 'x',
        whole: true,
        ...to('club', 3),
      };
      await ann.ok({ ...piece, seq: 1, ...bulk });
      // One transport message, which the node does not interrupt to slow the writer down.
      ann.send(Array.from({ length: 200 }, (_, n) => ({ ...piece, r: 1_000 + n, seq: n + 2 })));
      await until(() => ann.frames.some((frame) => frame.r === 1_199));
      await refused(ann, { ...piece, seq: 202 }, 'rate_limited');
    });
  }

  test('sends no receipt to somebody who has blocked its sender', async (t) => {
    const { node, backend } = await start(t);
    const [ann, bo, cy] = await Promise.all(['ann', 'bo', 'cy'].map((name) => device(t, node, name)));
    await bo.ok({ t: 'block', user: 'ann' });
    for (const one of [ann, cy]) await one.ok({ t: 'read', id: newId(), upto: one.cursor, ...to('bo') });
    await backend.send('di', 'bo', 'last');
    await until(() => bo.frames.some((frame) => frame.t === 'msg'));
    assert.deepEqual(
      bo.frames.filter((frame) => frame.t === 'receipt').map((frame) => frame.target),
      ['cy'],
    );
  });

  test('does not fill the window of a returning device with receipts', async (t) => {
    const { node, backend } = await start(t);
    const [ann, { cursor }] = [await device(t, node, 'ann'), await device(t, node, 'bo')];
    const ids = Array.from({ length: 600 }, (_, n) => newId(Date.now() - 10_000 + n));
    for (const id of ids) await ann.ok({ t: 'read', id, upto: ann.cursor, ...to('bo') });
    await backend.send('di', 'bo', 'last');
    // This client acknowledges nothing.
    const bo = await open(node.url, { token: await backend.token('bo'), cursor });
    t.after(bo.close);
    await bo.next((frame) => frame.t === 'msg');
    assert.equal(bo.frames.findLast((frame) => frame.t === 'receipt').id, ids.at(-1));
  });
});

describe('large items', { concurrency: true }, () => {
  test('with full expansions lock nobody out, and are not cut', async (t) => {
    const { node, backend, users } = await start(t);
    await backend.call('group/create', { userId: ['ann', 'bo'], groupId: 'club', groupName: 'Club' });
    const ann = await device(t, node, 'ann');
    for (const one of [to('bo'), to('club', 3)]) await fill(ann, (await ann.ok(say(one, 'hi'))).id, one);
    await backend.send('cy', 'bo', 'an ordinary message');

    const bo = await device(t, node, 'bo');
    assert.deepEqual(
      bo.frames.filter((frame) => frame.t === 'msg').map(({ m }) => keys(m)),
      [300, 300, 0],
    );
    const { conversations } = await bo.ok({ t: 'conversations', preview: true });
    assert.deepEqual(
      conversations.map(({ last }) => [last.preview, keys(last)]),
      [
        [undefined, 0],
        [true, 0],
        [true, 0],
      ],
    );
    const answers = await Promise.all([1, 2, 3, 4].map(() => bo.ask({ t: 'history', ...to('ann') })));
    assert.deepEqual(
      [...new Set(answers.map((answer) => answer.code ?? keys(answer.messages[0])))].filter((of) => of !== 'busy'),
      [300],
    );
    assert.deepEqual((await messages(bo, to('club', 3))).map(keys), [300]);

    const polling = await users.connect(node, 'bo', 'poll', { transports: ['poll'] });
    assert.equal(polling.events('message').length, 3);
    assert.equal((await vendorClient(node, await backend.token('bo'))).messages.length, 3);
  });

  test('in one millisecond are read a few at a time', { skip: needs('linux') }, async (t) => {
    const { node, backend } = await start(t, { settings: () => ({ 'store.cache_size': 8 }) });
    const [writer, time, count] = [await device(t, node, 'ann'), Date.now(), 400];
    for (let n = 0; n < count; n++)
      await writer.ok(
        say(to('bo'), 'large', {
          id: newId(time),
          again: true,
          content: { content: 'large', data: 'x'.repeat(130_000) },
        }),
      );
    writer.close();
    await node.stop('SIGTERM');
    // Otherwise, the peak includes up to 35 MiB that are free, and that the allocator keeps for later.
    node.environment = { _RJEM_MALLOC_CONF: 'dirty_decay_ms:0' };
    await node.start();
    const ann = await device(t, node, 'ann');
    await until(async () => !(await ann.ok({ t: 'search', text: 'nothing' })).indexing);
    const peak = () =>
      Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${node.process.pid}/status`, 'utf8'))[1]) / 1_024;
    const before = peak();
    assert.equal((await ann.ok({ t: 'history', limit: 1, ...to('bo') })).messages.length, 1);
    assert.equal((await ann.ok({ t: 'search', text: 'large', limit: 1 })).messages.length, 1);
    const [ids, query] = [new Set(), { userId: 'ann', targetId: 'bo', startTime: time + 1, endTime: 0, pageSize: 1 }];
    const first = await backend.call('v3/message/private/query', query);
    assert.ok(peak() - before < 30, `the reads have needed ${peak() - before} MiB`);
    for (
      let page = first;
      page;
      page = page.pageToken && (await backend.call('v3/message/private/query', { ...query, pageToken: page.pageToken }))
    ) {
      assert.ok(page.data.length < 20);
      for (const { messageUID } of page.data) ids.add(messageUID);
    }
    assert.equal(ids.size, count);
  });

  test('whose strings contain nested JSON are data for every reader', async (t) => {
    const { node, service } = await start(t, { hooks: ['before_send', 'messages'] });
    const [ann, bo, subscription] = [await device(t, node, 'ann'), await device(t, node, 'bo'), service.subscribe()];
    await bo.ok(subscription.frame());
    bo.close();
    const deep = JSON.parse(reparsed(95));
    await ann.ok(say(to('bo'), '', { mentioned: true, content: { content: 'hi', mentionedInfo: deep } }));
    assert.match((await subscription.next()).body, /hi/);
    const { conversations } = await ann.ok({ t: 'conversations', preview: true });
    assert.deepEqual(Object.keys(conversations[0].last.content.mentionedInfo), [RAW]);
    assert.ok((await succeeds(node, 'user', 'export', '--app', KEY, '--user', 'ann')).includes(JSON.stringify(deep)));
    assert.equal((await ann.ask({ t: 'history', kind: deep })).code, 'bad_frame');
  });

  test('of others leave room for the sender, for reactions and for the back end', async (t) => {
    const { node } = await start(t, { settings: () => ({ 'limits.bytes_per_second': 1 << 26 }) });
    const [ann, bo] = [await device(t, node, 'ann'), await device(t, node, 'bo')];
    const { id } = await ann.ok(say(to('bo'), 'pay 123'));
    const expansion = Object.fromEntries(Array.from({ length: 50 }, (_, n) => [`k${n}`, 'x'.repeat(4_096)]));
    let answer;
    do answer = await bo.ask({ t: 'expand', id, expansion, ...to('ann') });
    while (answer.t === 'ok');
    assert.match(answer.msg, /bytes in the changes/);
    await ann.ok({ t: 'edit', id, content: { content: 'pay 456' }, ...to('bo') });
    await bo.ok({ t: 'react', id, emoji: 'x', ...to('ann') });
    await node.backend.call('message/expansion/delete', {
      msgUID: id,
      userId: 'bo',
      conversationType: 1,
      targetId: 'ann',
      extraKey: '["k0"]',
    });
    assert.deepEqual(
      (await messages(bo, to('ann'))).map((one) => [one.content.content, keys(one)]),
      [['pay 456', 49]],
    );
  });

  test('such as discussions of invented ids are limited per user', async (t) => {
    const { node, backend } = await start(t);
    const ann = await device(t, node, 'ann');
    const create = (round) => ({
      t: 'group_create',
      name: 'Crowd',
      users: Array.from({ length: 1_000 }, (_, n) => `nobody-${round}-${n}`),
    });
    const answers = await Promise.all([0, 1, 2, 3, 4, 5, 6].map((round) => ann.ask(create(round))));
    assert.deepEqual(answers.map(({ code }) => code ?? 'ok').sort(), ['full', 'full', 'ok', 'ok', 'ok', 'ok', 'ok']);
    assert.match((await refused(ann, { t: 'group_create', name: 'One', users: ['bo'] }, 'full')).msg, /not registered/);
    await backend.token('bo');
    await ann.ok({ t: 'group_create', name: 'One', users: ['bo'] });
  });
});
