/** Revoked tokens, erased users and notification levels mean the same to every feature. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { open } from '../../support/frame-client.js';
import { nextMillisecond } from '../../support/time.js';
import { until } from '../../support/wait.js';
import { marksBelow, start, succeeds } from '../support/features.js';
import { request } from '../support/files.js';
import { expectOutcome } from '../support/push.js';
import { device, received, refused, say, texts, to } from '../support/wire.js';

/** Revokes all tokens that the user has got so far. */
async function revoke(backend, userId) {
  await nextMillisecond();
  await backend.call('user/token/expire', { userId, time: Date.now() });
  await nextMillisecond();
}

describe('a token that is revoked or signed out', { concurrency: true }, () => {
  test('gets no notifications, and can neither register nor upload', async (t) => {
    const { node, backend, service } = await start(t);
    for (const user of ['bo', 'cy']) {
      const [token, subscription] = [await backend.token(user), service.subscribe()];
      const one = await device(t, node, user, { token });
      await one.ok(subscription.frame());
      const upload = (await request(node, token, 'POST', '/v1/uploads/token')).token;
      if (user === 'bo') {
        await fetch(`${node.url}/v1/sign-out`, { method: 'POST', body: JSON.stringify({ token }) });
      } else {
        await revoke(backend, user);
        await refused(one, subscription.frame(), 'token_expired');
        await one.ok(say(to('ann'), 'the session continues'));
        one.close();
      }
      const form = new FormData();
      form.append('token', upload);
      form.append('file', new Blob(['x']));
      assert.equal((await fetch(node.url, { method: 'POST', body: form })).status, 401);
      await expectOutcome(node, 'unregistered', () => backend.send('ann', user, 'secret'));
      assert.deepEqual(subscription.requests, []);
    }
  });

  test('neither ends nor prevents the sessions of a valid one', async (t) => {
    const { nodes, backend } = await start(t, { count: 2, settings: () => ({ 'limits.frames_per_second': 100 }) });
    const token = await backend.token('ann');
    await revoke(backend, 'ann');
    const valid = await device(t, nodes[0], 'ann', { device: 'bot' });
    await until(async () =>
      (await succeeds(nodes[1], 'why', '--user', 'ann', '--app', 'test')).includes('are revoked'),
    );
    for (const node of [nodes[1], ...Array(130).fill(nodes[0])])
      assert.equal((await open(node.url, { token, device: 'bot' })).first.code, 'token_expired');
    await device(t, nodes[0], 'ann');
    assert.doesNotMatch(await received(valid), /kick/);
  });
});

describe('an erased user', { concurrency: true }, () => {
  test('leaves nothing to a new user with the same id', async (t) => {
    const { node, backend } = await start(t);
    const [ann, { cursor }] = [await device(t, node, 'ann'), await device(t, node, 'bo')];
    const sent = say(to('bo'), 'old-original');
    const { id } = await ann.ok(sent);
    await ann.ok({ t: 'edit', id, content: { content: 'old-edited' }, ...to('bo') });
    await ann.ok({ t: 'expand', id, expansion: { key: 'old-value' }, ...to('bo') });
    await backend.call('user/erase', { userId: 'bo' });
    const heir = await open(node.url, { token: await backend.token('bo'), amendments: true, cursor });
    t.after(heir.close);
    await heir.next((frame) => frame.t === 'live');
    await ann.ok({ t: 'edit', id, content: { content: 'old-again' }, ...to('bo') });
    const exported = await succeeds(node, 'user', 'export', '--user', 'bo', '--app', 'test');
    await ann.ok({ t: 'recall', cid: sent.id, extra: 'old-reason', ...to('bo') });
    await ann.ok(say(to('bo'), 'new'));
    await heir.next((frame) => frame.m?.content.content === 'new');
    assert.equal((await heir.ask({ t: 'history', ...to('ann') })).messages.length, 1);
    assert.doesNotMatch(JSON.stringify(heir.frames) + exported, /old-/);
  });

  test('leaves no open stream to a new user with the same id', async (t) => {
    const { node, backend } = await start(t);
    const stream = {
      fromUserId: 'bot',
      conversationType: 1,
      targetId: 'ann',
      objectName: 'RC:TxtMsg',
      content: '{"content":"old-answer"}',
    };
    const { messageUID } = await backend.call('message/stream/open', stream);
    await backend.call('user/erase', { userId: 'ann' });
    const heir = await device(t, node, 'ann', { streams: true });
    assert.match(
      (await backend.try('message/stream/finish', { fromUserId: 'bot', messageUID, seq: 0 })).errorMessage,
      /ended/,
    );
    assert.doesNotMatch(await received(heir), /old-/);
  });

  test('leaves no name of a discussion and no key of an attribute on any disk', async (t) => {
    const { nodes, node, backend } = await start(t, { count: 2 });
    const [ann, bo] = [await device(t, node, 'ann'), await device(t, node, 'bo')];
    await ann.ok({ t: 'group_create', name: 'MARK-created', users: ['bo'] });
    const [renamed, kept] = [
      await bo.ok({ t: 'group_create', name: 'Trip', users: ['ann'] }),
      await ann.ok({ t: 'group_create', name: 'MARK-first', users: ['bo'] }),
    ];
    await ann.ok({ t: 'group_set', name: 'MARK-renamed', ...to(renamed.target, 2) });
    await bo.ok({ t: 'group_set', name: 'MARK-kept', ...to(kept.target, 2) });
    for (const one of [ann, bo]) await one.ok({ t: 'room_join', target: 'live' });
    for (const [key, value] of [['MARK-key', 'x'], ['MARK-removed', 'x'], ['MARK-removed']])
      await ann.ok({ t: 'room_set', target: 'live', key, value });
    await bo.ok({ t: 'room_set', target: 'live', key: 'topic', value: 'stays' });
    await backend.call('user/erase', { userId: 'ann' });
    assert.deepEqual(
      (await bo.ok({ t: 'room_info', target: 'live' })).attributes.map(({ key }) => key),
      ['topic'],
    );
    await succeeds(node, 'purge');
    for (const { data } of nodes) assert.deepEqual(marksBelow(data), ['kept']);
    assert.deepEqual((await bo.ok({ t: 'groups' })).groups.map(({ name }) => name).sort(), ['', '', 'MARK-kept']);
    assert.deepEqual(
      (await bo.ok({ t: 'room_info', target: 'live' })).attributes.map(({ value }) => value),
      ['stays'],
    );
  });

  test('leaves none of the messages that are written during the erasure, on any node', async (t) => {
    const { nodes, backend } = await start(t, { count: 2 });
    const names = Array.from({ length: 8 }, (_, n) => `ann${n}`);
    for (const [n, name] of names.entries()) {
      const ann = await device(t, nodes[n % 2], name);
      const write = () => ann.ask(say(to('bo'), 'mine')).then((answer) => answer.t === 'ok' && write());
      await ann.ok(say(to('bo'), 'mine'));
      [write, write, write].forEach((begin) => begin());
      await backend.call('user/erase', { userId: name });
    }
    for (const node of nodes) {
      const bo = await device(t, node, 'bo');
      for (const name of names) await until(async () => (await texts(bo, to(name))).length === 0);
    }
  });
});

test('what a user has deleted is in no catch-up and no export', async (t) => {
  const { node, backend } = await start(t);
  const [ann, bo] = [await device(t, node, 'ann'), await device(t, node, 'bo')];
  const { cursor } = bo;
  const { id } = await ann.ok(say(to('bo'), 'gone-original'));
  await ann.ok({ t: 'edit', id, content: { content: 'gone-edited' }, ...to('bo') });
  await bo.ok({ t: 'hide', id, ...to('ann') });
  const later = await open(node.url, { token: await backend.token('bo'), amendments: true, cursor });
  t.after(later.close);
  await later.next((frame) => frame.t === 'live');
  assert.doesNotMatch(
    JSON.stringify(later.frames) + (await succeeds(node, 'user', 'export', '--user', 'bo', '--app', 'test')),
    /gone-/,
  );
});

test('a message that its receiver has deleted causes no notification', async (t) => {
  const { node, backend, service } = await start(t, { settings: () => ({ 'push.delay': 2 }) });
  const [bo, subscription] = [await device(t, node, 'bo'), service.subscribe()];
  await bo.ok(subscription.frame());
  bo.close();
  await expectOutcome(node, 'read', async () => {
    await backend.send('ann', 'bo', 'unwanted');
    await backend.call('conversation/message/history/clean', {
      conversationType: 1,
      fromUserId: 'bo',
      targetId: 'ann',
    });
  });
  assert.deepEqual(subscription.requests, []);
});

test('a notification level is the same for every writer and reader', async (t) => {
  const { node, backend } = await start(t);
  const [of, ann] = [{ requestId: 'ann', conversationType: 1, targetId: 'bo' }, await device(t, node, 'ann')];
  const read = async () => {
    const { isMuted, unpushLevel } = await backend.call('conversation/notification/get', of);
    return [isMuted, unpushLevel];
  };
  for (const unpushLevel of [-1, 1, 2, 4, 5, -1]) {
    await backend.call('conversation/notification/set', { ...of, unpushLevel });
    assert.deepEqual(await read(), [Number(unpushLevel > 0), unpushLevel]);
  }
  for (const [dnd, expected] of [
    [true, [1, 5]],
    [false, [0, 0]],
  ]) {
    await ann.ok({ t: 'setting', dnd, ...to('bo') });
    assert.deepEqual(await read(), expected);
  }
});
