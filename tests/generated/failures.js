/**
 * The table of failures. Each phase has one, which begins with healthy nodes. A seed has every failure before it
 * repeats one.
 *
 * `run` takes the step, the node that fails, and `meanwhile`, which runs operations and readers. It repairs what it has
 * broken. `needs` and `isSlow` are as for operations.
 */

import { existsSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { http } from './clients/http.js';
import { filesBelow } from './cluster/disk.js';
import { RESERVE_MIB } from './cluster/node.js';
import { isAlive } from './model/files.js';
import { NO, YES } from './model/logic.js';
import { CONDITIONS } from './model/visibility.js';
import { erase } from './operations/accounts.js';
import { recallAsBackEnd } from './operations/changes.js';
import { deleteFile } from './operations/files.js';
import { keepWriting } from './operations/index.js';
import { sendNewFile } from './operations/links.js';
import { goodCopy } from './readers/files.js';

/** Stops a node while a user writes. */
function stop(step, node, signal) {
  return keepWriting(step, () => {
    node.state = 'down';
    return node.stop(signal);
  });
}

function start(node) {
  node.start();
  node.state = 'healthy';
}

/** Waits until the other nodes have noticed that `node` is gone. */
async function awaitLoss(step, node) {
  for (const other of step.cluster.running) {
    const expected = other === node ? 0 : step.cluster.nodes.length - 2;
    const hasNoticed = async () => (await other.linked()) === expected;
    await step.expect(hasNoticed, 'the status shows a link that does not exist', other);
  }
}

async function purge(step, node) {
  if (step.model.erased.length === 0 || step.random.chance(0.5)) await erase(step);
  await step.settle();
  // The copy of a reported message outlasts its recall.
  const isRecalled = (text) => !CONDITIONS.recall.holds(text) && !text.message.copy;
  const isGone = (text) => !text.isLate && (!CONDITIONS.erasure.holds(text) || isRecalled(text));
  const gone = [...step.model.texts.values()].filter(isGone);
  const { code, text } = await node.command('purge');
  if (code !== 0) return step.violation('a purge of healthy nodes fails', text);
  for (const one of gone) {
    one.isPurged = true;
    one.steps.push(step);
  }
}

const DAMAGES = {
  'cut short': (path, file) => truncateSync(path, file.bytes.length >> 1),
  overwritten: (path) => writeFileSync(path, 'damage', { flag: 'r+' }),
};

/** Damages the log of a node, which has to replace its store while a user writes. */
async function heal(step, node) {
  // That moves the log into a table.
  await purge(step, node);
  const { path } = node.disk;
  // A node heals only once a day.
  rmSync(join(path, 'healed'), { force: true });
  const logged = node.output.length;
  node.state = 'down';
  node.starts += 1;
  await keepWriting(step, async () => {
    filesBelow(join(path, 'db/keyspaces/2/tables')).forEach(DAMAGES.overwritten);
    if ((await node.command('verify')).code !== 1) step.violation('verify misses a damaged table', node.name);
    const isHealed = () =>
      node.output.includes('the store is healed', logged) && !existsSync(join(path, 'db-replaced'));
    await step.expect(isHealed, 'a node does not heal', node);
  });
  node.state = 'healthy';
}

/** A file is uploaded on one side of a cut. Its link is sent and recalled on the other. */
async function recallAcrossCut(step, cutOff) {
  const message = await sendNewFile(step, (node) => (node === cutOff ? step.cluster.healthy[0] : cutOff));
  if (message) await recallAsBackEnd(step, message, message.node);
}

const canFill = ({ cluster }) => !cluster.database && cluster.nodes.every((node) => node.disk.canFill);

/** Leaves a node this share of its reserve. */
async function fill(step, node, share) {
  await step.settle();
  node.disk.fill(Math.floor(RESERVE_MIB * share));
  await step.expect(async () => (await node.readiness()) === 503, 'a full node says that it is ready', node);
}

/** A link ends while a node can store nothing. No other operation runs, because any ban would suspend that node. */
async function exhaust(step, node) {
  const message = await sendNewFile(step);
  if (!message) return;
  await fill(step, node, 0.2);
  node.state = 'down';

  const { file } = message;
  await (step.random.chance(0.5) ? deleteFile(step, file) : recallAsBackEnd(step, message));
  const hasEnded = async () => (await http(node, 'GET', file.path)).status !== 200;
  if (isAlive(step.model, file) === NO) await step.expect(hasEnded, 'a full node serves a link that has ended', node);

  node.state = 'healthy';
  node.disk.makeRoom();
}

export const FAILURES = [
  {
    name: 'kill and restart at once',
    async run(step, node) {
      await stop(step, node, 'SIGKILL');
      start(node);
    },
  },
  {
    name: 'shut down and restart',
    async run(step, node) {
      await stop(step, node, 'SIGTERM');
      start(node);
    },
  },
  {
    name: 'kill and restart later',
    async run(step, node, meanwhile) {
      await stop(step, node, 'SIGKILL');
      await awaitLoss(step, node);
      await meanwhile();
      start(node);
    },
  },
  {
    name: 'wipe and restart at once',
    async run(step, node) {
      // What only this disk has would be lost by right.
      await step.settle();
      await node.stop();
      node.disk.wipe();
      start(node);
    },
  },
  {
    name: 'cut the links',
    async run(step, node, meanwhile) {
      node.state = 'cut';
      step.cluster.links.setCut(node, true);
      if (step.random.chance(0.7)) await awaitLoss(step, node);
      await recallAcrossCut(step, node);
      await meanwhile();
      step.cluster.links.setCut(node, false);
      node.state = 'healthy';
    },
  },
  {
    name: 'fill the disk',
    needs: canFill,
    async run(step, node, meanwhile) {
      await fill(step, node, 0.8);
      node.state = 'full';
      await meanwhile();
      node.state = 'healthy';
      node.disk.makeRoom();
    },
  },
  { name: 'fill the disk and its reserve', needs: canFill, run: exhaust },
  {
    name: 'damage the copy of a file',
    needs: ({ model }) => model.files.some((file) => isAlive(model, file) === YES),
    async run(step, node) {
      const hasSpare = (file) => step.cluster.nodes.some((other) => other !== node && goodCopy(other.disk.path, file));
      const files = step.model.files.filter(
        (file) => isAlive(step.model, file) === YES && goodCopy(node.disk.path, file) && hasSpare(file),
      );
      for (const file of files.slice(0, 3)) {
        const damage = step.random.pick(Object.keys(DAMAGES));
        DAMAGES[damage](goodCopy(node.disk.path, file), file);
        step.note(`${file.text.marker} is ${damage}`);
      }
    },
  },
  { name: 'erase and purge', needs: ({ cluster }) => !cluster.database, run: purge },
  { name: 'damage the store', isSlow: true, needs: ({ cluster }) => !cluster.database, run: heal },
  { name: 'erase and purge the database', isSlow: true, needs: ({ cluster }) => Boolean(cluster.database), run: purge },
];
