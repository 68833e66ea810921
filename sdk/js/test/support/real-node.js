/** Starts a real node without a cluster, and calls the server API of real nodes. */

import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KEEP_ALIVE, NodeProcess } from '../../../../tests/support/node-process.js';
import { freePort } from '../../../../tests/support/ports.js';

const KEY = 'test';
const SECRET = 'not-a-secret-but-a-test';

/** Environment of a node, with an app for `callApi`. */
export const environment = { ...process.env, HONGYAN_BIN: undefined, HONGYAN_APPS: `${KEY}:${SECRET}`, HONGYAN_SESSIONS_HELLO_TIMEOUT: String(KEEP_ALIVE) };

/** @param {string} url @param {string} name @returns {Promise<string>} a token for this user */
export async function login(url, name) {
  const response = await fetch(`${url}/v1/dev/login`, { method: 'POST', body: JSON.stringify({ name }) });
  return (await response.json()).token;
}

/** Calls the server API. @param {string} url @param {string} path @param {Record<string, string> | string[][]} fields */
export async function callApi(url, path, fields) {
  const [nonce, timestamp] = ['7', `${Math.floor(Date.now() / 1000)}`];
  const signature = createHash('sha1').update(SECRET + nonce + timestamp).digest('hex');
  const headers = {
    'App-Key': KEY,
    Nonce: nonce,
    Timestamp: timestamp,
    Signature: signature,
    'content-type': 'application/x-www-form-urlencoded',
  };
  const response = await fetch(`${url}/${path}.json`, { method: 'POST', headers, body: new URLSearchParams(fields) });
  return response.json();
}

export class RealNode extends NodeProcess {
  directory = mkdtempSync(join(tmpdir(), 'hongyan-sdk-'));
  data = join(this.directory, 'data');
  url = '';
  /** The URL of its admin address. */
  admin = '';

  /** @param {string} binary @param {Record<string, string>} [settings] environment variables */
  constructor(binary, settings = {}) {
    super();
    this.binary = binary;
    this.environment = { ...environment, ...settings };
  }

  async start() {
    this.url ||= `http://127.0.0.1:${await freePort()}`;
    this.admin ||= `http://127.0.0.1:${await freePort()}`;
    const [listen, adminListen] = [this.url, this.admin].map((url) => new URL(url).host);
    const flags = ['--listen', listen, '--admin-listen', adminListen, '--data', this.data, '--dev-login=true'];
    await this.launch(this.binary, flags, { env: this.environment }).started(() => this.log.includes(listen));
  }

  /** Kills the node and deletes its data. */
  async remove() {
    await this.kill();
    rmSync(this.directory, { recursive: true });
  }

  token(name) {
    return login(this.url, name);
  }

  api(path, fields) {
    return callApi(this.url, path, fields);
  }
}
