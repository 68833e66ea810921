/** RongIMLib 2.x: its globals, the blacklist and unsupported methods. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { FakePage, plain } from './support/page.js';
import { ask, rongPages } from './support/rong-pages.js';

const rong = rongPages();
const { connected } = rong;

test('applications can import it from the package', async () => {
  await import('hongyan/RongIMLib.js');
  const { RongIMClient } = globalThis.RongIMLib;
  const client = RongIMClient.init('app-key', null, { navi: rong.server.url });
  RongIMClient.setConnectionStatusListener({});
  RongIMClient.setOnReceiveMessageListener({});
  const user = await new Promise((onSuccess, onError) => RongIMClient.connect('token-ann', { onSuccess, onError }));
  client.disconnect();
  assert.equal(user, 'ann');
});

test('the blacklist can be changed and queried', async () => {
  const page = await connected('ann');
  assert.deepEqual(await ask(page, 'getBlacklistStatus', 'bo', '$cb'), { error: [101] });
  assert.ok((await ask(page, 'addToBlacklist', 'bo', '$cb')).ok);
  assert.deepEqual(plain(await ask(page, 'getBlacklist', '$cb')), { ok: [['bo']] });
  assert.deepEqual(await ask(page, 'getBlacklistStatus', 'bo', '$cb'), { ok: ['IN_BLACK_LIST'] });
  assert.ok((await ask(page, 'removeFromBlacklist', 'bo', '$cb')).ok);
  assert.deepEqual(plain(await ask(page, 'getBlacklist', '$cb')), { ok: [[]] });
});

test('unsupported calls end with onError', async () => {
  const page = await connected('ann');
  assert.deepEqual(await ask(page, 'deleteMessages', 1, 'bo', [], '$cb'), { error: [33009] });
  assert.deepEqual(await ask(page, 'getFileToken', 1, '$cb'), { error: [41002] });
  assert.deepEqual(await ask(page, 'setUserStatus', 1, '$cb'), { error: [39002] });
  page.run('RongIMClient.getInstance().removeTag("t")');
  assert.match(page.warnings[0], /removeTag/);
});

describe('enumerations and message classes', () => {
  const page = new FakePage().load('RongIMLib.js');

  test('enumerations map names to numbers and back', () => {
    assert.equal(page.run('RongIMLib.ConnectionStatus[0]'), 'CONNECTED');
    assert.equal(page.run('RongIMLib.ConversationType.PRIVATE'), 1);
    assert.equal(page.run('RongIMLib.ErrorCode[405]'), 'REJECTED_BY_BLACKLIST');
    assert.equal(page.run('RongIMLib.ErrorCode.UNKNOWN_ERROR'), undefined);
    assert.equal(page.run('RongIMLib.SentStatus.SENT + RongIMLib.ReceivedStatus.RETRIEVED'), 38);
    assert.equal(page.run('RongIMClient === RongIMLib.RongIMClient'), true);
  });

  test('obtain creates the same content as the old builds', () => {
    const json = (code) => JSON.parse(page.run(`${code}.encode()`));
    assert.equal(page.run("RongIMLib.TextMessage.obtain('hi').encode()"), '{"content":"hi","extra":""}');
    assert.deepEqual(json("RongIMLib.LocationMessage.obtain(1, 2, 'here', 'b64')"), { latitude: 1, longitude: 2, poi: 'here', content: 'b64', extra: '' });
    assert.deepEqual(json("RongIMLib.ContactNotificationMessage.obtain('add', 'a', 'b', 'hello')"), { operation: 'add', sourceUserId: 'a', targetUserId: 'b', message: 'hello', extra: '' });
    assert.deepEqual(json("RongIMLib.TypingStatusMessage.obtain('RC:TxtMsg', '')"), { typingContentType: 'RC:TxtMsg', data: '' });
    assert.equal(page.run("RongIMLib.TextMessage.obtain('hi').messageName"), 'TextMessage');
    assert.equal(page.run("new RongIMLib.TextMessage(JSON.parse('{\"__proto__\":{\"bad\":1},\"content\":\"x\"}')).bad"), undefined);
  });

  test('message tags have the values of 2.x', () => {
    assert.deepEqual(plain(page.run('[[0,0],[0,1],[1,0],[1,1]].map(function (t) { return new RongIMLib.MessageTag(t[0], t[1]).getMessageTag(); })')), [0, 1, 2, 3]);
  });
});
