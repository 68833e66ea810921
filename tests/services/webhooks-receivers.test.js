/** Receivers that need a header, more time, or the lists of RongCloud's manual. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { text } from '../support/sdk-client.js';
import { createGroup } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { setUp } from './support/webhooks.js';

describe('receivers', { concurrency: true }, () => {
  test('all webhooks have the configured headers, which the log does not show', async (t) => {
    const headers = { Authorization: 'Bearer s3cret', 'X-Api-Key': '7' };
    const { receiver, node, connect } = await setUp(t, ['messages', 'presence', 'rooms', 'before_send'], { headers });
    receiver.answer = () => (receiver.requests.length === 1 ? 401 : { pass: 1 });
    const ann = await connect('ann');
    await ann.send(text('hello'));
    await ann.joinRoom('live');
    await until(() => new Set(receiver.accepted.map(({ hook }) => hook)).size === 4);
    for (const request of receiver.requests)
      assert.deepEqual([request.headers.authorization, request.headers['x-api-key']], ['Bearer s3cret', '7']);
    assert.match(node.output, /401/);
    assert.doesNotMatch(node.output + JSON.stringify(await node.status()), /s3cret/);
  });

  test('with a longer timeout, a slow receiver gets each event once', async (t) => {
    const { receiver, node } = await setUp(t, ['messages'], { timeout: 20 });
    // Passing time is the input: the default timeout is 5 s.
    receiver.answer = (request) => (request.text === 'slow' ? sleep(5500) : undefined);
    for (const content of ['slow', 'next']) await node.publish('ann', 'bo', content);
    await until(() => receiver.texts().includes('next'));
    assert.deepEqual(
      receiver.requests.map((request) => request.text),
      ['slow', 'next'],
    );
  });

  test('with lists = brackets, the receivers of a directed message are one field', async (t) => {
    const { receiver, node, connect } = await setUp(t, ['messages', 'before_send'], { lists: 'brackets' });
    receiver.answer = () => ({ pass: 1 });
    await createGroup(node, 'club', 'Club', ['ann', '543', '567']);
    const ann = await connect('ann');
    await ann.send(text('directed', 'club', { kind: 3, to: ['543', '567'] }));
    await ann.send(text('for all', 'club', { kind: 3 }));
    await until(() => receiver.accepted.length === 4);
    for (const request of receiver.accepted) {
      assert.deepEqual(
        new URLSearchParams(request.body).getAll('groupUserIds'),
        request.text === 'directed' ? ['[543,567]'] : [],
      );
    }
  });
});
