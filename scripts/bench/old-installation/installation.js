/** A node with a filled store. */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, readdirSync, statSync, statfsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { postgres } from '../../../tests/services/support/postgres.js';
import { DERIVED, flipBit, largestTable } from '../../../tests/services/support/tables.js';
import { metric } from '../../../tests/support/admin.js';
import { createNode, idle, lowerPriority } from '../support/api-load.js';

export const APP = 'a';
export const NODE = 'old';
/** The store and the search index, with some room. */
const BYTES_PER_MESSAGE = 500;
const RESERVE = 3e9;
/** With the 64 MB of the tests, PostgreSQL would write checkpoints all the time. */
const LARGE_WAL = '--max_wal_size=4GB';

/** @param {string} directory @returns {number} the size of its files in bytes */
function sizeOf(directory) {
  if (!existsSync(directory)) return 0;
  const paths = readdirSync(directory, { recursive: true }).map((name) => join(directory, `${name}`));
  return paths.reduce((sum, path) => sum + (statSync(path, { throwIfNoEntry: false })?.blocks ?? 0) * 512, 0);
}

/** Waits until a node serves users. @param {{admin: string}} node */
export async function ready(node) {
  while (!(await fetch(`${node.admin}/readyz`)).ok) await sleep(20);
}

export class Installation {
  node;
  /** @type {(() => Promise<void>)[]} */
  #cleanups = [];
  #settings;
  #seed = 1;

  /** @param {{messages: number, users: number, directory?: string, postgres: boolean, baseline?: string}} settings */
  constructor(settings) {
    this.#settings = settings;
    this.node = createNode(settings.baseline);
    const name = `${settings.messages}${settings.baseline ? '-baseline' : ''}`;
    if (settings.directory && !settings.postgres) this.node.data = resolve(settings.directory, name);
    // The benchmark starts each job itself.
    const off = ['STORE_SCRUB', 'RETENTION_PURGE', 'LIMITS_READ_TIME'].map((name) => [`HONGYAN_${name}`, '0']);
    Object.assign(this.node.environment, Object.fromEntries(off), { HONGYAN_NODE: NODE });
    // An error in a session does not reach `remove`.
    process.on('exit', () => this.node.process?.kill('SIGKILL'));
  }

  /** @param {number} below @returns {number} the same numbers for each size */
  random(below) {
    this.#seed = (this.#seed * 48_271) % 2_147_483_647;
    return this.#seed % below;
  }

  /** @param {number} count @returns {string[]} different users */
  pickUsers(count) {
    const users = new Set();
    while (users.size < Math.min(count, this.#settings.users)) users.add(`u${this.random(this.#settings.users)}`);
    return [...users];
  }

  /** @returns {number} the free space of the disk in bytes */
  freeSpace() {
    const { bavail, bsize } = statfsSync(this.node.data);
    return bavail * bsize;
  }

  /** @returns {number} the bytes that the node has written to the disk */
  written() {
    return Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${this.node.process.pid}/io`, 'utf8'))?.[1]);
  }

  /** @param {string[]} words */
  command(...words) {
    const { binary, data, admin, environment } = this.node;
    const flags = ['--data', data, '--admin-listen', new URL(admin).host];
    return promisify(execFile)(binary, [...flags, ...words], { env: environment, maxBuffer: 1 << 30 });
  }

  /** Fills the store, and lets the node index it. @returns {Promise<Record<string, number>>} */
  async fill() {
    const { node } = this;
    const { messages, users } = this.#settings;
    mkdirSync(node.data, { recursive: true, mode: 0o700 });
    const lacking = messages * BYTES_PER_MESSAGE + RESERVE - sizeOf(node.data) - this.freeSpace();
    if (lacking > 0) throw new Error(`${node.data} needs ${(lacking / 1e9).toFixed(1)} GB more free space`);

    if (this.#settings.postgres)
      node.environment.HONGYAN_STORE_URL = await postgres(
        { after: (cleanup) => this.#cleanups.push(cleanup) },
        LARGE_WAL,
      );
    const url = node.environment.HONGYAN_STORE_URL;
    const flags = ['--node', NODE, '--app', APP, '--messages', `${messages}`, '--users', `${users}`];
    const began = performance.now();
    const filler = spawn(`${node.binary}-fill`, [...(url ? ['--url', url] : ['--data', node.data]), ...flags], {
      stdio: 'inherit',
    });
    const [code] = await once(filler, 'exit');
    if (code !== 0) throw new Error('the store was not filled');
    const filled = performance.now();

    await node.start();
    await idle(node);
    while ((await metric(node, 'hongyan_search_unindexed_items')) > 1024) await sleep(1000);
    return {
      seconds: (filled - began) / 1000,
      'seconds for the search index and the erasures': (performance.now() - filled) / 1000,
      'store, GB': (await metric(node, 'hongyan_store_size_bytes')) / 1e9,
      'search index, GB': (await metric(node, 'hongyan_search_index_bytes')) / 1e9,
    };
  }

  /** @param {Record<string, string>} [variables] for this start only @returns {Promise<number>} the seconds until it serves */
  async restart(variables = {}) {
    const { node } = this;
    await node.end('SIGTERM');
    const usual = node.environment;
    node.environment = { ...usual, ...variables };
    const began = performance.now();
    await node.start().finally(() => (node.environment = usual));
    await ready(node);
    const seconds = (performance.now() - began) / 1000;
    lowerPriority(node.process.pid);
    return seconds;
  }

  /** Damages a table of the histories, and derives it from the log again. @returns {Promise<number>} the seconds */
  async deriveTables() {
    await this.node.end('SIGTERM');
    flipBit(largestTable(this.node.data, DERIVED.history));
    const began = performance.now();
    const { stdout } = await this.command('repair');
    if (!stdout.includes('lost: nothing')) throw new Error(stdout);
    return (performance.now() - began) / 1000;
  }

  async remove() {
    await this.node.remove();
    for (const cleanup of this.#cleanups) await cleanup();
  }
}
