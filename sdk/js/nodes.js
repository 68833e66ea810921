/**
 * Parses lists of nodes and ranks the nodes by distance.
 *
 * Lists come from servers and from storage, so every value is validated: an invalid or very long list
 * must not break the page, and no list can move a session from https to http.
 *
 * Nodes whose round trips differ by less than `MIN_GAIN_MS` or `MIN_GAIN_SHARE` count as equally near,
 * and the node with less load is preferred. A session moves only if the difference is larger, so
 * jitter does not cause moves.
 *
 * All clients know about the same loads. Among nodes with a similar load, each therefore selects at random. Otherwise, one node would get all
 * clients of a node that fails.
 *
 * Pure: no clock, no I/O.
 */

/** Longer lists are truncated to this number of nodes. */
export const MAX_NODES = 16;

/** Entries of a list that are parsed. */
const MAX_ENTRIES = 256;

const MAX_URL_LENGTH = 256;
const MAX_NAME_LENGTH = 64;

/** A node counts as nearer if its round trip is shorter by at least this time in ms and by at least this share. */
const MIN_GAIN_MS = 20;
const MIN_GAIN_SHARE = 0.25;

/** A random share of this is added to each load before loads are compared. */
const LOAD_JITTER = 0.2;

/** The longest round trip that is accepted from storage, ms. */
const MAX_STORED_RTT = 60_000;

/**
 * @typedef {object} NodeInfo
 * @property {string} name empty: unknown
 * @property {string} region empty: unknown
 * @property {string} url `http(s)://host[:port]`, without a slash at the end
 * @property {number} load 0 to 1
 * @property {boolean} draining the node is shutting down
 * @property {number | null} rtt milliseconds; null: not measured
 *
 * @typedef {object} StoredNodes
 * @property {string} url address of the node of the last session
 * @property {number} at when the record was stored, ms
 * @property {number} measured when the nodes were measured, ms; 0: never
 * @property {NodeInfo[]} nodes nearest first
 */

/**
 * @param {any} value
 * @param {boolean} secure accept only https
 * @returns {string | null} normalized as in `NodeInfo.url`; null: invalid
 */
export function parseNodeUrl(value, secure) {
  if (typeof value !== 'string' || value.length > MAX_URL_LENGTH || !/^https?:\/\//i.test(value)) return null;
  try {
    const { protocol, username, password, search, hash, origin, pathname } = new URL(value);
    if (username || password || search || hash || (secure && protocol !== 'https:')) return null;
    return origin + pathname.replace(/\/+$/, '');
  } catch {
    return null;
  }
}

/**
 * @param {any} list `nodes` of a `welcome` or of the response to `GET /v1/nodes`
 * @param {{base: string, responder?: any, secure: boolean}} source `base` and `responder`: address and name of the node
 *   that has sent the list; `secure`: accept only https
 * @returns {NodeInfo[]} each address once; draining nodes last
 */
export function parseNodes(list, { base, responder, secure }) {
  if (!Array.isArray(list)) return [];
  /** @type {Map<string, NodeInfo>} */
  const found = new Map();
  for (const one of list.slice(0, MAX_ENTRIES)) {
    if (typeof one !== 'object' || one === null || Array.isArray(one)) continue;
    // Only the node that has sent the list can be without an address.
    const isResponder = (one.url ?? '') === '' && (list.length === 1 || (parseName(one.name) !== '' && one.name === responder));
    const url = isResponder ? base : parseNodeUrl(one.url, secure);
    if (url === null || found.has(url)) continue;
    const load = Number.isFinite(one.load) ? Math.min(1, Math.max(0, one.load)) : 0;
    found.set(url, { name: parseName(one.name), region: parseName(one.region), url, load, draining: one.draining === true, rtt: null });
  }
  const nodes = [...found.values()];
  return [...nodes.filter((one) => !one.draining), ...nodes.filter((one) => one.draining)].slice(0, MAX_NODES);
}

/**
 * @param {NodeInfo[]} nodes
 * @param {() => number} [random] 0 to 1
 * @returns {NodeInfo[]} best first; then the nodes without a measurement, then the draining ones
 */
export function rankNodes(nodes, random = () => 0) {
  const measured = nodes.filter((one) => one.rtt !== null && !one.draining).sort((a, b) => rttOf(a) - rttOf(b));
  const ranked = [];
  while (measured.length > 0) {
    const nearest = measured[0]; // it and all nodes that are equally near are sorted by load
    let equal = 1;
    while (equal < measured.length && !isClearlyNearer(nearest, measured[equal])) equal += 1;
    ranked.push(...sortByLoad(measured.splice(0, equal), random));
  }
  return [...ranked, ...nodes.filter((one) => one.rtt === null && !one.draining), ...nodes.filter((one) => one.draining)];
}

/**
 * @param {NodeInfo} one
 * @param {NodeInfo} other
 * @returns {boolean} whether a session moves from `other` to `one`
 */
export function isClearlyNearer(one, other) {
  if (one.rtt === null || other.rtt === null) return false;
  return other.rtt - one.rtt >= MIN_GAIN_MS && one.rtt <= other.rtt * (1 - MIN_GAIN_SHARE);
}

/**
 * @param {any} value from storage
 * @param {{home: string, secure: boolean, now: number, maxAge: number}} options `home`: the configured address; `maxAge`: ms
 * @returns {StoredNodes | null} null: missing, invalid or too old
 */
export function parseStoredNodes(value, { home, secure, now, maxAge }) {
  const url = value?.url === home ? home : parseNodeUrl(value?.url, secure);
  const { at, measured } = value ?? {};
  // If the clock was set back, the age is unknown.
  if (url === null || !Number.isFinite(at) || at > now || now - at >= maxAge) return null;
  const nodes = parseNodes(value.nodes, { base: home, secure });
  const rtts = new Map(Array.isArray(value.nodes) ? value.nodes.slice(0, MAX_ENTRIES).map((/** @type {any} */ one) => [one?.url, one?.rtt]) : []);
  for (const one of nodes) {
    const rtt = rtts.get(one.url);
    if (Number.isFinite(rtt) && rtt >= 0 && rtt <= MAX_STORED_RTT) one.rtt = rtt;
  }
  return { url, at, measured: Number.isFinite(measured) && measured <= now ? measured : 0, nodes };
}

/** @param {any} value name of a node or region @returns {string} empty: invalid */
export function parseName(value) {
  return typeof value === 'string' && value.length <= MAX_NAME_LENGTH ? value : '';
}

/** @param {NodeInfo[]} nodes @param {() => number} random */
function sortByLoad(nodes, random) {
  if (nodes.length === 1) return nodes;
  const loads = nodes.map((one) => ({ one, load: one.load + LOAD_JITTER * random() }));
  return loads.sort((a, b) => a.load - b.load).map(({ one }) => one);
}

/** @param {NodeInfo} node */
function rttOf(node) {
  return node.rtt ?? Infinity;
}
