/** Edits, reactions, expansions and deleting for oneself, with the SDK and two real nodes. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { applyAmendment } from '../../sdk/js/hongyan.js';
import { levelReached } from '../support/admin.js';
import { Cluster } from '../support/cluster.js';
import { binary } from '../support/node-process.js';
import { text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { counter } from './support/push.js';
import { Users, oldClient } from './support/users.js';

const cluster = new Cluster(binary, ['east', 'west']);
const users = new Users();
let east;
let west;

before(async () => {
  await cluster.start();
  [east, west] = cluster.nodes.values();
  await levelReached(east, west);
});
after(async () => {
  await users.disconnect();
  await cluster.stop();
});

const history = async (client, kind, target) => (await client.history(kind, target, { limit: 100 })).messages;
const texts = async (...values) => (await history(...values)).map((message) => message.content.content);
const code = (promise) =>
  promise.then(
    () => 'ok',
    (error) => error.code,
  );
const group = (id, members) =>
  east.api('group/create', [['groupId', id], ['groupName', id], ...members.map((user) => ['userId', user])]);

test('events and history agree on edits, reactions and expansions, in both regions', async () => {
  const [ann, bo] = [await users.connect(east, 'ann1'), await users.connect(west, 'bo1')];
  const sent = await ann.send(text('helo', 'bo1'));
  const received = await until(() => bo.events('message')[0]);
  await ann.edit(sent, { content: 'hello' });
  await bo.react(received, '👍');
  await bo.react(received, '🎉');
  await until(() => ann.events('amended').length === 3);
  await ann.react(sent, '👍');
  await bo.react(received, '🎉', false);
  await bo.setExpansion(received, { state: 'open', ['__proto__']: 'x', gone: '1' });
  await bo.setExpansion(received, { gone: null });
  for (const [client, message, other] of [
    [ann, sent, 'bo1'],
    [bo, received, 'ann1'],
  ]) {
    await until(() => client.events('amended').length === 7);
    const [stored] = await history(client, 1, other);
    for (const shown of [
      stored,
      client.events('amended').reduce(applyAmendment, message),
      (await client.conversation(1, other)).last,
    ]) {
      assert.deepEqual(shown.content, { content: 'hello' });
      assert.deepEqual(shown.reactions, [{ emoji: '👍', users: ['bo1', 'ann1'] }]);
      assert.deepEqual(Object.entries(shown.expansion).sort(), [
        ['__proto__', 'x'],
        ['state', 'open'],
      ]);
      assert.equal(shown.edited, stored.edited);
    }
  }
  assert.equal(await bo.unread(), 1);
  assert.equal(await code(bo.edit(received, { content: 'forged' })), 'not_allowed');
  await bo.block('ann1');
  await until(async () => (await code(ann.edit(sent, { content: 'hello' }))) === 'blocked');
  await ann.recall(sent);
  const [recalled] = await history(ann, 1, 'bo1');
  assert.deepEqual([recalled.content, recalled.reactions, recalled.edited], [{}, undefined, undefined]);
  assert.deepEqual((await east.api('message/expansion/query', { msgUID: sent.id })).extraContent, {});
  assert.equal(
    await code(
      bo
        .react(received, '👍')
        .then(() => until(() => bo.events('recall')[0]))
        .then(() => bo.react(received, '👍')),
    ),
    'not_found',
  );
});

test('a reply loses its quote with the recall of the original, also for a member who cannot read that', async () => {
  await group('quotes', ['ann-q', 'bo-q']);
  const [ann, bo, cy] = await Promise.all(['ann-q', 'bo-q', 'cy-q'].map((user) => users.connect(east, user)));
  const where = { kind: 3, target: 'quotes' };
  const original = await ann.send({ ...text('The code is 4711'), ...where });
  await east.api('group/join', { groupId: 'quotes', userId: 'cy-q' });

  const quote = { referMsgUid: original.id, referMsgUserId: 'ann-q', referMsg: original.content };
  const reply = (content) => bo.send({ ...where, type: 'RC:ReferenceMsg', content: { content, ...quote } });
  await reply('Wrong chat?');
  await bo.edit(await reply('Realy?'), { content: 'Really?', ...quote });
  const seenByCy = async () => {
    const { last } = await cy.conversation(3, 'quotes');
    return [...(await history(cy, 3, 'quotes')), last].map(({ content }) => content);
  };
  const replies = (fields) => ['Wrong chat?', 'Really?', 'Really?'].map((content) => ({ content, ...fields }));
  assert.deepEqual(await seenByCy(), replies(quote));

  await ann.recall(original);
  const erased = { ...quote, objName: 'RC:TxtMsg', referMsg: { content: '' }, referMsgStatus: 2 };
  assert.deepEqual(await seenByCy(), replies(erased));
});

test('an emoji with and without U+FE0F is one reaction, also for clients that compare strings', async () => {
  const [ann, bo] = [await users.connect(east, 'ann-emoji'), await users.connect(west, 'bo-emoji')];
  const sent = await ann.send(text('hi', 'bo-emoji'));
  const received = await until(() => bo.events('message')[0]);
  await ann.react(sent, '👍');
  await ann.react(sent, '❤\ufe0f');
  await until(() => bo.events('amended').length === 2);
  await bo.react(received, '👍\ufe0f');
  await bo.react(received, '❤');
  await until(() => ann.events('amended').length === 4);
  await ann.react(sent, '❤', false);
  for (const [client, other] of [
    [ann, 'bo-emoji'],
    [bo, 'ann-emoji'],
  ]) {
    await until(() => client.events('amended').length === 5);
    assert.deepEqual(
      client.events('amended').map(({ emoji }) => emoji),
      ['👍', '❤\ufe0f', '👍', '❤\ufe0f', '❤\ufe0f'],
    );
    assert.deepEqual((await history(client, 1, other))[0].reactions, [
      { emoji: '👍', users: ['ann-emoji', 'bo-emoji'] },
      { emoji: '❤\ufe0f', users: ['bo-emoji'] },
    ]);
  }
});

test('an edit adds, moves and removes an unread mention', async () => {
  await group('mentions', ['ann-at', 'bo-at', 'cy-at']);
  const [ann, bo, cy] = [
    await users.connect(east, 'ann-at'),
    await users.connect(west, 'bo-at'),
    await users.connect(east, 'cy-at'),
  ];
  const naming = (user) => ({ content: 'look', mentionedInfo: user && { type: 2, userIdList: [user] } });
  for (const first of [undefined, 'cy-at']) {
    const sent = await ann.send({
      kind: 3,
      target: 'mentions',
      type: 'RC:TxtMsg',
      content: naming(first),
      mentioned: first !== undefined,
    });
    for (const named of ['bo-at', 'cy-at', undefined]) {
      const known = bo.events('amended').length;
      await ann.edit(sent, naming(named));
      await until(() => bo.events('amended').length > known);
      for (const [client, user] of [
        [bo, 'bo-at'],
        [cy, 'cy-at'],
      ]) {
        const { mention, last } = await client.conversation(3, 'mentions');
        assert.equal(mention, named === user ? sent.id : undefined);
        assert.equal(last.mentioned ?? false, named !== undefined);
      }
    }
  }
});

test('a client that has not asked gets no amendments, but their result', async () => {
  const ann = await users.connect(east, 'ann2');
  const sent = await ann.send(text('first', 'bo2'));
  await ann.edit(sent, { content: 'second' });
  const bo = await oldClient(east, 'bo2');
  await until(() => bo.frames.some(({ t }) => t === 'live'));
  await ann.edit(sent, { content: 'third' });
  await ann.send(text('next', 'bo2'));
  await until(() => bo.frames.findLast(({ t }) => t === 'cursor')?.n === 2);
  assert.deepEqual(
    bo.frames.filter(({ t }) => t === 'msg' || t === 'amend').map(({ m }) => m.content.content),
    ['second', 'next'],
  );
  bo.close();
});

test('a device that returns gets the amendments of a group, or a gap; others get none', async () => {
  await group('g3', ['ann3', 'bo3', 'cy3']);
  const [ann, bo, cy] = [
    await users.connect(east, 'ann3'),
    await users.connect(east, 'bo3'),
    await users.connect(east, 'cy3'),
  ];
  const old = await ann.send({ ...text('old', 'g3'), kind: 3 });
  const secret = await ann.send({ ...text('secret', 'g3', { to: ['bo3'] }), kind: 3 });
  await until(() => bo.events('message').length === 2);
  await bo.history(3, 'g3');
  await bo.disconnect();
  await east.api('group/join', { groupId: 'g3', groupName: 'g3', userId: 'di3' });
  const di = await users.connect(east, 'di3');
  await ann.edit(secret, { content: 'still secret' });
  await ann.edit(old, { content: 'older' });
  assert.equal(await code(cy.react(secret, '👀')), 'not_found');
  assert.equal(await code(di.react(old, '👀')), 'not_found');
  await bo.connect(await east.token('bo3'));
  await until(() => bo.events('amended').length === 2);
  await bo.disconnect();
  for (let n = 0; n < 30; n += 1) await ann.setExpansion(old, { n: `${n}` });
  await bo.connect(await east.token('bo3'));
  const gap = await until(() => bo.events('gap')[0]);
  assert.ok(gap.since <= old.id && gap.missed === 0);
  assert.deepEqual((await history(bo, 3, 'g3'))[0].expansion, { n: '29' });
  assert.deepEqual(
    cy.events('amended').filter(({ id }) => id !== old.id),
    [],
  );
  assert.deepEqual(di.events('amended'), []);
});

test('deleting for oneself reaches all devices of the user, and nobody else', async () => {
  const [ann, bo, phone] = [
    await users.connect(east, 'ann4'),
    await users.connect(east, 'bo4'),
    await users.connect(west, 'bo4', 'phone'),
  ];
  for (const word of ['one', 'two', 'three']) await ann.send(text(word, 'bo4'));
  const [one, , three] = await history(bo, 1, 'ann4');
  await bo.deleteForMe(three);
  assert.equal((await until(() => phone.events('amended')[0])).what, 'hide');
  const listed = await phone.conversation(1, 'ann4');
  assert.deepEqual(
    [await texts(phone, 1, 'ann4'), listed.unread, listed.last.content.content],
    [['one', 'two'], 2, 'two'],
  );
  await bo.clearHistory(one, one.id);
  assert.deepEqual(await texts(bo, 1, 'ann4'), ['two']);
  assert.equal(
    (
      await east.api('conversation/message/history/clean', {
        conversationType: '1',
        fromUserId: 'bo4',
        targetId: 'ann4',
      })
    ).code,
    200,
  );
  assert.deepEqual(
    [await texts(bo, 1, 'ann4'), await bo.unread(), (await bo.conversation(1, 'ann4')).last],
    [[], 0, null],
  );
  await ann.send(text('four', 'bo4'));
  const fresh = await users.connect(east, 'bo4', 'new');
  assert.deepEqual([fresh.texts(), await texts(bo, 1, 'ann4')], [['four'], ['four']]);
  assert.deepEqual([await texts(ann, 1, 'bo4'), ann.events('amended')], [['one', 'two', 'three', 'four'], []]);
  assert.equal(await code(bo.clearHistory(one, '7ZZZZZZZZZZZZZZZZZZZZZZZZZ')), 'bad_time');
});

test('members of a chatroom get its amendments', async () => {
  const [ann, bo] = [await users.connect(east, 'ann5'), await users.connect(west, 'bo5')];
  await ann.joinRoom('r5');
  await bo.joinRoom('r5');
  await ann.react(await ann.send({ ...text('hi', 'r5'), kind: 4 }), '👋');
  assert.equal((await until(() => bo.events('amended')[0])).emoji, '👋');
});

test('a back end changes a message through another node at once', async () => {
  await group('g6', ['bo6']);
  const bo = await users.connect(west, 'bo6');
  const message = { fromUserId: 'bot', objectName: 'RC:TxtMsg', content: '{"content":"draft"}' };
  const [{ messageUID: msgUID }] = (await east.api('message/group/publish', { ...message, toGroupId: 'g6' }))
    .messageUIDs;
  const edit = { ...message, msgUID, groupId: 'g6', content: '{"content":"final"}' };
  assert.equal((await west.api('message/group/modify', edit)).code, 200);
  assert.deepEqual(await texts(bo, 3, 'g6'), ['final']);
  for (const [wrong, field] of [
    [{ fromUserId: 'bo6' }, /msgUID/],
    [{ objectName: 'RC:ImgMsg' }, /objectName/],
    [{ msgUID: 'X' }, /msgUID/],
  ]) {
    assert.match((await west.api('message/group/modify', { ...edit, ...wrong })).errorMessage, field);
  }
  const which = { msgUID, userId: 'bo6', conversationType: '3', targetId: 'g6' };
  const keys = (from) =>
    JSON.stringify(Object.fromEntries(Array.from({ length: 100 }, (_, n) => [`k${from + n}`, '值'])));
  for (const from of [0, 100, 200])
    assert.equal((await west.api('message/expansion/set', { ...which, extraKeyVal: keys(from) })).code, 200);
  assert.match(
    (await west.api('message/expansion/set', { ...which, extraKeyVal: keys(201) })).errorMessage,
    /at most 300 keys/,
  );
  assert.equal((await west.api('message/expansion/delete', { ...which, extraKey: '["k0"]' })).code, 200);
  const { extraContent } = await west.api('message/expansion/query', { msgUID });
  assert.deepEqual([Object.keys(extraContent).length, extraContent.k1.v, extraContent.k0], [299, '值', undefined]);
});

test('sensitive words apply to edits, reactions, and streamed text across pieces', async () => {
  const [ann, bo] = [await users.connect(east, 'ann7'), await users.connect(east, 'bo7')];
  await east.api('sensitiveword/add', { word: 'forbidden' });
  await east.api('sensitiveword/add', { word: 'darn', replaceWord: '**' });
  const sent = await ann.send(text('fine', 'bo7'));
  assert.equal(await code(ann.edit(sent, { content: 'FORBIDDEN' })), 'sensitive_word');
  assert.equal(await code(ann.react(sent, 'forbidden')), 'sensitive_word');
  await ann.edit(sent, { content: 'darn it' });
  assert.deepEqual(await texts(bo, 1, 'ann7'), ['** it']);
  const stream = ann.stream({ kind: 1, target: 'bo7' });
  for (const [piece, shown] of [
    ['da', 'da'],
    ['rn, for', '**, for'],
  ]) {
    stream.append(piece);
    await until(() => bo.events('stream').at(-1)?.content.content === shown);
  }
  const refusals = () => counter(east, 'hongyan_requests_refused_total{code="sensitive_word"}');
  const earlier = await refusals();
  stream.append('bidden');
  await until(async () => (await refusals()) > earlier, 'the piece is refused');
  assert.equal(await code(stream.finish()), 'sensitive_word');
  assert.equal(bo.events('stream').at(-1).content.content, '**, for');
});
