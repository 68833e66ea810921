/** The CPU time of a node, from `/proc`. */

import { readFileSync, readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { DEADLINE } from '../../../tests/support/wait.js';

const TICK_MS = 10;
/** A node is quiet if it uses less than `QUIET_CPU_MS` in `QUIET_MS`. */
const QUIET_MS = 10;
const QUIET_CPU_MS = 0.2;

/**
 * Both figures are in ms. `exact` lacks the threads that began and ended between two readings. `coarse` has all, but
 * each of its two parts is rounded down to a tick.
 *
 * @typedef {{ exact: number, coarse: number }} Reading
 */

/** @param {string} path @returns {string | undefined} nothing if the thread or process has ended */
function readProc(path) {
  try {
    return readFileSync(`/proc/${path}`, 'utf8');
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes(/** @type {NodeJS.ErrnoException} */ (error).code ?? '')) return undefined;
    throw error;
  }
}

/** @param {string} path of a `stat` file @returns {string[] | undefined} its fields, from the state on */
const statFields = (path) => readProc(path)?.split(') ')[1].split(' ');

/** @param {Map<string, number>} times */
const sum = (times) => times.values().reduce((total, ms) => total + ms, 0);

/** Its total includes the earlier processes of a node that has restarted. */
export class CpuMeter {
  /** The latest time of each thread and process that it has seen. @type {Map<string, number>} */
  #threads = new Map();
  /** @type {Map<string, number>} */
  #processes = new Map();
  #node;

  /** @param {import('../../../tests/support/node-process.js').NodeProcess} node */
  constructor(node) {
    this.#node = node;
  }

  /** @returns {string[]} the directories of the node's threads, below `/proc` */
  #tasks() {
    const pid = this.#node.process?.pid;
    return this.#node.running ? readdirSync(`/proc/${pid}/task`).map((thread) => `${pid}/task/${thread}`) : [];
  }

  /** @returns {Reading} */
  read() {
    for (const task of this.#tasks()) {
      const nanoseconds = readProc(`${task}/schedstat`)?.split(' ')[0];
      if (nanoseconds) this.#threads.set(task, Number(nanoseconds) / 1e6);
    }

    const pid = String(this.#node.process?.pid);
    const [user, system] = statFields(`${pid}/stat`)?.slice(11, 13) ?? [];
    if (user) this.#processes.set(pid, (Number(user) + Number(system)) * TICK_MS);

    return { exact: sum(this.#threads), coarse: sum(this.#processes) };
  }

  /** @param {Reading} before @returns {number} the ms that the node has used since */
  since(before) {
    const now = this.read();
    return Math.max(now.exact - before.exact, now.coarse - before.coarse - 2 * TICK_MS);
  }

  /** Waits until the node uses hardly any CPU time, and no thread waits for a core or the disk. */
  async quiet() {
    const isWaiting = (/** @type {string} */ task) => ['R', 'D'].includes(statFields(`${task}/stat`)?.[0] ?? '');
    const began = performance.now();

    while (performance.now() - began < DEADLINE) {
      const before = this.read();
      await sleep(QUIET_MS);
      if (!this.#tasks().some(isWaiting) && this.since(before) < QUIET_CPU_MS) return;
    }
    throw new Error(`the node is still busy after ${DEADLINE / 1000} s`);
  }
}
