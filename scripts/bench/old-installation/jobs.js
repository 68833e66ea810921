/** The jobs of a node, and what they do to chat. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { metric } from '../../../tests/support/admin.js';
import { issueCertificates, meshSettings } from '../../../tests/support/node-process.js';
import { freePort } from '../../../tests/support/ports.js';
import { createNode, idle, memory, messageId, openSession, percentile, sendFrame } from '../support/api-load.js';
import { startChat } from './chat.js';
import { APP, NODE, ready } from './installation.js';

const RECALLS = 10;
const HALF_A_YEAR = 182 * 86_400_000;
const LINKED = { [NODE]: { meshPort: await freePort() }, new: { meshPort: await freePort() } };

/** @typedef {import('./installation.js').Installation} Installation */
/**
 * @typedef {object} Job
 * @property {(installation: Installation) => Promise<unknown>} run
 * @property {(installation: Installation) => Promise<unknown>} [prepare]
 * @property {(installation: Installation) => Promise<unknown>} [finish]
 * @property {(installation: Installation) => Record<string, string>} [variables] with which the node starts the job by itself
 * @property {boolean} [readsAll] whether it reads the whole log, so that one round is enough
 * @property {boolean} [needsFiles] whether it needs the embedded store
 */

/** @param {Installation} installation */
async function recallRecentMessages({ node }) {
  const session = await openSession(node, APP, 'ann');
  for (let number = 0; number < RECALLS; number++) {
    const message = { ...sendFrame('bo', 'wrong'), id: messageId(Date.now(), number) };
    await session.ask(message);
    await session.ask({ t: 'recall', kind: 1, target: 'bo', cid: message.id });
  }
  session.close();
}

/** @param {Installation} installation */
const backups = ({ node }) => join(node.directory, 'backups');
/** @param {Installation} installation */
const purge = (installation) => installation.command('purge');
/** @param {Installation} installation @param {string[]} words */
const forUser = (installation, ...words) =>
  installation.command('user', ...words, '--app', APP, '--user', installation.pickUsers(1)[0], '--force');

/** Finds an old message by its id alone. @param {Installation} installation */
async function findById(installation) {
  const session = await openSession(installation.node, APP, 'u0');
  const { conversations } = await session.ask({ t: 'conversations', limit: 100 });
  for (const { kind, target } of conversations) {
    const before = messageId(Date.now() - HALF_A_YEAR);
    const [message] = (await session.ask({ t: 'history', kind, target, limit: 1, before })).messages;
    if (!message) continue;
    session.close();
    return installation.command('why', message.id);
  }
  throw new Error('u0 has no old message');
}

/** The variables that link a node with the other one. @param {Installation} installation @param {keyof LINKED} name */
function link({ node }, name) {
  const settings = meshSettings(LINKED[name], Object.values(LINKED), join(node.directory, 'certs'));
  const variable = (/** @type {string} */ key) => `HONGYAN_${key.replace('.', '_').toUpperCase()}`;
  return Object.fromEntries(Object.entries({ ...settings, node: name }).map(([key, value]) => [variable(key), value]));
}

/** Starts an empty node, and waits until it has the log. @param {Installation} installation */
async function addNode(installation) {
  const node = createNode(installation.node.binary);
  Object.assign(node.environment, link(installation, 'new'));
  try {
    await node.start();
    // A real one has a machine of its own, so this one gets only the CPU time that is left.
    execFileSync('chrt', ['--idle', '--all-tasks', '--pid', '0', `${node.process.pid}`]);
    await ready(node);
  } finally {
    await node.remove();
  }
}

/** Otherwise, each later purge would wait for the new node. @param {Installation} installation */
async function forgetNode(installation) {
  const isLinked = async () => (await metric(installation.node, 'hongyan_mesh_links')) > 0;
  while (await isLinked()) await sleep(200);
  await installation.command('forget', 'new');
}

/**
 * Measures a start with empty journals. Replaying them takes a time that does not depend on the size of the store.
 * @param {Installation} installation
 */
export async function startAfterPurge(installation) {
  await recallRecentMessages(installation);
  await purge(installation);
  return { seconds: await installation.restart() };
}

/** In the order in which they run. @type {Record<string, Job>} */
export const JOBS = {
  // The recalls and erasures of the whole year.
  'first purge': { run: purge, readsAll: true },
  purge: { prepare: recallRecentMessages, run: purge },
  'erasure and purge': {
    run: (installation) => forUser(installation, 'erase', '--yes').then(() => purge(installation)),
    readsAll: true,
  },
  export: { run: (installation) => forUser(installation, 'export') },
  'search by id': { run: findById },
  verify: { run: (installation) => installation.command('verify'), readsAll: true },
  backup: {
    run: (installation) => installation.command('backup', join(backups(installation), 'now')),
    readsAll: true,
    needsFiles: true,
  },
  'scheduled backup': {
    variables: (installation) => ({ HONGYAN_BACKUP_TO: backups(installation) }),
    async run({ node }) {
      while (!(await (await fetch(`${node.admin}/status`)).json()).backup?.at) await sleep(200);
    },
    readsAll: true,
    needsFiles: true,
  },
  'new node': {
    variables(installation) {
      const { binary, directory } = installation.node;
      issueCertificates(binary, join(directory, 'certs'), Object.keys(LINKED));
      return link(installation, NODE);
    },
    run: addNode,
    finish: forgetNode,
    readsAll: true,
    needsFiles: true,
  },
};

/**
 * @param {Installation} installation
 * @param {Job} job
 * @param {{rate: number, seconds: number}} load
 * @returns {Promise<Record<string, number>>}
 */
export async function measureJob(installation, job, { rate, seconds }) {
  const { node } = installation;
  mkdirSync(backups(installation));
  // A new process, so that its memory is not that of an earlier job.
  await installation.restart();
  await idle(node);

  let chat = await startChat(installation, rate);
  const writtenAtFirst = installation.written();
  await sleep(seconds * 1000);
  const usual = percentile(chat.take(), 0.99);
  const bytesPerSecond = (installation.written() - writtenAtFirst) / seconds;
  if (job.variables) {
    chat.stop();
    await installation.restart(job.variables(installation));
    chat = await startChat(installation, rate);
  }
  await job.prepare?.(installation);

  const [free, written, began] = [installation.freeSpace(), installation.written(), performance.now()];
  let [leastFree, peak] = [free, 0];
  const sample = () => {
    peak = Math.max(peak, memory(node.process.pid));
    leastFree = Math.min(leastFree, installation.freeSpace());
  };
  const timer = setInterval(sample, 50);
  await job.run(installation).finally(() => clearInterval(timer));
  sample();

  const took = (performance.now() - began) / 1000;
  const during = [0, ...chat.stop()];
  const bytes = installation.written() - written - bytesPerSecond * took;
  await job.finish?.(installation);
  rmSync(backups(installation), { recursive: true });
  return {
    seconds: took,
    'written besides chat, MB': Math.max(0, bytes) / 1e6,
    'space used meanwhile, MB': (free - leastFree) / 1e6,
    'usual p99 of chat, ms': usual,
    'p99 of chat meanwhile, ms': percentile(during, 0.99),
    'ratio of the p99': percentile(during, 0.99) / usual,
    'slowest message, ms': percentile(during, 1),
    'memory of the node, MiB': peak,
  };
}
