/** The process of one node, its configuration and its commands. */

import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NodeProcess } from '../../support/node-process.js';
import { freePort } from '../../support/ports.js';
import { DEADLINE } from '../../support/wait.js';
import { APP, SITE, http } from '../clients/http.js';
import { Disk } from './disk.js';

export const RESERVE_MIB = 256;
export const QUOTA_MIB = 2;
/** Rates are off, because the test is faster than a person. Limits on sizes have their defaults. */
const SETTINGS = {
  'limits.sends_per_second': 0,
  'limits.frames_per_second': 0,
  'limits.bytes_per_second': 0,
  'limits.read_time': 0,
  'limits.sessions_per_user': 1000,
  'sessions.drain_timeout': 2,
  'groups.room_rate': 100_000,
  'groups.user_search': true,
  'groups.sample': false,
  'api.timezone': 0,
  'push.delay': 0.2,
  'store.cache_size': 8,
  'store.reserve': RESERVE_MIB,
  'files.reserve': 16,
  'files.user_quota': QUOTA_MIB,
};

/** The app's setting `contacts`. */
export const CONTACTS = {
  enabled: 'on',
  directory: 'on',
  visibility: 'friends',
  profile_keys: ['motto'],
  friend_keys: ['note'],
  group_keys: ['topic'],
};

const toml = (settings) => Object.entries(settings).map(([key, value]) => `${key} = ${JSON.stringify(value)}`);

/** The table of the app in a configuration file. */
export function appTable(webhooks, policy, friendsOnly = false) {
  const app = toml({ key: APP.key, secret: APP.secret, ...policy.settings });
  const tables = { webhooks, profile: { name: true }, contacts: { ...CONTACTS, friends_only: friendsOnly } };
  return [
    '[[apps]]',
    ...app,
    ...Object.entries(tables).map(([name, table]) => `${name} = { ${toml(table).join(', ')} }`),
    '',
  ].join('\n');
}

export class Node extends NodeProcess {
  /** What a failure has done to it: `healthy`, `down`, `cut` or `full`. */
  state = 'healthy';
  /** How often its process has started. */
  starts = 0;
  #settings = {};
  #app;

  static async create(name, directory, { program, failures }) {
    const ports = {
      clients: await freePort(),
      admin: await freePort(),
    };
    return Object.assign(new Node(), {
      name,
      program,
      ports,
      meshPort: await freePort(),
      url: `http://127.0.0.1:${ports.clients}`,
      admin: `http://127.0.0.1:${ports.admin}`,
      configuration: join(directory, `${name}.toml`),
      disk: new Disk(
        join(directory, name),
        failures.some((failure) => failure.startsWith('fill the disk')),
      ),
    });
  }

  get data() {
    return this.disk.path;
  }

  /** Adds settings for the next start. `app` is the result of `appTable`. */
  configure(settings, app = this.#app) {
    Object.assign(this.#settings, settings);
    this.#app = app;
    const own = {
      node: this.name,
      data: this.disk.path,
      listen: `127.0.0.1:${this.ports.clients}`,
      admin_listen: `127.0.0.1:${this.ports.admin}`,
      'mesh.listen': `127.0.0.1:${this.meshPort}`,
    };
    const site = ['[[apps]]', ...toml({ ...SITE, policy: 'public' }), ''];
    const lines = [...toml({ ...own, ...SETTINGS, ...this.#settings }), app, ...site];
    writeFileSync(this.configuration, lines.join('\n'), { mode: 0o600 });
  }

  start() {
    this.starts += 1;
    // Without an environment, the node uses no proxy and no settings of the machine.
    this.launch(this.program, ['--config', this.configuration, 'serve'], { env: {} });
  }

  stop(signal = 'SIGKILL') {
    return this.end(signal);
  }

  /** Runs a command of the program. Returns its exit code and its output. */
  command(...words) {
    // A purge of a database takes more than a minute.
    const options = { env: {}, timeout: 2 * DEADLINE, maxBuffer: 1 << 30 };
    return new Promise((resolve) => {
      execFile(this.program, ['--config', this.configuration, ...words], options, (error, out, err) => {
        resolve({ code: error ? (error.code ?? error.signal) : 0, text: out + err });
      });
    });
  }

  /** The HTTP status of `/readyz`. */
  async readiness() {
    return (await http(this, 'GET', `${this.admin}/readyz`)).status;
  }

  /** The JSON of `/status`, or `undefined`. */
  async status() {
    return (await http(this, 'GET', `${this.admin}/status`)).json;
  }

  /** The value of a metric without labels, or `NaN`. */
  async metric(name) {
    const { bytes } = await http(this, 'GET', `${this.admin}/metrics`);
    return Number(new RegExp(`^${name} (.+)$`, 'm').exec(`${bytes}`)?.[1]);
  }

  /** The number of other nodes with which it has a link. */
  async linked() {
    return (await this.status())?.nodes.filter((peer) => peer.link === 'up').length;
  }

  /** The largest resident memory of the process so far, in MiB. Only Linux tells it. */
  get peakMib() {
    if (process.platform !== 'linux' || !this.running) return undefined;
    return /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${this.process.pid}/status`, 'utf8'))?.[1] >> 10;
  }

  /** The end of its log. */
  get lastWords() {
    return `${this.running ? 'it runs' : 'it has ended'}. Its log ends with\n${this.output.trimEnd().split('\n').slice(-8).join('\n')}`;
  }

  toString() {
    return this.state === 'healthy' ? this.name : `${this.name} (${this.state})`;
  }
}
