/** Three real nodes on loopback, with embedded stores or with one PostgreSQL database. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { postgres } from '../../services/support/postgres.js';
import { LEVEL } from '../../support/admin.js';
import { issueCertificates } from '../../support/node-process.js';
import { UdpProxy } from '../../support/udp-proxy.js';
import { ifLate, until } from '../../support/wait.js';
import { call } from '../clients/http.js';
import { Node, appTable } from './node.js';
import { Receivers } from './receivers.js';

const NAMES = ['east', 'west', 'north'];

export class Cluster {
  directory = mkdtempSync(join(tmpdir(), 'hongyan-generated-'));
  /** @type {Node[]} */
  nodes = [];
  links = new UdpProxy();
  receivers = new Receivers();
  /** The URL of the database, if there is one. */
  database;
  #stopDatabase;
  #barriers = 0;

  constructor(options) {
    this.options = options;
  }

  /** Starts the processes. `hooks` says which webhooks the app has. */
  async start(hooks, policy) {
    const certs = join(this.directory, 'certs');
    issueCertificates(this.options.program, certs, NAMES);
    for (const name of NAMES) this.nodes.push(await Node.create(name, this.directory, this.options));
    await this.receivers.start();
    await this.links.start(this.nodes);
    if (this.options.postgres) this.database = await postgres({ after: (stop) => (this.#stopDatabase = stop) });
    for (const node of this.nodes) {
      const settings = {
        // In a trusted app, this setting would make `group/prepare` fail.
        'groups.client_join': policy.isPublic,
        'files.deletion_delay': 0,
        ...this.links.settingsOf(node),
        'mesh.certs': certs,
        'push.gateway_url': this.receivers.url,
        'store.url': this.database ?? '',
      };
      node.configure(settings, appTable(this.receivers.webhooks(hooks), policy));
      node.start();
    }
  }

  get running() {
    return this.nodes.filter((node) => node.state !== 'down');
  }

  get healthy() {
    return this.nodes.filter((node) => node.state === 'healthy');
  }

  get isHealthy() {
    return this.healthy.length === this.nodes.length;
  }

  /** Waits until all nodes are ready and linked. Returns a node that is not. */
  async awaitReady() {
    const isReady = async (node) =>
      (await node.readiness()) === 200 &&
      (await node.linked()) === NAMES.length - 1 &&
      (await node.status())?.level >= LEVEL;
    for (const node of this.nodes) {
      const isInTime = await until(() => !node.running || isReady(node)).catch(ifLate(false));
      if (!isInTime || !node.running) return node;
    }
    return undefined;
  }

  /**
   * Waits until the healthy nodes have all that `author` has accepted. Returns a node that has not.
   *
   * A node stores a message only after the author's earlier items and facts, so one more message proves this.
   */
  async barrier(author) {
    const [reader, content] = [`barrier-${++this.#barriers}`, '{}'];
    const message = { fromUserId: 'barrier', toUserId: reader, objectName: 'Test:Barrier', content };
    const query = { userId: reader, targetId: 'barrier', startTime: Date.now() + 60_000, endTime: 0 };

    const isSent = async () => (await call(author, 'message/private/publish', message)).isOk;
    if (!(await until(isSent).catch(ifLate(false)))) return author;

    for (const node of this.healthy.filter((other) => other !== author)) {
      const isStored = async () => (await call(node, 'v3/message/private/query', query)).body?.data?.length;
      if (!(await until(isStored).catch(ifLate(false)))) return node;
    }
    return undefined;
  }

  async remove() {
    await Promise.all(this.nodes.map((node) => node.stop()));
    await this.links.stop();
    await this.#stopDatabase?.();
    this.receivers.stop();
    for (const node of this.nodes) node.disk.release();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
