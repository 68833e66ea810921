// @ts-check
/**
 * A process with some of the clients of one node. The main process calls the methods of `Generator`, one at a time.
 *
 * Messages follow a fixed schedule, whether earlier ones were answered or not. Their latency counts from the scheduled time, so it
 * includes the delay of the generators.
 *
 * Real devices make their handshakes at the same time, but a generator makes one after the other. With thousands of them, it would miss the SDK's
 * timeouts and begin again for ever. Only `Plan.connecting` clients therefore reconnect at a time. The others wait, and that counts towards their time.
 */

import { Client, TICK, Timers } from './client.js';
import { now } from './clock.js';
import { PRIVATE, Population, SEARCHES, TYPING, below, frames } from './population.js';

/** The share of received messages after which the user sets a read mark, and the longest time until then, ms. */
const READ_PRIVATE = 0.5;
const READ_GROUP = 0.1;
const READ_WITHIN = 3000;
/** Clients that connect or register at the same time during the set-up. */
const CONCURRENCY = 32;
/** The time limit of one such step, ms. */
const STEP_MS = 120_000;

/**
 * @typedef {object} Plan
 * @property {number} index of this generator
 * @property {number} generators their number
 * @property {number} sessions of all generators
 * @property {number} connecting largest number of clients that reconnect at the same time
 * @property {number} seconds how long the load runs
 * @property {string} [devices] the program that runs the clients instead, see devices.js
 * @property {string[]} urls of the nodes
 * @property {string} url of this generator's node
 *
 * @typedef {[user: number, token: string][]} Logins
 *
 * @typedef {object} Records what a generator has observed. Times are those of clock.js
 * @property {import('./ledger.js').Sent[]} sent
 * @property {number[]} received three numbers for each message that the SDK has passed on: its number, the user, the time
 * @property {number} transmitted messages that the nodes have sent, including those that the SDK has dropped as duplicates
 * @property {{user: number, at: number}[]} lost connections that have ended
 * @property {{user: number, at: number, url: string}[]} live sessions that have caught up
 * @property {{at: number, url: string}[]} attempts to connect
 * @property {number[]} reconnects for each round of attempts, the time from its beginning to `live` or to its failure
 * @property {number[]} delays two numbers for each tick: its time, and how late it was
 * @property {Record<string, number>} counts of other events and of errors
 */

/** @returns {Records} */
const noRecords = () => ({
  sent: [],
  received: [],
  transmitted: 0,
  lost: [],
  live: [],
  attempts: [],
  reconnects: [],
  delays: [],
  counts: {},
});

export class Generator {
  #plan;
  #population;
  #timers = new Timers();
  #records = noRecords();
  /** @type {Client[]} */
  #clients = [];
  /** Clients that have lost their connection, and are not live again. @type {Set<Client>} */
  #away = new Set();
  /** Those of them that are trying to connect, and since when. @type {Map<Client, number>} */
  #connecting = new Map();
  /** Those whose retry is due. @type {Map<Client, () => void>} */
  #queued = new Map();
  /** Steps of the set-up that wait for `live` or for an answer. @type {Map<Client, (error?: Error) => void>} */
  #waiting = new Map();
  /** Messages without an answer, by the key of their send. @type {Map<string, import('./ledger.js').Sent>} */
  #unanswered = new Map();
  #nextKey = 1;
  /** Messages per tick, and the fraction that is left from the last tick. */
  #perTick = 0;
  #due = 0;

  /** @type {import('./client.js').Observer} */
  #observer = {
    effect: (client, effect) => this.#effect(client, effect),
    due: (client, retry) => void this.#queued.set(client, retry),
    frames: (_, received) => {
      for (const frame of received)
        if (frame.t === 'msg' && !frame.m.status && frame.m.cid === undefined) this.#records.transmitted += 1;
    },
  };

  /** @param {Plan} plan */
  constructor(plan) {
    this.#plan = plan;
    this.#population = new Population(plan.sessions);
    this.#tick(Math.ceil(now() / TICK) * TICK);
  }

  /** Registers absent users for push notifications. @param {Logins} logins */
  async visit(logins) {
    await each(logins, async ([user, token]) => {
      const client = await this.#connect(user, token);
      await this.#register(client);
      client.run({ type: 'disconnect' });
    });
  }

  /** Connects the clients. @param {Logins} logins */
  async connect(logins) {
    await each(logins, async ([user, token]) => void this.#clients.push(await this.#connect(user, token)));
  }

  /** Each client registers for push notifications, and watches the presence of a contact. */
  async register() {
    await each(this.#clients, async (client) => {
      await this.#register(client);
      await this.#step(client, () => this.#request(client, frames.watch(this.#population.contact(client.user))));
    });
    this.#records = noRecords();
  }

  /** @param {number} rate messages per second of this generator */
  setRate(rate) {
    this.#perTick = (rate * TICK) / 1000;
  }

  /** Whether all clients are live, and all messages are answered. */
  isSettled() {
    return this.#away.size === 0 && this.#unanswered.size === 0;
  }

  /** @returns {Records} */
  records() {
    return this.#records;
  }

  /** @param {number} user @param {string} token */
  async #connect(user, token) {
    const client = new Client(user, this.#plan.url, this.#timers, this.#observer);
    await this.#step(client, () => client.connect(token, this.#plan.urls));
    return client;
  }

  /** @param {Client} client */
  #register(client) {
    return this.#step(client, () => this.#request(client, frames.register(client.user)));
  }

  /** @param {Client} client @param {() => void} begin @returns {Promise<void>} */
  #step(client, begin) {
    return new Promise((resolve, reject) => {
      const deadline = setTimeout(() => reject(new Error(`${this.#plan.url} does not answer`)), STEP_MS);
      this.#waiting.set(client, (error) => {
        clearTimeout(deadline);
        this.#waiting.delete(client);
        if (error) reject(error);
        else resolve();
      });
      begin();
    });
  }

  /** Runs all ticks that are due. @param {number} first the time of the earliest one */
  #tick(first) {
    const time = now();
    let at = first;
    for (; at <= time; at += TICK) {
      this.#records.delays.push(at, time - at);
      for (this.#due += this.#perTick; this.#due >= 1; this.#due -= 1) this.#act(at);
    }
    this.#timers.advance(time);
    this.#startRetries();
    setTimeout(() => this.#tick(at), Math.ceil(at - now()));
  }

  #startRetries() {
    for (const [client, retry] of this.#queued) {
      if (this.#connecting.size >= this.#plan.connecting) return;
      this.#queued.delete(client);
      this.#connecting.set(client, now());
      retry();
    }
  }

  /** @param {Client} client */
  #retryEnded(client) {
    const since = this.#connecting.get(client);
    if (since !== undefined) this.#records.reconnects.push(now() - since);
    this.#connecting.delete(client);
  }

  /** Sends a message, and what accompanies it on average. @param {number} at */
  #act(at) {
    const anybody = () => this.#clients[below(this.#clients.length)];
    this.#send(anybody(), at);
    if (Math.random() < TYPING) this.#type(anybody());
    if (Math.random() < SEARCHES) this.#request(anybody(), frames.search());
  }

  /** @param {Client} client @param {number} at */
  #send(client, at) {
    const { kind, target } = this.#population.conversation(client.user);
    const number = this.#records.sent.length * this.#plan.generators + this.#plan.index;
    const sent = { number, from: client.user, kind, target, at, id: '', answeredAt: Infinity };
    const key = `${this.#nextKey++}`;
    this.#records.sent.push(sent);
    this.#unanswered.set(key, sent);
    client.run({ type: 'send', key, frame: frames.message(sent) });
  }

  /** @param {Client} client */
  #type(client) {
    if (this.#away.has(client)) return;
    const frame = frames.typing(this.#population.contact(client.user));
    client.run({ type: 'send', key: `${this.#nextKey++}`, frame });
  }

  /** @param {Client} client @param {{t: string, [field: string]: any}} frame */
  #request(client, frame) {
    this.#count(`requests: ${frame.t}`);
    client.run({ type: 'request', key: this.#nextKey++, frame });
  }

  /** @param {Client} client @param {import('./client.js').Effect} effect */
  #effect(client, effect) {
    if (effect.do === 'open') this.#records.attempts.push({ at: now(), url: effect.url });
    if (effect.do === 'event') this.#event(client, effect.name, effect.detail);
    if (effect.do === 'state') this.#state(client, effect.state, effect.error);
    if (effect.do === 'settleSend') this.#answered(effect.key, effect.message, effect.error);
    if (effect.do === 'settleRequest') {
      if (effect.error) this.#count(`failed requests: ${effect.error.code}`);
      this.#waiting.get(client)?.(effect.error);
    }
  }

  /** @param {Client} client @param {string} state @param {Error & {code: string}} [error] */
  #state(client, state, error) {
    if (state === 'closed' && error) {
      this.#count(`sessions ended for good: ${error.code}`);
      this.#waiting.get(client)?.(error);
    }
    if (state === 'waiting' || state === 'closed') this.#retryEnded(client);
    if (state !== 'waiting' || this.#away.has(client)) return;
    this.#away.add(client);
    this.#records.lost.push({ user: client.user, at: now() });
  }

  /** @param {string} key @param {{id: string} | undefined} message @param {{code: string} | undefined} error */
  #answered(key, message, error) {
    const sent = this.#unanswered.get(key);
    this.#unanswered.delete(key);
    if (sent && error) this.#count(`refused messages: ${error.code}`);
    if (!sent || !message) return;
    sent.id = message.id;
    sent.answeredAt = now();
  }

  /** @param {Client} client @param {string} name @param {any} detail */
  #event(client, name, detail) {
    if (name === 'live') {
      this.#away.delete(client);
      this.#retryEnded(client);
      this.#records.live.push({ user: client.user, at: now(), url: client.session.node?.url ?? '' });
      this.#waiting.get(client)?.();
    } else if (name === 'message' && !detail.status) {
      this.#received(client, detail);
    } else {
      this.#count(`events: ${name === 'message' ? 'typing' : name}`);
    }
  }

  /** @param {Client} client @param {{kind: number, target: string, id: string, content: {extra: number}}} message */
  #received(client, { kind, target, id, content }) {
    const time = now();
    this.#records.received.push(content.extra, client.user, time);
    if (Math.random() >= (kind === PRIVATE ? READ_PRIVATE : READ_GROUP)) return;
    this.#timers.at(time + below(READ_WITHIN), () => this.#request(client, { t: 'read', kind, target, id }));
  }

  /** @param {string} name */
  #count(name) {
    this.#records.counts[name] = (this.#records.counts[name] ?? 0) + 1;
  }
}

/** Does `work` for all items, `CONCURRENCY` at a time. @template T @param {T[]} items @param {(item: T) => Promise<void>} work */
async function each(items, work) {
  const rest = items.values();
  await Promise.all(
    Array.from({ length: CONCURRENCY }, async () => {
      for (const item of rest) await work(item);
    }),
  );
}

const generator = /** @type {any} */ (new Generator(JSON.parse(process.argv[2])));
process.on('message', async (/** @type {[string, any]} */ [method, argument]) =>
  process.send?.({ result: await generator[method](argument) }),
);
process.on('disconnect', () => process.exit());
