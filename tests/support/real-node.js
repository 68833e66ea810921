/** Real nodes on loopback that get their settings from the environment, and let everybody log in by name. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { metric, statusOf } from './admin.js';
import { KEEP_ALIVE, NodeProcess } from './node-process.js';
import { freePort } from './ports.js';
import { KEY, SECRET, callApi } from './server-api.js';

/** The environment of a node, with the app for which server-api.js signs. */
export const environment = {
  ...process.env,
  // This variable is for the tests. A node would take it for a setting.
  HONGYAN_BIN: undefined,
  // Each start would parse all authorities of this machine.
  SSL_CERT_FILE: undefined,
  HONGYAN_APPS: `${KEY}:${SECRET}`,
  HONGYAN_SESSIONS_HELLO_TIMEOUT: String(KEEP_ALIVE),
};

/**
 * Logs in at a node that has `--dev-login`.
 *
 * @param {string} url
 * @param {string} name
 * @returns {Promise<string>} a token of this user
 */
export async function login(url, name) {
  const response = await fetch(`${url}/v1/dev/login`, { method: 'POST', body: JSON.stringify({ name }) });
  return (await response.json()).token;
}

/** What a test asks of a node on loopback. Its subclasses start the process. */
export class LocalNode extends NodeProcess {
  /** The URL of its address for clients. */
  url = '';
  /** The URL of its admin address. */
  admin = '';

  /** Chooses its ports, unless it has some. They stay the same after a restart. */
  async reservePorts() {
    this.url ||= `http://127.0.0.1:${await freePort()}`;
    this.admin ||= `http://127.0.0.1:${await freePort()}`;
  }

  get port() {
    return Number(new URL(this.url).port);
  }

  get adminPort() {
    return Number(new URL(this.admin).port);
  }

  /** The flags that give a node these two addresses. */
  get listenFlags() {
    return ['--listen', new URL(this.url).host, '--admin-listen', new URL(this.admin).host];
  }

  token(name) {
    return login(this.url, name);
  }

  api(path, fields) {
    return callApi(this.url, path, fields);
  }

  status() {
    return statusOf(this);
  }

  /** The value of a metric, which has to exist. */
  async metric(series) {
    const value = await metric(this, series);
    assert.ok(!Number.isNaN(value), `the node has no metric ${series}`);
    return value;
  }
}

/** A node without a cluster. */
export class RealNode extends LocalNode {
  directory = mkdtempSync(join(tmpdir(), 'hongyan-node-'));
  data = join(this.directory, 'data');

  /**
   * @param {string} binary
   * @param {Record<string, string>} [settings] environment variables
   */
  constructor(binary, settings = {}) {
    super();
    this.binary = binary;
    this.environment = { ...environment, ...settings };
  }

  async start() {
    await this.reservePorts();
    const flags = [...this.listenFlags, '--data', this.data, '--dev-login=true'];
    this.launch(this.binary, flags, { env: this.environment });
    await this.started(() => this.log.includes(new URL(this.url).host));
  }

  /** Kills the node and deletes its data. */
  async remove() {
    await this.kill();
    rmSync(this.directory, { recursive: true });
  }
}
