/** The interfaces of a node, except the packages. Each client throws unless its request succeeds. */

import assert from 'node:assert/strict';
import { Caller } from '../../../tests/services/support/console.js';
import { isPublished } from '../../../tests/services/support/rights/topics.js';
import { RongClient, decode } from '../../../tests/services/support/rong-client.js';
import { KEY } from '../../../tests/support/server-api.js';

/** @typedef {import('./scene.js').Scene} Scene */
/** @typedef {{ call: (request: any) => Promise<any>, close?: () => unknown }} Client */
/**
 * @typedef {object} Interface
 * @property {string} name
 * @property {(scene: Scene) => Promise<Client>} open
 * @property {number} [maxCalls] the most calls that it can make in a round
 */

/** Sends an HTTP request that has to succeed. @param {string | URL} url @param {RequestInit} [options] */
export async function fetchOk(url, options) {
  const response = await fetch(url, options);
  if (!response.ok) assert.fail(`HTTP ${response.status}: ${await response.text()}`);
  return response;
}

/** @param {string} url @param {unknown} body @param {Record<string, string>} [headers] @returns {Promise<any>} */
async function postJson(url, body, headers) {
  return (await fetchOk(url, { method: 'POST', headers, body: JSON.stringify(body) })).json();
}

/** @param {any} frame */
function expectSuccess(frame) {
  assert.ok(['ok', 'pong'].includes(frame.t) && !frame.dropped, JSON.stringify(frame));
  return frame;
}

/** A session of long polling. It polls only while it waits for a frame. */
export class PollingSession {
  #url = '';
  #seq = 0;
  #requests = 0;
  /** The `ack` that goes with the next request. @type {object[]} */
  #acks = [];

  /** Opens a session that has caught up. @param {Scene} scene */
  static async open({ site, me }) {
    const hello = { t: 'hello', v: 1, device: 'polling', token: await site.token(me), cursor: site.cursors.get(me) };
    const response = await postJson(`${site.node.url}/v1/poll`, hello);

    const session = new PollingSession();
    session.#url = `${site.node.url}/v1/poll/${response.sid}`;
    await session.#receive(response, ({ t }) => t === 'live');
    return session;
  }

  /** @param {object[]} frames */
  async #exchange(frames) {
    const all = [...this.#acks.splice(0), ...frames];
    const query = `wait=25&seq=${this.#seq}`;
    if (all.length > 0) return postJson(`${this.#url}/exchange?${query}`, all);
    return (await fetchOk(`${this.#url}?${query}`)).json();
  }

  /** @param {{ seq: number, frames: any[] }} response @param {(frame: any) => boolean} isWanted */
  async #receive(response, isWanted) {
    for (; ; response = await this.#exchange([])) {
      this.#seq = response.seq;
      const cursor = response.frames.findLast(({ t }) => t === 'cursor');
      if (cursor) this.#acks = [{ t: 'ack', n: cursor.n }];

      const wanted = response.frames.find(isWanted);
      if (wanted) return wanted;
    }
  }

  /** @param {object} frame */
  async call(frame) {
    const r = ++this.#requests;
    const response = await this.#exchange([{ ...frame, r }]);
    return expectSuccess(await this.#receive(response, (answer) => answer.r === r));
  }

  async close() {
    await (await fetch(this.#url, { method: 'DELETE' })).arrayBuffer();
  }
}

/** A request is a frame. That also holds for polling and single requests. @type {Interface} */
export const WEBSOCKET = {
  name: 'WebSocket',
  async open({ site, me }) {
    const session = await site.connect(me, 'websocket');
    return { call: async (frame) => expectSuccess(await session.ask(frame)), close: () => session.close() };
  },
};

/** @type {Interface} */
export const POLLING = { name: 'polling', open: PollingSession.open };

/** @type {Interface} */
export const SINGLE_REQUEST = {
  name: 'single request',
  // Each counts towards the user's limit of new sessions.
  maxCalls: 3,
  async open({ site, me }) {
    const headers = { authorization: `Bearer ${await site.token(me)}` };
    return { call: async (frame) => expectSuccess(await postJson(`${site.node.url}/v1/request`, frame, headers)) };
  },
};

/** @param {Scene} scene @returns {Promise<RongClient>} a client that pulls nothing by itself */
export async function connectAsRongCloud({ site, me }) {
  const client = await RongClient.connect(site.node.url, await site.token(me), { pulls: false });
  assert.equal(client.status, 0, 'the status of the connection');
  return client;
}

/** A request is a topic, a target and a payload. An answer has its fields by their numbers. @type {Interface} */
export const RONGCLOUD_SDK = {
  name: "RongCloud's web protocol",
  async open(scene) {
    const client = await connectAsRongCloud(scene);
    const call = async (/** @type {[string, string, object]} */ [topic, target, payload]) => {
      const method = isPublished(topic) ? 'publish' : 'query';
      const { status, body } = await client[method](topic, target, payload);
      assert.equal(status, 0, `${topic} has the status ${status}`);
      return method === 'query' ? decode(body) : {};
    };
    return { call, close: () => client.close() };
  },
};

/** A request is a path and its fields. Unlike the packages, this works with any release. @type {Interface} */
export const SIGNED_HTTP = {
  name: 'signed HTTP',
  open: async ({ site }) => ({ call: ([path, fields]) => site.api(path, fields) }),
};

/** A request is an operation and its fields. @type {Interface} */
export const CONSOLE = {
  name: 'console',
  async open(scene) {
    // The logins of one name share a rate limit.
    const { url } = JSON.parse(await scene.site.command(['console', '--name', scene.unique(), '--json']));
    const { base, token } = await new Caller(scene.site.node.admin).useLink(url.split('#link=')[1]);
    const headers = { 'hongyan-console-token': token };
    return { call: ([name, fields]) => postJson(`${base}/console/api/${name}`, { app: KEY, ...fields }, headers) };
  },
};

/** A request is the words of a command, with spaces between them or as a list. @type {Interface} */
export const COMMAND = {
  name: 'command',
  maxCalls: 2,
  open: async ({ site }) => ({ call: (words) => site.command(Array.isArray(words) ? words : words.split(' ')) }),
};

/** For rows whose `request` does the work itself, and returns a promise. @param {string} name @returns {Interface} */
export const ownSteps = (name) => ({ name, open: async () => ({ call: (result) => result }) });
