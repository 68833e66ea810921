/** A server in place of a node, which records the requests of a package. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { freePort } from '../../../support/ports.js';

export class FakeNode {
  /** @type {{target: string, headers: import('node:http').IncomingHttpHeaders, body: Buffer}[]} */
  requests = [];
  url = '';

  /** @param {(response: import('node:http').ServerResponse) => void} answer A test can replace it later. */
  constructor(answer) {
    this.answer = answer;
  }

  /** Starts a server that stops after the test `t`. */
  static async start(t, answer = (response) => response.end()) {
    const node = new FakeNode(answer);
    const server = createServer(async (request, response) => {
      // A request fails if the timeout of its package ends it.
      const body = await buffer(request).catch(() => undefined);
      if (!body) return;
      node.requests.push({ target: request.url, headers: request.headers, body });
      node.answer(response);
    });
    await once(server.listen(await freePort(), '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());

    node.url = `http://127.0.0.1:${server.address().port}`;
    return node;
  }
}
