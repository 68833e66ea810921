/** The violations of one seed, and how they are printed. */

import { FAILURES } from './failures.js';

/** Steps that are printed with a violation. */
const MAX_STEPS = 14;

/** Ends a seed. The report has the reason. */
export class Stop extends Error {}

/**
 * @typedef {object} Violation
 * @property {string} kind the same for all violations of one invariant
 * @property {string} subject the marker, user or node. Each kind is reported once for a subject
 * @property {string} [detail]
 * @property {object[]} [steps] the steps that have led to it
 */

export class Report {
  /** @type {Violation[]} */
  violations = [];
  /** For each operation, how often a node has accepted it. For each reader, how many expectations it has compared. */
  counts = new Map();
  /** The policy of the app, and the names of the operations that fit it. */
  policy;
  operations = [];
  /** The failures so far. They matter for every violation. */
  failures = [];
  /** The largest resident memory of a node. */
  peakMib = 0;
  #known = new Set();

  constructor(seed, options) {
    this.seed = seed;
    this.options = options;
  }

  knows({ kind, subject }) {
    return this.#known.has(`${kind}/${subject}`);
  }

  /** @param {Violation} violation @throws {Stop} unless the run goes on after violations */
  add(violation) {
    if (this.knows(violation)) return;
    this.#known.add(`${violation.kind}/${violation.subject}`);
    const own = [...new Set(violation.steps)].filter(Boolean).slice(-MAX_STEPS);
    const steps = [...new Set([...own, ...this.failures])].sort((a, b) => a.number - b.number);
    this.violations.push({ ...violation, steps });
    if (!this.options.keepGoing) throw new Stop();
  }

  /** Adds a violation after which the seed cannot go on. */
  abort(violation) {
    this.add(violation);
    throw new Stop();
  }

  count(name, amount = 1) {
    this.counts.set(name, (this.counts.get(name) ?? 0) + amount);
  }

  /** The command that runs this seed again. */
  get command() {
    const { phases, operations, failures, retention, policy } = this.options;
    const flags = [
      `--seed ${this.seed} --phases ${phases} --operations ${operations}`,
      ...['postgres', 'quick', 'plant'].filter((name) => this.options[name]).map((name) => `--${name}`),
      ...(policy ? [`--policy ${policy}`] : []),
      ...(retention ? [] : ['--no-retention']),
      ...(failures.length < FAILURES.length ? failures.map((name) => `--failure '${name}'`) : []),
    ];
    return `scripts/test-generated.sh ${flags.join(' ')}`;
  }

  describe({ kind, subject, detail, steps }) {
    const lines = [`seed ${this.seed}: ${kind}`, `  ${[subject, detail].filter(Boolean).join(': ')}`];
    return [...lines, ...steps.map((step) => `    ${step}`), `  policy: ${this.policy}`, `  ${this.command}`].join(
      '\n',
    );
  }
}

/** The first example of each kind of violation, then a line for each kind with its count and its seeds. */
export function summarise(reports) {
  const kinds = new Map();
  for (const report of reports) {
    for (const violation of report.violations) {
      const kind = kinds.get(violation.kind) ?? { example: report.describe(violation), count: 0, seeds: new Set() };
      kind.count += 1;
      kind.seeds.add(report.seed);
      kinds.set(violation.kind, kind);
    }
  }
  const sorted = [...kinds].sort(([a], [b]) => a.localeCompare(b));
  const lines = sorted.map(
    ([name, { count, seeds }]) => `${String(count).padStart(5)}  ${name} (seeds ${[...seeds].slice(0, 8).join(', ')})`,
  );
  return [...sorted.map(([, { example }]) => example), lines.join('\n')].join('\n\n');
}
