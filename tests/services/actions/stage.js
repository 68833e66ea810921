/** A node that tests share, and scenes on it that share no users or groups. */

import assert from 'node:assert/strict';
import { levelReached } from '../../support/admin.js';
import { open } from '../../support/frame-client.js';
import { runCommand } from '../../support/node-process.js';
import { KEY } from '../../support/server-api.js';
import { passes, until } from '../../support/wait.js';
import { App, PUBLIC, SECRET, configureApps } from '../support/apps.js';
import { Caller } from '../support/console.js';
import { start } from '../support/contacts.js';
import { newId } from '../support/wire.js';
import { create } from './steps.js';

export const MAX_MEMBERS = 4;
const SETTINGS = { 'groups.client_join': true, 'groups.max_members': MAX_MEMBERS, 'limits.sessions_per_address': 0 };
const PARALLEL = 16;

/** Calls `work` for each item, for a few at a time. */
export async function each(items, work) {
  const left = [...items];
  const worker = async () => {
    while (left.length > 0) await work(left.shift());
  };
  await Promise.all(Array.from({ length: PARALLEL }, worker));
}

/** The registered users ann, bo and cy, the unregistered di, and the id of a group. */
class Scene {
  tokens = {};
  values = { TIME: Date.now() };
  #devices = {};
  #connections = [];

  constructor(stage, number) {
    this.stage = stage;
    this.suffix = `_s${number}_`;
    for (const name of ['ann', 'bo', 'cy', 'di', 'club']) this.values[name] = name + this.suffix;
  }

  /** Replaces the names in a value with the ids of this scene. */
  fill(value) {
    const json = JSON.stringify(value).replaceAll('"TIME"', this.values.TIME);
    return JSON.parse(json.replace(/\w+/g, (word) => this.values[word] ?? word));
  }

  /** Replaces the ids of users and of the group with their names. */
  plain(value) {
    return JSON.parse(JSON.stringify(value).replaceAll(this.values.club, 'club').replaceAll(this.suffix, ''));
  }

  /** The records that concern this scene and no other, with names instead of ids. */
  own(records) {
    const isOwn = (json) =>
      (json.includes(this.suffix) || json.includes(this.values.club)) &&
      !/_s\d+_/.test(json.replaceAll(this.suffix, ''));
    return this.plain(records.filter((record) => isOwn(JSON.stringify(record))));
  }

  /** A new device, which has caught up or was refused. */
  async connect(user) {
    const hello = { token: this.tokens[user], device: newId(), window: 1024, amendments: true, group_changes: true };
    const device = await open(this.stage.node.url, hello);
    this.#connections.push(device);
    if (device.first.t === 'welcome') await device.next(({ t }) => t === 'live');
    return device;
  }

  /** The device with which a user acts. */
  device(user) {
    return (this.#devices[user] ??= this.connect(user));
  }

  /** Runs the program. The name of its operator marks the audit entries as this scene's. */
  async command(...words) {
    const { url, admin, data, group } = this.stage.node;
    const flags = ['--listen', new URL(url).host, '--admin-listen', new URL(admin).host, '--data', data];
    const env = { ...process.env, SUDO_USER: `olga${this.suffix}` };
    const { code, text } = await runCommand([...flags, ...group.flags, ...words], env);
    return { isDone: code === 0, answer: text };
  }

  /** Returns the answer to a step, even if it is refused. */
  async try(step) {
    return this.plain((await step.call(this)).answer);
  }

  /** Runs steps that have to succeed, and returns the last answer. */
  async run(...steps) {
    let last = null;
    for (const step of steps) {
      const { isDone, answer } = await step.call(this);
      assert.ok(isDone, `${step.entryPoint}: ${JSON.stringify(answer)}`);
      last = answer;
    }
    return this.plain(last);
  }

  close() {
    for (const device of this.#connections.splice(0)) device.close();
    this.vendorClient?.socket.terminate();
  }
}

export class Stage {
  #scenes = [];
  #stopNode;

  /** Configures the node before it starts. */
  prepare(node) {
    node.group.app.profile = { name: true };
  }

  async start() {
    const prepare = ([node]) => this.prepare(node);
    const owner = { after: (stop) => (this.#stopNode = stop) };
    Object.assign(this, await start(owner, { hooks: ['messages', 'contacts'], settings: SETTINGS, prepare }));
    const { text } = await this.node.command('console', '--name', 'root');
    this.console = await new Caller(this.node.admin).useLink(text.match(/#link=(\w+)/)[1]);
  }

  async stop() {
    for (const scene of this.#scenes) scene.close();
    await this.#stopNode?.();
  }

  /** A new scene after these steps. */
  async scene(...steps) {
    const scene = new Scene(this, this.#scenes.length);
    this.#scenes.push(scene);
    const register = async (user) => (scene.tokens[user] = await this.backend.token(scene.values[user]));
    await Promise.all(['ann', 'bo', 'cy'].map(register));
    await scene.run(...steps);
    return scene;
  }

  /** The entries of the audit log, oldest first. */
  async audit() {
    return (await this.console.rows('audit.list', { limit: 1000 }, 'entries')).reverse();
  }

  /**
   * Waits until the webhooks have delivered the events of all earlier changes. They read the log in order, so this is
   * the case when the events of a further change have arrived and none waits. Returns the scene of that change.
   */
  async eventsDelivered() {
    const marker = await this.scene(...create.hosted());
    await until(
      passes(async () => {
        for (const hook of ['messages', 'contacts']) assert.ok(marker.own(this.receiver.events(hook)).length > 0, hook);
        for (const { waiting } of (await this.node.status()).webhooks) assert.equal(waiting, 0);
      }),
    );
    return marker;
  }

  /**
   * Also waits until `group_changed` is queued for all earlier changes. The node announces all waiting groups together.
   */
  async announced() {
    const marker = await this.eventsDelivered();
    const { frames } = await marker.device('ann');
    await until(() => frames.some(({ t }) => t === 'group_changed'), 'the frame group_changed');
    marker.close();
  }
}

/**
 * Its app has the policy `public`, under which hosted groups have moderators, and a secret that is long enough to sign
 * JWTs.
 */
export class PublicStage extends Stage {
  prepare(node) {
    const webhooks = Object.entries(node.group.webhooks).map(([name, value]) => [`webhooks.${name}`, value]);
    const app = { key: KEY, secret: SECRET, ...PUBLIC, 'contacts.enabled': true, ...Object.fromEntries(webhooks) };
    configureApps(node, [app]);
  }

  async start() {
    await super.start();
    this.backend.secret = SECRET;
    await levelReached(this.node);
  }

  sign(user, claims) {
    return new App(null, KEY, SECRET).sign(user, claims);
  }
}
