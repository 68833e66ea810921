/** RongIMLib 2.x: the ways in which applications call it, and which the original tolerates. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { until } from '../../../tests/support/wait.js';
import { FakePage, plain } from './support/page.js';
import { ask, rongPages } from './support/rong-pages.js';

const rong = rongPages();
const { load, connected, native } = rong;

/** A page that has only loaded the script. */
function open(code, { src, ...globals } = {}) {
  const page = new FakePage({ navi: rong.server.url, log: [], ...globals }).load('RongIMLib.js', src);
  rong.pages.push(page);
  page.run(code);
  return page;
}

const logs = async (page, ...expected) => {
  await until(() => page.window.log.length >= expected.length, `${expected}`);
  assert.deepEqual(plain(page.window.log), expected);
};

const CONNECT = "RongIMClient.connect('token-ann', { onSuccess: function (id) { log.push(id); } });";
const LISTEN =
  'RongIMClient.setOnReceiveMessageListener({ onReceived: function (m) { log.push(m.content.content); } });';

describe('starting', () => {
  test('listeners can be set after connect', async () => {
    rong.server.service.deliver('bo', 'ann', { content: 'hi' });
    const page = open(`RongIMClient.init('k', null, { navi: navi }); ${CONNECT} ${LISTEN}
      RongIMClient.setConnectionStatusListener({ onChanged: function (status) { log.push(status); } });`);
    await logs(page, 1, 0, 'ann', 'hi');
  });

  test('messages wait for a listener that is set much later', async () => {
    rong.server.service.deliver('bo', 'ann', { content: 'hi' });
    const page = open(`RongIMClient.init('k', null, { navi: navi }); ${CONNECT}`);
    await logs(page, 'ann');
    page.run(LISTEN);
    await logs(page, 'ann', 'hi');
  });

  test('a class that is registered in onSuccess applies to the missed messages', async () => {
    rong.server.service.deliver('bo', 'ann', { content: 'card' }, { type: 'app:card' });
    await logs(
      open(`RongIMClient.init('k', null, { navi: navi }); ${LISTEN}
      RongIMClient.connect('token-ann', { onSuccess: function () {
        RongIMClient.getInstance().registerMessageTypes({ Card: { name: 'app:card', proto: { content: '' } } });
      } });`),
      'card',
    );
  });

  test('a second init without options keeps the node', async () => {
    await logs(
      open(
        `RongIMClient.init('k', new RongIMLib.WebSQLDataProvider(), { navi: navi }); RongIMClient.init('k'); ${CONNECT}`,
      ),
      'ann',
    );
  });

  test('the node can be named in every form', async () => {
    const { url } = rong.server;
    const { host } = new URL(url);
    rong.server.distance = 0; // it answers pings
    for (const options of [
      { navigaters: [host] },
      { navi: `//${host}/` },
      { navi: `${url}/navi.js` },
      { navi: `${url}/other/path` },
      { engine: `${url}/sdk/hongyan.js` },
    ]) {
      await logs(open(`RongIMClient.init('k', null, options); ${CONNECT}`, { options }), 'ann');
    }
    await logs(
      open(`RongIMClient.init('k', null, { navi: '', protobuf: 'unused.js' }); ${CONNECT}`, {
        src: `${url}/sdk/RongIMLib.js?v=2`,
      }),
      'ann',
    );
  });

  test('connect is told of a wrong token, although reconnect follows at once', async () => {
    await logs(
      open(`RongIMClient.init('k', null, { navi: navi });
      RongIMClient.connect('forged', { onTokenIncorrect: function () { log.push('connect'); } });
      RongIMClient.reconnect({ onTokenIncorrect: function () { log.push('reconnect'); } }, { auto: true, rate: [100] });`),
      'connect',
      'reconnect',
    );
  });

  test('a page that reconnects when it is disconnected can change the user', async () => {
    const page = await connected('bo');
    page.run(`log.length = 0;
      RongIMClient.setConnectionStatusListener({ onChanged: function (status) { if (status === 2 && !log.length) RongIMClient.reconnect({}); } }); ${CONNECT}`);
    await logs(page, 'ann');
  });

  test('connect and disconnect return promises, as in 2.9.2', async () => {
    const page = load();
    await page.run("RongIMClient.connect('token-ann', {})");
    assert.equal(
      page.run('new Proxy(RongIMClient.getInstance(), {}).getAppInfo().appKey + RongIMLib.Bridge._client.userId'),
      'app-keyann',
    );
    assert.equal(
      await page.run(
        'RongIMClient.getInstance().disconnect().then(function () { return RongIMClient.getInstance().getCurrentConnectionStatus(); })',
      ),
      2,
    );
  });

  test('hasRemoteUnreadMessages needs no connection, and takes no message away', async () => {
    const page = load();
    assert.deepEqual(await ask(page, 'hasRemoteUnreadMessages', 'token-ann', '$cb'), { ok: [false] });
    rong.server.service.deliver('bo', 'ann', { content: 'hi' });
    assert.deepEqual(await ask(page, 'hasRemoteUnreadMessages', 'token-ann', '$cb'), { ok: [true] });
    page.run(CONNECT);
    await until(() => page.window.received.length === 1);
  });

  test('a page that is closed before connect succeeds gets the messages that have arrived', async () => {
    rong.server.service.deliver('bo', 'ann', { content: 'hi' });
    const page = load();
    rong.server.service.refuse = ({ t }) => (t === 'unread' ? { code: 'busy', retry_after: 500 } : null);
    page.run(CONNECT);
    await until(() => [...rong.server.service.sessions][0]?.acked === 1);
    page.events.dispatchEvent(new Event('pagehide'));
    assert.equal(page.window.received.length, 1);
  });
});

test('after logout, the page has no user and no drafts', async () => {
  const page = await connected('ann');
  page.stored.set('rongimlib:draft:cy:1:bo', 'of another user');
  page.run("var im = RongIMClient.getInstance(); im.saveTextMessageDraft(1, 'bo', 'secret'); im.logout();");
  assert.deepEqual(plain(page.run("[im.getCurrentUserId(), im.getTextMessageDraft(1, 'bo')]")), ['', '']);
  assert.deepEqual(
    [...page.stored].filter(([key]) => key.startsWith('rongimlib:')).map(([, value]) => value),
    ['of another user'],
  );
});

describe('arguments', () => {
  test('numbers are ids, and strings are numbers, in every call', async () => {
    const { service } = rong.server;
    service.group('7', 'Seven', '1', '89');
    service.deliver('89', '1', { content: 'hi' });
    const page = await connected('1');
    const ok = async (...call) =>
      (await ask(page, ...call)).ok?.[0] ?? assert.ok(page.warnings.length === 0, `${call}: ${page.warnings}`);
    assert.equal((await ok('getHistoryMessages', '1', 89, '0', '10', '$cb')).length, 1);
    assert.equal((await ok('getRemoteHistoryMessages', 1, 89, '1', 10, '$cb', { order: '1' })).length, 1);
    assert.equal(await ok('getUnreadCount', '1', 89, '$cb'), 1);
    assert.equal((await ok('getConversationList', '$cb', ['1'], '5')).length, 1);
    assert.equal(await ok('setConversationToTop', '1', 89, 1, '$cb'), true);
    assert.equal((await ok('getConversation', '1', 89, '$cb')).isTop, true);
    await ok('setConversationStatus', 1, 89, { isTop: 0, notificationStatus: '1' }, '$cb');
    assert.equal(await ok('getConversationNotificationStatus', 1, 89, '$cb'), 0);
    const sent = await ok('sendTextMessage', '3', 7, 'all', '$cb');
    assert.deepEqual([sent.conversationType, sent.targetId], [3, '7']);
    assert.equal((await ok('getMessageReader', sent.messageUId, 7, '$cb')).totalMemberCount, 1);
    assert.equal(
      (await ok('sendRecallMessage', { ...sent, targetId: 7, senderUserId: 1 }, '$cb')).objectName,
      'RC:RcCmd',
    );
    assert.equal(await ok('joinGroup', 7, 7, '$cb'), true);
    const id = await ok('createDiscussion', '', [89], '$cb');
    await ok('addMemberToDiscussion', id, [90, 91], '$cb');
    await ok('removeMemberFromDiscussion', id, 90, '$cb');
    await ok('setDiscussionName', id, 2024, '$cb');
    const { name, memberIdList } = await ok('getDiscussion', id, '$cb');
    assert.deepEqual([name, ...memberIdList], ['2024', '1', '89', '91']);
    await ok('joinChatRoom', 5, '-1', '$cb');
    await ok('setChatroomEntry', 5, { key: 1, value: 2 }, '$cb');
    assert.equal(await ok('getChatroomEntry', 5, 1, '$cb'), '2');
    assert.equal((await ok('getChatRoomInfo', 5, '20', '2', '$cb')).userInfos.length, 1);
    await ok('addToBlacklist', 89, '$cb');
    assert.deepEqual(service.user('1').blocks, ['89']);
    assert.equal(await ok('getBlacklistStatus', 89, '$cb'), 'IN_BLACK_LIST');
    assert.equal(await ok('clearUnreadCount', 1, 89, '$cb'), true);
    assert.equal(await ok('removeConversation', 1, 89, '$cb'), true);
    assert.equal((await ask(page, 'getConversation', 1, 89, '$cb')).ok[0], null);
  });

  test('receivers and mentioned users can be numbers, and push data an object', async () => {
    rong.server.service.group('7', 'Seven', '1', '89', '90');
    const page = await connected('1');
    const frames = [];
    rong.server.service.refuse = (frame) => void frames.push(frame);
    const content = page.run(
      "new RongIMLib.TextMessage({ content: '@', mentionedInfo: new RongIMLib.MentionedInfo('2', [89]) })",
    );
    await ask(page, 'sendMessage', 3, 7, content, '$cb', 1, 42, { a: 1 }, null, { userIds: [89] });
    const {
      to,
      mentioned,
      push,
      content: { mentionedInfo },
    } = frames.find(({ t }) => t === 'send');
    assert.deepEqual(
      [to, mentioned, push, mentionedInfo],
      [['89'], true, { text: '42', data: '{"a":1}' }, { type: 2, userIdList: ['89'] }],
    );
  });

  test('callbacks can be missing', async () => {
    const page = await connected('ann');
    page.run(`var im = RongIMClient.getInstance();
      im.sendTextMessage(1, 'bo', 'hi'); im.clearUnreadCount(1, 'bo'); im.getUnreadCount(1, 'bo'); im.getConversationList(); im.clearConversations();
      im.clearTotalUnreadCount(); im.getHistoryMessages(1, 'bo'); im.joinChatRoom('live'); im.setConversationStatus(1, 'bo'); im.addToBlacklist('cy', null);`);
    await until(() => rong.server.service.user('ann').blocks.length === 1);
    assert.deepEqual(page.errors, []);
  });

  test("a page's own message class can extend a built-in one and encode itself", async () => {
    const [page, bo] = await Promise.all([connected('ann'), native('bo')]);
    page.run(`function Card(id) { RongIMLib.MessageContent.call(this); this.messageName = 'Card'; this.id = id; }
      Card.prototype.encode = function () { return JSON.stringify({ card: RongIMLib.ModelUtil.modelClone(this) }); };
      RongIMClient.registerMessageType('Card', 'app:card', new RongIMLib.MessageTag(true, true), Card);
      RongIMClient.getInstance().sendMessage(1, 'bo', new Card(4));`);
    await until(() => bo.texts().length === 1);
    assert.deepEqual(bo.log.find(([name]) => name === 'message')[1].content, { card: { id: 4 } });
  });
});

describe('conversations', () => {
  const targets = async (page) =>
    [...(await ask(page, 'getConversationList', '$cb', null)).ok[0]].map((c) => c.targetId);

  test('clearConversations takes the callbacks first', async () => {
    const { service } = rong.server;
    service.group('club', 'Club', 'ann', 'bo');
    service.deliver('bo', 'ann', { content: 'one' });
    const page = await connected('ann');
    for (const types of [[3], [[3, 2]]]) {
      service.deliver('bo', 'club', { content: 'two' }, { kind: 3 });
      await until(() => page.window.received.at(-1)?.content.content === 'two');
      page.window.received.length = 0;
      assert.deepEqual(await ask(page, 'clearConversations', '$cb', ...types), { ok: [true] });
      assert.deepEqual(await targets(page), ['bo']);
    }
    assert.deepEqual(await ask(page, 'clearConversations', '$cb'), { ok: [true] });
    assert.deepEqual(await targets(page), []);
  });

  test('sortConversationList sorts in place', () => {
    const page = load();
    page.run(
      'var list = [{ sentTime: 2 }, { sentTime: 1, isTop: true }, { sentTime: 3 }], result = RongIMClient.getInstance().sortConversationList(list);',
    );
    for (const list of [page.window.list, page.window.result])
      assert.deepEqual(plain(list.map((c) => c.sentTime)), [1, 3, 2]);
  });

  test('updateConversation applies until clearCache, but hides no later message', async () => {
    rong.server.service.deliver('bo', 'ann', { content: 'one' });
    const page = await connected('ann');
    const get = async () => (await ask(page, 'getConversation', 1, 'bo', '$cb')).ok[0];
    const brief = async () =>
      get().then((c) => [c.conversationTitle, c.senderPortraitUri, c.latestMessage.content.content]);
    page.window.changed = { ...(await get()), conversationTitle: 'Boss', senderPortraitUri: 'bo.png' };
    page.run(
      "changed.latestMessage.content.content = 'edited'; RongIMClient.getInstance().updateConversation(changed)",
    );
    assert.deepEqual(await brief(), ['Boss', 'bo.png', 'edited']);
    rong.server.service.now = () => Date.now() + 10;
    rong.server.service.deliver('bo', 'ann', { content: 'two' });
    assert.deepEqual(await brief(), ['Boss', 'bo.png', 'two']);
    page.run('RongIMClient.getInstance().clearCache()');
    assert.deepEqual(await brief(), ['Bo', '', 'two']);
  });

  test('listeners receive changed settings and typing', async () => {
    rong.server.service.deliver('bo', 'ann', { content: 'one' });
    const [page, phone, bo] = await Promise.all([connected('ann'), native('ann'), native('bo')]);
    page.run(`log.length = 0;
      RongIMClient.setConversationStatusListener({ onChanged: function (all) { log.push([all[0].targetId, all[0].isTop, all[0].notificationStatus]); } });
      RongIMClient.setTypingStatusListener({ onChanged: function (all) { log.push(all[0].list[0].userId); } });`);
    await phone.setConversation(1, 'bo', { pinned: true });
    await logs(page, ['bo', true, 2]);
    await phone.setConversation(1, 'bo', { dnd: true });
    await logs(page, ['bo', true, 2], ['bo', true, 1]);
    await bo.send({ kind: 1, target: 'ann', type: 'RC:TypSts', content: { typingContentType: 'RC:TxtMsg' } });
    await logs(page, ['bo', true, 2], ['bo', true, 1], 'bo');
  });

  test('Conversation.watch receives the list after each change', async () => {
    const page = await connected('ann');
    page.run(
      'var counts; RongIMClient.Conversation.watch(function (list) { counts = list.map(function (c) { return c.unreadMessageCount; }).join(); });',
    );
    await until(() => page.window.counts === '');
    rong.server.service.deliver('bo', 'ann', { content: 'one' });
    await until(() => page.window.counts === '1');
    page.run("RongIMClient.getInstance().clearUnreadCount(1, 'bo')");
    await until(() => page.window.counts === '0');
  });
});

test('MessageIdHandler predicts the messageId of the next message', async () => {
  const page = await connected('ann');
  for (const text of ['one', 'two']) {
    const next = page.run('RongIMLib.MessageIdHandler.messageId + 1');
    assert.equal((await ask(page, 'sendTextMessage', 1, 'bo', text, '$cb')).ok[0].messageId, next);
  }
});

test('a recall has the marks of the back end', async () => {
  const { service } = rong.server;
  const { id } = service.deliver('bo', 'ann', { content: 'one' });
  const page = await connected('ann');
  service.append(service.user('ann'), { t: 'recall', kind: 1, target: 'bo', id, by: 'bo', admin: true, delete: true });
  service.wake(service.user('ann'));
  await until(() => page.window.received.length === 2);
  const { messageUId, isAdmin, isDelete } = page.window.received[1].content;
  assert.deepEqual([messageUId, isAdmin, isDelete], [id, true, true]);
});

test('if joinGroup is not allowed, the console names the setting', async () => {
  const page = await connected('ann');
  assert.deepEqual(await ask(page, 'joinGroup', 'club', 'Club', '$cb'), { error: [20406] });
  assert.match(page.warnings.join(), /20406.*groups\.client_join/);
});

test('setFilterMessages drops classes in chatrooms', async () => {
  const [page, bo] = await Promise.all([connected('ann'), native('bo')]);
  page.run("RongIMClient.getInstance().setFilterMessages(['ImageMessage'])");
  await Promise.all([ask(page, 'joinChatRoom', 'live', 0, '$cb'), bo.joinRoom('live')]);
  for (const type of ['RC:ImgMsg', 'RC:TxtMsg']) await bo.send({ kind: 4, target: 'live', type, content: {} });
  await until(() => page.window.received.length > 0);
  assert.equal(page.window.received[0].objectName, 'RC:TxtMsg');
});

test('methods for the database of the desktop SDK answer as in the original', async () => {
  const page = await connected('ann');
  assert.deepEqual(await ask(page, 'setMessageReceivedStatus', 'id', 1, '$cb'), { ok: [true] });
  assert.deepEqual(plain(await ask(page, 'searchConversationByContent', 'x', '$cb')), { ok: [[]] });
  assert.deepEqual(await ask(page, 'insertMessage', 1, 'bo', { n: 1 }, '$cb'), { ok: [{ n: 1 }] });
  assert.deepEqual(plain(await ask(page, 'getCurrentUserInfo', '$cb')), {
    ok: [{ id: 'ann', name: 'Ann', portraitUri: '' }],
  });
});
