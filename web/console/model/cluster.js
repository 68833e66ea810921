/**
 * Merges the reports of the nodes into one list each of nodes, links and problems.
 *
 * A node's *backlog* is the items, such as messages, that a peer still lacks.
 */

/** @typedef {import('../types.js').Overview} Overview */

/**
 * @typedef {object} ClusterNode
 * @property {string} name
 * @property {string} region may be empty
 * @property {string} state as the node reports it; `silent` if it is linked but has not reported; otherwise
 *   `unreachable`
 * @property {import('../types.js').Status} [status]
 */

/**
 * @typedef {object} ClusterLink each figure is the worse one of both directions
 * @property {string} from
 * @property {string} to
 * @property {string} state `up`, `connecting` or `refused`; `silent` if it is up, but one end has not reported
 * @property {number} [rtt] in milliseconds
 * @property {number} [loss] from 0 to 1
 * @property {string} [via] the node that relays it
 * @property {number} items that one end lacks
 * @property {boolean} more whether that end lacks more than `items`
 * @property {number} seconds the age of the oldest of these items
 */

/** Beyond these limits, a link gets a warning, as it does from the alerts of Prometheus. */
const MAX_LOSS = 0.05;
const MAX_BACKLOG_SECONDS = 10;

/**
 * Problems whose text names another node than the reporting one. See src/node/collector/problems.rs.
 * @type {Record<string, RegExp>}
 */
const PEER_IN_TEXT = {
  no_link: /^no link to (\S+?)(?:: |$)/u,
  link_refused: /^link to (\S+) refused/u,
  silent_peer: /^(\S+) is linked/u,
  behind: /^(\S+) lacks/u,
  damaged: /^(\S+) /u,
  nodes_differ: /^(\S+) lacks/u,
};
/** The kinds of problems that concern no single node. */
const CLUSTER_PROBLEMS = ['clock', 'epochs', 'apps_differ', 'settings_differ'];
/** The kind of problem that stands for a node's state if no node has reported one. @type {Record<string, string>} */
const PROBLEM_BY_STATE = { unreachable: 'no_link', silent: 'silent_peer', failed: 'store_failed' };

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
  return nodes.sort(
    (a, b) => a.region.localeCompare(b.region) || a.name.localeCompare(b.name, 'en', { numeric: true }),
  );
}

/**
 * Merges into a link what one of its ends reports about the other.
 * @param {ClusterLink} link
 * @param {import('../types.js').Status} status
 * @param {string} other
 */
function addReport(link, status, other) {
  const peer = status.nodes.find((node) => nameOf(node) === other);
  if (link.state === 'up') link.state = peer?.link ?? 'connecting';
  link.rtt = worse(link.rtt, peer?.rtt_ms);
  link.loss = worse(link.loss, peer?.loss);
  link.via ??= peer?.via;

  const backlog = status.backlog.find(({ node }) => node === other);
  link.items = Math.max(link.items, backlog?.items ?? 0);
  link.more ||= backlog?.more ?? false;
  link.seconds = Math.max(link.seconds, backlog?.seconds ?? 0);
}

/** One link for each pair of nodes. @param {Overview} overview @returns {ClusterLink[]} */
export function linksOf(overview) {
  /** @type {Map<string, ClusterLink>} */
  const links = new Map();
  for (const { name, status } of overview.nodes) {
    if (!status) continue;
    for (const other of new Set([...status.nodes.map(nameOf), ...status.backlog.map(({ node }) => node)])) {
      const [from, to] = [name, other].sort();
      const key = `${from} ${to}`;
      const link = links.get(key) ?? { from, to, state: 'up', items: 0, more: false, seconds: 0 };
      addReport(link, status, other);
      links.set(key, link);
    }
  }

  const reporters = new Set(overview.nodes.filter(({ status }) => status).map(({ name }) => name));
  return [...links.keys()]
    .sort()
    .flatMap((key) => links.get(key) ?? [])
    .map((link) => {
      if (link.state === 'up' && reporters.has(link.from) && reporters.has(link.to)) return link;
      // The link is down, or one end is silent. Its round trip and loss are from before the failure, so they are
      // dropped.
      return { ...link, state: link.state === 'up' ? 'silent' : link.state, rtt: undefined, loss: undefined };
    });
}

/** @param {ClusterNode} node @returns {import('../types.js').Tone} */
export function nodeTone({ state }) {
  if (state === 'ready') return 'good';
  return state === 'failed' || state === 'unreachable' ? 'bad' : 'warn';
}

/** @param {ClusterLink} link @returns {import('../types.js').Tone} */
export function linkTone(link) {
  if (link.state === 'silent') return 'warn';
  if (link.state !== 'up') return 'bad';
  return (link.loss ?? 0) > MAX_LOSS || link.seconds >= MAX_BACKLOG_SECONDS ? 'warn' : 'good';
}

/**
 * The node that a problem concerns, if it is a single one.
 * @param {string} reporter
 * @param {{kind: string, text: string}} problem
 */
function subjectOf(reporter, { kind, text }) {
  if (CLUSTER_PROBLEMS.includes(kind)) return undefined;
  return PEER_IN_TEXT[kind] ? PEER_IN_TEXT[kind].exec(text)?.[1] : reporter;
}

/**
 * For each kind of problem: the nodes that it concerns, its details, and the nodes that report each detail.
 * A node that is not ready always has a problem, even before any node reports one.
 *
 * @param {Overview} overview
 */
export function problemsOf(overview) {
  /** @type {Map<string, {concerned: Set<string>, details: Map<string, string[]>}>} */
  const kinds = new Map();
  /** @param {string} kind @param {string | undefined} subject */
  function add(kind, subject) {
    const entry = kinds.get(kind) ?? { concerned: new Set(), details: new Map() };
    if (subject) entry.concerned.add(subject);
    kinds.set(kind, entry);
    return entry;
  }

  for (const { name, problems } of overview.nodes) {
    for (const problem of problems) {
      const { details } = add(problem.kind, subjectOf(name, problem));
      details.set(problem.text, [...(details.get(problem.text) ?? []), name]);
    }
  }
  for (const { name, state } of nodesOf(overview)) {
    const isExplained = [...kinds.values()].some(({ concerned }) => concerned.has(name));
    if (state !== 'ready' && !isExplained) add(PROBLEM_BY_STATE[state] ?? 'not_ready', name);
  }

  return [...kinds].map(([kind, { concerned, details }]) => {
    return { kind, concerned: [...concerned].sort(), details: [...details].map(([text, nodes]) => ({ text, nodes })) };
  });
}
