/**
 * Starts a cluster of real nodes on this machine.
 */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { NodeProcess, issueCertificates, meshSettings, setFlags } from '../../../../tests/support/node-process.js';
import { freePort } from '../../../../tests/support/ports.js';
import { until } from '../../../../tests/support/wait.js';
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
    issueCertificates(this.binary, join(this.directory, 'certs'), this.names);
    for (const name of this.names) {
      this.nodes.set(name, new ClusterNode(this, name, await freePort(), await freePort(), await freePort()));
    }
    await Promise.all([...this.nodes.values()].map((node) => node.start()));
    await this.linked();
  }

  /** Waits until all running nodes list each other. */
  linked() {
    const running = [...this.nodes.values()].filter((node) => node.running);
    const seen = async (node) => (await (await fetch(`${node.url}/v1/nodes`)).json()).nodes.length;
    const all = async () => (await Promise.all(running.map(seen))).every((count) => count === running.length);
    return until(() => all().catch(() => false), 'all nodes list each other');
  }

  async stop() {
    await Promise.all([...this.nodes.values()].map((node) => node.kill()));
    rmSync(this.directory, { recursive: true, force: true });
  }
}

class ClusterNode extends NodeProcess {
  constructor(cluster, name, port, adminPort, meshPort) {
    super();
    Object.assign(this, { cluster, name, port, adminPort, meshPort, url: `http://127.0.0.1:${port}`, admin: `http://127.0.0.1:${adminPort}` });
    this.data = join(cluster.directory, name);
  }

  async start(...more) {
    const { directory, nodes, binary } = this.cluster;
    mkdirSync(this.data, { recursive: true });
    const set = { node: this.name, region: this.name, ...meshSettings(this, [...nodes.values()], join(directory, 'certs')), 'mesh.public_url': this.url };
    const args = ['--listen', `127.0.0.1:${this.port}`, '--admin-listen', `127.0.0.1:${this.adminPort}`, '--data', this.data, '--dev-login=true'];
    await this.launch(binary, [...args, ...setFlags(set), ...more], { env: { ...environment, ...this.cluster.settings } }).ready(this.admin);
  }

  token(name) {
    return login(this.url, name);
  }

  api(path, fields) {
    return callApi(this.url, path, fields);
  }
}
