/** Edits, streams, broadcasts, words, webhooks, push, apps and RongCloud's clients with each other. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { Backend } from './support/backend.js';
import { start, succeeds, vendorClient } from './support/features.js';
import { absent, expectOutcome } from './support/push.js';
import { decode, encode } from './support/rong-client.js';

const message = (type, content, more) => ({ 1: 3, 2: type, 3: JSON.stringify(content), ...more });

describe('features together', { concurrency: 4 }, () => {
  test("a stream is one event, one notification and one message for RongCloud's clients; an edit is none", async (t) => {
    const { node, backend, receiver, service, users } = await start(t, { hooks: ['messages'] });
    const subscription = await absent(node, service, 'bo');
    await backend.call('group/create', { groupId: 'club', groupName: 'club', userId: ['ann', 'bo', 'cy'] });
    const [ann, cy] = [await users.connect(node, 'ann'), await vendorClient(node, await node.token('cy'))];
    const stream = {
      fromUserId: 'bot',
      conversationType: 3,
      targetId: 'club',
      objectName: 'RC:TxtMsg',
      content: { content: 'a' },
    };
    const { messageUID } = await backend.call('message/stream/open', stream);
    await backend.call('message/stream/append', { fromUserId: 'bot', messageUID, seq: 1, text: 'b' });
    for (let n = 0; n < 2; n++) await backend.call('message/stream/finish', { fromUserId: 'bot', messageUID, seq: 1 });
    assert.equal((await subscription.next()).body, 'bot: ab');
    await backend.call('message/group/modify', {
      fromUserId: 'bot',
      groupId: 'club',
      msgUID: messageUID,
      content: { content: 'edited' },
    });
    const answer = ann.stream({ kind: 3, target: 'club' });
    for (const piece of ['c', 'd']) answer.append(piece);
    await answer.finish();
    const { body, unread } = await subscription.next();
    assert.deepEqual([body, unread], ['ann: cd', 2]);
    await until(() => receiver.accepted.length >= 2 && cy.messages.length >= 2);
    assert.deepEqual(
      [receiver.texts(), receiver.events('messages').map(({ source }) => source)],
      [
        ['ab', 'cd'],
        ['Server', 'Websocket'],
      ],
    );
    assert.deepEqual(cy.texts(), ['ab', 'cd']);
  });

  test("broadcasts and templates reach push, webhooks and RongCloud's clients", async (t) => {
    const { node, backend, receiver, service } = await start(t, { hooks: ['messages'] });
    const [subscription, cy] = [await absent(node, service, 'bo'), await vendorClient(node, await node.token('cy'))];
    const notice = { fromUserId: 'shop', objectName: 'RC:TxtMsg', content: { content: 'sale' } };
    const { messageUID } = await backend.call('message/broadcast', { ...notice, pushExt: { title: 'Shop' } });
    assert.deepEqual(await subscription.next().then(({ title, body }) => [title, body]), ['Shop', 'sale']);
    await until(() => receiver.accepted.length === 2);
    assert.deepEqual(
      receiver
        .events('messages')
        .map(({ toUserId, channelType }) => `${toUserId} ${channelType}`)
        .sort(),
      ['bo NOTIFY', 'cy NOTIFY'],
    );
    await backend.call('message/broadcast/recall', { fromUserId: 'shop', messageUID });
    await until(() => cy.messages.length === 2);
    assert.deepEqual(
      cy.messages.map(({ type }) => type),
      ['RC:TxtMsg', 'RC:RcCmd'],
    );
    assert.equal((await subscription.next()).title, 'Message recalled');
    await backend.call('message/private/publish_template', {
      ...notice,
      toUserId: ['bo'],
      values: [{ '{name}': '"Bo"' }],
      pushExt: '{"title":"For {name}"}',
    });
    assert.equal((await subscription.next()).title, 'For "Bo"');
  });

  test("words and before_send apply to edits, streams and RongCloud's clients", async (t) => {
    const { node, receiver, users } = await start(t, { hooks: ['before_send', 'messages'] });
    receiver.answer = ({ hook, text: given }) => (hook === 'messages' ? 200 : { pass: given.includes('spam') ? 0 : 1 });
    for (const word of [{ word: 'casino' }, { word: 'darn', replaceWord: '***' }])
      await node.backend.call('sensitiveword/add', word);
    const [ann, bo, cy] = [
      await users.connect(node, 'ann'),
      await users.connect(node, 'bo'),
      await vendorClient(node, await node.token('cy')),
    ];
    const sent = await ann.send(text('hello'));
    await assert.rejects(ann.edit(sent, { content: 'spam' }), { code: 'not_allowed' });
    await ann.edit(sent, { content: 'darn' });
    assert.deepEqual(receiver.texts('before_send'), ['hello', 'spam', '***']);
    const checks = receiver.requests.filter(({ hook }) => hook === 'before_send');
    assert.deepEqual(
      [
        new Set(checks.map(({ headers }) => headers['webhook-id'])).size,
        new Set(checks.map(({ event }) => event.messageId)),
      ],
      [3, new Set([sent.id])],
    );
    const stream = (...pieces) => {
      const answer = ann.stream({ kind: 1, target: 'bo' });
      pieces.forEach((piece) => answer.append(piece));
      return answer.finish();
    };
    await assert.rejects(stream('sp', 'am'), { code: 'not_allowed' });
    await assert.rejects(stream('cas', 'ino'), { code: 'sensitive_word' });
    await stream('da', 'rn it');
    const expanded = message('RC:TxtMsg', { content: 'expanded' }, { 11: '{"key":{"v":"casino"}}' });
    assert.deepEqual(
      [await cy.say('bo', 'spam'), await cy.say('bo', 'casino'), (await cy.publish('ppMsgP', 'bo', expanded)).status],
      [20605, 21501, 21501],
    );
    assert.equal(await cy.say('bo', 'last darn'), 0);
    await until(() => bo.texts().includes('last ***') && receiver.texts().length >= 3);
    assert.deepEqual(
      [bo.texts(), bo.events('stream'), receiver.texts().sort()],
      [['hello', '*** it', 'last ***'], [], ['*** it', 'hello', 'last ***']],
    );
  });

  test("no user can send RongCloud's clients a command of the server", async (t) => {
    const { node, users } = await start(t);
    const [system, bo] = [
      await users.connect(node, 'rongcloudsystem'),
      await vendorClient(node, await node.token('bo')),
    ];
    const types = ['RC:LogCmdMsg', 'RC:CCConfigChangeRequestMsg', 'RC:RcCmd', 'RC:MsgExMsg', 'RC:ChrmBlockMsg'];
    for (const type of types)
      await system.send({ kind: 1, target: 'bo', type, content: { uri: 'https://logs.example' } });
    await system.send(text('an ordinary user'));
    await node.backend.send('rongcloudsystem', 'bo', 'of the back end', { objectName: 'RC:LogCmdMsg' });
    await until(() => bo.messages.length === types.length + 2);
    assert.deepEqual(
      bo.messages.map(({ type }) => type),
      [...types.map(() => 'RC:CmdMsg'), 'RC:TxtMsg', 'RC:LogCmdMsg'],
    );
    assert.deepEqual(
      bo.messages.slice(0, types.length).map(({ content }) => content),
      types.map((data) => ({ name: 'hongyan:withheld', data })),
    );
  });

  test("RongCloud's clients, the server API and push agree on the level of a conversation", async (t) => {
    const { node, backend, service } = await start(t);
    const [subscription, token] = [await absent(node, service, 'bo'), await node.token('bo')];
    await backend.call('group/create', { groupId: 'club', groupName: 'club', userId: 'bo' });
    const club = { conversationType: 3, requestId: 'bo', targetId: 'club' };
    const ask = async (topic, payload, version) => {
      const bo = await vendorClient(node, token, { version, pulls: false });
      const { status, body } = await bo.query(topic, '', payload);
      await bo.close();
      assert.equal(status, 0);
      return decode(body);
    };
    const set = (level, version) =>
      ask('setSeAtt', { 1: 0, 2: encode({ 1: 3, 2: 'club', 4: encode({ 1: 1, 2: `${level}` }) }) }, version);
    // The levels of the kinds come first.
    const shown = async (version) =>
      Number(decode(decode((await ask('pullSeAtts', { 1: 0 }, version))[2].at(-1))[4][0])[2][0]);
    const publish = (content, mentionedInfo) =>
      backend.call('message/group/publish', {
        fromUserId: 'ann',
        toGroupId: 'club',
        objectName: 'RC:TxtMsg',
        content: { content, mentionedInfo },
        isMentioned: 1,
      });

    await set(2);
    assert.deepEqual(
      [(await backend.call('conversation/notification/get', club)).unpushLevel, await shown(), await shown('4.6.4')],
      [2, 2, 1],
    );
    await expectOutcome(node, 'muted', () => publish('for nobody'));
    await publish('for bo', { type: 2, userIdList: ['bo'] });
    assert.equal((await subscription.next()).body, 'ann: for bo');
    await backend.call('conversation/notification/set', { ...club, unpushLevel: 4 });
    assert.equal(await shown(), 4);
    await set(1, '4.6.4');
    assert.equal((await backend.call('conversation/notification/get', club)).unpushLevel, 5);
    await backend.call('conversation/type/notification/set', { ...club, unpushLevel: 5 });
    await set(-1);
    await publish('exempt');
    assert.deepEqual([(await subscription.next()).body, await shown()], ['ann: exempt', -1]);
  });

  test("an app of the cluster has webhooks, push, files and RongCloud's clients at another node, until it is disabled", async (t) => {
    const { east, west, receiver, service, directory } = await start(t, { count: 2 });
    const secret = /App secret +(\S+)/.exec(await succeeds(east, 'app', 'create', '--key', 'shop', '--show-secret'))[1];
    const file = join(directory, 'shop.toml');
    writeFileSync(
      file,
      `[[apps]]\nkey = "shop"\nsecret = "${secret}"\nwebhooks = { messages = "${receiver.hooks('messages').messages}", timeout = 60 }\n`,
    );
    await succeeds(east, 'app', 'update', 'shop', '--file', file);
    const shop = (west.backend = new Backend(west, `shop:${secret}`));
    await until(async () => (await west.command('webhooks')).text.includes('shop'));
    const [token, bo] = [
      await shop.token('ann'),
      await absent(west, service, 'bo', {}, { token: await shop.token('bo') }),
    ];
    const [native, vendor] = [await shop.connect('ann', token), await vendorClient(west, token)];
    const { url } = await native.upload(new Blob(['a file']));
    bo.answers.push(...Array(9).fill([503, { 'retry-after': '2' }]));
    assert.equal(await vendor.say('bo', url), 0);
    await until(() => receiver.accepted.length === 1);
    assert.deepEqual(
      [receiver.texts(), receiver.accepted[0].headers['rc-app-key'], (await bo.next()).body],
      [[url], 'shop', url],
    );

    // The notification that waits for its second attempt is not sent.
    await expectOutcome([east, west], 'banned', () => succeeds(east, 'app', 'disable', 'shop'));
    await until(() => vendor.closed && native.state === 'closed');
    assert.deepEqual(
      [(await vendorClient(west, token)).status, (await shop.try('user/query')).code, (await fetch(url)).status],
      [4, 1006, 403],
    );
  });
});
