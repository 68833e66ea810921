/** RongIMLib 2.x: the connection. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { until } from '../../../tests/support/wait.js';
import { FakePage, plain } from './support/page.js';
import { ask, rongPages } from './support/rong-pages.js';

const rong = rongPages();
const { load, connected } = rong;

describe('a page written for 2.0.6', () => {
  // The typical code of such a page.
  const script = `
    RongIMClient.init('app-key', null, options);
    RongIMClient.setConnectionStatusListener({
      onChanged: function (status) {
        switch (status) {
          case RongIMLib.ConnectionStatus.CONNECTED: log.push('connected'); break;
          case RongIMLib.ConnectionStatus.CONNECTING: log.push('connecting'); break;
          case RongIMLib.ConnectionStatus.DISCONNECTED: log.push('disconnected'); break;
          case RongIMLib.ConnectionStatus.KICKED_OFFLINE_BY_OTHER_CLIENT: log.push('elsewhere'); break;
          case RongIMLib.ConnectionStatus.NETWORK_UNAVAILABLE: log.push('network'); break;
        }
      }
    });
    RongIMClient.setOnReceiveMessageListener({
      onReceived: function (message) {
        switch (message.messageType) {
          case RongIMClient.MessageType.TextMessage: log.push(message.senderUserId + ': ' + message.content.content); break;
          case RongIMClient.MessageType.ImageMessage: log.push('image ' + message.content.imageUri); break;
          default: log.push('other ' + message.messageType);
        }
      }
    });
    RongIMClient.connect(token, {
      onSuccess: function (userId) { log.push('in as ' + userId); },
      onTokenIncorrect: function () { log.push('token incorrect'); },
      onError: function (code) { log.push('error ' + code); }
    });
    function say(target, text) {
      var msg = RongIMLib.TextMessage.obtain(text);
      RongIMClient.getInstance().sendMessage(RongIMLib.ConversationType.PRIVATE, target, msg, {
        onSuccess: function (message) { log.push('sent ' + message.content.content + ' ' + (message.messageUId.length > 0) + ' ' + (message.sentTime > 1e12)); },
        onError: function (code, message) {
          switch (code) {
            case RongIMLib.ErrorCode.TIMEOUT: log.push('timeout'); break;
            case RongIMLib.ErrorCode.UNKNOWN_ERROR: log.push('unknown'); break;
            case RongIMLib.ErrorCode.REJECTED_BY_BLACKLIST: log.push('blacklisted'); break;
            default: log.push('error ' + code);
          }
        }
      });
    }
  `;
  const open = (user, globals = {}) => {
    const page = new FakePage({ options: { navi: rong.server.url }, token: `token-${user}`, log: [], ...globals });
    rong.pages.push(page);
    page.load('RongIMLib.js').run(script);
    return page;
  };

  for (const [name, globals, channel] of [['WebSocket', {}, 1], ['WEB_XHR_POLLING', { WEB_XHR_POLLING: true }, 0]]) {
    test(`exchanges messages over ${name}`, async () => {
      const ann = open('ann', globals);
      const bo = open('bo', globals);
      await until(() => ann.window.log.includes('in as ann') && bo.window.log.includes('in as bo'));
      assert.deepEqual(plain(ann.window.log), ['connecting', 'connected', 'in as ann']);
      assert.equal(ann.run('RongIMClient.getInstance().getConnectionChannel()'), channel);
      ann.run("say('bo', '你好 😀')");
      await until(() => bo.window.log.includes('ann: 你好 😀'));
      await until(() => ann.window.log.includes('sent 你好 😀 true true'));
      await ask(bo, 'addToBlacklist', 'ann', '$cb');
      ann.run("say('bo', 'again')");
      await until(() => ann.window.log.includes('blacklisted'));
    });
  }

  test('is notified if its token is refused', async () => {
    const page = open('ann', { token: 'forged' });
    await until(() => page.window.log.includes('token incorrect'));
    assert.deepEqual(plain(page.window.log), ['connecting', 'token incorrect']);
    page.run("log.length = 0; RongIMClient.connect('token-ann', { onSuccess: function (id) { log.push('in as ' + id); } });");
    await until(() => page.window.log.includes('in as ann'));
  });

  test('is notified when the connection breaks and is restored', async () => {
    const page = open('ann');
    await until(() => page.window.log.includes('in as ann'));
    page.window.log.length = 0;
    rong.server.cut();
    await until(() => page.window.log.includes('connected'));
    assert.deepEqual(plain(page.window.log), ['network', 'connecting', 'connected']);
  });
});

describe('connecting', () => {
  test('without init, errors name the missing call', () => {
    const page = new FakePage().load('RongIMLib.js');
    assert.throws(() => page.run('RongIMClient.getInstance()'), /init/);
    assert.throws(() => page.run("RongIMClient.connect('t', {})"), /init/);
  });

  test('two calls with the same token share a session, and both succeed', async () => {
    const page = await connected('ann');
    page.run("RongIMClient.connect('token-ann', { onSuccess: function (id) { log.push('again ' + id); } });");
    await until(() => page.window.log.includes('again ann'));
    assert.equal(rong.server.service.sessions.size, 1);
  });

  test('works again after disconnect, also as another user', async () => {
    const page = await connected('ann');
    page.run('RongIMClient.getInstance().disconnect()');
    assert.equal(page.run('RongIMClient.getInstance().getCurrentConnectionStatus()'), 2);
    await until(() => rong.server.service.sessions.size === 0);
    const refused = await ask(page, 'getBlacklist', '$cb');
    assert.deepEqual(refused, { error: [30001] });
    page.run("RongIMClient.reconnect({ onSuccess: function (id) { log.push('back ' + id); } });");
    await until(() => page.window.log.includes('back ann'));
    page.run("RongIMClient.getInstance().logout(); RongIMClient.connect('token-bo', { onSuccess: function (id) { log.push('now ' + id); } });");
    await until(() => page.window.log.includes('now bo'));
    assert.equal(page.run('RongIMClient.getInstance().getCurrentUserId()'), 'bo');
  });

  test('disconnect while the SDK is loading leaves no session', async () => {
    const page = load();
    page.run("RongIMClient.connect('token-ann', {}); RongIMClient.getInstance().disconnect();");
    await connected('bo'); // it begins later
    assert.equal(rong.server.service.sessions.size, 1);
    assert.deepEqual(plain(page.window.statuses), [1, 2]);
  });

  test('the status is 6 after another session of the device', async () => {
    const page = await connected('ann');
    for (const session of rong.server.service.sessions) session.kick('replaced', 4409);
    await until(() => page.window.statuses.at(-1) === 6);
  });

  test('onTokenIncorrect is called when the token expires later', async () => {
    const page = await connected('ann');
    for (const session of rong.server.service.sessions) session.kick('token_expired', 4401);
    await until(() => page.window.log.includes('token'));
    assert.equal(page.window.statuses.at(-1), 2);
  });

  test('onTokenIncorrect is called for an empty token', async () => {
    const page = load();
    page.run("RongIMClient.connect('', { onTokenIncorrect: function () { log.push('token'); } });");
    await until(() => page.window.log.includes('token'));
  });

  test('tries several nodes until one responds', async () => {
    const page = await connected('ann', { navi: ['http://127.0.0.1:9', rong.server.url.replace('http://', '')] });
    assert.equal(page.window.statuses.at(-1), 0);
  });

  test('reports a timeout after 30 s if no node responds, and retries less and less often', async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout', 'Date'], now: 0 });
    t.mock.method(performance, 'now', () => Date.now());
    const attempts = [];
    t.mock.method(globalThis, 'fetch', async (url) => {
      if (url.endsWith('/v1/poll')) attempts.push([new URL(url).host, Date.now()]);
      throw new TypeError('unreachable');
    });
    const page = load({ navi: ['http://a.example', 'http://b.example'], isPolling: true });
    page.run("Math.random = function () { return 0.5; }; RongIMClient.connect('token-ann', { onError: function (code) { log.push(code); } });");
    const pass = async (ms) => {
      for (let passed = 0; passed < ms; passed += 50) {
        for (let i = 0; i < 5; i += 1) await new Promise(setImmediate);
        t.mock.timers.tick(50);
      }
    };
    while (attempts.length === 0) await new Promise(setImmediate);
    await pass(29_900);
    assert.deepEqual(plain(page.window.log), []);
    await pass(200);
    assert.deepEqual(plain(page.window.log), [-1]);
    assert.deepEqual(attempts.slice(0, 4).map(([host]) => host), ['a.example', 'b.example', 'a.example', 'b.example']);
    const rounds = attempts.filter(([host]) => host === 'a.example').map(([, at]) => at);
    const delays = rounds.slice(1).map((at, i) => Math.round((at - rounds[i]) / 250) * 250);
    assert.deepEqual(delays, [250, 500, 1000, 2000, 4000, 8000, 10_000]);
    page.run('RongIMClient.getInstance().disconnect()');
  });

  test('another user does not get the created conversations and the history position of the previous one', async () => {
    for (const user of ['ann', 'cy']) for (let i = 0; i < 3; i += 1) rong.server.service.deliver('bo', user, { content: `${user} ${i}` });
    const page = await connected('ann');
    const contents = ({ ok: [messages] }) => [...messages].map((m) => m.content.content);
    assert.deepEqual(contents(await ask(page, 'getHistoryMessages', 1, 'bo', 0, 2, '$cb')), ['ann 1', 'ann 2']);
    page.run("RongIMClient.getInstance().createConversation(1, 'di', 'Di')");
    page.run("RongIMClient.getInstance().disconnect(); RongIMClient.connect('token-cy', {});");
    assert.deepEqual(contents(await ask(page, 'getHistoryMessages', 1, 'bo', null, 2, '$cb')), ['cy 1', 'cy 2'], 'before the session has begun');
    const { ok: [list] } = await ask(page, 'getConversationList', '$cb', null);
    assert.deepEqual([...list].map((c) => c.targetId), ['bo']);
  });

  test('reports a network error and names the option if the page knows no node', async () => {
    const page = load({ navi: undefined });
    page.run("RongIMClient.connect('token-ann', { onError: function (code) { log.push('error ' + code); } });");
    await until(() => page.window.log.includes('error 30002'));
    assert.deepEqual(plain(page.window.statuses), [1, 3]);
    assert.match(page.warnings[0], /navi/);
  });

  test('exceptions in callbacks of the page have no effect on other callbacks', async () => {
    const page = load();
    page.run("RongIMClient.setOnReceiveMessageListener({ onReceived: function (m) { received.push(m); throw new Error('mine'); } });");
    page.run("RongIMClient.connect('token-ann', { onSuccess: function () { throw new Error('also mine'); } });");
    await until(() => rong.server.service.sessions.size === 1);
    rong.server.service.deliver('bo', 'ann', { content: 'one' });
    rong.server.service.deliver('bo', 'ann', { content: 'two' });
    await until(() => page.window.received.length === 2 && page.errors.length === 3);
  });
});
