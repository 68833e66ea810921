/**
 * Selects the node for the session.
 *
 * The first session of a browser begins at the configured node (`home`), later ones at the node of the
 * last session. `candidates` returns the nodes in the order in which the client tries them.
 *
 * A measurement costs every node a few requests per client. The client therefore measures once after the
 * first `welcome` if no recent result is stored, then about once per hour, when the network has changed,
 * and some time after a node has failed, to find out whether it is available again.
 *
 * Pure: time and randomness are arguments.
 */

import { backoff } from './backoff.js';
import { isClearlyNearer, parseName, parseNodeUrl, parseNodes, parseStoredNodes, rankNodes } from './nodes.js';

/** @typedef {import('./nodes.js').NodeInfo} NodeInfo */

export class NodeSelector {
  /** @type {NodeInfo} the configured node */
  home;

  /** @type {NodeInfo | null} the node of the current or last session */
  current = null;

  /** Time of the next measurement, or Infinity. */
  measureAt = Infinity;

  /** Whether the client uses only https nodes. */
  secure;

  /** Whether the session moves to the nearest node. Otherwise it stays at `home`. */
  nearest;

  #random;
  #times;
  /** Address that is tried first; empty: the best known node. */
  #preferred = '';
  /** @type {NodeInfo[]} best first */
  #nodes = [];
  #listedAt = -Infinity; // time of the last `welcome` with a list of nodes
  #measuredAt = 0;
  #unlisted = false; // the service has no list of nodes
  #failures = 0; // since the last stable session
  #welcomeAt = 0;

  /**
   * @param {object} options
   * @param {string} options.url
   * @param {'nearest' | 'home'} options.node `home`: stay there, except after a `move`
   * @param {boolean} options.secure the page was loaded over https
   * @param {() => number} options.random 0 to 1
   * @param {typeof import('./timing.js').TIMING} options.times
   */
  constructor({ url, node, secure, random, times }) {
    this.home = { name: '', region: '', url: parseNodeUrl(url, false) ?? url, load: 0, draining: false, rtt: null };
    // A token that was sent over https is never sent over http.
    this.secure = secure || this.home.url.startsWith('https:');
    this.nearest = node === 'nearest';
    this.#random = random;
    this.#times = times;
  }

  /** The page has called `connect`. @param {number} now @param {any} stored the last `record`, from storage */
  reset(now, stored) {
    const options = { home: this.home.url, secure: this.secure, now, maxAge: this.#times.nodesMaxAge };
    const record = this.nearest ? parseStoredNodes(stored, options) : null;
    this.#preferred = record?.url ?? this.home.url;
    this.#nodes = record?.nodes ?? [];
    this.#listedAt = -Infinity;
    this.#measuredAt = record?.measured ?? 0;
    this.#unlisted = false;
    this.#failures = 0;
    this.measureAt = this.#measuredAt > 0 ? this.#measuredAt + this.#times.measurementMaxAge : now;
  }

  /** @returns {NodeInfo[]} in the order in which they are tried */
  candidates() {
    const preferred = this.#preferred === '' ? [] : [this.#find(this.#preferred)];
    const known = this.nearest ? this.#nodes : [];
    const order = [...preferred, ...known.filter((one) => !one.draining), this.home, ...known];
    return order.filter((one, i) => order.findIndex(({ url }) => url === one.url) === i);
  }

  /**
   * A session has begun.
   *
   * @param {number} now
   * @param {NodeInfo} node
   * @param {any} welcome
   */
  welcomed(now, node, welcome) {
    const responder = parseName(welcome.node);
    const listed = parseNodes(welcome.nodes, { base: node.url, responder, secure: this.secure });
    if (listed.length > 0) {
      const home = this.#nodes.filter(({ url }) => url === this.home.url && listed.every((one) => one.url !== url));
      this.#nodes = this.#rank([...listed.map((one) => ({ ...one, rtt: this.#find(one.url).rtt })), ...home]);
      this.#listedAt = now;
    }
    if (this.#preferred !== '' && node.url !== this.#preferred) this.#measureAfterFailure(now);
    this.current = { ...this.#find(node.url), name: responder };
    this.#updateRegion();
    this.#preferred = node.url;
    this.#welcomeAt = now;
    this.measureAt = Math.max(this.measureAt, now + this.#times.measureDelay);
  }

  /** The session is moving to a nearer node. @param {NodeInfo} target */
  movingTo({ url }) {
    this.#preferred = url;
  }

  /** Whether the client measures nodes: it may move, and the service has a list. */
  get canMeasure() {
    return this.nearest && !this.#unlisted;
  }

  /**
   * A measurement begins.
   *
   * @param {number} now
   * @returns {{base: string, list: NodeInfo[] | null, extra: NodeInfo[], secure: boolean}} arguments of `measure` in measure.js
   */
  startMeasurement(now) {
    this.measureAt = now + this.#around(this.#times.measureInterval); // in case there is no result
    const { home, current, secure } = this;
    const base = current?.url ?? home.url;
    const list = now - this.#listedAt < this.#times.measurementMaxAge ? this.#nodes : null;
    return { base, list, extra: current && base !== home.url ? [current, home] : [current ?? home], secure };
  }

  /**
   * @param {number} now
   * @param {NodeInfo[] | null} nodes null: the list could not be loaded
   * @param {boolean} unlisted the service has no list of nodes
   * @returns {NodeInfo | null} the node to which the session should move
   */
  measured(now, nodes, unlisted) {
    const { current } = this;
    if (!current || !this.canMeasure) return null;
    this.#unlisted = unlisted;
    if (!nodes && !unlisted) return null; // `startMeasurement` has scheduled the next attempt
    this.#measuredAt = now;
    this.#nodes = this.#rank(nodes ?? []);
    this.measureAt = now + this.#around(this.#times.measureInterval);
    current.rtt = this.#find(current.url).rtt;
    this.#updateRegion();
    return this.#nodes.find((one) => !one.draining && isClearlyNearer(one, current)) ?? null;
  }

  /** The current node is shutting down. @param {number} now @param {string | null} url the node to use instead, if the server has named one */
  moved(now, url) {
    const { current } = this;
    if (current) this.#nodes = this.#rank(this.#nodes.map((one) => (one.url === current.url ? { ...one, draining: true } : one)));
    this.#preferred = url ?? '';
    if (this.#preferred === '') this.#preferred = this.candidates()[0].url;
    this.measureAt = Math.min(this.measureAt, now + this.#around(this.#times.measureAfterFailure)); // the node may have restarted by then
  }

  /** The session could not move to this node. @param {number} now @param {string} url */
  unreachable(now, url) {
    this.#nodes = this.#rank(this.#nodes.map((one) => (one.url === url ? { ...one, rtt: null } : one)));
    if (this.#preferred === url) this.#preferred = this.current && !this.#find(this.current.url).draining ? this.current.url : '';
    this.#measureAfterFailure(now);
  }

  /** The network has changed, so the measurements are outdated. @param {number} now */
  networkChanged(now) {
    this.#nodes = this.#nodes.map((one) => ({ ...one, rtt: null }));
    if (this.current) this.current.rtt = null;
    const last = this.#measuredAt;
    this.#measuredAt = 0;
    this.#failures = 0;
    this.measureAt = Math.max(now + this.#around(this.#times.measureDelay), last + this.#times.minMeasureInterval);
  }

  /** @param {number} now @returns {import('./nodes.js').StoredNodes} for storage */
  record(now) {
    return { url: this.current?.url ?? this.home.url, at: now, measured: this.#measuredAt, nodes: this.#nodes };
  }

  /** A node has failed. The delay until the next measurement doubles, unless the session was stable. @param {number} now */
  #measureAfterFailure(now) {
    if (now - this.#welcomeAt >= this.#times.measurementMaxAge) this.#failures = 0;
    const { measureAfterFailure, measureInterval } = this.#times;
    this.measureAt = now + this.#around(backoff(this.#failures, measureAfterFailure, measureInterval));
    this.#failures += 1;
    this.#measuredAt = 0;
  }

  /** @param {NodeInfo[]} nodes */
  #rank(nodes) {
    return rankNodes(nodes, this.#random);
  }

  /** @param {string} url @returns {NodeInfo} with unknown values if the address is not in the list */
  #find(url) {
    return this.#nodes.find((one) => one.url === url) ?? (url === this.home.url ? this.home : { ...this.home, url });
  }

  /** Sets the region of `current`. The list may contain this node with another address. */
  #updateRegion() {
    const { current } = this;
    if (!current) return;
    const region = this.#find(current.url).region || this.#nodes.find(({ name }) => name === current.name)?.region;
    if (region) current.region = region;
  }

  /** Returns 50 to 150 % of `ms`, at random, so that clients do not all measure at the same time. @param {number} ms */
  #around(ms) {
    return ms * (0.5 + this.#random());
  }
}
