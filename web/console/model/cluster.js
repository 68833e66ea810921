/**
 * Merges the reports of the nodes into one list each of nodes, links and problems.
 */

/** @typedef {import('../types.js').Overview} Overview */

/**
 * @typedef {object} ClusterNode
 * @property {string} name
 * @property {string} region may be empty
 * @property {string} state its own report; `silent` if it is linked but has not reported; otherwise `unreachable`
 * @property {import('../types.js').Status} [status]
 */

/**
 * @typedef {object} ClusterLink each figure is the worse one of both directions
 * @property {string} from
 * @property {string} to
 * @property {string} state `up`, `connecting` or `refused`
 * @property {number} [rtt] in milliseconds
 * @property {number} [loss] from 0 to 1
 * @property {string} [via] the node that relays it
 * @property {number} items that one end lacks
 * @property {boolean} more whether it lacks more than `items`
 * @property {number} seconds the age of the oldest of them
 */

/** From these values on, the alerts of Prometheus report a link. */
const MAX_LOSS = 0.05;
const MAX_BACKLOG_SECONDS = 10;

/** @param {import('../types.js').Peer} peer */
const nameOf = (peer) => peer.node || peer.address;

/** @param {number | undefined} known @param {number | undefined} reported */
const worse = (known, reported) => (reported === undefined ? known : Math.max(known ?? 0, reported));

/** Sorted by region and name. @param {Overview} overview @returns {ClusterNode[]} */
export function nodesOf(overview) {
  const statuses = overview.nodes.flatMap(({ status }) => status ?? []);
  const peers = statuses.flatMap((status) => status.nodes);
  const lagging = statuses.flatMap((status) => status.backlog).map(({ node }) => node);
  const names = new Set([...overview.nodes.map(({ name }) => name), ...peers.map(nameOf), ...lagging]);
  const nodes = [...names].map((name) => {
    const status = overview.nodes.find((node) => node.name === name)?.status;
    if (status) return { name, region: status.region, state: status.state, status };
    const reports = peers.filter((peer) => nameOf(peer) === name);
    const region = reports.find((peer) => peer.region)?.region ?? '';
    return { name, region, state: reports.some((peer) => peer.link === 'up') ? 'silent' : 'unreachable' };
  });
  return nodes.sort((a, b) => a.region.localeCompare(b.region) || a.name.localeCompare(b.name, 'en', { numeric: true }));
}

/** One link for each pair of nodes. @param {Overview} overview @returns {ClusterLink[]} */
export function linksOf(overview) {
  /** @type {Map<string, ClusterLink>} */
  const links = new Map();
  for (const { name, status } of overview.nodes) {
    if (!status) continue;
    for (const other of new Set([...status.nodes.map(nameOf), ...status.backlog.map(({ node }) => node)])) {
      const peer = status.nodes.find((one) => nameOf(one) === other);
      const backlog = status.backlog.find(({ node }) => node === other);
      const [from, to] = [name, other].sort();
      const link = links.get(`${from} ${to}`) ?? { from, to, state: 'up', items: 0, more: false, seconds: 0 };
      if (link.state === 'up') link.state = peer?.link ?? 'connecting';
      link.rtt = worse(link.rtt, peer?.rtt_ms);
      link.loss = worse(link.loss, peer?.loss);
      link.via ??= peer?.via;
      link.items = Math.max(link.items, backlog?.items ?? 0);
      link.more ||= backlog?.more ?? false;
      link.seconds = Math.max(link.seconds, backlog?.seconds ?? 0);
      links.set(`${from} ${to}`, link);
    }
  }
  return [...links.keys()].sort().flatMap((key) => links.get(key) ?? []);
}

/** @param {ClusterNode} node @returns {import('../types.js').Tone} */
export function nodeTone({ state }) {
  if (state === 'ready') return 'good';
  return state === 'failed' || state === 'unreachable' ? 'bad' : 'warn';
}

/** @param {ClusterLink} link @returns {import('../types.js').Tone} */
export function linkTone(link) {
  if (link.state !== 'up') return 'bad';
  return (link.loss ?? 0) > MAX_LOSS || link.seconds >= MAX_BACKLOG_SECONDS ? 'warn' : 'good';
}

/** The details of each kind of problem, and the nodes that report each detail. @param {Overview} overview */
export function problemsOf(overview) {
  /** @type {Map<string, Map<string, string[]>>} */
  const kinds = new Map();
  for (const { name, problems } of overview.nodes) {
    for (const { kind, text } of problems) {
      const details = kinds.get(kind) ?? new Map();
      details.set(text, [...(details.get(text) ?? []), name]);
      kinds.set(kind, details);
    }
  }
  return [...kinds].map(([kind, details]) => ({ kind, details: [...details].map(([text, nodes]) => ({ text, nodes })) }));
}
