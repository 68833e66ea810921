/** Chatrooms: the session with a simulated server, then clients with real sockets. */

import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { until } from '../../../tests/support/wait.js';
import { client, text } from '../../../tests/support/sdk-client.js';
import { deliverToRoom, endRoom } from './support/fake-rooms.js';
import { FakeServer } from './support/fake-server/index.js';
import { SessionHarness, entry, transmitted } from './support/session-harness.js';

const CHATROOM = 4;

describe('a session in a chatroom', () => {
  const message = (n, more) => entry(n, { id: `M${String(n).padStart(2, '0')}`, kind: CHATROOM, to: 'live', ...more }).m;
  const live = (n, more) => ({ t: 'msg', m: message(n, more) });
  const ids = (harness) => harness.events('message').map(({ id }) => id);
  const joins = (effects) => transmitted(effects, 'room_join');

  /** Answers the last request of this type. */
  const answer = (harness, fields, t = 'room_join') => {
    const { r } = transmitted(harness.effects, t).at(-1);
    return harness.frames(fields.code ? { t: 'err', r, ...fields } : { t: 'ok', r, messages: [], total: 1, attributes: [], ...fields });
  };

  /** Connects ann and joins `live`, where the message M01 is the newest. */
  const joined = (fields = {}) => {
    const harness = new SessionHarness();
    harness.connect();
    harness.input('request', { key: 1, frame: { t: 'room_join', target: 'live', count: 1 } });
    answer(harness, { messages: [message(1)], ...fields });
    return harness;
  };

  const reconnect = (harness) => {
    harness.lose();
    return harness.reconnect();
  };

  test('joins again after a lost connection, and the page receives only what it has missed, in order', () => {
    const harness = joined();
    harness.frames(live(3), live(4));
    const [{ r, ...frame }] = joins(reconnect(harness));
    assert.deepEqual(frame, { t: 'room_join', target: 'live', count: 50, create: false });
    harness.frames(live(7)); // before the response
    assert.deepEqual(ids(harness), ['M03', 'M04']);
    answer(harness, { messages: [0, 1, 3, 4, 5, 6, 7].map((n) => message(n)) });
    harness.frames(live(8), live(8));
    assert.deepEqual(ids(harness), ['M03', 'M04', 'M05', 'M06', 'M07', 'M08']);
  });

  test('emits messages that waited for a response when the connection broke before newer ones', () => {
    const harness = joined();
    reconnect(harness);
    harness.frames(live(2));
    reconnect(harness);
    answer(harness, { messages: [60, 61].map((n) => message(n)) }); // more than 50 messages later
    assert.deepEqual(ids(harness), ['M02', 'M60', 'M61']);
  });

  test('tells the page which messages it could not check for deletions', () => {
    const harness = joined();
    const newer = Array.from({ length: 50 }, (_, i) => i + 2);
    harness.frames(...newer.map((n) => live(n)));
    reconnect(harness);
    answer(harness, { messages: newer.map((n) => message(n)) });
    assert.deepEqual(harness.events('room_outdated'), [{ target: 'live', before: 'M02' }]);
  });

  test('neither counts nor acknowledges the messages', () => {
    const harness = joined();
    const effects = [...harness.frames(live(2)), ...harness.pass(1000)];
    assert.deepEqual(transmitted(effects), []);
    assert.deepEqual(effects.filter(({ do: type }) => type === 'storeCursor'), []);
  });

  test('that receives messages before the response of the first join emits only those that the response lacks', () => {
    const harness = new SessionHarness();
    harness.connect();
    harness.input('request', { key: 1, frame: { t: 'room_join', target: 'live' } });
    harness.frames(live(2), live(3));
    answer(harness, { messages: [message(1), message(2)] });
    assert.deepEqual(ids(harness), ['M03']);
  });

  test('does not join again after the page has left, disconnected or was kicked', () => {
    const left = joined();
    left.input('request', { key: 2, frame: { t: 'room_leave', target: 'live' } });
    assert.deepEqual(transmitted(reconnect(left)).map(({ t }) => t), ['room_leave'], 'the unanswered request is repeated');

    const disconnected = joined();
    disconnected.input('disconnect');
    const kicked = joined();
    kicked.frames({ t: 'kick', code: 'replaced' });
    for (const harness of [disconnected, kicked]) {
      harness.input('connect', { token: 'T', device: 'web-1', cursor: 'C0' });
      harness.opened();
      assert.deepEqual(joins(harness.welcome()), []);
      assert.equal(harness.state, 'connected');
    }
  });

  test('does not join if the page has left before the response', () => {
    const harness = new SessionHarness();
    harness.connect();
    harness.input('request', { key: 1, frame: { t: 'room_join', target: 'live' } });
    harness.input('request', { key: 2, frame: { t: 'room_leave', target: 'live' } });
    answer(harness, {});
    answer(harness, {}, 'room_leave');
    assert.deepEqual(joins(reconnect(harness)), []);
  });

  for (const [code, end] of [['not_found', 'closed'], ['banned', 'banned'], ['full', 'full']]) {
    test(`emits \`room\` if joining again fails with ${code}, and does not try again`, () => {
      const harness = joined();
      reconnect(harness);
      answer(harness, { code });
      assert.deepEqual(harness.events('room'), [{ target: 'live', end }]);
      assert.deepEqual(joins(reconnect(harness)), []);
    });
  }

  test('tries again to join if the server is busy', () => {
    const harness = joined();
    reconnect(harness);
    answer(harness, { code: 'busy', retry_after: 300 });
    assert.deepEqual(joins(harness.pass(299)), []);
    assert.equal(joins(harness.pass(1)).length, 1);
    answer(harness, { messages: [message(2)] });
    assert.deepEqual(ids(harness), ['M02']);
    assert.deepEqual(harness.events('room'), []);
  });

  test('emits `room` if the server ends the membership', () => {
    const harness = joined();
    harness.frames({ t: 'room', target: 'live', end: 'banned' });
    assert.deepEqual(harness.events('room'), [{ target: 'live', end: 'banned' }]);
    assert.deepEqual(joins(reconnect(harness)), []);
  });

  test('emits attributes that have changed, also if it was disconnected at the time', () => {
    const attribute = (key, value, at) => ({ key, value, by: 'bo', at });
    const harness = joined({ attributes: [attribute('a', '1', 1), attribute('b', '1', 1), attribute('c', '1', 1)] });
    const changes = [attribute('a', '2', 2), { key: 'c', by: 'bo', at: 2 }, attribute('d', '1', 2)];
    harness.frames({ t: 'room', target: 'live', attributes: changes });
    assert.deepEqual(harness.events('room'), [{ target: 'live', attributes: changes }]);
    reconnect(harness);
    answer(harness, { attributes: [attribute('a', '2', 2), attribute('b', '2', 3), attribute('e', '1', 3)] });
    assert.deepEqual(harness.events('room')[1], { target: 'live', attributes: [attribute('b', '2', 3), attribute('e', '1', 3), { key: 'd' }] });
    reconnect(harness);
    answer(harness, { attributes: [attribute('a', '2', 2), attribute('b', '2', 3), attribute('e', '1', 3)] });
    assert.equal(harness.events('room').length, 2, 'nothing has changed');
  });

  test('recognises its own messages, also if the response to the send was lost', () => {
    const harness = joined();
    const send = (key) => transmitted(harness.send(key, { kind: CHATROOM, target: 'live' }), 'send')[0];
    const answered = send('s1');
    const lost = send('s2');
    harness.frames({ t: 'ok', r: answered.r, id: 'M05', at: 5 });
    reconnect(harness);
    const own = (n, { id: cid }) => message(n, { from: 'ann', cid });
    answer(harness, { messages: [own(5, answered), own(6, lost)] });
    assert.equal(harness.settled('s2').message.id, 'M06');
    assert.deepEqual([...ids(harness), ...harness.events('sent')], []);
  });

  test('sends messages only after the server has answered `room_join`', () => {
    const harness = joined();
    harness.lose();
    for (const key of ['one', 'two']) harness.send(key, { kind: CHATROOM, target: 'live' });
    harness.send('to bo');
    const keys = (effects) => transmitted(effects, 'send').map(({ content }) => content.content);
    assert.deepEqual(keys(harness.reconnect()), ['to bo']);
    assert.deepEqual(keys(answer(harness, {})), ['one', 'two']);
  });

  test('emits messages of a room to which the server API has added the user', () => {
    const harness = new SessionHarness();
    harness.connect();
    harness.frames(live(1));
    assert.deepEqual(ids(harness), ['M01']);
  });

  test('does not keep unsent messages for the next page', () => {
    const harness = joined();
    harness.lose();
    harness.send('to the room', { kind: CHATROOM, target: 'live' });
    harness.send('to bo');
    assert.deepEqual(harness.session.outbox.unsent().map(({ key }) => key), ['to bo']);
  });
});

describe('clients in a chatroom', () => {
  let server;
  let open = [];

  beforeEach(async () => {
    server = await FakeServer.start();
  });

  afterEach(async () => {
    for (const one of open) one.disconnect();
    open = [];
    await server.stop();
  });

  const connected = async (user, options) => {
    const one = client(server, options);
    open.push(one);
    await one.connect(`token-${user}`);
    return one;
  };
  const hello = (content) => text(content, 'live', { kind: CHATROOM });
  const rooms = (one) => one.log.filter(([name]) => name === 'room').map(([, detail]) => detail);

  test('exchange messages, attributes and lists of members', async () => {
    const [ann, bo] = await Promise.all([connected('ann'), connected('bo')]);
    await assert.rejects(ann.joinRoom('live', { create: false }), { code: 'not_found' });
    await assert.rejects(ann.send(hello('x')), { code: 'not_member' });
    assert.deepEqual(await ann.joinRoom('live'), { messages: [], total: 1, attributes: [] });
    const sent = await ann.send(hello('one'));
    await ann.setRoomAttribute('live', 'mic', 'ann', { autoDelete: true });
    const { messages, total, attributes } = await bo.joinRoom('live', { count: 5 });
    assert.deepEqual(messages.map(({ id, mine, target, time }) => [id, mine, target, time]), [[sent.id, false, 'live', sent.time]]);
    assert.deepEqual([total, attributes.map(({ key, value, by }) => [key, value, by])], [2, [['mic', 'ann', 'ann']]]);

    await ann.send(hello('two'));
    await until(() => bo.texts().length === 1);
    assert.deepEqual([bo.texts(), ann.texts()], [['two'], []]);
    await assert.rejects(bo.setRoomAttribute('live', 'mic', 'bo'), { code: 'not_allowed' });
    await bo.setRoomAttribute('live', 'mic', 'bo', { force: true });
    await bo.removeRoomAttribute('live', 'mic');
    await assert.rejects(bo.removeRoomAttribute('live', 'mic'), { code: 'not_found' });
    await until(() => rooms(ann).length === 3);
    assert.deepEqual(rooms(ann).map((detail) => [detail.target, detail.attributes[0].key, detail.attributes[0].value]), [['live', 'mic', 'ann'], ['live', 'mic', 'bo'], ['live', 'mic', undefined]]);

    const info = await bo.roomInfo('live', { limit: 1, newest: true });
    assert.deepEqual([info.total, info.members.map(({ user }) => user), info.attributes], [2, ['bo'], []]);
    assert.deepEqual((await bo.history(CHATROOM, 'live')).messages.map((m) => m.content.content), ['one', 'two']);
    await ann.leaveRoom('live');
    await assert.rejects(ann.roomInfo('live'), { code: 'not_member' });
    assert.equal((await bo.roomInfo('live')).total, 1);
  });

  test('do not receive messages from before they joined, even if they requested none', async () => {
    const [ann, bo] = await Promise.all([connected('ann'), connected('bo')]);
    await bo.joinRoom('live');
    for (const content of ['one', 'two']) await bo.send(hello(content));
    assert.deepEqual((await ann.joinRoom('live', { count: 0 })).messages, []);
    server.cut();
    await bo.send(hello('three'));
    await until(() => ann.texts().length > 0);
    assert.deepEqual(ann.texts(), ['three']);
  });

  test('learn that their message was discarded because of the rate limit', async () => {
    const ann = await connected('ann');
    await ann.joinRoom('live');
    server.service.rooms.get('live').limited = true;
    await assert.rejects(ann.send(hello('x')), { name: 'HongyanError', code: 'dropped' });
  });

  for (const transport of ['ws', 'poll']) {
    test(`over ${transport}, receive after a lost connection what they have missed`, async () => {
      const [ann, bo] = await Promise.all([connected('ann', { transports: [transport] }), connected('bo')]);
      await Promise.all([ann.joinRoom('live'), bo.joinRoom('live')]);
      await bo.send(hello('one'));
      await until(() => ann.texts().length === 1);
      server.cut();
      const { service } = server;
      const m = { kind: CHATROOM, from: 'cy', to: 'live', type: 'RC:TxtMsg', at: service.nextAt(), content: { content: 'missed' } };
      deliverToRoom(service, { ...m, id: `${service.rooms.get('live').messages[0].id.slice(0, 10)}ZZZZZZZZZZZZZZZZ` });
      await bo.send(hello('two')); // bo joins again before the message is sent
      await until(() => ann.texts().length >= 3);
      assert.deepEqual(ann.texts(), ['one', 'missed', 'two']);
      assert.deepEqual(bo.texts(), ['missed']);
    });
  }

  test('get a `room` event if they are banned or the room is closed, also while they were disconnected', async () => {
    const [ann, bo] = await Promise.all([connected('ann'), connected('bo')]);
    await Promise.all([ann.joinRoom('live'), bo.joinRoom('live'), ann.joinRoom('late')]);
    endRoom(server.service, 'live', 'banned', 'ann');
    await until(() => rooms(ann).length === 1);
    await assert.rejects(ann.joinRoom('live'), { code: 'banned' });
    server.cut();
    endRoom(server.service, 'late', 'closed');
    endRoom(server.service, 'live', 'closed');
    await until(() => rooms(ann).length === 2 && rooms(bo).length === 1);
    assert.deepEqual(rooms(ann), [{ target: 'live', end: 'banned' }, { target: 'late', end: 'closed' }]);
    assert.deepEqual(rooms(bo), [{ target: 'live', end: 'closed' }]);
  });
});
