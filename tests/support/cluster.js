/** A cluster of real nodes on loopback. Each is a region of its own, and lets everybody log in by name. */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { issueCertificates, meshSettings, runCommand, setFlags } from './node-process.js';
import { freePort } from './ports.js';
import { LocalNode, environment } from './real-node.js';
import { until } from './wait.js';

export class Cluster {
  directory = mkdtempSync(join(tmpdir(), 'hongyan-cluster-'));
  /** The nodes by their names. @type {Map<string, ClusterNode>} */
  nodes = new Map();
  /** Environment variables for all nodes. A node gets them when it starts. */
  settings = {};
  #certs = join(this.directory, 'certs');

  /**
   * @param {string} binary
   * @param {string[]} names
   */
  constructor(binary, names) {
    this.binary = binary;
    this.names = names;
  }

  /** Creates and starts all nodes, and waits until they are linked. */
  async start() {
    await this.create();
    await Promise.all([...this.nodes.values()].map((node) => node.start()));
    await this.linked();
  }

  /** The first step of `start`: gives each node its certificate and its ports. */
  async create() {
    issueCertificates(this.binary, this.#certs, this.names);
    for (const name of this.names) {
      const node = new ClusterNode(this, name, await freePort());
      await node.reservePorts();
      this.nodes.set(name, node);
    }
  }

  /** The settings that link a node with the others. */
  linkSettings(node) {
    return meshSettings(node, [...this.nodes.values()], this.#certs);
  }

  /** Waits until all running nodes list each other. */
  linked() {
    const running = [...this.nodes.values()].filter((node) => node.running);
    const isLinked = async () => {
      const counts = await Promise.all(running.map(countListedNodes));
      return counts.every((count) => count === running.length);
    };
    return until(() => isLinked().catch(() => false), 'all nodes list each other');
  }

  /** Kills the nodes and deletes their data. */
  async stop() {
    await Promise.all([...this.nodes.values()].map((node) => node.kill()));
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** How many nodes a node offers to its clients, including itself. */
export async function countListedNodes(node) {
  const response = await fetch(`${node.url}/v1/nodes`);
  return (await response.json()).nodes.length;
}

class ClusterNode extends LocalNode {
  constructor(cluster, name, meshPort) {
    super();
    this.cluster = cluster;
    this.name = name;
    this.meshPort = meshPort;
    this.data = join(cluster.directory, name);
  }

  /** Starts or restarts the node, and waits until it serves users. */
  async start(...moreFlags) {
    const { cluster, name } = this;
    const settings = { node: name, region: name, ...cluster.linkSettings(this), 'mesh.public_url': this.url };
    const flags = [...this.listenFlags, '--data', this.data, '--dev-login=true', ...setFlags(settings), ...moreFlags];

    mkdirSync(this.data, { recursive: true });
    this.launch(cluster.binary, flags, { env: { ...environment, ...cluster.settings } });
    await this.ready(this.admin);
  }

  /** Runs a command for this node. @param {...string} words */
  command(...words) {
    return runCommand([...words, '--data', this.data, '--admin-listen', new URL(this.admin).host], environment);
  }
}
