/**
 * Starts a cluster of real nodes on this machine.
 */

import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from './clients.js';
import { freePort } from './ports.js';
import { callApi, environment, login } from './real-node.js';

export { freePort };

export class Cluster {
  directory = mkdtempSync(join(tmpdir(), 'hongyan-cluster-'));
  /** @type {Map<string, ClusterNode>} */
  nodes = new Map();
  /** Environment variables for all nodes. */
  settings = {};

  /** @param {string} binary @param {string[]} names */
  constructor(binary, names) {
    this.binary = binary;
    this.names = names;
  }

  /** Creates the certificates and starts all nodes. */
  async start() {
    this.#run('certs', 'init', '--dir', join(this.directory, 'certs'));
    for (const name of this.names) {
      this.#run('certs', 'issue', '--node', name, '--dir', join(this.directory, 'certs'));
      this.nodes.set(name, new ClusterNode(this, name, await freePort(), await freePort(), await freePort()));
    }
    await Promise.all([...this.nodes.values()].map((node) => node.start()));
    await this.settled();
  }

  /** Waits until all running nodes list each other. */
  settled() {
    const running = [...this.nodes.values()].filter((node) => node.running);
    const seen = async (node) => (await (await fetch(`${node.url}/v1/nodes`)).json()).nodes.length;
    const all = async () => (await Promise.all(running.map(seen))).every((count) => count === running.length);
    return until(() => all().catch(() => false), 'all nodes list each other', 15_000);
  }

  async stop() {
    await Promise.all([...this.nodes.values()].map((node) => node.kill()));
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** @param {string[]} args */
  #run(...args) {
    const { status, stderr } = spawnSync(this.binary, args, { encoding: 'utf8', env: environment });
    assert.equal(status, 0, stderr);
  }
}

class ClusterNode {
  running = false;
  output = '';

  constructor(cluster, name, port, adminPort, meshPort) {
    Object.assign(this, { cluster, name, port, adminPort, meshPort, url: `http://127.0.0.1:${port}`, admin: `http://127.0.0.1:${adminPort}` });
  }

  async start(...more) {
    const { directory, nodes, binary } = this.cluster;
    mkdirSync(join(directory, this.name), { recursive: true });
    const seeds = [...nodes.values()].filter((node) => node !== this).map((node) => `127.0.0.1:${node.meshPort}`);
    const set = {
      node: this.name,
      region: this.name,
      'mesh.listen': `127.0.0.1:${this.meshPort}`,
      'mesh.seeds': seeds.join(','),
      'mesh.certs': join(directory, 'certs'),
      'mesh.public_url': this.url,
    };
    const args = ['--listen', `127.0.0.1:${this.port}`, '--admin-listen', `127.0.0.1:${this.adminPort}`, '--data', join(directory, this.name), '--dev-login=true'];
    for (const [key, value] of Object.entries(set)) args.push('--set', `${key}=${value}`);
    this.process = spawn(binary, [...args, ...more], { stdio: ['ignore', 'pipe', 'pipe'], env: { ...environment, ...this.cluster.settings } });
    this.running = true;
    for (const stream of [this.process.stdout, this.process.stderr]) stream.on('data', (chunk) => (this.output += chunk));
    const ready = async () => this.process.exitCode !== null || (await fetch(`${this.admin}/readyz`).catch(() => null))?.ok;
    await until(ready, `${this.name} is ready`, 15_000);
    assert.equal(this.process.exitCode, null, this.output);
  }

  /** @param {NodeJS.Signals} signal @returns {Promise<number | null>} its exit code */
  #end(signal) {
    if (!this.running) return Promise.resolve(null);
    this.running = false;
    return new Promise((resolve) => {
      this.process.once('exit', (code) => resolve(code));
      this.process.kill(signal);
    });
  }

  kill() {
    return this.#end('SIGKILL');
  }

  drain() {
    return this.#end('SIGTERM');
  }

  token(name) {
    return login(this.url, name);
  }

  api(path, fields) {
    return callApi(this.url, path, fields);
  }
}
