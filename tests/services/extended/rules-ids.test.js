/** Clients choose the ids of their messages. Every reader and every check means the same item. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { nextMillisecond } from '../../support/time.js';
import { until } from '../../support/wait.js';
import { start, succeeds } from '../support/features.js';
import { device, messages, newId, received, refused, say, texts, to } from '../support/wire.js';
import { unzip } from '../support/zip.js';

/** The hourly logs of the last minute. */
async function hourlyLog(backend) {
  const hour = (ago) => new Date(Date.now() + 8 * 3_600_000 - ago).toISOString().replace(/\D/g, '').slice(0, 10);
  let log = '';
  for (const date of new Set([hour(60_000), hour(0)])) {
    const { url } = await backend.call('message/history', { date });
    if (url) log += await unzip(url);
  }
  return log;
}

describe('a repeated id', { concurrency: true }, () => {
  test('does not get a text past before_send', async (t) => {
    const { node, receiver } = await start(t, { hooks: ['before_send'] });
    receiver.answer = ({ text }) => ({ pass: Number(text !== 'casino') });
    const [ann, bo] = [await device(t, node, 'ann'), await device(t, node, 'bo')];
    const first = say(to('bo'), 'hi', { content: { interrupted: true, content: 'hi' } });
    await ann.ok(first);
    assert.equal((await ann.ask(say(to('bo'), 'casino', { id: first.id, again: true }))).dup, true);
    await refused(ann, say(to('cy'), 'casino', { id: first.id, again: true }), 'not_allowed');
    assert.deepEqual(
      (await messages(bo, to('ann'))).map(({ content }) => content),
      [first.content],
    );
    assert.doesNotMatch(await received(bo), /casino/);
    assert.equal(new Set(receiver.requests.map(({ headers }) => headers['webhook-id'])).size, 3);
  });

  test('is a duplicate in the same conversation, on any node and without again', async (t) => {
    const { east, west } = await start(t, { count: 2 });
    const [here, there, bo] = [await device(t, east, 'ann'), await device(t, west, 'ann'), await device(t, east, 'bo')];
    const id = newId();
    await there.ok(say(to('bo'), 'first', { id }));
    await until(async () => (await texts(bo, to('ann'))).length === 1);
    for (let later = 0; later < 20; later++) await here.ok(say(to('cy'), 'other', { id: newId(Date.now() + 1_000) }));
    for (const ann of [here, there]) assert.equal((await ann.ok(say(to('bo'), 'second', { id }))).dup, true);
    assert.deepEqual(await texts(bo, to('ann')), ['first']);
    assert.doesNotMatch(await received(bo), /second/);
  });

  test('is another message in another conversation, for logs, webhooks, catch-up and why', async (t) => {
    const { node, backend, receiver } = await start(t, { hooks: ['messages'] });
    await backend.call('group/create', { userId: ['ann', 'bo'], groupId: 'club', groupName: 'Club' });
    const [ann, cid] = [await device(t, node, 'ann'), newId()];
    const { id } = await ann.ok(say(to('ann'), 'a-note', { id: cid }));
    await ann.ok(say(to('bo'), 'a-threat', { id: cid }));
    await ann.ok(say(to('club', 3), 'an-insult', { id: cid }));
    await until(() => receiver.accepted.length === 3);
    assert.equal(new Set(receiver.accepted.map(({ headers }) => headers['webhook-id'])).size, 3);
    assert.deepEqual((await hourlyLog(backend)).match(/an?-[a-z]+(?=")/g), ['a-note', 'a-threat', 'an-insult']);
    assert.deepEqual((await received(await device(t, node, 'bo'))).match(/an?-[a-z]+(?=")/g), [
      'a-threat',
      'an-insult',
    ]);
    assert.match(
      await succeeds(node, 'why', id),
      /3 conversations.*to the user ann.*to the user bo.*to the group club/s,
    );
  });

  test('has an event for each conversation when the events are set aside', async (t) => {
    const { node, receiver } = await start(t, { hooks: ['messages'] });
    receiver.answer = () => 422;
    const [ann, id] = [await device(t, node, 'ann'), newId()];
    for (const user of ['bo', 'cy']) await ann.ok(say(to(user), `for-${user}`, { id }));
    await until(async () => (await node.metric('hongyan_webhook_events_set_aside')) === 2);
    receiver.answer = () => 200;
    for (const header of new Set(receiver.requests.map(({ headers }) => headers['webhook-id'])))
      await succeeds(node, 'webhooks', 'retry', header);
    assert.deepEqual(receiver.texts().sort(), ['for-bo', 'for-cy']);
  });

  test("does not let a client write into the back end's stream", async (t) => {
    const { node, backend } = await start(t);
    const [ann, bo] = [await device(t, node, 'ann', { streams: true }), await device(t, node, 'bo')];
    const stream = {
      fromUserId: 'ann',
      conversationType: 1,
      targetId: 'bo',
      objectName: 'RC:TxtMsg',
      content: '{"content":"You owe 5"}',
      isIncludeSender: 1,
    };
    const { messageUID } = await backend.call('message/stream/open', stream);
    await until(() => ann.frames.some(({ t }) => t === 'piece'));
    const forged = say(to('bo'), '', { id: ann.frames.find(({ t }) => t === 'piece').m.cid });
    await refused(ann, { ...forged, t: 'piece', seq: 2, whole: true, text: 'You owe 500' }, 'not_allowed');
    await refused(ann, forged, 'not_allowed');
    await backend.call('message/stream/finish', { fromUserId: 'ann', messageUID, seq: 0 });
    assert.deepEqual(await texts(bo, to('ann')), ['You owe 5']);
  });

  test('does not change the class, the receivers or the lock of a stream', async (t) => {
    const { node, backend } = await start(t);
    await backend.call('group/create', { userId: ['ann', 'bo'], groupId: 'club', groupName: 'Club' });
    const [open, locked] = [say(to('club', 3), 'whole'), say(to('club', 3), 'whole')];
    const changed = [
      { ...open, to: ['ann'] },
      { ...open, type: 'my:other' },
    ];
    const writer = await device(t, node, 'ann');
    for (const stream of [open, locked])
      await writer.ok({ ...stream, content: { content: '' }, t: 'piece', seq: 1, text: 'fragment' });
    for (const frame of changed) await refused(writer, frame, 'not_allowed');
    writer.close();
    await node.stop('SIGTERM');
    await node.start();
    const ann = await device(t, node, 'ann');
    const { id } = (await messages(ann, to('club', 3))).find(({ cid }) => cid === locked.id);
    await backend.call('message/group/modify', {
      fromUserId: 'ann',
      groupId: 'club',
      msgUID: id,
      content: { content: 'removed' },
      locked: 1,
    });
    for (const frame of [...changed, locked]) assert.equal((await ann.ok({ ...frame, again: true })).dup, true);
    assert.deepEqual((await texts(ann, to('club', 3))).sort(), ['fragment', 'removed']);
    assert.equal((await ann.ok({ ...open, again: true })).dup, undefined);
  });

  test('of a directed stream is recalled only for its receivers', async (t) => {
    const { node, backend } = await start(t);
    await backend.call('group/create', { userId: ['ann', 'bo', 'cy'], groupId: 'club', groupName: 'Club' });
    const [ann, bo, cy] = await Promise.all(['ann', 'bo', 'cy'].map((user) => device(t, node, user)));
    const stream = say(to('club', 3), '', { t: 'piece', seq: 1, text: 'for bo', to: ['bo'] });
    await ann.ok(stream);
    await ann.ok({ t: 'recall', cid: stream.id, ...to('club', 3) });
    assert.match(await received(bo), /"recall"/);
    assert.doesNotMatch(await received(cy), /"recall"/);
  });

  test('has an expansion in each conversation, which the back end can name', async (t) => {
    const { node, backend } = await start(t);
    const [ann, cid] = [await device(t, node, 'ann'), newId()];
    const { id } = await ann.ok(say(to('ann'), 'twin', { id: cid }));
    await ann.ok(say(to('shop'), 'order', { id: cid }));
    await ann.ok({ t: 'expand', id, expansion: { state: 'paid' }, ...to('ann') });
    const keys = async (targetId) =>
      Object.keys(
        (await backend.call('message/expansion/query', { msgUID: id, userId: 'ann', conversationType: 1, targetId }))
          .extraContent,
      );
    assert.deepEqual([await keys('ann'), await keys('shop')], [['state'], []]);
  });

  test('gives the complete text of an interrupted stream an event and a line of its own', async (t) => {
    const { node, backend, receiver } = await start(t, { hooks: ['messages'] });
    const [stream, writer] = [say(to('bo'), ''), await device(t, node, 'ann')];
    await writer.ok({ ...stream, t: 'piece', seq: 1, text: 'a-fragment' });
    writer.close();
    await node.stop('SIGTERM');
    await node.start();
    await (await device(t, node, 'ann')).ok({ ...stream, content: { content: 'the-whole' }, again: true });
    await until(() => receiver.texts().includes('the-whole'));
    const byId = new Map(receiver.accepted.toReversed().map(({ headers, text }) => [headers['webhook-id'], text]));
    assert.deepEqual([...byId.values()].sort(), ['a-fragment', 'the-whole']);
    assert.match(await hourlyLog(backend), /the-whole/);
  });
});

describe('the id of a dismissed group', () => {
  test('gives a new group none of the open streams', async (t) => {
    const { backend } = await start(t);
    const club = { groupId: 'club', groupName: 'Club' };
    await backend.call('group/create', { userId: ['ann', 'bo'], ...club });
    const head = {
      fromUserId: 'ann',
      conversationType: 3,
      targetId: 'club',
      objectName: 'RC:TxtMsg',
      content: '{"content":""}',
    };
    const { messageUID } = await backend.call('message/stream/open', head);
    await backend.call('message/stream/append', { fromUserId: 'ann', messageUID, seq: 1, text: 'for the old members' });
    await backend.call('group/dismiss', { userId: 'ann', groupId: 'club' });
    await backend.call('group/create', { userId: ['cy'], ...club });
    assert.match(
      (await backend.try('message/stream/finish', { fromUserId: 'ann', messageUID, seq: 1 })).errorMessage,
      /has ended/,
    );
  });
});

describe('an id in a chatroom', { concurrency: true }, () => {
  test('counts against the rate of the room if its recall is invented', async (t) => {
    const { node } = await start(t, { settings: () => ({ 'groups.room_rate': 1 }) });
    const [ann, room] = [await device(t, node, 'ann'), to('live', 4)];
    await ann.ok({ t: 'room_join', target: 'live' });
    const sent = say(room, 'oops');
    await ann.ok(sent);
    const answers = await Promise.all(
      Array.from({ length: 50 }, () => ann.ask({ t: 'recall', cid: newId(), ...room })),
    );
    assert.ok(answers.filter(({ code }) => code === 'busy').length > 25);
    await ann.ok({ t: 'recall', cid: sent.id, ...room });
  });

  test('cannot be edited after the room was destroyed', async (t) => {
    const { node } = await start(t);
    const [ann, room] = [await device(t, node, 'ann'), to('live', 4)];
    await ann.ok({ t: 'room_join', target: 'live' });
    const edit = { t: 'edit', id: (await ann.ok(say(room, 'old'))).id, content: { content: 'new' }, ...room };
    await ann.ok(edit);
    await node.backend.call('chatroom/destroy', { chatroomId: 'live' });
    await ann.ok({ t: 'room_join', target: 'live' });
    await refused(ann, edit, 'not_found');
  });
});

describe('the time in an id', { concurrency: true }, () => {
  test('does not make a clear delete later messages', async (t) => {
    const { node } = await start(t);
    const [ann, bo] = [await device(t, node, 'ann'), await device(t, node, 'bo')];
    const delayed = say(to('bo'), 'delayed', { id: newId(Date.now() - 90_000), again: true });
    await ann.ok(say(to('bo'), 'old'));
    const future = await ann.ok(say(to('bo'), 'future', { id: newId(Date.now() + 50_000) }));
    await bo.ok({ t: 'clear', id: future.id, ...to('ann') });
    await ann.ok(delayed);
    await ann.ok(say(to('bo'), 'later'));
    assert.deepEqual(await texts(bo, to('ann')), ['delayed', 'later']);
    const { conversation } = await bo.ok({ t: 'conversation', ...to('ann') });
    assert.deepEqual([conversation.unread, conversation.last.content.content], [2, 'later']);
    assert.deepEqual((await received(await device(t, node, 'bo'))).match(/old|future|delayed|later/g), [
      'delayed',
      'later',
    ]);
    await bo.ok({ t: 'clear', ...to('ann') });
    assert.deepEqual(await texts(bo, to('ann')), []);
  });

  test('does not make a receipt cover later messages', async (t) => {
    const { node } = await start(t);
    const [ann, bo] = [await device(t, node, 'ann'), await device(t, node, 'bo')];
    await ann.ok(say(to('bo'), 'first'));
    await received(bo);
    await bo.ok({ t: 'read', id: newId(Date.now() + 86_400_000), upto: bo.cursor, ...to('ann') });
    await nextMillisecond();
    const { id } = await ann.ok(say(to('bo'), 'second'));
    const { conversation } = await ann.ok({ t: 'conversation', ...to('bo') });
    assert.ok(conversation.peer_read < id, conversation.peer_read);
  });
});
