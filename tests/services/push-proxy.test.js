/** Outgoing requests through the proxy of the environment. The proxy answers them itself, so no name is resolved. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { withToken } from '../support/admin.js';
import { environment } from '../support/real-node.js';
import { PushService, absent, startNodes } from './support/push.js';

test('HTTP is forwarded, HTTPS is tunnelled, and loopback is reached directly', async (t) => {
  const seen = [];
  const note = ({ method, url, headers }) =>
    seen.push(`${method} ${url} ${atob(headers['proxy-authorization'].split(' ')[1])}`);
  const proxy = createServer((request, response) => {
    note(request);
    response.writeHead(201).end();
  });
  proxy.on('connect', (request, socket) => {
    note(request);
    socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const url = `http://me:word@127.0.0.1:${proxy.address().port}`;
  Object.assign(environment, { HTTP_PROXY: url, HTTPS_PROXY: url, NO_PROXY: '' });
  const service = await PushService.start();
  const cluster = await startNodes(['one'], { allow_hosts: '127.0.0.1,push.invalid' });
  t.after(() => Promise.all([cluster.stop(), service.stop(), proxy.close()]));
  const node = cluster.nodes.get('one');
  const answers = [];
  for (const [user, more] of [
    ['ann', { endpoint: 'http://push.invalid/a' }],
    ['bo', { endpoint: 'https://push.invalid/b' }],
    ['cy', {}],
  ]) {
    await absent(node, service, user, more);
    const [{ accepted }] = await (await withToken(node, 'POST', `/push/test?app=test&user=${user}`)).json();
    answers.push(accepted);
  }
  assert.deepEqual(answers, [true, false, true]);
  assert.deepEqual(seen, ['POST http://push.invalid/a me:word', 'CONNECT push.invalid:443 me:word']);
});
