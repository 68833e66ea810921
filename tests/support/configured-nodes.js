/**
 * One to three real nodes whose apps are in `apps.toml`, so that a test can give them webhooks and other settings, also
 * while they run. The nodes have no rate limits, and users get their tokens from the server API.
 */

import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { levelReached } from './admin.js';
import { KEEP_ALIVE, binary, issueCertificates, meshSettings, setFlags } from './node-process.js';
import { freePort } from './ports.js';
import { LocalNode } from './real-node.js';
import { KEY, SECRET, publishText } from './server-api.js';
import { until } from './wait.js';

const NAMES = ['east', 'west', 'north'];

const MAX_OUTPUT_BYTES = 1 << 26;

const DEFAULT_SETTINGS = {
  'groups.sample': false,
  'sessions.hello_timeout': KEEP_ALIVE,
  'limits.sends_per_second': 0,
  'limits.frames_per_second': 0,
  'limits.bytes_per_second': 0,
  'sessions.drain_timeout': 8,
};

/** A value, a list of values, or an inline table. */
function tomlValue(value) {
  if (typeof value !== 'object' || Array.isArray(value)) return JSON.stringify(value);
  return `{ ${tomlPairs(value).join(', ')} }`;
}

function tomlPairs(table) {
  return Object.entries(table).map(([name, value]) => `${name} = ${tomlValue(value)}`);
}

export class Nodes {
  directory = mkdtempSync(join(tmpdir(), 'hongyan-nodes-'));
  nodes = [];
  /** Settings of the app beside its webhooks. */
  app = {};
  /** Further flags of the nodes and their commands. */
  flags = [];

  /** Returns the nodes once their feature level has risen. `prepare` gets them before they start. */
  async start(count, webhooks, settings = {}, prepare = () => {}) {
    this.webhooks = webhooks;
    this.settings = settings;

    const names = NAMES.slice(0, count);
    if (count > 1) issueCertificates(binary, join(this.directory, 'certs'), names);
    for (const name of names) {
      const node = new ConfiguredNode(this, name, await freePort());
      await node.reservePorts();
      this.nodes.push(node);
    }
    await prepare(this.nodes);

    await Promise.all(this.nodes.map((node) => node.start()));
    if (this.nodes.every((node) => node.program === binary)) await levelReached(...this.nodes);
    else for (const node of this.nodes) await until(async () => (await node.status()).level > 0, 'a feature level');
    return this.nodes;
  }

  /** Kills the nodes and deletes their data. */
  async remove() {
    await Promise.all(this.nodes.map((node) => node.stop()));
    rmSync(this.directory, { recursive: true, force: true });
  }
}

class ConfiguredNode extends LocalNode {
  /** Settings that only this node has. */
  settings = {};
  /** Environment variables that only this node has. */
  environment = {};
  program = binary;

  /** @param {Nodes} group */
  constructor(group, name, meshPort) {
    super();
    this.group = group;
    this.name = name;
    this.meshPort = meshPort;
    this.data = join(group.directory, name);
  }

  /** Writes `apps.toml`, which a running node loads. It has the app of the tests, and the app `other`. */
  configure(webhooks) {
    const apps = [
      { key: KEY, secret: SECRET, webhooks, ...this.group.app },
      { key: 'other', secret: SECRET },
    ];
    const tables = apps.map((app) => ['[[apps]]', ...tomlPairs(app), ''].join('\n'));

    // The node must not read half of the file.
    mkdirSync(this.data, { recursive: true });
    writeFileSync(join(this.data, 'new.toml'), tables.join('\n'), { mode: 0o600 });
    renameSync(join(this.data, 'new.toml'), join(this.data, 'apps.toml'));
  }

  async start(webhooks) {
    await this.spawn(webhooks).ready(this.admin);
  }

  /** Starts the process, and does not wait until it serves. */
  spawn(webhooks = this.group.webhooks) {
    this.configure(webhooks);

    const { nodes, directory } = this.group;
    const settings = {
      node: this.name,
      listen: new URL(this.url).host,
      ...DEFAULT_SETTINGS,
      ...(nodes.length > 1 && meshSettings(this, nodes, join(directory, 'certs'))),
      ...this.group.settings,
      ...this.settings,
    };
    const env = { ...process.env, SSL_CERT_FILE: undefined, ...this.environment };
    return this.launch(this.program, [...this.#flags(), ...setFlags(settings)], { env });
  }

  #flags() {
    return ['--admin-listen', new URL(this.admin).host, '--data', this.data, ...this.group.flags];
  }

  stop(signal = 'SIGKILL') {
    return this.end(signal);
  }

  /** Runs a command of the program for this node. The promise has the process as `child`. */
  command(...words) {
    let child;
    const result = new Promise((resolve) => {
      child = execFile(this.program, [...this.#flags(), ...words], { maxBuffer: MAX_OUTPUT_BYTES }, (error, out, err) =>
        resolve({ code: error?.code ?? 0, text: out + err }),
      );
    });
    return Object.assign(result, { child });
  }

  async token(userId) {
    return (await this.api('user/getToken', { userId, name: userId })).token;
  }

  /** Sends a text through the server API, and returns its id. */
  async publish(fromUserId, toUserId, content) {
    const { messageUIDs } = await publishText(this, 'private', fromUserId, toUserId, content);
    return messageUIDs[0].messageUID;
  }
}
