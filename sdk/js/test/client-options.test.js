/** New tokens on demand, bans that delete messages, and two clients of one session. */

import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import { until } from '../../../tests/support/wait.js';
import { Client } from '../api/client.js';
import { Link } from '../link.js';
import { memoryStorage } from '../storage.js';
import { client, text } from '../../../tests/support/sdk-client.js';
import { FakeServer } from './support/fake-server/index.js';
import { TestWebSocket } from '../../../tests/support/websocket.js';

let server;
let ann;

beforeEach(async () => {
  server = await FakeServer.start();
});

afterEach(async () => {
  await ann.disconnect();
  await server.stop();
});

const session = () => [...server.service.sessions].at(-1);

// The fake service takes `token-USER`, and ignores what follows a dot.
test('`renewToken` asks once, and goes on without a change of the state or a lost message', async () => {
  const tokens = ['token-ann.2', 'token-ann.2', null];
  ann = client(server, { getToken: () => tokens.shift() });
  await ann.connect('token-ann');
  const [first, states] = [session(), ann.states()];

  const results = await Promise.all([ann.renewToken(), ann.renewToken(), ann.send(text('meanwhile'))]);
  assert.deepEqual(results.slice(0, 2), [true, true]);
  assert.notEqual(session(), first);
  assert.deepEqual(ann.states(), states);

  assert.equal(await ann.renewToken(), false, 'the same token');
  assert.equal(await ann.renewToken(), false, 'no token');
  assert.equal(ann.state, 'connected');
});

test('a ban that deletes messages is repeated while there are more, and returns their number', async () => {
  ann = client(server);
  await ann.connect('token-ann');
  const answers = [
    { deleted: 500, more: true },
    { deleted: 17, more: false },
  ];
  session().on_ban = (frame) => session().answer(frame, frame.delete_messages && answers.shift());
  const room = { kind: 4, target: 'live' };
  assert.deepEqual(await ann.moderation.ban(room, 'eve', undefined, { deleteMessages: true }), { deleted: 517 });
});

test('two clients of one session get the same events, and both wait for limits, whatever their options', async () => {
  const link = new Link({ url: server.url, WebSocket: TestWebSocket, storage: memoryStorage(), waitOnLimits: false });
  ann = new Client(link);
  const program = new Client(link);
  const received = [];
  for (const one of [ann, program]) one.addEventListener('message', () => received.push(one));
  await ann.connect('token-ann');
  server.service.deliver('bo', 'ann', { content: 'hi' });
  await until(() => received.length === 2);

  let refusals = 0;
  server.service.refuse = ({ r }) => (r && refusals-- > 0 ? { code: 'rate_limited', retry_after: 1 } : null);
  for (const call of [(one) => one.send(text('hello')), (one) => one.unread()]) {
    for (const one of [ann, program]) {
      refusals = 1;
      await call(one);
    }
  }
  refusals = 1;
  await assert.rejects(ann.send(text('now or never', 'bo', { waitOnLimits: false })), { code: 'rate_limited' });
});
