/**
 * Groups, discussions and chatrooms with a real node. Skipped unless TEST_HONGYAN contains the path of the binary.
 */

import assert from 'node:assert/strict';
import { after, afterEach, before, describe, test } from 'node:test';
import { lacking } from '../../../tests/support/needs.js';
import { isRecent } from '../../../tests/support/time.js';
import { until } from '../../../tests/support/wait.js';
import { client, text } from '../../../tests/support/sdk-client.js';
import { FakePage, plain } from './support/page.js';
import { RealNode } from '../../../tests/support/real-node.js';
import { ask } from './support/rong-pages.js';
import { TestWebSocket as TinyWebSocket } from '../../../tests/support/websocket.js';

const binary = process.env.TEST_HONGYAN;
const DISCUSSION = 2;
const GROUP = 3;
const CHATROOM = 4;

/** Remembers its sockets, so that a test can break the connection. */
class BreakableWebSocket extends TinyWebSocket {
  static sockets = [];

  opened(socket) {
    BreakableWebSocket.sockets.push(socket);
    super.opened(socket);
  }
}

describe('with a real node', { skip: !binary && lacking('TEST_HONGYAN') }, () => {
  const node = new RealNode(binary);
  const open = [];

  before(() => node.start());
  after(() => node.remove());

  // Otherwise, the clients of the next test would compete with these for the same device.
  afterEach(async () => {
    await Promise.all(open.splice(0).map((one) => one.disconnect()));
  });

  const connected = async (name, options) => {
    const one = client(node, options);
    open.push(one);
    await one.connect(await node.token(name));
    return one;
  };
  const messages = (one, type) => one.log.filter(([name, m]) => name === 'message' && m.type === type).map(([, m]) => m);
  const details = (one, event) => one.log.filter(([name]) => name === event).map(([, detail]) => detail);

  test('createGroup resolves with the only discussion if its answer is lost', async () => {
    let isLost = false;
    class LosingWebSocket extends TinyWebSocket {
      emit(name, data, ...rest) {
        if (isLost || name !== 'message' || !/"t":"ok"[^}]*"target"/.test(String(data))) return super.emit(name, data, ...rest);
        isLost = true;
        this.terminate();
        return true;
      }
    }
    const dan = await connected('dan', { transports: ['ws'], WebSocket: LosingWebSocket });
    const { target } = await dan.createGroup('Trip', []);
    assert.ok(isLost);
    assert.deepEqual((await dan.groups()).map((group) => group.target), [target]);
  });

  for (const transport of ['ws', 'poll']) {
    const transports = [transport];
    const [annName, boName, cyName] = ['ann', 'bo', 'cy'].map((name) => `${name}-${transport}`);

    test(`over ${transport}, a discussion`, async () => {
      const [ann, bo, cy] = await Promise.all([annName, boName, cyName].map((name) => connected(name, { transports })));
      const { kind, target } = await ann.createGroup('Trip', [boName]);
      assert.equal(kind, DISCUSSION);
      await bo.addMembers(kind, target, [cyName]);
      await cy.setGroup(kind, target, { name: 'Rome' });
      await ann.setGroup(kind, target, { open: false });
      await assert.rejects(bo.addMembers(kind, target, ['di']), { code: 'not_allowed' });
      await assert.rejects(bo.removeMembers(kind, target, [annName]), { code: 'not_allowed' });
      const members = [annName, boName, cyName];
      assert.deepEqual(await bo.members(kind, target), { users: members, more: false, total: 3, name: 'Rome', admin: annName, open: false });
      assert.deepEqual(await bo.groups(), [{ kind, target, name: 'Rome' }]);

      const mention = { kind, mentioned: true, content: { content: '@cy', mentionedInfo: { type: 2, userIdList: [cyName] } } };
      const sent = await ann.send(text('', target, mention));
      await ann.send(text('for bo', target, { kind, to: [boName] }));
      await until(() => bo.texts().includes('for bo'));
      await ann.send(text('for all', target, { kind }));
      await until(() => cy.texts().includes('for all'));
      assert.ok(!cy.texts().includes('for bo'));
      assert.deepEqual(messages(bo, 'RC:TxtMsg')[1].to_users, [boName]);
      assert.equal((await cy.conversation(kind, target)).mention, sent.id);
      assert.deepEqual(await ann.readers(kind, target, sent.id), { users: [], total: 2 });
      await bo.read(kind, target);
      assert.deepEqual(await ann.readers(kind, target, sent.id), { users: [boName], total: 2 });
      await ann.recall(sent);
      await until(() => details(cy, 'recall').length === 1);

      await ann.removeMembers(kind, target, [cyName]);
      await until(() => messages(cy, 'RC:DizNtf').some((m) => m.content.type === 4));
      const notices = messages(cy, 'RC:DizNtf').map(({ from, counted, content }) => [from, counted, content]);
      const notice = (from, type, extension) => [from, false, { type, extension, operation: from, operator: from }];
      assert.deepEqual(notices, [notice(boName, 1, cyName), notice(cyName, 3, 'Rome'), notice(annName, 5, '1'), notice(annName, 4, cyName)]);
      await assert.rejects(cy.send(text('x', target, { kind })), { code: 'not_member' });
      await bo.leaveGroup(kind, target);
      assert.deepEqual(await bo.groups(), []);
      assert.deepEqual((await ann.members(kind, target)).users, [annName]);
    });

    test(`over ${transport}, settings of conversations`, async () => {
      const [ann, phone] = await Promise.all([connected(annName, { transports }), connected(annName, { transports, device: 'phone' })]);
      const bo = await connected(boName, { transports });
      for (const target of [boName, cyName]) await ann.send(text('hi', target));
      await ann.setConversation(1, boName, { pinned: true });
      await ann.setConversation(1, boName, { dnd: true });
      await until(() => details(phone, 'setting').length === 2);
      assert.deepEqual(details(phone, 'setting'), [{ kind: 1, target: boName, pinned: true }, { kind: 1, target: boName, dnd: true }]);
      const { conversations } = await phone.conversations();
      assert.deepEqual(conversations.slice(0, 2).map(({ target, dnd, pinned }) => [target, dnd, pinned]), [[boName, true, true], [cyName, undefined, undefined]]);
      const { dnd, pinned } = await bo.conversation(1, annName);
      assert.deepEqual([dnd, pinned], [undefined, undefined]);
    });

    test(`over ${transport}, a chatroom`, async () => {
      const target = `live-${transport}`;
      const hello = (content) => text(content, target, { kind: CHATROOM });
      const texts = (one) => messages(one, 'RC:TxtMsg').filter((m) => m.kind === CHATROOM).map((m) => m.content.content);
      const [ann, bo] = await Promise.all([annName, boName].map((name) => connected(name, { transports })));
      await assert.rejects(ann.joinRoom(`unknown-${transport}`, { create: false }), { code: 'not_found' });
      await assert.rejects(ann.send(hello('x')), { code: 'not_member' });
      assert.deepEqual(await ann.joinRoom(target), { messages: [], total: 1, attributes: [] });
      const sent = await ann.send(hello('one'));
      await ann.setRoomAttribute(target, 'mic', annName, { autoDelete: true });
      const joined = await bo.joinRoom(target, { count: 5 });
      assert.deepEqual(joined.messages.map((m) => [m.id, m.mine, m.target, m.content.content]), [[sent.id, false, target, 'one']]);
      assert.deepEqual([joined.total, joined.attributes.map(({ key, value, by }) => [key, value, by])], [2, [['mic', annName, annName]]]);
      assert.ok(isRecent(joined.attributes[0].at));

      await ann.send(hello('two'));
      await until(() => texts(bo).length === 1);
      assert.deepEqual([texts(bo), texts(ann)], [['two'], []]);
      await assert.rejects(bo.setRoomAttribute(target, 'mic', 'x'), { code: 'not_allowed' });
      await bo.setRoomAttribute(target, 'mic', boName, { force: true });
      await bo.removeRoomAttribute(target, 'mic');
      await assert.rejects(bo.removeRoomAttribute(target, 'mic'), { code: 'not_found' });
      await until(() => details(ann, 'room').length === 3);
      const changes = details(ann, 'room').map(({ attributes: [{ key, value }] }) => [key, value]);
      assert.deepEqual(changes, [['mic', annName], ['mic', boName], ['mic', undefined]]);
      const info = await bo.roomInfo(target, { limit: 1, newest: true });
      assert.deepEqual([info.total, info.members.map(({ user }) => user), info.attributes], [2, [boName], []]);
      assert.deepEqual((await bo.history(CHATROOM, target)).messages.map((m) => m.content.content), ['one', 'two']);
      assert.equal(await bo.unread(), (await bo.conversations()).conversations.reduce((sum, { unread }) => sum + unread, 0));
      await ann.leaveRoom(target);
      await assert.rejects(ann.roomInfo(target), { code: 'not_member' });
      assert.equal((await bo.roomInfo(target)).total, 1);

      await ann.joinRoom(target);
      await node.api('chatroom/user/block/add', { chatroomId: target, userId: annName, minute: '1' });
      await until(() => details(ann, 'room').at(-1).end === 'banned');
      await assert.rejects(ann.joinRoom(target), { code: 'banned' });
      await node.api('chatroom/destroy', { chatroomId: target });
      await until(() => details(bo, 'room').at(-1).end === 'closed');
    });
  }

  test('after a lost connection, the messages of a chatroom that were missed arrive once and in order', async () => {
    const target = 'broken';
    const hello = (content) => text(content, target, { kind: CHATROOM });
    const ann = await connected('ann', { transports: ['ws'], WebSocket: BreakableWebSocket });
    const bo = await connected('bo');
    for (const one of [ann, bo]) await one.joinRoom(target);
    const expected = [];
    for (let round = 0; round < 5; round += 1) {
      for (let i = 0; i < 4; i += 1) {
        if (i === 2) BreakableWebSocket.sockets.at(-1).destroy();
        expected.push(`m${expected.length}`);
        await bo.send(hello(expected.at(-1)));
      }
      await until(() => ann.texts().length >= expected.length);
    }
    assert.deepEqual(ann.texts(), expected);
  });

  test('groups of the server API', async () => {
    const [ann, bo] = await Promise.all([connected('ann'), connected('bo')]);
    await node.api('group/create', [['userId', 'ann'], ['userId', 'bo'], ['groupId', 'club'], ['groupName', 'Book club']]);
    assert.deepEqual(await ann.members(GROUP, 'club'), { users: ['ann', 'bo'], more: false, total: 2, name: 'Book club' });
    await assert.rejects(ann.leaveGroup(GROUP, 'club'), { code: 'not_allowed' });
    await assert.rejects(ann.addMembers(GROUP, 'chess', ['ann'], { name: 'Chess' }), { code: 'not_allowed' });
    assert.ok((await ann.findUsers('B')).some(({ id }) => id === 'bo'));
    const sent = await ann.send(text('hi', 'club', { kind: GROUP }));
    await until(() => bo.texts().includes('hi'));
    // The cursor that covers the message can arrive after it.
    await until(async () => {
      await bo.read(GROUP, 'club');
      return (await bo.conversation(GROUP, 'club')).unread === 0;
    });
    assert.deepEqual(await ann.readers(GROUP, 'club', sent.id), { users: ['bo'], total: 1 });
  });

  test('pages with RongIMLib 2.x use discussions, read receipts and chatrooms', async () => {
    const pages = [];
    for (const name of ['old-ann', 'old-bo']) {
      const page = new FakePage({ options: { navi: node.url }, token: await node.token(name), received: [], log: [] }).load('RongIMLib.js');
      page.run(`
        RongIMClient.init('key', null, options);
        RongIMClient.setConnectionStatusListener({ onChanged: function () {} });
        RongIMClient.setOnReceiveMessageListener({ onReceived: function (m) { received.push(m); } });
        RongIMClient.connect(token, { onSuccess: function (id) { log.push(id); } });
      `);
      await until(() => page.window.log.includes(name));
      pages.push(page);
    }
    const [ann, bo] = pages;
    const received = (page, type) => [...page.window.received].filter((m) => m.messageType === type);
    const { ok: [id] } = await ask(ann, 'createDiscussion', 'Trip', ['old-bo'], '$cb');
    const { ok: [sent] } = await ask(ann, 'sendTextMessage', DISCUSSION, id, 'ciao', '$cb');
    const request = ann.run(`new RongIMLib.ReadReceiptRequestMessage({ messageUId: '${sent.messageUId}' })`);
    assert.ok((await ask(ann, 'sendMessage', DISCUSSION, id, request, '$cb')).ok);
    await until(() => received(bo, 'ReadReceiptRequestMessage').length === 1);
    assert.ok((await ask(bo, 'sendReceiptResponse', DISCUSSION, id, '$cb')).ok);
    await until(() => received(ann, 'ReadReceiptResponseMessage').length === 1);
    assert.deepEqual(plain(received(ann, 'ReadReceiptResponseMessage')[0].receiptResponse), { [sent.messageUId]: 1 });
    const { ok: [discussion] } = await ask(bo, 'getDiscussion', id, '$cb');
    assert.deepEqual(plain(discussion), { creatorId: 'old-ann', id, memberIdList: ['old-ann', 'old-bo'], name: 'Trip', isOpen: 0 });

    for (const page of pages) assert.deepEqual(await ask(page, 'joinChatRoom', 'old', 10, '$cb'), { ok: [] });
    assert.ok((await ask(ann, 'setChatroomEntry', 'old', { key: 'mic', value: 'on', isSendNotification: true }, '$cb')).ok);
    assert.deepEqual(await ask(bo, 'getChatroomEntry', 'old', 'mic', '$cb'), { ok: ['on'] });
    await until(() => received(bo, 'ChrmKVNotificationMessage').length === 1);
    assert.equal((await ask(ann, 'sendTextMessage', CHATROOM, 'unknown', 'x', '$cb')).error[0], 23406);
    for (const page of pages) page.run('RongIMClient.getInstance().disconnect()');
  });
});
