/** A link that connects before it has a client, as in the chat. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { setImmediate as nextTask } from 'node:timers/promises';
import { Client } from '../api/client.js';
import { Link } from '../link.js';
import { memoryStorage } from '../storage.js';
import { FakeServer } from './support/fake-server/index.js';
import { TestWebSocket } from '../../../tests/support/websocket.js';

test('a late client learns that the session is live, unless it has ended since', async (t) => {
  const server = await FakeServer.start();
  t.after(() => server.stop());

  for (const expected of [['connected', 'live'], ['closed']]) {
    const link = new Link({ url: server.url, WebSocket: TestWebSocket, device: 'web-1', storage: memoryStorage() });
    await Promise.all([once(link, 'live'), link.connect('token-ann')]);
    if (expected.includes('closed')) link.driver.disconnect();

    const client = new Client(link);
    const events = [];
    for (const name of ['state', 'live'])
      client.addEventListener(name, ({ detail }) => events.push(detail.state ?? name));
    await nextTask();
    const learnt = [...events];
    await client.disconnect();
    assert.deepEqual(learnt, expected);
  }
});
