/**
 * Nodes with many apps, so that the tests of a file share the nodes, and each test has users and settings of its own.
 */

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { SignJWT } from 'jose';
import { positionsSaved, settled } from '../../support/admin.js';
import { Nodes } from '../../support/configured-nodes.js';
import { Device, open } from '../../support/frame-client.js';
import { until } from '../../support/wait.js';
import { Backend } from './backend.js';
import { adminToken } from './console.js';
import { vendorClient } from './features.js';
import { request } from './files.js';
import { PushService } from './push.js';
import { Receiver } from './webhooks.js';
import { newId, say } from './wire.js';

export const SECRET = 'not-a-secret-but-long-enough-to-sign-tokens';
export const PUBLIC = { policy: 'public' };
export const CONTACTS = { 'contacts.enabled': true };
export const SEARCH = { 'search.enabled': true };

const SETTINGS = {
  'push.allow_hosts': '127.0.0.1',
  'push.delay': 0,
  'store.reserve': 16,
  'files.reserve': 16,
  'limits.read_time': 0,
  // A node settles much sooner without its search index.
  'search.enabled': false,
};

export const group = (target) => ({ kind: 3, target });
export const room = (target) => ({ kind: 4, target });
export const seconds = () => Math.floor(Date.now() / 1000);

/** A text message in RongCloud's protocol. `more` has further fields by their numbers. */
export const vendorText = (content, more) => ({ 1: 3, 2: 'RC:TxtMsg', 3: JSON.stringify({ content }), ...more });

async function askAdmin(node, path, options) {
  const response = await fetch(node.admin + path, { ...options, headers: { 'hongyan-admin-token': adminToken(node) } });
  const text = await response.text();
  assert.ok(response.ok, `${path}: ${text}`);
  return JSON.parse(text);
}

/** A device of a user, with shorter ways to make requests. */
class User {
  constructor(device, token) {
    Object.assign(this, { device, token, frames: device.frames });
    this.welcome = device.frames[0];
  }

  /** Returns the `ok` or `err` frame. */
  ask(frame) {
    return until(this.device.ask(frame), `the answer to ${frame.t}`);
  }

  async ok(frame) {
    const answer = await this.ask(frame);
    assert.equal(answer.code, undefined, `${JSON.stringify(frame).slice(0, 200)}: ${answer.code}: ${answer.msg}`);
    return answer;
  }

  /** Returns `ok` or the code of the error. */
  async outcome(frame) {
    return (await this.ask(frame)).code ?? 'ok';
  }

  /** The outcomes of frames that are sent one after the other. */
  async outcomes(...frames) {
    const outcomes = [];
    for (const frame of frames) outcomes.push(await this.outcome(frame));
    return outcomes;
  }

  /** Sends a text. Returns the fields with which requests name the message. */
  async say(where, text, more) {
    const frame = say(where, text, more);
    return { ...where, id: (await this.ok(frame)).id, cid: frame.id };
  }

  enter(target) {
    return this.ok({ t: 'room_join', target });
  }

  async messages(where) {
    return (await this.ok({ t: 'history', limit: 100, ...where })).messages;
  }

  /** The names that the user learns of these users. */
  async names(ids, more) {
    return (await this.ok({ t: 'users', ids, ...more })).users.map(({ name }) => name);
  }

  /** Waits for a frame. */
  next(isWanted) {
    return until(() => this.frames.find(isWanted), `a frame that matches ${isWanted}`);
  }

  /** Waits for the end of the session, and returns its code. */
  async kicked() {
    return (await this.next(({ t }) => t === 'kick')).code;
  }
}

/** An app at one node: its back end, its operator, and its users. */
export class App {
  constructor(site, key, secret, index = 0, clients = []) {
    Object.assign(this, { site, key, secret, index, clients });
  }

  get node() {
    return this.site.nodes[this.index];
  }

  /** The same app at the second node. */
  get west() {
    return new App(this.site, this.key, this.secret, 1, this.clients);
  }

  get backend() {
    return new Backend(this.node, `${this.key}:${this.secret}`);
  }

  call(path, fields) {
    return this.backend.call(path, fields);
  }

  /** Runs an operation of the console, with the rights of a command. */
  operate(name, fields) {
    const body = new URLSearchParams({ arguments: JSON.stringify({ app: this.key, ...fields }) });
    return askAdmin(this.node, `/operations/${name}`, { method: 'POST', body });
  }

  /** Registers a user, whose name is the id in capitals. Returns a token. */
  async token(userId) {
    return (await this.call('user/getToken', { userId, name: userId.toUpperCase() })).token;
  }

  register(...ids) {
    return Promise.all(ids.map((id) => this.token(id)));
  }

  /** Signs a JWT. A claim that is `undefined` is left out. */
  sign(sub, claims, { secret = this.secret, alg = 'HS256' } = {}) {
    const usual = { iss: this.key, aud: 'hongyan', sub, iat: seconds(), exp: seconds() + 3600, jti: randomUUID() };
    return new SignJWT({ ...usual, ...claims }).setProtectedHeader({ alg }).sign(Buffer.from(secret));
  }

  /** The first answer to a `hello` with this token. */
  async hello(token) {
    const { first, close } = await open(this.node.url, { token, device: newId() });
    close();
    return first;
  }

  /** `welcome`, or the code with which the node refuses a token. */
  async admission(token) {
    const { t, code } = await this.hello(token);
    return code ?? t;
  }

  /** Makes a single request. Returns its answer, with the HTTP `status`. */
  single(token, frame) {
    return request(this.node, token, 'POST', '/v1/request', frame);
  }

  /** `hello` has further fields of that frame. */
  async connectWith(token, hello) {
    const device = await until(Device.connect(this.node, '', { token, device: newId(), hello }), 'the device is live');
    this.clients.push(device);
    return new User(device, token);
  }

  /** Registers a user and connects. */
  async connect(id) {
    return this.connectWith(await this.token(id));
  }

  users(...ids) {
    return Promise.all(ids.map((id) => this.connect(id)));
  }

  /** Connects with a JWT that has this scope. */
  async scoped(id, scope, claims) {
    return this.connectWith(await this.sign(id, { scope, ...claims }));
  }

  /** Connects with RongCloud's protocol. */
  async vendor(id, token) {
    const client = await vendorClient(this.node, token ?? (await this.token(id)));
    this.clients.push(client);
    return client;
  }

  createRoom(chatroomId, settings) {
    return settings
      ? this.call('chatroom/settings/set', { chatroomId, ...settings })
      : this.call('chatroom/create', { [`chatroom[${chatroomId}]`]: chatroomId });
  }

  createGroup(groupId, userId) {
    return this.call('group/create', { groupId, groupName: groupId, userId });
  }

  /** The users have to be registered. */
  createHosted(groupId, owner, userIds, permissions = {}) {
    const fields = { groupId, name: groupId, owner, userIds, permissions: JSON.stringify(permissions) };
    return this.call('entrust/group/create', fields);
  }

  /** Sends a text through the server API, and returns its id. */
  async publish(fromUserId, { kind, target }, content, more) {
    const [path, receiver] = { 1: ['private', 'toUserId'], 3: ['group', 'toGroupId'], 4: ['chatroom', 'toChatroomId'] }[
      kind
    ];
    const fields = { fromUserId, [receiver]: target, objectName: 'RC:TxtMsg', content: { content }, ...more };
    return (await this.call(`message/${path}/publish`, fields)).messageUIDs[0].messageUID;
  }

  /** Uploads a file. Returns the last response, which has `url` or the `code` of an error. */
  async upload(token, name, bytes) {
    const begun = await request(this.node, token, 'POST', '/v1/uploads', { name, size: bytes.length });
    if (begun.code) return begun;

    await this.sendParts(begun, bytes);
    return request(this.node, token, 'POST', `/v1/uploads/${begun.id}/finish`);
  }

  async sendParts({ parts }, bytes) {
    for (const { url, offset, size } of parts) {
      const body = bytes.subarray(offset, offset + size);
      const response = await fetch(new URL(url, this.node.url), { method: 'PUT', body });
      assert.equal(response.status, 200, await response.text());
    }
  }

  /** Returns a subscription of a user who is offline. */
  async subscribe(token) {
    const subscription = this.site.service.subscribe();
    const user = await this.connectWith(token);
    await user.ok(subscription.frame());
    user.device.close();
    return subscription;
  }

  disconnect() {
    this.clients.splice(0).forEach((client) => client.close());
  }
}

/** Lets a node of `Nodes` start with these apps. Their settings have the names of `hongyan app set`. */
export function configureApps(node, apps) {
  const line = ([name, value]) => `${name} = ${JSON.stringify(value)}\n`;
  const text = apps.map((app) => `[[apps]]\n${Object.entries(app).map(line).join('')}`).join('\n');
  node.configure = () => {
    mkdirSync(node.data, { recursive: true });
    writeFileSync(join(node.data, 'apps.toml'), text, { mode: 0o600 });
  };
}

/** The nodes of a test file. They start for its first test, and stop after its last. */
export class Site {
  receiver = new Receiver();
  #group = new Nodes();
  #apps = [];
  #started;

  constructor({ count = 1, settings = {} } = {}) {
    Object.assign(this, { count, settings, nodes: this.#group.nodes });
    after(() => this.#stop());
  }

  /** Declares an app, before the nodes start. `hooks` lists the webhooks that go to `receiver`. */
  #declare({ secret = SECRET, hooks = [], ...settings } = {}) {
    const app = new App(this, `app${this.#apps.length}`, secret);
    this.#apps.push({ app, hooks, settings });
    return app;
  }

  /** Declares a test. `body` gets an app for each of the settings. `options` are those of `node:test`. */
  test(name, settings, body, options = {}) {
    const apps = [settings].flat().map((of) => this.#declare(of));
    test(name, options, async (t) => {
      t.after(() => apps.forEach((app) => app.disconnect()));
      await this.start();
      await body(...apps);
    });
  }

  start() {
    return (this.#started ??= this.#start());
  }

  /** The position in the log of the first node, once it has settled. */
  async position() {
    await this.settled();
    // A reader of the log saves its own position a little later, which adds an item.
    await Promise.all(this.nodes.map(positionsSaved));
    await this.settled();
    return (await askAdmin(this.nodes[0], '/progress')).vector;
  }

  settled() {
    return settled(...this.nodes);
  }

  async #start() {
    // By then, the file has declared all its apps.
    await setImmediate();
    await this.receiver.start();
    this.service = await PushService.start();

    const tables = this.#apps.map((app) => this.#table(app));
    const configure = (nodes) => nodes.forEach((node) => configureApps(node, tables));
    await this.#group.start(this.count, {}, { ...SETTINGS, ...this.settings }, configure);
  }

  /** The settings of an app, with its key, its secret and its webhooks. */
  #table({ app: { key, secret }, hooks, settings }) {
    const webhooks = hooks.length > 0 ? Object.entries(this.receiver.hooks(...hooks)) : [];
    return {
      key,
      secret,
      ...settings,
      ...Object.fromEntries(webhooks.map(([name, value]) => [`webhooks.${name}`, value])),
    };
  }

  async #stop() {
    await this.#group.remove();
    if (!this.service) return;
    this.service.stop();
    this.receiver.stop();
  }
}
