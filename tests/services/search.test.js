/** What a search finds, and what it never shows. Each case is checked before and after the node has indexed it. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Cluster } from '../support/cluster.js';
import { open } from '../support/frame-client.js';
import { binary } from '../support/node-process.js';
import { text } from '../support/sdk-client.js';
import { createGroup } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { SearchNode } from './support/search.js';
import { Users } from './support/users.js';

const group = (content, target = 'g', more = {}) => text(content, target, { kind: 3, ...more });

/** Runs `check` with the end of the log, and with the index. */
async function twice(node, check) {
  await check();
  await node.index();
  await check();
}

describe('search', { concurrency: 2 }, () => {
  it('finds substrings in any script, and reads no syntax', async (context) => {
    const node = await SearchNode.start(context);
    const ann = await node.user('ann');
    const cases = {
      '明天去北京开会': ['京', '北京', '去北京开', '开会 明天'],
      'The Quarterly Report': ['quarter', 'PORT', 'q', 'report  the', 'ＱＵＡＲＴ'],
      'ｆｕｌｌ１２３ Straße résumés': ['full12', 'STRASSE', 'resumes', 're\u0301su'],
      'I ❤️ it 👍🏽': ['❤', '👍', '👍🏽'],
      'a:b (c*) "d" OR -e \\ [1 TO 2]': ['a:b', '(c*)', '"d"', '-e', '\\', '*', '[1 TO', '"'],
      '한국어 ｶﾞｲﾄﾞ привет': ['한국', 'ガイド', 'ПРИВ'],
      'Łódź Đà Nẵng مَرْحَبًا': ['lodz', 'da nang', 'مرحبا'],
      'line\nbreak\u0000nul': ['break', 'k\u0000n'],
    };
    for (const content of Object.keys(cases)) await ann.send(text(content));
    await ann.send(text('京北 abba'));
    await twice(node, async () => {
      for (const [content, queries] of Object.entries(cases)) {
        for (const query of queries)
          assert.deepEqual(
            (await ann.find(query)).filter((found) => query !== '京' || found !== '京北 abba'),
            [content],
            query,
          );
      }
      for (const query of [
        '北京北',
        '天开',
        'abbab',
        'bab',
        '明天 report',
        'quart*',
        'text:report',
        'content',
        'TxtMsg',
        '하',
        'linebreak',
      ])
        assert.deepEqual(await ann.find(query), [], query);
    });
  });

  it('agrees with a plain comparison for random texts, over merged parts and pages', async (context) => {
    const node = await SearchNode.start(context);
    const ann = await node.user('ann');
    let seed = 30;
    const random = (below) => (seed = (seed * 48_271) % 2_147_483_647) % below;
    const letters = [...'abAB 雁鸿😀"*'];
    const word = (length) => Array.from({ length }, () => letters[random(letters.length)]).join('');
    const sent = [];
    for (let round = 0; round < 13; round++) {
      sent.push(
        ...(await Promise.all(
          Array.from({ length: 24 }, () => ann.send(text(word(1 + random(12)), `user${random(3)}`))),
        )),
      );
      if (round < 12) await node.index();
    }
    await until(() => node.parts().length === 1, 'the parts are merged');
    sent.sort((a, b) => (a.id < b.id ? 1 : -1));
    for (let n = 0; n < 60; n++) {
      const query = `${word(1 + random(4))} ${letters[random(2)]}`;
      const expected = sent.filter((m) =>
        query
          .toLowerCase()
          .split(' ')
          .every((one) => m.content.content.toLowerCase().includes(one)),
      );
      assert.deepEqual(
        (await ann.all({ text: query, limit: 1 + random(100) })).map((m) => m.id),
        expected.map((m) => m.id),
        query,
      );
    }
  });

  it('filters by sender, conversation, time and class', async (context) => {
    const node = await SearchNode.start(context);
    await createGroup(node, 'g', 'g', ['ann', 'bo']);
    const [ann, bo] = [await node.user('ann'), await node.user('bo')];
    await ann.send(text('plan 1'));
    const second = await bo.send(text('plan 2', 'ann'));
    const third = await bo.send(group('plan 3'));
    await ann.send({
      ...text(''),
      type: 'RC:FileMsg',
      content: { name: 'plan 4.pdf', fileUrl: 'https://example.com/hidden' },
    });
    await ann.send({ ...text(''), type: 'app:note', content: { content: 'plan 5', key: 'hidden' } });
    await ann.send({ ...text(''), content: 'plan 6' });
    await ann.send({ ...text(''), type: 'RC:ImgMsg', content: { content: 'hiddenAAplan' } });
    await ann.send({ ...text('plan hidden'), stored: false });
    await ann.send({
      ...text(''),
      type: 'RC:ReferenceMsg',
      content: { content: 'yes', referMsg: { content: 'plan hidden' } },
    });
    await ann.joinRoom('room');
    await ann.send(text('plan 7', 'room', { kind: 4 }));
    // One id in several conversations.
    const { cid } = await ann.send(text('same', 'cy'));
    for (const target of ['di', 'ed']) await ann.send(text('same', target, { id: cid }));
    const same = (await Promise.all(['cy', 'di', 'ed'].map((user) => ann.history(1, user)))).flatMap(
      (page) => page.messages,
    ).length;
    const numbers = async (query) =>
      (await ann.find(query))
        .map((found) => found[5])
        .sort()
        .join('');
    await twice(node, async () => {
      assert.equal(await numbers('plan'), '123456');
      assert.equal(await numbers('hidden'), '');
      assert.equal(await numbers({ from: 'bo' }), '23');
      assert.equal(await numbers({ text: 'plan', from: 'ann', kind: 1, target: 'bo' }), '1456');
      assert.equal(await numbers({ kind: 3, target: 'g' }), '3');
      assert.equal(await numbers({ text: 'plan', kind: 4, target: 'room' }), '7');
      assert.equal(await numbers({ since: second.at, until: third.at }), '2');
      assert.equal(await numbers({ text: 'plan', until: second.at + 1 }), '12');
      assert.equal(await numbers({ since: third.at, until: second.at }), '');
      assert.equal(await numbers({ kind: 1, target: 'bo', types: ['RC:FileMsg', 'app:note'] }), '45');
      assert.equal((await ann.all({ text: 'same', limit: 1 })).length, same);
    });
  });

  it('shows only what the history shows', async (context) => {
    const node = await SearchNode.start(context);
    await createGroup(node, 'g', 'g', ['ann', 'bo']);
    const [ann, bo, cy] = [await node.user('ann'), await node.user('bo'), await node.user('cy')];
    const member = (what) => node.api(`group/${what}`, { groupId: 'g', groupName: 'g', userId: 'cy' });
    await ann.send(text('x cleared'));
    const early = [];
    for (const name of ['recalled', 'old', 'deleted']) early.push(await ann.send(text(`x ${name}`, 'cy')));
    await node.index();
    await ann.recall(early[0]);
    await ann.edit(early[1], { content: 'x between' });
    await ann.edit(early[1], { content: 'x edited' });
    await cy.deleteForMe({ ...early[2], target: 'ann' });
    await bo.clearHistory({ kind: 1, target: 'ann' });
    const gone = await ann.send(text('x first', 'cy'));
    await ann.edit(gone, { content: 'x recalled edit' });
    await ann.recall(gone);
    await ann.send(group('x before'));
    await member('join');
    await ann.send(group('x during'));
    await ann.send(group('x directed', 'g', { to: ['bo'] }));
    await member('quit');
    await ann.send(group('x after'));
    const content = (words) => ({
      fromUserId: 'ann',
      toUserId: 'bo',
      objectName: 'RC:TxtMsg',
      content: JSON.stringify({ content: words }),
    });
    await node.api('message/private/publish', content('x uncopied'));
    await node.api('message/system/publish', content('x system'));
    const found = async (user, query = 'x') =>
      (await user.find(query))
        .map((one) => one.slice(2))
        .sort()
        .join();
    await twice(node, async () => {
      assert.equal(await found(ann), 'after,before,cleared,deleted,directed,during,edited');
      assert.equal(await found(bo), 'after,before,directed,during,system,uncopied');
      assert.equal(await found(cy), 'during,edited');
      assert.equal(await found(cy, { kind: 3, target: 'g' }), 'during');
      assert.equal(await found(cy, { from: 'ann', kind: 1, target: 'bo' }), '');
      assert.equal(await found(cy, { text: 'edit', types: ['RC:TxtMsg'], from: 'ann' }), 'edited');
      for (const query of ['old', 'between', 'recalled']) assert.equal(await found(ann, query), '', query);
    });
    await assert.rejects((await node.user('di')).searchMessages({ kind: 3, target: 'g' }), { code: 'not_member' });
    assert.equal((await node.api('group/history/set', { groupId: 'g', open: '1' })).code, 200);
    assert.equal(await found(cy), 'before,during,edited');
    await node.machine.succeeds('user', 'erase', '--user', 'ann', '--yes');
    assert.deepEqual([await found(bo), await found(cy)], ['', '']);
  });

  it('covers all groups of a user who is in many', async (context) => {
    const node = await SearchNode.start(context);
    const names = Array.from({ length: 120 }, (_, n) => `g${n}`);
    const create = (groupId, n) => createGroup(node, groupId, groupId, ['bo', n % 6 ? 'ann' : 'cy']);
    await Promise.all(names.map(create));
    const [ann, bo] = [await node.user('ann'), await node.user('bo')];
    await Promise.all(names.map((name, n) => bo.send(group(n < 3 ? `rare ${n}` : 'common', name))));
    await bo.send(text('rare private', 'cy'));
    await twice(node, async () => {
      assert.deepEqual((await ann.find('rare')).sort(), ['rare 1', 'rare 2']);
      assert.equal((await ann.find('common')).length, 98);
    });
  });

  it('finds the messages of other nodes, and continues on another node', async (context) => {
    const [cluster, users] = [new Cluster(binary, ['east', 'west']), new Users()];
    context.after(async () => {
      await users.disconnect();
      await cluster.stop();
    });
    await cluster.start();
    const [east, west] = await Promise.all(
      [...cluster.nodes.values()].map((node) => users.connect(node, 'ann', node.name)),
    );
    const sent = await Promise.all(Array.from({ length: 12 }, (_, n) => (n % 2 ? east : west).send(text(`雁 ${n}`))));
    for (const one of [east, west])
      await until(async () => (await one.searchMessages('雁')).messages.length === 12, 'the node has all messages');
    const found = [];
    for (let n = 0, page = { more: true }; page.more; n++, found.push(...page.messages))
      page = await (n % 2 ? east : west).searchMessages({ text: '雁', limit: 5, before: page.next });
    assert.deepEqual(
      found.map((m) => m.id),
      sent
        .map((m) => m.id)
        .sort()
        .reverse(),
    );
  });

  it('refuses invalid requests, and other frames ignore its fields', async (context) => {
    const node = await SearchNode.start(context);
    const { ask, close } = await open(node.machine.url, { token: await node.machine.token('ann') });
    context.after(close);
    const invalid = {
      text: [{}, { text: ' \u200b' }, { text: 'a'.repeat(1025) }],
      limit: [
        { text: 'a', limit: 0 },
        { text: 'a', limit: 101 },
      ],
      from: [{ from: 5 }, { from: '' }],
      since: [{ since: -1 }, { since: '2026-01-01' }],
      types: [{ types: 'RC:TxtMsg' }, { types: Array(17).fill('a') }],
      before: [
        { text: 'a', before: 'x' },
        { text: 'a', before: 7 },
      ],
      kind: [{ target: 'bo' }],
      target: [{ kind: 1 }],
    };
    for (const [field, frames] of Object.entries(invalid)) {
      for (const frame of frames) {
        const { code, msg } = await ask({ t: 'search', ...frame });
        assert.deepEqual([code, msg.split(' ')[0]], ['bad_frame', field], JSON.stringify(frame));
      }
    }
    for (const frame of [
      { text: '雁'.repeat(341) },
      { until: 2 ** 63 },
      { text: 'a', before: '7'.padEnd(26, 'Z') },
      { text: 'a', before: '0'.repeat(26) },
    ]) {
      assert.deepEqual((await ask({ t: 'search', ...frame })).messages, []);
    }
    assert.equal((await ask({ t: 'unread', from: 5, since: 'x', types: {} })).t, 'ok');
  });
});
