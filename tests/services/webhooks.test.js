/** The webhooks of a single node. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Webhook } from 'standardwebhooks';
import { positionsSaved, settled } from '../support/admin.js';
import { freePort } from '../support/ports.js';
import { text } from '../support/sdk-client.js';
import { KEY, SECRET, createGroup } from '../support/server-api.js';
import { isRecent } from '../support/time.js';
import { until } from '../support/wait.js';
import { RongClient } from './support/rong-client.js';
import { oldClient } from './support/users.js';
import { never, setUp } from './support/webhooks.js';

const numbers = (count) => Array.from({ length: count }, (_, n) => `${n}`);
const outcome = (sent) =>
  sent.then(
    () => 'sent',
    (error) => `${error.code}: ${error.message}`,
  );

describe('webhooks', { concurrency: 4 }, () => {
  test('all four have both signatures, which the server API refuses', async (t) => {
    const { receiver, node, connect } = await setUp(t, ['messages', 'presence', 'rooms', 'before_send']);
    node.configure({ ...node.group.webhooks, rooms: `${node.group.webhooks.rooms}?tenant=7` });
    await until(() => node.output.includes('apps'));
    receiver.answer = () => ({ pass: 1 });
    const ann = await connect('ann');
    await ann.send(text('雁 & a=b\r\nX: y'));
    await ann.joinRoom('live');
    await until(() => new Set(receiver.accepted.map(({ hook }) => hook)).size === 4);
    const verifier = new Webhook(`whsec_${Buffer.from(SECRET).toString('base64')}`);
    for (const { url, headers, body } of receiver.accepted) {
      verifier.verify(body, headers, { jsonParse: false });
      assert.throws(() => verifier.verify(`${body}x`, headers, { jsonParse: false }));
      const { appKey, nonce, timestamp, signTimestamp, signature } = Object.fromEntries(url.searchParams);
      assert.equal(
        signature,
        createHash('sha1')
          .update(SECRET + nonce + timestamp)
          .digest('hex'),
      );
      assert.deepEqual([appKey, signTimestamp, nonce.length], [KEY, timestamp, 18]);
      assert.deepEqual(
        ['app-key', 'nonce', 'timestamp', 'signature'].map((name) => headers[`rc-${name}`]),
        [KEY, nonce, timestamp, signature],
      );
    }
    const { nonce, timestamp, signature } = Object.fromEntries(receiver.accepted[0].url.searchParams);
    const joined = nonce + timestamp;
    for (let at = 1; at < joined.length; at++) {
      const headers = { 'App-Key': KEY, Nonce: joined.slice(0, at), Timestamp: joined.slice(at), Signature: signature };
      const response = await fetch(`${node.url}/user/getToken.json`, {
        method: 'POST',
        headers,
        body: new URLSearchParams({ userId: 'eve', name: 'Eve' }),
      });
      assert.equal(response.status, 401, `split at ${at}`);
    }
    await until(async () => {
      await node.api('chatroom/create', { [`chatroom[r${Date.now()}]`]: 'Room' });
      return receiver.accepted.some(
        ({ url }) => url.searchParams.get('tenant') === '7' && url.searchParams.has('signature'),
      );
    });
  });

  test('during the rotation of a secret, both verify an event', async (t) => {
    const { receiver, node } = await setUp(t, ['messages']);
    const [, newest] = /App secret +(\S+)/.exec((await node.command('app', 'rotate', KEY, '--show-secret')).text);
    await node.publish('ann', 'bo', 'hello');
    const { body, headers } = await until(() => receiver.accepted[0]);
    for (const secret of [SECRET, newest])
      new Webhook(secret, { format: 'raw' }).verify(body, headers, { jsonParse: false });
  });

  test("messages have RongCloud's fields, and an idle node writes nothing", async (t) => {
    const { receiver, node, connect } = await setUp(t, ['messages']);
    await createGroup(node, 'club', 'Club', ['ann', 'bo', 'cy']);
    const ann = await connect('ann');
    const { id } = await ann.send(text('雁 & a=b'));
    await ann.send({ kind: 1, target: 'bo', type: 'RC:TypSts', content: {} });
    await ann.send(text('two of you', 'club', { kind: 3, to: ['bo', 'cy'] }));
    await node.api('message/system/publish', {
      fromUserId: 'shop',
      toUserId: 'bo',
      objectName: 'App:Plain',
      content: 'no JSON',
    });
    await until(() => receiver.accepted.length === 3);
    const by = (channel) => receiver.accepted.find(({ event }) => event.channelType === channel);
    const { msgTimestamp, ...fields } = by('PERSON').event;
    assert.deepEqual(fields, {
      fromUserId: 'ann',
      toUserId: 'bo',
      objectName: 'RC:TxtMsg',
      content: '{"content":"雁 & a=b"}',
      channelType: 'PERSON',
      msgUID: id,
      originalMsgUID: id,
      sensitiveType: '0',
      source: 'Websocket',
      busChannel: '',
    });
    assert.ok(isRecent(Number(msgTimestamp)));
    assert.match(by('PERSON').headers['webhook-id'], new RegExp(`^msg_${id}_[0-9a-f]{16}$`));
    assert.deepEqual(new URLSearchParams(by('GROUP').body).getAll('groupUserIds'), ['bo', 'cy']);
    assert.deepEqual([by('NOTIFY').event.source, by('NOTIFY').event.content], ['Server', 'no JSON']);
    await settled(node);
    assert.equal(receiver.requests.length, 3);

    // Storing a position appends to the log. If that moved the position again, this wait would never end.
    await positionsSaved(node);
  });

  test('a webhook starts when it is configured, and can omit the messages of the server API', async (t) => {
    const { receiver, node, connect } = await setUp(t, []);
    const ann = await connect('ann');
    const switchTo = async (webhooks) => {
      await settled(node);
      node.configure(webhooks);
      await until(async () => ((await node.status()).webhooks ?? []).length === Number('messages' in webhooks));
    };
    await ann.send(text('before'));
    await switchTo({ ...receiver.hooks('messages'), server_messages: false });
    await node.publish('bo', 'ann', 'from the server');
    await ann.send(text('on'));
    await switchTo({});
    await ann.send(text('off'));
    await switchTo(receiver.hooks('messages'));
    await ann.send(text('on again'));
    await until(() => receiver.texts().includes('on again'));
    assert.deepEqual(receiver.texts(), ['on', 'on again']);
  });

  test('events wait through an outage and a crash, and a shutdown repeats none', async (t) => {
    const { receiver, node } = await setUp(t, ['messages']);
    await settled(node);
    receiver.answer = () => 503;
    for (const n of numbers(20)) await node.publish('ann', 'bo', n);
    await until(async () =>
      /the webhook messages of app test has failed for \d+ s: HTTP 503/.test((await node.status()).problems),
    );
    assert.match(
      (await node.command('status')).text,
      /Webhook messages of app test: 20 waiting, \d+ s behind\. Last request: HTTP 503/,
    );
    assert.ok((await node.metric('hongyan_webhook_lag_seconds')) >= 4);
    assert.ok((await node.metric('hongyan_webhook_failures_total{webhook="messages"}')) >= 5);
    await node.stop();
    receiver.answer = () => 200;
    await node.start();
    await until(() => receiver.accepted.length === 20);
    await node.publish('ann', 'bo', '20');
    await node.stop('SIGTERM');
    await node.start();
    await node.publish('ann', 'bo', '21');
    await until(() => receiver.texts().includes('21'));
    assert.deepEqual(receiver.texts(), numbers(22));
    assert.ok(!node.output.includes(SECRET) && !node.output.includes('signature='));
  });

  test('a shutdown waits for a slow answer, and records what has passed a backlog', async (t) => {
    const { receiver, node } = await setUp(t, ['messages'], {}, { 'sessions.drain_timeout': 20 });
    // A slow receiver is the input.
    receiver.answer = ({ text }) => (text === 'quick' ? 200 : sleep(3000));
    for (const n of numbers(5)) await node.publish('ann', 'bo', n);
    await node.publish('ann', 'cy', 'quick');
    await until(() => receiver.texts().includes('quick'));
    await node.stop('SIGTERM');
    receiver.answer = () => 200;
    await node.start();
    await until(() => receiver.texts().includes('4'));
    assert.deepEqual(receiver.requests.map(({ text }) => text).sort(), [...numbers(5), 'quick']);
  });

  test('a request that outlasts a shutdown is the only one that is repeated', async (t) => {
    const { receiver, node } = await setUp(t, ['messages']);
    receiver.answer = ({ text }) => (text === 'quick' ? 200 : never());
    await node.publish('ann', 'bo', 'hangs');
    await node.publish('ann', 'cy', 'quick');
    await until(() => receiver.requests.length === 2);
    await node.stop('SIGTERM');
    receiver.answer = () => 200;
    await node.start();
    await node.publish('ann', 'cy', 'last');
    await until(() => ['hangs', 'last'].every((text) => receiver.texts().includes(text)));
    assert.deepEqual(receiver.texts().sort(), ['hangs', 'last', 'quick']);
  });

  test('an event that is refused again and again is set aside, and an operator sends it again', async (t) => {
    const { receiver, node } = await setUp(t, ['messages']);
    receiver.answer = (request) => ({ poison: 500, invalid: 422 })[request.text];
    const [poison, invalid] = [await node.publish('ann', 'bo', 'poison'), await node.publish('cy', 'di', 'invalid')];
    for (const n of numbers(5)) await node.publish('ann', 'bo', n);
    await until(
      async () => receiver.accepted.length === 5 && (await node.metric('hongyan_webhook_events_set_aside')) === 2,
    );
    assert.deepEqual(receiver.texts(), numbers(5));
    assert.match(`${(await node.status()).problems}`, /set aside \(2\)/);
    await node.stop('SIGTERM');
    await node.start();
    assert.match((await node.command('webhooks')).text, new RegExp(`${poison} +test +messages .* HTTP 500`));
    const refused = await node.command('webhooks', 'retry');
    assert.deepEqual([refused.code, /2 of 2 events are still set aside/.test(refused.text)], [1, true]);
    assert.equal((await node.command('webhooks', 'retry', 'nonsense')).code, 2);
    assert.equal((await node.command('webhooks', 'discard')).code, 2);
    assert.equal(
      (
        await fetch(`${node.admin}/webhooks/discard?app=test&id=${poison}`, {
          method: 'POST',
          headers: { origin: 'null' },
        })
      ).status,
      403,
    );
    receiver.answer = () => 200;
    assert.equal((await node.command('webhooks', 'discard', invalid)).code, 0);
    assert.deepEqual(await node.command('webhooks', 'retry', `msg_${poison}`), {
      code: 0,
      text: `${poison}  delivered\nNode: at ${new URL(node.admin).host}\n`,
    });
    assert.deepEqual(
      [receiver.texts().slice(5), receiver.accepted[5].headers['webhook-id']],
      [['poison'], `msg_${poison}`],
    );
    assert.match((await node.command('webhooks')).text, /No event is set aside/);
  });

  test('retention waits for unsent events up to a limit, then reports the gap', async (t) => {
    const days = (seconds) => (seconds / 86_400).toFixed(8);
    const { receiver, node, connect } = await setUp(
      t,
      ['messages'],
      {},
      { 'retention.messages': days(1), 'retention.unsent': days(12) },
    );
    const bo = await connect('bo');
    const stored = async () => (await bo.history(1, 'ann')).messages.length;
    await node.publish('ann', 'bo', 'delivered');
    await until(async () => (await stored()) === 0);
    receiver.answer = () => 500;
    const start = Date.now();
    await node.publish('ann', 'bo', 'unsent');
    await until(async () => (await stored()) === 0);
    assert.ok(Date.now() - start >= 12_000);
    assert.ok((await node.metric('hongyan_reader_gaps_total')) >= 1);
    assert.match(node.output, /retention deletes messages whose events were not sent/);
  });

  test('presence has an event for the begin and the end of each session', async (t) => {
    const { receiver, node, connect } = await setUp(t, ['presence']);
    const web = await connect('ann');
    const other = await oldClient(node, 'ann');
    await until(() => receiver.accepted.length === 2);
    other.close();
    await until(() => receiver.accepted.length === 3);
    await web.disconnect();
    await until(() => receiver.accepted.length === 4);
    const events = receiver.events('presence');
    const [first, second] = events.map(({ sessionId }) => sessionId);
    assert.notEqual(first, second);
    assert.deepEqual(
      events.map(({ status, sessionId }) => [status, sessionId]),
      [
        ['0', first],
        ['0', second],
        ['1', second],
        ['2', first],
      ],
    );
    assert.deepEqual(
      { ...events[0], time: typeof events[0].time },
      { userid: 'ann', status: '0', os: 'Websocket', time: 'number', clientIp: '127.0.0.1:0', sessionId: first },
    );
    const vendor = await RongClient.connect(node.url, await node.token('bo'));
    await until(() => receiver.accepted.length === 5);
    await node.stop('SIGTERM');
    await vendor.close();
    assert.deepEqual(
      receiver
        .events('presence')
        .slice(4)
        .map(({ userid, status }) => userid + status),
      ['bo0', 'bo1'],
    );
  });

  test('rooms reports the life of a chatroom', async (t) => {
    const { receiver, node, connect } = await setUp(t, ['rooms']);
    const [ann, phone, bo, cy] = [
      await connect('ann'),
      await connect('ann', 'phone'),
      await connect('bo'),
      await connect('cy'),
    ];
    await node.api('chatroom/destroy', { chatroomId: 'live' });
    for (const one of [ann, phone, bo, cy]) await one.joinRoom('live');
    for (const one of [ann, phone]) await one.leaveRoom('live');
    await node.api('chatroom/user/block/add', { chatroomId: 'live', userId: 'bo', minute: '5' });
    await until(() => receiver.accepted.length === 6);
    await node.api('chatroom/destroy', { chatroomId: 'live' });
    await until(() => receiver.accepted.length === 7);
    assert.deepEqual(
      receiver
        .events('rooms')
        .map(({ chatRoomId, type, status, userIds }) => [chatRoomId, type, status, ...userIds].join(' ')),
      ['live 0 0', 'live 1 0 ann', 'live 1 0 bo', 'live 1 0 cy', 'live 2 0 ann', 'live 2 2 bo', 'live 3 0'],
    );
  });

  test('before_send passes, refuses and replaces messages, and keeps their order', async (t) => {
    const { receiver, node, connect } = await setUp(t, ['before_send', 'messages']);
    const [ann, bo] = [await connect('ann'), await connect('bo')];
    const verdicts = [
      { pass: 0, extra: 'no ads' },
      { pass: '1', replaceContent: '{"content":"***"}' },
      { pass: 1 },
      { pass: 2, replaceContent: '' },
    ];
    // The delays are the input: the verdicts arrive out of order.
    receiver.answer = async ({ hook, text: n }) => (hook === 'messages' ? 200 : sleep((n * 37) % 60, verdicts[n % 4]));
    const sent = await Promise.all(numbers(200).map((n) => outcome(ann.send(text(n)))));
    assert.deepEqual(
      sent,
      numbers(200).map((n) => (n % 4 === 0 ? 'not_allowed: no ads' : 'sent')),
    );
    const expected = numbers(200)
      .filter((n) => n % 4 > 0)
      .map((n) => (n % 4 === 1 ? '***' : n));
    await until(() => bo.texts().length >= 150 && receiver.texts().length >= 150);
    assert.deepEqual([bo.texts(), receiver.texts()], [expected, expected]);
    assert.equal(receiver.texts('before_send').length, 200, 'each message is checked once');
    const { msgTimeStamp, messageId, ...fields } = receiver
      .events('before_send')
      .find(({ content }) => content === '{"content":"2"}');
    assert.deepEqual(fields, {
      appKey: KEY,
      fromUserId: 'ann',
      targetId: 'bo',
      msgType: 'RC:TxtMsg',
      content: '{"content":"2"}',
      channelType: 'PERSON',
      os: 'Websocket',
      clientIp: '127.0.0.1:0',
    });
    assert.deepEqual([messageId, /^\d{13}$/.test(msgTimeStamp)], [receiver.events('messages')[1].msgUID, true]);
    assert.equal(await outcome(ann.send(text('0', 'bo', { status: true }))), 'not_allowed: no ads');
    const vendor = await RongClient.connect(node.url, await node.token('cy'));
    assert.deepEqual(
      (await Promise.all(['4', '5', '6'].map((n) => vendor.say('bo', n)))).map((status) => status === 0),
      [false, true, true],
    );
    await vendor.close();
    await node.publish('shop', 'bo', '0');
    await until(() => bo.texts().length === 153);
    assert.deepEqual(bo.texts().slice(150), ['***', '6', '0']);
    receiver.answer = () => ({ pass: 1, replaceContent: 'x'.repeat(200_000) });
    assert.match(await outcome(ann.send(text('large'))), /^not_allowed: .* the limit is/);
  });

  test('a message waits for a receiver of before_send that restarts', async (t) => {
    const { receiver, connect } = await setUp(t, ['before_send']);
    const [ann, bo] = [await connect('ann'), await connect('bo')];
    const failed = new Set();
    receiver.answer = ({ text }) => {
      if (failed.has(text)) return { pass: Number(text !== 'advert') };
      failed.add(text);
      return 502;
    };

    const sent = await Promise.all(['one', 'advert', 'two'].map((words) => outcome(ann.send(text(words)))));
    assert.deepEqual(sent, ['sent', 'not_allowed: the application has refused the message', 'sent']);
    await until(() => bo.texts().includes('two'));
    assert.deepEqual(bo.texts(), ['one', 'two']);
    assert.equal(new Set(receiver.requests.map(({ headers }) => headers['webhook-id'])).size, 3);
  });

  const INVALID_ANSWERS = [
    never,
    () => 500,
    () => 302,
    () => 'OK',
    () => [],
    () => ({ pass: 7 }),
    () => 'x'.repeat(2_000_000),
  ];

  test('without a valid answer of before_send, a message fails, and its sender is told why', async (t) => {
    const { receiver, node, connect } = await setUp(t, ['before_send'], { before_send_timeout: 0.3 });
    const ann = await connect('ann');
    for (const answer of INVALID_ANSWERS) {
      receiver.answer = answer;
      assert.match(await outcome(ann.send(text('hello'))), /^check_failed: .* cannot check/, `${answer}`);
    }

    receiver.stop();
    const vendor = await RongClient.connect(node.url, await node.token('cy'));
    assert.equal(await vendor.say('ann', 'hello'), 30_014);
    await vendor.close();
    assert.deepEqual((await ann.conversations()).conversations, []);
  });

  test('with before_send_failure = "pass", a message without a valid answer is sent', async (t) => {
    const { receiver, connect } = await setUp(t, ['before_send'], {
      before_send_timeout: 0.3,
      before_send_failure: 'pass',
    });
    const ann = await connect('ann');
    for (const answer of INVALID_ANSWERS) {
      receiver.answer = answer;
      assert.equal(await outcome(ann.send(text('hello'))), 'sent', `${answer}`);
    }
    receiver.stop();
    assert.equal(await outcome(ann.send(text('hello'))), 'sent');
  });

  test('invalid settings are explained without the URL', async (t) => {
    const { node } = await setUp(t, []);
    await node.stop();
    for (const [webhooks, expected] of [
      [{ messages: 'ftp://example.com/hidden' }, /webhooks\.messages .*must be a URL/],
      [{ rooms: 'https://me:hidden@example.com/' }, /webhooks\.rooms .*without user/],
      [{ presence: 'http://example.com:99999/hidden' }, /webhooks\.presence/],
      [{ message: 'https://example.com/hidden' }, /unknown field `message`, expected one of `messages`/],
      [{ before_send_timeout: 60 }, /0\.1 to 10 seconds/],
      [{ before_send_failure: 'drop' }, /`pass` or `refuse`/],
    ]) {
      node.configure(webhooks);
      const { code, text: printed } = await node.command('check');
      assert.match(printed, expected);
      assert.deepEqual([code, printed.includes('hidden')], [2, false]);
    }
  });

  test('the bot of the examples answers', async (t) => {
    const [file, port] = [fileURLToPath(new URL('../../examples/bot.mjs', import.meta.url)), await freePort()];
    assert.ok(readFileSync(file, 'utf8').split('\n').length < 50);
    const { node, connect } = await setUp(t, [], { messages: `http://127.0.0.1:${port}/` });
    const bot = spawn(process.execPath, [file], {
      env: { APP_KEY: KEY, APP_SECRET: SECRET, HONGYAN: node.url, PORT: `${port}` },
      stdio: 'ignore',
    });
    t.after(() => bot.kill());
    const ann = await connect('ann');
    await ann.send(text('not for the bot'));
    for (const words of ['你好', 'a & b']) await ann.send(text(words, 'bot'));
    const answers = () => ann.texts().filter((words) => words.startsWith('You said'));
    await until(() => answers().length === 2);
    assert.deepEqual(answers(), ['You said: 你好', 'You said: a & b']);
    assert.equal((await fetch(`http://127.0.0.1:${port}/`, { method: 'POST', body: 'toUserId=bot' })).status, 401);
  });
});

test('the first message after a webhook was added has an event, even if the node is killed at once', async (t) => {
  const { receiver, node } = await setUp(t, []);
  const file = join(node.group.directory, 'app.toml');
  await node.publish('ann', 'bo', 'before');
  writeFileSync(
    file,
    `[[apps]]\nkey = "${KEY}"\nwebhooks = { messages = "${receiver.hooks('messages').messages}", timeout = 60 }\n`,
  );
  receiver.answer = () => 503;
  assert.equal((await node.command('app', 'update', KEY, '--file', file)).code, 0);
  await node.publish('ann', 'bo', 'after');
  await node.stop();
  receiver.answer = () => 200;
  await node.start();
  await node.publish('ann', 'bo', 'last');
  await until(() => receiver.texts().includes('last'));
  assert.deepEqual(receiver.texts(), ['after', 'last']);
});
