/** One node with its app, and the ways to reach it. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { variables } from '../../../tests/services/support/files.js';
import { settled } from '../../../tests/support/admin.js';
import { Device } from '../../../tests/support/frame-client.js';
import { seeded } from '../../../tests/support/random.js';
import { RealNode } from '../../../tests/support/real-node.js';
import { KEY, SECRET, callJson } from '../../../tests/support/server-api.js';
import { CpuMeter } from './cpu.js';

const IDLE_SAMPLE_MS = 1000;
const IDLE_SAMPLES = 5;

const SETTINGS = {
  'limits.sends_per_second': 0,
  'limits.bytes_per_second': 0,
  'limits.frames_per_second': 0,
  'limits.read_time': 0,
  'groups.room_rate': 100_000,
  'groups.sample': false,
  'groups.user_search': true,
  'sessions.idle_timeout': 3600,
  'push.allow_hosts': '127.0.0.1',
  'push.delay': 0,
  // These jobs would count towards the row during which they run.
  'retention.purge': 0,
  'store.scrub': 0,
};

const APP = `[[apps]]
key = "${KEY}"
secret = "${SECRET}"
contacts = { enabled = "on", directory = "on" }
calls = { enabled = true }
profile = { name = true }
reports = true
`;

export class Installation {
  /** The ids of the ordinary users. @type {string[]} */
  users = [];
  /** The message of the large group that has replies. */
  root = '';
  /** The CPU time of the idle node, as a share of the time that passes. */
  idleRate = 0;
  /** What stays open from row to row, by a name. @type {Map<string, { close: () => unknown }>} */
  #shared = new Map();
  /** @type {Map<string, string>} */
  #tokens = new Map();
  /** The latest cursor of each user. A session that resumes there has little to catch up. @type {Map<string, string>} */
  cursors = new Map();
  /** @type {Map<string, number>} */
  #counts = new Map();

  /** @param {{ program: string, size: number, seed: number, isBaseline: boolean }} options */
  constructor({ program, size, seed, isBaseline }) {
    this.size = size;
    this.isBaseline = isBaseline;
    this.random = seeded(seed);
    this.node = new RealNode(program, variables(SETTINGS));
    this.cpu = new CpuMeter(this.node);
  }

  async start() {
    const config = join(this.node.directory, 'hongyan.toml');
    writeFileSync(config, APP, { mode: 0o600 });
    Object.assign(this.node.environment, { HONGYAN_APPS: undefined, HONGYAN_CONFIG: config });
    await this.node.start();
    await this.node.ready(this.node.admin);
  }

  async remove() {
    for (const resource of this.#shared.values()) await resource.close();
    await this.node.remove();
  }

  async measureIdleRate() {
    await settled(this.node);
    await this.cpu.quiet();

    const rates = [];
    while (rates.length < IDLE_SAMPLES) {
      const before = this.cpu.read();
      const began = performance.now();
      await sleep(IDLE_SAMPLE_MS);
      rates.push(this.cpu.since(before) / (performance.now() - began));
    }
    this.idleRate = Math.min(...rates);
  }

  /** @param {string} name @returns {number} 0, then 1, and so on, for each name */
  count(name) {
    const count = this.#counts.get(name) ?? 0;
    this.#counts.set(name, count + 1);
    return count;
  }

  /**
   * Opens a resource at its first use, and closes it with the installation.
   *
   * @template {{ close: () => unknown }} T
   * @param {string} name
   * @param {() => T | Promise<T>} open
   * @returns {Promise<T>}
   */
  async shared(name, open) {
    if (!this.#shared.has(name)) this.#shared.set(name, await open());
    return /** @type {T} */ (this.#shared.get(name));
  }

  /** Makes one of RongCloud's calls, which has to succeed. @param {string} path @param {object} fields */
  async api(path, fields) {
    const answer = await callJson(this.node, path, fields);
    assert.equal(answer.code, 200, `${path}: ${JSON.stringify(answer)}`);
    return answer;
  }

  /** Runs a command, which has to succeed. @param {string[]} words @returns {Promise<string>} its output */
  async command(words) {
    const { binary, data, environment, listenFlags } = this.node;
    const options = { env: environment, maxBuffer: Infinity };
    return (await promisify(execFile)(binary, [...listenFlags, '--data', data, ...words], options)).stdout;
  }

  /** Registers the user, if necessary. @param {string} userId @returns {Promise<string>} */
  async token(userId) {
    const token = this.#tokens.get(userId) ?? (await this.api('user/getToken', { userId, name: userId })).token;
    this.#tokens.set(userId, token);
    return token;
  }

  /** Opens a WebSocket session that has caught up. @param {string} user @param {string} device */
  async connect(user, device) {
    const hello = { cursor: this.cursors.get(user), amendments: true };
    const session = await Device.connect(this.node, user, { device, token: await this.token(user), hello });
    this.cursors.set(user, session.cursor);
    return session;
  }
}
