/**
 * Starts and stops the process of a node. All JavaScript tests do so through this class; its subclasses only choose the
 * settings.
 */

import assert from 'node:assert/strict';
import { execFile, execFileSync, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { clearTimeout, setTimeout } from 'node:timers';
import { until } from './wait.js';

/** The program under test. */
export const binary = resolve(
  process.env.TEST_HONGYAN ?? process.env.HONGYAN_BIN ?? join(import.meta.dirname, '../../target/debug/hongyan'),
);

/**
 * A value for `sessions.hello_timeout`, after which a node closes an idle connection. On a busy machine, `fetch` can
 * use one again just when the default has passed.
 */
export const KEEP_ALIVE = 300;

/** The flags for settings such as `{ 'mesh.listen': … }`. */
export const setFlags = (settings) => Object.entries(settings).flatMap(([key, value]) => ['--set', `${key}=${value}`]);

/**
 * Runs a command of the program under test. `text` is its output, followed by its errors.
 *
 * @param {string[]} words
 * @param {NodeJS.ProcessEnv} env
 * @returns {Promise<{code: number | string, out: string, err: string, text: string}>}
 */
export function runCommand(words, env) {
  return new Promise((done) => {
    execFile(binary, words, { env }, (error, out, err) =>
      done({ code: error ? (error.code ?? `${error.signal}`) : 0, out, err, text: out + err }),
    );
  });
}

/** Creates an authority, and a certificate for each node. */
export function issueCertificates(program, directory, names) {
  const certs = (...words) =>
    execFileSync(program, ['certs', ...words, '--dir', directory], { env: {}, stdio: 'pipe' });
  certs('init');
  for (const name of names) certs('issue', '--node', name);
}

/** The settings that link a node with the others of `nodes`. Each has a `meshPort`. */
export function meshSettings(node, nodes, certs) {
  const seeds = nodes.filter((other) => other !== node).map(({ meshPort }) => `127.0.0.1:${meshPort}`);
  return { 'mesh.listen': `127.0.0.1:${node.meshPort}`, 'mesh.seeds': seeds.join(','), 'mesh.certs': certs };
}

/**
 * How long output may still arrive after a process has ended, in milliseconds. Its children can keep the pipes open.
 */
const LAST_OUTPUT = 5000;

/** The exit code of a process, once all its output has arrived. The event `exit` can come before the last lines. */
export function exitOf(child) {
  return new Promise((done) => {
    child.once('close', done);
    child.once('exit', (code) => {
      const timer = setTimeout(done, LAST_OUTPUT, code);
      child.once('close', () => clearTimeout(timer));
    });
  });
}

export class NodeProcess {
  /** What it has printed, in all of its runs. */
  output = '';
  /** Where the output of the current run begins. */
  #runBegins = 0;
  /** @type {import('node:child_process').ChildProcess | undefined} */
  process;
  /** The exit code of the current run, or null after a signal. @type {Promise<number | null>} */
  ended = Promise.resolve(null);

  /** Starts the process. `options` are those of `spawn`. */
  launch(program, words, options = {}) {
    assert.ok(
      program !== binary || existsSync(binary),
      `${binary} not found. Run cargo build, or set TEST_HONGYAN to its path`,
    );
    this.#runBegins = this.output.length;
    this.process = spawn(program, words, options);
    this.ended = exitOf(this.process);
    for (const stream of [this.process.stdout, this.process.stderr])
      stream.setEncoding('utf8').on('data', (text) => (this.output += text));
    return this;
  }

  /** What the current run has printed. */
  get log() {
    return this.output.slice(this.#runBegins);
  }

  get running() {
    return this.process?.exitCode === null && this.process.signalCode === null;
  }

  /** Waits for a sign of the start, and returns it. Fails with the log if the process ends or takes too long. */
  async started(find) {
    let sign;
    const hasStartedOrEnded = async () => !this.running || (sign = await find());
    await until(hasStartedOrEnded, 'the node has started').catch((error) =>
      assert.fail(`${error.message}\n${this.log}`),
    );
    if (this.running) return sign;

    const code = await this.ended;
    assert.fail(`the node has ended with the exit code ${code}:\n${this.log}`);
  }

  /** Waits until it has printed its address for clients, and returns the URL. */
  async listening() {
    return `http://${await this.started(() => /127\.0\.0\.1:[1-9]\d*/.exec(this.log)?.[0])}`;
  }

  /** Waits until it serves users. `admin` is the URL of its admin address. */
  ready(admin) {
    return this.started(async () => (await fetch(`${admin}/readyz`).catch(() => null))?.ok);
  }

  /** Sends a signal if the process runs, and returns `ended`. */
  end(signal) {
    this.process?.kill(signal);
    return this.ended;
  }

  kill() {
    return this.end('SIGKILL');
  }

  drain() {
    return this.end('SIGTERM');
  }
}
