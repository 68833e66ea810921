/** Clients of real nodes. */

import { open } from '../../support/frame-client.js';
import { client } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';

export class Users {
  #clients = [];

  /** A client that has caught up. `events(name)` returns the details of its events. */
  async connect(node, name, device = 'web', options = {}) {
    const one = client(node, { device, node: 'home', ...options });
    for (const event of ['amended', 'stream'])
      one.addEventListener(event, ({ detail }) => one.log.push([event, detail]));
    one.events = (wanted) => one.log.filter(([event]) => event === wanted).map(([, detail]) => detail);
    this.#clients.push(one);
    await one.connect(await node.token(name));
    await until(() => one.events('live').length > 0);
    return one;
  }

  disconnect() {
    return Promise.all(this.#clients.splice(0).map((one) => one.disconnect()));
  }
}

/** A client that asks for nothing optional, and records its frames. */
export async function oldClient(node, name) {
  return open(node.url, { token: await node.token(name), device: 'old' });
}
