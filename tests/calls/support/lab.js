/** Chromium, Firefox, a relay and nodes, in networks of their own. A file of tests shares one lab. */

import { after, afterEach, before } from 'node:test';
import { chromiumPath, firefoxPath } from '../../browser/support/browser-paths.js';
import { countListedNodes } from '../../support/cluster.js';
import { Nodes } from '../../support/configured-nodes.js';
import { lacking, needs } from '../../support/needs.js';
import { KEY } from '../../support/server-api.js';
import { jwt } from '../../support/signing.js';
import { until } from '../../support/wait.js';
import { Browser } from './browser.js';
import { isolate } from './isolate.js';
import { Lan, startInternet } from './network.js';
import { Person } from './person.js';
import { Relay } from './relay.js';

/** A node accepts JWTs only if the secret of the app is this long. */
const SECRET = 'a-secret-of-at-least-32-characters';

/** The reason why this machine cannot run the lab, or false. */
export const skip =
  needs('linux', 'namespaces', 'setpriv', 'nsenter', 'ip', 'nft', 'turnserver') ||
  (!(chromiumPath && firefoxPath) && lacking('Chromium and Firefox'));

/** A token that has the right to call. */
export const tokenOf = (user, claims) => jwt({ key: KEY, secret: SECRET }, user, claims);

export class Lab {
  #relay = new Relay();
  #clusters = [];
  #people = [];
  #users = 0;

  async start() {
    startInternet();
    this.chromium = new Browser('chromium');
    this.firefox = new Browser('firefox');
    await Promise.all([this.#relay.start(), this.chromium.start(), this.firefox.start()]);
  }

  /**
   * Starts linked nodes whose app has calls.
   *
   * @param {{count?: number, app?: object, settings?: object}} [options] with further settings of app and nodes
   */
  async nodes({ count = 1, app = {}, settings = {} } = {}) {
    const cluster = new Nodes();
    cluster.app = { secret: SECRET, calls: { enabled: true }, ...app };
    this.#clusters.push(cluster);

    const nodes = await cluster.start(count, [], settings, (all) => {
      for (const node of all) node.settings = { region: node.name, 'mesh.public_url': node.url };
    });
    // A client knows only the nodes that its welcome lists.
    for (const node of nodes) await until(async () => (await countListedNodes(node)) === count, 'all nodes are listed');
    return nodes;
  }

  /** Ends the relay with all its allocations, and starts it again. */
  async restartRelay() {
    await this.#relay.kill();
    await this.#relay.start();
  }

  /** Puts both browsers into one new LAN, and returns it. */
  async oneLan() {
    const lan = await Lan.create();
    this.chromium.computer.join(lan);
    this.firefox.computer.join(lan);
    return lan;
  }

  /** Puts each browser behind a new NAT of its own. `conditions` are those of `Lan.create`. */
  async twoLans(conditions) {
    this.chromium.computer.join(await Lan.create(conditions));
    this.firefox.computer.join(await Lan.create(conditions));
  }

  /**
   * Opens a page that is connected to a node.
   *
   * @param {{user?: string, claims?: object, sdk?: object}} [options] by default, the user is a new one
   */
  async person(browser, node, { user = `user${++this.#users}`, claims, sdk = { node: 'home' } } = {}) {
    const person = new Person(user, browser, await browser.ask('open'));
    this.#people.push(person);

    await person.run((person, ...values) => person.connect(...values), node.url, tokenOf(user, claims), sdk);
    return person;
  }

  /** A person in Chromium and one in Firefox. */
  pair(node, options) {
    return Promise.all([this.person(this.chromium, node, options), this.person(this.firefox, node, options)]);
  }

  /** Closes the pages and removes the nodes. */
  async clear() {
    await Promise.all(this.#people.splice(0).map((person) => person.close()));
    await Promise.all(this.#clusters.splice(0).map((cluster) => cluster.remove()));
  }

  /** Ends what would keep this process running. All else ends with its namespaces. */
  async stop() {
    this.chromium?.stop();
    this.firefox?.stop();
    await Promise.all([this.#relay.kill(), ...this.#clusters.map((cluster) => cluster.remove())]);
  }
}

/** The lab of a file of tests. Call this before anything else, and give each test the option `skip`. */
export function labForTests() {
  const lab = new Lab();
  if (skip) return lab;

  isolate();
  before(() => lab.start());
  afterEach(() => lab.clear());
  after(() => lab.stop());
  return lab;
}
