/** Streamed messages, with the SDK and three real nodes. */

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { levelReached } from '../support/admin.js';
import { Cluster } from '../support/cluster.js';
import { binary } from '../support/node-process.js';
import { createGroup } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { Users, oldClient } from './support/users.js';
import { device, messages, say, to } from './support/wire.js';

const cluster = new Cluster(binary, ['east', 'west', 'south']);
const users = new Users();
let east;
let west;
let south;

before(async () => {
  await cluster.start();
  [east, west, south] = cluster.nodes.values();
  await levelReached(east, west, south);
});
after(async () => {
  await users.disconnect();
  await cluster.stop();
});

const shown = (client) => client.events('stream').at(-1)?.content.content;

async function open(node, targetId, conversationType = '1', more = {}) {
  const fields = {
    ...more,
    fromUserId: 'bot',
    conversationType,
    targetId,
    objectName: 'RC:TxtMsg',
    content: '{"content":"","extra":"x"}',
  };
  const { messageUID } = await node.api('message/stream/open', fields);
  const call =
    (what) =>
    (to, seq, text = '') =>
      to.api(`message/stream/${what}`, { fromUserId: 'bot', messageUID, seq: `${seq}`, text });
  return { id: messageUID, append: call('append'), finish: call('finish') };
}

test('a back end streams through any node; readers see the text grow, and others get one message', async () => {
  await createGroup(east, 'g1', 'g1', ['bo1', 'cy1', 'di1']);
  const [bo, outsider, old] = [
    await users.connect(west, 'bo1'),
    await users.connect(west, 'eve1'),
    await oldClient(east, 'di1'),
  ];
  const stream = await open(east, 'g1', '3');
  for (const [node, seq, text] of [
    [west, 1, '你好'],
    [east, 2, ' '],
    [east, 2, 'again'],
    [west, 3, '"a"\n'],
  ])
    assert.equal((await stream.append(node, seq, text)).code, 200);
  await until(() => shown(bo) === '你好 "a"\n');
  const cy = await users.connect(east, 'cy1');
  await until(() => shown(cy) === '你好 "a"\n');
  assert.deepEqual([(await bo.history(3, 'g1')).messages, await bo.unread()], [[], 0]);
  assert.match((await stream.append(west, 9, 'x')).errorMessage, /seq is missing/);
  assert.match((await stream.append(west, 4, 'x'.repeat(140_000))).errorMessage, /at most \d+ bytes/);
  await stream.append(west, 4, '!');
  for (const node of [east, east]) assert.equal((await stream.finish(node, 4)).code, 200);
  const content = { content: '你好 "a"\n!', extra: 'x' };
  const message = await until(() => bo.events('message')[0]);
  assert.deepEqual(
    [message.id, message.content, bo.events('stream')[0].id, await bo.unread()],
    [stream.id, content, stream.id, 1],
  );
  await until(() => old.frames.some(({ t }) => t === 'msg'));
  assert.deepEqual(
    old.frames.filter(({ t }) => t === 'msg' || t === 'piece').map(({ m }) => m.content),
    [content],
  );
  assert.deepEqual(outsider.events('stream'), []);
  assert.match((await stream.append(west, 5, 'late')).errorMessage, /has ended/);
  old.close();
});

test('a client streams; one who may not write shows nothing', async () => {
  const [ann, bo] = [await users.connect(east, 'ann2'), await users.connect(west, 'bo2')];
  const stream = ann.stream({ kind: 1, target: 'bo2' });
  stream.append('a\ud83d');
  await until(() => shown(bo) === 'a');
  stream.append('\ude00');
  await until(() => shown(bo) === 'a😀');
  stream.append('b');
  const sent = await stream.finish();
  assert.deepEqual([(await until(() => bo.events('message')[0])).id, bo.texts()], [sent.id, ['a😀b']]);
  await bo.block('ann2');
  await until(() =>
    ann.send({ kind: 1, target: 'bo2', type: 'RC:TypSts', content: {} }).then(
      () => false,
      () => true,
    ),
  );
  const refused = ann.stream({ kind: 1, target: 'bo2' });
  refused.append('spam');
  await assert.rejects(refused.finish(), { code: 'blocked' });
  assert.ok(bo.events('stream').every(({ id }) => id === sent.id));
});

test('writeAll sends the pieces of a source, the text before its failure, and no empty message', async () => {
  const [ann, bo] = [await users.connect(east, 'ann-all'), await users.connect(west, 'bo-all')];
  const writeAll = (pieces) => ann.stream({ kind: 1, target: 'bo-all' }).writeAll(pieces);
  async function* failAfter(...pieces) {
    yield* pieces;
    throw new Error('the model is down');
  }

  assert.equal(await writeAll(['']), null);
  await assert.rejects(writeAll(failAfter()), /the model is down/);
  await assert.rejects(writeAll(failAfter('half')), /the model is down/);
  assert.equal((await writeAll(['who', 'le'])).content.content, 'whole');

  await until(() => bo.texts().includes('whole'));
  assert.deepEqual(bo.texts(), ['half', 'whole']);
});

test('writeAll dates its message by the first piece, because the node refuses the pieces of an old id', async () => {
  const ann = await users.connect(east, 'ann-late');
  const conversation = { kind: 1, target: 'bo-late' };
  let earlier;
  async function* think() {
    earlier = await ann.send({ ...conversation, type: 'RC:TxtMsg', content: { content: 'One moment' } });
    yield 'Done';
  }

  const answer = await ann.stream(conversation).writeAll(think());
  assert.ok(answer.id > earlier.id);
});

test('a finished stream is marked as streamed wherever it is read', async (t) => {
  const [ann, bo] = [await device(t, east, 'ann6'), await device(t, west, 'bo6', { streams: true })];
  const stream = await open(east, 'bo6');
  await stream.append(east, 1, 'answer 1');
  await stream.finish(south, 1);
  const own = say(to('bo6'), 'answer 2', { push: { text: 'ready' } });
  await ann.ok({ ...own, t: 'piece', seq: 1, text: 'answer', content: {} });
  const { id } = await ann.ok({ ...own, again: true });
  await ann.ok(say(to('bo6'), 'answer 3', { streamed: true }));
  await ann.ok(say(to('bo6'), 'answer 4'));
  const marks = (list) => list.map(({ content, streamed }) => `${content.content} ${streamed}`).sort();
  const entries = (one) => one.frames.filter((frame) => frame.t === 'msg').map(({ m }) => m);
  const expected = ['answer 1 true', 'answer 2 true', 'answer 3 true', 'answer 4 undefined'];
  for (const one of [bo, await device(t, south, 'bo6')]) {
    await until(() => entries(one).length === 4);
    assert.deepEqual(marks(entries(one)), expected);
  }
  assert.deepEqual(marks((await bo.ok({ t: 'search', text: 'answer' })).messages), expected);
  assert.equal((await bo.ok({ t: 'conversation', ...to('bot') })).conversation.last.streamed, true);
  await ann.ok({ t: 'edit', ...to('bo6'), id, content: { content: 'edited' } });
  assert.deepEqual(marks(await messages(ann, to('bo6'))), [...expected.slice(2), 'edited true']);
});

test('a stream of the back end reaches only the members whom it names', async (t) => {
  for (const userId of ['bo7', 'cy7']) await east.api('group/join', { groupId: 'club7', userId });
  const [bo, cy] = await Promise.all(['bo7', 'cy7'].map((user) => device(t, east, user, { streams: true })));
  const stream = await open(east, 'club7', '3', { toUserId: 'bo7' });
  await stream.append(east, 1, 'secret');
  await stream.finish(east, 1);
  assert.equal((await messages(bo, to('club7', 3)))[0].content.content, 'secret');
  assert.deepEqual(await messages(cy, to('club7', 3)), []);
  assert.match(JSON.stringify(bo.frames), /secret/);
  assert.doesNotMatch(JSON.stringify(cy.frames), /secret/);
});

test('a client cannot finish its stream in a new group with the same id', async (t) => {
  const group = { groupId: 'club8', userId: 'ann8' };
  await east.api('group/join', group);
  const ann = await device(t, east, 'ann8');
  const own = say(to('club8', 3), 'for the first group');
  await ann.ok({ ...own, t: 'piece', seq: 1, text: 'for', content: {} });
  await east.api('group/dismiss', group);
  await east.api('group/join', group);
  assert.equal((await ann.ask({ ...own, again: true })).code, 'not_allowed');
  await ann.ok(say(to('club8', 3), 'for the second group'));
});

test('a stream survives the restart of all nodes, one after the other', async () => {
  await users.disconnect();
  const stream = await open(east, 'bo5');
  await stream.append(east, 1, 'one ');
  for (const node of [west, south, east]) {
    await node.drain();
    await node.start();
    await cluster.linked();
  }
  assert.equal((await stream.append(west, 2, 'two')).code, 200);
  assert.equal((await stream.finish(east, 2)).code, 200);
  const bo = await users.connect(east, 'bo5');
  assert.deepEqual(
    (await bo.history(1, 'bot')).messages.map(({ content }) => content.content),
    ['one two'],
  );
});

test('a stream survives a node that stops as soon as it has linked', async () => {
  const stream = await open(east, 'bo7');
  await stream.append(east, 1, 'one ');
  await south.drain();
  for (let round = 0; round < 2; round++) {
    await west.drain();
    await west.start();
    await until(() => west.log.includes('link up'));
  }
  assert.equal((await stream.append(west, 2, 'two')).code, 200);

  // The node that is away could have the missing piece.
  assert.match((await stream.append(west, 4, 'four')).errorMessage, /Try again/);
  await south.start();
  await cluster.linked();
  assert.match((await stream.append(west, 4, 'four')).errorMessage, /piece before seq is missing/);
});

describe('writers that stop', { concurrency: true }, () => {
  test('a stream ends with what it has if its node dies', async (t) => {
    const bo = await users.connect(west, 'bo3');
    const stream = await open(south, 'bo3');
    await stream.append(south, 1, 'half');
    await until(() => shown(bo) === 'half');
    await south.kill();
    const message = await until(() => bo.events('message')[0]);
    assert.deepEqual(message.content, { interrupted: true, content: 'half', extra: 'x' });
    assert.equal((await bo.history(1, 'bot')).messages.length, 1);
    assert.equal((await messages(await device(t, west, 'bo3'), to('bot')))[0].streamed, true);
    assert.match((await stream.finish(west, 1)).errorMessage, /has ended/);
  });

  test('the complete text of a writer who returns replaces the interrupted one', async (t) => {
    const [ann, bo] = [await users.connect(east, 'ann4'), await users.connect(west, 'bo4')];
    const stream = ann.stream({ kind: 1, target: 'bo4' });
    stream.append('half');
    await until(() => shown(bo) === 'half');
    await ann.disconnect();
    assert.equal((await until(() => bo.events('message')[0])).content.interrupted, true);
    await ann.connect(await east.token('ann4'));
    stream.append(' and the rest');
    await stream.finish();
    assert.equal((await until(() => bo.events('amended')[0])).content.content, 'half and the rest');
    assert.deepEqual(
      (await bo.history(1, 'ann4')).messages.map(({ content }) => content),
      [{ content: 'half and the rest' }],
    );
    assert.deepEqual(
      [await bo.unread(), (await bo.conversation(1, 'ann4')).last.content],
      [1, { content: 'half and the rest' }],
    );
    assert.equal((await messages(await device(t, west, 'bo4'), to('ann4')))[0].streamed, true);
  });
});
