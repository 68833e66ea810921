// @ts-check
/** Starts the processes of generator.js, and calls them. */

import { fork } from 'node:child_process';
import { Devices } from './devices.js';
import { NODES } from './population.js';

/** With a large young generation, few objects outlive it. Further threads of the garbage collector would only take the cores of the nodes. */
const FLAGS = [
  '--min-semi-space-size=32',
  '--max-semi-space-size=32',
  '--initial-old-space-size=1024',
  '--no-parallel-scavenge',
];

/** A process with the clients `first` to `end` − 1, which begin at the node `home`. */
export class GeneratorProcess {
  #child;
  #devices;
  /** @type {{resolve: (result: any) => void, reject: (error: Error) => void} | undefined} */
  #call;

  /** @param {import('./generator.js').Plan} plan @param {number} home */
  constructor(plan, home) {
    this.home = home;
    this.first = Math.ceil((plan.index * plan.sessions) / plan.generators);
    this.end = Math.ceil(((plan.index + 1) * plan.sessions) / plan.generators);
    this.#devices = plan.devices ? new Devices(plan.devices, plan) : undefined;
    this.#child =
      this.#devices?.child ??
      fork(new URL('generator.js', import.meta.url), [JSON.stringify(plan)], {
        serialization: 'advanced',
        execArgv: FLAGS,
      });
    this.pid = this.#child.pid ?? 0;
    this.#child.on('message', (/** @type {{result: any}} */ { result }) => this.#call?.resolve(result));
    this.#child.on('exit', (code) => this.#call?.reject(new Error(`a generator has exited with code ${code}`)));
  }

  /** @param {keyof import('./generator.js').Generator} method @param {any} [argument] @returns {Promise<any>} */
  call(method, argument) {
    if (this.#devices) return this.#devices[method](/** @type {never} */ (argument));
    return new Promise((resolve, reject) => {
      this.#call = { resolve, reject };
      this.#child.send([method, argument]);
    });
  }

  stop() {
    this.#child.kill();
  }
}

/**
 * Each generator has the clients of one node only. The handshakes of those who reconnect therefore do not block the event loops of the others.
 *
 * @param {Pick<import('./generator.js').Plan, 'sessions' | 'connecting' | 'urls' | 'seconds' | 'devices'>} common
 * @param {number} perGenerator maximum number of sessions per generator process
 */
export function startGenerators(common, perGenerator) {
  const perNode = Math.ceil(common.sessions / NODES / perGenerator);
  const generators = perNode * NODES;
  return Array.from({ length: generators }, (_, index) => {
    const home = Math.floor(index / perNode);
    return new GeneratorProcess({ ...common, index, generators, url: common.urls[home] }, home);
  });
}
