/** A push service on loopback, and clients that register with it. */

import assert from 'node:assert/strict';
import { createECDH, createPublicKey, randomBytes, verify } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import ece from 'http_ece';
import { levelReached, metric, settled } from '../../support/admin.js';
import { Cluster } from '../../support/cluster.js';
import { Device } from '../../support/frame-client.js';
import { binary } from '../../support/node-process.js';
import { environment } from '../../support/real-node.js';
import { call } from '../../support/server-api.js';
import { inTime } from '../../support/time.js';
import { until } from '../../support/wait.js';

/** Starts nodes with these `push` settings. */
export async function startNodes(names, settings = {}) {
  for (const name of Object.keys(environment)) if (name.startsWith('HONGYAN_PUSH_')) delete environment[name];
  const all = { allow_hosts: '127.0.0.1', delay: '0.5', ...settings };
  for (const [key, value] of Object.entries(all)) environment[`HONGYAN_PUSH_${key.toUpperCase()}`] = value;
  const cluster = new Cluster(binary, names);
  try {
    await cluster.start();
    await levelReached(...cluster.nodes.values());
  } catch (error) {
    await cluster.stop();
    throw error;
  }
  return cluster;
}

/** The value of a counter with its labels. It is 0 until the node has counted something with these labels. */
export async function counter(node, series) {
  return (await metric(node, series)) || 0;
}

/** Runs `action`, and waits until the nodes have counted `outcome` once more. */
export async function expectOutcome(nodes, outcome, action) {
  const name = `hongyan_push_notifications_total{outcome="${outcome}"}`;
  const count = async () =>
    (await Promise.all([nodes].flat().map((node) => counter(node, name)))).reduce((a, b) => a + b);
  const before = await count();
  await action();
  await until(async () => (await count()) > before, `the outcome is ${outcome}`);
}

/**
 * Expects no notification from `action`, which sends a message, and reacts to it before `push.delay` has passed.
 * The nodes are those of `startNodes`.
 */
export async function expectPrevented(nodes, subscription, action) {
  const all = [nodes].flat();
  const discardNotifications = async () => {
    // A withdrawal can begin after the nodes have settled, but not after a later message has passed.
    await settled(...all);
    await say(all[0], 'ann', 'nobody', 'later');
    await settled(...all);
    subscription.requests.length = 0;
  };
  const halfDelay = environment.HONGYAN_PUSH_DELAY * 500;

  await inTime(halfDelay, action, discardNotifications);
  await settled(...all);
  assert.deepEqual(subscription.requests, []);
}

/** Waits until a device has the message that `say` has returned, and its node has the acknowledgement, if any. */
export async function delivered(device, { messageUIDs: [{ messageUID }] }) {
  const message = await until(() => device.frames.find(({ m }) => m?.id === messageUID));
  await until(() => device.frames.slice(device.frames.indexOf(message)).some(({ t }) => t === 'cursor'));
  await device.ask({ t: 'ping' });
}

/** Sends a text through the server API. `to` is a user, or `{group}`. */
export function say(node, from, to, text, more = {}) {
  const message = { fromUserId: from, objectName: 'RC:TxtMsg', content: { content: text }, ...more };
  return to.group
    ? call(node, 'message/group/publish', { ...message, toGroupId: to.group })
    : call(node, 'message/private/publish', { ...message, toUserId: to });
}

/** Verifies the signature of a JSON Web Token. */
export function verifyToken(token, key) {
  const parts = token.split('.');
  const signed = Buffer.from(`${parts[0]}.${parts[1]}`);
  assert.ok(
    verify('sha256', signed, { key, dsaEncoding: 'ieee-p1363' }, Buffer.from(parts[2], 'base64url')),
    'the signature is valid',
  );
  const [header, claims] = parts.slice(0, 2).map((part) => JSON.parse(Buffer.from(part, 'base64url')));
  return { header, claims };
}

/** A browser's subscription, and what its push service has received for it. */
class Subscription {
  auth = randomBytes(16);
  requests = [];
  /** Answers for the next requests: `[status, headers]`, or `hang`. After these: 201. */
  answers = [];
  /** A promise for which all answers wait. */
  held;

  constructor(endpoint, keys) {
    this.endpoint = endpoint;
    this.keys = keys;
  }

  frame(more = {}) {
    const keys = { p256dh: this.keys.getPublicKey('base64url'), auth: this.auth.toString('base64url') };
    return { t: 'push_register', service: 'webpush', endpoint: this.endpoint, ...keys, ...more };
  }

  /** Verifies and decrypts a request. */
  open({ headers, body, at }) {
    const [, token, key] = /^vapid t=(\S+), k=(\S+)$/.exec(headers.authorization);
    const point = Buffer.from(key, 'base64url');
    const [x, y] = [point.subarray(1, 33), point.subarray(33)].map((part) => part.toString('base64url'));
    const { claims } = verifyToken(token, createPublicKey({ key: { kty: 'EC', crv: 'P-256', x, y }, format: 'jwk' }));
    assert.equal(claims.aud, new URL(this.endpoint).origin);
    assert.ok(claims.exp > Date.now() / 1000 && claims.exp <= Date.now() / 1000 + 86_400);
    assert.match(claims.sub, /^(mailto|https):/);
    assert.equal(headers['content-encoding'], 'aes128gcm');
    assert.match(headers.topic, /^[\w-]{32}$/);
    assert.ok(Number(headers.ttl) > 0 && body.length <= 4096);
    const payload = JSON.parse(
      ece.decrypt(body, { version: 'aes128gcm', privateKey: this.keys, authSecret: this.auth }),
    );
    return { ...payload, topic: headers.topic, key, received: at };
  }

  /** Delays all answers until the returned function is called. */
  hold() {
    let release;
    this.held = new Promise((resolve) => (release = resolve));
    return release;
  }

  /** Takes the oldest notification. */
  async next() {
    await until(() => this.requests.length > 0, 'a notification arrives');
    return this.open(this.requests.shift());
  }
}

export class PushService {
  #subscriptions = new Map();
  /** Subscriptions share them, and differ in their authentication secret. */
  #keys = createECDH('prime256v1');
  /** Requests to unknown paths. */
  strays = 0;

  #server = createServer(async (request, response) => {
    const body = Buffer.concat(await request.toArray().catch(() => []));
    const subscription = this.#subscriptions.get(request.url);
    if (!subscription) this.strays += 1;
    subscription?.requests.push({ headers: request.headers, body, at: Date.now() });
    const answer = subscription?.answers.shift() ?? [201];
    await subscription?.held;
    if (answer !== 'hang') response.writeHead(...answer).end();
  });

  static async start() {
    const service = new PushService();
    service.#keys.generateKeys();
    await once(service.#server.listen(0, '127.0.0.1'), 'listening');
    service.url = `http://127.0.0.1:${service.#server.address().port}`;
    return service;
  }

  subscribe() {
    const path = `/push/${randomBytes(12).toString('hex')}`;
    this.#subscriptions.set(path, new Subscription(this.url + path, this.#keys));
    return this.#subscriptions.get(path);
  }

  stop() {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}

/** Registers a device of `user`, which then goes offline. */
export async function register(node, user, frame, options) {
  const device = await Device.connect(node, user, options);
  await device.ok(frame).finally(() => device.close());
}

/** A user who is offline and has a subscription. */
export async function absent(node, service, user, fields, options) {
  const subscription = service.subscribe();
  await register(node, user, subscription.frame(fields), options);
  return subscription;
}
