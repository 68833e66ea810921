// @ts-check
/** Drives the program of `tools/rush-hour-clients`, which has the methods of generator.js. */

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { TICK } from './client.js';
import { now } from './clock.js';
import { Population, SEARCHES, TYPING, below, frames } from './population.js';

/** Requests of the set-up per millisecond. */
const SET_UP_RATE = 1;

/** @typedef {[after: number, user: number, frame: object][]} Schedule */

export class Devices {
  #plan;
  #population;
  #lines;
  /** @type {number[]} */
  #users = [];
  /** The messages of the schedule, each with its place there. @type {(import('./ledger.js').Sent & {place: number})[]} */
  #sent = [];

  /** @param {string} program @param {import('./generator.js').Plan} plan */
  constructor(program, plan) {
    this.#plan = plan;
    this.#population = new Population(plan.sessions);
    this.child = spawn(program, [JSON.stringify({ ...plan, origin: Date.now() - now() })], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.#lines = createInterface(this.child.stdout)[Symbol.asyncIterator]();
  }

  /** @param {unknown} call */
  async #call(call) {
    this.child.stdin.write(`${JSON.stringify(call)}\n`);
    const { value } = await this.#lines.next();
    if (value === undefined) throw new Error('a generator has exited');
    return JSON.parse(value);
  }

  /** Each user sends a request. @param {(user: number) => object} frame */
  async #each(frame) {
    await this.#call({ play: this.#users.map((user, n) => [n / SET_UP_RATE, user, frame(user)]) });
    while (!(await this.isSettled())) await sleep(100);
  }

  /** @param {import('./generator.js').Logins} logins */
  async visit(logins) {
    await this.connect(logins);
    await this.#each(frames.register);
    await this.#call('leave');
  }

  /** @param {import('./generator.js').Logins} logins */
  connect(logins) {
    this.#users = logins.map(([user]) => user);
    return this.#call({ connect: logins });
  }

  async register() {
    await this.#each(frames.register);
    await this.#each((user) => frames.watch(this.#population.contact(user)));
    await this.#call('records');
  }

  /** @param {number} rate messages per second. It can be set once, and then to 0 */
  async setRate(rate) {
    const { seconds, generators, index } = this.#plan;
    const anybody = () => this.#users[below(this.#users.length)];
    /** @type {Schedule} */
    const play = [];
    const sent = Array.from({ length: rate * seconds }, (_, n) => {
      const at = Math.floor((n * 1000) / rate / TICK) * TICK;
      const from = anybody();
      const message = {
        ...this.#population.conversation(from),
        number: n * generators + index,
        from,
        at,
        place: play.length,
      };
      play.push([at, from, frames.message(message)]);
      const typist = anybody();
      if (Math.random() < TYPING) play.push([at, typist, frames.typing(this.#population.contact(typist))]);
      if (Math.random() < SEARCHES) play.push([at, anybody(), frames.search()]);
      return message;
    });
    const start = await this.#call({ play });
    for (const message of sent) this.#sent.push({ ...message, at: start + message.at, id: '', answeredAt: Infinity });
  }

  /** @returns {Promise<boolean>} */
  isSettled() {
    return this.#call('isSettled');
  }

  /** @returns {Promise<import('./generator.js').Records>} */
  async records() {
    const { played, answered, ...records } = await this.#call('records');
    const sent = this.#sent.filter(({ place }) => place < played);
    for (const message of sent) [message.id, message.answeredAt] = answered[message.number] ?? ['', Infinity];
    return { ...records, sent };
  }
}
