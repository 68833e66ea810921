/** A receiver of webhooks. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import { Nodes } from '../../support/configured-nodes.js';
import { freePort } from '../../support/ports.js';
import { Users } from './users.js';

export class Receiver {
  /**
   * All requests, and those that were answered with 200. Each has `hook`, `url`, `headers`, `body`, `event` and `text`.
   */
  requests = [];
  accepted = [];
  /** Returns a status, a body for the status 200, or nothing, which accepts the request. */
  answer = () => {};
  port = 0;

  /** Listens, after a stop on the same port. */
  async start() {
    this.server = createServer((request, response) => {
      const chunks = [];
      request
        .on('data', (chunk) => chunks.push(chunk))
        .on('end', () => this.#handle(request, `${Buffer.concat(chunks)}`, response));
    });
    this.port ||= await freePort();
    await once(this.server.listen(this.port, '127.0.0.1'), 'listening');
    return this;
  }

  async #handle({ url: path, headers }, body, response) {
    const url = new URL(path, 'http://receiver');
    const event =
      headers['content-type'] === 'application/json'
        ? (JSON.parse(body)[0] ?? {})
        : Object.fromEntries(new URLSearchParams(body));
    const text = event.content?.startsWith('{') ? JSON.parse(event.content).content : event.content;
    const request = { hook: url.pathname.slice(1), url, headers, body, event, text };
    this.requests.push(request);
    const answer = (await this.answer(request)) ?? (request.hook === 'before_send' ? { pass: 1 } : 200);
    response.statusCode = typeof answer === 'number' ? answer : 200;
    if (response.statusCode === 200) this.accepted.push(request);
    response.end(typeof answer === 'object' ? JSON.stringify(answer) : `${answer}`);
  }

  stop() {
    this.server.close();
    this.server.closeAllConnections();
  }

  /**
   * Returns an app's `webhooks` settings, with this receiver as the URL of each webhook in `names`.
   *
   * The timeouts are the longest allowed, because other tests in this process can delay the receiver's answers.
   * After a timeout, a node repeats the request.
   */
  hooks(...names) {
    const urls = Object.fromEntries(names.map((name) => [name, `http://127.0.0.1:${this.port}/${name}`]));
    return { ...urls, timeout: 60, before_send_timeout: 10 };
  }

  events(hook) {
    return this.accepted.filter((request) => request.hook === hook).map(({ event }) => event);
  }

  texts(hook = 'messages') {
    return this.accepted.filter((request) => request.hook === hook).map(({ text }) => text);
  }
}

/** An answer that never comes. */
export const never = () => new Promise(() => {});

/** Starts a node that sends the webhooks `names` to a receiver. `more`: further settings of the webhooks. */
export async function setUp(t, names, more = {}, settings = {}) {
  const [receiver, nodes, users] = [await new Receiver().start(), new Nodes(), new Users()];
  t.after(async () => {
    await users.disconnect();
    await nodes.remove();
    receiver.stop();
  });
  const [node] = await nodes.start(1, { ...receiver.hooks(...names), ...more }, settings);
  return { receiver, node, connect: (name, device) => users.connect(node, name, device) };
}
