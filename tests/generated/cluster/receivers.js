/** The servers to which nodes send: the app's webhooks and a push gateway. They keep the markers of each request. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import { WORDS, marksIn } from '../model/markers.js';

export class Receivers {
  /** The marks of the first event with each `webhook-id`. Like a real receiver, this one ignores repeats. */
  events = new Map();
  /** The entries that the webhook `contacts` has received. */
  contacts = [];
  /** The entries that the webhook `reports` has received. */
  reports = [];
  /** The entries that the webhook `unread` has received. */
  unread = [];
  /** The marks that the webhook `cards` has received. */
  answers = [];
  /** The marks that each push key has received. */
  notifications = new Map();

  #routes = {
    '/messages': (body, headers) => {
      if (!this.events.has(headers['webhook-id'])) this.events.set(headers['webhook-id'], marksIn(body));
      return {};
    },
    '/contacts': (body) => {
      this.contacts.push(...JSON.parse(body));
      return {};
    },
    '/reports': (body) => {
      this.reports.push(...JSON.parse(body));
      return {};
    },
    '/unread': (body) => {
      this.unread.push(...JSON.parse(body));
      return {};
    },
    '/cards': (body) => {
      this.answers.push(...marksIn(body));
      return {};
    },
    '/before_send': (body) => ({ pass: new URLSearchParams(body).get('content')?.includes(WORDS.vetoed) ? 0 : 1 }),
    '/_matrix/push/v1/notify': (body) => {
      for (const { pushkey } of JSON.parse(body).notification.devices) {
        this.notifications.set(pushkey, [...(this.notifications.get(pushkey) ?? []), ...marksIn(body)]);
      }
      return { rejected: [] };
    },
  };

  #server = createServer((request, response) => {
    const chunks = [];
    request
      .on('data', (chunk) => chunks.push(chunk))
      .on('end', () => {
        const route = this.#routes[request.url.split('?')[0]];
        if (!route) return response.writeHead(404).end();
        response.end(JSON.stringify(route(`${Buffer.concat(chunks)}`, request.headers)));
      });
  });

  async start() {
    // A connection that the receiver closes while a node reuses it would fail a check of `before_send`.
    this.#server.keepAliveTimeout = 0;
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    this.url = `http://127.0.0.1:${this.#server.address().port}`;
  }

  /** The app's setting `webhooks`. */
  webhooks({ messages, beforeSend }) {
    return {
      contacts: `${this.url}/contacts`,
      cards: `${this.url}/cards`,
      reports: `${this.url}/reports`,
      unread: `${this.url}/unread`,
      unread_delay: 0.5,
      ...(messages && { messages: `${this.url}/messages` }),
      ...(beforeSend && {
        before_send: `${this.url}/before_send`,
        before_send_timeout: 10,
      }),
    };
  }

  stop() {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
