/**
 * Runs `hongyan` on free ports with its own data directory. The server can be killed and restarted
 * at the same address.
 */

import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KEEP_ALIVE, NodeProcess, binary } from '../../support/node-process.js';
import { freePort } from '../../support/ports.js';
import { until } from '../../support/wait.js';

export { binary, freePort };

export class Server extends NodeProcess {
  #folder = '';
  #program = binary;

  /** Environment of `hongyan`. Without the sample group, new users have no conversations. */
  env = { HONGYAN_GROUPS_SAMPLE: 'false', HONGYAN_SESSIONS_HELLO_TIMEOUT: String(KEEP_ALIVE) };

  /** @param {string[]} [flags] additional arguments of `hongyan` @param {string} [program] */
  static async start(flags = [], program = binary) {
    const server = new Server();
    server.#program = program;
    server.#folder = await mkdtemp(join(tmpdir(), 'hongyan-browser-'));
    server.flags = flags;
    server.port = await freePort();
    server.origin = `http://127.0.0.1:${server.port}`;
    await server.up();
    const apps = await readFile(join(server.#folder, 'data/apps.toml'), 'utf8');
    server.key = /^key = "(.*)"$/m.exec(apps)?.[1] ?? '';
    server.secret = /^secret = "(.*)"$/m.exec(apps)?.[1] ?? '';
    return server;
  }

  /** Starts or restarts the server with the same address and data, and waits until it is ready. */
  async up() {
    const ports = ['--listen', `127.0.0.1:${this.port}`, '--admin-listen', '127.0.0.1:0'];
    const env = { PATH: process.env.PATH, HONGYAN_LOG: process.env.HONGYAN_LOG ?? 'warn', ...this.env };
    this.launch(this.#program, [...ports, '--data', 'data', ...this.flags], { cwd: this.#folder, env });
    await this.started(() => this.log.includes('is ready'));
  }

  /** Shuts the server down with SIGTERM. */
  stop() {
    return until(this.drain(), 'the server ends');
  }

  /** Kills the server and deletes its data. */
  async remove() {
    await this.kill();
    await rm(this.#folder, { recursive: true, force: true });
  }

  /** Runs a command for this server, and returns its output. @param {...string} words */
  command(...words) {
    const flags = ['--listen', `127.0.0.1:${this.port}`, '--data', 'data'];
    return execFileSync(this.#program, [...words, ...flags], { cwd: this.#folder, env: { PATH: process.env.PATH }, encoding: 'utf8', stdio: 'pipe' }).trim();
  }

  /**
   * Sends a signed request to the server API. Throws if it fails.
   *
   * @param {string} path such as `user/getToken`
   * @param {Record<string, string>} form
   * @returns {Promise<any>} the body of the response
   */
  async api(path, form) {
    const nonce = randomBytes(8).toString('hex');
    const timestamp = String(Date.now());
    const signature = createHash('sha1').update(this.secret + nonce + timestamp).digest('hex');
    const response = await fetch(`${this.origin}/${path}.json`, {
      method: 'POST',
      headers: { 'App-Key': this.key, Nonce: nonce, Timestamp: timestamp, Signature: signature },
      body: new URLSearchParams(form),
    });
    const body = await response.json();
    if (response.status !== 200 || body.code !== 200) throw new Error(`${path}: ${response.status} ${JSON.stringify(body)}`);
    return body;
  }

  /** @param {string} user @param {string} [name] @returns {Promise<string>} */
  async token(user, name = user) {
    const { token } = await this.api('user/getToken', { userId: user, name, portraitUri: '' });
    return token;
  }
}
