/** Rules apply to every text that a client can make others read, and to every way of reaching a user. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { settled } from '../support/admin.js';
import { until } from '../support/wait.js';
import { start, vendorClient } from './support/features.js';
import { device, messages, received, refused, say, texts, to } from './support/wire.js';

/** Ann and Bo share a message, a discussion and a chatroom. `requests` returns each request that shows a text to Bo. */
async function scene(t, node) {
  const [ann, bo] = [await device(t, node, 'ann'), await device(t, node, 'bo')];
  const { id } = await ann.ok(say(to('bo'), 'hi'));
  const { target } = await ann.ok({ t: 'group_create', name: 'Trip', users: ['bo'] });
  for (const one of [ann, bo]) await one.ok({ t: 'room_join', target: 'live' });
  const requests = async (text) => {
    const recalled = say(to('bo'), 'oops');
    await ann.ok(recalled);
    return [
      { t: 'group_create', name: text, users: ['bo'] },
      { t: 'group_set', name: text, ...to(target, 2) },
      { t: 'recall', cid: recalled.id, extra: text, ...to('bo') },
      { t: 'react', id, emoji: text, ...to('bo') },
      { t: 'expand', id, expansion: { key: text }, ...to('bo') },
      { t: 'room_set', target: 'live', key: 'topic', value: text },
    ];
  };
  return { ann, bo, id, target, requests };
}

describe('the rules for texts', { concurrency: true }, () => {
  test('apply sensitive words to every text, and show the sender what was delivered', async (t) => {
    const { node, backend } = await start(t);
    await backend.call('sensitiveword/batch/add', { words: [{ word: 'darn', replaceWord: '***' }] });
    for (const word of ['casino', '13800138000']) await backend.call('sensitiveword/add', { word });
    const { ann, bo, id, target, requests } = await scene(t, node);
    const others = [
      { t: 'expand', id, expansion: { casino: 'x' }, ...to('bo') },
      { t: 'react', id, emoji: 'casino', on: false, ...to('bo') },
      { t: 'room_set', target: 'live', key: 'casino', value: 'x' },
      { t: 'group_add', users: ['my-casino'], ...to(target, 2) },
      say(to('bo'), '', {
        type: 'my:order',
        mentioned: true,
        content: { mentionedInfo: { type: 1, mentionedContent: 'casino' } },
      }),
      ...['\u0000', '\u007f', '\u0085', '\ufff9'].map((invisible) => say(to('bo'), `cas${invisible}ino`)),
      say(to('bo'), '', { content: '{"content":"c\\u0061sino \\ud83d"}' }),
      say(to('bo'), 13_800_138_000),
      say(to('bo'), '', { type: 'RC:GrpNtf', content: { operation: 'Bulletin', data: { bulletin: 'casino' } } }),
      say(to('bo'), '', {
        type: 'RC:GrpNtf',
        content: { operation: 'Rename', data: '{"targetGroupName":"cas\\u0069no"}' },
      }),
      say(to('bo'), '', { type: 'RC:ProfileNtf', content: { data: 'casino' } }),
      say(to('bo'), '', { type: 'RC:ContactNtf', content: { data: 'casino' } }),
      say(to('bo'), '', { type: 'RC:CmdNtf', content: { name: 'casino' } }),
      say(to('bo'), '', { type: 'RC:ReferenceMsg', content: { content: 'see', referMsg: 'casino' } }),
      say(to('bo'), '', { type: 'RC:ReferenceMsg', content: { content: 'see', referMsg: { name: 'casino.pdf' } } }),
    ];
    for (const frame of [...(await requests('casino')), ...others]) await refused(ann, frame, 'sensitive_word');
    const vendor = await vendorClient(node, await backend.token('di'));
    const expanded = { 1: 3, 2: 'RC:TxtMsg', 3: '{"content":"darn"}', 11: '{"casino":{"v":"x"}}' };
    assert.equal((await vendor.publish('ppMsgP', 'bo', expanded)).status, 21_501);
    assert.deepEqual(await messages(bo, to('di')), []);
    const piece = { ...say(to('cy'), ''), t: 'piece' };
    await ann.ok({ ...piece, seq: 1, text: `${'\ufdfa'.repeat(2_000)} cas` });
    await refused(ann, { ...piece, seq: 2, text: 'ino' }, 'sensitive_word');
    for (const frame of await requests('darn')) await ann.ok(frame);
    assert.deepEqual((await ann.ok(say(to('bo'), 'darn it'))).content, { content: '*** it' });
    await ann.ok(
      say(to('bo'), '', { type: 'RC:GrpNtf', content: { operation: 'Add', data: { timestamp: 13_800_138_000 } } }),
    );
    assert.equal((await ann.ok(say(to('bo'), 'fine'))).content, undefined);
    assert.doesNotMatch(await received(bo), /casino|darn/);
  });

  test('pass other texts than messages to before_send only with before_send_texts', async (t) => {
    const { node, receiver } = await start(t, { hooks: ['before_send'] });
    const answers = { casino: { pass: 0 }, darn: { pass: 1, replaceContent: '{"content":"***"}' } };
    receiver.answer = ({ text }) => answers[text] ?? { pass: 1 };
    const { ann, bo, id, target, requests } = await scene(t, node);
    const titled = () =>
      ann
        .ok(say(to('bo'), 'hi', { push: { text: 'Text', title: 'Title' } }))
        .then(() => receiver.events('before_send').at(-1).pushTitle);
    const classes = () => [...new Set(receiver.events('before_send').map(({ msgType }) => msgType))].sort();
    for (const frame of await requests('plain')) await ann.ok(frame);
    assert.deepEqual([classes(), await titled()], [['RC:TxtMsg'], undefined]);
    assert.deepEqual((await ann.ok(say(to('bo'), 'darn'))).content, { content: '***' });

    node.configure({ ...receiver.hooks('before_send'), before_send_texts: true });
    await until(async () => (await ann.ok({ t: 'group_create', name: 'probe', users: [] })) && classes().length > 1);
    const keys = (text) => [
      { t: 'expand', id, expansion: { [text]: 'x' }, ...to('bo') },
      { t: 'group_add', users: [text], ...to(target, 2) },
    ];
    for (const frame of [...(await requests('casino')), ...keys('casino'), ...keys('darn')])
      await refused(ann, frame, 'not_allowed');
    assert.equal(await titled(), 'Title');
    for (const frame of await requests('darn')) await ann.ok(frame);
    assert.deepEqual(classes(), [
      'RC:TxtMsg',
      ...['attribute', 'expansion', 'group_name', 'keys', 'reaction', 'recall'].map((name) => `hongyan:${name}`),
    ]);
    assert.doesNotMatch(await received(bo), /casino|darn/);
  });

  test('drop a text whose writer is banned or erased while before_send checks it', async (t) => {
    const { node, backend, receiver } = await start(t, { hooks: ['before_send'] });
    receiver.answer = () => ({ pass: 1 });
    node.configure({ ...receiver.hooks('before_send'), before_send_texts: true });
    const bo = await device(t, node, 'bo');
    await bo.ok({ t: 'room_join', target: 'live' });
    await until(
      async () =>
        (await bo.ok({ t: 'room_set', target: 'live', key: 'probe', value: 'probe' })) && receiver.requests.length > 0,
    );
    const endings = { banned: ['block'], erased: ['erase'], robbed: ['token/expire', 'block', 'unblock'] };
    for (const [userId, paths] of Object.entries(endings)) {
      let resolve;
      const ended = new Promise((end) => (resolve = end));
      receiver.answer = async ({ text }) => (text === userId && (await ended), { pass: 1 });
      const writer = await device(t, node, userId);
      await writer.ok({ t: 'room_join', target: 'live' });
      writer.send({ t: 'room_set', r: 901, target: 'live', key: 'left', value: userId });
      writer.send({ t: 'group_create', r: 902, name: userId, users: ['bo'] });
      await until(() => receiver.requests.filter(({ text }) => text === userId).length === 2);
      for (const path of paths) await backend.call(`user/${path}`, { userId, minute: 1, time: Date.now() });
      resolve();
    }
    // A refused request leaves no trace, but this one is checked after it.
    await bo.ok({ t: 'room_set', target: 'live', key: 'marker', value: 'marker' });
    await settled(node);
    assert.deepEqual((await bo.ok({ t: 'groups' })).groups, []);
    assert.doesNotMatch(JSON.stringify(await bo.ok({ t: 'room_info', target: 'live' })), /left/);
  });

  test('end the checks of a session that has closed', async (t) => {
    const { node, receiver } = await start(t, { hooks: ['before_send'] });
    receiver.answer = () => ({ pass: 1 });
    node.configure({ ...receiver.hooks('before_send'), before_send_texts: true });
    const ann = await device(t, node, 'ann');
    await until(
      async () => (await ann.ok({ t: 'group_create', name: 'probe', users: [] })) && receiver.requests.length > 0,
    );
    const { id } = await ann.ok(say(to('bo'), 'hi'));
    let isAnswered = false;
    receiver.answer = async () => {
      ann.close();
      await until(async () => (await node.status()).sessions === 0);
      isAnswered = true;
      return { pass: 1 };
    };
    ann.send({ t: 'expand', r: 900, id, expansion: { a: 'value', b: 'value', c: 'value' }, ...to('bo') });
    await until(() => isAnswered);

    // This request is checked after the next value would have been.
    receiver.answer = () => ({ pass: 1 });
    await (await device(t, node, 'bo')).ok({ t: 'group_create', name: 'marker', users: [] });
    assert.equal(receiver.requests.filter(({ text }) => text === 'value').length, 1);
  });

  test('refuse an invitation whose writer is removed while before_send checks it', async (t) => {
    const { node, receiver } = await start(t, { hooks: ['before_send'] });
    const [ann, bo] = [await device(t, node, 'ann'), await device(t, node, 'bo')];
    const discussion = to((await bo.ok({ t: 'group_create', name: 'Trip', users: ['ann'] })).target, 2);
    receiver.answer = async ({ text }) => (
      text === 'stranger' && (await bo.ok({ t: 'group_remove', users: ['ann'], ...discussion })),
      { pass: 1 }
    );
    node.configure({ ...receiver.hooks('before_send'), before_send_texts: true });
    await until(
      async () => (await bo.ok({ t: 'group_set', name: 'probe', ...discussion })) && receiver.requests.length > 0,
    );
    await refused(ann, { t: 'group_add', users: ['stranger'], ...discussion }, 'not_member');
  });

  test('leave no name of a user who renames a discussion during the erasure', async (t) => {
    const { node, backend } = await start(t);
    const bo = await device(t, node, 'bo');
    for (const userId of ['u1', 'u2', 'u3', 'u4', 'u5', 'u6']) {
      const writer = await device(t, node, userId);
      const discussion = to((await bo.ok({ t: 'group_create', name: 'Trip', users: [userId] })).target, 2);
      await writer.ok({ t: 'group_set', name: 'private', ...discussion });
      let count = 100;
      const timer = setInterval(
        () => writer.send({ t: 'group_set', r: ++count, name: `private ${count}`, ...discussion }),
        2,
      );
      await until(() => writer.frames.some(({ r }) => r > 100), 'the renaming is under way');
      await backend.call('user/erase', { userId }).finally(() => clearInterval(timer));
    }
    assert.deepEqual(
      (await bo.ok({ t: 'groups' })).groups.map(({ name }) => name),
      Array(6).fill(''),
    );
  });

  test('apply blocks, white lists and mutes to invitations', async (t) => {
    const { node, backend } = await start(t);
    const [ann, bo] = [await device(t, node, 'ann'), await device(t, node, 'bo')];
    const { target } = await ann.ok({ t: 'group_create', name: 'Alone', users: [] });
    const cannotInvite = async (user, code) => {
      await refused(ann, { t: 'group_create', name: 'Trip', users: ['ed', user] }, code);
      await refused(ann, { t: 'group_add', users: ['ed', user], ...to(target, 2) }, code);
    };
    await bo.ok({ t: 'block', user: 'ann' });
    await cannotInvite('bo', 'blocked');
    await backend.call('user/whitelist/add', { userId: 'cy', whiteUserId: 'bo' });
    await cannotInvite('cy', 'blocked');
    await backend.call('user/chat/fb/set', { userId: 'ann', state: 1, type: 'PERSON' });
    await cannotInvite('di', 'muted');
    await backend.call('user/chat/fb/set', { userId: 'ann', state: 0, type: 'PERSON' });
    await backend.call('group/user/gag/add', { userId: 'ann', minute: 5 });
    await cannotInvite('di', 'muted');
    assert.deepEqual((await ann.ok({ t: 'members', ...to(target, 2) })).users, ['ann']);
  });

  test('apply a mute in all groups to discussions', async (t) => {
    const { node, backend } = await start(t);
    const { ann, target } = await scene(t, node);
    await ann.ok(say(to(target, 2), 'before'));
    await backend.call('group/user/gag/add', { userId: 'ann', minute: 5 });
    for (const frame of [say(to(target, 2), 'muted'), { t: 'group_set', name: 'Muted', ...to(target, 2) }])
      await refused(ann, frame, 'muted');
    await backend.call('group/user/gag/rollback', { userId: 'ann' });
    await ann.ok(say(to(target, 2), 'after'));
  });

  test('leave the name unchanged if another part of the request is refused', async (t) => {
    const { node } = await start(t);
    const { bo, target } = await scene(t, node);
    await refused(bo, { t: 'group_set', name: 'Renamed', open: false, ...to(target, 2) }, 'not_allowed');
    assert.ok(!JSON.stringify(await bo.ok({ t: 'groups' })).includes('Renamed'));
  });

  test('tell notices of the server from those of clients, which can neither edit nor recall them', async (t) => {
    const { node, backend } = await start(t);
    const { ann, bo, target } = await scene(t, node);
    const [discussion, content] = [to(target, 2), { operation: 'Bulletin', operatorUserId: 'boss' }];
    await ann.ok(say(discussion, '', { type: 'RC:GrpNtf', content }));
    await backend.call('message/discussion/publish', {
      fromUserId: 'ann',
      toDiscussionId: target,
      objectName: 'RC:GrpNtf',
      content,
      isIncludeSender: 1,
    });
    const notices = await messages(bo, discussion);
    assert.deepEqual(notices.map(({ type, origin }) => `${type} ${origin}`).sort(), [
      'RC:DizNtf server',
      'RC:GrpNtf client',
      'RC:GrpNtf server',
    ]);
    for (const { id } of notices.filter(({ origin }) => origin === 'server'))
      await refused(ann, { t: 'edit', id, content, ...discussion }, 'not_allowed');
    for (const { cid, origin } of await messages(ann, discussion)) {
      assert.equal(
        (await ann.ask({ t: 'recall', cid, ...discussion })).code,
        origin === 'server' ? 'not_allowed' : undefined,
      );
    }
  });

  test('keep the origin of an edited notice, and give a client with the id __system__ none of the server', async (t) => {
    const { node } = await start(t);
    const [system, bo] = [await device(t, node, '__system__'), await device(t, node, 'bo')];
    const notice = { objectName: 'RC:InfoNtf', content: { message: 'Pay' }, isPersisted: 1 };
    const { messageUID: msgUID } = await node.backend.send('__system__', 'bo', '', notice);
    const edit = { fromUserId: '__system__', targetId: 'bo', msgUID, content: { message: 'Paid' } };
    await node.backend.call('message/private/modify', edit);
    await system.ok(say(to('bo'), '', { type: 'RC:InfoNtf', content: { message: 'Mine' } }));

    const seen = await messages(bo, to('__system__'));
    assert.deepEqual(
      Object.fromEntries(seen.map(({ content, origin, locked }) => [content.message, [origin, locked]])),
      {
        Paid: ['server', true],
        Mine: ['client', undefined],
      },
    );
  });

  test('let the back end lock a message that it sends or edits', async (t) => {
    const { node, backend } = await start(t);
    const [ann, bo] = [await device(t, node, 'ann'), await device(t, node, 'bo')];
    const paid = await backend.send('ann', 'bo', 'paid 5', { isIncludeSender: 1, locked: 1, pushContent: 'Paid' });
    const free = await backend.send('ann', 'bo', 'free', { isIncludeSender: 1 });
    const { id: rude } = await ann.ok(say(to('bo'), 'rude'));
    const modify = (msgUID, content, more) =>
      backend.call('message/private/modify', {
        fromUserId: 'ann',
        targetId: 'bo',
        msgUID,
        content: { content },
        ...more,
      });
    await modify(rude, 'removed', { locked: 1 });
    for (const id of [paid.messageUID, rude]) {
      await refused(ann, { t: 'edit', id, content: { content: 'mine' }, ...to('bo') }, 'not_allowed');
      await refused(bo, { t: 'expand', id, expansion: { amount: '500' }, ...to('ann') }, 'not_allowed');
      await bo.ok({ t: 'react', id, emoji: '👍', ...to('ann') });
    }
    for (const { cid } of await messages(ann, to('bo')))
      assert.equal((await ann.ok(say(to('bo'), 'mine', { id: cid }))).dup, true);
    for (const { cid } of (await messages(ann, to('bo'))).filter(({ locked }) => locked))
      await refused(ann, { t: 'recall', cid, ...to('bo') }, 'not_allowed');
    // Without a lock, clients expand a message of the back end, but only the back end edits it.
    await refused(ann, { t: 'edit', id: free.messageUID, content: { content: 'mine' }, ...to('bo') }, 'not_allowed');
    await ann.ok({ t: 'expand', id: free.messageUID, expansion: { seen: 'yes' }, ...to('bo') });
    await modify(free.messageUID, 'edited');
    await modify(paid.messageUID, 'refunded');
    await node.stop();
    await node.start();
    const later = await device(t, node, 'bo');
    assert.deepEqual((await texts(later, to('ann'))).sort(), ['edited', 'refunded', 'removed']);
    const marks = Object.fromEntries(
      (await messages(later, to('ann'))).map(({ content, locked, origin }) => [content.content, [locked, origin]]),
    );
    assert.deepEqual(marks, { refunded: [true, 'server'], edited: [undefined, undefined], removed: [true, undefined] });
  });
});
