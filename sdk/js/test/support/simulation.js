/**
 * Sessions and a `FakeService` under virtual time and over an unreliable network. Connections keep the order of
 * messages. When a connection breaks, everything in flight is lost in both directions, and the two sides notice
 * it at different times. Messages on a connection that the page has closed can still arrive.
 *
 * All `nodes` belong to the same service. Each has a one-way delay in ms and a state: `up`, `refused` (no process)
 * or `silent` (no response). The clocks of the pages are wrong by up to five minutes.
 */

import { parseNodes } from '../../nodes.js';
import { Session } from '../../session.js';
import { FakeService, cursorOf } from './fake-service.js';

export class Simulation {
  constructor(random) {
    this.random = random;
    this.now = 1_764_000_000_000;
    this.order = 0;
    this.tasks = []; // {at, order, run}
    this.service = new FakeService({ now: () => this.now });
    this.pages = [];
    this.faults = true;
    this.connections = new Set();
    this.nodes = new Map([['http://node', { name: 'local', delay: 0, state: 'up' }]]);
    this.measurements = 0;
  }

  /** Replaces the nodes. `delays`: name → one-way delay, ms. */
  cluster(delays) {
    this.nodes = new Map(Object.entries(delays).map(([name, delay]) => [`http://${name}`, { name, region: `of ${name}`, load: 0.1, delay, state: 'up' }]));
    return this;
  }

  node(name) {
    return this.nodes.get(`http://${name}`);
  }

  list() {
    return [...this.nodes].map(([url, { name, region, load, draining }]) => ({ name, region, url, load, draining: draining === true }));
  }

  /** Stops a node and breaks its connections. */
  down(name, state) {
    this.node(name).state = state;
    for (const connection of [...this.connections]) if (connection.node === this.node(name)) connection.break(state === 'silent');
  }

  at(delay, run) {
    this.order += 1;
    this.tasks.push({ at: Math.ceil(this.now + delay), order: this.order, run });
  }

  /** Runs the earliest task or tick. Returns false if there is none before `end`. */
  step(end) {
    let task = null;
    for (const one of this.tasks) if (!task || one.at < task.at || (one.at === task.at && one.order < task.order)) task = one;
    let page = null;
    for (const one of this.pages) if (!page || one.deadline() < page.deadline()) page = one;
    const tick = page ? page.deadline() : Infinity;
    const next = Math.min(task?.at ?? Infinity, tick);
    if (next > end) return false;
    this.now = Math.max(this.now, next);
    if (task && task.at <= tick) {
      this.tasks.splice(this.tasks.indexOf(task), 1);
      task.run();
    } else page.input('tick');
    return true;
  }

  run(ms) {
    const end = this.now + ms;
    for (let steps = 0; this.step(end); steps += 1) if (steps > 200_000) throw new Error('more than 200,000 steps');
    this.now = end;
  }
}

/** A page of a user: a session, the messages that it has received, and its storage, which a later page can use. */
export class Page {
  constructor(simulation, user, device, storage = { cursor: null, unsent: [], receivedIds: [] }, options = {}) {
    Object.assign(this, { simulation, user, device, storage, options, received: [], answered: new Map(), sentEvents: [], log: [], responses: new Map(), connections: new Map() });
    storage.skew ??= Math.round((simulation.random() - 0.5) * 600_000); // of the device's clock, ms
    this.skew = storage.skew;
    const [url] = simulation.nodes.keys();
    this.session = new Session({ url, transports: ['ws', 'poll'], random: simulation.random, window: 8, ...options });
    simulation.pages.push(this);
    // In some runs, the token is new, and the driver does not know its user.
    const cursor = simulation.random() < 0.7 ? storage.cursor : null;
    this.input('connect', { token: `token-${user}`, device, nodes: storage.nodes, cursor });
  }

  deadline() {
    return this.session.deadline() - this.skew;
  }

  /** Ends the page without warning and opens a new one with the same storage. */
  reload() {
    const { simulation, user, device, storage } = this;
    simulation.pages.splice(simulation.pages.indexOf(this), 1);
    this.closed = true;
    for (const connection of this.connections.values()) connection.abandon(false);
    return new Page(simulation, user, device, storage, this.options);
  }

  send(key, target, kind = 1) {
    this.input('send', { key, frame: { t: 'send', kind, target, type: 'RC:TxtMsg', content: { content: key } } });
  }

  input(type, fields = {}) {
    if (this.closed) return;
    for (const effect of this.session.handle(this.simulation.now + this.skew, { type, ...fields })) this.execute(effect);
    if (this.restore) {
      this.restore = false;
      const { cursor, receivedIds, unsent } = this.storage;
      this.input('restored', { cursor, receivedIds, sends: structuredClone(unsent) });
    }
  }

  /** Returns the result of measure.js, without jitter. */
  measure({ base, list, extra, secure }) {
    const { simulation } = this;
    simulation.measurements += 1;
    const nodes = list ?? (simulation.unlisted ? null : parseNodes(simulation.list(), { base, secure }));
    if (!nodes) return simulation.at(50, () => this.input('measured', { nodes, unlisted: true }));
    const all = [...nodes, ...extra.filter(({ url }) => nodes.every((one) => one.url !== url))];
    const rtts = all.map(({ url }) => simulation.nodes.get(url)).map((node) => (node?.state === 'up' ? node.delay * 2 : null));
    simulation.at(1000, () => this.input('measured', { nodes: all.map((one, i) => ({ ...one, rtt: rtts[i] })), unlisted: false }));
  }

  execute(effect) {
    if (effect.do === 'open') this.connections.set(effect.conn, new Connection(this.simulation, this, effect.conn, effect.url));
    if (effect.do === 'close') {
      this.connections.get(effect.conn)?.abandon(true);
      this.connections.delete(effect.conn);
    }
    if (effect.do === 'transmit') this.connections.get(effect.conn)?.toNode(JSON.parse(JSON.stringify(effect.frames)));
    if (effect.do === 'restore') this.restore = true;
    if (effect.do === 'measure') this.measure(effect);
    if (effect.do === 'storeNodes') this.storage.nodes = JSON.parse(JSON.stringify(effect.record));
    if (effect.do === 'storeCursor') this.storage.cursor = effect.cursor;
    if (effect.do === 'event' || effect.do === 'state') this.log.push([effect.name ?? effect.state, effect.detail ?? effect]);
    if (effect.do === 'storeCursor' || effect.do === 'storeUnsent') for (const [slot, text] of this.session.receivedIds.changes()) this.storage.receivedIds[slot] = text;
    if (effect.do === 'storeUnsent') this.storage.unsent = structuredClone(this.session.outbox.unsent());
    if (effect.do === 'event' && effect.name === 'message') this.received.push(effect.detail);
    if (effect.do === 'event' && effect.name === 'sent') this.sentEvents.push(effect.detail);
    if (effect.do === 'settleRequest') this.responses.set(effect.key, effect.ok ?? effect.error);
    if (effect.do === 'settleSend') {
      if (this.answered.has(effect.key)) throw new Error(`${effect.key} is settled twice`);
      this.answered.set(effect.key, effect.error ?? effect.message);
    }
  }
}

class Connection {
  constructor(simulation, page, conn, url) {
    const node = simulation.nodes.get(url) ?? { state: 'silent', delay: 0 };
    Object.assign(this, { simulation, page, conn, node, broken: false, upAt: 0, downAt: 0 });
    simulation.connections.add(this);
    const { random } = simulation;
    if (node.state === 'silent') return;
    if (node.state === 'refused') return void simulation.at(node.delay * 2, () => this.page.input('closed', { conn }));
    if (this.fails(0.2)) return void simulation.at(random() * 8000, () => this.page.input('closed', { conn }));
    simulation.at(node.delay * 6 + random() * 50, () => {
      if (this.node.state !== 'up') return;
      this.remote = simulation.service.attach((frames) => this.toPage(JSON.parse(JSON.stringify(frames))), (code) => this.end(code), node);
      if (!this.broken) this.page.input('opened', { conn });
    });
  }

  fails(chance) {
    return this.simulation.faults && this.simulation.random() < chance;
  }

  toNode(frames) {
    if (this.fails(0.04)) return this.break();
    this.upAt = Math.max(this.upAt, this.simulation.now + this.node.delay + this.simulation.random() * 60);
    this.simulation.at(this.upAt - this.simulation.now, () => {
      if (this.broken || !this.remote) return;
      this.remote.receive(frames);
      if (this.fails(0.03)) this.break();
    });
  }

  toPage(frames) {
    if (this.fails(0.04)) return this.break();
    this.downAt = Math.max(this.downAt, this.simulation.now + this.node.delay + this.simulation.random() * 60);
    this.simulation.at(this.downAt - this.simulation.now, () => {
      if (!this.broken && !this.abandoned) this.page.input('frames', { conn: this.conn, frames });
    });
  }

  /** The node closes the connection, in some runs without delivering its last frames. */
  end(code) {
    if (this.fails(0.3)) return this.break();
    this.simulation.at(Math.max(0, this.downAt - this.simulation.now), () => {
      if (this.broken || this.abandoned) return;
      this.abandon(false);
      this.page.input('closed', { conn: this.conn, code });
    });
  }

  /** The connection breaks. The page notices it soon, or only through its ping. */
  break(silently = false) {
    if (this.broken) return;
    this.abandon(false);
    if (!silently && !this.fails(0.1)) this.simulation.at(this.simulation.random() * 300, () => this.page.input('closed', { conn: this.conn }));
  }

  /** The page no longer uses the connection. The node notices it later. `mayArrive`: the messages in flight can arrive before that. */
  abandon(mayArrive) {
    const { simulation, remote } = this;
    simulation.connections.delete(this);
    this.abandoned = true;
    const late = mayArrive && !this.broken && this.fails(0.5);
    if (!late) this.broken = true;
    if (!remote) return;
    simulation.at((late ? Math.max(0, this.upAt - simulation.now) : 0) + 1 + simulation.random() * 400, () => {
      remote.closed = true;
      simulation.service.sessions.delete(remote);
    });
  }
}

/** The texts of the messages from `from` that the service has stored for `user`. */
export function onDisk(simulation, user, from) {
  return simulation.service.user(user).entries.map(({ frame }) => frame.m).filter((m) => m?.from === from).map((m) => m.content.content);
}

/** Whether the stored cursor of the page covers all entries of its user. */
export function allCovered({ simulation, user, storage }) {
  return storage.cursor === cursorOf(simulation.service.user(user), simulation.service.user(user).entries.length);
}

/** The nodes of the session in order. Repeated events for a node are omitted, because they only add the region. */
export const nodes = (page) => page.log.filter(([name]) => name === 'node').map(([, { name }]) => name).filter((name, i, all) => name !== all[i - 1]);
export const states = (page) => page.log.map(([name]) => name).filter((name) => ['connecting', 'connected', 'waiting', 'closed'].includes(name));
